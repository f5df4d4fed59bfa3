//! Customers: their rows in the records, and the files that they come from and go to.
//!
//! [`rows`] writes edits of the log and finds customers by id, account, number or [`words`].
//! [`numbering`] is how numbers are written here, and [`validation`] says what a customer may be made of.
//! [`tandem_sheets`] reads spreadsheets, `vcard` the cards of telephones, and [`layout`] names their columns.
//! [`import`] makes edits of its rows, [`export`] files of customers.
//! `matching` decides which customer a row is, and `aliases` remembers merged duplicates.
//! [`import_job`] writes an import in short steps, through the side tables of `pending`.
//! `changes` is the feed that other systems follow, and `patch` applies their partial updates.
//! [`holds`] keeps the data of customers on legal hold. `restore` repeats later erasures and holds in a restored centre.
//! What an edit is stands in [`command`]; who may make it is the API's.

mod aliases;
pub mod bus;
pub mod cells;
mod changes;
pub mod command;
pub mod copy;
mod customer_data;
mod erasure;
mod erasure_job;
mod errors;
pub mod export;
mod feature;
mod fields;
pub mod holds;
pub mod http;
pub mod import;
pub mod import_job;
pub mod json;
pub mod layout;
pub mod links;
mod matching;
mod merge;
pub mod numbering;
mod overview;
mod patch;
mod pending;
pub mod permissions;
mod restore;
mod row;
pub mod rows;
mod search;
pub mod settings;
pub mod shared;
pub mod step;
mod subject;
pub mod timeline;
pub mod validation;
mod vcard;
pub mod words;

pub use self::vcard::joined_name;

#[cfg(test)]
mod import_tests;
#[cfg(test)]
mod sample_files;
#[cfg(test)]
mod sync_tests;
#[cfg(test)]
mod tests;
