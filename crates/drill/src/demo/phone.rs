//! The phone of a simulated person: SIP and audio on two sockets of the loopback.
//!
//! Speaks by [`Leg`], and says what [`Talk`] says. Owns its sockets, and one call at a time; others
//! hear that it is busy. Is asked every 20 ms and never waits.

use std::io;
use std::net::{IpAddr, SocketAddr, UdpSocket};
use std::time::Instant;

use tandem_media::rtp::{HEADER_BYTES, Header, Packet};

use super::talk::{FRAME_BYTES, SILENCE, Talk};
use crate::leg::{Event, Leg, Phase};
use crate::message::Message;

/// Bytes of a datagram that is read.
const DATAGRAM_BYTES_MAX: usize = 8 << 10;

/// See the file.
#[derive(Debug)]
pub(super) struct Phone {
    sip: UdpSocket,
    rtp: UdpSocket,
    leg: Option<Leg>,
    header: Header,
    pub(super) talk: Option<Talk>,
    /// The To of the last call that came.
    pub(super) called: String,
}

impl Phone {
    pub(super) fn new(ip: IpAddr) -> io::Result<Self> {
        let open = || {
            let socket = UdpSocket::bind((ip, 0))?;
            socket.set_nonblocking(true).map(|()| socket)
        };
        let header = Header {
            marker: true,
            payload_type: 0,
            sequence: rand::random(),
            timestamp: rand::random(),
            ssrc: rand::random(),
        };
        Ok(Self {
            sip: open()?,
            rtp: open()?,
            leg: None,
            header,
            talk: None,
            called: String::new(),
        })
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

    /// The next 20 ms; whether somebody calls here, and what happened.
    pub(super) fn step(&mut self) -> (bool, Vec<Event>) {
        let now = Instant::now();
        let rings = self.read(now);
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
        (rings, events)
    }

    fn read(&mut self, now: Instant) -> bool {
        let (mut buffer, mut rings) = ([0; DATAGRAM_BYTES_MAX], false);
        while let Ok((length, source)) = self.sip.recv_from(&mut buffer) {
            let Some(message) = Message::read(&buffer[..length]) else { continue };
            let call_id = message.header("Call-ID");
            match &mut self.leg {
                Some(leg) if leg.call_id == call_id => leg.handle(&message, source, now),
                Some(leg) if leg.phase != Phase::Over => self.refuse(&message, source),
                _ if message.status().is_none() && message.method() == "INVITE" => {
                    let Ok(own) =
                        self.sip.local_addr().and_then(|s| Ok((s, self.rtp.local_addr()?)))
                    else {
                        continue;
                    };
                    message.header("To").clone_into(&mut self.called);
                    let mut leg = Leg::called(own, source, message);
                    leg.ring(false);
                    self.leg = Some(leg);
                    rings = true;
                }
                _ => self.refuse(&message, source),
            }
        }
        rings
    }

    /// Says that it is busy, or that there is no such call.
    fn refuse(&self, request: &Message, source: SocketAddr) {
        let status = match request.method() {
            _ if request.status().is_some() => return,
            "ACK" => return,
            "INVITE" => "486 Busy Here",
            _ => "481 Call Does Not Exist",
        };
        let vias: String = request.headers("Via").map(|via| format!("Via: {via}\r\n")).collect();
        let answer = format!(
            "SIP/2.0 {status}\r\n{vias}From: {}\r\nTo: {};tag=busy\r\nCall-ID: {}\r\nCSeq: {}\r\n\
             Content-Length: 0\r\n\r\n",
            request.header("From"),
            request.header("To"),
            request.header("Call-ID"),
            request.header("CSeq"),
        );
        let _lost = self.sip.send_to(answer.as_bytes(), source);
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
        let mut packet = [0; HEADER_BYTES + FRAME_BYTES];
        let mut head = [0; HEADER_BYTES];
        self.header.write(&mut head);
        packet[..HEADER_BYTES].copy_from_slice(&head);
        packet[HEADER_BYTES..].copy_from_slice(&says);
        self.header.marker = false;
        self.header.sequence = self.header.sequence.wrapping_add(1);
        self.header.timestamp = self.header.timestamp.wrapping_add(FRAME_BYTES as u32);
        let _lost = self.rtp.send_to(&packet, to);
    }
}
