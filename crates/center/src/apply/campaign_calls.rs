//! A campaign's call from the answer to its record: who has answered, the wait for an agent, messages, the outcome.
//!
//! The rest of `apply` calls these functions for every call. They do nothing for calls of no campaign.

use std::sync::Arc;

use super::end::End;
use crate::agent::{ALWAYS_READY_PAUSE_SECONDS, reasons};
use crate::call::{FlowKey, Meanwhile};
use crate::dialer::{
    Answerer, AttemptEvent, AttemptOutcome, AttemptRecord, Beep, CampaignCall, FlowSource,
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
    LegNumber, Millis, Phase, QueueId, Rejected, Reply, Side,
};

/// How long an agent's phone has to answer by itself while a customer waits, in seconds.
pub(super) const AUTO_ANSWER_SECONDS: u32 = 4;

/// The longest wait for an agent after a key in a survey or reminder, in seconds.
const TRANSFER_SECONDS: u32 = 60;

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

    /// The node has found that the customer may no longer be called. False if this is no campaign's call on its way there.
    pub(super) fn withdraws_attempt(&mut self, turn: &mut Turn, id: CallId) -> bool {
        if self.progress_of(id) != Some(Progress::Dialing) {
            return false;
        }
        self.dialer.advance(turn, id, Progress::Preparing);
        self.dialer.edit(turn, id, |call| call.dial_by = Millis(0));
        let text = "the customer may no longer be called, and was not".into();
        self.note(turn, id, What::Warning { text });
        self.end_call(turn, id, End(Side::System, Cause::Withdrawn, CallResult::Failed));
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
        self.edit_call(turn, id, |call| {
            (call.phase, call.beep) = (Phase::Listening { until, after_screening }, None);
        });
    }

    /// The detector's verdict.
    pub(super) fn answered_by(
        &mut self,
        turn: &mut Turn,
        (id, screened): (CallId, bool),
        (answerer, ago_ms): (Answerer, u32),
    ) -> Result<Reply, Rejected> {
        let listens = self.looked_up(id)?.listens().filter(|of| of.after_screening == screened);
        let (Some(listen), Some(terms)) = (listens, self.terms_of(id)) else {
            return Ok(Reply::Already);
        };
        let answerer = match (listen.beep, answerer) {
            (Some(Beep::Possible | Beep::Likely), _) => return Ok(Reply::Already),
            (Some(Beep::Due), _) => {
                self.greeting_ended(turn, id);
                return Ok(Reply::Done);
            }
            (None, Answerer::Screening) if self.passes_for_person(id, &terms) => Answerer::Person,
            (None, _) => answerer,
        };
        self.note(turn, id, What::AnsweredBy { answerer });
        self.watch_for_beep(turn, id);
        let greeted = Millis(turn.at.0.saturating_sub(ago_ms.into()));
        match (answerer, &terms.screening_flow) {
            (Answerer::Screening, Some(flow)) if !screened => {
                if self.version() >= 6 && !self.is_agentless(id) {
                    // It may be a person, for whom an agent is due.
                    self.note_greeting(turn, id, greeted);
                }
                self.dialer.advance(turn, id, Progress::Screened);
                self.begin_campaign_flow(turn, id, flow);
            }
            (Answerer::Screening, None) | (Answerer::Menu, _) => {
                self.take_leave(turn, id, answerer);
            }
            (Answerer::Unavailable | Answerer::DeadNumber, _) => {
                self.machine_answered(turn, id, answerer, None);
            }
            (Answerer::Mailbox, _) => self.mailbox_answered(turn, id),
            // Speech that stops after the introduction may well be the customer's.
            (Answerer::Person | Answerer::Screening, _) => self.person_answered(turn, id, greeted),
        }
        Ok(Reply::Done)
    }

    fn is_agentless(&self, id: CallId) -> bool {
        self.dialer.calls.get(&id).is_some_and(|call| call.taker == Taker::Flow)
    }

    /// A receptionist sounds like a call screening, and a free agent can talk to either.
    fn passes_for_person(&self, id: CallId, terms: &Terms) -> bool {
        let queue = terms.queue.as_ref().and_then(|queue| self.queues.get(queue));
        let has_agent =
            !self.is_agentless(id) && queue.is_some_and(|queue| queue.ready_count() > 0);
        self.version() >= 6 && (has_agent || terms.screening_flow.is_none())
    }

    /// No verdict has come.
    pub(super) fn listened_too_long(&mut self, turn: &mut Turn, id: CallId, after_screening: bool) {
        match self.calls.get(&id).and_then(|call| call.beep) {
            Some(Beep::Due) => self.greeting_ended(turn, id),
            Some(Beep::Possible | Beep::Likely) => {
                self.end_call(
                    turn,
                    id,
                    End(Side::System, Cause::FlowEnded, CallResult::IvrCompleted),
                );
            }
            // The greeting ended at some unknown time, so the call counts as abandoned.
            None if !after_screening => self.person_answered(turn, id, Millis(0)),
            None if self.agent_is_due_at(id).is_some() => self.abandon(turn, id),
            None => self.take_leave(turn, id, Answerer::Screening),
        }
    }

    /// Ends a call to a supposed machine. In case a person listens, the apology says who called and offers to opt out.
    fn take_leave(&mut self, turn: &mut Turn, id: CallId, answerer: Answerer) {
        let terms = self.terms_of(id).filter(|_| self.version() >= 6);
        let apology = terms.as_ref().and_then(|terms| terms.abandoned_flow.as_ref());
        self.machine_answered(turn, id, answerer, apology);
    }

    pub(super) fn machine_answered(
        &mut self,
        turn: &mut Turn,
        id: CallId,
        answerer: Answerer,
        flow: Option<&FlowSource>,
    ) {
        self.note_machine(turn, id, answerer);
        match flow {
            Some(flow) => self.begin_campaign_flow(turn, id, flow),
            None => self.end_call(turn, id, End(Side::System, Cause::HungUp, CallResult::NoAnswer)),
        }
    }

    pub(super) fn note_machine(&mut self, turn: &mut Turn, id: CallId, answerer: Answerer) {
        self.dialer.edit(turn, id, |call| call.greeted = None);
        self.dialer.advance(turn, id, Progress::Machine(answerer));
    }

    /// The time for an agent runs from the first greeting.
    fn note_greeting(&mut self, turn: &mut Turn, id: CallId, at: Millis) {
        self.dialer
            .edit(turn, id, |call| call.greeted = call.greeted.or(call.answered.max(Some(at))));
    }

    fn person_answered(&mut self, turn: &mut Turn, id: CallId, greeted: Millis) {
        let Some(terms) = self.terms_of(id) else { return };
        self.note_greeting(turn, id, greeted);
        if self.is_agentless(id) {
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

    /// The agentless flow that a person is in, if it is the campaign's own and not a configured one.
    fn own_flow_of(&self, id: CallId) -> Option<FlowSource> {
        let is_in_it = self.version() >= 6 && self.progress_of(id) == Some(Progress::Reached);
        let flow = self.terms_of(id).filter(|_| is_in_it)?.agentless_flow.clone();
        flow.filter(|flow| flow.text.is_some())
    }

    /// Shortens the wait of a person whom the campaign's own flow has just queued. False for any other call.
    pub(super) fn waits_briefly(&mut self, turn: &mut Turn, id: CallId, queue: &QueueId) -> bool {
        if self.own_flow_of(id).is_none() {
            return false;
        }
        if self.queues.get(queue).is_none_or(|queue| queue.staff.available == 0) {
            self.note(turn, id, What::NoAgents { queue: queue.clone() });
            self.overflow(turn, id, None, CallResult::QueueFull);
            return true;
        }
        let latest = turn.at.plus_seconds(TRANSFER_SECONDS);
        self.edit_call(turn, id, |call| {
            if let Phase::Queued { until, .. } = &mut call.phase {
                *until = Some(until.map_or(latest, |until| until.min(latest)));
            }
        });
        true
    }

    /// A queue cannot serve a call. False if the queue's own overflow applies.
    pub(super) fn returns_to_campaign(&mut self, turn: &mut Turn, id: CallId) -> bool {
        if self.progress_of(id) == Some(Progress::Waiting) {
            self.abandon(turn, id);
            return true;
        }
        // The flow starts again, and knows by its variables that the transfer has failed. One that queues at once would loop.
        let Some(flow) = self.own_flow_of(id).filter(|_| turn.routes < 2) else { return false };
        turn.routes += 1;
        self.withdraw_all(turn, id, OfferEnd::CallEnded);
        self.begin_campaign_flow(turn, id, &flow);
        true
    }

    /// No agent has come for a person who waits.
    fn abandon(&mut self, turn: &mut Turn, id: CallId) {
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
        let Some(progress) = self.progress_of(id) else { return };
        let to_agent = self.edit_call(turn, id, |call| {
            call.beep = None;
            call.legs.values().any(|leg| leg.role.agent().is_some() && leg.state.is_answered())
        });
        let is_from_flow = progress == Progress::Reached && to_agent && self.version() >= 6;
        if !is_from_flow && !matches!(progress, Progress::Dialing | Progress::Waiting) {
            return;
        }
        let at = turn.at;
        let late = !is_from_flow && self.agent_is_due_at(id).is_some_and(|due| at > due);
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
        let progress = self.progress_of(id)?;
        let has_talked =
            progress > Progress::Dialing && progress != Progress::Machine(Answerer::Mailbox);
        Some(self.terms_of(id)?.wrap_up_seconds * u32::from(has_talked))
    }

    /// Whether nothing shows that a campaign's call has reached the customer: no ringing, and no final response about them.
    pub(super) fn never_left(&self, id: CallId) -> bool {
        let is_unanswered = self.progress_of(id).is_some_and(|it| it <= Progress::Dialing);
        let Some(call) = self.calls.get(&id).filter(|_| is_unanswered && self.version() >= 6)
        else {
            return false;
        };
        let is_sign = |what: &What| {
            matches!(what, What::Rings { leg } if *leg != LegNumber::FIRST)
                || matches!(what, What::NetworkSays { reason, .. } if reason.result() != CallResult::Failed)
                || matches!(what, What::DialFailed { failure } if failure.rang
                    || failure.sip_status.is_some() && failure.reason.result() != CallResult::Failed)
        };
        !call.timeline.notes().any(|note| is_sign(&note.what))
    }

    /// Reports the attempt of a call that has ended.
    pub(super) fn end_attempt(&mut self, turn: &mut Turn, cdr: &Cdr, failure: Option<DialFailure>) {
        let id = cdr.call;
        let never_left = self.never_left(id);
        if matches!(self.progress_of(id), Some(Progress::Waiting | Progress::Screened))
            && let Some(due) = self.agent_is_due_at(id)
            && (cdr.ended > due || cdr.ended_by != Side::Called)
        {
            self.dialer.advance(turn, id, Progress::Abandoned);
        }
        let Some(call) = self.dialer.end(turn, id) else { return };
        if let (Taker::Ready(agent), Progress::Preparing) = (&call.taker, call.progress)
            && turn.at < call.dial_by
        {
            self.phone_failed(turn, agent);
        }
        let outcome = outcome(&call, cdr, failure, never_left);
        let connected =
            if let Progress::Connected { at, .. } = call.progress { Some(at) } else { None };
        turn.attempts.push(AttemptEvent::Ended(Box::new(AttemptRecord {
            call: id,
            outcome,
            abandoned: call.progress.is_abandoned(),
            rang: !never_left
                && outcome != AttemptOutcome::NotDialed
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

fn outcome(
    call: &CampaignCall,
    cdr: &Cdr,
    failure: Option<DialFailure>,
    never_left: bool,
) -> AttemptOutcome {
    // A call that an agent has left to the flow is on record as answered.
    let is_played = matches!(
        (cdr.result, cdr.cause),
        (CallResult::IvrCompleted, _) | (CallResult::Answered, Cause::FlowEnded)
    );
    match call.progress {
        Progress::Preparing => AttemptOutcome::NotDialed,
        Progress::Dialing if cdr.trunk.is_none() => AttemptOutcome::NotDialed,
        Progress::Dialing if never_left && cdr.ended_by == Side::Agent => AttemptOutcome::NotDialed,
        Progress::Dialing => match failure.map(|failure| failure.reason) {
            Some(FailureReason::NoAnswer) | None if never_left => AttemptOutcome::Failed,
            Some(FailureReason::NoAnswer) | None => AttemptOutcome::NoAnswer,
            Some(FailureReason::Busy) => AttemptOutcome::Busy,
            Some(FailureReason::InvalidNumber) => AttemptOutcome::InvalidNumber,
            Some(FailureReason::Rejected | FailureReason::NumberClosed) => AttemptOutcome::Rejected,
            Some(FailureReason::Congestion | FailureReason::CallLimit) => {
                AttemptOutcome::Congestion
            }
            Some(FailureReason::Error) => AttemptOutcome::Failed,
            Some(FailureReason::SwitchedOff) => AttemptOutcome::SwitchedOff,
            Some(FailureReason::Suspended) => AttemptOutcome::Suspended,
        },
        Progress::Listening | Progress::Waiting | Progress::Machine(Answerer::Person) => {
            AttemptOutcome::HungUp
        }
        Progress::Connected { .. } => AttemptOutcome::Connected,
        Progress::Reached => AttemptOutcome::Reached,
        Progress::Abandoned => AttemptOutcome::Abandoned,
        Progress::Machine(Answerer::Mailbox) if is_played => AttemptOutcome::MessageLeft,
        Progress::Machine(Answerer::Mailbox) => AttemptOutcome::Mailbox,
        Progress::Screened | Progress::Machine(Answerer::Screening) => AttemptOutcome::Screening,
        Progress::Machine(Answerer::Menu) => AttemptOutcome::Menu,
        Progress::Machine(Answerer::Unavailable) => AttemptOutcome::Unavailable,
        Progress::Machine(Answerer::DeadNumber) => AttemptOutcome::InvalidNumber,
    }
}
