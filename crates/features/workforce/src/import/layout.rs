//! The layouts of rosters: a row for each shift, or one or two columns for each day, perhaps in blocks below each other.

use jiff::civil::Date;
use tandem_protocol::error::ErrorBody;
use tandem_sheets::{Layout, Meaning, Row, Table, headings};
use tandem_store::words::squeezed;

use super::dates::{self, day_number, in_month, year_first};
use super::hours::numbers;
use super::{ROWS_MAX, errors};

pub(super) struct ShiftLayout;

impl Layout for ShiftLayout {
    const MEANINGS: &[Meaning] = &[
        Meaning::Login,
        Meaning::Employee,
        Meaning::Date,
        Meaning::Start,
        Meaning::End,
        Meaning::Hours,
        Meaning::Day,
        Meaning::Note,
    ];
    const ROWS_MAX: usize = ROWS_MAX;
    const HAS_BLOCKS: bool = true;
    const NEEDS: &str = "name (姓名), date (日期), start (开始), end (结束) / name (姓名), 2027-01-04, 2027-01-05, …";

    fn is_complete(&self, table: &Table) -> bool {
        let has = |meaning| table.has(meaning);
        let has_times = has(Meaning::Start) && has(Meaning::End) || has(Meaning::Hours);
        (has(Meaning::Login) || has(Meaning::Employee))
            && (has(Meaning::Date) && has_times || has(Meaning::Day))
    }

    fn refine(&self, table: &mut Table) {
        let count = |is: fn(&str) -> bool| table.headings.iter().filter(|text| is(text)).count();
        let dates = count(|text| year_first(text).is_some());
        let is_month = dates == 0 && count(|text| day_number(text).is_some()) > 1;
        let is_roster = !table.has(Meaning::Date)
            && (table.has(Meaning::Login) || table.has(Meaning::Employee) || dates > 1);
        for at in (0..table.headings.len()).filter(|_| is_roster) {
            let heading = &table.headings[at];
            // A wrong date counts too, so that it is refused and not passed over.
            if numbers(heading).len() > 1
                || is_month && day_number(heading).is_some()
                || is_end_column(table, at)
            {
                table.meanings[at] = Meaning::Day;
            }
        }
        // Beside names, an `ID` that begins with 1 only counts the rows.
        if let Some(at) = table.column(Meaning::Login)
            && table.has(Meaning::Employee)
            && squeezed(&table.headings[at]) == "id"
            && table.counts_rows(at)
        {
            table.meanings[at] = Meaning::Nothing;
        }
    }
}

/// Whether a column has the ends of the shifts that begin to its left, as a second row of headings says.
fn is_end_column(table: &Table, at: usize) -> bool {
    let says = |at: usize, word: &str, meaning: Meaning| {
        let cell = table.first_rows.first().and_then(|row| row.cells.get(at..=at));
        cell.is_some_and(|cell| {
            squeezed(&cell[0]) == word || headings::meanings(cell, &[meaning]) == [meaning]
        })
    };
    at > 0
        && table.meanings[at - 1] == Meaning::Day
        && table
            .headings
            .get(at)
            .is_some_and(|heading| heading.is_empty() || *heading == table.headings[at - 1])
        && says(at - 1, "in", Meaning::Start)
        && says(at, "out", Meaning::End)
}

/// A column of one day.
struct DayColumn {
    at: usize,
    has_end_column: bool,
    date: Result<Date, ErrorBody>,
}

/// The rows under one row of headings.
pub(super) struct Block {
    pub(super) sheet: String,
    columns: Vec<DayColumn>,
}

impl Block {
    pub(super) fn under(table: &Table, headings: &[String]) -> Self {
        let is_day = |at: &usize| table.meanings[*at] == Meaning::Day && !is_end_column(table, *at);
        let places = Vec::from_iter((0..table.meanings.len()).filter(is_day));
        let heading = |at: usize| headings.get(at).map_or("", String::as_str);
        // Days from the 26th to the 25th belong to two months.
        let is_one_month = places.iter().filter_map(|at| day_number(heading(*at))).is_sorted();
        let columns = places.into_iter().map(|at| {
            let date = match day_number(heading(at)) {
                Some(day) if is_one_month => in_month(table, day),
                Some(_) => Err(errors::shift_line_month()),
                None => dates::read(table, heading(at)),
            };
            DayColumn { at, has_end_column: is_end_column(table, at + 1), date }
        });
        Self { sheet: table.sheet.clone(), columns: columns.collect() }
    }

    /// The days of a row that are filled in, each with its text.
    pub(super) fn days(&self, table: &Table, row: &Row) -> Result<Vec<(Date, String)>, ErrorBody> {
        let cell = |at: usize| row.cells.get(at).map_or("", String::as_str);
        let mut days = Vec::new();
        for DayColumn { at, has_end_column, date } in &self.columns {
            let text = if *has_end_column {
                joined(cell(*at), cell(at + 1))
            } else {
                cell(*at).to_owned()
            };
            if !text.is_empty() {
                days.push((date.clone()?, text));
            }
        }
        // A day may have two columns, and a cell that is merged across both.
        days.dedup();
        if table.has(Meaning::Date) {
            let [date, start, end, hours] =
                [Meaning::Date, Meaning::Start, Meaning::End, Meaning::Hours]
                    .map(|meaning| table.cell(row, meaning));
            let has_ends =
                table.has(Meaning::Start) && table.has(Meaning::End) && [start, end] != [""; 2];
            // Beside a start and an end, a number in this column is the length of the shift.
            let is_length = table.has(Meaning::Start) && hours.parse::<f64>().is_ok();
            let text = if has_ends || is_length { joined(start, end) } else { hours.to_owned() };
            days.push((dates::read(table, date)?, text));
        }
        Ok(days)
    }
}

/// A word such as `PTO` stands in the first of the two cells, or in both.
fn joined(start: &str, end: &str) -> String {
    let is_word = numbers(start).is_empty() && (end.is_empty() || end == start);
    if is_word { start.to_owned() } else { format!("{start}-{end}") }
}
