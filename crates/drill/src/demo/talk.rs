//! Who speaks when: a simulated person in a conversation, as a machine that is asked every 20 ms.
//!
//! Says one line after the other, each when the far end has spoken and pauses, and goes on alone
//! when nobody says anything. Owns no socket, and understands nothing of what it hears.

use std::collections::VecDeque;

use tandem_media::clip::Clip;
use tandem_media::codec::g711::{ulaw_decode, ulaw_encode};

use super::voices::{self, Lines};

/// Bytes of G.711 in 20 ms.
pub(super) const FRAME_BYTES: usize = 160;

/// The code of silence in µ-law.
pub(super) const SILENCE: u8 = 0xff;

/// The mean of absolute samples from which a frame is somebody who speaks.
const LOUD: u32 = 250;

/// Frames of 20 ms of silence after which the far end has finished.
const PAUSE: u32 = 40;

/// Frames that somebody waits before they go on alone.
const PATIENCE: u32 = 350;

/// Frames after which somebody says the next thing although it is never quiet: a room is loud, or a radio plays.
const INTERRUPTS: u32 = 900;

/// See the file.
#[derive(Debug)]
pub(super) struct Talk {
    lines: VecDeque<Clip>,
    asks: Option<Clip>,
    speaks: Option<(Clip, usize)>,
    /// The far end has spoken since the last line.
    heard: bool,
    /// Frames since somebody spoke.
    quiet: u32,
    /// Frames since the last line.
    listens: u32,
    /// How long it is to be quiet before the next line when nobody has answered.
    patience: u32,
    /// After the greeting, this key is the answer to everything.
    key: Option<&'static str>,
    pressed: Option<&'static str>,
}

impl Talk {
    /// Somebody who begins after so many frames of silence, or when the far end has greeted.
    pub(super) fn new(lines: Lines, begins_after: u32) -> Self {
        let says = lines.says.into_iter().map(voices::clip).collect();
        Self { asks: Some(voices::clip(lines.asks)), ..Self::of(says, begins_after) }
    }

    /// Somebody who is called: says hello, and then answers with this key until told to stop.
    pub(super) fn answering(lines: Lines, key: Option<&'static str>, begins_after: u32) -> Self {
        let mut talk = Self { key, ..Self::new(lines, begins_after) };
        talk.lines.push_front(voices::clip(lines.asks));
        talk
    }

    /// Says one thing, whoever listens.
    pub(super) fn message(clip: Clip, begins_after: u32) -> Self {
        Self::of(VecDeque::from([clip]), begins_after)
    }

    fn of(lines: VecDeque<Clip>, patience: u32) -> Self {
        Self {
            lines,
            asks: None,
            speaks: None,
            heard: false,
            quiet: 0,
            listens: 0,
            patience,
            key: None,
            pressed: None,
        }
    }

    /// The far end is a person, who gets words instead of keys.
    pub(super) fn stop_pressing(&mut self) {
        self.key = None;
    }

    /// The key that is to be pressed now.
    pub(super) fn pressed(&mut self) -> Option<&'static str> {
        self.pressed.take()
    }

    /// Hears 20 ms.
    pub(super) fn hear(&mut self, payload: &[u8]) {
        let level: u32 =
            payload.iter().map(|code| u32::from(ulaw_decode(*code).unsigned_abs())).sum();
        if level > LOUD * payload.len() as u32 {
            self.quiet = 0;
            self.heard = true;
        }
    }

    /// What is said in the next 20 ms.
    pub(super) fn speak(&mut self) -> [u8; FRAME_BYTES] {
        if self.speaks.is_none() {
            self.quiet += 1;
            self.listens += 1;
            self.speaks = self.next().map(|clip| (clip, 0));
        }
        let mut frame = [SILENCE; FRAME_BYTES];
        if let Some((clip, at)) = &mut self.speaks {
            match clip.pcm_frame(*at) {
                Some(pcm) => {
                    frame.iter_mut().zip(pcm).for_each(|(code, pcm)| *code = ulaw_encode(*pcm));
                    *at += 1;
                }
                None => {
                    (self.speaks, self.quiet, self.heard) = (None, 0, false);
                    self.listens = 0;
                    self.patience = PATIENCE;
                }
            }
        }
        frame
    }

    /// Everything is said, and the far end has had time to take leave.
    pub(super) fn is_over(&self) -> bool {
        if self.key.is_some() {
            return self.quiet > INTERRUPTS;
        }
        let pause = if self.heard { PAUSE } else { 2 * PAUSE };
        let has_left = self.quiet > pause || self.listens > INTERRUPTS;
        self.lines.is_empty() && self.speaks.is_none() && has_left
    }

    fn next(&mut self) -> Option<Clip> {
        let (has_spoken, is_their_turn) =
            (self.patience == PATIENCE, self.heard && self.quiet > PAUSE);
        if self.key.is_some() && has_spoken {
            if is_their_turn {
                (self.pressed, self.heard) = (self.key, false);
            }
            return None;
        }
        if is_their_turn || self.listens > INTERRUPTS {
            return self.lines.pop_front();
        }
        if self.quiet <= self.patience || self.lines.is_empty() {
            return None;
        }
        // Who has said something and hears nothing asks once, and goes on then.
        let asks = if has_spoken { self.asks.take() } else { None };
        asks.or_else(|| self.lines.pop_front())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn is_loud(frame: &[u8]) -> bool {
        frame.iter().any(|code| ulaw_decode(*code).unsigned_abs() > 1_000)
    }

    #[test]
    fn two_people_take_turns_and_come_to_an_end() {
        let (mut she, mut he) = (Talk::new(voices::SHE, 10), Talk::new(voices::ADDRESS, 150));
        let (mut both, mut turns, mut last) = (0, Vec::new(), None);
        let mut frames = 0;
        while !he.is_over() {
            let (hers, his) = (she.speak(), he.speak());
            he.hear(&hers);
            she.hear(&his);
            both += u32::from(is_loud(&hers) && is_loud(&his));
            let speaks = is_loud(&hers).then_some("she").or(is_loud(&his).then_some("he"));
            if speaks.is_some() && speaks != last {
                turns.extend(speaks);
                last = speaks;
            }
            frames += 1;
            assert!(frames < 60 * 50, "they never end: {turns:?}");
        }
        assert_eq!(turns, ["she", "he", "she", "he", "she", "he"]);
        assert!(both < 25, "they speak at once for {both} frames");
    }

    #[test]
    fn a_called_customer_says_hello_and_answers_each_prompt_with_one_key() {
        let mut customer = Talk::answering(voices::DECLINES, Some("2"), 15);
        let mut keys = Vec::new();
        for frame in 0..900 {
            if matches!(frame, 200..300 | 500..600) {
                customer.hear(&[ulaw_encode(5_000); FRAME_BYTES]);
            }
            assert!(!is_loud(&customer.speak()) || frame < 200, "speaks at {frame}");
            keys.extend(customer.pressed().map(|key| (frame, key)));
        }
        assert_eq!(keys, [(339, "2"), (639, "2")]);
    }

    #[test]
    fn who_hears_nothing_asks_once_and_ends_all_the_same() {
        let mut caller = Talk::new(voices::LAMP, 100);
        let mut frames = 0;
        while !caller.is_over() {
            caller.speak();
            frames += 1;
            assert!(frames < 60 * 50);
        }
        assert!(frames > 3 * PATIENCE, "{frames}");
    }
}
