//! The trait of adapters, and the values that pass through it. Nothing here is specific to one provider.

use std::collections::BTreeMap;
use std::fmt;
use std::pin::Pin;
use std::sync::Arc;
use std::time::Duration;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The future that an adapter or an inbox returns.
pub type Later<'a, T> = Pin<Box<dyn Future<Output = T> + Send + 'a>>;

/// How long one try to send may take, unless the adapter asks for more.
pub const SEND_TIMEOUT: Duration = Duration::from_secs(20);

/// One account at one service. Every node has one; only one node at a time serves and sends.
pub trait Adapter: fmt::Debug + Send + Sync {
    /// Keeps a connection open or polls for messages, until the future is dropped. After an error, which operators are shown,
    /// it is called again with a growing pause. A service that only pushes needs nothing.
    fn serve(&self, _inbox: Arc<dyn Inbox>) -> Later<'_, anyhow::Result<()>> {
        Box::pin(std::future::pending())
    }

    /// A request of the service to `/api/v1/channels/{id}/hook`, at any node. Anybody may have sent it.
    fn pushed(&self, _push: Push, _inbox: Arc<dyn Inbox>) -> Later<'_, Answer> {
        Box::pin(async { Answer::plain(404, "this channel takes no requests") })
    }

    /// Checks the account against its service for an administrator's *Test*, without sending a message or disturbing
    /// [`Self::serve`]. Says what was verified. None: the service offers no way to check.
    fn check(&self) -> Later<'_, anyhow::Result<Option<String>>> {
        Box::pin(async { Ok(None) })
    }

    /// Tries once. Many are under way at a time, one for each address. Dropped after [`Self::send_timeout`], which
    /// counts as unknown.
    fn send(&self, message: Outgoing) -> Later<'_, Sent>;

    /// How long one try should be given.
    fn send_timeout(&self) -> Duration {
        SEND_TIMEOUT
    }

    /// Tries once, and gives the service `limit`.
    ///
    /// Awaits `permit` before the step after which the service may have the message, and as late as it can. If `permit`
    /// fails, it does not take that step.
    fn send_within<'a>(
        &'a self,
        message: Outgoing,
        limit: Duration,
        permit: Later<'a, anyhow::Result<()>>,
    ) -> Later<'a, Sent> {
        Box::pin(async move {
            if let Err(not_sent) = permitted(permit).await {
                return not_sent;
            }
            let sent = tokio::time::timeout(limit, self.send(message)).await;
            sent.unwrap_or_else(|_| Sent::Unknown("its service did not answer in time".to_owned()))
        })
    }
}

/// Waits for the permit of [`Adapter::send_within`].
pub async fn permitted(permit: Later<'_, anyhow::Result<()>>) -> Result<(), Sent> {
    let given = tokio::time::timeout(SEND_TIMEOUT, permit).await;
    let given =
        given.unwrap_or_else(|_| Err(anyhow::anyhow!("the cluster did not answer in time")));
    given.map_err(|error| Sent::Later(format!("it was not sent: {error}")))
}

/// Where an adapter puts incoming messages and receipts.
pub trait Inbox: Send + Sync {
    /// Commits these in their order, and then the cursor. Duplicates are ignored, so after an error the adapter may
    /// pass them all again.
    fn take(&self, heard: Vec<Heard>, cursor: Option<String>) -> Later<'_, anyhow::Result<()>>;

    /// The cursor that was committed last, at any node.
    fn cursor(&self) -> Later<'_, anyhow::Result<Option<String>>>;

    /// [`Adapter::serve`] has logged in and can receive. The channel's status shows that until `serve` ends.
    fn connected(&self) {}
}

/// The secrets of an account. Empty where none is configured.
#[derive(Clone, Default, PartialEq, Eq)]
pub struct Secrets {
    /// The password of a mailbox or a gateway, the secret of an app, or what webhooks are signed with.
    pub secret: String,
    /// The token with which a service authenticates its pushes, or the OAuth refresh token of a mailbox.
    pub token: String,
    /// WeChat's EncodingAESKey.
    pub aes_key: String,
    /// The one before it.
    pub previous_aes_key: String,
}

impl fmt::Debug for Secrets {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Secrets(…)")
    }
}

/// A message or a receipt from a service.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Heard {
    /// A customer wrote.
    Message(Box<Incoming>),
    /// The delivery status of a message that we sent, by its id in [`Sent::Accepted`]. It may arrive before that id.
    Receipt { id: String, delivery: Delivery, detail: String },
}

/// What a receipt says.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Delivery {
    /// It has arrived.
    Delivered,
    /// It was read.
    Read,
    /// It will not arrive.
    Failed,
}

/// A customer's message.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Incoming {
    /// With `from`, the same for each repetition and for no other message. None: the service gives nothing to know one by.
    pub id: Option<String>,
    /// Where answers go: a number, a mail address in small letters, an OpenID.
    pub from: String,
    /// What the sender is called, if the service says.
    pub name: String,
    /// Of a mail.
    pub subject: String,
    /// Its words. Of a mail, without the history that it quotes at its end.
    pub text: String,
    /// Of a mail: what follows `text`. Together they have every word of the mail.
    pub quoted: String,
    /// Of a mail.
    pub envelope: Option<Envelope>,
    /// Of a mail: all of it as HTML that runs nothing and fetches nothing.
    pub html: Option<String>,
    /// Its files.
    pub files: Vec<Attachment>,
    /// Of a mail: the conversation that a token of ours in it names, if its signature holds.
    pub conversation: Option<i64>,
    /// Of a mail: the ids of those before it, the nearest first.
    pub references: Vec<String>,
    /// It is a machine's, or from a list: no machine of ours may answer it.
    pub is_automatic: bool,
    /// It says only that somebody is away or the like: it is shown, and asks nobody to act.
    pub is_aside: bool,
    /// What it lets us send, where the service counts.
    pub budget: Option<Budget>,
}

/// The headers of a mail that an agent needs. Addresses are in small letters, and their domains in Unicode.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
#[schemars(rename = "MailEnvelope")]
pub struct Envelope {
    /// Its recipients.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub to: Vec<String>,
    /// Who got a copy.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub cc: Vec<String>,
    /// Of ours: who got a blind copy.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub bcc: Vec<String>,
    /// The mailbox's alias that it was written to, or that it is sent from.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub alias: Option<String>,
    /// Of a customer's: the group, list or other address that passed it on.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub via: Option<String>,
    /// Of a customer's: when it says it was written, in Unix milliseconds.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub date: Option<i64>,
}

/// So many messages may be sent within so long.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Budget {
    /// How many.
    pub messages: u32,
    /// Until when, in Unix milliseconds.
    pub until: i64,
}

/// A file of a message.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Attachment {
    /// As its sender called it.
    pub name: String,
    /// Its bytes.
    pub content: Vec<u8>,
}

/// One of our messages.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Outgoing {
    /// The same for each repetition, and for no other message: digits and `-`, 32 at most.
    pub delivery: String,
    /// The number of its conversation.
    pub conversation: i64,
    /// As [`Incoming::from`]. Numbers are in E.164 with `+`, where they have such a form.
    pub to: String,
    /// Of a mail.
    pub subject: String,
    /// Plain text, with the signature.
    pub text: String,
    /// Its files.
    pub files: Vec<Attachment>,
    /// Of a mail: the ids of those before it, the nearest first.
    pub references: Vec<String>,
    /// Of a mail: who gets a copy.
    pub cc: Vec<String>,
    /// Of a mail: who gets a blind copy.
    pub bcc: Vec<String>,
    /// Of a mail: the alias that it is sent from, if not the mailbox's own address.
    pub alias: Option<String>,
    /// Of a mail: `text` is Markdown, and is also sent as HTML.
    pub is_markdown: bool,
    /// Of a mail: the history below it, in plain text. Quoted lines begin with `>`.
    pub quoted: String,
    /// No person wrote it.
    pub is_automatic: bool,
    /// Of a notice: what the service calls its registered template, and the values of its places.
    pub template: Option<(String, BTreeMap<String, String>)>,
}

/// The result of one attempt to send.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Sent {
    /// The service has it, and its receipts will name it by these: one id for each part.
    Accepted(Vec<String>),
    /// As `Accepted`, but it was not sent quite as it was written, for this reason.
    Altered(Vec<String>, String),
    /// It will never take it.
    Refused(String),
    /// It certainly does not have it, and may take it later.
    Later(String),
    /// As `Later`, but not before this time has passed: the service has asked for it, or a sending limit is reached.
    Postponed(String, Duration),
    /// It may have it.
    Unknown(String),
}

impl Sent {
    /// Applies the `Retry-After` of the service's response.
    #[must_use]
    pub fn not_before(self, wait: Option<Duration>) -> Self {
        match (self, wait) {
            (Self::Later(why), Some(wait)) => Self::Postponed(why, wait),
            (sent, _) => sent,
        }
    }
}

/// A request of a service.
#[derive(Clone, Debug, Default)]
pub struct Push {
    /// Whether it is a POST; else a GET.
    pub is_post: bool,
    /// Its query, decoded.
    pub query: BTreeMap<String, String>,
    /// Its headers, by their names in small letters.
    pub headers: BTreeMap<String, String>,
    /// Its body, 36 MiB at most.
    pub body: Vec<u8>,
}

/// The HTTP response to a [`Push`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Answer {
    /// The HTTP status.
    pub status: u16,
    /// The body's type. Never one that a browser runs.
    pub media_type: &'static str,
    /// The body.
    pub body: String,
}

impl Answer {
    /// With a plain text.
    pub fn plain(status: u16, body: impl Into<String>) -> Self {
        Self { status, media_type: "text/plain; charset=utf-8", body: body.into() }
    }
}
