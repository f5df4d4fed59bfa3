//! Environment variables that replace keys of the node's file: `TANDEM__CLUSTER__LISTEN` is `[cluster] listen`.
//!
//! They are put into the parsed file before it is checked, so the same rules apply to both. Each gets a
//! position behind the end of the text, by which a problem is traced back to its variable.

use std::fs;
use std::ops::Range;

use serde_json::Value;
use toml::Spanned;
use toml::de::{DeArray, DeTable, DeValue};

use super::check::Problem;
use super::document::SCHEMA;
use super::objects::is_published;

/// How the names of these variables begin.
pub const PREFIX: &str = "TANDEM__";

/// A variable with this ending names a file that holds the value.
const FROM_FILE: &str = "__FILE";

/// A list of 255 members fits. A larger file is the wrong one.
const FILE_BYTES_MAX: u64 = 64 << 10;

/// One variable.
pub(super) struct Variable {
    pub(super) name: String,
    /// The sections, and then the key.
    path: Vec<String>,
    value: String,
}

/// The variables among these that set a key, in the order of their names. An empty one counts as not set.
pub(super) fn read(
    environment: impl IntoIterator<Item = (String, String)>,
) -> Result<Vec<Variable>, Vec<Problem>> {
    let (mut variables, mut problems) = (Vec::new(), Vec::new());
    for (name, value) in environment {
        let Some(keys) = name.strip_prefix(PREFIX).filter(|_| !value.is_empty()) else { continue };
        let (keys, value) = match keys.strip_suffix(FROM_FILE) {
            Some(keys) => (keys, content(&value)),
            None => (keys, Ok(value)),
        };
        let path: Vec<String> = keys.split("__").map(str::to_lowercase).collect();
        let value = match &path[..] {
            [section, ..] if is_published(section) => Err(format!(
                "[{section}] is the same on all nodes: set it under Admin or in the file"
            )),
            _ if variables.iter().any(|other: &Variable| other.path == path) => {
                Err("another variable sets the same key".to_owned())
            }
            _ => value,
        };
        match value {
            Ok(value) => variables.push(Variable { name, path, value }),
            Err(why) => problems.push(Problem::of_file(format!("{name}: {why}"))),
        }
    }
    variables.sort_by(|one, other| one.name.cmp(&other.name));
    if problems.is_empty() { Ok(variables) } else { Err(problems) }
}

fn content(file: &str) -> Result<String, String> {
    let unreadable = |error| format!("{file} cannot be read: {error}");
    if fs::metadata(file).map_err(unreadable)?.len() > FILE_BYTES_MAX {
        return Err(format!("{file} is larger than {FILE_BYTES_MAX} bytes"));
    }
    let text = fs::read_to_string(file).map_err(unreadable)?;
    let text = text.trim_start_matches('\u{feff}').trim();
    if text.is_empty() { Err(format!("{file} is empty")) } else { Ok(text.to_owned()) }
}

/// Sets the keys in the table of a text of `length` bytes. Variable `n` gets the position `length + 1 + n`.
pub(super) fn apply<'a>(
    variables: &'a [Variable],
    table: &mut DeTable<'a>,
    length: usize,
) -> Result<(), Vec<Problem>> {
    for (at, variable) in (length + 1..).zip(variables) {
        variable
            .set(table, &(at..at))
            .map_err(|why| vec![Problem::of_file(format!("{}: {why}", variable.name))])?;
    }
    Ok(())
}

impl Variable {
    fn set<'a>(&'a self, mut table: &mut DeTable<'a>, span: &Range<usize>) -> Result<(), String> {
        let Some((key, sections)) = self.path.split_last() else { return Ok(()) };
        let mut schema: &Value = &SCHEMA;
        for section in sections {
            schema = &schema["properties"][section];
            let empty = || Spanned::new(span.clone(), DeValue::Table(DeTable::new()));
            let name = Spanned::new(span.clone(), section.as_str().into());
            let DeValue::Table(inner) = table.entry(name).or_insert_with(empty).get_mut() else {
                return Err(format!("{section} is not a section; set it as a whole"));
            };
            table = inner;
        }
        // A secret replaces the file's way of giving it, too.
        let bare = key.strip_suffix("_file").unwrap_or(key);
        for replaced in [bare, &format!("{bare}_file")] {
            table.remove(replaced);
        }
        let value = value(&self.value, &schema["properties"][key], span)?;
        table.insert(Spanned::new(span.clone(), key.as_str().into()), value);
        Ok(())
    }
}

/// Text needs no quotes, and a list of texts or numbers needs only commas. Anything else is written as in TOML.
fn value<'a>(
    text: &'a str,
    schema: &Value,
    span: &Range<usize>,
) -> Result<Spanned<DeValue<'a>>, String> {
    let takes = |kind: &str| {
        let kinds = &schema["type"];
        kinds == kind || kinds.as_array().is_some_and(|kinds| kinds.contains(&kind.into()))
    };
    let parsed = DeValue::parse(text).map(Spanned::into_inner);
    let is_list = matches!(parsed, Ok(DeValue::Array(_))) || text.starts_with("[{");
    let is_toml = takes("array") && is_list || takes("object") && text.starts_with('{');
    let value = match parsed {
        Err(error) if is_toml => return Err(error.message().trim().to_owned()),
        Ok(parsed) if is_toml => parsed,
        _ if takes("array") => {
            let items = text.split(',').map(|item| value(item.trim(), &schema["items"], span));
            DeValue::Array(items.collect::<Result<DeArray<'a>, String>>()?)
        }
        Ok(parsed) if ["integer", "number", "boolean"].into_iter().any(takes) => parsed,
        _ => DeValue::String(text.into()),
    };
    Ok(placed(value, span))
}

/// The value with every part of it at this position.
fn placed<'a>(value: DeValue<'a>, span: &Range<usize>) -> Spanned<DeValue<'a>> {
    let inner = |value: Spanned<DeValue<'a>>| placed(value.into_inner(), span);
    let value = match value {
        DeValue::Array(items) => DeValue::Array(items.into_iter().map(inner).collect()),
        DeValue::Table(table) => {
            let key = |key: Spanned<_>| Spanned::new(span.clone(), key.into_inner());
            DeValue::Table(table.into_iter().map(|(name, of)| (key(name), inner(of))).collect())
        }
        plain @ (DeValue::String(_)
        | DeValue::Integer(_)
        | DeValue::Float(_)
        | DeValue::Boolean(_)
        | DeValue::Datetime(_)) => plain,
    };
    Spanned::new(span.clone(), value)
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::super::Config;
    use super::super::sections::Failover;

    const FILE: &str = "[node]\nid = 1\n[cluster]\nsecret_file = 'absent'\n";

    fn read(variables: &[(&str, &str)]) -> Result<Config, String> {
        let all = variables.iter().map(|(name, value)| (name.to_string(), value.to_string()));
        let secret = ("TANDEM__CLUSTER__SECRET".to_owned(), "1234567890123456".to_owned());
        Config::parse_with(FILE, Path::new("node.toml"), all.chain([secret]))
            .map_err(|error| error.to_string())
    }

    #[test]
    fn variables_replace_keys_of_every_type() {
        let id = tempfile::NamedTempFile::new().unwrap();
        std::fs::write(id.path(), "\u{feff}2\r\n").unwrap();
        let config = read(&[
            ("TANDEM__NODE__ID__FILE", id.path().to_str().unwrap()),
            ("TANDEM__NODE__DATA", "2027"),
            ("TANDEM__NODE__URL", ""),
            ("TANDEM__SIP__UDP", "[::1]:5060, 127.0.0.2:5060"),
            ("TANDEM__SIP__TCP", "[]"),
            ("TANDEM__SIP__ADVERTISED", "203.0.113.7"),
            ("TANDEM__SIP__REQUIRE_AUTHENTICATION", "true"),
            ("TANDEM__CLUSTER__FAILOVER", "fast"),
            ("TANDEM__CLUSTER__LISTEN", "0.0.0.0:7000"),
            ("TANDEM__CLUSTER__TOKENS__SECRET", "[not a list, just text]"),
            ("TANDEM__CLUSTER__MEMBER", "[{id=2, address='node2:7000', http='node2:8080'}]"),
            ("TANDEM_LOG", "debug"),
        ])
        .unwrap();
        assert_eq!((config.node.id.get(), &*config.node.data), (2, Path::new("2027")));
        assert_eq!(config.sip.udp, ["[::1]:5060", "127.0.0.2:5060"].map(|at| at.parse().unwrap()));
        assert!(config.sip.tcp.is_empty() && config.sip.require_authentication == Some(true));
        assert!(config.sip.advertised.is_some() && config.node.url.is_none());
        assert_eq!(config.cluster.failover, Failover::Fast);
        assert_eq!(config.cluster_secret().unwrap().reveal(), "1234567890123456");
        assert_eq!(config.cluster.token_secrets(), [b"[not a list, just text]"]);
        assert_eq!(config.cluster.member[0].address.to_string(), "node2:7000");
        assert_eq!(config.variables.len(), 11);
        assert_eq!(
            &*config.text.0, FILE,
            "no secret of the environment is passed on with the text"
        );
    }

    #[test]
    fn a_problem_names_its_variable() {
        for (name, value, why) in [
            ("TANDEM__NODE__IDD", "2", "the nearest valid key is `id`"),
            ("TANDEM__NOD__ID", "2", "the nearest valid key is `node`"),
            ("TANDEM__NODE__ID", "two", "invalid type"),
            ("TANDEM__NODE__ID", "0", "0"),
            ("TANDEM__NODE__ID__FILE", "/absent", "/absent cannot be read"),
            ("TANDEM__CLUSTER__MEMBER", "[{id=1, address='node1'}]", "not a host with a port"),
            ("TANDEM__CLUSTER__MEMBER", "[{id=1", "inline table"),
            ("TANDEM__CLUSTER__TOKENS__SECRET", "short", "shorter than 16 bytes"),
            ("TANDEM__QUEUE", "[{id='q'}]", "set it under Admin"),
        ] {
            let error = read(&[(name, value)]).unwrap_err();
            assert!(error.starts_with(&format!("node.toml: {name}: ")), "{error}");
            assert!(error.contains(why), "{error}");
        }
    }
}
