//! Calls end: every leg is let go, every agent is freed, one record is written.

use super::offer::WrapUp;
use crate::dialer::{Beep, OPT_OUT};
use crate::directory::PHONE_CODE_FLOW;
use crate::event::{Happened, OfferEnd};
use crate::flow::{CHARACTERS_VERSION, Limit};
use crate::record::{RECORD_VARIABLES_BYTES_MAX, RECORD_VARIABLES_CHARS_MAX, SegmentKind};
use crate::supervision::Supervision;
use crate::timeline::What;
use crate::turn::Turn;
use crate::{
    AgentId, AgentState, Call, CallId, CallResult, Cause, Cdr, Center, Direction, LegNumber,
    Millis, Phase, Record, Role, Side,
};

/// Who ends a call, why, and what it came to.
#[derive(Clone, Copy)]
pub(super) struct End(pub(super) Side, pub(super) Cause, pub(super) CallResult);

impl Center {
    /// Ends a call. Whoever ended it has had their leg changed before. Nothing if it is over.
    pub(super) fn end_call(&mut self, turn: &mut Turn, id: CallId, end: End) {
        let Some(call) = self.calls.get(&id).filter(|call| !call.has_ended()).cloned() else {
            return;
        };
        let end = call.announced_end().filter(|_| end.1 != Cause::Transferred).unwrap_or(end);
        let End(by, cause, result) = end;
        if self.goes_on_instead(turn, &call, end) {
            return;
        }
        let (cause, result) = if result == CallResult::NoAnswer && self.never_left(id) {
            (Cause::Failed, CallResult::Failed)
        } else {
            (cause, result)
        };
        let result = if call.has_talked() { CallResult::Answered } else { result };
        let at = call.seen_to_end(turn);
        // Who hangs up has left what was said until then.
        self.leave_message(turn, id, (false, at));
        let known = turn.at;
        let offered: Vec<LegNumber> =
            call.offers().iter().filter_map(|offer| offer.stage.leg()).collect();
        let has_message = self.calls.get(&id).is_some_and(|call| call.messages > 0);
        let is_message = has_message && result != CallResult::Answered;
        let result = if is_message { CallResult::LeftMessage } else { result };
        let version = self.version();
        let ended = self.edit_call(turn, id, |call| {
            if version >= 6 {
                call.variables.forget_secrets();
                call.variables.forget_bot();
                call.agent_note = None;
                if let Some(text) = call.variables.fit_into(variables_limit(version)) {
                    call.timeline.note(at, What::Warning { text: text.into() });
                }
            }
            call.close_hold(at);
            call.close_ring(at);
            call.end_segment(at);
            if let Some(Supervision { by, .. }) = call.supervision.take() {
                call.timeline.note(at, What::SupervisionEnded { by, cause });
            }
            let legs: Vec<LegNumber> = call.legs.keys().copied().collect();
            for number in legs {
                let cause =
                    if offered.contains(&number) { Cause::Withdrawn } else { cause.to_peer() };
                call.drop_leg(number, cause);
            }
            // Its node has to clear it away from now on, however long ago it ended.
            call.phase = Phase::Ended { at: known, by, cause, result };
            call.timeline.note(at, What::Ended { by, cause, result });
            call.clone()
        });
        self.counts.ended += 1;
        let cdr = Box::new(in_version(version, ended.cdr(at)));
        let of_campaign = self.progress_of(id).map(|_| cdr.clone());
        turn.outcome.records.push(Record::Cdr(cdr));
        let (queue, agent) = (ended.queue.clone(), ended.agent.clone());
        let failure = ended.dial_failure();
        turn.announce(Happened::CallEnded { call: id, queue, agent, result, by, cause, failure });
        self.free_agents(turn, &call, by, cause);
        if !has_message {
            self.list_missed_call(turn, &call, (by, cause));
        }
        if let Some(cdr) = of_campaign {
            self.end_attempt(turn, &cdr, failure);
        }
        // The opt-out covers the person's other numbers, which a batch may be about to dial.
        let opts_out = ended.variables.get(OPT_OUT).is_some_and(|value| !value.is_empty());
        if opts_out && self.version() >= 6 {
            self.guards_have_changed(turn);
        }
    }

    /// Whether a call that was to end so goes on: by the chain for unanswered calls, or with an announcement.
    fn goes_on_instead(&mut self, turn: &mut Turn, call: &Call, end: End) -> bool {
        if let (Phase::Dialing { leg, .. }, Cause::NoAnswer) = (&call.phase, end.1) {
            self.dial_timed_out(turn, call.id, *leg);
        }
        if call.rings_for.is_some() {
            let waiting = self.call_with_caller(turn, call.id);
            self.end_call(turn, waiting, end);
            return true;
        }
        if let Phase::Awaiting { other } = call.phase {
            self.stop_awaiting(turn, (call.id, other), end.0);
        }
        self.falls_back(turn, call, end) || self.announces_end(turn, call, end)
    }

    /// Frees everybody whom a call held before it ended.
    fn free_agents(&mut self, turn: &mut Turn, call: &Call, by: Side, cause: Cause) {
        let mut agents: Vec<AgentId> =
            call.legs.values().filter_map(|leg| leg.role.agent()).cloned().collect();
        agents.extend(call.offers().iter().map(|offer| offer.agent.clone()));
        for id in &agents {
            self.free_agent(turn, call, id, (by, cause));
        }
    }

    /// Frees an agent from a call that ended, or that they left; `call` is what it was before.
    pub(super) fn free_agent(
        &mut self,
        turn: &mut Turn,
        call: &Call,
        id: &AgentId,
        (by, cause): (Side, Cause),
    ) {
        let Some(agent) = self.agents.get(id) else { return };
        if agent.state.call() != Some(call.id) {
            return;
        }
        if call.offer_to(id).is_some() {
            let why = if by == Side::System { OfferEnd::CallEnded } else { OfferEnd::CallerLeft };
            turn.tell(
                id,
                Happened::OfferEnded { agent: id.clone(), call: call.id, why, failure: None },
            );
            self.release_agent(turn, id, None);
            return;
        }
        let supervises = call.supervision.as_ref().is_some_and(|one| one.by == *id);
        // Who was only asked for advice has nothing to write down.
        let is_theirs = agent.last_call.as_ref().is_some_and(|last| last.call == call.id);
        let has_talked = !supervises
            && is_theirs
            && matches!(agent.state, AgentState::Talking { .. } | AgentState::Held { .. });
        let seconds = if has_talked { self.wrap_up_seconds(call) } else { 0 };
        let is_missing = has_talked && self.awaits_disposition(agent, call.id).is_some();
        let until = (seconds > 0 || is_missing).then(|| turn.at.plus_seconds(seconds));
        let (agent, failure) = (id.clone(), turn.failure_of(call.id));
        turn.tell(
            id,
            Happened::Cleared { agent, call: call.id, by, cause, wrap_up_until: until, failure },
        );
        let at = turn.at;
        self.edit_agent(turn, id, |agent| {
            agent.idle_since = at;
            agent.shift.ends_talk(at);
        });
        self.release_agent(turn, id, until.map(|until| WrapUp { until, call: call.id }));
    }

    /// How long the agents of a call are left alone after it: as its queue says, or the trunk that
    /// they dialled by, also when the called did not answer.
    fn wrap_up_seconds(&self, call: &Call) -> u32 {
        if let Some(seconds) = self.campaign_wrap_up_seconds(call.id) {
            return seconds;
        }

        if call.conversation().is_none() && !matches!(call.phase, Phase::Dialing { .. }) {
            return 0;
        }
        if let Some(queue) = call.queue.as_ref().and_then(|id| self.directory.queues.get(id)) {
            return queue.wrap_up_seconds;
        }
        let trunks = call.legs.values().filter_map(|leg| match &leg.role {
            Role::Trunk(trunk) => self.directory.trunks.get(trunk),
            Role::Caller | Role::Agent(_) | Role::Target => None,
        });
        trunks.map(|trunk| trunk.wrap_up_seconds).max().unwrap_or(0)
    }
}

impl Cause {
    /// What the other party is told when one ends a call.
    fn to_peer(self) -> Self {
        match self {
            Self::HungUp | Self::Cancelled | Self::Lost => Self::PeerGone,
            Self::Refused { .. }
            | Self::NoAnswer
            | Self::PeerGone
            | Self::Withdrawn
            | Self::FlowEnded
            | Self::WaitedTooLong
            | Self::Reconfigured
            | Self::Failed
            | Self::Transferred => self,
        }
    }
}

impl Call {
    /// What a call comes to when a party leaves it now.
    pub(super) fn result_if_left(&self) -> CallResult {
        match &self.phase {
            Phase::Bridged { .. } => CallResult::Answered,
            Phase::Echo => CallResult::IvrCompleted,
            // Fax machines hang up when they are done. The fax says whether it is complete.
            Phase::Ivr(place) if matches!(place.act.action, crate::flow::Action::Fax { .. }) => {
                CallResult::IvrCompleted
            }
            // The flow is over, and only a beep was waited for.
            Phase::Listening { .. } if self.beep == Some(Beep::Likely) => CallResult::IvrCompleted,
            // A code has done its work before its confirmation is played.
            Phase::Ivr(_) if self.flow.as_deref() == Some(PHONE_CODE_FLOW) => {
                CallResult::IvrCompleted
            }
            // The usual end of a message.
            Phase::Ivr { .. } if self.messages > 0 || self.has_spoken() => CallResult::IvrCompleted,
            Phase::Arriving
            | Phase::Ivr { .. }
            | Phase::Queued { .. }
            | Phase::Direct { .. }
            | Phase::Dialing { .. }
            | Phase::Parked { .. }
            | Phase::Listening { .. }
            | Phase::Awaiting { .. }
            | Phase::Ended { .. } => CallResult::Abandoned,
        }
    }

    /// Two parties of it have talked.
    pub(super) fn has_talked(&self) -> bool {
        self.segments.iter().any(|segment| matches!(segment.kind, SegmentKind::Talk(_)))
    }

    /// When it ended: now, or when its node saw it and could not say so; but not before anything
    /// that is known of it.
    pub(super) fn seen_to_end(&self, turn: &Turn) -> Millis {
        let Some(seen) = turn.seen else { return turn.at };
        let held =
            if let Phase::Bridged { held_since, .. } = &self.phase { *held_since } else { None };
        let known = [
            Some(self.arrived),
            self.answered,
            self.segments.last().map(|segment| segment.began),
            self.timeline.notes().last().map(|note| note.at),
            held,
        ];
        known.into_iter().flatten().fold(seen, Millis::max).min(turn.at)
    }

    /// Books the time on hold until now.
    pub(super) fn close_hold(&mut self, at: Millis) {
        let Phase::Bridged { held_since, .. } = &mut self.phase else { return };
        let Some(since) = held_since.take() else { return };
        if let Some(last) = self.segments.last_mut() {
            last.held_ms += at.since_ms(since);
        }
    }

    /// Books the time of the open offers until now; several at once are one time. What is asked
    /// aside is part of a conversation.
    pub(super) fn close_ring(&mut self, at: Millis) {
        if self.conversation().is_some() {
            return;
        }
        let Some(since) = self.offers().iter().map(|offer| offer.since).min() else { return };
        if let Some(last) = self.segments.last_mut() {
            last.rang_ms += at.since_ms(since.max(last.began));
        }
    }

    /// The record of a call that ended just now, or would if it did.
    #[must_use]
    pub fn cdr(&self, at: Millis) -> Cdr {
        let (by, cause, result) = match &self.phase {
            Phase::Ended { by, cause, result, .. } => (*by, *cause, *result),
            Phase::Arriving
            | Phase::Ivr { .. }
            | Phase::Queued { .. }
            | Phase::Direct { .. }
            | Phase::Dialing { .. }
            | Phase::Bridged { .. }
            | Phase::Parked { .. }
            | Phase::Echo
            | Phase::Awaiting { .. }
            | Phase::Listening { .. } => (Side::System, Cause::Failed, CallResult::Failed),
        };
        let talks = || self.segments.iter().filter(|s| matches!(s.kind, SegmentKind::Talk(_)));
        let hold_ms = talks().map(|segment| segment.held_ms).sum();
        let talk_ms: u64 = talks().map(|segment| segment.length_ms(at)).sum();
        let status = match self.direction {
            Direction::Inbound => Some(cause.sip_status()),
            Direction::Outbound => {
                let failure = self.dial_failure().filter(|_| by == Side::Called);
                failure.and_then(|failure| failure.sip_status)
            }
        };
        Cdr {
            call: self.id,
            direction: self.direction,
            from: self.caller.clone(),
            to: self.called.clone(),
            flow: self.flow.clone(),
            queue: self.queue.clone(),
            agent: self.agent.clone(),
            arrived: self.arrived,
            answered: self.answered,
            ended: at,
            wait_ms: self.wait_ms(at),
            talk_ms: talk_ms.saturating_sub(hold_ms),
            hold_ms,
            result,
            ended_by: by,
            cause,
            status: status.filter(|_| self.answered.is_none()),
            variables: self
                .variables
                .iter()
                .map(|(name, value)| (name.into(), value.into()))
                .collect(),
            recording: self.recording.clone(),
            redirects: self.redirects,
            node: self.owner,
            takeovers: self.epoch,
            trunk: self.trunk.clone(),
            transfers: self.transfers,
            parties: self.parties_most,
            segments: self.segments.clone(),
            supervisors: self.supervisors.iter().cloned().collect(),
        }
    }
}

fn variables_limit(version: u8) -> Limit {
    if version >= CHARACTERS_VERSION {
        Limit::Characters(RECORD_VARIABLES_CHARS_MAX)
    } else {
        Limit::Bytes(RECORD_VARIABLES_BYTES_MAX)
    }
}

/// Below version 6 no value was cut to fit, so the record ends before the first variable that does not.
fn in_version(version: u8, mut cdr: Cdr) -> Cdr {
    if version < 6 {
        let mut bytes = 0;
        cdr.variables.retain(|(name, value)| {
            bytes += name.len() + value.len();
            bytes <= RECORD_VARIABLES_BYTES_MAX
        });
    }
    cdr
}
