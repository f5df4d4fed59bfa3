//! The test chat: a customer's lines are replayed against a flow, in writing or as if they were spoken.

use std::collections::BTreeMap;
use std::mem::take;
use std::sync::Arc;

use actix_web::web;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_api::auth::who::Who;
use tandem_api::routing::answer::Answer;
use tandem_api::routing::body::{LongJson, json};
use tandem_api::routing::json::Json;
use tandem_api::state::Api;
use tandem_center::flow::{
    Action, BOT_LANGUAGE, Flow, IvrResult, OF_CONVERSATIONS, Operation, Position, Prompt,
    VARIABLES_MAX, Variables,
};
use tandem_center::version::NEWEST;
use tandem_conversations::conversation::MessageChoice;
use tandem_conversations::{menu_choices, test_input, typed_keys};
use tandem_dialogue::{Explanation, Outcome};
use tandem_host::Host;
use tandem_protocol::error::{ErrorBody, ErrorCode};
use tandem_protocol::words::word;
use tandem_store::words::{is_dense, squeezed};

use super::skipped::{FAILING_STEPS, SkippedStep};
use super::speech::typed;
use super::walk::{Conditions, Stop, TrialEnd, Walk};
use super::{BODY_BYTES_MAX, draft, in_time};
use crate::errors;

const LINES_MAX: usize = 50;
const LINE_CHARACTERS_MAX: usize = 1_000;

/// Announcements and skipped steps in one turn. More are taken for a loop.
const ACTIONS_MAX: usize = 64;

/// A flow, and all that the customer has said so far.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct TestChat {
    /// The flow, as TOML.
    pub(super) text: String,
    /// Whether it is a call. A line of digits is then keys, and an empty line is silence.
    #[serde(default)]
    pub(super) voice: bool,
    /// In writing, the language unless the first line shows it. In a call, the value of `bot_language`.
    pub(super) language: Option<TestLanguage>,
    /// Whether the language model is asked when the bot is unsure.
    #[serde(default)]
    pub(super) model: bool,
    /// What the flow begins with, and what its look-ups return. `failing_steps` names the steps that fail.
    #[serde(default)]
    pub(super) variables: BTreeMap<String, String>,
    /// At most 50, of 1,000 characters each.
    #[serde(default)]
    pub(super) lines: Vec<String>,
}

/// The language of a test chat.
#[derive(Clone, Copy, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub(super) enum TestLanguage {
    /// English.
    En,
    /// Chinese.
    Zh,
}

/// The course of a test chat.
#[derive(Debug, Serialize, JsonSchema)]
pub(super) struct TestChatView {
    /// One for each line until the flow ends. A call, and a chat without lines, begin with the greeting.
    pub(super) turns: Vec<TestTurn>,
    /// How the flow ended, if it did. An empty queue is that of the channel.
    end: Option<TrialEnd>,
    /// The variables now.
    variables: BTreeMap<String, String>,
}

/// What follows from one line.
#[derive(Debug, Default, Serialize, JsonSchema)]
pub(super) struct TestTurn {
    /// The line; none for the greeting.
    pub(super) say: Option<String>,
    /// What the customer reads or hears.
    pub(super) replies: Vec<String>,
    /// The answers that are offered.
    buttons: Vec<MessageChoice>,
    /// How the bot took the line, and where its task stands afterwards. None if no bot took part.
    pub(super) why: Option<Explanation>,
    /// The steps that spoke, waited or asked for something. `set` and `branch` are not listed.
    steps: Vec<String>,
    /// What a real dialogue would have done.
    skipped: Vec<SkippedStep>,
    /// Whether the next line is a secret.
    is_secret: bool,
}

pub(super) async fn tried(
    api: web::Data<Api>,
    Who(who): Who,
    body: LongJson<TestChat>,
) -> Answer<TestChatView> {
    let chat = json(&who, body, (BODY_BYTES_MAX, "a test chat")).await?;
    let is_long = |line: &String| line.chars().count() > LINE_CHARACTERS_MAX;
    if chat.lines.len() > LINES_MAX || chat.lines.iter().any(is_long) {
        return Err(errors::test_chat_too_long(LINES_MAX, LINE_CHARACTERS_MAX));
    }
    let (flow, node) = (draft(&api, &chat.text)?, api.backend.running());
    let view = in_time(replay(node.as_deref(), Arc::clone(&flow), &chat)).await?;
    // Not in `replay`: saved dialogues also run for a change that adds what their flow needs.
    for (step, problem) in node
        .iter()
        .flat_map(|node| node.features().broken_references(&flow, &node.in_force().config))
    {
        if view.turns.iter().flat_map(|turn| &turn.skipped).any(|skipped| *skipped.step == *step) {
            return Err(ErrorBody::of(ErrorCode::BadConfiguration, problem));
        }
    }
    Ok(Json(view))
}

pub(super) async fn replay(
    node: Option<&dyn Host>,
    flow: Arc<Flow>,
    chat: &TestChat,
) -> Result<TestChatView, ErrorBody> {
    let conditions =
        Conditions { node, is_voice: chat.voice, is_open: true, uses_model: chat.model };
    let mut walk = Walk::start(conditions, flow, chat.first_variables()?);
    let (mut lines, mut turns) = (chat.lines.iter(), Vec::new());
    // In writing, the customer begins.
    let mut say = if chat.voice { None } else { lines.next().cloned() };
    walk.unanswered = say.clone().unwrap_or_default();
    let end = loop {
        let mut turn = TestTurn { say, ..TestTurn::default() };
        let stop = turn.run(&mut walk, &chat.variables).await?;
        turns.push(turn);
        let (position, action) = match stop {
            Stop::Waiting(position, action) => (position, action),
            Stop::Ended(end) => break Some(end),
        };
        let Some(line) = lines.next() else { break None };
        if chat.voice {
            walk.resume(&position, spoken(&action, line.trim()));
        } else {
            write(&mut walk, &position, action.without_speech(), line.trim()).await?;
        }
        say = Some(line.clone());
    };
    Ok(TestChatView { turns, end, variables: walk.shown_variables() })
}

impl TestChat {
    fn first_variables(&self) -> Result<Variables, ErrorBody> {
        let (mut variables, language) = (Variables::default(), self.language.as_ref().map(word));
        if !self.voice {
            let [channel, message, written_in, _] = OF_CONVERSATIONS;
            let first = self.lines.first().map_or("", String::as_str);
            let shown = if first.chars().any(is_dense) {
                Some("zh")
            } else {
                first.chars().any(char::is_alphabetic).then_some("en")
            };
            variables.set(channel, "test");
            variables.set_text(message, first, NEWEST);
            variables.set(written_in, shown.or(language.as_deref()).unwrap_or("en"));
        } else if let Some(language) = &language {
            variables.set(BOT_LANGUAGE, language);
        }
        for (name, value) in &self.variables {
            if name != FAILING_STEPS && !variables.set_text(name, value, NEWEST) {
                return Err(errors::test_variable_invalid(
                    tandem_store::views::preview(name),
                    VARIABLES_MAX,
                ));
            }
        }
        Ok(variables)
    }
}

impl TestTurn {
    /// Goes on until the flow waits for the customer, or ends.
    async fn run(
        &mut self,
        walk: &mut Walk<'_>,
        given: &BTreeMap<String, String>,
    ) -> Result<Stop, ErrorBody> {
        let is_voice = walk.conditions.is_voice;
        for _ in 0..ACTIONS_MAX {
            let stop = walk.advance().await?;
            self.steps.append(&mut walk.steps);
            self.steps.dedup();
            for (step, outcome) in take(&mut walk.outcomes) {
                self.add_outcome(step, outcome, is_voice);
            }
            let Stop::Waiting(position, action) = &stop else { return Ok(stop) };
            let by_keys = action.clone().without_speech();
            let texts = texts(if is_voice { action } else { &by_keys }, is_voice);
            self.replies.extend_from_slice(&texts);
            let is_ask =
                matches!(&by_keys, Action::Feature(request) if request.operation == Operation::ASK);
            if matches!(by_keys, Action::Collect { .. }) || is_ask && !is_voice {
                let button = |(key, label)| MessageChoice { key, label };
                self.buttons = match position.bot_expects() {
                    Some(expected) => expected.choices.iter().cloned().map(button).collect(),
                    None => menu_choices(&texts.join("\n")),
                };
                self.is_secret = walk.flow.asks_secret(position);
                return Ok(stop);
            }
            // In a call, `ask` gets no answer and fails.
            let (skipped, result) =
                SkippedStep::of(&position.step, &by_keys, given).filter(|_| !is_ask).unzip();
            self.skipped.extend(skipped);
            walk.resume(position, result.unwrap_or(IvrResult::Finished));
        }
        Err(errors::test_flow_loops(self.steps.pop().unwrap_or_default()))
    }

    /// A task that runs takes two turns of the bot: the first explains the line, and the second has the result.
    fn add_outcome(&mut self, step: String, outcome: Outcome, is_voice: bool) {
        let Outcome { turn, why, sms, .. } = outcome;
        // A caller hears the lines as the prompts of the next action.
        if !is_voice {
            self.replies.extend(turn.lines);
        }
        self.skipped.extend(sms.map(|text| SkippedStep::sms(step, text)));
        self.why = Some(match self.why.take() {
            Some(first) if why.task.is_none() => first,
            Some(first) => {
                Explanation { task: why.task, slots: why.slots, asks: why.asks, ..first }
            }
            None => why,
        });
    }
}

/// What the customer gets of an action. A caller also hears files, which are shown by their names.
fn texts(action: &Action, is_voice: bool) -> Vec<String> {
    let prompts = match action {
        Action::Listen(turn) => &turn.prompts,
        Action::Play { prompts, .. } | Action::Collect { prompts, .. } => prompts,
        Action::Feature(request) if request.operation == Operation::ASK && !is_voice => {
            return vec![request.argument("text").to_owned()];
        }
        Action::Feature(_)
        | Action::Http(_)
        | Action::Record { .. }
        | Action::Music { .. }
        | Action::Await(_)
        | Action::Stream(_)
        | Action::Fax { .. }
        | Action::Bot(_) => return Vec::new(),
    };
    let texts = prompts.iter().filter_map(|prompt| match prompt {
        Prompt::Text { text, .. } => Some(text.clone()),
        Prompt::File(name) => is_voice.then(|| format!("♪ {name}")),
        Prompt::Voicemail(_) => None,
    });
    texts.collect()
}

fn spoken(action: &Action, line: &str) -> IvrResult {
    if line.is_empty() {
        IvrResult::NoInput
    } else if line.chars().all(|key| matches!(key, '0'..='9' | '*' | '#')) {
        IvrResult::Digits { digits: line.trim_end_matches('#').to_owned() }
    } else if let Action::Listen(turn) = action {
        IvrResult::Heard(Box::new(typed(turn, line)))
    } else {
        IvrResult::NoInput
    }
}

async fn write(
    walk: &mut Walk<'_>,
    position: &Position,
    action: Action,
    line: &str,
) -> Result<(), ErrorBody> {
    let [_, message, ..] = OF_CONVERSATIONS;
    if !walk.flow.asks_secret(position) {
        walk.variables.set_text(message, line, NEWEST);
    }
    walk.unanswered.clear();
    if let Some(expected) = position.bot_expects() {
        let input = test_input(&walk.flow, expected, line);
        return walk.take_turn(position, input).await;
    }
    let result = if let Action::Feature(ask) = &action {
        let fields = ask.save.keys().map(|name| (name.clone(), line.to_owned())).collect();
        IvrResult::Http { ok: true, fields }
    } else {
        let mut choices = menu_choices(&texts(&action, false).join("\n")).into_iter();
        let clicked = choices.find(|choice| squeezed(&choice.label) == squeezed(line));
        let mut digits = clicked.map_or_else(|| typed_keys(line), |choice| choice.key);
        if !digits.chars().all(|key| key.is_ascii_digit() || key == '*') {
            digits.clear();
            line.clone_into(&mut walk.unanswered);
        }
        IvrResult::Digits { digits }
    };
    walk.resume(position, result);
    Ok(())
}
