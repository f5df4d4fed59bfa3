//! A trusted trunk, such as another PBX, transfers the party that it talks with (REFER, RFC 3515). Since version 6.
//!
//! The node has checked that the trunk is trusted. A number of this centre is followed here. Any other is in that trunk's own
//! notation, so it goes back through the same trunk, within the call limits.

use std::sync::Arc;

use super::call_limits::Bill;
use super::check_text;
use super::invite::Invitation;
use crate::directory::Outside;
use crate::leg::Attempt;
use crate::timeline::What;
use crate::turn::Turn;
use crate::{Call, CallId, Center, LegNumber, Millis, Rejected, Reply, Role, Route};

/// Two systems could otherwise hand a call back and forth for ever.
const TRANSFERS_MAX: u16 = 20;

/// In place of an outbound prefix. No rule has it, so no other trunk is tried.
const NO_RULE: &str = "refer";

impl Center {
    pub(super) fn referred_by_trunk(
        &mut self,
        turn: &mut Turn,
        (id, number): (CallId, LegNumber),
        to: Arc<str>,
        replaces: Option<Arc<str>>,
    ) -> Result<Reply, Rejected> {
        check_text(&to)?;
        check_text(replaces.as_deref().unwrap_or_default())?;
        let call = self.looked_up(id)?;
        let Some(leg) = call.legs.get(&number).filter(|leg| leg.state.is_answered()) else {
            return Ok(Reply::Already);
        };
        let trunk = match &leg.role {
            Role::Caller => call.came_by.as_ref(),
            Role::Trunk(name) => Some(name),
            Role::Agent(_) | Role::Target => None,
        };
        let trunk = trunk
            .filter(|_| self.version() >= 6)
            .ok_or(Rejected::MayNotRefer { call: id, leg: number })?;
        let Some((&[a, b], None)) = call.conversation() else {
            let needs = "a conversation of two without a consultation";
            return Err(Rejected::WrongPhase { call: id, is: call.phase_name(), needs });
        };
        super::at_most(
            "number of transfers",
            usize::from(call.transfers) + 1,
            TRANSFERS_MAX.into(),
        )?;
        let served = if a == number { b } else { a };
        let ours =
            self.directory.route_of(&self.directory.tidied(&to)).filter(|_| replaces.is_none());
        let invitation = match ours.cloned() {
            Some(Route::Target(uri)) if self.version() >= 7 => Invitation::to(Role::Target, uri),
            Some(route) => {
                self.check_answers(&route, &to)?;
                self.depart(turn, id, number, (served, Some(to)));
                self.route(turn, id, &route);
                return Ok(Reply::Done);
            }
            None => self.back_through(turn.at, call, trunk, &to)?,
        };
        let leg = LegNumber(call.next_leg);
        if self.version() >= 7 {
            // The trunk stays until the target answers, so that the conversation can go on if it does not.
            self.note(turn, id, What::Consults { leg: number, to });
            self.dial_consulted(turn, (id, number), invitation, true);
            self.settle_holds(turn, id);
        } else {
            self.depart(turn, id, number, (served, Some(to)));
            self.dial_leg(turn, id, invitation);
        }
        self.edit_call(turn, id, |call| {
            if let Some(leg) = call.legs.get_mut(&leg) {
                leg.replaces = replaces;
            }
        });
        Ok(Reply::Done)
    }

    fn back_through(
        &self,
        at: Millis,
        call: &Call,
        trunk: &Arc<str>,
        to: &Arc<str>,
    ) -> Result<Invitation, Rejected> {
        // The number may begin with the routing code that this trunk's rules add.
        let rules = self
            .directory
            .outbound
            .iter()
            .filter(|rule| rule.trunk == *trunk && !rule.add.starts_with('+'));
        let mut readings = rules.filter_map(|rule| to.strip_prefix(&*rule.add)).chain([&**to]);
        let payers = self.payers(call).by_trunk(trunk);
        let bill = readings.try_fold(Bill::default(), |_, number| {
            if self.is_emergency_number(number) {
                return Err(Rejected::NoWayTo { number: Arc::clone(to) });
            }
            self.within_limits(at, payers.clone(), number).map_err(Rejected::Limited)
        })?;
        let config =
            self.directory.trunks.get(trunk).filter(|config| self.takes_one_out(at, trunk, config));
        let config = config.ok_or_else(|| Rejected::NoTrunkFree { number: Arc::clone(to) })?;
        let outside = Outside { prefix: NO_RULE.into(), number: Arc::clone(to) };
        let attempt = Attempt { tried: vec![Arc::clone(trunk)], ..Attempt::first(outside, None) };
        Ok(Invitation {
            shows: config.shows.clone(),
            attempt: Some(Box::new(attempt)),
            bill,
            ..Invitation::to(Role::Trunk(Arc::clone(trunk)), Arc::clone(to))
        })
    }
}
