//! Identifiers, telephone numbers and amounts. A number goes to a field by its unit, a nearby name, the question, or its length.

use std::ops::Range;

use tandem_speech_text::heard;

use super::{Field, Kind, Misfit, Search, secrets};
use crate::numerals;
use crate::sentence::Sentence;

pub(super) const CURRENCIES: &str = "yuan|rmb|cny|kuai|renminbi|dollar|dollars|bucks|usd|euro|euros|pound|pounds|quid|元|圆|块|块钱|元钱|多块|多元|人民币|美元";
const SIGNS: &str = "¥|$|€|£|rmb|cny|usd|人民币";
/// After a number, these make it a count, a time or a label.
const MEASURES: &str = "am|pm|oclock|time|times|second|seconds|minute|minutes|min|mins|hour|hours|day|days|week|weeks|month|months|year|years|km|kilometres|\
    kilometers|miles|metres|meters|kwh|degrees|percent|%|st|nd|rd|th|bus|people|cards|digit|digits|moment|more|of|\
    路|点|时|分|秒|小时|天|周|月|年|次|遍|个|位|张|笔|条|辆|岁|度|吨|米|公里|楼|层|室|栋|幢|单元|号线|号楼|国道|省道|热线|直|共|些|样|般|定|起";
/// The same, before it.
const LABELS: &str = "bus|bus number|route|line|room|flat|apartment|apt|unit|building|block|floor|gate|exit|lane|highway|platform|g|s|called|dialled|\
    extension|ext|postcode|zip|第|公交|公交车|地铁|拨打|打过|邮编|分机";
/// Before a short number, these make it a hotline's.
const DIALLING: &str = "rang|phoned|打|打了|打的";
/// Before a number, these make it an amount.
const PAYMENTS: &str = "charged|overcharged|charge|paid|pay|billed|deducted|debited|took|cost|refund|fee|toll|扣|扣费|扣款|收|收费|付|交|缴|花|充|充值|退";
/// Groups of one dictated number.
const GROUPS_MAX: usize = 64;

#[derive(Clone)]
struct Number {
    words: Range<usize>,
    digits: String,
    /// The digits after the decimal point.
    fraction: String,
    is_money: bool,
}

pub(super) fn has_unit(said: &Sentence<'_>, at: usize) -> bool {
    (said.then(at, CURRENCIES).is_some() || said.then(at, MEASURES).is_some())
        && !said.is(at, "时间|位置")
}

pub(super) fn find(search: &mut Search<'_>) {
    secrets::find(search.said, search.fields, &search.names)
        .into_iter()
        .for_each(|words| search.take(words));
    let mut at = 0;
    while at < search.said.len() {
        if let Some(end) = time_of_day(search, at) {
            at = end;
            continue;
        }
        let groups = groups(search, at);
        at = groups.last().map_or(at + 1, |of| of.words.end);
        for number in divide(search, &groups) {
            if let Some(field) = field_for(search, &number) {
                let value = value(search.said, &search.fields[field], &number);
                search.add(field, number.words, value);
            }
        }
    }
}

/// The end of "8:30" or 下午三点二十.
fn time_of_day(search: &Search<'_>, at: usize) -> Option<usize> {
    let said = search.said;
    let (_, end) = numerals::cardinal(said, at).filter(|of| of.0 <= 24)?;
    let wants_amount = search
        .names
        .beside(said, &(at..end))
        .or(search.context.asked)
        .is_some_and(|of| search.fields[of].kind == Kind::Amount);
    let has_point = said.word(end) == "点" && (!wants_amount || said.follows(at, "午|上|晨|晚|早"));
    let is_time = said.gap(end) == ":" || has_point && !group(search, at)?.is_money;
    let minutes = numerals::cardinal(said, end + usize::from(has_point)).filter(|of| of.0 < 60)?;
    (is_time || said.is(minutes.1, "am|pm")).then_some(minutes.1)
}

/// One group of digits, with its decimals and its currency.
fn group(search: &Search<'_>, at: usize) -> Option<Number> {
    let said = search.said;
    let start = said.phrase(at, SIGNS).unwrap_or(at);
    let (mut digits, mut end) = numerals::group(said, start)?;
    let mut fraction = String::new();
    let is_decimal =
        matches!(said.gap(end), "." | ",") && said.is_digits(end) && said.word(end).len() <= 2;
    let has_comma =
        digits.len() < 4 && said.is(end + 1, CURRENCIES) && said.original(at..end + 1).is_ascii();
    if is_decimal
        && (said.gap(end) == "."
            && said.gap(at) != "."
            && !(said.gap(end + 1) == "." && said.is_digits(end + 1))
            || has_comma)
    {
        (fraction, end) = (said.word(end).to_owned(), end + 1);
    } else if let Some(mut next) = said.then(end, "point|点") {
        while let Some((more, after)) =
            numerals::group(said, next).filter(|_| fraction.len() < 2 && !said.is_break(next))
        {
            (fraction, next, end) = (fraction + &more, after, after);
        }
    } else if let Some(after) = said.then(end, "and a half") {
        (fraction, end) = ("5".to_owned(), after);
    }
    if let Some(scale) = numerals::scale(said, end).filter(|of| *of >= 100 && !fraction.is_empty())
    {
        digits = format!(
            "{digits}{:0<width$}",
            std::mem::take(&mut fraction),
            width = scale.ilog10() as usize
        );
        end += 1;
    }
    let unit = said.then(end, CURRENCIES).or_else(|| {
        said.then(end, "快|快钱|yen|un|yuen").filter(|_| said.is_spoken && digits.len() < 4)
    });
    let mut is_money = start > at || unit.is_some();
    if let Some(unit) = unit {
        (fraction, end) = cents(said, unit)
            .filter(|of| fraction.is_empty() && !said.is_break(unit) && search.is_free(unit..of.1))
            .unwrap_or((fraction, unit));
    } else if said.then(end, "毛|角|cents").is_some() && fraction.is_empty() {
        ((fraction, end), digits, is_money) = (cents(said, start)?, "0".to_owned(), true);
    }
    search.is_free(at..end).then_some(Number { words: at..end, digits, fraction, is_money })
}

/// What follows the currency in 三十五块五毛 or "35 dollars and 5 cents".
fn cents(said: &Sentence<'_>, at: usize) -> Option<(String, usize)> {
    if said.word(at) == "半" {
        return Some(("5".to_owned(), at + 1));
    }
    let (value, end) = numerals::cardinal(said, said.skip(at, "and|零")).filter(|of| of.0 < 100)?;
    if let Some(end) = said.then(end, "cent|cents|fen|分").or(said.is(at, "零").then_some(end)) {
        return Some((format!("{value:02}"), end));
    }
    let end = said.then(end, "毛|角|毛钱|jiao|mao").unwrap_or(end);
    match numerals::digit(said, end).filter(|_| !said.is_break(end) && value < 10) {
        Some(_) if numerals::digit(said, end + 1).is_some() => None,
        Some(hundredths) => Some((format!("{value}{hundredths}"), said.skip(end + 1, "分"))),
        None if has_unit(said, end) || said.is(at, "and") => None,
        None => Some((
            if said.is_digits(at) { said.word(at).to_owned() } else { value.to_string() },
            end,
        )),
    }
}

/// The groups that follow each other from here: "138 0013 8000", "four seven oh one".
fn groups(search: &Search<'_>, at: usize) -> Vec<Number> {
    let said = search.said;
    if said.word(at) == "one"
        && said.follows(at, "other|another|that|this|wrong|right|new|old|first|second")
    {
        return Vec::new();
    }
    // Recognition writes 十 for the 是 in 卡号是四七零一.
    if said.is_spoken
        && said.word(at) == "十"
        && (1..=3).all(|n| numerals::digit(said, at + n).is_some())
    {
        return Vec::new();
    }
    let is_interjection = |at| {
        said.is(at, "oh|o")
            && (said.is_digits(at + 1) && said.word(at + 1).len() > 1
                || numerals::group(said, at + 1).is_none())
    };
    let is_plain =
        |of: &Number| !of.is_money && of.fraction.is_empty() && !has_unit(said, of.words.end);
    let mut groups = Vec::from_iter(
        group(search, at).or_else(|| misheard(search, at, true)).filter(|_| !is_interjection(at)),
    );
    while let Some(last) = groups.last().filter(|of| is_plain(of) && groups.len() < GROUPS_MAX) {
        let next = said.skip(last.words.end, "uh|um|er|dash|嗯|呃|啊|杠|然后");
        let found = group(search, next)
            .or_else(|| misheard(search, next, false).filter(|_| last.digits.len() == 1));
        let Some(found) = found.filter(|_| {
            time_of_day(search, next).is_none() && !is_interjection(next)
                || !said.is_break(next)
                    && said.is(next, "oh")
                    && !said.is(next + 1, "and|also|by the way|wait|sorry")
        }) else {
            break;
        };
        // The unit covers all of 三零二路 and "one fifty yuan", but only the end of "4701 35 yuan".
        let is_short =
            groups.iter().map(|of| of.digits.len()).sum::<usize>() < 3 && !said.is_break(next);
        if !is_plain(&found) && !is_short {
            break;
        }
        groups.push(found);
    }
    groups
}

/// A digit that was recognised as a word: the "to" of "one to three", or the 要 of 要三八.
fn misheard(search: &Search<'_>, at: usize, is_first: bool) -> Option<Number> {
    let said = search.said;
    numerals::digit(said, at + 1)?;
    let following =
        std::iter::successors(numerals::group(said, at + 1), |of| numerals::group(said, of.1));
    let following: usize = following.take(11).map(|of| of.0.len()).sum();
    if !said.is_spoken
        || is_first && following != 10
        || has_unit(said, at + 2)
        || !search.is_free(at..at + 2)
    {
        return None;
    }
    let read = heard::digits::read(&format!("1 {} 1", said.word(at)))
        .filter(|of| of.len() == 3 && (!is_first || of == "111"))?;
    Some(Number {
        words: at..at + 1,
        digits: read[1..2].to_owned(),
        fraction: String::new(),
        is_money: false,
    })
}

/// Joins the groups into one number, or into two: "not 4701, 4702", "4701 13800138000".
fn divide(search: &Search<'_>, groups: &[Number]) -> Vec<Number> {
    let said = search.said;
    let join = |groups: &[Number]| {
        let (first, last) = groups.first().zip(groups.last())?;
        let digits = groups.iter().map(|of| of.digits.as_str()).collect();
        Some(Number { words: first.words.start..last.words.end, digits, ..last.clone() })
    };
    let Some(whole) = join(groups) else { return Vec::new() };
    let fits = |number: &Number| {
        search
            .fields
            .iter()
            .any(|field| field.kind != Kind::Amount && value(said, field, number).is_ok())
    };
    let is_negated = search.is_rejected(&whole.words);
    let is_current = |number: &Number| {
        search.fields.iter().any(|of| of.current.as_ref() == Some(&number.digits))
    };
    let mut halves =
        (1..groups.len()).filter_map(|at| Some([join(&groups[..at])?, join(&groups[at..])?]));
    let halves = halves.find(|[left, right]| {
        let has_pause = said.is_break(right.words.start);
        if is_negated {
            return is_current(left)
                || has_pause && groups.len() == 2
                || left.digits.len() == right.digits.len() && fits(left);
        }
        let has_mobile = is_mobile(&left.digits)
            || is_mobile(&right.digits) && left.digits.len() > 3 && left.digits != "0086";
        let is_repeated = has_pause && left.digits == right.digits && fits(left);
        let has_amount = has_pause
            && !said.is_spoken
            && fits(left)
            && right.digits.len() < 4
            && search.fields_of(Kind::Amount).count() > 0;
        is_repeated
            || groups.len() == 2
                && (has_mobile || has_amount || !fits(&whole) && fits(left) && fits(right))
    });
    halves.map_or(vec![whole], Vec::from)
}

/// Whether it has the form of a Chinese mobile number.
fn is_mobile(digits: &str) -> bool {
    digits.len() == 11 && ("13".."2").contains(&digits)
}

fn field_for(search: &Search<'_>, number: &Number) -> Option<usize> {
    let (said, words) = (search.said, &number.words);
    let best = |kind| search.best(search.fields_of(kind), words);
    if number.is_money {
        return best(Kind::Amount);
    }
    let kind = |field: &usize| search.fields[*field].kind;
    let is_numeric =
        |field: &usize| matches!(kind(field), Kind::Number | Kind::Phone | Kind::Amount);
    let fits = |field: &usize| value(said, &search.fields[*field], number).is_ok();
    // "Charged" may name the amount, but not in "charged on 4701".
    let is_direct = |field: &usize| {
        kind(field) != Kind::Amount || !said.follows(words.start, "on|at|in|charged to")
    };
    let named = search.names.beside(said, words).filter(is_numeric).filter(is_direct);
    let ends = said.is_break(said.skip(words.end, "please|i think|吧|啊|左右"))
        || said.is(words.end, "not|but|its|it was|不是|是|而是");
    // "That one" and 查一下 hold no number.
    let is_word =
        number.digits.len() == 1 && number.fraction.is_empty() && !said.is_digits(words.start);
    let is_pronoun = is_word
        && !(ends && (words.start == 0 || said.follows(words.start, "is|was|its|是|成|了")));
    let is_measure = has_unit(said, words.end)
        && (number.digits.len() < 4 || named.is_none() && number.digits.len() < 7);
    let is_label = said.follows(words.start, LABELS)
        && !(said.follows(words.start, "block") && number.digits.len() > 3)
        || said.follows(words.start, DIALLING) && number.digits.len() <= 5;
    if is_pronoun || is_measure || named.is_none() && (is_label || is_hour(said, number)) {
        return None;
    }
    let is_paid = said.follows(
        said.skip_back(words.start, &["me|of|about|around|an extra|by|was|is|了|我|掉"]),
        PAYMENTS,
    );
    let paid = best(Kind::Amount).filter(|_| is_paid || !number.fraction.is_empty());
    if let Some(field) =
        named.or(paid).or(contrasted_field(search, words).filter(is_numeric).filter(fits))
    {
        return Some(field);
    }
    let asked = search.context.asked;
    if is_paid || !number.fraction.is_empty() || asked.is_some_and(|of| kind(&of) == Kind::Secret) {
        return None;
    }
    let is_unsaid = |field: &usize| {
        search
            .candidates
            .iter()
            .rev()
            .take(8)
            .all(|of| of.found.field != *field || of.found.value.is_err())
    };
    let open = asked.filter(is_numeric).filter(is_unsaid);
    let is_dialled = is_mobile(&number.digits) || said.gap(words.start).contains('+');
    let phone = best(Kind::Phone).filter(fits);
    let identifiers =
        search.fields_of(Kind::Number).filter(fits).filter(|_| number.digits.len() >= 3);
    let identifier = search.best(identifiers, words).filter(|_| !is_year(search, number));
    let is_small = number.digits.len() < 4
        && !is_word
        && (ends
            || said.is(words.end, "on|yesterday|last")
            || said.follows(words.start, "for|from"));
    let is_new = |field: &usize| {
        open.is_none() || search.fields[*field].current.is_none() && said.len() > words.len()
    };
    let by_form = phone.filter(|_| is_dialled).or(identifier).or(phone).filter(is_new);
    open.filter(fits).or(by_form).or(open).or(best(Kind::Amount).filter(|_| is_small))
}

/// The field of the value that these words correct or offer an alternative to.
fn contrasted_field(search: &Search<'_>, words: &Range<usize>) -> Option<usize> {
    let said = search.said;
    let previous = search.candidates.last().filter(|of| {
        let between = of.words.end..words.start;
        of.words.end <= words.start
            && (search.corrects(between.clone())
                || between.len() <= 3
                    && (search.is_rejected(&of.words) || said.has(between, "not|or|或|还是")))
    });
    previous.map(|of| of.found.field)
}

/// "Since 2019", "my 2026 bill".
fn is_year(search: &Search<'_>, number: &Number) -> bool {
    let (said, start, year) = (search.said, number.words.start, search.context.today.year());
    let is_recent = (year - 2..=year + 1).any(|year| year.to_string() == number.digits);
    (is_recent || said.follows(start, "in|since|year")) && !said.follows(start, "ending in|ends in")
}

/// "5-6 yuan", 二三十块.
fn is_rough(said: &Sentence<'_>, words: &Range<usize>) -> bool {
    let (first, second) = (words.start, words.start + 1);
    let digits = numerals::digit(said, first).zip(numerals::digit(said, second));
    words.contains(&second)
        && (matches!(said.gap(second), "-" | "~") && said.is_digits(first)
            || said.is_han(first) && digits.is_some_and(|(low, high)| high == low + 1))
}

/// "At 8", "at eight thirty".
fn is_hour(said: &Sentence<'_>, number: &Number) -> bool {
    number.digits.len() <= 4
        && said.follows(number.words.start, "at|at about|at around|until|before|after")
        && !said.follows(number.words.start, "look at")
}

fn value(said: &Sentence<'_>, field: &Field, number: &Number) -> Result<String, Misfit> {
    let (digits, start) = (number.digits.as_str(), number.words.start);
    match field.kind {
        Kind::Amount => {
            let (whole, fraction) =
                (digits.trim_start_matches('0'), number.fraction.trim_end_matches('0'));
            let has_minus =
                said.gap(start).ends_with('-') || said.follows(start, "minus|negative|负");
            if has_minus || whole.is_empty() && fraction.is_empty() {
                return Err(Misfit::NotPositive);
            }
            // "1.200" has decimals or thousands, and "thirty-five fifty" may have cents.
            let first = numerals::group(said, start)
                .filter(|of| of.1 < number.words.end && of.0.len() < digits.len());
            let is_scaled = said.has(number.words.clone(), "千|万|thousand|million");
            if whole.len() > 12
                || is_rough(said, &number.words)
                || first.is_some_and(|of| of.0.len() > 1 || said.gap(of.1) == ".") && !is_scaled
            {
                return Err(Misfit::Ambiguous);
            }
            Ok(format!("{whole:0>1}.{fraction}").trim_end_matches('.').to_owned())
        }
        Kind::Phone => {
            let digits = digits
                .trim_start_matches('0')
                .strip_prefix("86")
                .filter(|of| is_mobile(of))
                .unwrap_or(digits);
            // Without a country code, only a mobile number begins with 1.
            let is_miscounted = digits.starts_with('1') && digits.len() != 11;
            let fits = (7..=15).contains(&digits.len()) && !is_miscounted;
            fits.then(|| digits.to_owned()).ok_or(Misfit::NotAPhone)
        }
        // Recognition writes "47.01" for "forty-seven oh one", but a meter's 1234.5 is not 12345.
        Kind::Number
            if !number.fraction.is_empty() && digits.len() >= usize::from(field.digits.0) =>
        {
            Err(Misfit::Ambiguous)
        }
        Kind::Number => {
            let digits = format!("{digits}{}", number.fraction);
            let fits =
                (usize::from(field.digits.0)..=usize::from(field.digits.1)).contains(&digits.len());
            if fits { Ok(digits) } else { Err(Misfit::Length(digits.len())) }
        }
        Kind::Date
        | Kind::Place
        | Kind::Choice
        | Kind::Subject
        | Kind::Plate
        | Kind::Text
        | Kind::Secret => Err(Misfit::Ambiguous),
    }
}
