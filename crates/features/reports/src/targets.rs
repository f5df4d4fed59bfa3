//! The history of each queue's service target, so that a new target does not rewrite the past.

use std::collections::{BTreeMap, BTreeSet};

use rusqlite::Connection;
use tandem_settings::config::Config;
use tandem_store::{Transaction, all};

/// The target of a queue that has none.
pub(crate) const DEFAULT_SECONDS: u32 = 20;

/// Seconds, by queue.
pub type Targets = BTreeMap<String, u32>;

/// The times at which queues got their targets, with the seconds.
#[derive(Debug, Default)]
pub(crate) struct History(Vec<(String, i64, u32)>);

impl History {
    /// Of these queues.
    pub(crate) fn of<'a>(
        db: &Connection,
        queues: impl Iterator<Item = &'a str>,
    ) -> rusqlite::Result<Self> {
        let mut history = Self::default();
        for queue in BTreeSet::from_iter(queues.filter(|queue| !queue.is_empty())) {
            let text = "SELECT queue, since_ms, seconds FROM service_target WHERE queue = ?1 ORDER BY since_ms";
            history.0.extend(all(db, text, [queue], |row| <(String, i64, u32)>::try_from(row))?);
        }
        Ok(history)
    }

    pub(crate) fn all(db: &Connection) -> rusqlite::Result<Self> {
        all(db, "SELECT queue, since_ms, seconds FROM service_target ORDER BY 1, 2", [], |row| {
            row.try_into()
        })
        .map(Self)
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// The longest wait that was in time in this queue then.
    pub(crate) fn ms(&self, queue: &str, at: i64) -> i64 {
        let found = self.0.iter().rfind(|(known, since, _)| known == queue && *since <= at);
        1_000 * i64::from(found.map_or(DEFAULT_SECONDS, |(_, _, seconds)| *seconds))
    }
}

/// The configured targets that the rows do not have yet.
pub(crate) fn changes(db: &Connection, config: &Config) -> rusqlite::Result<Targets> {
    let history = History::all(db)?;
    let wanted = config.queue.iter().map(|queue| {
        (queue.id.to_string(), queue.service_seconds.map_or(DEFAULT_SECONDS, |of| of.get()))
    });
    Ok(wanted
        .filter(|(queue, seconds)| history.ms(queue, i64::MAX) != 1_000 * i64::from(*seconds))
        .collect())
}

pub(crate) fn set(tx: &Transaction<'_>, targets: &Targets) -> rusqlite::Result<()> {
    let text = "INSERT OR REPLACE INTO service_target VALUES (?1, ?2, ?3)";
    targets.iter().try_for_each(|(queue, seconds)| tx.run(text, (queue, tx.at, seconds)))
}
