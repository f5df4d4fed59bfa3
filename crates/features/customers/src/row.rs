//! What a row of a table says of a customer.

use std::collections::BTreeMap;

use tandem_center::CustomerId;
use tandem_center::numbering::Numbering;
use tandem_store::sheets::sheet::Row;

use super::cells;
use super::command::{Channel, Contact, Customer};
use super::headings::{Column, NamePart};
use super::import::place;
use super::reading::Table;
use super::validation;
use super::vcard::joined_name;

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
    pub(super) fn of(table: &Table, row: &Row, numbering: &Numbering) -> Result<Self, String> {
        let more = row.cells.iter().skip(table.columns.len()).any(|cell| !cell.trim().is_empty());
        if more {
            let (line, has, named) = (row.line, row.cells.len(), table.columns.len());
            return Err(format!("line {line}: {has} columns, the first line names {named}"));
        }
        let cells = || table.columns.iter().zip(&row.cells).enumerate();
        let text_of = |lookup: &Column| {
            let found = cells().find(|(_, (column, _))| *column == lookup);
            found
                .map(|(at, (_, cell))| (at, cells::text(cell)))
                .filter(|(_, text)| !text.is_empty())
        };
        let id = text_of(&Column::Id)
            .map(|(at, id)| CustomerId::parse(&id).map_err(|error| place(row, at, &error)));
        let account = text_of(&Column::Account)
            .map(|(at, text)| (at, if table.is_ours { text } else { cells::account(&text) }));
        let code = text_of(&Column::CountryCode).map_or(String::new(), |(_, code)| code);
        let (mut contacts, mut extensions) = (BTreeMap::<Channel, Vec<Contact>>::new(), Vec::new());
        // A row that ends early says nothing of the columns behind its end.
        for (at, (column, cell)) in cells() {
            let Column::Contact(channel) = column else { continue };
            let cell = cells::text(cell);
            let read = match channel {
                Channel::Email | Channel::Wechat if table.is_ours => {
                    cells::exported(*channel, &cell, numbering)
                }
                Channel::Phone | Channel::Fax | Channel::Email | Channel::Wechat => {
                    cells::contacts(*channel, &cell, (numbering, &code))
                }
            };
            let (new, behind) = read.map_err(|error| place(row, at, &error))?;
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

    /// The customer with what the row says. One who was found by a contact keeps their other contacts.
    ///
    /// # Errors
    /// What is wrong, with its place.
    pub(super) fn apply(
        self,
        table: &Table,
        row: &Row,
        (mut customer, by_number): (Customer, bool),
    ) -> Result<Customer, String> {
        let mut addresses: Vec<(&str, Vec<String>)> = Vec::new();
        for (at, (column, cell)) in table.columns.iter().zip(&row.cells).enumerate() {
            let cell = cells::text(cell);
            match column {
                Column::Others if !cell.is_empty() => {
                    let others: BTreeMap<String, String> =
                        serde_json::from_str(&cell).map_err(|error| place(row, at, &error))?;
                    customer.fields.extend(others);
                }
                Column::AddressPart(of) => {
                    let known = addresses.iter().position(|(known, _)| known == of);
                    let known = known.unwrap_or_else(|| {
                        addresses.push((of, Vec::new()));
                        addresses.len() - 1
                    });
                    addresses[known].1.extend((!cell.is_empty()).then_some(cell));
                }
                Column::Field(_)
                    if table.is_mail_program && UNTOUCHED.contains(&&*cell.to_lowercase()) => {}
                Column::Account => {
                    customer.account = self.account.as_ref().map(|(_, text)| text.clone());
                }
                Column::Address => customer.address = some(cell),
                Column::Class => customer.class = some(cell),
                Column::Note => customer.note = some(cell),
                Column::Field(name) | Column::Company(name) => {
                    match some(cell) {
                        Some(text) => customer.fields.insert(name.clone(), text),
                        None => customer.fields.remove(name),
                    };
                }
                Column::Id
                | Column::Name
                | Column::NamePart(_)
                | Column::CountryCode
                | Column::Contact(_)
                | Column::Others
                | Column::Unused => {}
            }
        }
        let mut addresses = addresses.into_iter().filter(|(_, lines)| !lines.is_empty());
        if let Some((_, lines)) = addresses.next() {
            customer.address = Some(lines.join("\n"));
        }
        for (of, lines) in addresses {
            customer.fields.insert(format!("{of} address"), lines.join(", "));
        }
        if let Some(name) = name_of(table, row) {
            customer.name = name;
        }
        if !self.extensions.is_empty() {
            customer.fields.insert(EXTENSION.to_owned(), self.extensions.join("; "));
        }
        for (channel, new) in self.contacts {
            let of_channel = |contact: &&Contact| contact.channel == channel;
            if by_number {
                customer.contacts.extend(new);
            } else if !customer.contacts.iter().filter(of_channel).eq(&new) {
                customer.contacts.retain(|contact| contact.channel != channel);
                customer.contacts.extend(new);
            }
        }
        let is_name = |column: &Column| matches!(column, Column::Name | Column::NamePart(_));
        let name = table.columns.iter().position(is_name).unwrap_or(0);
        validation::customer(customer).map_err(|error| place(row, name, &error))
    }
}

/// The name, as one or in parts, else that of the company; none where the row ends before it.
fn name_of(table: &Table, row: &Row) -> Option<String> {
    let cells =
        || table.columns.iter().zip(&row.cells).map(|(column, cell)| (column, cells::text(cell)));
    let part = |part| {
        let lookup = Column::NamePart(part);
        cells().find(|(column, _)| **column == lookup).map(|(_, text)| text)
    };
    let parts = [NamePart::Given, NamePart::Middle, NamePart::Family].map(part);
    let whole = cells().find(|(column, _)| **column == Column::Name).map(|(_, text)| text);
    let joined = || {
        let known = parts.iter().any(Option::is_some);
        known.then(|| joined_name(parts.each_ref().map(|part| part.as_deref().unwrap_or_default())))
    };
    let name = whole.or_else(joined);
    let company = || {
        let mut cells = cells()
            .filter(|(column, text)| matches!(column, Column::Company(_)) && !text.is_empty());
        cells.next().map(|(_, text)| text)
    };
    name.filter(|name| !name.is_empty()).or_else(company).or_else(|| {
        let has_column =
            table.columns.iter().take(row.cells.len()).any(|column| *column == Column::Name);
        has_column.then(String::new)
    })
}

fn some(text: String) -> Option<String> {
    (!text.is_empty()).then_some(text)
}
