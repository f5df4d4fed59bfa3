//! Audio that one thread appends while a port plays it.

use std::collections::VecDeque;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use crate::frame::FRAME_SAMPLES_8K;

/// Two minutes. A bot sends a whole answer faster than it is played; beyond this, audio is refused.
const SAMPLES_MAX: usize = 120 * 8_000;

/// Samples at 8 kHz that wait to be played. Clones share them.
#[derive(Clone, Debug, Default)]
pub struct Feed(Arc<Mutex<VecDeque<i16>>>);

impl Feed {
    /// Appends samples. False if they do not fit.
    #[must_use]
    pub fn push(&self, pcm: &[i16]) -> bool {
        let mut waiting = self.lock();
        let fits = waiting.len() + pcm.len() <= SAMPLES_MAX;
        if fits {
            waiting.extend(pcm);
        }
        fits
    }

    /// Drops what has not been played.
    pub fn clear(&self) {
        self.lock().clear();
    }

    /// How many samples have not been played.
    #[must_use]
    pub fn waiting(&self) -> usize {
        self.lock().len()
    }

    /// The next 20 ms, filled up with silence.
    pub(super) fn take_frame(&self) -> [i16; FRAME_SAMPLES_8K] {
        let mut waiting = self.lock();
        std::array::from_fn(|_| waiting.pop_front().unwrap_or(0))
    }

    fn lock(&self) -> MutexGuard<'_, VecDeque<i16>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
