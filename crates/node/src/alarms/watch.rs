//! The task that checks for alarms and reports them to the log, the metrics, subscribers and the webhook.
//!
//! A node sends its local alarms itself. The leader sends cluster-wide alarms, or every node does if there has been no leader
//! for some time. A new leader resends the active alarms, because it cannot know what its predecessor sent. The ids stay the
//! same, so receivers can drop duplicates.

use std::collections::BTreeSet;
use std::sync::{Arc, Weak};
use std::time::Duration;

use tandem_host::workers::{steady_now, ticks};
use tandem_protocol::alarm::{Alarm, Kind, Severity};
use tandem_settings::clock::unix_ms;

use super::board::{Board, Change};
use super::look::{Before, look};
use super::webhook::{Status, Webhook};
use crate::node::Node;

/// The interval between checks.
const LOOK_EVERY: Duration = Duration::from_millis(200);

/// Watches a node until it is dropped.
pub async fn watch(node: Weak<Node>) {
    let Some(first) = node.upgrade() else { return };
    let mut watch = Watch {
        board: Board::new(first.id.0),
        before: Before::default(),
        webhook: Webhook::start(&first.config.alarms, &first.metrics),
        told: BTreeSet::new(),
        members: BTreeSet::new(),
    };
    drop(first);
    let began = steady_now();
    let mut ticks = ticks(LOOK_EVERY);
    loop {
        ticks.tick().await;
        let Some(node) = node.upgrade() else { return };
        let now = u64::try_from((steady_now() - began).as_millis()).unwrap_or(u64::MAX);
        watch.turn(&node, now);
    }
}

struct Watch {
    board: Board,
    before: Before,
    webhook: Option<Webhook>,
    /// Alarms that this node has sent. Only active ones are kept, so there are few.
    told: BTreeSet<String>,
    /// The members that the metrics list.
    members: BTreeSet<u64>,
}

impl Watch {
    fn turn(&mut self, node: &Arc<Node>, now: u64) {
        let conditions = look(node, &mut self.before);
        let changes = self.board.observe((now, unix_ms()), &conditions);
        for change in &changes {
            log(change);
        }
        // The detail of a raised alarm changes too, as when a second trunk fails.
        if self.board.raised().map(|(_, alarm)| alarm).ne(node.alarms.standing().iter()) {
            self.show(node);
        }
        self.show_members(node);
        self.send(node, &changes);
    }

    fn show(&self, node: &Node) {
        for kind in Kind::all() {
            let standing = self.board.raised().filter(|(raised, _)| *raised == kind).count();
            node.metrics.alarm.with_label_values(&[kind.facts().name]).set(standing as i64);
        }
        node.alarms.stand(self.board.raised().map(|(_, alarm)| alarm.clone()).collect());
    }

    fn show_members(&mut self, node: &Node) {
        let members = node.replica.status().members;
        let now: BTreeSet<u64> = members.voters.iter().chain(&members.learners).copied().collect();
        for member in &now {
            let is_about = |(kind, alarm): (Kind, &Alarm)| {
                kind == Kind::NodeMissed && alarm.about == Some(*member)
            };
            let is_missed = self.board.raised().any(is_about);
            let gauge = node.metrics.node_missed.with_label_values(&[&member.to_string()]);
            gauge.set(is_missed.into());
        }
        for gone in self.members.difference(&now) {
            drop(node.metrics.node_missed.remove_label_values(&[&gone.to_string()]));
        }
        self.members = now;
    }

    fn send(&mut self, node: &Node, changes: &[Change]) {
        let send = |alarm: &Alarm, status| {
            for service in &node.features.services {
                service.alarm_changed(node, alarm, status == Status::Raised);
            }
            // A node without any state may have lost its disk, which must page.
            let webhook = self.webhook.as_ref().filter(|_| !node.is_trial());
            webhook.is_none_or(|webhook| webhook.send(alarm, status))
        };
        let leads = node.replica.status().role.leading;
        let alone = self.board.raised().any(|(kind, _)| kind == Kind::NoLeader);
        let is_ours = |kind: Kind| !kind.facts().of_cluster || leads || alone;
        for change in changes {
            if let Change::Cleared(kind, alarm) = change
                && (self.told.remove(&alarm.id) || is_ours(*kind))
            {
                send(alarm, Status::Cleared);
            }
        }
        for (kind, alarm) in self.board.raised() {
            // An alarm that does not fit into the queue is retried at the next check.
            if is_ours(kind) && !self.told.contains(&alarm.id) && send(alarm, Status::Raised) {
                self.told.insert(alarm.id.clone());
            }
        }
    }
}

fn log(change: &Change) {
    match change {
        Change::Raised(_, Alarm { id, name, severity, detail, action, .. }) => match severity {
            Severity::Page => tracing::error!(id, alarm = name, detail, action, "alarm raised"),
            Severity::Ticket => tracing::warn!(id, alarm = name, detail, action, "alarm raised"),
        },
        Change::Cleared(_, Alarm { id, name, .. }) => {
            tracing::info!(id, alarm = name, "alarm cleared");
        }
    }
}
