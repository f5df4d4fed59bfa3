//! The centre's own fields of customers. Their values are texts in each customer's `fields`, which no change here rewrites.

use std::collections::BTreeSet;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_settings::config::declared::{Form, Section, Setting};
use tandem_settings::config::{Checker, Config};

/// As many as one customer can have.
const FIELDS_MAX: usize = 32;
const CHOICES_MAX: usize = 200;
const NAME_CHARACTERS_MAX: usize = 60;

/// A field that the customer form offers. A centre has at most 32.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CustomerField {
    /// Its label, and its heading in imports and exports. At most 60 characters.
    pub name: String,
    /// Its key in a customer's `fields`, by default the name. To rename a field and keep its values, put the first name here.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub key: Option<String>,
    /// What it holds.
    #[serde(default, rename = "type")]
    pub kind: CustomerFieldType,
    /// The 1 to 200 values of a `choice`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub choices: Vec<String>,
}

/// The type of a customer field.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum CustomerFieldType {
    /// Any text.
    #[default]
    Text,
    /// Stored like `-1234.5`.
    Number,
    /// Stored like `2026-03-01`.
    Date,
    /// Stored as `yes` or `no`.
    YesNo,
    /// One of `choices`.
    Choice,
}

impl CustomerField {
    /// Its key in a customer's `fields`.
    #[must_use]
    pub fn key(&self) -> &str {
        self.key.as_deref().unwrap_or(&self.name)
    }

    /// Whether this is its name or its key, in any case.
    #[must_use]
    pub fn is_called(&self, heading: &str) -> bool {
        let is_same = |own: &str| {
            own.chars()
                .flat_map(char::to_lowercase)
                .eq(heading.chars().flat_map(char::to_lowercase))
        };
        is_same(&self.name) || is_same(self.key())
    }

    fn has_valid_choices(&self) -> bool {
        let allowed = if self.kind == CustomerFieldType::Choice { 1..=CHOICES_MAX } else { 0..=0 };
        let mut seen = BTreeSet::new();
        allowed.contains(&self.choices.len())
            && self
                .choices
                .iter()
                .all(|choice| is_name(choice) && seen.insert(choice.to_lowercase()))
    }
}

tandem_center::diagnostics! {
    customer_fields_too_many(max): "there can be at most {max} customer fields", "客户字段最多 {max} 个";
    customer_field_name_invalid(max): "the name of a customer field has 1 to {max} characters on one line, without spaces around them", "客户字段名称须为 1 到 {max} 个字符，不能换行，首尾不能有空格";
    customer_field_name_taken(name, other): "the customer fields {name:?} and {other:?} have the same name, or had it before one was renamed", "客户字段“{name}”与“{other}”同名，或与其改名前的名称相同";
    customer_field_choices_invalid(name, max, length): "customer field {name:?}: a choice needs 1 to {max} different options of at most {length} characters, and other types have none", "客户字段“{name}”：单选须有 1 到 {max} 个互不相同的选项，每项最多 {length} 个字符；其他类型不能有选项";
}

tandem_settings::settings!(CustomerField);

impl Setting for CustomerField {
    const SECTION: Section =
        Section::new("centre.customer_fields", Form::List, "The centre's own fields of customers.");

    fn check(fields: &[Self], _config: &Config, checker: &mut Checker<'_>) {
        let place = ("centre", None, "customer_fields");
        if fields.len() > FIELDS_MAX {
            checker.note(place, customer_fields_too_many(FIELDS_MAX));
            return;
        }
        for (at, field) in fields.iter().enumerate() {
            let (name, key) = (field.name.as_str(), field.key());
            let namesake =
                fields[..at].iter().find(|other| other.is_called(name) || other.is_called(key));
            if !is_name(name) || !is_name(key) {
                checker.note(place, customer_field_name_invalid(NAME_CHARACTERS_MAX));
            } else if let Some(other) = namesake {
                checker.note(place, customer_field_name_taken(name, &other.name));
            } else if !field.has_valid_choices() {
                checker.note(
                    place,
                    customer_field_choices_invalid(name, CHOICES_MAX, NAME_CHARACTERS_MAX),
                );
            }
        }
    }
}

fn is_name(text: &str) -> bool {
    (1..=NAME_CHARACTERS_MAX).contains(&text.chars().count())
        && text.trim() == text
        && !text.contains(char::is_control)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_and_choices_must_be_distinct() {
        let is_accepted = |fields: &str| {
            let text = format!("[centre]\ncustomer_fields = [{fields}]");
            Config::built_in().with_published(&text).is_ok()
        };
        assert!(is_accepted(
            "{name = '生日', key = 'Born'}, {name = 'Plan', type = 'choice', choices = ['A']}"
        ));
        for wrong in [
            "{name = ' '}",
            "{name = '生日', key = 'Born'}, {name = 'born'}",
            "{name = 'Plan', type = 'choice'}",
            "{name = 'Plan', type = 'choice', choices = ['A', 'a']}",
            "{name = 'Plan', choices = ['A']}",
        ] {
            assert!(!is_accepted(wrong), "{wrong}");
        }
    }
}
