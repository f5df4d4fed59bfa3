//! The rules of fax. A fax is a message of a conversation; the tables here hold only work in progress.
//!
//! Every page is committed by itself, so any node can finish what another has begun. Reports name their call, and a report
//! about a call that is over changes nothing. The outbox is not used, because it knows neither pages nor calls.

pub(crate) mod receiving;
pub(crate) mod sending;

use rusqlite::Connection;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::entry::Care;
use tandem_store::{Failure, Rules, Transaction, json};

use crate::command::{ConversationResult, VisibleQueues};
use crate::conversation::{Message, MessageFile, SUBJECT, Writer};
use crate::query::messages;
use crate::update::{ConversationUpdate, Step};

/// The address of a sender whose number is not known.
pub(crate) const HIDDEN: &str = "anonymous";

/// The format version from which an erasure reaches the faxes of work orders, and cover pages.
pub(crate) const ERASED_WHOLE: u8 = 7;

/// A fax to send.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct NewFax {
    /// The id of a fax channel.
    pub channel: String,
    /// The recipient's fax number.
    pub to: String,
    /// Shown in the inbox and on the cover page.
    #[serde(default)]
    pub subject: String,
    /// A message, which is printed before the files.
    #[serde(default)]
    pub text: String,
    /// Uploaded documents and pictures, in the order of their pages.
    #[serde(default)]
    pub files: Vec<MessageFile>,
    /// Whether to begin with a cover page.
    #[serde(default)]
    pub cover: bool,
    /// The text at the top of each page, in place of the channel's.
    pub header: Option<String>,
    /// Of a new conversation: who the customer is.
    #[serde(default)]
    pub who: Writer,
    /// Of a new conversation: the work order that it is made from. Erasing that order erases the conversation.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub order: Option<i64>,
    /// The conversation that this answers. Without it, a new one begins.
    pub conversation: Option<i64>,
    /// With `conversation`: it goes to a third party, and the customer still waits for an answer.
    #[serde(default)]
    pub forward: bool,
    /// With `conversation`: the last message on the screen. `conflict` if a colleague has answered since.
    pub seen: Option<i64>,
}

/// The pages of a fax, and how its transmission went.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct FaxDetails {
    /// The hash of the PDF with its pages, among the conversation's files. None before it is converted, if no page came, or if
    /// its cover page named somebody who was erased.
    pub document: Option<String>,
    /// How many pages that has.
    pub pages: u32,
    /// Of ours: how many of them the other side has confirmed.
    pub confirmed: u32,
    /// Of ours: how often it was dialled.
    pub attempts: u32,
    /// Of ours: when it is tried again, in Unix milliseconds.
    pub retry_at: Option<i64>,
    /// How its last call ended.
    #[serde(flatten)]
    pub outcome: FaxOutcome,
    /// Of a received one: the pages with damaged lines, from 1.
    pub damaged_pages: Vec<u32>,
    /// Of a received one: the text that was recognised, for search. It may have errors.
    pub text: String,
    /// Why `text` is missing or incomplete.
    pub text_failure: Option<String>,
    /// Of ours: the subject on its cover page. None if it has no cover.
    pub cover: Option<String>,
    /// Of ours: its own header.
    pub header: Option<String>,
}

/// How a fax call ended.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct FaxOutcome {
    /// Why the last attempt failed, or why a received fax is incomplete. The message's `detail` says more.
    pub failure: Option<FaxFailure>,
    /// The other machine's station ID.
    pub remote_id: String,
    /// In bits per second.
    pub bit_rate: u32,
    /// Whether error correction was used.
    pub ecm: bool,
    /// Whether T.38 was used, as opposed to G.711.
    pub t38: bool,
}

/// Why a fax did not get through.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum FaxFailure {
    /// The line was busy.
    Busy,
    /// Nobody answered.
    NoAnswer,
    /// The number does not exist. It is not tried again.
    InvalidNumber,
    /// The dialling rules forbid the number, or the channel was removed. It is not tried again.
    NotAllowed,
    /// A daily limit of calls or minutes is reached.
    CallLimit,
    /// The call could not be set up.
    CallFailed,
    /// The call was answered, but the transmission failed.
    Transmission,
    /// The call was lost with its node, or the node could not go on.
    Interrupted,
    /// Its files cannot be converted, or were lost. It is not tried again.
    Document,
    /// Somebody cancelled it.
    Cancelled,
}

/// What a node reports about an attempt or a reception that is over.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Ending {
    pub(crate) outcome: FaxOutcome,
    pub(crate) detail: String,
}

impl FaxFailure {
    pub(crate) fn because(self, detail: impl ToString) -> Ending {
        let outcome = FaxOutcome { failure: Some(self), ..FaxOutcome::default() };
        Ending { outcome, detail: detail.to_string() }
    }
}

/// A channel's settings, which the reporting node adds.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Retries {
    pub(crate) attempts: u32,
    pub(crate) seconds: u32,
}

/// The hash of a stored PDF, and how many pages it has.
pub(crate) type Document = (String, u32);

#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum FaxCommand {
    Send {
        fax: Box<NewFax>,
        reach: VisibleQueues,
    },
    Cancel {
        message: i64,
        reach: VisibleQueues,
    },
    Converted {
        message: i64,
        document: Document,
    },
    /// The result names the message if this call may be placed.
    Dial {
        message: i64,
        call: String,
    },
    /// `pages` counts those of earlier attempts too.
    Confirmed {
        message: i64,
        call: String,
        pages: u32,
    },
    /// Without a call, the conversion has failed.
    AttemptEnded {
        message: i64,
        call: Option<String>,
        ending: Ending,
        retries: Retries,
    },
    Answered {
        call: String,
        channel: String,
        from: Option<String>,
    },
    /// `page` counts from 1, and `hash` names a PDF with that page alone.
    Received {
        call: String,
        page: u32,
        hash: String,
        is_damaged: bool,
    },
    ReceptionEnded {
        call: String,
        ending: Ending,
    },
    /// Puts a received fax into the inbox.
    Deliver {
        call: String,
        document: Option<Document>,
    },
    Recognised {
        message: i64,
        text: String,
        failure: Option<String>,
    },
}

/// The rules. Since version 5.
#[derive(Debug)]
pub(crate) struct Faxes;

impl Rules for Faxes {
    const NAME: &str = "fax";
    const SCHEMA: &str = include_str!("schema.sql");
    type Command = FaxCommand;
    type Output = ConversationResult;

    fn care(command: &FaxCommand) -> Care {
        let is_persons = matches!(command, FaxCommand::Send { .. } | FaxCommand::Cancel { .. });
        if is_persons { Care::Once } else { Care::Repeatable }
    }

    fn describe(command: &FaxCommand) -> (String, String) {
        let (action, about): (_, &dyn ToString) = match command {
            FaxCommand::Send { fax, .. } => ("send", &fax.channel),
            FaxCommand::Cancel { message, .. } => ("cancel", message),
            FaxCommand::Converted { message, .. } => ("converted", message),
            FaxCommand::Dial { message, .. } => ("dial", message),
            FaxCommand::Confirmed { message, .. } => ("confirmed", message),
            FaxCommand::AttemptEnded { message, .. } => ("attempt-ended", message),
            FaxCommand::Answered { call, .. } => ("answered", call),
            FaxCommand::Received { call, .. } => ("received", call),
            FaxCommand::ReceptionEnded { call, .. } => ("reception-ended", call),
            FaxCommand::Deliver { call, .. } => ("deliver", call),
            FaxCommand::Recognised { message, .. } => ("recognised", message),
        };
        (action.to_owned(), about.to_string())
    }

    fn apply(tx: &Transaction<'_>, command: FaxCommand) -> Result<ConversationResult, Failure> {
        let tx = &tx.of_feature(SUBJECT);
        match command {
            FaxCommand::Send { fax, reach } => return sending::send(tx, *fax, &reach),
            FaxCommand::Cancel { message, reach } => {
                return sending::cancel_by_person(tx, message, &reach);
            }
            FaxCommand::Dial { message, call } => return sending::dial(tx, message, &call),
            FaxCommand::Deliver { call, document } => {
                return receiving::deliver(tx, &call, document);
            }
            FaxCommand::Converted { message, document } => {
                sending::converted(tx, message, document)
            }
            FaxCommand::Confirmed { message, call, pages } => {
                sending::confirmed(tx, message, &call, pages)
            }
            FaxCommand::AttemptEnded { message, call, ending, retries } => {
                sending::ended(tx, message, call.as_deref(), ending, retries)
            }
            FaxCommand::Answered { call, channel, from } => {
                receiving::begin(tx, &call, channel, from)
            }
            FaxCommand::Received { call, page, hash, is_damaged } => {
                receiving::add_page(tx, &call, page, hash, is_damaged)
            }
            FaxCommand::ReceptionEnded { call, ending } => receiving::end(tx, &call, ending),
            FaxCommand::Recognised { message, text, failure } => {
                receiving::recognised(tx, message, text, failure)
            }
        }
        .map(|()| ConversationResult::default())
    }
}

/// A message, with its fax details taken out of it.
#[derive(Debug)]
pub(crate) struct Fax {
    pub(crate) message: Message,
    pub(crate) details: Box<FaxDetails>,
}

impl Fax {
    /// None if it was erased.
    pub(crate) fn read(db: &Connection, number: i64) -> rusqlite::Result<Option<Self>> {
        let found = messages(db, "number = ?1", [number])?.pop();
        Ok(found.and_then(|mut message| Some(Self { details: message.fax.take()?, message })))
    }

    /// Writes the message, and returns its conversation, which is still to be saved.
    fn write<'a>(self, tx: &'a Transaction<'a>) -> Result<ConversationUpdate<'a>, Failure> {
        let Message { number, conversation, .. } = self.message;
        let body = json(&Message { number: 0, fax: Some(self.details), ..self.message });
        let text = "UPDATE said SET log_index = ?2, body = ?3 WHERE number = ?1";
        tx.run(text, (number, tx.index, body))?;
        ConversationUpdate::load(tx, conversation)
    }

    fn save(self, tx: &Transaction<'_>) -> Step {
        self.write(tx)?.save("changed").map(drop)
    }
}

/// Ends all work on a message. A node that is sending it notices, and hangs up.
pub(crate) fn forget(tx: &Transaction<'_>, message: i64) -> rusqlite::Result<()> {
    tx.run("DELETE FROM fax_outgoing WHERE message = ?1", [message])?;
    tx.run("DELETE FROM fax_ocr WHERE message = ?1", [message])
}
