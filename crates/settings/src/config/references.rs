//! Which objects refer to which, and which queues the numbers lead to.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use schemars::JsonSchema;
use serde::Serialize;
use serde_json::Value;
use tandem_center::objects::{ObjectKey, Objects, PERSON};

use super::Config;
use super::declared::Section;
use super::objects::FLOW;
use super::published::entries;

/// In place of a kind: the value is a number, or names its kind, as in `queue:sales`.
const DESTINATION: &str = "destination";

/// The referring kind, the kind that it refers to, and the keys. Those of flows are keys of a step.
const REFERENCES: &[(&str, &str, &str)] = &[
    ("number", FLOW, "flow when.flow"),
    ("number", "queue", "queue when.queue"),
    ("number", PERSON, "agent when.agent"),
    ("number", "service", "service when.service"),
    ("number", "calendar", "when.open when.closed"),
    ("number", DESTINATION, "to when.to"),
    ("queue", DESTINATION, "overflow overflow_full overflow_wait overflow_empty overflow_closed"),
    ("queue", PERSON, "member.agent"),
    ("queue", "queue", "ring.queues"),
    ("queue", "calendar", "calendar"),
    ("queue", FLOW, "after_flow waiting_flow"),
    (PERSON, "queue", "queues supervises"),
    (PERSON, DESTINATION, "forward_busy forward_no_answer forward_signed_out"),
    (PERSON, "team", "team"),
    (PERSON, "custom_role", "custom_role"),
    ("agent_range", "queue", "queues"),
    ("team", PERSON, "lead"),
    ("service", DESTINATION, "fallback"),
    ("capacity", PERSON, "people"),
    ("retention", "queue", "queue"),
    ("call_page", "queue", "queues"),
    ("call_limit", PERSON, "only"),
    ("call_limit", FLOW, "only"),
    ("call_limit", "trunk", "only"),
    (FLOW, "queue", "queue"),
    (FLOW, "calendar", "cases.calendar"),
    (FLOW, "service", "service"),
    (FLOW, "credential", "credential"),
    (FLOW, DESTINATION, "number"),
];

/// [`REFERENCES`], and the same for the sections of features.
fn references() -> impl Iterator<Item = (&'static str, &'static str, &'static str)> {
    let declared = Section::all().flat_map(|section| {
        let own = section.references.iter().map(|&(to, keys)| (section.path, to, keys));
        own.chain((!section.step_keys.is_empty()).then_some((
            FLOW,
            section.path,
            section.step_keys,
        )))
    });
    REFERENCES.iter().copied().chain(declared)
}

/// Something that refers to an object.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, JsonSchema)]
pub struct ObjectUse {
    /// A kind of object, `campaign` or `inbox_rule`.
    pub kind: String,
    /// Its id.
    pub id: String,
    /// The key with the reference. For a flow, the step.
    pub key: String,
    /// Its name for people, if it has one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
}

/// The objects in force that refer to `target`.
#[must_use]
pub fn uses(objects: &Objects, target: &ObjectKey) -> Vec<ObjectUse> {
    let mut found = BTreeSet::new();
    let candidates =
        objects.iter().filter(|(_, of)| !of.is_archived && of.body.0.contains(&*target.id));
    for (user, object) in candidates {
        let (kind, body) = (&*user.kind, entries(&object.body.0));
        let keys = if kind == FLOW {
            let steps = steps(&body).filter(|(_, step)| !keys_to(target, FLOW, step).is_empty());
            Vec::from_iter(steps.map(|(name, _)| name.as_str()))
        } else {
            let all = body[kind].as_array().into_iter().flatten();
            all.flat_map(|entry| keys_to(target, kind, entry)).collect()
        };
        found.extend(keys.into_iter().map(|key| ObjectUse {
            kind: kind.to_owned(),
            id: user.id.to_string(),
            key: key.to_owned(),
            name: name_in(kind, &body),
        }));
    }
    Vec::from_iter(found)
}

/// An object's name for people, or else its id.
#[must_use]
pub fn title(objects: &Objects, key: &ObjectKey) -> String {
    let name = objects.get(key).and_then(|of| name_in(&key.kind, &entries(&of.body.0)));
    name.unwrap_or_else(|| key.id.to_string())
}

impl Config {
    /// The queues that somebody serves who is not suspended.
    #[must_use]
    pub fn staffed_queues(&self) -> BTreeSet<&str> {
        let people = self.agent.iter().filter(|of| !of.suspended).flat_map(|of| &of.queues);
        let ranges = self.agent_range.iter().flat_map(|range| &range.queues);
        people.chain(ranges).map(|queue| queue.as_str()).collect()
    }

    /// Whether a number leads to a queue with agents, directly or through these flows.
    #[must_use]
    pub fn reaches_staffed_queue(&self, flows: &BTreeMap<Arc<str>, Arc<str>>) -> bool {
        let mut next = Vec::new();
        for number in &self.number {
            let rules = number.when.iter().map(|rule| (&rule.queue, &rule.flow, &rule.to));
            for (queue, flow, to) in rules.chain([(&number.queue, &number.flow, &number.to)]) {
                next.extend(queue.iter().map(|id| format!("queue:{id}")));
                next.extend(flow.iter().map(|name| format!("flow:{name}")));
                next.extend(to.iter().map(ToString::to_string));
            }
        }
        let (staffed, mut unread) = (self.staffed_queues(), flows.clone());
        while let Some(to) = next.pop() {
            if to.strip_prefix("queue:").is_some_and(|queue| staffed.contains(queue)) {
                return true;
            }
            if let Some(text) = to.strip_prefix("flow:").and_then(|name| unread.remove(name)) {
                next.extend(steps(&entries(&text)).filter_map(|(_, step)| exit_of(step)));
            }
        }
        false
    }
}

/// The destination to which a step sends the caller.
fn exit_of(step: &Value) -> Option<String> {
    match step["do"].as_str()? {
        "enqueue" => Some(format!("queue:{}", step["queue"].as_str()?)),
        "transfer" => step["number"].as_str().map(str::to_owned),
        _ => None,
    }
}

fn steps(flow: &Value) -> impl Iterator<Item = (&String, &Value)> {
    flow["steps"].as_object().into_iter().flatten()
}

fn name_in(kind: &str, body: &Value) -> Option<String> {
    let entry = &body[kind][0];
    let has_name = !super::objects::Kind::named(kind)?.is_whole();
    let names = [&body["title"], &entry["label"], &entry["name"], &entry["login"]];
    names.into_iter().find_map(Value::as_str).filter(|_| has_name).map(str::to_owned)
}

/// The keys of an entry or a step that refer to `target`.
fn keys_to(target: &ObjectKey, kind: &str, entry: &Value) -> Vec<&'static str> {
    let mut found = Vec::new();
    for (_, to, paths) in references().filter(|(from, ..)| *from == kind) {
        let applies = match (kind, to) {
            ("call_limit", _) => entry["per"] == to,
            (FLOW, DESTINATION) => entry["do"] == "transfer",
            _ => true,
        };
        let is_target = |text: &str| {
            let named = if to == DESTINATION { destination(text) } else { (to, text) };
            applies && named == (&*target.kind, &*target.id)
        };
        let paths = paths.split(' ').filter(|path| has(entry, path, &is_target));
        found.extend(paths.filter_map(|path| path.split('.').next()));
    }
    found
}

/// Its kind and id.
fn destination(text: &str) -> (&str, &str) {
    match text.split_once(':') {
        Some(("person", id)) => (PERSON, id),
        Some(("voicemail", id)) => ("queue", id),
        Some(named) => named,
        None => ("number", text),
    }
}

/// Whether a text at this path passes the test. The path leads through lists.
fn has(value: &Value, path: &str, test: &dyn Fn(&str) -> bool) -> bool {
    if let Some(items) = value.as_array() {
        return items.iter().any(|item| has(item, path, test));
    }
    match path.split_once('.').unwrap_or((path, "")) {
        ("", _) => value.as_str().is_some_and(test),
        (key, rest) => has(&value[key], rest, test),
    }
}
