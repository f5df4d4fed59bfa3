//! Number plates: Chinese ones by their form, and others by their name or by their mix of capitals and digits.

use std::ops::Range;

use super::{Kind, Search};
use crate::numerals;
use crate::sentence::Sentence;

const PROVINCES: &str = "京津沪渝冀豫云辽黑湘皖鲁新苏浙赣鄂桂甘晋蒙陕吉闽贵粤青藏川宁琼";
/// Before letters and digits, these show that they are no plate.
const OTHER_CODES: &str = "flight|train|order|ticket|receipt|invoice|reference|postcode|route|model|航班|车次|订单|单号|发票号|型号";
/// Letters and digits of the longest plate.
const CHARACTERS_MAX: usize = 9;

/// Without spaces and in capitals.
pub(super) fn find(search: &mut Search<'_>) {
    let said = search.said;
    for at in 0..said.len() {
        let Some(field) = search.best(search.fields_of(Kind::Plate), &(at..at + 1)) else { return };
        let is_meant = search.context.asked == Some(field)
            || search.names.beside(said, &(at..at + 1)) == Some(field)
                && !said.follows(at, "at|in|on|by");
        let found = chinese(said, at).or_else(|| other(said, at, is_meant));
        if let Some((words, plate)) = found.filter(|of| search.is_free(of.0.clone())) {
            search.add(field, words, Ok(plate));
        }
    }
}

/// 京A12345, 京A·12345, 京A一二三四五, or with the six characters of an electric car.
fn chinese(said: &Sentence<'_>, at: usize) -> Option<(Range<usize>, String)> {
    let has_form = said.is_han(at)
        && PROVINCES.contains(said.word(at))
        && said.word(at + 1).starts_with(|of: char| of.is_ascii_alphabetic());
    let (end, code) = has_form.then(|| code(said, at + 1, 7))?;
    (code.len() >= 6 && code.contains(char::is_numeric))
        .then(|| (at..end, format!("{}{code}", said.word(at))))
}

fn other(said: &Sentence<'_>, at: usize, is_meant: bool) -> Option<(Range<usize>, String)> {
    let (end, code) = code(said, at, CHARACTERS_MAX);
    let written = said.original(at..end);
    let digits = code.matches(char::is_numeric).count();
    let has_form = code.len() >= 6
        && (2..code.len()).contains(&digits)
        && written.starts_with(char::is_uppercase)
        && !written.contains(char::is_lowercase)
        && !said.is(at, "i|etc|rmb|cny|usd")
        && (said.gap(at + 1).is_empty() || digits > 2 && said.word(at).len() > 1)
        && !said.follows(said.skip_back(at, &["number|no|is|号|是"]), OTHER_CODES);
    let is_word =
        said.is(at, "is|was|its|it|no|not|to|be|num|at|in|on|of|by") && !written.starts_with("NO");
    (has_form || is_meant && !is_word && code.len() >= 3 && digits > 0).then_some((at..end, code))
}

/// The letters and digits from here, up to this many, and their end.
fn code(said: &Sentence<'_>, start: usize, most: usize) -> (usize, String) {
    let (mut code, mut at) = (String::new(), start);
    while at == start || !said.is_break(at) {
        let (word, written) = (said.word(at), said.original(at..at + 1));
        let is_attached = said.gap(at).is_empty() && at > start
            || ["", "-"].contains(&said.gap(at + 1)) && at + 1 < said.len();
        let is_letters = word.bytes().all(|of| of.is_ascii_alphabetic())
            && word.len() <= 3
            && (is_attached
                || !written.contains(char::is_lowercase) && word != "i"
                || code.len() < 2);
        let next = match numerals::digit(said, at) {
            _ if said.is_digits(at) => word.to_owned(),
            Some(digit) if word != "o" && !said.is(at, "一直|一下|一个|一辆") => {
                digit.to_string()
            }
            _ if is_letters => word.to_uppercase(),
            _ => break,
        };
        if code.len() + next.len() > most {
            break;
        }
        code.push_str(&next);
        at += 1;
    }
    (at, code)
}
