//! Due dates against a clock that is watched minute by minute, and next year's holidays.

use std::collections::BTreeMap;

use jiff::tz::TimeZone;
use serde_json::json;
use tandem_center::calendar::{Date, Wall};
use tandem_store::testing::Random;

use super::hotline::{Hotline, at, read, shipped};
use crate::due::Workdays;
use crate::query::{for_caller, provisional};
use crate::settings::CountedIn;

const MINUTE: i64 = 60_000;

/// Open at the hour that summer time leaves out, and until midnight.
const BERLIN: &str = "[[calendar]]\nname = 'office'\nzone = 'Europe/Berlin'\nclosed = ['01-01', '10-03', '12-25..12-26']
    hours = { mon-thu = ['08:00-16:00'], fri = ['08:00-24:00'], sun = ['00:00-03:00'] }
    special = { 12-24 = ['08:00-12:00'] }";

#[test]
fn ten_years_of_due_dates_are_those_that_are_counted_minute_by_minute() {
    let (first, last) = (at("2017-01-02 00:00"), at("2027-01-01 00:00"));
    for text in [include_str!("china.toml"), BERLIN] {
        let (_, directory) = read(text);
        let calendar = &directory.calendars["office"];
        let zone = TimeZone::get(&calendar.zone).unwrap();
        let ahead = |at| {
            i64::from(zone.to_offset(jiff::Timestamp::from_millisecond(at).unwrap()).seconds()) / 60
        };
        // The end of the last open minute of each day, by the time-zone database.
        let mut ends = BTreeMap::new();
        for hour in (first..last).step_by(60 * MINUTE as usize) {
            let shown = hour / MINUTE + ahead(hour);
            let wall =
                |minute| Wall { day: shown / 1_440, minute: (shown % 1_440 + minute) as u16 };
            let open = (0..60).rfind(|minute| calendar.is_open(wall(*minute)));
            ends.extend(open.map(|minute| (shown / 1_440, hour + (minute + 1) * MINUTE)));
        }
        let (workdays, mut lot) =
            (Workdays::of(calendar, directory.zones[&calendar.zone].clone()), Random(1));
        for _ in 0..20_000 {
            let (from, count) =
                (first + lot.below(3_560 * 1_440) as i64 * MINUTE, lot.below(31) as usize);
            let day = (from / MINUTE + ahead(from)) / 1_440;
            let counted = match count {
                0 => ends.range(day..).find(|(_, end)| **end > from),
                _ => ends.range(day + 1..).nth(count - 1),
            };
            let due = workdays.due(CountedIn::WorkingDays, from, count as u16);
            assert_eq!(due.at, *counted.unwrap().1, "{count} after {}", Date::of(day));
        }
    }
}

#[test]
fn a_date_in_an_unknown_year_says_so_and_is_counted_again_when_its_holidays_are_published() {
    let mut line = Hotline::new();
    line.now = at("2026-12-28 10:00");
    let order = line.opens(json!({}));
    assert_eq!(
        (line.order(order).due.at, provisional(&line.from)),
        (at("2027-01-04 17:30"), Ok(Some(order)))
    );
    line.publishes(&shipped().replace("closed = [", "closed = ['2027-01-01', '2027-10-01', "));
    assert_eq!(
        (line.order(order).due.at, provisional(&line.from)),
        (at("2027-01-05 17:30"), Ok(None))
    );
    line.waits_until(at("2027-01-05 17:29"));
    assert_eq!(
        line.column("SELECT what FROM order_step ORDER BY number"),
        ["open", "recounted", "warning"]
    );
}

#[test]
fn a_type_without_a_calendar_names_its_date_in_the_centres_time_zone() {
    let text = "[centre]\ntime_zone = 'Asia/Shanghai'\n\
        [[partner]]\nid = 'sms'\nwebhook = 'http://partner.example'\nsecret = 'sixteen bytes or more'\n\
        [[order_type]]\nid = 'dispute'\ncounted_in = 'days'\ndue = 7\n\
        notice = [{ on = 'opened', partner = 'sms', text = '{due}' }]\n";
    for (version, notice) in [(5, "2027-01-11"), (6, "2027-01-12")] {
        let mut line = Hotline::at_version(text, version);
        line.now = at("2027-01-05 01:51");
        let order = line.opens(json!({ "type": "dispute", "fields": {} }));
        assert_eq!(for_caller(&line.from, Some(order), "").unwrap().unwrap().due, "2027-01-12");
        assert_eq!(line.notices(), [notice]);
    }
}
