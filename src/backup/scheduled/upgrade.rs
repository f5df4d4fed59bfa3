//! The backup before an upgrade becomes final. The node holds the format version until it has a recent one.
//!
//! Any good backup since the node's start counts, so `tandem backup` to another place is the way on when the node's own place does not work.

use std::time::{Duration, Instant};

use tandem_node::files::backup_age;
use tandem_node::node::Node;
use tandem_node::trial;
use tandem_node::version_hold::UpgradeBackup;
use tandem_settings::config::Config;

use super::job::{BackupFailure, BackupTask};
use super::schedule::Schedule;
use super::{due, places, uptime, worker};
use crate::backup::Occasion;

/// While an operator holds the version, the backup is renewed at this age. A daily schedule does that earlier.
const AGE_MAX: Duration = Duration::from_secs(26 * 3_600);

/// The last attempt, if it failed: why, and when to try again. A restart tries again at once.
#[derive(Debug, Default)]
pub(super) struct Upgrade(Option<(String, Instant)>);

impl Upgrade {
    /// Tells the node how far its backup is. Returns whether the upgrade waits for one.
    pub(super) fn waits(&mut self, node: &Node, in_force: &Config) -> bool {
        if !node.is_upgrading() {
            self.0 = None;
            return false;
        }
        let is_done =
            is_declined(in_force) || is_recent(backup_age(&node.config.node.data), uptime(node));
        self.0.take_if(|_| is_done);
        node.set_upgrade_backup(match &self.0 {
            Some((why, _)) => UpgradeBackup::Failed(why.clone()),
            None if is_done => UpgradeBackup::Done,
            None => UpgradeBackup::Missing,
        });
        !is_done
    }

    pub(super) fn may_try(&self) -> bool {
        self.0.as_ref().is_none_or(|(_, again)| *again <= Instant::now())
    }

    pub(super) fn failed(&mut self, failure: &BackupFailure) {
        let again = Instant::now() + Duration::from_millis(due::retry_after_ms(failure.problem));
        self.0 = Some((failure.detail.clone(), again));
    }

    pub(super) fn alarm(&self) -> Option<String> {
        self.0
            .as_ref()
            .map(|(why, _)| format!("the upgrade waits for a backup, which failed: {why}"))
    }
}

/// The same backup for data of versions 3 to 5, which is converted before the node runs. Those versions cannot publish a
/// schedule, so the node's file decides.
#[derive(Debug)]
pub(crate) struct BackupBeforeMigration {
    started: Instant,
    upgrade: Upgrade,
}

impl BackupBeforeMigration {
    pub(crate) fn new() -> Self {
        Self { started: Instant::now(), upgrade: Upgrade::default() }
    }

    /// Takes the backup unless none is needed, and calls `begins` before it does. The error says why there is none.
    pub(crate) async fn take(
        &mut self,
        config: &Config,
        begins: impl FnOnce(),
    ) -> Result<(), String> {
        let data = &config.node.data;
        // A restored centre that is being tried out still has the backup that it came from.
        let is_needless = config.is_witness() || is_declined(config) || trial::is_marked(data);
        if is_needless || is_recent(backup_age(data), self.started.elapsed()) {
            return Ok(());
        }
        if self.upgrade.may_try() {
            begins();
            let by_default = config.table::<Schedule>().is_none();
            let run = (BackupTask::BackUp, Occasion { by_default, before_upgrade: true });
            let job = places::chosen_in_file(config)
                .map(|place| worker::job((config, config), run, place));
            self.upgrade = Upgrade::default();
            worker::perform(job, run, &mut self.upgrade).await;
        }
        self.upgrade.alarm().map_or(Ok(()), |why| {
            Err(format!("{why}. Remove the cause, or take a backup elsewhere with `tandem backup`"))
        })
    }
}

/// Both the schedule and the alarm are switched off, so the operator protects the data in another way.
fn is_declined(config: &Config) -> bool {
    config.alarms.backup_hours_max == Some(0)
        && config.table::<Schedule>().is_some_and(|schedule| schedule.every_hours == 0)
}

/// An earlier backup may have been a trial, or be on a disk that is gone.
fn is_recent(age: Option<Duration>, uptime: Duration) -> bool {
    age.is_some_and(|age| age <= uptime.min(AGE_MAX))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_backup_counts_from_the_start_and_for_about_a_day() {
        let minutes = |minutes: u64| Duration::from_secs(minutes * 60);
        let cases = [(1, 2), (3, 2), (25 * 60, 100 * 60), (27 * 60, 100 * 60)];
        let counts = cases.map(|(age, uptime)| is_recent(Some(minutes(age)), minutes(uptime)));
        assert_eq!(counts, [true, false, true, false]);
        assert!(!is_recent(None, minutes(0)));
    }
}
