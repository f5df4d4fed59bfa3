//! Telephone numbers between E.164 and the form of a service. Knows no numbering plan.

/// Shorter numbers are short codes, which have no international form.
const DIGITS_MIN: usize = 7;

/// In E.164, as far as can be told of a service that leaves out `prefix`.
pub(super) fn heard(written: &str, prefix: &str) -> String {
    let number = written.trim();
    if number.len() < DIGITS_MIN || !is_digits(number) {
        return number.to_owned();
    }
    let country = prefix.trim_start_matches('+');
    if let Some(rest) = number.strip_prefix("00") {
        format!("+{rest}")
    } else if let Some(rest) = number.strip_prefix('0') {
        if country.is_empty() { number.to_owned() } else { format!("{prefix}{rest}") }
    } else if written.starts_with(' ') {
        // A plus that was not escaped in a form.
        format!("+{number}")
    } else if !country.is_empty() && number.starts_with(country) && number.len() >= 11 {
        format!("+{number}")
    } else {
        format!("{prefix}{number}")
    }
}

fn is_digits(text: &str) -> bool {
    text.bytes().all(|byte| byte.is_ascii_digit())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_become_international_where_that_is_known() {
        for (written, prefix, number) in [
            ("13800138000", "+86", "+8613800138000"),
            ("8613800138000", "+86", "+8613800138000"),
            ("0085265656565", "+86", "+85265656565"),
            ("9123456789", "+91", "+919123456789"),
            ("01701234567", "+49", "+491701234567"),
            ("491701234567", "+", "+491701234567"),
            ("01701234567", "+", "01701234567"),
            (" 491701234567", "", "+491701234567"),
            ("13800138000", "", "13800138000"),
            ("10086", "+86", "10086"),
            ("MyBank", "+", "MyBank"),
        ] {
            assert_eq!(heard(written, prefix), number);
        }
    }
}
