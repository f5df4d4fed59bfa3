//! Adds a leg that the node is to call, and decides what the called phone shows.

use std::sync::Arc;

use super::call_limits::Bill;
use crate::directory::RING_SECONDS_DEFAULT;
use crate::leg::Attempt;
use crate::record::SegmentKind;
use crate::timeline::What;
use crate::turn::Turn;
use crate::{CallId, Center, Leg, LegNumber, LegState, Party, Phase, Role, Wire};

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
            invitation;
        let trunk = match &role {
            Role::Trunk(name) => Some(name.clone()),
            Role::Caller | Role::Agent(_) | Role::Target => None,
        };
        if let Some(name) = &trunk {
            self.take_one_out(turn, name);
        }
        let leg = self.edit_call(turn, id, |call| {
            if let Role::Trunk(trunk) = &role {
                call.trunk = Some(trunk.clone());
            }
            let shows = shows.map(|number| Party { number, name: None });
            let leg = call.add_leg(Leg {
                role,
                target: target.clone(),
                shows: shows.unwrap_or_else(|| call.caller.clone()),
                state: LegState::Dialing,
                auto_answer,
                ring_seconds,
                attempt,
                held: false,
                held_at_desk: false,
                wire: Wire::default(),
                muted: false,
                keys: None,
                lives_elsewhere: 0,
            });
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
}
