//! What the columns of a list hold. Headings are understood as in an import of customers, and a few more are known.

use std::collections::BTreeSet;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::flow;
use tandem_customers::command::Channel;
use tandem_customers::headings::{self, Column, NamePart};
use tandem_protocol::error::ErrorBody;

use super::errors;

/// Headings in the form of [`key`].
const ZONE: [&str; 6] = ["time_zone", "timezone", "tz", "iana_time_zone", "zeitzone", "时区"];
const CONSENT: [&str; 9] = [
    "consent",
    "consent_evidence",
    "opt_in",
    "optin",
    "einwilligung",
    "同意",
    "授权",
    "客户同意",
    "同意记录",
];
const REFERENCE: [&str; 2] = ["reference", "external_id"];
const NUMBER: [&str; 4] = ["number", "nummer", "号码", "被叫号码"];

/// Variables that flows set themselves.
const RESERVED: [&str; 8] = [
    flow::CALLER_NUMBER,
    flow::CALLER_NAME,
    flow::CALLED_NUMBER,
    flow::QUEUE,
    flow::QUEUE_POSITION,
    flow::QUEUE_WAIT_MINUTES,
    flow::AGENT,
    flow::SKILLS,
];

/// Leaves room for a prefix and a suffix in a variable's name.
const FIELD_NAME_BYTES_MAX: usize = 50;

/// What a column holds.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Content {
    Phone,
    CountryCode,
    Name,
    NamePart(NamePart),
    Zone,
    Consent,
    Reference,
    /// A field of this name.
    Field(String),
    Nothing,
}

/// How a column of a list is used.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ListColumn {
    /// Its heading.
    pub heading: String,
    /// `phone`, `country-code`, `name`, `time-zone`, `consent`, `reference`, `field` or `nothing`.
    pub becomes: String,
    /// The name of the field, which is also its variable in flows.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub field: Option<String>,
}

impl Content {
    pub(super) fn describe(&self, heading: &str) -> ListColumn {
        let becomes = match self {
            Self::Phone => "phone",
            Self::CountryCode => "country-code",
            Self::Name | Self::NamePart(_) => "name",
            Self::Zone => "time-zone",
            Self::Consent => "consent",
            Self::Reference => "reference",
            Self::Field(_) => "field",
            Self::Nothing => "nothing",
        };
        let field = if let Self::Field(name) = self { Some(name.clone()) } else { None };
        ListColumn { heading: heading.to_owned(), becomes: becomes.to_owned(), field }
    }
}

/// What the columns under these headings hold.
pub(super) fn read(cells: &[String]) -> Result<Vec<Content>, ErrorBody> {
    let columns = headings::columns(cells, false).map_err(errors::list_heading_twice)?;
    let keys: Vec<String> = cells.iter().map(|heading| key(heading)).collect();
    let has_phone = columns.contains(&Column::Contact(Channel::Phone));
    let reference = keys.iter().position(|key| REFERENCE.contains(&key.as_str()));
    let reference = reference.or_else(|| columns.iter().position(|of| *of == Column::Account));
    let (mut contents, mut names) = (Vec::new(), BTreeSet::new());
    for (at, (column, key)) in columns.iter().zip(&keys).enumerate() {
        let is = |words: &[&str]| words.contains(&key.as_str());
        contents.push(if *column == Column::Contact(Channel::Phone) || !has_phone && is(&NUMBER) {
            Content::Phone
        } else if let Column::NamePart(part) = column {
            Content::NamePart(*part)
        } else if *column == Column::Name {
            Content::Name
        } else if *column == Column::CountryCode {
            Content::CountryCode
        } else if *column == Column::Unused {
            Content::Nothing
        } else if is(&ZONE) {
            Content::Zone
        } else if is(&CONSENT) {
            Content::Consent
        } else if reference == Some(at) {
            Content::Reference
        } else {
            Content::Field(field_name(key, at + 1, &mut names))
        });
    }
    Ok(contents)
}

/// The names of the fields that columns with these headings become.
pub fn field_names<'a>(headings: impl IntoIterator<Item = &'a str>) -> Vec<String> {
    let mut taken = BTreeSet::new();
    (1..).zip(headings).map(|(at, heading)| field_name(&key(heading), at, &mut taken)).collect()
}

/// Whether a field can have this name. Flows get only those in ASCII, so the others cannot collide with their variables.
pub(super) fn is_field_name(name: &str) -> bool {
    if name.is_ascii() {
        flow::is_variable_name(name) && !RESERVED.contains(&name)
    } else {
        name.len() <= 2 * FIELD_NAME_BYTES_MAX
            && name.chars().all(|letter| letter.is_alphanumeric() || letter == '_')
    }
}

/// The words of a heading in small letters, joined by underscores.
fn key(heading: &str) -> String {
    let words = heading.split(|letter: char| !letter.is_alphanumeric());
    let key = words.filter(|word| !word.is_empty()).collect::<Vec<_>>().join("_").to_lowercase();
    // The small form of İ has a combining dot.
    key.replace(|letter: char| !letter.is_alphanumeric() && letter != '_', "")
}

/// A name for a variable that is not among `taken`.
fn field_name(key: &str, column: usize, taken: &mut BTreeSet<String>) -> String {
    let mut name = key.replace('ä', "ae").replace('ö', "oe").replace('ü', "ue").replace('ß', "ss");
    if name.is_empty() {
        name = format!("column_{column}");
    }
    name.truncate(name.floor_char_boundary(FIELD_NAME_BYTES_MAX));
    if !is_field_name(&name) {
        name.insert_str(0, "lead_");
    }
    let numbered = (column..).map(|number| format!("{name}_{number}"));
    let free = std::iter::once(name.clone()).chain(numbered).find(|name| !taken.contains(name));
    let free = free.expect("there are more numbers than columns");
    taken.insert(free.clone());
    free
}
