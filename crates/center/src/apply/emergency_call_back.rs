//! An emergency service that calls back reaches the phone that dialled, whatever its user's state. Since version 7.
//!
//! If that phone does not answer, the call takes the usual route of its number.

use std::sync::Arc;

use super::invite::Invitation;
use crate::directory::RING_SECONDS_DEFAULT;
use crate::emergency::{CALL_BACK_SECONDS, EmergencyCall, PSAP_CALLBACK};
use crate::record::SegmentKind;
use crate::timeline::{What, Why};
use crate::turn::Turn;
use crate::{AgentId, Arrived, CallId, Center, Millis, NodeId, Phase, Role, Route};

impl Center {
    /// The emergency caller ID of the phone at which this person sits, or else of their site.
    pub(super) fn emergency_caller_id(&self, by: &AgentId, node: NodeId) -> Option<&Arc<str>> {
        let ids = self.directory.emergency_caller_ids.as_ref()?;
        let phone = self.agents.get(by).and_then(|agent| agent.phone.as_ref()).unwrap_or(by);
        let site = self.sites.assignments.agents.get(by).or_else(|| self.site_of(node));
        ids.phones.get(phone).or_else(|| ids.sites.get(site?))
    }

    /// The number that an emergency call of this person shows, unless customers call it too.
    pub(super) fn call_back_number(&self, by: &AgentId, node: NodeId) -> Option<Arc<str>> {
        let own = self.config_of(by).and_then(|config| config.shows.as_ref());
        let is_direct = |number: &&Arc<str>| matches!(self.directory.route_of(number), Some(Route::Agent(of)) if of == by);
        let number = self.emergency_caller_id(by, node).or(own.filter(is_direct));
        number.filter(|_| self.version() >= 7).cloned()
    }

    /// The recent emergency call that this one returns. It is known by the number that it calls or comes from, or by
    /// `Priority: psap-callback` (RFC 7090).
    pub(super) fn returned_emergency_call(
        &self,
        at: Millis,
        arrived: &Arrived,
    ) -> Option<EmergencyCall> {
        if self.version() < 7 || arrived.trunk.is_none() {
            return None;
        }
        let calls = self.emergency.calls.iter().rev();
        let mut recent =
            calls.filter(|call| at < call.at.plus_seconds(CALL_BACK_SECONDS)).peekable();
        let latest = *recent.peek()?;
        let called = self.directory.number(&arrived.called);
        let was_shown = |call: &&EmergencyCall| {
            call.call_back_number
                .as_ref()
                .is_some_and(|shown| called.writings().any(|writing| writing == &**shown))
        };
        let is_service = arrived.variables.contains_key(PSAP_CALLBACK)
            || self.emergency.routes.values().any(|route| route.number == arrived.caller.number);
        recent.find(was_shown).or(is_service.then_some(latest)).cloned()
    }

    pub(super) fn ring_emergency_caller(
        &mut self,
        turn: &mut Turn,
        id: CallId,
        dialled: &EmergencyCall,
    ) {
        let (by, at) = (&dialled.by, turn.at);
        let person = self.agents.get(by).cloned();
        self.edit_call(turn, id, |call| {
            call.returns_emergency_call = true;
            call.missed_by = person.as_ref().map(|person| person.id.clone());
            call.timeline.note(at, What::EmergencyCallBack { to: by.clone() });
        });
        let is_there = person
            .is_some_and(|person| person.state.call().is_none() && person.phone == dialled.phone);
        if is_there {
            self.note_offer(turn, id, by.clone(), Why::Called);
            let offer = self.make_offer(turn, id, by, RING_SECONDS_DEFAULT);
            self.enter(turn, id, SegmentKind::Ringing, |_| Phase::Direct { offer });
            return self.hold_agent_for(turn, id, by);
        }
        // Nobody sits there, or they are in another call: the phone rings as any SIP address does.
        let shared = self.directory.phones.get(dialled.phone.as_ref().unwrap_or(by));
        let device = shared.or_else(|| Some(&self.config_of(by)?.device)).cloned();
        self.dial_leg(turn, id, Invitation::to(Role::Target, device.unwrap_or_default()));
    }
}
