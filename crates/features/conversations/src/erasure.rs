//! Erases a person from conversations, and moves conversations from a duplicate customer to the one who stays.
//!
//! An erased conversation is closed and keeps its times, people and delivery statuses, so reports and the audit do not change.
//! Rows are rebuilt from the fields that stay, so a field that is added later is erased without a change here.

use rusqlite::Connection;
use serde::{Deserialize, Serialize};
use tandem_center::erasure::ERASED;
use tandem_customers::holds::customer_on_hold;
use tandem_store::bus::Event;
use tandem_store::erasure::{Batch, Erasable, ErasureReport, ROWS_MAX, Reason};
use tandem_store::interaction::Source;
use tandem_store::{DataSubject, Failure, Transaction, all, json};

use crate::command::{ConversationResult, ConversationVerb};
use crate::conversation::{Conversation, ConversationState, Message, MessageSource, SUBJECT};
use crate::help_desk::HelpDesk;
use crate::identity::REDIRECTED;
use crate::query::messages;
use crate::retention::is_on_hold;
use crate::timeline::{Relation, candidates, opt_outs, relation};
use crate::update::{self, ConversationUpdate, Lifecycle};

tandem_protocol::errors! {
    /// It can only be read and closed.
    pub(crate) conversation_erased(number): Conflict, "conversation {number} was erased: begin a new one to write to the customer", "会话 {number} 已被删除：如需联系客户，请发起新会话";
}

/// The format version from which an erased conversation refuses messages and changes.
const ERASED_IS_FINAL: u8 = 7;

/// Conversations that one command erases or moves.
const CONVERSATIONS_MAX: usize = 20;

/// The messages of conversation `?1` that are not erased.
const NOT_ERASED: &str = "conversation = ?1 AND known_as IS NOT 'erased-' || number";

/// Events whose second word is an agent, a queue, a time, a conversation or a score.
const IMPERSONAL_EVENTS: [&str; 10] = [
    "given",
    "back",
    "handed",
    "moved",
    "snoozed",
    "merged",
    "split",
    "split-from",
    "overdue",
    "rated",
];

const OTHER_CUSTOMER: Reason = (
    "other-customer",
    "These conversations have one of the person's addresses, but are about somebody else.",
);

const UNCONFIRMED: Reason = (
    "unconfirmed",
    "A visitor typed one of the person's numbers or addresses into these conversations, and no agent confirmed it. Delete those that are the person's.",
);

const SAME_VISITOR: Reason = (
    "same-visitor",
    "These conversations came from the same browser or messenger id, but name no customer. Delete those that are the person's.",
);

const HELD: Reason = (
    "held-conversation",
    "These conversations have data of the person, but belong to another customer, who is on legal hold.",
);

const OPT_OUT: Reason = (
    "opt-out",
    "The person has opted out of notices on these channels. The address is kept so that none is sent.",
);

#[derive(Debug, Default, Serialize, Deserialize)]
struct Rows {
    conversations: Vec<i64>,
    of_others: Vec<i64>,
    /// Those of `of_others` that have an unconfirmed address of the person. Since version 7.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    unconfirmed: Vec<i64>,
    /// Somebody else's conversation in which this address of the person occurs.
    recipient: Option<(i64, String)>,
    /// Such conversations that a legal hold keeps as they are. Since version 7.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    held: Vec<i64>,
    /// Channels.
    opt_outs: Vec<String>,
}

pub(crate) fn find(
    db: &Connection,
    subject: &DataSubject,
    after: i64,
) -> rusqlite::Result<Erasable> {
    let (mut rows, mut messages, mut next) = (Rows::default(), 0, None);
    for (_, number) in candidates(db, subject)?.into_iter().filter(|(_, number)| *number > after) {
        match relation(db, subject, number)? {
            Relation::Theirs(_) => {
                let text = format!("SELECT count(*) FROM said WHERE {NOT_ERASED}");
                messages += db.query_row(&text, [number], |row| row.get::<_, i64>(0))? as usize;
                rows.conversations.push(number);
            }
            Relation::Suggested => {
                rows.of_others.push(number);
                rows.unconfirmed.push(number);
            }
            Relation::Unrelated => rows.of_others.push(number),
        }
        // A long conversation takes several commands, and is found again until it is erased.
        if messages >= ROWS_MAX
            || rows.conversations.len() == CONVERSATIONS_MAX
            || rows.of_others.len() == ROWS_MAX
        {
            break;
        }
    }
    let (first, last_of_others) = (rows.conversations.first(), rows.of_others.last());
    if let Some(position) = first.map(|number| number - 1).or(last_of_others.copied()) {
        rows.of_others.retain(|number| *number <= position);
        next = Some(position);
    } else if let Some(recipient) = recipient(db, subject, &mut rows.held)? {
        rows.recipient = Some(recipient);
        next = Some(after);
    } else {
        rows.opt_outs = opt_outs(db, subject)?.into_iter().map(|(channel, ..)| channel).collect();
    }
    Ok(Erasable { batch: Batch::of(&rows), commands: Vec::new(), next })
}

/// The next of other people's conversations in which an address of the person occurs. Those on legal hold are added to `held`.
fn recipient(
    db: &Connection,
    subject: &DataSubject,
    held: &mut Vec<i64>,
) -> rusqlite::Result<Option<(i64, String)>> {
    let text = "SELECT conversation, address FROM conversation_recipient WHERE address IN
                (SELECT value FROM json_each(?1) UNION SELECT value FROM json_each(?2))";
    let mut statement = db.prepare_cached(text)?;
    let mut rows = statement.query((json(&subject.numbers), json(&subject.addresses)))?;
    while let Some(row) = rows.next()? {
        let (number, address): (i64, String) = row.try_into()?;
        if !is_on_hold(db, number)? {
            return Ok(Some((number, address)));
        }
        if held.len() < ROWS_MAX {
            held.push(number);
        }
    }
    Ok(None)
}

pub(crate) fn erase(
    tx: &Transaction<'_>,
    batch: &Batch,
    report: &mut ErasureReport,
) -> Result<(), Failure> {
    let (tx, rows): (_, Rows) = (tx.of_feature(SUBJECT), batch.read()?);
    for number in rows.conversations {
        erase_some(&tx, number, report)?;
    }
    if let Some((number, address)) = rows.recipient {
        // It may have expired since it was found.
        if update::read(tx.db, number)?.is_some() {
            erase_recipient(&tx, (number, &address), report)?;
        }
    }
    for number in &rows.of_others {
        let reason = if rows.unconfirmed.contains(number) { UNCONFIRMED } else { OTHER_CUSTOMER };
        report.keep(reason, Some(number.to_string()));
    }
    rows.held.iter().for_each(|number| report.keep(HELD, Some(number.to_string())));
    rows.opt_outs.into_iter().for_each(|channel| report.keep(OPT_OUT, Some(channel)));
    Ok(())
}

/// Erases some messages of a conversation, and the conversation with the last ones. Returns whether more are left.
fn erase_some(
    tx: &Transaction<'_>,
    number: i64,
    report: &mut ErasureReport,
) -> Result<bool, Failure> {
    for message in messages(tx.db, NOT_ERASED, [number])? {
        erase_message(tx, message)?;
        report.count("messages", 1);
    }
    let has_more = tx
        .db
        .prepare_cached(&format!("SELECT 1 FROM said WHERE {NOT_ERASED}"))?
        .exists([number])?;
    // It may have expired since it was found.
    if !has_more && update::read(tx.db, number)?.is_some() {
        for other in of_same_visitor(tx.db, number)? {
            report.keep(SAME_VISITOR, Some(other.to_string()));
        }
        tx.erase_item(number, report)?;
        erase_conversation(ConversationUpdate::load(tx, number)?)?;
        report.count("conversations", 1);
    }
    Ok(has_more)
}

/// One step of deleting a conversation's content.
pub(crate) fn delete(tx: &Transaction<'_>, number: i64) -> Result<ConversationResult, Failure> {
    ConversationUpdate::load(tx, number)?;
    if is_on_hold(tx.db, number)? {
        return Err(customer_on_hold().into());
    }
    if !erase_some(tx, number, &mut ErasureReport::default())? {
        tx.request_purge()?;
        return Ok(ConversationResult { number, message: None });
    }
    let next = format!("SELECT max(number) FROM said WHERE {NOT_ERASED}");
    Ok(ConversationResult { number, message: tx.db.query_row(&next, [number], |row| row.get(0))? })
}

/// Erases the conversations that began with a fax of a work order.
///
/// # Errors
/// The rows cannot be read or written.
pub fn erase_faxes_of_order(
    tx: &Transaction<'_>,
    order: i64,
    report: &mut ErasureReport,
) -> Result<(), Failure> {
    let tx = tx.of_feature(SUBJECT);
    let text =
        "SELECT conversation FROM fax_of_order WHERE order_number = ?1 ORDER BY conversation";
    for number in all(tx.db, text, [order], |row| row.get::<_, i64>(0))? {
        if is_on_hold(tx.db, number)? {
            report.keep(HELD, Some(number.to_string()));
        } else {
            while erase_some(&tx, number, report)? {}
        }
    }
    Ok(())
}

/// Deletes the PDFs whose cover page has this number. The messages keep their texts and files.
fn erase_cover_pages(tx: &Transaction<'_>, number: i64, address: &str) -> rusqlite::Result<()> {
    let covered = "conversation = ?1 AND body ->> 'to' = ?2
                   AND body ->> '$.fax.cover' IS NOT NULL AND body ->> '$.fax.document' IS NOT NULL";
    let text =
        format!("SELECT body ->> '$.fax.document' FROM said WHERE {covered} ORDER BY number");
    for hash in all(tx.db, &text, (number, address), |row| row.get::<_, String>(0))? {
        tx.erase_file(number, &hash)?;
    }
    let text = format!(
        "UPDATE said SET body = json_replace(body, '$.fax.document', NULL) WHERE {covered}"
    );
    tx.run(&text, (number, address))
}

/// Removes an address from somebody else's conversation, with the messages that came from it.
fn erase_recipient(
    tx: &Transaction<'_>,
    (number, address): (i64, &str),
    report: &mut ErasureReport,
) -> Result<(), Failure> {
    let faxes = "SELECT message FROM fax_outgoing CROSS JOIN said ON number = message
                 WHERE conversation = ?1 AND recipient = ?2 ORDER BY message";
    for message in all(tx.db, faxes, (number, address), |row| row.get(0))? {
        crate::fax::sending::cancel(tx, message)?;
    }
    if tx.version()? >= crate::fax::ERASED_WHOLE {
        erase_cover_pages(tx, number, address)?;
    }
    let station = "UPDATE said SET body = json_replace(body, '$.fax.remote_id', '')
                   WHERE conversation = ?1 AND body ->> 'to' = ?2 AND body -> 'fax' IS NOT NULL";
    tx.run(station, (number, address))?;
    let written = format!("{NOT_ERASED} AND body ->> 'from' = ?2");
    let written = messages(tx.db, &written, (number, address))?;
    let mut update = ConversationUpdate::load(tx, number)?;
    if !written.is_empty() {
        report.count("messages", written.len());
        written.into_iter().try_for_each(|message| erase_message(tx, message))?;
        // The preview may quote one. There may be more of them, so this recipient is found again.
        ERASED.clone_into(&mut update.it.last_text);
        return update.save("changed").map(drop);
    }
    if update.it.recipient.as_deref() == Some(address) {
        update.set_recipient(None)?;
    }
    let [event, erased_event] = [address, ERASED].map(|to| format!("{REDIRECTED} {to}"));
    let text = "UPDATE said SET log_index = ?2, body = json_set(body, ?3, ?5) WHERE conversation = ?1 AND body ->> ?3 = ?4";
    tx.run(text, (number, tx.index, "$.text", event, erased_event))?;
    // As the recipient, and in the envelopes.
    let text = "UPDATE said SET log_index = ?2, body = replace(body, ?3, ?4) WHERE conversation = ?1 AND instr(body, ?3)";
    tx.run(text, (number, tx.index, json(&address), json(&ERASED)))?;
    let text = "DELETE FROM conversation_recipient WHERE conversation = ?1 AND address = ?2";
    tx.run(text, (number, address))?;
    tx.reindex(number)?;
    report.count("recipients", 1);
    update.save("changed").map(drop)
}

/// The anonymous conversations of this one's visitor. A browser may be shared, so a person has to decide whose they are.
fn of_same_visitor(db: &Connection, number: i64) -> rusqlite::Result<Vec<i64>> {
    let text = "SELECT other.number FROM conversation AS own CROSS JOIN conversation AS other USING (channel, address)
                WHERE own.number = ?1 AND other.number <> ?1 AND own.body ->> 'kind' IN ('chat', 'hook')
                  AND coalesce(other.customer, other.phone, other.email) IS NULL ORDER BY 1";
    all(db, text, [number], |row| row.get(0))
}

/// Its delivery is deleted, so the message keeps the status itself.
fn erase_message(tx: &Transaction<'_>, message: Message) -> rusqlite::Result<()> {
    let Message { number, conversation, at, by, agent, article, is_automatic, is_forward, .. } =
        message;
    let event = message.text.split(' ').next().unwrap_or_default();
    let text = match by == MessageSource::Event {
        true if IMPERSONAL_EVENTS.contains(&event) => message.text.clone(),
        true => event.to_owned(),
        false => ERASED.to_owned(),
    };
    let fate = message.fate.map(|status| match status.as_str() {
        "waiting" => "failed".to_owned(),
        "sending" => "unknown".to_owned(),
        _ => status,
    });
    let message = Message {
        conversation,
        at,
        by,
        agent,
        text,
        article,
        is_automatic,
        is_forward,
        fate,
        ..Message::default()
    };
    crate::fax::forget(tx, number)?;
    let letter = "(SELECT letter FROM said WHERE number = ?1)";
    tx.run(&format!("DELETE FROM outbox_part WHERE letter = {letter}"), [number])?;
    tx.run(&format!("DELETE FROM outbox WHERE number = {letter}"), [number])?;
    tx.run(
        "UPDATE said SET log_index = ?2, known_as = 'erased-' || number, letter = NULL, template = NULL, body = ?3 WHERE number = ?1",
        (number, tx.index, json(&message)),
    )
}

fn erase_conversation(mut update: ConversationUpdate<'_>) -> Result<(), Failure> {
    if update.it.state != ConversationState::Closed {
        update.closes()?;
    }
    let (tx, it) = (update.tx, std::mem::take(&mut update.it));
    tx.run(
        "DELETE FROM said_by_machine WHERE channel = ?1 AND address = ?2",
        [&it.channel, &it.address],
    )?;
    tx.run("DELETE FROM conversation_recipient WHERE conversation = ?1", [it.number])?;
    tx.run("DELETE FROM fax_of_order WHERE conversation = ?1", [it.number])?;
    tx.run("UPDATE conversation SET address = ?2 WHERE number = ?1", (it.number, ERASED))?;
    // A label that an agent made up may name the person.
    let offered = HelpDesk::read(tx.db)?.labels;
    update.it = Conversation {
        number: it.number,
        version: it.version,
        channel: it.channel,
        kind: it.kind,
        address: ERASED.to_owned(),
        language: it.language,
        state: it.state,
        queue: it.queue,
        agent: it.agent,
        colleagues: it.colleagues,
        began: it.began,
        first_answered: it.first_answered,
        closed: it.closed,
        merged_into: it.merged_into,
        last_at: it.last_at,
        last_text: ERASED.to_owned(),
        labels: it.labels.into_iter().filter(|label| offered.contains(label)).collect(),
        result: it.result,
        is_spam: it.is_spam,
        service: it.service,
        rating: it.rating,
        ..Conversation::default()
    };
    let Lifecycle { is_unserved, turns, .. } = std::mem::take(&mut update.lifecycle);
    update.lifecycle = Lifecycle { is_unserved, turns, ..Lifecycle::default() };
    // Desks then drop their drafts.
    let what = if tx.version()? >= ERASED_IS_FINAL { "erased" } else { "changed" };
    let id = update.save(what)?.number.to_string();
    Ok(tx.emit(Event::InteractionErased { source: Source::Conversation, id: &id })?)
}

impl ConversationUpdate<'_> {
    pub(crate) fn is_erased(&self) -> rusqlite::Result<bool> {
        Ok(self.it.address == ERASED && self.tx.version()? >= ERASED_IS_FINAL)
    }

    /// Nothing reaches its customer, and no later erasure would find what is added. Earlier versions let agents reopen it,
    /// so it can still be closed.
    pub(crate) fn allow_if_erased(&self, verb: ConversationVerb) -> Result<(), Failure> {
        if self.is_erased()? && !matches!(verb, ConversationVerb::Read | ConversationVerb::Close) {
            return Err(conversation_erased(self.it.number).into());
        }
        Ok(())
    }
}

pub(crate) fn merge(tx: &Transaction<'_>, duplicate: &str, kept: &str) -> Result<bool, Failure> {
    let tx = tx.of_feature(SUBJECT);
    let text = "SELECT number FROM conversation WHERE customer = ?1 ORDER BY number LIMIT ?2";
    let numbers: Vec<i64> =
        all(tx.db, text, (duplicate, CONVERSATIONS_MAX as i64), |row| row.get(0))?;
    for number in &numbers {
        let mut update = ConversationUpdate::load(&tx, *number)?;
        update.it.who.customer = Some(kept.to_owned());
        if tx.version()? >= 7 {
            tx.reindex(*number)?;
        }
        update.save("changed")?;
    }
    Ok(numbers.len() < CONVERSATIONS_MAX)
}
