//! Decides which customer a row of an import is: by id, else by account number, else by a number or an address.
//!
//! Importing the same file again changes nothing, as long as each row has one of these.

use std::collections::{BTreeMap, HashMap};
use std::hash::{DefaultHasher, Hash as _, Hasher as _};

use rusqlite::Connection;
use tandem_center::CustomerId;
use tandem_center::numbering::Numbering;
use tandem_sheets::{Fault, Row, Table};

use crate::command::{Channel, Contact, Customer};
use crate::row::RowValues;
use crate::rows::{self, Lookup, Refusal, StoredCustomer};
use crate::settings::CustomerField;
use crate::{aliases, errors, subject};

/// Customers with one number among whom a name is looked for.
const CANDIDATES_MAX: usize = 50;

/// What a row is.
pub(crate) enum Match {
    /// A customer as the row makes them, and as they are now unless they are new.
    Customer { before: Option<Box<StoredCustomer>>, customer: Box<Customer>, by_contact: bool },
    /// An earlier row has the same name and contacts. Lists often have people twice.
    Repeated { has_other_cells: bool },
    /// A duplicate that was merged into another customer.
    Merged,
}

/// What the records have for a row.
enum Existing {
    Nobody,
    Customer(Box<StoredCustomer>),
    Merged,
}

/// Matches the rows of one file, in order.
pub(crate) struct Matcher<'a> {
    db: &'a Connection,
    numbering: &'a Numbering,
    defined: &'a [CustomerField],
    /// The line of each customer and of each account number so far.
    lines: HashMap<CustomerId, String>,
    account_lines: HashMap<String, String>,
    /// The name and contacts of each row that has neither id nor account number, and a hash of its other cells.
    unnumbered: BTreeMap<(String, Vec<Contact>), u64>,
}

impl<'a> Matcher<'a> {
    pub(crate) fn new(
        db: &'a Connection,
        numbering: &'a Numbering,
        defined: &'a [CustomerField],
    ) -> Self {
        let (lines, account_lines, unnumbered) = Default::default();
        Self { db, numbering, defined, lines, account_lines, unnumbered }
    }

    /// How many different customers the rows so far are.
    pub(crate) fn customers(&self) -> usize {
        self.lines.len()
    }

    /// Matches the next row. The inner error says what is wrong in it, and where.
    pub(crate) fn next(
        &mut self,
        table: &Table,
        row: &Row,
        new_id: impl FnOnce() -> CustomerId,
    ) -> rusqlite::Result<Result<Match, Fault>> {
        let values = match RowValues::of(table, row, self.numbering) {
            Ok(values) => values,
            Err(problem) => return Ok(Err(problem)),
        };
        let contacts: Vec<Contact> = values.contacts().cloned().collect();
        let is_unnumbered = values.id.is_none() && values.account.is_none() && !contacts.is_empty();
        let person = is_unnumbered.then(|| (values.name.clone(), contacts));
        let other_cells = Self::other_cells(table, row);
        if let Some(first) = person.as_ref().and_then(|person| self.unnumbered.get(person)) {
            return Ok(Ok(Match::Repeated { has_other_cells: *first != other_cells }));
        }
        let (existing, by_contact) = match self.by_id_or_account(&values)? {
            Ok(Existing::Nobody) if values.id.is_none() => (self.by_contact(&values)?, true),
            Ok(existing) => (existing, false),
            Err(problem) => return Ok(Err(problem)),
        };
        let before = match existing {
            Existing::Customer(before) => Some(before),
            Existing::Nobody => None,
            Existing::Merged => return Ok(Ok(Match::Merged)),
        };
        let by_contact = by_contact && before.is_some();
        let present = match &before {
            Some(before) => before.customer.clone(),
            // A customer who is restored from an export keeps their id.
            None => Customer { id: values.id.unwrap_or_else(new_id), ..Customer::default() },
        };
        Ok(values.apply(table, row, (present, by_contact), self.defined).and_then(|customer| {
            self.remember(&customer, table.line_name(row.line))?;
            self.unnumbered.extend(person.map(|person| (person, other_cells)));
            Ok(Match::Customer { before, customer: Box::new(customer), by_contact })
        }))
    }

    /// A hash of the cells that are imported, but for the contacts: one number can be written in several ways.
    fn other_cells(table: &Table, row: &Row) -> u64 {
        let mut hasher = DefaultHasher::new();
        for (at, meaning, cell) in table.cells(row) {
            if !meaning.is_contact() && !cell.is_empty() {
                (at, cell).hash(&mut hasher);
            }
        }
        hasher.finish()
    }

    fn remember(&mut self, customer: &Customer, line: String) -> Result<(), Fault> {
        let account = customer.account.clone();
        let first = account.and_then(|account| self.account_lines.insert(account, line.clone()));
        let first = self.lines.insert(customer.id, line).or(first);
        first.map_or(Ok(()), |first| Err(errors::customer_row_again(first).into()))
    }

    fn by_id_or_account(&self, values: &RowValues) -> rusqlite::Result<Result<Existing, Fault>> {
        let find = |lookup| rows::find(self.db, &lookup, (0, 1)).map(|mut found| found.pop());
        let by_id = values.id.map(|id| find(Lookup::Id(id))).transpose()?.flatten();
        if let (Some(id), None) = (values.id, &by_id)
            && aliases::by_id(self.db, id)?.is_some()
        {
            return Ok(Ok(Existing::Merged));
        }
        let Some((column, account)) = &values.account else {
            return Ok(
                Ok(by_id.map_or(Existing::Nobody, |found| Existing::Customer(found.into()))),
            );
        };
        let by_account = find(Lookup::Account(account.clone()))?;
        let has_it = |found: &StoredCustomer| found.customer.account.as_ref() == Some(account);
        Ok(match (by_id, by_account) {
            (Some(one), Some(other)) if has_it(&other) && one.customer.id != other.customer.id => {
                Err(Fault::at(*column, Refusal::AccountTaken(other.customer.id)))
            }
            (None, Some(found)) if !has_it(&found) => Ok(Existing::Merged),
            (Some(found), _) | (None, Some(found)) => Ok(Existing::Customer(found.into())),
            (None, None) => Ok(Existing::Nobody),
        })
    }

    /// Among those who have a contact of the row: the one with this name, else the only one. Customers with another
    /// account number, and those of earlier rows, do not count.
    fn by_contact(&self, values: &RowValues) -> rusqlite::Result<Existing> {
        let has_phone = values.contacts().any(|contact| contact.channel == Channel::Phone);
        let is_named = |name: &str| name.to_lowercase() == values.name.to_lowercase();
        for contact in values.contacts().filter(|contact| contact.channel != Channel::Fax) {
            let mut is_known = subject::is_known(self.db, &contact.address)?;
            for form in self.numbering.writings(&contact.address).iter().skip(1) {
                is_known = is_known || subject::is_known(self.db, form)?;
            }
            if !is_known {
                continue;
            }
            let lookup = match contact.channel {
                Channel::Phone | Channel::Fax => Lookup::number(self.numbering, &contact.address),
                Channel::Email | Channel::Wechat => Lookup::Contact(contact.clone()),
            };
            let mut holders = rows::find(self.db, &lookup, (0, CANDIDATES_MAX))?;
            holders.retain(|holder| values.account.is_none() || holder.customer.account.is_none());
            let is_free = |holder: &StoredCustomer| !self.lines.contains_key(&holder.customer.id);
            let named =
                |holder: &StoredCustomer| is_free(holder) && is_named(&holder.customer.name);
            if let Some(place) = holders.iter().position(named) {
                return Ok(Existing::Customer(holders.swap_remove(place).into()));
            }
            for holder in &holders {
                if aliases::of(self.db, holder.customer.id)?
                    .iter()
                    .any(|alias| is_named(&alias.name))
                {
                    return Ok(Existing::Merged);
                }
            }
            holders.retain(is_free);
            // Colleagues share a mail address, so it is not enough where the row has a number of its own.
            if holders.len() == 1 && (contact.channel == Channel::Phone || !has_phone) {
                return Ok(Existing::Customer(holders.swap_remove(0).into()));
            }
        }
        Ok(Existing::Nobody)
    }
}
