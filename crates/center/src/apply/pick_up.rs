//! A phone takes a ringing or parked call by dialling a code. Since version 6.
//!
//! The phone's leg moves into that call, as in `refer`, and the call that dialled the code ends.

use super::announcement::Announcement;
use crate::availability::Work;
use crate::call::{LEG_NUMBERS_MAX, Offer, Stage};
use crate::event::OfferEnd;
use crate::timeline::What;
use crate::turn::Turn;
use crate::{
    Agent, AgentId, Call, CallId, CallResult, Center, Leg, LegNumber, LegState, Phase, Role,
};

const NO_CALL: Announcement = Announcement {
    name: "no_call",
    english: "There is no call that you can pick up.",
    chinese: "没有可以代接的来电。",
};

impl Center {
    /// Takes the call that has rung longest, for the person `of` if one is named.
    pub(super) fn pick_up_ringing(
        &mut self,
        turn: &mut Turn,
        dialled: CallId,
        by: &AgentId,
        of: Option<&AgentId>,
    ) {
        let offers = self
            .calls
            .values()
            .flat_map(|call| call.offers().iter().map(move |offer| (call, offer)));
        let offers = offers.filter(|(call, offer)| self.may_pick_up(by, of, (call, offer)));
        let first =
            offers.min_by_key(|(call, offer)| (offer.since, call.id)).map(|(call, _)| call.id);
        self.take_into_phone(
            turn,
            dialled,
            by,
            first.map(|id| (id, What::PickedUpRinging { by: by.clone() })),
        );
    }

    /// A queue's call is only for its agents. A direct one is for whoever names the person or shares a queue with them.
    fn may_pick_up(
        &self,
        by: &AgentId,
        of: Option<&AgentId>,
        (call, offer): (&Call, &Offer),
    ) -> bool {
        let queues_of = |agent| self.config_of(agent).map_or(&[][..], |config| &config.queues);
        let rings =
            matches!(offer.stage, Stage::Desk | Stage::Phone(_)) && call.call_back().is_none();
        if !rings || of.is_some_and(|of| *of != offer.agent) {
            return false;
        }
        if let Phase::Queued { queue, .. } = &call.phase {
            return queues_of(by).contains(queue);
        }
        let is_colleague =
            || queues_of(&offer.agent).iter().any(|queue| queues_of(by).contains(queue));
        matches!(call.phase, Phase::Direct { .. }) && (of.is_some() || is_colleague())
    }

    pub(super) fn pick_up_parked(
        &mut self,
        turn: &mut Turn,
        dialled: CallId,
        by: &AgentId,
        slot: Option<u16>,
    ) {
        let found =
            self.parked_in(slot).map(|(slot, id)| (id, What::PickedUp { by: by.clone(), slot }));
        self.take_into_phone(turn, dialled, by, found);
    }

    fn take_into_phone(
        &mut self,
        turn: &mut Turn,
        dialled: CallId,
        by: &AgentId,
        found: Option<(CallId, What)>,
    ) {
        let found = found.and_then(|(id, what)| Some((self.calls.get(&id).cloned()?, what)));
        let found = found.filter(|(call, _)| {
            call.next_leg < LEG_NUMBERS_MAX && self.can_take(by, Work::PickUp(call.id))
        });
        let Some((call, what)) = found else { return self.announce(turn, dialled, &NO_CALL) };
        self.answer(turn, dialled);
        let moved =
            self.moves_out(turn, call.id, (dialled, LegNumber::FIRST), CallResult::IvrCompleted);
        let Some(leg) = moved else { return };
        if call.is_queued() {
            self.withdraw_all(turn, call.id, OfferEnd::TakenByAnother);
        } else {
            self.withdraw_others(turn, call.id, by);
        }
        let (at, target) = (turn.at, self.device_of(by).cloned().unwrap_or_default());
        let (role, shows, state) =
            (Role::Agent(by.clone()), call.customer(), LegState::Answered { at });
        let number = self.edit_call(turn, call.id, |call| {
            let number = call.add_leg(Leg { role, target, shows, state, ..leg });
            call.timeline.note(at, what);
            call.timeline.note(at, What::CameFrom { leg: number, call: dialled });
            number
        });
        self.edit_agent(turn, by, Agent::is_called_on);
        self.bridge(turn, call.id, call.served, number);
    }
}
