//! Local calls: emergency calls that a node connects by itself while it cannot commit anything.
//!
//! The node applies such a call's commands to a private copy of the centre, so the call follows the same rules as any other.
//! Afterwards it reports the result to the cluster.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::agent::Link;
use crate::emergency::{Emergency, LocalCallReport, RECORDED_MAX, RECORDS_LOCAL_CALLS};
use crate::timeline::What;
use crate::turn::Turn;
use crate::{Agent, AgentId, AgentState, Center, Millis, Queue, Record, Reply, Session, SessionId};

/// What a local call's timeline says of it.
const NOTE: &str = "the node connected this emergency call by itself, and recorded it later";

impl Center {
    /// A copy for one local call. It has the routes, trunks and phones, and no calls, so nobody in it is busy.
    #[must_use]
    pub fn for_local_call(&self, at: Millis) -> Self {
        let mut sessions: BTreeMap<SessionId, Session> = BTreeMap::new();
        let mut agents: BTreeMap<AgentId, Arc<Agent>> = BTreeMap::new();
        for (id, config) in &self.directory.agents {
            let mut copy = Agent::new(id.clone(), at, config.always_ready);
            let agent = self.agents.get(id);
            copy.phone = agent.and_then(|agent| agent.phone.clone());
            // So that the call counts as theirs.
            if let Some(session) = agent.and_then(|agent| self.sessions.get(&agent.session?)) {
                sessions.insert(session.id, Session { link: Link::Live, ..session.clone() });
                copy.session = Some(session.id);
                copy.state = AgentState::Ready { since: at };
            }
            agents.insert(id.clone(), Arc::new(copy));
        }
        let mut local = Self {
            index: self.index,
            at: self.at.max(at),
            version: self.version,
            directory: Arc::clone(&self.directory),
            directory_hash: self.directory_hash,
            sites: Arc::clone(&self.sites),
            emergency: Emergency { routes: self.emergency.routes.clone(), ..Emergency::default() },
            agents,
            sessions,
            registrations: self.registrations.clone(),
            flows: self.flows.clone(),
            trunks: self.trunks.clone(),
            trunk_standings: self.trunk_standings.clone(),
            ..Self::default()
        };
        for queue in self.directory.queues.keys() {
            local.queues.insert(Queue::new(queue.clone()));
        }
        local.rebuild_indexes(&mut Turn::new(local.index, local.at));
        local
    }

    /// Raises the alarm for a local call, and writes its record once it has ended.
    pub(super) fn take_local_call(&mut self, turn: &mut Turn, report: LocalCallReport) -> Reply {
        let LocalCallReport { dialled, end } = report;
        let call = dialled.call;
        if self.version() < RECORDS_LOCAL_CALLS || self.emergency.recorded.contains(&call) {
            return Reply::Already;
        }
        turn.outcome.touched.emergency = true;
        if !self.emergency.calls.iter().any(|known| known.call == call) {
            self.emergency.note(dialled);
        }
        let Some((cdr, mut ended)) = end else { return Reply::Done };
        if self.emergency.recorded.len() >= RECORDED_MAX {
            self.emergency.recorded.pop_front();
        }
        self.emergency.recorded.push_back(call);
        self.counts.begun += 1;
        self.counts.ended += 1;
        ended.timeline.note(cdr.ended, What::Warning { text: NOTE.into() });
        ended.timeline.restamp(turn.index);
        turn.outcome
            .records
            .extend([Record::Cdr(Box::new(cdr)), Record::Timeline(Box::new(ended))]);
        Reply::Done
    }
}
