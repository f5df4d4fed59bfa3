//! Tests of the whole configuration, which only the program knows: the core's sections and those of all features.

use std::collections::BTreeSet;
use std::path::Path;

use serde_json::Value;
use tandem_center::flow::{Operation, StepKind};
use tandem_codec::Format;
use tandem_settings::config::{Config, markdown, published};

use super::openapi::is_current;

#[test]
fn the_reference_is_current() {
    is_current("docs/reference/configuration.md", &markdown());
}

#[test]
fn the_schema_of_what_is_published_is_current() {
    is_current(
        "docs/configuration.schema.json",
        &(serde_json::to_string_pretty(&published::schema()).unwrap() + "\n"),
    );
}

#[test]
fn the_shipped_files_make_valid_directories() {
    for file in ["config/node.toml", "config/bench.toml", "config/cluster/node1.toml"] {
        let config = Config::load(Path::new(file)).unwrap();
        let flows = config.number.iter().filter_map(|entry| entry.flow.as_ref());
        let flows = flows.chain(config.queue.iter().filter_map(|q| q.waiting_flow.as_ref()));
        let flows = flows.map(|name| (name.as_str().into(), "".into())).collect();
        assert_eq!(config.directory(flows).check(), Ok(()), "{file}");
    }
}

/// The dotted keys of all passwords below a schema.
fn passwords(schema: &Value) -> Vec<String> {
    let properties = schema.get("items").unwrap_or(schema)["properties"].as_object();
    let below = |(key, inner): (&String, &Value)| match inner["format"] == "password" {
        true => vec![key.clone()],
        false => passwords(inner).iter().map(|rest| format!("{key}.{rest}")).collect(),
    };
    properties.into_iter().flatten().flat_map(below).collect()
}

#[test]
fn the_history_and_the_editor_get_no_key_that_the_schema_calls_a_password() {
    let keys = passwords(&published::schema());
    assert!(keys.contains(&"channel.aes_key".to_owned()), "{keys:?}");
    for key in keys {
        let (section, key) = key.split_once('.').unwrap();
        let shown = published::shown(&format!("[[{section}]]\n{key} = 'hunter2'"));
        assert!(shown.contains(published::UNCHANGED), "{section} {key}: {shown}");
    }
}

#[test]
fn operations_keep_their_released_numbers_and_names() {
    let released =
        ["customer", "find", "urge", "rate", "open", "notify", "ask", "bot", "query", "compare"];
    for (number, name) in (0..).zip(released) {
        let operation: Operation = serde_json::from_value(name.into()).unwrap();
        assert_eq!(serde_json::json!(operation), name);
        assert_eq!(Format::Legacy.encode(&operation), [number]);
        for format in [Format::Legacy, Format::Tagged] {
            assert_eq!(format.decode(&format.encode(&operation)), Ok(operation));
        }
    }
}

#[test]
fn no_two_features_declare_the_same_step_or_operation() {
    let (mut kinds, mut names, mut numbers) = (BTreeSet::new(), BTreeSet::new(), BTreeSet::new());
    assert!(StepKind::all().all(|kind| kinds.insert(kind.name)));
    for operation in Operation::all() {
        assert!(
            names.insert(operation.name()) && numbers.insert(Format::Legacy.encode(&operation)),
            "{operation:?}"
        );
    }
}
