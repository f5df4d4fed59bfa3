//! A media port: what one leg of a call hears and says, as a machine.
//!
//! Joins the machines of [`crate::session`], [`crate::telephone_event`], [`crate::jitter`] and
//! the codecs by a [`PortPlan`]. Holds no socket and no other port: a packet that arrives at one
//! port becomes a [`Heard`], which the engine offers to the ports that relay it. The packet path
//! works in the caller's buffers and, for a relay within one codec, touches nothing but the
//! header.
//!
//! Read `plan`, then this file, then `hear` (what arrives), `say` (what leaves), `playing`,
//! `early`, `translate`, `seat`, `detection` and `fax`.

mod detection;
mod early;
mod fax;
mod feed;
mod hear;
mod plan;
mod playing;
mod say;
mod seat;
mod translate;

use std::collections::VecDeque;
use std::net::SocketAddr;
use std::time::{Duration, Instant};

pub use fax::{FaxInput, FaxOutput, FaxTransport};
pub use feed::Feed;
pub use hear::{Heard, Refused, What};
pub use plan::{
    CodecSpec, Direction, EventSpec, Format, PortKey, PortPlan, PortState, RecordTap, SendDigits,
    Source,
};
pub use say::PACKET_BYTES_MAX;

use crate::answer_detection::{Awaited, Verdict};
use crate::codec::{CodecKind, Encoder};
use crate::dtmf::ToneMute;
use crate::frame::Rate;
use crate::heard_keys::{Form, HeardKeys};
use crate::quality::{PACKETS_MIN, PeerReports, Quality};
use crate::session::{Latch, Receiver, Reception, Sender, SenderState};
use crate::telephone_event::{Keypad, Listener};

use self::detection::Detection;
use self::early::EarlyMedia;
use self::hear::Ears;
use self::playing::Playing;
use self::seat::Seat;
use self::translate::Translator;

/// Outputs that wait to be polled. The engine polls after every input, of which none makes more
/// than a few; past it new ones are dropped.
const OUTPUTS_MAX: usize = 32;

/// One leg's media.
#[derive(Debug)]
pub struct Port {
    plan: PortPlan,
    latch: Latch,
    receiver: Receiver,
    sender: Sender,
    listener: Listener,
    heard_keys: HeardKeys,
    /// A telephone-event has arrived: tones are not listened for any more.
    events_heard: bool,
    /// The codec of the last packet of audio: one of those that were agreed on.
    speaks: CodecKind,
    /// Decoders and the tone detector, while something needs samples.
    ears: Option<Box<Ears>>,
    /// The encoder and its framing, while the source speaks another codec.
    translator: Option<Box<Translator>>,
    playing: Option<Box<Playing>>,
    /// What the source has sent, while it is a [`Source::Early`].
    early: Option<Box<EarlyMedia>>,
    seat: Option<Box<Seat>>,
    keypad: Option<Box<Keys>>,
    tone_mute: Option<Box<ToneMute>>,
    detection: Detection,
    /// Where RTCP of the peer comes from.
    rtcp_source: Option<SocketAddr>,
    peer_reports: PeerReports,
    silence: Silence,
    outputs: VecDeque<Output>,
}

/// What a port tells its call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Output {
    /// The peer pressed a key: once for each press, in whatever forms it tells that.
    Digit(char, Form),
    /// A key that was pressed went up after so many milliseconds.
    KeyUp(char, u32),
    /// The peer is to be told this key by its signalling now.
    Signal(char),
    /// The playing with this number is over.
    Played(u64),
    /// Nothing has arrived for so long, which is longer than the plan's patience.
    Quiet(Duration),
    /// Who has answered. Told again with each later plan that still asks for it.
    Answered(Awaited, Verdict),
}

/// The peer's silence and ours.
#[derive(Debug)]
struct Silence {
    /// When audio of the peer last came, or could first have come.
    heard: Instant,
    /// When there was any sign of it, RTCP too; or since when it is watched.
    alive: Instant,
    /// Since when its audio has come without a pause.
    steady_since: Instant,
    /// Whether that has ever lasted for some seconds.
    was_steady: bool,
    /// When its silence was told last.
    told: Option<Instant>,
    /// When we last sent something.
    sent: Option<Instant>,
    reported: Option<Instant>,
}

/// Digits being sent.
#[derive(Debug, Default)]
struct Keys {
    /// What was sent last of the plan's digits.
    seq: Option<u64>,
    keypad: Keypad,
    /// The timestamp of the press in progress.
    timestamp: u32,
    /// For a peer that takes tones only.
    encoder: Option<Encoder>,
    /// How many samples of the tone in progress there were; none when it has ended.
    sounds: Option<usize>,
}

impl Port {
    /// A port that follows `plan`. Its output stream begins after `stream`: random numbers, or
    /// those of the node that had the port before.
    pub fn new(plan: PortPlan, stream: SenderState, now: Instant) -> Self {
        let clock_hz = plan.codec.kind.rtp_clock_hz();
        let mut port = Self {
            latch: Latch::new(plan.remote),
            receiver: Receiver::new(clock_hz),
            sender: Sender::new(stream, clock_hz),
            listener: Listener::default(),
            heard_keys: HeardKeys::default(),
            events_heard: false,
            speaks: plan.codec.kind,
            ears: None,
            translator: None,
            playing: None,
            early: None,
            seat: None,
            keypad: None,
            tone_mute: None,
            detection: Detection::Off,
            rtcp_source: None,
            peer_reports: PeerReports::default(),
            silence: Silence {
                heard: now,
                alive: now,
                steady_since: now,
                was_steady: false,
                told: None,
                sent: None,
                reported: None,
            },
            outputs: VecDeque::new(),
            plan,
        };
        port.begin_source(now);
        port.take_seat();
        port.begin_digits();
        port.plan_detection(None, now);
        port
    }

    /// Continues where another node's port left off. Before the first packet.
    pub fn resume(&mut self, state: &PortState) {
        self.sender = Sender::new(state.stream(), self.clock_hz());
        self.latch.resume(state.latched);
    }

    /// Replaces the plan. What is the same in both goes on untouched.
    pub fn apply(&mut self, plan: PortPlan, now: Instant) {
        let before = std::mem::replace(&mut self.plan, plan);
        if before.codec != self.plan.codec {
            self.receiver.set_clock(self.clock_hz());
            self.sender.set_clock(self.clock_hz());
            (self.ears, self.translator, self.seat) = (None, None, None);
            self.speaks = self.plan.codec.kind;
        }
        if before.remote != self.plan.remote || before.negotiation != self.plan.negotiation {
            self.latch.renegotiate(self.plan.remote);
            self.rtcp_source = None;
        }
        if before.direction.receives() != self.plan.direction.receives() {
            self.silence.heard = now;
        }
        // Who held in silence has a moment to speak.
        let watched = |plan: &PortPlan| (plan.patience, plan.patience_if_steady, plan.direction);
        if watched(&before) != watched(&self.plan) {
            (self.silence.alive, self.silence.told) = (now, None);
        }
        // The packets that were held back are not to look like a loss.
        if before.direction.sends() != self.plan.direction.sends() {
            self.sender.interrupt();
        }
        if before.source.differs(&self.plan.source) {
            self.sender.interrupt();
            self.translator = None;
            self.begin_source(now);
        }
        self.tone_mute.take_if(|_| !self.plan.mutes_keys);
        self.take_seat();
        self.begin_digits();
        self.plan_detection(before.detects, now);
    }

    /// What the port is to do.
    pub fn plan(&self) -> &PortPlan {
        &self.plan
    }

    /// Where packets go; `None` while there is nowhere.
    pub fn destination(&self) -> Option<SocketAddr> {
        self.latch.destination()
    }

    /// What another node needs to continue this port.
    pub fn state(&self) -> PortState {
        let SenderState { ssrc, sequence, timestamp } = self.sender.state();
        PortState { ssrc, sequence, timestamp, latched: self.latch.peer() }
    }

    /// What has arrived.
    pub fn reception(&self) -> Reception {
        self.receiver.reception()
    }

    /// The quality so far, if there was enough audio to rate it.
    pub fn quality(&self) -> Option<Quality> {
        let packets_received = self.reception().packets;
        let packets_sent = self.sender.counts().0.into();
        (packets_received.max(packets_sent) >= PACKETS_MIN).then(|| Quality {
            codec: self.speaks,
            packets_received,
            packets_sent,
            received: self.receiver.impairment(),
            sent: self.peer_reports.impairment(),
            round_trip: self.peer_reports.round_trip(),
        })
    }

    /// The next thing to tell.
    pub fn poll_output(&mut self) -> Option<Output> {
        self.outputs.pop_front()
    }

    /// The PCM rate at which this port would take audio from a port that speaks another codec:
    /// no higher than either needs.
    pub fn rate_from(&self, other: CodecKind) -> Rate {
        self.plan.codec.kind.natural_rate().min(other.natural_rate())
    }

    fn begin_source(&mut self, now: Instant) {
        let is_early = matches!(self.plan.source, Source::Early { .. });
        self.early = is_early.then(|| Box::new(EarlyMedia::new(now)));
        self.playing = Playing::begin(&self.plan.source);
    }

    /// Takes a seat where one is wanted, and leaves it where none is.
    fn take_seat(&mut self) {
        match (self.plan.conference(), &self.seat) {
            (Some(_), None) => self.seat = Seat::new(self.speaks, self.plan.codec.kind),
            (None, Some(_)) => self.seat = None,
            (Some(_), Some(_)) | (None, None) => {}
        }
    }

    fn begin_digits(&mut self) {
        let Some(send) = &self.plan.digits else {
            return;
        };
        let keys = self.keypad.get_or_insert_default();
        if keys.seq != Some(send.seq) {
            keys.seq = Some(send.seq);
            keys.keypad.press(&send.digits);
        }
    }

    fn clock_hz(&self) -> u32 {
        self.plan.codec.kind.rtp_clock_hz()
    }

    fn tell(&mut self, output: Output) {
        if self.outputs.len() < OUTPUTS_MAX {
            self.outputs.push_back(output);
        }
    }
}

#[cfg(test)]
mod tests;
