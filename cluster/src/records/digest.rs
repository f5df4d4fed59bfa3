//! Digests of rows. Nodes that hold the same rows at the same log index compute the same digests.
//!
//! Finds the tables in the file's schema, so a new table needs no registration. A digest covers values,
//! not pages or indexes. It leaves out what may differ between healthy nodes: tables named `tandem_*` or
//! `sqlite_*`, the internal tables of a virtual table (their layout depends on how rows were batched),
//! implicit rowids (`VACUUM` may change them), and what the sink's [`Scope`] excludes.

use std::collections::{BTreeMap, BTreeSet};

use rusqlite::types::ValueRef;
use rusqlite::{Connection, Row, params_from_iter};
use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};

use crate::entry::Index;

/// Returns an SQL condition for the rows of a table that must be equal on all nodes; `None` means all rows.
pub type Scope = fn(&Connection, &str) -> rusqlite::Result<Option<String>>;

/// The encoded primary key of a row.
pub type Key = Vec<u8>;

/// The keys of recently written rows, by table.
pub type Keys = BTreeMap<String, BTreeSet<Key>>;

/// What a row costs of a slice's budget, in addition to its values.
const ROW_BYTES: u64 = 64;

/// Which rows a node is asked to digest.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Question {
    /// One slice of each of these tables: after this key, or from the first row.
    pub slices: BTreeMap<String, Option<Key>>,
    /// A slice ends with the row that reaches this size.
    pub slice_bytes: u64,
    /// Also the rows that were written after this log index.
    pub since: Option<Index>,
}

/// A node's answer to a [`Question`].
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Digests {
    /// The log index at which the rows were read.
    pub index: Index,
    /// For each table, a digest of its columns and scope. Rows are comparable only if it is equal.
    pub shapes: BTreeMap<String, u64>,
    /// The slices, by table.
    pub slices: BTreeMap<String, Slice>,
    /// The recently written rows, by table; `None` if the node does not know all of them.
    pub recent: Option<BTreeMap<String, Recent>>,
}

/// Consecutive rows of a table.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Slice {
    /// The digest of the rows.
    pub rows: u64,
    /// The key after which the next slice begins; `None` at the end of the table.
    pub next: Option<Key>,
}

/// The recently written rows of a table.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Recent {
    /// The digest of their keys.
    pub keys: u64,
    /// The digest of those that still exist.
    pub rows: u64,
}

/// A table whose rows come from the log.
pub(super) struct Table {
    pub(super) name: String,
    /// The quoted columns of its primary key, or `rowid`.
    pub(super) key: Vec<String>,
    pub(super) identity: Identity,
    columns: Vec<String>,
}

/// What identifies a row.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Identity {
    PrimaryKey,
    /// It orders the rows, but its value means nothing.
    ImplicitRowid,
    /// The rowid of a virtual table, which the writer chooses.
    Virtual,
}

/// The log index up to which the rows are written.
pub fn applied(records: &Connection) -> rusqlite::Result<Index> {
    let index = records.query_row("SELECT applied FROM tandem_mark", [], |row| row.get(0));
    index.map(i64::cast_unsigned)
}

/// The names of the tables that are compared.
pub fn table_names(records: &Connection) -> rusqlite::Result<BTreeSet<String>> {
    Ok(tables(records)?.into_iter().map(|table| table.name).collect())
}

/// Answers a question, which `records` must read in one transaction. `written` has the keys that were
/// written since the question's index, if they are known.
pub fn digests(
    records: &Connection,
    scope: Scope,
    question: &Question,
    written: Option<&Keys>,
) -> rusqlite::Result<Digests> {
    let recent = written.map(|_| BTreeMap::new());
    let mut digests = Digests { index: applied(records)?, recent, ..Digests::default() };
    for table in tables(records)? {
        let name = &table.name;
        let condition = scope(records, name)?.unwrap_or_else(|| "1".to_owned());
        let shape = format!("{:?} {:?} {condition}", table.columns, table.key);
        digests.shapes.insert(name.clone(), hash(shape.as_bytes()));
        if let Some(after) = question.slices.get(name) {
            let slice = table.slice(records, &condition, after.as_ref(), question.slice_bytes)?;
            digests.slices.insert(name.clone(), slice);
        }
        if let Some((recent, keys)) =
            digests.recent.as_mut().zip(written.and_then(|written| written.get(name)))
        {
            recent.insert(name.clone(), table.recent(records, &condition, keys)?);
        }
    }
    Ok(digests)
}

pub(super) fn tables(records: &Connection) -> rusqlite::Result<Vec<Table>> {
    let mut list = records.prepare(
        "SELECT name, type = 'virtual' FROM pragma_table_list
         WHERE schema = 'main' AND type IN ('table', 'virtual')
         AND name NOT GLOB 'sqlite_*' AND name NOT GLOB 'tandem_*' ORDER BY name",
    )?;
    let mut columns = records.prepare("SELECT name, pk FROM pragma_table_info(?1, 'main')")?;
    let names: Vec<(String, bool)> =
        list.query_map([], |row| row.try_into())?.collect::<Result<_, _>>()?;
    let mut tables = Vec::new();
    for (name, is_virtual) in names {
        let all: Vec<(String, u32)> =
            columns.query_map([&name], |row| row.try_into())?.collect::<Result<_, _>>()?;
        let mut key: Vec<_> = all.iter().filter(|(_, place)| *place > 0).collect();
        key.sort_by_key(|(_, place)| *place);
        let (identity, key) = match (is_virtual, key.is_empty()) {
            (true, _) => (Identity::Virtual, vec!["rowid".to_owned()]),
            (false, true) => (Identity::ImplicitRowid, vec!["rowid".to_owned()]),
            (false, false) => {
                (Identity::PrimaryKey, key.iter().map(|(name, _)| quoted(name)).collect())
            }
        };
        let columns = all.into_iter().map(|(name, _)| name).collect();
        tables.push(Table { name, key, identity, columns });
    }
    Ok(tables)
}

impl Table {
    fn slice(
        &self,
        records: &Connection,
        condition: &str,
        after: Option<&Key>,
        bytes_max: u64,
    ) -> rusqlite::Result<Slice> {
        let mut statement = records.prepare(&self.select(condition, after.map(|_| ">")))?;
        let mut rows = statement.query(params_from_iter(decode(after.map_or(&[], |key| key))))?;
        let (mut sum, mut bytes, mut buffer) = (0_u64, 0, Vec::new());
        while let Some(row) = rows.next()? {
            sum = sum.wrapping_add(self.hash_row(row, &mut buffer)?);
            bytes += ROW_BYTES + buffer.len() as u64;
            if bytes >= bytes_max {
                let mut key = Key::new();
                for column in 0..self.key.len() {
                    encode(row.get_ref(column)?, &mut key);
                }
                return Ok(Slice { rows: sum, next: Some(key) });
            }
        }
        Ok(Slice { rows: sum, next: None })
    }

    fn recent(
        &self,
        records: &Connection,
        condition: &str,
        keys: &BTreeSet<Key>,
    ) -> rusqlite::Result<Recent> {
        let mut statement = records.prepare(&self.select(condition, Some("=")))?;
        let (mut recent, mut buffer) = (Recent::default(), Vec::new());
        for key in keys {
            let of_key = if self.identity == Identity::ImplicitRowid { 1 } else { hash(key) };
            recent.keys = recent.keys.wrapping_add(of_key);
            if let Some(row) = statement.query(params_from_iter(decode(key)))?.next()? {
                recent.rows = recent.rows.wrapping_add(self.hash_row(row, &mut buffer)?);
            }
        }
        Ok(recent)
    }

    /// Selects the key and then all columns. With an operator, the parameters are a key to compare with.
    fn select(&self, condition: &str, operator: Option<&str>) -> String {
        let (name, key) = (quoted(&self.name), self.key.join(", "));
        let parameters = vec!["?"; self.key.len()].join(", ");
        let bound = operator.map(|operator| format!("AND ({key}) {operator} ({parameters})"));
        let bound = bound.unwrap_or_default();
        format!("SELECT {key}, * FROM main.{name} WHERE ({condition}) {bound} ORDER BY {key}")
    }

    fn hash_row(&self, row: &Row<'_>, buffer: &mut Vec<u8>) -> rusqlite::Result<u64> {
        let first = if self.identity == Identity::Virtual { 0 } else { self.key.len() };
        buffer.clear();
        for column in first..row.as_ref().column_count() {
            encode(row.get_ref(column)?, buffer);
        }
        Ok(hash(buffer))
    }
}

/// 64 bits are enough: the digests guard against accidents, and members trust each other.
fn hash(bytes: &[u8]) -> u64 {
    Sha256::digest(bytes).first_chunk().map_or(0, |word| u64::from_le_bytes(*word))
}

pub(super) fn quoted(name: &str) -> String {
    format!("\"{}\"", name.replace('"', "\"\""))
}

/// Appends a type, a word, and for texts and blobs as many bytes as the word says.
pub(super) fn encode(value: ValueRef<'_>, out: &mut Vec<u8>) {
    let (kind, word, bytes): (u8, u64, &[u8]) = match value {
        ValueRef::Null => (0, 0, &[]),
        ValueRef::Integer(number) => (1, number.cast_unsigned(), &[]),
        ValueRef::Real(number) => (2, number.to_bits(), &[]),
        ValueRef::Text(bytes) => (3, bytes.len() as u64, bytes),
        ValueRef::Blob(bytes) => (4, bytes.len() as u64, bytes),
    };
    out.push(kind);
    out.extend_from_slice(&word.to_le_bytes());
    out.extend_from_slice(bytes);
}

/// A malformed key gives too few values, which the statement refuses.
fn decode(mut key: &[u8]) -> impl Iterator<Item = ValueRef<'_>> {
    std::iter::from_fn(move || {
        let (kind, rest) = key.split_first()?;
        let (word, rest) = rest.split_first_chunk()?;
        let word = u64::from_le_bytes(*word);
        let length = if *kind >= 3 { usize::try_from(word).ok()? } else { 0 };
        let (bytes, rest) = rest.split_at_checked(length)?;
        key = rest;
        Some(match kind {
            0 => ValueRef::Null,
            1 => ValueRef::Integer(word.cast_signed()),
            2 => ValueRef::Real(f64::from_bits(word)),
            3 => ValueRef::Text(bytes),
            _ => ValueRef::Blob(bytes),
        })
    })
}
