//! Writes every workbook (XLSX) that Tandem exports. Rows are compressed as they come, and a full sheet continues on the next one.

use rust_xlsxwriter::{ExcelDateTime, Format, Workbook, XlsxError};
use tandem_protocol::error::{ErrorBody, Unavailable};

use super::escape::harmless;
use super::export_cell_too_long;
use super::source::{Head, Kind, Row};
use super::writer::Pieces;

/// The rows of a sheet in Excel, with the headings.
const SHEET_ROWS_MAX: u32 = 1_048_576;

/// The XML of a sheet. From 4 GiB on it would need ZIP64, which not all spreadsheets read.
const SHEET_BYTES_MAX: u64 = 7 << 29;

/// The XML around a cell's text, at most.
const CELL_XML_BYTES: usize = 90;

/// Faster than the default, and the level that Excel uses.
const COMPRESSION_LEVEL: u8 = 3;

/// In characters: a date with its time.
const WIDTH: u8 = 19;

pub(super) struct Book {
    workbook: Workbook,
    pieces: Pieces,
    head: Head,
    /// For headings, texts, minutes, seconds and durations.
    formats: [Format; 5],
    sheets: usize,
    /// What the last sheet has, and what it may have: rows and bytes.
    used: (u32, u64),
    pub(super) room: (u32, u64),
}

impl Book {
    pub(super) fn new(head: Head) -> Result<Self, ErrorBody> {
        let (mut workbook, pieces) = (Workbook::new(), Pieces::default());
        workbook.set_zip_compression_level(COMPRESSION_LEVEL);
        workbook.save_to_writer_start(pieces.clone()).map_err(not_written)?;
        let [text, minute, second, duration] =
            ["@", "yyyy-mm-dd hh:mm", "yyyy-mm-dd hh:mm:ss", "[h]:mm:ss"]
                .map(|code| Format::new().set_num_format(code));
        let formats = [Format::new().set_bold(), text, minute, second, duration];
        let room = (SHEET_ROWS_MAX, SHEET_BYTES_MAX);
        let mut book = Self { workbook, pieces, head, formats, sheets: 0, used: (0, 0), room };
        book.add_sheet().map_err(not_written)?;
        Ok(book)
    }

    pub(super) fn write(&mut self, rows: &[Row], is_last: bool) -> Result<Vec<u8>, ErrorBody> {
        for row in rows {
            let bytes = row.iter().map(|text| xml_bytes(text) as u64).sum::<u64>();
            if self.used.0 == self.room.0 || self.used.1 + bytes > self.room.1 {
                self.add_sheet().map_err(not_written)?;
            }
            for (column, text) in (0..).zip(row).filter(|(_, text)| !text.is_empty()) {
                self.add_cell(column, text).map_err(|error| {
                    if matches!(error, XlsxError::MaxStringLengthExceeded) {
                        let heading = &self.head.headings[usize::from(column)];
                        export_cell_too_long(self.used.0 + 1, heading)
                    } else {
                        not_written(error)
                    }
                })?;
            }
            self.used = (self.used.0 + 1, self.used.1 + bytes);
        }
        if is_last {
            self.workbook.save_to_writer_finish().map_err(not_written)?;
        }
        Ok(self.pieces.take())
    }

    fn add_sheet(&mut self) -> Result<(), XlsxError> {
        (self.sheets, self.used) = (self.sheets + 1, (1, 0));
        let Head { title, headings, kinds, is_wide, .. } = &self.head;
        let sheet = self.workbook.add_worksheet_with_streaming()?;
        let name =
            if self.sheets == 1 { title.clone() } else { format!("{title} {}", self.sheets) };
        sheet.set_name(name)?.set_freeze_panes(1, 0)?;
        for (column, kind) in (0..).zip(kinds) {
            if *is_wide || matches!(kind, Kind::Minute | Kind::Second) {
                sheet.set_column_width(column, WIDTH)?;
            }
        }
        for (column, heading) in (0..).zip(headings) {
            sheet.write_with_format(0, column, harmless(heading), &self.formats[0])?;
        }
        Ok(())
    }

    fn add_cell(&mut self, column: u16, text: &str) -> Result<(), XlsxError> {
        let (line, sheet) = (self.used.0, self.workbook.worksheet_from_index(self.sheets - 1)?);
        let [_, words, minute, second, duration] = &self.formats;
        let time = || ExcelDateTime::parse_from_str(text).ok().map(|time| time.to_excel());
        let kind = self.head.kinds.get(usize::from(column)).copied().unwrap_or(Kind::Text);
        let (number, format) = match kind {
            Kind::Text | Kind::Escaped => (None, None),
            Kind::Number => (text.parse::<f64>().ok(), None),
            Kind::Minute => (time(), Some(minute)),
            Kind::Second => (time(), Some(second)),
            Kind::Duration => (time(), Some(duration)),
        };
        let is_digits = || text.chars().all(|c| c.is_ascii_digit() || "+-.,;%() ".contains(c));
        match (number, format) {
            (Some(number), Some(format)) => sheet.write_with_format(line, column, number, format),
            (Some(number), None) => sheet.write_number(line, column, number),
            (None, _) if kind != Kind::Escaped && is_digits() => {
                sheet.write_with_format(line, column, text, words)
            }
            // A workbook never computes a text, but people copy it or save it as CSV.
            (None, _) => sheet.write_with_format(line, column, harmless(text), words),
        }
        .map(drop)
    }
}

/// At most what a cell takes in a sheet. An escaped character has up to seven bytes.
fn xml_bytes(text: &str) -> usize {
    let escaped = text.bytes().filter(|byte| *byte < b' ' || b"&<>_;".contains(byte)).count();
    if text.is_empty() { 0 } else { CELL_XML_BYTES + text.len() + 6 * escaped }
}

fn not_written(error: XlsxError) -> ErrorBody {
    tracing::error!(%error, "a workbook cannot be written");
    Unavailable::Store.into()
}
