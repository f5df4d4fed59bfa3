//! Keys that a peer tells in more than one form: which telling is of a press that is known.
//!
//! A phone may tell one press by telephone-events (RFC 4733), by its signalling (SIP INFO) and as a
//! tone, at once or one after the other. Each form alone tells every press once, in their order; so a
//! telling that is the next of its form for a press that another form has told is that press. Two
//! presses of one key are two, since the same form tells both. Bounded; knows no packets.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

/// How long after a key went up another form may still tell it: an INFO that is repeated twice
/// (RFC 3261 §17.1.2.2: after 500 ms, and one second later) and half a second on its way.
const LATE_MAX: Duration = Duration::from_secs(2);

/// Presses that are remembered. Nobody presses more keys in that time; of a flood the oldest are
/// forgotten, and told once more at worst.
const PRESSES_MAX: usize = 32;

/// In which form a press was told.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Form {
    /// A telephone-event.
    Event,
    /// By the signalling.
    Signalling,
    /// A tone in the audio.
    Tone,
}

/// See the module.
#[derive(Clone, Debug, Default)]
pub struct HeardKeys {
    presses: VecDeque<Heard>,
}

#[derive(Clone, Copy, Debug)]
struct Heard {
    key: char,
    /// By [`Form`].
    told: [bool; 3],
    /// When it went up; none while it is down.
    up: Option<Instant>,
}

impl HeardKeys {
    /// A key went down. Whether nobody has told this press yet.
    pub fn goes_down(&mut self, key: char, form: Form, now: Instant) -> bool {
        self.presses.retain(|press| press.up.is_none_or(|up| now - up < LATE_MAX));
        let of_another = |press: &Heard| press.key == key && !press.told[form as usize];
        if let Some(at) = self.presses.iter().position(of_another) {
            // What this form has not told of those before, it does not tell any more.
            for press in self.presses.iter_mut().take(at + 1) {
                press.told[form as usize] = true;
            }
            return false;
        }
        if self.presses.len() == PRESSES_MAX {
            self.presses.pop_front();
        }
        let mut told = [false; 3];
        told[form as usize] = true;
        self.presses.push_back(Heard { key, told, up: None });
        true
    }

    /// The key that this form told last went up.
    pub fn goes_up(&mut self, key: char, form: Form, now: Instant) {
        let is_it = |press: &&mut Heard| press.key == key && press.told[form as usize];
        if let Some(press) = self.presses.iter_mut().rev().find(is_it) {
            press.up = Some(now);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::session::epoch;
    use Form::{Event, Signalling, Tone};

    #[test]
    fn a_press_in_three_forms_is_one_and_the_next_is_another() {
        let mut phone = Script::new();
        for key in "4711".chars() {
            phone.presses(key, Tone, true).after_ms(40).presses(key, Event, false);
            phone.after_ms(60).presses(key, Signalling, false).after_ms(50);
        }
    }

    #[test]
    fn forms_that_lag_behind_tell_nothing_new() {
        let mut phone = Script::new();
        for key in "4711".chars() {
            phone.presses(key, Event, true).after_ms(100);
        }
        for key in "4711".chars() {
            phone.presses(key, Signalling, false).after_ms(400);
        }
    }

    #[test]
    fn a_press_that_one_form_has_lost_does_not_shift_the_others() {
        let mut phone = Script::new();
        phone.presses('1', Event, true).presses('2', Event, true).presses('1', Event, true);
        phone.presses('2', Signalling, false).presses('1', Signalling, false);
        phone.presses('1', Signalling, true);
    }

    #[test]
    fn what_is_pressed_long_after_is_new_and_what_is_held_long_is_not() {
        let mut phone = Script::new();
        phone.presses('5', Event, true).after_ms(2_000).presses('5', Signalling, true);
        assert!(phone.heard.goes_down('6', Event, phone.now));
        phone.after_ms(60_000).presses('6', Signalling, false);
    }

    #[test]
    fn a_flood_is_bounded() {
        let mut phone = Script::new();
        for _ in 0..1_000 {
            phone.presses('1', Event, true);
        }
        assert_eq!(phone.heard.presses.len(), PRESSES_MAX);
    }

    struct Script {
        heard: HeardKeys,
        now: Instant,
    }

    impl Script {
        fn new() -> Self {
            Self { heard: HeardKeys::default(), now: epoch() }
        }

        fn presses(&mut self, key: char, form: Form, is_new: bool) -> &mut Self {
            assert_eq!(self.heard.goes_down(key, form, self.now), is_new, "{key} by {form:?}");
            self.heard.goes_up(key, form, self.now);
            self
        }

        fn after_ms(&mut self, ms: u64) -> &mut Self {
            self.now += Duration::from_millis(ms);
            self
        }
    }
}
