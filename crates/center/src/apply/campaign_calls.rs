//! A campaign's call from the answer to its record: who has answered, the wait for an agent, messages, the outcome.
//!
//! The rest of `apply` calls these functions for every call. They do nothing for calls of no campaign.

use std::sync::Arc;

use super::end::End;
use crate::agent::{ALWAYS_READY_PAUSE_SECONDS, reasons};
use crate::call::{FlowKey, Meanwhile};
use crate::dialer::{
    Answerer, AttemptEvent, AttemptOutcome, AttemptRecord, CampaignCall, FlowSource,
    LISTEN_SECONDS, Progress, Taker, Terms,
};
use crate::event::OfferEnd;
use crate::flow::{Flow, FlowVersion};
use crate::record::SegmentKind;
use crate::state::FlowEntry;
use crate::timeline::What;
use crate::turn::Turn;
use crate::{
    AgentId, AgentState, CallId, CallResult, Cause, Cdr, Center, DialFailure, FailureReason,
    Millis, Phase, Rejected, Reply, Side,
};

/// How long an agent's phone has to answer by itself while a customer waits, in seconds.
pub(super) const AUTO_ANSWER_SECONDS: u32 = 4;

impl Center {
    pub(super) fn progress_of(&self, id: CallId) -> Option<Progress> {
        self.dialer.calls.get(&id).map(|call| call.progress)
    }

    pub(super) fn terms_of(&self, id: CallId) -> Option<Arc<Terms>> {
        self.dialer.terms.get(&self.dialer.calls.get(&id)?.campaign).cloned()
    }

    /// The agent is on the line. False if the call has ended because the guards may have changed since its start.
    pub(super) fn may_dial_customer(&mut self, turn: &mut Turn, id: CallId) -> bool {
        let Some(call) = self.dialer.calls.get(&id) else { return true };
        if turn.at >= call.dial_by {
            self.end_call(turn, id, End(Side::System, Cause::Withdrawn, CallResult::Failed));
            return false;
        }
        self.dialer.advance(turn, id, Progress::Dialing);
        true
    }

    /// The far end has answered a call for which no agent is on the line.
    pub(super) fn lead_answered(&mut self, turn: &mut Turn, id: CallId) {
        let at = turn.at;
        self.edit_call(turn, id, |call| call.answered = Some(at));
        self.dialer.edit(turn, id, |call| call.answered = Some(at));
        if self.terms_of(id).is_some_and(|terms| terms.detects) {
            self.dialer.advance(turn, id, Progress::Listening);
            self.listen(turn, id, false);
        } else {
            self.person_answered(turn, id, at);
        }
    }

    pub(super) fn listen(&mut self, turn: &mut Turn, id: CallId, after_screening: bool) {
        let until = turn.at.plus_seconds(LISTEN_SECONDS);
        self.edit_call(turn, id, |call| call.phase = Phase::Listening { until, after_screening });
    }

    /// The detector's verdict.
    pub(super) fn answered_by(
        &mut self,
        turn: &mut Turn,
        (id, screened): (CallId, bool),
        (answerer, ago_ms): (Answerer, u32),
    ) -> Result<Reply, Rejected> {
        let listens = self.looked_up(id)?.listens().filter(|of| of.after_screening == screened);
        let (Some(_), Some(terms)) = (listens, self.terms_of(id)) else {
            return Ok(Reply::Already);
        };
        self.note(turn, id, What::AnsweredBy { answerer });
        match (answerer, &terms.screening_flow) {
            (Answerer::Screening, Some(flow)) if !screened => {
                self.dialer.advance(turn, id, Progress::Screened);
                self.begin_campaign_flow(turn, id, flow);
            }
            (Answerer::Screening, None) | (Answerer::Menu | Answerer::Unavailable, _) => {
                self.machine_answered(turn, id, answerer, None);
            }
            (Answerer::Mailbox, _) => {
                self.machine_answered(turn, id, answerer, terms.mailbox_flow.as_ref());
            }
            // Speech that stops after the introduction may well be the customer's.
            (Answerer::Person | Answerer::Screening, _) => {
                self.person_answered(turn, id, Millis(turn.at.0.saturating_sub(ago_ms.into())));
            }
        }
        Ok(Reply::Done)
    }

    /// No verdict has come.
    pub(super) fn listened_too_long(&mut self, turn: &mut Turn, id: CallId, after_screening: bool) {
        if after_screening {
            self.machine_answered(turn, id, Answerer::Screening, None);
        } else {
            // The greeting ended at some unknown time, so the call counts as abandoned.
            self.person_answered(turn, id, Millis(0));
        }
    }

    fn machine_answered(
        &mut self,
        turn: &mut Turn,
        id: CallId,
        answerer: Answerer,
        flow: Option<&FlowSource>,
    ) {
        self.dialer.advance(turn, id, Progress::Machine(answerer));
        match flow {
            Some(flow) => self.begin_campaign_flow(turn, id, flow),
            None => self.end_call(turn, id, End(Side::System, Cause::HungUp, CallResult::NoAnswer)),
        }
    }

    fn person_answered(&mut self, turn: &mut Turn, id: CallId, greeted: Millis) {
        let Some(terms) = self.terms_of(id) else { return };
        self.dialer.edit(turn, id, |call| call.greeted = call.answered.max(Some(greeted)));
        if self.dialer.calls.get(&id).is_some_and(|call| call.taker == Taker::Flow) {
            self.dialer.advance(turn, id, Progress::Reached);
            return match &terms.agentless_flow {
                Some(flow) => self.begin_campaign_flow(turn, id, flow),
                None => self.fail_flow(turn, id, "the campaign has no flow any more"),
            };
        }
        self.dialer.advance(turn, id, Progress::Waiting);
        let exists = |queue: &_| self.directory.queues.contains_key(queue);
        let Some(queue) = terms.queue.clone().filter(exists) else { return self.abandon(turn, id) };
        // The queue lends its agents. Its hours, limits and announcements are for callers, who also go first.
        let (ticket, since, until) = (turn.index, turn.at, self.agent_is_due_at(id));
        self.count_entry(turn, &queue);
        self.enter(turn, id, SegmentKind::Queue(queue.clone()), |call| {
            call.queue = Some(queue.clone());
            let (offers, ring, meanwhile) = (Vec::new(), 0, Meanwhile::Music);
            let (wanted, widens, closes) = (None, None, None);
            Phase::Queued {
                queue,
                ticket,
                since,
                until,
                offers,
                ring,
                wanted,
                widens,
                closes,
                meanwhile,
            }
        });
    }

    /// When a person who waits counts as abandoned.
    fn agent_is_due_at(&self, id: CallId) -> Option<Millis> {
        let greeted = self.dialer.calls.get(&id)?.greeted?;
        Some(greeted.plus_ms(self.terms_of(id)?.connect_ms.into()))
    }

    /// No agent has come for a person who waits.
    pub(super) fn abandon(&mut self, turn: &mut Turn, id: CallId) {
        self.withdraw_all(turn, id, OfferEnd::CallEnded);
        self.dialer.advance(turn, id, Progress::Abandoned);
        match self.terms_of(id).and_then(|terms| terms.abandoned_flow.clone()) {
            Some(flow) => self.begin_campaign_flow(turn, id, &flow),
            None => {
                let end = End(Side::System, Cause::WaitedTooLong, CallResult::WaitedTooLong);
                self.end_call(turn, id, end);
            }
        }
    }

    /// Two parties of a call talk now.
    pub(super) fn campaign_call_bridged(&mut self, turn: &mut Turn, id: CallId) {
        if !matches!(self.progress_of(id), Some(Progress::Dialing | Progress::Waiting)) {
            return;
        }
        let at = turn.at;
        let late = self.agent_is_due_at(id).is_some_and(|due| at > due);
        self.dialer.edit(turn, id, |call| {
            call.answered.get_or_insert(at);
            call.greeted.get_or_insert(at);
        });
        self.dialer.advance(turn, id, Progress::Connected { at, late });
    }

    fn begin_campaign_flow(&mut self, turn: &mut Turn, id: CallId, source: &FlowSource) {
        // Until the flow begins, within this command.
        self.edit_call(turn, id, |call| call.phase = Phase::Arriving);
        let Some(text) = &source.text else { return self.begin_flow(turn, id, &source.name) };
        let key = FlowKey { name: Arc::clone(&source.name), version: FlowVersion::of(text) };
        if !self.flows.contains_key(&key) {
            let Ok(flow) = Flow::parse(&source.name, text) else {
                return self.fail_flow(turn, id, "the campaign's flow cannot be read");
            };
            let entry = FlowEntry { text: Arc::clone(text), flow: Arc::new(flow), calls: 0 };
            self.flows.insert(key.clone(), entry);
            turn.outcome.touched.flows.insert(key.clone());
        }
        self.start_flow(turn, id, key);
        self.forget_unused_flows(turn);
    }

    /// The wrap-up after a campaign's call: none unless the agent has talked with the customer.
    pub(super) fn campaign_wrap_up_seconds(&self, id: CallId) -> Option<u32> {
        let has_talked = self.progress_of(id)? > Progress::Dialing;
        Some(self.terms_of(id)?.wrap_up_seconds * u32::from(has_talked))
    }

    /// Reports the attempt of a call that has ended.
    pub(super) fn end_attempt(&mut self, turn: &mut Turn, cdr: &Cdr, failure: Option<DialFailure>) {
        let id = cdr.call;
        let is_overdue = self.agent_is_due_at(id).is_some_and(|due| cdr.ended > due);
        if self.progress_of(id) == Some(Progress::Waiting)
            && (is_overdue || cdr.ended_by != Side::Called)
        {
            self.dialer.advance(turn, id, Progress::Abandoned);
        }
        let Some(call) = self.dialer.end(turn, id) else { return };
        if let (Taker::Ready(agent), Progress::Preparing) = (&call.taker, call.progress)
            && turn.at < call.dial_by
        {
            self.phone_failed(turn, agent);
        }
        let outcome = outcome(&call, cdr, failure);
        let connected =
            if let Progress::Connected { at, .. } = call.progress { Some(at) } else { None };
        turn.attempts.push(AttemptEvent::Ended(Box::new(AttemptRecord {
            call: id,
            outcome,
            abandoned: call.progress.is_abandoned(),
            rang: outcome != AttemptOutcome::NotDialed
                && failure.is_none_or(|failure| failure.rang),
            answered: call.answered,
            greeted: call.greeted,
            connected,
            ended: cdr.ended,
            talk_ms: cdr.talk_ms + cdr.hold_ms,
            agent: cdr.agent.clone(),
            sip_status: failure.and_then(|failure| failure.sip_status),
            variables: cdr.variables.clone(),
        })));
    }

    /// As after an offer that came back: the pacer would otherwise try the same phone again at once.
    fn phone_failed(&mut self, turn: &mut Turn, id: &AgentId) {
        let is_ready = |agent: &&Arc<crate::Agent>| matches!(agent.state, AgentState::Ready { .. });
        let Some(agent) = self.agents.get(id).filter(is_ready) else { return };
        let until =
            agent.session.is_none().then(|| turn.at.plus_seconds(ALWAYS_READY_PAUSE_SECONDS));
        let (since, reason) = (turn.at, reasons::PHONE_FAILED.into());
        self.set_agent(turn, id, AgentState::NotReady { since, reason, until });
    }
}

fn outcome(call: &CampaignCall, cdr: &Cdr, failure: Option<DialFailure>) -> AttemptOutcome {
    match call.progress {
        Progress::Preparing => AttemptOutcome::NotDialed,
        Progress::Dialing if cdr.trunk.is_none() => AttemptOutcome::NotDialed,
        Progress::Dialing => match failure.map(|failure| failure.reason) {
            Some(FailureReason::NoAnswer) | None => AttemptOutcome::NoAnswer,
            Some(FailureReason::Busy) => AttemptOutcome::Busy,
            Some(FailureReason::InvalidNumber) => AttemptOutcome::InvalidNumber,
            Some(FailureReason::Rejected | FailureReason::NumberClosed) => AttemptOutcome::Rejected,
            Some(FailureReason::Congestion | FailureReason::CallLimit) => {
                AttemptOutcome::Congestion
            }
            Some(FailureReason::Error) => AttemptOutcome::Failed,
        },
        Progress::Listening | Progress::Waiting | Progress::Machine(Answerer::Person) => {
            AttemptOutcome::HungUp
        }
        Progress::Connected { .. } => AttemptOutcome::Connected,
        Progress::Reached => AttemptOutcome::Reached,
        Progress::Abandoned => AttemptOutcome::Abandoned,
        Progress::Machine(Answerer::Mailbox) if cdr.result == CallResult::IvrCompleted => {
            AttemptOutcome::MessageLeft
        }
        Progress::Machine(Answerer::Mailbox) => AttemptOutcome::Mailbox,
        Progress::Screened | Progress::Machine(Answerer::Screening) => AttemptOutcome::Screening,
        Progress::Machine(Answerer::Menu) => AttemptOutcome::Menu,
        Progress::Machine(Answerer::Unavailable) => AttemptOutcome::Unavailable,
    }
}
