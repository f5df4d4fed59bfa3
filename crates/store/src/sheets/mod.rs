//! Writes tables as CSV and XLSX. `tandem_sheets` reads them.

pub mod escape;
pub mod workbook;

use crate::sheets::escape::{harmless, quoted};

/// A CSV file with lines that end in CRLF, in whose cells no spreadsheet finds a formula.
pub fn csv(rows: impl Iterator<Item = Vec<String>>) -> String {
    // The byte order mark tells spreadsheets that the file is UTF-8, which they do not guess.
    let mut file = String::from("\u{feff}");
    for row in rows {
        for (column, cell) in row.iter().enumerate() {
            if column > 0 {
                file.push(',');
            }
            quoted(&mut file, &harmless(cell));
        }
        file.push_str("\r\n");
    }
    file
}
