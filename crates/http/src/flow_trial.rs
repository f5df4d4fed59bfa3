//! A flow that is tried without a telephone: what a caller would hear, for what they do.
//!
//! Nothing is kept between two questions: each brings all that the caller has done so far. No web service
//! is asked and nobody is called; whoever tries the flow says what would have come.

use std::collections::BTreeMap;
use std::sync::Arc;

use actix_web::{HttpResponse, web};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::Route;
use tandem_center::flow::VERSION_4_URL;
use tandem_center::flow::{
    self, Action, CALLED_NUMBER, CALLER_NUMBER, Context, FeatureRequest, Flow, IvrResult, Next,
    Operation, Position, Prompt, Variables,
};
use tandem_protocol::error::{ErrorBody, ErrorCode};
use tandem_settings::config::destination::VOICEMAIL;

use super::backend::{Freshness, read};
use super::body::json;
use super::configuration::DRAFT_BYTES_MAX;
use super::flow_trial_speech::{TrialListening, typed};
use super::routes::Who;
use super::shared::Api;
use crate::errors;

/// Things that a caller does in one trial.
const DEEDS_MAX: usize = 500;

/// Transfers between flows that a caller may pass without hearing anything, as in a real call.
const TRANSFERS_MAX: usize = 8;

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

/// The step `database` with the values of its parameters.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct DatabaseQuery {
    /// The id of a `[[database]]`.
    pub database: String,
    /// The SQL.
    pub query: String,
    /// The values of its placeholders, in order.
    #[serde(default)]
    pub parameters: Vec<String>,
    /// The column for each variable.
    #[serde(default)]
    pub save: BTreeMap<String, String>,
    /// How long it may take: 100 to 4,500.
    pub timeout_ms: u32,
}

impl DatabaseQuery {
    /// None if the request is of another step.
    #[must_use]
    pub fn of(request: &FeatureRequest) -> Option<Self> {
        (request.operation == Operation::Query).then(|| Self {
            database: request.argument("database").to_owned(),
            query: request.argument("query").to_owned(),
            parameters: request.parameters(),
            save: request.fields.clone().unwrap_or_default(),
            timeout_ms: request.argument("timeout_ms").parse().unwrap_or_default(),
        })
    }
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

/// How a flow ended.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(tag = "end", rename_all = "kebab-case")]
pub(super) enum TrialEnd {
    /// The caller waits for an agent.
    Queue {
        /// The queue.
        queue: String,
        /// What the agent sees.
        data: BTreeMap<String, String>,
    },
    /// The caller is connected.
    Number {
        /// The number, or a destination such as `person:ID`.
        number: String,
    },
    /// The call has ended.
    HungUp {
        /// The cause, as in the step `hang_up`.
        cause: String,
    },
    /// The caller hangs up and is called back.
    CallBack {
        /// The number to call; without it, the caller's own.
        number: Option<String>,
    },
}

pub(super) async fn tried(
    api: web::Data<Api>,
    who: Who,
    body: web::Payload,
) -> Result<HttpResponse, ErrorBody> {
    let trial: FlowTrial = json(&who.0, body, (DRAFT_BYTES_MAX, "a trial")).await?;
    if trial.deeds.len() > DEEDS_MAX {
        return Err(errors::flow_test_too_long(DEEDS_MAX));
    }
    let around = api.backend.publisher().map(|publisher| publisher.surroundings());
    let flow = Flow::parse_in("trial", &trial.text, &around.unwrap_or_default());
    let flow = flow.map_err(|errors| {
        let first = errors.first().map(ToString::to_string).unwrap_or_default();
        ErrorBody::new(ErrorCode::BadConfiguration, first)
    })?;
    let in_force = api.backend.running().map(|node| node.in_force());
    let directory =
        read(&*api.backend, Freshness::Local, |center| Arc::clone(center.directory())).await?;
    let saved = |name: &str| {
        let text = match name.strip_prefix(VOICEMAIL) {
            Some(id) => {
                let config = &in_force.as_ref()?.config;
                let queue = config.queue.iter().find(|queue| queue.id.as_str() == id)?;
                config.voicemail_flow(queue)
            }
            None => directory.flows.get(name)?.to_string(),
        };
        Flow::parse(name, &text).ok()
    };
    Ok(HttpResponse::Ok().json(play(flow, trial, saved)))
}

/// `saved` finds the flows to which transfers lead.
fn play(mut flow: Flow, trial: FlowTrial, saved: impl Fn(&str) -> Option<Flow>) -> FlowTrialView {
    let mut variables = Variables::default();
    variables.set(CALLER_NUMBER, &trial.caller);
    variables.set(CALLED_NUMBER, &trial.called);
    let is_open = !trial.closed;
    let open = |_: &str| is_open;
    let mut places = Vec::new();
    let mut next = flow::start(&flow, &mut variables, Context { open: &open, rated: &mut vec![] });
    let mut deeds = trial.deeds.into_iter();
    let (mut entered, mut transfers) = (None, 0);
    let end = loop {
        if let Next::Transfer { route: Some(Route::Flow(name)), .. } = &next {
            let Some(other) = saved(name).filter(|_| transfers < TRANSFERS_MAX) else {
                break Some(TrialEnd::HungUp {
                    cause: flow::HangUpCause::Failure.name().to_owned(),
                });
            };
            (flow, entered, transfers) = (other, Some(name.to_string()), transfers + 1);
            next = flow::start(&flow, &mut variables, Context { open: &open, rated: &mut vec![] });
            continue;
        }
        transfers = 0;
        if let Some(end) = ended(&next) {
            break Some(end);
        }
        let Next::Act(position, action) = next else { break None };
        let action = flow.safeguarded(&position, action, &variables);
        let action = if trial.speech { action } else { action.without_speech() };
        places.push(TrialPlace { flow: entered.clone(), ..place(&position, action.clone()) });
        let Some(deed) = deeds.next() else { break None };
        let result = result(deed, &action, places.last().map(|place| place.waits));
        let context = Context { open: &open, rated: &mut vec![] };
        next = flow::resume(&flow, &position, result, &mut variables, context);
    };
    let variables = variables.iter().map(|(name, value)| (name.to_owned(), value.to_owned()));
    FlowTrialView { places, end, variables: variables.collect() }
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
        Action::Await(_) => (Waits::Service, Vec::new(), None),
    };
    let hears = prompts.into_iter().map(|prompt| match prompt {
        Prompt::File(text) => TrialPrompt { text, language: None },
        Prompt::Text { language, text } => TrialPrompt { text, language: Some(language) },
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

fn ended(next: &Next) -> Option<TrialEnd> {
    Some(match next {
        Next::Enqueue { queue, data, .. } => {
            TrialEnd::Queue { queue: queue.clone(), data: data.clone() }
        }
        Next::Transfer { route: Some(Route::Queue(queue)), .. } => {
            TrialEnd::Queue { queue: queue.to_string(), data: BTreeMap::new() }
        }
        Next::Transfer { number, .. } => TrialEnd::Number { number: number.clone() },
        Next::HangUp { cause, .. } => TrialEnd::HungUp { cause: cause.name().to_owned() },
        Next::CallBack { number, .. } => TrialEnd::CallBack { number: number.clone() },
        Next::Act(..) => return None,
    })
}

#[cfg(test)]
mod solution_tests;

#[cfg(test)]
mod tests {
    use super::*;

    fn demo(deeds: Vec<TrialInput>) -> FlowTrialView {
        let text = include_str!("../../../config/flows/demo.toml").to_owned();
        let flow = Flow::parse("demo", &text).unwrap();
        let (caller, called) = ("4711".to_owned(), "1000".to_owned());
        play(flow, FlowTrial { text, caller, called, closed: false, speech: false, deeds }, |_| {
            None
        })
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
