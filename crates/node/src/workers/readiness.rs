//! Whether this node's records have the configured channels and order types yet.
//!
//! They reach the records a moment after the start. Until then requests for them would be refused as
//! unknown, so the node is not ready. Only watches: the node that runs the jobs proposes them.

use std::sync::Weak;
use std::time::Duration;

use tandem_host::service::Preparation;
use tokio::time::{Instant, sleep, timeout};

use super::setup;
use crate::node::Node;

/// How long the node waits, from when it may act for the cluster. Then it is ready without them, because
/// calls do not need them and they may not come for long: a node is
/// down or has other files, or a disk is full.
const WAIT_MAX: Duration = Duration::from_secs(10);

/// How long the answer to a publication waits. An import of work orders holds new order types back until it ends.
const PUBLICATION_WAIT_MAX: Duration = Duration::from_secs(5);

/// The polling interval while the node waits, and afterwards.
const LOOK_EVERY: Duration = Duration::from_millis(50);
const LOOK_LATE_EVERY: Duration = Duration::from_secs(2);

impl Node {
    /// Waits until the next request to this node can use what was just published. Returns whether that was in time.
    pub async fn wait_for_publication(&self) -> bool {
        let waiting = async {
            while !is_set_up(self).await {
                sleep(LOOK_EVERY).await;
            }
        };
        timeout(PUBLICATION_WAIT_MAX, waiting).await.is_ok()
    }
}

async fn is_set_up(node: &Node) -> bool {
    setup::missing(node).await.is_ok_and(|missing| missing.is_some_and(|all| all.is_empty()))
}

pub(super) async fn watch(node: Weak<Node>) {
    let (mut since, mut pause) = (None, LOOK_EVERY);
    loop {
        sleep(pause).await;
        let Some(node) = node.upgrade() else { return };
        if !node.lease.has_held() {
            continue;
        }
        if is_set_up(&node).await {
            node.features.preparation.send_replace(Preparation::Done);
            return;
        }
        if since.get_or_insert_with(Instant::now).elapsed() >= WAIT_MAX
            && node.features.preparation.send_replace(Preparation::Overdue) == Preparation::Waiting
        {
            tracing::warn!(
                "the channels and order types of this node's configuration are not in force"
            );
            pause = LOOK_LATE_EVERY;
        }
    }
}
