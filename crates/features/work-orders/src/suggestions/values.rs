//! Reads the values of a type's fields from a text.

use std::ops::Range;

use tandem_store::words::narrow;
use tandem_understanding::values::{Context, Field, Found, Kind, extract};

use super::{SuggestedOrder, Values, valid};
use crate::settings::{Holds, OrderField, OrderType};

/// A field of numbers that has one of these in its name takes any sum of money. Another takes only a number beside its name.
const MONEY: [&str; 9] = ["amount", "price", "fee", "charge", "cost", "fare", "金额", "费", "价"];

/// The least and most digits of a card's or an account's number.
const IDENTIFIER_DIGITS: (u16, u16) = (4, 30);

/// The first character of a Chinese plate.
const PROVINCES: &str = "京津沪渝冀豫云辽黑湘皖鲁新苏浙赣鄂桂甘晋蒙陕吉闽贵粤青藏川宁琼";

/// Words after which a plate may stand, and words between them and the plate.
const PLATE_NAMES: [&str; 4] = ["plate", "registration", "车牌", "车号"];
const PLATE_LINKS: [&str; 11] =
    ["number", "no.", "is", "was", "号", "码", "是", "为", ":", ",", " "];

pub(super) fn read(kind: &OrderType, text: &str, context: Context) -> SuggestedOrder {
    let (mut found, mut rest, mut phone) = (Values::new(), text.to_owned(), None);
    if let Some((place, plate)) = plate(text) {
        // Its digits are no amount.
        rest.replace_range(place, " ");
        let field = kind.field.iter().find(|field| field.holds == Holds::Plate);
        found.extend(field.map(|field| (field.id.to_string(), plate)));
    }
    let (own, mut sought): (Vec<&OrderField>, Vec<Field>) =
        kind.field.iter().filter_map(|field| Some((field, sought(field)?))).unzip();
    sought.push(unnamed(Kind::Phone));
    for Found { field, value, is_named } in extract(&rest, &sought, context).found {
        match own.get(field) {
            None => phone = value.ok(),
            Some(field) if is_named || !needs_name(field) => {
                found.extend(value.ok().map(|value| (field.id.to_string(), value)));
            }
            Some(_) => {}
        }
    }
    let fields = valid(kind, &found);
    SuggestedOrder { kind: kind.id.to_string(), fields, phone, ..SuggestedOrder::default() }
}

fn unnamed(kind: Kind) -> Field {
    let (names, choices) = (Vec::new(), Vec::new());
    Field { kind, names, digits: IDENTIFIER_DIGITS, choices, future: false, current: None }
}

fn names(field: &OrderField) -> impl Iterator<Item = String> {
    let given = field.name.iter().chain(&field.name_zh).map(|name| name.to_lowercase());
    given.chain([field.id.as_str().replace('_', " ")])
}

/// Of a text field, only a number is looked for: where free words end cannot be told.
fn sought(field: &OrderField) -> Option<Field> {
    let kind = match field.holds {
        Holds::Text => Kind::Number,
        Holds::Number => Kind::Amount,
        Holds::Choice | Holds::Tree => Kind::Choice,
        Holds::Date => Kind::Date,
        Holds::Place => Kind::Place,
        Holds::Plate | Holds::File => return None,
    };
    let choices = field.values.iter().enumerate().map(|(at, value)| {
        let names = [value].into_iter().chain(field.values_zh.get(at));
        let last_levels = names.filter_map(|name| name.rsplit(" / ").next());
        (value.clone(), last_levels.map(str::to_lowercase).collect())
    });
    Some(Field { names: names(field).collect(), choices: choices.collect(), ..unnamed(kind) })
}

fn needs_name(field: &OrderField) -> bool {
    let is_money = || names(field).any(|name| MONEY.iter().any(|word| name.contains(word)));
    field.holds == Holds::Text || field.holds == Holds::Number && !is_money()
}

/// The last plate in a text, which corrects those before, and where it stands. It is Chinese, or follows a word such as "plate".
pub(super) fn plate(text: &str) -> Option<(Range<usize>, String)> {
    let places = Vec::from_iter(text.char_indices().map(|of| of.0).chain([text.len()]));
    let characters = Vec::from_iter(text.chars().map(narrow));
    let after = |at: usize, word: &str| {
        let end = at + word.chars().count();
        let lower = characters.get(at..end)?.iter().map(char::to_ascii_lowercase);
        lower.eq(word.chars()).then_some(end)
    };
    (0..characters.len()).rev().find_map(|at| {
        let (start, code_start) = if PROVINCES.contains(characters[at]) {
            characters.get(at + 1).filter(|letter| letter.is_ascii_alphabetic())?;
            (at, at + 1)
        } else {
            let name = PLATE_NAMES.iter().find_map(|name| after(at, name));
            let link = |at: &usize| PLATE_LINKS.iter().find_map(|link| after(*at, link));
            std::iter::successors(name, link).take(8).last().map(|start| (start, start))?
        };
        let end = code_start + code_length(&characters[code_start..]);
        let code = characters[code_start..end].iter().filter(|of| of.is_ascii_alphanumeric());
        let lengths = if start < code_start { 6..=7 } else { 5..=10 };
        let is_plate = lengths.contains(&code.clone().count())
            && code.clone().filter(|of| of.is_ascii_digit()).count() > 1;
        let plate = characters[start..code_start].iter().chain(code).map(char::to_ascii_uppercase);
        is_plate.then(|| (places[start]..places[end], plate.collect()))
    })
}

/// The length of the groups at the start that can be a plate's: "A·12345", "B-XY 123", "AB12 CDE".
fn code_length(characters: &[char]) -> usize {
    let (mut end, mut start, mut count, mut has_digits) = (0, 0, 0, false);
    loop {
        let length = characters[start..].iter().take_while(|of| of.is_ascii_alphanumeric()).count();
        let group = &characters[start..start + length];
        let is_numbered = group.iter().any(char::is_ascii_digit);
        let is_capitals = group.iter().all(char::is_ascii_uppercase) && group != ['I'];
        // What follows a whole plate is another number or word.
        if length == 0 || !is_numbered && !is_capitals || has_digits && count >= 6 {
            return end;
        }
        (end, count, has_digits) = (start + length, count + length, has_digits || is_numbered);
        if !characters.get(end).is_some_and(|of| " -·•".contains(*of)) {
            return end;
        }
        start = end + 1;
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_plate_is_chinese_or_named() {
        for (text, plate) in [
            ("车是京a12345的", Some("京A12345")),
            ("车牌号是沪Ｂ·Ｄ１２３４５，多收了", Some("沪BD12345")),
            ("粤A 12345 35元", Some("粤A12345")),
            ("不是京A12345，是京A12346", Some("京A12346")),
            ("The number plate was B-XY 1234 I think", Some("BXY1234")),
            ("plate: AB12 CDE, near the park", Some("AB12CDE")),
            ("the plate is a10001 and he was rude", Some("A10001")),
            ("I did not see the plate at 12345 Park Road", None),
            ("新iPhone15坏了，车牌", None),
        ] {
            assert_eq!(super::plate(text).map(|of| of.1).as_deref(), plate, "{text}");
        }
    }
}
