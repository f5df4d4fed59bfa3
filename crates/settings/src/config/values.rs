//! The first two passes over a configuration: unknown keys, and the values of the known ones.
//!
//! Keys are compared with the schema, so that several are found at once and the nearest valid key can be named.

use serde::Deserialize;
use serde_json::Value;
use tandem_center::diagnostic::Diagnostic;
use toml::Spanned;
use toml::de::{DeTable, DeValue};

use super::declared::Declared;
use super::document::SCHEMA;
use super::{Config, Problem, messages};

/// How similar a key must be to a valid one to count as a typo (Jaro-Winkler, 1 is equal).
const NEAR: f64 = 0.7;

impl Config {
    /// What a part of a configuration says, with its defaults and without its secrets. What it refers to is not checked.
    /// Use this and not serde, which knows only the core's sections.
    ///
    /// # Errors
    /// The unknown keys, or the first wrong value.
    pub fn meaning(text: &str) -> Result<Value, Vec<Problem>> {
        let config = values(text, &parsed(text)?)?;
        let mut all = serde_json::json!(config);
        config.declared.write_to(&mut all);
        Ok(all)
    }
}

pub(super) fn parsed(text: &str) -> Result<Spanned<DeTable<'_>>, Vec<Problem>> {
    DeTable::parse(text).map_err(|error| vec![of_toml(text, &error)])
}

/// The first two passes.
pub(super) fn values(text: &str, table: &Spanned<DeTable<'_>>) -> Result<Config, Vec<Problem>> {
    let mut keys = Keys { places: Places::of(text), problems: Vec::new() };
    keys.table(table.get_ref(), &SCHEMA, "");
    if !keys.problems.is_empty() {
        keys.problems.sort_by_key(|problem| problem.at);
        return Err(keys.problems);
    }
    let (mut table, wrong) = (table.clone(), |error| vec![of_toml(text, &error)]);
    let declared = Declared::take(table.get_mut()).map_err(wrong)?;
    let config = Config::deserialize(toml::Deserializer::from(table)).map_err(wrong)?;
    Ok(Config { declared, ..config })
}

fn of_toml(text: &str, error: &toml::de::Error) -> Problem {
    let at = error.span().map(|span| Places::of(text).at(span.start));
    let message = match error.message().trim() {
        // The parser takes every bare word that begins with f or t for a misspelled boolean.
        said if said.starts_with("invalid boolean") => "expected true, false or a word in quotes",
        "wanted string or table" => "expected a word in quotes",
        said => said,
    };
    Problem::new(at, messages::of_deserializer(message))
}

/// Where the lines of a text begin, so that each of many problems is found at once.
#[derive(Debug)]
pub(super) struct Places<'a> {
    text: &'a str,
    lines: Vec<usize>,
}

impl<'a> Places<'a> {
    pub(super) fn of(text: &'a str) -> Self {
        let ends = text.match_indices('\n').map(|(newline, _)| newline + 1);
        Self { text, lines: std::iter::once(0).chain(ends).collect() }
    }

    /// Line and column of a byte, from 1; the column counts characters. Line 0 has the environment's variables.
    pub(super) fn at(&self, byte: usize) -> (usize, usize) {
        if let Some(variable) = byte.checked_sub(self.text.len() + 1) {
            return (0, variable);
        }
        let line = self.lines.partition_point(|begins| *begins <= byte);
        let before = self.lines.get(line - 1).and_then(|begins| self.text.get(*begins..byte));
        (line, before.map_or(0, |before| before.chars().count()) + 1)
    }
}

/// The first pass: keys that no struct has.
struct Keys<'a> {
    places: Places<'a>,
    problems: Vec<Problem>,
}

impl Keys<'_> {
    fn table(&mut self, table: &DeTable<'_>, schema: &Value, section: &str) {
        let Some(properties) = schema.get("properties").and_then(Value::as_object) else {
            return; // A map with free keys, or a value of the wrong kind, which serde names.
        };
        for (key, value) in table {
            let name = key.get_ref().as_ref();
            match properties.get(name) {
                Some(schema) => {
                    let inner = if section.is_empty() {
                        name.to_owned()
                    } else {
                        format!("{section}.{name}")
                    };
                    self.value(value, schema, &inner);
                }
                None => {
                    let message = unknown(name, section, properties.keys());
                    let at = Some(self.places.at(key.span().start));
                    self.problems.push(Problem::new(at, message));
                }
            }
        }
    }

    fn value(&mut self, value: &Spanned<DeValue<'_>>, schema: &Value, section: &str) {
        match value.get_ref() {
            DeValue::Table(table) => self.table(table, schema, section),
            DeValue::Array(items) => {
                for item in items {
                    self.value(item, schema.get("items").unwrap_or(&Value::Null), section);
                }
            }
            DeValue::String(_)
            | DeValue::Integer(_)
            | DeValue::Float(_)
            | DeValue::Boolean(_)
            | DeValue::Datetime(_) => (),
        }
    }
}

fn unknown<'a>(key: &str, section: &str, valid: impl Iterator<Item = &'a String>) -> Diagnostic {
    let place = if section.is_empty() { "the file".to_owned() } else { format!("[{section}]") };
    let nearest = valid
        .map(|name| (strsim::jaro_winkler(key, name), name))
        .max_by(|(left, _), (right, _)| left.total_cmp(right));
    match nearest {
        Some((likeness, name)) if likeness >= NEAR => {
            messages::config_key_misspelled(key, place, name)
        }
        Some(_) | None => messages::config_key_unknown(key, place),
    }
}
