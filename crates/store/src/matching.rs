//! Parses search input, and extracts the terms under which a text is indexed.
//!
//! Accents, hyphens and the spaces in numbers do not count. The beginning of a word is enough, and so is any part of a word
//! with digits, such as a number plate. Only the index uses these forms, so they can change between releases.

use std::collections::BTreeSet;

use unicode_normalization::UnicodeNormalization as _;

use crate::search::Key;
use crate::words::{self, is_dense};

/// Words of a search that count.
const WORDS_MAX: usize = 64;

/// Characters of the shortest part that is indexed, and of the longest word whose parts are.
const PART_MIN: usize = 3;
const PARTED_MAX: usize = 32;

/// The last digits of a telephone number, which are the same with any prefix.
const SUBSCRIBER_DIGITS: usize = 9;

/// Also the soft, the non-breaking and the wide one, and the dash that word processors put in its place.
const HYPHENS: [char; 6] = ['-', '\u{ad}', '\u{2010}', '\u{2011}', '\u{2013}', '\u{ff0d}'];

/// A word without accents.
pub(crate) fn plain(word: &str) -> String {
    let mut plain = String::with_capacity(word.len());
    for character in word.chars() {
        match character {
            'ß' => plain.push_str("ss"),
            'æ' => plain.push_str("ae"),
            'œ' => plain.push_str("oe"),
            'ø' => plain.push('o'),
            'ł' => plain.push('l'),
            'đ' => plain.push('d'),
            'ı' => plain.push('i'),
            // Hangul and kana would be decomposed too.
            _ if character.is_ascii() || is_dense(character) => plain.push(character),
            _ => plain.extend(
                [character]
                    .into_iter()
                    .nfd()
                    .filter(|part| !('\u{300}'..='\u{36f}').contains(part)),
            ),
        }
    }
    plain
}

/// A text in composed form: each accent forms one character with its letter.
#[must_use]
pub fn composed(text: &str) -> String {
    text.nfc().collect()
}

/// A text whose accents follow their letters, as macOS writes it.
#[must_use]
pub fn decomposed(text: &str) -> String {
    text.nfd().collect()
}

/// A composed text without its hyphens.
#[must_use]
pub fn unhyphenated(text: &str) -> String {
    text.nfc().filter(|character| !HYPHENS.contains(character)).collect()
}

/// The hyphenated words of a composed text, each as one word: "Wi-Fi-Router" gives `wifirouter`, `wifi` and `firouter`.
#[must_use]
pub fn compounds(text: &str) -> Vec<String> {
    let is_border = |character: char| {
        is_dense(character) || !(character.is_alphanumeric() || HYPHENS.contains(&character))
    };
    let mut compounds = Vec::new();
    for word in text.split(is_border).filter(|word| word.contains(HYPHENS)) {
        let pieces = words::asked(word);
        compounds.extend((pieces.len() > 2).then(|| pieces.concat()));
        compounds.extend(pieces.windows(2).map(|pair| pair.concat()));
    }
    // "3-5 days" has no 35.
    compounds
        .retain(|word| word.contains(char::is_alphabetic) && word.chars().count() <= PARTED_MAX);
    compounds
}

/// Whether each typed word is a part of a title. For short lists that have no index.
#[must_use]
pub fn is_in_title(typed: &str, title: &str) -> bool {
    let title = plain(&words::squeezed(&composed(title)));
    let asked = words::asked(&composed(typed));
    !asked.is_empty() && asked.iter().all(|word| title.contains(&plain(word)))
}

/// The words of a text for the index, with spaces between them.
pub(crate) fn indexed(text: &str) -> String {
    let text = composed(text);
    plain(&format!("{} {}", words::indexed(&text), compounds(&text).join(" ")))
}

/// A word as it is written without umlauts.
fn spelled_out(word: &str) -> Option<String> {
    word.contains(['ä', 'ö', 'ü'])
        .then(|| plain(&word.replace('ä', "ae").replace('ö', "oe").replace('ü', "ue")))
}

/// Further terms of a text: its words without their hyphens, its numbers without their spaces, and the ends of those with digits.
pub(crate) fn parts(text: &str) -> BTreeSet<String> {
    let folded: String = words::folded(text).nfc().collect();
    let chunks =
        folded.split(|of: char| is_dense(of) || !of.is_alphanumeric() && !"-‐‑_./'’·".contains(of));
    let numbers = folded.split(|of: char| !of.is_ascii_digit() && !" -/().".contains(of));
    let mut parts = BTreeSet::new();
    for chunk in chunks.chain(numbers) {
        let joined = words::squeezed(chunk);
        parts.extend(spelled_out(&joined));
        let (is_joined, joined) =
            (chunk.trim_matches(|of: char| !of.is_alphanumeric()) != joined, plain(&joined));
        let count = joined.chars().count();
        if !(PART_MIN..=PARTED_MAX).contains(&count) {
            continue;
        }
        let ends =
            if joined.contains(|of: char| of.is_ascii_digit()) { count + 1 - PART_MIN } else { 1 };
        let starts = joined.char_indices().take(ends).skip(usize::from(!is_joined));
        parts.extend(starts.map(|(at, _)| joined[at..].to_owned()));
    }
    parts
}

/// A parsed search. A text matches if it meets all conditions of one interpretation. Any of its keys meets a condition.
#[derive(Debug)]
pub struct Typed {
    pub(crate) readings: Vec<Vec<Vec<(Key, f32)>>>,
}

impl Typed {
    /// Reads what somebody typed.
    #[must_use]
    pub fn of(text: &str) -> Self {
        let text: String = text.nfc().collect();
        let apart: Vec<String> = words::asked(&text).into_iter().take(WORDS_MAX).collect();
        let by_chunks: Vec<String> = text
            .split_whitespace()
            .flat_map(|chunk| words::asked(&words::squeezed(chunk)))
            .take(WORDS_MAX)
            .collect();
        let joined = words::squeezed(&text);
        let mut readings = vec![apart, by_chunks];
        if joined.contains(|of: char| of.is_ascii_digit()) && joined.chars().count() <= PARTED_MAX {
            readings.push(words::asked(&joined));
        }
        if text.trim_start().starts_with(['+', '0', '('])
            && joined.bytes().all(|byte| byte.is_ascii_digit())
        {
            let national = joined.trim_start_matches('0');
            let end = &national[national.len().saturating_sub(SUBSCRIBER_DIGITS)..];
            readings.extend((end.len() >= SUBSCRIBER_DIGITS - 2).then(|| vec![end.to_owned()]));
        }
        readings.retain(|words| !words.is_empty());
        readings.dedup();
        Self {
            readings: readings
                .iter()
                .map(|words| words.iter().map(|word| keys(word)).collect())
                .collect(),
        }
    }

    /// Whether the index would find this text.
    #[must_use]
    pub fn is_in(&self, text: &str) -> bool {
        let (words, parts) = (indexed(text), parts(text));
        let has = |(key, _): &(Key, f32)| match key {
            Key::Word(word) => words.split(' ').any(|of| of == word),
            Key::Beginning(start) => words.split(' ').any(|of| of.starts_with(start)),
            Key::Part(start) => parts.iter().any(|of| of.starts_with(start)),
            Key::Near(..) | Key::Mark(_) => false,
        };
        self.readings.iter().any(|reading| reading.iter().all(|keys| keys.iter().any(has)))
    }
}

/// A whole word ranks above a beginning or a part.
fn keys(typed: &str) -> Vec<(Key, f32)> {
    let (word, count) = (plain(typed), typed.chars().count());
    let is_spaced = !typed.starts_with(is_dense);
    let keys = [
        Some((Key::Word(word.clone()), 1.0)),
        spelled_out(typed).map(|other| (Key::Word(other), 0.5)),
        (is_spaced && count >= 2).then(|| (Key::Beginning(word.clone()), 0.2)),
        (is_spaced && count >= PART_MIN).then_some((Key::Part(word), 0.1)),
    ];
    keys.into_iter().flatten().collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hyphens_and_the_form_of_accents_count_in_neither_direction() {
        for (one, other) in
            [("wifi", "Wi-Fi"), ("E404", "E\u{2013}404"), ("Müller", "Mu\u{308}ller")]
        {
            for (typed, text) in [(one, other), (other, one)] {
                assert!(Typed::of(typed).is_in(text) && is_in_title(typed, text), "{typed}");
            }
        }
        assert_eq!(compounds("连接Wi-Fi-Box - in 3-5 days"), ["wifibox", "wifi", "fibox"]);
    }

    #[test]
    fn a_text_is_found_by_what_people_type() {
        let text = "Zoë Müller, Straße 5, café e-mail zoe.m@example.com, +49305551601, call 0755 8612-3456\n\
                    order 202612260001234, plates 京A12345 and B-XY 987, Rechnung_März.pdf, checkin";
        let found = "zoe|MULLER|mueller|mu\u{308}ller|strasse|cafe|café|email|e-mail|check-in|zoe.m@example.com|rechn|\
                     rechnung_märz.pdf|marz.pdf|030 555 16 01|+49 (30) 5551601|0049305551601|1601|075586123456|\
                     +86 755 8612 3456|202612260001234|2026 1226 0001234|0001234|a123|京A 12345|京a·12345|2345|bxy|b-xy 987";
        for typed in found.split('|') {
            assert!(Typed::of(typed).is_in(text), "{typed}");
        }
        for typed in ["uller", "030 555 16 02", "202612260001235", "京B12345", "zoe smith", "", "*"]
        {
            assert!(!Typed::of(typed).is_in(text), "{typed}");
        }
    }
}
