//! The beginning of an emergency call: who may make it, and when it goes on without the cluster.
//!
//! A phone's password is enough: it need not be registered, or have anybody signed in. If the call's commit does not come, a
//! new actor connects it as a local call. That has a new id, because the first one may still be committed.

use std::sync::Arc;
use std::time::{Duration, Instant};

use tandem_center::{AgentId, Call, LegNumber, Millis};
use tandem_sip::leg::LegStatus;
use tandem_sip::transaction::GIVE_UP_MS;
use tandem_sip::wire::{Peer, Request, Response};

use super::dial_out::Dialler;
use super::{Arguments, Message, State};
use crate::admission::BROWSER_PREFIX;
use crate::emergency::CHECK_EVERY;

/// An emergency call that has waited longer was held up by a freeze, and its caller has tried elsewhere.
pub(crate) const EMERGENCY_WAIT_MAX: Duration = Duration::from_secs(8);

/// The authenticated INVITE of an emergency call.
#[derive(Debug)]
pub(super) struct UrgentInvite {
    invite: Request,
    peer: Peer,
    phone: AgentId,
    came: Instant,
}

impl State {
    /// The agent who sends this INVITE, or the unattended shared phone if it dials an emergency number.
    ///
    /// # Errors
    /// The response that asks for the password.
    pub(super) fn dialler(
        &self,
        (invite, peer): (&Request, &Peer),
        called: &str,
        verified: Option<AgentId>,
    ) -> Result<Dialler, Box<Response>> {
        let node = &self.node;
        if verified.is_some() {
            return Ok(Dialler { phone: verified, is_stranger: false });
        }
        if !node.is_emergency_number(called) {
            return self.dialling_agent(invite, peer, called);
        }
        let is_ours =
            node.replica.read_local(|it| it.center().directory().route_of(called).is_some());
        if is_ours && !node.is_emergency_call(invite, peer) {
            // Callers still reach our own number with these digits. Naming an unproven phone would open the route.
            return self
                .dialling_agent(invite, peer, called)
                .map(|who| Dialler { phone: None, ..who });
        }
        let user = node.authenticate(invite, peer, called)?;
        let user = user.strip_prefix(BROWSER_PREFIX).unwrap_or(&user);
        // The centre gives the route only to the names of phones, so a web visitor does not get it.
        let phone = self.agent_at(user).or_else(|| AgentId::parse(user).ok());
        Ok(Dialler { phone, is_stranger: false })
    }

    /// Makes an emergency call a local one at once, or begins to watch whether it has to become one.
    pub(super) fn watch_emergency(
        &mut self,
        (invite, peer): (&Request, Peer),
        (phone, called): (Option<&AgentId>, &str),
        is_local: bool,
    ) {
        let is_ours =
            |phone| self.node.replica.read_local(|it| it.center().directory().has_phone(phone));
        let Some(phone) = phone.filter(|it| self.node.is_emergency_number(called) && is_ours(it))
        else {
            return;
        };
        if is_local || self.node.must_call_locally(Duration::ZERO) {
            self.local = Some(self.node.begin_local_call(self.id, self.station.home, None));
        } else {
            let (invite, phone, came) = (invite.clone(), phone.clone(), Instant::now());
            self.urgent = Some(Box::new(UrgentInvite { invite, peer, phone, came }));
            drop(self.me.send_after(CHECK_EVERY, || Message::CheckEmergency));
        }
    }

    pub(super) fn check_emergency(&mut self, now: Instant) {
        let Some((waited, peer)) = self.waiting_emergency(now) else {
            self.urgent = None;
            return;
        };
        if waited > EMERGENCY_WAIT_MAX {
            self.urgent = None;
            return self.refuse_if_uncommitted(now);
        }
        // Only a retransmission shows that no other node has the address. None comes over a connection, or after our 100.
        let is_repeated = !peer.transport.is_reliable() && self.call.is_none();
        let needs_proof = is_repeated && self.node.can_be_replaced();
        if !needs_proof && self.node.must_call_locally(waited) {
            self.call_locally();
        } else {
            drop(self.me.send_after(CHECK_EVERY, || Message::CheckEmergency));
        }
    }

    pub(super) fn emergency_is_repeated(&mut self, now: Instant) {
        if self
            .waiting_emergency(now)
            .is_some_and(|(waited, _)| self.node.must_call_locally(waited))
        {
            self.call_locally();
        }
    }

    /// An emergency call is not refused when its commit fails. It waits if another node may still get it.
    pub(super) fn keeps_emergency(&mut self) -> bool {
        let is_well = self.node.lease.holds() && !self.node.replica.disk_hangs();
        if is_well || !self.node.can_be_replaced() {
            self.call_locally()
        } else {
            self.urgent.is_some()
        }
    }

    /// How long the caller has waited, and where they are, if no INVITE has left for a trunk yet.
    fn waiting_emergency(&self, now: Instant) -> Option<(Duration, Peer)> {
        let urgent = self.urgent.as_ref()?;
        let waits = self.legs.get(&LegNumber::FIRST)?.dialog.status() == LegStatus::Arriving;
        let is_unsent =
            self.legs.iter().all(|(number, leg)| *number == LegNumber::FIRST || leg.unsaid);
        // A committed call without a second leg waits for a name, and a local call would too.
        let is_resolving = self.call.is_some() && self.legs.len() == 1;
        (waits && is_unsent && !is_resolving)
            .then_some((now.saturating_duration_since(urgent.came), urgent.peer))
    }

    /// Hands the INVITE to the actor of a local call. False if no emergency call is waiting.
    pub(super) fn call_locally(&mut self) -> bool {
        let waiting = self.waiting_emergency(Instant::now());
        let is_recent = waiting.is_some_and(|(waited, _)| waited <= EMERGENCY_WAIT_MAX);
        let Some(urgent) = self.urgent.take().filter(|_| is_recent) else { return false };
        let UrgentInvite { invite, peer, phone, .. } = *urgent;
        let call = self.node.new_call_id();
        self.node.router.refuse(self.id);
        self.node.journal.local(self.id);
        self.node.router.bind(invite.call_id().as_bytes(), call);
        self.forsake();
        let arguments = Arguments::Arriving {
            node: Arc::clone(&self.node),
            call,
            invite: Box::new(invite),
            peer,
            station: Arc::clone(&self.station),
            epoch: self.arrived_in,
            place: None,
            verified: Some(phone),
        };
        self.node.actors.start_call(&self.node, call, arguments);
        true
    }

    /// Whether this is the first try of an emergency call that was proposed before a long outage. Nobody waits for it any more.
    pub(super) fn is_stale_emergency(&self, call: &Call, leg: LegNumber) -> bool {
        let age_ms = Millis(self.node.replica.log_time()).since_ms(call.arrived);
        leg == LegNumber(1)
            && self.invited.is_none()
            && call.dialled_by.is_some()
            && call.answered.is_none()
            && call.legs.get(&leg).is_some_and(|leg| leg.is_emergency())
            && age_ms > GIVE_UP_MS
    }
}
