//! Removes old backups.
//!
//! A backup is removed only if a later one of the same node takes its place, and that one has just been
//! read back. So a good backup never ages out behind damaged ones. Nor does it when the clock jumps ahead.

use std::collections::BTreeMap;

use anyhow::bail;

use super::Backup;
use super::check::{check_records, check_state};
use super::folder::Folder;

const DAY_MS: u64 = 86_400_000;

/// A longer gap between two backups may be a wrong clock. Weekly backups stay below it.
const GAP_MS_MAX: u64 = 8 * DAY_MS;

/// The age of the backup made at the first of these times, which are those of its node from there on. Before a long gap,
/// it counts from the end of that gap, so that an operator has the whole retention time to notice.
fn age_ms(made: &[u64], now_ms: u64) -> u64 {
    let gap = made
        .windows(2)
        .find(|pair| pair[1] <= now_ms && pair[1].saturating_sub(pair[0]) > GAP_MS_MAX);
    now_ms.saturating_sub(gap.map_or(made[0], |pair| pair[1]))
}

impl Folder {
    /// Keeps, for each node, all backups of the last 24 hours, the last good one of each day for `days`
    /// days, and always the newest good one. Removes the others, and the pieces that only they need.
    /// Returns how many backups and bytes were removed.
    ///
    /// # Errors
    /// The folder cannot be read or written. Or a damaged backup was found: the rest is done then.
    pub fn thin(&self, days: u64, now_ms: u64) -> anyhow::Result<(usize, u64)> {
        self.thin_only(days, now_ms, |_| true)
    }

    /// The same, but backups stay that `may_go` does not name.
    pub(super) fn thin_only(
        &self,
        days: u64,
        now_ms: u64,
        may_go: impl Fn(&Backup) -> bool,
    ) -> anyhow::Result<(usize, u64)> {
        let backups = self.backups()?;
        let mut faults: BTreeMap<usize, Option<anyhow::Error>> = BTreeMap::new();
        let (mut stay, mut gone) = (Vec::new(), 0);
        for (at, backup) in backups.iter().enumerate() {
            let later = backups[at..].iter().filter(|later| later.node == backup.node);
            let age = age_ms(&later.map(|later| later.made_ms).collect::<Vec<_>>(), now_ms);
            let keeps_its_day = age < days.saturating_mul(DAY_MS);
            let can_replace = |later: &usize| {
                let later = &backups[*later];
                let is_same_day = later.made_ms / DAY_MS == backup.made_ms / DAY_MS;
                let takes_its_day = is_same_day && !backup.occasion.before_upgrade;
                later.node == backup.node && (takes_its_day || !keeps_its_day)
            };
            let is_good = |later: usize| {
                faults
                    .entry(later)
                    .or_insert_with(|| self.read_back(&backups[later]).err())
                    .is_none()
            };
            if age >= DAY_MS
                && may_go(backup)
                && (at + 1..backups.len()).rev().filter(can_replace).any(is_good)
            {
                self.remove(backup)?;
                faults.remove(&at);
                gone += 1;
            } else {
                stay.push(backup.clone());
            }
        }
        let freed = self.sweep(&stay)?;
        if let Some((at, fault)) = faults.into_iter().find_map(|(at, fault)| Some((at, fault?))) {
            bail!(
                "{} cannot be restored, so older backups were kept in its place. Run `tandem backup \
                 check`: {fault:#}",
                self.path_of(&backups[at]).display()
            );
        }
        Ok((gone, freed))
    }

    /// Recordings and stored files are left out: backups share their pieces, so an older backup has no better copy.
    fn read_back(&self, backup: &Backup) -> anyhow::Result<()> {
        if backup.records_checked {
            self.give(&backup.sqlite, |_| Ok(()))?;
        } else {
            check_records(self, backup)?;
        }
        check_state(self, backup)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_jump_of_the_clock_ages_no_backup() {
        let age = |made: &[u64], now: u64| {
            age_ms(&made.iter().map(|day| day * DAY_MS).collect::<Vec<_>>(), now * DAY_MS) / DAY_MS
        };
        assert_eq!(age(&[0, 7, 14], 14), 14);
        assert_eq!(age(&[0, 1, 366, 367], 367), 1);
        // After the correction, backups from the future hold nothing up.
        assert_eq!(age(&[0, 1, 2, 366], 2), 2);
        // Monthly ones age out a month late.
        assert_eq!(age(&[0, 30, 60, 90], 90), 60);
    }
}
