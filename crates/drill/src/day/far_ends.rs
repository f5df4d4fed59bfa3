//! Everybody whom the nodes call, behind one SIP socket. All answer at once.
//!
//! Agents send back what they hear. The campaign's customers speak, listen for their own voice, and hang up.

use std::collections::BTreeMap;
use std::io;
use std::net::{Ipv4Addr, SocketAddr, UdpSocket};
use std::sync::{Arc, Weak};
use std::thread::{self, JoinHandle};
use std::time::{Duration, Instant};

use tandem_media::rtp::Packet;

use super::TALK;
use crate::audio::{Ear, Mouth, Sound};
use crate::demo::phone::{NO_SUCH_CALL, next_message, refuse};
use crate::leg::{Event, Leg, Phase};
use crate::line::datagrams;
use crate::message::{Message, user};
use crate::repeat::GIVE_UP;

/// What the names of agents begin with.
pub(super) const AGENT: &str = "agent";

/// Half the time of a frame.
const TURN: Duration = Duration::from_millis(10);

/// A call of the campaign, as its customer saw it.
#[derive(Clone, Debug)]
pub(super) struct Customer {
    pub(super) number: String,
    pub(super) called: Instant,
    /// Their audio reached an agent and came back.
    pub(super) was_connected: bool,
    /// They were the one who hung up, and that was answered.
    pub(super) has_left: bool,
}

/// The running thread.
#[derive(Debug)]
pub(super) struct FarEnds {
    pub(super) address: SocketAddr,
    running: Arc<()>,
    thread: JoinHandle<io::Result<Vec<Customer>>>,
}

struct Phone {
    leg: Leg,
    /// Closed at the end of the call.
    rtp: Option<UdpSocket>,
    mouth: Mouth,
    customer: Option<(Customer, Ear)>,
    /// It answers repeated requests for a while after this.
    last_active: Instant,
}

impl FarEnds {
    pub(super) fn start(ip: Ipv4Addr) -> io::Result<Self> {
        let (sip, running) = (datagrams(ip)?, Arc::new(()));
        let (address, told) = (sip.local_addr()?, Arc::downgrade(&running));
        let thread = thread::Builder::new()
            .name("far ends".to_owned())
            .spawn(move || play(ip, &sip, &told))?;
        Ok(Self { address, running, thread })
    }

    /// Lets the calls in progress end.
    pub(super) fn stop(self) -> anyhow::Result<Vec<Customer>> {
        drop(self.running);
        Ok(self.thread.join().map_err(|_| anyhow::anyhow!("the far ends' thread died"))??)
    }
}

fn play(ip: Ipv4Addr, sip: &UdpSocket, running: &Weak<()>) -> io::Result<Vec<Customer>> {
    let (mut phones, mut customers) = (BTreeMap::<String, Phone>::new(), Vec::new());
    let (mut last_running, mut speaks) = (Instant::now(), false);
    loop {
        let now = Instant::now();
        while let Some((message, source)) = next_message(sip) {
            if let Some(phone) = phones.get_mut(message.header("Call-ID")) {
                phone.leg.handle(&message, source, now);
            } else if message.status().is_none() && message.method() == "INVITE" {
                let phone = Phone::answering(sip.local_addr()?, datagrams(ip)?, (message, source))?;
                phones.insert(phone.leg.call_id.clone(), phone);
            } else {
                refuse(sip, &message, source, NO_SUCH_CALL);
            }
        }
        speaks = !speaks;
        phones.values_mut().for_each(|phone| phone.turn(sip, speaks, now));
        let is_running = running.strong_count() > 0;
        last_running = if is_running { now } else { last_running };
        let is_over = !is_running && phones.values().all(|phone| phone.rtp.is_none())
            || now > last_running + GIVE_UP;
        let ended = phones.extract_if(.., |_, phone| is_over || now > phone.last_active + GIVE_UP);
        customers.extend(ended.filter_map(|(_, phone)| phone.finish()));
        if is_over {
            return Ok(customers);
        }
        thread::sleep(TURN.saturating_sub(now.elapsed()));
    }
}

impl Phone {
    fn answering(
        sip: SocketAddr,
        rtp: UdpSocket,
        (invite, source): (Message, SocketAddr),
    ) -> io::Result<Self> {
        let (number, now) = (user(invite.header("To")).to_owned(), Instant::now());
        let mut leg = Leg::called((sip, rtp.local_addr()?), source, invite);
        leg.ring(false);
        leg.answer(now);
        let customer = (!number.starts_with(AGENT)).then(|| {
            (
                Customer { number, called: now, was_connected: false, has_left: false },
                Ear::default(),
            )
        });
        Ok(Self { leg, rtp: Some(rtp), mouth: Mouth::new(0), customer, last_active: now })
    }

    fn turn(&mut self, sip: &UdpSocket, speaks: bool, now: Instant) {
        self.leg.handle_timeout(now);
        if self.leg.phase == Phase::Talking {
            self.last_active = now;
            self.talk(speaks, now);
            if self.customer.as_ref().is_some_and(|(customer, _)| now >= customer.called + TALK) {
                self.leg.leave(now);
            }
        } else if self.leg.phase == Phase::Over {
            self.rtp = None;
        }
        let (out, events) = self.leg.take();
        // What does not leave is repeated, as on any network.
        out.iter().for_each(|(to, bytes)| drop(sip.send_to(bytes, to)));
        if let Some((customer, _)) = &mut self.customer {
            customer.has_left |= events.contains(&Event::Left);
        }
    }

    fn talk(&mut self, speaks: bool, now: Instant) {
        let (Some(rtp), Some(to)) = (&self.rtp, self.leg.far_audio) else { return };
        let send = |packet: Option<Vec<u8>>| drop(packet.map(|packet| rtp.send_to(&packet, to)));
        let mut buffer = [0; 2_048];
        while let Ok(length) = rtp.recv(&mut buffer) {
            match (&mut self.customer, Packet::parse(&buffer[..length])) {
                (Some((_, ear)), _) => ear.hear(&buffer[..length], now),
                (None, Ok(packet)) if packet.header.payload_type == 0 => {
                    send(self.mouth.say(Some(&buffer[packet.payload])));
                }
                (None, _) => (),
            }
        }
        if speaks && self.customer.is_some() {
            send(self.mouth.speak());
        }
    }

    fn finish(self) -> Option<Customer> {
        let (customer, ear) = self.customer?;
        let was_connected =
            ear.arrivals.iter().any(|heard| matches!(heard.sound, Sound::Mark { .. }));
        Some(Customer { was_connected, ..customer })
    }
}
