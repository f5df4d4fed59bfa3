//! Finds where a text begins to go round in circles.
//!
//! At the end of the speech, Whisper sometimes starts again. People repeat themselves too, so repetition alone proves nothing. It
//! is a loop only if the text has also become longer than anybody can say in the time.

use super::tokens::Token;

/// Fast speech, and what voice detection can miss at its edges.
const SYLLABLES_PER_SECOND_MAX: f32 = 7.0;
const SYLLABLES_UNDETECTED: usize = 2;
/// Fast Chinese, with two tokens for most characters.
const TOKENS_PER_SECOND_MAX: f32 = 14.0;
/// Half of the decoder's 448 positions, as in Whisper's own implementation.
const TOKENS_MAX: usize = 224;
/// The model considers ending from this log-probability on. Inside a sentence, it is rarely above -5.
const MAY_END: f32 = -3.5;

/// A token of a text.
#[derive(Clone, Copy, Debug)]
pub(super) struct Piece {
    pub(super) token: Token,
    pub(super) syllables: usize,
    /// The log-probability of ending in place of this token.
    pub(super) end: f32,
}

/// How long the text of an utterance can be.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Limit {
    syllables: usize,
    tokens: usize,
    /// Whether three copies of anything end the text, also if they were really said. That is quicker, and serves a menu.
    stops_at_copies: bool,
}

impl Limit {
    /// For this much speech, in audio that is `audio_seconds` long with the silence around it.
    pub(crate) fn new(speech_seconds: f32, audio_seconds: f32, stops_at_copies: bool) -> Self {
        Self {
            syllables: SYLLABLES_UNDETECTED + (speech_seconds * SYLLABLES_PER_SECOND_MAX) as usize,
            tokens: TOKENS_MAX.min(4 + (audio_seconds * TOKENS_PER_SECOND_MAX) as usize),
            stops_at_copies,
        }
    }

    /// If the text must not go on: how many of its pieces were said.
    pub(super) fn cut(&self, text: &[Piece]) -> Option<usize> {
        if self.stops_at_copies
            && let Some(kept) = before_copies(text, 3)
        {
            return Some(kept);
        }
        let is_full = text.len() >= self.tokens;
        if !is_full && text.iter().map(|piece| piece.syllables).sum::<usize>() <= self.syllables {
            return None;
        }
        // A doubled word at the end of a very fast sentence does not explain its length.
        let mut cuts = before_restart(text).into_iter().chain(before_copies(text, 2));
        cuts.find(|kept| 4 * kept <= 3 * text.len()).or(is_full.then_some(text.len()))
    }
}

/// The first place where the model nearly ended, and after which it wrote little that is new. Its copies are not always exact.
fn before_restart(text: &[Piece]) -> Option<usize> {
    (1..text.len()).filter(|at| text[*at].end > MAY_END).find(|at| {
        let (said, rest) = text.split_at(*at);
        let is_new = |piece: &&Piece| said.iter().all(|old| old.token != piece.token);
        4 * rest.iter().filter(|piece| piece.syllables > 0).filter(is_new).count() <= rest.len()
    })
}

/// If the text ends in at least this many copies of something: the end of the first copy.
fn before_copies(text: &[Piece], copies: usize) -> Option<usize> {
    let kept = |period: usize| {
        let pairs = text.iter().rev().zip(text.iter().rev().skip(period));
        let repeated = pairs.take_while(|(later, earlier)| later.token == earlier.token).count();
        (repeated >= (copies - 1) * period).then_some(text.len() - repeated)
    };
    (1..=text.len() / copies).filter_map(kept).min()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// What remains when the model writes `text`, a token for each character. It nearly ends at each `|`.
    fn written(text: &str, seconds: f32, stops_at_copies: bool) -> String {
        let (limit, mut pieces) = (Limit::new(seconds, seconds + 0.6, stops_at_copies), Vec::new());
        for part in text.split('|') {
            for (at, c) in part.chars().enumerate() {
                let end = if at == 0 { -1.5 } else { -9.0 };
                pieces.push(Piece {
                    token: c as Token,
                    syllables: c.is_alphanumeric().into(),
                    end,
                });
            }
        }
        let kept = (1..=pieces.len()).find_map(|length| limit.cut(&pieces[..length]));
        let kept = pieces.iter().take(kept.unwrap_or(pieces.len()));
        kept.map(|piece| char::from_u32(piece.token as u32).unwrap()).collect()
    }

    #[test]
    fn a_loop_is_cut_where_the_speech_ended() {
        for (text, seconds, said) in [
            ("我想查一下余额|我想查一下余额", 1.3, "我想查一下余额"),
            ("我想查一下余额|,我想查一下余额|,我想查一下余额", 2.0, "我想查一下余额"),
            ("我想查一下余额|我向查一下余额|我向查一下鱼额", 2.0, "我想查一下余额"),
            ("对|,我的卡丢了|我的卡丢了|我的卡丢了|我的卡丢了", 1.5, "对,我的卡丢了"),
            ("请问发票怎么开怎么开怎么开怎么开怎么开", 1.5, "请问发票怎么开"),
            ("4729| 4729| 4729| 4729", 1.5, "4729"),
            ("好................", 0.2, "好."),
        ] {
            assert_eq!(written(text, seconds, false), said);
        }
    }

    #[test]
    fn what_people_repeat_stays() {
        for (text, seconds) in [
            ("0| 0| 0| 0| 0| 0", 1.2),
            ("8、0、0、0|、0|、0|、0|、0|、0|、0|、0|、1", 2.5),
            ("12|12|12|12|12|12", 2.4),
            ("谢谢|谢谢", 0.5),
            ("对|对|对", 0.3),
            ("对|对|对|对|对|对|,就是这个", 1.5),
            ("转人工|,转人工|,转人工|,转人工|,转人工", 3.0),
            ("麻烦你帮我查一下上个月的账单谢谢", 1.5),
        ] {
            assert_eq!(written(text, seconds, false), text.replace('|', ""));
        }
    }

    #[test]
    fn a_menu_answer_ends_at_its_third_copy() {
        assert_eq!(written("天气天气天气", 3.0, true), "天气");
        assert_eq!(written("天气天气", 3.0, true), "天气天气");
    }

    #[test]
    fn a_text_without_an_end_stops_at_the_limit() {
        assert_eq!(written("abcdefghijklmnopqrstuvwxyz", 0.2, false), "abcdefghijklmno");
    }
}
