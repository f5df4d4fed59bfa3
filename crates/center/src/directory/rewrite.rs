//! Rewrites numbers by pattern, for a trunk that wants another form than its prefix gives. Since version 7.

use std::collections::BTreeSet;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::{Directory, OutboundRule};

/// Rules of one trunk. More are refused.
pub const REWRITES_MAX: usize = 100;

/// One rule. The first of a trunk that matches a number applies.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Rewrite {
    /// Matches the whole number, in Asterisk's notation: `X` is any digit, `Z` is 1 to 9, `N` is 2 to 9, `[3-57]` is one of
    /// those digits, and a final `.` is one or more characters.
    pub pattern: Arc<str>,
    /// It does not match numbers that begin with one of these.
    pub except: BTreeSet<Arc<str>>,
    /// How many characters are removed from the front.
    pub strip: u8,
    /// What is put in front after that.
    pub add: Arc<str>,
    /// The result goes on to the following rules, so that several notations can share one list of exceptions.
    pub continues: bool,
}

/// What a pattern accepts at one position.
enum Symbol {
    /// One bit for each digit.
    Digits(u16),
    Key(char),
    Rest,
}

fn digit_range(first: char, last: char) -> Option<u16> {
    let (first, last) = (first.to_digit(10)?, last.to_digit(10)?);
    (first <= last).then(|| (first..=last).fold(0, |bits, digit| bits | 1 << digit))
}

/// The digits of a set such as `3-57`.
fn digit_set(text: &str) -> Option<u16> {
    let (mut keys, mut bits) = (text.chars().peekable(), 0);
    while let Some(first) = keys.next() {
        let last = if keys.next_if_eq(&'-').is_some() { keys.next()? } else { first };
        bits |= digit_range(first, last)?;
    }
    (bits != 0).then_some(bits)
}

/// The first symbol of a pattern, and what follows it. None at its end, or at a mistake.
fn first_symbol(pattern: &str) -> Option<(Symbol, &str)> {
    let mut keys = pattern.chars();
    let (key, rest) = (keys.next()?, keys.as_str());
    let symbol = match key.to_ascii_uppercase() {
        'X' => Symbol::Digits(digit_range('0', '9')?),
        'Z' => Symbol::Digits(digit_range('1', '9')?),
        'N' => Symbol::Digits(digit_range('2', '9')?),
        '[' => {
            let (set, rest) = rest.split_once(']')?;
            return Some((Symbol::Digits(digit_set(set)?), rest));
        }
        '.' if rest.is_empty() => Symbol::Rest,
        '0'..='9' | '+' | '*' | '#' => Symbol::Key(key),
        _ => return None,
    };
    Some((symbol, rest))
}

impl Rewrite {
    /// Whether the text is a pattern.
    #[must_use]
    pub fn is_pattern(text: &str) -> bool {
        let mut rest = text;
        while let Some((_, after)) = first_symbol(rest) {
            rest = after;
        }
        rest.is_empty() && !text.is_empty()
    }

    fn matches(&self, number: &str) -> bool {
        let mut beginnings = number.char_indices().map(|(end, _)| &number[..end]).chain([number]);
        if beginnings.any(|beginning| self.except.contains(beginning)) {
            return false;
        }
        let (mut pattern, mut keys) = (&*self.pattern, number.chars());
        while let Some((symbol, rest)) = first_symbol(pattern) {
            let Some(key) = keys.next() else { return false };
            match symbol {
                Symbol::Rest => return true,
                Symbol::Key(wanted) if wanted == key => {}
                Symbol::Digits(bits) if key.to_digit(10).is_some_and(|it| bits >> it & 1 == 1) => {}
                Symbol::Key(_) | Symbol::Digits(_) => return false,
            }
            pattern = rest;
        }
        pattern.is_empty() && keys.next().is_none()
    }
}

impl Directory {
    /// What the trunk of this rule is sent for a dialled number: after its prefix, and then after its patterns.
    #[must_use]
    pub fn sent(&self, rule: &OutboundRule, dialled: &str) -> Arc<str> {
        let mut number = rule.rewrite(dialled);
        let mut rewrites = self.trunks.get(&rule.trunk).into_iter().flat_map(|of| &of.rewrites);
        while let Some(found) = rewrites.find(|rewrite| rewrite.matches(&number)) {
            let kept: String = number.chars().skip(found.strip.into()).collect();
            number = format!("{}{kept}", found.add).into();
            if !found.continues {
                break;
            }
        }
        number
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_pattern_matches_whole_numbers() {
        for (pattern, number, is_match) in [
            ("1[3-9]XXXXXXXXX", "13800138000", true),
            ("1[3-9]XXXXXXXXX", "12800138000", false),
            ("1[3-9]XXXXXXXXX", "1380013800", false),
            ("1[3-9]XXXXXXXXX", "138001380001", false),
            ("[13-57]x", "70", true),
            ("[13-57]x", "60", false),
            ("NZ", "21", true),
            ("NZ", "11", false),
            ("NZ", "20", false),
            ("+49.", "+4930", true),
            ("+49.", "+49", false),
            ("X.", "号码", false),
        ] {
            assert!(Rewrite::is_pattern(pattern), "{pattern}");
            let rewrite = Rewrite { pattern: pattern.into(), ..Rewrite::default() };
            assert_eq!(rewrite.matches(number), is_match, "{pattern} {number}");
        }
    }

    #[test]
    fn mistakes_are_no_patterns() {
        for text in ["", "1.2", "[", "[]", "[9-1]", "[1-]", "[a]", "^1\\d+$", "1 X", "一"] {
            assert!(!Rewrite::is_pattern(text), "{text}");
        }
    }
}
