//! Keys of the published sections that older builds do not know.
//!
//! A node refuses a configuration with an unknown key, and goes on with the one before. So a key is
//! published only when every node of the cluster reads it.

use std::slice;

use serde_json::Value;

use super::declared::Section;

/// The core's keys: the section, the key within each of its entries, and the first format version whose builds know it. Only
/// keys that are newer than the oldest version that a node serves belong here. Features have [`Section::new_keys`].
const NEW_KEYS: &[NewKey] = &[];

type NewKey = (&'static str, &'static str, u8);

/// The keys in this text that a build of this format version would refuse.
#[must_use]
pub fn unknown_to(version: u8, text: &str) -> Vec<String> {
    let declared =
        Section::all().flat_map(|of| of.new_keys.iter().map(|&(key, since)| (of.path, key, since)));
    find(&Vec::from_iter(NEW_KEYS.iter().copied().chain(declared)), version, text)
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
