//! One actor per call, which connects the SIP legs and the audio to the call's replicated state.
//!
//! Owns the transactions and dialogs of the call's legs, and controls its media ports. The call itself is replicated in
//! [`tandem_center`]. The actor turns network events into commands, and after each commit reconciles the actual state
//! with the desired state. It makes no decisions. If it dies, its supervisor restarts it from the replicated state:
//! dialogs are restored from their committed form, and the ports have stayed open.
//!
//! Read in this order: [`messages`], this file (the message loop), [`reconcile`] (the desired state), [`moved`] (a call
//! that continues at another address), [`events`] (network events), [`refer`] (transfers by phones), [`phones`]
//! (locating phones), [`leg`] (one leg), [`audio`] (media plans), [`performer`] (IVR actions, such as [`dictation`]),
//! [`wire`] (the committed form of a leg).

mod announcements;
mod arrival;
mod audio;
mod dial_out;
mod dictation;
mod do_not_call;
mod early_media;
mod emergency;
mod events;
mod failure;
mod fax;
mod greeting;
mod hand_over;
mod invite;
mod leg;
mod messages;
mod moved;
mod notices;
mod performer;
mod phones;
mod progress;
mod proposals;
mod reconcile;
mod refer;
mod referral;
mod srtp;
mod transcription;
mod wire;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Instant;

use ractor::{Actor, ActorProcessingErr, ActorRef};
use tandem_center::{Call, CallId, LegNumber, Wire};
use tandem_settings::stations::Station;
use tandem_sip::leg::Output;
use tandem_sip::wire::{Method, Peer, Request, Response};

use super::answered::Asked;
use crate::emergency::LocalCall;
use crate::node::{Arriving, Node};
use crate::strangers::StrangersPlace;

use leg::{Far, LiveLeg};
use performer::Performer;
use proposals::PROPOSE_AGAIN;

pub(crate) use emergency::EMERGENCY_WAIT_MAX;
pub use fax::FaxMessage;
pub use messages::{Arguments, Message};
pub use phones::phone_registered;
pub(super) use reconcile::end_of_refused;
pub use wire::{CommittedLeg, LegNames, WireError};

/// The state of a call's actor. All of it can be rebuilt.
#[derive(Debug)]
pub struct State {
    node: Arc<Node>,
    me: ActorRef<Message>,
    id: CallId,
    /// The address that it lives at.
    station: Arc<Station>,
    /// The call's epoch, which rises when another node takes the call over.
    epoch: u32,
    /// The node's confirmed lease when the call's owner was last checked.
    confirmed: u64,
    /// The committed value; none until the arrival is committed.
    call: Option<Arc<Call>>,
    /// What stands in for the log, if this is an emergency call that the cluster does not know.
    local: Option<Arc<LocalCall>>,
    /// The INVITE of an emergency call, until ours has left for the trunk.
    urgent: Option<Box<emergency::UrgentInvite>>,
    /// When the INVITE came, until it is answered.
    invited: Option<Instant>,
    /// The epoch of the address when the call arrived, as [`State::lives`] counts it.
    arrived_in: u64,
    /// The call is over, but its BYE may be retransmitted until this time.
    remembered_until: Option<Instant>,
    /// Counts the call among those that wait for their first commit.
    arriving: Option<Arriving>,
    /// Its slot in the limit for calls from unknown addresses, held until it ends.
    place: Option<StrangersPlace>,
    /// It came from an unknown address before the format version could store that.
    is_unmarked_stranger: bool,
    legs: BTreeMap<LegNumber, LiveLeg>,
    performer: Performer,
    sounds: notices::Sounds,
    /// Agents' legs whose BYE says that the connection has failed.
    broken: BTreeSet<LegNumber>,
    transcribed: transcription::Transcribed,
    greeting: greeting::Greeting,
    early_media: early_media::EarlyMedia,
    fax: fax::Fax,
    /// When [`Message::Timer`] will come; an earlier need sets another one.
    timer: Option<Timer>,
    /// Until when it watches the registrations for a phone that has lost its connection.
    seeks_phone_until: Option<Instant>,
    /// The INVITE was refused before the cluster knew of it.
    uncommitted_refused: bool,
    /// A request is being handled, so what is sent now is a response to it.
    is_asked: bool,
    /// When legs were seen to end whose end may not be committed yet. As many as there are legs.
    ends: BTreeMap<LegNumber, Instant>,
    /// The caller's retry, which becomes a new call once the end of this one is committed.
    anew: Option<(Box<Request>, Peer)>,
    /// The CSeq of the INVITE that started this actor. A retry has a higher one, and a retransmission the same.
    invite_cseq: Option<u32>,
    /// Its transaction, until it is committed or refused, if it came as a datagram.
    undecided: Option<Asked>,
    /// Legs that came from other calls and were restored here, so that each is restored once.
    came: BTreeSet<LegNumber>,
    /// The last REFER that this actor has reported.
    referral: Option<referral::Referral>,
    /// Nothing is left to do: stop when the mailbox is empty.
    over: bool,
}

/// Cancelled when it is dropped. Otherwise a session timer would keep the actor's mailbox for many minutes after the call.
#[derive(Debug)]
struct Timer {
    due: Instant,
    task: tokio::task::AbortHandle,
}

impl Drop for Timer {
    fn drop(&mut self) {
        self.task.abort();
    }
}

/// The port for audio of a leg, as it is committed.
pub(super) fn committed_port(wire: &Wire) -> Option<u16> {
    CommittedLeg::decode(wire).ok().map(|leg| leg.rtp_port)
}

/// The SIP Call-ID of a leg, as it is committed.
pub(super) fn committed_name(wire: &Wire) -> Option<String> {
    CommittedLeg::decode(wire).ok().map(|leg| leg.sip_call_id)
}

/// The behaviour of a call.
#[derive(Debug)]
pub struct CallActor;

impl Actor for CallActor {
    type Msg = Message;
    type State = State;
    type Arguments = Arguments;

    async fn pre_start(
        &self,
        me: ActorRef<Message>,
        arguments: Arguments,
    ) -> Result<State, ActorProcessingErr> {
        if let Arguments::Committed { node, call } = &arguments
            && call.legs.values().any(reconcile::is_to_be_invited)
        {
            node.wait_for_applied_changes().await;
        }
        let now = Instant::now();
        let mut state = match arguments {
            Arguments::Arriving { node, call, invite, peer, station, epoch, place, verified } => {
                let mut state = State::new(node, me, call, station);
                state.invited = Some(now);
                state.invite_cseq = Some(invite.cseq().number);
                state.undecided = (!peer.transport.is_reliable()).then(|| Asked::of(&invite));
                state.place = place;
                state.arrived_in = epoch;
                state.arrive(now, &invite, peer, verified);
                state
            }
            Arguments::Committed { node, call } => {
                let station = node.stations.of(call.home).unwrap_or_else(|| node.stations.own());
                let mut state = State::new(node, me, call.id, station);
                state.local = state.node.local_calls.get(call.id);
                state.take_up(now, &call);
                state.changed(now, call);
                state.adopt_ringing_browsers(now);
                if state.legs.values().any(|leg| leg.untold.is_some()) {
                    // A phone may have left the lost node before its call did.
                    state.find_phones(now);
                }
                state
            }
        };
        state.settle(now);
        Ok(state)
    }

    async fn handle(
        &self,
        me: ActorRef<Message>,
        message: Message,
        state: &mut State,
    ) -> Result<(), ActorProcessingErr> {
        if state.over {
            state.keep_retry(message);
            drop(me.drain());
            return Ok(());
        }
        if matches!(&message, Message::Changed(call) if state.has_to_invite(call)) {
            state.node.wait_for_applied_changes().await;
        }
        let now = Instant::now();
        if state.is_another_nodes() {
            state.forsake();
        } else {
            state.handle(now, message);
        }
        state.settle(now);
        Ok(())
    }

    async fn post_stop(
        &self,
        me: ActorRef<Message>,
        state: &mut State,
    ) -> Result<(), ActorProcessingErr> {
        state.node.router.release(state.id, me.get_id());
        state.begin_anew();
        Ok(())
    }
}

impl State {
    fn new(node: Arc<Node>, me: ActorRef<Message>, id: CallId, station: Arc<Station>) -> Self {
        let performer = Performer::default();
        let (legs, call, confirmed) = (BTreeMap::new(), None, node.lease.confirmed());
        Self {
            node,
            me,
            id,
            station,
            epoch: 0,
            confirmed,
            call,
            local: None,
            urgent: None,
            invited: None,
            arrived_in: 0,
            remembered_until: None,
            arriving: None,
            place: None,
            is_unmarked_stranger: false,
            legs,
            performer,
            sounds: notices::Sounds::default(),
            broken: BTreeSet::new(),
            transcribed: BTreeMap::new(),
            greeting: greeting::Greeting::Ignored,
            early_media: BTreeMap::new(),
            fax: fax::Fax::default(),
            timer: None,
            seeks_phone_until: None,
            uncommitted_refused: false,
            is_asked: false,
            ends: BTreeMap::new(),
            anew: None,
            invite_cseq: None,
            undecided: None,
            came: BTreeSet::new(),
            referral: None,
            over: false,
        }
    }

    fn handle(&mut self, now: Instant, message: Message) {
        match message {
            Message::Changed(call) => self.changed(now, call),
            Message::Request(request, peer) => {
                self.is_asked = true;
                self.request(now, *request, peer);
            }
            Message::Response(response) => self.response(now, &response),
            Message::Unreachable(peer) => self.unreachable(now, peer),
            Message::Media(event) => self.media(event),
            Message::NotCommitted(command, error, then) => {
                self.not_committed(now, (command, then), error);
            }
            Message::Rejected(command, why) => self.rejected(now, &command, &why),
            Message::Transfer(command) => self.propose_dialling(*command),
            Message::MayNotDial(command, status) => self.refuse_dialling(now, &command, status),
            Message::AnswerKept(number) => self.answer_kept(number),
            Message::CommitAck(_) if self.has_ended() => (),
            Message::CommitAck(number) => self.commit_wires(now, &[number]),
            Message::InviteKept(number) => self.invite_kept(number),
            Message::Prompts { playing, playlist } => self.prompts_ready(playing, playlist),
            Message::Sound { index, playlist } => self.sound_is_ready(index, playlist),
            Message::Speech { seq, event } => self.speech(seq, *event),
            Message::Fax(message) => self.handle_fax(now, message),
            Message::Greeting(verdict) => self.greeting_is(verdict),
            Message::Announced(leg, reason) => self.network_says(leg, reason),
            Message::AnnouncementIsOver(leg) => self.announcement_is_over(leg),
            Message::ActEnded { seq, result } => self.act_ended(seq, result),
            Message::DigitTimer { generation } => self.digit_timer(generation),
            Message::Timer => self.timer_due(now),
            Message::Again(command, then) => {
                self.propose_again(now, *command, then.map(|then| *then));
            }
            Message::StillQuiet(number) => self.still_quiet(number),
            Message::Reanswer(number) => self.reanswer(now, number),
            Message::PhoneRegistered => {
                self.ring_moved_browsers(now);
                self.find_phones(now);
            }
            Message::SeekPhones => self.seek_again(now),
            Message::TellAgain(number) => self.tell_again(now, number),
            Message::Forsake => {
                self.hand_over_keys();
                self.forsake();
            }
            Message::HandOver => self.hand_over(),
            Message::Finished => (),
            Message::CheckEmergency => self.check_emergency(now),
            Message::NotKnown if self.local.is_some() => (),
            Message::NotKnown => {
                let waits = self.call.is_none() && !self.uncommitted_refused;
                if self.call.is_some() || waits && self.address_has_moved() {
                    self.forsake();
                }
            }
            Message::DiskHangs => self.refuse_if_uncommitted(now),
            Message::Recommit => {
                let legs: Vec<_> = self.legs.keys().copied().collect();
                self.commit_wires(now, &legs);
            }
            #[expect(clippy::panic, reason = "the hook that tests of the supervision pull")]
            Message::Panic => panic!("the test hook was pulled"),
        }
    }

    /// Sends what the legs want sent, handles what they report, and arms the timer. Every message
    /// ends here, so no output waits longer than the message that caused it.
    fn settle(&mut self, now: Instant) {
        let numbers: Vec<_> = self.legs.keys().copied().collect();
        // An event of one leg can give another leg output. The loop ends because each round needs an event, and legs have few.
        let mut again = true;
        while again {
            again = false;
            for &number in &numbers {
                while let Some(output) = self
                    .legs
                    .get_mut(&number)
                    .filter(|leg| !leg.unsaid)
                    .and_then(|leg| leg.dialog.poll_output())
                {
                    match output {
                        Output::Send { peer, bytes } => self.send(number, &peer, bytes),
                        Output::Event(event) => {
                            self.leg_event(now, number, event);
                            again = true;
                        }
                    }
                }
            }
        }
        self.is_asked = false;
        self.finish_if_over();
        self.arm_timer(now);
    }

    fn send(&mut self, number: LegNumber, peer: &Peer, bytes: Vec<u8>) {
        if let Some(leg) = self.legs.get_mut(&number) {
            leg.keep_last_answer(peer, &bytes);
        }
        if self.local.is_some() {
            return self.node.send_sip(peer, bytes);
        }
        // A lease that was regained meanwhile does not cover a call that has moved.
        let may_act = self.node.lease.holds() && !self.is_another_nodes();
        if may_act || self.may_say_without_lease(number, &bytes) {
            self.node.journal.sent(self.id, number, &bytes);
            self.node.send_sip(peer, bytes);
        }
    }

    /// Whether the call has moved while the node had no lease. The update that says so may still be in this actor's
    /// mailbox, behind older ones.
    fn is_another_nodes(&mut self) -> bool {
        let confirmed = self.node.lease.confirmed();
        if self.confirmed == confirmed || self.local.is_some() {
            return false;
        }
        let (id, epoch) = (self.id, self.epoch);
        let now = self
            .node
            .replica
            .read_local(|machine| machine.center().call(id).map(|call| (call.owner, call.epoch)));
        // A call that was known here and is forgotten went on elsewhere, and has ended there. The caller of one that was never
        // committed has reached the node that had the address, and must not get a late refusal from here.
        let is_gone = || self.call.is_some() || self.address_has_moved();
        if now.map_or_else(is_gone, |now| now != (self.node.id, epoch)) {
            return true;
        }
        self.confirmed = confirmed;
        false
    }

    /// Without a lease another node may serve the call, so nothing is sent that could disturb it. The exceptions are the 200 to a
    /// BYE that reached this node, and the 503 to a retransmitted INVITE that was refused and that no other node has answered.
    fn may_say_without_lease(&self, number: LegNumber, bytes: &[u8]) -> bool {
        let leg = self.legs.get(&number);
        leg.is_some_and(|leg| leg.far == Far::HangsUp) && bytes.starts_with(b"SIP/2.0 200")
            || self.is_asked && self.uncommitted_refused && bytes.starts_with(b"SIP/2.0 503")
    }

    fn arm_timer(&mut self, now: Instant) {
        let dialogs = self.legs.values().filter_map(|leg| leg.dialog.poll_timeout());
        let unheard = self.legs.values().filter_map(|leg| leg.unheard_until);
        let Some(due) = dialogs.chain(unheard).chain(self.remembered_until).min() else { return };
        if self.timer.as_ref().is_none_or(|armed| due < armed.due || armed.due <= now) {
            let task = self.me.send_after(due.saturating_duration_since(now), || Message::Timer);
            self.timer = Some(Timer { due, task: task.abort_handle() });
        }
    }

    fn timer_due(&mut self, now: Instant) {
        // An earlier timer than the armed one may ring too: it finds nothing due.
        self.timer.take_if(|armed| armed.due <= now);
        self.remembered_until.take_if(|until| *until <= now);
        for leg in self.legs.values_mut() {
            if leg.dialog.poll_timeout().is_some_and(|due| due <= now) {
                leg.dialog.handle_timeout(now);
            }
        }
        self.give_up_unheard(now);
    }

    fn request(&mut self, now: Instant, request: Request, peer: Peer) {
        let Some(number) = self.leg_with(request.call_id()) else {
            return self.node.answer_unknown_dialog(&request, &peer);
        };
        if *request.method() == Method::Invite {
            self.emergency_is_repeated(now);
            self.refuse_if_late(now);
        }
        self.note_broken_connection(number, &request);
        let Some(leg) = self.legs.get_mut(&number) else { return };
        // The response would carry the leg's keys in clear. An ACK gets no response.
        if leg.dialog.peer().transport.is_encrypted() && !peer.transport.is_encrypted() {
            if *request.method() != Method::Ack {
                self.node.refuse_plain(&request, &peer, leg.trunk.as_deref());
            }
        } else if !leg.is_called_anew(&request) {
            self.node.journal.received(self.id, number, &request);
            let before = leg.dialog.peer();
            leg.dialog.handle_request(now, &request, peer);
            // Whoever takes the call over is to find the far end where it is now.
            if leg.dialog.peer() != before && leg.far == Far::Talking {
                self.commit_wires(now, &[number]);
            }
            self.note_progress(number, |progress| progress.handle_request(&request));
        } else {
            self.anew = Some((Box::new(request), peer));
        }
    }

    fn response(&mut self, now: Instant, response: &Response) {
        let number = self.leg_with(response.call_id());
        if let Some(leg) = number.and_then(|number| self.legs.get_mut(&number)) {
            leg.dialog.handle_response(now, response);
        }
        if let Some(number) = number {
            self.note_progress(number, |progress| progress.handle_response(response));
        }
    }

    pub(super) fn leg_with(&self, sip_call_id: &str) -> Option<LegNumber> {
        let mut legs = self.legs.iter();
        legs.find(|(_, leg)| leg.sip_call_id == sip_call_id).map(|(number, _)| *number)
    }
}
