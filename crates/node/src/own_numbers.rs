//! Finds our own number in a notation that `[numbering]` does not explain, for example because no country is set.
//!
//! This is the last try before an incoming call gets 404. It is never used for what agents dial.

use tandem_center::Directory;

/// Shorter numbers are extensions, and must match exactly.
const DIGITS_MIN: usize = 7;

/// The same for the beginning of a range.
const RANGE_DIGITS_MIN: usize = 5;

/// The called number as it is configured. None if it needs no help, or if it fits no number or several equally well.
pub(crate) fn as_configured(directory: &Directory, called: &str) -> Option<String> {
    if directory.route_of(called).is_some() {
        return None;
    }
    let called = tandem_center::numbering::digits(called)?;
    let country = directory.numbering.as_ref().map_or("", |rule| &rule.country);
    let (whole, national) = forms(&called);
    let national = national.filter(|_| whole.starts_with(country));
    let fits = directory.numbers.keys().filter_map(|own| {
        let own_digits = tandem_center::numbering::digits(own)?;
        let (own_whole, own_national) = forms(&own_digits);
        let pairs = [
            Some((whole, own_whole)),
            national.zip(Some(own_whole)).filter(|_| !own.starts_with('+')),
            Some(whole).zip(own_national).filter(|_| !called.starts_with('+')),
        ];
        pairs.into_iter().flatten().find_map(|(dialled, start)| {
            let rest = dialled.strip_prefix(start)?;
            let is_long = dialled.len() >= DIGITS_MIN && start.len() >= RANGE_DIGITS_MIN;
            (is_long && (rest.is_empty() || directory.ranges.contains(own))).then_some((rest, own))
        })
    });
    let mut fits: Vec<_> = fits.collect();
    fits.sort_by_key(|(rest, _)| rest.len());
    let (rest, own) = fits.first()?;
    fits.get(1).is_none_or(|(other, _)| other != rest).then(|| format!("{own}{rest}"))
}

/// A number without its plus or leading zeros, and also without the country code if it can have one.
fn forms(number: &str) -> (&str, Option<&str>) {
    let whole = number.trim_start_matches(['+', '0']);
    let is_national = number.starts_with('0') && !number.starts_with("00");
    // The first two digits tell the length of a country code (ITU-T E.164).
    let code_digits = match whole.get(..2).and_then(|two| two.parse::<u8>().ok()) {
        Some(10..=19 | 70..=79) => 1,
        Some(20 | 27 | 30..=34 | 36 | 39..=41 | 43..=49 | 51..=58 | 60..=66) => 2,
        Some(81 | 82 | 84 | 86 | 90..=95 | 98) => 2,
        _ => 3,
    };
    let national = whole.get(code_digits..).filter(|_| !is_national);
    (whole, national.map(|rest| rest.trim_start_matches('0')))
}

#[cfg(test)]
mod tests {
    use tandem_center::Route;

    use super::*;

    /// A `*` marks a range.
    fn found(own: &[&str], called: &str) -> Option<String> {
        let numbers =
            own.iter().map(|own| (own.trim_end_matches('*').into(), Route::Echo)).collect();
        let ranges = own.iter().filter_map(|own| own.strip_suffix('*')).map(Into::into).collect();
        as_configured(&Directory { numbers, ranges, ..Directory::default() }, called)
    }

    #[test]
    fn a_number_that_is_configured_with_hyphens_is_found() {
        assert_eq!(found(&["010-88886666"], "01088886666").as_deref(), Some("010-88886666"));
    }

    #[test]
    fn every_notation_finds_every_other() {
        for notations in [
            ["+49301234567", "49301234567", "0049301234567", "0301234567"],
            ["+12025550123", "12025550123", "0012025550123", "2025550123"],
            ["+861065529988", "861065529988", "1065529988", "01065529988"],
            ["+390612345678", "390612345678", "00390612345678", "0612345678"],
            ["+35312345678", "35312345678", "0035312345678", "012345678"],
        ] {
            for own in notations {
                for called in notations.into_iter().filter(|called| *called != own) {
                    assert_eq!(found(&[own, "echo"], called).as_deref(), Some(own), "{called}");
                }
            }
        }
    }

    #[test]
    fn a_range_keeps_the_extension_and_a_whole_number_comes_first() {
        let own = ["+493012345*", "49301234500"];
        assert_eq!(found(&own, "0301234567").as_deref(), Some("+49301234567"));
        assert_eq!(found(&own, "0301234500").as_deref(), Some("49301234500"));
    }

    #[test]
    fn extensions_other_countries_and_doubtful_numbers_are_not_guessed() {
        assert_eq!(found(&["1000"], "+491000"), None);
        assert_eq!(found(&["+49301234567"], "+33301234567"), None);
        assert_eq!(found(&["+49301234567"], "03012345678"), None);
        assert_eq!(found(&["+49301234567", "+33301234567"], "0301234567"), None);
    }
}
