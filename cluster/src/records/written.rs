//! Remembers which rows were written lately, so that nodes can compare them first.
//!
//! Temporary triggers on the writer's connection report each row's key. They are not part of the file,
//! and they exist only after [`Written::enable`], so a node that is alone pays nothing.

use std::collections::VecDeque;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use rusqlite::Connection;
use rusqlite::functions::FunctionFlags;
use rusqlite::types::Null;

use super::digest::{Identity, Key, Keys, encode, quoted, tables};
use crate::entry::Index;

/// Keys that are remembered, about 10 MB. Beyond that the oldest are forgotten, and the nodes compare
/// whole tables instead.
const KEYS_MAX: usize = 100_000;

/// The keys of recently written rows. Clones share them.
#[derive(Clone, Debug, Default)]
pub struct Written(Arc<Mutex<Inner>>);

#[derive(Debug, Default)]
struct Inner {
    is_enabled: bool,
    /// The schema version for which the triggers were made.
    schema: Option<i64>,
    /// The entry that is being written.
    index: Index,
    /// `keys` has everything that was written after this index.
    complete_after: Index,
    /// The index, table and key of each write, oldest first.
    keys: VecDeque<(Index, Box<str>, Key)>,
}

impl Written {
    /// Remembers keys from the next transaction on.
    pub fn enable(&self) {
        self.lock().is_enabled = true;
    }

    /// The keys that were written after `since` and up to `through`; `None` if not all are known.
    /// Forgets the older ones.
    pub fn between(&self, since: Index, through: Index) -> Option<Keys> {
        let mut inner = self.lock();
        if inner.complete_after > since {
            return None;
        }
        let old = inner.keys.partition_point(|(index, ..)| *index <= since);
        inner.keys.drain(..old);
        inner.complete_after = since;
        let wanted = inner.keys.iter().take_while(|(index, ..)| *index <= through);
        let wanted: Vec<_> = wanted.cloned().collect();
        // The writer waits for this lock.
        drop(inner);
        let mut keys = Keys::new();
        for (_, table, key) in wanted {
            keys.entry(table.into()).or_default().insert(key);
        }
        Some(keys)
    }

    /// Gives the writer's connection the function that the triggers call.
    pub(super) fn attach(&self, writer: &Connection) -> rusqlite::Result<()> {
        let written = self.clone();
        let flags = FunctionFlags::SQLITE_UTF8;
        writer.create_scalar_function("tandem_written", -1, flags, move |call| {
            let mut key = Key::new();
            (1..call.len()).for_each(|column| encode(call.get_raw(column), &mut key));
            written.lock().push(call.get::<String>(0)?.into(), key);
            Ok(Null)
        })
    }

    /// The records were opened or replaced, and are at this index.
    pub(super) fn restart(&self, applied: Index) {
        let mut inner = self.lock();
        (inner.schema, inner.complete_after) = (None, applied);
        inner.keys.clear();
    }

    /// A transaction begins that writes up to `through`.
    pub(super) fn begin(&self, writer: &Connection, through: Index) -> rusqlite::Result<()> {
        let mut inner = self.lock();
        if !inner.is_enabled {
            inner.complete_after = through;
            return Ok(());
        }
        let known = inner.schema;
        drop(inner);
        let mut version = writer.prepare_cached("PRAGMA main.schema_version")?;
        let schema = Some(version.query_row([], |row| row.get(0))?);
        if schema != known {
            make_triggers(writer)?;
            self.lock().schema = schema;
        }
        Ok(())
    }

    /// The rows of this entry are written next.
    pub(super) fn entry(&self, index: Index) {
        self.lock().index = index;
    }

    fn lock(&self) -> MutexGuard<'_, Inner> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Inner {
    fn push(&mut self, table: Box<str>, key: Key) {
        if self.keys.len() >= KEYS_MAX
            && let Some((index, ..)) = self.keys.pop_front()
        {
            self.complete_after = self.complete_after.max(index);
        }
        self.keys.push_back((self.index, table, key));
    }
}

/// SQLite has no triggers on virtual tables; their rows are compared with the old ones.
fn make_triggers(writer: &Connection) -> rusqlite::Result<()> {
    for table in tables(writer)?.iter().filter(|table| table.identity != Identity::Virtual) {
        for (event, row) in [("INSERT", "NEW"), ("UPDATE", "NEW"), ("DELETE", "OLD")] {
            let trigger = quoted(&format!("tandem_{event}_{}", table.name));
            let key: Vec<_> = table.key.iter().map(|column| format!("{row}.{column}")).collect();
            let (name, literal, key) =
                (quoted(&table.name), table.name.replace('\'', "''"), key.join(", "));
            writer.execute_batch(&format!(
                "DROP TRIGGER IF EXISTS temp.{trigger};
                 CREATE TEMP TRIGGER {trigger} AFTER {event} ON main.{name}
                 BEGIN SELECT tandem_written('{literal}', {key}); END"
            ))?;
        }
    }
    Ok(())
}
