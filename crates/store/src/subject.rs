//! The data subject: a customer as every feature can recognise them, and what an export holds about them.

use std::collections::{BTreeMap, BTreeSet};

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::erasure::PSEUDONYM_PREFIX;

use crate::matching::plain;
use crate::words;

/// Digits at the end of a number by which it is recognised in a text, in any notation.
const TELLING_DIGITS: usize = 7;

/// Characters of an account number that is recognised inside a text. A shorter one could be any number.
const TELLING_ACCOUNT_CHARACTERS: usize = 6;

/// Bytes of JSON in an export. Records beyond it are left out, and their sections are named as incomplete.
const EXPORT_BYTES_MAX: usize = 64 << 20;

/// A customer, and what leads to their rows in any feature.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct DataSubject {
    /// The customer's id; empty for somebody who is not a customer.
    pub customer: String,
    /// Their name.
    pub name: String,
    /// Their account number.
    pub account: Option<String>,
    /// Their postal address, in lines.
    pub postal_address: Option<String>,
    /// Their telephone numbers in every notation that a row may have, and their [`crate::Data::caller_ids`].
    pub numbers: BTreeSet<String>,
    /// Their mail addresses in lower case, and their messenger ids.
    pub addresses: BTreeSet<String>,
    /// The duplicates that were merged into them.
    pub aliases: Vec<Alias>,
    /// A random number from which an erasure makes pseudonyms.
    pub salt: u32,
}

/// Another name and account number of the same person.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Alias {
    /// The name.
    pub name: String,
    /// The account number.
    pub account: Option<String>,
}

impl DataSubject {
    /// Their name, and those of their aliases.
    pub fn names(&self) -> impl Iterator<Item = &str> {
        [&*self.name].into_iter().chain(self.aliases.iter().map(|alias| &*alias.name))
    }

    /// The only one of these people who has this name, however it is spaced or capitalised.
    #[must_use]
    pub fn named<'a>(people: &'a [Self], name: Option<&str>) -> Option<&'a Self> {
        let name = words::squeezed(name?);
        let mut namesakes = people.iter().filter(|one| words::squeezed(&one.name) == name);
        namesakes.next().filter(|_| namesakes.next().is_none())
    }

    fn accounts(&self) -> impl Iterator<Item = &str> {
        let others = self.aliases.iter().filter_map(|alias| alias.account.as_deref());
        self.account.as_deref().into_iter().chain(others)
    }

    /// Each number with the pseudonym that replaces it. Repeated calls stay recognisable as such, so reports do not change.
    pub fn pseudonyms(&self) -> impl Iterator<Item = (&str, String)> {
        self.numbers.iter().enumerate().map(|(place, number)| (&**number, self.pseudonym(place)))
    }

    /// A pseudonym of this erasure. All of them begin alike.
    pub fn pseudonym(&self, suffix: impl std::fmt::Display) -> String {
        format!("{PSEUDONYM_PREFIX}{:08x}-{suffix}", self.salt)
    }
}

/// Recognises a person in free text.
#[derive(Clone, Debug)]
pub struct Mentions {
    names: Vec<Vec<String>>,
    /// A name, the first line of the postal address, a long account number: a text must have all words of one.
    phrases: Vec<Vec<String>>,
    accounts: Vec<String>,
    addresses: Vec<String>,
    number_ends: BTreeSet<String>,
}

impl Mentions {
    /// For this person.
    #[must_use]
    pub fn of(subject: &DataSubject) -> Self {
        let street = subject.postal_address.as_deref().and_then(|of| of.lines().next());
        let street = street.map(words::asked).filter(|words| words.len() > 1);
        let accounts = subject.accounts().filter(|of| of.len() >= TELLING_ACCOUNT_CHARACTERS);
        let phrases = subject.names().chain(accounts).map(words::asked).chain(street);
        let end = |number: &String| {
            let end = number.get(number.len().checked_sub(TELLING_DIGITS)?..)?;
            end.bytes().all(|byte| byte.is_ascii_digit()).then(|| end.to_owned())
        };
        Self {
            phrases: phrases.filter(|words| !words.is_empty()).collect(),
            names: subject.names().map(words::asked).collect(),
            accounts: subject.accounts().map(words::squeezed).collect(),
            addresses: subject.addresses.iter().map(|address| address.to_lowercase()).collect(),
            number_ends: subject.numbers.iter().filter_map(end).collect(),
        }
    }

    /// Whether a text has the person's whole name, a number or an address. In a search, a part is enough.
    #[must_use]
    pub fn are_in(&self, text: &str, is_search: bool) -> bool {
        let (words, folded) = (words::asked(text), words::folded(text).collect::<String>());
        let mut runs = folded.split(|of: char| !of.is_ascii_digit() && !" -/().".contains(of));
        let has_number = |run: &str| {
            let digits: String = run.chars().filter(char::is_ascii_digit).collect();
            self.number_ends.iter().any(|end| digits.contains(end))
        };
        self.phrases.iter().any(|phrase| phrase.iter().all(|word| words.contains(word)))
            || self.addresses.iter().any(|address| folded.contains(address))
            || runs.any(has_number)
            || is_search && self.is_search_for_them(&words, folded.trim())
    }

    fn is_search_for_them(&self, words: &[String], typed: &str) -> bool {
        let whole = words.concat();
        let is_part_of = |name: &Vec<String>| {
            words.iter().all(|word| name.iter().any(|part| plain(part).starts_with(&plain(word))))
        };
        // In bytes: three Latin letters, or one Chinese character.
        whole.len() >= 3
            && (self.names.iter().any(is_part_of)
                || self.addresses.iter().any(|address| address.starts_with(typed))
                || self.number_ends.iter().any(|of| of.contains(&whole)))
            || !whole.is_empty() && self.accounts.contains(&whole)
    }
}

/// Everything that is stored about a person.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, JsonSchema)]
pub struct PersonalData {
    /// The records by section, such as `customer`, `calls` or `messages`. Sections without records are absent.
    pub sections: BTreeMap<&'static str, Vec<serde_json::Value>>,
    /// The sections that lack records because the export reached 64 MiB.
    pub incomplete: BTreeSet<&'static str>,
    #[serde(skip)]
    bytes: usize,
}

impl PersonalData {
    /// Adds a record to a section, if there is room.
    pub fn add(&mut self, section: &'static str, record: &impl Serialize) {
        let record = serde_json::to_value(record).expect("what is kept has a JSON form");
        self.bytes += record.to_string().len();
        if self.bytes > EXPORT_BYTES_MAX {
            self.incomplete.insert(section);
        } else {
            self.sections.entry(section).or_default().push(record);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_person_is_recognised_by_name_number_or_address_and_in_a_search_by_a_part() {
        let mentions = Mentions::of(&DataSubject {
            name: "Alice Smith".into(),
            account: Some("42".into()),
            postal_address: Some("7 Lime Road\nBerlin".into()),
            numbers: ["+49305551601".into(), "chat-12".into()].into(),
            addresses: ["alice@example.com".into()].into(),
            aliases: vec![Alias { name: "Ally Jones".into(), account: Some("K900001".into()) }],
            ..DataSubject::default()
        });
        for (text, in_text, in_search) in [
            ("for SMITH, Alice", true, true),
            ("call (030) 555-16 01", true, true),
            ("number=%2B49305551601", true, true),
            ("Alice@Example.com is full", true, true),
            ("lime road 7", true, true),
            ("smi", false, true),
            ("1601", false, true),
            ("5516", false, true),
            ("alice@ex", false, true),
            ("Smíth", false, true),
            ("42", false, true),
            ("Ally Jones called", true, true),
            ("about K900001", true, true),
            ("jon", false, true),
            ("Alice Jones", false, false),
            ("Bob Smith", false, false),
            ("Berlin", false, false),
            ("030 5551602", false, false),
            ("", false, false),
        ] {
            let found = [false, true].map(|is_search| mentions.are_in(text, is_search));
            assert_eq!(found, [in_text, in_search], "{text}");
        }
        let chinese =
            Mentions::of(&DataSubject { name: "王小明".into(), ..DataSubject::default() });
        assert!(chinese.are_in("请联系王小明先生", false) && chinese.are_in("小明", true));
        assert!(!chinese.are_in("王小红", true));
    }

    #[test]
    fn an_export_names_the_sections_that_did_not_fit() {
        let mut data = PersonalData { bytes: EXPORT_BYTES_MAX - 1, ..PersonalData::default() };
        data.add("calls", &1);
        data.add("orders", &2);
        assert_eq!(data.sections, [("calls", vec![1.into()])].into());
        assert_eq!(data.incomplete, ["orders"].into());
    }
}
