//! Small measures of text that work alike for English and Chinese.

use tandem_speech_text::is_han;
use tandem_understanding::cues::mentions;

/// How much a text says: 1 for a Chinese character, and 2 for a word.
pub(crate) fn weight(text: &str) -> usize {
    text.chars().filter(|of| is_han(*of)).count() + 2 * latin_words(text).count()
}

pub(crate) fn latin_words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|of: char| is_han(of) || !of.is_alphanumeric() && !"'’".contains(of))
        .filter(|of| !of.is_empty())
}

/// "My other card" is not the one whose number the customer gave.
pub(crate) fn means_another(text: &str) -> bool {
    let mut words = "other|another|second|different|另一|另外一|别的|其他|还有一|第二张".split('|');
    words.any(|of| mentions(text, of, false))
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
