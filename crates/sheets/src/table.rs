//! Finds the headings in the first rows of a sheet, and decides what each column means.

use std::collections::BTreeSet;
use std::sync::Arc;

use tandem_protocol::error::ErrorBody;
use tandem_store::words::squeezed;

use crate::cells::{self, is_among};
use crate::options::Mapping;
use crate::questions::Questions;
use crate::workbook::column_name;
use crate::{COLUMNS_MAX, Fault, Meaning, errors, headings};

/// The headings are among so many rows, and so many show what a column holds.
const TITLES_MAX: usize = 20;
pub(crate) const FIRST_ROWS: usize = 50;

/// Any of the first rows is tried as the headings, so the rest of a long cell is ignored.
const HEADING_CHARACTERS_MAX: usize = 1_000;

/// The table that a feature imports.
pub trait Layout {
    /// What its columns can mean. With `Field`, unknown columns become fields.
    const MEANINGS: &[Meaning];
    /// Rows of one file. A longer one is refused.
    const ROWS_MAX: usize;
    /// Columns that a form has filled in below its last entry.
    const PREFILLED: &[Meaning] = &[];
    /// Whether cells are taken as they are displayed, with units and rounding.
    const AS_SHOWN: bool = false;
    /// Whether tables may stand below each other, so that it needs the rows that repeat the headings.
    const HAS_BLOCKS: bool = false;
    /// The headings that it needs, in both languages, for an error message.
    const NEEDS: &str;

    /// Whether a table has the columns that are needed.
    fn is_complete(&self, table: &Table) -> bool;

    /// Corrects the meanings that the vocabulary has found.
    fn refine(&self, _table: &mut Table) {}

    /// The headings of a format that has none, by its first row.
    fn implied_headings(&self, _first: &Row) -> Option<Vec<String>> {
        None
    }

    /// The headings and rows of a text that is not CSV.
    fn parse(&self, _text: &str) -> Result<Option<Vec<Row>>, ErrorBody> {
        Ok(None)
    }
}

/// One row of a table, which may be several lines of a text file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Row {
    /// Where it begins, from 1.
    pub line: usize,
    pub cells: Vec<String>,
}

/// The columns of one sheet.
#[derive(Clone, Debug, Default)]
pub struct Table {
    /// The sheet's name; empty if it is the only one.
    pub sheet: String,
    /// The line of the headings; 0 if they are implied.
    pub line: usize,
    /// The rows above the headings.
    pub titles: Vec<Row>,
    pub headings: Vec<String>,
    pub meanings: Vec<Meaning>,
    /// The first rows below the headings.
    pub first_rows: Vec<Row>,
    /// Shared by all sheets of the file.
    pub questions: Arc<Questions>,
}

impl Table {
    /// The table under the row that looks most like headings. It may be incomplete.
    pub(crate) fn find<L: Layout>(layout: &L, rows: &[Row]) -> Self {
        if let Some(cells) = rows.first().and_then(|first| layout.implied_headings(first)) {
            return Self::under(layout, &Row { line: 0, cells }, rows);
        }
        let mut best = Self::default();
        for (at, row) in rows.iter().enumerate().take(TITLES_MAX) {
            let table = Self::under(layout, row, &rows[at + 1..]);
            if table.score(layout) > best.score(layout) {
                best = Self { titles: rows[..at].to_vec(), ..table };
            }
            // No later row can do better.
            if layout.is_complete(&best)
                && rows.iter().all(|row| row.cells.len() <= best.score(layout).1)
            {
                break;
            }
        }
        best
    }

    pub(crate) fn under<L: Layout>(layout: &L, head: &Row, rows: &[Row]) -> Self {
        let headings = Vec::from_iter(
            head.cells
                .iter()
                .take(COLUMNS_MAX)
                .map(|cell| format!("{cell:.HEADING_CHARACTERS_MAX$}")),
        );
        let meanings = headings::meanings(&headings, L::MEANINGS);
        let mut table = Self {
            sheet: String::new(),
            line: head.line,
            titles: Vec::new(),
            headings,
            meanings,
            first_rows: rows.to_vec(),
            questions: Arc::default(),
        };
        layout.refine(&mut table);
        table
    }

    /// Without any known heading, the first row with several cells is the best guess.
    pub(crate) fn score(&self, layout: &impl Layout) -> (bool, usize, usize) {
        let unknown = [Meaning::Field, Meaning::ReporterDetail, Meaning::Nothing];
        let known = self.meanings.iter().filter(|of| !unknown.contains(of)).count();
        (
            layout.is_complete(self),
            known,
            self.headings.iter().filter(|of| !of.is_empty()).take(2).count(),
        )
    }

    /// A chosen column replaces the one that was found for its meaning, which becomes `other`.
    pub(crate) fn apply(&mut self, mapping: &Mapping, other: Meaning) {
        for (at, meaning) in self.meanings.iter_mut().enumerate() {
            if let Some(chosen) = mapping.columns.get(&at) {
                *meaning = *chosen;
                if self.headings[at].is_empty() {
                    self.headings[at] = column_name(at);
                }
            } else if !meaning.is_repeatable() && mapping.columns.values().any(|of| of == meaning) {
                *meaning = other;
            }
        }
    }

    /// Refuses two columns of which only one could be kept.
    pub(crate) fn check_headings(&self, mapping: &Mapping) -> Result<(), ErrorBody> {
        let (mut names, mut meanings) = (BTreeSet::new(), BTreeSet::new());
        for (at, (heading, meaning)) in self.headings.iter().zip(&self.meanings).enumerate() {
            let is_single = !meaning.is_repeatable();
            let is_named = is_single && !mapping.columns.contains_key(&at)
                || [Meaning::Field, Meaning::Company, Meaning::ReporterDetail].contains(meaning);
            if is_named && !names.insert(heading.to_lowercase())
                || is_single && !meanings.insert(meaning)
            {
                return Err(errors::sheet_heading_twice(
                    self.place(self.line),
                    format_args!("{heading:.40}"),
                ));
            }
        }
        Ok(())
    }

    /// Refuses a row with surplus or damaged cells.
    pub(crate) fn check(&self, row: &Row) -> Result<(), Fault> {
        if row.cells.iter().skip(self.headings.len()).any(|cell| !cell.is_empty()) {
            return Err(errors::row_too_many_cells(row.cells.len(), self.headings.len()).into());
        }
        let is_export = self.has(Meaning::CustomerId) || self.has(Meaning::QuestionId);
        for (at, meaning, cell) in self.cells(row) {
            // A feature checks phone numbers one by one, and an exam may well ask about exponents.
            let is_exempt = [Meaning::Phone, Meaning::Fax, Meaning::Option, Meaning::Solution]
                .contains(&meaning);
            if !is_export {
                cells::check_intact(cell).map_err(|error| Fault::at(at, error))?;
            }
            if !is_exempt {
                cells::check_digits(cell).map_err(|error| Fault::at(at, error))?;
            }
        }
        Ok(())
    }

    pub(crate) fn has_data(&self, row: &Row, prefilled: &[Meaning]) -> bool {
        self.cells(row).any(|(at, meaning, cell)| {
            !(cell.is_empty()
                || prefilled.contains(&meaning)
                || meaning == Meaning::Field && headings::is_serial(&self.headings[at]))
        })
    }

    pub fn column(&self, meaning: Meaning) -> Option<usize> {
        self.meanings.iter().position(|of| *of == meaning)
    }

    pub fn has(&self, meaning: Meaning) -> bool {
        self.meanings.contains(&meaning)
    }

    /// The row's cell with this meaning; empty if there is none.
    pub fn cell<'a>(&self, row: &'a Row, meaning: Meaning) -> &'a str {
        self.column(meaning).and_then(|at| row.cells.get(at)).map_or("", String::as_str)
    }

    /// The cells that are imported, each with its column and meaning. A row of a text file may end early.
    pub fn cells<'a>(&'a self, row: &'a Row) -> impl Iterator<Item = (usize, Meaning, &'a str)> {
        let all = self.meanings.iter().zip(&row.cells).enumerate();
        all.map(|(at, (meaning, cell))| (at, *meaning, cell.as_str()))
            .filter(|of| of.1 != Meaning::Nothing)
    }

    /// The filled cells of a column in the first rows.
    pub fn samples(&self, column: usize) -> impl Iterator<Item = &str> {
        let all = self.first_rows.iter().filter_map(move |row| row.cells.get(column));
        all.map(String::as_str).filter(|cell| !cells::is_placeholder(cell))
    }

    /// Whether most cells of a column look like phone numbers.
    pub fn has_phones(&self, column: usize) -> bool {
        2 * self.samples(column).filter(|cell| cells::looks_like_phone(cell)).count()
            > self.samples(column).count()
    }

    /// Whether a column numbers the rows from 1.
    pub fn counts_rows(&self, column: usize) -> bool {
        self.samples(column).next().is_some_and(|first| cells::whole_number(first) == Some(1))
    }

    /// A line, with its sheet if there are several.
    pub fn place(&self, line: usize) -> String {
        format!("line {}", self.line_name(line))
    }

    /// The same without a word, for messages in any language.
    pub fn line_name(&self, line: usize) -> String {
        if self.sheet.is_empty() { line.to_string() } else { format!("{line} ({})", self.sheet) }
    }
}

impl Row {
    pub(crate) fn cleaned(mut self) -> Self {
        self.cells.iter_mut().for_each(|cell| *cell = cells::text(cell));
        self
    }

    /// Whether it sums up other rows. `Sum` is also a name, so that counts only in the last row.
    pub(crate) fn is_total(&self, is_last: bool) -> bool {
        let mut filled = self.cells.iter().filter(|cell| !cell.is_empty());
        let is_label = |cell: &String| {
            ["合计", "总计", "小计"].contains(&cell.trim_end_matches([':', '：']))
                || is_last && is_among(&squeezed(cell), "total sum summe gesamt")
        };
        filled.next().is_some_and(is_label)
            && filled.all(|cell| cell.replace(',', "").parse::<f64>().is_ok())
    }
}
