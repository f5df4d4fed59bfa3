//! A sentence as Kokoro's phonemes. Chinese and English may alternate in it.

use tandem_speech_text::{Language, is_han, normalize};

use super::{english, mandarin};

#[derive(Clone, Copy, PartialEq)]
enum Kind {
    Chinese,
    English,
    Pause(char),
}

/// The phonemes of a sentence. `language` is the voice's, and decides how a sentence of only numbers is read.
pub(super) async fn of(sentence: &str, language: Language) -> anyhow::Result<String> {
    let language = language.for_sentence(sentence);
    let text: Vec<char> = normalize(sentence, language).chars().collect();
    let mut out = String::new();
    for run in text.chunk_by(|a, b| kind(*a) == kind(*b)) {
        let words: String = run.iter().collect();
        let phonemes = match kind(run[0]) {
            Kind::Chinese => mandarin::phonemes(&words),
            Kind::English if words.contains(char::is_alphabetic) => {
                english::phonemes(&words, language).await?
            }
            Kind::English => continue,
            Kind::Pause(mark) => {
                if !out.is_empty() && !out.ends_with([',', '.', '!', '?']) {
                    out.push(mark);
                }
                continue;
            }
        };
        if !out.is_empty() {
            out.push(' ');
        }
        out += &phonemes;
    }
    // Without a mark at the end, the model clips the last syllable.
    if !out.ends_with([',', '.', '!', '?']) {
        out.push('.');
    }
    Ok(out)
}

/// A full stop is left to espeak-ng, which knows "Dr." and "example.com".
fn kind(c: char) -> Kind {
    match c {
        '，' | '、' | '；' | '：' | '（' | '）' | ',' | ';' | ':' | '(' | ')' | '—' | '…' => {
            Kind::Pause(',')
        }
        '。' => Kind::Pause('.'),
        '！' | '!' => Kind::Pause('!'),
        '？' | '?' => Kind::Pause('?'),
        c if is_han(c) => Kind::Chinese,
        _ => Kind::English,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn both_languages_may_share_a_sentence() {
        for (sentence, expected) in [
            ("For sales, press 8.", "fɔɹ sˈAlz, pɹˈɛs ˈAt."),
            ("ETC 服务请按 2。", "ˈitˈisˈi fu↗u↘ ʨʰi↓ŋ a↘n ɚ↘."),
            ("A 1", "ˈA i→."),
        ] {
            assert_eq!(of(sentence, Language::Chinese).await.unwrap(), expected);
        }
    }
}
