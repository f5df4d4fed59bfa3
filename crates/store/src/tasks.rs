//! Routing requests from features to the ACD, and its results.
//!
//! A request is a row with an increasing sequence number, and only the latest is kept for each task. A node proposes those
//! that the centre has not applied; what the centre does with a task comes back as a record. So the records never wait for
//! a node, and nothing is lost if a node fails between the two steps.

use rusqlite::Connection;
use tandem_center::task::{Ask, Moved, TaskId, WANTS_MAX, Want};
use tandem_center::{AgentId, Index};

use super::rules::{Transaction, all, json, of_json};
use crate::Catalog;

impl Transaction<'_> {
    /// Replaces the routing request of a task. None means that nobody has to act on it.
    pub fn request_routing(&self, task: TaskId, ask: Option<&Ask>) -> rusqlite::Result<()> {
        let (task, text) = (json(&task), "SELECT 1 FROM task WHERE task = ?1 AND ask <> 'null'");
        if ask.is_none() && !self.db.prepare_cached(text)?.exists([&task])? {
            return Ok(());
        }
        self.run(
            "INSERT OR REPLACE INTO task VALUES (NULL, ?1, ?2, ?2 ->> '$.whom.Held')",
            (task, json(&ask)),
        )
    }
}

/// The latest routing request of a task, and the person to whom the ACD has assigned it.
pub fn asked(from: &Connection, task: TaskId) -> rusqlite::Result<Option<(Ask, Option<String>)>> {
    let text = "SELECT ask, holder FROM task WHERE task = ?1 AND ask <> 'null'";
    Ok(all(from, text, [json(&task)], |row| Ok((of_json(row, 0)?, row.get(1)?)))?.pop())
}

/// The routing requests after a sequence number, as many as fit in one command.
///
/// # Errors
/// The file cannot be read.
pub fn after(from: &Connection, serial: u64) -> rusqlite::Result<Vec<Want>> {
    let text = "SELECT * FROM task WHERE serial > ?1 ORDER BY serial LIMIT ?2";
    all(from, text, [serial as i64, WANTS_MAX as i64], |row| {
        Ok(Want {
            serial: row.get::<_, i64>(0)? as u64,
            task: of_json(row, 1)?,
            ask: of_json(row, 2)?,
        })
    })
}

/// Notifies a feature that its task has moved, unless it has made a newer request since.
pub fn moved(
    to: &Connection,
    catalog: &Catalog,
    index: Index,
    moved: &Moved,
) -> rusqlite::Result<()> {
    let (subject, about) = match moved.task {
        TaskId::Conversation(number) => ("conversation", number),
        TaskId::Order(number) => ("orders", number),
    };
    let tx = Transaction {
        db: to,
        index: index as i64,
        at: moved.at.0 as i64,
        by: None,
        subject,
        catalog,
    };
    let (serial, holder) = (moved.serial as i64, moved.holder.as_ref().map(AgentId::as_str));
    tx.run("DELETE FROM task WHERE ask = 'null' AND serial < ?1", [serial])?;
    tx.run("UPDATE task SET holder = ?2 WHERE serial = ?1", (serial, holder))?;
    match to.changes() {
        0 => Ok(()),
        _ => tx.delegate(subject, |handler, tx| (handler.moved)(tx, about, moved)),
    }
}
