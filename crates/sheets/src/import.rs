//! The path that every import takes: open the file, map its columns, hand each row to the feature, and keep the account.

use std::sync::Arc;

use tandem_protocol::error::ErrorBody;
use tandem_store::Failure;

use crate::csv::Rows;
use crate::options::{Mapping, SheetChoice};
use crate::questions::Questions;
use crate::report::{RowReport, SheetReport};
use crate::table::FIRST_ROWS;
use crate::workbook::{self, Cell, Sheet, SheetRow};
use crate::{
    COLUMNS_MAX, FileOptions, FileReport, Layout, Meaning, Row, Table, cells, errors, headings,
    text,
};

/// Skipped rows, and refused rows, that the report of a sheet names. The rest are counted.
const NAMED_ROWS_MAX: u32 = 100;

/// Refused rows that an error message names.
const PROBLEMS_MAX: usize = 20;

/// Characters of a reason, which may quote a cell.
const REASON_CHARACTERS_MAX: usize = 300;

/// What is wrong with a row.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Fault {
    /// From 0.
    pub column: Option<usize>,
    pub error: ErrorBody,
}

impl From<ErrorBody> for Fault {
    fn from(mut error: ErrorBody) -> Self {
        let params = error.reason.iter_mut().flat_map(|reason| reason.params.values_mut());
        for text in params.chain([&mut error.message]) {
            *text = format!("{text:.REASON_CHARACTERS_MAX$}");
        }
        Self { column: None, error }
    }
}

impl Fault {
    pub fn at(column: usize, error: impl Into<ErrorBody>) -> Self {
        Self { column: Some(column), ..Self::from(error.into()) }
    }

    /// The message with its place.
    pub fn describe(&self, table: &Table, line: usize) -> String {
        let column = self.column.map(|at| format!(", column {}", at + 1)).unwrap_or_default();
        format!("{}{column}: {}", table.place(line), self.error.message)
    }
}

/// What a feature makes of a row.
#[derive(Clone, Debug)]
pub enum Outcome {
    Accepted,
    Skipped(ErrorBody),
    Refused(Fault),
}

/// One file on its way in.
#[derive(Debug)]
pub struct Import<'a> {
    bytes: &'a [u8],
    options: FileOptions,
    report: FileReport,
    problems: Vec<String>,
}

/// The rows of one sheet. Those of a CSV file are parsed one by one, because there may be a million.
enum Source<'a> {
    Workbook(Sheet),
    Csv(Rows<'a>),
    Parsed(Vec<Row>),
}

/// Rows, each with the reason to skip it if its format gives one.
type Body<'a> = Box<dyn Iterator<Item = Result<(Row, Option<ErrorBody>), ErrorBody>> + 'a>;

impl<'a> Import<'a> {
    pub fn new(bytes: &'a [u8], options: FileOptions) -> Self {
        Self { bytes, options, report: FileReport::default(), problems: Vec::new() }
    }

    /// With the default options.
    pub fn of(bytes: &'a (impl AsRef<[u8]> + ?Sized)) -> Self {
        Self::new(bytes.as_ref(), FileOptions::default())
    }

    /// Calls `take` with each row of each visible sheet that has the layout, and with the result of the checks that all
    /// imports share. An error of `take` ends the import.
    pub fn read<L: Layout, E: From<ErrorBody>>(
        &mut self,
        layout: &L,
        mut take: impl FnMut(&Table, &Row, Result<(), Fault>) -> Result<Outcome, E>,
    ) -> Result<(), E> {
        self.report.meanings = [L::MEANINGS, &[Meaning::Nothing]].concat();
        let decoded = self.decode()?;
        let guessed = decoded.as_ref().filter(|text| text.is_guessed);
        let guess = guessed.map(|text| errors::sheet_encoding_guessed(text.encoding));
        self.report.encoding = decoded.as_ref().map(|text| text.encoding.to_owned());
        let mut sheets = match &decoded {
            Some(decoded) => vec![of_text(layout, &decoded.text)?],
            None => of_workbook(layout, self.bytes)?,
        };
        let mappings = self.map(layout, &mut sheets, guess)?;
        let mut count = 0;
        for (((table, source), mapping), report) in
            sheets.into_iter().zip(mappings).zip(&mut self.report.sheets)
        {
            if !report.is_read {
                continue;
            }
            let (is_typed, sampled) = (
                !matches!(source, Source::Parsed(_)),
                table.first_rows.last().map_or(0, |row| row.line),
            );
            let mut rows = source.rows::<L>(&table, &mapping).peekable();
            while let Some(next) = rows.next() {
                let (row, skip) = next?;
                if row.line > sampled {
                    report.sample(&row);
                }
                let mut checked = table.check(&row);
                let is_total = is_typed && row.is_total(rows.peek().is_none());
                let outcome = match skip {
                    Some(reason) => Outcome::Skipped(reason),
                    None if is_typed && row.line < table.line => {
                        Outcome::Skipped(errors::row_above_headings())
                    }
                    None if is_typed && !L::HAS_BLOCKS && row.cells == table.headings => {
                        Outcome::Skipped(errors::row_of_headings())
                    }
                    None if is_total
                        && !cells::looks_like_phone(table.cell(&row, Meaning::Phone)) =>
                    {
                        Outcome::Skipped(errors::row_is_total())
                    }
                    None if checked.is_ok() && !table.has_data(&row, L::PREFILLED) => {
                        Outcome::Skipped(errors::row_without_data())
                    }
                    None if count == L::ROWS_MAX => {
                        return Err(errors::sheet_too_long(L::ROWS_MAX).into());
                    }
                    None => {
                        // With a phone number it may also be a person, so somebody has to look.
                        if is_total {
                            checked = Err(errors::row_is_total().into());
                        }
                        count += 1;
                        take(&table, &row, checked)?
                    }
                };
                if let Outcome::Refused(fault) = &outcome
                    && self.problems.len() < PROBLEMS_MAX
                {
                    self.problems.push(fault.describe(&table, row.line));
                }
                enter(report, row.line, outcome);
            }
            report.check_columns(&table, &mapping, L::MEANINGS.contains(&Meaning::Phone));
            self.report.questions = table.questions.asked().clone();
        }
        Ok(())
    }

    /// The same for a file that is imported as a whole or not at all. An error of `take` refuses its row.
    pub fn read_all(
        &mut self,
        layout: &impl Layout,
        mut take: impl FnMut(&Table, &Row) -> Result<Outcome, Fault>,
    ) -> Result<(), ErrorBody> {
        self.read(layout, |table, row, checked| {
            Ok::<_, ErrorBody>(
                checked.and_then(|()| take(table, row)).unwrap_or_else(Outcome::Refused),
            )
        })?;
        self.require_valid()
    }

    /// Refuses the file if a row was refused.
    pub fn require_valid(&self) -> Result<(), ErrorBody> {
        if self.problems.is_empty() {
            Ok(())
        } else {
            Err(errors::sheet_rows_refused(self.problems.join("\n")))
        }
    }

    /// The first 20 refused rows.
    pub fn problems(&self) -> &[String] {
        &self.problems
    }

    /// The feature's result with the report. In a preview, an error becomes part of the report.
    pub fn finish<T: Default>(
        self,
        result: Result<T, ErrorBody>,
    ) -> Result<(T, FileReport), ErrorBody> {
        match result {
            Err(error) if self.options.preview => {
                Ok((T::default(), FileReport { error: Some(error), ..self.report }))
            }
            result => Ok((result?, self.report)),
        }
    }

    /// The same for a feature that has read its records, whose failure is the outer error.
    pub fn finish_query<T: Default>(
        self,
        result: Result<T, Failure>,
    ) -> rusqlite::Result<Result<(T, FileReport), ErrorBody>> {
        match result {
            Ok(value) => Ok(self.finish(Ok(value))),
            Err(Failure::Refused(error) | Failure::Noted(error)) => Ok(self.finish(Err(error))),
            Err(Failure::Store(error)) => Err(error),
        }
    }

    fn decode(&self) -> Result<Option<text::Decoded>, ErrorBody> {
        let start =
            String::from_utf8_lossy(&self.bytes[..self.bytes.len().min(1_024)]).to_lowercase();
        let start = start.trim_start_matches('\u{feff}').trim_start();
        if ["<html", "<!doctype html", "<table", "<meta", "<head", "<?xml"]
            .iter()
            .any(|tag| start.starts_with(tag))
        {
            return Err(errors::sheet_is_web_page());
        }
        (!workbook::is_one(self.bytes))
            .then(|| text::decode(self.bytes, self.options.encoding.as_deref()))
            .transpose()
    }

    /// Applies the user's choices, and decides which sheets are read.
    fn map<L: Layout>(
        &mut self,
        layout: &L,
        sheets: &mut [(Table, Source<'_>)],
        mut guess: Option<ErrorBody>,
    ) -> Result<Vec<Mapping>, ErrorBody> {
        let widths = Vec::from_iter(sheets.iter().map(|(table, _)| table.headings.len()));
        let mappings = self.options.mappings(&widths, &self.report.meanings)?;
        let (mut found, mut checked, text_file) = (Vec::new(), Ok(()), Sheet::default());
        let questions = Arc::new(Questions::with(self.options.answers.as_deref())?);
        // A replaced column may hold a reporter's name.
        let is_private = L::MEANINGS.contains(&Meaning::ReporterDetail);
        let other = if is_private { Meaning::ReporterDetail } else { headings::other(L::MEANINGS) };
        for ((table, source), mapping) in sheets.iter_mut().zip(&mappings) {
            table.apply(mapping, other);
            table.questions = Arc::clone(&questions);
            let sheet = if let Source::Workbook(sheet) = source { &*sheet } else { &text_file };
            let mut report =
                SheetReport::of(&sheet.name, table, |at| sheet.hidden_columns.contains(&at));
            let hidden_rows =
                sheet.rows.iter().filter(|row| row.is_hidden && row.line > table.line).count();
            let warning = if mapping.sheet == Some(SheetChoice::Skip) || table.headings.is_empty() {
                None
            } else if sheet.is_hidden && mapping.sheet.is_none() {
                Some(errors::sheet_hidden())
            } else if layout.is_complete(table) {
                report.is_read = true;
                checked = checked.and(table.check_headings(mapping));
                (hidden_rows > 0 && mapping.sheet.is_none())
                    .then(|| errors::sheet_hidden_rows(hidden_rows))
            } else {
                let headings = table.headings.iter().filter(|of| !of.is_empty()).take(12);
                let headings =
                    Vec::from_iter(headings.map(|of| format!("\"{of:.40}\""))).join(", ");
                found.push(if sheet.name.is_empty() {
                    headings
                } else {
                    format!("{headings} ({})", sheet.name)
                });
                (widths.len() > 1).then(|| errors::sheet_without_table(L::NEEDS))
            };
            report.warnings.extend(guess.take().into_iter().chain(warning));
            report.skipped = if report.is_read { 0 } else { sheet.rows.len() as u32 };
            self.report.sheets.push(report);
        }
        if self.report.sheets.iter().any(|sheet| sheet.is_read) {
            checked.map(|()| mappings)
        } else if found.is_empty() {
            Err(errors::sheet_nothing_to_read())
        } else {
            Err(errors::sheet_headings_missing(L::NEEDS, found[..found.len().min(5)].join("; ")))
        }
    }
}

fn enter(report: &mut SheetReport, line: usize, outcome: Outcome) {
    let is_refused = matches!(outcome, Outcome::Refused(_));
    let (count, fault) = match outcome {
        Outcome::Accepted => (&mut report.accepted, None),
        Outcome::Skipped(reason) => (&mut report.skipped, Some(reason.into())),
        Outcome::Refused(fault) => (&mut report.refused, Some(fault)),
    };
    *count += 1;
    if let Some(Fault { column, error }) = fault.filter(|_| *count <= NAMED_ROWS_MAX) {
        report.rows.push(RowReport {
            line,
            column: column.map(|at| at + 1),
            is_refused,
            reason: error,
        });
    }
}

/// Takes the separator that gives the best headings.
fn of_text<'a>(layout: &impl Layout, text: &'a str) -> Result<(Table, Source<'a>), ErrorBody> {
    if let Some(rows) = layout.parse(text)? {
        let mut rows = Vec::from_iter(rows.into_iter().map(Row::cleaned));
        let head = rows.remove(0);
        return Ok((
            Table::under(layout, &head, &rows[..rows.len().min(FIRST_ROWS)]),
            Source::Parsed(rows),
        ));
    }
    let mut readings = Rows::readings(text.trim_end_matches('\u{1a}'));
    let likeliest = readings.remove(0);
    likeliest
        .clone()
        .next()
        .filter(|first| *first == Err(errors::sheet_too_wide(1, COLUMNS_MAX)))
        .transpose()?;
    // Under a wrong separator each line is one cell, and `phone,mobile` would pass for a heading.
    readings.retain(|rows| rows.clone().take(FIRST_ROWS).flatten().any(|row| row.cells.len() > 1));
    let tables = [likeliest].into_iter().chain(readings).rev().map(|rows| {
        let first = Vec::from_iter(rows.clone().take(FIRST_ROWS).flatten().map(Row::cleaned));
        (Table::find(layout, &first), rows)
    });
    let (table, rows) =
        tables.max_by_key(|(table, _)| table.score(layout)).expect("there is a likeliest one");
    if !layout.is_complete(&table) {
        rows.clone().take(FIRST_ROWS).try_for_each(|row| row.map(drop))?;
    }
    Ok((table, Source::Csv(rows)))
}

fn of_workbook<L: Layout>(
    layout: &L,
    bytes: &[u8],
) -> Result<Vec<(Table, Source<'static>)>, ErrorBody> {
    let sheets = workbook::read(bytes)?;
    let are_several = sheets.iter().filter(|sheet| !sheet.rows.is_empty()).count() > 1;
    let find = |sheet: Sheet| {
        let width =
            sheet.rows.iter().map(|row| row.cells.len()).max().unwrap_or(0).min(COLUMNS_MAX);
        let unknown = vec![Meaning::Nothing; width];
        let first =
            Vec::from_iter(sheet.rows.iter().take(FIRST_ROWS).map(|row| texts::<L>(row, &unknown)));
        let mut table = Table::find(layout, &first);
        let head = sheet.rows.iter().find(|row| row.line == table.line);
        for at in 0..table.meanings.len() {
            let is_spill = head.and_then(|row| row.cells.get(at)).is_some_and(|cell| cell.is_spill);
            if is_spill && [Meaning::Phone, Meaning::Day].contains(&table.meanings[at - 1]) {
                table.meanings[at] = table.meanings[at - 1];
                table.headings[at] = table.headings[at - 1].clone();
            } else if table.meanings[at] == Meaning::Field && sheet.hidden_columns.contains(&at) {
                table.meanings[at] = Meaning::Nothing;
            }
        }
        if are_several {
            table.sheet.clone_from(&sheet.name);
        }
        (table, Source::Workbook(sheet))
    };
    Ok(sheets.into_iter().map(find).collect())
}

/// A cell that is merged across columns counts for each day of a roster. Elsewhere it is a title or a wide cell.
fn texts<L: Layout>(row: &SheetRow, meanings: &[Meaning]) -> Row {
    let mut is_from_day = false;
    let text = |(at, cell): (usize, &Cell)| {
        let is_day = meanings.get(at) == Some(&Meaning::Day);
        is_from_day = is_day && (is_from_day || !cell.is_spill);
        if cell.is_spill && !is_from_day {
            return String::new();
        }
        let is_number = matches!(
            meanings.get(at),
            Some(Meaning::Points | Meaning::Article | Meaning::QuestionId)
        );
        cells::text(if L::AS_SHOWN && !is_number { cell.shown() } else { cell.data() })
    };
    let mut cells = Vec::from_iter(row.cells.iter().enumerate().map(text));
    cells.resize(cells.len().max(meanings.len()), String::new());
    Row { line: row.line, cells }
}

impl<'a> Source<'a> {
    /// All rows but the headings.
    fn rows<L: Layout>(self, table: &'a Table, mapping: &Mapping) -> Body<'a> {
        match self {
            Self::Parsed(rows) => Box::new(rows.into_iter().map(|row| Ok((row, None)))),
            Self::Csv(rows) => {
                let rows = rows.filter(|row| !row.as_ref().is_ok_and(|row| row.line == table.line));
                Box::new(rows.map(|row| Ok((row?.cleaned(), None))))
            }
            Self::Workbook(sheet) => {
                let skips_hidden = mapping.sheet == Some(SheetChoice::Visible);
                let is_used =
                    |at: usize| table.meanings.get(at).is_some_and(|of| !of.is_repeatable());
                let tall = sheet
                    .merged
                    .iter()
                    .filter(|of| of.lines.contains(&table.line) && is_used(*of.columns.start()));
                let head = table.line..=tall.map(|of| *of.lines.end()).min().unwrap_or(table.line);
                let texts: fn(&SheetRow, &[Meaning]) -> Row = texts::<L>;
                Box::new(sheet.rows.into_iter().filter(|row| row.line != table.line).map(
                    move |row| {
                        if row.cells.len() > COLUMNS_MAX {
                            return Err(errors::sheet_too_wide(
                                table.line_name(row.line),
                                COLUMNS_MAX,
                            ));
                        }
                        let skip = head.contains(&row.line).then(errors::row_of_headings);
                        Ok((
                            texts(&row, &table.meanings),
                            skip.or((skips_hidden && row.is_hidden).then(errors::row_hidden)),
                        ))
                    },
                ))
            }
        }
    }
}
