//! Reads shifts from a spreadsheet: one shift in each row, or a roster with one column for each date.
//!
//! A cell that cannot be read refuses the whole file, with its line.

use jiff::ToSpan as _;
use jiff::civil::{Date, Time};
use jiff::tz::TimeZone;
use tandem_http::staff::StaffMember;
use tandem_protocol::error::ErrorBody;
use tandem_store::sheets::sheet::Row;
use tandem_store::words::{narrow, squeezed};

use crate::shift::{NOTE_CHARACTERS_MAX, Shift};
use crate::{ROWS_MAX, cell, column, errors, table};

const LOGIN: &str = "login username user id 登录名 用户名 工号 账号";
const NAME: &str = "name agent person employee 姓名 坐席 人员 员工";
const DATE: &str = "date day 日期";
const START: &str = "start from begin starttime 开始 开始时间 上班 上班时间";
const END: &str = "end to until endtime 结束 结束时间 下班 下班时间";
const HOURS: &str = "shift hours time 班次 时间 时段";
const NOTE: &str = "note notes comment 备注";

/// What stands for a day off.
const OFF: [&str; 7] = ["", "x", "free", "holiday", "vacation", "sick", "休息"];

/// A longer shift is taken for a mistake, such as `9-5`, unless it is a duty of a whole day.
const HOURS_MAX: i64 = 16;

/// Kinds of leave have many names, such as "annual leave", 年假 and 调休.
fn is_off(text: &str) -> bool {
    let word = squeezed(text);
    let is_leave = ["leave", "off", "假", "休"].iter().any(|end| word.ends_with(end));
    OFF.contains(&&*word) || is_leave && numbers(text).is_empty()
}

fn person_column(row: &Row) -> Option<usize> {
    column(row, LOGIN).or(column(row, NAME))
}

fn is_head(row: &Row) -> bool {
    let is_list = column(row, DATE).is_some()
        && column(row, START).and(column(row, END)).or(column(row, HOURS)).is_some();
    person_column(row).is_some() && (is_list || row.cells.iter().any(|cell| date(cell).is_some()))
}

pub(crate) fn read(
    file: &[u8],
    people: &[StaffMember],
    zone: &TimeZone,
) -> Result<Vec<Shift>, ErrorBody> {
    let rows = table(file, is_head)?;
    let (head, rows) = rows.split_first().ok_or_else(errors::shift_headings_missing)?;
    let [day, start, end, hours, note] =
        [DATE, START, END, HOURS, NOTE].map(|names| column(head, names));
    let dated: Vec<(usize, Date)> =
        head.cells.iter().enumerate().filter_map(|(at, cell)| Some((at, date(cell)?))).collect();
    let is_bad_date = |text: &&String| numbers(text).len() > 1 && date(text).is_none();
    if let Some(text) = head.cells.iter().filter(|_| day.is_none()).find(is_bad_date) {
        return Err(errors::shift_line_date(head.line, format_args!("{text:.40}")));
    }
    let (mut shifts, whose) = (Vec::new(), person_column(head));
    // A roster often has the days of the week below its dates.
    let is_weekdays = |row: &Row| {
        cell(row, whose).is_empty() && row.cells.iter().all(|text| numbers(text).is_empty())
    };
    for row in rows.iter().filter(|row| !is_weekdays(row)) {
        let cells = match day {
            None => dated.iter().map(|(at, date)| (*date, cell(row, Some(*at)))).collect(),
            Some(_) => {
                let text = cell(row, day);
                let day = date(&text)
                    .ok_or_else(|| errors::shift_line_date(row.line, format_args!("{text:.40}")))?;
                let times =
                    start.and(end).map(|_| format!("{}-{}", cell(row, start), cell(row, end)));
                vec![(day, times.unwrap_or_else(|| cell(row, hours)))]
            }
        };
        let (person, note) = (find(people, &cell(row, whose), row.line)?, cell(row, note));
        if note.chars().count() > NOTE_CHARACTERS_MAX {
            return Err(errors::shift_note_too_long(NOTE_CHARACTERS_MAX));
        }
        for (day, text) in cells.iter().filter(|(_, text)| !is_off(text)) {
            for part in text
                .split([',', '，', ';', '；', '、', '/', '\n'])
                .filter(|part| !part.trim().is_empty())
            {
                let (from, to) = times(*day, part, zone)
                    .ok_or_else(|| errors::shift_line_time(row.line, format_args!("{text:.40}")))?;
                shifts.push((
                    Shift { person: person.to_owned(), from, to, note: note.clone() },
                    row.line,
                ));
            }
        }
        if shifts.len() > ROWS_MAX {
            return Err(errors::staff_file_too_long(ROWS_MAX));
        }
    }
    shifts.sort();
    match shifts
        .windows(2)
        .find(|pair| pair[0].0.person == pair[1].0.person && pair[0].0.to > pair[1].0.from)
    {
        Some(pair) => Err(errors::shift_line_overlaps(pair[1].1, pair[0].1)),
        None => Ok(shifts.into_iter().map(|(shift, _)| shift).collect()),
    }
}

/// `people` are sorted by login name.
fn find<'a>(people: &'a [StaffMember], text: &str, line: usize) -> Result<&'a str, ErrorBody> {
    if let Ok(at) = people.binary_search_by(|person| person.id.as_str().cmp(text)) {
        return Ok(&people[at].id);
    }
    let mut found = people
        .iter()
        .filter(|of| of.name.eq_ignore_ascii_case(text) || of.id.eq_ignore_ascii_case(text));
    match (found.next(), found.next()) {
        (Some(person), None) => Ok(&person.id),
        (Some(_), Some(_)) => Err(errors::shift_line_ambiguous(line, format_args!("{text:.40}"))),
        (None, _) => Err(errors::shift_line_person(line, format_args!("{text:.40}"))),
    }
}

fn numbers(text: &str) -> Vec<String> {
    let narrowed: String = text.chars().map(narrow).collect();
    narrowed
        .split(|of: char| !of.is_ascii_digit())
        .filter(|part| !part.is_empty())
        .map(str::to_owned)
        .collect()
}

/// Only with the year first: 04/01/2027 is two different days.
fn date(text: &str) -> Option<Date> {
    let [year, month, day] = &numbers(text)[..] else { return None };
    let year = year.parse().ok().filter(|year| (2_000..2_999).contains(year))?;
    Date::new(year, month.parse().ok()?, day.parse().ok()?).ok()
}

/// Words may stand around it, but no other number: that would be a second shift, or part of a name.
fn time(text: &str) -> Option<Time> {
    let text: String = text.chars().map(narrow).flat_map(char::to_lowercase).collect();
    let is_digit = |of: char| of.is_ascii_digit();
    let (first, last) = (text.find(is_digit)?, text.rfind(is_digit)?);
    let (before, after) = (&text[..first], squeezed(&text[last + 1..]));
    // Excel keeps 9.30 as 9.3, which could also be a fraction of an hour.
    if text[..last].ends_with('.') {
        return None;
    }
    let parts = text[first..=last].split([':', '.', 'h', '点', '时']).map(|part| part.parse().ok());
    let (hour, minute): (i8, i8) = match parts.collect::<Option<Vec<_>>>()?[..] {
        [hour] => (hour, if after.starts_with("点半") { 30 } else { 0 }),
        [hour, minute] | [hour, minute, _] => (hour, minute),
        _ => return None,
    };
    let is_evening = before.contains("晚上");
    let hour = match hour {
        1..12 if after.starts_with("pm") || before.contains("下午") || is_evening => hour + 12,
        12 if after.starts_with("am") || is_evening => 0,
        24 if minute == 0 => 0,
        _ => hour,
    };
    Time::new(hour, minute, 0, 0).ok()
}

/// A shift that does not end after it begins ends on the next day.
fn times(day: Date, text: &str, zone: &TimeZone) -> Option<(i64, i64)> {
    let (start, end) = text.split_once(['-', '–', '—', '－', '~', '～', '至'])?;
    let ends_at_24 = numbers(end).first().is_some_and(|hour| hour == "24");
    let (start, end) = (time(start)?, time(end)?);
    let is_whole_day = start == end && (start != Time::midnight() || ends_at_24);
    let last = if end > start { day } else { day.checked_add(1.day()).ok()? };
    let at = |day: Date, time| zone.to_ambiguous_timestamp(day.to_datetime(time)).compatible().ok();
    let (from, to) = (at(day, start)?.as_millisecond(), at(last, end)?.as_millisecond());
    let longest = if is_whole_day { 24 } else { HOURS_MAX } * 3_600_000;
    (1..=longest).contains(&(to - from)).then_some((from, to))
}
