//! What a column says, by its heading: in Chinese, English and German, and as address books and
//! diallers export them.
//!
//! A heading is taken for a number or an address only if every word of it belongs to one: `phone
//! notes` and `电话状态` are fields of their names, like everything that is not known.

use std::collections::BTreeSet;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_store::sheets::escape::plain;

use super::command::Channel;
use super::export::OTHERS;

/// The column that says why a row was not taken. A file that comes back with it is read without.
pub const PROBLEM: &str = "not imported because";

/// What a column says.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Column {
    /// By which the export knows a customer.
    Id,
    Account,
    Name,
    /// A part of the name.
    NamePart(NamePart),
    /// A field, and the name where no person has one.
    Company(String),
    Address,
    /// A part of a postal address, with the name of that.
    AddressPart(String),
    Class,
    Note,
    Contact(Channel),
    /// What is dialled before the numbers of the row.
    CountryCode,
    Field(String),
    /// Fields that have no column, as JSON.
    Others,
    /// Nothing that is kept.
    Unused,
}

/// Parts of names, in the order in which they are written in the west.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum NamePart {
    Given,
    Middle,
    Family,
}

/// How a column is used.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Becomes {
    /// The id by which an export knows a customer.
    Id,
    /// The account number.
    Account,
    /// The name, or a part of it.
    Name,
    /// The postal address, or a part of it.
    Address,
    /// The kind of customer.
    Class,
    /// The note.
    Note,
    /// Telephone numbers.
    Phone,
    /// Fax numbers.
    Fax,
    /// E-mail addresses.
    Email,
    /// Names at WeChat.
    Wechat,
    /// A field of the name that the column has.
    Field,
    /// It is not imported.
    Nothing,
}

impl Column {
    pub(super) fn becomes(&self) -> Becomes {
        match self {
            Self::Id => Becomes::Id,
            Self::Account => Becomes::Account,
            Self::Name | Self::NamePart(_) => Becomes::Name,
            Self::Address | Self::AddressPart(_) => Becomes::Address,
            Self::Class => Becomes::Class,
            Self::Note => Becomes::Note,
            Self::Contact(Channel::Phone) | Self::CountryCode => Becomes::Phone,
            Self::Contact(Channel::Fax) => Becomes::Fax,
            Self::Contact(Channel::Email) => Becomes::Email,
            Self::Contact(Channel::Wechat) => Becomes::Wechat,
            Self::Company(_) | Self::Field(_) | Self::Others => Becomes::Field,
            Self::Unused => Becomes::Nothing,
        }
    }

    /// Whether a customer has one of it.
    fn is_single(&self) -> bool {
        match self {
            Self::Id | Self::Account | Self::Name | Self::Address | Self::Class | Self::Note => {
                true
            }
            Self::NamePart(_) | Self::CountryCode | Self::Others => true,
            Self::Company(_) | Self::AddressPart(_) | Self::Contact(_) | Self::Field(_) => false,
            Self::Unused => false,
        }
    }
}

/// Headings that name one thing of a customer. The first of each line is ours, and goes before others.
const SINGLE: [(Column, &[&str]); 10] = [
    (Column::Id, &["id"]),
    (
        Column::Account,
        &[
            "account",
            "account number",
            "customer number",
            "客户编号",
            "账号",
            "customer no",
            "vendor lead code",
            "kundennummer",
            "kunden nr",
            "kundennr",
            "客户号",
            "客户账号",
            "会员号",
            "会员编号",
        ],
    ),
    (
        Column::Name,
        &[
            "name",
            "姓名",
            "客户名称",
            "客户姓名",
            "full name",
            "display name",
            "displayname",
            "customer name",
            "contact name",
            "kundenname",
            "名字",
            "名称",
            "联系人",
            "联系人姓名",
            "客户",
        ],
    ),
    (
        Column::Address,
        &[
            "address",
            "地址",
            "address formatted",
            "postal address",
            "adresse",
            "anschrift",
            "联系地址",
            "通讯地址",
        ],
    ),
    (Column::Class, &["class", "customer class", "客户等级", "客户类别"]),
    (
        Column::Note,
        &[
            "note",
            "备注",
            "notes",
            "comments",
            "remarks",
            "notizen",
            "notiz",
            "bemerkung",
            "bemerkungen",
            "anmerkung",
        ],
    ),
    (Column::NamePart(NamePart::Given), &["first name", "given name", "fname", "vorname", "名"]),
    (
        Column::NamePart(NamePart::Middle),
        &["middle name", "middle initial", "additional name", "weitere vornamen"],
    ),
    (
        Column::NamePart(NamePart::Family),
        &["last name", "family name", "surname", "lname", "nachname", "familienname", "姓"],
    ),
    (Column::CountryCode, &["phone code"]),
];

/// Headings of whom somebody works for.
const COMPANY: [&str; 9] = [
    "company",
    "company name",
    "organization name",
    "organisation",
    "organization",
    "firma",
    "公司",
    "公司名称",
    "单位",
];

/// By each of these a heading is that of a number or an address.
const CHANNELS: [(Channel, &[&str]); 4] = [
    (Channel::Fax, &["fax", "telefax", "传真"]),
    (Channel::Email, &["email", "mail", "邮箱", "邮件"]),
    (Channel::Wechat, &["wechat", "微信", "微信号"]),
    (
        Channel::Phone,
        &[
            "phone",
            "telephone",
            "tel",
            "mobile",
            "cell",
            "cellphone",
            "landline",
            "telefon",
            "telefonnummer",
            "mobil",
            "mobiltelefon",
            "mobilnummer",
            "handy",
            "handynummer",
            "festnetz",
            "rufnummer",
            "autotelefon",
            "电话",
            "电话号码",
            "手机",
            "手机号",
            "手机号码",
            "座机",
            "固话",
            "联系方式",
        ],
    ),
];

/// What else such a heading has.
const WITH_THEM: [&str; 51] = [
    "number",
    "no",
    "nr",
    "num",
    "nummer",
    "value",
    "address",
    "adresse",
    "e",
    "business",
    "home",
    "work",
    "office",
    "private",
    "personal",
    "primary",
    "main",
    "other",
    "company",
    "alt",
    "alternative",
    "second",
    "secondary",
    "direct",
    "day",
    "evening",
    "car",
    "radio",
    "contact",
    "customer",
    "geschäftlich",
    "privat",
    "firma",
    "weiteres",
    "dienstlich",
    "联系",
    "电子",
    "办公",
    "家庭",
    "公司",
    "备用",
    "客户",
    "固定",
    "移动",
    "单位",
    "住宅",
    "其他",
    "号码",
    "号",
    "地址",
    "本人",
];

/// What an export says of a number, and not the number.
const ABOUT_THEM: [&str; 9] =
    ["type", "label", "flags", "speeddial", "locale", "display", "typ", "angezeigter", "name"];

/// The parts of postal addresses.
const OF_ADDRESSES: [&str; 21] = [
    "street",
    "city",
    "state",
    "province",
    "region",
    "postal",
    "zip",
    "code",
    "country",
    "po",
    "box",
    "extended",
    "straße",
    "ort",
    "postleitzahl",
    "land",
    "address",
    "business",
    "home",
    "other",
    "geschäftlich",
];

/// What the columns of a table say.
///
/// # Errors
/// Two of them say the same: the heading of the second.
pub fn columns(cells: &[String], is_ours: bool) -> Result<Vec<Column>, String> {
    let headings: Vec<String> = cells.iter().map(|heading| plain(heading.trim())).collect();
    let said: Vec<Vec<String>> = headings.iter().map(|heading| words(heading)).collect();
    let phrases: Vec<String> = said.iter().map(|words| words.join(" ")).collect();
    let mut columns: Vec<Column> =
        headings.iter().zip(&phrases).map(|(heading, phrase)| of_many(heading, phrase)).collect();
    for (column, names) in &SINGLE {
        let is_free = |at: usize| columns[at] == Column::Field(headings[at].clone());
        let place = |name: &&str| {
            let is_it = |at: &usize| phrases[*at] == **name && is_free(*at);
            (0..headings.len()).find(is_it)
        };
        let Some(at) = names.iter().find_map(place) else { continue };
        // Numbers that run on are not those of an export.
        if *column != Column::Id || is_ours {
            columns[at] = column.clone();
        }
    }
    let of_books = ["e mail value", "phone value", "displayname"];
    let is_book = phrases.iter().any(|phrase| of_books.contains(&phrase.as_str()));
    if columns.contains(&Column::Name) {
        for (at, column) in columns.iter_mut().enumerate() {
            if matches!(column, Column::NamePart(_)) {
                // An address book says it twice.
                *column =
                    if is_book { Column::Unused } else { Column::Field(headings[at].clone()) };
            }
        }
    }
    if columns.contains(&Column::Address) {
        for (at, column) in columns.iter_mut().enumerate() {
            if matches!(column, Column::AddressPart(_)) {
                *column =
                    if is_book { Column::Unused } else { Column::Field(headings[at].clone()) };
            }
        }
    }
    phone_book(&said, &mut columns);
    let mut names = BTreeSet::new();
    for (heading, column) in headings.iter().zip(&columns) {
        let is_one = column.is_single() || matches!(column, Column::Field(_) | Column::Company(_));
        if is_one && !names.insert(heading.to_lowercase()) {
            return Err(heading.clone());
        }
    }
    Ok(columns)
}

/// Whether somebody can be called by a name.
pub(super) fn has_names(columns: &[Column]) -> bool {
    let mut names = columns.iter();
    names.any(|column| matches!(column, Column::Name | Column::NamePart(_) | Column::Company(_)))
}

/// What several columns may say; else a field of its name.
fn of_many(heading: &str, phrase: &str) -> Column {
    let words: Vec<String> = phrase.split(' ').flat_map(parts).collect();
    let has = |of: &[&str]| words.iter().any(|word| of.contains(&word.as_str()));
    if heading.is_empty() || heading == PROBLEM {
        return Column::Unused;
    }
    if heading.to_lowercase() == OTHERS {
        return Column::Others;
    }
    if COMPANY.contains(&phrase) {
        return Column::Company(heading.to_owned());
    }
    let channel = CHANNELS.into_iter().find(|(_, names)| has(names));
    if let Some((channel, names)) = channel {
        let belongs = |word: &String, also: &[&str]| {
            let word = word.as_str();
            let any = CHANNELS.iter().any(|(_, names)| names.contains(&word));
            names.contains(&word) || any || WITH_THEM.contains(&word) || also.contains(&word)
        };
        if words.iter().all(|word| belongs(word, &[])) {
            return Column::Contact(channel);
        }
        let is_numbered = heading.contains(|character: char| character.is_ascii_digit());
        let is_book = is_numbered || channel == Channel::Email;
        if is_book && words.iter().all(|word| belongs(word, &ABOUT_THEM)) {
            return Column::Unused;
        }
    }
    // `Business City`, `Ort geschäftlich`, `address1`: a plain `City` is a field.
    let is_part =
        words.iter().all(|word| OF_ADDRESSES.contains(&word.as_str()) || word == "privat");
    let of = ["business", "home", "other", "geschäftlich", "privat", "address"];
    let of = of.into_iter().find(|of| words.iter().any(|word| word == of));
    match of
        .filter(|_| is_part && (words.len() > 1 || heading.ends_with(|l: char| l.is_ascii_digit())))
    {
        Some(of) if phrase != "address formatted" && phrase != "postal address" => {
            Column::AddressPart(of.to_owned())
        }
        Some(_) | None => Column::Field(heading.to_owned()),
    }
}

/// Phone books have columns that are only called `Home` or `Business`.
fn phone_book(said: &[Vec<String>], columns: &mut [Column]) {
    const PLACES: [&str; 3] = ["home", "business", "other"];
    let is_place = |words: &Vec<String>| words.len() == 1 && PLACES.contains(&words[0].as_str());
    if said.iter().filter(|words| is_place(words)).count() < 2 {
        return;
    }
    for (words, column) in said.iter().zip(columns) {
        if is_place(words) {
            *column = Column::Contact(Channel::Phone);
        }
    }
}

/// The small words of a heading, without numbers: `Phone 1 - Value`, `phone_1_value` and `PhoneValue`
/// have the same.
fn words(heading: &str) -> Vec<String> {
    let mut words: Vec<String> = vec![String::new()];
    let mut before = ' ';
    for character in heading.chars() {
        let begins = character.is_uppercase() && before.is_lowercase();
        if begins || !character.is_alphabetic() {
            words.push(String::new());
        }
        if character.is_alphabetic() {
            words.last_mut().expect("there is a first one").extend(character.to_lowercase());
        }
        before = character;
    }
    words.retain(|word| !word.is_empty());
    words
}

/// Chinese has no spaces: `办公电话` is 办公 and 电话, if all of it is known.
fn parts(word: &str) -> Vec<String> {
    let known = || CHANNELS.iter().flat_map(|(_, names)| names.iter()).chain(&WITH_THEM);
    let (mut parts, mut rest) = (Vec::new(), word);
    while !rest.is_empty() && !word.is_ascii() {
        let next = known().filter(|known| !known.is_ascii() && rest.starts_with(**known));
        let Some(next) = next.max_by_key(|known| known.len()) else { return vec![word.to_owned()] };
        parts.push((*next).to_owned());
        rest = &rest[next.len()..];
    }
    if parts.is_empty() { vec![word.to_owned()] } else { parts }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn becomes(headings: &[&str]) -> Vec<Becomes> {
        let cells: Vec<String> = headings.iter().map(|heading| (*heading).to_owned()).collect();
        columns(&cells, false).unwrap().iter().map(Column::becomes).collect()
    }

    #[test]
    fn a_heading_is_known_in_the_words_that_people_use() {
        for phone in [
            "phone",
            "Phone 2",
            "Phone Number",
            "Mobile Phone",
            "Tel.",
            "Cell",
            "phone_1_number",
            "Phone 1 - Value",
            "Business Phone 2",
            "alt_phone",
            "手机号",
            "手机号码",
            "联系电话",
            "电话号码",
            "座机",
            "办公电话",
            "电话1",
            "Telefon",
            "Telefon geschäftlich 2",
            "Telefonnummer",
            "Handy",
            "Mobil",
            "Weiteres Telefon",
        ] {
            assert_eq!(becomes(&[phone]), [Becomes::Phone], "{phone}");
        }
        for email in [
            "E-Mail",
            "E-mail 2 Address",
            "E-Mail-Adresse",
            "电子邮箱",
            "email_1",
            "E-mail 1 - Value",
        ] {
            assert_eq!(becomes(&[email]), [Becomes::Email], "{email}");
        }
        assert_eq!(
            becomes(&["BusinessFax", "传真号码", "微信号"]),
            [Becomes::Fax, Becomes::Fax, Becomes::Wechat]
        );
        for field in
            ["phone notes", "电话状态", "Assistant's Phone", "Birthday", "City", "会员级别", "Home"]
        {
            assert_eq!(becomes(&[field]), [Becomes::Field], "{field}");
        }
        let unused = ["phone_1_type", "Phone 1 - Label", "E-mail Display Name", "E-Mail-Typ", ""];
        assert_eq!(becomes(&unused), [Becomes::Nothing; 5]);
    }

    #[test]
    fn what_there_is_one_of_is_the_column_that_names_it_best() {
        let both = ["联系人", "客户名称", "Account", "Kundennummer"];
        assert_eq!(
            becomes(&both),
            [Becomes::Field, Becomes::Name, Becomes::Account, Becomes::Field]
        );
        let name = ["name", "First Name", "address", "Business City"];
        assert_eq!(
            becomes(&name),
            [Becomes::Name, Becomes::Field, Becomes::Address, Becomes::Field]
        );
        assert_eq!(becomes(&["First Name", "Last Name"]), [Becomes::Name; 2]);
        assert_eq!(columns(&["Name".to_owned(), "name".to_owned()], false), Err("name".to_owned()));
    }
}
