//! Keys of the published sections that older builds do not know.
//!
//! A node refuses a configuration with an unknown key, and goes on with the one before. So a key is
//! published only when every node of the cluster reads it.

use std::slice;

use serde_json::Value;
use tandem_center::Directory;
use tandem_center::directory::Forwarding;

use super::declared::Section;

/// The core's keys: the section, the key within each of its entries, and the first format version whose builds know it. Only
/// keys that are newer than the oldest version that a node serves belong here. Features have [`Section::new_keys`].
const NEW_KEYS: &[NewKey] = &[
    ("trunk", "rewrite", 7),
    ("agent", "follow_me", 7),
    ("agent", "follow_me_after_phone", 7),
    ("agent", "emergency_caller_id", 7),
    ("phone", "emergency_caller_id", 7),
    ("centre", "emergency_caller_ids", 7),
];

type NewKey = (&'static str, &'static str, u8);

/// The keys in this text that a build of this format version would refuse.
#[must_use]
pub fn unknown_to(version: u8, text: &str) -> Vec<String> {
    let declared =
        Section::all().flat_map(|of| of.new_keys.iter().map(|&(key, since)| (of.path, key, since)));
    find(&Vec::from_iter(NEW_KEYS.iter().copied().chain(declared)), version, text)
}

/// Removes what those keys put into a directory. Nothing refuses them in a node's own file, where they wait for the version.
pub fn remove_unknown_to(version: u8, directory: &mut Directory) {
    if version >= 7 {
        return;
    }
    directory.emergency_caller_ids = None;
    directory.trunks.values_mut().for_each(|trunk| trunk.rewrites.clear());
    for person in directory.agents.values_mut() {
        let Some(forwarding) = &mut person.forwarding else { continue };
        if forwarding.mobile.take().is_some() && **forwarding == Forwarding::default() {
            person.forwarding = None;
        }
    }
}

fn find(keys: &[NewKey], version: u8, text: &str) -> Vec<String> {
    let sections = super::published::entries(text);
    let is_used = |section: &str, key: &str| {
        let Some(found) = section.split('.').try_fold(&sections, |table, name| table.get(name))
        else {
            return false;
        };
        let entries = found.as_array().map_or(slice::from_ref(found), Vec::as_slice);
        let has_key =
            |entry: &Value| key.split('.').try_fold(entry, |table, name| table.get(name)).is_some();
        key.is_empty() || entries.iter().any(has_key)
    };
    let new = keys.iter().filter(|(section, key, since)| version < *since && is_used(section, key));
    new.map(|(section, key, _)| format!("{section}.{key}").trim_end_matches('.').to_owned())
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::config::Config;

    #[test]
    fn the_telephone_keys_of_version_7_leave_no_trace_in_version_6() {
        let text = "[[trunk]]\nname = 't'\naddress = 'sip:192.0.2.1'\n#rewrite = [{ pattern = 'X.' }]\n\
                    [[agent]]\nid = 'ana'\n#follow_me = '13800138000'\n#follow_me_after_phone = true\n\
                    #emergency_caller_id = '5550101'\n\
                    [[agent]]\nid = 'bob'\nvoicemail = true\n#follow_me = '13800138001'\n\
                    [[phone]]\nname = 'hall'\n#emergency_caller_id = '5550102'\n\
                    [centre]\n#emergency_caller_ids = { north = '5550103' }";
        let with_keys = text.replace('#', "");
        assert_eq!(unknown_to(6, text), [""; 0]);
        assert_eq!(unknown_to(6, &with_keys).len(), 6);
        let directory = |version, text: &str| {
            let config = Config::built_in().with_published(text).unwrap();
            let mut directory = config.directory(Default::default());
            remove_unknown_to(version, &mut directory);
            directory
        };
        assert_eq!(directory(6, &with_keys), directory(7, text));
        assert_ne!(directory(7, &with_keys), directory(7, text));
    }

    #[test]
    fn a_new_key_is_found_whatever_its_value_until_all_nodes_know_it() {
        let keys =
            [("trunk", "user_phone", 7), ("trunk", "codecs", 7), ("channel", "sms.media_hosts", 7)];
        let text = "[[trunk]]\nname = 'a'\n[[trunk]]\nuser_phone = false\n[[channel]]\n[channel.sms]\nmedia_hosts = []";
        assert_eq!(find(&keys, 6, text), ["trunk.user_phone", "channel.sms.media_hosts"]);
        assert_eq!(find(&keys, 7, text), [""; 0]);
    }

    #[test]
    fn a_table_can_have_new_keys_and_a_whole_section_can_be_new() {
        let keys = [
            ("centre.backups", "keep", 7),
            ("centre.backups", "at", 7),
            ("rule", "", 7),
            ("macro", "", 7),
        ];
        let text = "rule = []\n[centre.backups]\nkeep = 3";
        assert_eq!(find(&keys, 6, text), ["centre.backups.keep", "rule"]);
    }
}
