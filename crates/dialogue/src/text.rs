//! Small measures of text that work alike for English and Chinese.

use tandem_speech_text::is_han;

/// How much a text says: 1 for a Chinese character, and 2 for a word.
pub(crate) fn weight(text: &str) -> usize {
    text.chars().filter(|of| is_han(*of)).count() + 2 * latin_words(text).count()
}

pub(crate) fn latin_words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|of: char| is_han(of) || !of.is_alphanumeric() && !"'’".contains(of))
        .filter(|of| !of.is_empty())
}

/// Only letters and digits, in lower case.
pub(crate) fn squeezed(text: &str) -> String {
    text.chars().filter(|of| of.is_alphanumeric()).flat_map(char::to_lowercase).collect()
}

/// Without the punctuation around it.
pub(crate) fn bare(text: &str) -> &str {
    text.trim_matches(|of: char| of.is_whitespace() || ",.;:!?，。；：！？、".contains(of))
}

pub(crate) fn capitalized(text: &str) -> String {
    let mut characters = text.chars();
    characters.next().into_iter().flat_map(char::to_uppercase).chain(characters).collect()
}

/// At most so many characters. A mark shows a cut.
pub(crate) fn cut(text: &str, characters: usize) -> String {
    tandem_center::flow::Limit::Characters(characters).shortened(text)
}

/// With spaces, so that a voice reads an identifier digit by digit.
pub(crate) fn spelled(text: &str) -> String {
    text.chars().filter(|of| of.is_alphanumeric()).map(String::from).collect::<Vec<_>>().join(" ")
}
