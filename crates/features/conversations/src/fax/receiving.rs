//! The life of an incoming fax: its pages are collected, and then it begins a conversation.
//!
//! It never continues an earlier conversation, because many people may share one fax machine.

use rusqlite::Connection;
use serde::{Deserialize, Serialize};
use tandem_protocol::error::ErrorCode;
use tandem_store::files::{self, Files};
use tandem_store::{Failure, Rules as _, Transaction, all, json, of_json, refuse};

use super::{Document, Ending, Fax, FaxDetails, FaxFailure, Faxes, HIDDEN, forget};
use crate::command::ConversationResult;
use crate::conversation::{Message, MessageFile, Writer};
use crate::rules::Trigger;
use crate::settings::ChannelKind;
use crate::setup::ChannelSettings;
use crate::triage::blocked_in;
use crate::update::{ConversationUpdate, Step};

/// What lists show for a call in which no page came. The desk translates it.
const NO_PAGES: &str = "[no pages]";

/// How long single pages outlive their reception. Another reception may just have stored an identical one.
const PAGES_KEPT_MS: i64 = 60_000;

/// A fax that has not reached the inbox this long after its call raises an alarm.
const STUCK_MS: i64 = 120_000;

/// The body of a row of `fax_incoming`.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(crate) struct Reception {
    channel: String,
    from: Option<String>,
    pub(crate) pages: Vec<String>,
    damaged_pages: Vec<u32>,
    ending: Option<Ending>,
}

fn read(db: &Connection, call: &str, is_over: bool) -> rusqlite::Result<Option<(i64, Reception)>> {
    let text =
        "SELECT number, body FROM fax_incoming WHERE call = ?1 AND (ended_ms IS NOT NULL) = ?2";
    Ok(all(db, text, (call, is_over), |row| Ok((row.get(0)?, of_json(row, 1)?)))?.pop())
}

pub(super) fn begin(
    tx: &Transaction<'_>,
    call: &str,
    channel: String,
    from: Option<String>,
) -> Step {
    let body = json(&Reception { channel, from, ..Reception::default() });
    Ok(tx.run(
        "INSERT OR IGNORE INTO fax_incoming VALUES (?1, ?2, NULL, ?3)",
        (tx.index, call, body),
    )?)
}

/// A page that comes too late is refused, so that the modem does not confirm it.
pub(super) fn add_page(
    tx: &Transaction<'_>,
    call: &str,
    page: u32,
    hash: String,
    is_damaged: bool,
) -> Step {
    let Some((number, mut reception)) = read(tx.db, call, false)? else {
        return refuse(ErrorCode::Conflict, "the reception is over");
    };
    if page as usize <= reception.pages.len() {
        return Ok(());
    }
    tx.of_feature(Faxes::NAME).attach_file(number, &hash)?;
    reception.pages.push(hash);
    reception.damaged_pages.extend(is_damaged.then_some(page));
    Ok(tx.run("UPDATE fax_incoming SET body = ?2 WHERE number = ?1", (number, json(&reception)))?)
}

pub(super) fn end(tx: &Transaction<'_>, call: &str, ending: Ending) -> Step {
    let Some((number, reception)) = read(tx.db, call, false)? else { return Ok(()) };
    let body = json(&Reception { ending: Some(ending), ..reception });
    let text = "UPDATE fax_incoming SET ended_ms = ?2, body = ?3 WHERE number = ?1";
    Ok(tx.run(text, (number, tx.at, body))?)
}

pub(super) fn deliver(
    tx: &Transaction<'_>,
    call: &str,
    document: Option<Document>,
) -> Result<ConversationResult, Failure> {
    let Some((number, reception)) = read(tx.db, call, true)? else {
        return Ok(ConversationResult::default());
    };
    tx.run("DELETE FROM fax_incoming WHERE number = ?1", [number])?;
    tx.of_feature(Faxes::NAME).release_files(number)?;
    // They would stay for a day, and an erasure of the conversation would not find them.
    let soon = [("unused".to_owned(), tx.at + PAGES_KEPT_MS)];
    for hash in &reception.pages {
        if let Some((file, _)) = files::complete(tx.db, hash)? {
            tx.of_feature(Files::NAME).set_deadlines(file, &soon)?;
        }
    }
    let mut update = conversation_for(tx, &reception)?;
    let has_pages = document.is_some();
    let message = message(reception, update.it.number, document);
    let message = update.add(Message { id: Some(call.to_owned()), ..message }, None)?;
    update.message = Some(message);
    if update.it.is_blocked {
        return update.save("changed");
    }
    if has_pages {
        tx.run("INSERT INTO fax_ocr VALUES (?1)", [message])?;
    } else {
        NO_PAGES.clone_into(&mut update.it.last_text);
    }
    update.knows(Writer::default())?;
    update.it.unread = 1;
    if update.run_rules(Trigger::New, false)? {
        return update.save("changed");
    }
    update.waits(false)?;
    update.save("message")
}

fn conversation_for<'a>(
    tx: &'a Transaction<'a>,
    Reception { channel, from, ending, .. }: &Reception,
) -> Result<ConversationUpdate<'a>, Failure> {
    // A fax is kept even if its channel was removed during the call.
    let settings = ChannelSettings::read(tx.db, channel)?.unwrap_or_default();
    let settings = ChannelSettings { id: channel.clone(), kind: ChannelKind::Fax, ..settings };
    let mut numbers = from.iter().chain(ending.iter().map(|ending| &ending.outcome.remote_id));
    let address = numbers.find_map(|number| settings.number(number));
    let address = address.as_deref().unwrap_or(HIDDEN);
    match blocked_in(tx.db, channel, address)?.filter(|_| address != HIDDEN) {
        Some(number) => ConversationUpdate::load(tx, number),
        None => ConversationUpdate::new(tx, settings, address),
    }
}

fn message(reception: Reception, conversation: i64, document: Option<Document>) -> Message {
    let Reception { pages: received, damaged_pages, ending, .. } = reception;
    let Ending { mut outcome, mut detail } = ending.unwrap_or_default();
    let (document, pages) = document.map_or((None, 0), |(hash, pages)| (Some(hash), pages));
    if (pages as usize) < received.len() {
        outcome.failure = Some(FaxFailure::Document);
        detail = format!("the file store has only {pages} of {} received pages", received.len());
    } else if pages == 0 {
        outcome.failure.get_or_insert(FaxFailure::Transmission);
    }
    let suffix = if outcome.failure.is_some() { "-incomplete" } else { "" };
    let name = format!("fax-{conversation}{suffix}.pdf");
    let file = document.clone().map(|hash| MessageFile { name, hash, ..MessageFile::default() });
    let fax = FaxDetails { document, pages, outcome, damaged_pages, ..FaxDetails::default() };
    Message { files: Vec::from_iter(file), detail, fax: Some(Box::new(fax)), ..Message::default() }
}

pub(super) fn recognised(
    tx: &Transaction<'_>,
    message: i64,
    text: String,
    failure: Option<String>,
) -> Step {
    forget(tx, message)?;
    let Some(mut fax) = Fax::read(tx.db, message)? else { return Ok(()) };
    (fax.details.text, fax.details.text_failure) = (text, failure);
    tx.reindex(fax.message.conversation)?;
    fax.save(tx)
}

/// The text of an alarm, if a received fax does not reach the inbox.
pub(crate) fn stuck(db: &Connection, now: i64) -> rusqlite::Result<Option<String>> {
    let text =
        "SELECT (body ->> 'channel') || ': the fax of call ' || call || ' waits for the file store'
                FROM fax_incoming WHERE ended_ms < ?1 LIMIT 1";
    Ok(all(db, text, [now - STUCK_MS], |row| row.get(0))?.pop())
}
