//! What the Raft thread does when a node seems lost, so that no step of a failover waits for a timer.

use std::sync::PoisonError;

use tandem_cluster::Role;

use super::identity;
use super::links::probe;
use super::machine::Machine;
use super::presence::moment;
use super::thread::RaftThread;

impl<M: Machine> RaftThread<M> {
    /// A follower starts the election early, and a leader notifies the state machine.
    pub(super) fn follow_presence(&mut self) {
        let (presence, now) = (self.shared.present.machine(), moment());
        let (suspected, missed) = (presence.suspected_leader(now), presence.missed(now).len());
        drop(presence);
        if let Some(leader) = suspected {
            self.driver.suspect(leader);
        }
        if missed > std::mem::replace(&mut self.state.missed, missed) {
            self.shared.machine.read().unwrap_or_else(PoisonError::into_inner).node_missed();
        }
    }

    pub(super) fn role_changed(&mut self, role: Role) {
        tracing::info!(?role, "the leader changed");
        self.shared.metrics.raft_leader_changes_total.inc();
        self.shared.present.set_role(role);
        self.links.common().admission.set_view(identity::view(&self.driver));
        if role.leading {
            probe::repeat_refused(self.links.common());
        }
        self.publish();
        self.shared.machine.write().unwrap_or_else(PoisonError::into_inner).role_changed(role);
    }
}
