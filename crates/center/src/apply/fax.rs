//! Calls that send a fax, and callers who turn out to be fax machines. The pages are the fax feature's business.

use super::call_limits::Bill;
use super::campaigns::CUSTOMER;
use super::check_text;
use super::resolve::Origin;
use crate::call::FlowKey;
use crate::directory::Destination;
use crate::event::Happened;
use crate::fax::{DialFax, flow_name};
use crate::flow::{Action, Next};
use crate::record::SegmentKind;
use crate::turn::Turn;
use crate::{Arrived, Call, CallId, Center, Direction, Party, Phase, Rejected, Reply, Route, Wire};

impl Center {
    /// Where a fax to this number goes: to a trunk by the rules for calls, or to a SIP address such as a fax adapter.
    #[must_use]
    pub fn fax_destination(&self, number: &str) -> Option<Destination> {
        let destination = self
            .resolve(Origin::Settings, number)
            .filter(|_| self.emergency_route(number).is_none());
        destination.filter(|to| {
            matches!(to, Destination::Outside(_) | Destination::Inside(Route::Target(_)))
        })
    }

    /// Whether [`crate::Seen::FaxTone`] would start a fax in this call.
    #[must_use]
    pub fn detects_fax(&self, call: &Call) -> bool {
        self.after_fax_tone(call).is_some()
    }

    pub(super) fn dial_fax(&mut self, turn: &mut Turn, dial: DialFax) -> Result<Reply, Rejected> {
        let DialFax { call, salt, owner, channel, caller_id, number } = dial;
        [&channel, &caller_id, &number].into_iter().try_for_each(|text| check_text(text))?;
        let Some(destination) = self.fax_destination(&number) else {
            return Err(Rejected::NoWayTo { number });
        };
        self.check_new_call(call, owner)?;
        let payers = Bill::of(None, Some(&flow_name(&channel)));
        if let Some(limited) = self.limit_on_number(turn.at, &payers, &number) {
            return Err(Rejected::Limited(limited));
        }
        let (owner, home) = self.placement(owner);
        let begun = Arrived {
            call,
            salt,
            owner,
            home,
            trunk: None,
            phone: None,
            caller: Party { number: caller_id, name: None },
            called: number,
            wire: Wire::default(),
            answer_ready: false,
            variables: Default::default(),
            is_stranger: false,
        };
        let mut new = Call::new(&begun, turn.at, Direction::Outbound);
        (new.served, new.next_leg, new.flow) = (CUSTOMER, CUSTOMER.0, Some(flow_name(&channel)));
        if self.version() < 6 {
            new.variables.set(crate::legacy::state::SENDS_FAX, &channel);
        }
        new.fax_channel = Some(channel);
        turn.announce(Happened::CallBegan { call: self.screen(turn, &new) });
        self.insert_call(turn, new);
        self.send_to(turn, call, destination);
        Ok(Reply::Dialing { call })
    }

    pub(super) fn fax_answered(&mut self, turn: &mut Turn, id: CallId) {
        let at = turn.at;
        let flow = self.edit_call(turn, id, |call| {
            // Until the flow begins, within this command.
            (call.answered, call.phase) = (Some(at), Phase::Arriving);
            call.flow.clone().unwrap_or_default()
        });
        self.begin_flow(turn, id, &flow);
    }

    pub(super) fn fax_tone(&mut self, turn: &mut Turn, id: CallId) -> Result<Reply, Rejected> {
        let Some((key, next)) = self.after_fax_tone(self.looked_up(id)?) else {
            return Ok(Reply::Already);
        };
        let (at, segment) = (turn.at, SegmentKind::Ivr(key.name.clone()));
        self.edit_call(turn, id, |call| {
            if call.is_queued() {
                call.begin_segment(segment, at);
            }
        });
        self.follow(turn, id, key, next);
        Ok(Reply::Done)
    }

    fn after_fax_tone(&self, call: &Call) -> Option<(FlowKey, Next)> {
        // A message or a program's control must end in order, so the tone does not interrupt them.
        let is_busy = call.in_flow().is_some_and(|place| {
            place.service().is_some()
                || matches!(place.act.action, Action::Fax { .. } | Action::Record { .. })
        });
        if is_busy || call.answered.is_none() || call.call_back().is_some() {
            return None;
        }
        let (key, step) = if let Phase::Ivr(place) = &call.phase {
            (place.flow.clone(), Some(&place.position.step))
        } else {
            (self.present_version(call.flow.as_ref().filter(|_| call.is_queued())?)?.0, None)
        };
        let (position, action) = self.flow(&key)?.on_fax_tone(step)?;
        Some((key, Next::Act(position, action)))
    }
}
