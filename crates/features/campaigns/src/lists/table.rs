//! Finds the table in a CSV file or workbook, and reads its rows as leads.
//!
//! A table has a heading for telephone numbers in its first rows. Two kinds have no headings: VICIdial's standard load
//! format, and a bare column of numbers, which is how VICIdial exports its do-not-call lists.

use std::borrow::Cow;

use tandem_center::numbering::{Numbering, digits};
use tandem_customers::command::Channel;
use tandem_customers::headings::NamePart;
use tandem_customers::{VICIDIAL_COLUMNS, cells, joined_name};
use tandem_protocol::error::ErrorBody;
use tandem_store::sheets::digits::{counted, is_digits};
use tandem_store::sheets::sheet::{self, Row, Rows, SheetError};
use tandem_store::sheets::workbook;

use super::columns::{self, Content, ListColumn};
use super::errors;
use super::plan::LeadBody;

/// The headings are among so many rows. Titles may stand above them.
const FIRST_ROWS: usize = 10;

/// Characters of a bare number that show that it is no running number.
const BARE_DIGITS_MIN: usize = 7;

/// Cells of a row in VICIdial's standard format. The last columns are optional.
const VICIDIAL_CELLS_MIN: usize = 5;

/// The headings of a file, and what they mean.
#[derive(Debug)]
pub(super) struct Table {
    pub(super) headings: Vec<String>,
    contents: Vec<Content>,
    /// Rows above the first lead.
    skipped: usize,
}

type Body<'a> = Box<dyn Iterator<Item = Result<Row, ErrorBody>> + 'a>;

/// Calls `work` with the table of a file and its rows.
pub(super) fn read<T>(
    file: &[u8],
    encoding: Option<&str>,
    work: impl FnOnce(&Table, Body<'_>) -> T,
) -> Result<T, ErrorBody> {
    if workbook::is_one(file) {
        let rows = workbook::rows(file, |rows| !matches!(Table::find(rows), Ok(None)));
        let no_sheet = |sheets: Vec<String>| errors::list_without_numbers(shown(&sheets));
        let rows = rows.map_err(errors::list_unreadable)?.map_err(no_sheet)?;
        let table = Table::find(&rows)?.expect("the sheet was chosen for its table");
        return Ok(work(&table, Box::new(rows.into_iter().skip(table.skipped).map(Ok))));
    }
    let text = sheet::decode(file, encoding).map_err(errors::list_unreadable)?;
    let mut problem = None;
    for rows in Rows::readings(&text) {
        let first: Result<Vec<Row>, SheetError> = rows.clone().take(FIRST_ROWS).collect();
        let found = first.map_err(errors::list_unreadable).and_then(|first| {
            let top = first.first().ok_or_else(errors::list_empty)?;
            Table::find(&first)?.ok_or_else(|| errors::list_without_numbers(shown(&top.cells)))
        });
        match found {
            Ok(table) => {
                let rows = rows.skip(table.skipped).map(|row| row.map_err(errors::list_unreadable));
                return Ok(work(&table, Box::new(rows)));
            }
            // The first reading has the likeliest separator.
            Err(error) => problem = problem.or(Some(error)),
        }
    }
    Err(problem.unwrap_or_else(errors::list_empty))
}

/// The beginning of a row, for an error message.
fn shown(cells: &[String]) -> String {
    let short = |cell: &String| format!("{:?}", cell.chars().take(40).collect::<String>());
    cells.iter().take(8).map(short).collect::<Vec<_>>().join(", ")
}

impl Table {
    fn find(rows: &[Row]) -> Result<Option<Self>, ErrorBody> {
        let Some(first) = rows.first() else { return Ok(None) };
        let has_number = |at: usize| {
            let number = first.cells.get(at).and_then(|cell| digits(&counted(&cells::text(cell))));
            number.is_some_and(|number| number.len() >= BARE_DIGITS_MIN)
        };
        let is_code =
            |cell: &String| cell.len() <= 4 && cell.bytes().all(|byte| byte.is_ascii_digit());
        let is_vicidial = (VICIDIAL_CELLS_MIN..=VICIDIAL_COLUMNS.len())
            .contains(&first.cells.len())
            && is_code(&first.cells[3])
            && has_number(4);
        if is_vicidial {
            return Self::with_headings(VICIDIAL_COLUMNS.map(str::to_owned).into(), 0).map(Some);
        }
        if first.cells.len() == 1 && has_number(0) {
            return Self::with_headings(vec!["phone".to_owned()], 0).map(Some);
        }
        let is_phone = |cell: &String| {
            columns::read(std::slice::from_ref(cell)).is_ok_and(|of| of == [Content::Phone])
        };
        let mut rows = rows.iter().take(FIRST_ROWS).enumerate();
        let Some((at, row)) = rows.find(|(_, row)| row.cells.iter().any(is_phone)) else {
            return Ok(None);
        };
        Self::with_headings(row.cells.iter().map(|cell| cells::text(cell)).collect(), at + 1)
            .map(Some)
    }

    fn with_headings(headings: Vec<String>, skipped: usize) -> Result<Self, ErrorBody> {
        Ok(Self { contents: columns::read(&headings)?, headings, skipped })
    }

    pub(super) fn columns(&self) -> Vec<ListColumn> {
        let columns = self.headings.iter().zip(&self.contents);
        columns.map(|(heading, content)| content.describe(heading)).collect()
    }

    /// Whether its `status` column has VICIdial's statuses.
    pub(super) fn is_vicidial(&self) -> bool {
        let has =
            |name: &str| self.headings.iter().any(|heading| heading.eq_ignore_ascii_case(name));
        has("phone_number") && ["lead_id", "list_id", "phone_code"].into_iter().any(has)
    }

    /// The lead of a row, not yet checked. `country_code` is for rows that have none.
    pub(super) fn lead(
        &self,
        row: &Row,
        numbering: &Numbering,
        country_code: &str,
    ) -> Result<LeadBody, ErrorBody> {
        if row.cells.iter().skip(self.contents.len()).any(|cell| !cell.trim().is_empty()) {
            return Err(errors::lead_too_many_cells(row.cells.len(), self.contents.len()));
        }
        let (mut lead, mut parts) = (LeadBody::default(), <[String; 3]>::default());
        let (mut phones, mut code) = (Vec::new(), country_code.to_owned());
        for (content, cell) in self.contents.iter().zip(&row.cells) {
            let text = cells::text(cell);
            match content {
                _ if text.is_empty() => {}
                Content::Phone => phones.push(text),
                Content::CountryCode => {
                    code = counted(text.trim_start_matches(['+', '0'])).into_owned();
                    if !is_digits(&code) {
                        return Err(errors::list_country_code_invalid(text));
                    }
                }
                Content::Name => lead.name = text,
                Content::NamePart(NamePart::Given) => parts[0] = text,
                Content::NamePart(NamePart::Middle) => parts[1] = text,
                Content::NamePart(NamePart::Family) => parts[2] = text,
                Content::Zone => lead.time_zone = Some(text),
                Content::Consent => lead.consent = Some(text),
                Content::Reference => lead.reference = Some(text),
                Content::Field(name) => drop(lead.fields.insert(name.clone(), text)),
                Content::Nothing => {}
            }
        }
        if lead.name.is_empty() {
            lead.name = joined_name(parts.each_ref().map(String::as_str));
        }
        // Scripts greet by one of them.
        for (field, part) in [("first_name", &parts[0]), ("last_name", &parts[2])] {
            if !part.is_empty() {
                lead.fields.insert(field.to_owned(), part.clone());
            }
        }
        for cell in phones {
            match cells::contacts(Channel::Phone, &cell, (&of_country(numbering, &code), &code)) {
                Ok((numbers, extensions)) => {
                    lead.phones.extend(numbers.into_iter().map(|number| number.address));
                    if let Some(extension) = extensions.into_iter().next() {
                        lead.fields.entry("extension".to_owned()).or_insert(extension);
                    }
                }
                // The check of the lead reports it.
                Err(_) => lead.phones.push(cell),
            }
        }
        Ok(lead)
    }
}

/// How numbers are written in the country of a list. The centre's own rules would read `020…` as a number of its own country.
fn of_country<'a>(numbering: &'a Numbering, code: &str) -> Cow<'a, Numbering> {
    if code.is_empty() || code == numbering.country {
        return Cow::Borrowed(numbering);
    }
    // Italian numbers keep their 0, so such a number is refused rather than changed.
    let (national, international) = match code {
        "1" => ("", "011"),
        "39" => ("", "00"),
        _ => ("0", "00"),
    };
    Cow::Owned(Numbering {
        country: code.to_owned(),
        national: national.to_owned(),
        international: international.to_owned(),
        digits: 0,
    })
}

/// The numbers in a cell. One that cannot be read stays as it is, and the check of the lead reports it.
#[must_use]
pub fn phones_of(cell: &str, numbering: &Numbering, country_code: &str) -> Vec<String> {
    match cells::contacts(
        Channel::Phone,
        cell,
        (&of_country(numbering, country_code), country_code),
    ) {
        Ok((numbers, _)) => numbers.into_iter().map(|number| number.address).collect(),
        Err(_) => vec![cell.to_owned()],
    }
}
