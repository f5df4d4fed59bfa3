//! What can be done with conversations, as clients write it and as it stands in the log.

use std::collections::{BTreeMap, BTreeSet};

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_channels::{Budget, Delivery};
use tandem_knowledge::bot::Candidate;

use super::conversation::{MessageFile, Writer};
use super::setup::Setup;

/// Characters of a message. A customer's longer one is cut, and a mail has all of it in its HTML.
pub const TEXT_CHARACTERS_MAX: usize = 20_000;

/// Files of a message.
pub const FILES_MAX: usize = 100;

/// The queues whose conversations somebody may see. None: all.
pub type VisibleQueues = Option<BTreeSet<String>>;

/// An entry.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum ConversationCommand {
    /// This was configured when the log was at `seen`. The first `key` stays.
    SetUp { setup: Box<Setup>, seen: i64, key: String },
    /// A channel has heard these, and has read its service up to the cursor.
    Hear { channel: String, news: Vec<ChannelEvent>, cursor: Option<String> },
    /// A visitor types, or has read up to a message.
    Sign { channel: String, address: String, typing: bool, read: Option<i64> },
    /// A visitor calls, or goes on with their call at another node.
    Call { channel: String, address: String, goes_on: bool },
    /// A person does something.
    Act { number: i64, act: Box<ConversationAct>, reach: VisibleQueues },
    /// A person writes first.
    Begin(Box<NewConversation>),
    /// A notice is sent.
    Notify(Box<NewNotice>),
    /// What the flow of a conversation asked for at its step of this count.
    Resume { number: i64, step: u32, found: Found },
    /// Nothing: somebody reads, which is written down before they get it.
    Read { how: String, about: String },
    /// Deletes some of a conversation's content. The result names a message while more are left. Since version 5.
    Delete { number: i64 },
    /// A person says for a customer whether notices are sent to an address. Since version 5.
    OptOut { customer: String, channel: String, address: String, opted_out: bool },
}

/// What a service says.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum ChannelEvent {
    /// A customer wrote.
    Message(Box<Received>),
    /// What became of one of ours.
    Receipt { id: String, delivery: Delivery, detail: String },
}

/// A customer's message whose files are stored: see [`tandem_channels::Incoming`].
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Received {
    /// By which a repetition is known.
    pub id: String,
    /// Where answers go.
    pub from: String,
    /// Who wrote it.
    pub who: Writer,
    /// Of a visitor whom the site has signed in: their account there.
    pub account: Option<String>,
    /// Of a mail.
    pub subject: String,
    /// Its words.
    pub text: String,
    /// Of a mail.
    pub html: Option<String>,
    /// Its files.
    pub files: Vec<MessageFile>,
    /// That which it says it answers.
    pub conversation: Option<i64>,
    /// The ids of mails before it.
    pub references: Vec<String>,
    /// No machine may answer it.
    pub is_automatic: bool,
    /// It asks nobody to act.
    pub is_aside: bool,
    /// What it lets us send.
    pub budget: Option<Budget>,
}

/// What a flow was waiting for.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Found {
    /// The fields of an answer; none if there was no good one.
    Fields(Option<BTreeMap<String, String>>),
    /// Articles for the bot.
    Articles(Vec<Candidate>),
    /// The feature that was asked could not answer. Since version 5.
    Unavailable,
}

/// What is done with a conversation.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ConversationAct {
    /// The verb.
    pub verb: ConversationVerb,
    /// Of `say` and `whisper`; with `hand` and `move` it is whispered.
    #[serde(default)]
    pub text: String,
    /// Of `say` and `whisper`: uploaded files.
    #[serde(default)]
    pub files: Vec<MessageFile>,
    /// Of `say`, `read` and `close`: the number of the last message on the screen.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub seen: Option<i64>,
    /// Of `say`: this is the result. It closes the conversation, and may take the last message of a budget.
    #[serde(default)]
    pub closes: bool,
    /// Of `say`: the article that it was taken from.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub article: Option<i64>,
    /// Of `hand` and `whisper`: the colleague.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub agent: Option<String>,
    /// Of `move`: the queue.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub queue: Option<String>,
    /// Of `move`, by supervisors: 0 to 9.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub priority: Option<u8>,
    /// Of `merge`: the conversation that it goes on in.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub into: Option<i64>,
    /// Of `snooze`: when it wakes, within a year.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub until: Option<i64>,
    /// Of `identify`: who the customer is.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub who: Option<Writer>,
    /// Of `resend`: the number of the message.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub message: Option<i64>,
    /// Of `redirect`: the mail address or telephone number.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub to: Option<String>,
}

impl ConversationAct {
    /// Whether a node of version 4 cannot read it.
    pub(crate) fn needs_version_5(&self) -> bool {
        self.verb == ConversationVerb::Redirect || self.to.is_some()
    }
}

/// The verbs. What a colleague has can be read, joined, whispered in and identified; only supervisors do the rest with it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum ConversationVerb {
    /// You have seen it up to a message. One that you were given is yours then.
    #[default]
    Read,
    /// You count as typing for six seconds.
    Type,
    /// You answer, and take it if nobody has it. `conflict` if a colleague has answered or changed the recipient
    /// after `seen`, or a mail has come.
    Say,
    /// You write for colleagues alone. One whom you name is called to it.
    Whisper,
    /// It is yours from now on, also if it was closed or merged.
    Take,
    /// You follow it.
    Join,
    /// A colleague who is signed in gets it.
    Hand,
    /// It waits in a queue, at its first time of waiting.
    Move,
    /// It rests until a time, or until the customer writes.
    Snooze,
    /// It is over. `conflict` if the customer has written behind `seen`.
    Close,
    /// It is closed, and its messages are shown in another one.
    Merge,
    /// You say who the customer is. If they have another mail address than the sender, answers go there.
    Identify,
    /// A message that failed, or of which nobody knows, is sent as a new one.
    Resend,
    /// Answers by mail or SMS go to another address from now on.
    Redirect,
}

/// A person's first message, by mail or SMS.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct NewConversation {
    /// The id of the channel.
    pub channel: String,
    /// The address or number.
    pub to: String,
    /// Of a mail.
    #[serde(default)]
    pub subject: String,
    /// Its words.
    pub text: String,
    /// Uploaded files.
    #[serde(default)]
    pub files: Vec<MessageFile>,
    /// Who the customer is.
    #[serde(default)]
    pub who: Writer,
}

/// A notice. It keeps the channel's sending hours, and is not sent to who has opted out.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct NewNotice {
    /// The id of the channel.
    pub channel: String,
    /// The address there. For WeChat, a web chat or a webhook also the telephone number of somebody who has written there.
    pub to: String,
    /// The id of a template.
    pub template: Option<String>,
    /// Or else its words.
    pub text: String,
    /// The values of its places.
    pub values: BTreeMap<String, String>,
    /// What the sender calls it. One that comes again under the same is not sent again.
    pub reference: Option<String>,
}

/// What a visitor of a web chat does: any of these at once.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct ChatPost {
    /// Of a message: different for each, 64 bytes at most. One that comes again, at any node, is taken once.
    pub id: Option<String>,
    /// Its words.
    pub text: String,
    /// Its files, uploaded to this chat.
    pub files: Vec<MessageFile>,
    /// The visitor is typing. Every five seconds at most.
    pub typing: bool,
    /// They have read up to this message.
    pub read: Option<i64>,
}

/// What came of an entry.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ConversationResult {
    /// The conversation that it reached.
    pub number: i64,
    /// The message that it wrote, or had written before.
    pub message: Option<i64>,
}

/// Which conversations are listed.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct ConversationsQuery {
    /// Which list.
    pub list: ConversationList,
    /// Words of them, in place of a list.
    pub q: Option<String>,
    /// Only of this channel.
    pub channel: Option<String>,
    /// Only of this queue.
    pub queue: Option<String>,
    /// The `next` of the page before.
    pub after: Option<String>,
    /// So many at most.
    pub limit: Option<usize>,
}

/// A list of conversations. In all but `closed`, who has waited longest for an answer comes first.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum ConversationList {
    /// Yours and those that you follow, unless they are closed.
    #[default]
    Mine,
    /// Those that wait in your queues.
    Waiting,
    /// All of your queues that are not closed.
    Open,
    /// The others, the latest first.
    Closed,
}
