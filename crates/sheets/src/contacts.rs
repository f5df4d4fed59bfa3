//! Headings of numbers and addresses, which people and address books compose of several words.
//!
//! A heading counts only if every word of it belongs: `phone notes` and `电话状态` are not phone numbers.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use crate::Meaning;
use crate::cells::is_among;

/// No known word is longer.
const WORD_BYTES_MAX: usize = 16;

const CHANNELS: [(Meaning, &str); 4] = [
    (Meaning::Fax, "fax telefax 传真"),
    (Meaning::Email, "email mail emailaddress courriel 邮箱 邮件"),
    (Meaning::Wechat, "wechat 微信 微信号"),
    (Meaning::Phone, PHONE),
];

const PHONE: &str = "phone telephone tel mobile cell cellphone landline telefon telefonnummer mobil \
    mobiltelefon mobilnummer handy handynummer festnetz rufnummer autotelefon 电话 \
    电话号码 手机 手机号 手机号码 座机 固话 联系方式 phonenumber mobilephone 来电号码 主叫号码 联系号码 \
    téléphone tél portable teléfono telefono móvil movil celular telefone telemóvel cellulare telefoon telefoonnummer \
    mobiel gsm tlf telefonu puhelin телефон телефона 電話 手機 携帯 전화 휴대폰";

/// The other words of such a heading.
const QUALIFIERS: &str = "number no nr num nummer value address adresse e business home work office \
    private personal primary main other company alt alternative second secondary \
    direct day evening car radio contact customer geschäftlich privat firma weiteres \
    dienstlich 联系 电子 办公 家庭 公司 备用 客户 固定 移动 单位 住宅 其他 号码 号 地址 本人 caller reporter \
    complainant requester requestor s 联系人 来电 来电人 投诉人 举报人 诉求人 反映人 市民 \
    numéro número numero numer de di n nº fixe fijo fixo fisso domicile bureau номер 號碼 聯絡 行動 番号 번호";

/// What an address book says about a number.
const LABELS: &str = "type label flags speeddial locale display typ angezeigter name";

const ADDRESS_PARTS: &str = "street city state province region postal zip code country po box extended straße \
    ort postleitzahl land address business home other geschäftlich privat";

/// The kind of contact under a heading; `Nothing` for an address book's label.
pub(crate) fn channel(heading: &str) -> Option<Meaning> {
    let words: Vec<String> = words(heading).iter().flat_map(|word| parts(word)).collect();
    let (channel, _) = *CHANNELS.get(*words.iter().filter_map(|word| KNOWN.get(&**word)).min()?)?;
    let mut others = words.iter().filter(|word| !KNOWN.contains_key(word.as_str())).peekable();
    if others.peek().is_none() {
        return Some(channel);
    }
    let is_book = heading.contains(|of: char| of.is_ascii_digit()) || channel == Meaning::Email;
    (is_book && others.all(|word| is_among(word, LABELS))).then_some(Meaning::Nothing)
}

/// The address that a column is a part of: `Business City` belongs to `business`. A plain `City` belongs to none.
pub fn address_of(heading: &str) -> Option<&'static str> {
    let words = words(heading);
    let is_part = words.iter().all(|word| is_among(word, ADDRESS_PARTS))
        && (words.len() > 1 || heading.ends_with(|of: char| of.is_ascii_digit()))
        && words != ["postal", "address"];
    let addresses = ["business", "home", "other", "geschäftlich", "privat", "address"];
    addresses.into_iter().find(|address| is_part && words.iter().any(|word| word == address))
}

/// Each word with its place in [`CHANNELS`]. Qualifiers come after those.
static KNOWN: LazyLock<BTreeMap<&str, usize>> = LazyLock::new(|| {
    let lists = CHANNELS.into_iter().map(|(_, names)| names).chain([QUALIFIERS]).enumerate();
    lists.flat_map(|(at, list)| list.split(' ').map(move |word| (word, at))).collect()
});

/// The small words of a heading, without numbers: `Phone 1 - Value`, `phone_1_value` and `PhoneValue`
/// have the same.
fn words(heading: &str) -> Vec<String> {
    let mut words: Vec<String> = vec![String::new()];
    let mut before = ' ';
    for character in tandem_store::matching::composed(heading).chars() {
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
    let (mut parts, mut rest) = (Vec::new(), word);
    while !rest.is_empty() && !word.is_ascii() {
        let prefixes = (1..=rest.len().min(WORD_BYTES_MAX)).filter_map(|end| rest.get(..end));
        let Some(next) = prefixes.rev().find(|of| !of.is_ascii() && KNOWN.contains_key(of)) else {
            return vec![word.to_owned()];
        };
        parts.push(next.to_owned());
        rest = &rest[next.len()..];
    }
    if parts.is_empty() { vec![word.to_owned()] } else { parts }
}
