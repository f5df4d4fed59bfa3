//! Compares a file of customers with the existing ones, and makes a plan of the changes.
//!
//! Nothing is written here. The plan names the versions that it was compared with, and lists the rows that have errors.

use std::collections::HashSet;

use rusqlite::Connection;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::numbering::Numbering;
use tandem_center::{CustomerId, Index};
use tandem_sheets::{Import, Outcome, Rejects};
use tandem_store::Failure;

use super::command::Customer;
use super::errors;
use super::layout::{Becomes, CustomerLayout};
use super::matching::{Match, Matcher};
use crate::settings::CustomerField;

/// Customers of one file. They are in memory while they are compared.
pub const CUSTOMERS_MAX: usize = 100_000;

/// Problems that are told at a time.
pub(crate) const PROBLEMS_MAX: usize = 20;

/// Rows that are given back. A file with more of them is another than somebody thinks.
const REFUSED_MAX: u32 = 10_000;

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
    /// The first customers of the file.
    pub first: Vec<FirstRow>,
    /// Rows with errors.
    pub refused: u32,
    /// The first errors.
    pub problems: Vec<String>,
    /// Those rows as a file.
    pub rejects: Rejects,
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

/// Reads a file of people or programs and compares it with who is there. Blocks on the disk.
///
/// # Errors
/// Of the file, with line and column; or the records cannot be read.
pub fn plan(
    connection: &Connection,
    file: &mut Import<'_>,
    numbering: &Numbering,
    defined: &[CustomerField],
    mut new_id: impl FnMut() -> CustomerId,
) -> Result<Plan, Failure> {
    // Otherwise each of several queries for a row locks and unlocks the file.
    let _snapshot = tandem_store::snapshot(connection)?;
    let mut made = HashSet::new();
    let mut new_id = || {
        let id = new_id();
        made.insert(id.0);
        id
    };
    let mut matcher = Matcher::new(connection, numbering, defined);
    let (mut plan, mut changes) = (Plan::default(), Vec::new());
    file.read::<_, Failure>(&CustomerLayout(defined), |table, row, checked| {
        if matcher.customers() >= CUSTOMERS_MAX {
            return Err(errors::customer_import_too_large(CUSTOMERS_MAX).into());
        }
        let matched = match checked {
            Ok(()) => matcher.next(table, row, &mut new_id)?,
            Err(fault) => Err(fault),
        };
        let (before, customer, by_number) = match matched {
            Ok(Match::Customer { before, customer, by_contact }) => (before, *customer, by_contact),
            Ok(Match::Repeated { has_other_cells }) => {
                plan.repeated.extend(has_other_cells.then_some(row.line));
                plan.unchanged += 1;
                return Ok(Outcome::Skipped(errors::customer_row_repeated()));
            }
            Ok(Match::Merged) => {
                plan.merged += 1;
                return Ok(Outcome::Skipped(errors::customer_row_merged()));
            }
            Err(fault) => {
                plan.refused += 1;
                if plan.refused <= REFUSED_MAX {
                    plan.rejects.add(table, row, &fault.describe(table, row.line));
                }
                return Ok(Outcome::Refused(fault));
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
        Ok(Outcome::Accepted)
    })?;
    if plan.refused > REFUSED_MAX {
        file.require_valid()?;
    }
    plan.problems = file.problems().iter().cloned().chain(plan.rejects.shortfall()).collect();
    // The index of words takes them in this order much faster than in any other.
    changes.sort_by_key(|(place, ..)| *place);
    plan.customers =
        changes.into_iter().map(|(_, customer, version)| (customer, version)).collect();
    sort_ids(&mut plan.customers, &made);
    Ok(plan)
}

/// Deals out the random ids of new customers again, in rising order. Each step of the job then writes a few pages of the index
/// of ids, and not one for each customer.
fn sort_ids(customers: &mut [(Customer, Index)], made: &HashSet<u64>) {
    let ids = customers.iter_mut().map(|(customer, _)| &mut customer.id);
    let places: Vec<&mut CustomerId> = ids.filter(|id| made.contains(&id.0)).collect();
    let mut sorted: Vec<CustomerId> = places.iter().map(|id| **id).collect();
    sorted.sort_unstable();
    for (place, id) in places.into_iter().zip(sorted) {
        *place = id;
    }
}
