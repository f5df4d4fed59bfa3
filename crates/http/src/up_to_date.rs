//! Keeps a node that is behind from answering with the past.
//!
//! Before it checks a token, a key or a password, the node applies all that any node has acknowledged. So a revoked key is refused
//! everywhere, and a client reads its own write at any node. That costs one round trip to the leader, which concurrent requests share.
//!
//! Without a majority, the node cannot know whether it is behind. It still serves people, who have to see their calls, call for
//! help, and find the fault. Programs can use another node, so their keys are refused.

use std::time::Duration;

use tandem_node::node::Node;
use tandem_protocol::error::Unavailable;
use tandem_replica::ReadError;
use tokio::time::timeout;

use crate::shared::Api;

/// How long a node tries to catch up. It then says that it is behind.
const CATCH_UP_TIMEOUT: Duration = Duration::from_secs(10);

/// Waits until the node's state is up to date, or the node is known to have no majority.
pub(crate) async fn wait(api: &Api) -> Result<(), Unavailable> {
    match require(api).await {
        Err(Unavailable::NoLeader | Unavailable::Removed) => Ok(()),
        result => result,
    }
}

/// Waits until the node's state is up to date. Fails with `NoLeader` or `Removed` if it has no majority.
pub(crate) async fn require(api: &Api) -> Result<(), Unavailable> {
    let Some(node) = api.backend.running() else { return Ok(()) };
    if node.replica.is_removed() {
        return Err(Unavailable::Removed);
    }
    if node.is_alone() && node.has_joined() {
        return Ok(());
    }
    if node.is_cut_off() && has_no_majority(&node) {
        return Err(Unavailable::NoLeader);
    }
    match timeout(CATCH_UP_TIMEOUT, node.replica.read_linear(|_| ())).await {
        Ok(Ok(())) => Ok(()),
        Ok(Err(ReadError::NoLeader)) if has_no_majority(&node) => Err(Unavailable::NoLeader),
        Ok(Err(ReadError::NoLeader)) | Err(_) => Err(Unavailable::CatchingUp),
        Ok(Err(error @ (ReadError::DiskHangs | ReadError::Quarantined | ReadError::Stopped))) => {
            Err(error.into())
        }
    }
}

/// The same for a browser phone, which shows no data. It may be needed for an emergency call, so it is refused only while a leader
/// is known.
pub(crate) async fn wait_for_phone(api: &Api) -> Result<(), Unavailable> {
    if api.backend.cluster().leader.is_none() {
        return Ok(());
    }
    wait(api).await
}

/// A node that has not joined since its start may have been down for any time, and does not count.
fn has_no_majority(node: &Node) -> bool {
    node.has_joined() && node.replica.status().role.leader.is_none()
}
