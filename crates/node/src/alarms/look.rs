//! Collects the alarm conditions that this node sees now.
//!
//! Reads presence, the replicated state and the statistics of other components, and changes none of them. The board decides how
//! long a condition must last to become an alarm.

use std::time::{Duration, Instant};

use tandem_center::{Center, Home, NodeId};
use tandem_history::Copier;
use tandem_host::alarms::Condition;
use tandem_protocol::alarm::Kind;

use super::flapping::Flapping;
use crate::node::{NoPlace, Node};

/// Entries by which a node may be behind: half a second's worth at 2,000 commits/s.
const LAG_ENTRIES_MAX: u64 = 1_000;

/// How far clocks may be apart. Time-outs are whole seconds.
const CLOCK_MS_MAX: u64 = 1_000;

/// How long syncing the log may take on average. A hundred times as long as on a good disk; a
/// call is answered after one or two.
const SYNC_SECONDS_MAX: f64 = 0.5;

const DISK_HANGS: &str = "the disk does not answer, so this node refuses calls and changes";

/// The longest gap between two rounds of copying the records while the copy is making progress.
const HISTORY_STILL_MAX: Duration = Duration::from_secs(60);

/// The average covers this many checks, a few seconds, because a single slow sync does not mean a failing disk.
const WINDOW_LOOKS: u32 = 50;

/// Counters from an earlier check, for conditions that are detected by their change.
#[derive(Debug, Default)]
pub(super) struct Before {
    disk: Disk,
    flapping: Flapping,
    /// Files copied up to the last check.
    copied: u64,
    backup: crate::files::BackupAge,
}

/// Whether the disk is failing, evaluated once per window.
#[derive(Debug, Default)]
struct Disk {
    looks: u32,
    /// The counters at the start of the window; none before the first.
    began: Option<Written>,
    /// What was wrong in the window before.
    why: Option<String>,
}

/// What was written since the start.
#[derive(Clone, Copy, Debug, Default)]
struct Written {
    syncs: u64,
    sync_seconds: f64,
    recordings_failed: u64,
}

/// All conditions that hold now.
pub(super) fn look(node: &Node, before: &mut Before) -> Vec<Condition> {
    // A removed node no longer takes part in the cluster, and no other node waits for it.
    if node.replica.is_removed() {
        return Vec::new();
    }
    // The node's view of the cluster is then old, and would blame the network.
    let disk_hangs = node.replica.disk_hangs();
    let mut found = if disk_hangs { Vec::new() } else { of_nodes(node, &mut before.flapping) };
    found.extend(of_rows(node).chain(crate::call_limits::alarms(node)));
    found.extend(crate::emergency::alarms(node));
    found.extend(node.https.alarm());
    found.extend(of_features(node).chain(of_clocks(node)).chain(node.alarms.of_queues()));
    let own = |kind, detail: String| Condition { kind, about: None, detail, mark: None };
    found.extend(of_disk_space(node).into_iter().map(|(kind, detail)| own(kind, detail)));
    let slow = before.disk.failure(Written::of(node));
    if let Some(why) = disk_hangs.then(|| DISK_HANGS.to_owned()).or(slow) {
        found.push(own(Kind::DiskFailing, why));
    }
    let purge =
        node.purge_failure.lock().unwrap_or_else(std::sync::PoisonError::into_inner).clone();
    found.extend(purge.map(|why| own(Kind::ErasurePending, why)));
    found.extend(node.speech.failures().map(|why| own(Kind::SpeechEngineFailed, why)));
    found.extend(before.backup.overdue(&node.config).map(|why| own(Kind::BackupOverdue, why)));
    let of_files = crate::files::problems(node, &mut before.copied);
    found.extend(of_files.into_iter().map(|(kind, detail)| own(kind, detail)));
    let verdicts = node.prober.verdicts().into_iter();
    let unreached = verdicts.filter(|(_, reached)| *reached == Some(false));
    let unreached: Vec<String> = unreached.map(|(name, _)| name.to_string()).collect();
    if !unreached.is_empty() {
        let detail = format!("no answer to OPTIONS from {}", unreached.join(", "));
        found.push(own(Kind::TrunkUnreached, detail));
    }
    let unregistered = node.prober.unregistered().into_iter();
    let unregistered: Vec<String> =
        unregistered.map(|(name, why)| format!("{name} ({why})")).collect();
    if !unregistered.is_empty() {
        let detail = format!("not registered with {}", unregistered.join(", "));
        found.push(own(Kind::TrunkUnregistered, detail));
    }
    let differ = node.files_differ();
    if !differ.is_empty() {
        let detail = format!(
            "the files of this node differ from the configuration in force in {}",
            differ.join(", ")
        );
        found.push(own(Kind::FilesDiffer, detail));
    } else if node.agree_on_records() == Some(false) {
        let detail = "the nodes' files differ in [records] or [history]: no records are deleted";
        found.push(own(Kind::FilesDiffer, detail.to_owned()));
    }
    if let Some(detail) = node.history.get().and_then(history_stopped) {
        found.push(own(Kind::HistoryStopped, detail));
    }
    if let Some(detail) = node.certificate_problems() {
        found.push(own(Kind::CertificateExpires, detail));
    }
    match node.admit() {
        Err(NoPlace::Overload) => {
            let ms = node.lag.get().as_millis();
            found.push(own(
                Kind::Overload,
                format!("new calls are refused; tasks run {ms} ms late"),
            ));
        }
        Err(place @ (NoPlace::Calls | NoPlace::Unacknowledged | NoPlace::OneAddress)) => {
            let detail = format!("new calls are refused: {}", place.reason());
            found.push(own(Kind::CallsFull, detail));
        }
        // These have their own alarms, or are intended.
        Err(NoPlace::Draining | NoPlace::DiskFull | NoPlace::DiskHangs | NoPlace::CutOff)
        | Ok(()) => (),
    }
    found
}

fn of_disk_space(node: &Node) -> Vec<(Kind, String)> {
    let (free, mut found) = (node.metrics.disk_free_bytes.get() >> 20, Vec::new());
    if node.has_no_room() {
        found.push((Kind::DiskLow, format!("{free} MB are left on it")));
    }
    if node.recordings_over_limit.load(std::sync::atomic::Ordering::Relaxed) {
        let detail =
            format!("recordings exceed [recording] disk_mb_max; {free} MB of the disk are free");
        found.push((Kind::RecordingsOverLimit, detail));
    }
    found
}

fn of_nodes(node: &Node, flapping: &mut Flapping) -> Vec<Condition> {
    let mut found = of_the_cluster(node);
    found.extend(part_in_the_cluster(node));
    for condition in &mut found {
        condition.detail += &crate::links::causes(node, condition.kind, condition.about);
    }
    if let Some(detail) = flapping.check(Instant::now(), node.metrics.nodes_missed_total.get()) {
        found.push(Condition { kind: Kind::NodesFlapping, about: None, detail, mark: None });
    }
    found
}

fn of_features(node: &Node) -> impl Iterator<Item = Condition> {
    node.features.services.iter().flat_map(|service| service.alarms(node))
}

fn of_rows(node: &Node) -> impl Iterator<Item = Condition> {
    let mut problems =
        node.features.problems.lock().unwrap_or_else(std::sync::PoisonError::into_inner).clone();
    problems.extend(node.archive.alarms());
    problems.extend(node.web.credentials.alarm());
    problems.into_iter().chain(crate::integrity::alarms(node)).map(|(kind, detail)| Condition {
        kind,
        about: None,
        detail,
        mark: None,
    })
}

fn of_clocks(node: &Node) -> Vec<Condition> {
    let own = |kind, detail: String| Condition { kind, about: None, detail, mark: None };
    let mut found = Vec::new();
    let ahead = node.replica.clock_ahead_ms();
    if ahead.unsigned_abs() > CLOCK_MS_MAX {
        let side = if ahead > 0 { "ahead of" } else { "behind" };
        let detail = format!("the clock is {} ms {side} the cluster's time", ahead.unsigned_abs());
        found.push(own(Kind::ClockOff, detail));
    }
    if let Some(jump) = node.clock_jump() {
        let days = jump.to.since_ms(jump.from) / 86_400_000;
        let detail =
            format!("the time has jumped by {days} days; deadlines and deletions are paused");
        found.push(own(Kind::ClockJumped, detail));
    }
    found
}

/// Why the records are not being copied, if the copy has stalled for some time.
fn history_stopped(copier: &Copier) -> Option<String> {
    let progress = copier.progress();
    let why = || progress.trouble.clone().unwrap_or_else(|| "no node copies the records".into());
    (progress.stands_still() > HISTORY_STILL_MAX).then(why)
}

/// The first cause that keeps this node from serving calls. Its consequences raise no further alarms.
fn part_in_the_cluster(node: &Node) -> Option<Condition> {
    let own = |kind, detail: String| Some(Condition { kind, about: None, detail, mark: None });
    if node.replica.status().role.leader.is_none() {
        return own(Kind::NoLeader, "no node leads, as far as this one knows".into());
    }
    if !node.lease.holds() {
        let ms = node.lease.lapsed().as_millis();
        return own(Kind::LeaseLost, format!("this node has had no lease for {ms} ms"));
    }
    let home = node.home.as_ref().map(|(home, _)| *home);
    // The service address should not be open here while another node holds it or this one drains.
    let is_to_be_here = node.replica.read_local(|machine| {
        let center = machine.center();
        let holder = home.and_then(|id| center.homes().find(|(other, _)| *other == id));
        let drains = center.node(node.id).is_some_and(|node| node.draining);
        !drains && holder.is_none_or(|(_, home)| home.holder == node.id)
    });
    if is_to_be_here && node.stations.of(home).is_none() {
        let detail = "the service address of this node is not open here".into();
        return own(Kind::AddressMissing, detail);
    }
    None
}

fn of_the_cluster(node: &Node) -> Vec<Condition> {
    let (missed, status) = (node.replica.missed(), node.replica.status());
    let mut found = node.replica.read_local(|machine| {
        let center = machine.center();
        let members = &status.members;
        // A node that was removed from the cluster is not reported missing, and its address stays where it is.
        let is_member =
            |node: NodeId| members.voters.contains(&node.0) || members.learners.contains(&node.0);
        let mut found = lost_nodes(center, is_member, |node| machine.lost_at(node));
        // A member that never had calls is not in the replicated state, but must still be reported missing. The log reports the
        // other members shortly, with a mark that all nodes share.
        for (id, ms) in missed {
            if center.node(NodeId(id)).is_none_or(|node| node.witness) {
                let detail = format!("node {id} has been silent for {ms} ms");
                found.push(Condition {
                    kind: Kind::NodeMissed,
                    about: Some(id),
                    detail,
                    mark: None,
                });
            }
        }
        found.extend(moved_homes(center, is_member));
        found
    });
    let is_lost = |node: u64| {
        let is_about = |lost: &Condition| lost.about == Some(node);
        found.iter().any(|lost| is_about(lost) && lost.kind != Kind::TakenOver)
    };
    let mut lagging = Vec::new();
    for peer in status.peers.iter().filter(|peer| status.role.leading && !is_lost(peer.node)) {
        let behind = status.commit.saturating_sub(peer.matched);
        let detail = if !peer.recently_active {
            format!("node {} does not receive the log", peer.node)
        } else if behind > LAG_ENTRIES_MAX {
            format!("node {} is {behind} entries behind", peer.node)
        } else {
            continue;
        };
        let (kind, about) = (Kind::NodeLagging, Some(peer.node));
        lagging.push(Condition { kind, about, detail, mark: None });
    }
    found.extend(lagging);
    found
}

fn lost_nodes(
    center: &Center,
    is_member: impl Fn(NodeId) -> bool,
    lost_at: impl Fn(NodeId) -> Option<u64>,
) -> Vec<Condition> {
    let lost = center.nodes().filter(|(id, node)| !node.up && !node.witness && is_member(*id));
    // A node that drained first was stopped on purpose, by `ctl drain` or by SIGTERM.
    let condition = |(id, node): (NodeId, &tandem_center::Node)| {
        let (kind, detail) = if node.draining {
            (Kind::NodeStopped, format!("node {id} was stopped and has not come back"))
        } else {
            (Kind::NodeMissed, format!("node {id} is lost; other nodes have its calls"))
        };
        Condition { kind, about: Some(id.0), detail, mark: lost_at(id) }
    };
    lost.map(condition).collect()
}

/// Service addresses held by another node although their own node takes calls. For a lost or drained node that is expected.
fn moved_homes(
    center: &Center,
    is_member: impl Fn(NodeId) -> bool,
) -> impl Iterator<Item = Condition> {
    let takes_calls = |id| center.node(id).is_some_and(|node| node.up && !node.draining);
    let is_moved = move |home: &Home| {
        home.holder != home.natural && is_member(home.natural) && takes_calls(home.natural)
    };
    let moved = center.homes().filter(move |(_, home)| is_moved(home));
    moved.map(|(_, home)| Condition {
        kind: Kind::TakenOver,
        about: Some(home.natural.0),
        detail: format!("the service address of node {} is at node {}", home.natural, home.holder),
        mark: Some(home.epoch.into()),
    })
}

impl Written {
    fn of(node: &Node) -> Self {
        Self {
            syncs: node.metrics.log_sync_seconds.get_sample_count(),
            sync_seconds: node.metrics.log_sync_seconds.get_sample_sum(),
            recordings_failed: node.engine.stats().recordings_failed,
        }
    }
}

impl Disk {
    /// The failure in the last complete window, if there was one.
    fn failure(&mut self, now: Written) -> Option<String> {
        let began = *self.began.get_or_insert(now);
        self.looks += 1;
        if self.looks >= WINDOW_LOOKS {
            let syncs = now.syncs - began.syncs;
            let average = (now.sync_seconds - began.sync_seconds) / syncs.max(1) as f64;
            let failed = now.recordings_failed - began.recordings_failed;
            self.why = if failed > 0 {
                Some(format!("{failed} recordings failed"))
            } else {
                let ms = average * 1_000.0;
                (average > SYNC_SECONDS_MAX).then(|| format!("syncing the log takes {ms:.0} ms"))
            };
            (self.looks, self.began) = (0, Some(now));
        }
        self.why.clone()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_disk_fails_when_it_is_slow_for_a_whole_window_and_not_for_one_sync() {
        let mut disk = Disk::default();
        let mut written = Written::default();
        let mut window = |syncs: u64, seconds: f64, failed: u64| {
            written.syncs += syncs;
            written.sync_seconds += seconds;
            written.recordings_failed += failed;
            (0..WINDOW_LOOKS).map(|_| disk.failure(written)).last().flatten()
        };
        assert_eq!(window(0, 0.0, 0), None);
        assert_eq!(window(100, 0.2 + 2.0, 0), None);
        assert_eq!(window(10, 8.0, 0).as_deref(), Some("syncing the log takes 800 ms"));
        assert_eq!(window(0, 0.0, 0), None);
        assert_eq!(window(0, 0.0, 3).as_deref(), Some("3 recordings failed"));
    }
}
