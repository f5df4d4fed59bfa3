//! Handles transfers that phones request by REFER, and identifies the calling phone.
//!
//! Determines for the centre whether an INVITE comes from an agent's phone, and which dialog a Replaces header names
//! (RFC 3891 §3). The centre decides where a transfer leads and whether it is allowed. The response to the REFER waits
//! for that decision. [`super::referral`] passes its headers on, and reports how a trunk's transfer ends.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Instant;

use tandem_center::{AgentId, CallId, LegNumber, Rejected, Role, Seen, Wire};
use tandem_sip::leg::{Leg, Refer, Replaces};
use tandem_sip::wire::{Peer, Request, Uri};

use super::State;
use super::leg::expected;
use super::wire::CommittedLeg;

impl State {
    /// The agent whose phone sent this INVITE: From names the phone, and the source is its address. Over a connection
    /// the source port may differ, and then the Contact's port must match.
    pub(super) fn phone_of(&self, invite: &Request, peer: &Peer) -> Option<AgentId> {
        let user = String::from_utf8(invite.from().uri().user_unescaped()?).ok()?;
        let phone = AgentId::parse(&user).ok()?;
        let (agent, device) = self.node.replica.read_local(|machine| {
            let user = machine.center().user_of(&phone);
            user.map(|(agent, device)| (agent.clone(), device.clone()))
        })?;
        let contact_port = invite.contact().and_then(|contact| contact.uri().port());
        let is_there = |phone: SocketAddr| {
            phone.ip() == peer.remote.ip()
                && (phone.port() == peer.remote.port() || contact_port == Some(phone.port()))
        };
        let bindings = self.node.registrations(&phone).map(|registered| registered.bindings);
        let is_registered = bindings.into_iter().flatten().any(|bound| is_there(bound.peer.remote));
        let is_phone = is_registered || {
            let way = self.node.way(&Role::Agent(agent.clone()), &device, self.station.sip);
            way.is_ok_and(|way| is_there(way.peer.remote))
        };
        is_phone.then_some(agent)
    }

    /// A phone asks for a transfer.
    pub(super) fn far_refers(&mut self, now: Instant, number: LegNumber, refer: &Refer) {
        // A local call has no queues to go to, and no limits on calls outside.
        if self.local.is_some() {
            return self.refuse_refer(now, number, 503);
        }
        let trunk = self.legs.get(&number).and_then(|leg| leg.trunk.as_deref());
        let is_trusted = trunk.is_some_and(|trunk| trunk.trusted);
        let leg = self.call.as_ref().and_then(|call| call.legs.get(&number));
        if leg.is_some_and(|leg| leg.is_mobile()) && !is_trusted {
            return self.refuse_refer(now, number, 403);
        }
        if is_trusted && leg.is_some_and(|leg| matches!(leg.role, Role::Caller | Role::Trunk(_))) {
            return self.trunk_refers(now, number, refer);
        }
        let transfer = match &refer.replaces {
            Some(replaces) => self
                .call_replaced(number, replaces)
                .map(|other| Seen::ReferredWith { leg: number, other }),
            None => {
                called_number(&refer.target).map(|to| Seen::Referred { leg: number, to }).ok_or(400)
            }
        };
        match transfer {
            // The centre refuses anybody but an agent, and their headers must not count either.
            Ok(transfer) if leg.is_none_or(|leg| leg.role.agent().is_none()) => {
                self.propose_dialling(transfer.of(self.id));
            }
            Ok(transfer) => self.report_transfer(number, refer, transfer),
            Err(status) => self.refuse_refer(now, number, status),
        }
    }

    /// The dialog that a trunk's Replaces names is its own, so the header goes back to it in the new INVITE.
    fn trunk_refers(&mut self, now: Instant, leg: LegNumber, refer: &Refer) {
        if self.call.as_ref().is_some_and(|call| call.transferring_leg() == Some(leg)) {
            // After a takeover, this repeats the REFER that the lost node has committed and not answered.
            return match self.referral {
                None => self.accept_refer(now, leg),
                Some(_) => self.refuse_refer(now, leg, 491),
            };
        }
        let replaces =
            refer.replaces.as_ref().map(|Replaces { call_id, to_tag, from_tag, early_only }| {
                let early = if *early_only { ";early-only" } else { "" };
                Arc::<str>::from(format!("{call_id};to-tag={to_tag};from-tag={from_tag}{early}"))
            });
        let is_text =
            replaces.as_ref().is_none_or(|value| value.bytes().all(|byte| byte.is_ascii_graphic()));
        match called_number(&refer.target).filter(|_| is_text) {
            Some(to) => {
                self.report_transfer(leg, refer, Seen::ReferredByTrunk { leg, to, replaces });
            }
            None => self.refuse_refer(now, leg, 400),
        }
    }

    /// The call in which this leg's phone has the dialog to be replaced, or the status of the refusal. Another person's
    /// dialog is refused like an unknown one, so that its existence is not revealed.
    fn call_replaced(&self, number: LegNumber, replaces: &Replaces) -> Result<CallId, u16> {
        let leg = self.call.as_ref().and_then(|call| call.legs.get(&number));
        let agent = leg.and_then(|leg| leg.role.agent()).ok_or(403_u16)?;
        let dialled: Vec<(CallId, Wire, bool)> = self.node.replica.read_local(|machine| {
            let calls = machine.center().calls();
            let dialled = calls.filter(|call| call.dialled_by.as_ref() == Some(agent));
            let first =
                dialled.filter_map(|call| Some((call.id, call.legs.get(&LegNumber::FIRST)?)));
            first.map(|(call, leg)| (call, leg.wire.clone(), leg.state.is_answered())).collect()
        });
        let found = dialled.into_iter().find(|(_, wire, _)| is_dialog(wire, replaces));
        match found {
            // RFC 3891 §3: `early-only` fails once the dialog is confirmed.
            Some((.., true)) if replaces.early_only => Err(486),
            Some((call, ..)) => Ok(call),
            None => Err(404),
        }
    }

    pub(super) fn refuse_refer(&mut self, now: Instant, number: LegNumber, status: u16) {
        if self.call.as_ref().is_none_or(|call| call.transferring_leg().is_none()) {
            self.referral = None;
        }
        if let Some(leg) = self.legs.get_mut(&number) {
            expected(leg.dialog.refuse_refer(now, status));
        }
    }
}

/// Whether these are the dialog's identifiers, as its other end names them.
fn is_dialog(wire: &Wire, replaces: &Replaces) -> bool {
    let Ok(committed) = CommittedLeg::decode(wire) else { return false };
    if committed.sip_call_id != replaces.call_id {
        return false;
    }
    Leg::restore(Instant::now(), committed.dialog, 0).is_ok_and(|dialog| {
        dialog.local_tag() == replaces.to_tag
            && dialog.remote_tag() == Some(replaces.from_tag.as_str())
    })
}

/// The number that a SIP URI names, as it would be dialled.
pub(super) fn called_number(uri: &str) -> Option<Arc<str>> {
    let user = Uri::parse(uri.as_bytes()).ok()?.user_unescaped()?;
    // Parameters may follow a number (RFC 3966 §3).
    let user = str::from_utf8(&user).ok()?.split(';').next()?;
    (!user.is_empty()).then(|| user.into())
}

/// The SIP status for a transfer that the centre refuses.
pub(super) fn refusal_of_refer(why: &Rejected) -> u16 {
    if matches!(why, Rejected::MayNotRefer { .. } | Rejected::Limited(_)) {
        return 403;
    }
    if matches!(
        why,
        Rejected::NoWayTo { .. } | Rejected::NoSuchCall { .. } | Rejected::NotYourCall { .. }
    ) {
        return 404;
    }
    if matches!(why, Rejected::WrongState { is: "logged out" | "not connected", .. }) {
        return 480;
    }
    if matches!(
        why,
        Rejected::WrongState { .. } | Rejected::SlotTaken { .. } | Rejected::NoSlot { .. }
    ) {
        return 486;
    }
    // Or another command was faster, somebody is being asked at the desk, or nobody has answered.
    603
}
