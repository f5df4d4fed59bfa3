//! Recognises the tone of a calling fax machine: 1,100 ± 38 Hz for half a second (CNG, T.30 §4.2).

use std::f32::consts::TAU;
use std::ops::RangeInclusive;

/// 5 ms, which makes the filter as wide as the tone's tolerance.
const BLOCK_SAMPLES: u32 = 40;

/// Blocks with the tone: 0.5 s ± 15 %, and some margin. A longer tone is music or a whistle.
const TONE_BLOCKS: RangeInclusive<u32> = 76..=130;

/// Blocks without the tone that end it. A lost packet does not.
const GAP_BLOCKS: u32 = 10;

/// The tone's share of a block's energy.
const PURITY: f32 = 0.75;

/// The mean square of the weakest tone that counts, about −45 dBm0.
const POWER_MIN: f32 = 8_000.0;

/// A Goertzel filter and the tone's length so far.
#[derive(Debug, Default)]
pub struct FaxToneDetector {
    filter: (f32, f32),
    energy: f32,
    samples: u32,
    tone_blocks: u32,
    gap_blocks: u32,
}

impl FaxToneDetector {
    /// Whether a calling tone has ended within these samples at 8 kHz.
    pub fn handle_pcm(&mut self, pcm: &[i16]) -> bool {
        let coefficient = 2.0 * (TAU * 1_100.0 / 8_000.0).cos();
        let mut is_heard = false;
        for sample in pcm.iter().copied().map(f32::from) {
            self.filter = (sample + coefficient * self.filter.0 - self.filter.1, self.filter.0);
            self.energy += sample * sample;
            self.samples = (self.samples + 1) % BLOCK_SAMPLES;
            is_heard |= self.samples == 0 && self.end_block(coefficient);
        }
        is_heard
    }

    fn end_block(&mut self, coefficient: f32) -> bool {
        let ((a, b), energy) = (std::mem::take(&mut self.filter), std::mem::take(&mut self.energy));
        let samples = BLOCK_SAMPLES as f32;
        let tone_energy = (a * a + b * b - coefficient * a * b) * 2.0 / samples;
        if energy > POWER_MIN * samples && tone_energy > PURITY * energy {
            (self.tone_blocks, self.gap_blocks) = (self.tone_blocks.saturating_add(1), 0);
            return false;
        }
        self.gap_blocks = self.gap_blocks.saturating_add(1);
        self.gap_blocks == GAP_BLOCKS
            && TONE_BLOCKS.contains(&std::mem::take(&mut self.tone_blocks))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn is_heard(frequencies: &[f32], ms: u32, amplitude: f32) -> bool {
        let wave = |n: u32| {
            frequencies.iter().map(|hz| (TAU * hz * n as f32 / 8_000.0).sin()).sum::<f32>()
        };
        let pcm: Vec<_> =
            (0..ms * 8).map(|n| (wave(n) * amplitude) as i16).chain([0; 800]).collect();
        FaxToneDetector::default().handle_pcm(&pcm)
    }

    #[test]
    fn the_tone_is_heard_at_the_edges_of_its_tolerance() {
        assert!(is_heard(&[1_062.0], 425, 200.0) && is_heard(&[1_138.0], 575, 20_000.0));
    }

    #[test]
    fn other_tones_and_keys_are_not() {
        for (frequencies, ms) in [
            (&[1_000.0][..], 500),
            (&[941.0, 1_209.0], 500),
            (&[1_100.0], 200),
            (&[1_100.0], 2_000),
        ] {
            assert!(!is_heard(frequencies, ms, 5_000.0), "{frequencies:?} for {ms} ms");
        }
    }
}
