//! The life of an outgoing fax: queued, converted once, then dialled until all pages are confirmed or it is given up.

use rusqlite::{Connection, Params};
use tandem_protocol::error::ErrorBody;
use tandem_store::{Failure, Transaction, all};

use super::{Document, Ending, Fax, FaxDetails, FaxFailure, NewFax, Retries, forget};
use crate::command::{ConversationResult, VisibleQueues};
use crate::conversation::{Message, MessageSource};
use crate::errors;
use crate::outgoing::{SendOptions, check};
use crate::settings::{ChannelKind, FaxChannel};
use crate::setup::ChannelSettings;
use crate::update::{ConversationUpdate, Step, cut, missing};

const SUBJECT_CHARACTERS_MAX: usize = 300;

/// A row of `fax_outgoing`, with its message.
#[derive(Debug)]
pub(crate) struct Pending {
    pub(crate) fax: Fax,
    pub(crate) channel: String,
    pub(crate) recipient: String,
    /// How many of its transmissions have failed.
    pub(crate) mode: u32,
    failures: i64,
}

impl Pending {
    /// The one that is due first among those that meet a condition.
    pub(crate) fn find(
        db: &Connection,
        condition: &str,
        values: impl Params,
    ) -> rusqlite::Result<Option<Self>> {
        let text = format!(
            "SELECT message, channel, recipient, mode, failures FROM fax_outgoing
             WHERE {condition} ORDER BY next_ms, message LIMIT 1"
        );
        let found = all(db, &text, values, |row| row.try_into())?.pop();
        let Some((message, channel, recipient, mode, failures)) = found else { return Ok(None) };
        Ok(Fax::read(db, message)?.map(|fax| Self { fax, channel, recipient, mode, failures }))
    }
}

/// The condition for a fax that can be dialled at the time `?1`.
pub(crate) const IS_DUE: &str = "is_converted = 1 AND next_ms <= ?1
    AND recipient NOT IN (SELECT recipient FROM fax_outgoing WHERE call IS NOT NULL)";

impl ChannelSettings {
    pub(crate) fn fax_number(&self, typed: &str) -> Result<String, ErrorBody> {
        self.number(typed).ok_or_else(|| errors::fax_number_invalid(cut(typed, 80)))
    }
}

impl NewFax {
    /// Checks what does not depend on a conversation. Returns the channel, and the number in its normal form.
    pub(crate) fn check(
        &self,
        channel: Option<ChannelSettings>,
    ) -> Result<(ChannelSettings, String), ErrorBody> {
        let channel = channel.filter(|channel| channel.kind == ChannelKind::Fax);
        let channel =
            channel.ok_or_else(|| errors::fax_channel_not_found(cut(&self.channel, 80)))?;
        let to = channel.fax_number(&self.to)?;
        check(&self.text, &self.files)?;
        if !self.header.as_deref().is_none_or(FaxChannel::is_header) {
            return Err(errors::fax_header_invalid());
        }
        if self.subject.chars().count() > SUBJECT_CHARACTERS_MAX {
            return Err(errors::fax_subject_too_long(SUBJECT_CHARACTERS_MAX));
        }
        Ok((channel, to))
    }

    pub(crate) fn to_fax(&self) -> Fax {
        let message = Message {
            by: MessageSource::Agent,
            text: self.text.trim_end().to_owned(),
            files: self.files.clone(),
            is_forward: self.forward,
            ..Message::default()
        };
        let (cover, header) = (self.cover.then(|| self.subject.clone()), self.header.clone());
        Fax { message, details: Box::new(FaxDetails { cover, header, ..FaxDetails::default() }) }
    }
}

pub(super) fn send(
    tx: &Transaction<'_>,
    new: NewFax,
    reach: &VisibleQueues,
) -> Result<ConversationResult, Failure> {
    let (channel, to) = new.check(ChannelSettings::read(tx.db, &new.channel)?)?;
    let (me, Fax { mut message, details }) = (tx.person().unwrap_or_default(), new.to_fax());
    message.fax = Some(details);
    let mut update = match new.conversation {
        Some(number) => open(tx, number, reach)?,
        None => {
            let mut update = ConversationUpdate::new(tx, channel, &to)?;
            update.knows_for_sure(new.who)?;
            if let Some(order) = new.order {
                tx.run("INSERT INTO fax_of_order VALUES (?1, ?2)", [update.it.number, order])?;
            }
            update
        }
    };
    if update.it.channel != new.channel || new.forward && new.conversation.is_none() {
        return Err(errors::fax_conversation_needed(new.channel).into());
    }
    update.is_free_for(me)?;
    if update.it.subject.is_empty() {
        new.subject.trim().clone_into(&mut update.it.subject);
    }
    if new.forward {
        message.to = Some(to);
        update.note_addresses(&message)?;
        update.message = Some(update.says(message, SendOptions::default())?);
        update.follows(me)?;
    } else {
        update.set_recipient(Some(to))?;
        update.says_knowing(me, message, (new.seen.unwrap_or(i64::MAX), false), None)?;
    }
    update.save("message")
}

fn open<'a>(
    tx: &'a Transaction<'a>,
    number: i64,
    reach: &VisibleQueues,
) -> Result<ConversationUpdate<'a>, Failure> {
    let update = ConversationUpdate::load(tx, number)?;
    let is_visible = update.it.is_for(tx.person().unwrap_or_default(), reach, &update.terms.queue);
    if is_visible { Ok(update) } else { Err(missing(number).into()) }
}

impl ConversationUpdate<'_> {
    /// Adds a message and queues it. One that a person sends again starts at its first page.
    pub(crate) fn queue_fax(
        &mut self,
        mut message: Message,
        known_as: Option<&str>,
        not_before: Option<i64>,
    ) -> Result<i64, Failure> {
        let FaxDetails { cover, header, .. } = *message.fax.unwrap_or_default();
        message.fax = Some(Box::new(FaxDetails { cover, header, ..FaxDetails::default() }));
        message.fate = Some("waiting".to_owned());
        let to = message.to.clone().unwrap_or_else(|| self.it.address.clone());
        let number = self.add(message, known_as)?;
        self.tx.run(
            "INSERT INTO fax_outgoing (message, channel, recipient, next_ms) VALUES (?1, ?2, ?3, ?4)",
            (number, &self.it.channel, to, not_before.unwrap_or(self.tx.at)),
        )?;
        Ok(number)
    }
}

/// Anybody who can read a fax may stop it: a wrong number cannot wait for its agent.
pub(super) fn cancel_by_person(
    tx: &Transaction<'_>,
    message: i64,
    reach: &VisibleQueues,
) -> Result<ConversationResult, Failure> {
    let pending = Pending::find(tx.db, "message = ?1", [message])?;
    let number = pending.ok_or_else(|| errors::fax_not_pending(message))?.fax.message.conversation;
    open(tx, number, reach)?;
    cancel(tx, message)?;
    Ok(ConversationResult { number, message: Some(message) })
}

pub(crate) fn cancel(tx: &Transaction<'_>, message: i64) -> Step {
    let pending = Pending::find(tx.db, "message = ?1", [message])?;
    let ending = FaxFailure::Cancelled.because("");
    pending.map_or(Ok(()), |pending| settle(tx, pending, ending, Retries::default()))
}

pub(super) fn converted(tx: &Transaction<'_>, message: i64, (hash, pages): Document) -> Step {
    let found = Pending::find(tx.db, "message = ?1 AND NOT is_converted", [message])?;
    let Some(Pending { mut fax, .. }) = found else { return Ok(()) };
    tx.attach_file(fax.message.conversation, &hash)?;
    tx.run("UPDATE fax_outgoing SET is_converted = 1, failures = 0 WHERE message = ?1", [message])?;
    (fax.details.document, fax.details.pages) = (Some(hash), pages);
    fax.save(tx)
}

pub(super) fn dial(
    tx: &Transaction<'_>,
    message: i64,
    call: &str,
) -> Result<ConversationResult, Failure> {
    let found = Pending::find(tx.db, &format!("{IS_DUE} AND message = ?2"), [tx.at, message])?;
    let Some(Pending { mut fax, .. }) = found else { return Ok(ConversationResult::default()) };
    tx.run("UPDATE fax_outgoing SET call = ?2 WHERE message = ?1", (message, call))?;
    (fax.message.fate, fax.details.retry_at) = (Some("sending".to_owned()), None);
    fax.details.attempts += 1;
    Ok(ConversationResult { message: Some(message), ..fax.write(tx)?.save("changed")? })
}

pub(super) fn confirmed(tx: &Transaction<'_>, message: i64, call: &str, pages: u32) -> Step {
    let found = Pending::find(tx.db, "message = ?1 AND call = ?2", (message, call))?;
    let Some(Pending { mut fax, .. }) = found else { return Ok(()) };
    // If this call fails later, it is not counted: it has made progress.
    tx.run("UPDATE fax_outgoing SET failures = -1 WHERE message = ?1", [message])?;
    fax.details.confirmed = pages.max(fax.details.confirmed).min(fax.details.pages);
    fax.save(tx)
}

pub(super) fn ended(
    tx: &Transaction<'_>,
    message: i64,
    call: Option<&str>,
    ending: Ending,
    retries: Retries,
) -> Step {
    let condition = "message = ?1 AND call IS ?2 AND is_converted = (?2 IS NOT NULL)";
    let pending = Pending::find(tx.db, condition, (message, call))?;
    pending.map_or(Ok(()), |pending| settle(tx, pending, ending, retries))
}

/// Only the count of confirmed pages decides whether a fax is delivered, whatever the modem says.
fn settle(tx: &Transaction<'_>, pending: Pending, ending: Ending, retries: Retries) -> Step {
    use FaxFailure::{Cancelled, Document, InvalidNumber, NotAllowed, Transmission};
    let Pending { mut fax, failures, .. } = pending;
    let (number, Fax { message, details }) = (fax.message.number, &mut fax);
    (details.outcome, details.retry_at) = (ending.outcome, None);
    if details.pages > 0 && details.confirmed == details.pages {
        (message.fate, details.outcome.failure) = (Some("delivered".to_owned()), None);
        message.detail.clear();
        forget(tx, number)?;
        return fax.save(tx);
    }
    let failure = *details.outcome.failure.get_or_insert(Transmission);
    message.detail = ending.detail;
    let is_final = matches!(failure, Cancelled | Document | InvalidNumber | NotAllowed);
    if !is_final && failures + 1 < i64::from(retries.attempts) {
        message.fate = Some("waiting".to_owned());
        details.retry_at = Some(tx.at + i64::from(retries.seconds) * 1000);
        tx.run(
            "UPDATE fax_outgoing SET call = NULL, next_ms = ?2, failures = failures + 1, mode = mode + ?3 WHERE message = ?1",
            (number, details.retry_at, failure == Transmission),
        )?;
        return fax.save(tx);
    }
    message.fate = Some("failed".to_owned());
    forget(tx, number)?;
    if message.by != MessageSource::Agent {
        return fax.save(tx);
    }
    let mut update = fax.write(tx)?;
    update.report_undelivered()?;
    update.save("undelivered").map(drop)
}
