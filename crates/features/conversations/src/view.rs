//! Conversations and messages as the API shows them. The stored form is in [`crate::conversation`].

use std::collections::{BTreeMap, BTreeSet};

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_channel_api::Envelope;

use crate::conversation::{
    ContactDetail, Conversation, ConversationBudget, ConversationState, Message, MessageChoice,
    MessageFile, MessageSource, ServiceStatus, Writer,
};
use crate::settings::ChannelKind;

tandem_store::api_view! {
    /// What a customer and the centre write to each other about one matter, on one channel.
    #[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
    #[schemars(rename = "Conversation")]
    pub struct ConversationView from Conversation {
        /// Its number.
        pub number: i64,
        /// Rises with each change of it or its messages.
        pub version: i64,
        /// The id of its channel.
        pub channel: String,
        /// The kind of that.
        pub kind: ChannelKind,
        /// The address that wrote first, or that was written to.
        pub address: String,
        /// Where answers by mail, SMS or fax go, if not to `address`.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub recipient: Option<String>,
        /// Who the customer is, as far as that is known.
        pub who: Writer,
        /// The details in `who` that a visitor typed and no agent has confirmed. They link no customer.
        #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
        pub unconfirmed: BTreeSet<ContactDetail>,
        /// Of a mail or a form.
        pub subject: String,
        /// `zh` or `en`, by what the customer writes.
        pub language: String,
        /// The state, which says whose turn it is.
        pub state: ConversationState,
        /// Its queue; none before it has left its flow.
        pub queue: Option<String>,
        /// The current or last agent.
        pub agent: Option<String>,
        /// Others who follow it: they joined, or were whispered to.
        pub colleagues: BTreeSet<String>,
        /// Added to its queue's.
        pub priority: u8,
        /// What its flow found out, for the agent.
        pub data: BTreeMap<String, String>,
        /// When it began. All times are Unix milliseconds.
        pub began: i64,
        /// Since when the customer waits for a person's answer.
        pub due_since: Option<i64>,
        /// When a person first answered.
        pub first_answered: Option<i64>,
        /// When it wakes, while it is snoozed.
        pub wakes: Option<i64>,
        /// When it was closed.
        pub closed: Option<i64>,
        /// The conversation that it goes on in.
        pub merged_into: Option<i64>,
        /// When its last message was written.
        pub last_at: i64,
        /// The beginning of that.
        pub last_text: String,
        /// In lists: the beginning of the customer's first message, which says what a chat is about. It is not stored.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub first_text: Option<String>,
        /// The customer's messages that its agent has not seen.
        pub unread: u32,
        /// Until when somebody counts as typing, by log-in name; the customer's is empty.
        pub typing: BTreeMap<String, i64>,
        /// Where the service counts: what may still be sent.
        pub budget: Option<ConversationBudget>,
        /// The alias of the mailbox that was written to. Answers are sent from it.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub alias: Option<String>,
        /// What the customer asked the bot before it handed them over.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub question: Option<String>,
        /// Its labels.
        #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
        pub labels: BTreeSet<String>,
        /// How it ended: one of the results in the inbox's settings.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub result: Option<String>,
        /// The people with an unread mention, or an unread notification from a rule.
        #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
        pub mentioned: BTreeSet<String>,
        /// It waits for its `agent`, even while they are signed out. It takes no capacity, and colleagues can take it.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        pub is_reserved: bool,
        /// An agent's message was not delivered, and nobody has dealt with that yet.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        pub is_undelivered: bool,
        /// It was closed as spam.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        pub is_spam: bool,
        /// Its sender is blocked: their further messages are added here, and nobody is told.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        pub is_blocked: bool,
        /// Of a web chat: since when the visitor's page is closed.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub visitor_left: Option<i64>,
        /// Its deadlines, if a service level applies.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub service: Option<ServiceStatus>,
        /// The customer's rating, from 1 to 5.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub rating: Option<u8>,
    }
}

tandem_store::api_view! {
    /// A message of a conversation.
    #[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
    #[schemars(rename = "Said")]
    pub struct MessageView from Message {
        /// Its number, which rises over all conversations.
        pub number: i64,
        /// Its conversation: that which was asked for, or one that was merged into it.
        pub conversation: i64,
        /// When it was taken.
        pub at: i64,
        /// What it is.
        pub by: MessageSource,
        /// The log-in name of the person who wrote or did it.
        pub agent: Option<String>,
        /// Plain text. Of an event: `given`, `taken`, `back`, `handed`, `moved`, `snoozed`, `woke`, `closed`, `reopened`,
        /// `merged`, `joined`, `called`, `opted-out`, `do-not-call`, `do-not-call-open`,
        /// `redirected`, `unlinked`, `undelivered`, `rule`, `rule-reply-withheld`,
        /// `overdue`, `rated`, `spam`, `blocked`, `split` or `split-from`, and maybe a space and whom or what that concerns.
        pub text: String,
        /// Of a mail: all of it, as HTML that runs and fetches nothing.
        pub html: Option<String>,
        /// Its files.
        pub files: Vec<MessageFile>,
        /// What the customer can answer with a click.
        pub choices: Vec<MessageChoice>,
        /// The article and the revision that it quotes.
        pub article: Option<(i64, i64)>,
        /// Whether a machine of the customer's wrote it.
        pub is_automatic: bool,
        /// Of the customer's: what their side calls it.
        pub id: Option<String>,
        /// Of ours: `waiting`, `sending`, `accepted`, `delivered`, `read`, `failed`, or `unknown`: it may have arrived.
        pub fate: Option<String>,
        /// What went wrong with it last.
        pub detail: String,
        /// Of the customer's: who sent it, if not the conversation's `address`.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub from: Option<String>,
        /// Of ours: where it was sent, if not to the conversation's `address`.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub to: Option<String>,
        /// Whether it is a notice about a confidential work order. Only its recipient gets the text.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        pub is_sealed: bool,
        /// Of a customer's mail: the history that it quotes below `text`.
        #[serde(default, skip_serializing_if = "String::is_empty")]
        pub quoted: String,
        /// Of a mail.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub envelope: Option<Envelope>,
        /// Of a customer's mail: its recipients other than our mailboxes, to whom *Reply all* goes.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        pub others: Vec<String>,
        /// Of our mail: `text` is Markdown.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        pub is_markdown: bool,
        /// Of our mail: the numbers of the messages that it quotes.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        pub quotes: Vec<i64>,
        /// Of our mail or fax: it went to a third party, and is no answer to the customer.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        pub is_forward: bool,
        /// Of a fax: its pages and its transmission.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub fax: Option<Box<crate::fax::FaxDetails>>,
    }
}
