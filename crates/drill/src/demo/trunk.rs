//! The simulated trunk: a customer whom an agent calls answers and says what they want.
//!
//! Carries one call at a time; a second one hears that the line is busy.

use std::io;
use std::net::{IpAddr, SocketAddr};
use std::time::{Duration, Instant};

use super::people::Cast;
use super::phone::Phone;
use super::talk::Talk;

/// The trunk's address in the shipped configurations, which the demonstration replaces with its own.
pub(super) const SHIPPED_ADDRESS: &str = "127.0.0.1:5090";

/// How long a customer's phone rings.
const RINGS_FOR: Duration = Duration::from_secs(2);

/// Frames of silence after which a customer speaks first: 2.5 s.
const SPEAKS_AFTER: u32 = 125;

/// See the file.
#[derive(Debug)]
pub(super) struct Trunk {
    cast: &'static Cast,
    phone: Phone,
    answers_at: Option<Instant>,
}

impl Trunk {
    pub(super) fn new(cast: &'static Cast, ip: IpAddr) -> io::Result<Self> {
        Ok(Self { cast, phone: Phone::new(ip)?, answers_at: None })
    }

    pub(super) fn address(&self) -> io::Result<SocketAddr> {
        self.phone.here()
    }

    /// The next 20 ms.
    pub(super) fn step(&mut self) {
        let (now, (rings, _)) = (Instant::now(), self.phone.step());
        if rings {
            (self.answers_at, self.phone.talk) = (Some(now + RINGS_FOR), None);
        }
        if self.answers_at.take_if(|at| *at <= now).is_some() && !self.phone.is_over() {
            let known =
                self.cast.customers.iter().find(|who| self.phone.called.contains(who.number));
            let who = known.unwrap_or(&self.cast.customers[0]);
            self.phone.talk = Some(Talk::new(who.lines, SPEAKS_AFTER));
            self.phone.answer();
        }
        if self.phone.talk.take_if(|talk| talk.is_over()).is_some() {
            self.phone.leave();
        }
    }
}
