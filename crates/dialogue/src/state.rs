//! What the engine remembers between turns. It is stored as JSON, and other releases read it: add fields, and rename none.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

/// A dialogue so far.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct State {
    pub(crate) language: String,
    /// The open tasks. The last one is being worked on.
    pub(crate) stack: Vec<Frame>,
    /// The tasks whose steps have ended. The last one is the topic of "and in Shanghai?".
    pub(crate) done: Vec<Frame>,
    pub(crate) pending: Pending,
    /// The `reply` step whose offer still stands.
    pub(crate) offer: Option<String>,
    /// That of the bot which asked the pending question.
    pub(crate) fingerprint: Option<u64>,
    pub(crate) attempts: u32,
    pub(crate) turns: u32,
    /// Inputs in a row that were not understood.
    pub(crate) misses: u32,
    /// Silences in a row.
    pub(crate) silences: u32,
    /// Failed tasks, such as wrong codes.
    pub(crate) failures: u32,
    /// Turns in a row in which recognition failed.
    pub(crate) deaf_turns: u32,
    /// The customer's last request or question.
    pub(crate) question: Option<String>,
    /// The article that was told last, unless a task came after it.
    pub(crate) article: Option<i64>,
    /// Tasks completed, and articles that were not rejected.
    pub(crate) helped: u32,
    pub(crate) has_open_request: bool,
    /// Whether the bot's last words were "Take your time", so that an "okay" answers those.
    pub(crate) is_paused: bool,
    /// Whether the customer has called for help, or begun an urgent task.
    pub(crate) is_urgent: bool,
    /// The least and most digits of the last number that was asked for, if it was a secret.
    pub(crate) last_secret: Option<(u16, u16)>,
    /// What the bot said before its last question.
    pub(crate) told: Vec<String>,
    pub(crate) history: Vec<(String, String)>,
}

/// One attempt at a task.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Frame {
    pub(crate) number: u32,
    pub(crate) task: String,
    /// A skipped slot is empty, and a secret is a mask.
    pub(crate) values: BTreeMap<String, String>,
    /// The slots that the customer has called wrong, once for each time.
    pub(crate) rejected: Vec<String>,
    /// The turn in which it was asked for. The tasks of one sentence share their numbers.
    pub(crate) turn: Option<u32>,
    /// The slots whose values it has from such a task.
    pub(crate) shared: Vec<String>,
    pub(crate) is_running: bool,
    pub(crate) is_completed: bool,
}

/// The question that the bot has asked.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Pending {
    /// What the customer wants, with things to begin with.
    Request(Vec<Suggestion>),
    #[default]
    AnythingElse,
    /// The same request in other words.
    Rephrase,
    /// Which of these was meant.
    Which(Vec<Suggestion>),
    /// Whether to do the task that an article has explained.
    Start(Suggestion),
    Slot(String),
    Confirmation,
    /// Which detail is wrong.
    Change,
    /// The offer of this `reply` step.
    Offer(String),
    /// Whether this article helped.
    Helped(i64),
    /// Whether to send this article as a text message.
    Sms(i64),
    /// Whether to read this part of an article.
    ReadOn(i64, usize),
    /// Whether anybody is in danger. A release that cannot read this hands the customer to a person.
    Danger(Box<Interruption>),
}

/// A message that waits for the answer whether anybody is in danger.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Interruption {
    pub(crate) text: String,
    /// The question that the message answered.
    pub(crate) pending: Pending,
    /// Whether the bot has asked twice.
    pub(crate) is_repeated: bool,
}

/// A task or an article that the customer can choose.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Suggestion {
    pub(crate) title: String,
    pub(crate) target: Target,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Target {
    Task(String),
    Article(i64),
}
