//! Customers: their rows in the records, and the files that they come from and go to.
//!
//! [`store`] writes edits of the log and finds customers by id, account, number or [`words`].
//! [`numbering`] is how numbers are written here, and [`edge`] says what a customer may be made of.
//! [`crate::tables`] reads CSV and XLSX, `vcard` the cards of telephones; `reading` finds the table in them,
//! and [`headings`] say what its columns are. [`import`] makes edits of its rows, [`export`] files of customers. What an edit is stands in [`entry`]; who may make it is the API's.

mod cells;
pub mod edge;
pub mod entry;
pub mod export;
pub mod headings;
pub mod import;
pub mod json;
mod reading;
mod row;
pub mod store;
mod vcard;
pub mod words;

#[cfg(test)]
mod brought;
#[cfg(test)]
mod tests;
