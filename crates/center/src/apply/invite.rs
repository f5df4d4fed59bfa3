//! Adds a leg that the node is to call, and decides what the called phone shows.

use std::sync::Arc;

use super::call_limits::Bill;
use crate::directory::RING_SECONDS_DEFAULT;
use crate::leg::Attempt;
use crate::record::SegmentKind;
use crate::timeline::What;
use crate::turn::Turn;
use crate::{Call, CallId, Center, Direction, Leg, LegNumber, LegState, Party, Phase, Role, Wire};

/// Whom to invite, and how.
pub(super) struct Invitation {
    pub(super) role: Role,
    pub(super) target: Arc<str>,
    /// The number to show in place of the caller's number and name.
    pub(super) shows: Option<Arc<str>>,
    pub(super) auto_answer: bool,
    pub(super) ring_seconds: u32,
    /// Of a trunk: see [`crate::Leg::attempt`].
    pub(super) attempt: Option<Box<Attempt>>,
    pub(super) bill: Bill,
}

impl Invitation {
    pub(super) fn to(role: Role, target: Arc<str>) -> Self {
        let (ring_seconds, bill) = (RING_SECONDS_DEFAULT, Bill::default());
        Self { role, target, shows: None, auto_answer: false, ring_seconds, attempt: None, bill }
    }
}

impl Center {
    /// Invites a target or a trunk, and lets the caller wait for it.
    pub(super) fn dial_leg(&mut self, turn: &mut Turn, id: CallId, invitation: Invitation) {
        let until = turn.at.plus_seconds(invitation.ring_seconds);
        let leg = self.invite(turn, id, invitation);
        self.enter(turn, id, SegmentKind::Ringing, |_| Phase::Dialing { leg, until, then: None });
    }

    /// Adds a leg that the node is to invite.
    pub(super) fn invite(
        &mut self,
        turn: &mut Turn,
        id: CallId,
        invitation: Invitation,
    ) -> LegNumber {
        let at = turn.at;
        let Invitation { role, target, shows, auto_answer, ring_seconds, attempt, bill } =
            self.through_trunk_if_mobile(turn, id, invitation);
        let mut leg = Leg {
            target: target.clone(),
            state: LegState::Dialing,
            auto_answer,
            ring_seconds,
            attempt,
            ..Leg::arriving(role, Wire::default())
        };
        leg.shows = self.shown_on(id, &leg, shows);
        let trunk = match leg.reached_as() {
            Role::Trunk(name) => Some(name),
            Role::Caller | Role::Agent(_) | Role::Target => None,
        };
        if let Some(name) = &trunk {
            self.take_one_out(turn, name);
        }
        let leg = self.edit_call(turn, id, |call| {
            if let Role::Trunk(trunk) = &leg.role {
                call.trunk = Some(trunk.clone());
            }
            let leg = call.add_leg(leg);
            call.last_dial_failure = None;
            call.timeline.note(at, What::Invited { leg, target });
            if let Some(trunk) = trunk {
                call.timeline.note(at, What::GoesBy { leg, trunk });
            }
            leg
        });
        self.charge(turn, (id, leg), bill);
        leg
    }

    /// What a new leg's phone displays. An agent's shows the customer, after the name of the queue that offers the call.
    fn shown_on(&self, id: CallId, leg: &Leg, number: Option<Arc<str>>) -> Party {
        let Some(call) = self.calls.get(&id) else { return Party::default() };
        let chosen = number.map(|number| Party { number, name: None });
        if self.version() < 6 || leg.role.agent().is_none() || leg.is_mobile() {
            return chosen.unwrap_or_else(|| call.caller.clone());
        }
        let Party { number, name } = chosen.unwrap_or_else(|| call.customer());
        let queue = call.queue.as_ref().filter(|_| call.is_queued());
        let label = queue.and_then(|queue| Some(&self.directory.queues.get(queue)?.label));
        let name = match label.filter(|label| !label.is_empty()) {
            Some(label) => Some(format!("{label}: {}", name.as_ref().unwrap_or(&number)).into()),
            None => name,
        };
        Party { number, name }
    }
}

impl Call {
    /// Who called, or the party outside whom an outbound call has reached.
    pub(crate) fn customer(&self) -> Party {
        let has_answered = |leg: &&Leg| {
            self.direction == Direction::Outbound
                && leg.role.is_outside()
                && (leg.state.is_answered() || self.has_talked())
        };
        let mut legs = self.legs.get(&self.served).into_iter().chain(self.legs.values());
        let Some(leg) = legs.find(has_answered) else { return self.caller.clone() };
        let dialled = leg.attempt.as_ref().filter(|_| leg.role != Role::Target);
        let number = dialled.map_or(&self.called, |attempt| &attempt.outside.number);
        Party { number: Arc::clone(number), name: None }
    }
}
