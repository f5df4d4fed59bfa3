//! Erases a person from calls. Each call stays, under a pseudonym, so that reports and the audit do not change.
//!
//! Recordings are deleted by the centre, which knows the legal holds, before the rows are changed.

use std::sync::Arc;

use rusqlite::Connection;
use serde::{Deserialize, Serialize};
use tandem_center::erasure::{ERASED, FORGOTTEN_NUMBERS_MAX};
use tandem_center::record::Ended;
use tandem_center::recordings::{DELETED_MAX, Doing, Use};
use tandem_center::{Cdr, Command, Direction, MessageKind, Millis, RecordingId};
use tandem_records::customer_links::{self, Selection, WITHHELD};
use tandem_records::unpack;
use tandem_store::bus::Event;
use tandem_store::erasure::{Batch, Erasable, ErasureReport, ROWS_MAX, Reason, Scan};
use tandem_store::interaction::Source;
use tandem_store::{DataSubject, Failure, Transaction, all, json};

/// Calls that one command erases. Each has about five rows.
const CALLS_MAX: usize = 50;

/// What the access log says of the recordings that an erasure deletes.
pub(crate) const DELETION_REASON: &str = "erasure of a customer";

const LEGAL_HOLD: Reason =
    ("legal-hold", "These recordings are on legal hold. Delete them after the hold is released.");

const OTHER_CALLER: Reason = (
    "other-caller",
    "These calls have one of the person's numbers, but are linked to another customer or to none. They were kept.",
);

tandem_protocol::errors! {
    /// The job tries again by itself.
    recording_not_erased_yet(recording): Unavailable, "recording {recording} is not deleted yet", "录音 {recording} 尚未删除";
}

#[derive(Debug, Default, Serialize, Deserialize)]
struct Rows {
    /// Each with its pseudonym.
    calls: Vec<(String, String)>,
    /// The same. A voicemail may outlive the record of its call.
    voicemail: Vec<(String, String)>,
    accesses: Vec<i64>,
    /// The latest calls that stay although they have one of the person's numbers.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    of_others: Vec<String>,
}

pub(crate) fn find(
    db: &Connection,
    subject: &DataSubject,
    after: i64,
) -> rusqlite::Result<Erasable> {
    let mut rows = Rows::default();
    let mut calls =
        customer_links::calls_of(db, subject, Selection { limit: CALLS_MAX, ..Selection::ALL })?;
    if calls.is_empty() {
        calls = customer_links::expired_calls_of(db, subject)?;
        calls.truncate(CALLS_MAX);
    }
    let with_pseudonyms = |columns: &str| {
        let text = format!("SELECT {columns} WHERE call IN (SELECT value FROM json_each(?1))");
        all(db, &text, [json(&calls)], |row| {
            let (id, call, number): (String, String, String) = row.try_into()?;
            Ok((id, pseudonym(subject, &call, &number)))
        })
    };
    for table in ["cdr", "archived_call"] {
        let columns =
            format!("call, call, iif(direction = 'inbound', from_number, to_number) FROM {table}");
        rows.calls.extend(with_pseudonyms(&columns)?);
    }
    rows.voicemail = with_pseudonyms("recording, call, number FROM message")?;
    let mut numbers = prefixed_numbers(db, subject, &calls)?;
    numbers
        .extend(subject.numbers.iter().filter(|_| after == 0).map(|number| number.as_str().into()));
    let parts = numbers.chunks(FORGOTTEN_NUMBERS_MAX);
    let mut commands =
        Vec::from_iter(parts.map(|numbers| Command::ForgetCaller { numbers: numbers.to_vec() }));
    for some in recordings(db, &rows)?.chunks(DELETED_MAX) {
        let recordings =
            some.iter().map(|id| (RecordingId(id.as_str().into()), Millis(0))).collect();
        let what = Doing::Delete { recordings, why: DELETION_REASON.into(), directory: None };
        commands.push(Command::Recordings(Box::new(Use { by: None, from: "".into(), what })));
    }
    let scan = Scan::of(db, subject, ("access", "detail, 0"), after)?;
    let is_done = rows.calls.is_empty() && rows.voicemail.is_empty() && scan.is_complete;
    rows.accesses = scan.found;
    if is_done {
        rows.of_others = customer_links::calls_of_others(db, subject, ROWS_MAX)?;
    }
    Ok(Erasable { batch: Batch::of(&rows), commands, next: (!is_done).then_some(scan.through) })
}

/// The person's numbers as they stand in waiting entries of these calls: an agent may have dialled a trunk's prefix first.
fn prefixed_numbers(
    db: &Connection,
    subject: &DataSubject,
    calls: &[String],
) -> rusqlite::Result<Vec<Arc<str>>> {
    let text = "SELECT DISTINCT message.number FROM message, json_each(?2) AS own
                WHERE handled_ms IS NULL AND call IN (SELECT value FROM json_each(?1)) AND recording GLOB '*-cut-off'
                  AND substr(message.number, -length(own.value)) = own.value";
    all(db, text, [json(&calls), json(&subject.numbers)], |row| row.get(0))
}

/// A call from a borrowed, shared or former number gets a pseudonym of its own.
fn pseudonym(subject: &DataSubject, call: &str, number: &str) -> String {
    match subject.pseudonyms().find(|(own, _)| *own == number) {
        Some((_, pseudonym)) => pseudonym,
        None if matches!(number, "" | "anonymous") => subject.pseudonym(WITHHELD),
        None => subject.pseudonym(call),
    }
}

/// The recordings of these rows that are not deleted.
fn recordings(db: &Connection, rows: &Rows) -> rusqlite::Result<Vec<String>> {
    let text = "SELECT recording FROM recording WHERE deleted_ms IS NULL AND call IN (SELECT value ->> 0 FROM json_each(?1))
          UNION SELECT recording FROM recording WHERE +deleted_ms IS NULL AND recording IN (SELECT value ->> 0 FROM json_each(?2))";
    all(db, text, [json(&rows.calls), json(&rows.voicemail)], |row| row.get(0))
}

pub(crate) fn erase(
    tx: &Transaction<'_>,
    batch: &Batch,
    report: &mut ErasureReport,
) -> Result<(), Failure> {
    let rows: Rows = batch.read()?;
    for recording in recordings(tx.db, &rows)? {
        let last = "SELECT action FROM access WHERE recording = ?1 AND action IN ('hold', 'release') AND NOT refused
                    ORDER BY log_index DESC LIMIT 1";
        if all(tx.db, last, [&recording], |row| row.get::<_, String>(0))? != ["hold"] {
            // Its call has only just ended, or its hold has only just been released.
            return Err(recording_not_erased_yet(recording).into());
        }
        report.keep(LEGAL_HOLD, Some(recording));
    }
    for (call, pseudonym) in &rows.calls {
        erase_call(tx, call, pseudonym)?;
        let deleted = "SELECT 1 FROM recording WHERE call = ?1 AND deleted_ms IS NOT NULL";
        report.count("recordings", all(tx.db, deleted, [call], |_| Ok(()))?.len());
    }
    for (id, pseudonym) in &rows.voicemail {
        tx.run(
            "UPDATE message SET number = ?2, name = NULL WHERE recording = ?1",
            [id, pseudonym],
        )?;
    }
    for index in &rows.accesses {
        tx.run("UPDATE access SET detail = ?2 WHERE log_index = ?1", (index, ERASED))?;
    }
    rows.of_others.into_iter().for_each(|call| report.keep(OTHER_CALLER, Some(call)));
    report.count("calls", rows.calls.len());
    let kinds =
        rows.voicemail.iter().map(|(id, _)| MessageKind::of(&RecordingId(id.as_str().into())));
    report.count("voicemail", kinds.filter(|kind| *kind == MessageKind::Voicemail).count());
    report.count("access-log-texts", rows.accesses.len());
    Ok(())
}

fn erase_call(tx: &Transaction<'_>, call: &str, pseudonym: &str) -> rusqlite::Result<()> {
    let whole = |table: &str| {
        let text = format!("SELECT whole FROM {table} WHERE call = ?1");
        all(tx.db, &text, [call], |row| row.get::<_, Vec<u8>>(0)).map(|mut rows| rows.pop())
    };
    if tandem_records::archive::erase(tx, call, pseudonym)? {
        return erase_beside(tx, call);
    }
    // It may have expired since it was found.
    let Some(mut cdr) = whole("cdr")?.map(|of| unpack::<Cdr>(&of)).transpose()? else {
        return Ok(());
    };
    let before = cdr.from.number.clone();
    match cdr.direction {
        Direction::Inbound => cdr.anonymise(Some(pseudonym), None),
        Direction::Outbound => cdr.anonymise(None, Some(pseudonym)),
    }
    tx.run(
        "UPDATE helped SET number = ?2 WHERE queue IN (SELECT queue FROM segment WHERE call = ?1)
         AND number = ?3 AND ended_ms = ?4 AND call = ?1",
        (call, pseudonym, &*before, cdr.ended.0 as i64),
    )?;
    tx.run(
        "UPDATE cdr SET from_number = ?2, from_name = ?3, to_number = ?4, variables = '{}', whole = ?5 WHERE call = ?1",
        (call, &*cdr.from.number, cdr.from.name.as_deref(), &*cdr.to, pack(&cdr)),
    )?;
    erase_beside(tx, call)?;
    let Some(mut ended) = whole("timelines")?.map(|of| unpack::<Ended>(&of)).transpose()? else {
        return Ok(());
    };
    ended.timeline.anonymise();
    let notes = ended.timeline.notes().map(|note| (note.at.0, note.index, note.what.to_string()));
    let values = (call, json(&notes.collect::<Vec<_>>()), pack(&ended));
    tx.run("UPDATE timelines SET notes = ?2, whole = ?3 WHERE call = ?1", values)
}

/// Erases what the nodes have of a call beside its record, whether that is archived or not.
fn erase_beside(tx: &Transaction<'_>, call: &str) -> rusqlite::Result<()> {
    tx.run("UPDATE disposition SET note = NULL WHERE call = ?1", [call])?;
    customer_links::erase(tx, call)?;
    tx.emit(Event::InteractionErased { source: Source::Call, id: call })
}

fn pack(record: &impl Serialize) -> Vec<u8> {
    postcard::to_vec(record).expect("a record has a postcard form")
}
