//! One phone in a browser, for as long as its page is there and a moment longer.
//!
//! Owns the phone's signalling and timers, and keeps the page informed. Audio does not pass here, but through the
//! [`Bridge`]. Losing a session loses nothing: the page opens another one, here or at another node.

use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};

use tandem_audio::media_engine::LocalAddress;
use tandem_center::AgentId;
use tandem_center::numbering::dial_string;
use tandem_settings::clock::unix_ms;
use tandem_sip::auth::Credentials;
use tandem_sip::wire::{self, Message, Method, Transport};
use tokio::net::UdpSocket;
use tokio::sync::{mpsc, oneshot};
use tokio::task::spawn_blocking;
use tokio::time::{sleep_until, timeout};

use crate::audio_watch::AudioWatch;
use crate::bridge::Bridge;
use crate::codec_choice::CodecChoice;
use crate::frames::{PageSays, PhoneSays};
use crate::line::{self, Line, Place, answer_to_stranger, hop, new_call};
use crate::registering::{Binding, is_fresh, register, transport};
use crate::threads::Reading;
use crate::turn::ice_servers;
use crate::{BrowserPhones, Datagram, Hello};

/// How long a phone waits for its page: a person reloads it, or it goes to another node and the call
/// learns that. Then the phone gives its call up as lost.
const LINGERS: Duration = Duration::from_secs(12);

/// How often the phone checks its registration, and renews what the page keeps.
const BEAT: Duration = Duration::from_secs(30);

/// How long the last messages may take when the page is gone.
const FAREWELL: Duration = Duration::from_secs(2);

/// See the file.
#[derive(Debug)]
pub(crate) struct Session {
    phones: Arc<BrowserPhones>,
    agent: AgentId,
    /// Of a visitor: the one number that it calls. It registers nowhere, and takes no calls.
    dials: Option<String>,
    /// The page has asked for [`PhoneSays::Answered`].
    keeps_answers: bool,
    audio: Audio,
    watch: AudioWatch,
    codecs: CodecChoice,
    /// What was last registered.
    binding: Binding,
    line: Option<Line>,
    /// What it says and is told; nothing while it is not there.
    page: Option<(mpsc::Receiver<PageSays>, mpsc::Sender<PhoneSays>)>,
    browser: mpsc::Receiver<Datagram>,
    sip: Signalling,
    beat: Instant,
    ends: Option<Instant>,
}

/// How long a new phone waits for the one that it replaces. After that, a ringing call is missed.
const HANDOVER: Duration = Duration::from_millis(500);

/// A phone's audio, and what keeps it flowing. The registrations come first, so that they end before the socket does.
#[derive(Debug)]
pub(crate) struct Audio {
    pub(crate) _local: LocalAddress,
    pub(crate) _reading: Reading,
    pub(crate) bridge: Arc<Bridge>,
    /// Where calls send to.
    pub(crate) address: SocketAddr,
}

/// A phone's SIP socket.
#[derive(Debug)]
pub(crate) struct Signalling {
    socket: UdpSocket,
    address: SocketAddr,
    /// That of its first registration. A phone from before an upgrade still takes plain calls.
    transport: Transport,
}

/// A call that rings, with its socket. It has no dialog yet that a page could keep, and a CRM that loads the caller's
/// page reloads the phone at just this moment.
type Ringing = (Line, Signalling);

/// What comes next.
enum Input {
    Page(Option<PageSays>),
    Browser(Option<Datagram>),
    Sip(Vec<u8>, SocketAddr),
    Time,
}

impl Signalling {
    /// The buffer exists only while a message is read, because thousands of phones wait at once.
    async fn receive(&self) -> (Vec<u8>, SocketAddr) {
        loop {
            let _read_anyway = self.socket.readable().await;
            let mut bytes = Vec::with_capacity(usize::from(u16::MAX));
            if let Ok((_, from)) = self.socket.try_recv_buf_from(&mut bytes) {
                return (bytes, from);
            }
        }
    }
}

impl Session {
    pub(crate) fn new(
        phones: Arc<BrowserPhones>,
        (agent, dials): (AgentId, Option<String>),
        (audio, codecs, hello): (Audio, CodecChoice, Hello<'_>),
        page: (mpsc::Receiver<PageSays>, mpsc::Sender<PhoneSays>),
        browser: mpsc::Receiver<Datagram>,
    ) -> io::Result<Self> {
        let socket = std::net::UdpSocket::bind((audio.address.ip(), 0))?;
        socket.set_nonblocking(true)?;
        let (address, transport) = (socket.local_addr()?, transport(&phones.node));
        let socket = {
            // The caller is a thread of the HTTP server, which would otherwise have to notice each message.
            let _inside = phones.runtime.enter();
            UdpSocket::from_std(socket)?
        };
        let beat = Instant::now();
        Ok(Self {
            phones,
            agent,
            dials,
            keeps_answers: hello.keeps_answers,
            audio,
            watch: AudioWatch::new(beat, hello.waits_for_audio),
            codecs,
            binding: Binding::Remove,
            line: None,
            page: Some(page),
            browser,
            sip: Signalling { socket, address, transport },
            beat,
            ends: None,
        })
    }

    /// Takes over the call that rings on the agent's previous phone, if one does.
    async fn inherit(&mut self, ringing: oneshot::Receiver<Ringing>) {
        if let Ok(Ok((mut line, sip))) = timeout(HANDOVER, ringing).await {
            line.hand_to(self.audio.address, self.codecs.all());
            (self.line, self.sip) = (Some(line), sip);
        }
    }

    fn hand_over(mut self, successor: oneshot::Sender<Ringing>) {
        self.tell(PhoneSays::TakenOver {});
        if let Some(line) = self.line.filter(Line::is_ringing) {
            let _too_late = successor.send((line, self.sip));
        }
    }

    pub(crate) async fn run(
        mut self,
        answer: String,
        kept: Option<String>,
        (predecessor, successor): (Option<oneshot::Receiver<Ringing>>, oneshot::Sender<Ringing>),
    ) {
        if let Some(ringing) = predecessor {
            self.inherit(ringing).await;
        }
        self.begin(answer, kept);
        while let Some(due) = self.settle().await {
            let input = tokio::select! {
                frame = next(&mut self.page) => Input::Page(frame),
                datagram = self.browser.recv() => Input::Browser(datagram),
                (bytes, from) = self.sip.receive() => Input::Sip(bytes, from),
                () = sleep_until(due.into()) => Input::Time,
            };
            let now = Instant::now();
            match input {
                Input::Page(Some(frame)) => self.obeys(now, &frame),
                Input::Page(None) => self.page_is_gone(now),
                Input::Browser(Some(datagram)) => self.check_or_shake_hands(datagram).await,
                // The person has another phone now, which goes on with the call.
                Input::Browser(None) => return self.hand_over(successor),
                Input::Sip(bytes, from) => self.is_told(now, &bytes, from).await,
                Input::Time => self.time_passes(now),
            }
        }
        self.phones.registry.leave(&self.audio.bridge.name);
        if self.dials.is_none() {
            register(&self.phones.node, &self.agent, Binding::Remove, self.sip.address).await;
        }
    }

    /// A handshake waits for its turn on another thread, so that it holds up neither audio nor calls.
    async fn check_or_shake_hands(&self, (from, bytes): Datagram) {
        let bridge = Arc::clone(&self.audio.bridge);
        if bridge.is_connected() || !matches!(bytes[..], [20..=63, ..]) {
            return bridge.receive_from_browser(from, &bytes);
        }
        let _turn = self.phones.handshakes.acquire().await;
        let _stopping = spawn_blocking(move || bridge.receive_from_browser(from, &bytes)).await;
    }

    /// The phone's user and addresses, as its calls see them.
    fn identity(&self) -> (&str, Place) {
        (self.agent.as_str(), Place { sip: self.sip.address, rtp: self.audio.address })
    }

    fn begin(&mut self, answer: String, kept: Option<String>) {
        let (now, now_ms) = (Instant::now(), unix_ms());
        let ice_servers = ice_servers(&self.phones.node.config.turn, self.agent.as_str(), now_ms);
        let numbers =
            self.phones.node.emergency_numbers().into_iter().filter(|_| self.dials.is_none());
        let emergency_numbers = numbers.map(|number| number.to_string()).collect();
        if let Some(from) = self.line.as_ref().map(|line| line.from.clone()) {
            self.tell(PhoneSays::Ready { answer, resumes: false, ice_servers, emergency_numbers });
            self.tell(PhoneSays::Rings { from });
            return self.registers();
        }
        let kept = kept.and_then(|kept| self.phones.seal.open(&self.agent, now_ms, &kept));
        self.line =
            kept.and_then(|kept| Line::goes_on(now, self.identity(), self.codecs.all(), kept));
        let resumes = self.line.is_some();
        self.tell(PhoneSays::Ready { answer, resumes, ice_servers, emergency_numbers });
        self.registers();
    }

    /// Does all that the two machines want; until when nothing is to be done, or none when it is over.
    async fn settle(&mut self) -> Option<Instant> {
        let now = Instant::now();
        self.run_line(now).await;
        let status = self.audio.bridge.follow(self.line.as_ref().and_then(Line::agreement));
        self.give_up_if_lost(now, status.heard);
        if let Some(codec) = self.codecs.follow(now, &status, self.line.as_mut()) {
            self.tell(PhoneSays::Codec { codec: codec.name().to_owned() });
        }
        self.run_line(now).await;
        let peer = status.due.unwrap_or_else(|| {
            // The page opens another one; nothing else can be done here.
            self.page_is_gone(now);
            now + FAREWELL
        });
        if self.watch.binding(now) != self.binding {
            self.registers();
        }
        if self.page.is_none() && self.line.is_none()
            || self.ends.is_some_and(|end| end + FAREWELL <= now)
        {
            return None;
        }
        let line = self.line.as_ref().and_then(Line::poll_timeout);
        let ends = self.ends.map(|end| if now < end { end } else { end + FAREWELL });
        [Some(peer), line, ends, Some(self.beat), self.watch.deadline(now)]
            .into_iter()
            .flatten()
            .min()
    }

    async fn run_line(&mut self, now: Instant) {
        while let Some(effect) = self.line.as_mut().and_then(|line| line.poll(now)) {
            match effect {
                line::Effect::Send(to, bytes) => self.send(to, bytes).await,
                line::Effect::Answered => {
                    if let Some(kept) = self.sealed(now).filter(|_| self.keeps_answers) {
                        self.tell(PhoneSays::Answered { kept });
                    }
                }
                line::Effect::Keep => self.keep(now),
                line::Effect::Over => {
                    self.phones.registry.keep(&self.audio.bridge.name, None);
                    self.tell(PhoneSays::Idle {});
                }
                line::Effect::Gone => self.line = None,
            }
        }
    }

    fn obeys(&mut self, now: Instant, frame: &PageSays) {
        let node = &self.phones.node;
        if let (PageSays::Answer {}, None, Some(number)) = (frame, &self.line, &self.dials) {
            self.line = Some(self.call(now, number, node.visitor_credentials()));
        } else if let PageSays::Dial { to } = frame
            && self.dials.is_none()
            && self.is_free()
            && node.is_emergency_number(to)
            && let Some(number) = dial_string(to)
        {
            let credentials = node.browser_credentials(&self.agent);
            self.line = Some(self.call(now, number.trim_end_matches('#'), credentials));
            self.tell(PhoneSays::Dials {});
        }
        let Some(line) = &mut self.line else { return };
        match frame {
            PageSays::Answer {} => line.answer(now),
            PageSays::Decline {} => line.decline(now),
            PageSays::HangUp {} => line.hang_up(now),
            // The WebSocket answers the first two itself.
            PageSays::Hello { .. } | PageSays::Ping {} | PageSays::Dial { .. } => (),
        }
    }

    /// Sends this node an INVITE, as any phone would.
    fn call(&self, now: Instant, number: &str, credentials: Credentials) -> Line {
        let stations = &self.phones.node.stations;
        let station = stations.of(stations.open_homes().pop()).unwrap_or_else(|| stations.own());
        let node = hop(self.sip.transport, station.facing(self.sip.address), self.sip.address);
        Line::calls(now, self.identity(), self.codecs.all(), (number, node), credentials)
    }

    /// Of a call that is over only repetitions can come.
    fn is_free(&self) -> bool {
        self.line.as_ref().is_none_or(Line::is_over)
    }

    /// A message of the call, or of another one.
    async fn is_told(&mut self, now: Instant, bytes: &[u8], from: SocketAddr) {
        let opened = self.phones.node.open_sip(bytes);
        let (transport, bytes) = match &opened {
            Some(opened) => (Transport::Sealed, &opened[..]),
            None if self
                .line
                .as_ref()
                .map_or(self.sip.transport, Line::transport)
                .is_encrypted() =>
            {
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
        let peer = hop(transport, from, self.sip.address);
        let invite = new_call(&message);
        let is_rung_again = |line: &mut Line| invite.iter().any(|it| line.is_rung_again(it));
        let was_answered = self.line.take_if(is_rung_again).is_some();
        if self.line.as_mut().is_some_and(|line| line.receive(now, &message, peer)) {
            return;
        }
        if let Some(invite) =
            invite.filter(|_| self.is_free() && self.page.is_some() && self.dials.is_none())
        {
            match Line::rings(now, self.identity(), self.codecs.all(), &invite, peer) {
                Ok(mut line) if line.answers_itself || was_answered => {
                    self.codecs.prepare(now, &mut line);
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
        if let Some(line) = &mut self.line {
            line.handle_timeout(now);
        }
        if self.beat <= now {
            if is_fresh(&self.phones.node, &self.agent, self.sip.address) {
                self.beat = now + BEAT;
            } else {
                self.registers();
            }
            self.keep(now);
        }
    }

    /// Ends a call whose page or audio has not come back. An agent's BYE says so, and the caller is then kept.
    fn give_up_if_lost(&mut self, now: Instant, heard: Option<Instant>) {
        if let Some(heard) = heard {
            self.watch.heard(heard);
        }
        let Some(line) = &mut self.line else { return };
        let has_no_page = self.ends.is_some_and(|end| end <= now);
        if has_no_page || line.is_talking() && self.watch.is_lost(now) {
            if self.dials.is_some() { line.hang_up(now) } else { line.hang_up_as_lost(now) }
        }
    }

    /// Says where the phone is, or that it has no audio, without waiting for it.
    fn registers(&mut self) {
        self.beat = Instant::now() + BEAT;
        self.binding = self.watch.binding(Instant::now());
        if (self.page.is_some() || self.binding == Binding::Remove) && self.dials.is_none() {
            let (node, agent) = (Arc::clone(&self.phones.node), self.agent.clone());
            let (binding, at) = (self.binding, self.sip.address);
            tokio::spawn(async move { register(&node, &agent, binding, at).await });
        }
    }

    fn sealed(&self, now: Instant) -> Option<String> {
        let line = self.line.as_ref()?.keep(now, self.codecs.single)?;
        self.phones.seal.close(&self.agent, unix_ms(), &line)
    }

    fn keep(&mut self, now: Instant) {
        if let Some(kept) = self.sealed(now) {
            self.phones.registry.keep(&self.audio.bridge.name, Some(kept.clone()));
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
            let _lost = self.sip.socket.send_to(&datagram, to.remote).await;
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
