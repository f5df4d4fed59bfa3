//! Turns pages of rows into the pieces of a file, and keeps nothing of either.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::{fmt, io};

use tandem_protocol::error::ErrorBody;

use super::escape::{harmless, quoted};
use super::source::{Head, Row};
use super::workbook::Book;

/// Tells spreadsheets that a file is UTF-8, which they do not guess.
const BYTE_ORDER_MARK: &str = "\u{feff}";

/// A kind of file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Format {
    /// RFC 4180.
    Csv,
    /// An Excel workbook.
    Xlsx,
    /// An array with an object for each row, whose keys are the headings.
    Json,
}

/// Collects the output of a library that wants to own its writer, until it is taken. Clones share the bytes.
#[derive(Clone, Debug, Default)]
pub struct Pieces(Arc<Mutex<Vec<u8>>>);

impl Pieces {
    /// What was written since the last call.
    #[must_use]
    pub fn take(&self) -> Vec<u8> {
        std::mem::take(&mut *self.bytes())
    }

    fn bytes(&self) -> MutexGuard<'_, Vec<u8>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl io::Write for Pieces {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.bytes().extend_from_slice(bytes);
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

/// A file that is being written.
pub struct Writer(State);

enum State {
    Csv { unsent: String },
    Xlsx(Box<Book>),
    Json { headings: Row, unsent: Vec<u8>, has_rows: bool },
}

impl fmt::Debug for Writer {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("Writer")
    }
}

impl Writer {
    /// Begins a file.
    pub fn new(format: Format, head: Head) -> Result<Self, ErrorBody> {
        Ok(Self(match format {
            Format::Csv => {
                let mut unsent = String::from(if head.has_mark { BYTE_ORDER_MARK } else { "" });
                add_line(&mut unsent, &head.headings);
                State::Csv { unsent }
            }
            Format::Xlsx => State::Xlsx(Box::new(Book::new(head)?)),
            Format::Json => {
                State::Json { headings: head.headings, unsent: vec![b'['], has_rows: false }
            }
        }))
    }

    /// Adds rows, and returns the next bytes of the file.
    pub fn write(&mut self, rows: &[Row], is_last: bool) -> Result<Vec<u8>, ErrorBody> {
        match &mut self.0 {
            State::Csv { unsent } => {
                rows.iter().for_each(|row| add_line(unsent, row));
                Ok(std::mem::take(unsent).into_bytes())
            }
            State::Xlsx(book) => book.write(rows, is_last),
            State::Json { headings, unsent, has_rows } => {
                for row in rows {
                    unsent.extend(std::mem::replace(has_rows, true).then_some(b','));
                    let object = BTreeMap::from_iter(headings.iter().zip(row));
                    serde_json::to_writer(&mut *unsent, &object).expect("texts are JSON");
                }
                unsent.extend(is_last.then_some(b']'));
                Ok(std::mem::take(unsent))
            }
        }
    }
}

/// A short CSV file as a text.
pub fn csv(rows: impl Iterator<Item = Row>) -> String {
    let mut file = String::from(BYTE_ORDER_MARK);
    rows.for_each(|row| add_line(&mut file, &row));
    file
}

/// A line that ends in CRLF, in whose cells no spreadsheet finds a formula.
fn add_line(file: &mut String, row: &[String]) {
    for (column, cell) in row.iter().enumerate() {
        if column > 0 {
            file.push(',');
        }
        quoted(file, &harmless(cell));
    }
    file.push_str("\r\n");
}
