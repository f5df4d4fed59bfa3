//! The events of calls and agents, read from the schema of the WebSocket so that the two cannot differ.

use std::sync::LazyLock;

use serde_json::Value;
use tandem_protocol::happened::EventView;
use tandem_store::views::EventKind;

static SCHEMA: LazyLock<Value> = LazyLock::new(|| schemars::schema_for!(EventView).to_value());

pub(crate) fn all() -> Vec<EventKind> {
    let kind = |variant: &'static Value| EventKind {
        subject: None,
        name: variant["properties"]["event"]["const"].as_str().unwrap_or_default(),
        description: variant["description"].as_str().unwrap_or_default(),
    };
    LazyLock::force(&SCHEMA)["oneOf"].as_array().into_iter().flatten().map(kind).collect()
}
