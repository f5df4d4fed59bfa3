//! Early media or our own ringback tone: what a caller hears until the called party answers.
//!
//! An SDP in a provisional response does not promise any audio, so the choice is made by the packets
//! (RFC 3960 §3.2), here where they arrive. Signalling only says whether a 180 has come:
//!
//! | so far | before a 180 | after a 180 |
//! |---|---|---|
//! | no packets | the tone | the tone |
//! | only silent packets | the packets | the tone |
//! | sound | the packets, for good | the packets, and the tone after a long silence |
//!
//! The RFC's example policy plays no tone before a 180. We do, because some trunks never send one.

use std::time::{Duration, Instant};

use super::{Heard, Port, Source, What};
use crate::codec::Decoder;
use crate::frame::{FRAME_SAMPLES_MAX, Rate};
use crate::voice::VoiceDetector;

/// How long early media is waited for, so that no scrap of our tone precedes an announcement.
const FIRST_PACKET_WAIT: Duration = Duration::from_millis(500);

/// The silence after which the far end's sound has ended. Ringback tones pause for up to 5 s, and the
/// detector reports a sound only twice a second.
const PAUSE_MAX: Duration = Duration::from_secs(6);

/// What the called party has sent.
#[derive(Debug)]
pub(super) struct EarlyMedia {
    began: Instant,
    state: State,
    decoder: Option<Decoder>,
    detector: VoiceDetector,
}

#[derive(Clone, Copy, Debug)]
enum State {
    /// No sound yet. `packet` is when the last audio packet came, or when the wait began.
    Silent { packet: Instant },
    /// There was sound, most recently at `last`.
    Sounded { last: Instant },
}

impl EarlyMedia {
    pub(super) fn new(now: Instant) -> Self {
        let (state, detector) = (State::Silent { packet: now }, VoiceDetector::new(Rate::Khz8));
        Self { began: now, state, decoder: None, detector }
    }

    fn handle_audio(&mut self, heard: &Heard, payload: &[u8], now: Instant) {
        if self.decoder.as_ref().is_none_or(|decoder| decoder.kind() != heard.codec) {
            self.decoder = Decoder::new(heard.codec, Rate::Khz8).ok();
        }
        let mut pcm = [0; FRAME_SAMPLES_MAX];
        let samples = self.decoder.as_mut().and_then(|it| it.decode(payload, &mut pcm).ok());
        if self.detector.handle_pcm(&pcm[..samples.unwrap_or(0)]) {
            self.state = State::Sounded { last: now };
        } else if let State::Silent { packet } = &mut self.state {
            *packet = now;
        }
    }

    /// From when our tone is played if nothing more arrives.
    fn rings_from(&self, alerting: bool) -> Option<Instant> {
        match self.state {
            State::Silent { .. } if alerting => Some(self.began + FIRST_PACKET_WAIT),
            State::Silent { packet } => Some(packet + FIRST_PACKET_WAIT),
            // "This number is not in service" must not be followed by ringing.
            State::Sounded { last } => alerting.then(|| last + PAUSE_MAX),
        }
    }
}

impl Port {
    /// A packet of the port that this one hears, before it is relayed or translated. Does nothing
    /// unless the source is [`Source::Early`].
    pub fn handle_early_media(&mut self, heard: &Heard, payload: &[u8], now: Instant) {
        if let (Some(early), What::Audio) = (&mut self.early, heard.what) {
            early.handle_audio(heard, payload, now);
            self.choose_ringback(now);
        }
    }

    /// Whether the tone plays or may still begin.
    pub(super) fn may_ring(&self) -> bool {
        self.rings_from().is_some()
    }

    /// Begins or ends the tone.
    pub(super) fn choose_ringback(&mut self, now: Instant) {
        let rings = self.rings_from().is_some_and(|from| from <= now);
        if self.early.is_some() && rings != self.playing.is_some() {
            self.playing = rings.then(Box::default);
            self.sender.interrupt();
        }
    }

    fn rings_from(&self) -> Option<Instant> {
        let alerting = matches!(self.plan.source, Source::Early { alerting: true, .. });
        self.early.as_ref()?.rings_from(alerting)
    }
}
