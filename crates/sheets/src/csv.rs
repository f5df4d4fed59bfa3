//! CSV as people and spreadsheets write it: RFC 4180, with the separators and line ends that occur.
//! What could be read in two ways is refused, with its place.

use std::cmp::Reverse;

use tandem_protocol::error::ErrorBody;

use crate::{COLUMNS_MAX, Row, errors};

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

    fn row(&mut self) -> Result<Row, ErrorBody> {
        let mut row = Row { line: self.line, cells: Vec::new() };
        loop {
            if row.cells.len() >= COLUMNS_MAX {
                return Err(errors::sheet_too_wide(row.line, COLUMNS_MAX));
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

    fn cell(&mut self, column: usize) -> Result<String, ErrorBody> {
        let ends =
            |character: char| character == self.separator || character == '\r' || character == '\n';
        let Some(mut quoted) = self.rest.strip_prefix('"') else {
            let (cell, rest) = self.rest.split_at(self.rest.find(ends).unwrap_or(self.rest.len()));
            self.rest = rest;
            return Ok(cell.to_owned());
        };
        let (mut cell, line) = (String::new(), self.line);
        loop {
            let (text, rest) =
                quoted.split_once('"').ok_or_else(|| errors::sheet_quote_open(line, column))?;
            cell.push_str(text);
            let Some(more) = rest.strip_prefix('"') else {
                self.rest = rest.trim_start_matches(' ');
                break;
            };
            cell.push('"');
            quoted = more;
        }
        if !self.rest.is_empty() && !self.rest.starts_with(ends) {
            return Err(errors::sheet_text_after_quote(line, column));
        }
        self.line += cell.matches('\n').count();
        Ok(cell)
    }
}

impl Iterator for Rows<'_> {
    type Item = Result<Row, ErrorBody>;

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
        assert_eq!(error("a,b\n1,\"2\n3,4\n"), errors::sheet_quote_open(2, 2));
        assert_eq!(error("a,b\n\"1\"x,2\n"), errors::sheet_text_after_quote(2, 1));
    }
}
