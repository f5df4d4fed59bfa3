//! The phone of a simulated person: SIP and audio on two sockets of the loopback.
//!
//! Speaks by [`Leg`], and says what [`Talk`] says. Has one call at a time; others hear that it is busy. The
//! phones of a trunk share its SIP socket. Is asked every 20 ms and never waits.

use std::io;
use std::net::{IpAddr, SocketAddr, UdpSocket};
use std::sync::Arc;
use std::time::Instant;

use tandem_media::rtp::Packet;

use super::talk::{FRAME_BYTES, SILENCE, Talk};
use crate::audio::Mouth;
use crate::leg::{Event, Leg, Phase};
use crate::message::Message;

/// Bytes of a datagram that is read.
const DATAGRAM_BYTES_MAX: usize = 8 << 10;

pub(crate) const NO_SUCH_CALL: &str = "481 Call Does Not Exist";

/// See the file.
#[derive(Debug)]
pub(super) struct Phone {
    sip: Arc<UdpSocket>,
    rtp: UdpSocket,
    leg: Option<Leg>,
    mouth: Mouth,
    pub(super) talk: Option<Talk>,
}

impl Phone {
    pub(super) fn new(ip: IpAddr) -> io::Result<Self> {
        Self::at(Arc::new(socket(ip)?))
    }

    /// One that uses this socket for SIP.
    pub(super) fn at(sip: Arc<UdpSocket>) -> io::Result<Self> {
        let rtp = socket(sip.local_addr()?.ip())?;
        Ok(Self { sip, rtp, leg: None, mouth: Mouth::new(0), talk: None })
    }

    /// Where it is called.
    pub(super) fn here(&self) -> io::Result<SocketAddr> {
        self.sip.local_addr()
    }

    /// Calls `number` at a node, as the header From says.
    pub(super) fn call(&mut self, from: &str, to: (SocketAddr, &str)) -> io::Result<()> {
        let own = (self.sip.local_addr()?, self.rtp.local_addr()?);
        self.leg = Some(Leg::call_as(from, ("UDP", own), to, Instant::now()));
        Ok(())
    }

    /// Lifts the phone.
    pub(super) fn answer(&mut self) {
        if let Some(leg) = &mut self.leg {
            leg.answer(Instant::now());
        }
    }

    /// Hangs up, or gives up waiting.
    pub(super) fn leave(&mut self) {
        if let Some(leg) = &mut self.leg
            && leg.phase != Phase::Over
            && leg.phase != Phase::Leaving
        {
            leg.leave(Instant::now());
        }
    }

    /// Nothing is left of its call.
    pub(super) fn is_over(&self) -> bool {
        self.leg.as_ref().is_none_or(|leg| {
            leg.phase == Phase::Over || !leg.is_waiting() && leg.phase == Phase::Leaving
        })
    }

    /// Whether the message belongs to its call.
    pub(super) fn has_call_of(&self, message: &Message) -> bool {
        self.leg.as_ref().is_some_and(|leg| leg.call_id == message.header("Call-ID"))
    }

    /// The next 20 ms; whether somebody calls here, and what happened.
    pub(super) fn step(&mut self) -> (bool, Vec<Event>) {
        let (now, mut rings) = (Instant::now(), false);
        while let Some((message, source)) = next_message(&self.sip) {
            rings |= self.receive(message, source, now);
        }
        (rings, self.advance(now))
    }

    /// The next 20 ms, without reading the SIP socket.
    pub(super) fn advance(&mut self, now: Instant) -> Vec<Event> {
        let mut events = Vec::new();
        if let Some(leg) = &mut self.leg {
            leg.handle_timeout(now);
            let (out, happened) = leg.take();
            for (to, bytes) in out {
                // What does not leave is lost, as on any network, and comes again.
                let _lost = self.sip.send_to(&bytes, to);
            }
            events = happened;
        }
        self.talks();
        events
    }

    /// Whether the message begins a call that rings here.
    pub(super) fn receive(&mut self, message: Message, source: SocketAddr, now: Instant) -> bool {
        let is_invite = message.status().is_none() && message.method() == "INVITE";
        match &mut self.leg {
            Some(leg) if leg.call_id == message.header("Call-ID") => {
                leg.handle(&message, source, now);
            }
            _ if !is_invite => refuse(&self.sip, &message, source, NO_SUCH_CALL),
            Some(leg) if leg.phase != Phase::Over => {
                refuse(&self.sip, &message, source, "486 Busy Here");
            }
            _ => {
                let (Ok(sip), Ok(rtp)) = (self.sip.local_addr(), self.rtp.local_addr()) else {
                    return false;
                };
                self.leg.insert(Leg::called((sip, rtp), source, message)).ring(false);
                return true;
            }
        }
        false
    }

    fn talks(&mut self) {
        let mut buffer = [0; DATAGRAM_BYTES_MAX];
        while let Ok(length) = self.rtp.recv(&mut buffer) {
            if let Some(talk) = &mut self.talk
                && let Ok(packet) = Packet::parse(&buffer[..length])
                && packet.header.payload_type == 0
            {
                talk.hear(&buffer[packet.payload]);
            }
        }
        let talking = self.leg.as_ref().filter(|leg| leg.phase == Phase::Talking);
        let Some(to) = talking.and_then(|leg| leg.far_audio) else { return };
        let says = self.talk.as_mut().map_or([SILENCE; FRAME_BYTES], Talk::speak);
        if let Some(key) = self.talk.as_mut().and_then(Talk::pressed) {
            self.mouth.press(key);
        }
        if let Some(packet) = self.mouth.say(Some(&says)) {
            let _lost = self.rtp.send_to(&packet, to);
        }
    }
}

/// A socket at a free port, which never waits.
pub(super) fn socket(ip: IpAddr) -> io::Result<UdpSocket> {
    let socket = UdpSocket::bind((ip, 0))?;
    socket.set_nonblocking(true).map(|()| socket)
}

/// The next SIP message that has arrived, and its source.
pub(crate) fn next_message(sip: &UdpSocket) -> Option<(Message, SocketAddr)> {
    let mut buffer = [0; DATAGRAM_BYTES_MAX];
    loop {
        let (length, source) = sip.recv_from(&mut buffer).ok()?;
        if let Some(message) = Message::read(&buffer[..length]) {
            return Some((message, source));
        }
    }
}

/// Refuses a request without keeping anything of it. Responses and ACKs get no answer.
pub(crate) fn refuse(sip: &UdpSocket, request: &Message, source: SocketAddr, status: &str) {
    if let Some(reply) = request.reply(status) {
        let _lost = sip.send_to(reply.as_bytes(), source);
    }
}
