//! Reads shifts and leave from a spreadsheet. A cell that cannot be read refuses the whole file, with its line.

use std::collections::BTreeMap;

use jiff::civil::{Date, Time};
use jiff::tz::TimeZone;
use tandem_api::auth::staff::StaffMember;
use tandem_protocol::error::ErrorBody;
use tandem_sheets::cells::{counted, is_digits};
use tandem_sheets::{FileReport, Import, Meaning, Outcome, Row, Table};

use super::hours::{numbers, on_day, times};
use super::layout::{Block, ShiftLayout};
use super::words::{beside_hours, is_word, meaning, names_absence};
use super::{ROWS_MAX, errors};
use crate::DAY_MS;
use crate::absence::{Absence, AbsenceKind};
use crate::codes::{CODES_MAX, Codes, ShiftCodeKind, key};
use crate::shift::{Shift, check_note};

/// What is known before a file is read.
#[derive(Clone, Copy)]
pub(super) struct Context<'a> {
    /// Sorted by login name.
    pub(super) people: &'a [StaffMember],
    pub(super) zone: &'a TimeZone,
    pub(super) codes: &'a Codes,
}

/// What a file has, and the questions that it leaves.
#[derive(Debug)]
pub(super) struct Roster {
    pub(super) shifts: Vec<Shift>,
    pub(super) absences: Vec<Absence>,
    pub(super) unknown_words: Vec<String>,
    pub(super) file: FileReport,
}

pub(super) fn read(mut file: Import<'_>, context: Context<'_>) -> Result<Roster, ErrorBody> {
    let (block, shifts, absences, unknown) = Default::default();
    let mut reader = Reader { context, block, shifts, absences, unknown };
    let result = file.read_all(&ShiftLayout, |table, row| Ok(reader.row(table, row)?));
    let Reader { shifts, absences, unknown, .. } = reader;
    let ((shifts, absences), file) = file.finish(result.map(|()| (shifts, absences)))?;
    Ok(Roster {
        shifts: shifts.into_values().map(|(shift, _)| shift).collect(),
        absences: absences.into_values().collect(),
        unknown_words: unknown.into_values().collect(),
        file,
    })
}

struct Reader<'a> {
    context: Context<'a>,
    block: Option<Block>,
    /// By person and beginning, each with its line.
    shifts: BTreeMap<(&'a str, i64), (Shift, String)>,
    absences: BTreeMap<(&'a str, i64), Absence>,
    /// The first spelling of each word, by its key.
    unknown: BTreeMap<String, String>,
}

/// What the cells of one row share.
struct Line<'a, 'row> {
    person: &'a str,
    name: String,
    note: &'row str,
    /// Its column `Shift` or its note names an absence.
    absence: Option<&'row str>,
}

impl<'a> Reader<'a> {
    fn row(&mut self, table: &Table, row: &Row) -> Result<Outcome, ErrorBody> {
        let [login, name, note, hours] =
            [Meaning::Login, Meaning::Employee, Meaning::Note, Meaning::Hours]
                .map(|meaning| table.cell(row, meaning));
        let (who, column) =
            if login.is_empty() { (name, Meaning::Employee) } else { (login, Meaning::Login) };
        let has_numbers = || row.cells.iter().any(|text| !numbers(text).is_empty());
        if table.column(column).is_some_and(|at| table.headings[at].eq_ignore_ascii_case(who))
            && (row.cells == table.headings || find(self.context.people, who).is_err())
        {
            if has_numbers() {
                self.block = Some(Block::under(table, &row.cells));
            }
            return Ok(Outcome::Skipped(errors::shift_line_headings()));
        }
        // A roster often has the days of the week below its dates.
        if who.is_empty() && !has_numbers() {
            return Ok(Outcome::Skipped(errors::shift_line_weekdays()));
        }
        let person = find(self.context.people, &counted(who))?;
        check_note(note)?;
        let absence = [hours, note].into_iter().filter(|_| table.has(Meaning::Date)).find(|text| {
            matches!(
                meaning(text, self.context.codes),
                Some(ShiftCodeKind::Leave | ShiftCodeKind::Excused)
            )
        });
        let line = Line { person, name: table.line_name(row.line), note, absence };
        self.block.take_if(|block| block.sheet != table.sheet);
        let block = self.block.get_or_insert_with(|| Block::under(table, &table.headings));
        let (mut result, mut has_entries) = (Ok(()), false);
        // It goes on after an error, so that one preview asks about all words.
        for (day, text) in block.days(table, row)? {
            result =
                result.and(self.cell(&line, day, &text).map(|is_entry| has_entries |= is_entry));
        }
        result?;
        Ok(if has_entries { Outcome::Accepted } else { Outcome::Skipped(errors::shift_line_off()) })
    }

    /// False for a day off.
    fn cell(&mut self, line: &Line<'a, '_>, day: Date, text: &str) -> Result<bool, ErrorBody> {
        let Context { codes, zone, .. } = self.context;
        if self.shifts.len() + self.absences.len() >= ROWS_MAX {
            return Err(errors::staff_file_too_long(ROWS_MAX));
        }
        let kind = match meaning(text, codes) {
            Some(ShiftCodeKind::DayOff) => return Ok(false),
            Some(ShiftCodeKind::Leave) => AbsenceKind::Leave,
            Some(ShiftCodeKind::Excused) => AbsenceKind::Excused,
            Some(ShiftCodeKind::Shift) => return self.shift(line, day, text).map(|()| true),
            None => return self.shifts_of(line, day, text).map(|()| true),
        };
        let (from, to) = on_day(day, (Time::midnight(), Time::midnight()), zone)
            .ok_or_else(|| errors::shift_line_date(day))?;
        let note = if line.note.is_empty() { text } else { line.note }.to_owned();
        check_note(&note)?;
        self.absences.insert(
            (line.person, from),
            Absence { person: line.person.to_owned(), from, to, kind, note },
        );
        Ok(true)
    }

    /// A cell may have several shifts.
    fn shifts_of(&mut self, line: &Line<'a, '_>, day: Date, text: &str) -> Result<(), ErrorBody> {
        let parts = text.split([',', '，', ';', '；', '、', '/', '\n']).map(str::trim);
        let mut parts = parts.filter(|part| !part.is_empty());
        let is_shift = |part| meaning(part, self.context.codes) == Some(ShiftCodeKind::Shift);
        if is_word(text) && !parts.clone().all(is_shift) {
            self.ask(text);
            return Err(errors::shift_line_word(text));
        }
        parts.try_for_each(|part| self.shift(line, day, part))
    }

    fn shift(&mut self, line: &Line<'a, '_>, day: Date, text: &str) -> Result<(), ErrorBody> {
        let Context { codes, zone, .. } = self.context;
        let code = codes.get(&key(text)).and_then(|code| Some((&*code.name, code.hours()?)));
        if let Some(word) = line.absence {
            return Err(errors::shift_line_leave(format_args!("{word:.40} {text:.40}")));
        }
        if code.is_none() && names_absence(text, codes) {
            return Err(errors::shift_line_leave(format_args!("{text:.40}")));
        }
        let (from, to) = code
            .map_or_else(|| times(day, text, zone), |(_, hours)| on_day(day, hours, zone))
            .filter(|(from, to)| to - from <= DAY_MS)
            .ok_or_else(|| errors::shift_line_time(format_args!("{text:.40}")))?;
        if code.is_none() {
            beside_hours(text).iter().for_each(|word| self.ask(word));
        }
        let earlier = self.shifts.range((line.person, 0)..(line.person, to)).next_back();
        if let Some((_, (_, other))) = earlier.filter(|(_, (shift, _))| shift.to > from) {
            return Err(errors::shift_line_overlaps(other));
        }
        let note = code.filter(|_| line.note.is_empty()).map_or(line.note, |(name, _)| name);
        let shift = Shift { person: line.person.to_owned(), from, to, note: note.to_owned() };
        self.shifts.insert((line.person, from), (shift, line.name.clone()));
        Ok(())
    }

    fn ask(&mut self, word: &str) {
        if self.unknown.len() < CODES_MAX
            && is_word(word)
            && meaning(word, self.context.codes).is_none()
        {
            self.unknown.entry(key(word)).or_insert_with(|| word.to_owned());
        }
    }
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
