//! How numbers are written in this country, as the configuration says. What follows from it is in
//! [`tandem_center::numbering`].

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::numbering::Numbering as Rule;

use crate::config::types::{NationalDigits, NumberPrefix};

/// How numbers are written in the centre's country, so that `030 1234567`, `0049 30 1234567` and
/// `+49 (30) 1234567` are one number. The same on all nodes.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Numbering {
    /// The code of the country, such as `"49"`. Without it, national and international writings of
    /// a number are two numbers, and a customer is found by the one that is written down. It also
    /// chooses the ringback tone.
    pub country_code: Option<NumberPrefix>,
    /// What is dialled before a number within the country: `"0"` in China, Germany and most others,
    /// `"1"` in North America, nothing in Italy or Spain.
    pub national_prefix: Option<NumberPrefix>,
    /// What is dialled before another country's code: `"00"` nearly everywhere, `"011"` in North
    /// America.
    pub international_prefix: NumberPrefix,
    /// How many digits a number has that is written without any prefix: 11 in China (mobile
    /// phones), 10 in North America, 9 in Spain. Without it, no number is written so.
    pub national_digits: Option<NationalDigits>,
}

impl Default for Numbering {
    fn default() -> Self {
        let international_prefix = "00".parse().expect("two digits are a prefix");
        let (country_code, national_prefix, national_digits) = (None, None, None);
        Self { country_code, national_prefix, international_prefix, national_digits }
    }
}

impl Numbering {
    /// The same for the replicated state, where numbers of calls are compared.
    #[must_use]
    pub fn rule(&self) -> Rule {
        let text = |prefix: &Option<NumberPrefix>| {
            prefix.as_ref().map_or_else(String::new, |prefix| prefix.as_str().to_owned())
        };
        Rule {
            country: text(&self.country_code),
            national: text(&self.national_prefix),
            international: self.international_prefix.as_str().to_owned(),
            digits: self.national_digits.map_or(0, NationalDigits::get),
        }
    }
}
