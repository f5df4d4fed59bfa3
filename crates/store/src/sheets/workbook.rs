//! Workbooks (XLSX) as rows of text: the sheet of one that has the table, and one of rows.
//!
//! A workbook is compressed, and only says how large it is. So it is unpacked into nothing first, and
//! counted; and its cells are read one by one, since a sheet of two cells may claim a billion between
//! them.

use std::io::{self, Cursor, Read as _};
use std::path::Path;

use calamine::{DataRef, ExcelDateTime, Reader as _, Xlsx};
use rust_xlsxwriter::{Format, Workbook, XlsxError};

use super::sheet::{COLUMNS_MAX, Row, SheetError};

/// What the file of another program begins with, behind the name of its first part.
const OPEN_DOCUMENT: &[u8] = b"application/vnd.oasis.opendocument";

/// Sheets in which the table is looked for.
const SHEETS_MAX: usize = 20;

/// Bytes of everything in a workbook. 32 MiB of usual ones have about 200.
const UNPACKED_BYTES_MAX: u64 = 512 << 20;

/// Bytes of all cells in memory: one text may stand in many cells, and is one in the file.
const CELLS_BYTES_MAX: usize = 256 << 20;

/// Whether a file is one, by its first bytes.
#[must_use]
pub fn is_one(bytes: &[u8]) -> bool {
    bytes.starts_with(b"PK\x03\x04")
}

/// The rows that have something in them, of the first sheet that `is_it`; else the names of all sheets.
///
/// # Errors
/// It is no workbook, is too large or has an error in a cell.
pub fn rows(
    bytes: &[u8],
    is_it: impl Fn(&[Row]) -> bool,
) -> Result<Result<Vec<Row>, Vec<String>>, SheetError> {
    if bytes.windows(OPEN_DOCUMENT.len()).take(256).any(|part| part == OPEN_DOCUMENT) {
        return Err(SheetError::Other("this is a sheet of LibreOffice: save it as XLSX"));
    }
    check_size(bytes, UNPACKED_BYTES_MAX)?;
    let mut workbook = Xlsx::new(Cursor::new(bytes)).map_err(unreadable)?;
    let names = workbook.sheet_names();
    for name in names.iter().take(SHEETS_MAX) {
        let rows = rows_of(&mut workbook, name)?;
        if is_it(&rows) {
            return Ok(Ok(rows));
        }
    }
    Ok(Err(names))
}

fn unreadable(error: calamine::XlsxError) -> SheetError {
    SheetError::Workbook(error.to_string())
}

fn rows_of(workbook: &mut Xlsx<Cursor<&[u8]>>, name: &str) -> Result<Vec<Row>, SheetError> {
    let mut cells = workbook.worksheet_cells_reader(name).map_err(unreadable)?;
    let (mut rows, mut room): (Vec<Row>, _) = (Vec::new(), CELLS_BYTES_MAX);
    while let Some(cell) = cells.next_cell().map_err(unreadable)? {
        let (line, column) = cell.get_position();
        let (line, column) = (line as usize + 1, column as usize + 1);
        let text =
            text(cell.get_value()).map_err(|error| SheetError::Cell { line, column, error })?;
        if text.is_empty() {
            continue;
        }
        if column > COLUMNS_MAX {
            return Err(SheetError::TooWide { line });
        }
        if rows.last().is_none_or(|row| row.line != line) {
            rows.push(Row { line, cells: Vec::new() });
        }
        let row = &mut rows.last_mut().expect("there is one now").cells;
        room = take(room, column.saturating_sub(row.len()), text.len())?;
        row.resize(row.len().max(column), String::new());
        row[column - 1] = text;
    }
    Ok(rows)
}

fn take(room: usize, cells: usize, text: usize) -> Result<usize, SheetError> {
    room.checked_sub(cells * size_of::<String>() + text).ok_or(SheetError::TooLarge)
}

fn check_size(bytes: &[u8], mut room: u64) -> Result<(), SheetError> {
    let broken = |error: &dyn std::fmt::Display| SheetError::Workbook(error.to_string());
    let mut archive = zip::ZipArchive::new(Cursor::new(bytes)).map_err(|error| broken(&error))?;
    for number in 0..archive.len() {
        let file = archive.by_index(number).map_err(|error| broken(&error))?;
        let unpacked = io::copy(&mut file.take(room + 1), &mut io::sink());
        let unpacked = unpacked.map_err(|error| broken(&error))?;
        room = room.checked_sub(unpacked).ok_or(SheetError::TooLarge)?;
    }
    Ok(())
}

/// A cell as people see it, but numbers with all their digits and days as in ISO 8601.
fn text(cell: &DataRef<'_>) -> Result<String, String> {
    Ok(match cell {
        DataRef::Empty => String::new(),
        DataRef::String(text) | DataRef::DateTimeIso(text) | DataRef::DurationIso(text) => {
            text.clone()
        }
        DataRef::SharedString(text) => (*text).to_owned(),
        DataRef::Int(number) => number.to_string(),
        DataRef::Float(number) => number.to_string(),
        DataRef::Bool(is) => is.to_string(),
        DataRef::DateTime(at) => time(at),
        DataRef::Error(error) => return Err(error.to_string()),
    })
}

fn time(at: &ExcelDateTime) -> String {
    let (year, month, day, hour, minute, second, _) = at.to_ymd_hms_milli();
    let date = format!("{year:04}-{month:02}-{day:02}");
    let time = format!("{hour:02}:{minute:02}:{second:02}");
    match (at.as_f64() < 1.0, (hour, minute, second) == (0, 0, 0)) {
        (true, _) => time,
        (false, true) => date,
        (false, false) => format!("{date} {time}"),
    }
}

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

#[cfg(test)]
mod tests {
    use super::*;

    fn first(bytes: &[u8]) -> Result<Vec<Row>, SheetError> {
        rows(bytes, |_| true).map(|found| found.expect("it is looked for no further"))
    }

    fn book(rows: &[&[&str]]) -> Vec<u8> {
        of("Customers", rows.iter().map(|row| row.to_vec()), &[], Path::new(".")).unwrap()
    }

    #[test]
    fn rows_go_in_and_out_with_their_lines_and_blank_cells() {
        let bytes =
            book(&[&["name", "phone", "note"], &[], &["王小明", "0301", ""], &["", "", "x"]]);
        assert!(is_one(&bytes));
        let rows: Vec<_> =
            first(&bytes).unwrap().into_iter().map(|row| (row.line, row.cells)).collect();
        let cells = |of: [&str; 3]| of.map(str::to_owned).to_vec();
        let head = (1, cells(["name", "phone", "note"]));
        assert_eq!(
            rows,
            [head, (3, vec!["王小明".to_owned(), "0301".to_owned()]), (4, cells(["", "", "x"]))]
        );
    }

    #[test]
    fn numbers_keep_their_digits_and_days_are_days() {
        let mut workbook = Workbook::new();
        let sheet = workbook.add_worksheet();
        let day = Format::new().set_num_format("yyyy-mm-dd");
        sheet.write_number(0, 0, 4_930_123_456_789.0).unwrap();
        sheet.write_number_with_format(0, 1, 45_778.0, &day).unwrap();
        sheet.write_boolean(0, 2, true).unwrap();
        let rows = first(&workbook.save_to_buffer().unwrap()).unwrap();
        assert_eq!(rows[0].cells, ["4930123456789", "2025-05-01", "true"]);
    }

    #[test]
    fn what_is_no_workbook_or_claims_too_much_is_refused() {
        let mut bytes = book(&[&["name"]]);
        bytes.truncate(bytes.len() / 2);
        assert!(matches!(first(&bytes), Err(SheetError::Workbook(_))));
        let mut workbook = Workbook::new();
        workbook.add_worksheet().write_string(0, 16_383, "far out").unwrap();
        let wide = first(&workbook.save_to_buffer().unwrap());
        assert_eq!(wide, Err(SheetError::TooWide { line: 1 }));
        let mut archive = zip::ZipWriter::new(Cursor::new(Vec::new()));
        let packed = zip::write::SimpleFileOptions::default();
        archive.start_file("xl/workbook.xml", packed).unwrap();
        io::copy(&mut io::repeat(b' ').take(1 << 20), &mut archive).unwrap();
        let small = archive.finish().unwrap().into_inner();
        assert!(small.len() < 10_000);
        assert_eq!(check_size(&small, (1 << 20) - 1), Err(SheetError::TooLarge));
        assert_eq!(check_size(&small, 1 << 20), Ok(()));
    }
}
