//! Version 5 keeps a sender's role and API key in an entry's subject: `orders agent key=crm`.

use crate::dialer::GUARDS;
use crate::directory::Role;
use crate::entry::Entry;

const KEY_MARK: &str = " key=";

const ROLES: [(Role, &str); 4] = [
    (Role::Handler, "handler"),
    (Role::Agent, "agent"),
    (Role::Supervisor, "supervisor"),
    (Role::Administrator, "administrator"),
];

pub(crate) fn packed(entry: &Entry) -> String {
    let mut subject = entry.subject.to_string();
    // Version 5 recognises the guards only by their bare subject.
    if subject != GUARDS {
        let role = ROLES.iter().filter(|(role, _)| Some(*role) == entry.role_max);
        subject.extend(role.flat_map(|(_, name)| [" ", name]));
        subject.extend(entry.api_key.iter().flat_map(|key| [KEY_MARK, key]));
    }
    subject
}

pub(super) fn pack(entry: &Entry) -> Box<Entry> {
    Box::new(Entry {
        subject: packed(entry).into(),
        role_max: None,
        api_key: None,
        ..entry.clone()
    })
}

pub(super) fn unpack(entry: &mut Entry) {
    if let Some((rest, key)) = entry.subject.split_once(KEY_MARK) {
        (entry.api_key, entry.subject) = (Some(key.into()), rest.into());
    }
    if let Some((rest, name)) = entry.subject.split_once(' ') {
        let role = ROLES.iter().find(|of| of.1 == name).map_or(Role::Handler, |of| of.0);
        (entry.role_max, entry.subject) = (Some(role), rest.into());
    }
}
