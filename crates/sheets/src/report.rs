//! The account that every import gives of its file: each sheet, each column and each row.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_protocol::error::ErrorBody;

use crate::cells::{looks_like_phone, may_be_phone};
use crate::options::Mapping;
use crate::workbook::column_name;
use crate::{Meaning, Row, Table, errors, headings};

/// Cells that a column shows, and their characters.
const SAMPLES: usize = 3;
const SAMPLE_CHARACTERS: usize = 60;

/// What became of a file.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "ImportReport")]
pub struct FileReport {
    /// The encoding of a text file.
    pub encoding: Option<String>,
    /// What a column can be mapped to in this import.
    pub meanings: Vec<Meaning>,
    /// All sheets, in order. A text file has one without a name.
    pub sheets: Vec<SheetReport>,
    /// What the import does not guess. A row is refused until its words are answered.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub questions: Vec<crate::questions::ImportQuestion>,
    /// In a preview: why the file would be refused.
    pub error: Option<ErrorBody>,
}

/// What became of a sheet.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SheetReport {
    /// Its name.
    pub name: String,
    /// Whether it is imported. If not, all its rows count as skipped.
    pub is_read: bool,
    /// Its columns.
    pub columns: Vec<ColumnReport>,
    /// Rows that are imported. Every row but the headings and empty ones is accepted, skipped or refused.
    pub accepted: u32,
    /// Rows that need no import, such as titles and duplicates.
    pub skipped: u32,
    /// Rows with errors.
    pub refused: u32,
    /// The first 100 skipped rows and the first 100 refused rows.
    pub rows: Vec<RowReport>,
    /// What somebody should check.
    pub warnings: Vec<ErrorBody>,
}

/// What became of a column.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ColumnReport {
    /// Its letters, as in a spreadsheet.
    pub column: String,
    /// Its heading.
    pub heading: String,
    /// What it is imported as.
    pub meaning: Meaning,
    /// Whether it is hidden.
    pub is_hidden: bool,
    /// The beginnings of its first three filled cells.
    pub samples: Vec<String>,
}

/// A row that is not imported.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RowReport {
    /// Its line, from 1.
    pub line: usize,
    /// The column with the error, from 1.
    pub column: Option<usize>,
    /// Whether it has an error. Otherwise it is skipped.
    pub is_refused: bool,
    /// Why.
    pub reason: ErrorBody,
}

impl SheetReport {
    pub(crate) fn of(name: &str, table: &Table, is_hidden: impl Fn(usize) -> bool) -> Self {
        let column = |(at, heading): (usize, &String)| ColumnReport {
            column: column_name(at),
            heading: heading.clone(),
            meaning: table.meanings[at],
            is_hidden: is_hidden(at),
            samples: Vec::new(),
        };
        let columns = table.headings.iter().enumerate().map(column).collect();
        let mut report = Self { name: name.to_owned(), columns, ..Self::default() };
        table.first_rows.iter().for_each(|row| report.sample(row));
        report
    }

    pub(crate) fn sample(&mut self, row: &Row) {
        for (column, cell) in self.columns.iter_mut().zip(&row.cells) {
            if column.samples.len() < SAMPLES && !cell.is_empty() {
                let cell = if column.meaning == Meaning::Password { "•••" } else { cell };
                column.samples.push(format!("{cell:.SAMPLE_CHARACTERS$}"));
            }
        }
    }

    /// Warns of the columns that the user has not mapped, and may want to.
    pub(crate) fn check_columns(&mut self, table: &Table, mapping: &Mapping, takes_phones: bool) {
        let mut unused = Vec::new();
        for (at, ColumnReport { column, heading, meaning, samples, .. }) in
            self.columns.iter().enumerate()
        {
            if mapping.columns.contains_key(&at) || samples.is_empty() {
                continue;
            }
            let name =
                if heading.is_empty() { column.clone() } else { format!("{column} ({heading})") };
            let is_free =
                [Meaning::Field, Meaning::ReporterDetail, Meaning::Nothing].contains(meaning);
            let is_key = [Meaning::Account, Meaning::Login, Meaning::QuestionId].contains(meaning);
            if takes_phones
                && is_free
                && (table.has_phones(at)
                    || may_have_phones(table, at)
                    || samples.iter().all(|of| looks_like_phone(of)))
            {
                self.warnings.push(errors::sheet_column_of_phones(name));
            } else if is_key && table.counts_rows(at) {
                self.warnings.push(errors::sheet_column_counts_rows(name));
            } else if *meaning == Meaning::Nothing
                && !headings::is_serial(heading)
                && heading != headings::PROBLEM
            {
                unused.push(name);
            }
        }
        self.warnings
            .extend((!unused.is_empty()).then(|| errors::sheet_columns_unused(unused.join(", "))));
    }
}

/// Short and foreign numbers look like ids. They count if the table has no other phone numbers, or the heading hints at them.
fn may_have_phones(table: &Table, column: usize) -> bool {
    let heading = table.headings[column].to_lowercase();
    let is_hinted = ["tel", "tél", "phon", "mob", "тел", "电话", "手机"]
        .iter()
        .any(|hint| heading.contains(hint));
    (is_hinted || !table.has(Meaning::Phone))
        && 2 * table.samples(column).filter(|cell| may_be_phone(cell)).count()
            > table.samples(column).count()
}
