//! Emergency calls take their own route, ahead of extensions, prefixes and limits.
//!
//! Only agents and authenticated phones get it. A caller can steer flows, forwarded numbers and callbacks, so those
//! do not. There are no routes before version 6, so nothing here changes what an older version does.

use std::sync::Arc;

use super::at_most;
use super::invite::Invitation;
use crate::call::Reach;
use crate::directory::{Destination, Outside};
use crate::emergency::{
    Emergency, EmergencyCall, EmergencyRoute, ROUTES_BYTES_MAX, Routes, encoded_bytes,
};
use crate::leg::Attempt;
use crate::numbering::dial_string;
use crate::record::SegmentKind;
use crate::timeline::What;
use crate::turn::Turn;
use crate::{
    AgentId, Arrived, Call, CallId, Cause, Center, Happened, Leg, LegNumber, Millis, Phase,
    Rejected, Reply, Role,
};

/// A busy emergency service can let a call ring for minutes, and calling again would lose its place.
const RING_SECONDS: u32 = 600;

impl Center {
    /// The emergency routes in force, and the latest calls.
    #[must_use]
    pub fn emergency(&self) -> &Emergency {
        &self.emergency
    }

    /// The route of what somebody has dialled, if it is an emergency number.
    #[must_use]
    pub fn emergency_route(&self, dialled: &str) -> Option<&EmergencyRoute> {
        // Some phones send the key that ends the number.
        self.emergency.routes.get(dial_string(dialled)?.trim_end_matches('#'))
    }

    pub(super) fn set_emergency_routes(
        &mut self,
        turn: &mut Turn,
        routes: Routes,
    ) -> Result<Reply, Rejected> {
        if self.version() < 6 {
            return Ok(Reply::Already);
        }
        at_most("list of emergency routes", encoded_bytes(&routes), ROUTES_BYTES_MAX)?;
        self.emergency.routes = routes;
        turn.outcome.touched.emergency = true;
        Ok(Reply::Done)
    }

    /// The emergency route as a destination, if that is what this agent or phone has dialled.
    pub(super) fn emergency_destination(&self, by: &AgentId, dialled: &str) -> Option<Destination> {
        self.emergency_route(dialled).map(|_| Destination::Outside(Outside::emergency(by, dialled)))
    }

    /// The same for an INVITE. For these numbers the node names a phone only after checking its password.
    pub(super) fn emergency_of(&self, arrived: &Arrived) -> Option<Destination> {
        let phone = arrived.phone.as_ref().filter(|phone| self.directory.has_phone(phone))?;
        self.emergency_destination(phone, &arrived.called)
    }

    /// Whether an ordinary route would take the first digits of an emergency number for its prefix.
    pub(super) fn truncates_emergency_number(&self, to: &Outside) -> bool {
        self.emergency_route(&to.number).is_some_and(|route| {
            let mut ways = self.directory.ways(&to.prefix);
            ways.any(|(rule, _)| rule.rewrite(&to.number).len() < route.number.len())
        })
    }

    /// Notes an emergency call in its timeline and for the alarm, once for each number.
    pub(super) fn note_emergency(&mut self, turn: &mut Turn, call: CallId, to: &Outside) {
        let Some(by) = to.emergency_caller() else { return };
        let Some(route) = self.emergency_route(&to.number) else { return };
        let number = Arc::clone(&route.number);
        if self.emergency.calls.iter().any(|known| known.call == call && known.number == number) {
            return;
        }
        self.note(turn, call, What::Emergency { by: by.clone(), number: Arc::clone(&number) });
        let phone = self.agents.get(&by).and_then(|agent| agent.phone.clone());
        let (index, at) = (turn.index, turn.at);
        let call_back_number =
            self.calls.get(&call).and_then(|it| self.call_back_number(&by, it.owner));
        self.emergency.note(EmergencyCall { index, at, call, by, phone, number, call_back_number });
        turn.outcome.touched.emergency = true;
    }

    /// The best trunk that was not tried. None is ruled out, and nothing is charged. The agent's site comes before
    /// a trunk's load and priority, because the trunk decides which emergency service answers.
    pub(super) fn emergency_way_out(
        &self,
        at: Millis,
        call: &Call,
        by: &AgentId,
        mut attempt: Attempt,
    ) -> Option<Invitation> {
        let sites = &self.sites.assignments;
        let site = sites.agents.get(by).or_else(|| self.site_of(call.owner));
        let trunks = self.emergency_route(&attempt.outside.number)?.trunks.iter();
        let (name, sent, config) = trunks
            .filter(|(name, _)| !attempt.tried.contains(name))
            .filter_map(|(name, sent)| Some((name, sent, self.directory.trunks.get(name)?)))
            .min_by_key(|(name, _, config)| {
                let is_remote = sites.trunks.get(*name).is_some_and(|of| Some(of) != site);
                let is_silent = !self.trunk_is_reached(name, call.owner);
                (is_remote, is_silent, !self.takes_one_out(at, name, config), config.priority)
            })?;
        attempt.tried.push(Arc::clone(name));
        let own = self.emergency_caller_id(by, call.owner).cloned();
        let own = own.or_else(|| self.config_of(by)?.shows.clone());
        Some(Invitation {
            shows: own.or_else(|| config.shows.clone()),
            ring_seconds: RING_SECONDS,
            attempt: Some(Box::new(attempt)),
            ..Invitation::to(Role::Trunk(Arc::clone(name)), Arc::clone(sent))
        })
    }

    /// If a customer's line drops while the agent's consultation of an emergency number rings, that goes on as the
    /// agent's call. False if this is no such case.
    pub(super) fn keeps_emergency_ringing(
        &mut self,
        turn: &mut Turn,
        before: &Call,
        (gone, cause): (LegNumber, Cause),
    ) -> bool {
        let Some(([_, _], Some(consultation))) = before.conversation() else { return false };
        let Reach::Dialing { leg, until } = consultation.reach else { return false };
        if !before.legs.get(&leg).is_some_and(Leg::is_emergency) {
            return false;
        }
        let (at, id) = (turn.at, before.id);
        self.edit_call(turn, id, |call| {
            call.close_hold(at);
            call.let_go(gone, cause);
            call.timeline.note(at, What::Leaves { leg: gone, cause });
            call.served = consultation.by;
        });
        self.enter(turn, id, SegmentKind::Ringing, |_| Phase::Dialing { leg, until, then: None });
        self.freed_by_leaving(turn, before, gone, cause);
        if let Some(agent) = before.legs.get(&consultation.by).and_then(|leg| leg.role.agent()) {
            let ended = Happened::ConsultationEnded {
                agent: agent.clone(),
                call: id,
                cause,
                failure: None,
            };
            turn.tell(agent, ended);
        }
        true
    }
}

impl Leg {
    /// Whether it takes the emergency route.
    #[must_use]
    pub fn is_emergency(&self) -> bool {
        self.attempt.as_ref().is_some_and(|attempt| attempt.outside.emergency_caller().is_some())
    }
}
