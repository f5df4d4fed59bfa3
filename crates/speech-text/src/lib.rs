//! How text is read aloud, in English and Chinese. The node and the speech process share it, so all voices read alike.
//!
//! [`sentences`] splits a text. [`normalize`] writes its numbers, dates and amounts as words: `scan` finds them, and `english` and
//! `chinese` word them. [`syllables`] gives the pinyin of Chinese characters. [`heard`] goes the other way: it finds phrases and
//! numbers in recognised text.

mod chinese;
mod english;
pub mod heard;
mod identifiers;
mod mandarin;
pub mod pieces;
mod polyphones;
mod scan;
mod sentences;
mod service_numbers;
#[cfg(test)]
mod tests;
mod value;

pub use mandarin::{is_han, syllables};
pub use scan::normalize;
pub use sentences::{sentences, with_line_stops};

/// Goes up when a text is read differently than before, so that cached speech is rendered again.
pub const REVISION: u32 = 4;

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
        match tag.split(['-', '_']).next()?.to_ascii_lowercase().as_str() {
            "en" => Some(Self::English),
            "zh" | "cmn" => Some(Self::Chinese),
            _ => None,
        }
    }

    /// The same, with a message for a tag of another language.
    pub fn parse(tag: &str) -> Result<Self, String> {
        Self::of_tag(tag).ok_or_else(|| format!("the language must be zh or en, not {tag:.20}"))
    }

    /// Chinese if the text has any Chinese character.
    #[must_use]
    pub fn of(text: &str) -> Self {
        if text.chars().any(heard::is_han) { Self::Chinese } else { Self::English }
    }

    #[must_use]
    pub fn tag(self) -> &'static str {
        match self {
            Self::Chinese => "zh",
            Self::English => "en",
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
