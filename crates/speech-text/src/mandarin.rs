//! Chinese characters as pinyin with tone numbers.
//!
//! A character with several readings is read as the words in `polyphones` say, and otherwise in its commonest reading.

use pinyin::ToPinyin as _;

use crate::polyphones::WORDS;

const NUMERALS: &str = "零一幺二两三四五六七八九十百千万负";

/// Whether it is a Chinese character with a known reading.
#[must_use]
pub fn is_han(c: char) -> bool {
    c.to_pinyin().is_some()
}

/// One entry for each character of the text: its syllable, if it is Chinese. The neutral tone has a 5 or no number.
#[must_use]
pub fn syllables(text: &str) -> Vec<Option<&'static str>> {
    let mut read = Vec::new();
    let mut rest = text;
    while let Some(c) = rest.chars().next() {
        let words = WORDS.iter().filter(|(word, _)| rest.starts_with(word));
        if let Some((word, reading)) = words.max_by_key(|(word, _)| word.len()) {
            read.extend(reading.split(' ').map(Some));
            rest = &rest[word.len()..];
            continue;
        }
        let before = text[..text.len() - rest.len()].chars().next_back();
        rest = &rest[c.len_utf8()..];
        // Beside a number, 为 means "is".
        let is_copula = c == '为'
            && before.into_iter().chain(rest.chars().next()).any(|c| NUMERALS.contains(c));
        read.push(if is_copula {
            Some("wei2")
        } else {
            c.to_pinyin().map(|it| it.with_tone_num_end())
        });
    }
    // 不 takes the second tone before a fourth, as in 不是.
    for (n, c) in text.chars().enumerate() {
        if c == '不' && read.get(n + 1).copied().flatten().is_some_and(|next| next.ends_with('4'))
        {
            read[n] = Some("bu2");
        }
    }
    read
}
