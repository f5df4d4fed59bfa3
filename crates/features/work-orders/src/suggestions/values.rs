//! Reads the values of a type's fields from a text.

use tandem_understanding::values::{Context, Field, Found, Kind, extract};

use super::{SuggestedOrder, Values, valid};
use crate::settings::{Holds, OrderField, OrderType};

/// A field of numbers that has one of these in its name takes any sum of money. Another takes only a number beside its name.
const MONEY: [&str; 9] = ["amount", "price", "fee", "charge", "cost", "fare", "金额", "费", "价"];

/// The least and most digits of a card's or an account's number.
const IDENTIFIER_DIGITS: (u16, u16) = (4, 30);

/// Words after which a plate may stand.
const PLATE_NAMES: [&str; 5] = ["plate", "registration", "车牌", "车牌号", "车号"];

pub(super) fn read(kind: &OrderType, text: &str, context: Context) -> SuggestedOrder {
    let (mut found, mut phone) = (Values::new(), None);
    let (own, mut sought): (Vec<&OrderField>, Vec<Field>) =
        kind.field.iter().filter_map(|field| Some((field, sought(field)?))).unzip();
    // A plate is looked for in any type, because its digits are no amount.
    sought.extend([unnamed(Kind::Phone), any_plate()]);
    for Found { field, value, is_named } in extract(text, &sought, context).found {
        match own.get(field) {
            None if field == own.len() => phone = value.ok(),
            None => {
                let field = kind.field.iter().find(|field| field.holds == Holds::Plate);
                found.extend(field.map(|field| field.id.to_string()).zip(value.ok()));
            }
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

fn any_plate() -> Field {
    Field { names: PLATE_NAMES.map(str::to_owned).into(), ..unnamed(Kind::Plate) }
}

pub(super) fn plate(text: &str, context: Context) -> Option<String> {
    extract(text, &[any_plate()], context).found.pop()?.value.ok()
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_plate_is_chinese_or_named() {
        let context =
            super::Context { asked: None, today: jiff::civil::date(2027, 1, 5), is_spoken: false };
        let read = [
            ("车是京a12345的", Some("京A12345")),
            ("车牌号是沪Ｂ·Ｄ１２３４５，多收了", Some("沪BD12345")),
            ("粤A 12345 35元", Some("粤A12345")),
            ("不是京A12345，是京A12346", Some("京A12346")),
            ("The number plate was B-XY 1234 I think", Some("BXY1234")),
            ("plate: AB12 CDE, near the park", Some("AB12CDE")),
            ("the plate is a10001 and he was rude", Some("A10001")),
            ("I did not see the plate at 12345 Park Road", None),
            ("新iPhone15坏了，车牌", None),
        ]
        .map(|(text, plate)| (text, plate, super::plate(text, context)));
        let wrong = Vec::from_iter(read.iter().filter(|of| of.1 != of.2.as_deref()));
        assert!(wrong.is_empty(), "{wrong:?}");
    }
}
