//! The settings that all nodes share: the country, the time zone and how long records are kept.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::Config;
use super::check::Whole;
use super::numbering::Numbering;
use super::sections::Records;
use super::types::ZoneName;

/// Settings of the whole centre. Once published, they apply to all nodes without a restart.
#[derive(Clone, Debug, Default, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Centre {
    /// Such as `Asia/Shanghai`. It is used for fax headers, and for reports, exports and new campaigns that name no zone.
    pub time_zone: Option<ZoneName>,
    /// The country. It replaces `[numbering]` in the nodes' files.
    pub numbering: Option<Numbering>,
    /// How long records are kept. It replaces `[records]` in the nodes' files.
    pub records: Option<Records>,
}

impl Config {
    /// How numbers are written: the centre's setting, or else this node's.
    #[must_use]
    pub fn numbering(&self) -> &Numbering {
        self.centre.numbering.as_ref().unwrap_or(&self.node_numbering)
    }

    /// How long records are kept: the centre's setting, or else this node's.
    #[must_use]
    pub fn records(&self) -> &Records {
        self.centre.records.as_ref().unwrap_or(&self.node_records)
    }

    /// The name of the centre's time zone, if it has one.
    #[must_use]
    pub fn time_zone(&self) -> Option<&str> {
        self.centre.time_zone.as_ref().map(ZoneName::as_str)
    }
}

tandem_center::diagnostics! {
    country_code_invalid(): "no country has this calling code; write one such as 86 or 1, without a leading 0", "没有国家或地区使用此代码；请填写 86 这样的代码，开头不加 0";
}

impl Whole<'_> {
    /// A wrong code would be stored in every customer's number, and an empty one would hide the country in the nodes' files.
    pub(super) fn check_centre(&mut self, config: &Config) {
        let code = config.centre.numbering.as_ref().map(|numbering| numbering.rule().country);
        if code.is_some_and(|code| !is_country_code(&code)) {
            self.note(("centre", None, "numbering"), country_code_invalid());
        }
    }
}

/// The codes that ITU-T E.164 assigns to geographic areas.
fn is_country_code(code: &str) -> bool {
    let number = code.parse::<u16>().ok().filter(|_| !code.starts_with('0'));
    matches!(
        number.unwrap_or_default(),
        1 | 7 | 20 | 27 | 30..=34 | 36 | 39..=41 | 43..=49 | 51..=58 | 60..=66 | 81 | 82 | 84 | 86 | 90..=95 | 98
            | 211..=213 | 216 | 218 | 220..=258 | 260..=269 | 290 | 291 | 297..=299
            | 350..=359 | 370..=383 | 385..=387 | 389 | 420 | 421 | 423 | 500..=509 | 590..=599
            | 670 | 672..=683 | 685..=692 | 850 | 852 | 853 | 855 | 856 | 880 | 886
            | 960..=968 | 970..=977 | 992..=996 | 998
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_an_assigned_country_code_is_accepted() {
        let is_accepted = |code: &str| {
            let text = format!("[centre]\nnumbering = {{ country_code = '{code}' }}");
            Config::built_in().with_published(&text).is_ok()
        };
        assert_eq!(["1", "86", "852", "998"].map(is_accepted), [true; 4]);
        assert_eq!(["999", "086", "8", "28", "8613"].map(is_accepted), [false; 5]);
    }
}
