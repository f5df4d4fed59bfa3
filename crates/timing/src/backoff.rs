//! Exponential backoff: a pause between retries that doubles up to a limit.
//!
//! The caller sleeps, adds jitter and decides when to give up, because each loop has its own rules for these.

use std::time::Duration;

/// The current pause of one retry loop.
#[derive(Clone, Debug)]
pub struct Backoff {
    first: Duration,
    longest: Duration,
    pause: Duration,
}

impl Backoff {
    /// Begins with `first`, and stays at `longest` once it gets there.
    pub const fn new(first: Duration, longest: Duration) -> Self {
        Self { first, longest, pause: first }
    }

    /// Returns the current pause, and doubles it for the next call.
    pub fn next_pause(&mut self) -> Duration {
        let pause = self.pause;
        self.double();
        pause
    }

    /// The current pause.
    pub fn pause(&self) -> Duration {
        self.pause
    }

    /// Doubles the pause, up to the limit.
    pub fn double(&mut self) {
        self.pause = self.pause.saturating_mul(2).min(self.longest);
    }

    /// Returns to the first pause, as after a success.
    pub fn reset(&mut self) {
        self.pause = self.first;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_pause_doubles_up_to_its_limit_until_it_is_reset() {
        let mut backoff = Backoff::new(Duration::from_secs(1), Duration::from_secs(10));
        assert_eq!([(); 6].map(|()| backoff.next_pause().as_secs()), [1, 2, 4, 8, 10, 10]);
        backoff.reset();
        assert_eq!([(); 2].map(|()| backoff.next_pause().as_secs()), [1, 2]);
    }

    #[test]
    fn a_pause_without_a_limit_does_not_overflow() {
        let mut backoff = Backoff::new(Duration::from_secs(1), Duration::MAX);
        (0..100).for_each(|_| backoff.double());
        assert_eq!(backoff.pause(), Duration::MAX);
    }
}
