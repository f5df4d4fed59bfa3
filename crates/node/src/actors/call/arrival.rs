//! Handles a new INVITE up to the commit that makes it a call.
//!
//! Before the cluster knows the call, the actor reads the offer, opens a port and prepares the answer, so that one
//! commit is enough to answer. It drops the INVITE if another node is responsible for it by now. Not even a 100 is sent
//! until the commit, so the caller retransmits the INVITE, to us or to another node.

use std::net::IpAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};

use tandem_center::call::{TEXT_BYTES_MAX, WIRE_BYTES_MAX};
use tandem_center::{AgentId, Arrived, Command, LegNumber, Party, Rejected};
use tandem_sip::b2bua::hops_left;
use tandem_sip::leg::Leg;
use tandem_sip::transaction::GIVE_UP_MS;
use tandem_sip::wire::{Method, Peer, Request, Response};

use super::super::sip_transport::{reply_to, tag_of};
use super::dial_out::Dialler;
use super::invite::Onward;
use super::leg::LiveLeg;
use super::reconcile::port_key;
use super::wire::LegNames;
use super::{Message, PROPOSE_AGAIN, State};
use crate::admission::MARKS_STRANGERS;
use crate::trunks::Brought;

/// How long a caller waits for a leader before 503 sends them to another node.
const LEADERLESS_MAX: Duration = Duration::from_secs(3);

/// How long an arrival is proposed at most, whatever keeps it from being committed. Its caller has given
/// the INVITE up by then (RFC 3261 §17.1.1.2, Timer B).
const PROPOSED_MAX: Duration = Duration::from_millis(GIVE_UP_MS);

impl State {
    /// Prepares the call and proposes it, or refuses it if that needs no commit. `verified` is the phone of an
    /// emergency call that is to be a local call.
    pub(super) fn arrive(
        &mut self,
        now: Instant,
        invite: &Request,
        peer: Peer,
        verified: Option<AgentId>,
    ) {
        let Brought { trunk, called, mut caller } =
            Brought::by(&self.node.in_force(), invite, peer.remote);
        let settings = trunk.as_ref().and_then(|of| self.node.in_force().routes.trunk(of).cloned());
        if self.node.lacks_tls(&peer, settings.as_deref()) {
            self.node.refuse_plain(invite, &peer, settings.as_deref());
            return self.turn_away(invite);
        }
        if let Err(status) = can_be_a_call(invite, &called, &caller) {
            let refusal = Response::to_request(invite, status, Some(&tag_of(invite))).build();
            self.node.send_sip(&reply_to(invite, &peer), refusal.to_bytes());
            return self.turn_away(invite);
        }
        caller.name = caller.name.map(|name| beginning(&name).into());
        let is_local = verified.is_some();
        let Dialler { phone, is_stranger } = match self.dialler((invite, &peer), &called, verified)
        {
            Ok(dialler) => dialler,
            Err(challenge) => {
                // First, or a quick answer to the challenge would come to this actor as it stops.
                self.turn_away(invite);
                return self.node.send_sip(&reply_to(invite, &peer), challenge.to_bytes());
            }
        };
        let called = self.in_our_notation(called, phone.is_some());
        let salt = rand::random();
        let names = LegNames::derive(self.id, salt, LegNumber::FIRST);
        // The addresses that we advertise depend on the network on which the call arrived.
        let station = self.station.toward(&peer);
        let mut identity = self.node.identity(&names, &station);
        if peer.transport.is_encrypted() {
            identity = identity.for_target(invite.uri().as_str());
        }
        let dialog = match Leg::incoming(now, invite, peer, identity) {
            Ok(dialog) => dialog,
            Err(refusal) => {
                self.node.send_sip(&refusal.peer, refusal.bytes);
                return self.turn_away(invite);
            }
        };
        let mut leg = LiveLeg::incoming(dialog, station.sip, 0);
        leg.onward = Onward::said_by(invite);
        leg.set_trunk(settings);
        let prepared = self.prepare_audio(&mut leg, invite, station.media_ip);
        let wire = leg.committed(now).encode(self.node.version());
        self.legs.insert(LegNumber::FIRST, leg);
        // RFC 3261 §21.5.7: the dialog's state exceeds the size that can be stored.
        let fits = if wire.0.len() > WIRE_BYTES_MAX { Err(513) } else { Ok(()) };
        if let Err(status) = self.may_dial(phone.as_ref(), &called).and(prepared).and(fits) {
            return self.refuse_uncommitted(now, status);
        }
        self.watch_emergency((invite, peer), (phone.as_ref(), &called), is_local);
        if self.local.is_none() {
            self.node.journal.invited(self.id, invite);
        }
        self.arriving = Some(self.node.begin_arrival());
        // An address has fewer epochs than its node has failovers.
        let epoch = u32::try_from(self.arrived_in).unwrap_or(u32::MAX);
        self.is_unmarked_stranger = is_stranger && self.node.version() < MARKS_STRANGERS;
        let by_server = || self.node.trunk_by_server(&peer).filter(|_| phone.is_none());
        let (listed, trunk) = (trunk.as_deref(), trunk.clone().or_else(by_server));
        self.propose_dialling(Command::Arrived(Box::new(Arrived {
            variables: self.node.variables_at_arrival(invite, listed, trunk.is_some(), &caller),
            call: self.id,
            salt,
            owner: self.node.id,
            home: self.station.home.map(|home| (home, epoch)),
            trunk,
            phone,
            caller,
            called: called.into(),
            wire,
            answer_ready: true,
            is_stranger: is_stranger && !self.is_unmarked_stranger,
        })));
    }

    fn in_our_notation(&self, called: String, is_phone: bool) -> String {
        if is_phone {
            return called;
        }
        let directory = self.node.replica.read_local(|it| Arc::clone(it.center().directory()));
        crate::own_numbers::as_configured(&directory, &called).unwrap_or(called)
    }

    /// Opens the leg's port and answers its offer. The error is the status of the refusal.
    fn prepare_audio(&self, leg: &mut LiveLeg, invite: &Request, ip: IpAddr) -> Result<(), u16> {
        let key = port_key(self.id, LegNumber::FIRST);
        leg.rtp_port = self.node.open_port(key, ip).map_err(|error| {
            tracing::warn!(call = %self.id, %error, "no port for a call");
            503_u16
        })?;
        if let Some(sdp) = invite.part("application/sdp") {
            leg.audio.remote = sdp.to_vec();
        }
        leg.prepare(self.here(), key, None).map_err(|error| error.status())
    }

    /// The INVITE was refused without a leg, so nobody else takes its Call-ID out of the table.
    fn turn_away(&mut self, invite: &Request) {
        self.node.router.leave(invite.call_id().as_bytes(), self.id, None);
        self.abandon();
    }

    /// Keeps a refused caller's retry that was already in the mailbox when this actor finished.
    /// Over TCP and TLS, it would never be sent again.
    pub(super) fn keep_retry(&mut self, message: Message) {
        if let Message::Request(request, peer) = message
            && *request.method() == Method::Invite
            && request.to_tag().is_none()
            && self.invite_cseq.is_some_and(|first| request.cseq().number > first)
        {
            self.anew = Some((request, peer));
        }
    }

    /// The INVITE is committed or refused, and cannot become another call.
    pub(super) fn note_decided(&mut self) {
        if let Some(invite) = self.undecided.take() {
            self.node.dispatcher().remember_decided(invite);
        }
    }

    /// Refuses a call that the cluster never knew.
    pub(super) fn refuse_uncommitted(&mut self, now: Instant, status: u16) {
        self.node.journal.uncommitted(self.id);
        self.uncommitted_refused = true;
        self.note_decided();
        if self.arriving.is_some() {
            self.node.router.refuse(self.id);
        }
        self.arriving = None;
        if let Some(leg) = self.legs.get_mut(&LegNumber::FIRST) {
            leg.refuse(now, status);
        }
        self.give_up_place();
    }

    /// Proposes the arrival again. An election takes less than a second, during which the caller just retransmits the
    /// INVITE. If the outcome of the first proposal is unknown, another node may have served and ended the call, and
    /// then it must not start again.
    pub(super) fn arrive_again(&mut self, now: Instant, command: Command) {
        if self.call.is_some() || self.uncommitted_refused {
            return;
        }
        let waits = self.invited.map_or(LEADERLESS_MAX, |invited| now - invited);
        let is_late = waits >= LEADERLESS_MAX && self.node.is_cut_off();
        if is_late || waits >= PROPOSED_MAX || self.lives() != self.arrived_in {
            return self.give_arrival_up(now);
        }
        if self.node.lease.holds() {
            return self.propose(command);
        }
        drop(self.me.send_after(PROPOSE_AGAIN, move || Message::Again(Box::new(command), None)));
    }

    /// Whether another node has the address by now. The caller's retransmission of the INVITE reaches that node.
    pub(super) fn is_anothers(&self, command: &Command, why: &Rejected) -> bool {
        // The address of a lost node moves, if it is a service address.
        let is_lost = matches!(why, Rejected::NodeIsLost { .. }) && self.station.home.is_some();
        (is_lost || matches!(why, Rejected::AddressMoved { .. }))
            && matches!(command, Command::Arrived(_))
    }

    /// Stops proposing an uncommitted arrival. If another node has held the address meanwhile, it has received the
    /// retransmissions and may have answered, so a refusal from here could override its answer.
    pub(super) fn give_arrival_up(&mut self, now: Instant) {
        if self.address_has_moved() {
            self.forsake();
        } else if !self.keeps_emergency() {
            self.refuse_uncommitted(now, 503);
        }
    }

    /// Gives up a retransmitted INVITE that has waited too long for its commit, if the node is still cut off.
    pub(super) fn refuse_if_late(&mut self, now: Instant) {
        let is_late = self.invited.is_some_and(|invited| now - invited >= LEADERLESS_MAX);
        if is_late && self.node.is_cut_off() {
            self.refuse_if_uncommitted(now);
        }
    }

    pub(super) fn refuse_if_uncommitted(&mut self, now: Instant) {
        if self.call.is_none() && !self.uncommitted_refused && self.arriving.is_some() {
            self.give_arrival_up(now);
        }
    }

    /// The address has been another node's since the INVITE came.
    pub(super) fn address_has_moved(&self) -> bool {
        self.station.home.is_some() && self.lives() != self.arrived_in
    }

    /// How often the call's address has moved or, if addresses do not move, how often the node could have lost its calls.
    fn lives(&self) -> u64 {
        let Some(home) = self.station.home else { return self.node.replica.lease_number() };
        self.node.replica.read_local(|machine| {
            let found = machine.center().homes().find(|(id, _)| *id == home);
            found.map_or(0, |(_, home)| u64::from(home.epoch))
        })
    }
}

/// Truncates a display name to the length that a call stores. Only people read it, so its beginning is enough.
fn beginning(text: &str) -> &str {
    let mut end = text.len().min(TEXT_BYTES_MAX);
    while !text.is_char_boundary(end) {
        end -= 1;
    }
    &text[..end]
}

/// Checks the INVITE on its own, and returns the status of a refusal. Numbers are not truncated, because that would
/// make them somebody else's.
fn can_be_a_call(invite: &Request, called: &str, caller: &Party) -> Result<(), u16> {
    if hops_left(invite).is_none() {
        return Err(483);
    }
    if called.len() > TEXT_BYTES_MAX {
        return Err(414);
    }
    if caller.number.len() > TEXT_BYTES_MAX {
        return Err(400);
    }
    Ok(())
}
