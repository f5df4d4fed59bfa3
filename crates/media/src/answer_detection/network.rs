//! Tells what a network's tones mean: a dead number, congestion, or a busy line.
//!
//! These verdicts end calls, and a dead number is never called again. So the tones must have their standard timing and begin
//! out of silence, which the notes of a musical ringback tone do not.

use std::ops::RangeInclusive;

use super::Verdict;
use super::tones::{BUSY_MS_MAX, SPECIAL_HZ, Tone};
use crate::frame::FRAME_MS;

/// From the end of one special information tone to the end of the next. Each lasts 330 ± 70 ms, after a pause of up to 30 ms
/// (ITU-T E.180).
const SPECIAL_MS: RangeInclusive<u32> = 240..=460;
/// Their tolerance is 50 Hz (ITU-T E.180), and the rest is that of the measurement.
const SPECIAL_TOLERANCE_HZ: f32 = 55.0;
/// The frequencies that each of the three can have in North America, where they and their lengths give the reason.
const AMERICAN_HZ: [&[f32]; 3] = [&[913.8, 985.2], &[1_370.6, 1_428.5], &[1_776.7]];
const AMERICAN_TOLERANCE_HZ: f32 = 10.0;
/// Between the short tone of 274 ms and the long one of 380 ms.
const AMERICAN_LONG_MS: u32 = 327;
/// Even bursts that make a busy tone.
const BUSY_BURSTS: u32 = 4;
/// A busy tone sounds about as long as it pauses.
const UNEVEN_MS_MAX: u32 = 160;
/// Any other sound of this length shows that the bursts around it are no busy tone.
const OTHER_SOUND_MS: u32 = 80;

#[derive(Clone, Debug, Default)]
pub(super) struct Network {
    /// The last two single frequencies.
    previous: [Option<Tone>; 2],
    /// The last burst of a call progress tone, its frequency if it has only one, and how many like it came in a row.
    bursts: Option<(Tone, Option<f32>, u32)>,
    other_sound_ms: u32,
    /// What the latest complete signal means.
    pub(super) verdict: Option<Verdict>,
}

impl Network {
    pub(super) fn handle_window(&mut self, is_other_sound: bool) {
        self.other_sound_ms =
            if is_other_sound { self.other_sound_ms.saturating_add(FRAME_MS) } else { 0 };
        if self.other_sound_ms >= OTHER_SOUND_MS {
            self.bursts = None;
        }
    }

    pub(super) fn pure_tone_ended(&mut self, tone: Tone) {
        if let [Some(first), Some(second)] = self.previous {
            self.verdict = special_information([first, second, tone]).or(self.verdict);
        }
        self.previous = [self.previous[1], Some(tone)];
    }

    pub(super) fn burst_ended(&mut self, burst: Tone) {
        let pure = self.previous[1].filter(|pure| pure.end_ms > burst.start_ms);
        let hz = pure.map(|pure| pure.hz);
        let goes_on = |(last, last_hz, _): &(Tone, Option<f32>, u32)| {
            let pause_ms = burst.start_ms.saturating_sub(last.end_ms);
            burst.is_abrupt
                && burst.length_ms() <= BUSY_MS_MAX
                && burst.length_ms().abs_diff(last.length_ms()) <= 60
                && burst.length_ms().abs_diff(pause_ms) <= UNEVEN_MS_MAX
                && hz.zip(*last_hz).is_none_or(|(hz, last_hz)| (hz - last_hz).abs() <= 10.0)
        };
        let count = self.bursts.filter(goes_on).map_or(1, |(_, _, count)| count.saturating_add(1));
        self.bursts = Some((burst, hz, count));
        if count >= BUSY_BURSTS {
            self.verdict = Some(Verdict::Busy);
        }
    }
}

/// What three tones in a row mean, if they are special information tones.
fn special_information(tones: [Tone; 3]) -> Option<Verdict> {
    let [first, second, third] = tones;
    let is_near = |tone: &Tone, hz: f32, tolerance: f32| (tone.hz - hz).abs() <= tolerance;
    let second_ms = second.end_ms - first.end_ms;
    let is_special = first.is_abrupt
        && first.length_ms() <= *SPECIAL_MS.end()
        && [second_ms, third.end_ms - second.end_ms].iter().all(|ms| SPECIAL_MS.contains(ms))
        && tones.iter().zip(SPECIAL_HZ).all(|(tone, hz)| is_near(tone, hz, SPECIAL_TOLERANCE_HZ));
    let is_american = tones
        .iter()
        .zip(AMERICAN_HZ)
        .all(|(tone, choices)| choices.iter().any(|hz| is_near(tone, *hz, AMERICAN_TOLERANCE_HZ)));
    // There, only "intercept" and "vacant code" have a low and short second tone. The others are about the network.
    let is_dead = !is_american || second.hz < SPECIAL_HZ[1] && second_ms < AMERICAN_LONG_MS;
    is_special.then_some(if is_dead { Verdict::DeadNumber } else { Verdict::Congestion })
}
