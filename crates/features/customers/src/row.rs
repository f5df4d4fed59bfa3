//! What a row of a table says of a customer.

use std::collections::{BTreeMap, BTreeSet};

use tandem_center::CustomerId;
use tandem_center::numbering::Numbering;
use tandem_protocol::error::{ErrorBody, ErrorCode};
use tandem_sheets::cells::counted;
use tandem_sheets::{Fault, Meaning, Row, Table, headings};

use super::command::{Channel, Contact, Customer};
use super::layout::NAME_PARTS;
use super::vcard::joined_name;
use super::{cells, errors, fields, validation};
use crate::settings::CustomerField;

/// The field of what is dialled when a number has answered.
const EXTENSION: &str = "extension";

/// What mail programs write where nobody wrote anything.
const UNTOUCHED: [&str; 10] = [
    "* mycontacts",
    "0/0/00",
    "0.0.00",
    "unspecified",
    "keine angabe",
    "normal",
    "false",
    "aus",
    "未指定",
    "普通",
];

/// Headings by which such a program is known.
const OF_MAIL_PROGRAMS: [&str; 5] =
    ["sensitivity", "vertraulichkeit", "敏感度", "phone 1 - value", "e-mail 1 - value"];

const CHANNELS: [(Meaning, Channel); 4] = [
    (Meaning::Phone, Channel::Phone),
    (Meaning::Fax, Channel::Fax),
    (Meaning::Email, Channel::Email),
    (Meaning::Wechat, Channel::Wechat),
];

/// See the file.
pub(super) struct RowValues {
    pub(super) id: Option<CustomerId>,
    /// The account number, and its column.
    pub(super) account: Option<(usize, String)>,
    /// What the customer is called; empty if the row does not say.
    pub(super) name: String,
    contacts: BTreeMap<Channel, Vec<Contact>>,
    extensions: Vec<String>,
}

impl RowValues {
    /// # Errors
    /// What is wrong, with its place.
    pub(super) fn of(table: &Table, row: &Row, numbering: &Numbering) -> Result<Self, Fault> {
        // The texts of an export mean what they say.
        let is_export = table.has(Meaning::CustomerId);
        let filled = |meaning| table.cells(row).find(|of| of.1 == meaning && !of.2.is_empty());
        let id = filled(Meaning::CustomerId)
            .map(|(at, _, id)| CustomerId::parse(id).map_err(|error| Fault::at(at, error)));
        let account = filled(Meaning::Account).map(|(at, _, text)| {
            (at, if is_export { text.to_owned() } else { cells::account(text) })
        });
        let code = counted(table.cell(row, Meaning::CountryCode).trim_start_matches('+'));
        let (mut contacts, mut extensions) = (BTreeMap::<Channel, Vec<Contact>>::new(), Vec::new());
        // A row that ends early says nothing of the columns behind its end.
        for (at, meaning, cell) in table.cells(row) {
            let Some((_, channel)) = CHANNELS.iter().find(|of| of.0 == meaning) else { continue };
            let read = match channel {
                Channel::Email | Channel::Wechat if is_export => {
                    cells::exported(*channel, cell, numbering)
                }
                Channel::Phone | Channel::Fax | Channel::Email | Channel::Wechat => {
                    cells::contacts(*channel, cell, (numbering, &code))
                }
            };
            let (new, behind) = read.map_err(|error| Fault::at(at, error))?;
            contacts.entry(*channel).or_default().extend(new);
            extensions.extend(behind);
        }
        Ok(Self {
            id: id.transpose()?,
            account: account.filter(|(_, account)| !account.is_empty()),
            name: name_of(table, row).unwrap_or_default(),
            contacts,
            extensions,
        })
    }

    /// Telephone numbers come first.
    pub(super) fn contacts(&self) -> impl Iterator<Item = &Contact> {
        self.contacts.values().flatten()
    }

    /// The customer with what the row says. Nothing is removed: an empty cell keeps the stored value, and contacts are only added.
    ///
    /// # Errors
    /// What is wrong, with its place.
    pub(super) fn apply(
        self,
        table: &Table,
        row: &Row,
        (mut customer, by_number): (Customer, bool),
        defined: &[CustomerField],
    ) -> Result<Customer, Fault> {
        set_fields(&mut customer, table, row, defined)?;
        let mut addresses: Vec<(&str, Vec<String>)> = Vec::new();
        for (at, meaning, cell) in table.cells(row) {
            let (cell, name) = (cell.trim().to_owned(), &table.headings[at]);
            #[expect(clippy::wildcard_enum_match_arm, reason = "`of` has read the rest")]
            match meaning {
                Meaning::AddressPart => {
                    let of = headings::address_of(name).unwrap_or("address");
                    let known = addresses.iter().position(|(known, _)| *known == of);
                    let known = known.unwrap_or_else(|| {
                        addresses.push((of, Vec::new()));
                        addresses.len() - 1
                    });
                    addresses[known].1.push(cell);
                }
                Meaning::Address => customer.address = some(cell).or(customer.address),
                Meaning::Class => customer.class = some(cell).or(customer.class),
                // A merge or an agent may have added to the note that an earlier import brought.
                Meaning::Note => {
                    let is_new = |note: &String| !has_lines(customer.note.as_deref(), note);
                    customer.note = some(cell).filter(is_new).or(customer.note);
                }
                _ => {}
            }
        }
        set_addresses(&mut customer, addresses);
        customer.account = self.account.map(|(_, text)| text).or(customer.account);
        if !self.name.is_empty() && !leaves_out_name(table, row, &customer.name) {
            customer.name = self.name;
        }
        if !self.extensions.is_empty() {
            customer.fields.insert(EXTENSION.to_owned(), self.extensions.join("; "));
        }
        for (channel, new) in self.contacts {
            // The first contact is the preferred one. A row that is known only by a contact does not change that.
            let first = customer.contacts.iter().position(|contact| contact.channel == channel);
            let stored = customer.contacts.iter().filter(|contact| contact.channel == channel);
            if !stored.take(new.len()).eq(&new) {
                let place = first.filter(|_| !by_number).unwrap_or(customer.contacts.len());
                customer.contacts.splice(place..place, new);
            }
        }
        let name = table
            .meanings
            .iter()
            .position(|of| *of == Meaning::Name || NAME_PARTS.contains(of))
            .unwrap_or(0);
        validation::customer(customer).map_err(|error| Fault::at(name, error))
    }
}

fn has_lines(note: Option<&str>, lines: &str) -> bool {
    note.is_some_and(|note| format!("\n{note}\n").contains(&format!("\n{lines}\n")))
}

/// The first address that has any part is the customer's, and the others become fields.
fn set_addresses(customer: &mut Customer, addresses: Vec<(&str, Vec<String>)>) {
    let filled = addresses.into_iter().filter(|(_, parts)| parts.iter().any(|of| !of.is_empty()));
    for (place, (of, parts)) in filled.enumerate() {
        let (key, lines) = (format!("{of} address"), parts.iter().filter(|part| !part.is_empty()));
        let lines: Vec<&str> = lines.map(String::as_str).collect();
        // The empty parts would be lost, and the others say nothing new.
        let is_part_of = |stored: Option<&String>| {
            lines.len() < parts.len()
                && stored.is_some_and(|stored| lines.iter().all(|line| stored.contains(*line)))
        };
        if is_part_of(customer.fields.get(&key))
            || place == 0 && is_part_of(customer.address.as_ref())
        {
            continue;
        }
        if place == 0 && !customer.fields.contains_key(&key) {
            customer.address = Some(lines.join("\n"));
        } else {
            customer.fields.insert(key, lines.join(", "));
        }
    }
}

/// Whether the row's name differs from the stored one only because name cells are empty.
fn leaves_out_name(table: &Table, row: &Row, stored: &str) -> bool {
    let names = table.cells(row).filter(|of| of.1 == Meaning::Name || NAME_PARTS.contains(&of.1));
    let (empty, filled): (Vec<_>, Vec<_>) = names.partition(|of| of.2.is_empty());
    let has_part = |part: &str| {
        if part.is_ascii() {
            format!(" {stored} ").contains(&format!(" {part} "))
        } else {
            stored.contains(part)
        }
    };
    !stored.is_empty()
        && !empty.is_empty()
        && filled.iter().all(|of| of.1 != Meaning::Name && has_part(of.2))
}

fn set_fields(
    customer: &mut Customer,
    table: &Table,
    row: &Row,
    defined: &[CustomerField],
) -> Result<(), Fault> {
    let mut seen = BTreeSet::new();
    for (at, meaning, cell) in table.cells(row) {
        let (heading, fault) =
            (table.headings[at].as_str(), |error: ErrorBody| Fault::at(at, error));
        if meaning == Meaning::OtherFields && !cell.is_empty() {
            let others: BTreeMap<String, String> = serde_json::from_str(cell)
                .map_err(|error| fault(ErrorBody::new(ErrorCode::BadRequest, error.to_string())))?;
            let before = customer.clone();
            customer
                .fields
                .extend(others.into_iter().filter(|(_, value)| !value.trim().is_empty()));
            fields::check(defined, customer, &before).map_err(fault)?;
        } else if meaning == Meaning::Company
            || meaning == Meaning::Field && !is_untouched(table, cell)
        {
            if let Some(field) = defined.iter().find(|field| field.is_called(heading))
                && !seen.insert(field.key())
            {
                return Err(fault(errors::customer_field_twice(&field.name)));
            }
            fields::import(defined, customer, table, (heading, cell)).map_err(fault)?;
        }
    }
    Ok(())
}

/// The name, as one or in parts, else that of the company; none where the row ends before it.
fn name_of(table: &Table, row: &Row) -> Option<String> {
    let whole = table.cells(row).find(|of| of.1 == Meaning::Name).map(|of| of.2.to_owned());
    let joined = || some(joined_name(NAME_PARTS.map(|part| table.cell(row, part))));
    let company = || {
        table.cells(row).filter(|of| of.1 == Meaning::Company).find_map(|of| some(of.2.to_owned()))
    };
    whole.clone().and_then(some).or_else(joined).or_else(company).or(whole)
}

fn is_untouched(table: &Table, cell: &str) -> bool {
    UNTOUCHED.contains(&&*cell.to_lowercase())
        && !table.has(Meaning::CustomerId)
        && table
            .headings
            .iter()
            .any(|of| OF_MAIL_PROGRAMS.iter().any(|known| of.eq_ignore_ascii_case(known)))
}

fn some(text: String) -> Option<String> {
    (!text.is_empty()).then_some(text)
}
