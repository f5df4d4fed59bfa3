//! The conditions of rules. Patterns and calendars mean what they mean in a flow's branch.

use rusqlite::Connection;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::flow::matches_pattern;
use tandem_store::words::narrow;

use crate::conversation::{Conversation, Message};
use crate::setup;

/// Something that has to be true of a conversation. Upper and lower case are the same.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "InboxCondition")]
pub struct Condition {
    /// What is tested.
    pub field: Field,
    /// How.
    pub test: Test,
    /// One of these has to fit. 50 at most, of 200 characters each.
    pub values: Vec<String>,
    /// None of them may fit.
    #[serde(default)]
    pub is_negated: bool,
}

/// What a condition tests. The message is the customer's last one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[schemars(rename = "InboxField")]
pub enum Field {
    /// The subject.
    Subject,
    /// The message's text, without what it quotes.
    Text,
    /// The subject or the text.
    Anywhere,
    /// The sender's address.
    From,
    /// Any recipient of a mail.
    To,
    /// The id of the channel.
    Channel,
    /// The id of the queue.
    Queue,
    /// Any of its labels.
    Label,
    /// `en` or `zh`.
    Language,
    /// The values are calendars, and fit while they are open. The test is ignored.
    Calendar,
}

/// How a field is compared with a value.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[schemars(rename = "InboxTest")]
pub enum Test {
    /// It contains the value.
    Contains,
    /// It is the value.
    Equals,
    /// All of it fits a pattern, in which `*` is any text and `?` any character.
    Matches,
}

/// What conditions are tested against.
pub(crate) struct Facts<'a> {
    pub(crate) db: &'a Connection,
    pub(crate) it: &'a Conversation,
    pub(crate) message: &'a Message,
    pub(crate) queue: &'a str,
    pub(crate) at: i64,
}

fn folded(text: &str) -> String {
    text.trim().chars().map(narrow).flat_map(char::to_lowercase).collect()
}

impl Condition {
    pub(crate) fn holds(&self, facts: &Facts<'_>) -> rusqlite::Result<bool> {
        let Facts { db, it, message, queue, at } = *facts;
        let texts: Vec<&str> = match self.field {
            Field::Subject => vec![&it.subject],
            Field::Text => vec![&message.text],
            Field::Anywhere => vec![&it.subject, &message.text],
            Field::From => vec![message.from.as_ref().unwrap_or(&it.address)],
            Field::To => {
                let all = message
                    .envelope
                    .iter()
                    .flat_map(|of| of.to.iter().chain(&of.cc).chain(&of.alias).chain(&of.via));
                all.map(String::as_str).collect()
            }
            Field::Channel => vec![&it.channel],
            Field::Queue => vec![queue],
            Field::Label => it.labels.iter().map(String::as_str).collect(),
            Field::Language => vec![&it.language],
            Field::Calendar => {
                let mut is_open = false;
                for name in &self.values {
                    is_open |= setup::opens(db, name, at)? == Some(at);
                }
                return Ok(is_open != self.is_negated);
            }
        };
        let values: Vec<String> = self.values.iter().map(|value| folded(value)).collect();
        let fits = texts.into_iter().map(folded).any(|text| {
            values.iter().any(|value| match self.test {
                Test::Contains => text.contains(value),
                Test::Equals => text == *value,
                Test::Matches => matches_pattern(value, &text),
            })
        });
        Ok(fits != self.is_negated)
    }
}
