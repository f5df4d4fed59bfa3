//! Simulated colleagues: each has a phone and a desk, and works at them as an agent does.
//!
//! The desk is an ordinary client of the centre. What a colleague does next follows from the state
//! that the centre says, so a restart or a supervisor's word is nothing special.

use std::net::{IpAddr, SocketAddr};
use std::time::{Duration, Instant};

use rand::RngExt as _;
use tandem_client::protocol::{Do, State, Subscription};
use tandem_client::{Client, Options};

use super::people::{Cast, Colleague};
use super::phone::Phone;
use super::talk::Talk;
use crate::solutions::Solution;

/// Frames of silence before a colleague greets.
const GREETS_AFTER: u32 = 15;

/// The same in a campaign's call, where the customer says hello first.
const LISTENS_FOR: u32 = 40;

/// The dispositions that colleagues choose from.
pub(super) const OF_SOLUTIONS: [&str; 4] = ["solved", "solved", "handed-on", "call-back"];
const OF_THE_SHOP: [&str; 4] = ["solved", "solved", "returned", "call-back"];

/// One in so many has a break after a call.
const BREAKS: u32 = 8;

/// This colleague cuts off the first caller and then one in so many, so that quality inspection finds something.
const HASTY: (&str, u32) = ("emil", 10);

/// See the file.
#[derive(Debug)]
pub(super) struct AtWork {
    who: &'static Colleague,
    dispositions: [&'static str; 4],
    phone: Phone,
    desk: Option<Client>,
    /// What is done when.
    next: Option<(Instant, Next)>,
    talks: u32,
}

#[derive(Clone, Debug)]
enum Next {
    LiftPhone,
    BeReady,
    HangUp { call: String },
    Finish { call: String },
}

impl AtWork {
    /// Everybody, with their phones, and not at their desks yet.
    pub(super) fn all(solution: Option<Solution>, ip: IpAddr) -> std::io::Result<Vec<Self>> {
        let dispositions = if solution.is_some() { OF_SOLUTIONS } else { OF_THE_SHOP };
        let one = |who| {
            Ok(Self { who, dispositions, phone: Phone::new(ip)?, desk: None, next: None, talks: 0 })
        };
        Cast::staff(solution).map(one).collect()
    }

    pub(super) fn id(&self) -> &'static str {
        self.who.id
    }

    /// Where their phone is.
    pub(super) fn phone(&self) -> std::io::Result<SocketAddr> {
        self.phone.here()
    }

    /// Sits down at a desk.
    pub(super) fn sign_in(&mut self, servers: &[&str]) {
        let id = self.who.id;
        let only = Subscription {
            agents: vec![id.to_owned()],
            calls: Vec::new(),
            queues: Vec::new(),
            teams: Vec::new(),
        };
        let options =
            Options { sign_in: Some(true), subscribe: Some(only), ..Options::new(servers, id, id) };
        let (client, mut news) = Client::start(options);
        // The state of everybody is told to one who watches.
        tokio::spawn(async move { while news.next().await.is_some() {} });
        self.desk = Some(client);
    }

    /// The centre says what this colleague is doing now.
    pub(super) fn is(&mut self, state: State, call: Option<&str>) {
        let next = match (state, call) {
            (State::NotReady, _) => Some((pause(1..4), Next::BeReady)),
            (State::Talking, Some(call)) if self.who.id == HASTY.0 => {
                self.talks += 1;
                let hang_up = (pause(8..10), Next::HangUp { call: call.to_owned() });
                (self.talks % HASTY.1 == 1).then_some(hang_up)
            }
            (State::WrapUp, Some(call)) => {
                Some((pause(4..12), Next::Finish { call: call.to_owned() }))
            }
            _ => None,
        };
        if next.is_some() {
            self.next = next;
        }
    }

    /// Whether they work in campaigns only.
    pub(super) fn is_outbound(&self) -> bool {
        self.who.is_outbound()
    }

    /// The customer is on the line of an agent who has picked up before.
    pub(super) fn begin_talk(&mut self) {
        self.phone.talk = Some(Talk::new(self.who.lines, LISTENS_FOR));
    }

    /// The next 20 ms.
    pub(super) fn step(&mut self) {
        let (rings, _) = self.phone.step();
        if rings && self.is_outbound() {
            // A customer may be waiting, and is abandoned after two seconds.
            (self.phone.talk, self.next) = (None, None);
            self.phone.answer();
        } else if rings {
            self.next = Some((pause(1..3), Next::LiftPhone));
        }
        let Some((_, next)) = self.next.take_if(|(at, _)| *at <= Instant::now()) else { return };
        match next {
            Next::LiftPhone => {
                self.phone.talk = Some(Talk::new(self.who.lines, GREETS_AFTER));
                self.phone.answer();
            }
            Next::BeReady => self.does(Do::Ready { agent: None }),
            Next::HangUp { call } => self.does(Do::HangUp { call }),
            Next::Finish { .. } if self.is_outbound() => self.does(Do::EndWrapUp),
            Next::Finish { call } => self.finishes(call),
        }
    }

    fn finishes(&mut self, call: String) {
        let mut lot = rand::rng();
        let disposition =
            self.dispositions[lot.random_range(0..self.dispositions.len())].to_owned();
        self.does(Do::Dispose { call, disposition, note: None });
        self.does(Do::EndWrapUp);
        if lot.random_ratio(1, BREAKS) {
            self.does(Do::NotReady { agent: None, reason: "break".to_owned() });
            self.next = Some((pause(20..40), Next::BeReady));
        }
    }

    fn does(&self, command: Do) {
        if let Some(desk) = &self.desk {
            // What is refused has been overtaken by what happened meanwhile.
            tokio::spawn(desk.command(command));
        }
    }
}

/// In so many seconds.
fn pause(seconds: std::ops::Range<u64>) -> Instant {
    let ms = rand::rng().random_range(seconds.start * 1_000..seconds.end * 1_000);
    Instant::now() + Duration::from_millis(ms)
}
