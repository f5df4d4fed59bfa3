//! Finds beeps, ringback, busy tones, special information tones and a fax's answer tone.
//!
//! A vowel can put most of its energy into one harmonic, but it does not hold its pitch and level,
//! and it does not start and stop abruptly. DTMF has half of its energy in each of two frequencies.

use std::f32::consts::TAU;
use std::ops::RangeInclusive;

use super::network::Network;
use super::{energy, level};
use crate::frame::{FRAME_MS, FRAME_SAMPLES_8K};

/// A softer tone, in dBm0, is ignored.
const LEVEL_MIN: f32 = -38.0;
/// The share of a window's energy that a single tone has at its frequency.
const PURITY: f32 = 0.88;
/// The share that a call progress tone has in its band.
const BAND_SHARE: f32 = 0.85;
/// How far a steady tone strays from its mean, in Hz and in dB.
const DRIFT_HZ: f32 = 12.0;
const DRIFT_DB: f32 = 2.5;
/// A tone survives a disturbance of this length, such as a lost packet.
const DROPOUT_MS: u32 = 40;
/// The shortest tone.
const TONE_MS: u32 = 120;
/// The shortest beep that is recognised without silence around it.
const CLEAR_BEEP_MS: u32 = 300;
/// A beep is over when no other tone has followed for this long.
const BEEP_END_MS: u32 = 100;
/// The frequencies of beeps. Call progress tones lie below.
const BEEP_HZ: RangeInclusive<f32> = 520.0..=2_600.0;
/// The three special information tones, each ± 50 Hz (ITU-T E.180).
pub(super) const SPECIAL_HZ: [f32; 3] = [950.0, 1_400.0, 1_800.0];
/// A fax or modem answers with this tone (ITU-T T.30, V.25).
const FAX_HZ: f32 = 2_100.0;
/// The shortest ring.
const RING_MS: u32 = 320;
/// The longest burst of a busy tone, and the longest pause in it.
pub(super) const BUSY_MS_MAX: u32 = 800;
/// Bursts that make a busy tone. A double ring has two.
const BUSY_BURSTS: u32 = 3;
/// No ring and no beep lasts as long: it is the continuous tone of an unobtainable number.
const CONTINUOUS_MS: u32 = 4_000;

/// What the tones say.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Signal {
    /// A beep has ended.
    Beep,
    /// One short tone at the pitch of call progress tones has ended, and was not repeated.
    LowBeep,
    /// A ring has ended.
    Ring,
    /// Special information tones, a busy tone or a fax.
    Unavailable,
}

/// A steady tone.
#[derive(Clone, Copy, Debug)]
pub(super) struct Tone {
    pub(super) start_ms: u32,
    pub(super) end_ms: u32,
    /// The means of its windows.
    pub(super) hz: f32,
    level: f32,
    windows: f32,
    /// It began out of silence.
    pub(super) is_abrupt: bool,
}

/// Bursts of a call progress tone that follow each other closely.
#[derive(Clone, Copy, Debug)]
struct Cadence {
    last: Tone,
    bursts: u32,
    /// The last burst was a single frequency.
    is_pure: bool,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Tones {
    /// The single frequency that sounds.
    pure: Option<Tone>,
    /// The call progress tone that sounds, of one frequency or two.
    progress: Option<Tone>,
    /// A beep that has ended. It may be the first of several tones.
    beep: Option<Tone>,
    /// How many of the special information tones have come in order.
    special: usize,
    cadence: Option<Cadence>,
    /// When the last single frequency below those of beeps ended.
    low_end_ms: u32,
    /// When the line was last quiet.
    quiet_ms: u32,
    pub(super) network: Network,
}

impl Tone {
    pub(super) fn length_ms(&self) -> u32 {
        self.end_ms - self.start_ms
    }

    /// Continues `current` with a window, or replaces it. Returns a tone that has ended.
    fn follow(current: &mut Option<Self>, window: Option<Self>, now_ms: u32) -> Option<Self> {
        let Some(tone) = current else {
            *current = window;
            return None;
        };
        let fits = |window: &Self| {
            (window.hz - tone.hz).abs() <= DRIFT_HZ && (window.level - tone.level).abs() <= DRIFT_DB
        };
        if let Some(window) = window.filter(fits) {
            tone.windows += 1.0;
            tone.hz += (window.hz - tone.hz) / tone.windows;
            tone.level += (window.level - tone.level) / tone.windows;
            tone.end_ms = now_ms;
            return None;
        }
        if tone.length_ms() >= TONE_MS / 2 && now_ms - tone.end_ms <= DROPOUT_MS {
            return None;
        }
        std::mem::replace(current, window).filter(|tone| tone.length_ms() >= TONE_MS)
    }
}

impl Tones {
    /// Takes the last two windows. `is_loud` is about the second, which ends at `now_ms`.
    pub(super) fn handle_window(
        &mut self,
        samples: &[f32; 2 * FRAME_SAMPLES_8K],
        is_loud: bool,
        now_ms: u32,
    ) -> Option<Signal> {
        let window = &samples[FRAME_SAMPLES_8K..];
        let (start_ms, window_level) = (now_ms - FRAME_MS, level(window));
        let is_abrupt = start_ms - self.quiet_ms <= 3 * FRAME_MS;
        let tone =
            |hz, level| Tone { start_ms, end_ms: now_ms, hz, level, windows: 1.0, is_abrupt };
        let hz = (window_level >= LEVEL_MIN).then(|| frequency(window));
        let pure = hz.filter(|hz| share(window, *hz) >= PURITY).map(|hz| tone(hz, window_level));
        // Two frequencies beat, so only the level of both windows together is steady.
        let progress = hz
            .filter(|hz| (300.0..700.0).contains(hz) && is_call_progress(samples))
            .map(|_| tone(0.0, level(samples)));
        let is_quiet = !is_loud && pure.is_none() && progress.is_none();
        if is_quiet {
            self.quiet_ms = now_ms;
        }
        let pure = Tone::follow(&mut self.pure, pure, now_ms);
        let progress = Tone::follow(&mut self.progress, progress, now_ms);
        if let Some(tone) = pure {
            self.pure_tone_ended(tone, is_quiet);
            self.network.pure_tone_ended(tone);
        }
        if let Some(burst) = progress {
            self.network.burst_ended(burst);
        }
        self.network.handle_window(is_loud && self.progress.is_none());
        let ring = progress.and_then(|tone| self.burst_ended(tone, is_quiet));
        if self.is_unavailable() {
            return Some(Signal::Unavailable);
        }
        ring.or_else(|| self.after_pause(now_ms))
    }

    /// Whether the last window may be part of a tone.
    pub(super) fn is_sounding(&self) -> bool {
        self.pure.is_some() || self.progress.is_some()
    }

    /// Whether the last window may be part of a busy tone.
    pub(super) fn may_be_busy(&self) -> bool {
        self.progress.is_some_and(|tone| tone.length_ms() <= BUSY_MS_MAX)
    }

    /// Whether a tone sounds, or has ended and is not classified yet.
    pub(super) fn is_undecided(&self) -> bool {
        self.lasts(TONE_MS / 2) || self.beep.is_some() || self.cadence.is_some()
    }

    fn lasts(&self, ms: u32) -> bool {
        [self.pure, self.progress].iter().flatten().any(|tone| tone.length_ms() >= ms)
    }

    fn is_unavailable(&self) -> bool {
        let is_fax = |tone: Tone| (tone.hz - FAX_HZ).abs() <= 25.0 && tone.length_ms() >= 300;
        self.special == SPECIAL_HZ.len()
            || self.pure.is_some_and(is_fax)
            || self.cadence.is_some_and(|cadence| cadence.bursts >= BUSY_BURSTS)
            || self.lasts(CONTINUOUS_MS)
    }

    fn pure_tone_ended(&mut self, tone: Tone, is_quiet: bool) {
        let is_next = SPECIAL_HZ.get(self.special).is_some_and(|hz| (tone.hz - hz).abs() <= 60.0);
        self.special = if is_next { self.special + 1 } else { 0 };
        let stands_alone = (tone.is_abrupt || self.beep.is_some()) && is_quiet;
        if tone.hz < *BEEP_HZ.start() {
            self.low_end_ms = tone.end_ms;
        } else if BEEP_HZ.contains(&tone.hz) {
            if stands_alone || tone.length_ms() >= CLEAR_BEEP_MS {
                self.beep = Some(tone);
            }
        } else {
            self.special = 0;
        }
    }

    fn burst_ended(&mut self, tone: Tone, is_quiet: bool) -> Option<Signal> {
        if tone.length_ms() > BUSY_MS_MAX {
            self.cadence = None;
            return Some(Signal::Ring);
        }
        if tone.is_abrupt && is_quiet {
            let is_alike =
                |before: &Cadence| before.last.length_ms().abs_diff(tone.length_ms()) <= 60;
            let bursts = self.cadence.filter(is_alike).map_or(1, |before| before.bursts + 1);
            let is_pure = self.low_end_ms.abs_diff(tone.end_ms) <= DROPOUT_MS;
            self.cadence = Some(Cadence { last: tone, bursts, is_pure });
        }
        None
    }

    /// Classifies what has ended, once it is clear that nothing follows.
    fn after_pause(&mut self, now_ms: u32) -> Option<Signal> {
        if self.is_sounding() {
            return None;
        }
        if self.beep.take_if(|beep| now_ms - beep.end_ms >= BEEP_END_MS).is_some() {
            return Some(Signal::Beep);
        }
        let Cadence { last, bursts, is_pure } =
            self.cadence.take_if(|cadence| now_ms - cadence.last.end_ms > BUSY_MS_MAX)?;
        if bursts == 1 && is_pure {
            Some(Signal::LowBeep)
        } else {
            (last.length_ms() >= RING_MS).then_some(Signal::Ring)
        }
    }
}

/// The frequency of the sine that fits best, by Pisarenko's method, which white noise does not bias.
/// A sine of angular frequency ω obeys `x[n-1] + x[n+1] = 2 cos ω · x[n]`.
fn frequency(samples: &[f32]) -> f32 {
    let (mut beta, mut gamma) = (0.0_f32, 0.0_f32);
    for three in samples.windows(3) {
        let (outer, middle) = (three[0] + three[2], three[1]);
        beta += outer * outer - 2.0 * middle * middle;
        gamma += outer * middle;
    }
    let cosine = 2.0 * gamma / ((beta * beta + 8.0 * gamma * gamma).sqrt() - beta).max(1.0);
    cosine.clamp(-1.0, 1.0).acos() * 8_000.0 / TAU
}

/// The share of the energy at one frequency, by Goertzel's algorithm.
fn share(samples: &[f32], hz: f32) -> f32 {
    let factor = 2.0 * (TAU * hz / 8_000.0).cos();
    let (a, b) = samples.iter().fold((0.0, 0.0), |(a, b), sample| (sample + factor * a - b, a));
    2.0 * (a * a + b * b - factor * a * b) / (samples.len() as f32 * energy(samples))
}

/// Whether 40 ms lie within 350–500 Hz, or are the North American busy tone of 480 and 620 Hz.
fn is_call_progress(samples: &[f32]) -> bool {
    let band: f32 = (14..=20_u8).map(|bin| share(samples, f32::from(bin) * 25.0)).sum();
    let upper = share(samples, 620.0);
    band >= BAND_SHARE || upper >= 0.3 && share(samples, 480.0) >= (BAND_SHARE - upper).max(0.3)
}
