//! A conversation and its messages as they are stored, and the answers that contain them. Decides nothing.

use std::collections::{BTreeMap, BTreeSet};

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_channel_api::Envelope;
use tandem_protocol::dial_failure::DialFailure;

use crate::settings::ChannelKind;
use crate::view::{ConversationView, MessageView};

/// The name of the subject, in the log and in news.
pub const SUBJECT: &str = "conversation";

/// A call from a web chat comes from this, followed by the number of its conversation.
pub const CALLER: &str = "chat-";

/// A conversation as it is stored. [`crate::view::ConversationView`] explains the fields that the API shows.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Conversation {
    pub number: i64,
    pub version: i64,
    pub channel: String,
    pub kind: ChannelKind,
    pub address: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub recipient: Option<String>,
    pub who: Writer,
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub unconfirmed: BTreeSet<ContactDetail>,
    pub subject: String,
    pub language: String,
    pub state: ConversationState,
    pub queue: Option<String>,
    pub agent: Option<String>,
    pub colleagues: BTreeSet<String>,
    pub priority: u8,
    pub data: BTreeMap<String, String>,
    pub began: i64,
    pub due_since: Option<i64>,
    pub first_answered: Option<i64>,
    pub wakes: Option<i64>,
    pub closed: Option<i64>,
    pub merged_into: Option<i64>,
    pub last_at: i64,
    pub last_text: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub first_text: Option<String>,
    pub unread: u32,
    pub typing: BTreeMap<String, i64>,
    pub budget: Option<ConversationBudget>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub alias: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub question: Option<String>,
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub labels: BTreeSet<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub result: Option<String>,
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub mentioned: BTreeSet<String>,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_reserved: bool,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_undelivered: bool,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_spam: bool,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_blocked: bool,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub visitor_left: Option<i64>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub service: Option<ServiceStatus>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub rating: Option<u8>,
}

/// The deadlines that a service level gives a conversation.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "ConversationDeadlines")]
pub struct ServiceStatus {
    /// When the first answer is due.
    pub answer_by: Option<i64>,
    /// When it has to be closed. This moves while it is the customer's turn.
    pub resolve_by: Option<i64>,
    /// The first answer was late, or is.
    pub is_answer_late: bool,
    /// The resolution was late, or is.
    pub is_resolution_late: bool,
    /// An unanswered conversation was merged into it, so `answer_by` holds for the next answer.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_answer_owed: bool,
}

/// Who writes. An agent or the customer may have said it: it proves nothing.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Writer {
    /// Their name.
    pub name: Option<String>,
    /// Their telephone number.
    pub phone: Option<String>,
    /// Their mail address.
    pub email: Option<String>,
    /// Their id among the customers.
    pub customer: Option<String>,
}

/// A way to reach somebody.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "kebab-case")]
pub enum ContactDetail {
    /// Their telephone number.
    Phone,
    /// Their mail address.
    Email,
}

/// Who has to act on a conversation.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum ConversationState {
    /// Its flow, or the bot.
    Flow,
    /// It waits in its queue.
    Waiting,
    /// Its agent was given it, and has not opened it.
    Given,
    /// Its agent has it.
    Open,
    /// The customer. It takes nothing of its agent.
    Answered,
    /// Nobody, until it wakes or the customer writes.
    Snoozed,
    /// Nobody.
    #[default]
    Closed,
}

/// What a service still lets the centre send.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ConversationBudget {
    /// So many messages; each file is one.
    pub left: u32,
    /// Until then.
    pub until: i64,
}

/// A message as it is stored. [`crate::view::MessageView`] explains the fields that the API shows.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Message {
    pub number: i64,
    pub conversation: i64,
    pub at: i64,
    pub by: MessageSource,
    pub agent: Option<String>,
    pub text: String,
    pub html: Option<String>,
    pub files: Vec<MessageFile>,
    pub choices: Vec<MessageChoice>,
    pub article: Option<(i64, i64)>,
    pub is_automatic: bool,
    pub id: Option<String>,
    pub fate: Option<String>,
    pub detail: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub from: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub to: Option<String>,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_sealed: bool,
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub quoted: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub envelope: Option<Envelope>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub others: Vec<String>,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_markdown: bool,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub quotes: Vec<i64>,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_forward: bool,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub fax: Option<Box<crate::fax::FaxDetails>>,
}

/// What a message is.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[schemars(rename = "SaidBy")]
pub enum MessageSource {
    /// The customer's.
    #[default]
    Customer,
    /// A person's answer.
    Agent,
    /// Of a flow or the bot, or an acknowledgement.
    Bot,
    /// A notice that nobody asked for.
    Notice,
    /// Among colleagues. The customer never sees it.
    Whisper,
    /// Something that was done. Neither this.
    Event,
}

/// A file of a message.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "SaidFile")]
pub struct MessageFile {
    /// What its sender calls it.
    pub name: String,
    /// As its upload answered.
    pub hash: String,
    /// What it is, by its content. Who attaches it need not say.
    #[serde(default)]
    pub media_type: String,
    /// Its size. Nor this.
    #[serde(default)]
    pub bytes: i64,
}

/// An answer that is offered. The customer sends either of both as text.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "SaidChoice")]
pub struct MessageChoice {
    /// A digit.
    pub key: String,
    /// What it means.
    pub label: String,
}

/// A conversation with its messages.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct ConversationDetail {
    /// It.
    pub conversation: ConversationView,
    /// The last 200, or those before the one that was named; the oldest first.
    pub messages: Vec<MessageView>,
    /// Whether there are earlier ones.
    pub has_more: bool,
    /// Its place in its queue, from 1, while it waits.
    pub position: Option<usize>,
}

/// What a visitor of a web chat sees.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
pub struct ChatView {
    /// What the chat is called.
    pub title: String,
    /// What stands above the first message.
    pub greeting: String,
    /// Whether they can call from the page.
    pub may_call: bool,
    /// The addresses of all nodes, as host and port: any of them goes on.
    pub servers: Vec<String>,
    /// Their last conversation; 0 if there is none.
    pub conversation: i64,
    /// Its version.
    pub version: i64,
    /// Its state.
    pub state: ConversationState,
    /// Its place in its queue, from 1, while it waits.
    pub position: Option<usize>,
    /// For how many milliseconds more an agent counts as typing.
    pub typing_ms: i64,
    /// The last of the visitor's messages that an agent has seen.
    pub read: i64,
    /// The last 100 messages of all their conversations, or those before the one that was named; the oldest first.
    /// `agent` is the person's name.
    pub messages: Vec<MessageView>,
    /// Whether there are earlier ones.
    pub has_more: bool,
    /// Nobody who could answer is signed in.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_unstaffed: bool,
    /// The visitor can leave a mail address, to get the answer there.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub takes_email: bool,
    /// They have left one, and get the answer by mail if they leave.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub answers_by_mail: bool,
    /// The queue in which they wait, or would wait at once if they wrote.
    #[serde(skip)]
    pub queue: Option<String>,
}

/// Everything of one customer.
#[derive(Clone, Debug, Default, Serialize, JsonSchema)]
pub struct CustomerHistory {
    /// Who they are.
    pub who: Writer,
    /// The conversation is not linked to `who.customer`. Its details only suggest them, until an agent sends `identify`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_suggested: bool,
    /// Their last 100 calls, conversations and work orders, the latest first.
    pub contacts: Vec<CustomerContact>,
    /// The last 100 items of their timeline. Without the right to see customers, only conversations have their text.
    pub items: Vec<tandem_store::views::TimelineItem>,
    /// Older calls are archived in PostgreSQL, and lack their notes and recordings here because they cannot be read now.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub older_missing: bool,
}

/// A call, a conversation or a work order.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct CustomerContact {
    /// `call`, `order`, or the kind of a channel.
    pub kind: String,
    /// The id of the call, or the number of the other.
    pub id: String,
    /// When it began.
    pub at: i64,
    /// Its state, or what the call came to.
    pub state: String,
    /// Its queue.
    pub queue: Option<String>,
    /// Who had it last.
    pub agent: Option<String>,
    /// Its subject or first words; empty where you may not read it.
    pub text: String,
    /// Of a call: why the dialled number was not reached.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub failure: Option<DialFailure>,
}

/// The channels, and the canned answers.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
pub struct InboxSetup {
    /// The channels.
    pub channels: Vec<InboxChannel>,
    /// All queues, with their names for people.
    pub queues: BTreeMap<String, String>,
    /// The templates.
    pub templates: Vec<InboxTemplate>,
    /// The labels that are offered.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub labels: Vec<String>,
    /// The results that a conversation can have.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub results: Vec<String>,
    /// Whether agents have to choose a result to close a conversation.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub requires_result: bool,
    /// The names of the calendars.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub calendars: Vec<String>,
}

/// A channel.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct InboxChannel {
    /// Its id.
    pub id: String,
    /// Its name for people.
    pub name: String,
    /// Its kind.
    pub kind: ChannelKind,
    /// What is added to each message, and counts among the parts of an SMS.
    pub signature: String,
}

/// A canned answer. `{name}`, `{agent}` and the names of a conversation's data stand for their values.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct InboxTemplate {
    /// Its id, which agents type behind a `/`.
    pub id: String,
    /// Its text.
    pub text: String,
}
