//! XLS. calamine reads the values. Number formats and hidden rows and columns come from the records themselves
//! (MS-XLS §2.3), and so does the size: calamine holds every sheet as a full rectangle, so that is checked first.

use std::collections::BTreeMap;
use std::io::{Cursor, Read as _};

use calamine::{Data, Dimensions, Reader as _, SheetVisible, Xls};
use tandem_protocol::error::ErrorBody;

use super::{Builder, Merged, SHEETS_MAX, formats};
use crate::errors::{self, workbook_unreadable as unreadable};

const EOF: usize = 0x0a;
const FILE_PASS: usize = 0x2f;
const CONTINUE: usize = 0x3c;
const COL_INFO: usize = 0x7d;
const BOUND_SHEET: usize = 0x85;
const MUL_RK: usize = 0xbd;
const XF: usize = 0xe0;
const SST: usize = 0xfc;
const LABEL_SST: usize = 0xfd;
const ROW: usize = 0x208;
const FORMAT: usize = 0x41e;
const BIFF_8: usize = 0x600;

/// Formula, RString, LabelSst, Number, Label, BoolErr and RK. Each begins with a row, a column and a style.
const CELLS: [usize; 7] = [0x06, 0xd6, LABEL_SST, 0x203, 0x204, 0x205, 0x27e];

pub(super) fn read(bytes: &[u8], book: &mut Builder) -> Result<(), ErrorBody> {
    let stream = stream(bytes)?;
    let (mut sheets, mut format_ids, mut codes) = (Vec::new(), Vec::new(), BTreeMap::new());
    for (kind, data) in records(&stream) {
        match kind {
            FILE_PASS => return Err(errors::workbook_has_password()),
            BOUND_SHEET => sheets.push(stream.get(long(data, 0)..).unwrap_or_default()),
            XF => format_ids.push(short(data, 2)),
            FORMAT => drop(codes.insert(short(data, 0), code(data, short(&stream, 4)))),
            _ => {}
        }
    }
    check_size(&sheets, &string_lengths(&stream))?;
    let mut workbook = Xls::new(Cursor::new(bytes)).map_err(unreadable)?;
    let metadata = workbook.sheets_metadata().to_vec();
    for (sheet, content) in metadata.into_iter().zip(sheets) {
        let styles: BTreeMap<_, _> = records(content).flat_map(cells).collect();
        let range = workbook.worksheet_range(&sheet.name).map_err(unreadable)?;
        let (top, left) = range.start().unwrap_or_default();
        for (row, column, value) in range.used_cells() {
            let (row, column) = (top as usize + row, left as usize + column);
            let id =
                *styles.get(&(row, column)).and_then(|style| format_ids.get(*style)).unwrap_or(&0);
            let code = codes.get(&id).map_or("", String::as_str);
            book.put(row + 1, column, formats::cell(value, id as u32, code))?;
        }
        for (kind, data) in records(content) {
            match kind {
                ROW if short(data, 12) & 0x20 != 0 => book.hide_line(short(data, 0) + 1)?,
                COL_INFO if short(data, 8) & 1 != 0 => {
                    book.hide_columns(short(data, 0), short(data, 2))?;
                }
                _ => {}
            }
        }
        for Dimensions { start, end } in
            workbook.merge_cells_by_sheet_name(&sheet.name).map_err(unreadable)?
        {
            let lines = start.0 as usize + 1..=end.0 as usize + 1;
            book.merge(Merged { lines, columns: start.1 as usize..=end.1 as usize })?;
        }
        book.end_sheet(&sheet.name, sheet.visible != SheetVisible::Visible)?;
    }
    Ok(())
}

fn stream(bytes: &[u8]) -> Result<Vec<u8>, ErrorBody> {
    let mut stream = Vec::new();
    let read = cfb::CompoundFile::open(Cursor::new(bytes)).and_then(|mut file| {
        let name =
            if file.exists("Book") && !file.exists("Workbook") { "Book" } else { "Workbook" };
        file.open_stream(name)?.take(bytes.len() as u64).read_to_end(&mut stream)
    });
    let encrypted = Vec::from_iter("EncryptedPackage".encode_utf16().flat_map(u16::to_le_bytes));
    match read {
        Ok(_) => Ok(stream),
        Err(_) if bytes.windows(encrypted.len()).any(|part| part == encrypted) => {
            Err(errors::workbook_has_password())
        }
        Err(error) => Err(unreadable(error)),
    }
}

fn check_size(sheets: &[&[u8]], string_lengths: &[usize]) -> Result<(), ErrorBody> {
    if sheets.len() > SHEETS_MAX {
        return Err(errors::workbook_too_large());
    }
    let mut budget = Builder::default();
    for sheet in sheets {
        let (mut height, mut width) = (0, 0);
        for (kind, data) in records(sheet) {
            for ((row, column), _) in cells((kind, data)) {
                (height, width) = (height.max(row + 1), width.max(column + 1));
            }
            let shared = string_lengths.get(long(data, 6)).filter(|_| kind == LABEL_SST);
            budget.spend(4 + data.len() + 2 * shared.unwrap_or(&0))?;
        }
        budget.spend(height * width * size_of::<Data>())?;
    }
    Ok(())
}

/// The characters of each shared string (MS-XLS §2.5.293). One that continues in the next record repeats its flags there.
fn string_lengths(stream: &[u8]) -> Vec<usize> {
    let table = records(stream).skip_while(|(kind, _)| *kind != SST);
    let mut parts =
        table.take_while(|(kind, _)| [SST, CONTINUE].contains(kind)).map(|(_, data)| data);
    let (mut lengths, mut data, mut at) = (Vec::new(), &[][..], 8);
    loop {
        while at >= data.len() {
            let Some(next) = parts.next() else { return lengths };
            (at, data) = (at - data.len(), next);
        }
        let (mut left, flags) = (short(data, at), byte(data, at + 2));
        lengths.push(left);
        let (is_rich, is_phonetic, mut width) = (flags >> 3 & 1, flags >> 2 & 1, 1 + (flags & 1));
        let trailer =
            is_rich * 4 * short(data, at + 3) + is_phonetic * long(data, at + 3 + 2 * is_rich);
        at += 3 + 2 * is_rich + 4 * is_phonetic;
        while left * width > data.len().saturating_sub(at) {
            left -= data.len().saturating_sub(at) / width;
            let Some(next) = parts.next() else { return lengths };
            (at, data, width) = (1, next, 1 + (byte(next, 0) & 1));
        }
        at += left * width + trailer;
    }
}

/// The type and data of each record, up to the end of the substream.
fn records(mut rest: &[u8]) -> impl Iterator<Item = (usize, &[u8])> {
    std::iter::from_fn(move || {
        let (kind, data) = (short(rest, 0), rest.get(4..4 + short(rest, 2))?);
        rest = &rest[4 + data.len()..];
        (kind != EOF).then_some((kind, data))
    })
}

/// The position and style of each cell of a record.
fn cells((kind, data): (usize, &[u8])) -> impl Iterator<Item = ((usize, usize), usize)> {
    let count = if kind == MUL_RK {
        data.len().saturating_sub(6) / 6
    } else {
        CELLS.contains(&kind).into()
    };
    (0..count).map(move |at| ((short(data, 0), short(data, 2) + at), short(data, 4 + 6 * at)))
}

fn code(data: &[u8], version: usize) -> String {
    let text = data.get(if version == BIFF_8 { 5 } else { 3 }..).unwrap_or_default();
    let is_wide = version == BIFF_8 && byte(data, 4) & 1 == 1;
    let encoding = if is_wide { encoding_rs::UTF_16LE } else { encoding_rs::WINDOWS_1252 };
    encoding.decode(text).0.into_owned()
}

fn byte(data: &[u8], at: usize) -> usize {
    data.get(at).map_or(0, |byte| usize::from(*byte))
}

fn short(data: &[u8], at: usize) -> usize {
    byte(data, at) | byte(data, at + 1) << 8
}

fn long(data: &[u8], at: usize) -> usize {
    short(data, at) | short(data, at + 2) << 16
}
