//! The table `sip_subscription`, by which a node continues the subscriptions of a lost node, or its own after a restart.
//!
//! Only the beginning, a move and the end of a subscription are stored, in batches and after the phone has its answer.
//! Refreshes and NOTIFYs cost no commit. So an adopted subscription gets a full period, unless its phone does not answer.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Weak;
use std::time::{Duration, Instant};

use tandem_center::{Center, HomeId, NodeId};
use tandem_sip::wire::Peer;
use tandem_store::{Failure, Rules, Transaction, all, json, of_json};

use super::subscription::{Stored, Subscription};
use super::{TICK, cluster_time_ms};
use crate::node::Node;

/// Subscriptions in one command. The largest possible ones still fit.
const BATCH_MAX: usize = 40;

/// The rules of the table.
#[derive(Debug)]
pub struct StoredSubscriptions;

impl Rules for StoredSubscriptions {
    const NAME: &str = "sip-subscriptions";
    const SCHEMA: &str = "CREATE TABLE IF NOT EXISTS sip_subscription (tag TEXT PRIMARY KEY NOT NULL, subscription TEXT NOT NULL) WITHOUT ROWID;";
    /// Tags, each with its subscription as JSON, or without if it has ended.
    type Command = Vec<(String, Option<String>)>;
    type Output = ();

    fn describe(changes: &Self::Command) -> (String, String) {
        ("stored".to_owned(), format!("{} subscriptions", changes.len()))
    }

    fn apply(tx: &Transaction<'_>, changes: Self::Command) -> Result<(), Failure> {
        for (tag, subscription) in changes {
            match subscription {
                Some(text) => {
                    tx.run("INSERT OR REPLACE INTO sip_subscription VALUES (?1, ?2)", [tag, text])?;
                }
                None => tx.run("DELETE FROM sip_subscription WHERE tag = ?1", [tag])?,
            }
        }
        Ok(())
    }
}

/// What decides which node serves a subscription.
#[derive(Debug, PartialEq, Eq)]
struct Topology {
    up: BTreeSet<NodeId>,
    /// The holder and the epoch of each service address.
    homes: BTreeMap<HomeId, (NodeId, u32)>,
    /// While this node had no lease, another may have served its phones.
    lease: u64,
}

impl Topology {
    fn of(center: &Center, lease: u64) -> Self {
        Self {
            up: center.nodes().filter(|(_, node)| node.up).map(|(id, _)| id).collect(),
            homes: center.homes().map(|(id, home)| (id, (home.holder, home.epoch))).collect(),
            lease,
        }
    }

    fn holder(&self, stored: &Stored) -> Option<NodeId> {
        Some(self.homes.get(&stored.home?)?.0).filter(|holder| self.up.contains(holder))
    }

    fn server(&self, stored: &Stored) -> Option<NodeId> {
        self.holder(stored).or(self.up.get(&stored.node).or(self.up.first()).copied())
    }
}

/// The worker.
pub(crate) async fn synchronise(node: Weak<Node>) {
    let mut known = None;
    loop {
        tandem_host::workers::tick(TICK).await;
        let Some(node) = node.upgrade() else { return };
        if let Err(error) = step(&node, &mut known).await {
            tracing::debug!(%error, "subscriptions are not stored or adopted yet");
        }
    }
}

async fn step(node: &Node, known: &mut Option<Topology>) -> anyhow::Result<()> {
    if node.lease.holds() {
        save(node).await?;
        let lease = node.replica.lease_number();
        let topology = node.replica.read_local(|machine| Topology::of(machine.center(), lease));
        if known.as_ref() != Some(&topology) {
            let text = "SELECT tag, subscription FROM sip_subscription";
            let rows = node.ask(|db| all(db, text, [], |row| Ok((row.get(0)?, of_json(row, 1)?))));
            adopt(node, &topology, rows.await?);
            *known = Some(topology);
        }
    }
    Ok(())
}

async fn save(node: &Node) -> anyhow::Result<()> {
    loop {
        let changes: Vec<_> = {
            let table = &mut *node.subscriptions.lock();
            let tags = std::iter::from_fn(|| table.unsaved.pop_first()).take(BATCH_MAX);
            tags.map(|tag| (tag.clone(), table.active.get(&tag).map(|of| json(&of.stored))))
                .collect()
        };
        if changes.is_empty() {
            return Ok(());
        }
        if let Err(error) = node.execute::<StoredSubscriptions>(&changes).await {
            node.subscriptions.lock().unsaved.extend(changes.into_iter().map(|(tag, _)| tag));
            return Err(error);
        }
    }
}

/// Takes the subscriptions that are this node's now, and forgets those that are another's.
fn adopt(node: &Node, topology: &Topology, rows: Vec<(String, Stored)>) {
    let expires =
        Instant::now() + Duration::from_secs(node.config.sip.register_seconds_max.get().into());
    // A node that has just started may not have applied a recent command yet.
    let now_ms = cluster_time_ms(node).max(tandem_settings::clock::unix_ms());
    let table = &mut *node.subscriptions.lock();
    for (tag, mut stored) in rows {
        if table.unsaved.contains(&tag) {
            continue;
        }
        if topology.server(&stored) != Some(node.id) {
            table.active.remove(&tag);
            continue;
        }
        // The first document has version 0 (RFC 4235 §4.1).
        if table.active.get(&tag).is_some_and(|new| new.stored.dialog.last_cseq() == 0) {
            continue;
        }
        // Its address has not come along. The Contact of the next NOTIFY tells the phone ours.
        if topology.holder(&stored).is_none() && !node.sockets.is_open(stored.peer.local) {
            let local = node.stations.own().facing(stored.peer.remote);
            stored.move_to(node, Peer { local, ..stored.peer });
            table.active.remove(&tag);
            table.unsaved.insert(tag.clone());
        }
        // The lost node may have resumed it within this very tick, and used that tick's CSeq.
        let ahead_ms = if table.active.contains_key(&tag) { 0 } else { TICK.as_millis() as u64 };
        table
            .active
            .entry(tag)
            .or_insert_with(|| Subscription::new(stored, expires))
            .resume(now_ms + ahead_ms);
    }
}
