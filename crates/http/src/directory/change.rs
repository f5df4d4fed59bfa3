//! One change as edits of the configuration's text, and the words for what is wrong with the result. No I/O.

use schemars::JsonSchema;
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::{Map, Value, json};
use tandem_node::publishing::Fault;
use tandem_protocol::error::ErrorBody;
use tandem_settings::config::edits::{Edit, Entry};
use tandem_settings::config::entries::{Agent, Queue};
use tandem_settings::config::published::entries;
use tandem_settings::config::staff::Team;
use tandem_settings::config::types::Name;
use tandem_settings::passwords::PASSWORD_BYTES_MAX;

use super::{entry_invalid, entry_needed};

/// Keys that are written and never read.
pub(super) const SECRETS: [&str; 3] = ["password", "password_hash", "phone_password"];

/// Faults that an error names. It counts the others.
const FAULTS_MAX: usize = 10;

/// A section whose entries are changed one at a time.
pub(super) trait Section: DeserializeOwned + Serialize + JsonSchema + 'static {
    /// Its key in the configuration.
    const KEY: &str;
    /// What its schemas are named after.
    const NAME: &str;
}

impl Section for Agent {
    const KEY: &str = "agent";
    const NAME: &str = "Person";
}

impl Section for Team {
    const KEY: &str = "team";
    const NAME: &str = "Team";
}

impl Section for Queue {
    const KEY: &str = "queue";
    const NAME: &str = "Queue";
}

pub(super) fn listed<'a>(entries: &'a Value, section: &str) -> &'a [Value] {
    entries[section].as_array().map_or(&[], Vec::as_slice)
}

/// An entry with its defaults and without its secrets; none if it is invalid.
pub(super) fn view<T: Section>(entry: &Value) -> Option<Value> {
    let mut view = json!(T::deserialize(entry).ok()?);
    view.as_object_mut()?.retain(|_, value| !value.is_null());
    Some(view)
}

#[derive(Clone)]
pub(super) enum Action {
    /// `null` removes a key.
    Set(Map<String, Value>),
    /// `detach`: with a person's numbers, their settings in queues, and their lead of teams.
    Remove { detach: bool },
}

#[derive(Clone)]
pub(super) struct Change {
    pub(super) section: &'static str,
    pub(super) id: String,
    action: Action,
    view: fn(&Value) -> Option<Value>,
}

impl Change {
    pub(super) fn new<T: Section>(id: &str, action: Action) -> Result<Self, ErrorBody> {
        let rule =
            "an id has 1 to 64 Latin letters, digits, '.', '_' or '-'; `name` takes any text";
        id.parse::<Name>().map_err(|_| entry_invalid(rule))?;
        if let Action::Set(keys) = &action {
            if keys.get("id").is_some_and(|given| given != id) {
                return Err(entry_invalid("the id in the body differs from that in the path"));
            }
            // Such a key would vanish before the configuration's check sees it.
            let is_unknown = |key: &str| {
                let read = T::deserialize(json!({ key: null }));
                read.is_err_and(|error| error.to_string().starts_with("unknown field"))
            };
            if let Some((key, _)) = keys.iter().find(|(key, to)| to.is_null() && is_unknown(key)) {
                return Err(entry_invalid(format!("unknown key `{key}`")));
            }
            let password = keys.get("password").and_then(Value::as_str);
            if password.is_some_and(|password| !(1..=PASSWORD_BYTES_MAX).contains(&password.len()))
            {
                return Err(entry_invalid(format!(
                    "a password has 1 to {PASSWORD_BYTES_MAX} bytes"
                )));
            }
        }
        Ok(Self { section: T::KEY, id: id.to_owned(), action, view: view::<T> })
    }

    pub(super) fn is_removal(&self) -> bool {
        matches!(self.action, Action::Remove { .. })
    }

    pub(super) fn find<'a>(&self, entries: &'a Value) -> Option<&'a Value> {
        listed(entries, self.section).iter().find(|entry| entry["id"] == *self.id)
    }

    /// Whether its entry means something else in `after`. Writing a default down changes nothing.
    pub(super) fn differs(&self, before: &Value, after: &Value) -> bool {
        let meaning = |entry: &Value| ((self.view)(entry), SECRETS.map(|key| entry[key].clone()));
        self.find(before).map(meaning) != self.find(after).map(meaning)
    }

    /// Makes the change in `entries`, and returns the edits that make it in their text.
    pub(super) fn make(&self, entries: &mut Value) -> Vec<Edit> {
        let (id, mut edits) = (&*self.id, Vec::new());
        if !self.is_removal() && self.find(entries).is_none() {
            let (section, value) = (&mut entries[self.section], json!({ "id": id }));
            let mut all = section.as_array_mut().map(std::mem::take).unwrap_or_default();
            edits.push(edit(self.section, all.len(), &value));
            all.push(value);
            *section = all.into();
        }
        let mut rewrite =
            |section, is_meant: &dyn Fn(&Value) -> bool, change: &dyn Fn(&mut Value)| {
                let Some(all) = entries[section].as_array_mut() else { return };
                // From the end, so that a removal moves none of the entries that are still to be edited.
                for (index, entry) in
                    all.iter_mut().enumerate().rev().filter(|(_, entry)| is_meant(entry))
                {
                    change(entry);
                    edits.push(edit(section, index, entry));
                }
                all.retain(|entry| !entry.is_null());
            };
        rewrite(self.section, &|entry| entry["id"] == id, &|entry| match &self.action {
            Action::Set(keys) => set(entry, keys),
            Action::Remove { .. } => *entry = Value::Null,
        });
        if matches!(self.action, Action::Remove { detach: true }) {
            let is_theirs = |entry: &Value| entry["agent"] == id;
            rewrite("number", &is_theirs, &|number| *number = Value::Null);
            rewrite("team", &|team| team["lead"] == id, &|team| team["lead"] = Value::Null);
            rewrite("queue", &|queue| listed(queue, "member").iter().any(is_theirs), &|queue| {
                queue["member"] =
                    listed(queue, "member").iter().filter(|of| !is_theirs(of)).cloned().collect();
            });
        }
        edits
    }

    /// The error for the faults of the edited text. The sender has not seen that, so it names entries and not lines.
    pub(super) fn refusal(&self, text: &str, faults: &[Fault]) -> ErrorBody {
        let entries = entries(text);
        let named = faults.iter().take(FAULTS_MAX).map(|fault| {
            let flow = fault.flow.as_ref().map(|flow| format!("flow {flow}: "));
            flow.or_else(|| place(text, &entries, fault.line?)).unwrap_or_default() + &fault.message
        });
        let more =
            (faults.len() > FAULTS_MAX).then(|| format!("and {} more", faults.len() - FAULTS_MAX));
        let problems = Vec::from_iter(named.chain(more)).join("; ");
        if self.is_removal() { entry_needed(&self.id, problems) } else { entry_invalid(problems) }
    }
}

fn edit(section: &str, index: usize, value: &Value) -> Edit {
    Edit { key: section.to_owned(), entry: Some(Entry::Number(index)), value: value.clone() }
}

fn set(entry: &mut Value, keys: &Map<String, Value>) {
    let Some(entry) = entry.as_object_mut() else { return };
    // These are two forms of one value.
    let forms = ["password", "password_hash"];
    if forms.iter().any(|form| keys.contains_key(*form)) {
        entry.retain(|key, _| !forms.contains(&key.as_str()));
    }
    // A custom role overrides the preset, so a demotion would otherwise have no effect.
    if keys.contains_key("role") {
        entry.remove("custom_role");
    }
    entry.extend(keys.clone());
    entry.retain(|_, value| !value.is_null());
}

/// The entry and the key at a line, as in `agent ana, queues: `.
fn place(text: &str, entries: &Value, line: usize) -> Option<String> {
    let lines: Vec<_> = text.lines().take(line).map(str::trim).collect();
    let headings =
        lines.iter().filter_map(|line| Some(line.strip_prefix("[[")?.split_once("]]")?.0));
    let section = headings.clone().rfind(|heading| !heading.contains('.'))?;
    let entry = &entries[section][headings.filter(|heading| *heading == section).count() - 1];
    let name = ["id", "number", "name"].iter().find_map(|key| entry[key].as_str());
    let name = name.map(|name| format!(" {name}")).unwrap_or_default();
    let key = lines.last()?.split_once('=').map(|(key, _)| format!(", {}", key.trim()));
    Some(format!("{section}{name}{}: ", key.unwrap_or_default()))
}
