//! Counts the interactions that were stored before the present version, in many short commands, the newest first.

use std::sync::{Arc, Weak};

use rusqlite::Connection;
use tandem_host::Host;
use tandem_host::workers::when_due;
use tandem_store::bus::Event;
use tandem_store::interaction::Source;
use tandem_store::{Migration, Transaction, all, cluster_version};

use crate::command::ReportCommand;
use crate::{Reports, subscriber, version_5};

const STEP_INTERACTIONS: i64 = 200;

/// Above every time and number.
const NEWEST: i64 = 1 << 62;

pub(crate) const START: Migration = Migration { version: 6, sql: include_str!("migration_6.sql") };

/// Whether reports have all interactions.
pub(crate) fn is_done(db: &Connection) -> rusqlite::Result<bool> {
    db.prepare_cached("SELECT 1 FROM contact_counting WHERE source IS NULL")?.exists([])
}

/// Whether all calls that arrived from this time on are counted as version 6 does it.
pub(crate) fn has_calls_from(db: &Connection, from: i64) -> rusqlite::Result<bool> {
    let text = "SELECT 1 FROM contact_counting WHERE source IS NOT 'call' OR after <= ?1";
    Ok(cluster_version(db)? >= 6 && db.prepare_cached(text)?.exists([from])?)
}

/// Has all conversations and orders counted again, unless that is still to come.
pub(crate) fn repeat_written(tx: &Transaction<'_>) -> rusqlite::Result<()> {
    let text = "UPDATE contact_counting SET source = 'conversation', after = ?1
                WHERE source IS NOT 'call' AND EXISTS (SELECT 1 FROM contact)";
    tx.run(text, [NEWEST])
}

pub(crate) async fn run(node: Weak<dyn Host>) {
    let next = |db: &Connection| Ok((!is_done(db)? && cluster_version(db)? >= 5).then_some(0));
    when_due(node, next, |node: Arc<dyn Host>| async move {
        node.execute::<Reports>(&ReportCommand::Count).await.map(|_| true)
    })
    .await;
}

pub(crate) fn step(tx: &Transaction<'_>) -> rusqlite::Result<()> {
    if tx.version()? < 6 {
        return version_5::count(tx);
    }
    let text = "SELECT source, after FROM contact_counting WHERE source NOT NULL";
    let Some((name, before)): Option<(String, i64)> =
        all(tx.db, text, [], |row| row.try_into())?.pop()
    else {
        return Ok(());
    };
    let numbered = |numbers: Vec<i64>| {
        Vec::from_iter(numbers.into_iter().map(|number| (number.to_string(), number)))
    };
    let (source, found, next) = match &*name {
        "call" => (Source::Call, calls(tx.db, before)?, Some(Source::Conversation)),
        "conversation" => {
            let found =
                tandem_conversations::interaction::before(tx.db, before, STEP_INTERACTIONS)?;
            (Source::Conversation, numbered(found), Some(Source::Order))
        }
        _ => (
            Source::Order,
            numbered(tandem_work_orders::interaction::before(tx.db, before, STEP_INTERACTIONS)?),
            None,
        ),
    };
    for (id, _) in &found {
        // One that cannot be read raises an alarm, and keeps the rows that it has.
        tx.process(Event::InteractionChanged { source, id }, subscriber::handle)?;
    }
    match found.last() {
        Some((_, last)) => tx.run("UPDATE contact_counting SET after = ?1", [last]),
        None => tx.run(
            "UPDATE contact_counting SET source = ?1, after = ?2",
            (next.map(Source::name), NEWEST),
        ),
    }
}

/// The latest calls before a time, with their arrivals. Calls of the same millisecond stay together.
fn calls(db: &Connection, before: i64) -> rusqlite::Result<Vec<(String, i64)>> {
    let text = "SELECT call, arrived_ms FROM cdr WHERE arrived_ms < ?1 AND arrived_ms >=
                (SELECT min(arrived_ms) FROM (SELECT arrived_ms FROM cdr WHERE arrived_ms < ?1 ORDER BY 1 DESC LIMIT ?2))
                ORDER BY 2 DESC, 1 DESC";
    all(db, text, [before, STEP_INTERACTIONS], |row| row.try_into())
}
