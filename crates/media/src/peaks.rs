//! The waveform of a recording: the loudest sample of each side in each of some equal stretches.

use std::ops::Range;

/// The peaks of both sides of some audio.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Peaks {
    frames: u64,
    levels: Vec<[u8; 2]>,
}

impl Peaks {
    /// So many frames of silence, in so many stretches.
    pub fn silent(frames: u64, stretches: usize) -> Self {
        Self { frames, levels: vec![[0; 2]; stretches] }
    }

    /// For each stretch, the peaks of its two sides, from 0 to 255.
    pub fn levels(&self) -> &[[u8; 2]] {
        &self.levels
    }

    /// Adds samples that begin at this frame, those of the two sides in turn. What lies after the end is ignored.
    pub fn add(&mut self, mut frame: u64, samples: &[i16]) {
        let mut rest = samples.as_chunks::<2>().0;
        while let Some(stretch) = self.stretch_of(frame).filter(|_| !rest.is_empty()) {
            let end = ((stretch as u64 + 1) * self.frames).div_ceil(self.levels.len() as u64);
            let (within, after) = rest.split_at(rest.len().min((end - frame) as usize));
            let peaks = within.iter().fold([0_u16; 2], |[left, right], frame| {
                [left.max(frame[0].unsigned_abs()), right.max(frame[1].unsigned_abs())]
            });
            self.raise(stretch, peaks.map(|peak| (peak >> 7).min(255) as u8));
            (frame, rest) = (end, after);
        }
    }

    /// [`Self::add`] for linear audio as a WAV file has it.
    pub fn add_bytes(&mut self, frame: u64, audio: &[u8]) {
        let samples = audio.as_chunks::<2>().0.iter().copied().map(i16::from_le_bytes);
        self.add(frame, &Vec::from_iter(samples));
    }

    /// Adds the peaks of a part that covers these frames. It must have at least as many stretches as it covers here.
    pub fn place(&mut self, part: &Self, frames: &Range<u64>) {
        let halves = 2 * part.levels.len() as u64;
        for (at, levels) in (0_u64..).zip(&part.levels) {
            let middle = frames.start + (2 * at + 1) * (frames.end - frames.start) / halves;
            if let Some(stretch) = self.stretch_of(middle) {
                self.raise(stretch, *levels);
            }
        }
    }

    /// The form in which it is stored and sent to other nodes.
    pub fn to_bytes(&self) -> Vec<u8> {
        [&self.frames.to_le_bytes()[..], self.levels.as_flattened()].concat()
    }

    /// Reads [`Self::to_bytes`]. `None` unless it has so many stretches.
    pub fn from_bytes(bytes: &[u8], stretches: usize) -> Option<Self> {
        let (frames, levels) = bytes.split_first_chunk::<8>()?;
        (levels.len() == 2 * stretches).then(|| Self {
            frames: u64::from_le_bytes(*frames),
            levels: levels.as_chunks::<2>().0.to_vec(),
        })
    }

    fn stretch_of(&self, frame: u64) -> Option<usize> {
        (frame < self.frames && !self.levels.is_empty())
            .then(|| (frame * self.levels.len() as u64 / self.frames) as usize)
    }

    fn raise(&mut self, stretch: usize, [left, right]: [u8; 2]) {
        let levels = &mut self.levels[stretch];
        *levels = [levels[0].max(left), levels[1].max(right)];
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_stretch_has_its_loudest_samples_however_they_arrive() {
        let samples = [0, 128, -256, 0, 0, 0, 0, i16::MIN, 0, 0, 384, 0, 0, 640, 9_999, 9_999];
        for frames_at_once in 1..=8 {
            let mut peaks = Peaks::silent(7, 3);
            for (at, piece) in samples.chunks(2 * frames_at_once).enumerate() {
                peaks.add((at * frames_at_once) as u64, piece);
            }
            assert_eq!(peaks.levels(), [[2, 1], [0, 255], [3, 5]]);
            assert_eq!(Peaks::from_bytes(&peaks.to_bytes(), 4), None);
            assert_eq!(Peaks::from_bytes(&peaks.to_bytes(), 3), Some(peaks));
        }
        let mut empty = Peaks::silent(0, 2);
        empty.add(0, &samples);
        assert_eq!(empty.levels(), [[0, 0]; 2]);
    }

    #[test]
    fn a_part_is_placed_on_the_frames_that_it_covers() {
        let part = Peaks { frames: 4, levels: vec![[1, 0], [2, 0], [0, 4], [0, 3]] };
        let mut whole = Peaks::silent(40, 4);
        whole.place(&part, &(10..30));
        assert_eq!(whole.levels(), [[0, 0], [2, 0], [0, 4], [0, 0]]);
    }
}
