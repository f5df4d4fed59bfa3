//! Adds the contacts that were stored before the triggers worked, in many short commands.

use std::sync::{Arc, Weak};

use rusqlite::Connection;
use rusqlite::types::Value;
use tandem_node::node::Node;
use tandem_node::workers::when_due;
use tandem_store::{Migration, Transaction, all};

use crate::Reports;
use crate::command::ReportCommand;

const STEP_CONTACTS: i64 = 200;

/// Each source with its table and key.
const SOURCES: [(&str, &str, &str); 3] = [
    ("call", "cdr", "call"),
    ("conversation", "conversation", "number"),
    ("order", "work_order", "number"),
];

/// Starts the triggers. A new centre has nothing to add.
pub(crate) const START: Migration = Migration {
    version: 5,
    sql: "INSERT OR IGNORE INTO contact_counting VALUES (1, iif(
            EXISTS (SELECT 1 FROM cdr UNION ALL SELECT 1 FROM conversation UNION ALL SELECT 1 FROM work_order), 'call', NULL), -1)",
};

/// Whether reports have all contacts.
pub(crate) fn is_done(db: &Connection) -> rusqlite::Result<bool> {
    db.prepare_cached("SELECT 1 FROM contact_counting WHERE source IS NULL")?.exists([])
}

pub(crate) async fn run(node: Weak<Node>) {
    let next = |db: &Connection| {
        Ok((!is_done(db)? && tandem_store::cluster_version(db)? >= 5).then_some(0))
    };
    when_due(node, next, |node: Arc<Node>| async move {
        node.execute::<Reports>(&ReportCommand::Count).await.map(|_| true)
    })
    .await;
}

pub(crate) fn step(tx: &Transaction<'_>) -> rusqlite::Result<()> {
    tx.run(START.sql, [])?;
    let (source, after): (Option<String>, Value) =
        tx.db.query_row("SELECT source, after FROM contact_counting", [], |row| row.try_into())?;
    let mut sources = SOURCES.iter().skip_while(|(name, ..)| Some(*name) != source.as_deref());
    let Some((source, table, key)) = sources.next() else { return Ok(()) };
    let text =
        format!("SELECT {key} FROM {table} WHERE {key} > ?1 ORDER BY 1 LIMIT {STEP_CONTACTS}");
    let keys: Vec<Value> = all(tx.db, &text, [after], |row| row.get(0))?;
    keys.iter()
        .try_for_each(|key| tx.run("INSERT INTO contact_refresh VALUES (?1, ?2)", (source, key)))?;
    match keys.last() {
        Some(last) => tx.run("UPDATE contact_counting SET after = ?1", [last]),
        None => tx.run(
            "UPDATE contact_counting SET source = ?1, after = -1",
            [sources.next().map(|(name, ..)| name)],
        ),
    }
}
