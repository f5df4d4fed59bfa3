//! A voice message that a caller records after a tone: when it ends, and whether the caller spoke.
//!
//! This is only timing arithmetic. The performer of the flow's action uses it, and another node resumes it from the
//! committed state. The audio is recorded in the same way as a conversation.

use std::time::{Duration, Instant};

use tandem_center::flow::BEEP_MS;

/// Audio this soon after the tone may be its echo.
const ECHO: Duration = Duration::from_millis(300);

/// The timing of one voice message.
#[derive(Clone, Copy, Debug)]
pub(super) struct Dictation {
    /// This key ends it.
    pub(super) terminator: Option<char>,
    /// When the tone is over.
    begins: Instant,
    /// When it has lasted as long as it may.
    ends: Instant,
    /// It ends when nothing was said for so long.
    silence: Duration,
    /// When something was said last; at first when the tone is over.
    heard: Instant,
    /// Something was said.
    pub(super) is_said: bool,
}

impl Dictation {
    /// Begins at `now`, or goes on with one whose tone began so many milliseconds ago.
    pub(super) fn new(
        now: Instant,
        terminator: Option<char>,
        (max_ms, silence_ms): (u32, u32),
        (from_ms, is_said): (u32, bool),
    ) -> Self {
        let begins = now + ms(BEEP_MS.saturating_sub(from_ms));
        let ends = begins + ms(max_ms.saturating_sub(from_ms.saturating_sub(BEEP_MS)));
        Self { terminator, begins, ends, silence: ms(silence_ms), heard: begins, is_said }
    }

    /// Notes that the caller speaks. Returns true the first time, from when on there is a message.
    pub(super) fn hears(&mut self, now: Instant) -> bool {
        if now < self.begins + ECHO {
            return false;
        }
        self.heard = now;
        !std::mem::replace(&mut self.is_said, true)
    }

    /// How long it goes on if nothing more is said; zero when it is over.
    pub(super) fn lasts(&self, now: Instant) -> Duration {
        self.ends.min(self.heard + self.silence).saturating_duration_since(now)
    }
}

fn ms(ms: u32) -> Duration {
    Duration::from_millis(ms.into())
}

#[cfg(test)]
mod tests {
    use super::*;

    const TERMS: (u32, u32) = (60_000, 5_000);

    #[test]
    fn it_ends_after_silence_or_when_it_has_lasted_as_long_as_it_may() {
        let now = Instant::now();
        let mut message = Dictation::new(now, Some('#'), TERMS, (0, false));
        assert_eq!(message.lasts(now), ms(BEEP_MS + 5_000));
        assert!(!message.hears(now + ms(600)), "the tone comes back");
        assert!(message.hears(now + ms(1_000)) && message.is_said);
        assert!(!message.hears(now + ms(58_000)), "it is known");
        assert_eq!(message.lasts(now + ms(58_000)), ms(2_000 + BEEP_MS));
        assert_eq!(message.lasts(now + ms(70_000)), Duration::ZERO);
    }

    #[test]
    fn another_node_plays_no_second_tone_and_gives_no_more_time() {
        let now = Instant::now();
        let message = Dictation::new(now, None, TERMS, (BEEP_MS + 57_000, true));
        assert!(message.is_said);
        assert_eq!(message.lasts(now), ms(3_000));
        let late = Dictation::new(now, None, TERMS, (BEEP_MS + 90_000, true));
        assert_eq!(late.lasts(now), Duration::ZERO);
    }
}
