//! An agent's phone in a browser: the WebSocket `/phone`, and WebRTC with ICE and DTLS-SRTP.
//!
//! It behaves like `web/desk/src/phone.ts`, with the same timers: when its node is gone, it connects to the next one and
//! hands over the call that it has kept. It answers at once.

use std::io::ErrorKind;
use std::net::{Ipv4Addr, SocketAddr, TcpStream, UdpSocket};
use std::sync::Arc;
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Context as _, anyhow, bail, ensure};
use serde_json::{Value, json};
use str0m::change::{SdpAnswer, SdpPendingOffer};
use str0m::media::{Direction, MediaKind, Mid};
use str0m::net::{Protocol, Receive};
use str0m::rtp::RtpWrite;
use str0m::{Candidate, Event, Input, Output, Rtc};
use tandem_http::browser_phone::crypto_provider;
use tandem_media::rtp::{HEADER_BYTES, Header};
use tokio_tungstenite::tungstenite::{self, Message, WebSocket};

use super::party::{FRAME, Shared, State, TURN};
use crate::audio::{FRAME_BYTES, Mouth};
use crate::line::datagrams;

/// How often the node is pinged, and how long it may be silent.
const PING: Duration = Duration::from_millis(500);
const SILENCE: Duration = Duration::from_secs(2);

/// How long a node may take to accept a connection.
const CONNECT: Duration = Duration::from_secs(3);

/// The pause after a connection has failed before it worked.
const RETRY: Duration = Duration::from_millis(300);

/// What outlasts a connection.
#[derive(Debug)]
pub(super) struct Page {
    token: String,
    mouth: Mouth,
    /// The call on the phone, as the node has sealed it.
    kept: Option<String>,
}

/// The two connections to one node.
struct Connection {
    socket: WebSocket<TcpStream>,
    udp: UdpSocket,
    rtc: Rtc,
    mid: Mid,
    offer: Option<SdpPendingOffer>,
    frames: u32,
}

impl Page {
    pub(super) fn new(token: String, voice: u16) -> Self {
        Self { token, mouth: Mouth::new(voice), kept: None }
    }

    /// Takes calls at these nodes, one after the other.
    pub(super) fn serve(mut self, ip: Ipv4Addr, servers: &[SocketAddr], shared: &Shared) {
        for server in servers.iter().cycle() {
            let ended = self.connect(ip, *server).and_then(|to| self.converse(to, shared));
            let Err(error) = ended else { return };
            let mut state = shared.lock();
            state.failure = Some(format!("{server}: {error:#}"));
            let (has_worked, stops) = (std::mem::take(&mut state.is_registered), state.stops);
            drop(state);
            if stops {
                return;
            }
            if !has_worked {
                thread::sleep(RETRY);
            }
        }
    }

    fn connect(&self, ip: Ipv4Addr, server: SocketAddr) -> anyhow::Result<Connection> {
        let udp = datagrams(ip)?;
        let builder = Rtc::builder().set_crypto_provider(Arc::new(crypto_provider()));
        let builder = builder.set_rtp_mode(true).clear_codecs().enable_pcmu(true, false);
        let mut rtc = builder.build(Instant::now());
        rtc.add_local_candidate(Candidate::host(udp.local_addr()?, Protocol::Udp)?);
        let mut changes = rtc.sdp_api();
        let mid = changes.add_media(MediaKind::Audio, Direction::SendRecv, None, None, None);
        let (offer, pending) = changes.apply().context("there is nothing to offer")?;
        let stream = TcpStream::connect_timeout(&server, CONNECT)?;
        stream.set_read_timeout(Some(CONNECT))?;
        stream.set_nodelay(true)?;
        let url = format!("ws://{server}/phone?wait_for_audio=true");
        let (socket, _) = tungstenite::client(url, stream).map_err(|error| anyhow!("{error}"))?;
        let mut connection = Connection { socket, udp, rtc, mid, offer: Some(pending), frames: 0 };
        let (token, offer, kept) = (&self.token, offer.to_sdp_string(), &self.kept);
        connection
            .say(&json!({ "type": "hello", "token": token, "offer": offer, "kept": kept }))?;
        connection.socket.get_ref().set_nonblocking(true)?;
        Ok(connection)
    }

    /// Until the drill stops, or the node is lost.
    fn converse(&mut self, mut connection: Connection, shared: &Shared) -> anyhow::Result<()> {
        let [mut heard, mut ping, mut frame] = [Instant::now(); 3];
        loop {
            thread::sleep(TURN);
            let (now, mut state) = (Instant::now(), shared.lock());
            if state.stops {
                return Ok(());
            }
            while let Some(said) = connection.read()? {
                heard = now;
                self.obey(&mut connection, &said)?;
            }
            ensure!(now < heard + SILENCE, "the node is silent");
            if ping <= now {
                ping = now + PING;
                connection.say(&json!({ "type": "ping" }))?;
            }
            connection.listen(&mut state, now)?;
            while frame <= now {
                frame += FRAME;
                if let Some(packet) = self.mouth.speak().filter(|_| self.kept.is_some()) {
                    connection.speak(&packet[HEADER_BYTES..], now);
                    connection.listen(&mut state, now)?;
                }
            }
        }
    }

    fn obey(&mut self, connection: &mut Connection, said: &Value) -> anyhow::Result<()> {
        match said["type"].as_str().unwrap_or_default() {
            "ready" => {
                let answer =
                    SdpAnswer::from_sdp_string(said["answer"].as_str().unwrap_or_default())?;
                let offer = connection.offer.take().context("a second answer came")?;
                connection.rtc.sdp_api().accept_answer(offer, answer)?;
                self.kept.take_if(|_| said["resumes"] != true);
            }
            "rings" => connection.say(&json!({ "type": "answer" }))?,
            "talks" => self.kept = said["kept"].as_str().map(str::to_owned),
            "idle" => self.kept = None,
            "refused" | "taken-over" => bail!("{said}"),
            _ => (),
        }
        Ok(())
    }
}

impl Connection {
    fn say(&mut self, frame: &Value) -> anyhow::Result<()> {
        Ok(self.socket.send(Message::text(frame.to_string()))?)
    }

    /// The next frame, if one has come.
    fn read(&mut self) -> anyhow::Result<Option<Value>> {
        loop {
            match self.socket.read() {
                Ok(Message::Text(text)) => return Ok(Some(serde_json::from_str(&text)?)),
                Ok(_) => (),
                Err(tungstenite::Error::Io(error)) if error.kind() == ErrorKind::WouldBlock => {
                    return Ok(None);
                }
                Err(error) => return Err(error.into()),
            }
        }
    }

    fn speak(&mut self, payload: &[u8], now: Instant) {
        if !self.rtc.is_connected() {
            return;
        }
        if let Some(stream) = self.rtc.direct_api().stream_tx_by_mid(self.mid, None) {
            self.frames += 1;
            let (sequence, time) =
                (u64::from(self.frames).into(), self.frames * FRAME_BYTES as u32);
            stream.write_rtp(RtpWrite::new(0.into(), sequence, time, now, payload));
        }
    }

    /// Hands WebRTC the time and what has arrived.
    fn listen(&mut self, state: &mut State, now: Instant) -> anyhow::Result<()> {
        if self.offer.is_some() {
            return Ok(());
        }
        let (mut buffer, destination) = ([0; 2_048], self.udp.local_addr()?);
        self.take(Input::Timeout(now), state)?;
        while let Ok((length, source)) = self.udp.recv_from(&mut buffer) {
            let received = Receive::new(Protocol::Udp, source, destination, &buffer[..length])?;
            self.take(Input::Receive(now, received), state)?;
        }
        Ok(())
    }

    fn take(&mut self, input: Input<'_>, state: &mut State) -> anyhow::Result<()> {
        self.rtc.handle_input(input)?;
        loop {
            match self.rtc.poll_output()? {
                Output::Timeout(_) => return Ok(()),
                Output::Transmit(sent) if sent.proto == Protocol::Udp => {
                    let _lost = self.udp.send_to(&sent.contents, sent.destination);
                }
                Output::Event(Event::Connected) => state.is_registered = true,
                Output::Event(Event::RtpPacket(packet)) => {
                    let mut head = [0; HEADER_BYTES];
                    let (marker, payload_type, sequence, timestamp, ssrc) = (false, 0, 0, 0, 0);
                    Header { marker, payload_type, sequence, timestamp, ssrc }.write(&mut head);
                    state.ear.hear(&[&head[..], &packet.payload].concat(), Instant::now());
                }
                Output::Transmit(_) | Output::Event(_) => (),
            }
        }
    }
}
