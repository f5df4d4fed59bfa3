//! Which numbers are international, premium-rate or for emergencies.
//!
//! `apply` decides by these tables, so a change to them needs a new format version once this one is released.

use std::sync::Arc;

use super::{Limit, Reason};
use crate::directory::{NumberPattern, OutboundRule};
use crate::numbering::{Number, Numbering, digits};

const EMERGENCY: &str = "000 15 17 18 100 101 102 103 108 110 111 112 113 115 117 118 119 120 122 133 144 190 192 193 911 995 999";

/// Country codes with their premium-rate, directory and carrier selection ranges. They cover what libphonenumber 9.0
/// lists as premium-rate.
const PREMIUM: [(&str, &str); 11] = [
    ("1", "900 976 700 010"),
    ("31", "900 906 909 18"),
    ("33", "81 82 83 85 86 88 89 118"),
    ("34", "803 806 807 905 907 118"),
    ("39", "0878 89 144 163 164 166 199"),
    ("41", "900 901 906 18"),
    ("43", "86 89 900 901 930 931 939 118"),
    ("44", "9 70 842 843 844 845 870 871 872 873 118"),
    ("49", "900 137 118 10"),
    ("61", "19"),
    ("86", "160 168"),
];

/// Satellite and other networks without a country, and the most common national ranges as they are dialled.
const PREMIUM_ANYWHERE: &str = "+870 +878 +881 +882 +883 +979 0900 1900";

/// Area codes that share +1 with the USA and Canada, but are other countries.
const CARIBBEAN: &str =
    "242 246 264 268 284 345 441 473 649 658 664 721 758 767 784 809 829 849 868 869 876";

/// Fewer digits reach no other country.
const INTERNATIONAL_DIGITS_MIN: usize = 7;

/// A provider may take a longer number without a prefix as international.
const LOCAL_DIGITS_MAX: usize = 10;

/// Whether the premium-rate ranges of this country are built in.
#[must_use]
pub fn knows_premium_numbers(country: &str) -> bool {
    PREMIUM.iter().any(|(code, _)| *code == country)
}

pub(crate) fn is_emergency(number: &str) -> bool {
    EMERGENCY.split(' ').any(|known| known == number)
}

/// The number that a provider connects when this is dialled: what its trunk is sent, without a routing code.
pub(crate) fn number_sent(
    rule: &OutboundRule,
    dialled: &str,
    numbering: &Numbering,
    version: u8,
) -> Arc<str> {
    let Numbering { country, national, international, .. } = numbering;
    let begins = |text: &str, with: &str| !with.is_empty() && text.starts_with(with);
    let is_international = |text: &str| begins(text, "+") || begins(text, international);
    let sent = rule.rewrite(dialled);
    // No country code begins with 0, so a prefix such as Alibaba Cloud's 0000 is a routing code.
    let is_routing_code = version >= 7
        && begins(&rule.add, international)
        && rule.add[international.len()..].starts_with('0');
    let adds_to_number =
        is_international(&rule.add) || begins(&rule.add, national) || begins(&rule.add, country);
    if adds_to_number && !is_routing_code {
        sent
    } else if is_international(&rule.prefix) {
        dialled.into()
    } else {
        sent[rule.add.len()..].into()
    }
}

impl Limit {
    /// Why this number is closed, if it is.
    pub(crate) fn closes(&self, written: &str, numbering: &Numbering) -> Option<Reason> {
        let Some(plain) = digits(written) else {
            // Such as `*31#0088…`: nobody knows what a provider makes of it.
            let is_long =
                written.bytes().filter(u8::is_ascii_digit).count() >= INTERNATIONAL_DIGITS_MIN;
            let closes_any =
                self.closes_international || self.closes_premium || !self.closed.is_empty();
            let number = Number::of(written, None);
            let is_open = self.open.iter().any(|open| open.matches(&number));
            let is_listed = self.closed.iter().any(|closed| closed.matches(&number));
            return (is_listed || is_long && closes_any && !is_open).then_some(Reason::Listed);
        };
        let (number, normal) = (Number::of(&plain, Some(numbering)), numbering.normal(&plain));
        let abroad = if numbering.country.is_empty() {
            Reason::CountryUnknown
        } else {
            Reason::International
        };
        // Each range is given by how many digits follow it: the fewer, the narrower.
        let ranges = [
            (narrowest(&self.closed, &number), Reason::Listed),
            (premium(&normal, numbering).filter(|_| self.closes_premium), Reason::Premium),
            (international(&normal, numbering).filter(|_| self.closes_international), abroad),
        ];
        let open = narrowest(&self.open, &number).unwrap_or(usize::MAX);
        ranges.into_iter().find_map(|(closed, reason)| (closed? < open).then_some(reason))
    }
}

fn narrowest(patterns: &[NumberPattern], number: &Number<'_>) -> Option<usize> {
    let following = patterns.iter().filter_map(|pattern| match pattern {
        NumberPattern::Prefix(prefix) => {
            number.writings().find_map(|writing| writing.strip_prefix(&**prefix)).map(str::len)
        }
        NumberPattern::Exact(_) | NumberPattern::Anonymous => pattern.matches(number).then_some(0),
    });
    following.min()
}

fn following(ranges: &str, number: &str) -> Option<usize> {
    ranges.split(' ').find_map(|range| number.strip_prefix(range)).map(str::len)
}

fn premium(normal: &str, numbering: &Numbering) -> Option<usize> {
    let of_country = PREMIUM.iter().find_map(|(country, ranges)| match normal.strip_prefix('+') {
        Some(number) => following(ranges, number.strip_prefix(country)?),
        // Service numbers such as 11833 are dialled without a prefix. Local numbers do not begin with 1.
        None => following(ranges, normal).filter(|_| {
            numbering.country == *country
                && (normal.starts_with('1') || numbering.national.is_empty())
        }),
    });
    of_country.or_else(|| following(PREMIUM_ANYWHERE, normal))
}

fn international(normal: &str, numbering: &Numbering) -> Option<usize> {
    let country = &numbering.country;
    let is_abroad = match normal.strip_prefix('+') {
        Some(number) => country.is_empty() || !number.starts_with(country),
        // North America's prefix. British numbers that begin so have 11 digits.
        None if country.is_empty() => normal.starts_with("011") && normal.len() > 11,
        None => normal.len() > LOCAL_DIGITS_MAX,
    };
    let caribbean = normal.strip_prefix("+1").and_then(|number| following(CARIBBEAN, number));
    caribbean.or(is_abroad.then_some(usize::MAX - 1))
}
