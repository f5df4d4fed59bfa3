//! When a node's next scheduled backup is due. One that it has missed is due at once.

use jiff::Timestamp;
use jiff::tz::TimeZone;
use tandem_settings::config::Config;

use super::job::BackupTask;
use super::rows::Status;
use super::{HOUR_MS, MINUTE_MS};

const RETRY_AFTER_MS: u64 = 30 * MINUTE_MS;

/// Between the nodes, because a commit waits for two disks.
const STAGGER_MS: u64 = 10 * MINUTE_MS;

/// In Unix milliseconds. `None` without a schedule.
pub(super) fn next(config: &Config, node: u64, status: &Status, now: u64) -> Option<u64> {
    let schedule = config.centre.backups.as_ref().filter(|schedule| schedule.every_hours > 0)?;
    // A time in the future was written under a wrong clock.
    let attempted = status.attempted.as_ref().map(|(at, _)| *at).filter(|at| *at < now + HOUR_MS);
    let Some(last) = attempted else { return Some(now) };
    if status.failures.contains_key(&BackupTask::BackUp) {
        return Some(last + RETRY_AFTER_MS);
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
    use crate::backup::said;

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
            let due = next(&config, node, &status, ms("2027-04-01T00:00:00Z"));
            assert_eq!(due.map(said).as_deref(), expected, "{keys} after {last}");
        }
    }
}
