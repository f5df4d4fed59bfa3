//! `[centre.backups]`: administrators say when backups are taken.
//!
//! The chosen place is compared with the allowed ones at each run, not here. Otherwise a node whose file lacks it would
//! refuse all published settings.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_settings::config::backups::place_problem;
use tandem_settings::config::declared::{Form, Section, Setting};
use tandem_settings::config::{Checker, Config};

const KEEP_DAYS_MAX: u16 = 3_650;

/// When the nodes take backups, and how long they keep them. Without this section, its defaults apply.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(rename = "BackupSchedule")]
pub(super) struct Schedule {
    /// One of the places that `[backups] folders` allows. Without it, each node uses its first.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) to: Option<String>,
    /// Hours between backups: 1, 2, 3, 4, 6, 8, 12 or 24. With 0, they are taken only on request.
    pub(super) every_hours: u8,
    /// The hour of one of the day's backups, from 0 to 23, in the centre's time zone or else in UTC.
    pub(super) hour: u8,
    /// One backup a day is kept for so many days, from 1 to 3650. All of the last 24 hours are kept too.
    pub(super) keep_days: u16,
}

impl Default for Schedule {
    fn default() -> Self {
        Self { to: None, every_hours: 24, hour: 2, keep_days: 30 }
    }
}

tandem_center::diagnostics! {
    backup_interval_invalid(): "backups are taken every 1, 2, 3, 4, 6, 8, 12 or 24 hours, or with 0 only on request", "备份间隔须为 1、2、3、4、6、8、12 或 24 小时；0 表示仅手动备份";
    backup_hour_invalid(): "the hour of a backup is from 0 to 23", "备份时间须在 0 到 23 点之间";
    backup_days_invalid(max): "backups are kept for 1 to {max} days", "备份保留天数须在 1 到 {max} 之间";
}

tandem_settings::settings!(Schedule);

impl Setting for Schedule {
    const SECTION: Section = Section::new("centre.backups", Form::Table, "Scheduled backups.");

    fn check(all: &[Self], _config: &Config, checker: &mut Checker<'_>) {
        let [Self { to, every_hours, hour, keep_days }] = all else { return };
        if let Some(problem) = to.as_deref().and_then(place_problem) {
            checker.note(("centre", None, "backups"), problem);
        }
        let checks = [
            (matches!(every_hours, 0..=4 | 6 | 8 | 12 | 24), backup_interval_invalid()),
            (*hour < 24, backup_hour_invalid()),
            ((1..=KEEP_DAYS_MAX).contains(keep_days), backup_days_invalid(KEEP_DAYS_MAX)),
        ];
        for (_, problem) in checks.into_iter().filter(|(holds, _)| !holds) {
            checker.note(("centre", None, "backups"), problem);
        }
    }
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
