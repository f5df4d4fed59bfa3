//! Local calls: emergency calls that this node connects without the cluster.
//!
//! Each has a private copy of the centre in place of the log, and an ordinary actor. No other node knows it, so it needs no
//! lease, and it ends with this node.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, Weak};
use std::time::{Duration, Instant};

use tandem_center::emergency::{EmergencyCall, LocalCallReport};
use tandem_center::record::Ended;
use tandem_center::{
    AgentCommand, AgentId, CallId, Cause, Cdr, Center, Command, CommandId, HomeId, Millis, Record,
    Rejected, Reply, Seen,
};
use tandem_replica::{Answer, ProposalError};

use crate::actors::call;
use crate::node::Node;

/// How often a waiting emergency call checks whether it must continue without the cluster, and a local call checks its timers.
pub(crate) const CHECK_EVERY: Duration = Duration::from_millis(50);

/// How long an emergency call waits for its commit where no other node can get it. An election is usually shorter.
const COMMIT_WAIT: Duration = Duration::from_millis(750);

/// After so long without a lease, a majority would have taken this node's addresses. What still arrives has no other node.
const ISOLATED_AFTER: Duration = Duration::from_millis(600);

/// The local calls that are in progress, or not recorded yet.
#[derive(Debug, Default)]
pub(crate) struct LocalCalls(Mutex<BTreeMap<CallId, Arc<LocalCall>>>);

/// One of them.
#[derive(Debug)]
pub(crate) struct LocalCall {
    pub(super) id: CallId,
    /// The service address that it uses.
    home: Option<HomeId>,
    /// The desk's command that dialled it.
    given_by: Option<(AgentId, CommandId)>,
    began: (Instant, Millis),
    state: Mutex<State>,
}

#[derive(Clone, Debug)]
struct State {
    center: Center,
    end: Option<(Cdr, Ended)>,
}

impl LocalCalls {
    pub(crate) fn get(&self, id: CallId) -> Option<Arc<LocalCall>> {
        locked(&self.0).get(&id).cloned()
    }

    pub(super) fn all(&self) -> Vec<Arc<LocalCall>> {
        locked(&self.0).values().cloned().collect()
    }

    pub(super) fn remove(&self, id: CallId) {
        locked(&self.0).remove(&id);
    }

    /// Whether a call in progress needs this address to stay here.
    pub(crate) fn use_address(&self, home: HomeId) -> bool {
        self.all().iter().any(|call| call.home == Some(home) && !call.has_ended())
    }
}

impl LocalCall {
    /// Applies a command at once, and tells the call's actor.
    pub(crate) fn apply(&self, node: &Node, command: Command) -> Result<Reply, Rejected> {
        let mut state = locked(&self.state);
        let (reply, has_changed) = state.apply(self.id, self.now(), command)?;
        // Under the lock, so that values arrive in order.
        if has_changed
            && let (Some(actor), Some(call)) =
                (node.router.call(self.id), state.center.call(self.id))
        {
            drop(actor.send_message(call::Message::Changed(Arc::clone(call))));
        }
        Ok(reply)
    }

    pub(super) fn has_ended(&self) -> bool {
        locked(&self.state).end.is_some()
    }

    /// The caller and the emergency number.
    pub(super) fn dialled(&self) -> Option<EmergencyCall> {
        let dialled = locked(&self.state).center.emergency().calls.front().cloned()?;
        Some(EmergencyCall { index: self.id.0, ..dialled })
    }

    /// The report as it is, without an end while the call lasts.
    pub(super) fn report(&self) -> Option<LocalCallReport> {
        Some(LocalCallReport { dialled: self.dialled()?, end: locked(&self.state).end.clone() })
    }

    /// The report that would be true if the node died now.
    pub(super) fn final_report(&self) -> Option<LocalCallReport> {
        let mut state = locked(&self.state).clone();
        let legs = Vec::from_iter(state.center.call(self.id)?.legs.keys().copied());
        for leg in legs {
            let ended = Seen::LegEnded { leg, cause: Cause::Failed }.of(self.id);
            let _is_over_already = state.apply(self.id, self.now(), ended);
        }
        Some(LocalCallReport { dialled: self.dialled()?, end: Some(state.end?) })
    }

    fn now(&self) -> Millis {
        let (instant, time) = self.began;
        Millis(time.0 + instant.elapsed().as_millis() as u64)
    }
}

impl State {
    /// The reply, and whether the call has changed.
    fn apply(
        &mut self,
        id: CallId,
        at: Millis,
        command: Command,
    ) -> Result<(Reply, bool), Rejected> {
        let outcome = self.center.apply_alike(self.center.index() + 1, at, command)?;
        let (mut cdr, mut ended) = (None, None);
        for record in outcome.records {
            if let Record::Cdr(record) = record {
                cdr = Some(*record);
            } else if let Record::Timeline(record) = record {
                ended = Some(*record);
            }
        }
        self.end = self.end.take().or(cdr.zip(ended));
        Ok((outcome.reply, outcome.touched.calls.contains(&id)))
    }
}

impl Node {
    /// Whether this node has been without a lease for so long that any majority has replaced it.
    pub(crate) fn is_isolated(&self) -> bool {
        !self.lease.holds() && self.leaseless.get() >= ISOLATED_AFTER
    }

    /// Whether another node could take this one's addresses, and with them its callers.
    pub(crate) fn can_be_replaced(&self) -> bool {
        self.address.is_some() && !self.is_alone()
    }

    /// Whether an emergency call that has waited so long for its commit has to become a local call. Where addresses move, one
    /// that began too early would lose its address. An overloaded node would make it wait for three commits.
    pub(crate) fn must_call_locally(&self, waited: Duration) -> bool {
        self.is_isolated()
            || self.lease.holds()
                && self.lag.get() > self.config.limits.task_delay_ms_max.duration()
            || !self.can_be_replaced() && (waited >= COMMIT_WAIT || self.replica.disk_hangs())
    }

    /// Reads the centre that has this call.
    pub(crate) fn read_center_of<T>(&self, call: CallId, read: impl FnOnce(&Center) -> T) -> T {
        match self.local_calls.get(call) {
            Some(local) => read(&locked(&local.state).center),
            None => self.replica.read_local(|machine| read(machine.center())),
        }
    }

    /// Prepares a local call. Its first command follows.
    pub(crate) fn begin_local_call(
        self: &Arc<Self>,
        id: CallId,
        home: Option<HomeId>,
        given_by: Option<(AgentId, CommandId)>,
    ) -> Arc<LocalCall> {
        tracing::warn!(call = %id, "an emergency call cannot be committed, so this node connects it by itself");
        self.journal.local(id);
        let center = self
            .replica
            .read_local(|machine| machine.center().for_local_call(Millis(self.replica.log_time())));
        let began = (Instant::now(), center.at());
        let state = Mutex::new(State { center, end: None });
        let call = Arc::new(LocalCall { id, home, given_by, began, state });
        locked(&self.local_calls.0).insert(id, Arc::clone(&call));
        tokio::spawn(keep_time(Arc::downgrade(self), Arc::downgrade(&call)));
        call
    }

    /// Carries out a desk's command that dials an emergency number, with the cluster or else without it. None for any other.
    pub async fn dial_emergency(
        self: &Arc<Self>,
        command: &Command,
    ) -> Option<Result<Answer<Result<Reply, Rejected>>, ProposalError>> {
        let Command::Desk { agent, id, order: AgentCommand::Dial { call, to, .. } } = command
        else {
            return None;
        };
        if !self.is_emergency_number(to) {
            return None;
        }
        let given_by = Some((agent.clone(), id.clone()));
        let answer = |reply| {
            let (index, at) =
                self.replica.read_local(|it| (it.center().index(), it.center().at().0));
            Some(Ok(Answer { index, at, reply }))
        };
        if let Some(first) = self.local_calls.all().iter().find(|it| it.given_by == given_by) {
            return answer(Ok(Reply::Dialing { call: first.id }));
        }
        if !self.must_call_locally(Duration::ZERO) {
            if let Some(outcome) = self.commit_unless_stuck(command).await {
                return Some(outcome);
            }
            // If it is committed after all, it must not dial a second time.
            self.router.refuse(*call);
        }
        let (call, salt) = (self.new_call_id(), rand::random());
        let local = self.begin_local_call(call, self.stations.own().home, given_by);
        let dial = AgentCommand::Dial { call, salt, to: Arc::clone(to), owner: self.id };
        let reply = local.apply(self, dial.by(agent.clone(), id.clone()));
        match self.read_center_of(call, |center| center.call(call).cloned()) {
            Some(value) => {
                let arguments = call::Arguments::Committed { node: Arc::clone(self), call: value };
                self.actors.start_call(self, call, arguments);
            }
            None => self.local_calls.remove(call),
        }
        answer(reply)
    }

    /// Proposes the command until it is committed. None if the call has to become a local one.
    async fn commit_unless_stuck(
        &self,
        command: &Command,
    ) -> Option<Result<Answer<Result<Reply, Rejected>>, ProposalError>> {
        let begun = Instant::now();
        let commit = async {
            loop {
                match self.propose(command).await {
                    Err(ProposalError::NoLeader | ProposalError::Unknown) => (),
                    Err(ProposalError::Full) => return None,
                    Err(ProposalError::DiskHangs) if !self.can_be_replaced() => return None,
                    outcome => return Some(outcome),
                }
                tokio::time::sleep(CHECK_EVERY).await;
            }
        };
        let is_stuck = async {
            while !self.must_call_locally(begun.elapsed()) {
                tokio::time::sleep(CHECK_EVERY).await;
            }
        };
        tokio::select! {
            biased;
            outcome = commit => outcome,
            // After a freeze, the desk has long since dialled at another node.
            () = is_stuck => (begun.elapsed() > call::EMERGENCY_WAIT_MAX).then_some(Err(ProposalError::Unknown)),
        }
    }
}

/// Does for a local call what the leader's ticks do for the others.
async fn keep_time(node: Weak<Node>, call: Weak<LocalCall>) {
    loop {
        tokio::time::sleep(CHECK_EVERY).await;
        let Some((node, call)) = node.upgrade().zip(call.upgrade()) else { return };
        if call.has_ended() {
            return;
        }
        let due = locked(&call.state).center.next_deadline();
        if due.is_some_and(|due| due <= call.now()) {
            let _never_refused = call.apply(&node, Command::Tick);
        }
    }
}

fn locked<T>(value: &Mutex<T>) -> MutexGuard<'_, T> {
    value.lock().unwrap_or_else(PoisonError::into_inner)
}
