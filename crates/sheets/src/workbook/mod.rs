//! Workbooks (XLSX, XLS, ODS) as sheets of cells. Computes no formula: a cell has the value that was saved with it.
//!
//! A small file can claim a billion cells, so everything that is unpacked, repeated or merged counts against a limit.

mod formats;
mod ods;
mod xls;
mod xlsx;
mod xml;

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

use tandem_protocol::error::ErrorBody;

use crate::errors;

/// A workbook with more sheets, or more bytes of cells in memory, is refused.
const SHEETS_MAX: usize = 256;
const CELL_BYTES_MAX: usize = 256 << 20;

/// The width of a sheet in Excel.
const SHEET_COLUMNS: usize = 16_384;

const ZIP: &[u8] = b"PK\x03\x04";
const OLE: &[u8] = b"\xd0\xcf\x11\xe0";

/// Stands for a formula that a program has saved without its result.
pub(crate) const NOT_CALCULATED: &str = "#NOT-CALCULATED";

/// One sheet.
#[derive(Clone, Debug, Default)]
pub struct Sheet {
    pub name: String,
    pub is_hidden: bool,
    /// The rows that have content, in order.
    pub rows: Vec<SheetRow>,
    /// From 0.
    pub hidden_columns: BTreeSet<usize>,
    /// The value of each range is already copied into its cells.
    pub merged: Vec<Merged>,
}

/// One row, up to its last filled cell.
#[derive(Clone, Debug)]
pub struct SheetRow {
    /// From 1.
    pub line: usize,
    pub is_hidden: bool,
    pub cells: Vec<Cell>,
}

/// A merged range. Lines count from 1, and columns from 0.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Merged {
    pub lines: RangeInclusive<usize>,
    pub columns: RangeInclusive<usize>,
}

/// One cell.
#[derive(Clone, Debug, Default)]
pub struct Cell {
    /// What is shown, followed by the value if that differs. This keeps a cell as small as a `String`.
    texts: Box<str>,
    value_at: u32,
    is_error: bool,
    is_copy: bool,
    /// Whether it is a copy from a column to its left.
    pub(crate) is_spill: bool,
}

impl Cell {
    fn new(shown: &str, value: &str) -> Self {
        if shown == value || shown.is_empty() {
            return Self { texts: value.into(), ..Self::default() };
        }
        Self {
            texts: [shown, value].concat().into(),
            value_at: shown.len() as u32,
            ..Self::default()
        }
    }

    fn error(text: &str) -> Self {
        Self { is_error: true, ..Self::new(text, text) }
    }

    /// The cell as it is displayed, such as `95%`. Dates that depend on the reader's country are in ISO 8601.
    pub fn shown(&self) -> &str {
        if self.value_at == 0 { &self.texts } else { &self.texts[..self.value_at as usize] }
    }

    /// The cell without its format, such as `0.95`. A number that has lost digits has an exponent.
    pub fn value(&self) -> &str {
        &self.texts[self.value_at as usize..]
    }

    /// The value, unless the format adds meaning: a percent sign, or a leading zero or plus.
    pub(crate) fn data(&self) -> &str {
        let (shown, value) = (self.shown(), self.value());
        let is_padded = shown.trim_start_matches('(').starts_with(['0', '+'])
            && value != "0"
            && crate::cells::is_digits(value);
        if is_padded || shown.contains('%') { shown } else { value }
    }

    pub fn is_error(&self) -> bool {
        self.is_error
    }

    /// Whether it was filled from the first cell of a merged range.
    pub fn is_copy(&self) -> bool {
        self.is_copy
    }
}

/// Whether a file begins like a workbook.
pub fn is_one(bytes: &[u8]) -> bool {
    bytes.starts_with(ZIP) || bytes.starts_with(OLE)
}

/// All sheets in order, including hidden and empty ones.
pub fn read(bytes: &[u8]) -> Result<Vec<Sheet>, ErrorBody> {
    let read = || {
        let mut book = Builder::default();
        if bytes.starts_with(OLE) {
            xls::read(bytes, &mut book)?;
        } else {
            let mut package = xml::Package::open(bytes)?;
            if package.has("content.xml") {
                ods::read(&mut package, &mut book)?;
            } else {
                xlsx::read(bytes, &mut package, &mut book)?;
            }
        }
        Ok(book.sheets)
    };
    // calamine indexes by lengths that the file declares.
    std::panic::catch_unwind(read)
        .unwrap_or_else(|_| Err(errors::workbook_unreadable("it is damaged")))
}

/// The letters of a column: 0 is `A`.
pub fn column_name(column: usize) -> String {
    let mut name = if column < 26 { String::new() } else { column_name(column / 26 - 1) };
    name.push(char::from(b'A' + (column % 26) as u8));
    name
}

/// The reverse of [`column_name`].
pub(crate) fn column_number(name: &str) -> Option<usize> {
    let add = |sum: usize, letter: char| {
        Some(sum * 26 + letter.to_digit(36)?.checked_sub(10)? as usize + 1)
    };
    (name.len() <= 3).then(|| name.chars().try_fold(0, add))??.checked_sub(1)
}

/// Collects sheets, one after the other.
#[derive(Default)]
struct Builder {
    sheets: Vec<Sheet>,
    sheet: Sheet,
    rows: BTreeMap<usize, Vec<Cell>>,
    hidden_lines: BTreeSet<usize>,
    bytes: usize,
}

impl Builder {
    fn spend(&mut self, bytes: usize) -> Result<(), ErrorBody> {
        self.bytes = self.bytes.saturating_add(bytes);
        if self.bytes > CELL_BYTES_MAX { Err(errors::workbook_too_large()) } else { Ok(()) }
    }

    fn put(&mut self, line: usize, column: usize, cell: Cell) -> Result<(), ErrorBody> {
        if cell.shown().trim().is_empty() {
            return Ok(());
        }
        if column >= SHEET_COLUMNS {
            return Err(errors::sheet_too_wide(line, SHEET_COLUMNS));
        }
        let row = self.rows.entry(line).or_default();
        let cells = 1 + column.saturating_sub(row.len()) + if row.is_empty() { 2 } else { 0 };
        let bytes = cells * size_of::<Cell>() + cell.texts.len();
        row.resize(row.len().max(column + 1), Cell::default());
        row[column] = cell;
        self.spend(bytes)
    }

    fn hide_line(&mut self, line: usize) -> Result<(), ErrorBody> {
        self.hidden_lines.insert(line);
        self.spend(2 * size_of::<usize>())
    }

    fn hide_columns(&mut self, first: usize, last: usize) -> Result<(), ErrorBody> {
        let columns = first..last.saturating_add(1).min(SHEET_COLUMNS);
        self.sheet.hidden_columns.extend(columns.clone());
        self.spend(columns.len() * 2 * size_of::<usize>())
    }

    fn merge(&mut self, range: Merged) -> Result<(), ErrorBody> {
        if !range.lines.is_empty() && !range.columns.is_empty() {
            self.sheet.merged.push(range);
        }
        self.spend(size_of::<Merged>())
    }

    fn end_sheet(&mut self, name: &str, is_hidden: bool) -> Result<(), ErrorBody> {
        let sheet = std::mem::take(&mut self.sheet);
        let width = self.rows.values().map(Vec::len).max().unwrap_or(0);
        for Merged { lines, columns } in &sheet.merged {
            let (top, left) = (*lines.start(), *columns.start());
            let first = self.rows.get(&top).and_then(|row| row.get(left));
            let Some(first) = first.filter(|cell| !cell.texts.is_empty()).cloned() else {
                continue;
            };
            for line in Vec::from_iter(self.rows.range(lines.clone()).map(|(line, _)| *line)) {
                for column in columns.clone().take_while(|column| *column < width) {
                    let (is_copy, is_spill) = ((line, column) != (top, left), column != left);
                    self.put(line, column, Cell { is_copy, is_spill, ..first.clone() })?;
                }
            }
        }
        let hidden = std::mem::take(&mut self.hidden_lines);
        let row = |(line, cells)| SheetRow { line, is_hidden: hidden.contains(&line), cells };
        let rows = std::mem::take(&mut self.rows).into_iter().map(row).collect();
        self.sheets.push(Sheet {
            name: name.chars().take(100).collect(),
            is_hidden,
            rows,
            ..sheet
        });
        if self.sheets.len() > SHEETS_MAX { Err(errors::workbook_too_large()) } else { Ok(()) }
    }
}
