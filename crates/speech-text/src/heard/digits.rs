//! Numbers that are spoken digit by digit: reading them, and masking those of payment cards.

use std::ops::Range;

use super::{Language, Word, words};

const ENGLISH: [&str; 20] = [
    "zero",
    "one",
    "two",
    "three",
    "four",
    "five",
    "six",
    "seven",
    "eight",
    "nine",
    "ten",
    "eleven",
    "twelve",
    "thirteen",
    "fourteen",
    "fifteen",
    "sixteen",
    "seventeen",
    "eighteen",
    "nineteen",
];
const TENS: [&str; 8] =
    ["twenty", "thirty", "forty", "fifty", "sixty", "seventy", "eighty", "ninety"];
const CHINESE: [&str; 10] = ["零", "一", "二", "三", "四", "五", "六", "七", "八", "九"];
const OTHER_NAMES: [(&str, usize); 6] =
    [("oh", 0), ("o", 0), ("〇", 0), ("幺", 1), ("么", 1), ("两", 2)];
/// What a recognizer may write for a digit, by [`Word::sound`].
const SOUNDS: [&str; 10] =
    ["ling", "yi yao won", "er to too", "san", "si for", "wu", "liu", "qi", "ba ate", "jiu"];
/// Words that may stand between the digits of one number.
const JOINERS: &str = "uh um er and then dash 嗯 啊 呃 然 后 杠";
/// A number with one of these is an amount, and its digits are not all spoken.
const MAGNITUDES: &str = "hundred thousand million 百 千 万 亿";

/// Card numbers have 13 to 19 digits. Longer runs are masked too, because the expiry date often follows without a pause.
/// The check digit is ignored: a number with one misheard digit fails the check, and still gives the card away.
const CARD_DIGITS_MIN: usize = 13;
const SHOWN_DIGITS: usize = 4;
/// From this length on, the last digits may be those of an expiry date or a security code, so none are shown.
const WITH_CODE_DIGITS_MIN: usize = 17;
/// A number that continues from earlier lines is masked from this length on. A Chinese mobile number has 11 digits.
const CONTINUED_DIGITS_MIN: usize = 12;
/// What payment cards begin with.
const CARD_PREFIXES: &str = "22 23 24 25 26 27 3 4 5 6 81 955";
const CARD_NAMES: &str = "card|visa|amex|卡";
/// Names of numbers that are no payment card.
const OTHER_NUMBERS: &str = "order|phone|mobile|call|extension|ticket|reference|invoice|zip|postcode|amount|price|cost|total|$|\
                             etc card|订单|单号|工单|电话|手机|分机|工号|身份证|邮编|金额|价格|etc卡|etc 卡";

/// How a digit is pronounced.
pub(super) fn name(digit: char, language: Language) -> Option<&'static str> {
    let digit = digit.to_digit(10)? as usize;
    Some(match language {
        Language::Chinese => CHINESE[digit],
        Language::English => ENGLISH[digit],
    })
}

/// Some words that together stand for digits, such as "double five".
pub(super) struct Group {
    pub(super) words: Range<usize>,
    pub(super) digits: String,
}

pub(super) fn digit(word: &Word) -> Option<usize> {
    let text = word.text.as_str();
    let written = text.chars().next().and_then(|c| match c {
        '０'..='９' => Some(c as usize - '０' as usize),
        _ => c.to_digit(10).map(|digit| digit as usize),
    });
    written
        .or_else(|| ENGLISH[..10].iter().position(|name| *name == text))
        .or_else(|| CHINESE.iter().position(|name| *name == text))
        .or_else(|| OTHER_NAMES.iter().find(|(name, _)| *name == text).map(|(_, digit)| *digit))
}

/// The digits that `words` begin with, and how many words they take.
fn leading(words: &[Word]) -> Option<(String, usize)> {
    let text = |at: usize| words.get(at).map_or("", |word| word.text.as_str());
    let digit_at = |at: usize| words.get(at).and_then(digit);
    let tens = |tens: usize, length: usize| {
        let is_joined = words.get(length).is_some_and(|unit| unit.clause == words[0].clause);
        match digit_at(length).filter(|unit| *unit > 0 && is_joined) {
            Some(unit) => (format!("{tens}{unit}"), length + 1),
            None => (format!("{tens}0"), length),
        }
    };
    let repeated =
        |times: usize, at: usize| Some((digit_at(at)?.to_string().repeat(times), at + 1));
    match (text(0), digit_at(0), text(1)) {
        ("double", ..) => repeated(2, 1),
        ("triple", ..) => repeated(3, 1),
        ("十", ..) => Some(tens(1, 1)),
        (_, Some(first), "十") => Some(tens(first, 2)),
        (_, Some(times @ 2..), "个") if digit_at(2).is_some() => repeated(times, 2),
        (_, Some(first), _) => Some((first.to_string(), 1)),
        (word, None, _) => match TENS.iter().position(|name| *name == word) {
            Some(at) => Some(tens(at + 2, 1)),
            None => Some((ENGLISH.iter().position(|name| *name == word)?.to_string(), 1)),
        },
    }
}

/// The runs of digits. Punctuation does not end one, and neither does a word that sounds like a digit and is next to one.
pub(super) fn runs(words: &[Word]) -> Vec<Vec<Group>> {
    let (mut runs, mut at, mut is_open) = (Vec::<Vec<Group>>::new(), 0, false);
    while let Some(word) = words.get(at) {
        let misheard = || {
            let digit =
                SOUNDS.iter().position(|all| all.split(' ').any(|sound| sound == word.sound))?;
            let precedes = words.get(at + 1).and_then(self::digit).is_some();
            // At the edges, "for" and 吧 are likelier to be themselves. So is 要 after 我.
            let is_first = at == 0 && word.sound == "yao";
            (precedes && (is_open || is_first)).then(|| (digit.to_string(), 1))
        };
        let Some((digits, length)) = leading(&words[at..]).or_else(misheard) else {
            is_open &= word.is_in(JOINERS);
            at += 1;
            continue;
        };
        let group = Group { words: at..at + length, digits };
        match runs.last_mut().filter(|_| is_open) {
            Some(run) => run.push(group),
            None => runs.push(vec![group]),
        }
        (at, is_open) = (at + length, true);
    }
    runs
}

pub(super) fn count(run: &[Group]) -> usize {
    run.iter().map(|group| group.digits.len()).sum()
}

/// The number, if the text is one. "One moment" and "12, no, 13" are not.
pub fn read(text: &str) -> Option<String> {
    let mut words = words(text, Language::English);
    // "Oh, it's 12" and "Oh." have no zero, but "oh, one, two" has.
    if words.first().is_some_and(|word| word.text == "oh") && leading(&words[1..]).is_none() {
        words.remove(0);
    }
    let [run] = &runs(&words)[..] else { return None };
    let (before, after) = (&words[..run[0].words.start], &words[run[run.len() - 1].words.end..]);
    let is_alone = before.iter().chain(after).all(Word::is_carrier);
    let is_amount = words.iter().any(|word| word.is_in(MAGNITUDES));
    (!is_amount && (is_alone || count(run) >= 4))
        .then(|| run.iter().map(|group| group.digits.as_str()).collect())
}

/// Masks card numbers in the lines of one speaker. The default is for a live transcript.
#[derive(Debug, Default)]
pub struct Masker {
    /// The digits of the number that the line before ended in.
    carried: String,
    /// Whether those were masked.
    was_masked: bool,
    /// Whether a number that may go on in the next line stays readable.
    shows_beginnings: bool,
}

impl Masker {
    /// For answers to a flow, which needs the short numbers that it has asked for.
    #[must_use]
    pub fn of_answers() -> Self {
        Self { shows_beginnings: true, ..Self::default() }
    }

    /// Replaces all but the last four digits of a long number by `*`. Earlier lines cannot be taken back, so a number that may be
    /// the beginning of a card is masked at once, and one that began in an earlier line is masked to its end.
    pub fn mask(&mut self, text: &str) -> String {
        let words = words(text, Language::English);
        let (carried, was_masked) =
            (std::mem::take(&mut self.carried), std::mem::take(&mut self.was_masked));
        let (mut masked, mut copied) = (String::new(), 0);
        let mut runs = runs(&words);
        // A single letter between digits is a misheard digit.
        runs.dedup_by(|run, before| {
            let between = &words[before[before.len() - 1].words.end..run[0].words.start];
            let is_one_number = matches!(between, [word] if word.text.len() == 1);
            if is_one_number {
                before.append(run);
            }
            is_one_number
        });
        for (index, run) in runs.iter().enumerate() {
            let continues = index == 0 && are_carriers(&words[..run[0].words.start]);
            let is_last = are_carriers(&words[run[run.len() - 1].words.end..]);
            let mut digits = if continues { carried.clone() } else { String::new() };
            let (own, before) = (count(run), digits.len());
            digits.extend(run.iter().map(|group| group.digits.as_str()));
            let lead = text[..words[run[0].words.start].span.start].to_lowercase();
            let is_beginning = !self.shows_beginnings
                && (continues && was_masked || may_begin_card(&digits, &lead, is_last));
            let mut hidden = match own {
                WITH_CODE_DIGITS_MIN.. => own,
                CARD_DIGITS_MIN..WITH_CODE_DIGITS_MIN => own - SHOWN_DIGITS,
                _ if is_beginning || before > 0 && before + own >= CONTINUED_DIGITS_MIN => own,
                _ => 0,
            };
            if is_last {
                // Only the beginning and a length up to that of a card matter.
                digits.truncate(CARD_DIGITS_MIN);
                (self.carried, self.was_masked) = (digits, hidden > 0);
            }
            for group in run {
                if hidden > 0 {
                    masked += &text[copied..words[group.words.start].span.start];
                    let stars = hidden.min(group.digits.len());
                    masked += &("*".repeat(stars) + &group.digits[stars..]);
                    // A group can span two of the lines that `mask_lines` has joined.
                    let span =
                        words[group.words.start].span.start..words[group.words.end - 1].span.end;
                    masked.extend(text[span].matches('\n'));
                    (copied, hidden) = (words[group.words.end - 1].span.end, hidden - stars);
                }
            }
        }
        masked + &text[copied..]
    }
}

fn are_carriers(words: &[Word]) -> bool {
    words.iter().all(|word| word.is_carrier() || word.is_in(JOINERS))
}

/// Whether the text ends where people pause in reading out a card: after its first groups of four digits.
pub fn ends_inside_card(text: &str) -> bool {
    let words = words(text, Language::English);
    runs(&words).last().is_some_and(|run| {
        let digits: String = run.iter().map(|group| group.digits.as_str()).collect();
        let lead = text[..words[run[0].words.start].span.start].to_lowercase();
        matches!(digits.len(), 4 | 8 | 12)
            && are_carriers(&words[run[run.len() - 1].words.end..])
            && may_begin_card(&digits, &lead, true)
    })
}

/// Whether the text begins with digits, masked or not.
pub fn begins_with_digits(text: &str) -> bool {
    let words = words(&text.replace('*', "0"), Language::English);
    runs(&words).first().is_some_and(|run| are_carriers(&words[..run[0].words.start]))
}

/// Whether these digits may be the first of a card. `lead` is what the line says before them, and `is_last` that nothing follows.
fn may_begin_card(digits: &str, lead: &str, is_last: bool) -> bool {
    let named_at = |names: &str| {
        names.split('|').filter_map(|name| Some(lead.rfind(name)? + name.len())).max()
    };
    let (card, other) = (named_at(CARD_NAMES), named_at(OTHER_NUMBERS));
    if !CARD_PREFIXES.split(' ').any(|prefix| digits.starts_with(prefix))
        || other.is_some() && other >= card
    {
        return false;
    }
    match digits.len() {
        _ if card.is_some() && is_last => true,
        ..4 => false,
        _ if card.is_some() => true,
        // Phone numbers. Cards are read in groups of four.
        7 | 10 | 11 => false,
        length => is_last || length >= 8,
    }
}

/// Masks the lines of a finished transcript, where a number can be followed from line to line. No line has a line break.
pub fn mask_lines(lines: &[&str]) -> Vec<String> {
    Masker::of_answers().mask(&lines.join("\n")).split('\n').map(str::to_owned).collect()
}
