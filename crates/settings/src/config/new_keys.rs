//! Keys of the published sections that older builds do not know.
//!
//! A node refuses a configuration with an unknown key, and goes on with the one before. So a key is
//! published only when every node of the cluster reads it.

use serde_json::Value;

/// The section, the key within each of its entries, and the first format version whose builds know it. Only keys that are newer
/// than the oldest version that a node serves belong here.
const NEW_KEYS: &[NewKey] = &[];

type NewKey = (&'static str, &'static str, u8);

/// The keys in this text that a build of this format version would refuse.
#[must_use]
pub fn unknown_to(version: u8, text: &str) -> Vec<String> {
    find(NEW_KEYS, version, text)
}

fn find(keys: &[NewKey], version: u8, text: &str) -> Vec<String> {
    let sections = super::published::entries(text);
    let is_used = |section: &str, key: &str| {
        let pointer = format!("/{}", key.replace('.', "/"));
        let mut entries = sections.get(section).and_then(Value::as_array).into_iter().flatten();
        entries.any(|entry| entry.pointer(&pointer).is_some())
    };
    let new = keys.iter().filter(|(section, key, since)| version < *since && is_used(section, key));
    new.map(|(section, key, _)| format!("{section}.{key}")).collect()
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
}
