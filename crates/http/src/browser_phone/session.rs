//! One phone in a browser, for as long as its page is there and a moment longer.
//!
//! Owns the phone's sockets towards the calls, moves datagrams between its two machines, and keeps the
//! page informed. Losing it loses nothing: the page opens another one, here or at another node.

use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};

use str0m::net::Protocol;
use tandem_center::AgentId;
use tandem_media::rtp::Header;
use tandem_media::srtp::PROTECTED_BYTES_MAX;
use tandem_settings::clock::unix_ms;
use tandem_sip::wire::{self, Message, Method, Transport};
use tokio::net::UdpSocket;
use tokio::sync::{mpsc, oneshot};
use tokio::time::{sleep_until, timeout};

use super::audio_watch::AudioWatch;
use super::frames::{PageSays, PhoneSays};
use super::line::{self, Line, Place, answer_to_stranger, hop, new_call};
use super::peer::{self, Peer, datagram};
use super::registering::{Binding, register, transport};
use super::turn::ice_servers;
use super::{BrowserPhones, DATAGRAM_BYTES_MAX, Datagram};

/// How long a phone waits for its page: a person reloads it, or it goes to another node and the call
/// learns that. Then the phone gives its call up as lost.
const LINGERS: Duration = Duration::from_secs(12);

/// How often the phone says where it is, and renews what the page keeps.
const BEAT: Duration = Duration::from_secs(30);

/// How long the last messages may take when the page is gone.
const FAREWELL: Duration = Duration::from_secs(2);

/// See the file.
#[derive(Debug)]
pub(super) struct Session {
    phones: Arc<BrowserPhones>,
    agent: AgentId,
    /// Of a visitor: the one number that it calls. It registers nowhere, and takes no calls.
    dials: Option<String>,
    peer: Peer,
    audio: AudioWatch,
    /// What was last registered.
    binding: Binding,
    line: Option<Line>,
    /// What it says and is told; nothing while it is not there.
    page: Option<(mpsc::Receiver<PageSays>, mpsc::Sender<PhoneSays>)>,
    browser: mpsc::Receiver<Datagram>,
    sip: UdpSocket,
    rtp: UdpSocket,
    place: Place,
    /// That of its first registration. A phone from before an upgrade still takes plain calls.
    transport: Transport,
    ssrc: u32,
    beat: Instant,
    ends: Option<Instant>,
}

/// How long a new phone waits for the one that it replaces. After that, a ringing call is missed.
const HANDOVER: Duration = Duration::from_millis(500);

/// A call that rings, with its sockets. It has no dialog yet that a page could keep, and a CRM that loads the caller's
/// page reloads the phone at just this moment.
#[derive(Debug)]
pub(super) struct Ringing {
    line: Line,
    sockets: (UdpSocket, UdpSocket, Place, Transport),
}

/// What comes next.
enum Input {
    Page(Option<PageSays>),
    Browser(Option<Datagram>),
    Sip(usize, SocketAddr),
    Rtp(usize),
    Time,
}

impl Session {
    pub(super) async fn new(
        phones: Arc<BrowserPhones>,
        (agent, dials): (AgentId, Option<String>),
        (peer, waits_for_audio): (Peer, bool),
        page: (mpsc::Receiver<PageSays>, mpsc::Sender<PhoneSays>),
        browser: mpsc::Receiver<Datagram>,
    ) -> io::Result<Self> {
        let ip = phones.node.machine_ip();
        let (sip, rtp) = (UdpSocket::bind((ip, 0)).await?, UdpSocket::bind((ip, 0)).await?);
        let place = Place { sip: sip.local_addr()?, rtp: rtp.local_addr()? };
        let (ssrc, beat) = (rand::random(), Instant::now());
        let (page, line, ends) = (Some(page), None, None);
        Ok(Self {
            transport: transport(&phones.node),
            phones,
            agent,
            dials,
            peer,
            audio: AudioWatch::new(beat, waits_for_audio),
            binding: Binding::Remove,
            line,
            page,
            browser,
            sip,
            rtp,
            place,
            ssrc,
            beat,
            ends,
        })
    }

    /// Takes over the call that rings on the agent's previous phone, if one does.
    pub(super) async fn inherit(&mut self, ringing: oneshot::Receiver<Ringing>) {
        if let Ok(Ok(Ringing { line, sockets })) = timeout(HANDOVER, ringing).await {
            self.line = Some(line);
            (self.sip, self.rtp, self.place, self.transport) = sockets;
        }
    }

    fn hand_over(mut self, successor: oneshot::Sender<Ringing>) {
        self.tell(PhoneSays::TakenOver {});
        if let Some(line) = self.line.filter(Line::is_ringing) {
            let sockets = (self.sip, self.rtp, self.place, self.transport);
            let _too_late = successor.send(Ringing { line, sockets });
        }
    }

    pub(super) async fn run(
        mut self,
        answer: String,
        kept: Option<String>,
        successor: oneshot::Sender<Ringing>,
    ) {
        self.begin(answer, kept);
        let mut sip = vec![0; 65_536];
        let mut rtp = [0; DATAGRAM_BYTES_MAX];
        while let Some(due) = self.settle().await {
            let input = tokio::select! {
                frame = next(&mut self.page) => Input::Page(frame),
                datagram = self.browser.recv() => Input::Browser(datagram),
                Ok((length, from)) = self.sip.recv_from(&mut sip) => Input::Sip(length, from),
                Ok((length, _)) = self.rtp.recv_from(&mut rtp) => Input::Rtp(length),
                () = sleep_until(due.into()) => Input::Time,
            };
            let now = Instant::now();
            match input {
                Input::Page(Some(frame)) => self.obeys(now, &frame),
                Input::Page(None) => self.page_is_gone(now),
                Input::Browser(Some((from, bytes))) => {
                    if self.peer.has_connected {
                        self.audio.heard(now);
                    }
                    self.peer.receive(now, from, &bytes);
                }
                // The person has another phone now, which goes on with the call.
                Input::Browser(None) => return self.hand_over(successor),
                Input::Sip(length, from) => self.is_told(now, &sip[..length], from).await,
                Input::Rtp(length) => self.hears(now, &mut rtp[..length]),
                Input::Time => self.time_passes(now),
            }
        }
        self.phones.leave(&self.peer.fragment);
        if self.dials.is_none() {
            register(&self.phones.node, &self.agent, Binding::Remove, self.place.sip).await;
        }
    }

    fn begin(&mut self, answer: String, kept: Option<String>) {
        let (now, now_ms) = (Instant::now(), unix_ms());
        let ice_servers = ice_servers(&self.phones.node.config.turn, self.agent.as_str(), now_ms);
        if let Some(from) = self.line.as_ref().map(|line| line.from.clone()) {
            self.tell(PhoneSays::Ready { answer, resumes: false, ice_servers });
            self.tell(PhoneSays::Rings { from });
            return self.registers();
        }
        let kept = kept.and_then(|kept| self.phones.seal.open(&self.agent, now_ms, &kept));
        self.line =
            kept.and_then(|kept| Line::goes_on(now, (self.agent.as_str(), self.place), kept));
        let resumes = self.line.is_some();
        self.tell(PhoneSays::Ready { answer, resumes, ice_servers });
        self.registers();
    }

    /// Does all that the two machines want; until when nothing is to be done, or none when it is over.
    async fn settle(&mut self) -> Option<Instant> {
        let now = Instant::now();
        self.give_up_if_lost(now);
        while let Some(effect) = self.line.as_mut().and_then(|line| line.poll(now)) {
            match effect {
                line::Effect::Send(to, bytes) => self.send(to, bytes).await,
                line::Effect::Keep => self.keep(now),
                line::Effect::Over => {
                    self.phones.keep(&self.peer.fragment, None);
                    self.tell(PhoneSays::Idle {});
                }
                line::Effect::Gone => self.line = None,
            }
        }
        let peer = loop {
            match self.peer.poll() {
                peer::Effect::Wait(due) => break due,
                peer::Effect::Gone => {
                    // The page opens another one; nothing else can be done here.
                    self.page_is_gone(now);
                    break now + FAREWELL;
                }
                peer::Effect::Send((Protocol::Udp, to), bytes) => {
                    let _lost = self.phones.socket.try_send_to(&bytes, to);
                }
                peer::Effect::Send((_, to), bytes) => {
                    self.phones.send_by_tcp(&self.peer.fragment, to, bytes);
                }
                peer::Effect::Heard(header, payload) => self.says(header, &payload),
                peer::Effect::Connected => self.audio.heard(now),
            }
        };
        if self.audio.binding(now) != self.binding {
            self.registers();
        }
        if self.page.is_none() && self.line.is_none()
            || self.ends.is_some_and(|end| end + FAREWELL <= now)
        {
            return None;
        }
        let line = self.line.as_ref().and_then(Line::poll_timeout);
        let ends = self.ends.map(|end| if now < end { end } else { end + FAREWELL });
        [Some(peer), line, ends, Some(self.beat), self.audio.deadline(now)]
            .into_iter()
            .flatten()
            .min()
    }

    /// What the person says goes to the call.
    fn says(&mut self, header: Header, payload: &[u8]) {
        let Some(line) = &mut self.line else { return };
        let Some((to, payload_type)) = line.audio() else { return };
        let plain = datagram(&Header { payload_type, ssrc: self.ssrc, ..header }, payload);
        let mut buffer = [0; PROTECTED_BYTES_MAX];
        let packet = if line.transport().is_encrypted() {
            line.srtp().and_then(|srtp| srtp.protect(&plain, &mut buffer))
        } else {
            Some(&plain[..])
        };
        if let Some(packet) = packet {
            let _lost = self.rtp.try_send_to(packet, to);
        }
    }

    /// The call's audio goes to the person.
    fn hears(&mut self, now: Instant, packet: &mut [u8]) {
        let Some(line) = &mut self.line else { return };
        let length = if line.transport().is_encrypted() {
            line.srtp().and_then(|srtp| srtp.unprotect(packet).ok())
        } else {
            Some(packet.len())
        };
        if let Some(length) = length {
            self.peer.say(now, &packet[..length]);
        }
    }

    fn obeys(&mut self, now: Instant, frame: &PageSays) {
        if *frame == (PageSays::Ping {}) {
            return self.tell(PhoneSays::Pong {});
        }
        if let (PageSays::Answer {}, None, Some(number)) = (frame, &self.line, &self.dials) {
            let stations = &self.phones.node.stations;
            let station =
                stations.of(stations.open_homes().pop()).unwrap_or_else(|| stations.own());
            let (from, to) = (
                (self.agent.as_str(), self.place),
                (
                    number.as_str(),
                    hop(self.transport, station.facing(self.place.sip), self.place.sip),
                ),
            );
            let credentials = self.phones.node.visitor_credentials();
            self.line = Some(Line::calls(now, from, self.phones.ways.codec, to, credentials));
        }
        let Some(line) = &mut self.line else { return };
        match frame {
            PageSays::Answer {} => line.answer(now),
            PageSays::Decline {} => line.decline(now),
            PageSays::HangUp {} => line.hang_up(now),
            // There is one at the beginning.
            PageSays::Hello { .. } | PageSays::Ping {} => (),
        }
    }

    /// A message of the call, or of another one.
    async fn is_told(&mut self, now: Instant, bytes: &[u8], from: SocketAddr) {
        let opened = self.phones.node.open_sip(bytes);
        let (transport, bytes) = match &opened {
            Some(opened) => (Transport::Sealed, &opened[..]),
            None if self.line.as_ref().map_or(self.transport, Line::transport).is_encrypted() => {
                return;
            }
            None => (Transport::Udp, bytes),
        };
        let Ok(message) = Message::parse(bytes) else { return };
        // Without its page, a phone must not accept a new audio address. The call then goes on looking for the page's new phone.
        let is_reinvite = matches!(&message, Message::Request(it) if *it.method() == Method::Invite && it.to_tag().is_some());
        if is_reinvite && self.page.is_none() {
            return;
        }
        let peer = hop(transport, from, self.place.sip);
        if self.line.as_mut().is_some_and(|line| line.receive(now, &message, peer)) {
            return;
        }
        // Of a call that is over only repetitions can come.
        let is_free =
            self.line.as_ref().is_none_or(|line| line.keep(now).is_none() && !line.is_ringing());
        if let Some(invite) =
            new_call(&message).filter(|_| is_free && self.page.is_some() && self.dials.is_none())
        {
            let codec = self.phones.ways.codec;
            match Line::rings(now, (self.agent.as_str(), self.place), codec, &invite, peer) {
                Ok(mut line) if line.answers_itself => {
                    line.answer(now);
                    self.line = Some(line);
                }
                Ok(line) => {
                    self.tell(PhoneSays::Rings { from: line.from.clone() });
                    self.line = Some(line);
                }
                Err(refusal) => self.send(peer, refusal).await,
            }
        } else if let Some(answer) = answer_to_stranger(message, peer) {
            self.send(peer, answer).await;
        }
    }

    fn time_passes(&mut self, now: Instant) {
        self.peer.handle_timeout(now);
        if let Some(line) = &mut self.line {
            line.handle_timeout(now);
        }
        if self.beat <= now {
            self.registers();
            self.keep(now);
        }
    }

    /// Ends a call whose page or audio has not come back. An agent's BYE says so, and the caller is then kept.
    fn give_up_if_lost(&mut self, now: Instant) {
        let Some(line) = &mut self.line else { return };
        let has_no_page = self.ends.is_some_and(|end| end <= now);
        if has_no_page || line.is_talking() && self.audio.is_lost(now) {
            if self.dials.is_some() { line.hang_up(now) } else { line.hang_up_as_lost(now) }
        }
    }

    /// Says where the phone is, or that it has no audio, without waiting for it.
    fn registers(&mut self) {
        self.beat = Instant::now() + BEAT;
        self.binding = self.audio.binding(Instant::now());
        if (self.page.is_some() || self.binding == Binding::Remove) && self.dials.is_none() {
            let (node, agent) = (Arc::clone(&self.phones.node), self.agent.clone());
            let (binding, at) = (self.binding, self.place.sip);
            tokio::spawn(async move { register(&node, &agent, binding, at).await });
        }
    }

    fn keep(&mut self, now: Instant) {
        let line = self.line.as_ref().and_then(|line| line.keep(now));
        let kept = line.and_then(|line| self.phones.seal.close(&self.agent, unix_ms(), &line));
        if let Some(kept) = kept {
            self.phones.keep(&self.peer.fragment, Some(kept.clone()));
            self.tell(PhoneSays::Talks { kept });
        }
    }

    /// A page that does not read is none: it opens another phone.
    fn tell(&mut self, frame: PhoneSays) {
        let Some((_, told)) = &self.page else { return };
        if told.try_send(frame).is_err() {
            self.page_is_gone(Instant::now());
        }
    }

    /// Another one may go on with its call: this one waits before it hangs up.
    fn page_is_gone(&mut self, now: Instant) {
        self.page = None;
        self.ends = self.ends.or(Some(now + LINGERS));
    }

    async fn send(&self, to: wire::Peer, bytes: Vec<u8>) {
        let is_sealed = to.transport == Transport::Sealed;
        for datagram in if is_sealed { self.phones.node.seal_sip(bytes) } else { vec![bytes] } {
            // What is lost is repeated.
            let _lost = self.sip.send_to(&datagram, to.remote).await;
        }
    }
}

/// The next frame of a page; never one while there is none.
async fn next(
    page: &mut Option<(mpsc::Receiver<PageSays>, mpsc::Sender<PhoneSays>)>,
) -> Option<PageSays> {
    match page {
        Some((page, _)) => page.recv().await,
        None => std::future::pending().await,
    }
}
