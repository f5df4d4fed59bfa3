//! What can be done with work orders, as clients and partners write it and as it stands in the log.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::order::{Attachment, Reporter};
use super::saved_views::SavedView;
use super::setup::Setup;
use crate::settings::Verb;

/// An entry.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum OrderCommand {
    /// This was configured when the log was at `seen`. Nothing if another one was set up since.
    SetUp { setup: Box<Setup>, seen: i64 },
    /// An order is opened.
    Open { source: String, order: Box<NewOrder> },
    /// Something is done with one.
    Act { number: i64, act: Box<OrderAct> },
    /// A partner says something.
    Receive { partner: String, message: Box<PartnerMessage> },
    /// All the lines in an uploaded file are taken, or none.
    Import { partner: Option<String>, file: String },
    /// Nothing: somebody reads orders, which is written down before they get them.
    Read { how: String, about: String },
    /// The content of an order is deleted. Since version 5.
    Delete { number: i64 },
    /// A view is saved, or deleted. Since version 5.
    SaveView { view: Box<SavedView>, deletes: bool },
}

/// What a line of a file says, with its number and, since version 6, the order's past.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Line(
    pub(crate) usize,
    pub(crate) PartnerMessage,
    #[serde(default, skip_serializing_if = "Option::is_none")] pub(crate) Option<crate::past::Past>,
);

/// A work order that is to be opened.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct NewOrder {
    /// Its type.
    #[serde(rename = "type", default)]
    pub kind: String,
    /// What the caller wants: 20,000 characters at most.
    pub text: String,
    /// What the sender calls it. An order that comes again under the same one is not opened again.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reference: Option<String>,
    /// The fields of its type.
    #[serde(default)]
    pub fields: BTreeMap<String, String>,
    /// Who wants it.
    #[serde(default)]
    pub reporter: Reporter,
    /// What is attached.
    #[serde(default)]
    pub files: Vec<Attachment>,
    /// Whether it is a major one.
    #[serde(default)]
    pub major: bool,
    /// What the caller was told, if it is answered at once.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub answer: Option<String>,
}

/// An action on a work order.
///
/// `answer`, `refuse`, `return`, `extend`, `deny`, `reply`, `redo`, `reopen` and `reveal` need a `text`. So does `close`
/// if the order has no answer, and `note` if it has no `files`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct OrderAct {
    /// The verb.
    pub verb: Verb,
    /// The version that was read. All but `note`, `urge` and `call` need it, and fail with `conflict` if it is old.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub version: Option<i64>,
    /// The reason, the reply, the answer or the note.
    #[serde(default)]
    pub text: String,
    /// What is attached with it.
    #[serde(default)]
    pub files: Vec<Attachment>,
    /// Of `assign`: the unit; without it, the one on duty.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unit: Option<String>,
    /// Of `advance`: the stage.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub stage: Option<String>,
    /// Of `merge`: the other order.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub into: Option<i64>,
    /// Of `split`: the texts of 2 to 20 parts.
    #[serde(default)]
    pub parts: Vec<String>,
    /// Of `rate`: 1 to 5. Up to 2 the caller is dissatisfied.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub score: Option<u8>,
    /// Of `urge`: the call in which the caller urged, which counts once.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub call: Option<String>,
    /// Of `edit`: type, text, fields, reporter and whether it is major, as they are to be.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub edited: Option<NewOrder>,
}

/// What organisations tell each other of work orders.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(tag = "what", rename_all = "kebab-case")]
pub enum PartnerMessage {
    /// The sender hands an order over.
    Order {
        /// The order, with the sender's `reference`.
        order: Box<NewOrder>,
    },
    /// The sender has answered an order that it was handed.
    Feedback {
        /// The `reference` that the order came with.
        reference: String,
        /// The answer, or why it is refused.
        answer: String,
        /// Whether it is refused.
        #[serde(default)]
        refused: bool,
    },
    /// The sender takes back an order that it handed over.
    Withdrawal {
        /// Its `reference`.
        reference: String,
    },
}

/// What came of an entry.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct OrderResult {
    /// The order that it reached; of a file, the last one.
    pub number: i64,
    /// Its version now.
    pub version: i64,
    /// How many orders or answers were new: 0 for a repetition.
    pub taken: u32,
}
