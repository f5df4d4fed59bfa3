//! Divides a sentence into pieces that are already rendered, such as "Card", "four" and "is blocked", and the parts between them.

use std::collections::BTreeMap;
use std::ops::Range;

use crate::{Language, english, is_han, normalize, scan};

const PAUSES: &str = ",.:;!?，。：；！？、";
const SILENT: &str = "-'’\"“”()（）";
const CHINESE_DIGITS: &str = "零 一 二 三 四 五 六 七 八 九 幺";
const CHINESE_NUMBERS: &str =
    "两 十 百 千 万 点 元 角 分 年 月 日 二十 三十 四十 五十 六十 七十 八十 九十";
const CHINESE_RARE: &str = "亿 负 加 到 或 秒 上午 中午 下午 零下 百分之 美元";
const ENGLISH_RARE: &str = "million billion minus plus or to percent dollar cent seconds";

/// Words or Chinese characters in one part. A longer piece is only used for a sentence of its own.
const PART_WORDS_MAX: usize = 40;

/// What a division costs, where a rendered piece costs 1. The engine has to start for each new part, and the caller waits for each
/// of its words. The square of its length is added, so a long text is divided at its commas and begins early.
const NEW_PART: usize = 120;
const NEW_WORD: usize = 20;
/// A new part sounds cut off unless it meets a pause or a fixed phrase. So "two" is not cut out of "I waited two hours".
const CUT: usize = 120;

/// Rendered texts of one language, by their words.
#[derive(Debug, Default)]
pub struct Pieces(BTreeMap<Vec<String>, Piece>);

#[derive(Debug)]
struct Piece {
    text: String,
    /// Several words that are no number.
    is_phrase: bool,
}

/// Whether Chinese numbers are joined from their syllables. Kokoro adds a vowel to a lone syllable, so that 四 sounds like 四月.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Syllables {
    /// The engine can be asked for the number.
    Avoid,
    /// It cannot.
    Join,
}

/// A part of a sentence, as the engine is asked for it.
#[derive(Debug, PartialEq, Eq)]
pub struct Part {
    pub text: String,
    /// Whether it is none of the pieces.
    pub is_new: bool,
    /// Whether a pause follows.
    pub pauses: bool,
}

impl Pieces {
    /// Notes that a text is rendered.
    pub fn add(&mut self, text: &str, language: Language) {
        let words = Words::of(text, language).words;
        let is_number = |list: &str| list.split(' ').any(|number| number == words.concat());
        let is_phrase = words.len() > 1 && !is_number(CHINESE_NUMBERS) && !is_number(CHINESE_RARE);
        self.0.insert(words, Piece { text: text.to_owned(), is_phrase });
    }

    /// The parts that say a sentence, with little left to render.
    #[must_use]
    pub fn divide(&self, sentence: &str, language: Language, syllables: Syllables) -> Vec<Part> {
        let read = Words::of(sentence, language);
        if let Some(piece) = self.0.get(&read.words) {
            return vec![Part { text: piece.text.clone(), is_new: false, pauses: true }];
        }
        let part = |range: Range<usize>| {
            let piece = self.0.get(&read.words[range.clone()]);
            let text = match piece {
                Some(piece) => piece.text.clone(),
                None if range.len() == read.words.len() => sentence.to_owned(),
                None => {
                    closed(&read.text[read.starts[range.start]..read.starts[range.end]], language)
                }
            };
            Part { text, is_new: piece.is_none(), pauses: read.pauses[range.end] }
        };
        let parts = self.cheapest(&read, syllables).into_iter().map(part);
        parts.filter(|part| part.text.contains(char::is_alphanumeric)).collect()
    }

    fn cheapest(&self, read: &Words, syllables: Syllables) -> Vec<Range<usize>> {
        let count = read.words.len();
        let ending_at = |end: usize| {
            let group = read.groups.iter().copied().rfind(|at| *at < end).unwrap_or(0);
            (end.saturating_sub(PART_WORDS_MAX).max(group)..end).map(move |at| at..end)
        };
        let is_clear = |piece: &&Piece| {
            piece.is_phrase || syllables == Syllables::Join || !piece.text.contains(is_han)
        };
        let piece = |range: &Range<usize>| self.0.get(&read.words[range.clone()]).filter(is_clear);
        let mut is_seam = read.pauses.clone();
        for range in (1..=count).flat_map(ending_at) {
            if piece(&range).is_some_and(|piece| piece.is_phrase) {
                (is_seam[range.start], is_seam[range.end]) = (true, true);
            }
        }
        let cost = |range: &Range<usize>| {
            let cuts = usize::from(!is_seam[range.start]) + usize::from(!is_seam[range.end]);
            let new = NEW_PART + NEW_WORD * range.len() + range.len().pow(2) + CUT * cuts;
            piece(range).map_or(new, |_| 1)
        };
        // For each number of words, the least that they cost, and where their last part begins.
        let mut best = vec![(0, 0)];
        for end in 1..=count {
            let ways =
                ending_at(end).map(|range| (best[range.start].0 + cost(&range), range.start));
            best.push(ways.min().expect("a word can be a part"));
        }
        let (mut ranges, mut end) = (Vec::new(), count);
        while end > 0 {
            ranges.push(best[end].1..end);
            end = best[end].1;
        }
        ranges.reverse();
        ranges
    }
}

/// The pieces that most numbers, dates, times and amounts consist of, the digits first.
#[must_use]
pub fn of_numbers(language: Language) -> Vec<String> {
    match language {
        Language::Chinese => {
            CHINESE_DIGITS.split(' ').chain(CHINESE_NUMBERS.split(' ')).map(str::to_owned).collect()
        }
        Language::English => english::number_words(),
    }
}

/// The other pieces of numbers, and the letters.
#[must_use]
pub fn of_rare_values(language: Language) -> Vec<String> {
    let words = if language == Language::Chinese { CHINESE_RARE } else { ENGLISH_RARE };
    words.split(' ').map(str::to_owned).chain(('A'..='Z').map(String::from)).collect()
}

/// A piece as it is rendered. Kokoro garbles a syllable that has no full stop.
#[must_use]
pub fn closed(piece: &str, language: Language) -> String {
    let piece = piece.trim_start_matches(|c| c == ' ' || PAUSES.contains(c)).trim_end();
    let stop = if language == Language::Chinese { "。" } else { "." };
    format!("{piece}{}", if piece.ends_with(char::is_alphanumeric) { stop } else { "" })
}

/// A text as it is spoken.
struct Words {
    /// With its numbers as words.
    text: String,
    /// Each Chinese character is one.
    words: Vec<String>,
    /// Where each word begins in the text, and where the text ends.
    starts: Vec<usize>,
    /// Whether there is a pause before each word, and at the end.
    pauses: Vec<bool>,
    /// The words that begin a further group of a long number. The text has no comma there, so a part must end.
    groups: Vec<usize>,
}

impl Words {
    fn of(text: &str, language: Language) -> Self {
        let text = normalize(text, language.for_sentence(text));
        let (mut words, mut starts, mut pauses) = (Vec::<String>::new(), Vec::new(), vec![true]);
        let is_letter = |c: char| c.is_alphabetic() && !is_han(c);
        let mut is_open = false;
        for (at, c) in text.char_indices() {
            // As in "o'clock" and "example.com".
            let joins = "'’.".contains(c) && text[at + c.len_utf8()..].starts_with(is_letter);
            is_open &= is_letter(c) || joins;
            match words.last_mut() {
                Some(word) if is_open => word.push(c),
                _ if PAUSES.contains(c) => pauses[starts.len()] = true,
                _ if c.is_whitespace() || SILENT.contains(c) => (),
                _ => {
                    words.push(c.to_string());
                    starts.push(at);
                    pauses.push(false);
                    is_open = is_letter(c);
                }
            }
        }
        // The letter A is not the article.
        for word in words.iter_mut().filter(|word| word.len() > 1) {
            *word = word.to_lowercase();
        }
        pauses[words.len()] = true;
        starts.push(text.len());
        let mut read = Self { text, words, starts, pauses, groups: Vec::new() };
        read.group_digits();
        read
    }

    /// Adds the pauses of a long number that is spelled, such as `4 7 0 1 2 3 6 8`.
    fn group_digits(&mut self) {
        let is_digit = |word: &str| {
            english::ONES[..10].contains(&word) || CHINESE_DIGITS.split(' ').any(|it| it == word)
        };
        let mut start = 0;
        for end in 1..=self.words.len() {
            if !is_digit(&self.words[end - 1]) {
                start = end;
            } else if self.pauses[end] || !is_digit(&self.words[end]) {
                for group in scan::groups(&"0".repeat(end - start)) {
                    start += group.len();
                    if start < end {
                        self.pauses[start] = true;
                        self.groups.push(start);
                    }
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_are_joined_and_only_other_words_are_new() {
        let fixed = ["Due on", "Card", "to pay by", "卡号", "余额", "余额是", "请在", "前缴清"];
        for (sentence, expected) in [
            ("卡号 4 7，余额是 35 元。", "卡号 四 七|余额是 三十 五 元|"),
            ("Due on May 21.", "Due on May twenty first|"),
            ("Due on 2027-01-05 9:00", "Due on January fifth|twenty twenty seven nine o'clock|"),
            ("Card: 4 7 0 1 2 3 6 8 5 1", "Card|four seven zero|one two three|six eight five one|"),
            ("卡号：A 1 2 3 4 5 6 7 8", "卡号|A 一 二 三 四|五 六 七 八|"),
            ("Due on Monday.", "Due on <Monday.>|"),
            ("$5 to pay by the end of May", "five dollars to pay by <the end of May.>|"),
            ("请在下周五前缴清。", "请在 <下周五。> 前缴清|"),
            ("Card: two men took a card and ran", "Card|<two men took a card and ran.>|"),
            ("Two of 3 came.", "<Two of 3 came.>|"),
            (
                "我在火车站等了二十分钟，司机看到行李就把车开走了",
                "<我在火车站等了二十分钟，>|<司机看到行李就把车开走了。>|",
            ),
        ] {
            let (mut pieces, language) = (Pieces::default(), Language::of(sentence));
            let all =
                [of_numbers(language), of_rare_values(language), fixed.map(String::from).into()];
            for text in all.concat() {
                pieces.add(&text, language);
            }
            let shown = |Part { text, is_new, pauses }| {
                (if is_new { format!("<{text}>") } else { text }) + if pauses { "|" } else { " " }
            };
            let parts = pieces.divide(sentence, language, Syllables::Join);
            assert_eq!(parts.into_iter().map(shown).collect::<String>(), expected);
        }
    }

    #[test]
    fn a_long_text_without_commas_is_divided_evenly_and_loses_no_word() {
        let parts =
            Pieces::default().divide(&"word ".repeat(90), Language::English, Syllables::Avoid);
        let lengths: Vec<_> = parts.iter().map(|part| part.text.matches("word").count()).collect();
        assert_eq!(lengths, [18; 5]);
    }
}
