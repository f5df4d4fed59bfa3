//! A table of customers, as edits of those that are there.
//!
//! A row is a customer who is there if it has that one's id, account number or telephone number, else a
//! new one. What a column does not say stays as it is. Nothing is written here: the plan names the
//! versions that it was made of, and has the rows that cannot be taken, each with its reason.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Display;

use rusqlite::Connection;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::numbering::Numbering;
use tandem_center::{CustomerId, Index};
use tandem_store::sheets::escape::{harmless, quoted};
use tandem_store::sheets::sheet::{Row, SheetError};

use super::command::{Contact, Customer};
use super::headings::{Becomes, PROBLEM};
use super::reading::{self, Table};
use super::row::Said;
use super::rows::{self, Kept, Wanted};

/// Customers of one file. They are in memory while they are compared.
pub const CUSTOMERS_MAX: usize = 100_000;

/// Problems that are told at a time.
const PROBLEMS_MAX: usize = 20;

/// Rows that are given back. A file with more of them is another than somebody thinks.
const REFUSED_MAX: usize = 10_000;

/// Customers who are shown before they are imported.
const FIRST: usize = 10;

/// Customers with one number among whom somebody is looked for by name.
const CANDIDATES_MAX: usize = 50;

/// What is to be written, and what is not.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Plan {
    /// Each customer, and the version of which it was made.
    pub customers: Vec<(Customer, Index)>,
    /// How many are in the file as they are here.
    pub unchanged: u32,
    /// How many were found by a telephone number alone.
    pub by_number: u32,
    /// What each column becomes.
    pub columns: Vec<ColumnSaid>,
    /// The first customers of the file.
    pub first: Vec<FirstRow>,
    /// The headings of the file.
    pub headings: Vec<String>,
    /// Rows that cannot be taken, with the reason.
    pub refused: Vec<(Row, String)>,
}

/// How a column of a file is used.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ColumnSaid {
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
        let kept = |at: &usize| self.headings.get(*at).is_none_or(|heading| heading != PROBLEM);
        let mut file = String::from("\u{feff}");
        let mut write = |first: &str, cells: &[String]| {
            quoted(&mut file, &harmless(first));
            for at in (0..cells.len()).filter(kept) {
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
    let mut seen = Seen::default();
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
        if seen.customers.len() >= CUSTOMERS_MAX {
            return Ok(Err(ImportError::TooMany));
        }
        let found = match find(connection, (&table, &row), numbering, &seen, &mut new_id)? {
            Ok(found) => found,
            Err(problem) => {
                plan.refused.push((row, problem));
                continue;
            }
        };
        let Found { before, customer, by_number } = found;
        if let Some(first) = seen.again(&customer, row.line) {
            let problem = format!("line {}: the customer of line {first} again", row.line);
            plan.refused.push((row, problem));
            continue;
        }
        plan.by_number += u32::from(by_number);
        if plan.first.len() < FIRST {
            let before = before.as_ref().map(|before| before.customer.name.clone());
            plan.first.push(FirstRow { line: row.line, before, customer: customer.clone() });
        }
        let is_there = before.as_ref().is_some_and(|before| before.customer == customer);
        if is_there || before.is_none() && !seen.is_new(&customer) {
            plan.unchanged += 1;
        } else {
            let (place, version) = before.map_or((i64::MAX, 0), |kept| (kept.number, kept.version));
            changes.push((place, customer, version));
        }
    }
    // The index of words takes them in this order much faster than in any other.
    changes.sort_by_key(|(place, ..)| *place);
    plan.customers =
        changes.into_iter().map(|(_, customer, version)| (customer, version)).collect();
    Ok(Ok(plan))
}

/// Who a row is.
struct Found {
    before: Option<Kept>,
    customer: Customer,
    by_number: bool,
}

/// The customer of a row, and as they were before if they are there; or the problem, with its place.
fn find(
    connection: &Connection,
    (table, row): (&Table, &Row),
    numbering: &Numbering,
    seen: &Seen,
    mut new_id: impl FnMut() -> CustomerId,
) -> rusqlite::Result<Result<Found, String>> {
    let find = |wanted| rows::find(connection, &wanted, (0, 1)).map(|mut found| found.pop());
    let said = match Said::of(table, row, numbering) {
        Ok(said) => said,
        Err(problem) => return Ok(Err(problem)),
    };
    let mut before = said.id.map(|id| find(Wanted::Id(id))).transpose()?.flatten();
    if let Some((at, account)) = &said.account {
        let other = find(Wanted::Account(account.clone()))?;
        match (&before, other) {
            (Some(kept), Some(other)) if kept.customer.id != other.customer.id => {
                let error = rows::Refusal::AccountTaken(other.customer.id);
                return Ok(Err(place(row, *at, &error)));
            }
            (None, other) => before = other,
            (Some(_), _) => {}
        }
    }
    let by_number = before.is_none() && said.id.is_none();
    if by_number {
        before = of_number(connection, &said, seen)?;
    }
    let by_number = by_number && before.is_some();
    let present = match &before {
        Some(kept) => kept.customer.clone(),
        // Who is restored from an export is who they were.
        None => Customer { id: said.id.unwrap_or_else(&mut new_id), ..Customer::default() },
    };
    let customer = said.apply(table, row, (present, by_number));
    Ok(customer.map(|customer| Found { before, customer, by_number }))
}

/// Who is there with a number of the row: the one of this name, else the only one, unless the accounts
/// differ or another row was them.
fn of_number(connection: &Connection, said: &Said, seen: &Seen) -> rusqlite::Result<Option<Kept>> {
    for number in said.phones() {
        let wanted = Wanted::Number(number.to_owned());
        let mut found = rows::find(connection, &wanted, (0, CANDIDATES_MAX))?;
        let account = said.account.as_ref().map(|(_, account)| account);
        found.retain(|kept| {
            let is_other = account.is_some() && kept.customer.account.is_some();
            !is_other && !seen.customers.contains_key(&kept.customer.id)
        });
        let is_called = |kept: &Kept| kept.customer.name.to_lowercase() == said.name.to_lowercase();
        let place = found.iter().position(is_called).or((found.len() == 1).then_some(0));
        if let Some(place) = place {
            return Ok(Some(found.swap_remove(place)));
        }
    }
    Ok(None)
}

/// In which lines customers stand.
#[derive(Default)]
struct Seen {
    customers: BTreeMap<CustomerId, usize>,
    accounts: BTreeMap<String, usize>,
    /// Who is new without an account number.
    new: BTreeSet<(String, Vec<Contact>)>,
}

impl Seen {
    /// The line in which somebody stands already, if there is one.
    fn again(&mut self, customer: &Customer, line: usize) -> Option<usize> {
        let account = customer.account.clone();
        let first = account.and_then(|account| self.accounts.insert(account, line));
        self.customers.insert(customer.id, line).or(first)
    }

    /// Whether nobody of this name with these numbers was new before. Lists have people twice.
    fn is_new(&mut self, customer: &Customer) -> bool {
        let is_told_by_it = customer.account.is_some() || customer.contacts.is_empty();
        is_told_by_it || self.new.insert((customer.name.clone(), customer.contacts.clone()))
    }
}

pub(super) fn place(row: &Row, column: usize, error: &dyn Display) -> String {
    format!("line {}, column {}: {error}", row.line, column + 1)
}
