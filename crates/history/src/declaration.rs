//! How a feature says what is copied of its rows, and how a person is erased in that copy.
//!
//! A new table is copied from its first row on, and one that gets another column is copied anew, over the rows that are
//! there. Nothing is ever removed or renamed, and a view only gets new columns at its end.

/// A node copies into older and equal layouts. Raise it when a released table or view gets a column.
pub const LAYOUT: i32 = 5;

/// A feature's part of the copy.
#[derive(Clone, Copy, Debug)]
pub struct Declaration {
    /// Below this format version of the cluster, its tables in the database stay empty.
    pub since: u8,
    /// Its tables, in the order in which they are copied.
    pub tables: &'static [Table],
    /// SQLite indexes by log index. Only a node that copies creates them, because they cost a little of each call.
    pub indexes: &'static str,
    /// Statements that create or replace its views in the database.
    pub views: &'static str,
    /// Rows that somebody has removed on the nodes, which must leave the copy too.
    pub removals: Option<Removals>,
    /// If its rows have a retention period of their own: asks a node for a number that changes whenever some expire. They
    /// then leave the copy too. Without it, they follow the retention period of the records.
    pub expired_count: Option<&'static str>,
    /// Erases a person. It continues `WITH person (customer, pseudonyms, addresses) AS (…),`, and may be repeated.
    pub erase: Option<&'static str>,
    /// Asks a node for the customers whose erasure began after the log index `?1`, and has ended.
    pub erased_since: Option<&'static str>,
    /// Texts of access logs that may mention a person.
    pub texts: &'static [LoggedText],
}

impl Declaration {
    /// Copies nothing.
    pub const EMPTY: Self = Self {
        since: 0,
        tables: &[],
        indexes: "",
        views: "",
        removals: None,
        expired_count: None,
        erase: None,
        erased_since: None,
        texts: &[],
    };
}

/// How removed rows are found on a node, and deleted in the database.
#[derive(Clone, Copy, Debug)]
pub struct Removals {
    /// Its row in `tandem.mark`.
    pub name: &'static str,
    /// A query with the columns `log_index` and `key`, a text. A null key is skipped.
    pub find: &'static str,
    /// Deletes the rows whose keys are in the array `$1`.
    pub delete: &'static str,
}

/// A text in a table of the database.
#[derive(Clone, Copy, Debug)]
pub struct LoggedText {
    /// The table.
    pub table: &'static str,
    /// Two expressions: the text, and whether it is a search.
    pub text: &'static str,
    /// The assignment that erases it.
    pub erased: &'static str,
}

/// What a column holds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// Words.
    Text,
    /// A number, or a duration in milliseconds.
    Number,
    /// Yes or no, 1 or 0 in the records.
    Truth,
    /// A time, Unix milliseconds in the records.
    Time,
    /// JSON.
    Json,
}

impl Kind {
    /// Its type in the database.
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Text => "text",
            Self::Number => "bigint",
            Self::Truth => "boolean",
            Self::Time => "timestamptz",
            Self::Json => "jsonb",
        }
    }
}

/// A column.
#[derive(Clone, Copy, Debug)]
pub struct Column {
    /// Its name in the database.
    pub name: &'static str,
    /// What it holds.
    pub kind: Kind,
    /// The expression that gives it in the records.
    pub from: &'static str,
    /// What it means, for people who see the database only.
    pub says: &'static str,
}

/// A table.
#[derive(Clone, Copy, Debug)]
pub struct Table {
    /// Its name in the database.
    pub name: &'static str,
    /// What a row is.
    pub says: &'static str,
    /// Where the rows are in the records.
    pub from: &'static str,
    /// Where in the log a row was written last.
    pub index: &'static str,
    /// What tells rows of one place in the log apart, as a text.
    pub place: &'static str,
    /// The columns by which a row is replaced.
    pub key: &'static str,
    /// The columns of the index for questions about a time. If the last is a time, it is the age for retention.
    pub by_time: &'static str,
    /// Whether rows are replaced or removed on the nodes, so that the last copied one may be gone.
    pub changes: bool,
    /// The columns, without `log_index`, which all have.
    pub columns: &'static [Column],
}

/// A column: its name, type, expression and description.
#[must_use]
pub const fn is(name: &'static str, kind: Kind, from: &'static str, says: &'static str) -> Column {
    Column { name, kind, from, says }
}
