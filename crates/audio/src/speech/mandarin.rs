//! Chinese text as espeak-ng's pinyin voice reads it: syllables with tone numbers. Latin words are left to the voice.

use tandem_speech_text::{Language, normalize, syllables};

/// The voice of espeak-ng that reads pinyin.
pub(super) const PINYIN_VOICE: &str = "cmn-latn-pinyin";

/// The text as the pinyin voice reads it best.
pub(super) fn to_pinyin(text: &str) -> String {
    let text = normalize(text, Language::Chinese);
    let mut out = String::new();
    for (c, syllable) in text.chars().zip(syllables(&text)) {
        match (syllable, c) {
            (Some(syllable), _) => out.extend([" ", syllable, " "]),
            (None, '，' | '、' | '；' | '：' | ',' | ';' | ':') => out.push_str(", "),
            (None, '。' | '！' | '？' | '…' | '.' | '!' | '?') => out.push_str(". "),
            (None, 'a'..='z' | 'A'..='Z' | '\'') => out.push(c),
            (None, _) => out.push(' '),
        }
    }
    out.split_whitespace().collect::<Vec<_>>().join(" ").replace(" ,", ",").replace(" .", ".")
}

#[cfg(test)]
mod tests {
    #[test]
    fn characters_and_numbers_become_syllables_and_latin_words_stay() {
        for (text, pinyin) in [
            ("您好，欢迎致电。", "nin2 hao3, huan1 ying2 zhi4 dian4."),
            ("按12", "an4 shi2 er4"),
            ("欢迎使用Tandem系统", "huan1 ying2 shi3 yong4 Tandem xi4 tong3"),
            ("A B\n\u{7}C", "A B C"),
        ] {
            assert_eq!(super::to_pinyin(text), pinyin);
        }
    }
}
