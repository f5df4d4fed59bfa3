//! Fits the values of a notice to the fields of a template that is registered with a provider.
//!
//! Owns what is known of the providers' limits. Words are shortened and marked so. A number or a time that is cut would be
//! wrong, so one that is too long fails the notice. What else a provider dislikes is for the provider to say.

use std::collections::BTreeMap;

/// Aliyun's limit for each variable of a notification template (its error `isv.PARAM_LENGTH_LIMIT`).
const ALIYUN_CHARACTERS_MAX: usize = 35;

/// Whose rules the fields follow.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Provider {
    /// An official account. A field's name is its type and a number.
    WeChat,
    /// Aliyun's SMS.
    Aliyun,
    /// One whose limits only the configuration knows.
    Other,
}

/// A template's fields as they are sent.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Fitted {
    /// By the provider's names.
    pub fields: BTreeMap<String, String>,
    /// The names of those that were shortened.
    pub shortened: Vec<String>,
}

enum Rule {
    Unlimited,
    /// So many characters, with this mark at the end of what was longer.
    Shorten(usize, &'static str),
    Refuse(usize),
    Time,
}

impl Provider {
    /// Fits each field to the length that is `stated` for its name, or else to the provider's.
    ///
    /// # Errors
    /// A field is too long and cannot be shortened.
    pub fn fit(
        self,
        fields: BTreeMap<String, String>,
        stated: impl Fn(&str) -> Option<usize>,
    ) -> Result<Fitted, String> {
        let mut fitted = Fitted::default();
        for (name, value) in fields {
            let rule = match (self.rule(&name, &value), stated(&name)) {
                (Rule::Shorten(_, mark), Some(most)) => Rule::Shorten(most, mark),
                (Rule::Unlimited, Some(most)) => Rule::Shorten(most, "…"),
                (Rule::Refuse(_), Some(most)) => Rule::Refuse(most),
                (rule, _) => rule,
            };
            let line = one_line(&value);
            let value = match rule {
                Rule::Unlimited => value,
                Rule::Time => without_zone(&line),
                Rule::Shorten(most, _) | Rule::Refuse(most) if length(&line) <= most => line,
                Rule::Shorten(most, mark) => {
                    fitted.shortened.push(name.clone());
                    shortened(&line, most, mark)
                }
                Rule::Refuse(most) => {
                    let has = length(&line);
                    return Err(format!(
                        "the template's field {name} takes {most} characters, and its value has {has}"
                    ));
                }
            };
            fitted.fields.insert(name, value);
        }
        Ok(fitted)
    }

    /// WeChat's are those of its table 参数值内容限制说明.
    fn rule(self, name: &str, value: &str) -> Rule {
        match (self, name.trim_end_matches(|c: char| c.is_ascii_digit())) {
            (Self::Aliyun, _) => Rule::Shorten(ALIYUN_CHARACTERS_MAX, "…"),
            (Self::WeChat, "thing") => Rule::Shorten(20, "…"),
            (Self::WeChat, "character_string") => Rule::Shorten(32, "..."),
            (Self::WeChat, "name") if value.is_ascii() => Rule::Shorten(20, "..."),
            // These take no symbols.
            (Self::WeChat, "name") => Rule::Shorten(10, ""),
            (Self::WeChat, "phrase") => Rule::Shorten(5, ""),
            (Self::WeChat, "letter") => Rule::Shorten(32, ""),
            (Self::WeChat, "symbol") => Rule::Shorten(5, ""),
            (Self::WeChat, "number") => Rule::Refuse(32),
            (Self::WeChat, "phone_number") => Rule::Refuse(17),
            (Self::WeChat, "car_number") => Rule::Refuse(8),
            (Self::WeChat, "time" | "date") => Rule::Time,
            (Self::WeChat | Self::Other, _) => Rule::Unlimited,
        }
    }
}

/// An emoji counts twice, which is safe whichever way a provider counts.
fn length(text: &str) -> usize {
    text.encode_utf16().count()
}

/// WeChat refuses line breaks and other control characters.
fn one_line(text: &str) -> String {
    let lines = text.split(char::is_control).map(str::trim).filter(|line| !line.is_empty());
    lines.collect::<Vec<_>>().join(" ")
}

fn shortened(text: &str, most: usize, mark: &str) -> String {
    let mark = if length(mark) < most { mark } else { "" };
    let mut used = length(mark);
    let fits = |c: &char| {
        used += c.len_utf16();
        used <= most
    };
    text.chars().take_while(fits).chain(mark.chars()).collect()
}

/// A time of RFC 3339 as the clock of its own zone shows it. Any other text stays as it is.
fn without_zone(text: &str) -> String {
    let local = text.get(..16).filter(|_| text.as_bytes()[10] == b'T');
    let local = local.and_then(|local| local.parse::<jiff::civil::DateTime>().ok());
    local.map_or_else(|| text.to_owned(), |at| at.strftime("%Y-%m-%d %H:%M").to_string())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn fit(
        to: Provider,
        name: &str,
        value: &str,
        stated: Option<usize>,
    ) -> Result<(String, bool), String> {
        let mut fitted = to.fit([(name.to_owned(), value.to_owned())].into(), |_| stated)?;
        Ok((fitted.fields.remove(name).unwrap(), fitted.shortened == [name]))
    }

    #[test]
    fn wechats_fields_are_fitted_by_their_types() {
        let (long, latin) = ("修".repeat(40), "A".repeat(40));
        for (name, value, expected, is_shortened) in [
            ("thing1", &long[..60], "修".repeat(20), false),
            ("thing12", &long[..63], "修".repeat(19) + "…", true),
            ("thing1", "已修好。\r\n请查收", "已修好。 请查收".into(), false),
            ("thing1", &"😀".repeat(11), "😀".repeat(9) + "…", true),
            ("character_string2", &latin[..32], "A".repeat(32), false),
            ("character_string2", &latin, "A".repeat(29) + "...", true),
            ("name3", &long, "修".repeat(10), true),
            ("name3", &latin, "A".repeat(17) + "...", true),
            ("phrase4", &long, "修".repeat(5), true),
            ("time5", "2027-01-15T08:30:59.5+08:00", "2027-01-15 08:30".into(), false),
            ("time5", "2027年1月15日 08:30", "2027年1月15日 08:30".into(), false),
            ("date6", "2027-01-15", "2027-01-15".into(), false),
            ("url", &latin, latin.clone(), false),
            ("keyword1", &long, long.clone(), false),
        ] {
            assert_eq!(
                fit(Provider::WeChat, name, value, None),
                Ok((expected, is_shortened)),
                "{name}"
            );
        }
        let refused =
            "the template's field phone_number1 takes 17 characters, and its value has 18";
        assert_eq!(
            fit(Provider::WeChat, "phone_number1", &"1".repeat(18), None),
            Err(refused.into())
        );
    }

    #[test]
    fn aliyun_takes_35_characters_and_a_stated_length_holds_for_any_provider() {
        let long = "修".repeat(36);
        for (provider, stated, expected) in [
            (Provider::Aliyun, None, ("修".repeat(34) + "…", true)),
            (Provider::Aliyun, Some(50), (long.clone(), false)),
            (Provider::WeChat, Some(5), ("修修修修…".into(), true)),
            (Provider::Other, Some(1), ("修".into(), true)),
            (Provider::Other, None, (long.clone(), false)),
        ] {
            assert_eq!(fit(provider, "thing1", &long, stated), Ok(expected));
        }
    }
}
