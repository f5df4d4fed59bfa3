//! Simulated customers: who calls when, for as long as somebody looks.
//!
//! Whoever is Ana at a desk is called as soon as she is ready; the others keep the colleagues busy. Some
//! lose patience, some of these call again, some leave a message. Knows of the centre what it tells
//! a supervisor.

use std::collections::VecDeque;
use std::net::SocketAddr;
use std::time::{Duration, Instant};

use rand::RngExt as _;

use super::people::{Cast, Customer};
use super::phone::Phone;
use super::talk::Talk;
use super::voices;

/// Calls that are there beside Ana's: one more than there are colleagues, so that somebody waits.
const CALLS: usize = 6;

/// How soon Ana is called when she is ready for the first time, and later.
const FIRST_CALL: Duration = Duration::from_millis(1_500);
const NEXT_CALL: Duration = Duration::from_secs(5);

/// How long customers wait for an agent, and those who are in a hurry.
const PATIENCE: Duration = Duration::from_secs(90);
const HURRY: Duration = Duration::from_secs(12);

/// When somebody who has given up calls again.
const AGAIN: Duration = Duration::from_secs(15);

/// Frames of silence after which a customer speaks first: 2.5 s.
const SPEAKS_AFTER: u32 = 125;

/// Frames until the tone of a message has ended.
const TONE: u32 = 75;

#[derive(Debug)]
struct Call {
    who: &'static Customer,
    phone: Phone,
    number: &'static str,
    until: Instant,
    /// Says goodbye, or has given up.
    leaves: bool,
}

/// See the file.
#[derive(Debug)]
pub(super) struct Callers {
    cast: &'static Cast,
    nodes: Vec<SocketAddr>,
    /// The number that all dial for an agent, where there is only one.
    only: Option<&'static str>,
    calls: Vec<Call>,
    /// Who calls next, the one who has rested longest first.
    rested: VecDeque<&'static Customer>,
    again: VecDeque<(Instant, &'static Customer)>,
    next: Instant,
    count: u32,
    /// Since when Ana is ready.
    ready: Option<Instant>,
    served: bool,
}

impl Callers {
    pub(super) fn new(
        cast: &'static Cast,
        nodes: Vec<SocketAddr>,
        only: Option<&'static str>,
    ) -> Self {
        Self {
            cast,
            nodes,
            only,
            calls: Vec::new(),
            rested: cast.customers.iter().collect(),
            again: VecDeque::new(),
            next: Instant::now(),
            count: 0,
            ready: None,
            served: false,
        }
    }

    /// Ana is ready, or is not any more.
    pub(super) fn ana_is(&mut self, ready: bool) {
        self.ready = ready.then(|| self.ready.unwrap_or_else(Instant::now));
    }

    /// An agent has answered the customer with this number.
    pub(super) fn answered(&mut self, number: &str) {
        let call = self.calls.iter_mut().find(|call| call.who.number == number);
        if let Some(call) = call.filter(|call| call.phone.talk.is_none()) {
            call.phone.talk = Some(Talk::new(call.who.lines, SPEAKS_AFTER));
        }
    }

    /// The next 20 ms; new calls begin only while somebody looks.
    pub(super) fn step(&mut self, is_watched: bool) {
        let now = Instant::now();
        self.calls.iter_mut().for_each(|call| call.step(now));
        let (over, on): (Vec<_>, Vec<_>) =
            std::mem::take(&mut self.calls).into_iter().partition(|call| call.phone.is_over());
        self.calls = on;
        for call in over {
            let gave_up = call.leaves && call.phone.talk.is_none();
            match gave_up && self.count.is_multiple_of(2) {
                true => self.again.push_back((now + AGAIN, call.who)),
                false => self.rested.push_back(call.who),
            }
        }
        if is_watched {
            self.begin(now);
        }
    }

    fn begin(&mut self, now: Instant) {
        let pause = if self.served { NEXT_CALL } else { FIRST_CALL };
        let comes = self.calls.iter().any(|call| call.number == "orders" && call.waits());
        if self.ready.is_some_and(|ready| ready + pause <= now) && !comes {
            self.served = true;
            return self.call("orders", PATIENCE, now);
        }
        if self.next > now || self.calls.len() >= CALLS {
            return;
        }
        self.next = now + Duration::from_millis(rand::rng().random_range(1_500..6_000));
        self.count += 1;
        match self.count % 11 {
            5 => self.call("message", PATIENCE, now),
            3 | 8 => self.call("support", HURRY, now),
            // Ana is asked first for these, and only one of them rings at a time.
            6 | 10 if self.ready.is_none() => self.call("orders", PATIENCE, now),
            _ => self.call("support", PATIENCE, now),
        }
    }

    fn call(&mut self, number: &'static str, patience: Duration, now: Instant) {
        let is_time = self.again.front().is_some_and(|(at, _)| *at <= now);
        let again = is_time.then(|| self.again.pop_front()).flatten().map(|(_, who)| who);
        let Some(who) = again.or_else(|| self.rested.pop_front()) else { return };
        // The last node serves no page until others are lost, so its calls show what a takeover is.
        let Some(node) = self.nodes.last().copied() else { return };
        let phone = Phone::new(node.ip()).and_then(|mut phone| {
            let here = phone.here()?;
            let from = format!("\"{}\" <sip:{}@{here}>", self.cast.marked(who.name), who.number);
            let is_message = number == "message";
            phone.call(&from, (node, self.only.filter(|_| !is_message).unwrap_or(number)))?;
            if is_message {
                let says = if self.cast.is_chinese { who.lines.says[0] } else { voices::MESSAGE };
                phone.talk = Some(Talk::message(voices::clip(says), TONE));
            }
            Ok(phone)
        });
        match phone {
            Ok(phone) => {
                let until = now + patience;
                self.calls.push(Call { who, phone, number, until, leaves: false });
            }
            Err(error) => tracing::warn!(%error, "a simulated customer has no phone"),
        }
    }
}

impl Call {
    fn waits(&self) -> bool {
        self.phone.talk.is_none() && !self.leaves
    }

    fn step(&mut self, now: Instant) {
        self.phone.step();
        let has_spoken = self.phone.talk.as_ref().is_some_and(Talk::is_over);
        let gives_up = self.waits() && self.until <= now;
        if (has_spoken || gives_up) && !self.leaves {
            self.leaves = true;
            self.phone.leave();
        }
    }
}
