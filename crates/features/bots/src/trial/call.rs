//! The test call: what a caller would hear. The tester says what web services and features would have answered.

use std::collections::BTreeMap;
use std::sync::Arc;

use actix_web::web;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_api::auth::who::Who;
use tandem_api::database_query::DatabaseQuery;
use tandem_api::routing::answer::Answer;
use tandem_api::routing::body::{LongJson, json};
use tandem_api::routing::json::Json;
use tandem_api::state::Api;
use tandem_center::flow::{
    Action, CALLED_NUMBER, CALLER_NUMBER, Flow, IvrResult, Position, Prompt, VERSION_4_URL,
    Variables,
};
use tandem_host::Host;
use tandem_protocol::error::ErrorBody;

use super::speech::{TrialListening, typed};
use super::walk::{Conditions, Stop, TrialEnd, Walk};
use super::{BODY_BYTES_MAX, draft, in_time};
use crate::errors;

/// Things that a caller does in one trial.
const DEEDS_MAX: usize = 500;

/// A flow, and what the caller has done so far.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct FlowTrial {
    /// The flow, as TOML.
    pub(super) text: String,
    /// The caller's number.
    #[serde(default)]
    pub(super) caller: String,
    /// The dialled number.
    #[serde(default)]
    pub(super) called: String,
    /// Whether all calendars are closed.
    #[serde(default)]
    pub(super) closed: bool,
    /// Whether the flow is heard as with a speech process. Otherwise it works by keys.
    #[serde(default)]
    pub(super) speech: bool,
    /// What the caller did, at each place where the flow waits, 500 at most.
    #[serde(default)]
    pub(super) deeds: Vec<TrialInput>,
}

/// What happened where a flow waited.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(tag = "deed", rename_all = "kebab-case", deny_unknown_fields)]
#[schemars(rename = "Deed")]
pub(super) enum TrialInput {
    /// The caller listened to the end, said the message, or the program gave the call back.
    Listened,
    /// The caller pressed these keys.
    Pressed { keys: String },
    /// The caller said this.
    Said { text: String },
    /// Nothing happened in time.
    Waited,
    /// The web service answered with these variables.
    Answered { fields: BTreeMap<String, String> },
    /// The web service or the program failed, or the customer or order was not found.
    Failed,
    /// The customers, orders or channels could not be asked.
    Unavailable,
}

/// The course of the flow so far.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub(super) struct FlowTrialView {
    /// Each place where the flow waited, and where it waits now.
    pub(super) places: Vec<TrialPlace>,
    /// How the flow ended, if it did.
    pub(super) end: Option<TrialEnd>,
    /// The variables now.
    pub(super) variables: BTreeMap<String, String>,
}

/// A place where a flow waits.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub(super) struct TrialPlace {
    /// The flow to which a transfer has led; missing in the flow under test.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) flow: Option<String>,
    /// The step.
    pub(super) step: String,
    /// What the flow waits for.
    pub(super) waits: Waits,
    /// What the caller hears.
    pub(super) hears: Vec<TrialPrompt>,
    /// The address of the web service.
    pub(super) url: Option<String>,
    /// How the flow listens, if it does here: the parameters of `POST /api/v1/flows/try/speech`.
    pub(super) listens: Option<TrialListening>,
    /// What the flow asks a database, if it does here: the body of `POST /api/v1/flows/try/query`.
    pub(super) query: Option<DatabaseQuery>,
}

/// What a flow waits for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub(super) enum Waits {
    /// The end of prompts, or a key.
    Prompts,
    /// Keys.
    Keys,
    /// A web service.
    Web,
    /// A message of the caller.
    Message,
    /// A program.
    Service,
}

/// What a caller hears.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub(super) struct TrialPrompt {
    /// The words, or the name of the file.
    pub(super) text: String,
    /// The language of the words; none of a file.
    pub(super) language: Option<String>,
}

pub(super) async fn tried(
    api: web::Data<Api>,
    who: Who,
    body: LongJson<FlowTrial>,
) -> Answer<FlowTrialView> {
    let trial = json(&who.0, body, (BODY_BYTES_MAX, "a trial")).await?;
    if trial.deeds.len() > DEEDS_MAX {
        return Err(errors::flow_test_too_long(DEEDS_MAX));
    }
    let (flow, node) = (draft(&api, &trial.text)?, api.backend.running());
    Ok(Json(in_time(play(node.as_deref(), flow, trial)).await?))
}

async fn play(
    node: Option<&dyn Host>,
    flow: Arc<Flow>,
    trial: FlowTrial,
) -> Result<FlowTrialView, ErrorBody> {
    let mut variables = Variables::default();
    variables.set(CALLER_NUMBER, &trial.caller);
    variables.set(CALLED_NUMBER, &trial.called);
    let conditions = Conditions { node, is_voice: true, is_open: !trial.closed, uses_model: false };
    let mut walk = Walk::start(conditions, flow, variables);
    let (mut places, mut deeds) = (Vec::new(), trial.deeds.into_iter());
    let end = loop {
        let (position, action) = match walk.advance().await? {
            Stop::Waiting(position, action) => (position, *action),
            Stop::Ended(end) => break Some(end),
        };
        if !trial.speech && position.bot_expects().is_some_and(|expected| !expected.keys_only) {
            walk.resume(&position, IvrResult::Failed { reason: "no speech".to_owned() });
            continue;
        }
        let action = if trial.speech { action } else { action.without_speech() };
        places.push(TrialPlace { flow: walk.entered.clone(), ..place(&position, action.clone()) });
        let Some(deed) = deeds.next() else { break None };
        walk.resume(&position, result(deed, &action, places.last().map(|place| place.waits)));
    };
    Ok(FlowTrialView { places, end, variables: walk.shown_variables() })
}

fn place(position: &Position, action: Action) -> TrialPlace {
    let (mut listens, mut query) = (None, None);
    let (waits, prompts, url) = match action {
        Action::Listen(turn) => {
            listens = Some(TrialListening::from(&*turn));
            let is_prompt = matches!(turn.fallback, Action::Play { .. });
            (if is_prompt { Waits::Prompts } else { Waits::Keys }, turn.prompts, None)
        }
        Action::Stream(request) => (Waits::Web, Vec::new(), Some(request.url)),
        Action::Play { prompts, .. } => (Waits::Prompts, prompts, None),
        Action::Collect { prompts, .. } => (Waits::Keys, prompts, None),
        Action::Http(request) => (Waits::Web, Vec::new(), Some(request.url)),
        Action::Feature(request) => {
            query = DatabaseQuery::of(&request);
            (Waits::Web, Vec::new(), Some(VERSION_4_URL.to_owned()))
        }
        Action::Record { .. } => (Waits::Message, Vec::new(), None),
        Action::Music { .. } => (Waits::Prompts, vec![Prompt::File("♪".to_owned())], None),
        Action::Fax { .. } => (Waits::Prompts, vec![Prompt::File("📠".to_owned())], None),
        Action::Await(_) | Action::Bot(_) => (Waits::Service, Vec::new(), None),
    };
    let hears = prompts.into_iter().map(|prompt| match prompt {
        Prompt::File(text) => TrialPrompt { text, language: None },
        Prompt::Text { language, text } => TrialPrompt { text, language: Some(language) },
        Prompt::Voicemail(id) => TrialPrompt { text: id.to_string(), language: None },
    });
    TrialPlace {
        flow: None,
        step: position.step.to_string(),
        waits,
        hears: hears.collect(),
        url,
        listens,
        query,
    }
}

fn result(deed: TrialInput, action: &Action, waits: Option<Waits>) -> IvrResult {
    match deed {
        TrialInput::Listened if waits == Some(Waits::Message) => {
            IvrResult::Left { message: "message".to_owned() }
        }
        TrialInput::Listened => IvrResult::Finished,
        TrialInput::Pressed { keys } => IvrResult::Digits { digits: keys },
        TrialInput::Said { text } => {
            let Action::Listen(turn) = action else { return IvrResult::NoInput };
            IvrResult::Heard(Box::new(typed(turn, &text)))
        }
        TrialInput::Waited => IvrResult::NoInput,
        TrialInput::Answered { fields } => IvrResult::Http { ok: true, fields },
        TrialInput::Failed if waits == Some(Waits::Web) => {
            IvrResult::Http { ok: false, fields: BTreeMap::new() }
        }
        TrialInput::Failed | TrialInput::Unavailable => {
            IvrResult::Failed { reason: "tried".to_owned() }
        }
    }
}

#[cfg(test)]
#[path = "solution_tests.rs"]
mod solution_tests;

#[cfg(test)]
mod tests {
    use super::*;

    fn demo(deeds: Vec<TrialInput>) -> FlowTrialView {
        let text = include_str!("../../../../../config/flows/demo.toml").to_owned();
        let flow = Flow::parse("demo", &text).unwrap();
        let (caller, called) = ("4711".to_owned(), "1000".to_owned());
        let trial = FlowTrial { text, caller, called, closed: false, speech: false, deeds };
        actix_web::rt::System::new().block_on(play(None, Arc::new(flow), trial)).unwrap()
    }

    #[test]
    fn a_caller_listens_presses_and_waits_for_an_agent() {
        let first = demo(vec![]);
        assert_eq!((first.places.len(), first.end), (1, None));
        assert_eq!(first.places[0].hears[0].text, "Welcome to Tandem.");
        let view = demo(vec![TrialInput::Listened, TrialInput::Pressed { keys: "1".into() }]);
        assert_eq!(view.places[1].waits, Waits::Keys);
        let data = [("reason".to_owned(), "sales".to_owned())].into();
        assert_eq!(view.end, Some(TrialEnd::Queue { queue: "sales".into(), data }));
    }

    #[test]
    fn web_services_say_what_is_tried() {
        let account = TrialInput::Pressed { keys: "12345".into() };
        let mut deeds =
            vec![TrialInput::Listened, TrialInput::Pressed { keys: "2".into() }, account];
        let asked = demo(deeds.clone());
        let url = asked.places.last().unwrap().url.as_deref();
        assert_eq!(url, Some("http://127.0.0.1:8099/customers/12345?caller=4711"));
        deeds.push(TrialInput::Answered { fields: [("tier".into(), "gold".into())].into() });
        assert_eq!(demo(deeds).places.last().unwrap().step, "greet_gold");
    }
}
