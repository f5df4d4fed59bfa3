//! The call's side of a phone: one SIP dialog, as a machine.
//!
//! To its call this is a phone like any other (RFC 3261). Its dialog can be kept by the page as a value,
//! and goes on at another node, which tells the call its address by a re-INVITE. Owns no socket, and
//! decides nothing: whether somebody lifts the phone is said from outside.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Instant;

use rand::distr::{Alphanumeric, SampleString as _};
use serde::{Deserialize, Serialize};
use tandem_sip::auth::Credentials;
use tandem_sip::leg::{
    Identity, Leg, LegEvent, LegExport, LegStatus, Outgoing, Output, Settings, answer_stray,
    cseq_skip,
};
use tandem_sip::sdp::{
    self, Capabilities, CodecKind, Direction, Local, Negotiated, Sdes, SdpError,
};
use tandem_sip::wire::{HeaderName, Message, Method, Peer, Request, Response, Transport};

/// Versions of our descriptions that a node may have said after the page was told last.
const VERSION_SKIP: u64 = 1_000;

/// Where a phone is.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Place {
    /// Of its signalling.
    pub(crate) sip: SocketAddr,
    /// Of its audio.
    pub(crate) rtp: SocketAddr,
}

/// A dialog as a value.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct SavedLine {
    leg: LegExport,
    said: Vec<u8>,
    session: u64,
    version: u64,
    /// Only nodes of format version 5 read it, which use one codec for all browsers.
    codec: CodecKind,
    /// Whom the phone shows.
    pub(crate) from: String,
    /// How many nodes have had it before.
    moves: u32,
}

/// See the file.
#[derive(Debug)]
pub(crate) struct Line {
    leg: Leg,
    place: Place,
    /// Those of the browser.
    codecs: Vec<CodecKind>,
    /// The one that is chosen if the call offers it. Otherwise the call's first choice counts.
    preferred: Option<CodecKind>,
    /// The offer that is not answered yet.
    offer: Vec<u8>,
    /// Our last description.
    said: Vec<u8>,
    session: u64,
    version: u64,
    agreed: Option<Negotiated>,
    moves: u32,
    /// The page has not been told of the answer yet.
    has_answered: bool,
    /// Whom the phone shows.
    pub(crate) from: String,
    /// The call asks to be answered at once: its agent has accepted it at the desk.
    pub(crate) answers_itself: bool,
}

/// What a line wants.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Effect {
    /// Send this.
    Send(Peer, Vec<u8>),
    /// The 200 OK has left. The call may take it even if this node dies before the ACK, so the page needs the dialog now.
    Answered,
    /// What the page keeps is old.
    Keep,
    /// The call on it is over.
    Over,
    /// Nothing can follow any more.
    Gone,
}

impl Line {
    /// A call comes. `Err` is the answer to one that cannot be served.
    pub(crate) fn rings(
        now: Instant,
        (user, place): (&str, Place),
        codecs: Vec<CodecKind>,
        invite: &Request,
        peer: Peer,
    ) -> Result<Self, Vec<u8>> {
        let identity = identity(user, place);
        let mut leg =
            Leg::incoming(now, invite, peer, identity).map_err(|refusal| refusal.bytes)?;
        let says = |name, what| invite.header_str(name).is_some_and(|value| value.contains(what));
        let answers_itself = says(HeaderName::CallInfo, "answer-after=0")
            || says(HeaderName::AlertInfo, "auto-answer");
        // A leg that has just begun takes it.
        let _taken = leg.ring(now, None);
        let from = invite.from().uri().user().unwrap_or_default().to_owned();
        Ok(Self {
            leg,
            place,
            codecs,
            preferred: None,
            offer: invite.body().to_vec(),
            said: Vec::new(),
            session: rand::random::<u64>() >> 2,
            version: 1,
            agreed: None,
            moves: 0,
            has_answered: false,
            from,
            answers_itself,
        })
    }

    /// Calls a number through the centre, at this address of it.
    pub(crate) fn calls(
        now: Instant,
        (user, place): (&str, Place),
        codecs: Vec<CodecKind>,
        (number, peer): (&str, Peer),
        credentials: Credentials,
    ) -> Self {
        let (session, to) = (rand::random::<u64>() >> 2, format!("sip:{number}@{}", peer.remote));
        let capabilities = capabilities(&codecs, peer.transport, &[]);
        let said = sdp::offer(&capabilities, &local(place, session, 1));
        let outgoing = Outgoing {
            identity: identity(user, place),
            call_id: format!("{:032x}", rand::random::<u128>()),
            from: format!("<sip:{user}@{}>", place.sip),
            to: format!("<{to}>"),
            target: to,
            routes: Vec::new(),
            peer,
            sdp: said.clone(),
            credentials: Some(credentials),
            headers: vec![(tandem_node::node::Node::VISITOR_HEADER.to_owned(), "yes".to_owned())],
            max_forwards: 70,
        };
        let (leg, offer, from) = (Leg::outgoing(now, &outgoing), Vec::new(), number.to_owned());
        Self {
            leg,
            place,
            codecs,
            preferred: None,
            offer,
            said,
            session,
            version: 1,
            agreed: None,
            moves: 0,
            has_answered: false,
            from,
            answers_itself: false,
        }
    }

    /// The dialog that another node had: tells the call that the phone is here now.
    pub(crate) fn goes_on(
        now: Instant,
        (user, place): (&str, Place),
        codecs: Vec<CodecKind>,
        kept: SavedLine,
    ) -> Option<Self> {
        let SavedLine { leg, said, session, version, codec: _, from, moves } = kept;
        let mut leg = Leg::restore(now, leg, cseq_skip(moves)).ok()?;
        let at = identity(user, place);
        leg.move_to(now, at.contact, at.sent_by, place.sip);
        let mut line = Self {
            leg,
            place,
            codecs,
            preferred: None,
            offer: Vec::new(),
            said,
            session,
            version: version + VERSION_SKIP,
            agreed: None,
            moves: moves.saturating_add(1),
            has_answered: false,
            from,
            answers_itself: false,
        };
        line.reoffer(now, &line.capabilities(&line.codecs))?;
        Some(line)
    }

    /// Asks the call to use this codec: with a re-INVITE, once, or in the answer if it still rings.
    pub(crate) fn prefer(&mut self, now: Instant, codec: CodecKind) {
        if self.is_ringing() {
            self.preferred = Some(codec);
        } else if self.is_talking()
            && self.codec().is_some_and(|agreed| agreed != codec)
            && self.preferred.replace(codec).is_none()
        {
            self.version += 1;
            self.reoffer(now, &self.capabilities(&[codec]));
        }
    }

    fn reoffer(&mut self, now: Instant, capabilities: &Capabilities) -> Option<()> {
        self.said = sdp::reoffer(&self.said, capabilities, &self.local()).ok()?;
        self.leg.reoffer(now, self.said.clone()).ok()
    }

    /// Answers an offer, and takes what is agreed by that.
    fn agree(&mut self, offer: &[u8]) -> Result<Vec<u8>, SdpError> {
        let answer =
            |codecs: &[CodecKind]| sdp::answer(offer, &self.capabilities(codecs), &self.local());
        let (said, agreed) = answer(self.preferred.as_slice()).or_else(|_| answer(&self.codecs))?;
        self.agreed = Some(agreed);
        self.said.clone_from(&said);
        Ok(said)
    }

    /// The dialog as a value; none while there is nothing that could go on.
    pub(crate) fn keep(&self, now: Instant, codec: CodecKind) -> Option<SavedLine> {
        self.is_talking().then(|| SavedLine {
            leg: self.leg.export(now),
            said: self.said.clone(),
            session: self.session,
            version: self.version,
            codec,
            from: self.from.clone(),
            moves: self.moves,
        })
    }

    /// Somebody lifts the phone.
    pub(crate) fn answer(&mut self, now: Instant) {
        if self.leg.status() != LegStatus::Arriving {
            return;
        }
        match self.agree(&self.offer.clone()) {
            Ok(answer) => {
                self.has_answered = self.leg.answer(now, answer).is_ok();
            }
            Err(error) => {
                let _taken = self.leg.refuse(now, error.status(), "", &[]);
            }
        }
    }

    /// Nobody does: the next agent is asked. A 6xx also ends the call at the person's other phones (RFC 3261 §16.7).
    /// After a 486 it would wait for them until the ring time is over, even for one whose node has died.
    pub(crate) fn decline(&mut self, now: Instant) {
        if self.leg.status() == LegStatus::Arriving {
            let _taken = self.leg.refuse(now, 603, "", &[]);
        }
    }

    /// Ends the call, whatever it is doing.
    pub(crate) fn hang_up(&mut self, now: Instant) {
        self.leg.hang_up(now);
    }

    /// The same, although nobody chose to: the BYE has `Reason: Q.850;cause=102`.
    pub(crate) fn hang_up_as_lost(&mut self, now: Instant) {
        self.leg.hang_up_as_lost(now);
    }

    pub(crate) fn is_talking(&self) -> bool {
        self.leg.status() == LegStatus::Talking
    }

    /// Nobody calls, rings or talks on it any more.
    pub(crate) fn is_over(&self) -> bool {
        !matches!(self.leg.status(), LegStatus::Calling | LegStatus::Arriving | LegStatus::Talking)
    }

    /// Nobody has lifted the phone yet.
    pub(crate) fn is_ringing(&self) -> bool {
        self.leg.status() == LegStatus::Arriving
    }

    /// The id of our SDP session, and what is agreed in it. Encrypted signalling without keys agrees on nothing.
    pub(crate) fn agreement(&self) -> Option<(u64, &Negotiated)> {
        let is_safe =
            |agreed: &&Negotiated| agreed.srtp.is_some() == self.transport().is_encrypted();
        Some((self.session, self.agreed.as_ref().filter(is_safe)?))
    }

    pub(crate) fn codec(&self) -> Option<CodecKind> {
        self.agreed.as_ref().map(|agreed| agreed.codec.kind)
    }

    /// Gives a call that still rings to another phone, whose audio is at this address.
    pub(crate) fn hand_to(&mut self, rtp: SocketAddr, codecs: Vec<CodecKind>) {
        (self.place.rtp, self.codecs, self.preferred) = (rtp, codecs, None);
    }

    pub(crate) fn transport(&self) -> Transport {
        self.leg.peer().transport
    }

    /// The dialog has come from another phone, and the call has not confirmed it yet.
    fn is_resuming(&self) -> bool {
        self.moves > 0 && self.agreed.is_none()
    }

    /// Whether this INVITE shows that the answer was lost with the call's node: the call's new node is still ringing.
    pub(crate) fn is_rung_again(&self, invite: &Request) -> bool {
        self.is_resuming() && self.is_talking() && invite.call_id() == self.leg.call_id()
    }

    /// A message of this dialog; false for any other.
    pub(crate) fn receive(&mut self, now: Instant, message: &Message, peer: Peer) -> bool {
        match message.clone() {
            Message::Request(request) if self.leg.owns(&request) => {
                if self.is_resuming()
                    && *request.method() == Method::Invite
                    && peer.remote != self.leg.peer().remote
                {
                    // The call has moved too, so our re-INVITE went to a dead address. This gives it up.
                    let at = identity(request.uri().user().unwrap_or_default(), self.place);
                    self.leg.move_to(now, at.contact, at.sent_by, self.place.sip);
                }
                self.leg.handle_request(now, &request, peer);
            }
            Message::Response(response) if response.call_id() == self.leg.call_id() => {
                self.leg.handle_response(now, &response);
            }
            Message::Request(_) | Message::Response(_) => return false,
        }
        true
    }

    pub(crate) fn handle_timeout(&mut self, now: Instant) {
        self.leg.handle_timeout(now);
    }

    pub(crate) fn poll_timeout(&self) -> Option<Instant> {
        self.leg.poll_timeout()
    }

    /// What is to be done, until there is nothing.
    pub(crate) fn poll(&mut self, now: Instant) -> Option<Effect> {
        while let Some(output) = self.leg.poll_output() {
            match output {
                Output::Send { peer, bytes } => return Some(Effect::Send(peer, bytes)),
                Output::Event(event) => {
                    if let Some(effect) = self.happened(now, event) {
                        return Some(effect);
                    }
                }
            }
        }
        std::mem::take(&mut self.has_answered).then_some(Effect::Answered)
    }

    fn happened(&mut self, now: Instant, event: LegEvent) -> Option<Effect> {
        match event {
            LegEvent::Acked { .. } => Some(Effect::Keep),
            LegEvent::Reoffered { sdp: Some(offer) } => {
                self.version += 1;
                match self.agree(&offer) {
                    Ok(answer) => {
                        let _taken = self.leg.answer_reoffer(now, answer);
                    }
                    Err(error) => {
                        let _taken = self.leg.refuse_reoffer(now, error.status());
                    }
                }
                Some(Effect::Keep)
            }
            // Calls here always say what they want.
            LegEvent::Reoffered { sdp: None } => {
                let _taken = self.leg.refuse_reoffer(now, 488);
                None
            }
            LegEvent::ReofferAnswered { sdp } | LegEvent::Answered { sdp } => {
                self.accept(sdp);
                Some(Effect::Keep)
            }
            LegEvent::Ringing { sdp, .. } => {
                self.accept(sdp);
                None
            }
            LegEvent::ByeReceived => {
                let _taken = self.leg.accept_bye(now);
                None
            }
            LegEvent::Refer(_) => {
                let _taken = self.leg.refuse_refer(now, 603);
                None
            }
            LegEvent::Cancelled | LegEvent::Ended { .. } | LegEvent::Refused(_) => {
                Some(Effect::Over)
            }
            LegEvent::Terminated => Some(Effect::Gone),
            LegEvent::ReofferRefused { .. } | LegEvent::Digit(_) | LegEvent::Unauthorized(_) => {
                None
            }
        }
    }

    fn accept(&mut self, answer: Option<Vec<u8>>) {
        let agreed = answer.and_then(|answer| sdp::accept(&self.said, &answer, &self.local()).ok());
        self.agreed = agreed.or_else(|| self.agreed.take());
    }

    fn capabilities(&self, codecs: &[CodecKind]) -> Capabilities {
        capabilities(codecs, self.transport(), &self.said)
    }

    fn local(&self) -> Local {
        local(self.place, self.session, self.version)
    }
}

/// Audio is encrypted if the signalling is. `said` is our last description.
fn capabilities(codecs: &[CodecKind], transport: Transport, said: &[u8]) -> Capabilities {
    let srtp = transport.is_encrypted().then(|| Sdes::new(true, rand::random(), said));
    Capabilities {
        codecs: codecs.to_vec(),
        telephone_event: false,
        srtp,
        ..Capabilities::default()
    }
}

fn local(place: Place, session_id: u64, version: u64) -> Local {
    Local {
        ip: place.rtp.ip(),
        rtp_port: place.rtp.port(),
        session_id,
        version,
        direction: Direction::SendRecv,
    }
}

fn identity(user: &str, place: Place) -> Identity {
    let random = || Alphanumeric.sample_string(&mut rand::rng(), 16);
    Identity {
        tag: random(),
        branch_seed: random(),
        contact: format!("sip:{user}@{}", place.sip),
        sent_by: place.sip.to_string(),
        settings: Arc::new(Settings { session_timer: None, ..Settings::default() }),
    }
}

/// The hop that a datagram came through.
pub(crate) fn hop(transport: Transport, remote: SocketAddr, local: SocketAddr) -> Peer {
    Peer { transport, remote, local, connection: None }
}

/// The answer to a message that belongs to no call of the phone, if there is one; whether it is one
/// that begins a call is to be asked first.
pub(crate) fn answer_to_stranger(message: Message, peer: Peer) -> Option<Vec<u8>> {
    let request = message.into_request()?;
    if *request.method() == Method::Invite && request.to_tag().is_none() {
        let busy = Response::to_request(&request.with_source(peer.remote), 486, Some("busy"));
        return Some(busy.build().to_bytes());
    }
    Some(answer_stray(&request, peer)?.bytes)
}

/// The INVITE that begins a call, if it is one.
pub(crate) fn new_call(message: &Message) -> Option<Request> {
    let request = message.clone().into_request()?;
    (*request.method() == Method::Invite && request.to_tag().is_none()).then_some(request)
}
