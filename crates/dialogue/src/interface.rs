//! What the engine is given for a turn, and what it returns.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::flow::{BotTurn, Variables};
use tandem_understanding::embedding::Embedding;
use tandem_understanding::subjects::Subjects;

/// Everything about a turn but its input.
#[derive(Clone, Copy)]
#[expect(missing_debug_implementations, reason = "a library has no form to show")]
pub struct Situation<'a> {
    /// The flow's variables, with the engine's state.
    pub variables: &'a Variables,
    pub is_voice: bool,
    /// The language of the call, or that of the conversation until the customer writes in the other.
    pub language: &'a str,
    /// In the centre's time zone.
    pub today: tandem_understanding::values::Date,
    /// Whether the caller can be sent a text message.
    pub can_sms: bool,
    pub library: &'a dyn Library,
    /// What a language model made of the input.
    pub proposal: Option<&'a Proposal>,
    /// That of [`crate::Bot::text_to_embed`].
    pub embedding: Option<&'a Embedding>,
}

/// The published, public articles.
pub trait Library {
    /// At most three, the best first. `topic` is the article that was told last, which a follow-up question refers to.
    fn search(
        &self,
        question: (&str, Option<&Embedding>),
        language: &str,
        topic: Option<i64>,
    ) -> Vec<ArticleMatch>;
    /// Those that an article and its phrasings name.
    fn subjects(&self, article: i64) -> Subjects;
    /// What to offer a customer who has not asked yet.
    fn topics(&self, language: &str) -> Vec<ArticleMatch>;
    /// Nothing unless customers may read it now.
    fn read(&self, article: i64) -> Option<Article>;
}

/// An article that a question may mean.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct ArticleMatch {
    /// Its number.
    pub article: i64,
    /// Its title.
    pub title: String,
    /// Whether it may be told without asking.
    pub is_sure: bool,
    /// On the scale of [`TaskMatch::fit`].
    #[serde(skip)]
    pub score: f32,
}

/// A published article as plain text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Article {
    pub revision: i64,
    pub title: String,
    pub text: String,
}

/// A language model's reading of a sentence. An empty one means "none". The engine checks each part.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Proposal {
    pub task: Option<String>,
    /// The customer's own words for each slot.
    pub slots: BTreeMap<String, String>,
    pub article: Option<i64>,
}

/// The result of a turn.
#[derive(Clone, Debug)]
pub struct Outcome {
    pub turn: BotTurn,
    pub why: Explanation,
    /// The article that was told, and its revision.
    pub article: Option<(i64, i64)>,
    /// Questions with their outcomes.
    pub feedback: Vec<(String, Feedback)>,
    /// The customer's last request or question.
    pub question: Option<String>,
    /// Whether a task was completed or an article was told and not rejected, in this turn or before.
    pub has_helped: bool,
    /// Whether no request of the customer is open.
    pub is_served: bool,
    /// A text message to send before the turn is committed. If that fails, take the turn again without `can_sms`.
    pub sms: Option<String>,
    /// Whether a language model might do better. If so, take the turn again with its proposal.
    pub is_unsure: bool,
    /// The turns before this one: what the customer said, and what the bot replied.
    pub history: Vec<(String, String)>,
}

/// The outcome of a question.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Feedback {
    Nothing,
    Answered,
    Chosen(i64),
    Helped(i64),
    NotHelped(i64),
}

/// Why the bot replied as it did.
#[derive(Clone, Debug, Default, Serialize, JsonSchema)]
#[schemars(rename = "BotExplanation")]
pub struct Explanation {
    /// What the input was taken for: `start`, `set`, `misfit`, `change`, `skip`, `answer`, `suggest`, `choose`, `yes`, `no`, `repeat`,
    /// `cancel`, `wait`, `greeting`, `thanks`, `goodbye`, `restart`, `person`, `emergency`, `danger` (perhaps an emergency), `silence` or `nothing`.
    pub commands: Vec<String>,
    /// The nearest tasks, the best first.
    pub tasks: Vec<TaskMatch>,
    /// The nearest articles.
    pub articles: Vec<ArticleMatch>,
    /// The task that is under way or was just done.
    pub task: Option<String>,
    /// Its slots, with secrets masked.
    pub slots: BTreeMap<String, String>,
    /// The slot that the bot asks for.
    pub asks: Option<String>,
    /// Whether a language model's proposal was used.
    pub by_model: bool,
    /// Whether the sentence embedding was used beside the words.
    pub by_embedding: bool,
}

/// A task that a sentence may mean.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct TaskMatch {
    /// Its id.
    pub task: String,
    /// From 0 to 1.
    pub score: f32,
    /// Its example that is most like the sentence.
    pub example: String,
    /// Whether the sentence is that example.
    #[serde(skip)]
    pub is_example: bool,
    /// What it competes with against articles.
    #[serde(skip)]
    pub fit: f32,
}
