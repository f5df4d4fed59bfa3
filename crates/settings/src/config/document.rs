//! The reference of the configuration, made from the structs that read it.
//!
//! `docs/reference/configuration.md` is what [`markdown`] returns; a test fails when it is not, and writes
//! the new text when `TANDEM_WRITE_DOCS` is set.

use std::fmt::Write as _;
use std::sync::LazyLock;

use schemars::generate::SchemaSettings;
use serde_json::{Map, Value};

use super::Config;

/// The JSON Schema of a configuration, everything inlined. Every check of a configuration reads it.
pub(super) static SCHEMA: LazyLock<Value> = LazyLock::new(|| {
    let mut settings = SchemaSettings::draft2020_12();
    settings.inline_subschemas = true;
    let mut generator = settings.into_generator();
    let mut schema = generator.root_schema_for::<Config>().to_value();
    super::declared::Declared::describe(&mut schema, &mut generator);
    schema
});

const HEAD: &str = "# Configuration

Made from the doc comments in `crates/settings/src/config/` and in the features' settings; do not edit by hand. Run
`make generated` after a change there.

`tandem run --config FILE` reads one TOML file. Without one, the call centre of
`config/node.toml` runs on loopback. Every section and every key with a default may be left out.
A key that does not exist, a value outside its limits, a reference to something that does not
exist or a file of a secret that cannot be read stops the node with file, line and column;
`tandem ctl check-config FILE` says the same without starting.

Inputs (flows, prompts, music, files of secrets) with a relative path are looked up from the
folder of the configuration file; outputs (data, recordings) from the working directory.
`--data DIR` replaces `node.data`. The environment variable `TANDEM_LOG` replaces `log.filter`.

## Environment variables

`TANDEM__SECTION__KEY` replaces a key of the file, so that several nodes can share one file. Note the
double underscores. The objects that all nodes share, such as people and queues, cannot be set this way.

| variable | sets |
|---|---|
| `TANDEM__NODE__ID=2` | `[node] id` |
| `TANDEM__SIP__UDP=10.0.0.2:5060,10.1.0.2:5060` | a list |
| `TANDEM__CLUSTER__MEMBER=[{id=1,address='node1:7000'}]` | a list of tables, written as in TOML |
| `TANDEM__CLUSTER__TOKENS__SECRET=…` | a key of an inner section; it also replaces `secret_file` |
| `TANDEM__NODE__ID__FILE=/etc/node-id` | any key, from a file of at most 64 KiB |

An empty variable counts as not set. `tandem check` reads the variables too, and a node logs their names
when it starts. Backups hold the file, but not the variables.
";

/// The reference as Markdown.
#[must_use]
pub fn markdown() -> String {
    let mut text = HEAD.to_owned();
    for (name, section) in properties(&SCHEMA) {
        match section.get("items") {
            Some(items) => {
                table(&mut text, &format!("[[{name}]]"), items);
                inner_tables(&mut text, name, items);
            }
            None => {
                table(&mut text, &format!("[{name}]"), section);
                inner_tables(&mut text, name, section);
            }
        }
    }
    text
}

/// The tables within a section, and its lists of them.
fn inner_tables(text: &mut String, name: &str, section: &Value) {
    for (key, inner) in properties(section) {
        if let Some(items) = inner.get("items").filter(|items| is_table(items)) {
            table(text, &format!("[[{name}.{key}]]"), items);
        } else if is_table(inner) {
            table(text, &format!("[{name}.{key}]"), inner);
        }
    }
}

fn is_table(schema: &Value) -> bool {
    schema.get("properties").is_some()
}

fn properties(schema: &Value) -> impl Iterator<Item = (&String, &Value)> {
    schema.get("properties").and_then(Value::as_object).into_iter().flat_map(Map::iter)
}

fn table(text: &mut String, title: &str, schema: &Value) {
    let _ = write!(text, "\n## {title}\n\n{}\n", describe(schema));
    let required: Vec<&str> = schema
        .get("required")
        .and_then(Value::as_array)
        .into_iter()
        .flatten()
        .filter_map(Value::as_str)
        .collect();
    for (key, value) in properties(schema) {
        if is_table(value.get("items").unwrap_or(value)) {
            continue; // It has a section of its own.
        }
        let mut facts = vec![kind(value)];
        match value.get("default") {
            _ if required.contains(&key.as_str()) => facts.push("**required**".to_owned()),
            None | Some(Value::Null) => facts.push("optional".to_owned()),
            Some(default) => facts.push(format!("default `{default}`")),
        }
        let _ = write!(text, "\n- **`{key}`** — {}. {}", facts.join(", "), describe(value));
    }
    text.push('\n');
}

/// The doc comment, its lines joined.
fn describe(schema: &Value) -> String {
    let description = schema.get("description").and_then(Value::as_str).unwrap_or_default();
    description.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// The type in words: `integer 3 to 300 seconds`, `one of "agent", "supervisor"`.
fn kind(schema: &Value) -> String {
    if let Some(choices) = choices(schema) {
        return format!("one of {}", choices.join(", "));
    }
    if let Some(item) = schema.get("items") {
        return format!("list of {}", kind(item));
    }
    let name = match schema.get("type") {
        Some(Value::String(name)) => name.clone(),
        Some(Value::Array(names)) => {
            let names = names.iter().filter_map(Value::as_str).filter(|name| *name != "null");
            names.collect::<Vec<_>>().join(" or ")
        }
        _ => inner(schema).map_or_else(|| "value".to_owned(), kind),
    };
    let name = if name == "object" { of_free_keys(schema).to_owned() } else { name };
    let limit = |key| schema.get(key).and_then(Value::as_i64);
    let unit = schema.get("x-unit").and_then(Value::as_str).unwrap_or_default();
    match (limit("minimum"), limit("maximum")) {
        (Some(low), Some(high)) => format!("{name} {low} to {high} {unit}").trim_end().to_owned(),
        _ => name,
    }
}

/// What a table is called whose keys are free.
fn of_free_keys(schema: &Value) -> &'static str {
    let by_pattern = schema.get("patternProperties").and_then(Value::as_object);
    let values = by_pattern.and_then(|all| all.values().next());
    let values = values.or_else(|| schema.get("additionalProperties"));
    let holds_lists = values.is_some_and(|values| values.get("items").is_some());
    if holds_lists { "table of lists" } else { "table of text" }
}

/// What an optional value holds when it is there.
fn inner(schema: &Value) -> Option<&Value> {
    schema
        .get("anyOf")?
        .as_array()?
        .iter()
        .find(|choice| choice.get("type") != Some(&"null".into()))
}

fn choices(schema: &Value) -> Option<Vec<String>> {
    if let Some(names) = schema.get("enum").and_then(Value::as_array) {
        return Some(names.iter().map(|name| format!("`{name}`")).collect());
    }
    let variants = schema.get("oneOf")?.as_array()?;
    let describe = |variant: &Value| match (variant.get("const"), variant.get("description")) {
        (Some(name), Some(Value::String(words))) => {
            let words = words.split_whitespace().collect::<Vec<_>>().join(" ");
            Some(format!("`{name}` ({})", words.trim_end_matches('.')))
        }
        (Some(name), _) => Some(format!("`{name}`")),
        (None, _) => None,
    };
    variants.iter().map(describe).collect()
}
