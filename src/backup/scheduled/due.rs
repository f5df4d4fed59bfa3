//! When a node's next scheduled backup is due. One that it has missed is due at once. Without a saved schedule, the
//! default one applies.

use std::time::Duration;

use jiff::Timestamp;
use jiff::tz::TimeZone;
use tandem_settings::config::Config;

use super::job::{BackupProblem, BackupTask};
use super::rows::Status;
use super::schedule::Schedule;
use super::{HOUR_MS, MINUTE_MS};

/// Between the nodes, because a commit waits for two disks.
const STAGGER_MS: u64 = 10 * MINUTE_MS;

/// An attempt that finds no room has first filled what there is, so it is repeated rarely.
pub(super) fn retry_after_ms(problem: BackupProblem) -> u64 {
    if problem == BackupProblem::NoRoom { 6 * HOUR_MS } else { 30 * MINUTE_MS }
}

/// In Unix milliseconds. `None` if the schedule is switched off.
pub(super) fn next(
    config: &Config,
    node: u64,
    status: &Status,
    (now, uptime): (u64, Duration),
) -> Option<u64> {
    let schedule = config.table::<Schedule>().cloned().unwrap_or_default();
    if schedule.every_hours == 0 {
        return None;
    }
    // A time in the future was written under a wrong clock.
    let attempted = status.attempted.as_ref().map(|(at, _)| *at).filter(|at| *at < now + HOUR_MS);
    let Some(last) = attempted else {
        // A new node is still being set up, and a short trial leaves no backup behind.
        let seconds =
            config.table::<Schedule>().is_none().then_some(config.backups.first_after_seconds);
        let wait = Duration::from_secs(seconds.unwrap_or(0).into()).saturating_sub(uptime);
        return Some(now + wait.as_millis() as u64);
    };
    if let Some(failure) = status.failures.get(&BackupTask::BackUp) {
        return Some(last + retry_after_ms(failure.problem));
    }
    let zone =
        config.time_zone().and_then(|name| TimeZone::get(name).ok()).unwrap_or(TimeZone::UTC);
    let day = zone.to_datetime(Timestamp::from_millisecond(last as i64).ok()?).date();
    let hours = (schedule.hour % schedule.every_hours..24).step_by(schedule.every_hours.into());
    let days = [day, day.tomorrow().ok()?].into_iter();
    let times = days.flat_map(|day| hours.clone().map(move |hour| day.at(hour as i8, 0, 0, 0)));
    let delay = node.saturating_sub(1) * STAGGER_MS % HOUR_MS;
    let times = times.filter_map(|time| zone.to_timestamp(time).ok());
    times.map(|time| time.as_millisecond() as u64 + delay).find(|time| *time > last)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn without_a_schedule_the_first_backup_is_due_after_an_hour_and_then_daily() {
        let (config, now) = (Config::built_in(), 1_000 * HOUR_MS);
        let due = |status: &Status, minutes: u64| {
            next(&config, 1, status, (now, Duration::from_secs(minutes * 60))).map(|at| at - now)
        };
        let firsts = [0, 59, 61].map(|minutes| due(&Status::default(), minutes));
        assert_eq!(firsts, [Some(HOUR_MS), Some(MINUTE_MS), Some(0)]);
        // It is 16:00 in UTC.
        let done = Status { attempted: Some((now, None)), ..Status::default() };
        assert_eq!(due(&done, 0), Some(10 * HOUR_MS));
    }

    #[test]
    fn backups_follow_local_time_and_nodes_take_turns() {
        let ms = |time: &str| time.parse::<Timestamp>().unwrap().as_millisecond() as u64;
        for (keys, node, last, expected) in [
            ("", 1, "2027-01-05T01:00:09Z", Some("2027-01-06T01:00:00Z")),
            ("every_hours = 6", 3, "2027-01-05T01:21:00Z", Some("2027-01-05T07:20:00Z")),
            // That night has no two o'clock.
            ("", 1, "2027-03-27T01:00:09Z", Some("2027-03-28T01:00:00Z")),
            ("", 1, "2031-01-01T00:00:00Z", Some("2027-04-01T00:00:00Z")),
            ("every_hours = 0", 1, "2027-01-05T01:00:09Z", None),
        ] {
            let text = format!("[centre]\ntime_zone = 'Europe/Berlin'\nbackups = {{ {keys} }}");
            let config = Config::built_in().with_published(&text).unwrap();
            let status = Status { attempted: Some((ms(last), None)), ..Status::default() };
            let due = next(&config, node, &status, (ms("2027-04-01T00:00:00Z"), Duration::ZERO));
            assert_eq!(due, expected.map(ms), "{keys} after {last}");
        }
    }
}
