//! Reconciles a call's legs and media with the state that the replicated call asks for.
//!
//! It makes no decisions: [`Call::wants`] gives the desired state of each leg, the audio and the IVR. The same code
//! serves a call after its first commit, after an actor restart, and after a takeover.

use std::sync::Arc;
use std::time::Instant;

use tandem_audio::media_engine::PortKey;
use tandem_center::call::{Offer, Stage};
use tandem_center::{
    Call, CallId, Cause, Command, Direction, Leg, LegNumber, LegState, LegWant, Seen,
};
use tandem_settings::clock::unix_ms;
use tandem_sip::leg::LegStatus;

use super::super::replica;
use super::super::router::BYE_REPEATED;
use super::invite::{self, Invitation};
use super::leg::{Far, Here, LiveLeg};
use super::wire::{CommittedLeg, LegNames};
use super::{Message, State};

impl State {
    pub(super) fn here(&self) -> Here<'_> {
        Here { node: &self.node, station: &self.station }
    }

    /// Commits the current state of legs, so that another node can continue them. Nothing waits for this commit: a
    /// takeover in these milliseconds uses the previous state. A single node skips it.
    pub(super) fn commit_wires(&self, now: Instant, legs: &[LegNumber]) {
        if self.node.is_alone() {
            return;
        }
        for number in legs {
            if let Some(leg) = self.legs.get(number) {
                let wire = leg.committed(now).encode(self.node.version());
                self.propose(Seen::WireChanged { leg: *number, wire }.of(self.id));
            }
        }
    }

    /// The INVITE's SDP and ports are committed, so it may be sent. If it were sent earlier, a node that took over
    /// would repeat it with other ports, which a far end that has answered the first would ignore.
    pub(super) fn invite_kept(&mut self, number: LegNumber) {
        if let Some(leg) = self.legs.get_mut(&number) {
            leg.unsaid = false;
            self.measure_offer(number);
        }
    }

    /// Records the time from choosing an agent to sending the INVITE. Offers that the agent first accepts at the desk
    /// are left out, because they include a person's time.
    fn measure_offer(&self, number: LegNumber) {
        let offer = self.call.as_ref().and_then(|call| call.offer_at(number));
        if let Some(Offer { since, stage: Stage::Phone(_), .. }) = offer {
            let ms = unix_ms().saturating_sub(since.0);
            self.node.metrics.offer_seconds.observe(ms as f64 / 1_000.0);
        }
    }

    /// Ends a leg. One whose INVITE was never sent is just dropped.
    fn end_leg(&mut self, now: Instant, number: LegNumber) {
        match self.legs.get_mut(&number) {
            Some(leg) if leg.unsaid => {
                self.let_go(number);
                self.forget_leg(number);
            }
            Some(leg) => leg.end(now),
            None => (),
        }
    }

    /// Rebuilds the legs of a call that another actor served before.
    pub(super) fn take_up(&mut self, now: Instant, call: &Call) {
        self.epoch = call.epoch;
        // A call that we dial also starts from its committed value, but its first action is new.
        if call.act().is_some() {
            self.performer.take_up();
        }
        for (&number, committed) in &call.legs {
            if !committed.wire.0.is_empty() {
                self.take_up_leg(now, call, (number, committed));
            }
        }
    }

    /// Restores legs that came from other calls, each once. That includes legs that are about to end, because their far
    /// ends still need a BYE.
    fn take_up_new(&mut self, now: Instant, call: &Call) {
        for (&number, committed) in call.legs.iter().filter(|(_, leg)| leg.lives_elsewhere > 0) {
            let is_over = matches!(committed.state, LegState::Ended { .. });
            if !is_over && self.came.insert(number) && !self.legs.contains_key(&number) {
                self.take_up_leg(now, call, (number, committed));
                self.find_phones(now);
            }
        }
    }

    fn take_up_leg(&mut self, now: Instant, call: &Call, (number, committed): (LegNumber, &Leg)) {
        let lives = call.epoch.saturating_add(committed.lives_elsewhere);
        let restored = CommittedLeg::decode(&committed.wire)
            .map_err(|error| error.to_string())
            .and_then(|leg| LiveLeg::restore(now, leg, lives).map_err(|error| error.to_string()));
        match restored {
            // The far end has hung up since this was committed, so it must get neither a 200 nor a BYE. Its own BYE
            // may be unanswered, and whichever node has the address when it is repeated needs to know the call.
            Ok(live) if has_hung_up(call, number) => {
                self.node.router.has_hung_up(live.sip_call_id.as_bytes());
                self.remembered_until = Some(now + BYE_REPEATED);
                self.node.router.leave(live.sip_call_id.as_bytes(), self.id, None);
            }
            Ok(live) => self.serve_leg(now, call, (number, committed), live),
            // The leg is lost, the other one is not: its end is decided as any other.
            Err(error) => {
                tracing::error!(call = %self.id, leg = number.0, %error, "a leg cannot be taken up");
                if let Some(name) = super::committed_name(&committed.wire) {
                    self.node.router.leave(name.as_bytes(), self.id, None);
                }
                let call = self.id;
                self.propose(Seen::LegEnded { leg: number, cause: Cause::Failed }.of(call));
            }
        }
    }

    /// Goes on with a leg that was restored.
    fn serve_leg(
        &mut self,
        now: Instant,
        call: &Call,
        (number, committed): (LegNumber, &Leg),
        mut live: LiveLeg,
    ) {
        let (role, target) = (&committed.reached_as(), &committed.target);
        live.set_trunk(self.node.in_force().routes.trunk_of_leg(
            role,
            target,
            call.came_by.as_deref(),
        ));
        live.phone = self.phone_name(call, number);
        if super::phones::rings_over_connection(&live) {
            self.seek_phones(now);
        }
        if live.dialog.awaits_reanswer() {
            // The event went to the previous actor, which may have answered.
            live.was_answered();
            drop(self.me.send_message(Message::Reanswer(number)));
        }
        let came_in = call.direction == Direction::Inbound || call.dialled_by.is_some();
        if number == LegNumber::FIRST && came_in && self.local.is_none() {
            self.node.journal.taken_up(self.id);
        }
        self.node.router.bind(live.sip_call_id.as_bytes(), self.id);
        let is_arriving = live.dialog.status() == LegStatus::Arriving;
        if is_arriving && was_answered(call, number) {
            live.was_answered();
        }
        // If addresses do not move, a previous owner may have given the far end its address without committing that. A
        // leg from another call cannot keep that call's port.
        let may_be_told = call.home.is_none() && call.epoch > 0;
        let has_moved = may_be_told || committed.lives_elsewhere > 0;
        if self.station.listens.contains(&live.sip) && !has_moved {
            let (key, ip) = (port_key(self.id, number), live.seen(&self.station).media_ip);
            self.node.hold_port(key, ip, live.rtp_port);
        } else {
            self.move_leg(now, call, number, &mut live);
        }
        self.legs.insert(number, live);
    }

    /// Whether the call has a new outgoing leg.
    pub(super) fn has_to_invite(&self, call: &Call) -> bool {
        call.legs
            .iter()
            .any(|(number, leg)| is_to_be_invited(leg) && !self.legs.contains_key(number))
    }

    /// A commit changed the call.
    pub(super) fn changed(&mut self, now: Instant, call: Arc<Call>) {
        if call.owner != self.node.id || call.epoch != self.epoch {
            // Another node owns the call, or did meanwhile, so drop it silently: a BYE from here would end a call that
            // continues there. If it is ours again, a new actor starts from the replicated state, because this one's
            // state, including the prompt position, is stale.
            return self.forsake_for(call.owner == self.node.id);
        }
        if self.uncommitted_refused && !call.has_ended() {
            self.propose(end_of_refused(self.id));
        }
        self.node.note_legs(&call);
        let wants = call.wants();
        self.arriving = None;
        self.note_decided();
        for (number, leg) in &self.legs {
            let alive = call.legs.get(number).is_some_and(|leg| leg.state.is_alive());
            if let Some(report) = leg.farewell.as_ref().filter(|_| alive) {
                self.propose(report.clone());
            }
        }
        let has_ended = call.has_ended();
        if let Some(moved) = wants.moved {
            self.let_go(moved);
        }
        if self.call.is_none() {
            let phone = self.phone_name(&call, LegNumber::FIRST);
            self.with_leg(LegNumber::FIRST, |leg| leg.phone = phone);
        }
        self.take_up_new(now, &call);
        self.follow_transfer(now, &call);
        self.call = Some(call);
        for (&number, want) in &wants.legs {
            self.close_difference(now, number, want);
        }
        let unwanted = self.legs.keys().filter(|number| !wants.legs.contains_key(number));
        for number in unwanted.copied().collect::<Vec<_>>() {
            self.end_leg(now, number);
        }
        self.perform(&wants);
        self.transcribe(&wants);
        self.listen_to_greeting(&wants);
        self.forget_early_media();
        self.follow_fax(now, &wants);
        self.fetch_sounds(&wants);
        self.check_unreachable_legs();
        self.arrange_audio(&wants);
        if has_ended {
            self.give_up_place();
        }
    }

    /// Frees an ended call's slot and ports, although its legs may still retransmit their last response (Timer H is 32 s).
    pub(super) fn give_up_place(&mut self) {
        self.place = None;
        self.node.router.end(self.id);
        for &number in self.legs.keys() {
            self.node.engine.close(port_key(self.id, number));
        }
    }

    fn close_difference(&mut self, now: Instant, number: LegNumber, want: &LegWant) {
        let known = self.legs.contains_key(&number);
        match want {
            // A call that was committed after its caller was refused is about to end, and rings nobody.
            LegWant::Invited { role, target, shows, auto_answer, .. }
                if !known && !self.uncommitted_refused =>
            {
                let auto_answer = *auto_answer;
                self.invite(now, number, Invitation { role, target, shows, auto_answer });
            }
            LegWant::Invited { .. } => (),
            LegWant::Answered => self.answer(now, number),
            LegWant::RingWithPeer(peer) => {
                let rings = self.legs.get(peer).is_some_and(|peer| peer.far == Far::Ringing);
                if let Some(leg) = self.legs.get_mut(&number) {
                    if rings { leg.ring(now) } else { leg.proceed(now) }
                }
            }
            LegWant::Proceed => self.with_leg(number, |leg| leg.proceed(now)),
            LegWant::Ring => self.with_leg(number, |leg| leg.ring(now)),
            LegWant::Refused { status } => self.with_leg(number, |leg| leg.refuse(now, *status)),
            LegWant::Gone { cause } if known => {
                if *cause == Cause::Transferred {
                    self.with_leg(number, |leg| leg.transfer_is_done(now));
                }
                // The phone shows a missed call if the caller gave up, but not if the call went to somebody else.
                if *cause == Cause::Withdrawn && !self.has_ended() {
                    self.with_leg(number, |leg| leg.dialog.is_taken_elsewhere());
                }
                self.end_leg(now, number);
            }
            // The leg never started or is already gone, so the replicated state can drop it.
            LegWant::Gone { .. } => self.forget_leg(number),
        }
    }

    fn with_leg(&mut self, number: LegNumber, act: impl FnOnce(&mut LiveLeg)) {
        if let Some(leg) = self.legs.get_mut(&number) {
            act(leg);
        }
    }

    /// Reports that an ending leg has no signalling left, if its call continues.
    pub(super) fn forget_leg(&self, number: LegNumber) {
        let Some(call) = &self.call else { return };
        let ending = call.legs.get(&number).is_some_and(|leg| !leg.state.is_alive());
        if ending && !call.has_ended() {
            self.propose(Seen::LegEnded { leg: number, cause: Cause::PeerGone }.of(self.id));
        }
    }

    /// The caller is to be answered: at once if the answer is committed, else it is committed
    /// first.
    fn answer(&mut self, now: Instant, number: LegNumber) {
        let state = self.call.as_ref().and_then(|call| call.legs.get(&number)).map(|leg| leg.state);
        let Some(leg) = self.legs.get_mut(&number) else { return };
        match state {
            Some(LegState::Answering) => {
                let wires = vec![(number, leg.committed(now).encode(self.node.version()))];
                self.propose(Seen::LegAnswered { leg: number, wires }.of(self.id));
            }
            Some(_) | None => {
                leg.answer(now);
                // With a second leg it is a person's time that would be measured.
                let invited = self.invited.take().filter(|_| self.legs.len() == 1);
                if let Some(invited) = invited {
                    let seconds = invited.elapsed().as_secs_f64();
                    self.node.metrics.answer_seconds.observe(seconds);
                }
            }
        }
    }

    /// Begins an outgoing leg. Its identifiers derive from the value that was just committed.
    fn invite(&mut self, now: Instant, number: LegNumber, invitation: Invitation<'_>) {
        let Some(call) = &self.call else { return };
        if self.is_closed_to_stranger(call, number) {
            return self.propose(Seen::LegFailed { leg: number, status: 403 }.of(self.id));
        }
        if self.is_stale_emergency(call, number) {
            return self.propose(end_of_refused(self.id));
        }
        let names = LegNames::derive(self.id, call.salt, number);
        let other = self.legs.iter().find(|(other, _)| **other != number).map(|(_, leg)| leg);
        let key = port_key(self.id, number);
        let codec = other.and_then(LiveLeg::codec);
        let to_check = self.leg_to_check(call, number);
        let referred = self.referral.as_ref().map_or(&[][..], |it| it.headers_for(call));
        let make = invite::Invite { names: names.clone(), key, invitation, other, referred };
        match invite::invite(now, self.here(), make) {
            Ok(mut live) => {
                live.phone = self.phone_name(call, number);
                self.ring_others(now, &mut live, (number, invitation, &names), codec);
                self.node.router.bind(live.sip_call_id.as_bytes(), self.id);
                live.unsaid = !self.node.is_alone() || to_check.is_some();
                if live.unsaid {
                    let wire = live.committed(now).encode(self.node.version());
                    let command = Seen::WireChanged { leg: number, wire }.of(self.id);
                    let then = Message::InviteKept(number);
                    match to_check {
                        Some(outside) => self.propose_if_allowed(outside, command, Some(then)),
                        None => self.propose_then(command, then),
                    }
                }
                let leaves = !live.unsaid;
                self.legs.insert(number, live);
                if leaves {
                    self.measure_offer(number);
                }
            }
            Err(error) => self.not_invited(number, &error),
        }
    }

    /// Whether the call is over for the cluster, or never was one.
    pub(super) fn has_ended(&self) -> bool {
        self.call.as_ref().map_or(self.uncommitted_refused, |call| call.has_ended())
    }

    /// Dispatches the caller's retry. A retry shows that the last response arrived, so the old leg is dropped.
    pub(super) fn begin_anew(&mut self) {
        let Some((invite, peer)) = self.anew.take() else { return };
        if let Some(number) = self.leg_with(invite.call_id()) {
            self.let_go(number);
        }
        self.node.dispatcher().request(*invite, peer);
    }

    /// When the call has ended and no leg has anything left to send, the cluster may forget it.
    pub(super) fn finish_if_over(&mut self) {
        if self.over || !self.has_ended() {
            return;
        }
        self.begin_anew();
        if self.legs.values().any(|leg| !leg.far.is_gone()) {
            return;
        }
        // The last message may not have gone out. The address's next holder sends it again, as long as the call is not forgotten.
        let is_replicated = self.call.is_some() && self.local.is_none();
        if is_replicated && (self.is_closed() || self.remembered_until.is_some()) {
            return;
        }
        if is_replicated {
            self.node.cleared(self.id);
        }
        self.abandon();
    }

    /// The address that the call lives on is closed here.
    fn is_closed(&self) -> bool {
        self.station.home.is_some() && self.node.stations.of(self.station.home).is_none()
    }

    /// Drops all legs and stops the actor, without any signalling.
    pub(super) fn abandon(&mut self) {
        for number in self.legs.keys().copied().collect::<Vec<_>>() {
            self.let_go(number);
        }
        self.over = true;
        // An actor that is still starting cannot drain its mailbox.
        drop(self.me.send_message(Message::Finished));
    }

    /// Drops a call that continues on another node or with another actor. Its far ends are sent nothing.
    pub(super) fn forsake(&mut self) {
        self.forsake_for(false);
    }

    /// Like `forsake`. If the call is already `back` on this node, its messages wait for the next actor.
    fn forsake_for(&mut self, back: bool) {
        let id = self.id;
        tracing::debug!(call = %id, epoch = self.epoch, back, "let go of");
        // The call's next owner may have answered a retry already.
        (self.anew, self.invite_cseq) = (None, None);
        for (number, leg) in std::mem::take(&mut self.legs) {
            self.node.engine.abandon(port_key(id, number));
            if !back {
                self.node.router.leave(leg.sip_call_id.as_bytes(), self.id, None);
            }
        }
        self.abandon();
        // The call may come back while this actor is stopping, and the actor would miss that.
        self.node.router.release(self.id, self.me.get_id());
        self.node.actors.tell_replica(replica::Message::Forsaken(self.id));
    }

    /// Drops one leg: frees its port and stops routing its messages.
    pub(super) fn let_go(&mut self, number: LegNumber) {
        if let Some(leg) = self.legs.remove(&number) {
            self.node.engine.close(port_key(self.id, number));
            self.node.router.leave(leg.sip_call_id.as_bytes(), self.id, leg.last_answer);
        }
    }
}

/// The end of an arrival that was refused before it was committed, unless its caller has reached
/// another node by now.
pub(in crate::actors) fn end_of_refused(call: CallId) -> Command {
    let seen = Seen::LegEnded { leg: LegNumber::FIRST, cause: Cause::Cancelled };
    Command::Report { call, epoch: Some(0), seen }
}

/// Whether no INVITE of this outgoing leg is committed.
pub(super) fn is_to_be_invited(leg: &Leg) -> bool {
    leg.state == LegState::Dialing && leg.wire.0.is_empty()
}

/// Whether an incoming leg was answered although its committed dialog has no 200. It is still in the call, or is ending.
fn was_answered(call: &Call, number: LegNumber) -> bool {
    match call.legs.get(&number).map(|leg| leg.state) {
        Some(LegState::Answered { .. }) => true,
        Some(LegState::Ending { .. } | LegState::Ended { .. }) => call.answered.is_some(),
        Some(
            LegState::Arriving
            | LegState::Answering
            | LegState::Dialing
            | LegState::Ringing
            | LegState::Refusing { .. },
        )
        | None => false,
    }
}

/// Whether the far end of this leg has left an answered call with a BYE.
fn has_hung_up(call: &Call, number: LegNumber) -> bool {
    let state = call.legs.get(&number).map(|leg| leg.state);
    call.answered.is_some() && matches!(state, Some(LegState::Ended { cause: Cause::HungUp }))
}

/// The media port of a leg.
pub(super) fn port_key(call: CallId, leg: LegNumber) -> PortKey {
    PortKey { call: call.0, leg: leg.0 }
}
