//! Splits a text into sentences, which are rendered and cached one by one.

/// Words whose full stop ends no sentence.
const ABBREVIATIONS: &str =
    "Mr Mrs Ms Dr Prof St vs ext Jan Feb Mar Apr Jun Jul Aug Sep Sept Oct Nov Dec";

/// The sentences of a text, with their punctuation. What has no letter, digit or telephone key is left out.
#[must_use]
pub fn sentences(text: &str) -> Vec<&str> {
    let mut found = Vec::new();
    let mut start = 0;
    for (at, c) in text.char_indices() {
        if at < start || !"。！？；.!?\n".contains(c) {
            continue;
        }
        let rest =
            text[at + c.len_utf8()..].trim_start_matches(|c| "。！？.!?\"”’)）」".contains(c));
        if c != '.' || is_full_stop(&text[start..at], rest) {
            let end = text.len() - rest.len();
            found.push(text[start..end].trim());
            start = end;
        }
    }
    found.push(text[start..].trim());
    found.retain(|sentence| sentence.contains(|c: char| c.is_alphanumeric() || "#*".contains(c)));
    found
}

/// The text with a full stop before each line break that has no punctuation, because engines take a line break for a space.
#[must_use]
pub fn with_line_stops(text: &str) -> String {
    let mut out = String::new();
    for line in text.lines().map(str::trim).filter(|line| !line.is_empty()) {
        if let Some(last) = out.chars().next_back() {
            if !",.:;!?，。：；！？、".contains(last) {
                out.push(if crate::is_han(last) { '。' } else { '.' });
            }
            out.push('\n');
        }
        out += line;
    }
    out
}

fn is_full_stop(before: &str, after: &str) -> bool {
    // Without a word, it is the point of a spelled number.
    let word = before.rsplit(' ').next().unwrap_or_default();
    let is_initial = word
        .rsplit('.')
        .next()
        .is_some_and(|last| last.len() == 1 && last.starts_with(char::is_alphabetic));
    let is_abbreviation = is_initial || ABBREVIATIONS.split(' ').any(|known| known == word);
    let is_number = word == "No" && after.trim_start().starts_with(|c: char| c.is_ascii_digit());
    after.starts_with(char::is_whitespace) && !word.is_empty() && !is_abbreviation && !is_number
}
