//! What a flow is: steps by name, each with all it needs.
//!
//! A [`Flow`] exists only if it is right: every target exists, every step is reachable, no
//! loop spins. Only `parse` makes one.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use serde::{Deserialize, Serialize};

use super::names::{FlowName, FlowVersion, StepName};
use super::{DIGITS_MAX, HangUpCause, HttpMethod, Prompt, Template, Variables, render::said};
use super::{FeatureStep, Speech, StreamStep};
use crate::ids::ServiceId;

/// A flow that was read and checked.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Flow {
    pub name: FlowName,
    pub version: FlowVersion,
    /// What an administrator calls it.
    pub title: String,
    pub start: StepName,
    /// The variables that a call begins with, besides those of every call.
    pub variables: BTreeMap<String, String>,
    pub steps: BTreeMap<StepName, Step>,
    /// How it listens, if it does.
    pub speech: Option<Speech>,
    /// The steps with `secret_input = true`, and those that seem to ask for a secret without saying so.
    pub secrets: BTreeSet<StepName>,
    /// The steps with `secret_input = false`, whose answers are never masked.
    pub not_secret: BTreeSet<StepName>,
    pub(super) suspected: super::suspected::Suspected,
    pub(super) bots: super::bot::Bots,
}

/// One step.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Step {
    /// Answer the caller.
    Answer { next: StepName },
    /// Play prompts to their end, or to the first key when `barge_in`.
    Play { prompts: Vec<Say>, barge_in: bool, next: StepName },
    /// Ask for one of several choices.
    Menu(Menu),
    /// Ask for digits and keep them in a variable.
    Collect(Collect),
    /// Set variables.
    Set { variables: BTreeMap<String, Template>, next: StepName },
    /// Go on by the value of variables and by the time: the first case that holds, or `otherwise`.
    Branch { cases: Vec<Case>, otherwise: StepName },
    /// Ask a web service.
    Http(HttpStep),
    /// Wait for an agent. `data` is what the agent is shown.
    Enqueue { queue: String, priority: u8, data: BTreeMap<String, Template> },
    /// Connect to a number.
    Transfer { number: Template },
    /// End the call.
    HangUp { cause: HangUpCause },
    /// Keep what the caller thinks of the call.
    Rate(Rate),
    /// Record what the caller says, for the agents of a queue.
    Record(MessageStep),
    /// Play music on hold for so many seconds, or to the first key.
    Music { seconds: u32, next: StepName },
    /// Let the caller go and call back when their turn comes. Without a number: where they called
    /// from.
    CallBack { number: Option<Template>, on_failure: StepName },
    /// Give the call to a program outside, until that gives it back or fails.
    Service { service: ServiceId, next: StepName, on_error: StepName },
    /// Ask a feature.
    Feature(FeatureStep),
    /// Connect the caller's audio to an outside bot.
    Stream(StreamStep),
    /// Receive a fax, and hang up.
    Fax(super::FaxStep),
    /// Let the bot tell the result of a task.
    Reply(super::ReplyStep),
}

/// A prompt before the variables are put in.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Say {
    /// A file of the prompt directory.
    File(String),
    /// Text to be spoken.
    Text { language: Template, text: Template },
    /// Text to be spoken character by character: a number is read out as its digits.
    Spell { language: Template, text: Template },
}

/// Asking the caller for keys, and asking again.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Listen {
    pub prompts: Vec<Say>,
    /// A key stops the prompts.
    pub barge_in: bool,
    /// Milliseconds from the end of the prompts to the first key.
    pub first_ms: u32,
    /// Milliseconds between keys.
    pub inter_ms: u32,
    /// How many times more the caller is asked after the first.
    pub retries: u8,
    /// Heard before asking again after a wrong input.
    pub invalid: Vec<Say>,
    /// Heard before asking again after no input.
    pub no_input: Vec<Say>,
    /// Where the call goes when the last attempt failed, too.
    pub on_failure: StepName,
}

/// A menu.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Menu {
    pub listen: Listen,
    /// Keys → step.
    pub choices: BTreeMap<String, StepName>,
}

/// A collection of digits.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Collect {
    pub listen: Listen,
    pub digits: Digits,
    /// Where the digits are kept.
    pub variable: String,
    pub next: StepName,
}

/// How many digits are wanted, and what ends them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Digits {
    pub min: u16,
    pub max: u16,
    pub terminator: Option<char>,
}

/// A score that a caller gives.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Rate {
    /// What was asked, in a word.
    pub question: Arc<str>,
    /// The score, most often a variable that a collection filled.
    pub value: Template,
    pub next: StepName,
    /// Where the call goes when the value is no whole number on the scale.
    pub on_failure: StepName,
    /// The scale, if the step names one.
    pub scale: Option<super::Scale>,
}

/// A message that a caller leaves.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MessageStep {
    /// Whose agents are to hear it.
    pub queue: String,
    pub max_ms: u32,
    pub silence_ms: u32,
    pub terminator: Option<char>,
    /// Where its name is kept.
    pub variable: Option<String>,
    pub next: StepName,
    /// Where the call goes when nothing was said.
    pub on_failure: StepName,
}

/// One case of a branch.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Case {
    pub when: When,
    pub next: StepName,
}

/// When a case holds.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum When {
    /// A variable passes this test.
    Variable { name: String, test: Test },
    /// A calendar is open, or is closed.
    Calendar { name: String, open: bool },
}

/// What is asked of a variable. A variable that was never set is empty text.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Test {
    /// The same text.
    Equals(Template),
    /// A pattern for the whole value: `*` is any text, `?` any one character.
    Matches(String),
    /// A comparison of numbers. A value that is no number fails it.
    Number(Comparison, Template),
}

/// How two numbers compare.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Comparison {
    Below,
    AtMost,
    AtLeast,
    Above,
}

/// A request to a web service before the variables are put in.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct HttpStep {
    pub method: HttpMethod,
    /// Scheme, host and port are fixed text; variables may stand after them.
    pub url: Template,
    pub headers: Vec<(String, Template)>,
    pub body: Option<Json>,
    pub timeout_ms: u32,
    /// Variable → JSON pointer (RFC 6901).
    pub save: BTreeMap<String, String>,
    /// The variables of `save` that are secret.
    pub secrets: BTreeSet<String>,
    /// The id of the stored credential that is sent with it.
    pub credential: Option<String>,
    /// Whether it has a key that version 5 does not know.
    pub(super) has_new_keys: bool,
    pub on_ok: StepName,
    pub on_error: StepName,
}

/// A JSON document whose texts may hold variables.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Json {
    /// `true`, `false` or a number, as it is written in JSON.
    Literal(String),
    /// A number with a decimal point, as the flow writes it and as version 5 sends it.
    Decimal {
        written: String,
        rounded: String,
    },
    /// A text that is sent as a number.
    Number(Template),
    Text(Template),
    List(Vec<Self>),
    Object(BTreeMap<String, Self>),
}

impl Flow {
    /// The step of this name.
    #[must_use]
    pub fn step(&self, name: &str) -> Option<&Step> {
        self.steps.get(name)
    }

    /// The steps that ask a feature.
    pub(crate) fn feature_steps(&self) -> impl Iterator<Item = &FeatureStep> {
        self.steps
            .values()
            .filter_map(|step| if let Step::Feature(step) = step { Some(step) } else { None })
    }

    /// The steps that ask a web service.
    pub fn http_steps(&self) -> impl Iterator<Item = (&StepName, &HttpStep)> {
        let steps = self.steps.iter();
        steps.filter_map(
            |(name, step)| if let Step::Http(http) = step { Some((name, http)) } else { None },
        )
    }

    /// Whether it has a key or a step for speech, which version 4 cannot read.
    pub(crate) fn has_speech_keys(&self) -> bool {
        self.speech.as_ref().is_some_and(|speech| speech.is_written)
            || self.steps.values().any(|step| matches!(step, Step::Stream(_)))
    }

    /// Whether it has `secret_input`, the scale of a rating, an order's `phone`, or the newer keys of a bot or a request,
    /// which version 5 cannot read.
    #[must_use]
    pub fn needs_version_6(&self) -> bool {
        self.bots.has_new_keys
            || self.feature_steps().any(|step| step.arguments.contains_key("phone"))
            || self.http_steps().any(|(_, step)| step.has_new_keys)
            || self.secrets.len() > self.suspected.steps.len()
            || !self.not_secret.is_empty()
            || self
                .steps
                .values()
                .any(|step| matches!(step, Step::Rate(Rate { scale: Some(_), .. })))
    }

    /// The ids of all queues that it leads to.
    #[must_use]
    pub fn queues(&self) -> BTreeSet<&str> {
        fn queue(step: &Step) -> Option<&str> {
            match step {
                Step::Enqueue { queue, .. } | Step::Record(MessageStep { queue, .. }) => {
                    Some(queue.as_str())
                }
                Step::Answer { .. }
                | Step::Play { .. }
                | Step::Menu(_)
                | Step::Collect(_)
                | Step::Set { .. }
                | Step::Branch { .. }
                | Step::Http(_)
                | Step::Feature(_)
                | Step::Transfer { .. }
                | Step::HangUp { .. }
                | Step::Rate(_)
                | Step::Music { .. }
                | Step::CallBack { .. }
                | Step::Stream(_)
                | Step::Fax(_)
                | Step::Reply(_)
                | Step::Service { .. } => None,
            }
        }
        self.steps.values().filter_map(queue).collect()
    }

    /// All prompts that are the same in every call: they can be read and spoken before the
    /// first call wants them.
    #[must_use]
    pub fn fixed_prompts(&self) -> BTreeSet<Prompt> {
        let fixed: Vec<Say> = (self.steps.values())
            .flat_map(Step::prompts)
            .chain(
                self.speech
                    .iter()
                    .flat_map(|speech| speech.steps.values())
                    .flat_map(|step| &step.prompts),
            )
            .filter(|say| match say {
                Say::File(_) => true,
                Say::Text { language, text } | Say::Spell { language, text } => {
                    language.as_fixed().is_some() && text.as_fixed().is_some()
                }
            })
            .cloned()
            .collect();
        let built_in = self.speech.iter().flat_map(Speech::fixed_prompts);
        said(&fixed, &Variables::default()).into_iter().chain(built_in).collect()
    }
}

impl Step {
    /// The steps that may come directly after this one, except for a bot's tasks.
    #[must_use]
    pub fn targets(&self) -> Vec<&StepName> {
        match self {
            Self::Answer { next }
            | Self::Play { next, .. }
            | Self::Set { next, .. }
            | Self::Music { next, .. } => vec![next],
            Self::CallBack { on_failure, .. } => vec![on_failure],
            Self::Menu(menu) => menu.choices.values().chain([&menu.listen.on_failure]).collect(),
            Self::Collect(collect) => vec![&collect.next, &collect.listen.on_failure],
            Self::Branch { cases, otherwise } => {
                cases.iter().map(|case| &case.next).chain([otherwise]).collect()
            }
            Self::Reply(reply) => [&reply.next].into_iter().chain(&reply.on_yes).collect(),
            Self::Http(http) => vec![&http.on_ok, &http.on_error],
            Self::Feature(step) => {
                [&step.next, &step.on_failure].into_iter().chain(&step.on_unavailable).collect()
            }
            Self::Rate(rate) => vec![&rate.next, &rate.on_failure],
            Self::Record(message) => vec![&message.next, &message.on_failure],
            Self::Service { next, on_error, .. }
            | Self::Stream(StreamStep { next, on_error, .. }) => vec![next, on_error],
            Self::Enqueue { .. } | Self::Transfer { .. } | Self::Fax(_) | Self::HangUp { .. } => {
                vec![]
            }
        }
    }

    /// Where a step that asks the caller something leads when it gets no answer.
    pub(super) fn on_failure(&self) -> Option<&StepName> {
        if let Self::Menu(Menu { listen, .. }) | Self::Collect(Collect { listen, .. }) = self {
            return Some(&listen.on_failure);
        }
        if let Self::Feature(step) = self { Some(&step.on_failure) } else { None }
    }

    /// All prompts of the step, whenever it plays them.
    pub(super) fn prompts(&self) -> Vec<&Say> {
        fn of_listen(listen: &Listen) -> Vec<&Say> {
            listen.prompts.iter().chain(&listen.invalid).chain(&listen.no_input).collect()
        }
        match self {
            Self::Play { prompts, .. } => prompts.iter().collect(),
            Self::Fax(fax) => fax.prompts.iter().collect(),
            Self::Menu(menu) => of_listen(&menu.listen),
            Self::Collect(collect) => of_listen(&collect.listen),
            Self::Answer { .. }
            | Self::Set { .. }
            | Self::Branch { .. }
            | Self::Http(_)
            | Self::Feature(_)
            | Self::Enqueue { .. }
            | Self::Transfer { .. }
            | Self::HangUp { .. }
            | Self::Rate(_)
            | Self::Record(_)
            | Self::Music { .. }
            | Self::CallBack { .. }
            | Self::Stream(_)
            | Self::Reply(_)
            | Self::Service { .. } => vec![],
        }
    }
}

impl Menu {
    /// The digits to gather: as many as the longest choice has.
    #[must_use]
    pub fn digits(&self) -> Digits {
        let longest = self.choices.keys().map(String::len).max().unwrap_or(1);
        Digits { min: 1, max: u16::try_from(longest).unwrap_or(DIGITS_MAX), terminator: None }
    }
}
