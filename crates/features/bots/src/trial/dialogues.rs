//! A flow's saved dialogues. They run as test chats without the language model, so that the result is the same each time.

use std::sync::Arc;

use actix_web::web;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_api::auth::who::Who;
use tandem_api::routing::answer::Answer;
use tandem_api::routing::body::{LongJson, json};
use tandem_api::routing::json::Json;
use tandem_api::state::Api;
use tandem_center::diagnostic::Diagnostic;
use tandem_center::flow::{Flow, SavedTurn};
use tandem_host::Host;
use tandem_protocol::error::ErrorBody;
use tandem_store::views::preview;

use super::chat::{TestChat, TestTurn, replay};
use super::{BODY_BYTES_MAX, draft, in_time};
use crate::errors;

/// A flow whose saved dialogues are to run.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct DialogueTest {
    /// The flow, as TOML.
    text: String,
}

/// How the saved dialogues went.
#[derive(Debug, Serialize, JsonSchema)]
pub(super) struct DialogueResults {
    /// In the order of the flow.
    items: Vec<DialogueResult>,
}

/// How one saved dialogue went.
#[derive(Debug, Serialize, JsonSchema)]
struct DialogueResult {
    /// Its name.
    name: String,
    /// None if it passed.
    failure: Option<DialogueFailure>,
}

/// The first turn that did not go as saved.
#[derive(Debug, Serialize, JsonSchema)]
struct DialogueFailure {
    /// From 1.
    turn: usize,
    /// What the customer says in it.
    say: String,
    /// What differs.
    cause: DialogueCause,
    /// The slot that differs, if one does.
    slot: Option<String>,
    /// What was saved.
    expected: String,
    /// What came instead.
    actual: String,
}

/// Why a saved dialogue failed.
#[derive(Clone, Copy, Debug, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
enum DialogueCause {
    /// The task differs.
    Task,
    /// A slot has another value.
    Slot,
    /// The reply lacks the saved words.
    Reply,
    /// The flow ended before this turn.
    Ended,
}

pub(super) async fn tried(
    api: web::Data<Api>,
    Who(who): Who,
    body: LongJson<DialogueTest>,
) -> Answer<DialogueResults> {
    let DialogueTest { text } = json(&who, body, (BODY_BYTES_MAX, "a flow")).await?;
    let (flow, node) = (draft(&api, &text)?, api.backend.running());
    let items = in_time(run(node.as_deref(), &flow)).await?;
    Ok(Json(DialogueResults { items }))
}

/// Why the flow must not be published.
pub(crate) async fn faults(node: &dyn Host, flow: &Arc<Flow>) -> Vec<Diagnostic> {
    match in_time(run(Some(node), flow)).await {
        Ok(results) => results.into_iter().filter_map(fault).collect(),
        Err(error) => vec![errors::dialogue_not_run(error.message)],
    }
}

async fn run(node: Option<&dyn Host>, flow: &Arc<Flow>) -> Result<Vec<DialogueResult>, ErrorBody> {
    let mut results = Vec::new();
    for dialogue in flow.dialogues() {
        let chat = TestChat {
            voice: dialogue.voice,
            variables: dialogue.variables.clone(),
            lines: dialogue.turns.iter().map(|turn| turn.say.clone()).collect(),
            ..TestChat::default()
        };
        let mut turns = replay(node, Arc::clone(flow), &chat).await?.turns;
        turns.retain(|turn| turn.say.is_some());
        let mut saved = dialogue.turns.iter().enumerate();
        let failure = saved.find_map(|(index, saved)| compare(index + 1, saved, turns.get(index)));
        results.push(DialogueResult { name: dialogue.name.clone(), failure });
    }
    Ok(results)
}

fn compare(turn: usize, saved: &SavedTurn, actual: Option<&TestTurn>) -> Option<DialogueFailure> {
    let failure = |cause, expected: &str, actual: &str| {
        let (say, expected, actual) = (saved.say.clone(), expected.to_owned(), actual.to_owned());
        DialogueFailure { turn, say, cause, slot: None, expected, actual }
    };
    let Some(actual) = actual else { return Some(failure(DialogueCause::Ended, "", "")) };
    let why = actual.why.clone().unwrap_or_default();
    let task = why.task.unwrap_or_default();
    if let Some(expected) = saved.task.as_ref().filter(|expected| **expected != task) {
        return Some(failure(DialogueCause::Task, expected, &task));
    }
    for (slot, expected) in &saved.slots {
        let value = why.slots.get(slot).map_or("", String::as_str);
        if value != expected {
            let slot = Some(slot.clone());
            return Some(DialogueFailure { slot, ..failure(DialogueCause::Slot, expected, value) });
        }
    }
    let (expected, reply) = (saved.reply.as_ref()?, actual.replies.join(" "));
    let folded = |text: &str| String::from_iter(text.split_whitespace()).to_lowercase();
    (!folded(&reply).contains(&folded(expected)))
        .then(|| failure(DialogueCause::Reply, expected, &reply))
}

fn fault(DialogueResult { name, failure }: DialogueResult) -> Option<Diagnostic> {
    let DialogueFailure { turn, cause, slot, expected, actual, .. } = failure?;
    let [expected, actual] = [expected, actual]
        .map(|text| if text.is_empty() { "–".to_owned() } else { preview(&text) });
    Some(match cause {
        DialogueCause::Task => errors::dialogue_wrong_task(name, turn, expected, actual),
        DialogueCause::Slot => {
            errors::dialogue_wrong_slot(name, turn, slot.unwrap_or_default(), expected, actual)
        }
        DialogueCause::Reply => errors::dialogue_wrong_reply(name, turn, expected, actual),
        DialogueCause::Ended => errors::dialogue_ended_early(name, turn),
    })
}
