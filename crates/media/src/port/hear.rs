//! What arrives at a port: whose it is, what it is, and the digits in it.

use std::net::SocketAddr;
use std::ops::Range;
use std::time::{Duration, Instant};

use super::seat::Seat;
use super::{Format, Output, Port};
use crate::codec::{CodecKind, Decoder};
use crate::dtmf::{Digit, DtmfDetector};
use crate::frame::{FRAME_SAMPLES_MAX, Rate};
use crate::heard_keys::Form;
use crate::rtcp::{self, Part};
use crate::rtp::{Header, NotRtp, Packet};
use crate::session::{Arrival, Origin, Verdict};
use crate::telephone_event::{EVENT_BYTES, Event, Press};

/// The payload type of comfort noise (RFC 3389 §4).
const COMFORT_NOISE: u8 = 13;

/// The first dynamic payload type (RFC 3551 §3).
const DYNAMIC: u8 = 96;

/// The most frames that are concealed for one gap; beyond 60 ms it is noise.
const CONCEALED_MAX: u16 = 3;

/// How long a key is down whose end is not told.
const KEY_MS: u32 = 100;

/// The least time from one telling that a peer is silent to the next. A request that nobody answers
/// is given up after 32 s (RFC 3261 §17.1.1.2), so there is one question at a time.
const TOLD_AGAIN: Duration = Duration::from_secs(40);

/// A packet that a port took from its peer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Heard {
    /// Its header.
    pub header: Header,
    /// Its payload in the datagram.
    pub payload: Range<usize>,
    /// What it carries.
    pub what: What,
    /// The stream that it belongs to.
    pub origin: Origin,
    /// The codec that the peer speaks.
    pub codec: CodecKind,
    /// Packets lost directly before it.
    pub lost: u16,
}

/// What a packet carries.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum What {
    /// Audio, in order.
    Audio,
    /// Audio that a later packet overtook: good for a relay and a recording, too late for a
    /// decoder.
    LateAudio,
    /// A telephone-event.
    Event,
    /// Comfort noise.
    Comfort,
}

/// Why a datagram was not taken.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Refused {
    /// Neither RTP nor RTCP.
    Malformed,
    /// RTCP, for [`Port::handle_rtcp`].
    Rtcp,
    /// Not from the peer.
    Stray,
    /// A duplicate, or of a stream that has ended.
    Stale,
    /// The peer should not send (the direction), or not with this payload type.
    Unwanted,
}

/// Decoders by rate, and the tone detector.
#[derive(Debug)]
pub(super) struct Ears {
    decoders: Vec<Decoder>,
    detector: DtmfDetector,
    /// The tone that sounds, and since when.
    tone: Option<(Digit, Instant)>,
    /// The samples of the last frame at 8 kHz, for the length of what is lost.
    frame_ms: u32,
}

/// Audio is steady when it has come for so long without a pause of [`PAUSE`].
const STEADY: Duration = Duration::from_secs(3);
const PAUSE: Duration = Duration::from_millis(500);

impl Port {
    /// A datagram at the RTP socket.
    pub fn handle_rtp(
        &mut self,
        datagram: &[u8],
        source: SocketAddr,
        now: Instant,
    ) -> Result<Heard, Refused> {
        let Packet { header, payload } = Packet::parse(datagram).map_err(|not| match not {
            NotRtp::Rtcp => Refused::Rtcp,
            NotRtp::Version { .. } | NotRtp::Length { .. } => Refused::Malformed,
        })?;
        match self.latch.judge(source, header.ssrc, now) {
            Verdict::Accept => (),
            Verdict::Stray => return Err(Refused::Stray),
        }
        let arrival = self.receiver.receive(&header, now);
        let lost = match arrival {
            Arrival::Duplicate | Arrival::Refused => return Err(Refused::Stale),
            Arrival::First => {
                self.restart_hearing(now);
                0
            }
            Arrival::Newest { lost } => lost,
            Arrival::Late => 0,
        };
        if now - self.silence.heard > PAUSE {
            self.silence.steady_since = now;
        }
        self.silence.was_steady |= now - self.silence.steady_since >= STEADY;
        self.silence.heard = now;
        self.is_alive(now);
        if !self.plan.direction.receives() {
            return Err(Refused::Unwanted);
        }
        let said = &datagram[payload.clone()];
        let what = match self.format(header.payload_type, said) {
            Some(Format::Event) => {
                let clock_hz = self.event_clock_hz();
                self.listener.handle_event(&header, said, clock_hz, now);
                self.collect_presses(now);
                What::Event
            }
            Some(Format::Audio(kind)) => {
                if kind != self.speaks {
                    // A straggler from before a change of codec must not change it back.
                    if arrival == Arrival::Late {
                        return Err(Refused::Stale);
                    }
                    self.speaks_another(kind);
                }
                if arrival == Arrival::Late { What::LateAudio } else { What::Audio }
            }
            None if header.payload_type == COMFORT_NOISE => What::Comfort,
            None => return Err(Refused::Unwanted),
        };
        let origin = Origin { ssrc: header.ssrc, streams: self.receiver.streams() };
        Ok(Heard { header, payload, what, origin, codec: self.speaks, lost })
    }

    /// A key that the peer told by its signalling. What is on no keypad, as a hook flash, is passed
    /// over.
    pub fn handle_key(&mut self, key: char, now: Instant) {
        if Digit::from_char(key).is_none() {
            return;
        }
        if self.presses(key, Form::Signalling, now) {
            self.tell(Output::KeyUp(key, KEY_MS));
        }
        self.heard_keys.goes_up(key, Form::Signalling, now);
    }

    /// Whether [`Port::handle_pcm`] needs what [`Port::decode`] gives at 8 kHz.
    pub fn needs_samples(&self) -> bool {
        self.listens_for_tones() || self.is_detecting() || self.plan.streams
    }

    /// Whether the port listens for keys in the audio.
    pub fn listens_for_tones(&self) -> bool {
        self.plan.hears_tones && !self.events_heard
    }

    /// The samples of a packet, what was lost before it included, into `pcm`; `None` when it
    /// cannot be decoded. At most once for each packet and rate.
    pub fn decode<'a>(
        &mut self,
        heard: &Heard,
        payload: &[u8],
        rate: Rate,
        pcm: &'a mut [i16; FRAME_SAMPLES_MAX],
    ) -> Option<&'a [i16]> {
        let ears = self.ears.get_or_insert_with(|| Box::new(Ears::new()));
        let at = match ears.decoders.iter().position(|decoder| decoder.rate() == rate) {
            Some(at) => at,
            None => {
                ears.decoders.push(Decoder::new(heard.codec, rate).ok()?);
                ears.decoders.len() - 1
            }
        };
        let decoder = &mut ears.decoders[at];
        let frame = rate.samples(ears.frame_ms);
        let mut at = 0;
        for _ in 0..heard.lost.min(CONCEALED_MAX) {
            if at + 2 * frame <= pcm.len() {
                decoder.conceal(&mut pcm[at..at + frame]);
                at += frame;
            }
        }
        let decoded = decoder.decode(payload, &mut pcm[at..]).ok()?;
        ears.frame_ms = (decoded / rate.samples(1)) as u32;
        Some(&pcm[..at + decoded])
    }

    /// Listens for keys, and for who has answered, in samples at 8 kHz.
    pub fn handle_pcm(&mut self, pcm: &[i16], now: Instant) {
        self.detect_in(pcm, now);
        let hears_keys = self.listens_for_tones();
        let Some(ears) = self.ears.as_mut().filter(|_| hears_keys) else {
            return;
        };
        ears.detector.handle_pcm(pcm);
        let sounds = ears.detector.sounds();
        let over = ears.tone.take_if(|(digit, _)| sounds != Some(*digit));
        if let Some((digit, since)) = over {
            let ms = (now - since).as_millis() as u32;
            self.tell(Output::KeyUp(digit.as_char(), ms));
        }
        while let Some(digit) = self.ears.as_mut().and_then(|ears| ears.detector.poll_digit()) {
            let key = digit.as_char();
            self.presses(key, Form::Tone, now);
            self.heard_keys.goes_up(key, Form::Tone, now);
            if let Some(ears) = &mut self.ears {
                ears.tone = Some((digit, now));
            }
        }
    }

    /// A datagram at the RTCP socket, or RTCP at the RTP socket. False when it is not the peer's.
    pub fn handle_rtcp(&mut self, datagram: &[u8], source: SocketAddr, now: Instant) -> bool {
        // Reports may come from another port than RTP, but not from another host.
        if self.destination().is_none_or(|peer| peer.ip() != source.ip()) {
            return false;
        }
        let Ok(parts) = rtcp::parts(datagram) else {
            return false;
        };
        self.rtcp_source = Some(source);
        self.is_alive(now);
        for part in parts {
            match part {
                Part::SenderReport { ssrc, ntp } => self.receiver.sender_report(ssrc, ntp, now),
                Part::Block(block) if block.ssrc == self.sender.state().ssrc => {
                    self.peer_reports.add(&block, self.clock_hz(), now);
                }
                Part::Block(_) | Part::Goodbye { .. } => (),
            }
        }
        true
    }

    /// Whether the peer was heard within so long. A new port counts as heard when it began.
    pub fn was_heard(&self, within: Duration, now: Instant) -> bool {
        now.saturating_duration_since(self.silence.heard) <= within
    }

    /// Ends what time ends: a key press whose end was lost, the patience with a silent peer.
    pub fn handle_timeout(&mut self, now: Instant) {
        self.listener.handle_timeout(now);
        self.collect_presses(now);
        let Some(patience) = self.plan.patience else {
            return;
        };
        let shorter = self.plan.patience_if_steady.filter(|_| self.silence.was_steady);
        let patience = shorter.map_or(patience, |shorter| shorter.min(patience));
        let silent = now - self.silence.alive;
        let is_due = |told: Instant| now - told >= patience.max(TOLD_AGAIN);
        if silent >= patience && self.silence.told.is_none_or(is_due) {
            self.silence.told = Some(now);
            self.tell(Output::Quiet(silent));
        }
    }

    pub(super) fn is_alive(&mut self, now: Instant) {
        (self.silence.alive, self.silence.told) = (now, None);
    }

    /// What a packet carries by its payload type. Some send under the number that they gave
    /// themselves, though it means something else to us (RFC 3264 §6.1): an event has four bytes and
    /// audio more. Events are taken under any dynamic number that has no meaning.
    fn format(&self, payload_type: u8, payload: &[u8]) -> Option<Format> {
        let own = self.plan.codec;
        let mut also = self.plan.also.iter().filter(|(number, _)| *number == payload_type);
        if payload.len() == EVENT_BYTES {
            let may_be = also.clone().any(|(_, format)| *format == Format::Event);
            let is_known = payload_type == own.receive_payload_type || also.clone().count() > 0;
            let is_one = || Event::read(payload).is_some_and(|event| event.key().is_some());
            if may_be || payload_type >= DYNAMIC && !is_known && is_one() {
                return Some(Format::Event);
            }
        }
        if payload_type == own.receive_payload_type {
            return Some(Format::Audio(own.kind));
        }
        let first = also.clone().next();
        also.find(|(_, format)| *format != Format::Event).or(first).map(|(_, format)| *format)
    }

    /// The peer changes to another codec of those that were agreed on.
    fn speaks_another(&mut self, kind: CodecKind) {
        self.speaks = kind;
        self.receiver.set_clock(kind.rtp_clock_hz());
        self.ears = None;
        if self.seat.is_some() {
            self.seat = Seat::new(kind, self.plan.codec.kind);
        }
    }

    fn restart_hearing(&mut self, now: Instant) {
        self.listener.restart();
        self.collect_presses(now);
        self.ears = None;
        if let Some(seat) = &mut self.seat {
            seat.restart();
        }
    }

    fn collect_presses(&mut self, now: Instant) {
        while let Some(press) = self.listener.poll_output() {
            match press {
                Press::Down { key } => {
                    self.events_heard = true;
                    self.presses(key, Form::Event, now);
                }
                Press::Up { key, ms } => {
                    self.heard_keys.goes_up(key, Form::Event, now);
                    self.tell(Output::KeyUp(key, ms));
                }
            }
        }
    }

    /// Tells a press, unless it was told in another form.
    fn presses(&mut self, key: char, form: Form, now: Instant) -> bool {
        let is_new = self.heard_keys.goes_down(key, form, now);
        if is_new {
            self.tell(Output::Digit(key, form));
        }
        is_new
    }
}

impl Ears {
    fn new() -> Self {
        Self { decoders: Vec::new(), detector: DtmfDetector::new(), tone: None, frame_ms: 20 }
    }
}
