//! What goes out: answers, first messages and notices, each within the rules of its channel.
//!
//! A person is refused what their channel would refuse, and keeps their draft. What a machine cannot send stands in the
//! conversation as failed, with the reason.

use std::collections::BTreeMap;

use rusqlite::Connection;
use tandem_channel_api::{WECHAT_TEXT_BYTES_MAX, sms};
use tandem_protocol::error::ErrorBody;
use tandem_store::contact::Contact;
use tandem_store::outbox::BEFORE_ALL;
use tandem_store::{Failure, Transaction, all, json, of_json};

use super::command::{
    ConversationResult, FILES_MAX, NewConversation, NewNotice, TEXT_CHARACTERS_MAX,
};
use super::conversation::{ConversationState as State, Message, MessageFile, MessageSource};
use super::delivery::{self, OutboxTask};
use super::incoming::{channel, taken};
use super::mail::MailOptions;
use super::query::Viewer;
use super::setup::{self, ChannelSettings};
use super::update::{self, ConversationUpdate, Step, cut};
use crate::errors;
use crate::settings::{ChannelKind, Template};

/// How long an agent's line waits for the next one, where each message counts.
const JOINED_WITHIN_MS: i64 = 3_000;

const HOUR_MS: i64 = 3_600_000;

/// Machines' answers to one address in an hour, by other channels than mail and web chat.
const TO_ADDRESS_MAX: i64 = 30;

/// Machines' mails of one mailbox in an hour: the other side may have another address each time.
const OF_MAILBOX_MAX: i64 = 200;

/// Bytes of the files of a message: what mail servers usually take.
const FILES_BYTES_MAX: i64 = 25 << 20;

/// How a message is sent.
#[derive(Default)]
pub(super) struct SendOptions {
    pub(super) is_result: bool,
    /// Of a notice.
    not_before: Option<i64>,
    known_as: Option<String>,
    registered: Option<(String, BTreeMap<String, String>)>,
}

impl SendOptions {
    pub(super) fn as_result(is_result: bool) -> Self {
        Self { is_result, ..Self::default() }
    }
}

/// Whether a message is one.
///
/// # Errors
/// It is empty or too long.
pub fn check(text: &str, files: &[MessageFile]) -> Result<(), ErrorBody> {
    if text.trim().is_empty() && files.is_empty() {
        Err(errors::message_empty())
    } else if text.chars().count() > TEXT_CHARACTERS_MAX || files.len() > FILES_MAX {
        Err(errors::message_too_large(TEXT_CHARACTERS_MAX, FILES_MAX))
    } else {
        Ok(())
    }
}

/// What fits into one automatic message by SMS or WeChat.
pub(super) const SHORT_TEXT_CHARACTERS_MAX: usize = 520;

impl ConversationUpdate<'_> {
    /// Sends a message of ours.
    pub(super) fn says(&mut self, mut message: Message, how: SendOptions) -> Result<i64, Failure> {
        check(&message.text, &message.files)?;
        // A notice and a forward name their own address.
        if message.by != MessageSource::Notice && !message.is_forward {
            message.to.clone_from(&self.it.recipient);
        }
        let is_counted = self.it.kind == ChannelKind::Wechat && how.registered.is_none();
        let is_persons = message.by == MessageSource::Agent;
        if is_counted
            && is_persons
            && let Some(number) = self.joins(&message)?
        {
            return Ok(number);
        }
        let cost = u32::from(!message.text.is_empty()) + message.files.len() as u32;
        if let Some(error) =
            self.hindrance(&message, is_counted.then_some(cost), how.is_result || !is_persons)?
        {
            if is_persons {
                return Err(error.into());
            }
            (message.fate, message.detail) = (Some("failed".to_owned()), error.message);
            return self.add(message, how.known_as.as_deref());
        }
        self.it.budget.iter_mut().filter(|_| is_counted).for_each(|budget| budget.left -= cost);
        if self.it.kind == ChannelKind::Fax {
            return self.queue_fax(message, how.known_as.as_deref(), how.not_before);
        }
        let number = self.add(message, how.known_as.as_deref())?;
        if self.it.kind == ChannelKind::Chat {
            self.mail_unread_answers()?;
            self.share_answer(number)?;
            return Ok(number);
        }
        let (tx, body) = (self.tx, json(&OutboxTask::Send(number)));
        let rests = is_counted && is_persons && !how.is_result;
        let time =
            if rests { tx.at + JOINED_WITHIN_MS } else { how.not_before.unwrap_or(BEFORE_ALL) };
        let partner = delivery::partner(&self.it.channel);
        let outbound =
            tx.enqueue_at(time, (self.it.number, "said"), (&partner, self.terms.repeats), &body)?;
        let template = how.registered.as_ref().map(json);
        tx.run(
            "UPDATE said SET letter = ?2, template = ?3 WHERE number = ?1",
            (number, outbound, template),
        )?;
        Ok(number)
    }

    /// Adds a line to this agent's last message, if that has not left yet.
    fn joins(&mut self, line: &Message) -> Result<Option<i64>, Failure> {
        let text =
            "SELECT said.number, said.body FROM said CROSS JOIN outbox ON outbox.number = letter
                    WHERE said.number = ?1 AND who = 'agent' AND tries = 0 AND state = 'waiting'";
        let last = super::query::last_of(self.tx.db, self.it.number, "who <> 'event'")?;
        let found: Option<(i64, Message)> =
            all(self.tx.db, text, [last], |row| Ok((row.get(0)?, of_json(row, 1)?)))?.pop();
        let Some((number, mut message)) = found else { return Ok(None) };
        let is_alike = message.agent.as_deref() == self.tx.person()
            && message.files.is_empty()
            && line.files.is_empty();
        (message.text, message.article) =
            (format!("{}\n{}", message.text, line.text), message.article.or(line.article));
        if !is_alike || self.terms.signed(&message.text).len() > WECHAT_TEXT_BYTES_MAX {
            return Ok(None);
        }
        self.tx.run(
            "UPDATE said SET log_index = ?2, body = ?3 WHERE number = ?1",
            (number, self.tx.index, json(&message)),
        )?;
        self.tx.reindex(self.it.number)?;
        Ok(Some(number))
    }

    /// Why its channel would not carry a message, which takes so much of a budget and maybe the last of it.
    fn hindrance(
        &self,
        message: &Message,
        cost: Option<u32>,
        may_be_last: bool,
    ) -> rusqlite::Result<Option<ErrorBody>> {
        let (it, text) = (&self.it, self.terms.signed(&delivery::with_choices(message)));
        let left =
            it.budget.filter(|budget| budget.until > self.tx.at).map_or(0, |budget| budget.left);
        let to = message.to.as_ref().unwrap_or(&it.address);
        let is_unasked = message.by == MessageSource::Notice
            || message.to.is_some()
            || super::query::last_of(self.tx.db, it.number, "who = 'customer'")? == 0;
        let mut bytes = 0;
        for file in &message.files {
            bytes += tandem_store::files::complete(self.tx.db, &file.hash)?
                .map_or(0, |(_, file)| file.bytes);
        }
        Ok(Some(if self.is_erased()? {
            crate::erasure::conversation_erased(it.number)
        } else if self.terms.id.is_empty() {
            errors::channel_removed(&it.channel)
        } else if is_unasked
            && !self.tx.may_contact(Contact::Message { channel: &it.channel, address: to })?
        {
            errors::customer_opted_out()
        } else if it.kind == ChannelKind::Fax && self.terms.number(to).is_none() {
            errors::fax_recipient_missing()
        } else if it.kind == ChannelKind::Fax && message.by == MessageSource::Bot {
            // A caller ID can be forged, and each fax is a paid call.
            errors::fax_reply_automatic()
        } else if it.kind == ChannelKind::Sms && !message.files.is_empty() {
            errors::sms_with_files()
        } else if it.kind == ChannelKind::Sms && sms::parts(&text) > sms::PARTS_MAX {
            errors::sms_too_long(sms::PARTS_MAX, sms::parts(&text))
        } else if it.kind != ChannelKind::Chat && bytes > FILES_BYTES_MAX {
            errors::message_files_too_large(FILES_BYTES_MAX)
        } else if cost.is_some() && text.len() > WECHAT_TEXT_BYTES_MAX {
            errors::wechat_too_long(WECHAT_TEXT_BYTES_MAX, text.len())
        } else if cost > Some(left) {
            errors::wechat_quota_used()
        } else if cost == Some(left) && !may_be_last {
            errors::wechat_last_message()
        } else {
            return Ok(None);
        }))
    }

    /// Whether a machine may answer now. Headers alone never end a loop of two machines; these counts do.
    pub(super) fn may_answer(&self) -> rusqlite::Result<bool> {
        let (it, at) = (&self.it, self.tx.at);
        let count = |text, address: &str, since: i64| -> rusqlite::Result<i64> {
            self.tx
                .db
                .prepare_cached(text)?
                .query_row((&it.channel, address, since), |row| row.get(0))
        };
        let to_address = "SELECT count(*) FROM said_by_machine WHERE channel = ?1 AND address = ?2 AND at_ms > ?3";
        let of_mailbox = "SELECT count(*) FROM said_by_machine INDEXED BY said_by_machine_at WHERE channel = ?1 AND address <> ?2 AND at_ms > ?3";
        Ok(match self.is_mail() {
            true => {
                count(to_address, &it.address, at - 24 * HOUR_MS)? == 0
                    && count(of_mailbox, "", at - HOUR_MS)? < OF_MAILBOX_MAX
            }
            false => {
                it.kind == ChannelKind::Chat
                    || count(to_address, &it.address, at - HOUR_MS)? < TO_ADDRESS_MAX
            }
        })
    }

    /// Says what a flow, the bot or an acknowledgement has to, as one message that its channel can carry.
    pub(super) fn machine_says(&mut self, mut message: Message) -> Step {
        if message.text.trim().is_empty() {
            return Ok(());
        }
        let (tx, it) = (self.tx, &self.it);
        if it.kind != ChannelKind::Chat {
            tx.run("DELETE FROM said_by_machine WHERE at_ms < ?1", [tx.at - 24 * HOUR_MS])?;
            tx.run(
                "INSERT INTO said_by_machine VALUES (?1, ?2, ?3)",
                (&it.channel, &it.address, tx.at),
            )?;
        }
        message.text = shortened(message.text, it.kind);
        self.says(Message { by: MessageSource::Bot, ..message }, SendOptions::default()).map(drop)
    }
}

/// Cuts an automatic message to what its channel can carry.
fn shortened(text: String, kind: ChannelKind) -> String {
    let is_short = matches!(kind, ChannelKind::Sms | ChannelKind::Wechat);
    let characters = if is_short { SHORT_TEXT_CHARACTERS_MAX } else { TEXT_CHARACTERS_MAX - 1 };
    if text.chars().count() > characters { cut(&text, characters) + "…" } else { text }
}

/// The conversation in which something is said to an address that did not ask for it.
fn with<'a>(
    tx: &'a Transaction<'a>,
    terms: ChannelSettings,
    to: &str,
) -> Result<ConversationUpdate<'a>, Failure> {
    let to = to.trim();
    let address = match terms.kind {
        ChannelKind::Mail if is_mail_address(to) => {
            return ConversationUpdate::new(tx, terms, &to.to_lowercase());
        }
        ChannelKind::Mail => return Err(errors::mail_address_invalid(cut(to, 80)).into()),
        ChannelKind::Form => {
            return Err(errors::form_channel_cannot_send().into());
        }
        ChannelKind::Fax => {
            let number = terms.fax_number(to)?;
            return ConversationUpdate::new(tx, terms, &number);
        }
        ChannelKind::Sms => match terms.number(to) {
            Some(number) => number,
            None => return Err(errors::sms_number_invalid(cut(to, 80)).into()),
        },
        ChannelKind::Chat | ChannelKind::Wechat | ChannelKind::Hook => {
            let Some(address) = known_address(tx.db, &terms, to)? else {
                return Err(errors::recipient_unknown_on_channel(cut(to, 80), terms.id).into());
            };
            address
        }
    };
    let last = update::latest(tx.db, &terms.id, &address)?
        .map(|number| ConversationUpdate::load(tx, number))
        .transpose()?;
    last.filter(|last| last.it.state != State::Closed)
        .map_or_else(|| ConversationUpdate::new(tx, terms, &address), Ok)
}

/// The address from which somebody with this address or confirmed phone number last wrote on a channel.
fn known_address(
    db: &Connection,
    terms: &ChannelSettings,
    to: &str,
) -> rusqlite::Result<Option<String>> {
    let text = "SELECT address FROM conversation WHERE number IN (SELECT number FROM conversation WHERE channel = ?1 AND address = ?2
                UNION ALL SELECT number FROM conversation WHERE phone = ?3 AND +channel = ?1
                AND 'phone' NOT IN (SELECT value FROM json_each(body, '$.unconfirmed'))) ORDER BY number DESC LIMIT 1";
    Ok(all(db, text, (&terms.id, to, terms.number(to)), |row| row.get(0))?.pop())
}

impl Viewer<'_> {
    /// False if a first message to this recipient would join an open conversation that they may not read.
    pub(super) fn may_write_to(&self, channel: &str, to: &str) -> rusqlite::Result<bool> {
        let Some(terms) = ChannelSettings::read(self.from, channel)? else { return Ok(true) };
        let address = match terms.kind {
            ChannelKind::Mail | ChannelKind::Form | ChannelKind::Fax => None,
            ChannelKind::Sms => terms.number(to.trim()),
            ChannelKind::Chat | ChannelKind::Wechat | ChannelKind::Hook => {
                known_address(self.from, &terms, to.trim())?
            }
        };
        let Some(address) = address else { return Ok(true) };
        let Some(number) = update::latest(self.from, channel, &address)? else { return Ok(true) };
        let open = update::read(self.from, number)?.filter(|(it, _)| it.state != State::Closed);
        open.map_or(Ok(true), |(it, _)| self.may_read(&it))
    }
}

/// Whether mail can be sent there, as far as can be seen.
#[must_use]
pub fn is_mail_address(text: &str) -> bool {
    let is_plain = |part: &str| {
        !part.is_empty()
            && !part.contains(|of: char| {
                of.is_whitespace() || of.is_control() || "@<>,;\"".contains(of)
            })
    };
    text.len() <= 254
        && text.split_once('@').is_some_and(|(name, host)| is_plain(name) && is_plain(host))
}

pub(super) fn begin(
    tx: &Transaction<'_>,
    new: NewConversation,
) -> Result<ConversationResult, Failure> {
    let mut update = with(tx, channel(tx, &new.channel)?, &new.to)?;
    update.is_free_for(tx.person().unwrap_or_default())?;
    if update.it.subject.is_empty() {
        update.it.subject = cut(new.subject.trim(), 300);
    }
    update.knows_for_sure(new.who)?;
    update.set_recipient(None)?;
    let message = Message { text: new.text, files: new.files, ..Message::default() };
    let options = MailOptions { cc: new.cc, bcc: new.bcc, markdown: new.markdown };
    let message = update.as_mail(message, options)?;
    update.answers(message, false, true)?;
    update.save("message")
}

pub(super) fn notify(
    tx: &Transaction<'_>,
    notice: NewNotice,
    files: Vec<MessageFile>,
) -> Result<ConversationResult, Failure> {
    let terms = channel(tx, &notice.channel)?;
    let known_as = notice
        .reference
        .as_ref()
        .map(|reference| format!("{}: {} {reference}", terms.id, notice.to));
    if let Some(first) = known_as.as_ref().map(|of| taken(tx, of)).transpose()?.flatten() {
        return Ok(first);
    }
    let (text, subject, registered) = match &notice.template {
        None => (notice.text, None, None),
        Some(id) => match setup::read(tx.db, "template", id)? {
            Some(Template { text, subject, registered, .. }) => (text, subject, registered),
            None => return Err(errors::template_not_found(id).into()),
        },
    };
    let opens = terms
        .sending_hours
        .as_ref()
        .map_or(Ok(Some(tx.at)), |name| setup::opens(tx.db, name, tx.at))?;
    let Some(not_before) = opens else {
        return Err(errors::sending_hours_never_begin().into());
    };
    let is_strict = notice.template.is_some();
    let text = filled(&text, &notice.values, is_strict)?;
    let mut update = with(tx, terms, &notice.to)?;
    if update.it.subject.is_empty() && update.is_mail() {
        let first_line = || cut(text.lines().next().unwrap_or_default(), 60);
        update.it.subject = subject
            .map_or_else(|| Ok(first_line()), |of| filled(&of, &notice.values, is_strict))?;
    }
    update.knows(Default::default())?;
    let how = SendOptions {
        is_result: true,
        not_before: Some(not_before.max(tx.at)),
        known_as,
        registered: registered.map(|id| (id, notice.values)),
    };
    let message = Message { by: MessageSource::Notice, text, files, ..Message::default() };
    update.message = Some(update.says(message, how)?);
    update.save("changed")
}

/// A text with the values of its places, which are not looked through for more. A template's must all have one.
pub(super) fn filled(
    text: &str,
    values: &BTreeMap<String, String>,
    is_strict: bool,
) -> Result<String, ErrorBody> {
    let mut parts = text.split('{');
    let mut whole = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let place =
            part.split_once('}').filter(|(name, _)| tandem_center::flow::is_variable_name(name));
        match place.map(|(name, rest)| (name, values.get(name), rest)) {
            Some((_, Some(value), rest)) => whole.extend([value.as_str(), rest]),
            Some((name, None, _)) if is_strict => {
                return Err(errors::template_value_missing(name));
            }
            Some(_) | None => whole.extend(["{", part]),
        }
        if whole.len() > 4 * TEXT_CHARACTERS_MAX {
            break;
        }
    }
    Ok(whole)
}
