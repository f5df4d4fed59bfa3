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
    country_code_invalid(): "a country code has 1 to 3 digits and no leading 0, such as 86 or 1", "国家代码为 1 到 3 位数字，且不以 0 开头，如 86";
}

impl Whole<'_> {
    /// A wrong code would be stored in every customer's number, and an empty one would hide the country in the nodes' files.
    pub(super) fn check_centre(&mut self, config: &Config) {
        let code = config.centre.numbering.as_ref().map(|numbering| numbering.rule().country);
        if code.is_some_and(|code| code.starts_with('0') || !(1..=3).contains(&code.len())) {
            self.note(("centre", None, "numbering"), country_code_invalid());
        }
    }
}
