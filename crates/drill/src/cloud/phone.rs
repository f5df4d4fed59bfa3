//! A SIP endpoint of the cloud drill: one call of the trunk, or an agent's phone that answers at once.

use std::net::{Ipv4Addr, SocketAddr, UdpSocket};
use std::thread;
use std::time::Instant;

use super::party::{FRAME, Shared, State, TURN};
use super::registration::Registration;
use crate::audio::Mouth;
use crate::demo::phone::NO_SUCH_CALL;
use crate::leg::{Event, Leg, Phase};
use crate::line::{Line, datagrams};
use crate::message::Message;

/// See the file.
#[derive(Debug)]
pub(super) struct Phone {
    line: Line,
    rtp: UdpSocket,
    /// The addresses of both, as the phone knows them.
    own: (SocketAddr, SocketAddr),
    mouth: Mouth,
    leg: Option<Leg>,
    /// Where the last request came from. Responses go there (RFC 3581), whatever its Contact says.
    source: Option<SocketAddr>,
    /// Only agents have one.
    registration: Option<Registration>,
    /// It answers a re-INVITE with 481, like a trunk that has dropped the call.
    forgets: bool,
}

impl Phone {
    pub(super) fn new(line: Line, ip: Ipv4Addr, voice: u16) -> std::io::Result<Self> {
        let rtp = datagrams(ip)?;
        let (own, mouth) = ((line.here()?, rtp.local_addr()?), Mouth::new(voice));
        Ok(Self {
            line,
            rtp,
            own,
            mouth,
            leg: None,
            source: None,
            registration: None,
            forgets: false,
        })
    }

    /// Calls `number` at `node` as `from`.
    pub(super) fn call(
        mut self,
        node: SocketAddr,
        whom: (&str, &str),
        forgets: bool,
        state: &Shared,
    ) {
        (self.leg, self.forgets) = (Some(Leg::call(self.own, node, whom, Instant::now())), forgets);
        self.run(state);
    }

    /// Registers, and takes calls.
    pub(super) fn serve(mut self, registration: Registration, state: &Shared) {
        self.registration = Some(registration);
        self.run(state);
    }

    fn run(&mut self, shared: &Shared) {
        let (mut buffer, mut frame) = (vec![0; 65_536], Instant::now());
        loop {
            thread::sleep(TURN);
            let (now, mut state) = (Instant::now(), shared.lock());
            if state.stops {
                return;
            }
            while let Some((length, source)) = self.line.receive(&mut buffer) {
                if let Some(message) = Message::read(&buffer[..length]) {
                    self.receive(message, source, &mut state, now);
                }
            }
            self.register(&mut state, now);
            self.signal(&mut state, now);
            while let Ok(length) = self.rtp.recv(&mut buffer) {
                let srtp = self.leg.as_mut().and_then(|leg| leg.srtp.as_mut());
                let plain = srtp.map_or(Some(length), |srtp| srtp.unprotect(&mut buffer[..length]));
                if let Some(length) = plain {
                    state.ear.hear(&buffer[..length], now);
                }
            }
            while frame <= now {
                frame += FRAME;
                self.speak();
            }
        }
    }

    fn receive(&mut self, message: Message, source: SocketAddr, state: &mut State, now: Instant) {
        let is_request = message.status().is_none();
        let is_invite = is_request && message.method() == "INVITE";
        if is_invite && self.forgets {
            (self.leg, state.is_over) = (None, true);
        }
        let leg = self.leg.as_mut().filter(|leg| leg.call_id == message.header("Call-ID"));
        if let Some(leg) = leg {
            self.source = if is_request { Some(source) } else { self.source };
            leg.handle(&message, source, now);
            self.signal(state, now);
        } else if is_invite && self.registration.is_some() && !message.header("To").contains("tag=")
        {
            // The agent leaves a call that has gone silent for the one that rings.
            self.source = Some(source);
            self.leg.insert(Leg::called(self.own, source, message)).answer(now);
        } else if is_request {
            let status = if message.method() == "OPTIONS" { "200 OK" } else { NO_SUCH_CALL };
            if let Some(reply) = message.reply(status) {
                self.line.send(reply.as_bytes(), source);
            }
        } else if let Some(registration) = &mut self.registration {
            registration.handle(&message, now);
        }
    }

    fn register(&mut self, state: &mut State, now: Instant) {
        let Some(registration) = &mut self.registration else { return };
        if self.line.is_lost() {
            registration.fail_over(now);
        }
        if let Some((to, text)) = registration.poll((self.line.transport(), self.own.0), now) {
            self.line.send(text.as_bytes(), to);
        }
        state.is_registered = registration.is_done();
    }

    fn signal(&mut self, state: &mut State, now: Instant) {
        let Some(leg) = &mut self.leg else { return };
        if state.hangs_up && leg.phase == Phase::Talking {
            leg.leave(now);
        }
        leg.handle_timeout(now);
        let (out, events) = leg.take();
        for (to, bytes) in out {
            let source = self.source.filter(|_| bytes.starts_with(b"SIP/2.0"));
            self.line.send(&bytes, source.unwrap_or(to));
        }
        for event in events.into_iter().filter(|_| self.registration.is_none()) {
            let failure = match event {
                Event::Rings { .. } | Event::Answered | Event::Changed => continue,
                Event::Left => None,
                Event::Ended { by } => Some(format!("it got a {by}")),
                Event::Refused { method, status } => Some(format!("its {method} got {status}")),
                Event::Unanswered { method } => Some(format!("its {method} was not answered")),
            };
            (state.is_over, state.failure) = (true, state.failure.take().or(failure));
        }
    }

    fn speak(&mut self) {
        let Some(leg) = self.leg.as_mut().filter(|leg| leg.phase == Phase::Talking) else { return };
        let packet = self.mouth.speak().and_then(|packet| match &mut leg.srtp {
            Some(srtp) => srtp.protect(packet),
            None => Some(packet),
        });
        if let Some((packet, to)) = packet.zip(leg.far_audio) {
            let _lost = self.rtp.send_to(&packet, to);
        }
    }
}
