//! Reads shifts from a spreadsheet: one shift in each row, or a roster with one column for each date.
//!
//! A cell that cannot be read refuses the whole file, with its line.

use std::collections::BTreeMap;

use jiff::civil::Date;
use jiff::tz::TimeZone;
use tandem_http::staff::StaffMember;
use tandem_protocol::error::ErrorBody;
use tandem_sheets::cells::{counted, is_digits};
use tandem_sheets::{Fault, FileReport, Import, Layout, Meaning, Outcome, Row, Table};
use tandem_store::words::squeezed;

use super::hours::{is_off, names_leave, numbers, times};
use super::{ROWS_MAX, errors};
use crate::errors::shift_note_too_long;
use crate::shift::{NOTE_CHARACTERS_MAX, Shift};

struct ShiftLayout;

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
    const NEEDS: &str = "name (姓名), date (日期), start (开始), end (结束) / name (姓名), 2027-01-04, 2027-01-05, …";

    fn is_complete(&self, table: &Table) -> bool {
        let has = |meaning| table.has(meaning);
        let has_times = has(Meaning::Start) && has(Meaning::End) || has(Meaning::Hours);
        (has(Meaning::Login) || has(Meaning::Employee))
            && (has(Meaning::Date) && has_times || has(Meaning::Day))
    }

    fn refine(&self, table: &mut Table) {
        let is_roster = !table.has(Meaning::Date)
            && (table.has(Meaning::Login)
                || table.has(Meaning::Employee)
                || table.headings.iter().filter_map(|of| date(of)).count() > 1);
        for (heading, meaning) in table.headings.iter().zip(&mut table.meanings) {
            // A wrong date counts too, so that it is refused and not passed over.
            if is_roster && numbers(heading).len() > 1 {
                *meaning = Meaning::Day;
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

pub(super) fn read(
    mut file: Import<'_>,
    people: &[StaffMember],
    zone: &TimeZone,
) -> Result<(Vec<Shift>, FileReport), ErrorBody> {
    // By person and beginning, each with its line.
    let mut shifts = BTreeMap::<(&str, i64), (Shift, String)>::new();
    let read = file.read_all(&ShiftLayout, |table, row| {
        let [login, name, note] =
            [Meaning::Login, Meaning::Employee, Meaning::Note].map(|of| table.cell(row, of));
        let who = if login.is_empty() { name } else { login };
        // A roster often has the days of the week below its dates.
        if who.is_empty() && row.cells.iter().all(|text| numbers(text).is_empty()) {
            return Ok(Outcome::Skipped(errors::shift_line_weekdays()));
        }
        let (person, before) = (find(people, &counted(who))?, shifts.len());
        if note.chars().count() > NOTE_CHARACTERS_MAX {
            return Err(shift_note_too_long(NOTE_CHARACTERS_MAX).into());
        }
        for (day, text) in days(table, row)?.iter().filter(|(_, text)| !is_off(text)) {
            for part in text
                .split([',', '，', ';', '；', '、', '/', '\n'])
                .filter(|part| !part.trim().is_empty())
            {
                if names_leave(part) {
                    return Err(errors::shift_line_leave(format_args!("{text:.40}")).into());
                }
                let (from, to) = times(*day, part, zone)
                    .ok_or_else(|| errors::shift_line_time(format_args!("{text:.40}")))?;
                let earlier = shifts.range((person, 0)..(person, to)).next_back();
                if let Some((_, (_, line))) = earlier.filter(|(_, (shift, _))| shift.to > from) {
                    return Err(errors::shift_line_overlaps(line).into());
                }
                if shifts.len() == ROWS_MAX {
                    return Err(errors::staff_file_too_long(ROWS_MAX).into());
                }
                let shift = Shift { person: person.to_owned(), from, to, note: note.to_owned() };
                shifts.insert((person, from), (shift, table.line_name(row.line)));
            }
        }
        Ok(if shifts.len() > before {
            Outcome::Accepted
        } else {
            Outcome::Skipped(errors::shift_line_off())
        })
    });
    file.finish(read.map(|()| shifts.into_values().map(|(shift, _)| shift).collect()))
}

/// The days of a row, each with its hours as they are written.
fn days(table: &Table, row: &Row) -> Result<Vec<(Date, String)>, Fault> {
    let day =
        |text: &str| date(text).ok_or_else(|| errors::shift_line_date(format_args!("{text:.40}")));
    let mut days = Vec::new();
    for (at, _, cell) in table.cells(row).filter(|of| of.1 == Meaning::Day) {
        days.push((day(&table.headings[at])?, cell.to_owned()));
    }
    // A day may have two columns, and a cell that is merged across both.
    days.dedup();
    if table.has(Meaning::Date) {
        let [date, start, end, hours] =
            [Meaning::Date, Meaning::Start, Meaning::End, Meaning::Hours]
                .map(|of| table.cell(row, of));
        let has_ends = table.has(Meaning::Start) && table.has(Meaning::End);
        days.push((day(date)?, if has_ends { format!("{start}-{end}") } else { hours.to_owned() }));
    }
    Ok(days)
}

/// `people` are sorted by login name.
fn find<'a>(people: &'a [StaffMember], text: &str) -> Result<&'a str, ErrorBody> {
    if let Ok(at) = people.binary_search_by(|person| person.id.as_str().cmp(text)) {
        return Ok(&people[at].id);
    }
    // A spreadsheet turns the login 007 into 7.
    let is_padded = |id: &str| is_digits(text) && id.trim_start_matches('0') == text;
    let mut found = people.iter().filter(|of| {
        of.name.eq_ignore_ascii_case(text) || of.id.eq_ignore_ascii_case(text) || is_padded(&of.id)
    });
    match (found.next(), found.next()) {
        (Some(person), None) => Ok(&person.id),
        (Some(_), Some(_)) => Err(errors::shift_line_ambiguous(format_args!("{text:.40}"))),
        (None, _) => Err(errors::shift_line_person(format_args!("{text:.40}"))),
    }
}

/// Only with the year first: 04/01/2027 is two different days.
fn date(text: &str) -> Option<Date> {
    let [year, month, day] = &numbers(text.trim_end_matches("00:00:00"))[..] else { return None };
    let year = year.parse().ok().filter(|year| (2_000..2_999).contains(year))?;
    Date::new(year, month.parse().ok()?, day.parse().ok()?).ok()
}
