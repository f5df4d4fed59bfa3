//! Reads the hours of a shift as people write them.

use jiff::ToSpan as _;
use jiff::civil::{Date, Time};
use jiff::tz::TimeZone;
use tandem_store::words::{narrow, squeezed};

/// A longer shift is taken for a mistake, such as `9-5`, unless it is a duty of a whole day.
const HOURS_MAX: i64 = 16;

/// A time of day as it was written.
#[derive(Clone, Copy)]
struct Written {
    time: Time,
    half: Half,
}

/// How a time says which half of the day it means.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Half {
    /// With a word, as in `9pm` or 下午2点.
    Named,
    /// By the 24-hour clock, as in `09:00` or `17`.
    Implied,
    /// Not at all, as in `5`.
    Open,
}

pub(super) fn numbers(text: &str) -> Vec<String> {
    let narrowed: String = text.chars().map(narrow).collect();
    narrowed
        .split(|of: char| !of.is_ascii_digit())
        .filter(|part| !part.is_empty())
        .map(str::to_owned)
        .collect()
}

/// Words may stand around it, but no other number: that would be a second shift, or part of a name.
fn time(text: &str) -> Option<Written> {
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
    let is_pm = after.starts_with("pm") || after == "p" || before.contains("下午") || is_evening;
    let is_am = after.starts_with("am") || after == "a";
    let half = if is_pm || is_am || before.contains("上午") || before.contains("早上") {
        Half::Named
    } else if text[first..].starts_with('0') || !(1..=12).contains(&hour) {
        Half::Implied
    } else {
        Half::Open
    };
    let hour = match hour {
        1..12 if is_pm => hour + 12,
        12 if is_am || is_evening => 0,
        24 if minute == 0 => 0,
        _ => hour,
    };
    Some(Written { time: Time::new(hour, minute, 0, 0).ok()?, half })
}

/// Where only one end names its half of the day, the other is in the half that makes the shift shorter: `5-9pm` begins at 17:00,
/// and `9-5pm` at 09:00.
fn resolved(start: Written, end: Written) -> (Time, Time) {
    let other = |of: Written| of.time.wrapping_add(12.hours());
    let alternative = match (start.half, end.half) {
        (Half::Open, Half::Named) => (other(start), end.time),
        (Half::Named, Half::Open) => (start.time, other(end)),
        _ => return (start.time, end.time),
    };
    // Equal times are a whole day.
    let length =
        |(from, to): &(Time, Time)| (from.duration_until(*to).as_secs() - 1).rem_euclid(86_400);
    std::cmp::min_by_key((start.time, end.time), alternative, length)
}

pub(super) fn times(day: Date, text: &str, zone: &TimeZone) -> Option<(i64, i64)> {
    let (start, end) = text.split_once(['-', '–', '—', '－', '~', '～', '至'])?;
    let ends_at_24 = numbers(end).first().is_some_and(|hour| hour == "24");
    let (start, end) = resolved(time(start)?, time(end)?);
    let is_whole_day = start == end && (start != Time::midnight() || ends_at_24);
    let (from, to) = on_day(day, (start, end), zone)?;
    let longest = if is_whole_day { 24 } else { HOURS_MAX } * 3_600_000;
    (to - from <= longest).then_some((from, to))
}

/// A shift that does not end after it begins ends on the next day.
pub(super) fn on_day(day: Date, (start, end): (Time, Time), zone: &TimeZone) -> Option<(i64, i64)> {
    let last = if end > start { day } else { day.checked_add(1.day()).ok()? };
    let at = |day: Date, time| zone.to_ambiguous_timestamp(day.to_datetime(time)).compatible().ok();
    let (from, to) = (at(day, start)?.as_millisecond(), at(last, end)?.as_millisecond());
    (from < to).then_some((from, to))
}
