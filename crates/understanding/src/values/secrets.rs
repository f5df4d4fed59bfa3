//! Hides a secret that a customer volunteers.

use std::ops::Range;

use super::names::{Names, leading_up, usual_names};
use super::{Field, Kind};
use crate::numerals;
use crate::sentence::Sentence;

/// Words that lead from a secret to its repetition or its successor.
const RESTATING: &str = "again|repeat|change|changed|reset|now|new one|old one|再说一遍|重复一遍|改成|改成了|改为|换成|换成了|现在|新的";
/// The most words between the two.
const RESTATED_WITHIN: usize = 8;
/// Names of numbers that are no secret.
const OTHER_NAMES: &str = "card|account|phone|卡|号|电话";

/// Replaces the digits that are named as a secret by ••••. It reads the whole text, however long.
#[must_use]
pub fn mask_secrets(text: &str, fields: &[Field]) -> String {
    let said = Sentence::unlimited(text, true);
    let (mut masked, mut from) = (String::new(), 0);
    for words in find(&said, fields, &Names::find(&said, fields)) {
        let bytes = said.bytes(words);
        masked.extend([&text[from..bytes.start], "••••"]);
        from = bytes.end;
    }
    masked + &text[from..]
}

/// The numbers that are named as a secret, and their corrections: "my PIN is 1234, no, 1235".
pub(super) fn find(said: &Sentence<'_>, fields: &[Field], names: &Names) -> Vec<Range<usize>> {
    let (mut found, mut at, mut name_end) = (Vec::<Range<usize>>::new(), 0, None);
    let mut secret_digits = 0;
    let is_secret = |field: usize| fields[field].kind == Kind::Secret;
    while at < said.len() {
        let name = names.starting_at(at).filter(|of| is_secret(of.0)).map(|of| of.1.end);
        name_end = name.or_else(|| said.phrase(at, usual_names(Kind::Secret))).or(name_end);
        let (mut end, mut digits) = (at, 0);
        while let Some((group, next)) = numerals::group(said, end) {
            if digits >= 4 && said.is(next, super::numbers::CURRENCIES) {
                break;
            }
            (end, digits) = (next, digits + group.len());
        }
        if digits >= 3 {
            // 4701的密码 is the secret of card 4701.
            let named = names.beside(said, &(at..end)).filter(|_| !said.is(end, "的|这|那"));
            let is_linked = leading_up(said, at)
                .any(|of| Some(of) == name_end || found.last().is_some_and(|last| last.end == of));
            // "The code for my card is 1234", but not "I forgot the code, my card is 4701".
            let is_described = name_end.is_some_and(|name| {
                let is_near =
                    (name..name + 7).contains(&at) && !(name..at).any(|of| said.is_break(of));
                is_near
                    && said.follows(at, "is|was|be|是")
                    && (said.is(name, "for|of|on")
                        || named.is_none() && !said.has(name..at, OTHER_NAMES))
            });
            // "My PIN was 1234 and I changed it to 5678".
            let is_restated = digits == secret_digits
                && named.is_none()
                && !said.is(end, super::numbers::CURRENCIES)
                && found.last().is_some_and(|last| {
                    at <= last.end + RESTATED_WITHIN && !said.has(last.end..at, OTHER_NAMES)
                })
                && leading_up(said, at).any(|of| said.phrase_before(of, RESTATING).is_some());
            if named.is_some_and(is_secret) || is_linked || is_described || is_restated {
                found.push(at..end);
                secret_digits = digits;
            }
        }
        at = end.max(at + 1);
    }
    found
}
