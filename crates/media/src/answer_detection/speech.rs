//! Tells speech from the noise of a line by its level, and measures the speech. Levels are in dBm0.

use super::level;
use crate::frame::{FRAME_MS, FRAME_SAMPLES_8K};

/// The noise floor is the lowest level of so many windows: 2 s, in which any speaker pauses.
const FLOOR_WINDOWS: usize = 100;
/// Anything softer is digital silence, which says nothing about the noise that follows it.
const DIGITAL_SILENCE: f32 = -62.0;
/// Speech is this many dB above the noise floor.
const ABOVE_FLOOR: f32 = 8.0;
/// What is this many dB below the speaker's loudest syllable is background.
const BELOW_PEAK: f32 = 24.0;
/// Nothing softer is speech.
const THRESHOLD_MIN: f32 = -48.0;
/// Everything louder is.
const THRESHOLD_MAX: f32 = -22.0;
/// A shorter sound is a click.
const SYLLABLE_MS: u32 = 60;
/// A shorter gap lies within a phrase.
const GAP_MS: u32 = 250;
/// The share of a recording, in percent, that is phrases and not pauses.
const FLUENT_PERCENT: u32 = 60;
/// Speech falls this many dB below its peak between words and before consonants, at least so often in two seconds.
const DIP: f32 = 18.0;
const DIPS_MIN: usize = 2;

/// Whether about two seconds at 8 kHz may be speech without music behind it. Music has no dips, and a click little sound.
#[must_use]
pub fn sounds_like_speech(pcm: &[i16]) -> bool {
    let (windows, _) = pcm.as_chunks::<FRAME_SAMPLES_8K>();
    let levels = || windows.iter().map(|window| level(&window.map(f32::from)));
    let background = (levels().fold(f32::MIN, f32::max) - DIP).max(THRESHOLD_MIN);
    let is_loud = || levels().map(|level| level >= background);
    let dips = is_loud().zip(is_loud().skip(1)).filter(|(before, now)| *before && !now).count();
    dips >= DIPS_MIN && is_loud().filter(|is_loud| *is_loud).count() * 4 >= windows.len()
}

#[derive(Clone, Debug)]
pub(super) struct Speech {
    /// Recent levels, as a ring.
    levels: [f32; FLOOR_WINDOWS],
    next: usize,
    /// The length of the sound in progress.
    loud_ms: u32,
    heard: Option<Utterance>,
}

/// Everything from the first syllable to the latest.
#[derive(Clone, Copy, Debug)]
struct Utterance {
    start_ms: u32,
    end_ms: u32,
    /// The sum of its gaps of [`GAP_MS`] and more.
    pauses_ms: u32,
    peak: f32,
}

impl Speech {
    pub(super) fn new() -> Self {
        Self { levels: [f32::INFINITY; FLOOR_WINDOWS], next: 0, loud_ms: 0, heard: None }
    }

    /// Whether a window of this level stands out from the background.
    pub(super) fn is_loud(&self, level: f32) -> bool {
        let floor = self.levels.iter().copied().fold(level, f32::min);
        let background = self.heard.map_or(THRESHOLD_MIN, |heard| heard.peak - BELOW_PEAK);
        level >= (floor + ABOVE_FLOOR).max(background).clamp(THRESHOLD_MIN, THRESHOLD_MAX)
    }

    /// Counts a window towards the noise floor.
    pub(super) fn learn_noise(&mut self, level: f32) {
        if level > DIGITAL_SILENCE {
            self.levels[self.next] = level;
            self.next = (self.next + 1) % FLOOR_WINDOWS;
        }
    }

    pub(super) fn handle_window(&mut self, level: f32, is_loud: bool, now_ms: u32) {
        self.loud_ms = if is_loud { self.loud_ms.saturating_add(FRAME_MS) } else { 0 };
        if self.loud_ms < SYLLABLE_MS {
            return;
        }
        let start_ms = now_ms - SYLLABLE_MS;
        let first = Utterance { start_ms, end_ms: now_ms, pauses_ms: 0, peak: level };
        let heard = self.heard.get_or_insert(first);
        let gap_ms = start_ms.saturating_sub(heard.end_ms);
        if gap_ms >= GAP_MS {
            heard.pauses_ms += gap_ms;
        }
        (heard.end_ms, heard.peak) = (now_ms, heard.peak.max(level));
    }

    /// Starts again, but keeps the noise floor.
    pub(super) fn forget(&mut self) {
        (self.heard, self.loud_ms) = (None, 0);
    }

    /// From the first syllable to the latest.
    pub(super) fn length_ms(&self) -> u32 {
        self.heard.map_or(0, |heard| heard.end_ms - heard.start_ms)
    }

    /// The time since the latest syllable, if there was one.
    pub(super) fn pause_ms(&self, now_ms: u32) -> Option<u32> {
        self.heard.map(|heard| now_ms - heard.end_ms)
    }

    /// Whether it has as few pauses as a recording.
    pub(super) fn is_fluent(&self) -> bool {
        let pauses_ms = self.heard.map_or(0, |heard| heard.pauses_ms);
        pauses_ms <= self.length_ms() / 100 * (100 - FLUENT_PERCENT)
    }
}
