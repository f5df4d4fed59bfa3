//! How long people's text may be.
//!
//! Limits count characters, so that every language gets the same room. Earlier versions count bytes, and replicated rules have
//! to ask for the limit of their version.

/// The first version whose limits count characters.
pub const CHARACTERS_VERSION: u8 = 7;

/// Characters of an agent's note, and of a value that comes from a customer or a program.
pub const VALUE_CHARS_MAX: usize = 4_000;

/// Characters of a value that a flow looks up or sets. A longer one is cut, with a mark and a warning: a long response must not
/// end the call.
pub const LONG_VALUE_CHARS_MAX: usize = 8 * 1024;

/// Bytes of a value that the centre sets itself, such as a number or a queue's id. Also of people's text below version 7.
pub const VALUE_BYTES_MAX: usize = 1024;

/// What a text that was cut ends with.
const CUT_MARK: &str = "[…]";

/// The greatest length of a text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Limit {
    /// In UTF-8.
    Bytes(usize),
    /// In Unicode scalar values.
    Characters(usize),
}

impl Limit {
    /// So many characters, or so many bytes in the versions that count those.
    #[must_use]
    pub fn in_version(version: u8, max: usize) -> Self {
        if version >= CHARACTERS_VERSION { Self::Characters(max) } else { Self::Bytes(max) }
    }

    /// The limit of a note, and of a value from a customer or a program.
    #[must_use]
    pub fn of_value(version: u8) -> Self {
        let max = if version >= CHARACTERS_VERSION { VALUE_CHARS_MAX } else { VALUE_BYTES_MAX };
        Self::in_version(version, max)
    }

    /// The number, without its unit.
    #[must_use]
    pub fn max(self) -> usize {
        let (Self::Bytes(max) | Self::Characters(max)) = self;
        max
    }

    /// The length of a text in this limit's unit.
    #[must_use]
    pub fn length(self, text: &str) -> usize {
        match self {
            Self::Bytes(_) => text.len(),
            Self::Characters(_) => text.chars().count(),
        }
    }

    /// Whether the whole text fits.
    #[must_use]
    pub fn fits(self, text: &str) -> bool {
        self.length(text) <= self.max()
    }

    /// As much of a text as fits. If that is not all of it, it ends with a mark.
    #[must_use]
    pub fn shortened(self, text: &str) -> String {
        if self.fits(text) {
            return text.to_owned();
        }
        let room = self.max().saturating_sub(self.length(CUT_MARK));
        let end = match self {
            Self::Bytes(_) => text.floor_char_boundary(room),
            Self::Characters(_) => text.chars().take(room).map(char::len_utf8).sum(),
        };
        format!("{}{CUT_MARK}", &text[..end])
    }

    /// As much of a text's end as fits. If that is not all of it, it begins with an ellipsis.
    pub(super) fn end_of(self, text: &str) -> String {
        if self.fits(text) {
            return text.to_owned();
        }
        let excess = self.length(text) - self.max() + self.length("…");
        let start = match self {
            Self::Bytes(_) => text.ceil_char_boundary(excess),
            Self::Characters(_) => text.chars().take(excess).map(char::len_utf8).sum(),
        };
        format!("…{}", &text[start..])
    }

    /// Half as much, so many times over.
    pub(super) fn halved(self, times: usize) -> Self {
        match self {
            Self::Bytes(max) => Self::Bytes(max >> times),
            Self::Characters(max) => Self::Characters(max >> times),
        }
    }

    /// Refuses a part of a command that is too long.
    pub(crate) fn check(self, what: &'static str, text: &str) -> Result<(), crate::Rejected> {
        crate::apply::at_most(what, self.length(text), self.max())
    }
}

impl std::fmt::Display for Limit {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::Bytes(max) => write!(f, "{max} bytes"),
            Self::Characters(max) => write!(f, "{max} characters"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_language_has_the_same_room_and_a_cut_shows() {
        let limit = Limit::Characters(6);
        assert_eq!(limit.shortened("一二三四五六"), "一二三四五六");
        assert_eq!(limit.shortened("一二三四五六七"), "一二三[…]");
        assert_eq!(limit.shortened("abcdefg"), "abc[…]");
        assert_eq!(limit.end_of("一二三四五六七"), "…三四五六七");
        assert_eq!(Limit::Bytes(12).shortened("一二三四五六"), "一二[…]");
        assert_eq!(Limit::Bytes(10).end_of("一二三四五六"), "…五六");
    }
}
