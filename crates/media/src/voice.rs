//! Whether somebody speaks, by loudness alone: enough to find the end of a message.
//!
//! Tells speech neither from music nor from a noisy street.

use crate::frame::Rate;

/// What is judged together, in milliseconds: less than a syllable.
const WINDOW_MS: u32 = 20;

/// The mean magnitude of a loud window: that of a sine of −40 dBm0. Speech is 10 to 30 dB louder,
/// the noise of a quiet line about as much softer.
const LOUD: u32 = 142;

/// Loud windows in a row that make a voice: a click is over before.
const WINDOWS_MIN: u32 = 3;

/// Windows from one word to the next about a voice that goes on: half a second.
const TOLD_EVERY: u32 = 25;

/// Listens for a voice in the samples of one side.
#[derive(Clone, Debug)]
pub struct VoiceDetector {
    window: u32,
    /// Of the present window: samples, and the sum of their magnitudes.
    samples: u32,
    sum: u64,
    loud: u32,
    /// Windows until a voice is told again.
    rest: u32,
}

impl VoiceDetector {
    /// For samples of this rate.
    #[must_use]
    pub fn new(rate: Rate) -> Self {
        let window = rate.samples(WINDOW_MS) as u32;
        Self { window, samples: 0, sum: 0, loud: 0, rest: 0 }
    }

    /// Takes the next samples. True if somebody speaks, but only twice a second.
    pub fn handle_pcm(&mut self, pcm: &[i16]) -> bool {
        let mut speaks = false;
        for sample in pcm {
            self.sum += u64::from(sample.unsigned_abs());
            self.samples += 1;
            if self.samples == self.window {
                speaks |= self.judge();
            }
        }
        speaks
    }

    fn judge(&mut self) -> bool {
        let is_loud = self.sum >= u64::from(LOUD * self.window);
        (self.samples, self.sum) = (0, 0);
        self.loud = if is_loud { self.loud.saturating_add(1) } else { 0 };
        self.rest = self.rest.saturating_sub(1);
        let is_told = self.loud >= WINDOWS_MIN && self.rest == 0;
        if is_told {
            self.rest = TOLD_EVERY;
        }
        is_told
    }
}

#[cfg(test)]
mod tests {
    use std::f64::consts::TAU;

    use super::*;

    /// So many milliseconds of a tone with this peak at 8 kHz, in packets of 20 ms.
    fn told(detector: &mut VoiceDetector, peak: f64, ms: usize) -> usize {
        let tone = |at: usize| ((at as f64 / 8_000.0 * 300.0 * TAU).sin() * peak) as i16;
        let pcm: Vec<i16> = (0..ms * 8).map(tone).collect();
        pcm.chunks(160).filter(|packet| detector.handle_pcm(packet)).count()
    }

    #[test]
    fn a_voice_is_told_twice_a_second_and_neither_noise_nor_a_click_is_one() {
        let mut detector = VoiceDetector::new(Rate::Khz8);
        assert_eq!(told(&mut detector, 80.0, 2_000), 0, "the noise of a line");
        assert_eq!(told(&mut detector, 9_000.0, 40), 0, "a click");
        assert_eq!(told(&mut detector, 0.0, 100), 0);
        assert_eq!(told(&mut detector, 1_000.0, 2_000), 4, "a low voice");
    }
}
