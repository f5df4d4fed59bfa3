//! Where in a file the table is: which sheet, by which separator, under which titles; and what its
//! columns say.

use tandem_center::CustomerId;
use tandem_store::sheets::sheet::{self, Row, Rows, SheetError};
use tandem_store::sheets::workbook;

use super::headings::{self, Column};
use super::import::{ColumnUse, ImportError};
use super::vcard;

/// Rows among which the headings are: above them stand titles and notes.
const TITLES_MAX: usize = 10;

/// Rows that are looked at to tell what a column has.
const LOOKED_AT: usize = 50;

/// Headings of a mail program, which writes words where nobody wrote any.
const OF_MAIL_PROGRAMS: [&str; 5] =
    ["sensitivity", "vertraulichkeit", "敏感度", "phone 1 - value", "e-mail 1 - value"];

/// What such a row begins with.
const TOTALS: [&str; 7] = ["total", "sum", "summe", "gesamt", "合计", "总计", "小计"];

/// The columns of VICIdial's files for leads, which have no headings.
pub const LEADS: [&str; 26] = [
    "vendor_lead_code",
    "source_id",
    "list_id",
    "phone_code",
    "phone_number",
    "title",
    "first_name",
    "middle_initial",
    "last_name",
    "address1",
    "address2",
    "address3",
    "city",
    "state",
    "province",
    "postal_code",
    "country_code",
    "gender",
    "date_of_birth",
    "alt_phone",
    "email",
    "security_phrase",
    "comments",
    "rank",
    "owner",
    "entry_list_id",
];

/// The headings of a file.
#[derive(Clone, Debug)]
pub(super) struct Table {
    pub(super) headings: Vec<String>,
    pub(super) columns: Vec<Column>,
    /// Whether its words may be those of a program.
    pub(super) is_mail_program: bool,
    /// Whether it is an export of ours, whose texts mean what they say.
    pub(super) is_ours: bool,
    /// Spreadsheets do not write the empty cells at the end of a row.
    is_workbook: bool,
}

impl Table {
    pub(super) fn said(&self) -> Vec<ColumnUse> {
        let columns = self.headings.iter().zip(&self.columns);
        let columns = columns.filter(|(heading, _)| !heading.is_empty());
        columns
            .map(|(heading, column)| ColumnUse {
                heading: heading.clone(),
                becomes: column.becomes(),
            })
            .collect()
    }

    /// Whether a last row sums up the others.
    pub(super) fn is_total(&self, row: &Row) -> bool {
        let mut cells = row.cells.iter().map(|cell| cell.trim()).filter(|cell| !cell.is_empty());
        let first = cells.next().unwrap_or_default().to_lowercase();
        let is_sum = |cell: &str| cell.parse::<f64>().is_ok();
        TOTALS.contains(&first.as_str()) && cells.all(is_sum)
    }

    /// A row with all the cells that the table has.
    pub(super) fn fitted(&self, mut row: Row) -> Row {
        if self.is_workbook && row.cells.len() < self.columns.len() {
            row.cells.resize(self.columns.len(), String::new());
        }
        row
    }
}

/// The letters of a file; none if it is a workbook.
///
/// # Errors
/// They cannot be told, or it is no table.
pub(super) fn text(file: &[u8], encoding: Option<&str>) -> Result<Option<String>, SheetError> {
    if workbook::is_one(file) { Ok(None) } else { sheet::decode(file, encoding).map(Some) }
}

type Found<'a> = (Table, Box<dyn Iterator<Item = Result<Row, SheetError>> + 'a>);

/// The table of a file, and its rows below the headings.
///
/// # Errors
/// There is none.
pub(super) fn table<'a>(file: &[u8], text: Option<&'a str>) -> Result<Found<'a>, ImportError> {
    let Some(text) = text else {
        let rows = workbook::rows(file, |rows| Head::of(rows).is_some())?;
        let rows = rows.map_err(ImportError::NoSheet)?;
        let head = Head::of(&rows).expect("it was found by this");
        let table = Table { is_workbook: true, ..head.table()? };
        return Ok((table, Box::new(rows.into_iter().skip(head.skipped).map(Ok))));
    };
    if vcard::is_one(text) {
        let rows = vcard::rows(text);
        let head = Head::of(&rows).expect("cards have names");
        return Ok((head.table()?, Box::new(rows.into_iter().skip(head.skipped).map(Ok))));
    }
    let readings = Rows::readings(text);
    let mut error = None;
    for rows in &readings {
        let mut beginning = Vec::new();
        for row in rows.clone().take(LOOKED_AT) {
            match row {
                Ok(row) => beginning.push(row),
                Err(wrong @ SheetError::TooWide { .. }) => return Err(wrong.into()),
                Err(wrong) => {
                    error.get_or_insert(wrong);
                    break;
                }
            }
        }
        if let Some(head) = Head::of(&beginning) {
            return Ok((head.table()?, Box::new(rows.clone().skip(head.skipped))));
        }
    }
    if let Some(error) = error {
        return Err(error.into());
    }
    let first = readings.into_iter().next().and_then(|mut rows| rows.next()?.ok());
    let cells = first.map_or(Vec::new(), |row| row.cells);
    let shown: Vec<String> = cells.iter().take(5).map(|cell| format!("{cell:?}")).collect();
    let has =
        if shown.is_empty() { String::new() } else { format!("; it has {}", shown.join(", ")) };
    Err(ImportError::NoNames { has })
}

/// Where the headings are.
struct Head {
    headings: Row,
    columns: Result<Vec<Column>, String>,
    /// Rows up to the first customer.
    skipped: usize,
    is_ours: bool,
}

impl Head {
    /// The row that names most of what customers have, a name among it.
    fn of(rows: &[Row]) -> Option<Self> {
        let known = |columns: &[Column]| {
            let is_known = |column: &&Column| !matches!(column, Column::Field(_) | Column::Unused);
            columns.iter().filter(is_known).count()
        };
        let mut best: Option<(usize, Self)> = None;
        for (at, row) in rows.iter().enumerate().take(TITLES_MAX) {
            let is_ours = has_ids(row, &rows[at + 1..]);
            let columns = headings::columns(&row.cells, is_ours);
            let count = match &columns {
                Ok(columns) if headings::has_names(columns) => known(columns),
                Ok(_) => continue,
                // The first line of all that is filled, and says something twice.
                Err(_) if best.is_none() && row.cells.iter().any(|cell| words_of_name(cell)) => 1,
                Err(_) => continue,
            };
            if best.as_ref().is_none_or(|(most, _)| count > *most) {
                let (headings, skipped) = (row.clone(), at + 1);
                best = Some((count, Self { headings, columns, skipped, is_ours }));
            }
        }
        best.map(|(_, head)| head).or_else(|| Self::of_leads(rows.first()?))
    }

    fn of_leads(first: &Row) -> Option<Self> {
        let digits = |at: usize| {
            let cell = first.cells.get(at).map_or("", |cell| cell.trim());
            cell.bytes().all(|byte| byte.is_ascii_digit()).then_some(cell.len())
        };
        let is_lead = (20..=LEADS.len()).contains(&first.cells.len())
            && digits(3).is_some_and(|length| length <= 4)
            && digits(4).is_some_and(|length| length >= 6);
        let cells: Vec<String> = LEADS.iter().map(|heading| (*heading).to_owned()).collect();
        let columns = headings::columns(&cells, false);
        let headings = Row { line: 1, cells };
        is_lead.then_some(Self { headings, columns, skipped: 0, is_ours: false })
    }

    fn table(&self) -> Result<Table, ImportError> {
        let line = self.headings.line;
        let columns = self.columns.clone();
        let columns = columns.map_err(|heading| ImportError::Twice { line, heading })?;
        let headings: Vec<String> =
            self.headings.cells.iter().map(|heading| heading.trim().to_owned()).collect();
        let is_of_mail =
            |heading: &String| OF_MAIL_PROGRAMS.contains(&heading.to_lowercase().as_str());
        let is_ours = self.is_ours;
        let is_mail_program = !is_ours && headings.iter().any(is_of_mail);
        Ok(Table { headings, columns, is_mail_program, is_ours, is_workbook: false })
    }
}

fn words_of_name(cell: &str) -> bool {
    headings::columns(&[cell.to_owned()], false).is_ok_and(|columns| headings::has_names(&columns))
}

/// Whether the column `id` has ids of an export, and not running numbers.
fn has_ids(head: &Row, rows: &[Row]) -> bool {
    let at = head.cells.iter().position(|heading| heading.trim().eq_ignore_ascii_case("id"));
    let mut ids = rows.iter().filter_map(|row| row.cells.get(at?));
    ids.any(|id| CustomerId::parse(id.trim()).is_ok())
}
