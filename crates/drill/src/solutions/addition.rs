//! Adds a solution to the configuration of a running call centre. Nothing that is there is changed, and no sample password
//! or secret is taken over.

use std::collections::BTreeMap;

use tandem_settings::config::objects::is_published;
use toml_edit::{ArrayOfTables, DocumentMut, Item, Table, value};

use super::{SERVICE, Solution};

impl Solution {
    /// Adds its entries to the text of a configuration, and its flows under its own name. Returns what is left to do.
    ///
    /// # Errors
    /// The text is no TOML, or has one of the solution's sections in another form.
    pub fn add_to(
        &self,
        text: &mut String,
        flows: &mut BTreeMap<String, String>,
    ) -> anyhow::Result<Vec<String>> {
        let (mut own, mut notes) = (self.centre.to_owned(), Vec::new());
        for (name, flow) in self.flows() {
            let renamed = format!("{}_{name}", self.name);
            own = own.replace(&format!("flow = {name:?}"), &format!("flow = {renamed:?}"));
            if flow.contains(SERVICE) {
                notes.push(format!("flow {renamed} asks a sample web service at {SERVICE}: enter the address of yours"));
            }
            flows.entry(renamed).or_insert_with(|| flow.to_owned());
        }
        let (own, present): (DocumentMut, DocumentMut) = (own.parse()?, text.parse()?);
        for (section, entries) in own.iter().filter(|(section, _)| is_published(section)) {
            let mut added = ArrayOfTables::new();
            for entry in entries
                .as_array_of_tables()
                .into_iter()
                .flatten()
                .filter(|entry| is_wanted(section, entry))
            {
                let id = id_of(entry);
                let others = present.get(section).and_then(Item::as_array_of_tables);
                if others.into_iter().flatten().any(|other| id_of(other) == id) {
                    notes.push(format!("{section} {id} exists already, and was kept as it is"));
                } else {
                    added.push(without_sample_secrets(section, entry.clone(), &mut notes));
                }
            }
            // As text, because tables are printed at the positions that they had in their own document.
            let mut addition = DocumentMut::new();
            addition.insert(section, Item::ArrayOfTables(added));
            *text = format!("{text}\n{addition}");
        }
        notes.push("add your agents to the solution's queue".to_owned());
        Ok(notes)
    }
}

/// The call centre has its own trunks, limits and staff, and accounts at WeChat and the like cannot be sampled.
fn is_wanted(section: &str, entry: &Table) -> bool {
    match section {
        "trunk" | "call_limit" => false,
        "agent" => entry.get("role").and_then(Item::as_str) == Some("handler"),
        "channel" => ["chat", "sms", "fax"].iter().any(|kind| entry.contains_key(kind)),
        _ => true,
    }
}

fn id_of(entry: &Table) -> &str {
    ["id", "number", "name"]
        .into_iter()
        .find_map(|key| entry.get(key)?.as_str())
        .unwrap_or_default()
}

fn without_sample_secrets(section: &str, mut entry: Table, notes: &mut Vec<String>) -> Table {
    entry.decor_mut().clear();
    if entry.contains_key("fax") {
        notes.push(format!("{section} {} has a sample fax number: enter yours", id_of(&entry)));
    }
    for (key, task) in
        [("password", "set one"), ("token", "enter your gateway's address and token")]
    {
        if entry.contains_key(key) {
            entry[key] = value(format!("{:032x}", rand::random::<u128>()));
            notes.push(format!("{section} {} has a random {key}: {task}", id_of(&entry)));
        }
    }
    entry
}
