//! Keeps a prompt's echo from being taken for the caller. Speakerphones and cars send back part of what they play.
//!
//! This suppresses echo and does not cancel it: audio passes only if it is clearly louder than the line's echo can be. How much the
//! line returns is learnt while prompts play, so on a line without echo even a quiet caller can interrupt.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

/// The latest that an echo arrives.
const DELAY_MAX: Duration = Duration::from_millis(500);

/// What is remembered: the delay, and the stretch of the prompt whose echo has arrived in full.
const MEMORY: Duration = Duration::from_millis(700);

/// Once the caller speaks, their quieter sounds pass too for this long.
const HANGOVER: Duration = Duration::from_millis(400);

/// The share of a prompt that comes back: the least, what is assumed at first, and the most.
const COUPLING: [f32; 3] = [0.003, 0.25, 0.5];

/// The estimate rises by 4 dB a second while it is too low, as after a switch to the loudspeaker.
const RISE: f32 = 1.01;

/// The caller must be 6 dB above the echo.
const MARGIN: f32 = 2.0;

/// A prompt's peak below which its echo cannot be told from noise.
const AUDIBLE: u16 = 2_000;

/// The first half second of measurements may take the caller's own voice for echo.
const MEASUREMENTS_MIN: u64 = 25;

/// The longest quiet start of a word, such as the "sh" of Shanghai: 200 ms.
const PRE_ROLL_SAMPLES: usize = 1_600;

#[derive(Debug)]
pub(crate) struct EchoGate {
    /// For each recent packet: when it came, its peak, and the peak of what we played then.
    recent: VecDeque<(Instant, u16, u16)>,
    coupling: f32,
    spoke: Option<Instant>,
    /// The packets from which `coupling` was learnt.
    measurements: u64,
    /// The latest audio that was muted, while `coupling` is uncertain.
    pre_roll: Vec<i16>,
}

impl Default for EchoGate {
    fn default() -> Self {
        Self {
            recent: VecDeque::new(),
            coupling: COUPLING[1],
            spoke: None,
            measurements: 0,
            pre_roll: Vec::new(),
        }
    }
}

pub(crate) fn peak(pcm: &[i16]) -> u16 {
    pcm.iter().map(|sample| sample.unsigned_abs()).max().unwrap_or(0)
}

impl EchoGate {
    /// What the recogniser gets for a packet. The prompts began at `began`, and have the peak `played` now.
    ///
    /// Until the echo is measured, only loud sounds open the gate, so the first of them brings the start of its word along.
    pub(crate) fn filter(
        &mut self,
        pcm: &[i16],
        played: u16,
        began: Instant,
        now: Instant,
    ) -> Vec<i16> {
        let mut audio = std::mem::take(&mut self.pre_roll);
        audio.extend(pcm);
        if self.passes(peak(pcm), played, began, now) {
            // The gate also opens when a prompt is over.
            return if self.spoke == Some(now) { audio } else { pcm.to_vec() };
        }
        if self.measurements < MEASUREMENTS_MIN {
            self.pre_roll = audio.split_off(audio.len().saturating_sub(PRE_ROLL_SAMPLES));
        }
        vec![0; pcm.len()]
    }

    /// Whether a packet with the peak `heard` may be the caller.
    fn passes(&mut self, heard: u16, played: u16, began: Instant, now: Instant) -> bool {
        while self.recent.pop_front_if(|(at, ..)| now - *at > MEMORY).is_some() {}
        // A phone that sends nothing while we speak has no echo.
        if self.recent.is_empty() && now - began > MEMORY {
            self.coupling = COUPLING[0];
        }
        self.recent.push_back((now, heard, played));
        let (mut loudest_heard, mut loudest_played, mut echoed) = (0, 0, 0);
        for &(at, heard, played) in &self.recent {
            (loudest_heard, loudest_played) =
                (loudest_heard.max(heard), loudest_played.max(played));
            echoed = echoed.max(if now - at > DELAY_MAX { played } else { 0 });
        }
        // The caller's speech can only raise this ratio, so its minimum is the echo.
        if echoed > AUDIBLE {
            let ratio = f32::from(loudest_heard) / f32::from(echoed);
            self.coupling = ratio.min(self.coupling * RISE).clamp(COUPLING[0], COUPLING[2]);
            self.measurements += 1;
        }
        let threshold = MARGIN * self.coupling * f32::from(loudest_played);
        if loudest_played > 0 && f32::from(heard) > threshold {
            self.spoke = Some(now);
        }
        loudest_played == 0 || self.spoke.is_some_and(|at| now - at < HANGOVER)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The packets that pass while a prompt plays for 200 packets. The caller speaks from the 150th on.
    fn passed(echo: f32, delay: usize, caller: u16) -> Vec<usize> {
        let (mut gate, began) = (EchoGate::default(), Instant::now());
        let prompt = |at: usize| [20_000, 12_000, 3_000, 0, 16_000][at / 7 % 5];
        let passes = |at: &usize| {
            let back = at.checked_sub(delay).map_or(0.0, |then| f32::from(prompt(then)) * echo);
            let heard = (back as u16).max(if *at >= 150 { caller } else { 0 });
            gate.passes(heard, prompt(*at), began, began + Duration::from_millis(20) * *at as u32)
        };
        (0..200).filter(passes).collect()
    }

    #[test]
    fn echo_never_passes_and_a_caller_who_is_louder_does() {
        for delay in [2, 10, 24] {
            assert_eq!(passed(0.3, delay, 0), [0; 0], "{delay}");
            for (echo, caller) in [(0.1, 6_000), (0.0, 500)] {
                assert_eq!(passed(echo, delay, caller), Vec::from_iter(150..200), "{echo} {delay}");
            }
        }
    }

    /// The levels of the audible packets that the recogniser gets, for runs of (packets, heard, played).
    fn audible(runs: &[(usize, i16, u16)]) -> Vec<i16> {
        let (mut gate, began) = (EchoGate::default(), Instant::now());
        let packets = runs.iter().flat_map(|&(count, heard, played)| vec![(heard, played); count]);
        let audio = packets.zip(0..).flat_map(|((heard, played), at)| {
            gate.filter(&[heard; 160], played, began, began + Duration::from_millis(20) * at)
        });
        audio.step_by(160).filter(|level| *level != 0).collect()
    }

    #[test]
    fn a_word_keeps_its_quiet_start_whenever_it_interrupts() {
        for before in 0..80 {
            let heard = audible(&[(before, 0, 20_000), (3, 900, 20_000), (2, 15_000, 20_000)]);
            assert_eq!(heard, [900, 900, 900, 15_000, 15_000], "after {before} packets");
        }
    }

    #[test]
    fn muted_echo_is_not_released_after_a_prompt_or_once_it_is_measured() {
        assert_eq!(audible(&[(5, 900, 20_000), (30, 900, 0), (20, 0, 0)]), [0; 0]);
        assert_eq!(audible(&[(60, 900, 20_000), (1, 15_000, 20_000)]), [15_000]);
    }

    #[test]
    fn a_phone_that_is_silent_in_pauses_is_heard_at_once() {
        let began = Instant::now();
        assert!(EchoGate::default().passes(500, 20_000, began, began + MEMORY * 2));
    }
}
