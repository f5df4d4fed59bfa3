//! What the letters of conversations ask a node for, and a message as its adapter gets it. Only reads.

use rusqlite::Connection;
use serde::{Deserialize, Serialize};
use tandem_center::flow::{FeatureRequest, HttpRequest};
use tandem_channel_api::Outgoing;
use tandem_store::{all, of_json};

use super::conversation::{Conversation, Message, MessageFile, MessageSource};
use super::identity::with_current_name;
use super::outgoing::filled;
use super::sealed::{self, Sealed};
use super::setup::ChannelSettings;
use super::{mail, presence, update};
use crate::settings::ChannelKind;

/// The partner of what flows want found out. No configured one can be called so.
pub(super) const OUTBOX_TASKS: &str = "flows:";

/// The start of a channel's partner.
pub(super) const CHANNEL_PARTNER: &str = "channel: ";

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
    /// Find articles for the bot of version 5.
    Find { number: i64, step: u32, question: String, language: String },
    /// Take the bot's turn. The input stays in the conversation's row. Since version 6.
    Turn { number: i64, step: u32 },
}

pub(super) fn partner(channel: &str) -> String {
    format!("{CHANNEL_PARTNER}{channel}")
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
/// For the signature, `name_of` gives an agent's name, and `mailbox_of` the name of a channel's mailbox.
///
/// # Errors
/// The file cannot be read.
pub fn outgoing(
    from: &Connection,
    number: i64,
    delivery: String,
    name_of: impl Fn(&str) -> Option<String>,
    mailbox_of: impl Fn(&str) -> Option<String>,
) -> rusqlite::Result<Option<(String, Outgoing, Vec<MessageFile>)>> {
    let text = "SELECT body, coalesce(template, 'null') FROM said WHERE number = ?1";
    let found: Option<(Message, _)> =
        all(from, text, [number], |row| Ok((of_json(row, 0)?, of_json(row, 1)?)))?.pop();
    let Some((mut message, template)) = found else { return Ok(None) };
    let Some(mut it) = addressed(from, message.conversation)? else { return Ok(None) };
    if let Some(Sealed { text, subject, files }) = sealed::open(from, number)? {
        (message.text, message.files, it.subject) = (text, files, subject.unwrap_or(it.subject));
    }
    let mut terms = ChannelSettings::read(from, &it.channel)?.unwrap_or_default();
    // A third party's mail is named only to those who got it.
    let text = "SELECT body ->> 'id' FROM said WHERE conversation = ?1 AND number < ?2 AND who = 'customer'
                AND (coalesce(body ->> 'from', ?4) = ?4 OR ?4 IN (SELECT value FROM json_each(said.body, '$.others')))
                ORDER BY number DESC LIMIT ?3";
    let to = message.to.as_ref().unwrap_or(&it.address);
    let mut earlier: Vec<Option<String>> =
        all(from, text, (it.number, number, REFERENCES_MAX, to), |row| row.get(0))?;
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
    let agent = agent.or_else(|| {
        // A channel without a name has its id for one.
        let channel = Some(terms.name.clone()).filter(|name| *name != terms.id);
        let name = mailbox_of(&terms.id).filter(|name| !name.is_empty()).or(channel);
        name.filter(|name| !terms.signature.contains(name))
    });
    if agent.is_none() {
        terms.signature = without_agent(&terms.signature);
    }
    let values = [
        ("agent", agent.unwrap_or_default()),
        ("name", it.who.name.clone().unwrap_or_default()),
        ("conversation", it.number.to_string()),
    ];
    let values = values.map(|(name, value)| (name.to_owned(), value)).into();
    terms.signature = filled(&terms.signature, &values, false).unwrap_or_default();
    let envelope = message.envelope.take().unwrap_or_default();
    let outgoing = Outgoing {
        delivery,
        conversation: it.number,
        quoted: mail::quoted(from, &it, &message, name_of)?,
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

/// A conversation with the name by which its customer is addressed.
fn addressed(db: &Connection, number: i64) -> rusqlite::Result<Option<Conversation>> {
    let Some((it, lifecycle)) = update::read(db, number)? else { return Ok(None) };
    // An older link may rest on a typed address, whose writer must not learn the customer's name.
    if lifecycle.is_classified { with_current_name(db, it).map(Some) } else { Ok(Some(it)) }
}

/// A signature without `{agent}`, and without the punctuation that sets it off.
pub(super) fn without_agent(signature: &str) -> String {
    const PLACE: &str = "{agent}";
    if !signature.contains(PLACE) {
        return signature.to_owned();
    }
    let is_separator = |of: char| of.is_whitespace() || ",，、;:|/·-–—".contains(of);
    let signature = signature.replace("({agent})", PLACE).replace("（{agent}）", PLACE);
    let lines = signature.lines().filter_map(|line| {
        let mut line = line.to_owned();
        while let Some((before, after)) = line.split_once(PLACE) {
            line = match after.trim_start_matches(is_separator) {
                "" => before.trim_end_matches(is_separator).to_owned(),
                after => format!("{before}{after}"),
            };
            if line.is_empty() {
                return None;
            }
        }
        Some(line)
    });
    lines.collect::<Vec<_>>().join("\n").trim_end_matches(is_separator).to_owned()
}
