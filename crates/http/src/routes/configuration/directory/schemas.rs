//! The schemas of entries and of their changes. Both follow from the configuration's structs, so a new key needs no work here.

use std::borrow::Cow;
use std::marker::PhantomData;

use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value, json};
use tandem_settings::config::published::secret_keys;

use super::change::Section;

/// An entry as it is read.
#[derive(Serialize)]
#[serde(transparent, bound = "")]
pub(super) struct Shown<T>(pub(super) Value, #[serde(skip)] pub(super) PhantomData<T>);

/// The keys to set.
#[derive(Deserialize)]
#[serde(transparent, bound = "")]
pub(super) struct Keys<T>(pub(super) Map<String, Value>, #[serde(skip)] PhantomData<T>);

/// Without the keys that name files, which other nodes do not have.
fn properties<T: Section>(generator: &mut SchemaGenerator) -> Map<String, Value> {
    let schema = T::json_schema(generator).to_value();
    let mut properties = schema["properties"].as_object().cloned().unwrap_or_default();
    properties.retain(|key, _| !key.ends_with("_file"));
    properties
}

impl<T: Section> JsonSchema for Shown<T> {
    fn schema_name() -> Cow<'static, str> {
        format!("{}Entry", T::NAME).into()
    }

    fn json_schema(generator: &mut SchemaGenerator) -> Schema {
        let mut properties = properties::<T>(generator);
        properties.retain(|key, _| !secret_keys(T::KEY).contains(&key.as_str()));
        let description =
            format!("An entry of `[[{}]]` in the configuration, with its defaults.", T::KEY);
        json_schema!({ "description": description, "type": "object", "properties": properties, "required": ["id"] })
    }
}

impl<T: Section> JsonSchema for Keys<T> {
    fn schema_name() -> Cow<'static, str> {
        format!("{}EntryChange", T::NAME).into()
    }

    fn json_schema(generator: &mut SchemaGenerator) -> Schema {
        let mut properties = properties::<T>(generator);
        for property in properties.values_mut().filter_map(Value::as_object_mut) {
            // A generated client would send the default, and overwrite what is there.
            property.remove("default");
        }
        properties["id"]["description"] = json!("If given, it must be the id in the path.");
        json_schema!({
            "description": "The keys to set. Keys that are left out keep their values, and `null` removes one.",
            "type": "object", "properties": properties, "additionalProperties": false,
        })
    }
}
