//! The kinds of step that features declare.
//!
//! `apply` reads flows from their text and gets no list of features, so the linker collects the declarations.

use std::fmt;

#[doc(hidden)]
pub use inventory;
use serde::de::{self, EnumAccess, VariantAccess as _, Visitor};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

/// Declares a [`StepKind`] to every program that links this crate.
#[macro_export]
macro_rules! flow_step {
    ($kind:expr) => {
        $crate::flow::declared::inventory::submit! { $kind }
    };
}

/// A kind of step that a feature runs. Each also has the keys `next`, `on_failure` and `on_unavailable`.
#[derive(Debug, PartialEq, Eq)]
pub struct StepKind {
    /// The value of the key `do`.
    pub name: &'static str,
    /// What it can ask for. If there are several, the key `verb` chooses, and the first is the default.
    pub verbs: &'static [StepVerb],
    /// The variables that it sets, from the result's fields of the same names.
    pub sets: &'static [&'static str],
    /// Whether the key `save` can set more.
    pub has_save: bool,
}

inventory::collect!(StepKind);

/// One thing that a step can ask for. The values of its keys are templates.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct StepVerb {
    /// What the feature is asked.
    pub operation: Operation,
    /// The keys that it needs.
    pub required: &'static [&'static str],
    /// It needs exactly one of these keys. If it has none, the error names the last.
    pub one_of: &'static [&'static str],
    /// The keys that it may have.
    pub optional: &'static [&'static str],
    /// The optional key whose value is a table, which becomes the request's `fields`.
    pub table: Option<&'static str>,
    /// Whether it does something that the flow cannot undo.
    pub changes_something: bool,
}

/// What a flow asks of a feature. JSON stores its name and the state its number, so a released one keeps both.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Operation {
    name: &'static str,
    number: u32,
}

impl StepKind {
    /// Those of this program, in no particular order.
    pub fn all() -> impl Iterator<Item = &'static Self> {
        inventory::iter::<Self>.into_iter()
    }
}

impl StepVerb {
    /// Without keys, and changing nothing.
    #[must_use]
    pub const fn of(operation: Operation) -> Self {
        Self {
            operation,
            required: &[],
            one_of: &[],
            optional: &[],
            table: None,
            changes_something: false,
        }
    }

    fn all() -> impl Iterator<Item = &'static Self> {
        StepKind::all().flat_map(|kind| kind.verbs)
    }
}

impl Operation {
    /// Ask a customer in writing, and wait for the answer.
    pub const ASK: Self = Self::new("ask", 6);
    /// Let the bot answer in writing.
    pub const BOT: Self = Self::new("bot", 7);
    /// Read a row of a database. Since version 5.
    pub const QUERY: Self = Self::new("query", 8);
    /// Compare secret input for a `branch`. Since version 7.
    pub const COMPARE: Self = Self::new("compare", 9);

    /// No other operation may have this name or this number.
    #[must_use]
    pub const fn new(name: &'static str, number: u32) -> Self {
        Self { name, number }
    }

    /// Those of this program.
    pub fn all() -> impl Iterator<Item = Self> {
        let own = [Self::ASK, Self::BOT, Self::QUERY, Self::COMPARE];
        own.into_iter().chain(StepVerb::all().map(|verb| verb.operation))
    }

    /// Its name in flows.
    #[must_use]
    pub fn name(self) -> &'static str {
        self.name
    }

    pub(super) fn changes_something(self) -> bool {
        StepVerb::all().any(|verb| verb.operation == self && verb.changes_something)
    }
}

/// It is stored like a variant of an enum.
impl Serialize for Operation {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_unit_variant("Operation", self.number, self.name)
    }
}

impl<'de> Deserialize<'de> for Operation {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_enum("Operation", &[], Lookup)
    }
}

/// Finds an operation by its name or its number.
struct Lookup;

impl<'de> de::DeserializeSeed<'de> for Lookup {
    type Value = Operation;

    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<Operation, D::Error> {
        deserializer.deserialize_identifier(self)
    }
}

impl<'de> Visitor<'de> for Lookup {
    type Value = Operation;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("the operation of a flow step")
    }

    fn visit_enum<A: EnumAccess<'de>>(self, data: A) -> Result<Operation, A::Error> {
        let (operation, variant) = data.variant_seed(self)?;
        variant.unit_variant().map(|()| operation)
    }

    fn visit_u64<E: de::Error>(self, number: u64) -> Result<Operation, E> {
        let found = Operation::all().find(|known| u64::from(known.number) == number);
        found.ok_or_else(|| E::invalid_value(de::Unexpected::Unsigned(number), &self))
    }

    fn visit_str<E: de::Error>(self, name: &str) -> Result<Operation, E> {
        let found = Operation::all().find(|known| known.name == name);
        found.ok_or_else(|| E::invalid_value(de::Unexpected::Str(name), &self))
    }
}
