//! Keeps a node that is behind from answering with the past.
//!
//! Before a request is authorised, the node applies all that any node has acknowledged. So a revoked key is refused everywhere, and
//! a client reads its own write at any node. That costs one round trip to the leader, which concurrent requests share.

use tandem_node::node::Node;
use tandem_protocol::error::Unavailable;
use tandem_replica::ReadError;

/// Waits until the node's state is up to date. Without a majority that cannot be known, and the node answers with what it has,
/// so that people can look up the customers to whom they are talking.
pub(crate) async fn wait(node: &Node) -> Result<(), Unavailable> {
    let has_no_majority = || node.has_joined() && node.replica.status().role.leader.is_none();
    let is_only_node = node.is_alone() && node.has_joined();
    if is_only_node || node.replica.is_removed() || node.is_cut_off() && has_no_majority() {
        return Ok(());
    }
    match node.replica.read_linear(|_| ()).await {
        Ok(()) => Ok(()),
        Err(ReadError::NoLeader) if has_no_majority() => Ok(()),
        Err(ReadError::NoLeader) => Err(Unavailable::CatchingUp),
        Err(error @ (ReadError::DiskHangs | ReadError::Quarantined | ReadError::Stopped)) => {
            Err(error.into())
        }
    }
}
