//! What generators of clients need beyond the derived schemas: stable names, plain enums, and integers of the right size.

use serde_json::{Map, Value};

use super::names::pascal;

const DEFINITIONS: &str = "#/components/schemas/";

/// Whether an answer of this schema is a page or an array.
pub(super) fn is_list(schema: &Value) -> bool {
    let name = schema["$ref"].as_str().and_then(|reference| reference.strip_prefix(DEFINITIONS));
    schema["type"] == "array" || name.is_some_and(|name| name.starts_with("PageOf"))
}

/// Documented words are derived as a `oneOf` of constants. A generator takes each for any string, and its client then
/// refuses every value as ambiguous.
pub(super) fn flatten_enums(definitions: &mut Map<String, Value>) {
    for schema in definitions.values_mut().filter_map(Value::as_object_mut) {
        let Some(variants) = schema.get("oneOf").and_then(Value::as_array) else { continue };
        let words = variants.iter().map(|variant| variant["const"].as_str());
        let Some(words) = words.collect::<Option<Vec<_>>>() else { continue };
        let names = words.iter().map(|word| word.replace('-', "_").to_uppercase());
        let descriptions =
            variants.iter().map(|one| one["description"].as_str().unwrap_or_default());
        let keys: [(&str, Value); 4] = [
            ("type", "string".into()),
            ("x-enum-varnames", names.collect()),
            ("x-enum-descriptions", descriptions.collect()),
            ("enum", words.into()),
        ];
        schema.remove("oneOf");
        schema.extend(keys.map(|(key, value)| (key.to_owned(), value)));
    }
}

/// Names each variant of an enum after its tag, as in `DoAccept`. A generator would number them, and a new variant
/// would change what `DoOneOf17` means.
pub(super) fn title_variants(definitions: &mut Map<String, Value>) {
    for (name, schema) in definitions {
        for variant in schema.get_mut("oneOf").and_then(Value::as_array_mut).into_iter().flatten() {
            let Some(properties) = variant["properties"].as_object() else { continue };
            let tag = properties.values().find_map(|property| property["const"].as_str());
            // Without a tag, the variant is an object whose one key is its name.
            let Some(word) = tag.or_else(|| variant["required"][0].as_str()) else { continue };
            let title = format!("{name}{}", pascal(word));
            variant["title"] = title.into();
        }
    }
}

/// Corrects every schema within a value.
pub(super) fn correct_scalars(value: &mut Value) {
    if let Value::Array(items) = value {
        items.iter_mut().for_each(correct_scalars);
    } else if let Value::Object(object) = value {
        // OpenAPI has no unsigned formats. For an unknown one generators choose 32 bits, too few for a time.
        let format = object.get("format").and_then(Value::as_str);
        if let Some(exact @ ("uint" | "uint32" | "uint64" | "int")) = format {
            let exact = Value::from(exact);
            object.insert("x-format".to_owned(), exact);
            object.insert("format".to_owned(), "int64".into());
        }
        // Generators know a map only by `additionalProperties`.
        if let Some(Value::Object(patterns)) = object.remove("patternProperties") {
            object.extend(
                patterns.into_values().map(|values| ("additionalProperties".to_owned(), values)),
            );
        }
        // It says nothing, and a generated Python client would send the text "null".
        if object.get("default") == Some(&Value::Null) {
            object.remove("default");
        }
        object.values_mut().for_each(correct_scalars);
    }
}
