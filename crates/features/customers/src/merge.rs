//! What two records of the same person become. No value is lost: what does not fit is added to the note.

use crate::command::Customer;
use crate::fields::name_of;
use crate::settings::CustomerField;

/// The customer who stays, with everything of the duplicate.
pub(crate) fn merged(
    mut stored: Customer,
    duplicate: Customer,
    defined: &[CustomerField],
) -> Customer {
    let mut others = Vec::new();
    let mut choose = |name: &str, own: Option<String>, other: Option<String>| {
        if let (Some(own), Some(other)) = (&own, &other)
            && own != other
        {
            others.push(format!("{name}: {other}"));
        }
        own.or(other)
    };
    stored.name = choose("name", Some(stored.name), Some(duplicate.name)).unwrap_or_default();
    stored.account = choose("account", stored.account, duplicate.account);
    stored.address = choose("address", stored.address, duplicate.address);
    stored.class = choose("class", stored.class, duplicate.class);
    for (name, value) in duplicate.fields {
        let value = choose(name_of(defined, &name), stored.fields.remove(&name), Some(value));
        stored.fields.extend(value.map(|value| (name, value)));
    }
    for contact in duplicate.contacts {
        if !stored.contacts.contains(&contact) {
            stored.contacts.push(contact);
        }
    }
    let other_note = duplicate.note.filter(|note| stored.note.as_ref() != Some(note));
    let lines: Vec<String> = stored.note.into_iter().chain(other_note).chain(others).collect();
    Customer { note: (!lines.is_empty()).then(|| lines.join("\n")), ..stored }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{Channel, Contact};

    #[test]
    fn the_customer_who_stays_wins_and_the_other_values_go_into_the_note() {
        let phone = |address: &str| Contact { channel: Channel::Phone, address: address.into() };
        let stored = Customer {
            name: "Alice Smith".into(),
            account: Some("42".into()),
            contacts: vec![phone("1"), phone("2")],
            fields: [("born".into(), "1970".into())].into(),
            note: Some("speaks French".into()),
            ..Customer::default()
        };
        let duplicate = Customer {
            name: "A. Smith".into(),
            account: Some("42".into()),
            class: Some("gold".into()),
            contacts: vec![phone("3"), phone("2")],
            fields: [("born".into(), "1971".into()), ("car".into(), "red".into())].into(),
            note: Some("calls late".into()),
            ..Customer::default()
        };
        let expected = Customer {
            class: Some("gold".into()),
            contacts: vec![phone("1"), phone("2"), phone("3")],
            fields: [("born".into(), "1970".into()), ("car".into(), "red".into())].into(),
            note: Some("speaks French\ncalls late\nname: A. Smith\nYear: 1971".into()),
            ..stored.clone()
        };
        let renamed = CustomerField {
            name: "Year".into(),
            key: Some("born".into()),
            ..CustomerField::default()
        };
        assert_eq!(merged(stored, duplicate, &[renamed]), expected);
    }
}
