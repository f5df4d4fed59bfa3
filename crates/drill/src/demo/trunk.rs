//! The simulated trunk, and the customers behind it. [`Behaviour`] says what each number does.
//!
//! Customers understand nothing of what they hear. They talk once the centre reports an agent on their call, and until
//! then answer whatever is said with a key.

use std::io;
use std::net::{IpAddr, SocketAddr, UdpSocket};
use std::sync::Arc;
use std::time::{Duration, Instant};

use super::behaviour::Behaviour;
use super::people::{Cast, is_same_number};
use super::phone::{self, Phone};
use super::talk::Talk;
use super::voices;
use crate::message::{Message, user};

/// The trunk's address in the shipped configurations, which the demonstration replaces with its own.
pub(super) const SHIPPED_ADDRESS: &str = "127.0.0.1:5090";

/// Calls at a time. Further ones meet congestion.
const CALLS_MAX: usize = 100;

/// Frames of silence before a customer says hello: 0.3 s.
const GREETS_AFTER: u32 = 15;

/// How long after the answer a mailbox ends the call, and a customer who does not want to talk.
const MAILBOX_LASTS: Duration = Duration::from_secs(20);
const HANGS_UP_AFTER: Duration = Duration::from_secs(1);

/// A call that nobody has ended by then is dropped. Its node may have been lost.
const CALL_MAX: Duration = Duration::from_secs(600);

/// See the file.
#[derive(Debug)]
pub(super) struct Trunk {
    cast: &'static Cast,
    sip: Arc<UdpSocket>,
    calls: Vec<Call>,
}

#[derive(Debug)]
struct Call {
    number: String,
    behaviour: Behaviour,
    phone: Phone,
    began: Instant,
    answered: Option<Instant>,
    has_agent: bool,
}

impl Trunk {
    pub(super) fn new(cast: &'static Cast, ip: IpAddr) -> io::Result<Self> {
        Ok(Self { cast, sip: Arc::new(phone::socket(ip)?), calls: Vec::new() })
    }

    pub(super) fn address(&self) -> io::Result<SocketAddr> {
        self.sip.local_addr()
    }

    /// An agent is on the call to this number, if there is one.
    pub(super) fn agent_joins(&mut self, number: &str) {
        for call in self.calls.iter_mut().filter(|call| is_same_number(&call.number, number)) {
            call.has_agent = true;
        }
    }

    /// The next 20 ms.
    pub(super) fn step(&mut self, now: Instant) {
        while let Some((message, source)) = phone::next_message(&self.sip) {
            self.receive(message, source, now);
        }
        self.calls.iter_mut().for_each(|call| call.step(self.cast, now));
        self.calls.retain(|call| !call.phone.is_over() && now < call.began + CALL_MAX);
    }

    fn receive(&mut self, message: Message, source: SocketAddr, now: Instant) {
        if let Some(call) = self.calls.iter_mut().find(|call| call.phone.has_call_of(&message)) {
            call.phone.receive(message, source, now);
            return;
        }
        if message.status().is_some() || message.method() != "INVITE" {
            return phone::refuse(&self.sip, &message, source, phone::NO_SUCH_CALL);
        }
        let number = user(message.header("To")).to_owned();
        let behaviour = Behaviour::of(self.cast, &number);
        if let Some(status) = behaviour.refusal() {
            return phone::refuse(&self.sip, &message, source, status);
        }
        let has_room = self.calls.len() < CALLS_MAX;
        let Some(Ok(mut phone)) = has_room.then(|| Phone::at(self.sip.clone())) else {
            return phone::refuse(&self.sip, &message, source, "503 Service Unavailable");
        };
        phone.receive(message, source, now);
        let (answered, has_agent) = (None, false);
        self.calls.push(Call { number, behaviour, phone, began: now, answered, has_agent });
    }
}

impl Call {
    fn step(&mut self, cast: &Cast, now: Instant) {
        let is_due = self.behaviour.answers_after().is_some_and(|wait| self.began + wait <= now);
        if is_due && self.answered.is_none() {
            self.answered = Some(now);
            self.phone.talk = Some(self.talk(cast));
            self.phone.answer();
        }
        if let Some((answered, talk)) = self.answered.zip(self.phone.talk.as_mut()) {
            if self.has_agent {
                talk.stop_pressing();
            }
            let is_done = if self.behaviour == Behaviour::Mailbox {
                answered + MAILBOX_LASTS <= now
            } else if self.behaviour == Behaviour::HangsUp {
                answered + HANGS_UP_AFTER <= now
            } else {
                talk.is_over()
            };
            if is_done {
                self.phone.leave();
            }
        }
        self.phone.advance(now);
    }

    fn talk(&self, cast: &Cast) -> Talk {
        if self.behaviour == Behaviour::Mailbox {
            return Talk::message(voices::mailbox(), GREETS_AFTER);
        }
        let lines = cast.lines_when_called(&self.number, self.behaviour);
        Talk::answering(lines, self.behaviour.key(), GREETS_AFTER)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::leg::Event;

    /// What callers of these numbers see in eight simulated seconds, all at once.
    fn events(numbers: &[&str]) -> Vec<Vec<Event>> {
        let ip = IpAddr::from([127, 0, 0, 1]);
        let mut trunk = Trunk::new(Cast::of(None), ip).unwrap();
        let to = trunk.address().unwrap();
        let call = |number: &&str| {
            let mut phone = Phone::new(ip).unwrap();
            phone.call("<sip:centre@127.0.0.1>", (to, number)).unwrap();
            (phone, Vec::new())
        };
        let mut callers: Vec<_> = numbers.iter().map(call).collect();
        let began = Instant::now();
        for frame in 0..400 {
            callers.iter_mut().for_each(|(phone, seen)| seen.extend(phone.step().1));
            trunk.step(began + Duration::from_millis(20) * frame);
        }
        callers.into_iter().map(|(_, seen)| seen).collect()
    }

    #[test]
    fn each_number_does_what_its_last_digit_says() {
        let rings = || Event::Rings { audio: false };
        let refused = |status| vec![Event::Refused { method: "INVITE", status }];
        assert_eq!(
            events(&["5550111", "5550115", "5550116", "5550117", "5550118", "5550119"]),
            [
                vec![rings(), Event::Answered],
                vec![rings(), Event::Answered, Event::Ended { by: "BYE" }],
                vec![rings(), Event::Answered],
                vec![rings()],
                refused(486),
                refused(404),
            ]
        );
    }
}
