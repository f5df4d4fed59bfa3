//! Starts actors for the calls that this node owns.
//!
//! Compares the replicated state with the running actors after a start, a new lease, or the opening of an address. It
//! makes no decisions: the state names each call's owner.

use std::sync::Arc;
use std::sync::atomic::Ordering;

use tandem_center::{Call, CallId, Center};

use super::State;
use crate::actors::{call, homes};

impl State {
    pub(super) fn serve(&self, call: Arc<Call>) {
        if call.owner != self.node.id || self.node.router.call(call.id).is_some() {
            return;
        }
        if !self.node.lease.has_held() {
            // The state on disk at startup may be stale, and its calls may have moved. All calls are checked after the
            // first lease.
            return;
        }
        if !self.is_open_for(&call) {
            // All calls are checked again when the address opens.
            return;
        }
        let id = call.id;
        if call.epoch == 0 && self.node.router.was_refused(id) {
            // The caller has had its final response, so no actor may send another.
            if call.has_ended() {
                return self.node.cleared(id);
            }
            tracing::info!(call = %id, "committed after its caller was refused: it is ended");
            self.node.propose_then(&call::end_of_refused(id), |_| ());
            return;
        }
        // Messages for its legs wait for the actor. Unbound, they would get a 481 or be taken for a new call.
        for name in call.legs.values().filter_map(|leg| call::committed_name(&leg.wire)) {
            self.node.router.bind(name.as_bytes(), id);
        }
        let arguments = call::Arguments::Committed { node: Arc::clone(&self.node), call };
        self.node.actors.start_call(&self.node, id, arguments);
        // Changes that were committed meanwhile had no actor to go to.
        self.node.replica.read_local(|machine| {
            if let (Some(actor), Some(call)) =
                (self.node.router.call(id), machine.center().call(id))
            {
                drop(actor.send_message(call::Message::Changed(Arc::clone(call))));
            }
        });
    }

    pub(super) fn serve_if_ours(&self, id: CallId) {
        let call = self.node.replica.read_local(|machine| machine.center().call(id).cloned());
        if let Some(call) = call {
            self.serve(call);
        }
    }

    /// Whether the address of a call is open here, since it came here last. A call whose home nobody
    /// knows any more is served at the node's own address.
    pub(super) fn is_open_for(&self, call: &Call) -> bool {
        let epoch = |center: &Center| {
            let held = center.homes().find(|(id, _)| Some(*id) == call.home);
            held.map(|(id, home)| (id, home.epoch))
        };
        let held = self.node.replica.read_local(|machine| epoch(machine.center()));
        held.is_none_or(|(id, epoch)| self.node.stations.taken_in(id) == Some(epoch))
    }

    /// Notifies the actors of calls that the cluster does not know. Arrivals read while another node had their address
    /// hold ports that its calls need, and forgotten calls have ended elsewhere.
    fn look_at_unknown(&self) {
        for (id, actor) in self.node.router.served() {
            if self.node.replica.read_local(|machine| machine.center().call(id).is_none()) {
                drop(actor.send_message(call::Message::NotKnown));
            }
        }
    }

    /// Refuses the callers who wait for the hanging disk of a single node. In a cluster, the others may have committed their
    /// calls, and answer them after the takeover.
    pub(super) fn refuse_stuck_arrivals(&self) {
        let waits = self.node.arrivals_uncommitted.load(Ordering::Relaxed) > 0;
        if waits && self.node.is_alone() && self.node.replica.disk_hangs() {
            for (_, actor) in self.node.router.served() {
                drop(actor.send_message(call::Message::DiskHangs));
            }
        }
    }

    pub(super) fn look_at_people(&self, people: Vec<tandem_center::AgentId>) {
        self.node.follow_published();
        for id in people {
            let exists =
                self.node.replica.read_local(|machine| machine.center().agent(&id).is_some());
            self.node.actors.follow_person(&self.node, id, exists);
        }
    }

    pub(super) fn look_at_all(&self) {
        // Before the first lease, `serve` starts no call. A node that is alone has its lease before it has applied its log.
        let restores_calls =
            self.node.lease.has_held() && self.node.caught_up.load(Ordering::Acquire);
        self.look_at_unknown();
        self.node.follow_published();
        let node = self.node.id;
        let (unserved, queues, agents) = self.node.replica.read_local(|machine| {
            let center = machine.center();
            let ours = center.calls().filter(|call| call.owner == node);
            // Sent under the state's lock, so that an actor never gets a newer state before an older one.
            let unserved: Vec<_> = ours
                .filter(|call| match self.node.router.call(call.id) {
                    Some(actor) => {
                        drop(actor.send_message(call::Message::Changed(Arc::clone(call))));
                        false
                    }
                    None => true,
                })
                .cloned()
                .collect();
            let queues = center.queues().map(|queue| queue.id.clone()).collect();
            let agents = center.agents().map(|agent| agent.id.clone()).collect();
            // A snapshot does not say which sessions it has changed.
            for lost in center.sessions().filter(|session| session.deadline().is_some()) {
                self.node
                    .actors
                    .tell_agent(&lost.agent, || crate::actors::agent::Message::SessionChanged);
            }
            (unserved, queues, agents)
        });
        for call in unserved {
            self.serve(call);
        }
        self.node.calls_restored.fetch_or(restores_calls, Ordering::Release);
        self.node.actors.follow_directory(&self.node, &queues, &agents);
        self.node.actors.tell_homes(homes::Message::Look);
    }
}
