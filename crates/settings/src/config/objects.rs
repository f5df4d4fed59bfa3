//! The kinds of object, and the configuration that a set of objects describes.
//!
//! Only the bodies that have changed are parsed. `transfer` imports and exports whole texts.

mod transfer;

use std::sync::{Arc, LazyLock};

use serde::Deserialize;
use serde_json::{Value, json};
use tandem_center::directory::differences;
use tandem_center::objects::{Object, ObjectKey, Objects, PERSON};

pub use self::transfer::{flows, imported, next_position, text, text_of, tidy_body};
use super::declared::{Form, Section};
use super::entries::{Agent, Queue};
use super::{Config, Problem, check, published, redaction};

/// The kind of flows. Their bodies are flow files.
pub const FLOW: &str = "flow";

/// The id of a section that is one object, because its entries have no ids or their order decides.
pub const WHOLE: &str = "all";

/// A kind of object.
#[derive(Debug, PartialEq, Eq)]
pub struct Kind {
    /// Its section in a configuration file, or [`FLOW`].
    pub name: &'static str,
    /// The key that holds an entry's id, if each entry is an object.
    pub id_key: Option<&'static str>,
}

/// Declares the core's published sections, in the order of an export. Those of features come between the two groups.
macro_rules! sections {
    (entries { $($section:ident by $id:ident),* } whole { $($whole:ident),* }) => {
        static SECTIONS: LazyLock<Vec<Kind>> = LazyLock::new(|| {
            let entries = [$(Kind { name: stringify!($section), id_key: Some(stringify!($id)) }),*];
            let whole = [$(Kind { name: stringify!($whole), id_key: None }),*];
            entries.into_iter().chain(Section::all().filter_map(Kind::declared)).chain(whole).collect()
        });

        impl Config {
            pub(super) fn with_sections_of(&self, read: Self) -> Self {
                let mut config = Self { $($section: read.$section,)* $($whole: read.$whole,)* ..self.clone() };
                config.declared.merge(read.declared, None);
                config
            }

            /// `read` has the entries of `after` that are not in `before`.
            fn merged(&self, before: &Objects, after: &Objects, read: Self) -> Self {
                let mut config = self.clone();
                $(config.$section = splice(stringify!($section), (before, config.$section), (after, read.$section));)*
                $(if has_changed(stringify!($whole), (before, after)) {
                    config.$whole = read.$whole;
                })*
                config.declared.merge(read.declared, Some((before, after)));
                config
            }
        }
    };
}

sections! {
    entries {
        number by number, queue by id, agent by id, team by id, custom_role by id, trunk by name,
        service by id, calendar by name, phone by name, capacity by id, credential by id
    }
    whole { screen, agent_range, call_limit, class, retention, reasons, web_origin, call_page, centre }
}

/// Archived objects that old records still name.
#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub struct Archive {
    /// The people who have left.
    pub agent: Vec<Agent>,
    /// The removed queues.
    pub queue: Vec<Queue>,
}

impl Kind {
    /// None if the section belongs to each node, or is a part of another.
    fn declared(section: &Section) -> Option<Self> {
        let id_key = (section.form == Form::Objects).then_some("id");
        (section.form != Form::NodeList && !section.path.contains('.'))
            .then_some(Self { name: section.path, id_key })
    }

    /// Every kind.
    pub fn all() -> impl Iterator<Item = &'static Self> {
        SECTIONS.iter().chain([&Self { name: FLOW, id_key: None }])
    }

    /// The kind with this name.
    #[must_use]
    pub fn named(name: &str) -> Option<&'static Self> {
        Self::all().find(|kind| kind.name == name)
    }

    /// Whether its whole section is one object.
    #[must_use]
    pub fn is_whole(&self) -> bool {
        self.id_key.is_none() && self.name != FLOW
    }

    /// Whether its entries can have this key.
    #[must_use]
    pub fn has_key(&self, key: &str) -> bool {
        super::document::SCHEMA["properties"][self.name]["items"]["properties"].get(key).is_some()
    }

    /// A body as JSON: an entry's keys, the `text` of a flow, or the `entries` of a whole section.
    #[must_use]
    pub fn value_of(&self, body: &str) -> Value {
        match self.id_key {
            Some(_) => published::entries(body)[self.name][0].clone(),
            None if self.name == FLOW => json!({ "text": body }),
            None => json!({ "entries": published::entries(body)[self.name] }),
        }
    }
}

impl Config {
    /// This configuration, which describes `before`, changed to describe `after`. New objects are checked more strictly
    /// than stored ones.
    ///
    /// # Errors
    /// The result is invalid. The problems have no lines.
    pub fn with_objects(
        &self,
        before: &Objects,
        after: &Objects,
        is_new: bool,
    ) -> Result<Self, Vec<Problem>> {
        let changed = differences(before, after).filter_map(|(key, of)| Some((key, of?)));
        let changed = text(&changed.filter(|(key, of)| !is_unchanged(before, key, of)).collect());
        let read = check::read_sections(&changed, is_new, |read| self.merged(before, after, read));
        let mut config = read.map_err(|problems| {
            let problems = redaction::problems(&changed, problems).into_iter();
            Vec::from_iter(problems.map(|problem| Problem { at: None, ..problem }))
        })?;
        let [old, new] = [before, after].map(|all| all.iter().filter(|(_, of)| of.is_archived));
        if old.ne(new) {
            let archived =
                text_of(after, |key, of| of.is_archived && [PERSON, "queue"].contains(&&*key.kind));
            let archive = toml::from_str(&archived)
                .map_err(|_| vec![Problem::of_file("the archive cannot be read".to_owned())])?;
            config.archive = Arc::new(archive);
        }
        Ok(config)
    }
}

/// Whether this section belongs to the centre, and not to each node.
#[must_use]
pub fn is_published(section: &str) -> bool {
    SECTIONS.iter().any(|kind| kind.name == section)
}

/// The objects of one kind, by id.
pub fn of_kind<'a>(
    objects: &'a Objects,
    kind: &'a str,
) -> impl Iterator<Item = (&'a ObjectKey, &'a Object)> {
    objects.range(ObjectKey::new(kind, "")..).take_while(move |(key, _)| &*key.kind == kind)
}

fn in_order<'a>(
    objects: &'a Objects,
    kind: &'a str,
) -> impl Iterator<Item = (&'a ObjectKey, &'a Object)> {
    let mut all = Vec::from_iter(of_kind(objects, kind));
    all.sort_by_cached_key(|(_, object)| object.position);
    all.into_iter()
}

/// Whether a section that is one object differs between the two sets.
pub(super) fn has_changed(section: &str, (before, after): (&Objects, &Objects)) -> bool {
    let key = ObjectKey::new(section, WHOLE);
    !after.get(&key).is_some_and(|object| is_unchanged(before, &key, object))
}

fn is_unchanged(before: &Objects, key: &ObjectKey, object: &Object) -> bool {
    !object.is_archived && before.get(key).is_some_and(|old| is_same_entry(old, object))
}

fn is_same_entry(old: &Object, new: &Object) -> bool {
    !old.is_archived && old.position == new.position && old.body == new.body
}

/// The entries of `after`: the unchanged ones from `old`, and the others from `read`. Both sets are in the same order.
pub(super) fn splice<T>(
    kind: &str,
    (before, old): (&Objects, Vec<T>),
    (after, read): (&Objects, Vec<T>),
) -> Vec<T> {
    let [was, is] =
        [before, after].map(|all| in_order(all, kind).filter(|(_, of)| !of.is_archived));
    let (mut old, mut read) = (was.zip(old).peekable(), read.into_iter());
    let entries = is.filter_map(|(key, object)| {
        let place = (object.position, key);
        while old.next_if(|((key, of), _)| (of.position, *key) < place).is_some() {}
        let kept = old.next_if(|((known, of), _)| *known == key && is_same_entry(of, object));
        kept.map(|(_, entry)| entry).or_else(|| read.next())
    });
    entries.collect()
}

#[cfg(test)]
mod tests;
