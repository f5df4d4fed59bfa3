//! Where the rows of an export come from.
//!
//! Each call of a [`Source`] is a short query with a snapshot of its own, so an export never holds back the write-ahead log, however
//! slowly its client reads. A source therefore continues from a key that cannot change, and has each row as it was when its page was read.

use std::collections::{BTreeMap, BTreeSet};

use rusqlite::Connection;
use serde::de::IgnoredAny;
use tandem_protocol::error::ErrorBody;

use super::writer::{Format, Writer};
use super::{export_columns_changed, export_columns_too_many};
use crate::{Failure, of_json};

/// More are refused. A sheet has 16,384 columns, and each table needs some for itself.
const FIELD_COLUMNS_MAX: usize = 16_000;

/// A row's cells, as a CSV file has them.
pub type Row = Vec<String>;

/// A table that is read in pages. `limit` is about how many rows one call may look at or return.
pub trait Source: Send + 'static {
    /// Looks for the columns, and is called again until it knows them. Nothing is sent meanwhile, so it reads as little as it can.
    fn survey(&mut self, db: &Connection, limit: usize) -> Result<Option<Head>, Failure>;

    /// The next rows. There may be none although more follow.
    fn page(&mut self, db: &Connection, limit: usize) -> Result<Page, Failure>;
}

/// Some rows of a table.
#[derive(Debug)]
pub struct Page {
    pub rows: Vec<Row>,
    pub is_last: bool,
}

impl Page {
    /// The last page, without rows.
    pub const END: Self = Self { rows: Vec::new(), is_last: true };
}

/// What a workbook makes of a column's cells. A cell that does not fit its kind is a text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// A text, so that no number loses its zeros. A phone number or an amount keeps its sign without an apostrophe.
    Text,
    /// A text that is escaped exactly as in a CSV file.
    Escaped,
    /// A number that a spreadsheet can add up.
    Number,
    /// A time such as `2026-12-24 08:00`, shown to the minute.
    Minute,
    /// The same, shown to the second.
    Second,
    /// A duration such as `1:02:03`.
    Duration,
}

/// What is known of a table before its first row.
#[derive(Clone, Debug)]
pub struct Head {
    /// The name of the sheet.
    pub title: String,
    pub headings: Row,
    pub(super) kinds: Vec<Kind>,
    /// Whether a CSV file begins with a byte order mark. Spreadsheets need it, and programs take it for a part of the first heading.
    pub has_mark: bool,
    /// Whether all columns of a sheet are as wide as those of times.
    pub is_wide: bool,
    /// The rows that the survey has found, where the access log records that.
    pub count: usize,
}

impl Head {
    /// A table of texts.
    pub fn new(title: &str, headings: impl IntoIterator<Item = impl Into<String>>) -> Self {
        let headings = Vec::from_iter(headings.into_iter().map(Into::into));
        let kinds = vec![Kind::Text; headings.len()];
        Self { title: title.to_owned(), headings, kinds, has_mark: true, is_wide: false, count: 0 }
    }

    /// Sets the kind of some columns.
    #[must_use]
    pub fn with(mut self, kind: Kind, columns: impl IntoIterator<Item = usize>) -> Self {
        columns.into_iter().for_each(|column| self.kinds[column] = kind);
        self
    }

    /// Sets [`Self::count`].
    #[must_use]
    pub fn counting(self, count: usize) -> Self {
        Self { count, ..self }
    }
}

/// A table that is short by its nature, such as a report.
#[derive(Debug)]
pub struct InMemory {
    pub head: Head,
    pub rows: Vec<Row>,
}

impl InMemory {
    /// The first row has the headings.
    pub fn new(title: &str, rows: impl IntoIterator<Item = Row>) -> Self {
        let mut rows = rows.into_iter();
        Self { head: Head::new(title, rows.next().unwrap_or_default()), rows: rows.collect() }
    }

    /// As [`Head::with`].
    #[must_use]
    pub fn with(self, kind: Kind, columns: impl IntoIterator<Item = usize>) -> Self {
        Self { head: self.head.with(kind, columns), ..self }
    }

    /// The whole file.
    pub fn file(&self, format: Format) -> Result<Vec<u8>, ErrorBody> {
        Writer::new(format, self.head.clone())?.write(&self.rows, true)
    }
}

impl Source for InMemory {
    fn survey(&mut self, _: &Connection, _: usize) -> Result<Option<Head>, Failure> {
        Ok(Some(self.head.clone()))
    }

    fn page(&mut self, _: &Connection, _: usize) -> Result<Page, Failure> {
        Ok(Page { rows: std::mem::take(&mut self.rows), is_last: true })
    }
}

/// All of a table, for tests. A small `limit` makes many pages of few rows.
pub fn read_all(
    db: &Connection,
    mut source: impl Source,
    limit: usize,
) -> Result<InMemory, Failure> {
    let head = loop {
        if let Some(head) = source.survey(db, limit)? {
            break head;
        }
    };
    let mut table = InMemory { head, rows: Vec::new() };
    loop {
        let page = source.page(db, limit)?;
        table.rows.extend(page.rows);
        if page.is_last {
            return Ok(table);
        }
    }
}

/// The columns of fields whose names only the rows know, in alphabetical order.
#[derive(Clone, Debug, Default)]
pub struct FieldColumns(BTreeSet<String>);

impl FieldColumns {
    /// Gives each of these names a column.
    pub fn add(&mut self, names: impl IntoIterator<Item = String>) -> Result<(), ErrorBody> {
        self.0.extend(names);
        if self.0.len() > FIELD_COLUMNS_MAX {
            return Err(export_columns_too_many(FIELD_COLUMNS_MAX));
        }
        Ok(())
    }

    /// Their headings.
    pub fn names(&self) -> impl Iterator<Item = &str> {
        self.0.iter().map(String::as_str)
    }

    /// One row's cells. A value without a column is an error, because the file would lack it.
    pub fn cells(&self, mut values: BTreeMap<String, String>) -> Result<Row, ErrorBody> {
        let cells = self.names().map(|name| values.remove(name).unwrap_or_default()).collect();
        if values.values().all(String::is_empty) {
            Ok(cells)
        } else {
            Err(export_columns_changed())
        }
    }
}

/// The keys of the JSON object in a column.
pub fn field_names(row: &rusqlite::Row<'_>, column: usize) -> rusqlite::Result<Vec<String>> {
    Ok(of_json::<BTreeMap<String, IgnoredAny>>(row, column)?.into_keys().collect())
}
