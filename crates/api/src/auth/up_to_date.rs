//! Keeps a lagging node from answering with stale data.
//!
//! Before it checks a token, a key or a password, the node applies all that any node has acknowledged. So a revoked key is refused
//! everywhere, and a client reads its own write at any node. That costs one round trip to the leader, which concurrent requests share.
//!
//! Without a majority, the node cannot know whether it is behind. It still serves people, who have to see their calls, call for
//! help, and find the fault. Programs can use another node, so their keys are refused.

use tandem_protocol::error::Unavailable;

use crate::state::Api;

/// Waits until the node's state is up to date, or the node is known to have no majority.
pub async fn wait(api: &Api) -> Result<(), Unavailable> {
    match require(api).await {
        Err(Unavailable::NoLeader | Unavailable::Removed) => Ok(()),
        result => result,
    }
}

/// Waits until the node's state is up to date. Fails with `NoLeader` or `Removed` if it has no majority.
pub async fn require(api: &Api) -> Result<(), Unavailable> {
    api.backend.require_up_to_date().await
}

/// The same for a browser phone, which shows no data. It may be needed for an emergency call, so it is refused only while a leader
/// is known.
pub async fn wait_for_phone(api: &Api) -> Result<(), Unavailable> {
    if api.backend.cluster().leader.is_none() {
        return Ok(());
    }
    wait(api).await
}
