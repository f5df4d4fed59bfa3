//! When this node was last backed up, and whether that is too long ago.
//!
//! `tandem backup` runs beside the node and has no login, so it leaves an empty file in the data folder. Only that
//! file's time counts, which the node can read whoever owns it.

use std::path::Path;
use std::time::{Duration, Instant};
use std::{fs, io};

use tandem_settings::config::Config;
use tokio::sync::watch;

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

/// The last look at the mark. Looks run on another thread, so that a disk that hangs holds up no alarm.
#[derive(Debug, Default)]
pub(crate) struct BackupAge {
    looked: Option<Instant>,
    overdue: watch::Sender<Option<String>>,
}

impl BackupAge {
    /// The detail of the alarm, if it is due.
    pub(crate) fn overdue(&mut self, config: &Config) -> Option<String> {
        let is_looking = self.overdue.sender_count() > 1;
        if !is_looking && self.looked.is_none_or(|at| at.elapsed() >= LOOK_EVERY) {
            self.looked = Some(Instant::now());
            let (mark, limit) = (config.node.data.join(MARK), config.alarms.backup_hours_max);
            let overdue = self.overdue.clone();
            tokio::task::spawn_blocking(move || {
                let made = mark.metadata().and_then(|mark| mark.modified()).ok();
                overdue.send_replace(judge(made.map(|at| at.elapsed().unwrap_or_default()), limit));
            });
        }
        self.overdue.borrow().clone()
    }
}

fn judge(age: Option<Duration>, hours_max: Option<u16>) -> Option<String> {
    match (age.map(|age| age.as_secs() / 3_600), hours_max) {
        (_, Some(0)) | (None, None) => None,
        (None, Some(_)) => Some("this node has no good backup yet".to_owned()),
        (Some(hours), limit) => (hours >= u64::from(limit.unwrap_or(HOURS_MAX)))
            .then(|| format!("the last good backup of this node is {hours} hours old")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn without_a_limit_backups_are_watched_from_the_first_one_on() {
        let ages = [None, Some(2), Some(25), Some(26)];
        let ages = ages.map(|hours| hours.map(|hours: u64| Duration::from_secs(hours * 3_600)));
        let due = |limit| ages.map(|age| judge(age, limit).is_some());
        assert_eq!(due(None), [false, false, false, true]);
        assert_eq!(due(Some(3)), [true, false, true, true]);
        assert_eq!(due(Some(0)), [false; 4]);
    }
}
