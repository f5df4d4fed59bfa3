//! Removes DTMF tones from audio.
//!
//! A tone is recognised only after it has begun, so the audio is delayed, and the frames that still wait are silenced too.

use super::DtmfDetector;
use crate::frame::FRAME_SAMPLES_8K;

/// 60 ms: the detector needs up to 40 ms, and a tone may begin anywhere in a frame.
const DELAY_FRAMES: usize = 3;

/// The filter of one stream at 8 kHz.
#[derive(Debug)]
pub(crate) struct ToneMute {
    detector: DtmfDetector,
    delayed: [[i16; FRAME_SAMPLES_8K]; DELAY_FRAMES + 1],
}

impl Default for ToneMute {
    fn default() -> Self {
        Self { detector: DtmfDetector::new(), delayed: [[0; FRAME_SAMPLES_8K]; DELAY_FRAMES + 1] }
    }
}

impl ToneMute {
    /// Takes a frame, and returns the one to play in its place.
    pub(crate) fn filter(&mut self, frame: &[i16]) -> &[i16] {
        self.delayed.rotate_left(1);
        self.delayed[DELAY_FRAMES] = frame.try_into().unwrap_or([0; FRAME_SAMPLES_8K]);
        self.detector.handle_pcm(frame);
        if self.detector.sounds().is_some() {
            self.delayed.as_flattened_mut().fill(0);
        }
        &self.delayed[0]
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::dtmf::{Digit, render};
    use crate::frame::Rate;

    fn filtered(pcm: &[i16]) -> Vec<i16> {
        let mut mute = ToneMute::default();
        pcm.chunks(FRAME_SAMPLES_8K).flat_map(|frame| mute.filter(frame).to_vec()).collect()
    }

    #[test]
    fn no_sample_of_a_tone_passes_wherever_it_begins() {
        for (key, ms) in "0123456789*#".chars().zip([50, 100, 200].into_iter().cycle()) {
            for start in (0..320).step_by(13) {
                let mut pcm = [0; 3_200];
                render(Digit::from_char(key).unwrap(), Rate::Khz8, &mut pcm[start..start + ms * 8]);
                assert!(filtered(&pcm).iter().all(|sample| *sample == 0), "{key} at {start}");
            }
        }
    }

    #[test]
    fn other_sound_is_only_delayed() {
        let pcm: Vec<i16> = (0..1_600).map(|at| at % 50 * 200).collect();
        assert_eq!(filtered(&pcm)[480..], pcm[..1_120]);
    }
}
