//! Calls go through flows: the interpreter says what is next, this does it.
//!
//! A call finishes on the version of the flow that it began with; that version is kept as long
//! as a call is in it.

use std::sync::Arc;

use super::end::End;
use crate::call::FlowKey;
use crate::flow::{
    self, AGENT, Action, Again, CALLED_NUMBER, CALLER_NAME, CALLER_NUMBER, Context, Flow,
    HangUpCause, IvrResult, Next, Position, QUEUE, Rated, Stage,
};
use crate::record::{Score, SegmentKind};
use crate::timeline::What;
use crate::turn::Turn;
use crate::{
    Call, CallId, CallResult, Cause, Center, Phase, QueueId, Record, Rejected, Reply, Side,
};

/// How long an action of a flow may take, in seconds, counted anew with every
/// [`crate::Seen::IvrProgress`]. Longer than any prompt; past it the node has lost it, and the
/// flow goes on as if it had failed.
pub(super) const ACT_SECONDS_MAX: u32 = 900;

/// Characters of the reason of a failed action that the timeline keeps.
const REASON_CHARS_MAX: usize = 200;

impl Center {
    /// Puts a call at the start of the present version of a flow.
    pub(super) fn begin_flow(&mut self, turn: &mut Turn, id: CallId, name: &Arc<str>) {
        let Some((key, _)) = self.present_version(name) else {
            self.end_call(turn, id, End(Side::System, Cause::Reconfigured, CallResult::Failed));
            return;
        };
        self.start_flow(turn, id, key);
    }

    /// The same for a version that the centre holds.
    pub(super) fn start_flow(&mut self, turn: &mut Turn, id: CallId, key: FlowKey) {
        let Some(flow) = self.flow(&key).cloned() else {
            return self.fail_flow(turn, id, "its text is gone");
        };
        let (at, name) = (turn.at, &key.name);
        let is_lead = self.progress_of(id).is_some();
        let next = self.walk(turn, id, |call, context| {
            call.flow = Some(name.clone());
            let version = key.version;
            call.timeline.note(at, What::EnteredFlow { flow: name.clone(), version });
            call.begin_segment(SegmentKind::Ivr(name.clone()), at);
            call.tell_flow();
            call.variables.forget_bot();
            if !is_lead {
                return flow::start(&flow, &mut call.variables, context);
            }
            // Steps know the customer as the caller, and the lead's fields replace the flow's defaults.
            call.variables.set(CALLER_NUMBER, &call.called);
            call.variables.set(CALLED_NUMBER, &call.caller.number);
            flow::start_after(&flow, &mut call.variables, context)
        });
        self.follow(turn, id, key, next);
    }

    /// Lets the flow of a call go on, and keeps what it hears of the caller.
    pub(super) fn walk(
        &mut self,
        turn: &mut Turn,
        id: CallId,
        go: impl FnOnce(&mut Call, Context<'_>) -> Next,
    ) -> Next {
        let (at, mut rated) = (turn.at, Vec::new());
        let directory = Arc::clone(&self.directory);
        let open = |calendar: &str| directory.is_open(calendar, at);
        let mut warnings = flow::Warnings::in_version(self.version());
        let context = Context { open: &open, rated: &mut rated, warnings: warnings.as_mut() };
        let next = self.edit_call(turn, id, |call| go(call, context));
        for text in warnings.into_iter().flat_map(|warnings| warnings.texts) {
            self.note(turn, id, What::Warning { text: text.into() });
        }
        self.keep_scores(turn, id, rated);
        next
    }

    /// The version of a flow that calls begin with now.
    #[must_use]
    pub fn present_version(&self, name: &Arc<str>) -> Option<(FlowKey, Arc<Flow>)> {
        let key = FlowKey { name: name.clone(), version: *self.flow_versions.get(name)? };
        let flow = Arc::clone(self.flow(&key)?);
        Some((key, flow))
    }

    pub(super) fn ivr(
        &mut self,
        turn: &mut Turn,
        id: CallId,
        seq: u32,
        result: IvrResult,
    ) -> Result<Reply, Rejected> {
        let place = self.looked_up(id)?.in_flow().filter(|place| place.act.seq == seq);
        // Else the caller is elsewhere by now, or this action's end was reported before.
        let Some(place) = place.cloned() else { return Ok(Reply::Already) };
        if let IvrResult::Failed { reason } = &result {
            let reason: String = reason.chars().take(REASON_CHARS_MAX).collect();
            self.note(turn, id, What::ActionFailed { reason: reason.into() });
        }
        self.rule_out_mailbox(turn, id, &result);
        let is_said = result == IvrResult::Finished;
        let result = match self.leave_message(turn, id, (is_said, turn.at)) {
            Some(message) => IvrResult::Left { message: message.to_string() },
            None => result,
        };
        let is_of_program = !matches!(place.act.action, Action::Await(_));
        if place.service().is_some() && is_of_program {
            self.ask_service(turn, id, place, result);
        } else {
            self.go_on(turn, id, (place.flow, place.position), result);
        }
        Ok(Reply::Done)
    }

    /// Records what the caller thinks of the call.
    fn keep_scores(&mut self, turn: &mut Turn, id: CallId, rated: Vec<Rated>) {
        for Rated { question, score, scale } in rated {
            self.note(turn, id, What::Rated { question: question.clone(), score });
            let Some(call) = self.calls.get(&id) else { return };
            let (queue, agent, at) = (call.queue.clone(), call.agent.clone(), turn.at);
            let scale = (self.version() >= 6).then_some(scale);
            let score = Score { call: id, queue, agent, question, score, at, scale };
            turn.outcome.records.push(Record::Score(score));
        }
    }

    /// The flow goes on behind the action of this position.
    pub(super) fn go_on(
        &mut self,
        turn: &mut Turn,
        id: CallId,
        (key, position): (FlowKey, Position),
        result: IvrResult,
    ) {
        let Some(flow) = self.flow(&key).cloned() else {
            return self.fail_flow(turn, id, "its text is gone");
        };
        self.report_dialogue(turn, id, (&flow, &position.step), &result);
        let waiting = self.calls.get(&id).filter(|call| call.is_queued());
        let standing = waiting.and_then(|call| self.position(call));
        let version = self.version();
        let next = self.walk(turn, id, |call, context| {
            call.tell_standing(standing);
            flow::resume_in_version(
                version,
                (&flow, &position),
                result,
                &mut call.variables,
                context,
            )
        });
        self.leads(turn, id, key, next);
    }

    /// Does what the flow of a call wants next, be it in a queue or not.
    pub(super) fn leads(&mut self, turn: &mut Turn, id: CallId, key: FlowKey, next: Next) {
        if self.calls.get(&id).is_some_and(|call| call.is_queued()) {
            self.follow_waiting(turn, id, key, next);
        } else {
            self.follow(turn, id, key, next);
        }
    }

    /// Begins the action of a step, unless it is that of a program which takes no call more.
    pub(super) fn act(
        &mut self,
        turn: &mut Turn,
        id: CallId,
        (key, mut position): (FlowKey, Position),
        action: Action,
    ) {
        if let Some(reason) = self.is_turned_away(&position) {
            self.note(turn, id, What::ActionFailed { reason: reason.clone().into() });
            return self.go_on(turn, id, (key, position), IvrResult::Failed { reason });
        }
        let action = match self.flow(&key).zip(self.calls.get(&id)).filter(|_| self.version() >= 6)
        {
            Some((flow, call)) => match flow.bot_input(&position) {
                Some(input) => {
                    position.again = Again::Spoken(Stage::thinking(input.clone()));
                    Action::Bot(input)
                }
                None => flow.safeguarded(&position, action, &call.variables),
            },
            None => action,
        };
        let action = self.with_voicemail(id, &key, action);
        let action = if self.version() < 5 { action.without_speech() } else { action };
        let action = match action {
            Action::Feature(request) if self.version() < 5 => Action::Http(request.for_version_4()),
            Action::Feature(_)
            | Action::Http(_)
            | Action::Play { .. }
            | Action::Collect { .. }
            | Action::Record { .. }
            | Action::Music { .. }
            | Action::Listen(_)
            | Action::Stream(_)
            | Action::Fax { .. }
            | Action::Bot(_)
            | Action::Await(_) => action,
        };
        self.begin_act(turn, id, (key, position), action);
    }

    pub(super) fn ivr_progress(
        &mut self,
        turn: &mut Turn,
        id: CallId,
        seq: u32,
        offset_ms: u32,
    ) -> Result<Reply, Rejected> {
        let place = self.looked_up(id)?.in_flow().filter(|place| place.act.seq == seq);
        if place.is_none_or(|place| place.position.offset_ms > offset_ms) {
            return Ok(Reply::Already);
        }
        let at = turn.at;
        self.edit_call(turn, id, |call| {
            if let Some(place) = call.in_flow_mut() {
                place.position.offset_ms = offset_ms;
                place.heard_at = at;
                place.until = at.plus_seconds(ACT_SECONDS_MAX);
            }
        });
        Ok(Reply::Done)
    }

    pub(super) fn typed(
        &mut self,
        turn: &mut Turn,
        id: CallId,
        seq: u32,
        digits: &str,
    ) -> Result<Reply, Rejected> {
        let place = self.looked_up(id)?.in_flow().filter(|place| place.act.seq == seq);
        if !place.is_some_and(|place| {
            matches!(place.act.action.clone().without_speech(), Action::Collect { .. })
        }) {
            return Ok(Reply::Already);
        }
        self.edit_call(turn, id, |call| {
            let act = call.in_flow_mut().map(|place| match &mut place.act.action {
                Action::Listen(turn) => &mut turn.fallback,
                action @ (Action::Play { .. }
                | Action::Collect { .. }
                | Action::Http(_)
                | Action::Record { .. }
                | Action::Music { .. }
                | Action::Await(_)
                | Action::Feature(_)
                | Action::Fax { .. }
                | Action::Bot(_)
                | Action::Stream(_)) => action,
            });
            if let Some(Action::Collect { ahead, digits_max, .. }) = act {
                *ahead = digits.chars().take(usize::from(*digits_max)).collect();
            }
        });
        Ok(Reply::Done)
    }

    /// The end of an action was never reported.
    pub(super) fn act_is_due(&mut self, turn: &mut Turn, id: CallId) {
        let Some(place) = self.calls.get(&id).and_then(|call| call.in_flow()) else { return };
        let seq = place.act.seq;
        let reason = match (&place.act.action, place.service()) {
            (Action::Await(_), Some(service)) => {
                format!("service {service} said nothing in time")
            }
            _ => "its end was not reported".to_owned(),
        };
        // The call is there and in this action, so nothing is rejected.
        let _: Result<Reply, Rejected> = self.ivr(turn, id, seq, IvrResult::Failed { reason });
    }

    pub(super) fn follow(&mut self, turn: &mut Turn, id: CallId, key: FlowKey, next: Next) {
        if next.answered() {
            self.answer(turn, id);
        }
        let Some(next) = self.unless_let_go(turn, id, &key, next) else { return };
        match next {
            Next::Act(position, action) => {
                self.leave_queue_for_flow(turn, id);
                if !position.continues_dialogue() {
                    self.note(turn, id, What::Step { step: position.step.clone() });
                }
                self.act(turn, id, (key, position), action);
            }
            Next::Enqueue { queue, priority, data, .. } => {
                self.edit_call(turn, id, |call| {
                    call.data = data;
                    call.ask_for(flow::skills_asked(&call.variables));
                });
                match QueueId::parse(&queue) {
                    Ok(queue) => self.enqueue(turn, id, &queue, priority),
                    Err(_) => self.fail_flow(turn, id, &format!("there is no queue {queue:?}")),
                }
            }
            Next::Transfer { number, route, .. } => {
                match self.transfer_target(&number, route.as_ref()) {
                    Some(destination) => {
                        self.note(turn, id, What::SentOn { to: number.into() });
                        self.send_to(turn, id, destination);
                    }
                    None => self.fail_flow(turn, id, &self.no_way_to(&number)),
                }
            }
            Next::HangUp { .. } if &*key.name == super::voicemail::MENU => {
                self.voicemail_was_played(turn, id);
            }
            Next::HangUp { cause, .. } => self.end_by_flow(turn, id, cause),
            // It was looked at before.
            Next::CallBack { .. } => {}
        }
    }

    /// A caller whom a queue has sent to a flow waits there no longer. Before version 5 they stayed in the queue, and
    /// were sent on again at every tick.
    fn leave_queue_for_flow(&mut self, turn: &mut Turn, id: CallId) {
        let waits =
            self.calls.get(&id).is_some_and(|call| call.is_queued() && call.call_back().is_none());
        if waits && self.version() >= 5 {
            self.withdraw_all(turn, id, crate::event::OfferEnd::CallerLeft);
            // Until the action begins, within this command.
            self.edit_call(turn, id, |call| call.phase = Phase::Arriving);
        }
    }

    pub(super) fn fail_flow(&mut self, turn: &mut Turn, id: CallId, reason: &str) {
        self.note(turn, id, What::ActionFailed { reason: reason.into() });
        self.end_call(turn, id, End(Side::System, Cause::Failed, CallResult::Failed));
    }

    /// A flow that says goodbye completes a call; one that never answered refused it.
    fn end_by_flow(&mut self, turn: &mut Turn, id: CallId, why: HangUpCause) {
        if self.progress_of(id) == Some(crate::dialer::Progress::Screened) {
            return self.listen(turn, id, true);
        }
        if why != HangUpCause::Failure && self.stays_for_beep(turn, id) {
            return;
        }

        let served = self.calls.get(&id).and_then(|call| call.legs.get(&call.served));
        let is_answered = served.is_some_and(|leg| leg.state.is_answered());
        let refusal = Cause::Refused { status: why.sip_status() };
        let (cause, result) = match (why, is_answered) {
            (HangUpCause::Failure, _) => (Cause::Failed, CallResult::Failed),
            (_, true) => (Cause::FlowEnded, CallResult::IvrCompleted),
            (HangUpCause::Busy, false) => (refusal, CallResult::Busy),
            (
                HangUpCause::Normal
                | HangUpCause::Rejected
                | HangUpCause::Unavailable
                | HangUpCause::NoSuchNumber,
                false,
            ) => (refusal, CallResult::Rejected),
        };
        self.end_call(turn, id, End(Side::System, cause, result));
    }
}

impl Call {
    /// Whether it is in a queue.
    pub(super) fn is_queued(&self) -> bool {
        matches!(self.phase, Phase::Queued { .. })
    }

    /// Sets what every flow may say of a call.
    pub(super) fn tell_flow(&mut self) {
        self.variables.set(CALLER_NUMBER, &self.caller.number);
        self.variables.set(CALLER_NAME, self.caller.name.as_deref().unwrap_or_default());
        self.variables.set(CALLED_NUMBER, &self.called);
        if let Some(queue) = &self.queue {
            self.variables.set(QUEUE, queue.as_str());
        }
        if let Some(agent) = &self.agent {
            self.variables.set(AGENT, agent.as_str());
        }
    }
}
