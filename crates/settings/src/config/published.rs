//! The published sections as TOML, and their secrets.
//!
//! Editors see [`UNCHANGED`] in place of a secret. Nothing here may name a file, because other nodes do not have it.

use std::cell::LazyCell;
use std::collections::BTreeMap;

use tandem_center::diagnostic::Diagnostic;
use toml_edit::{DocumentMut, Item, TableLike};

use super::credentials::{CREDENTIAL, credential_secret_needed, is_redirected};
use super::declared::{Form, Section};
use super::objects::is_published;
use super::types::Secret;
use super::{Config, Problem, check, messages, redaction, url_passwords};
use crate::password_rule;

/// Stands for a password that is kept as it is.
pub const UNCHANGED: &str = "(unchanged)";

/// The sections whose entries have secrets, each with the key that identifies an entry and the keys of its secrets.
pub(super) fn with_secrets()
-> impl Iterator<Item = (&'static str, &'static str, &'static [&'static str])> {
    let own: [(_, _, &[_]); 5] = [
        ("agent", "id", &["password", "password_hash", "phone_password"]),
        ("phone", "name", &["password"]),
        ("trunk", "name", &["password"]),
        ("service", "id", &["secret"]),
        (CREDENTIAL, "id", &["secret"]),
    ];
    own.into_iter()
        .chain(declared_with_secrets().map(|section| (section.path, "id", section.secrets)))
}

fn declared_with_secrets() -> impl Iterator<Item = &'static Section> {
    Section::all().filter(|section| section.form != Form::NodeList && !section.secrets.is_empty())
}

/// By section, entry and key.
type Known = BTreeMap<(&'static str, String, &'static str), String>;

impl Config {
    /// The sections of this file that are published, whole: what is edited first.
    #[must_use]
    pub fn to_publish(&self) -> String {
        let mut document: DocumentMut = self.text.0.parse().unwrap_or_default();
        document.as_table_mut().retain(|key, _| is_published(key));
        let secrets = |secret: &Option<Secret>| secret.as_ref().map(|it| it.reveal().to_owned());
        let agents: Vec<_> = self.agent.iter().map(|of| secrets(&of.phone_password)).collect();
        let phones: Vec<_> = self.phone.iter().map(|of| secrets(&of.password)).collect();
        let trunks: Vec<_> = self.trunk.iter().map(|of| secrets(&of.password)).collect();
        let services: Vec<_> = self.service.iter().map(|of| secrets(&of.secret)).collect();
        let declared = declared_with_secrets().map(|section| {
            let known = self.declared.secrets(section.path);
            (section.path, section.secrets[0], known.iter().map(secrets).collect())
        });
        let own = [
            ("agent", "password", self.agent.iter().map(|of| secrets(&of.password)).collect()),
            ("agent", "phone_password", agents),
            ("phone", "password", phones),
            ("trunk", "password", trunks),
            ("service", "secret", services),
            (CREDENTIAL, "secret", self.credential.iter().map(|of| secrets(&of.secret)).collect()),
        ];
        for (section, key, known) in own.into_iter().chain(declared) {
            let mut known = known.into_iter();
            each(&mut document, section, |entry| {
                let secret = known.next().flatten();
                if entry.remove(&format!("{key}_file")).is_some()
                    && let Some(secret) = secret
                {
                    entry.insert(key, toml_edit::value(secret));
                }
            });
        }
        document.to_string()
    }

    /// This node's configuration with those sections from a published text.
    ///
    /// # Errors
    /// Everything that is wrong with it.
    pub fn with_published(&self, text: &str) -> Result<Self, Vec<Problem>> {
        check::read_sections(text, true, |read| self.with_sections_of(read))
            .map_err(|problems| redaction::problems(text, problems))
    }
}

/// The whole text of a publication, with its secrets.
#[must_use]
pub fn text_of(published: &tandem_center::publication::Published) -> String {
    if published.has_objects_in_force() {
        super::objects::text(&published.objects)
    } else {
        published.text.0.to_string()
    }
}

/// The keys of a section's entries that hold secrets.
#[must_use]
pub fn secret_keys(section: &str) -> &'static [&'static str] {
    with_secrets().find(|(of, ..)| *of == section).map_or(&[], |(.., keys)| keys)
}

/// The text without its secrets, to be looked at and edited.
#[must_use]
pub fn shown(text: &str) -> String {
    let Ok(mut document) = text.parse::<DocumentMut>() else { return String::new() };
    for (section, _, keys) in with_secrets() {
        each(&mut document, section, |entry| {
            for key in keys {
                if entry.contains_key(key) {
                    entry.insert(key, toml_edit::value(UNCHANGED));
                }
            }
        });
    }
    document.to_string()
}

/// What was edited, with its secrets: those that are unchanged come from `before`.
///
/// # Errors
/// A placeholder has no stored secret.
pub fn completed(text: &str, before: &str) -> Result<String, Vec<Problem>> {
    let text = url_passwords::restored(text, before);
    // The next reader of the text reports the syntax error and its position.
    let Ok(mut document) = text.parse::<DocumentMut>() else { return Ok(text) };
    let mut known = known(before);
    let mut problems = url_passwords::problems(&text);
    if document.contains_key(CREDENTIAL) {
        problems.extend(redirected_credentials(&text, before));
    }
    for (section, name, keys) in with_secrets() {
        each(&mut document, section, |entry| {
            let id = entry.get(name).and_then(Item::as_str).unwrap_or_default().to_owned();
            for key in keys {
                if entry.get(key).and_then(Item::as_str) != Some(UNCHANGED) {
                    continue;
                }
                // A password in a file was hashed when it was published first.
                let twin = match *key {
                    "password" if section == "agent" => "password_hash",
                    "password_hash" => "password",
                    key => key,
                };
                let found = [*key, twin].into_iter().find_map(|key| {
                    known.remove(&(section, id.clone(), key)).map(|secret| (key, secret))
                });
                match found {
                    Some((known_as, secret)) => {
                        if known_as != *key {
                            entry.remove(key);
                        }
                        entry.insert(known_as, toml_edit::value(secret));
                    }
                    None => problems.push(Problem::of_file(messages::config_secret_not_kept(
                        section, &id, key,
                    ))),
                }
            }
        });
    }
    if problems.is_empty() { Ok(document.to_string()) } else { Err(problems) }
}

/// The credentials that would keep their secret for a new destination.
fn redirected_credentials(text: &str, before: &str) -> Vec<Problem> {
    let credentials = |text| entries(text)[CREDENTIAL].as_array().cloned().unwrap_or_default();
    let (old, mut new) = (credentials(before), credentials(text));
    new.retain(|new| {
        new["secret"] == UNCHANGED
            && old.iter().any(|old| old["id"] == new["id"] && is_redirected(old, new))
    });
    let ids = new.iter().filter_map(|entry| entry["id"].as_str());
    ids.map(|id| Problem::of_file(credential_secret_needed(id))).collect()
}

/// The passwords in `text` that break the rule, unless `before` has them too. Those that providers choose are not checked.
#[must_use]
pub fn weak_passwords(text: &str, before: &str) -> Vec<Diagnostic> {
    let is_ours = |section: &str, key: &str| {
        ["agent", "phone", "service"].contains(&section) && key != "password_hash"
    };
    let before = LazyCell::new(|| known(before));
    let weak = known(text).into_iter().filter(|((section, _, key), _)| is_ours(section, key));
    let weak = weak.filter_map(|(place, password)| {
        let problem = password_rule::problem(&password, &place.1, place.2)?;
        (before.get(&place) != Some(&password)).then_some(problem)
    });
    weak.collect()
}

fn known(text: &str) -> Known {
    let mut known = Known::new();
    let Ok(mut document) = text.parse::<DocumentMut>() else { return known };
    for (section, name, keys) in with_secrets() {
        each(&mut document, section, |entry| {
            let text = |key: &str| entry.get(key).and_then(Item::as_str).map(str::to_owned);
            let id = text(name).unwrap_or_default();
            for key in keys {
                if let Some(secret) = text(key) {
                    known.insert((section, id.clone(), *key), secret);
                }
            }
        });
    }
    known
}

/// The same with the passwords of people as hashes, which is how they are kept. `hash` makes them of a person's id and
/// password.
#[must_use]
pub fn hashed(text: &str, hash: impl Fn(&str, &str) -> String) -> String {
    let Ok(mut document) = text.parse::<DocumentMut>() else { return text.to_owned() };
    each(&mut document, "agent", |entry| {
        let said = |key: &str| entry.get(key).and_then(Item::as_str);
        let Some(password) = said("password") else { return };
        let hash = hash(said("id").unwrap_or_default(), password);
        entry.remove("password");
        entry.insert("password_hash", toml_edit::value(hash));
    });
    document.to_string()
}

/// Calls `look` with each entry of a section, however it is written.
pub(super) fn each(
    document: &mut DocumentMut,
    section: &str,
    mut look: impl FnMut(&mut dyn TableLike),
) {
    let Some(section) = document.get_mut(section) else { return };
    if let Some(tables) = section.as_array_of_tables_mut() {
        tables.iter_mut().for_each(|table| look(table));
    } else if let Some(items) = section.as_array_mut() {
        items.iter_mut().filter_map(toml_edit::Value::as_inline_table_mut).for_each(|it| look(it));
    }
}

/// The entries of a text as JSON; of a text that is no TOML, none.
#[must_use]
pub fn entries(text: &str) -> serde_json::Value {
    toml::from_str(text).unwrap_or_else(|_| serde_json::json!({}))
}

/// The JSON Schema of the sections.
#[must_use]
pub fn schema() -> serde_json::Value {
    let mut schema = super::document::SCHEMA.clone();
    if let Some(sections) = schema["properties"].as_object_mut() {
        sections.retain(|name, _| is_published(name));
    }
    schema
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use tandem_center::publication::PUBLISHED_BYTES_MAX;

    use super::*;
    use crate::passwords::{self, HASH_BYTES};

    const TEXT: &str = "\
[node]
id = 1

[sip]
udp = [\"127.0.0.1:5060\"]

# Who answers.
[[queue]]
id = \"sales\"

[[agent]]
id = \"ana\"
password = \"secret\"
phone_password = \"1234\"
queues = [\"sales\"]
";

    fn config() -> Config {
        Config::parse(TEXT, Path::new("test.toml")).unwrap()
    }

    fn hash(_: &str, password: &str) -> String {
        passwords::hash(&Secret::new(password))
    }

    /// So many people, each with a number and passwords.
    fn house(people: usize) -> String {
        let mut text = "[[queue]]\nid = \"sales\"\n[[queue]]\nid = \"support\"\n".to_owned();
        for person in 0..people {
            text += &format!(
                "\n[[agent]]\nid = \"agent-{person}\"\nname = \"Wolfeschlegelstein, Maximilian {person}\"\n\
                 password = \"a password\"\nphone_password = \"{person:020}\"\n\
                 queues = [\"sales\", \"support\"]\n\n[[number]]\nnumber = \"{}\"\nagent = \"agent-{person}\"\n",
                700_000 + person
            );
        }
        text
    }

    #[test]
    fn twenty_thousand_people_fit_and_what_does_not_is_refused_with_the_cause() {
        let hash = hash("", "the same for all");
        assert_eq!(hash.len(), HASH_BYTES);
        let text = hashed(&house(20_000), |_, _| hash.clone());
        assert!(text.len() <= PUBLISHED_BYTES_MAX, "{}", text.len());
        let people = config().with_published(&text).map(|config| config.agent.len());
        assert_eq!(people, Ok(20_000));
        // A short file may expand to many entries.
        let queues: Vec<String> =
            (0..50).map(|queue| format!("queue-of-the-house-{queue}")).collect();
        let entries: String = queues.iter().map(|id| format!("[[queue]]\nid = {id:?}\n")).collect();
        let text = format!(
            "{entries}[[agent_range]]\nprefix = \"a\"\ncount = 10_000\ndigits = 5\nqueues = {queues:?}\n"
        );
        let refused =
            Config::parse(&text, Path::new("test.toml")).map(drop).unwrap_err().to_string();
        assert!(refused.contains("10000 agents, 0 numbers"), "{refused}");
    }

    #[test]
    fn a_file_becomes_a_text_that_every_node_reads() {
        let text = config().to_publish();
        assert!(text.contains("# Who answers.") && !text.contains("[sip]"), "{text}");
        assert!(text.contains("phone_password = \"1234\""), "{text}");
        let kept = hashed(&text, hash);
        assert!(!kept.contains("\"secret\""), "{kept}");
        let read = config().with_published(&kept).unwrap();
        assert_eq!(read.agent[0].phone_password.as_ref().unwrap().reveal(), "1234");
        assert!(read.agent[0].password_hash.is_some());
        assert_eq!(read.sip.udp.len(), 1);
        let built_in = Config::built_in();
        assert_eq!(built_in.with_published(&built_in.to_publish()).unwrap().queue.len(), 2);
    }

    #[test]
    fn a_password_from_a_file_is_published_without_the_file() {
        let folder = tempfile::tempdir().unwrap();
        std::fs::write(folder.path().join("ana.secret"), "from a file\n").unwrap();
        let text = TEXT.replace("password = \"secret\"", "password_file = \"ana.secret\"");
        let config = Config::parse(&text, &folder.path().join("node.toml")).unwrap();
        let published = config.with_published(&config.to_publish()).unwrap();
        assert_eq!(published.agent[0].password.as_ref().unwrap().reveal(), "from a file");
        let refused =
            config.with_published("[[agent]]\nid = \"eva\"\npassword_file = \"ana.secret\"");
        assert!(refused.unwrap_err()[0].to_string().contains("give password"));
    }

    #[test]
    fn passwords_are_not_shown_and_stay_what_they_are() {
        let text = config().to_publish();
        let seen = shown(&text);
        assert!(!seen.contains("1234") && !seen.contains("\"secret\""), "{seen}");
        assert_eq!(completed(&seen, &text).unwrap(), text);
        // What was edited before it was hashed is completed by the hash.
        let kept = completed(&seen, &hashed(&text, hash)).unwrap();
        assert!(kept.contains("password_hash = \"$argon2id"), "{kept}");
        let other = completed(&seen.replace("\"ana\"", "\"eva\""), &text).unwrap_err();
        assert_eq!(other.len(), 2, "{other:?}");
        let edited = seen.replace("\npassword = \"(unchanged)\"", "\npassword = \"new\"");
        let whole = completed(&edited, &text).unwrap();
        assert!(whole.contains("password = \"new\"") && whole.contains("1234"), "{whole}");
    }

    #[test]
    fn what_belongs_to_nodes_is_refused_with_its_line() {
        let wrong = |text: &str| config().with_published(text).unwrap_err()[0].to_string();
        assert!(
            wrong("\n[sip]\nudp = []").starts_with("2:2: [sip] is set for each node separately")
        );
        let file = "[[phone]]\nname = \"p\"\npassword_file = \"p.txt\"";
        assert!(wrong(file).starts_with("3:"), "{}", wrong(file));
        assert!(wrong("[[agent]]\nid = \"x\"\nqueues = [\"no\"]").contains("no queue no"));
    }
}
