//! When records expire: by `[centre.records]` or `[records]`, once all nodes have the same rule.
//!
//! Proposes one short period at a time, oldest first, and keeps no state: the next node to do this work finds what is left. It
//! never expires records that the PostgreSQL copy may lack, and passes that copy its own retention period.

use std::sync::Weak;
use std::time::Duration;

use tandem_center::record::Period;
use tandem_center::{Command, Millis, Reply};
use tandem_history::expiry::Retention;
use tandem_host::workers::{rest, steady_now};
use tandem_records::retention::{bytes_used, first_part};
use tandem_settings::clock::unix_ms;
use tandem_settings::config::sections::Records;
use tandem_store::Reader;

use super::{LOOK_EVERY, STEP_EVERY, TOUR_EVERY};
use crate::node::Node;

/// Days that are never deleted for want of room: a limit that is far too small must not take today's.
const DAYS_MIN: u32 = 7;

/// How old the copy may be. What expires is a day old at least.
const COPY_BEHIND_MAX: Duration = Duration::from_secs(600);

/// Enforces the retention of records until the node is dropped.
pub(super) async fn watch(node: Weak<Node>) {
    let (mut from, mut next_tour, mut differed) = (None, steady_now(), false);
    let mut rule = 0;
    loop {
        rest(if from.is_some() { STEP_EVERY } else { LOOK_EVERY }).await;
        let began = steady_now();
        let Some(node) = node.upgrade() else { return };
        let differ = node.agree_on_records() == Some(false);
        if !std::mem::replace(&mut differed, differ) && differ {
            tracing::warn!(
                "the nodes' files differ in [records] or [history]: no records are deleted"
            );
        }
        if let Some(copier) = node.history.get() {
            copier.set_retention(retention_of_copy(&node));
        }
        let now = node.own_marks().records;
        if std::mem::replace(&mut rule, now) != now {
            (from, next_tour) = (None, began);
        }
        let begins = from.take().unwrap_or_default();
        if began < next_tour || !is_job_leader(&node) || node.clock_jump().is_some() {
            continue;
        }
        match step(&node, begins).await {
            Ok(Some(next)) => from = Some(next),
            Ok(None) => next_tour = began + TOUR_EVERY,
            Err(error) => tracing::warn!(%error, "old records are not deleted now"),
        }
    }
}

/// Records that the nodes delete for want of room stay in the copy until they are too old.
fn retention_of_copy(node: &Node) -> Option<Retention> {
    let own = node.config.history.keep_days;
    let days = own.or(node.current_in_force()?.config.records().keep_days)?;
    let before_ms = unix_ms().cast_signed() - i64::from(days.get()) * 86_400_000;
    let is_sure = node.agree_on_records() == Some(true) && node.clock_jump().is_none();
    is_sure.then_some(Retention { before_ms, is_for_the_copy: own.is_some() })
}

fn is_job_leader(node: &Node) -> bool {
    let copy = node.history.get().map(|copier| copier.progress());
    let is_copied =
        copy.is_none_or(|copy| copy.copied.is_some() && copy.behind() < COPY_BEHIND_MAX);
    node.is_job_leader() && is_copied && node.agree_on_records() == Some(true)
}

/// Expires one period. Returns where the next begins, if there is one.
async fn step(node: &Node, from: Millis) -> anyhow::Result<Option<Millis>> {
    let reader = Reader::of_node(&node.config.node.data);
    // Deleting for room would take the oldest calls, which are in the archive and hardly take any. An alarm says so instead.
    let is_archiving = node.config.history.archive_after_days.is_some()
        || reader.ask(tandem_records::archive::is_in_use).await?;
    let bytes = if is_archiving { 0 } else { reader.ask(bytes_used).await? };
    let in_force = node.current_in_force();
    let Some(days) = in_force.and_then(|of| days_kept(of.config.records(), bytes)) else {
        return Ok(None);
    };
    let kept_ms = u64::from(days) * 86_400_000;
    // A minute later than allowed, which the leader's clock may be behind.
    let before = Millis(unix_ms().saturating_sub(kept_ms + 60_000));
    if before <= from {
        return Ok(None);
    }
    let catalog = node.features.catalog.clone();
    let (period, has_any) =
        reader.ask(move |of| first_part(of, &catalog, Period { from, before })).await?;
    if has_any {
        let due = period.before.plus_ms(kept_ms);
        let answer = node.propose(&Command::Expire { period, due }).await?;
        if answer.reply != Ok(Reply::Done) {
            tracing::warn!("old records are not deleted: the leader's clock is behind this node's");
            return Ok(None);
        }
        node.replica.recorded(answer.index).await?;
        tracing::debug!(before = %period.before, "old records were deleted");
    }
    Ok(Some(period.before).filter(|next| *next < before))
}

/// How many days to keep when the records have this size; none if all are kept.
fn days_kept(rule: &Records, bytes: u64) -> Option<u32> {
    let for_room = rule.disk_mb_max.filter(|max| bytes > max.get() << 20).map(|_| DAYS_MIN);
    rule.keep_days.map(|days| days.get()).into_iter().chain(for_room).min()
}

#[cfg(test)]
mod tests {
    use tandem_settings::config::Config;

    use super::*;

    #[test]
    fn records_that_take_too_much_room_are_kept_for_a_week_at_least() {
        let kept = |keys: &str| {
            let config =
                Config::parse(&format!("[records]\n{keys}"), "test.toml".as_ref()).unwrap();
            [10, 11].map(|megabytes| days_kept(config.records(), megabytes << 20))
        };
        assert_eq!(kept(""), [None, None]);
        assert_eq!(kept("disk_mb_max = 10"), [None, Some(7)]);
        assert_eq!(kept("disk_mb_max = 10\nkeep_days = 400"), [Some(400), Some(7)]);
        assert_eq!(kept("disk_mb_max = 10\nkeep_days = 2"), [Some(2), Some(2)]);
    }
}
