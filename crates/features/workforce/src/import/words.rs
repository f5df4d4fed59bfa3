//! The words in a roster's cells: the centre's shift codes, and the usual words for leave and days off.

use tandem_sheets::cells::is_placeholder;
use tandem_store::words::{narrow, squeezed};

use super::hours::numbers;
use crate::codes::{Codes, ShiftCodeKind, key};
use crate::shift::NOTE_CHARACTERS_MAX;

const DAY_OFF: &str = "x off dayoff weekoff weeklyoff free holiday 休 休息 公休 轮休 周休 放假";

const LEAVE: &str = "leave onleave annualleave sickleave paidleave unpaidleave parentalleave maternityleave paternityleave \
    timeoff vacation sick pto 假 请假 休假 年假 年休 病假 事假 婚假 产假 陪产假 丧假 调休 补休";

/// Words that are part of a time.
const BEFORE_TIME: [&str; 6] = ["上午", "下午", "早上", "晚上", "中午", "凌晨"];
const AFTER_TIME: [&str; 12] =
    ["a.m.", "p.m.", "am", "pm", "a", "p", "h", "uhr", "点半", "点", "时", "分"];

/// What a word stands for, if that is known.
pub(super) fn meaning(word: &str, codes: &Codes) -> Option<ShiftCodeKind> {
    let letters = squeezed(word);
    let is_among = |list: &str| list.split(' ').any(|known| known == letters);
    (codes.get(&key(word)).map(|code| code.kind))
        .or_else(|| is_among(LEAVE).then_some(ShiftCodeKind::Leave))
        .or_else(|| (is_among(DAY_OFF) || is_placeholder(word)).then_some(ShiftCodeKind::DayOff))
}

/// Whether a text can be a code such as `早班`, `A/L` or `S2`, rather than hours.
pub(super) fn is_word(text: &str) -> bool {
    let is_half_range = text.starts_with('-') || text.ends_with('-');
    numbers(text).len() <= usize::from(!is_half_range)
        && text.chars().count() <= NOTE_CHARACTERS_MAX
}

/// Whether a text has a word for absence, as in `Vacation 09:00-17:00`. Its hours may be those of absence or of work.
pub(super) fn names_absence(text: &str, codes: &Codes) -> bool {
    let is_absence = |word: &str| {
        !word.is_empty() && meaning(word, codes).is_some_and(|kind| kind != ShiftCodeKind::Shift)
    };
    beside_hours(text).iter().filter(|word| meaning(word, codes) != Some(ShiftCodeKind::Shift)).any(
        |phrase| {
            is_absence(phrase)
                || phrase.ends_with(['假', '休'])
                || phrase.split(|character: char| !character.is_alphabetic()).any(is_absence)
        },
    )
}

/// The words before and after hours.
pub(super) fn beside_hours(text: &str) -> Vec<String> {
    let text = String::from_iter(text.chars().map(narrow));
    let mut parts = text.split(|character: char| character.is_ascii_digit()).map(str::trim);
    let (before, after) = (parts.next().unwrap_or_default(), parts.next_back().unwrap_or_default());
    let before = BEFORE_TIME.iter().find_map(|word| before.strip_suffix(word)).unwrap_or(before);
    let rest = AFTER_TIME.iter().find_map(|word| {
        let (first, rest) = after.split_at_checked(word.len())?;
        let goes_on = rest.starts_with(|character: char| character.is_ascii_alphabetic());
        (first.eq_ignore_ascii_case(word) && !goes_on).then_some(rest)
    });
    let words = [before, rest.unwrap_or(after)]
        .map(|word| word.trim_matches(|character: char| !character.is_alphabetic()));
    words.into_iter().filter(|word| !word.is_empty()).map(str::to_owned).collect()
}
