//! The job leader's loop that proposes the routing requests of features.

use std::sync::Weak;

use tandem_center::Command;
use tandem_host::workers::wait_for_entry;
use tandem_store::tasks;

use crate::node::Node;

/// Proposes the routing requests that features have written.
pub(super) async fn route_tasks(node: Weak<Node>) {
    let Some(mut entries) = node.upgrade().map(|node| node.events.entries()) else { return };
    let mut leads = false;
    loop {
        wait_for_entry(&mut entries, leads).await;
        let Some(node) = node.upgrade() else { return };
        leads = node.is_job_leader();
        if !leads || !entries.has_changed().unwrap_or_default() {
            continue;
        }
        entries.mark_unchanged();
        let through = node.replica.read_local(|machine| machine.center().wants_through());
        match node.ask(move |from| tasks::after(from, through)).await {
            Ok(wants) if wants.is_empty() => continue,
            Ok(wants) => {
                leads = node.propose(&Command::Wants(wants)).await.is_ok_and(|of| of.reply.is_ok());
            }
            Err(_) => leads = false,
        }
        entries.mark_changed();
    }
}
