//! Writes rows of text as a workbook (XLSX).

use std::path::Path;

use rust_xlsxwriter::{Format, Workbook, XlsxError};

/// A workbook of one sheet in which every cell is a text, so that no number loses its zeros, but
/// for the columns of `times`, written as `2026-12-24 08:00`. The first row is its heading. Rows
/// go to a file without a name in `folder` as they come.
///
/// # Errors
/// That file cannot be written.
pub fn of(
    name: &str,
    rows: impl Iterator<Item = Vec<impl AsRef<str>>>,
    times: &[u16],
    folder: &Path,
) -> Result<Vec<u8>, XlsxError> {
    with_numbers(name, rows, (times, &[]), folder)
}

/// The same, with some columns as numbers that a spreadsheet can add up.
///
/// # Errors
/// The file for the rows cannot be written.
pub fn with_numbers(
    name: &str,
    rows: impl Iterator<Item = Vec<impl AsRef<str>>>,
    (times, numbers): (&[u16], &[u16]),
    folder: &Path,
) -> Result<Vec<u8>, XlsxError> {
    let mut workbook = Workbook::new();
    workbook.set_tempdir(folder)?;
    let sheet = workbook.add_worksheet_with_constant_memory()?;
    sheet.set_name(name)?;
    sheet.set_freeze_panes(1, 0)?;
    let (bold, words) = (Format::new().set_bold(), Format::new().set_num_format("@"));
    let clock = Format::new().set_num_format("yyyy-mm-dd hh:mm");
    times.iter().try_for_each(|column| sheet.set_column_width(*column, 17).map(drop))?;
    for (line, row) in (0..).zip(rows) {
        let format = if line == 0 { &bold } else { &words };
        for (column, cell) in (0..).zip(row) {
            if line > 0
                && times.contains(&column)
                && let Ok(time) = rust_xlsxwriter::ExcelDateTime::parse_from_str(cell.as_ref())
            {
                sheet.write_datetime_with_format(line, column, time, &clock)?;
            } else if numbers.contains(&column)
                && let Ok(number) = cell.as_ref().parse::<f64>()
            {
                sheet.write_number(line, column, number)?;
            } else if !cell.as_ref().is_empty() {
                sheet.write_string_with_format(line, column, cell.as_ref(), format)?;
            }
        }
    }
    workbook.save_to_buffer()
}
