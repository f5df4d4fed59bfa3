//! The settings that all nodes share: the centre's name, country, time zone and retention.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::Config;
use super::check::Checker;
use super::numbering::Numbering;
use super::sections::Records;
use super::types::{Dialled, Name, ZoneName};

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
    /// Shown on the sign-in page and above the menu. At most 60 characters.
    pub name: Option<String>,
    /// The language of the desk for people who have not chosen one, and of new menus.
    pub language: Option<Language>,
    /// The colour of buttons and links, such as `#0b6e4f`. The desk adjusts its brightness to keep text readable.
    pub colour: Option<String>,
    /// A PNG picture as a `data:image/png;base64,` URL of at most 64 KiB.
    pub logo: Option<String>,
    /// Modules that the desk does not show. Their data and their API stay.
    pub hidden_modules: Vec<Module>,
    /// Whether administrators land on the first-run setup and its checklist. `tandem init` sets it.
    pub setting_up: bool,
    /// Names and terms that speech recognition should know, the most important first. At most 200.
    pub vocabulary: Vec<VocabularyTerm>,
    /// The number that emergency calls show, by site, as `{ north = "+49305550112" }`. The site is the person's, or else
    /// that of the call's node. A phone's own `emergency_caller_id` comes first.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub emergency_caller_ids: BTreeMap<Name, Dialled>,
}

/// A name or term that speech recognition should know.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct VocabularyTerm {
    /// As it should be written, such as `ETC`. 2 to 40 characters.
    pub term: String,
    /// Up to 10 forms in which it is misheard. They are replaced by the term.
    #[serde(default)]
    pub heard_as: Vec<String>,
}

const TERMS_MAX: usize = 200;
const HEARD_AS_MAX: usize = 10;
const TERM_CHARACTERS_MAX: usize = 40;
const NAME_CHARACTERS_MAX: usize = 60;
const LOGO_BYTES_MAX: usize = 64 << 10;
/// With the signature of PNG.
const LOGO_START: &str = "data:image/png;base64,iVBORw0KGg";

/// A language of the desk.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
#[schemars(rename = "CentreLanguage")]
pub enum Language {
    /// English.
    En,
    /// Simplified Chinese.
    Zh,
}

/// A part of the product that not every centre uses.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
#[schemars(rename = "CentreModule")]
pub enum Module {
    /// Products, sales orders and customer value.
    Sales,
    /// Outbound campaigns.
    Campaigns,
    /// Work orders.
    Orders,
    /// The knowledge base.
    Knowledge,
    /// Courses and exams.
    Learning,
    /// Quality reviews.
    Quality,
    /// Shifts and attendance.
    Shifts,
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
    centre_name_invalid(max): "the centre's name has 1 to {max} characters", "中心名称须为 1 到 {max} 个字符";
    centre_colour_invalid(): "write the colour as # and six hexadecimal digits, such as #0b6e4f", "颜色须为 # 加六位十六进制数字，例如 #0b6e4f";
    centre_logo_invalid(): "the logo must be a PNG picture in a data URL of at most 64 KiB", "标志须为 PNG 图片的 data URL，且不超过 64 KiB";
    vocabulary_too_large(terms, forms): "the vocabulary can have {terms} terms, each with {forms} misheard forms", "识别词表最多 {terms} 个词，每个词最多 {forms} 种误听写法";
    vocabulary_term_invalid(text, max): "`{text}` in the vocabulary must be one line with at least 2 letters or digits, and at most {max} characters", "识别词表中的“{text}”须为一行，至少含 2 个文字或数字，且不超过 {max} 个字符";
    country_code_invalid(): "no country has this calling code; write one such as 86 or 1, without a leading 0", "没有国家或地区使用此代码；请填写 86 这样的代码，开头不加 0";
}

impl Checker<'_> {
    /// A wrong code would be stored in every customer's number, and an empty one would hide the country in the nodes' files.
    pub(super) fn check_centre(&mut self, config: &Config) {
        let code = config.centre.numbering.as_ref().map(|numbering| numbering.rule().country);
        if code.is_some_and(|code| !is_country_code(&code)) {
            self.note(("centre", None, "numbering"), country_code_invalid());
        }
        self.check_branding(&config.centre);
        self.check_backups(config);
        self.check_vocabulary(&config.centre.vocabulary);
    }

    fn check_vocabulary(&mut self, terms: &[VocabularyTerm]) {
        let place = ("centre", None, "vocabulary");
        if terms.len() > TERMS_MAX || terms.iter().any(|of| of.heard_as.len() > HEARD_AS_MAX) {
            self.note(place, vocabulary_too_large(TERMS_MAX, HEARD_AS_MAX));
        }
        let is_invalid = |text: &&String| {
            text.chars().filter(|c| c.is_alphanumeric()).count() < 2
                || text.chars().count() > TERM_CHARACTERS_MAX
                || text.contains(char::is_control)
        };
        let mut texts = terms.iter().flat_map(|of| of.heard_as.iter().chain([&of.term]));
        if let Some(text) = texts.find(is_invalid) {
            self.note(place, vocabulary_term_invalid(format!("{text:.40}"), TERM_CHARACTERS_MAX));
        }
    }

    fn check_branding(&mut self, Centre { name, colour, logo, .. }: &Centre) {
        let length = name.as_ref().map_or(1, |name| name.trim().chars().count());
        if !(1..=NAME_CHARACTERS_MAX).contains(&length) {
            self.note(("centre", None, "name"), centre_name_invalid(NAME_CHARACTERS_MAX));
        }
        let is_hex = |of: &str| of.len() == 6 && of.bytes().all(|byte| byte.is_ascii_hexdigit());
        if colour.as_ref().is_some_and(|colour| !colour.strip_prefix('#').is_some_and(is_hex)) {
            self.note(("centre", None, "colour"), centre_colour_invalid());
        }
        if logo.as_ref().is_some_and(|of| of.len() > LOGO_BYTES_MAX || !of.starts_with(LOGO_START))
        {
            self.note(("centre", None, "logo"), centre_logo_invalid());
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
    fn branding_cannot_bring_styles_or_other_sites_into_the_desk() {
        let is_accepted =
            |line: &str| Config::built_in().with_published(&format!("[centre]\n{line}")).is_ok();
        let logo = format!("logo = '{LOGO_START}oAAAA'");
        assert_eq!(["name = '市民热线'", "colour = '#0B6e4f'", &logo].map(is_accepted), [true; 3]);
        let wrong = ["name = ' '", "colour = 'red;x:y'", "logo = 'https://example.com/a.png'"];
        assert_eq!(wrong.map(is_accepted), [false; 3]);
    }

    #[test]
    fn the_vocabulary_has_limits() {
        let is_accepted = |terms: &str| {
            Config::built_in().with_published(&format!("[centre]\nvocabulary = [{terms}]")).is_ok()
        };
        assert!(is_accepted("{ term = 'ETC', heard_as = ['一地狮'] }, { term = '挂失' }"));
        let many = "{ term = 'ETC' },".repeat(TERMS_MAX + 1);
        let wrong = ["{ term = '..' }", "{ term = 'ETC', heard_as = ['一'] }", &many];
        assert_eq!(wrong.map(is_accepted), [false; 3]);
    }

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
