//! Finds out who or what has answered a call, from timing and tones. It understands no words.
//!
//! Audio is judged in windows of 20 ms. `tones` finds beeps and network tones, `speech` measures how
//! long somebody has talked, and this file turns both into one [`Verdict`]. Whatever is unclear counts
//! as a person: hanging up on one costs more than giving a mailbox to an agent.
//!
//! The same detector listens to early media and to voice messages, for the tones that `network` knows.

mod network;
mod speech;
mod tones;

use self::speech::Speech;
pub use self::speech::sounds_like_speech;
use self::tones::{Signal, Tones};
use crate::frame::{FRAME_MS, FRAME_SAMPLES_8K, Rate};
use crate::voice::VoiceDetector;

/// Silence from the start that counts as a person who has said nothing.
const INITIAL_SILENCE_MS: u32 = 2_500;
/// The same after a ring. Ringback tones pause for up to 5 s.
const RING_PAUSE_MS: u32 = 6_000;
/// A greeting up to this length, such as "Hello?", is over after [`SHORT_PAUSE_MS`].
const SHORT_GREETING_MS: u32 = 1_200;
const SHORT_PAUSE_MS: u32 = 700;
/// The pause that ends a longer greeting. Recordings seldom pause as long between sentences.
const LONG_PAUSE_MS: u32 = 1_000;
/// Speech of this length may be a recording, unless much of it is pauses.
const RECORDING_MS: u32 = 4_000;
/// A longer recording is no call screening.
const SCREENING_MS_MAX: u32 = 12_000;
/// The pause that ends a greeting which may be a recording. It leaves 0.8 s of the 2 s for connecting an agent.
const UNSURE_PAUSE_MS: u32 = 1_200;
/// A person seldom talks over a message for this long.
const TALKS_ON_MS: u32 = 2_000;
/// How long a beep is waited for after a recording.
const BEEP_WAIT_MS: u32 = 2_500;
/// A recording that still has no beep this long after the start is a menu.
const LISTEN_MS_MAX: u32 = 35_000;

/// Who or what has answered.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// A person, or the detector is not sure.
    Person {
        /// Since the greeting ended; 0 if there was none.
        ago_ms: u32,
    },
    /// A mailbox whose beep has just ended.
    Mailbox,
    /// A long, fluent greeting without a beep: a receptionist, a call screening, or a mailbox that pauses.
    Unsure {
        /// Since the greeting ended.
        ago_ms: u32,
    },
    /// Speech goes on after the first verdict.
    TalksOn,
    /// A long recording without a beep.
    Menu,
    /// After the answer: a fax, or any tone of the network other than a dead number's.
    Unavailable,
    /// Special information tones that say that the number does not exist.
    DeadNumber,
    /// Before the answer: special information tones that say that the network has failed.
    Congestion,
    /// A busy tone, before the answer or in a message.
    Busy,
    /// A sound that is no tone, before the answer or in a message. It comes up to twice a second, and the detector goes on.
    Sound,
}

/// What is being waited for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Awaited {
    /// Whoever has just answered. Silence counts as a person.
    Answer,
    /// The person behind a call screening. Silence and further announcements give no verdict.
    AfterScreening,
    /// The end of a greeting that is known to be a mailbox's: its beep, or a long silence.
    Beep,
    /// A sign that the greeting has only paused: a beep, or more speech.
    BeepOrSpeech,
    /// A beep, and nothing else.
    BeepOnly,
    /// Like `Answer`, for a cluster that hangs up on an unsure verdict. That verdict waits longer for a beep.
    AnswerInVersion5,
    /// The network's tones before the answer. Ringback, music and silence give no final verdict.
    EarlyMedia,
    /// A caller's message, and the busy tone that an analogue gateway plays when they have hung up.
    Message,
}

/// Listens to the called side of one call. Allocates nothing.
#[derive(Clone, Debug)]
pub struct AnswerDetector {
    awaited: Awaited,
    /// The previous window, and the one being filled.
    samples: [f32; 2 * FRAME_SAMPLES_8K],
    filled: usize,
    /// The audio judged so far. All other times are on this clock.
    now_ms: u32,
    /// When silence begins to count as a person.
    silent_person_ms: u32,
    speech: Speech,
    tones: Tones,
    voice: VoiceDetector,
    verdict: Option<Verdict>,
}

impl AnswerDetector {
    /// A detector that has heard nothing yet.
    #[must_use]
    pub fn new(awaited: Awaited) -> Self {
        Self {
            awaited,
            samples: [0.0; 2 * FRAME_SAMPLES_8K],
            filled: 0,
            now_ms: 0,
            silent_person_ms: INITIAL_SILENCE_MS,
            speech: Speech::new(),
            tones: Tones::default(),
            voice: VoiceDetector::new(Rate::Khz8),
            verdict: None,
        }
    }

    /// Takes the next samples at 8 kHz, in pieces of any length. Pass zeros for audio that never
    /// arrived. Once there is a verdict other than [`Verdict::Sound`], this and every later call returns it.
    pub fn handle_pcm(&mut self, pcm: &[i16]) -> Option<Verdict> {
        let mut sound = None;
        for sample in pcm {
            if self.verdict.is_some() {
                break;
            }
            self.samples[FRAME_SAMPLES_8K + self.filled] = f32::from(*sample);
            self.filled += 1;
            if self.filled == FRAME_SAMPLES_8K {
                self.verdict = self.judge_window();
                sound = self.verdict.take_if(|verdict| *verdict == Verdict::Sound).or(sound);
                self.samples.copy_within(FRAME_SAMPLES_8K.., 0);
                self.filled = 0;
            }
        }
        self.verdict.or(sound)
    }

    fn judge_window(&mut self) -> Option<Verdict> {
        self.now_ms = self.now_ms.saturating_add(FRAME_MS);
        let level = level(&self.samples[FRAME_SAMPLES_8K..]);
        let is_loud = self.speech.is_loud(level);
        let signal = self.tones.handle_window(&self.samples, is_loud, self.now_ms);
        if !self.tones.is_sounding() {
            self.speech.learn_noise(level);
        }
        self.speech.handle_window(level, is_loud, self.now_ms);
        let network = self.tones.network.verdict;
        match self.awaited {
            Awaited::EarlyMedia => {
                return network.or_else(|| self.judge_sound(self.tones.is_sounding()));
            }
            Awaited::Message => {
                let busy = network.filter(|verdict| *verdict == Verdict::Busy);
                return busy.or_else(|| self.judge_sound(self.tones.may_be_busy()));
            }
            Awaited::BeepOrSpeech | Awaited::BeepOnly => return self.judge_afterwards(signal),
            Awaited::Answer
            | Awaited::AfterScreening
            | Awaited::Beep
            | Awaited::AnswerInVersion5 => (),
        }
        match signal {
            Some(Signal::Unavailable) if network == Some(Verdict::DeadNumber) => network,
            Some(Signal::LowBeep) if self.awaited == Awaited::Beep => Some(Verdict::Mailbox),
            Some(Signal::Unavailable) => Some(Verdict::Unavailable),
            Some(Signal::Beep) => Some(Verdict::Mailbox),
            // Alone, such a tone may as well be the end of a ring.
            Some(Signal::LowBeep) if self.speech.length_ms() > 2 * SHORT_GREETING_MS => {
                Some(Verdict::Mailbox)
            }
            Some(Signal::Ring | Signal::LowBeep) => {
                self.speech.forget();
                self.silent_person_ms = self.now_ms.saturating_add(RING_PAUSE_MS);
                None
            }
            None if self.tones.is_undecided() => None,
            None => self.judge_speech(),
        }
    }

    fn judge_sound(&mut self, is_tone: bool) -> Option<Verdict> {
        let window: [i16; FRAME_SAMPLES_8K] = std::array::from_fn(|at| {
            if is_tone { 0 } else { self.samples[FRAME_SAMPLES_8K + at] as i16 }
        });
        self.voice.handle_pcm(&window).then_some(Verdict::Sound)
    }

    /// After the first verdict, while a message plays.
    fn judge_afterwards(&mut self, signal: Option<Signal>) -> Option<Verdict> {
        if matches!(signal, Some(Signal::Beep | Signal::LowBeep)) {
            return Some(Verdict::Mailbox);
        }
        if self.speech.pause_ms(self.now_ms) >= Some(LONG_PAUSE_MS) {
            self.speech.forget();
        }
        // The next detector would miss a beep that has begun.
        let is_tone = self.tones.is_sounding() || self.tones.is_undecided();
        (self.awaited == Awaited::BeepOrSpeech
            && !is_tone
            && self.speech.length_ms() >= TALKS_ON_MS)
            .then_some(Verdict::TalksOn)
    }

    fn judge_speech(&mut self) -> Option<Verdict> {
        if self.awaited == Awaited::Beep {
            let is_over = self.speech.pause_ms(self.now_ms).unwrap_or(self.now_ms) >= BEEP_WAIT_MS;
            let is_endless = (self.now_ms >= LISTEN_MS_MAX).then_some(Verdict::Menu);
            return is_over.then_some(Verdict::Mailbox).or(is_endless);
        }
        let is_first = self.awaited != Awaited::AfterScreening;
        let Some(pause_ms) = self.speech.pause_ms(self.now_ms) else {
            let is_due = is_first && self.now_ms >= self.silent_person_ms;
            return is_due.then_some(Verdict::Person { ago_ms: 0 });
        };
        let length_ms = self.speech.length_ms();
        if length_ms < RECORDING_MS || !self.speech.is_fluent() {
            let needed =
                if length_ms <= SHORT_GREETING_MS { SHORT_PAUSE_MS } else { LONG_PAUSE_MS };
            // Somebody who keeps asking "Hello?" leaves no long pause.
            let is_due = pause_ms >= needed || length_ms >= RECORDING_MS && pause_ms >= 300;
            return is_due.then_some(Verdict::Person { ago_ms: pause_ms });
        }
        let may_be_person = self.awaited == Awaited::Answer && length_ms <= SCREENING_MS_MAX;
        let needed = if may_be_person { UNSURE_PAUSE_MS } else { BEEP_WAIT_MS };
        if pause_ms < needed {
            (self.now_ms >= LISTEN_MS_MAX).then_some(Verdict::Menu)
        } else if length_ms > SCREENING_MS_MAX {
            Some(Verdict::Menu)
        } else {
            self.speech.forget();
            is_first.then_some(Verdict::Unsure { ago_ms: pause_ms })
        }
    }
}

/// The level of some samples in dBm0. A sine of 0 dBm0 has an RMS of 16,080 (G.711 table 5).
fn level(samples: &[f32]) -> f32 {
    10.0 * ((energy(samples) / samples.len() as f32).max(1.0) / (16_080.0 * 16_080.0)).log10()
}

fn energy(samples: &[f32]) -> f32 {
    samples.iter().map(|sample| sample * sample).sum()
}
