//! The sections of the configuration that features declare.
//!
//! A feature implements [`Setting`] for the struct of one entry, and names it in [`crate::settings!`]. Files, the
//! environment, objects, secrets, references and the generated reference then treat it like a section of the core. The
//! linker collects the declarations, so that whatever reads a configuration needs no list of features.

use std::any::Any;
use std::fmt::Debug;
use std::path::Path;
use std::sync::LazyLock;

#[doc(hidden)]
pub use inventory;
use schemars::{JsonSchema, SchemaGenerator};
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};
use tandem_center::diagnostic::Diagnostic;
use tandem_center::objects::Objects;
use toml::Spanned;
use toml::de::{DeTable, DeValue, ValueDeserializer};

use super::objects::{has_changed, splice};
use super::types::Secret;
use super::{Checker, Config};

/// Declares types of [`Setting`] to every program that links this crate.
#[macro_export]
macro_rules! settings {
    ($($setting:ty),+) => {$(
        $crate::config::declared::inventory::submit! { $crate::config::declared::Declaration::of::<$setting>() }
    )+};
}

/// An entry of a section that a feature owns.
pub trait Setting:
    Any + Clone + Debug + DeserializeOwned + Serialize + JsonSchema + Send + Sync
{
    /// Its section.
    const SECTION: Section;

    /// Notes what is wrong with the section's entries in this configuration. Ids are checked already.
    fn check(all: &[Self], config: &Config, checker: &mut Checker<'_>);

    /// The value of its key `id`, if entries have one.
    fn id(&self) -> Option<&str> {
        None
    }

    /// The first of the section's secrets, and the file that it may be in.
    fn secret(&mut self) -> Option<(&mut Option<Secret>, Option<&Path>)> {
        None
    }

    /// Takes over what it needs from the node's own sections.
    fn complete(&mut self, _config: &Config) {}

    /// The number at which it receives faxes.
    fn fax_number(&self) -> Option<&str> {
        None
    }

    /// The problem, if it names a flow that does not exist.
    fn missing_flow(&self, _exists: &dyn Fn(&str) -> bool) -> Option<Diagnostic> {
        None
    }
}

/// Where a section is, and what the core must know of it.
#[derive(Clone, Copy, Debug)]
pub struct Section {
    /// Its key, such as `unit`, or `centre.backups` within a table of the core.
    pub path: &'static str,
    /// How it is written and stored.
    pub form: Form,
    /// Its description in the schema.
    pub about: &'static str,
    /// The keys of an entry that hold secrets. The first may also be in the file that `KEY_file` names.
    pub secrets: &'static [&'static str],
    /// The kinds of object that an entry refers to, each with its keys, separated by spaces.
    pub references: &'static [(&'static str, &'static str)],
    /// The keys of flow steps that refer to an entry, separated by spaces.
    pub step_keys: &'static str,
    /// The keys of an entry that the oldest served version lacks, each with the version that has it. The empty key stands for
    /// the whole section. They are published only when all nodes read them.
    pub new_keys: &'static [(&'static str, u8)],
}

/// How a section is written and stored.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Form {
    /// A list of the centre. Each entry has an `id`, and is an object.
    Objects,
    /// A list of the centre that is stored whole.
    List,
    /// One optional table of the centre.
    Table,
    /// A list in each node's own file.
    NodeList,
}

impl Section {
    /// Without secrets and references.
    #[must_use]
    pub const fn new(path: &'static str, form: Form, about: &'static str) -> Self {
        Self { path, form, about, secrets: &[], references: &[], step_keys: "", new_keys: &[] }
    }

    /// Those of this program, by path.
    pub fn all() -> impl Iterator<Item = &'static Self> {
        DECLARATIONS.iter().map(|declared| &declared.section)
    }
}

/// What [`crate::settings!`] hands to the linker.
#[doc(hidden)]
#[derive(Debug)]
pub struct Declaration {
    section: Section,
    empty: fn() -> Box<dyn Entries>,
}

inventory::collect!(Declaration);

static DECLARATIONS: LazyLock<Vec<&Declaration>> = LazyLock::new(|| {
    let mut all = Vec::from_iter(inventory::iter::<Declaration>);
    all.sort_by_key(|declared| declared.section.path);
    let is_unique = all.is_sorted_by(|one, next| one.section.path < next.section.path);
    assert!(is_unique, "two features declare the same section");
    all
});

impl Declaration {
    #[must_use]
    pub const fn of<T: Setting>() -> Self {
        Self { section: T::SECTION, empty: || Box::new(Vec::<T>::new()) }
    }
}

/// The entries of every declared section.
#[derive(Debug)]
pub struct Declared(Vec<Box<dyn Entries>>);

impl Default for Declared {
    fn default() -> Self {
        Self(DECLARATIONS.iter().map(|declared| (declared.empty)()).collect())
    }
}

impl Clone for Declared {
    fn clone(&self) -> Self {
        Self(self.0.iter().map(|entries| entries.cloned()).collect())
    }
}

impl Declared {
    /// Removes the declared sections from a table and reads them.
    pub(super) fn take(table: &mut DeTable<'_>) -> Result<Self, toml::de::Error> {
        let mut all = Self::default();
        for entries in &mut all.0 {
            if let Some(value) = remove(table, entries.section().path) {
                entries.read(value)?;
            }
        }
        Ok(all)
    }

    /// Adds the sections to the schema of the core's.
    pub(super) fn describe(schema: &mut Value, generator: &mut SchemaGenerator) {
        for entries in Self::default().0 {
            let (section, mut own) = (entries.section(), entries.schema(generator));
            let default = if section.form == Form::Table { Value::Null } else { json!([]) };
            (own["description"], own["default"]) = (section.about.into(), default.clone());
            if let Some((outer, key)) = section.path.split_once('.') {
                let outer = &mut schema["properties"][outer];
                (outer["properties"][key], outer["default"][key]) = (own, default);
            } else {
                schema["properties"][section.path] = own;
            }
        }
    }

    /// Adds the entries to the JSON of the core's sections, each list under its path.
    pub(super) fn write_to(&self, all: &mut Value) {
        self.0.iter().for_each(|entries| all[entries.section().path] = entries.json());
    }

    /// Takes the centre's sections from `read`. With a change of objects, `read` has only the entries that are new.
    pub(super) fn merge(&mut self, read: Self, change: Option<(&Objects, &Objects)>) {
        for (own, read) in self.0.iter_mut().zip(read.0) {
            let Section { path, form, .. } = own.section();
            let kind = path.split_once('.').map_or(path, |(outer, _)| outer);
            match (form, change) {
                (Form::NodeList, _) => (),
                (Form::Objects, Some(change)) => own.splice(read, change),
                (_, Some(change)) if !has_changed(kind, change) => (),
                _ => *own = read,
            }
        }
    }

    /// Reads the secrets that are in files.
    pub(super) fn read_secrets(&mut self, checker: &mut Checker<'_>, folder: Option<&Path>) {
        self.0.iter_mut().for_each(|entries| entries.read_secrets(checker, folder));
    }

    /// The first secret of each entry of a section.
    pub(super) fn secrets(&self, path: &str) -> Vec<Option<Secret>> {
        let section = self.0.iter().filter(|entries| entries.section().path == path);
        section.flat_map(|entries| entries.secrets()).collect()
    }

    pub(super) fn check(&self, config: &Config, checker: &mut Checker<'_>) {
        self.0.iter().for_each(|entries| entries.check(config, checker));
    }
}

/// An entry that receives faxes.
#[derive(Clone, Debug)]
pub struct FaxLine {
    /// The entry's id.
    pub id: String,
    /// Its number.
    pub number: String,
}

impl Config {
    /// The entries of a feature's section.
    #[must_use]
    pub fn all<T: Setting>(&self) -> &[T] {
        let mut sections = self.declared.0.iter().map(|entries| &**entries as &dyn Any);
        let entries = sections.find_map(<dyn Any>::downcast_ref::<Vec<T>>);
        entries.expect("`settings!` names every type of setting")
    }

    /// The entry with this id.
    #[must_use]
    pub fn find<T: Setting>(&self, id: &str) -> Option<&T> {
        self.all::<T>().iter().find(|entry| entry.id() == Some(id))
    }

    /// A section of the form [`Form::Table`], if it is given.
    #[must_use]
    pub fn table<T: Setting>(&self) -> Option<&T> {
        self.all().first()
    }

    /// The ids in a feature's section, for those who cannot know its type.
    #[must_use]
    pub fn ids(&self, path: &str) -> Vec<String> {
        let section = self.declared.0.iter().filter(|entries| entries.section().path == path);
        section.flat_map(|entries| entries.ids()).map(str::to_owned).collect()
    }

    /// The problems of the features' entries that name a flow which does not exist.
    #[must_use]
    pub fn missing_flows(&self, exists: &dyn Fn(&str) -> bool) -> Vec<Diagnostic> {
        self.declared.0.iter().flat_map(|entries| entries.missing_flows(exists)).collect()
    }

    /// Lets the features' entries and the core's sections learn what they need of each other.
    pub(super) fn complete_declared(&mut self) {
        let mut declared = std::mem::take(&mut self.declared);
        declared.0.iter_mut().for_each(|entries| entries.complete(self));
        self.fax_lines = declared.0.iter().flat_map(|entries| entries.fax_lines()).collect();
        self.declared = declared;
    }
}

fn remove<'a>(table: &mut DeTable<'a>, path: &str) -> Option<Spanned<DeValue<'a>>> {
    let Some((outer, rest)) = path.split_once('.') else { return table.remove(path) };
    let DeValue::Table(inner) = table.get_mut(outer)?.get_mut() else { return None };
    remove(inner, rest)
}

/// A `Vec` of some [`Setting`].
trait Entries: Any + Debug + Send + Sync {
    fn section(&self) -> Section;
    fn cloned(&self) -> Box<dyn Entries>;
    fn json(&self) -> Value;
    fn schema(&self, generator: &mut SchemaGenerator) -> Value;
    fn read(&mut self, value: Spanned<DeValue<'_>>) -> Result<(), toml::de::Error>;
    fn splice(&mut self, read: Box<dyn Entries>, change: (&Objects, &Objects));
    fn read_secrets(&mut self, checker: &mut Checker<'_>, folder: Option<&Path>);
    fn secrets(&self) -> Vec<Option<Secret>>;
    fn complete(&mut self, config: &Config);
    fn check(&self, config: &Config, checker: &mut Checker<'_>);
    fn ids(&self) -> Vec<&str>;
    fn fax_lines(&self) -> Vec<FaxLine>;
    fn missing_flows(&self, exists: &dyn Fn(&str) -> bool) -> Vec<Diagnostic>;
}

impl<T: Setting> Entries for Vec<T> {
    fn section(&self) -> Section {
        T::SECTION
    }

    fn cloned(&self) -> Box<dyn Entries> {
        Box::new(self.clone())
    }

    fn json(&self) -> Value {
        json!(self)
    }

    fn schema(&self, generator: &mut SchemaGenerator) -> Value {
        match T::SECTION.form {
            Form::Table => generator.subschema_for::<Option<T>>().to_value(),
            Form::Objects | Form::List | Form::NodeList => {
                generator.subschema_for::<Self>().to_value()
            }
        }
    }

    fn read(&mut self, value: Spanned<DeValue<'_>>) -> Result<(), toml::de::Error> {
        let value = ValueDeserializer::from(value);
        *self = match T::SECTION.form {
            Form::Table => vec![T::deserialize(value)?],
            Form::Objects | Form::List | Form::NodeList => serde::Deserialize::deserialize(value)?,
        };
        Ok(())
    }

    fn splice(&mut self, read: Box<dyn Entries>, (before, after): (&Objects, &Objects)) {
        let read: Box<dyn Any> = read;
        let read = read
            .downcast::<Self>()
            .expect("every configuration has its sections in the same order");
        *self = splice(T::SECTION.path, (before, std::mem::take(self)), (after, *read));
    }

    fn read_secrets(&mut self, checker: &mut Checker<'_>, folder: Option<&Path>) {
        let Some(key) = T::SECTION.secrets.first().map(|key| format!("{key}_file")) else { return };
        for (at, entry) in self.iter_mut().enumerate() {
            if let Some((secret, file)) = entry.secret() {
                checker.secret((T::SECTION.path, Some(at), &key), folder, file, secret);
            }
        }
    }

    fn secrets(&self) -> Vec<Option<Secret>> {
        self.iter().map(|entry| entry.clone().secret()?.0.take()).collect()
    }

    fn complete(&mut self, config: &Config) {
        self.iter_mut().for_each(|entry| entry.complete(config));
    }

    fn check(&self, config: &Config, checker: &mut Checker<'_>) {
        checker.unique(T::SECTION.path, "id", self.ids().into_iter());
        T::check(self, config, checker);
    }

    fn ids(&self) -> Vec<&str> {
        self.iter().filter_map(T::id).collect()
    }

    fn fax_lines(&self) -> Vec<FaxLine> {
        let line = |entry: &T| {
            Some(FaxLine { number: entry.fax_number()?.to_owned(), id: entry.id()?.to_owned() })
        };
        self.iter().filter_map(line).collect()
    }

    fn missing_flows(&self, exists: &dyn Fn(&str) -> bool) -> Vec<Diagnostic> {
        self.iter().filter_map(|entry| entry.missing_flow(exists)).collect()
    }
}

#[cfg(test)]
mod tests;
