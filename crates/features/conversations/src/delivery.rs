//! What the letters of conversations ask a node for, and a message as its adapter gets it. Only reads.

use rusqlite::Connection;
use serde::{Deserialize, Serialize};
use tandem_center::flow::{FeatureRequest, HttpRequest};
use tandem_channels::Outgoing;
use tandem_settings::config::channels::ChannelKind;
use tandem_store::{all, of_json};

use super::conversation::{Message, MessageFile, MessageSource};
use super::sealed::{self, Sealed};
use super::setup::ChannelSettings;
use super::{mail, outgoing::filled, presence, update};

/// The partner of what flows want found out. No configured one can be called so.
pub(super) const OUTBOX_TASKS: &str = "flows:";

/// Ids of earlier mails that one names.
const REFERENCES_MAX: i64 = 10;

/// What a letter of a conversation says.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum OutboxTask {
    /// Send the message of this number.
    Send(i64),
    /// Ask a web service for a step; below version 5 also a feature.
    Ask { number: i64, step: u32, request: HttpRequest },
    /// Ask a feature for a step. Since version 5.
    Feature { number: i64, step: u32, request: FeatureRequest },
    /// Find articles, for a step.
    Find { number: i64, step: u32, question: String, language: String },
}

pub(super) fn partner(channel: &str) -> String {
    format!("channel: {channel}")
}

/// What a letter to a partner says, if it is of a conversation.
#[must_use]
pub fn task_of(partner: &str, body: &str) -> Option<OutboxTask> {
    serde_json::from_str(body).ok().filter(|_| partner.contains(':'))
}

/// Its words for a channel without buttons.
pub(super) fn with_choices(message: &Message) -> String {
    let unsaid = message.choices.iter().filter(|of| {
        !message
            .text
            .lines()
            .any(|line| line.trim().starts_with(&of.key) && line.trim().ends_with(&of.label))
    });
    unsaid.fold(message.text.clone(), |text, choice| {
        format!("{text}\n{} {}", choice.key, choice.label)
    })
}

/// The id of a channel, a message for it, and the files that are still to be read for that; none if it was deleted.
/// `name_of` gives an agent's name for the signature.
///
/// # Errors
/// The file cannot be read.
pub fn outgoing(
    from: &Connection,
    number: i64,
    delivery: String,
    name_of: impl Fn(&str) -> Option<String>,
) -> rusqlite::Result<Option<(String, Outgoing, Vec<MessageFile>)>> {
    let text = "SELECT body, coalesce(template, 'null') FROM said WHERE number = ?1";
    let found: Option<(Message, _)> =
        all(from, text, [number], |row| Ok((of_json(row, 0)?, of_json(row, 1)?)))?.pop();
    let Some((mut message, template)) = found else { return Ok(None) };
    let Some((mut it, _)) = update::read(from, message.conversation)? else { return Ok(None) };
    if let Some(Sealed { text, subject }) = sealed::open(from, number)? {
        (message.text, it.subject) = (text, subject.unwrap_or(it.subject));
    }
    let mut terms = ChannelSettings::read(from, &it.channel)?.unwrap_or_default();
    let text = "SELECT body ->> 'id' FROM said WHERE conversation = ?1 AND number < ?2 AND who = 'customer' ORDER BY number DESC LIMIT ?3";
    let mut earlier: Vec<Option<String>> =
        all(from, text, [it.number, number, REFERENCES_MAX], |row| row.get(0))?;
    let is_named =
        ["re:", "回复", "答复"].iter().any(|mark| it.subject.to_lowercase().starts_with(mark));
    let subject = if it.kind == ChannelKind::Chat {
        earlier.clear();
        let mailbox = presence::mailbox(from, &terms.queue)?;
        let chat = std::mem::replace(&mut terms, mailbox.unwrap_or_default());
        it.channel.clone_from(&terms.id);
        chat.name
    } else if message.is_forward {
        earlier.clear();
        format!("Fwd: {}", it.subject)
    } else if earlier.is_empty() || is_named {
        it.subject.clone()
    } else {
        format!("Re: {}", it.subject)
    };
    let agent = message.agent.as_deref().filter(|_| message.by == MessageSource::Agent);
    let agent = agent.map(|id| name_of(id).unwrap_or_else(|| id.to_owned()));
    let values = [
        ("agent", agent.unwrap_or_else(|| terms.name.clone())),
        ("name", it.who.name.clone().unwrap_or_default()),
        ("conversation", it.number.to_string()),
    ];
    let values = values.map(|(name, value)| (name.to_owned(), value)).into();
    terms.signature = filled(&terms.signature, &values, false).unwrap_or_default();
    let envelope = message.envelope.take().unwrap_or_default();
    let outgoing = Outgoing {
        delivery,
        conversation: it.number,
        quoted: mail::quoted(from, &it, &message.quotes, name_of)?,
        to: message.to.take().unwrap_or(it.address),
        subject,
        text: terms.signed(&with_choices(&message)),
        files: Vec::new(),
        references: earlier.into_iter().flatten().collect(),
        cc: envelope.cc,
        bcc: envelope.bcc,
        alias: it.alias,
        is_markdown: message.is_markdown,
        is_automatic: message.by != MessageSource::Agent,
        template,
    };
    Ok(Some((it.channel, outgoing, message.files)))
}
