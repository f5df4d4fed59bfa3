//! A work order as it is stored. Changes nothing.

use std::collections::BTreeMap;

use rusqlite::Connection;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_store::{Document, all, of_json};

use super::confidential::Mask;
use super::due::Due;
use crate::settings::Office;

pub(super) const SUBJECT: &str = "orders";

/// Ratings up to this one are those of dissatisfied callers.
pub(super) const DISSATISFIED: u8 = 2;

/// Digits at the end of a number by which it is recognised in a text, however it is written.
const TELLING_DIGITS: usize = 7;

/// Former reporters of an order. An edit that would add one more is refused.
pub(crate) const FORMER_REPORTERS_MAX: usize = 50;

/// A work order as it is stored. [`crate::view::OrderView`] explains the fields that the API shows.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct WorkOrder {
    pub number: i64,
    pub version: i64,
    #[serde(rename = "type")]
    pub kind: String,
    pub setup: i64,
    pub state: OrderState,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ending: Option<Ending>,
    pub text: String,
    pub fields: BTreeMap<String, String>,
    pub files: Vec<Attachment>,
    pub major: bool,
    pub reporter: Reporter,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub former_reporters: Vec<Reporter>,
    /// It came from a contact that customers shared, and one of them has since lost that contact. It belongs to none of them
    /// until a person links it. Since version 6.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_unclaimed: bool,
    /// Whether a flow opened it in a conversation, whose customer it has until somebody sets another. Since version 6.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub follows_conversation: bool,
    pub concealed: bool,
    pub source: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reference: Option<String>,
    pub opened: i64,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub opened_by: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unit: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub handler: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub stage: Option<String>,
    pub assignments: u32,
    pub redone: u16,
    pub urged: u32,
    pub came_back: bool,
    pub due: Due,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unit_due: Option<Due>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub assigned: Option<i64>,
    pub next_due: i64,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub extension: Option<Extension>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reply: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub answer: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub answered: Option<i64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rating: Option<u8>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub closed: Option<i64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub parent: Option<i64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub merged_into: Option<i64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub merged_in: Option<OrderState>,
}

/// Where a work order is.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum OrderState {
    /// It waits for a reviewer.
    #[default]
    New,
    /// It waits for an approver.
    Approval,
    /// It waits for a dispatcher.
    Unassigned,
    /// It waits for its parts.
    Split,
    /// It waits for its unit to sign.
    Assigned,
    /// Its unit works on it.
    Working,
    /// The reply waits for a reviewer.
    Replied,
    /// The caller is to be called with the answer.
    Callback,
    /// It is over.
    Closed,
}

/// How a work order was closed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Ending {
    /// It was answered at once.
    Answered,
    /// It was refused.
    Refused,
    /// It was merged into another one.
    Merged,
    /// It was worked on to its end.
    Finished,
}

/// What became of asking for more time, which is done once.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Extension {
    /// It waits for a dispatcher.
    Asked,
    /// The clocks have more time.
    Granted,
    /// They do not.
    Denied,
}

/// Who wants something, and the call in which they said so.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Reporter {
    /// Their name.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// Their telephone number.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub phone: Option<String>,
    /// Their e-mail address.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub email: Option<String>,
    /// The call, by which its record and recording are found.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub call: Option<String>,
    /// The id of their customer record.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub customer: Option<String>,
    /// The conversation that the order was made from. It is dropped likewise.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub conversation: Option<i64>,
    /// Where the call came in, and what its flow had learned.
    #[serde(default)]
    pub context: BTreeMap<String, String>,
}

/// An uploaded file under a name.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Attachment {
    /// As the upload answered.
    pub hash: String,
    /// What people call it.
    pub name: String,
}

impl WorkOrder {
    /// Who has it. An open order has exactly one holder, since that follows from its state.
    pub(super) fn holder(&self) -> Option<Office> {
        match self.state {
            OrderState::New | OrderState::Replied => Some(Office::Reviewer),
            OrderState::Approval => Some(Office::Approver),
            OrderState::Unassigned | OrderState::Split => Some(Office::Dispatcher),
            OrderState::Assigned | OrderState::Working => Some(Office::Unit),
            OrderState::Callback => Some(Office::Agent),
            OrderState::Closed => None,
        }
    }

    pub(super) fn is_with_unit(&self) -> bool {
        self.holder() == Some(Office::Unit)
    }

    /// What a partner is told that it is called. Feedback on an earlier assignment is not taken for the present one's.
    pub(super) fn handed_as(&self) -> String {
        format!("T{}-{}", self.number, self.assignments)
    }

    /// As its unit sees it.
    pub(super) fn for_unit(mut self) -> Self {
        if self.concealed {
            Mask::default().with(&self).apply(&mut self);
            (self.reporter, self.former_reporters) = Default::default();
            self.reference = None;
        }
        self
    }

    /// A text without its present and former reporters.
    pub(crate) fn masked(&self, text: &str) -> String {
        Mask::default().with(self).masked(text)
    }

    /// Keeps those details of a reporter that the order has no more. False if there is no room for them.
    pub(crate) fn remember_reporter(&mut self, former: Reporter) -> bool {
        let gone = |then: Option<String>, now: &Option<String>| {
            then.filter(|then| !then.is_empty() && Some(then) != now.as_ref())
        };
        let former = Reporter {
            name: gone(former.name, &self.reporter.name),
            phone: gone(former.phone, &self.reporter.phone),
            email: gone(former.email, &self.reporter.email),
            ..Reporter::default()
        };
        let is_new = former != Reporter::default() && !self.former_reporters.contains(&former);
        let has_room = self.former_reporters.len() < FORMER_REPORTERS_MAX;
        self.former_reporters.extend((is_new && has_room).then_some(former));
        has_room || !is_new
    }

    /// Gives the reporter a customer's new name if they have the former one. Any other is somebody's who reports for the customer.
    /// Returns whether it has changed.
    pub(crate) fn follow_name(&mut self, former: &str, name: &str) -> bool {
        let before = self.reporter.clone();
        // Texts may have the former name, which must stay masked.
        let has_room = self.former_reporters.len() < FORMER_REPORTERS_MAX;
        if before.name.as_deref() != Some(former) || former == name || !has_room {
            return false;
        }
        self.reporter.name = Some(name.to_owned());
        self.remember_reporter(before)
    }

    /// What is concealed is not in the index, where a unit could try names.
    pub(super) fn document(&self) -> Document {
        let (mut document, seen) = (self.document_in_version_4(), self.clone().for_unit());
        // The desk's references are random.
        let reference = seen.reference.filter(|_| self.source != "desk");
        let more =
            [seen.reporter.phone, seen.reporter.email, seen.reply, reference].into_iter().flatten();
        for text in more.chain(seen.files.into_iter().map(|file| file.name)) {
            document.text = document.text + "\n" + &text;
        }
        document
    }

    /// Version 4 updates the index only if this changes.
    pub(super) fn document_in_version_4(&self) -> Document {
        let seen = self.clone().for_unit();
        let texts = [seen.text].into_iter().chain(seen.fields.into_values());
        let texts: Vec<String> = texts.chain(seen.answer).chain(seen.reporter.name).collect();
        let marks = [
            Some(format!("type {}", self.kind)),
            self.unit.as_ref().map(|unit| format!("unit {unit}")),
            self.holder().map(|_| "open".to_owned()),
        ];
        Document { text: texts.join("\n"), marks: marks.into_iter().flatten().collect() }
    }
}

impl Reporter {
    /// Without the links into this call centre, which mean nothing to a partner.
    pub(crate) fn unlink(&mut self) {
        (self.customer, self.conversation) = (None, None);
    }

    pub(crate) fn is_same_as(&self, other: &Self) -> bool {
        (&self.name, &self.phone, &self.email) == (&other.name, &other.phone, &other.email)
    }

    /// False only if [`Self::masked`] would change nothing in a text, which is given in lower case and as its digits.
    pub(crate) fn may_be_in(&self, lower: &str, digits: &str) -> bool {
        let has = |word: &str| {
            lower.contains(&word.chars().flat_map(char::to_lowercase).collect::<String>())
        };
        self.words().any(has) || self.phone.is_some() && digits.contains(&self.telling_digits())
    }

    fn words(&self) -> impl Iterator<Item = &str> {
        let words = self.name.iter().flat_map(|name| name.split([' ', ',']));
        self.email.as_deref().into_iter().chain(words)
    }

    fn telling_digits(&self) -> String {
        let mut digits: String =
            self.phone.iter().flat_map(|of| of.chars()).filter(char::is_ascii_digit).collect();
        digits.split_off(digits.len().saturating_sub(TELLING_DIGITS))
    }

    /// A text without their name, number and address: agents write them there, too.
    pub(super) fn masked(&self, text: &str) -> String {
        let mut characters: Vec<char> = text.chars().collect();
        for word in self.words() {
            let word: Vec<char> = word.chars().collect();
            for at in (0..characters.len()).filter(|_| word.len() > 1) {
                let goes_on = |at: usize| characters.get(at).is_some_and(char::is_ascii_alphabetic);
                let is_within =
                    word[0].is_ascii() && (goes_on(at.wrapping_sub(1)) || goes_on(at + word.len()));
                let Some(part) = characters.get_mut(at..at + word.len()) else { break };
                if !is_within
                    && part
                        .iter()
                        .zip(&word)
                        .all(|(one, other)| one.to_lowercase().eq(other.to_lowercase()))
                {
                    part.fill('*');
                }
            }
        }
        let end = &self.telling_digits();
        for run in characters
            .split_mut(|character| !character.is_ascii_digit() && !" -/().".contains(*character))
        {
            if !end.is_empty()
                && run.iter().filter(|of| of.is_ascii_digit()).collect::<String>().contains(end)
            {
                run.iter_mut()
                    .filter(|character| character.is_ascii_digit())
                    .for_each(|digit| *digit = '*');
            }
        }
        characters.into_iter().collect()
    }
}

/// The numbers of all that was merged into order `?1`, also by way of others, as the table `merged`.
pub(super) const MERGED: &str = "WITH RECURSIVE merged (number) AS (SELECT number FROM work_order WHERE merged_into = ?1
    UNION SELECT its.number FROM merged CROSS JOIN work_order AS its ON its.merged_into = merged.number)";

pub(super) fn read(from: &Connection, number: i64) -> rusqlite::Result<Option<WorkOrder>> {
    Ok(those(from, "number = ?1", [number])?.pop())
}

/// The orders of which a condition holds, which may end with their order and limit.
pub(super) fn those(
    from: &Connection,
    condition: &str,
    values: impl rusqlite::Params,
) -> rusqlite::Result<Vec<WorkOrder>> {
    all(from, &format!("SELECT body FROM work_order WHERE {condition}"), values, |row| {
        of_json(row, 0)
    })
}

/// All that was merged into an order.
pub(super) fn merged(from: &Connection, number: i64) -> rusqlite::Result<Vec<WorkOrder>> {
    those(from, &format!("number IN ({MERGED} SELECT * FROM merged) ORDER BY number"), [number])
}

/// The order that is worked on in place of this one: itself, or the last that it was merged into.
pub(super) fn target(from: &Connection, mut order: WorkOrder) -> rusqlite::Result<WorkOrder> {
    while let Some(next) = order.merged_into {
        order = read(from, next)?.ok_or(rusqlite::Error::QueryReturnedNoRows)?;
    }
    Ok(order)
}
