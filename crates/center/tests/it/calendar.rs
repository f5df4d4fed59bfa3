//! Calendars by the clock on the wall: changes of clocks, midnight, leap days, holidays, zones.
//!
//! That the clocks go as the IANA database says is tested where it is read: in the node.

use std::collections::BTreeMap;
use std::sync::Arc;

use tandem_center::calendar::{Calendar, DAY_MINUTES, Date, Day, Hours, Zone};
use tandem_center::directory::DirectoryError;
use tandem_center::{Directory, Millis};

/// A time of UTC.
fn utc(year: u16, month: u8, day: u8, hour: u64, minute: u64) -> Millis {
    let days = Date::new(year, month, day).expect("there is such a day").days();
    Millis((u64::try_from(days).expect("after 1970") * 1_440 + hour * 60 + minute) * 60_000)
}

fn hours(from: u16, to: u16) -> Vec<Hours> {
    vec![Hours { from: from * 60, to: to * 60 }]
}

/// Berlin and New York in 2026, Kolkata, which never changes its clocks.
fn zones() -> BTreeMap<Arc<str>, Zone> {
    let berlin = [(utc(2026, 3, 29, 1, 0), 120), (utc(2026, 10, 25, 1, 0), 60)];
    let new_york = [(utc(2026, 3, 8, 7, 0), -240), (utc(2026, 11, 1, 6, 0), -300)];
    let zone = |ahead, changes: &[(Millis, i16)]| {
        let (release, until) = ("2026a".into(), utc(2030, 1, 1, 0, 0));
        Zone { release, until, ahead, changes: changes.to_vec() }
    };
    BTreeMap::from([
        ("Europe/Berlin".into(), zone(60, &berlin)),
        ("America/New_York".into(), zone(-300, &new_york)),
        ("Asia/Kolkata".into(), zone(330, &[])),
    ])
}

/// One calendar that is open on every weekday like this.
fn open(zone: &str, hours: Vec<Hours>, days: &[(Day, Vec<Hours>)]) -> Directory {
    let week = std::array::from_fn(|_| hours.clone());
    let calendar = Calendar { zone: zone.into(), week, days: days.iter().cloned().collect() };
    let calendars = BTreeMap::from([("c".into(), calendar)]);
    let directory = Directory { calendars, zones: zones(), ..Directory::default() };
    assert_eq!(directory.check(), Ok(()));
    directory
}

fn on(year: u16, month: u8, day: u8) -> Day {
    Day::On(Date::new(year, month, day).expect("there is such a day"))
}

#[test]
fn the_hours_are_those_of_the_wall_before_and_after_the_clocks_change() {
    let office = open("Europe/Berlin", hours(8, 18), &[]);
    // In winter 8:00 is 7:00 UTC, in summer 6:00.
    for (first, day) in [(7, utc(2026, 3, 28, 0, 0)), (6, utc(2026, 3, 29, 0, 0))] {
        let opens = day.plus_seconds(first * 3_600);
        assert!(!office.is_open("c", Millis(opens.0 - 1)));
        assert!(office.is_open("c", opens));
        let closes = opens.plus_seconds(10 * 3_600);
        assert_eq!(office.next_change("c", opens), Some(closes));
        assert!(!office.is_open("c", closes));
    }
    // Opened after the night in which the clocks were put back, 11 hours later and not 10.
    let evening = utc(2026, 10, 24, 16, 0);
    assert_eq!(office.next_change("c", evening), Some(utc(2026, 10, 25, 7, 0)));
}

#[test]
fn an_hour_that_comes_twice_is_open_twice_and_one_that_is_missing_never() {
    let night = open("Europe/Berlin", hours(2, 3), &[]);
    let twice = utc(2026, 10, 25, 0, 0);
    assert_eq!(night.next_change("c", Millis(twice.0 - 1)), Some(twice));
    assert!(night.is_open("c", twice.plus_seconds(5_000)));
    assert_eq!(night.next_change("c", twice), Some(twice.plus_seconds(7_200)));
    let missing = utc(2026, 3, 29, 0, 0);
    let next = utc(2026, 3, 30, 0, 0);
    assert_eq!(night.next_change("c", missing), Some(next), "the day after, in summer time");
}

#[test]
fn a_shift_over_midnight_belongs_to_the_day_on_which_it_begins() {
    let christmas = (Day::Yearly { month: 12, day: 25 }, Vec::new());
    let shift = open("Asia/Kolkata", hours(22, 30), &[christmas]);
    // 22:00 on the 24th in Kolkata is 16:30 UTC.
    let begins = utc(2026, 12, 24, 16, 30);
    assert!(shift.is_open("c", begins) && !shift.is_open("c", Millis(begins.0 - 1)));
    assert_eq!(shift.next_change("c", begins), Some(begins.plus_seconds(8 * 3_600)));
    // None begins on the 25th; the next one is that of the 26th.
    let ended = begins.plus_seconds(8 * 3_600);
    assert_eq!(shift.next_change("c", ended), Some(begins.plus_seconds(2 * 86_400)));
}

#[test]
fn a_date_counts_before_the_same_day_of_every_year_and_that_before_the_weekday() {
    let days = [
        (Day::Yearly { month: 12, day: 24 }, hours(8, 12)),
        (Day::Yearly { month: 2, day: 29 }, Vec::new()),
        (on(2027, 12, 24), Vec::new()),
    ];
    let office = open("Europe/Berlin", hours(8, 18), &days);
    let at = |year, month, day, hour: u64| office.is_open("c", utc(year, month, day, hour - 1, 0));
    assert!(at(2026, 12, 23, 17) && at(2026, 12, 24, 11) && !at(2026, 12, 24, 12));
    assert!(!at(2027, 12, 24, 11) && at(2028, 12, 24, 11));
    assert!(
        !at(2028, 2, 29, 11) && at(2028, 3, 1, 11) && at(2027, 2, 28, 11) && at(2027, 3, 1, 11)
    );
}

#[test]
fn what_never_closes_has_no_time_at_which_it_does() {
    let always = open("America/New_York", hours(0, 24), &[]);
    for hour in 0..48 {
        assert!(always.is_open("c", utc(2026, 10, 31, 0, 30).plus_seconds(hour * 3_600)));
    }
    assert_eq!(always.next_change("c", utc(2026, 10, 31, 0, 30)), None);
    assert!(always.is_open("not there", Millis(0)), "nobody is turned away for a mistake");
}

#[test]
fn dates_that_do_not_exist_are_none() {
    for (year, month, day) in
        [(2026, 2, 29), (2100, 2, 29), (2026, 4, 31), (2026, 13, 1), (2026, 0, 1), (2026, 1, 0)]
    {
        assert_eq!(Date::new(year, month, day), None, "{year}-{month}-{day}");
    }
    assert!(Date::new(2028, 2, 29).is_some() && Date::new(2000, 2, 29).is_some());
    assert_eq!(Date::new(1970, 1, 1).map(Date::days), Some(0));
    for days in 0..80_000 {
        assert_eq!(Date::of(days).days(), days);
    }
}

#[test]
fn nodes_with_unequal_data_agree_on_the_later_release_and_do_not_go_back() {
    let of = |release: &str, until| {
        let mut directory = open("Europe/Berlin", hours(8, 18), &[]);
        for zone in directory.zones.values_mut() {
            (zone.release, zone.until) = (release.into(), until);
        }
        directory
    };
    let (now, year) = (utc(2026, 5, 1, 0, 0), 365 * 86_400_000);
    let (soon, late) = (utc(2026, 12, 1, 0, 0), utc(2036, 1, 1, 0, 0));
    let proposes = |own: &Directory, held: &Directory| {
        let mut wanted = own.clone();
        wanted.keep_zones(held, now, year);
        (wanted != *held).then_some(wanted)
    };
    let (old, new) = (of("2025b", late), of("2026a", late));
    assert_eq!(proposes(&old, &new), None, "an older node leads and leaves it as it is");
    assert_eq!(proposes(&new, &old), Some(new.clone()));
    assert_eq!(proposes(&old, &of("2026a", soon)), Some(old), "the list runs out");
    assert_eq!(proposes(&of("2025b", soon), &of("2026a", soon)), None, "it knows no more");
}

#[test]
fn a_calendar_that_cannot_be_is_refused() {
    let mut directory = open("Europe/Berlin", hours(8, 18), &[]);
    directory.zones.remove("Europe/Berlin");
    let zone = "Europe/Berlin".into();
    assert_eq!(directory.check(), Err(DirectoryError::NoSuchZone { calendar: "c".into(), zone }));
    for (from, to) in [(8, 8), (9, 8), (DAY_MINUTES, DAY_MINUTES + 1), (5, DAY_MINUTES + 6)] {
        let mut directory = open("Europe/Berlin", hours(8, 18), &[]);
        let calendar = directory.calendars.get_mut("c").unwrap();
        calendar.week[3] = vec![Hours { from, to }];
        let calendar = "c".into();
        assert_eq!(directory.check(), Err(DirectoryError::Hours { calendar, from, to }));
    }
}
