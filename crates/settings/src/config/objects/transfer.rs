//! Objects as one TOML text with flow files, and back. Comments stay with the entry below them.

use std::collections::BTreeMap;

use tandem_center::objects::{Object, ObjectKey, Objects};
use tandem_center::publication::Written;
use toml_edit::{ArrayOfTables, DocumentMut, Item};

use super::{FLOW, Kind, SECTIONS, WHOLE, in_order, of_kind};

/// The kind of the one object that keeps the comments at the end of a text.
const COMMENTS: &str = "comments";

/// Between the positions of two appended objects, so that inserting one seldom moves others.
const GAP: u64 = 1024;

/// The sections in force, with their secrets.
#[must_use]
pub fn text(objects: &Objects) -> String {
    text_of(objects, |_, object| !object.is_archived)
}

/// Some of the objects, without flows.
pub fn text_of(objects: &Objects, is_wanted: impl Fn(&ObjectKey, &Object) -> bool) -> String {
    let kinds = SECTIONS.iter().map(|kind| kind.name).chain([COMMENTS]);
    let all = kinds.flat_map(|kind| in_order(objects, kind));
    Vec::from_iter(all.filter(|(key, of)| is_wanted(key, of)).map(|(_, of)| &*of.body.0)).join("\n")
}

/// The flows in force, by name.
#[must_use]
pub fn flows(objects: &Objects) -> BTreeMap<String, String> {
    let active = of_kind(objects, FLOW).filter(|(_, flow)| !flow.is_archived);
    active.map(|(key, flow)| (key.id.to_string(), flow.body.0.to_string())).collect()
}

/// The objects after importing a valid text with its flows. Those that it lacks are archived.
#[must_use]
pub fn imported(before: &Objects, text: &str, flows: &BTreeMap<String, String>) -> Objects {
    let mut document: DocumentMut = text.parse().unwrap_or_default();
    let mut after = before.clone();
    after.values_mut().for_each(|object| object.is_archived = true);
    let mut put = |key: ObjectKey, body, position| {
        let version = before.get(&key).map_or(0, |old| old.version);
        after.insert(key, Object { version, position, is_archived: false, body });
    };
    for kind in &*SECTIONS {
        let Some(section) = document.remove(kind.name) else { continue };
        let active = of_kind(before, kind.name).filter(|(_, of)| !of.is_archived);
        let (end, mut last) = (active.map(|(_, of)| of.position).max().unwrap_or(0), 0);
        for (key, body) in split(kind, section) {
            let old = before.get(&key).filter(|old| !old.is_archived && old.position > last);
            last = old.map_or(last + if last < end { 1 } else { GAP }, |old| old.position);
            put(key, body, last);
        }
    }
    if let Some(comments) = document.trailing().as_str().filter(|of| !of.trim().is_empty()) {
        put(ObjectKey::new(COMMENTS, WHOLE), tidy_body(comments), 0);
    }
    for (name, text) in flows {
        let key = ObjectKey::new(FLOW, name);
        let position = before.get(&key).map_or(0, |old| old.position);
        put(key, Written(text.as_str().into()), position);
    }
    after
}

/// The position after all objects of a kind.
#[must_use]
pub fn next_position(objects: &Objects, kind: &str) -> u64 {
    of_kind(objects, kind).map(|(_, object)| object.position).max().unwrap_or(0) + GAP
}

/// A body without the blank lines around it, so that exporting and importing it changes nothing.
#[must_use]
pub fn tidy_body(text: &str) -> Written {
    Written(format!("{}\n", text.trim()).into())
}

/// Inline tables get headings, so that bodies can be joined in any order.
fn split(kind: &Kind, section: Item) -> Vec<(ObjectKey, Written)> {
    let object = |id: &str, item: Item| {
        let mut document = DocumentMut::new();
        document.insert(kind.name, item);
        (ObjectKey::new(kind.name, id), tidy_body(&document.to_string()))
    };
    match (section.into_array_of_tables(), kind.id_key) {
        (Ok(entries), Some(id_key)) => Vec::from_iter(entries.into_iter().map(|entry| {
            let id = entry.get(id_key).and_then(Item::as_str).unwrap_or_default().to_owned();
            object(&id, ArrayOfTables::from_iter([entry]).into())
        })),
        (Ok(entries), None) => vec![object(WHOLE, entries.into())],
        (Err(other), _) => Vec::from_iter(other.into_table().ok().map(|mut table| {
            table.set_dotted(false);
            table.set_implicit(false);
            object(WHOLE, table.into())
        })),
    }
}
