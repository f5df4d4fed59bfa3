//! Presses keys, in steps of 20 ms: what a port makes telephone-events or tones of.

use std::collections::VecDeque;

use super::Event;
use crate::dtmf::Digit;

/// How long a key is pressed. Q.24 asks receivers to take 40 ms; 100 ms is what telephones send.
const PRESS_MS: u32 = 100;
/// The least time for a key that somebody else holds down.
const HELD_MS_MIN: u32 = 60;
/// The longest: whoever held it may be gone, and nothing else is heard as long as it lasts.
const HELD_MS_MAX: u32 = 2_000;
/// The least pause between two keys (Q.24 asks for 40 ms): of an event the repeated ends are part of
/// it, the first of which is the last piece of a tone.
const PAUSE_MS: u32 = 80;
/// How often the end of a press is sent (RFC 4733 §2.5.1.4).
const ENDS: u32 = 3;
/// Digits that wait to be sent; further ones are dropped. No number or code is longer.
const DIGITS_MAX: usize = 64;
/// The time from one packet to the next.
const STEP_MS: u32 = 20;

/// Presses the keys that it is given, one after the other.
#[derive(Clone, Debug, Default)]
pub struct Keypad {
    waiting: VecDeque<Key>,
    state: State,
}

#[derive(Clone, Copy, Debug)]
struct Key {
    code: u8,
    /// How long it is pressed; none as long as somebody holds it.
    ms: Option<u32>,
}

#[derive(Clone, Copy, Debug, Default)]
enum State {
    #[default]
    Idle,
    Pressing {
        key: Key,
        ms: u32,
        ends: u32,
    },
    Pausing {
        ms: u32,
    },
}

/// What to send now.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Step {
    /// An event packet; `first` has the timestamp of now and the marker, the others the same
    /// timestamp without the marker.
    Packet {
        /// The first of its press.
        first: bool,
        /// Its payload.
        event: Event,
    },
    /// Nothing: the pause between two keys.
    Pause,
}

impl Keypad {
    /// Adds digits; what is not on a keypad is passed over.
    pub fn press(&mut self, digits: &str) {
        for digit in digits.chars() {
            self.add(digit, Some(PRESS_MS));
        }
    }

    /// Adds a key that is held until [`Self::release`].
    pub fn hold(&mut self, key: char) {
        self.add(key, None);
    }

    /// The key that was held goes up after so long.
    pub fn release(&mut self, key: char, ms: u32) {
        let pressing = match &mut self.state {
            State::Pressing { key, .. } => Some(key),
            State::Idle | State::Pausing { .. } => None,
        };
        let code = Digit::from_char(key).map(Digit::event_code);
        let held = |key: &&mut Key| Some(key.code) == code && key.ms.is_none();
        if let Some(key) = pressing.into_iter().chain(&mut self.waiting).find(held) {
            key.ms = Some(ms.next_multiple_of(STEP_MS).clamp(HELD_MS_MIN, HELD_MS_MAX));
        }
    }

    fn add(&mut self, key: char, ms: Option<u32>) {
        if let Some(digit) = Digit::from_char(key).filter(|_| self.waiting.len() < DIGITS_MAX) {
            self.waiting.push_back(Key { code: digit.event_code(), ms });
        }
    }

    /// Whether no key is left to press.
    pub fn is_idle(&self) -> bool {
        matches!(self.state, State::Idle) && self.waiting.is_empty()
    }

    /// The next 20 ms; `None` when all keys have been pressed. `clock_hz` is that of the events.
    pub fn step(&mut self, clock_hz: u32) -> Option<Step> {
        match self.state {
            State::Idle => self.begin(clock_hz),
            State::Pausing { ms } if ms >= PAUSE_MS => self.begin(clock_hz),
            State::Pausing { ms } => {
                self.state = State::Pausing { ms: ms + STEP_MS };
                Some(Step::Pause)
            }
            State::Pressing { key, ms, ends } => {
                let lasts = key.ms.unwrap_or(HELD_MS_MAX);
                let ms = if ms >= lasts { ms } else { ms + STEP_MS };
                let end = ms >= lasts;
                let ends = ends + u32::from(end);
                self.state = if ends == ENDS {
                    // The repeated ends already took their time.
                    State::Pausing { ms: STEP_MS * ENDS }
                } else {
                    State::Pressing { key, ms, ends }
                };
                Some(packet(key.code, ms, ends, clock_hz))
            }
        }
    }

    fn begin(&mut self, clock_hz: u32) -> Option<Step> {
        let Some(key) = self.waiting.pop_front() else {
            self.state = State::Idle;
            return None;
        };
        self.state = State::Pressing { key, ms: STEP_MS, ends: 0 };
        Some(packet(key.code, STEP_MS, 0, clock_hz))
    }
}

fn packet(code: u8, ms: u32, ends: u32, clock_hz: u32) -> Step {
    let duration = (clock_hz / 1_000 * ms).min(u32::from(u16::MAX)) as u16;
    Step::Packet { first: ms == STEP_MS, event: Event { code, end: ends > 0, duration } }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::rtp::Header;
    use crate::session::epoch;
    use crate::telephone_event::{Listener, Press};
    use std::time::Duration;

    #[test]
    fn a_key_is_updated_every_20_ms_and_ends_three_times() {
        let mut keypad = Keypad::default();
        keypad.press("#");
        let event = |duration, end| Event { code: 11, end, duration };
        let steps: Vec<_> = std::iter::from_fn(|| keypad.step(8_000)).collect();
        assert_eq!(
            steps,
            [
                Step::Packet { first: true, event: event(160, false) },
                Step::Packet { first: false, event: event(320, false) },
                Step::Packet { first: false, event: event(480, false) },
                Step::Packet { first: false, event: event(640, false) },
                Step::Packet { first: false, event: event(800, true) },
                Step::Packet { first: false, event: event(800, true) },
                Step::Packet { first: false, event: event(800, true) },
                Step::Pause,
            ]
        );
    }

    #[test]
    fn a_key_that_somebody_holds_lasts_as_long_as_they_do() {
        let lasts = |released: Option<(usize, u32)>| {
            let mut keypad = Keypad::default();
            keypad.hold('5');
            let step = |number| {
                if let Some((_, ms)) = released.filter(|(after, _)| *after == number) {
                    keypad.release('5', ms);
                }
                keypad.step(8_000)
            };
            let events = (0..).map_while(step).filter_map(|step| match step {
                Step::Packet { event, .. } => Some(event),
                Step::Pause => None,
            });
            let event = events.last().expect("it is pressed");
            assert!(event.end);
            u32::from(event.duration) / 8
        };
        assert_eq!(lasts(Some((9, 170))), 180);
        assert_eq!(lasts(Some((1, 30))), HELD_MS_MIN);
        assert_eq!(lasts(Some((9, 100))), 180, "its end was told too late to end it then");
        assert_eq!(lasts(None), HELD_MS_MAX);
    }

    #[test]
    fn a_listener_hears_what_was_pressed() {
        let mut keypad = Keypad::default();
        keypad.press("0123 456789*#abcdX");
        let mut listener = Listener::default();
        let (mut now, mut timestamp, mut start, mut sequence) = (epoch(), 0_u32, 0, 0);
        while let Some(step) = keypad.step(8_000) {
            if let Step::Packet { first, event } = step {
                start = if first { timestamp } else { start };
                sequence += 1;
                let header = Header {
                    marker: first,
                    payload_type: 101,
                    sequence,
                    timestamp: start,
                    ssrc: 1,
                };
                listener.handle_event(&header, &event.write(), 8_000, now);
            }
            timestamp += 160;
            now += Duration::from_millis(20);
        }
        let heard: String = std::iter::from_fn(|| listener.poll_output())
            .filter_map(|press| match press {
                Press::Down { key } => Some(key),
                Press::Up { ms, .. } => {
                    assert_eq!(ms, 100);
                    None
                }
            })
            .collect();
        assert_eq!(heard, "0123456789*#ABCD");
    }

    #[test]
    fn more_digits_than_any_number_has_are_dropped() {
        let mut keypad = Keypad::default();
        keypad.press(&"1".repeat(1_000));
        assert_eq!(keypad.waiting.len(), DIGITS_MAX);
    }
}
