//! Agents and calls find each other: an offer is made, accepted, returned or withdrawn.

use super::campaign_calls::AUTO_ANSWER_SECONDS;
use super::end::End;
use super::invite::Invitation;
use crate::agent::{ALWAYS_READY_PAUSE_SECONDS, After, reasons};
use crate::call::{LEG_NUMBERS_MAX, LegState, Offer, Stage};
use crate::dialer::Progress;
use crate::directory::{AnswersOn, QueueConfig, Strategy};
use crate::event::{Happened, OfferEnd};
use crate::record::Stint;
use crate::timeline::{Returned, What, Why};
use crate::turn::Turn;
use crate::{
    Agent, AgentId, AgentState, Call, CallId, CallResult, Cause, Center, LegNumber, Millis, Phase,
    Record, Role, Side,
};

/// How long a phone that answers by itself may take to do so after the desk accepted, in
/// seconds. A registered phone needs well under one; ten cover a phone that re-registers.
pub(super) const CONNECT_SECONDS: u32 = 10;

/// How long an agent rings whose queue is not configured any more or whose own number was
/// dialled, in seconds.
pub(super) const RING_SECONDS: u32 = 20;

impl Center {
    /// Offers a waiting call to a ready agent.
    pub(crate) fn offer(&mut self, turn: &mut Turn, id: CallId, agent: &AgentId, why: Why) {
        let Some(call) = self.calls.get(&id) else { return };
        if call.next_leg >= LEG_NUMBERS_MAX {
            self.end_call(turn, id, End(Side::System, Cause::Failed, CallResult::Failed));
            return;
        }
        let asking = call.queue.clone();
        let config = asking.as_ref().and_then(|queue| self.directory.queues.get(queue));
        let ring_seconds = config.map_or(RING_SECONDS, |config| config.ring_seconds);
        self.note_offer(turn, id, agent.clone(), why);
        let offer = self.make_offer(turn, id, agent, ring_seconds);
        self.edit_call(turn, id, |call| {
            if let Phase::Queued { offers, .. } = &mut call.phase {
                offers.push(offer);
            }
        });
        if let Some(queue) = asking.and_then(|queue| self.queues.get_mut(&queue)) {
            queue.memory.last_offered = Some(agent.clone());
        }
        self.hold_agent_for(turn, id, agent);
    }

    /// Invites the phone, or rings the desk. An agent without a desk has only the phone.
    pub(super) fn make_offer(
        &mut self,
        turn: &mut Turn,
        id: CallId,
        agent: &AgentId,
        ring_seconds: u32,
    ) -> Offer {
        if self.progress_of(id) == Some(Progress::Waiting) {
            return self.connect_at_once(turn, id, agent);
        }
        let ring_seconds = self.time_to_answer(agent, ring_seconds);
        let until = turn.at.plus_seconds(ring_seconds);
        let has_desk = self.agents.get(agent).is_some_and(|agent| agent.session.is_some());
        let answers_on = self.config_of(agent).map(|config| config.answers_on);
        let stage = match answers_on {
            Some(AnswersOn::Desk) if has_desk => Stage::Desk,
            Some(AnswersOn::Desk | AnswersOn::Phone | AnswersOn::Auto) | None => {
                Stage::Phone(self.invite_phone(turn, id, agent, ring_seconds))
            }
        };
        Offer { agent: agent.clone(), since: turn.at, until, stage }
    }

    /// A campaign's customer cannot wait for the agent to accept: the phone is asked to answer by itself.
    fn connect_at_once(&mut self, turn: &mut Turn, id: CallId, agent: &AgentId) -> Offer {
        let target = self.device_of(agent).cloned().unwrap_or_default();
        let mut invitation = Invitation::to(Role::Agent(agent.clone()), target);
        (invitation.auto_answer, invitation.ring_seconds) = (true, AUTO_ANSWER_SECONDS);
        invitation.shows = self.calls.get(&id).map(|call| call.called.clone());
        let (since, until) = (turn.at, turn.at.plus_seconds(AUTO_ANSWER_SECONDS));
        Offer {
            agent: agent.clone(),
            since,
            until,
            stage: Stage::Phone(self.invite(turn, id, invitation)),
        }
    }

    /// Adds the agent's phone to a call.
    pub(super) fn invite_phone(
        &mut self,
        turn: &mut Turn,
        id: CallId,
        agent: &AgentId,
        ring_seconds: u32,
    ) -> LegNumber {
        let target = self.device_of(agent).cloned().unwrap_or_default();
        let answers_on = self.config_of(agent).map(|config| config.answers_on);
        let mut invitation = Invitation::to(Role::Agent(agent.clone()), target);
        invitation.ring_seconds = ring_seconds;
        invitation.auto_answer = answers_on == Some(AnswersOn::Auto);
        if self.version() >= 6 {
            // The caller of a campaign's call is our own number.
            invitation.shows = self.campaign_call(id).map(|call| call.number.clone());
        }
        self.invite(turn, id, invitation)
    }

    /// The agent belongs to the call that was just offered.
    pub(super) fn hold_agent_for(&mut self, turn: &mut Turn, id: CallId, agent: &AgentId) {
        let Some(call) = self.calls.get(&id).cloned() else { return };
        let Some(offer) = call.offer_to(agent) else { return };
        let since = turn.at;
        let (state, at_phone) = match offer.stage {
            Stage::Desk => (AgentState::Ringing { since, call: id }, false),
            Stage::Accepted(_) | Stage::Phone(_) | Stage::CallsBack { .. } => {
                (AgentState::Reserved { since, call: id }, true)
            }
        };
        self.edit_agent(turn, agent, Agent::is_called_on);
        self.set_agent(turn, agent, state);
        let (agent, until) = (agent.clone(), offer.until);
        let screen = self.screen(turn, &call);
        turn.tell(
            &agent,
            Happened::Offered { agent: agent.clone(), call: screen, at_phone, until },
        );
    }

    /// Changes an agent's state and says so.
    pub(super) fn set_agent(&mut self, turn: &mut Turn, id: &AgentId, state: AgentState) {
        turn.tell(id, Happened::AgentChanged { agent: id.clone(), state: state.clone() });
        self.end_stint(turn, id);
        let at = turn.at;
        self.edit_agent(turn, id, |agent| {
            if matches!(state, AgentState::LoggedOut { .. }) {
                (agent.phone, agent.at_phone) = (None, false);
            }
            agent.state = state;
            agent.entered = at;
        });
    }

    /// Records the state that an agent leaves, unless they were not there.
    pub(super) fn end_stint(&self, turn: &mut Turn, id: &AgentId) {
        let ended = self.outage_began(turn).unwrap_or(turn.at);
        let Some(agent) = self.agents.get(id).filter(|agent| ended > agent.entered) else {
            return;
        };
        if matches!(agent.state, AgentState::LoggedOut { .. }) {
            return;
        }
        let (state, began) = (agent.state.clone(), agent.entered);
        let stint = Stint { agent: id.clone(), state, began, ended };
        turn.outcome.records.push(Record::Stint(Box::new(stint)));
    }

    /// Takes an offer back from an agent who did not take the call, and lets the call go on: the
    /// queue keeps its place, a call that wanted just this agent ends.
    pub(super) fn return_offer(
        &mut self,
        turn: &mut Turn,
        id: CallId,
        agent: &AgentId,
        why: Returned,
    ) {
        let Some(offer) = self.calls.get(&id).and_then(|call| call.offer_to(agent)).cloned() else {
            return;
        };
        if let (Some(customer), Returned::NotReached { .. }) = (offer.stage.customer(), why) {
            self.dial_timed_out(turn, id, customer);
        }
        let agent = offer.agent;
        let at = turn.at;
        self.edit_call(turn, id, |call| {
            if matches!(call.phase, Phase::Queued { .. }) && call.offers().len() == 1 {
                // While others are asked it rings on; of other calls, what follows books it.
                call.close_ring(at);
            }
            if !matches!(why, Returned::NotReached { .. }) {
                call.redirects = call.redirects.saturating_add(1);
            }
            call.timeline.note(at, What::OfferReturned { agent: agent.clone(), why });
            for leg in offer.stage.leg().into_iter().chain(offer.stage.customer()) {
                call.let_go(leg, why.cause());
            }
            if let Phase::Queued { offers, .. } = &mut call.phase {
                offers.retain(|offer| offer.agent != agent);
            }
        });
        let (what, failure) = (OfferEnd::Returned(why), turn.failure_of(id));
        let ended = Happened::OfferEnded { agent: agent.clone(), call: id, why: what, failure };
        turn.tell(&agent, ended);
        self.release_returned(turn, id, &agent, why);
        if offer.stage.customer().is_some() || matches!(why, Returned::NotReached { .. }) {
            return self.called_in_vain(turn, id, why.cause(), offer.stage.customer().is_some());
        }
        if self.calls.get(&id).is_some_and(|call| call.conversation().is_some()) {
            self.consultation_ends(turn, id, why.cause());
        }
        if let Some(Phase::Direct { .. }) = self.calls.get(&id).map(|call| &call.phase) {
            self.direct_offer_failed(turn, id, &agent, why);
        }
    }

    /// Takes all open offers of a call back.
    pub(super) fn return_offers(&mut self, turn: &mut Turn, id: CallId, why: Returned) {
        let Some(call) = self.calls.get(&id).cloned() else { return };
        for offer in call.offers() {
            self.return_offer(turn, id, &offer.agent, why);
        }
    }

    /// What becomes of an agent whose offer came back: not ready, so that the call does not come
    /// back at once and the supervisor sees why.
    fn release_returned(&mut self, turn: &mut Turn, call: CallId, id: &AgentId, why: Returned) {
        // Somebody who lets a call to their own number pass is still there for the queues.
        let is_direct =
            self.calls.get(&call).is_some_and(|call| call.tried_people.last() == Some(id));
        let is_choice = matches!(
            why,
            Returned::NoAnswer
                | Returned::Declined
                | Returned::Refused { status: 480 | 486 | 600 | 603 }
        );
        let is_mobile = self.calls.get(&call).is_some_and(|call| call.has_rung_mobile);
        if is_direct && (is_choice || is_mobile) {
            return self.release_agent(turn, id, None);
        }
        if why == Returned::NoAnswer
            && let Some(penalty) = self.no_answer_penalty(call)
        {
            self.edit_agent(turn, id, |agent| {
                agent.shift.penalty = agent.shift.penalty.saturating_add(penalty);
            });
            self.release_agent(turn, id, None);
            return;
        }

        if why == Returned::NoAnswer && self.rings_everybody(call) {
            // Everybody leaves it to the others: that says nothing of one of them.
            let at = turn.at;
            self.edit_agent(turn, id, |agent| agent.idle_since = at);
            self.release_agent(turn, id, None);
            return;
        }
        if self.version() >= 4 && !self.can_ring(id) {
            // Nothing rang. Calls come again with a phone.
            return self.release_agent(turn, id, None);
        }
        let reason = match why {
            Returned::NoAnswer => reasons::NO_ANSWER,
            Returned::Refused { status: 408 | 480 } => reasons::NO_ANSWER,
            Returned::Declined | Returned::Refused { status: 603 } => reasons::DECLINED,
            Returned::Refused { .. } => reasons::PHONE_FAILED,
            Returned::SignedOut | Returned::Reconfigured | Returned::NotReached { .. } => {
                self.release_agent(turn, id, None);
                return;
            }
        };
        let has_desk = self.agents.get(id).is_some_and(|agent| agent.is_attended());
        let is_always_ready = self.config_of(id).is_some_and(|config| config.always_ready);
        if !has_desk && !is_always_ready {
            self.release_agent(turn, id, None);
            return;
        }
        let until = (!has_desk).then(|| turn.at.plus_seconds(ALWAYS_READY_PAUSE_SECONDS));
        let state = AgentState::NotReady { since: turn.at, reason: reason.into(), until };
        self.set_agent(turn, id, state);
    }

    /// What the queue in which a call waits puts on agents who do not answer.
    fn no_answer_penalty(&self, id: CallId) -> Option<u8> {
        self.queue_asking(id)?.distribution.no_answer_penalty
    }

    fn rings_everybody(&self, id: CallId) -> bool {
        self.queue_asking(id).is_some_and(|queue| queue.strategy == Strategy::RingAll)
    }

    /// The queue in which a call waits.
    fn queue_asking(&self, id: CallId) -> Option<&QueueConfig> {
        match &self.calls.get(&id)?.phase {
            Phase::Queued { queue, .. } => self.directory.queues.get(queue),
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
        }
    }

    /// Of several agents who were asked at once, this one takes the call: the others need not.
    pub(super) fn withdraw_others(&mut self, turn: &mut Turn, id: CallId, taken_by: &AgentId) {
        self.withdraw(turn, id, Some(taken_by), OfferEnd::TakenByAnother);
    }

    /// Nobody needs to take a waiting call any more, or not as it was offered.
    pub(super) fn withdraw_all(&mut self, turn: &mut Turn, id: CallId, why: OfferEnd) {
        let at = turn.at;
        self.edit_call(turn, id, |call| call.close_ring(at));
        self.withdraw(turn, id, None, why);
    }

    fn withdraw(&mut self, turn: &mut Turn, id: CallId, but: Option<&AgentId>, why: OfferEnd) {
        let Some(call) = self.calls.get(&id).cloned() else { return };
        for offer in call.offers().iter().filter(|offer| Some(&offer.agent) != but) {
            let agent = offer.agent.clone();
            self.edit_call(turn, id, |call| {
                for leg in offer.stage.leg().into_iter().chain(offer.stage.customer()) {
                    call.drop_leg(leg, Cause::Withdrawn);
                }
                if let Phase::Queued { offers, .. } = &mut call.phase {
                    offers.retain(|offer| offer.agent != agent);
                }
            });
            turn.tell(
                &agent,
                Happened::OfferEnded { agent: agent.clone(), call: id, why, failure: None },
            );
            self.release_agent(turn, &agent, None);
        }
    }

    /// Lets an agent go whom nothing holds any more: into wrap-up, to what they wished for, or
    /// out, if their desk is gone.
    pub(super) fn release_agent(&mut self, turn: &mut Turn, id: &AgentId, wrap_up: Option<WrapUp>) {
        let Some(agent) = self.agents.get(id).cloned() else { return };
        let Some(config) = self.config_of(id) else {
            self.forget_agent(turn, id);
            return;
        };
        let since = turn.at;
        if !agent.is_attended() {
            if !config.always_ready {
                let reason = reasons::CONNECTION_LOST.into();
                self.set_agent(turn, id, AgentState::LoggedOut { since, reason });
                return;
            }
            // Nobody is there to end what they wished for.
            self.edit_agent(turn, id, |agent| agent.after = After::Ready);
        }
        if let Some(WrapUp { until, call }) = wrap_up {
            self.set_agent(turn, id, AgentState::WrapUp { since, until, call });
            return;
        }
        self.go_after(turn, id);
    }

    /// To what the agent wished for.
    pub(super) fn go_after(&mut self, turn: &mut Turn, id: &AgentId) {
        let Some(agent) = self.agents.get(id).cloned() else { return };
        let state = match &agent.after {
            // An offer that the caller withdrew costs no place among the idle.
            After::Ready => AgentState::Ready { since: agent.idle_since },
            After::NotReady { reason } => {
                AgentState::NotReady { since: turn.at, reason: reason.clone(), until: None }
            }
        };
        self.set_agent(turn, id, state);
    }
}

/// How long an agent is left alone after a call.
pub(super) struct WrapUp {
    pub(super) until: Millis,
    pub(super) call: CallId,
}

impl Agent {
    /// Somebody has signed in, at a desk or at the phone, who can say when they are ready.
    pub(super) fn is_attended(&self) -> bool {
        self.session.is_some() || self.at_phone
    }

    /// A call is about to bind the agent: what they are goes on afterwards. From a wrap-up goes on what
    /// they wished for before it.
    pub(super) fn is_called_on(&mut self) {
        if !matches!(self.state, AgentState::WrapUp { .. }) {
            self.after = After::following(&self.state);
        }
    }
}

impl After {
    /// What an agent in this state goes back to after a call.
    fn following(state: &AgentState) -> Self {
        match state {
            AgentState::NotReady { reason, until: None, .. } => {
                Self::NotReady { reason: reason.clone() }
            }
            AgentState::LoggedOut { .. }
            | AgentState::NotReady { until: Some(_), .. }
            | AgentState::Ready { .. }
            | AgentState::Reserved { .. }
            | AgentState::Ringing { .. }
            | AgentState::Talking { .. }
            | AgentState::Held { .. }
            | AgentState::WrapUp { .. } => Self::Ready,
        }
    }
}

impl Returned {
    /// Why the agent's leg is ended.
    fn cause(self) -> Cause {
        match self {
            Self::NoAnswer => Cause::NoAnswer,
            Self::NotReached { status: 408 } => Cause::NoAnswer,
            Self::Refused { status } | Self::NotReached { status } => Cause::Refused { status },
            Self::Declined | Self::SignedOut | Self::Reconfigured => Cause::Withdrawn,
        }
    }
}

impl Call {
    /// The agents of these legs, in this order.
    pub(super) fn agents_of<'a>(&self, legs: impl Iterator<Item = &'a LegNumber>) -> Vec<AgentId> {
        let roles = legs.filter_map(|number| Some(&self.legs.get(number)?.role));
        roles.filter_map(Role::agent).cloned().collect()
    }

    /// Lets the node end a leg, if it is not over already.
    pub(super) fn drop_leg(&mut self, number: LegNumber, cause: Cause) {
        let Some(leg) = self.legs.get_mut(&number) else { return };
        match leg.state {
            LegState::Dialing | LegState::Ringing | LegState::Answered { .. } => {
                leg.state = LegState::Ending { cause };
            }
            LegState::Arriving | LegState::Answering => {
                leg.state = LegState::Refusing { status: cause.sip_status() };
            }
            LegState::Refusing { .. } | LegState::Ending { .. } | LegState::Ended { .. } => {}
        }
    }
}

/// What a refusal of the called says of the call.
pub(super) fn result_of(status: u16) -> CallResult {
    match status {
        486 | 600 => CallResult::Busy,
        408 | 480 | 487 => CallResult::NoAnswer,
        403 | 404 | 410 | 484 | 603 | 604 | 606..=608 => CallResult::Rejected,
        _ => CallResult::Failed,
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;
    use std::sync::Arc;

    use super::*;
    use crate::directory::{AgentConfig, PasswordHash, QueueConfig, Role as Duty};
    use crate::{Arrived, Command, Directory, NodeId, Party, QueueId, Route, Seen, Wire};

    #[test]
    fn a_call_that_was_offered_too_often_is_given_up() {
        let (queue, bot) = (QueueId::parse("q").unwrap(), AgentId::parse("bot").unwrap());
        let config = AgentConfig {
            name: "Bot".into(),
            role: Duty::Agent,
            password: PasswordHash::default(),
            device: "sip:bot@127.0.0.1".into(),
            answers_on: AnswersOn::Phone,
            always_ready: true,
            queues: vec![queue.clone()],
            shows: None,
            skills: BTreeMap::new(),
            supervises: Vec::new(),
            forwarding: None,
        };
        let directory = Directory {
            numbers: BTreeMap::from([("q".into(), Route::Queue(queue.clone()))]),
            queues: BTreeMap::from([(queue, QueueConfig::default())]),
            agents: BTreeMap::from([(bot, config)]),
            ..Directory::default()
        };
        let mut center = Center::new();
        center.apply(1, Millis(1), Command::Configure(Box::new(directory))).unwrap();
        let id = CallId(7);
        let arrived = Arrived {
            call: id,
            salt: 1,
            owner: NodeId(1),
            home: None,
            trunk: None,
            phone: None,
            caller: Party::default(),
            called: "q".into(),
            wire: Wire::default(),
            answer_ready: true,
            variables: Default::default(),
            is_stranger: false,
        };
        center.apply(2, Millis(2), Command::Arrived(Box::new(arrived))).unwrap();
        // As if it had been offered that often already.
        Arc::make_mut(center.calls.get_mut(&id).unwrap()).next_leg = LEG_NUMBERS_MAX;
        let failed = Seen::LegFailed { leg: LegNumber(1), status: 503 }.of(id);
        center.apply(3, Millis(3), failed).unwrap();
        assert!(!center.calls[&id].has_ended(), "the agent rests");
        let later = Millis(3).plus_seconds(ALWAYS_READY_PAUSE_SECONDS);
        let outcome = center.apply(4, later, Command::Tick).unwrap();
        assert!(center.calls[&id].has_ended());
        assert_eq!(outcome.records.len(), 3, "its record, its timeline, and the rest of the agent");
    }
}
