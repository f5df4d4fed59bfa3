//! Recognised text: its words and how they sound. The speech process and the designer's test call share it.

pub mod agreement;
pub mod codes;
pub mod digits;
mod leaving;
pub mod phrases;
pub mod terms;
#[cfg(test)]
mod tests;

use std::ops::Range;

use pinyin::ToPinyin as _;

use crate::Language;

/// Sounds that say nothing.
const FILLERS: &str = "mhm mhmm mm mmm hm hmm hmmm uh uhm um umm huh ah oh er erm eh ugh ahem ha haha \
                       嗯 恩 啊 呃 哦 噢 喔 唔 哎 唉 诶 欸 呀 哼 咳 哈 呵 额";
/// Words around an answer that do not change it.
const CARRIERS: &str = "i id im ill me my we you it its is that thats this the a an to for with of please thanks thank \
                        well so okay ok just want wanna would like need can could get give let talk speak do dont said \
                        say think sure sir number hello hi \
                        我 你 您 要 想 请 帮 给 找 转 接 查 听 说 看 是 就 那 这 个 的 了 吧 呢 嘛 啦 下 谢 麻 烦 喂 号 码";
/// Credits of the subtitles that Whisper learned from. It writes them when it hears noise.
const CREDITS: [&str; 8] = [
    "for watching",
    "subtitles by",
    "amara.org",
    "谢谢观看",
    "感谢观看",
    "字幕by",
    "字幕志愿者",
    "点赞订阅",
];

/// A word, a Chinese character or a digit.
#[derive(Clone, Debug)]
struct Word {
    /// In lower case, without apostrophes.
    text: String,
    /// Pinyin without its tone, or the word without a plural's s. A digit has its name.
    sound: String,
    tone: Option<char>,
    /// Its bytes in the text.
    span: Range<usize>,
    /// Counts the punctuation before it.
    clause: usize,
}

impl Word {
    /// Whether a list, separated by spaces, has this word.
    fn is_in(&self, list: &str) -> bool {
        list.split(' ').any(|word| word == self.text)
    }

    fn is_carrier(&self) -> bool {
        self.is_in(CARRIERS) || self.is_in(FILLERS)
    }
}

pub(crate) fn is_han(c: char) -> bool {
    matches!(c, '〇' | '\u{3400}'..='\u{9fff}')
}

/// Splits a text. Digits are pronounced in `language`.
fn words(text: &str, language: Language) -> Vec<Word> {
    let is_letter = |c: char| c.is_alphabetic() && !is_han(c);
    let (mut words, mut clause, mut from) = (Vec::new(), 0, 0);
    while let Some(first) = text[from..].chars().next() {
        let rest = &text[from..];
        let length = if is_letter(first) {
            rest.find(|c| !is_letter(c) && !"'’".contains(c)).unwrap_or(rest.len())
        } else {
            first.len_utf8()
        };
        if first.is_alphanumeric() {
            let text = rest[..length].to_lowercase().replace(['\'', '’'], "");
            let (sound, tone) = pronounce(digits::name(first, language).unwrap_or(&text));
            words.push(Word { text, sound, tone, span: from..from + length, clause });
        } else if !first.is_whitespace() && first != '-' {
            clause += 1;
        }
        from += length;
    }
    words
}

fn pronounce(word: &str) -> (String, Option<char>) {
    if let Some(pinyin) = word.chars().next().and_then(|c| c.to_pinyin()) {
        let pinyin = pinyin.with_tone_num_end();
        let sound = pinyin.trim_end_matches(|c: char| c.is_ascii_digit());
        return (sound.to_owned(), pinyin[sound.len()..].chars().next());
    }
    // "News" is not "new".
    (word.strip_suffix('s').filter(|stem| stem.len() > 3).unwrap_or(word).to_owned(), None)
}

/// Simplifies Chinese, and removes what is not speech: tags such as SenseVoice's `<|HAPPY|>`, the emoji that stand for them,
/// and descriptions such as `[music]`.
pub fn clean(text: &str) -> String {
    let (mut kept, mut rest) = (String::new(), text);
    while let Some(c) = rest.chars().next() {
        rest = &rest[c.len_utf8()..];
        let closing =
            [('<', '>'), ('[', ']'), ('(', ')'), ('（', '）')].into_iter().find(|pair| pair.0 == c);
        if let Some((_, after)) = closing.and_then(|(_, closing)| rest.split_once(closing)) {
            rest = after;
        } else if !matches!(c, '\u{2600}'..='\u{27bf}' | '\u{fe0f}' | '\u{1f300}'..='\u{1faff}') {
            kept.push(c);
        }
    }
    fast2s::convert(&kept.split_whitespace().collect::<Vec<_>>().join(" "))
}

/// Whether the text is empty, only fillers, or a subtitle's credit.
pub fn says_nothing(text: &str) -> bool {
    let (words, lower) = (words(text, Language::English), text.to_lowercase());
    words.iter().all(|word| word.is_in(FILLERS))
        || (words.len() <= 12 && CREDITS.iter().any(|credit| lower.contains(credit)))
}
