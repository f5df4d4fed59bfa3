//! What follows from a REFER that may be carried out: its headers go on, and a trunk is told how its transfer ends.
//!
//! An agent's phone leaves as soon as its transfer is committed. A trunk stays while the target rings, and gets the target's
//! status (RFC 3515 §2.4.4). Its subscription is part of the committed dialog, so a node that takes the call over ends it too.

use std::time::Instant;

use tandem_center::{Call, Cause, LegNumber, LegState, Seen};
use tandem_sip::leg::{LegStatus, Refer};

use super::{Message, State};
use crate::trunks::header_of_refer;

/// RFC 3892 asks that it is copied into the INVITE that a REFER causes.
pub(super) const REFERRED_BY: &str = "Referred-By";

/// The first format version in which a REFER sets variables.
const SETS_VARIABLES: u8 = 7;

/// A REFER that was reported. It is not committed, so after a takeover new legs get only its variables.
#[derive(Debug)]
pub(super) struct Referral {
    leg: LegNumber,
    headers: Vec<(String, String)>,
    /// The call's count of transfers before it.
    transfers: u16,
}

impl Referral {
    /// The headers for a leg that is invited now. There are none unless this transfer is under way.
    pub(super) fn headers_for(&self, call: &Call) -> &[(String, String)] {
        let has_left = call.transfers == self.transfers.saturating_add(1)
            && call.conversation().is_none()
            && call.legs.get(&self.leg).is_none_or(|leg| !leg.state.is_alive());
        if has_left || call.transferring_leg() == Some(self.leg) { &self.headers } else { &[] }
    }
}

impl State {
    /// Reports a transfer by an agent's phone or a trusted trunk, after the variables that the next leg may need.
    pub(super) fn report_transfer(&mut self, leg: LegNumber, refer: &Refer, transfer: Seen) {
        let (Some(call), Some(live)) = (&self.call, self.legs.get(&leg)) else { return };
        let is_phone = self.role_of(leg).is_some_and(|role| role.agent().is_some());
        let trunk = live.trunk.as_deref().filter(|_| !is_phone);
        let variables = self.node.variables_of_refer(call, trunk, (refer, &live.sip_call_id));
        let headers = [REFERRED_BY, "User-to-User"].map(|name| header_of_refer(refer, name));
        let headers = headers.into_iter().flatten().collect();
        self.referral = Some(Referral { leg, headers, transfers: call.transfers });
        let transfer = transfer.of(self.id);
        if variables.is_empty() || self.node.version() < SETS_VARIABLES {
            return self.propose_dialling(transfer);
        }
        let variables = Seen::ReferredVariables { leg, variables }.of(self.id);
        self.propose_then(variables, Message::Transfer(Box::new(transfer)));
    }

    /// Sends 202, and the NOTIFY that says 100. Does nothing if no REFER waits on this leg.
    pub(super) fn accept_refer(&mut self, now: Instant, number: LegNumber) {
        if self.legs.get_mut(&number).is_some_and(|leg| leg.dialog.accept_refer(now).is_ok()) {
            self.commit_wires(now, &[number]);
        }
    }

    /// Accepts a trunk's REFER whose target is being called, and reports one that has failed. The end of its leg reports success.
    pub(super) fn follow_transfer(&mut self, now: Instant, call: &Call) {
        let transferring = call.transferring_leg();
        if let Some(number) = transferring {
            self.accept_refer(now, number);
        }
        let mut told = Vec::new();
        for (&number, live) in &mut self.legs {
            let state = call.legs.get(&number).map(|leg| leg.state);
            if transferring == Some(number)
                || state == Some(LegState::Ending { cause: Cause::Transferred })
                || live.dialog.status() != LegStatus::Talking
            {
                continue;
            }
            let goes_on = state.is_some_and(LegState::is_alive);
            let failure = call.last_dial_failure.filter(|_| goes_on);
            let status =
                failure.map_or(487, |it| it.sip_status.unwrap_or_else(|| it.reason.status()));
            // Only a leg whose REFER was accepted takes this.
            if live.dialog.notify_refer(now, status).is_ok() && goes_on {
                told.push(number);
            }
        }
        self.commit_wires(now, &told);
    }
}
