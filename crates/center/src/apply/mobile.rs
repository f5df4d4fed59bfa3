//! Agents whose phone is a mobile number. They are called through a trunk, with its caller ID and within its limits.
//!
//! The leg is the agent's like any other. Its node reports it as answered only when the agent has pressed a key, so the phone's
//! mailbox gets no customer.

use super::call_limits::Bill;
use super::invite::Invitation;
use super::resolve::Origin;
use crate::call::{LEG_NUMBERS_MAX, Stage};
use crate::directory::{Destination, MOBILE};
use crate::leg::Attempt;
use crate::timeline::What;
use crate::turn::Turn;
use crate::{AgentId, CallId, Center, LegNumber, LegState};

/// A mobile network takes seconds to find the phone, and the agent has to hear the notice.
pub(super) const RING_SECONDS_MIN: u32 = 30;

impl Center {
    /// How long this agent's phone rings where others ring for `seconds`.
    pub(super) fn time_to_answer(&self, agent: &AgentId, seconds: u32) -> u32 {
        let is_mobile = self.device_of(agent).is_some_and(|device| device.starts_with(MOBILE));
        if is_mobile { seconds.max(RING_SECONDS_MIN) } else { seconds }
    }

    /// If no trunk takes the call, the invitation stays as it is. The node cannot call that, and reports a failed phone.
    pub(super) fn through_trunk_if_mobile(
        &mut self,
        turn: &mut Turn,
        id: CallId,
        to: Invitation,
    ) -> Invitation {
        let number = to.target.strip_prefix(MOBILE).filter(|_| to.role.agent().is_some());
        let (Some(number), Some(call)) = (number, self.calls.get(&id)) else { return to };
        let payers = Bill::default();
        if let Some(Destination::Outside(outside)) = self.resolve(Origin::Settings, number)
            && let Some(way) = self.way_out(turn.at, call, Attempt::first(outside, None), &payers)
        {
            return Invitation { role: to.role, ring_seconds: to.ring_seconds, ..way };
        }
        match self.limit_on_number(turn.at, &payers, number) {
            Some(limited) => _ = self.note_limited(turn, id, limited),
            None => self.note(turn, id, What::NoTrunkFree { number: number.into() }),
        }
        to
    }

    /// Tries the next trunk for an offer to a mobile phone. False if there is none, or the status is not one to fail over on.
    pub(super) fn tries_mobile_again(
        &mut self,
        turn: &mut Turn,
        (id, number): (CallId, LegNumber),
        status: u16,
    ) -> bool {
        let next =
            self.calls.get(&id).filter(|call| call.next_leg < LEG_NUMBERS_MAX).and_then(|call| {
                let leg = call
                    .legs
                    .get(&number)
                    .filter(|leg| leg.is_mobile() && leg.state == LegState::Dialing)?;
                self.directory
                    .trunks
                    .get(leg.trunk()?)
                    .filter(|trunk| trunk.failover.contains(&status))?;
                let offered = call.offer_at(number).is_some() || leg.is_second_phone;
                let agent = leg.role.agent().filter(|_| offered)?.clone();
                let way =
                    self.way_out(turn.at, call, leg.attempt.as_deref()?.clone(), &Bill::default())?;
                Some((
                    agent,
                    Invitation { role: leg.role.clone(), ring_seconds: leg.ring_seconds, ..way },
                ))
            });
        let Some((agent, invitation)) = next else { return false };
        self.note(turn, id, What::LegFailed { leg: number, status });
        let until = turn.at.plus_seconds(invitation.ring_seconds);
        let new = self.invite(turn, id, invitation);
        self.edit_call(turn, id, |call| {
            if call.legs.remove(&number).is_some_and(|leg| leg.is_second_phone) {
                call.legs.entry(new).and_modify(|leg| leg.is_second_phone = true);
            } else if let Some(offer) = call.offer_to_mut(&agent)
                && let Stage::Accepted(leg) | Stage::Phone(leg) = &mut offer.stage
            {
                (*leg, offer.until) = (new, until);
            }
        });
        true
    }
}
