//! Two talk: a connected pair is bridged, and the call is an agent's from then on.
//!
//! Who is only asked for advice talks, too, but serves nobody: it is no call of theirs, and they owe no
//! disposition.

use crate::agent::LastCall;
use crate::event::Happened;
use crate::record::SegmentKind;
use crate::timeline::What;
use crate::turn::Turn;
use crate::{
    AgentId, AgentState, Call, CallId, Center, Direction, LegNumber, Millis, Phase, RecordingId,
    Role,
};

impl Center {
    /// Two legs talk now.
    pub(super) fn bridge(&mut self, turn: &mut Turn, id: CallId, a: LegNumber, b: LegNumber) {
        if let Some(waiting) = self.calls.get(&id).and_then(|call| call.rings_for) {
            return self.answered_for(turn, waiting, (id, b));
        }
        self.answer(turn, id);
        if let Some(taken_by) = self.calls.get(&id).and_then(|call| call.offer_at(b)).cloned() {
            self.withdraw_others(turn, id, &taken_by.agent);
        }
        self.campaign_call_bridged(turn, id);
        let Some(call) = self.calls.get(&id).cloned() else { return };
        let agents = call.agents_of([b, a].iter());
        let from_queue = match &call.phase {
            Phase::Queued { queue, .. } => Some(queue.clone()),
            Phase::Arriving
            | Phase::Ivr { .. }
            | Phase::Direct { .. }
            | Phase::Dialing { .. }
            | Phase::Bridged { .. }
            | Phase::Parked { .. }
            | Phase::Echo
            | Phase::Awaiting { .. }
            | Phase::Listening { .. }
            | Phase::Ended { .. } => None,
        };
        let is_recorded = self.version() < 7 && self.is_recorded(&call, b);
        let customer = call.first_customer_of(&[a, b]).filter(|_| self.version() >= 7);
        let at = turn.at;
        let talker = agents.first().cloned();
        self.enter(turn, id, SegmentKind::Talk(talker.clone()), |call| {
            call.timeline.note(at, What::Bridged { a, b });
            if is_recorded {
                call.begin_recording();
            }
            if call.customer_leg.is_none() || call.called_back.is_some() {
                call.customer_leg = customer;
            }
            call.returns_emergency_call = false;
            if call.direction == Direction::Outbound && call.answered.is_none() {
                call.answered = Some(at);
            }
            if talker.is_some() {
                call.agent = talker;
            }
            (call.recall, call.missed_by, call.cut_off_from) = (None, None, None);
            call.parties_most = call.parties_most.max(2);
            Phase::Bridged { parties: vec![a, b], held_since: None, consultation: None }
        });
        if let Some(live) = from_queue.and_then(|queue| self.queues.get_mut(&queue)) {
            live.totals.answered_wait_ms += call.wait_ms(at);
        }
        // Before its agents are told.
        self.settle_recording(turn, id);
        for agent in &agents {
            self.begin_talk(turn, id, agent);
        }
        self.settle_holds(turn, id);
    }

    /// A conversation is recorded from the moment when that holds for one of its parties.
    pub(super) fn settle_recording(&mut self, turn: &mut Turn, id: CallId) {
        let call =
            self.calls.get(&id).filter(|call| self.version() >= 7 && call.recording.is_none());
        let Some((call, (parties, _))) = call.and_then(|call| Some((call, call.conversation()?)))
        else {
            return;
        };
        if parties.iter().any(|leg| self.is_recorded(call, *leg)) {
            self.edit_call(turn, id, Call::begin_recording);
        }
    }

    /// An agent talks with the customer now.
    pub(super) fn begin_talk(&mut self, turn: &mut Turn, id: CallId, agent: &AgentId) {
        self.serves(turn, id, agent);
        self.comes_to_talk(turn, id, agent);
    }

    /// The call is the agent's from now on: it counts for them, and they are to say what it came to.
    /// Who is only asked for advice has none of that.
    pub(super) fn serves(&mut self, turn: &mut Turn, id: CallId, agent: &AgentId) {
        let Some(call) = self.calls.get(&id).cloned() else { return };
        // A campaign has its own results in place of the dispositions of its queue.
        let queue = call.queue.clone().filter(|_| self.progress_of(id).is_none());
        self.edit_agent(turn, agent, |agent| {
            agent.calls = agent.calls.saturating_add(1);
            agent.shift.calls = agent.shift.calls.saturating_add(1);
            agent.shift.penalty = 0;
            let before = agent.last_call.as_ref().filter(|last| last.call == id);
            let disposal = before.map(|last| last.disposal).unwrap_or_default();
            agent.last_call = Some(LastCall { call: id, queue, disposal });
        });
        self.remember_served(turn, &call, agent);
        self.clear_missed_calls(turn, &call, agent);
        if call.agent_note.is_some() {
            self.edit_call(turn, id, |call| call.agent_note = None);
        }
    }

    /// An agent talks with somebody in the call.
    pub(super) fn comes_to_talk(&mut self, turn: &mut Turn, id: CallId, agent: &AgentId) {
        let Some(call) = self.calls.get(&id).cloned() else { return };
        let since = turn.at;
        self.edit_agent(turn, agent, |agent| {
            // A phone that was transferred to goes from one conversation into the next.
            agent.shift.ends_talk(since);
            agent.shift.talks_since = Some(since);
        });
        self.set_agent(turn, agent, AgentState::Talking { since, call: id });
        let what = Happened::Established {
            agent: agent.clone(),
            call: self.screen(turn, &call),
            recording: call.recording.clone(),
        };
        turn.tell(agent, what);
    }

    /// Whether the queue that the call came from, its campaign's queue, or a trunk that it uses, is recorded.
    fn is_recorded(&self, call: &Call, b: LegNumber) -> bool {
        let lends_agents = self
            .terms_of(call.id)
            .and_then(|terms| self.directory.queues.get(terms.queue.as_ref()?));
        if lends_agents.is_some_and(|queue| queue.record) {
            return true;
        }
        let went_by = call.trunk.as_ref().filter(|_| self.progress_of(call.id).is_some());
        let came_by =
            call.came_by.as_ref().or(went_by).and_then(|trunk| self.directory.trunks.get(trunk));
        if came_by.is_some_and(|trunk| trunk.record) {
            return true;
        }
        match call.legs.get(&b).map(|leg| &leg.role) {
            Some(Role::Trunk(trunk)) => {
                self.directory.trunks.get(trunk).is_some_and(|trunk| trunk.record)
            }
            Some(Role::Agent(_)) => {
                let queue = call.queue.as_ref().and_then(|id| self.directory.queues.get(id));
                queue.is_some_and(|queue| queue.record)
            }
            Some(Role::Caller | Role::Target) | None => false,
        }
    }
}

impl Call {
    fn begin_recording(&mut self) {
        self.recording.get_or_insert_with(|| RecordingId(self.id.to_string().into()));
    }

    /// The agent to whom the time of the conversation belongs.
    pub(super) fn served_by(&self) -> Option<&AgentId> {
        match &self.segments.last()?.kind {
            SegmentKind::Talk(agent) => agent.as_ref(),
            SegmentKind::Ivr(_)
            | SegmentKind::Queue(_)
            | SegmentKind::Ringing
            | SegmentKind::Echo
            | SegmentKind::Park => None,
        }
    }

    /// From now on it belongs to this one, or to none, if only others are left.
    pub(super) fn is_served_by(&mut self, agent: Option<AgentId>, at: Millis) {
        self.begin_segment(SegmentKind::Talk(agent.clone()), at);
        if agent.is_some() {
            self.agent = agent;
        }
    }
}
