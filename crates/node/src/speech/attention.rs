//! Decides which utterances of a turn are its answer.
//!
//! A caller says something and then waits, but a radio goes on. So an utterance that may be either is held back for a moment, and
//! joined with what follows. Talk that goes on for too long is background. Clear answers are not delayed, unless they may be the
//! first digits of a payment card: those are masked if more digits follow.

use std::time::{Duration, Instant};

use tandem_center::flow::Expect;
use tandem_speech_api::Heard;
use tandem_speech_text::heard::agreement::{is_agreement, is_hum, objects};
use tandem_speech_text::heard::digits::{self, Masker};

use super::background::Background;

/// Recognition writes all kinds of words for a grunt, which is shorter than this.
const GRUNT_MS: u64 = 450;

/// A voice that is there this early in a turn is not reacting to it.
const REACTION_MS: u64 = 700;

/// Talk without any of a menu's phrases, or faint talk over a prompt, is background if it goes on after this time.
const SHORT_TALK_MS: u64 = 6_000;

/// How long an utterance that is held back waits for more. The long time outlasts the pause of an announcer, or of somebody who reads a card.
const HOLD: Duration = Duration::from_millis(900);
const LONG_HOLD: Duration = Duration::from_millis(1_600);

/// No answer is longer.
const HELD_MS_MAX: u64 = 60_000;

/// When an utterance began, relative to the closing question.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Moment {
    Before,
    During,
    After,
}

/// What to do with an utterance.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Verdict {
    Answer(Heard),
    /// It is the answer unless more follows.
    Held,
    /// The caller only shows that they are listening.
    Backchannel,
    Noise,
}

/// The utterances of one turn.
#[derive(Debug)]
pub(crate) struct Attention {
    expect: Expect,
    /// When the talk that is under way began.
    pub(crate) moment: Moment,
    pub(crate) held: Option<Heard>,
    /// Masks the card number that the held talk ends in.
    card: Option<Masker>,
}

impl Attention {
    pub(crate) fn new(expect: Expect) -> Self {
        Self { expect, moment: Moment::Before, held: None, card: None }
    }

    pub(crate) fn judge(
        &mut self,
        mut heard: Heard,
        line: &mut Background,
        now: Instant,
    ) -> Verdict {
        let agrees = is_agreement(heard.phrase.as_deref().unwrap_or(&heard.text));
        if line.covers(heard.level) {
            return Verdict::Noise;
        }
        if line.is_far(heard.level) && (heard.phrase.is_none() || agrees) {
            line.note(heard.level, now);
            return Verdict::Noise;
        }
        if self.is_backchannel(&heard, agrees) {
            return Verdict::Backchannel;
        }
        self.mask_card(&mut heard);
        let heard = match self.held.take().filter(|before| !is_hum(&before.text)) {
            Some(before) => Heard {
                from_ms: before.from_ms,
                text: format!("{} {}", before.text, heard.text),
                level: before.level.max(heard.level),
                // "That is the wrong date … okay" confirms nothing.
                phrase: heard.phrase.filter(|_| !agrees),
                digits: heard.digits.filter(|_| {
                    !before.text.contains(char::is_numeric) && digits::read(&before.text).is_none()
                }),
                ..heard
            },
            None => heard,
        };
        if self.is_clear(&heard, line) && !self.is_inside_card(&heard) {
            return Verdict::Answer(heard);
        }
        self.held = Some(heard);
        // Talk in short bursts never counts as going on, and must end too.
        if let Some(talk) = self.held.take_if(|talk| length_ms(talk) > HELD_MS_MAX) {
            line.note_lasting(talk.level, now);
            return Verdict::Noise;
        }
        Verdict::Held
    }

    /// The talk goes on. If it has been too long for an answer, it is background from now on, and the result is true.
    pub(crate) fn goes_on(&mut self, line: &mut Background, now: Instant) -> bool {
        let [_, talk_ms] =
            self.limits_ms(self.held.as_ref().is_some_and(|talk| line.is_faint(talk.level)));
        let Some(talk) = self.held.take_if(|talk| length_ms(talk) > talk_ms) else { return false };
        line.note_lasting(talk.level, now);
        true
    }

    /// How long to wait for more, if an utterance is held back.
    pub(crate) fn hold(&self, line: &Background) -> Option<Duration> {
        let is_long = |talk: &Heard| line.is_faint(talk.level) || self.is_inside_card(talk);
        self.held.as_ref().map(|talk| if is_long(talk) { LONG_HOLD } else { HOLD })
    }

    /// Whether talk that nothing has followed is the answer. During a prompt, the echo gate may have muted the rest of a radio's
    /// sentence, so faint talk must also be a reaction to an open question.
    pub(crate) fn counts(&self, talk: &Heard, line: &Background) -> bool {
        !line.is_faint(talk.level)
            || match self.moment {
                Moment::Before => false,
                Moment::During => self.expect != Expect::Choice && talk.from_ms > REACTION_MS,
                Moment::After => true,
            }
    }

    /// Masks both the held talk and the `next` utterance, if a card number goes on from one to the other.
    fn mask_card(&mut self, next: &mut Heard) {
        let card = self.card.take();
        let Some(before) = self.held.as_mut().filter(|_| digits::begins_with_digits(&next.text))
        else {
            return;
        };
        self.card = card.or_else(|| {
            digits::ends_inside_card(&before.text).then(|| {
                let mut masker = Masker::default();
                before.text = masker.mask(&before.text);
                masker
            })
        });
        if let Some(masker) = &mut self.card {
            (next.text, next.digits) = (masker.mask(&next.text), None);
        }
    }

    fn is_inside_card(&self, talk: &Heard) -> bool {
        self.card.is_some() || digits::ends_inside_card(&talk.text)
    }

    fn is_backchannel(&self, heard: &Heard, agrees: bool) -> bool {
        let is_unmatched = heard.phrase.is_none() && digits::read(&heard.text).is_none();
        let is_grunt = is_unmatched && length_ms(heard) < GRUNT_MS && !objects(&heard.text);
        match self.moment {
            Moment::Before => agrees || is_grunt && self.held.is_none(),
            Moment::During => agrees && is_unmatched && self.expect != Expect::Sentence,
            Moment::After => false,
        }
    }

    /// A hum is not clear, because it may be hesitation before a no.
    fn is_clear(&self, heard: &Heard, line: &Background) -> bool {
        let [clear_ms, _] = self.limits_ms(line.is_faint(heard.level));
        let is_short = length_ms(heard) < clear_ms && heard.from_ms > REACTION_MS;
        let is_key = self.expect == Expect::Choice
            && digits::read(&heard.text).is_some_and(|key| key.len() == 1);
        !is_hum(&heard.text)
            && (heard.phrase.is_some() || heard.digits.is_some() || is_key || is_short)
    }

    /// How long free speech may be to count at once, and to count at all. A caller who has waited for the question may tell a long story.
    fn limits_ms(&self, is_faint: bool) -> [u64; 2] {
        match (self.moment == Moment::After, is_faint) {
            _ if self.expect == Expect::Choice => [0, SHORT_TALK_MS],
            (false, true) => [0, SHORT_TALK_MS],
            (false, false) | (true, true) => [2_000, 12_000],
            (true, false) => [4_000, 45_000],
        }
    }
}

fn length_ms(heard: &Heard) -> u64 {
    heard.to_ms.saturating_sub(heard.from_ms)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn okay_confirms_only_once_the_question_has_begun() {
        for text in ["Okay.", "好的", "是的"] {
            let mut turn = Turn::new(Expect::Sentence, Moment::Before);
            assert_eq!(turn.hears(text, Some("yes"), 600), "Backchannel");
            turn.attention.moment = Moment::During;
            assert_eq!(turn.hears(text, Some("yes"), 600), format!("{text} [yes]"));
        }
        let mut turn = Turn::new(Expect::Sentence, Moment::Before);
        assert_eq!(turn.hears("认", None, 300), "Backchannel");
        assert_eq!(turn.hears("Stop.", None, 300), "Stop. []");
    }

    #[test]
    fn a_hum_before_a_no_is_no_yes() {
        let mut turn = Turn::new(Expect::Sentence, Moment::After);
        assert_eq!(turn.hears("嗯", Some("是的"), 300), "Held");
        assert_eq!(turn.hears("不对", Some("不对"), 400), "不对 [不对]");
    }

    #[test]
    fn a_pause_does_not_use_up_an_attempt_at_a_menu() {
        let mut turn = Turn::new(Expect::Choice, Moment::After);
        assert_eq!(turn.hears("I'd like", None, 600), "Held");
        assert_eq!(turn.hears("the news", Some("news"), 600), "I'd like the news [news]");
    }

    #[test]
    fn a_card_that_is_read_with_pauses_is_masked_from_its_first_digit() {
        for (parts, stored) in [
            ("It is 4111|2222|3333|4444.", "It is **** **** **** ****."),
            ("3782|822463|10005", "**** ****** *****"),
            ("4111 2222|33|33|4444", "**** **** ** ** ****"),
            ("卡号六二二二|零二零零|一二三四|五六七八", "卡号**** **** **** ****"),
        ] {
            for expect in [Expect::Sentence, Expect::Digits] {
                let mut turn = Turn::new(expect, Moment::After);
                // The speech process has masked what it could.
                let mut process = Masker::of_answers();
                for part in parts.split('|') {
                    assert_eq!(turn.hears(&process.mask(part), None, 1_500), "Held", "{part}");
                    assert_eq!(turn.attention.hold(&turn.line), Some(LONG_HOLD));
                }
                assert_eq!(turn.attention.held.unwrap().text, stored);
            }
        }
    }

    #[test]
    fn other_numbers_stay_readable() {
        for text in ["13812345678", "card 4701236851", "My order is 4729", "3500 yuan", "1234"] {
            let mut turn = Turn::new(Expect::Sentence, Moment::After);
            assert_eq!(turn.hears(text, None, 1_500), format!("{text} []"));
        }
        let mut turn = Turn::new(Expect::Sentence, Moment::After);
        assert_eq!(turn.hears("4729", None, 1_000), "Held");
        assert_eq!(turn.attention.held.as_ref().unwrap().text, "4729");
        assert_eq!(turn.hears("is my room", None, 600), "4729 is my room []");
    }

    #[test]
    fn talk_that_goes_on_is_background_and_a_louder_caller_is_heard() {
        for (expect, sentences) in [(Expect::Choice, 2), (Expect::Sentence, 4)] {
            let mut turn = Turn::new(expect, Moment::During);
            for _ in 0..sentences {
                assert_eq!(turn.hears("And now some music.", None, 3_000), "Held");
            }
            assert_eq!(turn.hears("Here is the news.", Some("news"), 3_000), "Noise");
            turn.level *= 3;
            assert_eq!(turn.hears("News.", Some("news"), 500), "News. [news]");
        }
    }

    #[test]
    fn a_radio_that_a_prompt_has_cut_off_is_no_answer() {
        for (expect, moment, level, counts) in [
            (Expect::Sentence, Moment::Before, 2_000, false),
            (Expect::Choice, Moment::During, 2_000, false),
            (Expect::Sentence, Moment::During, 2_000, true),
            (Expect::Choice, Moment::After, 2_000, true),
            (Expect::Sentence, Moment::Before, 9_000, true),
        ] {
            let mut turn = Turn { level, ..Turn::new(expect, moment) };
            assert_eq!(turn.hears("The orchestra will", None, 2_500), "Held");
            let talk = turn.attention.held.take().unwrap();
            assert_eq!(turn.attention.counts(&talk, &turn.line), counts, "{expect:?} {moment:?}");
        }
    }

    #[test]
    fn a_distant_voice_confirms_nothing() {
        let mut turn = Turn::new(Expect::Sentence, Moment::After);
        turn.line.caller_level = turn.level * 5;
        assert_eq!(turn.hears("Yes.", Some("yes"), 500), "Noise");
    }

    struct Turn {
        attention: Attention,
        line: Background,
        level: u16,
        at_ms: u64,
    }

    impl Turn {
        fn new(expect: Expect, moment: Moment) -> Self {
            let attention = Attention { moment, ..Attention::new(expect) };
            Self { attention, line: Background::default(), level: 5_000, at_ms: 0 }
        }

        fn hears(&mut self, text: &str, phrase: Option<&str>, ms: u64) -> String {
            let from_ms = self.at_ms + 800;
            self.at_ms = from_ms + ms;
            let (text, phrase) = (text.to_owned(), phrase.map(str::to_owned));
            let heard = Heard {
                from_ms,
                to_ms: self.at_ms,
                text,
                phrase,
                level: self.level,
                ..Heard::default()
            };
            self.attention.goes_on(&mut self.line, Instant::now());
            let verdict = self.attention.judge(heard, &mut self.line, Instant::now());
            let Verdict::Answer(heard) = verdict else { return format!("{verdict:?}") };
            format!("{} [{}]", heard.text, heard.phrase.unwrap_or_default())
        }
    }
}
