//! Rings all phones of one person, and follows a phone that registers from a new address.
//!
//! The phones' locations are replicated, and their signalling belongs to one leg.
//!
//! That leg has several INVITEs with one Call-ID, as a forking proxy sends them. With a leg for each phone, every
//! strategy, state and record would have to know that several legs are one person.

use std::time::{Duration, Instant};

use tandem_center::{AgentId, Call, Center, LegNumber, Role, Seen};
use tandem_settings::clock::unix_ms;
use tandem_sip::leg::{Callee, LegStatus};
use tandem_sip::registrar::{Binding, Registered};
use tandem_sip::sdp::{self, CodecKind};
use tandem_sip::transaction::GIVE_UP_MS;
use tandem_sip::wire::{Peer, Transport, Uri};

use super::invite::Invitation;
use super::leg::{LiveLeg, expected, local, prefer};
use super::reconcile::port_key;
use super::wire::LegNames;
use super::{Message, State};
use crate::node::{Node, contact};
use crate::registrations;
use crate::routes::Contact;

/// How often a call looks whether a phone that it cannot reach has registered again.
const SEEK_EVERY: Duration = Duration::from_millis(250);

/// Browser phones that one leg calls. After more page loads than that, the call is missed.
const BROWSERS_MAX: usize = 4;

/// Notifies the phone's call, if it is served here, that the phone has registered, perhaps from a new address.
pub fn phone_registered(node: &Node, center: &Center, phone: &AgentId) {
    let agent = center.user_of(phone).and_then(|(agent, _)| center.agent(agent));
    let call = agent.and_then(|agent| agent.state.call()).and_then(|call| node.router.call(call));
    if let Some(call) = call {
        drop(call.send_message(Message::PhoneRegistered));
    }
}

impl State {
    /// Rings the callee's other phones. With auto-answer, only the phone that they used last is called.
    pub(super) fn ring_others(
        &self,
        now: Instant,
        live: &mut LiveLeg,
        (number, invitation, names): (LegNumber, Invitation<'_>, &LegNames),
        codec: Option<CodecKind>,
    ) {
        let Some(registered) = self.phones_of(live).filter(|_| self.may_ring_several()) else {
            return;
        };
        if invitation.auto_answer {
            let called = registrations::contact(&registered, unix_ms());
            let called = called.filter(|phone| is_browser(&phone.uri));
            return live.onward.browsers.extend(called.map(|phone| phone.peer.remote));
        }
        live.onward.browsers.extend(browser(&registered).map(|phone| phone.peer.remote));
        for phone in registrations::contacts(&registered, unix_ms()).skip(1) {
            self.ring(now, live, (number, names, codec), phone);
        }
    }

    /// A node with an older version could not take over such a leg.
    fn may_ring_several(&self) -> bool {
        self.node.is_alone() || registrations::paths_are_kept(self.node.version())
    }

    /// After a takeover: a browser phone that was ringing may have been on the lost node too.
    pub(super) fn adopt_ringing_browsers(&mut self, now: Instant) {
        if !self.may_ring_several() {
            return;
        }
        for live in self.legs.values_mut() {
            let invites = live.dialog.unanswered_invites();
            let ringing = invites.filter(|(invite, _)| is_browser(invite.uri().as_str()));
            live.onward.browsers.extend(ringing.map(|(_, peer)| peer.remote));
        }
        self.ring_moved_browsers(now);
    }

    /// A page that loads or loses its node while its phone rings may open a new phone at another node. That one rings too.
    pub(super) fn ring_moved_browsers(&mut self, now: Instant) {
        let Some(salt) = self.call.as_ref().map(|call| call.salt) else { return };
        let rings = |live: &LiveLeg| {
            live.dialog.status() == LegStatus::Calling
                && !live.unsaid
                && (1..BROWSERS_MAX).contains(&live.onward.browsers.len())
        };
        for number in Vec::from_iter(
            self.legs.iter().filter(|(_, live)| rings(live)).map(|(number, _)| *number),
        ) {
            let Some(mut live) = self.legs.remove(&number) else { continue };
            let phone = self.phones_of(&live).as_ref().and_then(browser);
            let moved = phone.filter(|phone| live.onward.browsers.insert(phone.peer.remote));
            let has_moved = moved.is_some();
            if let Some(phone) = moved {
                let codec = self.legs.values().next().and_then(LiveLeg::codec);
                self.ring(
                    now,
                    &mut live,
                    (number, &LegNames::derive(self.id, salt, number), codec),
                    phone,
                );
            }
            self.legs.insert(number, live);
            if has_moved {
                self.commit_wires(now, &[number]);
            }
        }
    }

    fn ring(
        &self,
        now: Instant,
        live: &mut LiveLeg,
        (number, names, codec): (LegNumber, &LegNames, Option<CodecKind>),
        phone: Contact,
    ) {
        let mut peer = phone.peer;
        if self.node.lacks_tls(&peer, None) {
            return;
        }
        if !phone.pinned {
            peer.local = self.station.facing(peer.remote);
        }
        // Each phone is given an address of ours that it can reach.
        let station = self.station.toward(&peer);
        let local = local(&station, live.rtp_port, port_key(self.id, number), live.version());
        let mut capabilities = prefer(&self.node.capabilities, codec);
        capabilities.srtp = self.node.sdes(None, peer.transport, &[]);
        let callee = Callee {
            target: phone.uri,
            routes: phone.path,
            peer,
            contact: contact(names, &station),
            sent_by: station.host,
            sdp: sdp::offer(&capabilities, &local),
        };
        expected(live.dialog.ring_too(now, &callee));
    }

    /// The name under which the phone of this leg registers.
    pub(super) fn phone_name(&self, call: &Call, number: LegNumber) -> Option<AgentId> {
        let (leg, realm) = (call.legs.get(&number)?, &self.node.config.sip.realm);
        if let Role::Agent(_) | Role::Target = leg.role {
            return registrations::name_in(&leg.target, realm);
        }
        let dialled_by = call.dialled_by.as_ref().filter(|_| number == LegNumber::FIRST)?;
        let device = self
            .node
            .replica
            .read_local(|machine| machine.center().device_of(dialled_by).cloned())?;
        registrations::name_in(&device, realm)
    }

    /// What has registered as the phone of this leg, and can be reached.
    fn phones_of(&self, live: &LiveLeg) -> Option<Registered> {
        self.node.reachable_phones(live.phone.as_ref()?)
    }

    /// Whether the leg's phone is reached only from this peer's address of ours, and a live node has that address.
    pub(super) fn is_registered_through(&self, live: &LiveLeg, peer: Peer) -> bool {
        let is_it = |binding: &Binding| {
            binding.peer.local == peer.local && registrations::is_pinned(binding)
        };
        peer.transport != Transport::Sealed
            && self.phones_of(live).is_some_and(|phones| phones.bindings.iter().any(is_it))
            && (self.node.sockets.is_open(peer.local) || self.node.relay_at(peer.local).is_some())
    }

    /// Watches the registrations for as long as a request can wait. [`phone_registered`] is not enough, because it
    /// knows only the call of an agent who is signed in.
    pub(super) fn seek_phones(&mut self, now: Instant) {
        if self.seeks_phone_until.replace(now + Duration::from_millis(GIVE_UP_MS)).is_none() {
            drop(self.me.send_after(SEEK_EVERY, || Message::SeekPhones));
        }
    }

    pub(super) fn seek_again(&mut self, now: Instant) {
        self.find_phones(now);
        if self.legs.values().any(rings_over_connection) {
            self.seek_phones(now);
        }
        if self.seeks_phone_until.take_if(|until| *until <= now).is_none() {
            drop(self.me.send_after(SEEK_EVERY, || Message::SeekPhones));
        }
    }

    /// Updates the legs to the addresses at which their phones are registered now.
    pub(super) fn find_phones(&mut self, now: Instant) {
        for number in Vec::from_iter(self.legs.keys().copied()) {
            let Some(mut live) = self.legs.remove(&number) else { continue };
            let has_moved = match live.dialog.status() {
                LegStatus::Calling | LegStatus::Cancelling => {
                    self.find_callees(now, number, &mut live)
                }
                LegStatus::Arriving if self.seeks_phone_until.is_none() => false,
                LegStatus::Arriving
                | LegStatus::Talking
                | LegStatus::ByeReceived
                | LegStatus::HangingUp => self.find_phone(&mut live),
                LegStatus::Over | LegStatus::Terminated => false,
            };
            self.legs.insert(number, live);
            if has_moved {
                self.commit_wires(now, &[number]);
            }
        }
    }

    /// Where and when the phone with this URI last registered, unless that would downgrade the encrypted transport of `seen`.
    fn registration_of(&self, live: &LiveLeg, target: &Uri, seen: Peer) -> Option<(Peer, u64)> {
        let registered = self.node.registrations(live.phone.as_ref()?)?;
        let is_lost = |binding: &Binding| self.node.is_binding_lost(binding);
        let binding = registrations::binding_of(&registered, (target, seen), unix_ms(), is_lost)?;
        let is_safe = binding.peer.transport.is_encrypted() || !seen.transport.is_encrypted();
        is_safe.then_some((binding.peer, binding.updated_at_ms))
    }

    /// Follows the phone of a dialog. Returns whether it has moved.
    fn find_phone(&self, live: &mut LiveLeg) -> bool {
        let seen = live.dialog.peer();
        let found =
            live.dialog.target().and_then(|target| self.registration_of(live, target, seen));
        let Some((peer, at_ms)) = found else { return false };
        // A REGISTER opens the phone's NAT mapping, even if the phone has the same port as before.
        let is_renewed = live.registered_at_ms.replace(at_ms).is_some_and(|before| before != at_ms);
        if peer != seen || is_renewed && live.untold.is_some() {
            self.node.listen_through(&peer, &live.sip_call_id);
            live.dialog.is_at(peer);
        }
        peer != seen
    }

    /// Follows the phones that have not answered yet. Whether one has moved. If all were called through nodes that are
    /// lost, their answer cannot come back, so the leg fails at once.
    fn find_callees(&mut self, now: Instant, number: LegNumber, live: &mut LiveLeg) -> bool {
        let invites = Vec::from_iter(live.dialog.unanswered_invites());
        let rings = live.dialog.status() == LegStatus::Calling;
        let is_lost = !invites.is_empty()
            && invites.iter().all(|(_, peer)| self.node.is_relay_lost(peer.local));
        if rings && is_lost && live.farewell.is_none() {
            let failed = Seen::LegFailed { leg: number, status: 503 }.of(self.id);
            live.farewell = Some(failed.clone());
            self.propose(failed);
            self.seek_phones(now);
        }
        if self.seeks_phone_until.is_none() {
            return false;
        }
        let mut has_moved = false;
        // Over UDP a phone answers to where the INVITE came from, but it takes a CANCEL from anywhere.
        let can_move =
            |was: &Peer| was.transport.is_reliable() || was.transport == Transport::Udp && !rings;
        for (invite, was) in invites.into_iter().filter(|(_, was)| can_move(was)) {
            let found = self.registration_of(live, &invite.uri(), was);
            if let Some((peer, _)) =
                found.filter(|(peer, _)| *peer != was && peer.transport == was.transport)
            {
                live.dialog.callee_is_at(was, peer);
                has_moved = true;
            }
        }
        has_moved
    }

    /// This peer cannot be reached. A registered phone may reconnect at any moment, and has until the request times
    /// out. Any other far end counts as gone.
    pub(super) fn unreachable(&mut self, now: Instant, peer: Peer) {
        let waits = |live: &LiveLeg| {
            let is_sought =
                self.seeks_phone_until.is_some() && live.dialog.status() == LegStatus::Cancelling;
            // A caller whose connection was lost with the former node cannot get our BYE, and will send its own.
            let misses_bye = self.epoch > 0
                && live.dialog.status() == LegStatus::HangingUp
                && live.dialog.peer().transport.is_reliable();
            misses_bye || (is_in_a_dialog(live) || is_sought) && self.phones_of(live).is_some()
        };
        let gone = self.legs.iter().filter(|(_, live)| !waits(live));
        let gone: Vec<LegNumber> = gone.map(|(number, _)| *number).collect();
        if gone.len() < self.legs.len() {
            self.seek_phones(now);
        }
        for number in gone {
            if let Some(live) = self.legs.get_mut(&number) {
                live.dialog.handle_unreachable(now, peer);
            }
        }
        self.find_phones(now);
    }
}

/// Whether a phone calls or is called over TCP or TLS, and there is no answer yet.
pub(super) fn rings_over_connection(live: &LiveLeg) -> bool {
    matches!(live.dialog.status(), LegStatus::Arriving | LegStatus::Calling)
        && live.phone.is_some()
        && live.dialog.peer().transport.is_reliable()
}

fn browser(registered: &Registered) -> Option<Contact> {
    registrations::contacts(registered, unix_ms()).find(|phone| is_browser(&phone.uri))
}

fn is_browser(uri: &str) -> bool {
    uri.ends_with(";browser")
}

fn is_in_a_dialog(live: &LiveLeg) -> bool {
    match live.dialog.status() {
        LegStatus::Talking | LegStatus::ByeReceived | LegStatus::HangingUp => true,
        LegStatus::Arriving
        | LegStatus::Calling
        | LegStatus::Cancelling
        | LegStatus::Over
        | LegStatus::Terminated => false,
    }
}
