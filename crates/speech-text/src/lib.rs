//! How text is read aloud, in English and Chinese. The node and the speech process share it, so all voices read alike.
//!
//! [`sentences`] splits a text. [`normalize`] writes its numbers, dates and amounts as words: `scan` finds them, and `english` and
//! `chinese` word them. [`syllables`] gives the pinyin of Chinese characters.

mod chinese;
mod english;
mod mandarin;
mod polyphones;
mod scan;
mod sentences;
#[cfg(test)]
mod tests;
mod value;

pub use mandarin::{is_han, syllables};
pub use scan::normalize;
pub use sentences::sentences;

/// Goes up when a text is read differently than before, so that cached speech is rendered again.
pub const REVISION: u32 = 2;

/// A language whose numbers can be written as words.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Language {
    English,
    Chinese,
}

impl Language {
    /// The language of a tag such as `zh-CN` or `en-us`.
    #[must_use]
    pub fn of_tag(tag: &str) -> Option<Self> {
        match tag.split(['-', '_']).next() {
            Some("en") => Some(Self::English),
            Some("zh") => Some(Self::Chinese),
            _ => None,
        }
    }

    /// The language in which the numbers of a sentence are read: that of its words, or `self` if it has none.
    #[must_use]
    pub fn for_sentence(self, sentence: &str) -> Self {
        // Shorter runs of letters are units, such as `km`.
        let has_word = sentence.split(|c: char| !c.is_ascii_lowercase()).any(|run| run.len() > 2);
        match (sentence.chars().any(is_han), has_word) {
            (true, _) => Self::Chinese,
            (false, true) => Self::English,
            (false, false) => self,
        }
    }
}
