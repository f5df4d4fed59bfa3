//! The phones of one person: which ring together, and where one is that has registered anew.
//!
//! Owns no phone: where they are is replicated, and what they do on the wire is one leg's.
//!
//! They are one leg with several INVITEs of one Call-ID, as a forking proxy sends them. With a leg for
//! each phone, every strategy, state and record would have to know that several legs are one person.

use std::time::{Duration, Instant};

use tandem_center::{AgentId, Center, LegNumber, Role};
use tandem_settings::clock::unix_ms;
use tandem_sip::leg::{Callee, LegStatus};
use tandem_sip::registrar::Registered;
use tandem_sip::sdp::{self, CodecKind};
use tandem_sip::transaction::GIVE_UP_MS;
use tandem_sip::wire::Peer;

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

/// A phone has registered, perhaps from elsewhere than before: the call that it may be in looks for
/// it, if that is served here.
pub fn phone_registered(node: &Node, center: &Center, phone: &AgentId) {
    let agent = center.user_of(phone).and_then(|(agent, _)| center.agent(agent));
    let call = agent.and_then(|agent| agent.state.call()).and_then(|call| node.router.call(call));
    if let Some(call) = call {
        drop(call.send_message(Message::PhoneRegistered));
    }
}

impl State {
    /// Calls the other phones of whoever is called. Not where a phone is to answer by itself: then it
    /// is the one that they used last.
    pub(super) fn ring_others(
        &self,
        now: Instant,
        live: &mut LiveLeg,
        (number, invitation, names): (LegNumber, Invitation<'_>, &LegNames),
        codec: Option<CodecKind>,
    ) {
        if invitation.auto_answer || !self.may_ring_several() {
            return;
        }
        let Some(registered) = self.phones_at(invitation.target) else { return };
        live.onward.browsers.extend(browser(&registered).map(|phone| phone.peer.remote));
        for phone in registrations::contacts(&registered, unix_ms()).skip(1) {
            self.ring(now, live, (number, names, codec), phone);
        }
    }

    /// An adopter with an older version could not continue such a leg.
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
            let phone = self.phones_of(number).as_ref().and_then(browser);
            let Some(mut live) = self.legs.remove(&number) else { continue };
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
        // Each is told of us what it reaches.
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

    /// What has registered as the user that this URI names.
    fn phones_at(&self, target: &str) -> Option<Registered> {
        self.node.registrations(&registrations::name_in(target, &self.node.config.sip.realm)?)
    }

    /// What has registered as the phone of this leg.
    fn phones_of(&self, number: LegNumber) -> Option<Registered> {
        let call = self.call.as_ref()?;
        let leg = call.legs.get(&number)?;
        if let Role::Agent(_) | Role::Target = leg.role {
            return self.phones_at(&leg.target);
        }
        let dialled_by = call.dialled_by.as_ref().filter(|_| number == LegNumber::FIRST)?;
        let device = self
            .node
            .replica
            .read_local(|machine| machine.center().device_of(dialled_by).cloned())?;
        self.phones_at(&device)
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
        if self.seeks_phone_until.take_if(|until| *until <= now).is_none() {
            drop(self.me.send_after(SEEK_EVERY, || Message::SeekPhones));
        }
    }

    /// Goes on with phones where they are registered now.
    pub(super) fn find_phones(&mut self, now: Instant) {
        let mut found = Vec::new();
        for (&number, live) in &self.legs {
            if let Some(target) = live.dialog.target().filter(|_| is_in_a_dialog(live))
                && let Some(registered) = self.phones_of(number)
                && let Some(peer) =
                    registrations::found(&registered, target, live.dialog.peer(), unix_ms())
                && (peer.transport.is_encrypted() || !live.dialog.peer().transport.is_encrypted())
            {
                found.push((number, peer));
            }
        }
        for (number, peer) in found {
            if let Some(live) = self.legs.get_mut(&number) {
                live.dialog.is_at(peer);
            }
            self.commit_wires(now, &[number]);
        }
    }

    /// Nothing reaches this peer. A phone that registers may open another connection at any moment,
    /// and has until the request is given up anyway; whoever else is there no more is gone.
    pub(super) fn unreachable(&mut self, now: Instant, peer: Peer) {
        let waits = |number: &LegNumber, live: &LiveLeg| {
            is_in_a_dialog(live) && self.phones_of(*number).is_some()
        };
        let gone = self.legs.iter().filter(|(number, live)| !waits(number, live));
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
