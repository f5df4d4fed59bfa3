//! What can be done with conversations, as clients write it and as it stands in the log.

use std::collections::{BTreeMap, BTreeSet};

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::flow::{BotTurn, FlowVersion};
use tandem_channel_api::{Budget, Delivery, Envelope};
use tandem_dialogue::Feedback;
use tandem_knowledge::bot::Candidate;

use super::conversation::{MessageFile, Writer};
use super::help_desk::HelpDesk;
use super::preferences::Preferences;
use super::presence::Presence;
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
    Act {
        number: i64,
        act: Box<ConversationAct>,
        reach: VisibleQueues,
        /// Of `hand`: the colleague is signed out. Since version 5.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        reserves: bool,
    },
    /// A person writes first.
    Begin(Box<NewConversation>),
    /// A notice is sent.
    Notify(Box<NewNotice>),
    /// What the flow of a conversation asked for at its step of this count.
    Resume {
        number: i64,
        step: u32,
        found: Found,
        /// Why a request has failed, for the agent. Since version 6.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        failure: Option<String>,
    },
    /// Nothing: somebody reads, which is written down before they get it.
    Read { how: String, about: String },
    /// Deletes some of a conversation's content. The result names a message while more are left. Since version 5.
    Delete { number: i64 },
    /// A person says for a customer whether notices are sent to an address. Since version 5.
    OptOut { customer: String, channel: String, address: String, opted_out: bool },
    /// A visitor's page says something about them. Since version 5.
    Presence { channel: String, address: String, presence: Presence },
    /// A supervisor saves the inbox's settings. Since version 5.
    Configure(Box<HelpDesk>),
    /// A person saves their views and canned answers. Since version 5.
    Prefer(Box<Preferences>),
    /// What came of a caller's questions to the bot. Since version 6.
    BotFeedback(Vec<(String, Feedback)>),
    /// These people were suspended or removed when the log was at `seen`. Since version 7.
    SetLeavers { people: BTreeSet<String>, seen: i64 },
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

/// A customer's message whose files are stored: see [`tandem_channel_api::Incoming`].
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
    /// Of a mail: the history that it quotes. Version 4 ignores this and the next two.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub quoted: String,
    /// Of a mail.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub envelope: Option<Envelope>,
    /// Of a mail: its recipients other than our mailboxes.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub others: Vec<String>,
    /// What `text` said before it was masked, if a flow has asked for a secret. Since version 6.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub secret: Option<SecretAnswer>,
    /// A node has found that it does not answer the bot's secret question. Since version 6.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_screened: bool,
    /// It was written before the bot's last reply, and a node has held it back. Since version 6.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_early: bool,
    /// A node has found that it describes an emergency, and that the bot may not read it. Since version 7.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_emergency: bool,
}

/// The answer to a secret question.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct SecretAnswer {
    /// The encrypted input; empty if it is not valid.
    pub token: String,
    /// The message has asked for a person among other words.
    pub wants_person: bool,
}

/// What a flow was waiting for.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Found {
    /// The fields of an answer; none if there was no good one.
    Fields(Option<BTreeMap<String, String>>),
    /// Articles for the bot of version 5.
    Articles(Vec<Candidate>),
    /// The feature that was asked could not answer. Since version 5.
    Unavailable,
    /// The dialogue engine's turn. Since version 6.
    Turn(Box<WrittenTurn>),
}

/// What the log gets of a [`tandem_dialogue::Outcome`].
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct WrittenTurn {
    /// The flow that the engine has read.
    pub flow: FlowVersion,
    pub turn: BotTurn,
    pub article: Option<(i64, i64)>,
    pub feedback: Vec<(String, Feedback)>,
    pub question: Option<String>,
    pub has_helped: bool,
    pub is_served: bool,
    /// Whether the message said nothing but yes.
    pub only_agrees: bool,
}

/// What is done with a conversation.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ConversationAct {
    /// The verb.
    pub verb: ConversationVerb,
    /// Of `say`, `forward` and `whisper`. With `hand` and `move` it is an internal note, with `split` the new subject.
    #[serde(default)]
    pub text: String,
    /// Of `say`, `forward` and `whisper`: uploaded files.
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
    /// Of `resend` and `split`: the number of the message. Of `forward`: only this one, not the whole conversation.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub message: Option<i64>,
    /// Of `redirect`: the mail address or telephone number. Of `forward`: the mail address.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub to: Option<String>,
    /// Of `say` and `forward` by mail: who gets a copy.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub cc: Vec<String>,
    /// Of `say` and `forward` by mail: who gets a blind copy.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub bcc: Vec<String>,
    /// Of `say` and `forward` by mail: `text` is Markdown, and is sent as HTML too.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub markdown: bool,
    /// Of `say` by mail: quote the customer's last mail below the answer.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub quote: bool,
    /// Of `label`: the labels to add.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub add_labels: Vec<String>,
    /// Of `label`: the labels to remove.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub remove_labels: Vec<String>,
    /// Of `label`, `close` and `say`: the conversation's result. Empty: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub result: Option<String>,
    /// Of `spam`: also block the sender.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub blocks: bool,
}

/// The verbs. What a colleague has can be read, joined, whispered in, labelled and identified; only supervisors do the rest with it.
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
    /// A colleague gets it. It waits for one who is signed out, unless a chat's visitor is on the page.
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
    /// A mail conversation is sent to a third party, whose reply is added to it.
    Forward,
    /// Its labels or its result change.
    Label,
    /// One of the customer's mails becomes a conversation of its own, which is yours. The result names that one.
    Split,
    /// It is closed, and left out of the reports.
    Spam,
    /// It is no spam: it waits in its queue, and its sender is unblocked.
    NotSpam,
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
    /// Of a mail: who gets a copy.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub cc: Vec<String>,
    /// Of a mail: who gets a blind copy.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub bcc: Vec<String>,
    /// Of a mail: `text` is Markdown, and is sent as HTML too.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub markdown: bool,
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
    /// Where they want the answer if they have left by then. Only the first address counts.
    pub email: Option<String>,
    /// Their page is being closed.
    pub leaves: bool,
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
    /// Only with this label.
    pub label: Option<String>,
    /// Only those that this agent has, or had last.
    pub agent: Option<String>,
    /// The `next` of the page before.
    pub after: Option<String>,
    /// So many at most.
    pub limit: Option<usize>,
}

/// A list of conversations. In all but `closed` and `spam`, who has waited longest for an answer comes first.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum ConversationList {
    /// Yours and those that you follow, unless they are closed, and those in which you are mentioned.
    #[default]
    Mine,
    /// Those that wait in your queues.
    Waiting,
    /// All of your queues that are not closed.
    Open,
    /// The closed ones without spam, the latest first.
    Closed,
    /// The open ones that have missed a deadline.
    Overdue,
    /// Spam, the latest first.
    Spam,
}
