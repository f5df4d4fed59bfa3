//! The adapters of channels at this node: made of the configuration in force, served while it is in charge, and what they
//! hear on its way into the log.
//!
//! Keeps nothing that a restart would lose: a service is answered only when its message is committed.

mod serving;
pub(crate) mod status;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, PoisonError, Weak};
use std::time::Duration;

use anyhow::Context as _;
use tandem_center::flow::Limit;
use tandem_channel_api::{
    Adapter, Answer, Attachment, Envelope, Heard, Inbox, Incoming, Later, Push, Secrets,
};
use tandem_host::Host;
use tandem_host::workers::POLL_EVERY;
use tandem_protocol::error::Unavailable;
use tandem_store::files::FILE_BYTES_MAX;
use tokio::task::JoinSet;

use self::serving::{CHECK_TIMEOUT, Link, serve_one};
use crate::channel_status::Health;
use crate::command::{ChannelEvent, ConversationCommand, FILES_MAX, Received, TEXT_CHARACTERS_MAX};
use crate::conversation::{MessageFile, Writer};
use crate::settings::Channel;
use crate::{Conversations, secret_input, setup};

/// Bytes of a mail's HTML that are shown. More is attached as a file: an entry has a megabyte.
const HTML_BYTES_MAX: usize = 200 << 10;

/// An entry takes no more messages once it has so many bytes.
const BATCH_BYTES: usize = 128 << 10;

/// What an adapter was made of.
type AdapterSource = (String, Secrets);

type OpenAdapter = (AdapterSource, Arc<dyn Adapter>);

/// See the file.
#[derive(Debug, Default)]
pub(super) struct Adapters {
    open: Mutex<BTreeMap<String, OpenAdapter>>,
    statuses: status::Statuses,
}

/// The channels of a node, for who brings their services' requests.
#[derive(Clone, Debug)]
pub(crate) struct Channels(pub(crate) Arc<dyn Host>);

impl Channels {
    /// How long a test may take. It may have to wait for a check that is under way.
    pub(crate) const TEST_TIMEOUT: Duration = Duration::from_secs(2 * CHECK_TIMEOUT.as_secs() + 5);

    /// All configured channels.
    #[must_use]
    pub(crate) fn all(&self) -> Vec<Channel> {
        self.0.in_force().config.all::<Channel>().to_vec()
    }

    /// The health of each channel, by its id.
    ///
    /// # Errors
    /// The records cannot be read.
    pub(crate) async fn health(&self) -> Result<BTreeMap<String, Health>, Unavailable> {
        status::read_statuses(&*self.0).await
    }

    /// A channel as it is configured.
    #[must_use]
    pub(crate) fn configured(&self, id: &str) -> Option<Channel> {
        self.0.in_force().config.find::<Channel>(id).cloned()
    }

    /// What a service is answered that sends this.
    pub(crate) async fn pushed(&self, id: &str, push: Push) -> Answer {
        let Ok(adapter) = adapter(&*self.0, id).await else {
            return Answer::plain(503, "this channel is not ready");
        };
        let inbox = Log { node: Arc::downgrade(&self.0), channel: id.to_owned(), link: None };
        let has_content = status::has_content(&push);
        let answer = adapter.pushed(push, Arc::new(inbox)).await;
        if has_content {
            status::note_push(&*self.0, id, &answer);
        }
        answer
    }
}

pub(crate) async fn adapter(node: &dyn Host, id: &str) -> anyhow::Result<Arc<dyn Adapter>> {
    let in_force = node.in_force();
    let channel = in_force.config.find::<Channel>(id).context("it is configured no more")?;
    let (made, open) = (
        (serde_json::to_string(channel)?, channel.secrets()),
        &crate::workers::state(node).adapters.open,
    );
    let known = |open: &BTreeMap<_, (AdapterSource, _)>| {
        open.get(id).filter(|of| of.0 == made).map(|of| Arc::clone(&of.1))
    };
    if let Some(adapter) = known(&open.lock().unwrap_or_else(PoisonError::into_inner)) {
        return Ok(adapter);
    }
    let key = node.ask(setup::own_key).await?.context("the records do not know of channels yet")?;
    let mut open = open.lock().unwrap_or_else(PoisonError::into_inner);
    let new = || {
        let account = channel.account().context("it has no service")?;
        (crate::workers::state(node).adapter_factory)(account, &made.1, key.as_bytes())
    };
    let adapter = known(&open).map_or_else(new, Ok)?;
    open.retain(|id, _| in_force.config.find::<Channel>(id).is_some());
    open.insert(id.to_owned(), (made, Arc::clone(&adapter)));
    Ok(adapter)
}

/// Serves all channels for as long as the node is in charge. One that is configured anew begins again, and no other.
pub(crate) async fn serve(of: Weak<dyn Host>) {
    let (mut tasks, mut served) = (JoinSet::new(), BTreeMap::new());
    let mut known = Weak::new();
    loop {
        tandem_host::workers::tick(POLL_EVERY).await;
        let Some(node) = of.upgrade() else { return };
        while tasks.try_join_next().is_some() {}
        let in_force = node.is_job_leader().then(|| node.in_force());
        let now = in_force.as_ref().map_or_else(Weak::new, Arc::downgrade);
        if std::mem::replace(&mut known, now).ptr_eq(&known) {
            continue;
        }
        let channels = in_force
            .iter()
            .flat_map(|of| of.config.all::<Channel>())
            .filter(|of| of.chat.is_none() && of.form.is_none() && of.fax.is_none());
        let made = |of: &Channel| (serde_json::to_string(of).unwrap_or_default(), of.secrets());
        let wanted: BTreeMap<String, (AdapterSource, &Channel)> =
            channels.map(|of| (of.id.to_string(), (made(of), of))).collect();
        served.retain(
            |id: &String, (made, task): &mut (AdapterSource, tokio::task::AbortHandle)| {
                let stays = wanted.get(id).is_some_and(|(wanted, _)| wanted == made);
                if !stays {
                    task.abort();
                    // When another node takes over, the status stays until that one knows better.
                    if in_force.is_some() {
                        status::statuses(&*node).reset(id);
                    }
                }
                stays
            },
        );
        for (id, (made, channel)) in wanted {
            served.entry(id).or_insert_with(|| {
                (made, tasks.spawn(serve_one(Weak::clone(&of), channel.clone())))
            });
        }
    }
}

/// The inbox of one channel.
struct Log {
    node: Weak<dyn Host>,
    channel: String,
    /// None for a push, which says nothing about the connection.
    link: Option<Arc<Link>>,
}

impl Inbox for Log {
    fn connected(&self) {
        if let Some(link) = &self.link {
            link.connected();
        }
    }

    fn take(&self, heard: Vec<Heard>, cursor: Option<String>) -> Later<'_, anyhow::Result<()>> {
        Box::pin(async move {
            let node = self.node.upgrade().context("the node stops")?;
            anyhow::ensure!(!node.has_no_room(), "the disk is full");
            let entry = |news, cursor| ConversationCommand::Hear {
                channel: self.channel.clone(),
                news,
                cursor,
            };
            let (mut news, mut bytes) = (Vec::new(), 0);
            let has_secrets = secret_input::is_in_use(&*node);
            for one in heard {
                // Whether a message is secret depends on those before it.
                let is_next_answer =
                    has_secrets && !news.is_empty() && matches!(one, Heard::Message(_));
                if bytes > BATCH_BYTES || is_next_answer {
                    node.execute::<Conversations>(&entry(std::mem::take(&mut news), None)).await?;
                    bytes = 0;
                }
                let one = match one {
                    Heard::Message(message) => {
                        let mut message = received(&*node, *message).await?;
                        secret_input::screen(Some(&*node), &self.channel, &mut message).await?;
                        ChannelEvent::Message(Box::new(message))
                    }
                    Heard::Receipt { id, delivery, mut detail } => {
                        secret_input::links::remove(&mut detail);
                        ChannelEvent::Receipt { id: line(&id), delivery, detail: line(&detail) }
                    }
                };
                bytes += serde_json::to_vec(&one)?.len();
                news.push(one);
            }
            node.execute::<Conversations>(&entry(news, cursor)).await.map(drop)
        })
    }

    fn cursor(&self) -> Later<'_, anyhow::Result<Option<String>>> {
        Box::pin(async move {
            let (node, channel) =
                (self.node.upgrade().context("the node stops")?, self.channel.clone());
            // Behind all that any node has committed.
            node.execute::<Conversations>(&ConversationCommand::Read {
                how: "cursor".to_owned(),
                about: channel.clone(),
            })
            .await?;
            Ok(node.ask(move |from| setup::cursor(from, &channel)).await?)
        })
    }
}

/// Characters of a subject, a name or an id.
const LINE_CHARACTERS_MAX: usize = 300;

/// What is longer names nobody and nothing.
fn line(text: &str) -> String {
    text.chars().take(LINE_CHARACTERS_MAX).collect()
}

/// The recipients of a mail, without its sender, our mailboxes and the group that passed it on.
fn others(node: &dyn Host, envelope: &Envelope, sender: &str) -> Vec<String> {
    let in_force = node.in_force();
    let mailboxes =
        in_force.config.all::<Channel>().iter().filter_map(|channel| channel.mail.as_ref());
    let own = mailboxes.flat_map(|mail| mail.aliases.iter().chain([&mail.address]));
    let mut seen: BTreeSet<String> = own
        .chain(&envelope.via)
        .chain(&envelope.alias)
        .map(|address| address.to_lowercase())
        .collect();
    seen.insert(sender.to_owned());
    let recipients = envelope.to.iter().chain(&envelope.cc);
    recipients.filter(|address| seen.insert((*address).clone())).cloned().collect()
}

/// Stores the files of a message, with whatever of it is too long for an entry among them.
async fn received(node: &dyn Host, mut message: Incoming) -> anyhow::Result<Received> {
    secret_input::links::remove_from_message(&mut message);
    let text: String = message.text.chars().take(TEXT_CHARACTERS_MAX).collect();
    let long_text = (text.len() < message.text.len()).then_some(("message.txt", message.text));
    let quoted: String = message.quoted.chars().take(TEXT_CHARACTERS_MAX).collect();
    let long_quoted =
        (quoted.len() < message.quoted.len()).then_some(("quoted.txt", message.quoted));
    let long_html =
        message.html.take_if(|html| html.len() > HTML_BYTES_MAX).map(|html| ("message.html", html));
    let long = long_text.into_iter().chain(long_quoted).chain(long_html).map(|(name, of)| {
        Attachment { name: name.to_owned(), content: secret_input::cards::masked(&of).into() }
    });
    let mut files = Vec::new();
    for Attachment { name, content } in long
        .chain(message.files)
        .filter(|of| (1..=FILE_BYTES_MAX).contains(&of.content.len()))
        .take(FILES_MAX)
    {
        let file = tandem_host::attachments::store(node, content).await?;
        files.push(MessageFile { name: line(&name), hash: file.hash, ..MessageFile::default() });
    }
    let others = message.envelope.as_ref().map(|envelope| others(node, envelope, &message.from));
    let mut received = Received {
        quoted,
        others: others.unwrap_or_default(),
        envelope: message.envelope,
        id: message.id.map_or_else(|| format!("{:032x}", rand::random::<u128>()), |id| line(&id)),
        from: line(&message.from),
        who: Writer { name: Some(line(&message.name)), ..Writer::default() },
        subject: Limit::Characters(LINE_CHARACTERS_MAX).shortened(&message.subject),
        text,
        html: message.html,
        files,
        conversation: message.conversation,
        references: message.references.iter().take(50).map(|id| line(id)).collect(),
        is_automatic: message.is_automatic,
        is_aside: message.is_aside,
        budget: message.budget,
        ..Received::default()
    };
    if received.conversation.is_some() && !received.quoted.is_empty() && !received.is_aside {
        let mail = received.clone();
        received.text = node.ask(move |db| crate::inline_answers::with_answers(db, &mail)).await?;
    }
    Ok(received)
}
