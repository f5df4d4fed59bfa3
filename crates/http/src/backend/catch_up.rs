//! Brings a node's state up to date before it answers a request.

use std::time::Duration;

use tandem_node::node::Node;
use tandem_protocol::error::Unavailable;
use tandem_replica::ReadError;
use tokio::time::timeout;

/// How long a node tries to catch up. It then says that it is behind.
const CATCH_UP_TIMEOUT: Duration = Duration::from_secs(10);

/// Fails with `NoLeader` or `Removed` if the node has no majority.
pub(crate) async fn require(node: &Node) -> Result<(), Unavailable> {
    if node.replica.is_removed() {
        return Err(Unavailable::Removed);
    }
    if node.is_alone() && node.has_joined() {
        return Ok(());
    }
    if node.is_cut_off() && has_no_majority(node) {
        return Err(Unavailable::NoLeader);
    }
    match timeout(CATCH_UP_TIMEOUT, node.replica.read_linear(|_| ())).await {
        Ok(Ok(())) => Ok(()),
        Ok(Err(ReadError::NoLeader)) if has_no_majority(node) => Err(Unavailable::NoLeader),
        Ok(Err(ReadError::NoLeader)) | Err(_) => Err(Unavailable::CatchingUp),
        Ok(Err(error @ (ReadError::DiskHangs | ReadError::Quarantined | ReadError::Stopped))) => {
            Err(error.into())
        }
    }
}

/// A node that has not joined since its start may have been down for any time, and does not count.
fn has_no_majority(node: &Node) -> bool {
    node.has_joined() && node.replica.status().role.leader.is_none()
}
