//! Reads the spreadsheets that people import. `tandem_store::sheets` writes those that they export.
//!
//! [`text`], [`csv`] and [`workbook`] turn bytes into cells. [`headings`] is the vocabulary of all imports. A feature
//! describes its table as a [`Layout`]; [`Import`] finds that table in each sheet, hands the feature its rows, and
//! accounts for every sheet, column and row in a [`FileReport`]. All of this runs before the log.

pub mod cells;
mod contacts;
pub mod csv;
mod dates;
mod errors;
pub mod headings;
mod import;
mod options;
pub mod questions;
mod rejects;
pub mod report;
mod table;
#[cfg(test)]
mod tests;
pub mod text;
pub mod workbook;

pub use self::dates::Clock;
pub use self::headings::Meaning;
pub use self::import::{Fault, Import, Outcome};
pub use self::options::FileOptions;
pub use self::rejects::Rejects;
pub use self::report::FileReport;
pub use self::table::{Layout, Row, Table};

/// Columns of a table. A wider one is refused.
pub const COLUMNS_MAX: usize = 256;
