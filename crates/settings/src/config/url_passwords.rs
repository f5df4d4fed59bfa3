//! Hides the passwords in the URLs of published entries and flows, and puts them back when an editor returns such a URL.
//!
//! A password returns only to the entry, user and server that had it, so an editor cannot send it elsewhere.

use std::collections::BTreeMap;

use serde_json::Value;
use tandem_center::diagnostic::Diagnostic;
use tandem_center::objects::{ObjectKey, Objects};
use tandem_outgoing::{hide_passwords, restore_passwords};
use toml_edit::visit_mut::VisitMut;
use toml_edit::{DocumentMut, Formatted, Item};

use super::Problem;
use super::messages::config_url_password_hidden;
use super::objects::FLOW;
use super::published::{each, entries, secret_keys, with_secrets};

/// A text of published sections without the passwords in its URLs.
#[must_use]
pub fn hidden(text: &str) -> String {
    if hide_passwords(text) == text {
        return text.to_owned();
    }
    rewritten(text, |_, value| hide_passwords(value).into_owned())
}

/// The same for the value of one entry of a section.
pub fn hide(section: &str, entry: &mut Value) {
    if has_passwords(section) {
        each_text(entry, &mut |text| *text = hide_passwords(text).into_owned());
    }
}

/// The same for flows.
pub fn hide_in_flows(flows: &mut BTreeMap<String, String>) {
    flows.values_mut().for_each(|text| *text = hide_passwords(text).into_owned());
}

/// Edited flows, with the hidden passwords that the flows of these names have in `before`.
///
/// # Errors
/// The flow that has a hidden password for a new user or server, and the problem.
pub fn restored_flows(
    flows: &BTreeMap<String, String>,
    before: &Objects,
) -> Result<BTreeMap<String, String>, (String, Diagnostic)> {
    let restore = |(name, text): (&String, &String)| {
        let old = before.get(&ObjectKey::new(FLOW, name)).map_or("", |flow| &*flow.body.0);
        let text = restore_passwords(text, old);
        match missing(FLOW, text.as_str().into()) {
            Some(problem) => Err((name.clone(), problem)),
            None => Ok((name.clone(), text)),
        }
    };
    flows.iter().map(restore).collect()
}

/// An edited text, with the hidden passwords that `before` has.
#[must_use]
pub(super) fn restored(text: &str, before: &str) -> String {
    if !text.contains("***@") {
        return text.to_owned();
    }
    let before = entries(before);
    rewritten(text, |(section, id_key, id), value| {
        let mut old = before[section].as_array().into_iter().flatten();
        let old = old.find(|entry| entry[id_key] == id).cloned().unwrap_or_default();
        restore_passwords(value, &texts(old))
    })
}

/// The same for the value of one entry.
pub fn restore(entry: &mut Value, before: Value) {
    let known = texts(before);
    each_text(entry, &mut |text| *text = restore_passwords(text, &known));
}

/// The problem of an entry that still has a hidden password.
#[must_use]
pub fn missing(section: &str, entry: Value) -> Option<Diagnostic> {
    let is_hidden = |text: &&str| text.contains(":***@") || text.contains("://***@");
    let found =
        texts(entry).split(['\n', ' ', '"', '\'']).find(is_hidden).map(config_url_password_hidden);
    found.filter(|_| has_passwords(section))
}

/// The same for a text.
pub(super) fn problems(text: &str) -> Vec<Problem> {
    let mut all = if text.contains("***@") { entries(text) } else { Value::Null };
    let sections = all.as_object_mut().into_iter().flatten();
    sections.filter_map(|(name, it)| missing(name, it.take())).map(Problem::of_file).collect()
}

/// The URLs of other sections are opened by browsers.
fn has_passwords(section: &str) -> bool {
    section == FLOW || !secret_keys(section).is_empty()
}

/// Rewrites each text in the entries that can have secrets. `rewrite` gets the entry's section, id key and id.
fn rewritten(text: &str, rewrite: impl Fn((&str, &str, &str), &str) -> String) -> String {
    struct Texts<F>(F);

    impl<F: Fn(&str) -> String> VisitMut for Texts<F> {
        fn visit_string_mut(&mut self, node: &mut Formatted<String>) {
            let mut new = Formatted::new(self.0(node.value()));
            if new.value() != node.value() {
                new.decor_mut().clone_from(node.decor());
                *node = new;
            }
        }
    }

    let Ok(mut document) = text.parse::<DocumentMut>() else { return text.to_owned() };
    for (section, id_key, _) in with_secrets() {
        each(&mut document, section, |entry| {
            let id = entry.get(id_key).and_then(Item::as_str).unwrap_or_default().to_owned();
            Texts(|value: &str| rewrite((section, id_key, &id), value)).visit_table_like_mut(entry);
        });
    }
    document.to_string()
}

/// All texts in a value, each on a line.
fn texts(mut value: Value) -> String {
    let mut lines = String::new();
    each_text(&mut value, &mut |text| lines.extend([text, "\n"]));
    lines
}

fn each_text(value: &mut Value, visit: &mut impl FnMut(&mut String)) {
    match value {
        Value::String(text) => visit(text),
        Value::Array(items) => items.iter_mut().for_each(|item| each_text(item, visit)),
        Value::Object(fields) => fields.values_mut().for_each(|field| each_text(field, visit)),
        Value::Null | Value::Bool(_) | Value::Number(_) => (),
    }
}

#[cfg(test)]
mod tests {
    use super::super::published::completed;
    use super::*;

    const TEXT: &str = "\
[[partner]]
id = \"one\"
webhook = \"https://ana:first@crm/in\" # Theirs.

[[partner]]
id = \"two\"
webhook = \"https://ana:second@crm/in\"

[[partner]]
id = \"app\"
hook = { url = \"https://token@bridge:8443/\" }
";

    #[test]
    fn an_editor_sees_no_password_and_loses_none() {
        let seen = hidden(TEXT);
        assert_eq!(
            seen,
            TEXT.replace("first", "***").replace("second", "***").replace("token", "***")
        );
        assert_eq!(completed(&seen, TEXT).unwrap(), TEXT);
        let moved = completed(&seen.replace("/in", "/new"), TEXT).unwrap();
        assert_eq!(moved, TEXT.replace("/in", "/new"));
    }

    #[test]
    fn a_hidden_password_does_not_go_to_another_server() {
        let problems = completed(&hidden(TEXT).replace("bridge", "other"), TEXT).unwrap_err();
        let [problem] = &problems[..] else { panic!("{problems:?}") };
        assert!(problem.message.contains("https://***@other:8443/"), "{}", problem.message);
    }
}
