//! When this node was last backed up, and whether that is too long ago.
//!
//! `tandem backup` runs beside the node and has no login, so it leaves an empty file in the data folder. Only that
//! file's time counts, which the node can read whoever owns it.

use std::path::Path;
use std::time::{Duration, Instant};
use std::{fs, io};

use tandem_settings::config::Config;
use tokio::sync::watch;

use crate::trial;

const MARK: &str = "last-backup";

/// The limit if none is configured: a daily backup may be two hours late.
const HOURS_MAX: u16 = 26;

const LOOK_EVERY: Duration = Duration::from_secs(1);

/// Notes that a good backup of this data folder was made just now.
///
/// # Errors
/// The folder cannot be written.
pub fn note_backup(data: &Path) -> io::Result<()> {
    let new = data.join(MARK).with_extension("new");
    fs::write(&new, "")?;
    fs::rename(new, data.join(MARK))
}

/// How long ago the last good backup of this data folder was made.
#[must_use]
pub fn backup_age(data: &Path) -> Option<Duration> {
    let made = data.join(MARK).metadata().and_then(|mark| mark.modified()).ok()?;
    Some(made.elapsed().unwrap_or_default())
}

/// The last check of the marker file. Checks run on another thread, so that a hung disk delays no alarm.
#[derive(Debug, Default)]
pub(crate) struct BackupAge {
    first_look: Option<Instant>,
    looked: Option<Instant>,
    overdue: watch::Sender<Option<String>>,
}

impl BackupAge {
    /// The detail of the alarm, if it is due.
    pub(crate) fn overdue(&mut self, config: &Config) -> Option<String> {
        let is_looking = self.overdue.sender_count() > 1;
        if !is_looking && self.looked.is_none_or(|at| at.elapsed() >= LOOK_EVERY) {
            self.looked = Some(Instant::now());
            let (data, limit) = (config.node.data.clone(), config.alarms.backup_hours_max);
            let running = self.first_look.get_or_insert_with(Instant::now).elapsed();
            let is_late = !config.is_witness()
                && running.as_secs() >= 2 * u64::from(config.backups.first_after_seconds);
            let overdue = self.overdue.clone();
            tokio::task::spawn_blocking(move || {
                overdue.send_replace(judge(
                    backup_age(&data),
                    limit,
                    is_late && !trial::is_marked(&data),
                ));
            });
        }
        self.overdue.borrow().clone()
    }
}

/// `is_late` says that the first backup should have been taken by now.
fn judge(age: Option<Duration>, hours_max: Option<u16>, is_late: bool) -> Option<String> {
    match (age.map(|age| age.as_secs() / 3_600), hours_max) {
        (_, Some(0)) => None,
        (None, limit) => {
            (is_late || limit.is_some()).then(|| "this node has no good backup yet".to_owned())
        }
        (Some(hours), limit) => (hours >= u64::from(limit.unwrap_or(HOURS_MAX)))
            .then(|| format!("the last good backup of this node is {hours} hours old")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_missing_or_old_backup_is_an_alarm_unless_that_is_switched_off() {
        let ages = [None, Some(2), Some(25), Some(26)];
        let ages = ages.map(|hours| hours.map(|hours: u64| Duration::from_secs(hours * 3_600)));
        let due = |limit| ages.map(|age| judge(age, limit, true).is_some());
        assert_eq!(due(None), [true, false, false, true]);
        assert_eq!(judge(None, None, false), None, "a new node has time for its first one");
        assert_eq!(due(Some(3)), [true, false, true, true]);
        assert_eq!(due(Some(0)), [false; 4]);
    }
}
