//! Fields for the tests, and a property test of cues and values. `TANDEM_SEEDS` sets its number of messages.

use crate::cues::{Cues, asks_after, language_of, mentions, ordinal, parts};
use crate::values::{Context, Date, Field, Kind, extract, mask_secrets};

pub(crate) const TODAY: Date = jiff::civil::date(2027, 1, 2);
const ALL: &str = "card date amount phone place code kind keyword city plate";

pub(crate) fn fields(names: &str) -> Vec<Field> {
    let field = |name| {
        let (kind, names, choices): (_, &[&str], &[(&str, &str)]) = match name {
            "card" => (Kind::Number, &["card number", "卡号"], &[]),
            "date" => (Kind::Date, &[], &[]),
            "amount" => (Kind::Amount, &[], &[]),
            "plate" => (Kind::Plate, &[], &[]),
            "phone" => (Kind::Phone, &[], &[]),
            "place" => (Kind::Place, &[], &[]),
            "city" => (Kind::Place, &[], &[("beijing", "北京"), ("shanghai", "上海")]),
            "code" => (Kind::Secret, &["query code", "查询密码"], &[]),
            "kind" => (Kind::Choice, &[], &[("sports", "体育")]),
            _ => (Kind::Text, &["keyword"], &[]),
        };
        let names = names.iter().map(ToString::to_string).collect();
        let choices = choices.iter().map(|of| (of.0.to_owned(), vec![of.1.to_owned()])).collect();
        Field { kind, names, digits: (4, 8), choices, future: false, current: None }
    };
    names.split(' ').map(field).collect()
}

fn check(text: &str, fields: &[Field], context: Context) {
    let cues = Cues::of(text, context.is_spoken);
    assert!(text.contains(&cues.rest) && !(cues.yes && (cues.no || cues.cancel)), "{text}");
    let joined: String = parts(text, context.is_spoken).iter().map(|of| of.whole).collect();
    assert!(joined.is_empty() || joined == text, "{text}");
    let _ = (
        asks_after(text, context.is_spoken),
        ordinal(text),
        crate::danger::without_denials(text),
        language_of(text),
        mentions(text, "卡号", true),
        mask_secrets(text, fields),
    );
    for found in extract(text, fields, context).found {
        let Ok(value) = found.value else { continue };
        let is_valid = match fields[found.field].kind {
            Kind::Number | Kind::Phone => {
                value.len() >= 4 && value.bytes().all(|of| of.is_ascii_digit())
            }
            Kind::Amount => value.parse::<f64>().is_ok_and(|of| of > 0.0),
            Kind::Date => value.parse::<Date>().is_ok(),
            Kind::Text => !value.is_empty() && text.contains(&value),
            Kind::Place | Kind::Choice | Kind::Subject | Kind::Plate => !value.is_empty(),
            Kind::Secret => false,
        };
        assert!(is_valid, "{text}: {value}");
    }
}

/// The messages are spliced from pieces of the table tests.
#[test]
fn any_message_gives_valid_values_and_no_panic() {
    let tables = [include_str!("cues/tests.rs"), include_str!("values/tests.rs")].concat();
    let pieces: Vec<_> =
        tables.split(['|', '\n', '"', '=']).map(|of| Vec::from_iter(of.trim().chars())).collect();
    let odd = [
        "",
        "",
        "",
        " ",
        " ",
        ", ",
        ".",
        "-",
        "İ",
        "\0",
        "𠀀",
        "万",
        "十",
        "0",
        "18446744073709551615",
    ];
    let all = fields(ALL);
    for seed in 0..std::env::var("TANDEM_SEEDS").map_or(1_000_u64, |of| of.parse().unwrap()) {
        let mut state = seed;
        let mut below = |limit: usize| {
            state = state
                .wrapping_mul(6_364_136_223_846_793_005)
                .wrapping_add(1_442_695_040_888_963_407);
            (state >> 33) as usize % limit
        };
        let mut text = String::new();
        for _ in 0..=below(5) {
            let piece = &pieces[below(pieces.len())];
            text.extend(piece.iter().skip(below(2) * below(piece.len() + 1)).take(1 + below(24)));
            text.push_str(odd[below(odd.len())]);
        }
        let fields: Vec<_> = all.iter().filter(|_| below(3) > 0).cloned().collect();
        let today = [TODAY, TODAY, Date::MIN, Date::MAX][below(4)];
        check(&text, &fields, Context { asked: Some(below(12)), today, is_spoken: below(2) == 0 });
    }
}

#[test]
fn long_repetitions_are_read_without_overflow() {
    for piece in ["9", "九万", "1 ", "人民路", "转人工", "not 4701 "] {
        check(
            &piece.repeat(700),
            &fields(ALL)[..8],
            Context { asked: Some(2), today: TODAY, is_spoken: true },
        );
    }
}
