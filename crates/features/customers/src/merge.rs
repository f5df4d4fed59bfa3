//! What two records of the same person become. No value is lost: what does not fit is added to the note.

use crate::command::Customer;

/// The customer who stays, with everything of the duplicate.
pub(crate) fn merged(mut kept: Customer, duplicate: Customer) -> Customer {
    let mut others = Vec::new();
    let mut choose = |name: &str, own: Option<String>, other: Option<String>| {
        if let (Some(own), Some(other)) = (&own, &other)
            && own != other
        {
            others.push(format!("{name}: {other}"));
        }
        own.or(other)
    };
    kept.name = choose("name", Some(kept.name), Some(duplicate.name)).unwrap_or_default();
    kept.account = choose("account", kept.account, duplicate.account);
    kept.address = choose("address", kept.address, duplicate.address);
    kept.class = choose("class", kept.class, duplicate.class);
    for (name, value) in duplicate.fields {
        let value = choose(&name, kept.fields.remove(&name), Some(value));
        kept.fields.extend(value.map(|value| (name, value)));
    }
    for contact in duplicate.contacts {
        if !kept.contacts.contains(&contact) {
            kept.contacts.push(contact);
        }
    }
    let other_note = duplicate.note.filter(|note| kept.note.as_ref() != Some(note));
    let lines: Vec<String> = kept.note.into_iter().chain(other_note).chain(others).collect();
    Customer { note: (!lines.is_empty()).then(|| lines.join("\n")), ..kept }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{Channel, Contact};

    #[test]
    fn the_customer_who_stays_wins_and_the_other_values_go_into_the_note() {
        let phone = |address: &str| Contact { channel: Channel::Phone, address: address.into() };
        let kept = Customer {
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
            note: Some("speaks French\ncalls late\nname: A. Smith\nborn: 1971".into()),
            ..kept.clone()
        };
        assert_eq!(merged(kept, duplicate), expected);
    }
}
