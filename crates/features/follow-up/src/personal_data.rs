//! What this feature knows of one person beyond their leads: the keys of rows that were skipped.
//!
//! Such a key is theirs if it is their customer id, account number, telephone number or address.

use rusqlite::Connection;
use tandem_store::erasure::{Batch, Erasable, ErasureReport, ROWS_MAX};
use tandem_store::{DataSubject, PersonalData, Transaction, all, json, of_json};

const THEIRS: &str = "FROM follow_up_row WHERE key IN (SELECT value FROM json_each(?1))";

fn keys(subject: &DataSubject) -> String {
    let own = [&subject.customer].into_iter().chain(&subject.account);
    json(&own.chain(&subject.numbers).chain(&subject.addresses).collect::<Vec<_>>())
}

pub(crate) fn export(
    db: &Connection,
    subject: &DataSubject,
    data: &mut PersonalData,
) -> rusqlite::Result<()> {
    let sql = format!(
        "SELECT json_object('list', list, 'key', key, 'reason', skipped) {THEIRS} ORDER BY number"
    );
    let rows: Vec<serde_json::Value> = all(db, &sql, [keys(subject)], |row| of_json(row, 0))?;
    rows.iter().for_each(|row| data.add("campaign-skipped-rows", row));
    Ok(())
}

pub(crate) fn erasable(db: &Connection, subject: &DataSubject) -> rusqlite::Result<Erasable> {
    let sql = format!("SELECT number {THEIRS} LIMIT {ROWS_MAX}");
    let rows: Vec<i64> = all(db, &sql, [keys(subject)], |row| row.get(0))?;
    let next = (rows.len() == ROWS_MAX).then_some(1);
    Ok(Erasable { batch: Batch::of(&rows), commands: Vec::new(), next })
}

pub(crate) fn erase(
    tx: &Transaction<'_>,
    batch: &Batch,
    report: &mut ErasureReport,
) -> rusqlite::Result<()> {
    let rows: Vec<i64> = batch.read()?;
    let sql = "UPDATE follow_up_row SET key = NULL, writes = 0, written = changes, error = NULL WHERE number = ?1";
    rows.iter().try_for_each(|row| tx.run(sql, [row]))?;
    report.count("campaign-skipped-rows", rows.len());
    Ok(())
}
