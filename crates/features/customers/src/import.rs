//! Compares a file of customers with the existing ones, and makes a plan of the changes.
//!
//! Nothing is written here. The plan names the versions that it was compared with, and lists the rows that have errors.

use std::fmt::Display;

use rusqlite::Connection;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::numbering::Numbering;
use tandem_center::{CustomerId, Index};
use tandem_store::sheets::escape::{harmless, quoted};
use tandem_store::sheets::sheet::{Row, SheetError};

use super::command::Customer;
use super::headings::{Becomes, PROBLEM};
use super::matching::{Match, Matcher};
use super::reading;

/// Customers of one file. They are in memory while they are compared.
pub const CUSTOMERS_MAX: usize = 100_000;

/// Problems that are told at a time.
pub(crate) const PROBLEMS_MAX: usize = 20;

/// Rows that are given back. A file with more of them is another than somebody thinks.
const REFUSED_MAX: usize = 10_000;

/// Customers who are shown before they are imported.
const FIRST: usize = 10;

/// What is to be written, and what is not.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Plan {
    /// Each customer, and the version of which it was made.
    pub customers: Vec<(Customer, Index)>,
    /// How many are in the file as they are here.
    pub unchanged: u32,
    /// How many were found by a number or an address alone.
    pub by_number: u32,
    /// Rows that are skipped because they are duplicates that were merged into another customer.
    pub merged: u32,
    /// Lines that are skipped because an earlier row has their name and contacts, although their other cells differ.
    pub repeated: Vec<usize>,
    /// What each column becomes.
    pub columns: Vec<ColumnUse>,
    /// The first customers of the file.
    pub first: Vec<FirstRow>,
    /// The headings of the file.
    pub headings: Vec<String>,
    /// Rows that cannot be taken, with the reason.
    pub refused: Vec<(Row, String)>,
}

/// How a column of a file is used.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "ColumnSaid")]
pub struct ColumnUse {
    /// Its heading.
    pub heading: String,
    /// How it is used.
    pub becomes: Becomes,
}

/// A customer as the file would make them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FirstRow {
    /// The line of the file.
    pub line: usize,
    /// What the customer is called now, if they are there.
    pub before: Option<String>,
    /// What they would be.
    pub customer: Customer,
}

/// Why a file is not imported.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ImportError {
    /// It is no table.
    #[error(transparent)]
    Sheet(#[from] SheetError),
    /// Nobody could be called by a name.
    #[error("line 1: no column is called `name`{has}")]
    NoNames { has: String },
    /// The same of all sheets of a workbook.
    #[error("no sheet has a column that is called `name`; there are {}", .0.join(", "))]
    NoSheet(Vec<String>),
    /// One would win, and nobody knows which.
    #[error("line {line}: two columns are called {heading:?}")]
    Twice { line: usize, heading: String },
    /// More than are taken at a time.
    #[error("there are more than {CUSTOMERS_MAX} customers; import them in several files")]
    TooMany,
    /// What is wrong in its rows, at most the first 20.
    #[error("{}", .0.join("\n"))]
    Rows(Vec<String>),
}

impl Plan {
    /// The plan of a file that is taken as a whole or not at all.
    ///
    /// # Errors
    /// A row cannot be taken.
    pub fn whole(self) -> Result<Self, ImportError> {
        if self.refused.is_empty() { Ok(self) } else { Err(ImportError::Rows(self.problems())) }
    }

    /// The rows that were not taken as a file that can be mended and imported again: the reason stands
    /// first in each.
    #[must_use]
    pub fn to_mend(&self) -> String {
        let stored = |at: &usize| self.headings.get(*at).is_none_or(|heading| heading != PROBLEM);
        let mut file = String::from("\u{feff}");
        let mut write = |first: &str, cells: &[String]| {
            quoted(&mut file, &harmless(first));
            for at in (0..cells.len()).filter(stored) {
                file.push(',');
                quoted(&mut file, &harmless(&cells[at]));
            }
            file.push_str("\r\n");
        };
        write(PROBLEM, &self.headings);
        self.refused.iter().for_each(|(row, problem)| write(problem, &row.cells));
        file
    }

    /// What is wrong, at most the first 20.
    #[must_use]
    pub fn problems(&self) -> Vec<String> {
        self.refused.iter().take(PROBLEMS_MAX).map(|(_, problem)| problem.clone()).collect()
    }
}

/// Reads a file of people or programs and compares it with who is there. Blocks on the disk.
///
/// # Errors
/// Of the file, with line and column; or the records cannot be read.
pub fn plan(
    connection: &Connection,
    (file, encoding): (&[u8], Option<&str>),
    numbering: &Numbering,
    mut new_id: impl FnMut() -> CustomerId,
) -> rusqlite::Result<Result<Plan, ImportError>> {
    let text = match reading::text(file, encoding) {
        Ok(text) => text,
        Err(error) => return Ok(Err(error.into())),
    };
    let (table, rows) = match reading::table(file, text.as_deref()) {
        Ok(found) => found,
        Err(error) => return Ok(Err(error)),
    };
    let mut matcher = Matcher::new(connection, &table, numbering);
    let (mut plan, mut changes) = (
        Plan { columns: table.said(), headings: table.headings.clone(), ..Plan::default() },
        Vec::new(),
    );
    let mut rows = rows.peekable();
    while let Some(row) = rows.next() {
        let row = match row {
            Ok(row) => table.fitted(row),
            Err(error) => return Ok(Err(error.into())),
        };
        if rows.peek().is_none() && table.is_total(&row) {
            let problem = format!("line {}: this is a total, and no customer", row.line);
            plan.refused.push((row, problem));
            break;
        }
        if plan.refused.len() >= REFUSED_MAX {
            return Ok(plan.whole());
        }
        if matcher.customers() >= CUSTOMERS_MAX {
            return Ok(Err(ImportError::TooMany));
        }
        let (before, customer, by_number) = match matcher.next(&row, &mut new_id)? {
            Ok(Match::Customer { before, customer, by_contact }) => (before, *customer, by_contact),
            Ok(Match::Repeated { has_other_cells }) => {
                plan.repeated.extend(has_other_cells.then_some(row.line));
                plan.unchanged += 1;
                continue;
            }
            Ok(Match::Merged) => {
                plan.merged += 1;
                continue;
            }
            Err(problem) => {
                plan.refused.push((row, problem));
                continue;
            }
        };
        plan.by_number += u32::from(by_number);
        if plan.first.len() < FIRST {
            let before = before.as_ref().map(|before| before.customer.name.clone());
            plan.first.push(FirstRow { line: row.line, before, customer: customer.clone() });
        }
        if before.as_ref().is_some_and(|before| before.customer == customer) {
            plan.unchanged += 1;
        } else {
            let (place, version) =
                before.map_or((i64::MAX, 0), |stored| (stored.number, stored.version));
            changes.push((place, customer, version));
        }
    }
    // The index of words takes them in this order much faster than in any other.
    changes.sort_by_key(|(place, ..)| *place);
    plan.customers =
        changes.into_iter().map(|(_, customer, version)| (customer, version)).collect();
    Ok(Ok(plan))
}

pub(super) fn place(row: &Row, column: usize, error: &dyn Display) -> String {
    format!("line {}, column {}: {error}", row.line, column + 1)
}
