//! Receives SIP messages and dispatches them.
//!
//! Reads the sockets and handles everything that needs no call: OPTIONS, REGISTER (passed to the registrar), malformed
//! and stray messages, and the refusal of calls at capacity. It holds no call state. The sockets and the routing table
//! outlive this actor, so a crash loses at most the current datagram.

mod lag;
mod mappings;
mod relay;
mod waiting;

use std::collections::BTreeSet;
use std::io;
use std::net::SocketAddr;
use std::sync::atomic::Ordering;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use lag::LAG_EVERY;
pub use lag::{Lag, Leaseless};
use ractor::{Actor, ActorProcessingErr, ActorRef, MessagingErr};
use relay::Carried;
pub(crate) use relay::Relays;
use tandem_sip::leg;
use tandem_sip::wire::{
    Abilities, HeaderName, Malformed, Message as SipMessage, Method, Peer, Request, Response,
    ResponseBuilder, Transport, validate_request,
};
use waiting::Waiting;

use super::answered::{Answered, Asked};
use super::sip_sockets::{Inbound, Reading};
use super::{call, registrar};
use crate::call_encryption::Failure;
use crate::node::{NoPlace, Node};
use crate::sip_tls::{self, TlsClient};

/// What is supported outside of calls: everything that a leg supports, since calls begin there, plus REGISTER and SUBSCRIBE.
pub const ABILITIES: Abilities = Abilities {
    methods: &[
        Method::Invite,
        Method::Ack,
        Method::Cancel,
        Method::Bye,
        Method::Options,
        Method::Register,
        Method::Prack,
        Method::Update,
        Method::Info,
        Method::Refer,
        Method::Subscribe,
    ],
    extensions: leg::ABILITIES.extensions,
    content_types: leg::ABILITIES.content_types,
};

/// Seconds after which a refused caller may try again (RFC 3261 §20.33).
const RETRY_AFTER_SECONDS: &str = "2";

/// Decided INVITEs that are remembered: 32 s of 4,000 a second. Past it the oldest is forgotten, whose caller has most likely
/// had the response by then.
const DECIDED_MAX: usize = 131_072;

/// How often expired responses to BYEs are freed.
const ANSWERS_FORGOTTEN_EVERY: Duration = Duration::from_secs(1);

/// Orphaned dialogs are rare, and finding them reads all dialogs.
const ORPHANS_FORGOTTEN_EVERY: Duration = Duration::from_secs(60);

/// A message to the transport.
#[derive(Debug)]
pub enum Message {
    /// Other addresses are open now: read those.
    ReadAll,
    /// Makes the actor panic, to test supervision.
    Panic,
}

/// The behaviour of the transport.
#[derive(Debug)]
pub struct SipTransportActor;

/// The actor's state. Dropping it stops reading.
#[derive(Debug)]
pub struct State {
    node: Arc<Node>,
    reading: Reading,
    tasks: [tokio::task::JoinHandle<()>; 3],
}

impl Drop for State {
    fn drop(&mut self) {
        self.tasks.iter().for_each(tokio::task::JoinHandle::abort);
    }
}

impl Actor for SipTransportActor {
    type Msg = Message;
    type State = State;
    type Arguments = Arc<Node>;

    async fn pre_start(
        &self,
        _: ActorRef<Message>,
        node: Arc<Node>,
    ) -> Result<State, ActorProcessingErr> {
        let lag = tokio::spawn(measure_lag(Arc::clone(&node)));
        let forgetting = tokio::spawn(forget_answers(Arc::clone(&node)));
        let mappings = tokio::spawn(mappings::keep(Arc::clone(&node)));
        let reading = node.sockets.read(&node.dispatcher());
        Ok(State { node, reading, tasks: [lag, forgetting, mappings] })
    }

    async fn handle(
        &self,
        _: ActorRef<Message>,
        message: Message,
        state: &mut State,
    ) -> Result<(), ActorProcessingErr> {
        match message {
            Message::ReadAll => {
                state.reading = state.node.sockets.read(&state.node.dispatcher());
                Ok(())
            }
            #[expect(clippy::panic, reason = "the hook that tests of the supervision pull")]
            Message::Panic => panic!("the test hook was pulled"),
        }
    }
}

/// Measures how late a task runs that asks to run now and then: the first sign of overload, long
/// before memory or sockets fill.
async fn measure_lag(node: Arc<Node>) {
    loop {
        let due = tandem_host::workers::tick(LAG_EVERY).deadline();
        tokio::time::sleep_until(due).await;
        node.lag.observe(due.elapsed());
        node.leaseless.observe(node.lease.holds());
        node.dispatcher().serve_waiting();
    }
}

/// Frees what the routing table keeps for retransmissions, even when no more messages arrive.
async fn forget_answers(node: Arc<Node>) {
    let (mut suspects, mut looked) = (BTreeSet::new(), tokio::time::Instant::now());
    loop {
        tokio::time::sleep(ANSWERS_FORGOTTEN_EVERY).await;
        node.router.forget_answers();
        node.dispatcher().forget_decided();
        if looked.elapsed() >= ORPHANS_FORGOTTEN_EVERY {
            looked = tokio::time::Instant::now();
            suspects = node.router.forget_orphans(&suspects, |call| {
                node.replica.read_local(|machine| machine.center().call(call).is_some())
            });
        }
        relay::forget_ended(&node);
    }
}

/// Finds out who a message is for.
#[derive(Debug)]
pub struct Dispatcher {
    node: Arc<Node>,
    /// Held while a call is started. A finished actor may hand on an INVITE just as a socket reads its retransmission.
    ///
    /// It holds the INVITEs that are decided, with the reason if there was no room. Their retransmissions may still wait in
    /// the socket, and must neither start a call nor be refused after it.
    starting: Mutex<Answered<Option<NoPlace>>>,
    waiting: Waiting,
}

impl Dispatcher {
    /// For this node.
    pub fn new(node: Arc<Node>) -> Self {
        Self {
            node,
            starting: Mutex::new(Answered::with_room(DECIDED_MAX)),
            waiting: Waiting::default(),
        }
    }

    /// Hands a request to its call, or answers it.
    pub fn request(&self, request: Request, peer: Peer) {
        if may_be_of_a_call(&request)
            && let Some(call) = self.node.router.by_sip_call_id(request.call_id().as_bytes())
        {
            // If the actor has just finished, its Call-ID no longer leads to it.
            if let Err(MessagingErr::SendErr(call::Message::Request(request, _))) =
                call.send_message(call::Message::Request(Box::new(request), peer))
                && self.node.router.bound(request.call_id().as_bytes()).is_none()
            {
                self.request(*request, peer);
            }
            return;
        }
        if relay::may_go_back(&self.node, &request)
            && relay::send_back(&self.node, request.call_id(), &peer, request.as_bytes())
        {
            return;
        }
        if let Err(mut refusal) = validate_request(&request, &ABILITIES) {
            let mut headers = refusal.headers.iter_mut();
            if let Some((_, value)) = headers.find(|(name, _)| *name == HeaderName::Allow) {
                *value = allow();
            }
            return self.respond(&refusal.response(&request, &tag_of(&request)), &request, &peer);
        }
        let in_dialog = request.to_tag().is_some();
        match request.method() {
            Method::Invite if !in_dialog => self.arrival(request, peer),
            Method::Options if !in_dialog => self.options(&request, &peer),
            Method::Subscribe => self.node.subscribe(&request, peer),
            Method::Register => {
                let message = registrar::Message::Register(Box::new(request), peer);
                self.node.actors.tell_registrar(message);
            }
            Method::Bye if self.repeat_last_answer(&request) => (),
            Method::Bye if in_dialog && self.node.router.is_known_to_hang_up(&request) => {
                self.respond(&Response::to_request(&request, 200, None).build(), &request, &peer);
            }
            Method::Invite
            | Method::Options
            | Method::Bye
            | Method::Ack
            | Method::Cancel
            | Method::Prack
            | Method::Notify
            | Method::Publish
            | Method::Info
            | Method::Refer
            | Method::Message
            | Method::Update
            | Method::Other(_) => self.stray(request, peer),
        }
    }

    /// No actor has the dialog, but one may still come, here or at another node.
    fn stray(&self, request: Request, peer: Peer) {
        if self.is_unknown(&request, &peer) {
            self.node.answer_unknown_dialog(&request, &peer);
        } else {
            self.put_off(request, peer);
        }
    }

    /// Whether it is certain that no call of this node has the request's dialog.
    fn is_unknown(&self, request: &Request, peer: &Peer) -> bool {
        self.node.calls_restored.load(Ordering::Acquire)
            && self.node.knows_dialogs_at(peer.local)
            && !(may_be_of_a_call(request) && self.is_coming(request))
    }

    /// Over a connection a request is not repeated, so it is kept. A datagram is kept only while the node starts:
    /// later it may be meant for another node, which will get its retransmission.
    fn put_off(&self, request: Request, peer: Peer) {
        if peer.transport.is_reliable() || !self.node.calls_restored.load(Ordering::Acquire) {
            self.waiting.keep(request, peer);
        }
    }

    /// A call's actor answers this INVITE. Once that is gone, retransmissions are ignored (RFC 6026 §7.1).
    pub(super) fn remember_decided(&self, invite: Asked) {
        self.starting.lock().unwrap_or_else(PoisonError::into_inner).keep(
            Instant::now(),
            invite,
            None,
        );
    }

    fn forget_decided(&self) {
        self.starting.lock().unwrap_or_else(PoisonError::into_inner).forget_old(Instant::now());
    }

    /// Serves the kept requests whose call has an actor by now, or is known not to exist.
    fn serve_waiting(&self) {
        let is_due = |request: &Request, peer: &Peer| {
            self.node.router.by_sip_call_id(request.call_id().as_bytes()).is_some()
                || self.is_unknown(request, peer)
        };
        for (request, peer) in self.waiting.take(is_due) {
            self.request(request, peer);
        }
    }

    fn arrival(&self, invite: Request, peer: Peer) {
        // This applies with or without a lease: a resumed node's sockets are full of requests that another node has answered.
        let for_emergency = || {
            let is_urgent = self.node.is_isolated() && self.node.is_emergency_call(&invite, &peer);
            Some((self.node.stations.still_at(peer.local).filter(|_| is_urgent)?, 0))
        };
        let Some((station, epoch)) = self.node.served_at(peer.local).or_else(for_emergency) else {
            if peer.transport.is_reliable() {
                self.put_off(invite, peer);
            }
            return;
        };
        let mut starting = self.starting.lock().unwrap_or_else(PoisonError::into_inner);
        if self.node.router.by_sip_call_id(invite.call_id().as_bytes()).is_some() {
            drop(starting);
            return self.request(invite, peer);
        }
        if self.is_coming(&invite) {
            return;
        }
        let now = Instant::now();
        if !starting.is_empty()
            && let Some(&decided) = starting.get(now, &Asked::of(&invite))
        {
            if let Some(no_place) = decided {
                self.respond(&no_place_for(&invite, no_place).build(), &invite, &peer);
            }
            return;
        }
        let place = match self.node.admit_from(&peer) {
            Ok(place) => place,
            Err(_) if self.node.is_emergency_call(&invite, &peer) => None,
            Err(no_place) => {
                if !peer.transport.is_reliable() {
                    starting.keep(now, Asked::of(&invite), Some(no_place));
                }
                self.node.metrics.calls_refused_total.with_label_values(&[no_place.reason()]).inc();
                return self.respond(&no_place_for(&invite, no_place).build(), &invite, &peer);
            }
        };
        self.node.metrics.calls_total.with_label_values(&["inbound"]).inc();
        let id = self.node.new_call_id();
        self.node.router.bind(invite.call_id().as_bytes(), id);
        self.node.trace_received(&invite, &peer);
        let (node, invite) = (Arc::clone(&self.node), Box::new(invite));
        let arguments = call::Arguments::Arriving {
            node,
            call: id,
            invite,
            peer,
            station,
            epoch,
            place,
            verified: None,
        };
        self.node.actors.start_call(&self.node, id, arguments);
    }

    /// Whether the request belongs to a known call whose actor is not here yet. A repeated INVITE must then not start
    /// a second call, and a BYE must not get 481.
    fn is_coming(&self, request: &Request) -> bool {
        let call = self.node.router.bound(request.call_id().as_bytes());
        let is_known =
            |call| self.node.replica.read_local(|machine| machine.center().call(call).is_some());
        call.is_some_and(is_known)
    }

    fn options(&self, request: &Request, peer: &Peer) {
        // RFC 3261 §11.2: the status is the one that an INVITE would get.
        let response = match self.node.admit_over(peer.transport) {
            Ok(()) => Response::to_request(request, 200, Some(&tag_of(request))),
            Err(no_place) => no_place_for(request, no_place),
        };
        let response = response
            .header(HeaderName::Allow, allow())
            .header(HeaderName::AllowEvents, crate::subscriptions::EVENTS)
            .header(HeaderName::Accept, "application/sdp")
            .header(HeaderName::Supported, ABILITIES.extensions.join(", "))
            .build();
        self.respond(&response, request, peer);
    }

    /// A repeated BYE of a call that is forgotten gets the answer that it got before.
    fn repeat_last_answer(&self, bye: &Request) -> bool {
        let answer = self.node.router.last_answer(bye);
        answer.is_some_and(|(peer, bytes)| {
            self.node.send_sip(&peer, bytes);
            true
        })
    }

    /// Sends a message for another node, unless the address has moved away from this one.
    fn send_for_another(&self, peer: &Peer, bytes: Vec<u8>) {
        if !bytes.is_empty() && self.node.sockets.is_open(peer.local) && self.node.lease.holds() {
            self.node.send_sip(peer, bytes);
        }
    }

    fn respond(&self, response: &Response, request: &Request, peer: &Peer) {
        self.node.send_sip(&reply_to(request, peer), response.to_bytes());
    }
}

impl Inbound for Dispatcher {
    fn message(&self, message: Result<SipMessage, Malformed>, peer: Peer) {
        match message {
            Ok(SipMessage::Request(request)) => {
                let method = known_method(request.method());
                self.node.metrics.sip_requests_total.with_label_values(&["in", method]).inc();
                self.node.capture_received(&request, &peer);
                if !self.node.ignores(Some(&request), &peer) {
                    self.request(request.with_source(peer.remote), peer);
                }
            }
            Ok(SipMessage::Response(response)) => {
                self.node.metrics.count_response("in", response.status());
                self.node.capture_received(&response, &peer);
                let call = self.node.router.by_sip_call_id(response.call_id().as_bytes());
                match call {
                    Some(call) => {
                        drop(call.send_message(call::Message::Response(Box::new(response))));
                    }
                    None if self.node.subscriptions.handle_response(&response) => (),
                    None if relay::send_back(
                        &self.node,
                        response.call_id(),
                        &peer,
                        response.as_bytes(),
                    ) => {}
                    None => self.node.prober.response(&self.node, &response),
                }
            }
            Err(malformed) => {
                self.node.metrics.sip_malformed_total.inc();
                tracing::debug!(remote = %peer.remote, fault = %malformed.fault(), "not SIP");
                if !self.node.ignores(None, &peer)
                    && let Some(reply) = malformed.reply(peer.remote)
                {
                    self.node.send_sip(&peer, reply);
                }
            }
        }
    }

    fn backlog(&self, lasted: Duration) {
        // A node that wakes up has full sockets too, and must not refuse what another one has answered.
        if self.node.lease.holds() {
            self.node.lag.observe_backlog(lasted);
        }
    }

    fn is_banned(&self, remote: SocketAddr) -> bool {
        self.node.is_banned(remote.ip())
    }

    fn unreachable(&self, call_id: &str, peer: Peer) {
        match self.node.router.by_sip_call_id(call_id.as_bytes()) {
            Some(call) => drop(call.send_message(call::Message::Unreachable(peer))),
            None if relay::report_unreachable(&self.node, call_id, peer) => (),
            None => self.node.prober.unreachable(&self.node, call_id),
        }
    }

    fn tls_acceptor(&self) -> io::Result<tokio_rustls::TlsAcceptor> {
        self.node.tls_acceptor()
    }

    fn tls_client(&self, remote: SocketAddr) -> io::Result<TlsClient> {
        self.node.tls_client(remote)
    }

    fn tls_failed(&self, remote: SocketAddr, error: &io::Error) {
        let trunk = self.node.in_force().routes.tls_trunk_at(remote).cloned();
        self.node.encryption_failed(
            Failure::Tls,
            (remote, trunk.as_deref()),
            &sip_tls::explain(error),
        );
    }

    fn elsewhere(&self, peer: &Peer, bytes: &[u8]) -> bool {
        relay::send_out(&self.node, peer, bytes)
    }

    fn carried(&self, datagram: &[u8], from: Peer) {
        match relay::open(&self.node, datagram) {
            Some(Carried::Out(peer, bytes)) => self.send_for_another(&peer, bytes),
            Some(Carried::OutOf(sender, sip_call_id, peer, bytes)) => {
                self.node.relays.remember(sip_call_id, sender);
                self.send_for_another(&peer, bytes);
            }
            Some(Carried::Unreachable(sip_call_id, peer)) => {
                if let Some(call) = self.node.router.by_sip_call_id(sip_call_id.as_bytes()) {
                    drop(call.send_message(call::Message::Unreachable(peer)));
                }
            }
            Some(Carried::In(peer, bytes)) => {
                // A message whose call is not served here yet will be retransmitted, so it is not relayed again.
                if let Ok(sip) = SipMessage::parse(&bytes)
                    && self.node.router.by_sip_call_id(sip.head().call_id().as_bytes()).is_some()
                {
                    self.message(Ok(sip), peer);
                }
            }
            Some(Carried::Direct(bytes)) => self.message(SipMessage::parse(&bytes), from),
            None => (),
        }
    }
}

/// Whether a request can belong to a call that is known by its Call-ID. Outside of a dialog that is only an INVITE, its ACK or
/// its CANCEL. Any other request without a To tag is for the node (RFC 3261 §12.2.2), even if its Call-ID was used before.
fn may_be_of_a_call(request: &Request) -> bool {
    request.to_tag().is_some()
        || matches!(request.method(), Method::Invite | Method::Ack | Method::Cancel)
}

/// What is allowed outside of calls.
fn allow() -> String {
    format!("{}, REGISTER, SUBSCRIBE", leg::ALLOW)
}

/// The 503 that asks a caller to retry later.
fn no_place_for(request: &Request, why: NoPlace) -> ResponseBuilder {
    Response::to_request(request, 503, Some(&tag_of(request)))
        .reason(why.phrase())
        .header(HeaderName::RetryAfter, RETRY_AFTER_SECONDS)
}

/// Where a response goes: back on a connection, else by the Via (RFC 3261 §18.2.2, RFC 3581).
pub fn reply_to(request: &Request, peer: &Peer) -> Peer {
    let remote: SocketAddr = match peer.transport {
        Transport::Udp => request.via_top().reply_address(peer.remote),
        Transport::Tcp | Transport::Tls | Transport::Sealed => peer.remote,
    };
    Peer { remote, ..*peer }
}

/// The To tag of a response without a call: equal for equal requests (RFC 3261 §8.2.7), from a
/// hash of the request's transaction (FNV-1a).
pub fn tag_of(request: &Request) -> String {
    let step = |hash: u64, byte: u8| (hash ^ u64::from(byte)).wrapping_mul(0x0100_0000_01b3);
    let bytes = request.call_id().bytes().chain(request.from_tag().unwrap_or_default().bytes());
    format!("{:016x}", bytes.fold(0xcbf2_9ce4_8422_2325, step))
}

/// The metrics label of a method. Unknown methods share one label, so that peers cannot fill the registry.
fn known_method(method: &Method) -> &str {
    match method {
        Method::Other(_) => "other",
        Method::Invite
        | Method::Ack
        | Method::Bye
        | Method::Cancel
        | Method::Options
        | Method::Register
        | Method::Prack
        | Method::Subscribe
        | Method::Notify
        | Method::Publish
        | Method::Info
        | Method::Refer
        | Method::Message
        | Method::Update => method.as_str(),
    }
}
