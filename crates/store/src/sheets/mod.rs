//! Tables in the files that people bring and take: [`sheet`] reads CSV, [`workbook`] reads and writes XLSX.
//!
//! Knows nothing of what their columns mean.

pub mod digits;
pub mod escape;
pub mod sheet;
pub mod workbook;

use crate::sheets::escape::{harmless, quoted};
use crate::sheets::sheet::{Row, Rows, SheetError};

/// Rows among which the headings are looked for. Titles may stand above them.
const TITLES_MAX: usize = 20;

/// The rows of a CSV or XLSX file from its headings on; none if it has no headings. More than `rows_max` means too many.
///
/// # Errors
/// The file is no table.
pub fn table(
    file: &[u8],
    is_head: impl Fn(&Row) -> bool,
    rows_max: usize,
) -> Result<Vec<Row>, SheetError> {
    let mut rows = if workbook::is_one(file) {
        workbook::rows(file, |rows| rows.iter().take(TITLES_MAX).any(&is_head))?.unwrap_or_default()
    } else {
        let text = sheet::decode(file, None)?;
        let has_head =
            |rows: &Rows<'_>| rows.clone().take(TITLES_MAX).flatten().any(|row| is_head(&row));
        let rows = Rows::readings(&text).into_iter().find(has_head).into_iter().flatten();
        rows.take(TITLES_MAX + rows_max + 1).collect::<Result<_, _>>()?
    };
    rows.drain(..rows.iter().position(is_head).unwrap_or(rows.len()));
    Ok(rows)
}

/// A CSV file with lines that end in CRLF, in whose cells no spreadsheet finds a formula.
pub fn csv(rows: impl Iterator<Item = Vec<String>>) -> String {
    // The mark tells spreadsheets that it is UTF-8, which they do not guess.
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
