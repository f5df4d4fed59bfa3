//! CSV as people and spreadsheets write it: RFC 4180, with the separators, line ends and encodings
//! that occur. What could be read in two ways is refused, with its place. [`super::workbook`] has the
//! same rows of other files.

use std::cmp::Reverse;

use encoding_rs::{Encoding, GB18030, UTF_8, WINDOWS_1252};

/// Columns of a table.
pub const COLUMNS_MAX: usize = 256;

/// Why a file is no table.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SheetError {
    /// Its letters cannot be told.
    #[error(
        "the file is neither UTF-8 nor clearly in another encoding: save it as UTF-8, or name its \
         encoding, such as `encoding=windows-1250`"
    )]
    Unclear,
    /// Not a name of an encoding.
    #[error("{0:?} is no encoding")]
    NoEncoding(String),
    /// Bytes that the encoding does not have.
    #[error("the file is not {0}")]
    Wrong(&'static str),
    /// A quote is opened and never closed.
    #[error("line {line}, column {column}: the quote that begins here does not end")]
    Open { line: usize, column: usize },
    /// Something stands between a closing quote and the separator.
    #[error(
        "line {line}, column {column}: text after a closing quote: write a quote inside a text \
         twice"
    )]
    Behind { line: usize, column: usize },
    /// Nobody has so many columns, but a damaged file may.
    #[error("line {line}: there are more than {COLUMNS_MAX} columns")]
    TooWide { line: usize },
    /// It is unpacked into more than is taken.
    #[error("the workbook is too large; save it in several, or as CSV")]
    TooLarge,
    /// Damaged.
    #[error("the workbook cannot be read: {0}")]
    Workbook(String),
    /// Of another program or of Excel before 2007, a web page, or encrypted.
    #[error("{0}")]
    Other(&'static str),
    /// What a spreadsheet shows for a formula that fails.
    #[error("line {line}, column {column}: the cell has the error {error}")]
    Cell { line: usize, column: usize, error: String },
}

/// The letters of a file: in the encoding that is named, or by its first bytes, or UTF-8, or what
/// Chinese spreadsheets write.
///
/// # Errors
/// It is in none of them.
pub fn decode(bytes: &[u8], named: Option<&str>) -> Result<String, SheetError> {
    let read = |encoding: &'static Encoding| {
        let (text, _, has_errors) = encoding.decode(bytes);
        if has_errors { Err(SheetError::Wrong(encoding.name())) } else { Ok(text.into_owned()) }
    };
    check_kind(bytes)?;
    if let Some(name) = named {
        let encoding = Encoding::for_label(name.as_bytes());
        return read(encoding.ok_or_else(|| SheetError::NoEncoding(name.to_owned()))?);
    }
    if Encoding::for_bom(bytes).is_some() || std::str::from_utf8(bytes).is_ok() {
        return read(UTF_8); // Which gives way to the mark at the beginning.
    }
    // Western letters would be read as rare Chinese ones without an error, where they stand in pairs.
    if is_chinese(bytes) {
        read(GB18030)
    } else if is_western(bytes) {
        read(WINDOWS_1252)
    } else {
        Err(SheetError::Unclear)
    }
}

/// Says of what is no table what it is.
fn check_kind(bytes: &[u8]) -> Result<(), SheetError> {
    if bytes.starts_with(b"\xd0\xcf\x11\xe0") {
        let name: Vec<u8> = "EncryptedPackage".encode_utf16().flat_map(u16::to_le_bytes).collect();
        return Err(SheetError::Other(if bytes.windows(name.len()).any(|part| part == name) {
            "the workbook has a password: save it without one"
        } else {
            "workbooks of this old kind are not read: save it as XLSX or CSV"
        }));
    }
    let start = String::from_utf8_lossy(&bytes[..bytes.len().min(1_024)]).to_lowercase();
    let start = start.trim_start_matches(['\u{feff}', ' ', '\r', '\n', '\t']);
    if ["<html", "<!doctype html", "<table", "<meta", "<head"]
        .iter()
        .any(|tag| start.starts_with(tag))
    {
        let page =
            "this is a web page, whatever its name says: open it in Excel and save it as XLSX";
        return Err(SheetError::Other(page));
    }
    if start.starts_with("<?xml") {
        return Err(SheetError::Other(
            "this is XML and no table: open it in Excel and save it as XLSX",
        ));
    }
    Ok(())
}

/// Whether it is GB18030 by what it says: most letters of a Chinese text are among the 3,755 that are
/// used most, or have four bytes, which western ones never look like.
fn is_chinese(bytes: &[u8]) -> bool {
    let (mut common, mut rare, mut rest) = (0, 0, bytes);
    while let [first, behind @ ..] = rest {
        rest = behind;
        if first.is_ascii() {
            continue;
        }
        let (characters, width) = match behind {
            [b'0'..=b'9', 0x81..=0xfe, b'0'..=b'9', ..] => (&mut common, 3),
            [0xa1..=0xfe, ..] if matches!(first, 0xa1..=0xa3 | 0xb0..=0xd7) => (&mut common, 1),
            [0x40..=0xfe, ..] => (&mut rare, 1),
            _ => return false,
        };
        *characters += 1;
        rest = &behind[width..];
    }
    common > rare
}

/// Whether it is windows-1252 by what it says: German, French, Italian or Spanish words have few letters
/// with marks, and none that other encodings have in their place.
fn is_western(bytes: &[u8]) -> bool {
    const CHARACTERS: &str = "äöüÄÖÜßéèêëàâçîïôùœÉÈÀÇñÑáíóúÁÍÓÚ€„“”‘’–´°§«»";
    let (text, _, _) = WINDOWS_1252.decode(bytes);
    let marked = text.chars().filter(|character| !character.is_ascii()).count();
    let plain = text.chars().filter(char::is_ascii_alphabetic).count();
    marked * 3 < plain
        && text.chars().all(|character| character.is_ascii() || CHARACTERS.contains(character))
}

/// One line of a table, which may be several of the file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Row {
    /// Where it begins, from 1.
    pub line: usize,
    /// Its cells.
    pub cells: Vec<String>,
}

/// The rows of a text, without blank ones.
#[derive(Clone, Debug)]
pub struct Rows<'a> {
    rest: &'a str,
    line: usize,
    separator: char,
    is_over: bool,
}

impl<'a> Rows<'a> {
    /// The ways in which it can be read: by each separator, the one first that the first line has most
    /// of. Programs that write for Excel name theirs in a line of its own.
    #[must_use]
    pub fn readings(text: &'a str) -> Vec<Self> {
        let first = text.lines().next().unwrap_or_default();
        let named = first.get(..4).filter(|start| start.eq_ignore_ascii_case("sep="));
        if let Some(separator) = named.and_then(|_| first[4..].chars().next()) {
            let rest = text[first.len()..].trim_start_matches('\r');
            let rest = rest.strip_prefix('\n').unwrap_or(rest);
            return vec![Self { rest, line: 2, separator, is_over: false }];
        }
        let mut separators = [',', ';', '\t', '|'];
        separators.sort_by_key(|separator| Reverse(first.matches(*separator).count()));
        let read = |separator| Self { rest: text, line: 1, separator, is_over: false };
        separators.map(read).into()
    }

    fn row(&mut self) -> Result<Row, SheetError> {
        let mut row = Row { line: self.line, cells: Vec::new() };
        loop {
            if row.cells.len() >= COLUMNS_MAX {
                return Err(SheetError::TooWide { line: row.line });
            }
            let cell = self.cell(row.cells.len() + 1)?;
            row.cells.push(cell);
            if let Some(rest) = self.rest.strip_prefix(self.separator) {
                self.rest = rest;
                continue;
            }
            let ended =
                ["\r\n", "\n", "\r"].into_iter().find_map(|end| self.rest.strip_prefix(end));
            self.rest = ended.unwrap_or_default();
            self.line += 1;
            return Ok(row);
        }
    }

    fn cell(&mut self, column: usize) -> Result<String, SheetError> {
        let ends =
            |character: char| character == self.separator || character == '\r' || character == '\n';
        let Some(mut quoted) = self.rest.strip_prefix('"') else {
            let (cell, rest) = self.rest.split_at(self.rest.find(ends).unwrap_or(self.rest.len()));
            self.rest = rest;
            return Ok(cell.to_owned());
        };
        let (mut cell, line) = (String::new(), self.line);
        loop {
            let (text, rest) = quoted.split_once('"').ok_or(SheetError::Open { line, column })?;
            cell.push_str(text);
            let Some(more) = rest.strip_prefix('"') else {
                self.rest = rest.trim_start_matches(' ');
                break;
            };
            cell.push('"');
            quoted = more;
        }
        if !self.rest.is_empty() && !self.rest.starts_with(ends) {
            return Err(SheetError::Behind { line, column });
        }
        self.line += cell.matches('\n').count();
        Ok(cell)
    }
}

impl Iterator for Rows<'_> {
    type Item = Result<Row, SheetError>;

    fn next(&mut self) -> Option<Self::Item> {
        while !self.is_over && !self.rest.is_empty() {
            match self.row() {
                Ok(row) if row.cells.iter().all(|cell| cell.trim().is_empty()) => {}
                result => {
                    self.is_over = result.is_err();
                    return Some(result);
                }
            }
        }
        None
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn first(text: &str) -> Rows<'_> {
        Rows::readings(text).remove(0)
    }

    fn rows(text: &str) -> Vec<(usize, Vec<String>)> {
        first(text).map(|row| row.map(|row| (row.line, row.cells)).unwrap()).collect()
    }

    fn cells(of: &[&str]) -> Vec<String> {
        of.iter().map(|cell| (*cell).to_owned()).collect()
    }

    #[test]
    fn lines_end_and_cells_are_parted_as_the_writer_likes() {
        for text in ["a,b\r\n1,2\r\n", "a;b\n1;2", "a\tb\r1\t2\r", "a,b\n\n,\n1,2\n"] {
            let rows: Vec<_> = rows(text).into_iter().map(|(_, cells)| cells).collect();
            assert_eq!(rows, [cells(&["a", "b"]), cells(&["1", "2"])], "{text:?}");
        }
    }

    #[test]
    fn a_quoted_cell_has_separators_quotes_and_lines_in_it() {
        let all = rows("n,a\r\n\"Smith, \"\"Jo\"\"\",\"1 Road\r\nTown\" \r\nx,5\" pipe\r\n");
        let second = cells(&["Smith, \"Jo\"", "1 Road\r\nTown"]);
        assert_eq!(all[1..], [(2, second), (4, cells(&["x", "5\" pipe"]))]);
    }

    #[test]
    fn a_quote_that_is_wrong_is_found_where_it_is() {
        let error = |text: &str| first(text).find_map(Result::err).unwrap();
        assert_eq!(error("a,b\n1,\"2\n3,4\n"), SheetError::Open { line: 2, column: 2 });
        assert_eq!(error("a,b\n\"1\"x,2\n"), SheetError::Behind { line: 2, column: 1 });
    }

    #[test]
    fn letters_are_read_as_they_were_written() {
        let text = "name\r\n王小明";
        let (gb, _, _) = GB18030.encode(text);
        assert_eq!(decode(&gb, None).as_deref(), Ok(text));
        assert_eq!(decode(text.as_bytes(), None).as_deref(), Ok(text));
        assert_eq!(decode(&[b"\xef\xbb\xbf", text.as_bytes()].concat(), None).as_deref(), Ok(text));
        let wide = text.encode_utf16().flat_map(u16::to_le_bytes);
        let wide: Vec<u8> = [0xff, 0xfe].into_iter().chain(wide).collect();
        assert_eq!(decode(&wide, None).as_deref(), Ok(text));
        let rare = "姓名,电话\r\n𠮷野㐂,1";
        assert_eq!(decode(&GB18030.encode(rare).0, None).as_deref(), Ok(rare));
        for words in
            ["name\r\nMüller", "Name;Ort\r\nPeter Süß;Bonn\r\nAnna Gößl;Köln\r\ncréée;Straße"]
        {
            let western = WINDOWS_1252.encode(words).0;
            assert_eq!(decode(&western, None).as_deref(), Ok(words));
            assert_eq!(decode(&western, Some("windows-1252")).as_deref(), Ok(words));
        }
        let western = b"name\r\nM\xfcller";
        for (name, words) in
            [("windows-1250", "name\r\nAntonín Dvořák"), ("windows-1251", "имя\r\nИван Петров")]
        {
            let encoding = Encoding::for_label(name.as_bytes()).unwrap();
            assert_eq!(decode(&encoding.encode(words).0, None), Err(SheetError::Unclear), "{name}");
        }
        assert_eq!(decode(western, Some("utf-8")), Err(SheetError::Wrong("UTF-8")));
        assert_eq!(decode(western, Some("x")), Err(SheetError::NoEncoding("x".to_owned())));
    }
}
