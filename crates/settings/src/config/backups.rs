//! `[backups]` and `[centre.backups]`: the operator says where backups may go, and administrators say when.
//!
//! The chosen place is compared with the allowed ones at each run, not here. Otherwise a node whose file lacks it would
//! refuse all published settings.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::Config;
use super::check::Whole;
use super::object_store::BucketUrl;

const KEEP_DAYS_MAX: u16 = 3_650;
const PLACE_BYTES_MAX: usize = 1_024;

/// Where administrators may have this node write backups: docs/operate/backup.md.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Backups {
    /// Folders, or `s3://bucket/prefix` at the `[object_store]`. The first is the default. Prefer one that all nodes
    /// share, and that is not on the disk of their data. Without any, backups go beside the object store's files, or else
    /// into a folder named like the data folder with `-backups` at its end.
    pub folders: Vec<String>,
    /// The most megabytes that a backup writes or verifies in a second, or 0 for no limit. Keep it below half of what
    /// the disk allows, because a throttled disk delays calls.
    pub mb_per_second: u32,
    /// How long a node runs before its first backup, unless a schedule has been saved. After twice as long without any
    /// backup, it raises `backup-overdue`.
    pub first_after_seconds: u32,
}

impl Default for Backups {
    fn default() -> Self {
        Self { folders: Vec::new(), mb_per_second: 40, first_after_seconds: 3_600 }
    }
}

/// When the nodes take backups, and how long they keep them. Without this section, its defaults apply.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(rename = "BackupSchedule")]
pub struct Schedule {
    /// One of the places that `[backups] folders` allows. Without it, each node uses its first.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub to: Option<String>,
    /// Hours between backups: 1, 2, 3, 4, 6, 8, 12 or 24. With 0, they are taken only on request.
    pub every_hours: u8,
    /// The hour of one of the day's backups, from 0 to 23, in the centre's time zone or else in UTC.
    pub hour: u8,
    /// One backup a day is kept for so many days, from 1 to 3650. All of the last 24 hours are kept too.
    pub keep_days: u16,
}

impl Default for Schedule {
    fn default() -> Self {
        Self { to: None, every_hours: 24, hour: 2, keep_days: 30 }
    }
}

impl Config {
    /// The places that this node's file names for backups.
    #[must_use]
    pub fn backup_places(&self) -> Vec<String> {
        let beside_files = self.object_store.files.iter().map(|files| format!("{files}/backups"));
        let unlisted = beside_files.filter(|place| !self.backups.folders.contains(place));
        self.backups.folders.iter().cloned().chain(unlisted).collect()
    }
}

tandem_center::diagnostics! {
    backup_place_invalid(max): "a place for backups is a folder or s3://bucket/prefix, of 1 to {max} bytes", "备份位置须为文件夹或 s3://bucket/prefix，长度为 1 到 {max} 字节";
    backup_interval_invalid(): "backups are taken every 1, 2, 3, 4, 6, 8, 12 or 24 hours, or with 0 only on request", "备份间隔须为 1、2、3、4、6、8、12 或 24 小时；0 表示仅手动备份";
    backup_hour_invalid(): "the hour of a backup is from 0 to 23", "备份时间须在 0 到 23 点之间";
    backup_days_invalid(max): "backups are kept for 1 to {max} days", "备份保留天数须在 1 到 {max} 之间";
}

impl Whole<'_> {
    pub(super) fn check_backups(&mut self, config: &Config) {
        if !config.backups.folders.iter().all(|folder| is_place(folder)) {
            self.note(("backups", None, "folders"), backup_place_invalid(PLACE_BYTES_MAX));
        }
        let Some(Schedule { to, every_hours, hour, keep_days }) = &config.centre.backups else {
            return;
        };
        let checks = [
            (to.as_deref().is_none_or(is_place), backup_place_invalid(PLACE_BYTES_MAX)),
            (matches!(every_hours, 0..=4 | 6 | 8 | 12 | 24), backup_interval_invalid()),
            (*hour < 24, backup_hour_invalid()),
            ((1..=KEEP_DAYS_MAX).contains(keep_days), backup_days_invalid(KEEP_DAYS_MAX)),
        ];
        for (_, problem) in checks.into_iter().filter(|(holds, _)| !holds) {
            self.note(("centre", None, "backups"), problem);
        }
    }
}

fn is_place(text: &str) -> bool {
    (1..=PLACE_BYTES_MAX).contains(&text.len())
        && (!text.starts_with(BucketUrl::SCHEME) || BucketUrl::try_from(text.to_owned()).is_ok())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_schedule_is_checked_and_administrators_cannot_allow_a_folder() {
        let is_accepted = |lines: &str| {
            Config::built_in().with_published(&format!("[centre.backups]\n{lines}")).is_ok()
        };
        assert_eq!(["", "every_hours = 0", "hour = 23"].map(is_accepted), [true; 3]);
        let wrong = [
            "every_hours = 5",
            "hour = 24",
            "keep_days = 0",
            "to = ''",
            "[backups]\nfolders = ['a']",
        ];
        assert_eq!(wrong.map(is_accepted), [false; 5]);
    }
}
