//! `src/protocol.rs` is what `docs/cti-schema.json` says, and `src/subjects.rs` what `docs/openapi.json` does.
//! With `TANDEM_WRITE_DOCS` set they are written.
//!
//! Knows the part of JSON Schema that the schema uses, and fails on anything else.

#![allow(clippy::unwrap_used, reason = "a test that cannot go on should end")]

use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::fs;
use std::path::Path;

use serde_json::{Map, Value, json};

/// Enums that a client sends: the node reads no others, so there is none to leave room for.
const SENT: [&str; 2] = ["ClientFrame", "Do"];

const HEAD: &str = "//! WHAT, as the node's schema has them.
//!
//! Made from `SCHEMA`: do not edit by hand. Run
//! `make generated` when that has changed.

#![allow(clippy::large_enum_variant, reason = \"a frame is read, handled and dropped\")]

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
";

/// What the paths of subjects have in them.
const SUBJECTS: [&str; 4] = ["/customers", "/orders", "/partners", "/files"];

#[test]
fn the_types_are_those_of_the_schema() {
    let from = "docs/cti-schema.json";
    is_current(
        "src/protocol.rs",
        ("The frames of the WebSocket", from),
        read(from)["$defs"].as_object().unwrap(),
    );
}

#[test]
fn the_types_of_subjects_are_those_of_the_description() {
    let from = "docs/openapi.json";
    let (description, mut types) = (read(from), Map::new());
    let paths = description["paths"].as_object().unwrap().iter();
    let paths = paths.filter(|(path, _)| SUBJECTS.iter().any(|subject| path.contains(subject)));
    let mut open: Vec<&Value> = paths.map(|(_, operations)| operations).collect();
    while let Some(node) = open.pop() {
        for name in node
            .to_string()
            .split("#/components/schemas/")
            .skip(1)
            .filter_map(|rest| rest.split('"').next())
        {
            let node = &description["components"]["schemas"][name];
            open.extend(
                types.insert(name.to_owned(), optional(node.clone())).is_none().then_some(node),
            );
        }
    }
    // Errors are those of the WebSocket.
    types.retain(|name, _| !name.starts_with("Error"));
    is_current("src/subjects.rs", ("The bodies of the records' subjects in HTTP", from), &types);
}

/// Another type that may be left out has no default here.
fn optional(mut node: Value) -> Value {
    let required = node["required"].as_array().cloned().unwrap_or_default();
    for (name, field) in
        node.get_mut("properties").and_then(Value::as_object_mut).into_iter().flatten()
    {
        if field["$ref"].is_string() && !required.contains(&json!(name)) {
            *field = json!({ "description": field["description"], "anyOf": [field, { "type": "null" }] });
        }
    }
    node
}

fn read(file: &str) -> Value {
    serde_json::from_str(&fs::read_to_string(Path::new("../..").join(file)).unwrap()).unwrap()
}

fn is_current(file: &str, (what, from): (&str, &str), types: &Map<String, Value>) {
    let mut text = HEAD.replace("WHAT", what).replace("SCHEMA", from);
    if !types.contains_key("ErrorBody") {
        text.push_str("\nuse crate::protocol::ErrorBody;\n");
    }
    for (name, node) in types {
        definition(&mut text, name, node);
    }
    let file = Path::new(file);
    if std::env::var_os("TANDEM_WRITE_DOCS").is_some() {
        fs::write(file, &text).unwrap();
    }
    let is = fs::read_to_string(file).unwrap();
    assert!(is == text, "the schema has changed: see the head of {}", file.display());
}

fn definition(text: &mut String, name: &str, node: &Value) {
    text.push('\n');
    docs(text, "", node);
    let words = node["enum"].as_array().map(|words| described(words, &node["x-enum-descriptions"]));
    let Some(variants) = words.as_ref().or(node["oneOf"].as_array()) else {
        text.push_str("#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]\n");
        writeln!(text, "pub struct {name} {{").unwrap();
        fields(text, "    pub ", node, None);
        return text.push_str("}\n");
    };
    if variants.iter().all(|variant| variant["const"].is_string()) {
        text.push_str(
            "#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]\n\
             #[serde(rename_all = \"kebab-case\")]\n",
        );
        writeln!(text, "pub enum {name} {{").unwrap();
        for variant in variants {
            docs(text, "    ", variant);
            let word = variant["const"].as_str().unwrap();
            if word.contains('_') {
                writeln!(text, "    #[serde(rename = {word:?})]").unwrap();
            }
            writeln!(text, "    {},", pascal(word)).unwrap();
        }
        return text.push_str("}\n");
    }
    let tag = tag(&variants[0]);
    text.push_str("#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]\n");
    writeln!(text, "#[serde(tag = \"{tag}\", rename_all = \"kebab-case\")]").unwrap();
    writeln!(text, "pub enum {name} {{").unwrap();
    for variant in variants {
        tagged(text, &tag, variant);
    }
    if !SENT.contains(&name) {
        text.push_str(
            "    /// Something that a newer node says.\n    #[serde(other)]\n    Unknown,\n",
        );
    }
    text.push_str("}\n");
}

/// The words of an `enum` as variants.
fn described(words: &[Value], descriptions: &Value) -> Vec<Value> {
    let variant =
        |(at, word): (usize, &Value)| json!({ "const": word, "description": descriptions[at] });
    words.iter().enumerate().map(variant).collect()
}

/// The property that says which variant it is.
fn tag(variant: &Value) -> String {
    let properties = variant["properties"].as_object().unwrap();
    let tags = properties.iter().find(|(_, value)| value["const"].is_string());
    tags.expect("variants are told apart by a constant").0.clone()
}

fn tagged(text: &mut String, tag: &str, variant: &Value) {
    let properties = variant["properties"].as_object().unwrap();
    docs(text, "    ", variant);
    let name = pascal(properties[tag]["const"].as_str().unwrap());
    if let Some(of) = variant["$ref"].as_str() {
        assert_eq!(properties.len(), 1, "{name} is a type and has more");
        writeln!(text, "    {name}({}),", referred(of)).unwrap();
    } else if properties.len() == 1 {
        writeln!(text, "    {name},").unwrap();
    } else {
        writeln!(text, "    {name} {{").unwrap();
        fields(text, "        ", variant, Some(tag));
        text.push_str("    },\n");
    }
}

fn fields(text: &mut String, before: &str, node: &Value, tag: Option<&str>) {
    let empty = Map::new();
    let properties = node["properties"].as_object().unwrap_or(&empty);
    let required = node["required"].as_array().into_iter().flatten();
    let required: BTreeSet<&str> = required.map(|name| name.as_str().unwrap()).collect();
    let indent = before.trim_end_matches("pub ");
    for (name, value) in properties.iter().filter(|(name, _)| Some(name.as_str()) != tag) {
        docs(text, indent, value);
        let of = type_of(value);
        if !required.contains(name.as_str()) {
            let skip = match of.split('<').next().unwrap() {
                "Option" => ", skip_serializing_if = \"Option::is_none\"",
                "Vec" => ", skip_serializing_if = \"Vec::is_empty\"",
                "BTreeMap" => ", skip_serializing_if = \"BTreeMap::is_empty\"",
                _ => "",
            };
            writeln!(text, "{indent}#[serde(default{skip})]").unwrap();
        }
        let name = if name == "type" { "r#type" } else { name };
        writeln!(text, "{before}{name}: {of},").unwrap();
    }
}

fn type_of(node: &Value) -> String {
    let is_annotation = |key: &String| ["description", "default"].contains(&key.as_str());
    if *node == true || node.as_object().is_some_and(|keys| keys.keys().all(is_annotation)) {
        return "serde_json::Value".to_owned();
    }
    if let Some(of) = node["$ref"].as_str() {
        return referred(of);
    }
    if let Some([of, null]) = node["anyOf"].as_array().map(Vec::as_slice) {
        assert_eq!(null["type"], "null", "{node}");
        // Boxed, so that a `Result` with an error stays small.
        return format!("Option<{}>", type_of(of).replace("ErrorReason", "Box<ErrorReason>"));
    }
    if let Some([of, null]) = node["type"].as_array().map(Vec::as_slice) {
        assert_eq!(null, "null", "{node}");
        let mut inner = node.clone();
        inner["type"] = of.clone();
        return format!("Option<{}>", type_of(&inner));
    }
    match (node["type"].as_str(), node.get("x-format").unwrap_or(&node["format"]).as_str()) {
        (Some("string"), _) => "String".to_owned(),
        (Some("boolean"), _) => "bool".to_owned(),
        (Some("integer"), Some("uint") | None) => "u64".to_owned(),
        (Some("integer"), Some(format)) => format.replace("uint", "u").replace("int", "i"),
        (Some("array"), _) => format!("Vec<{}>", type_of(&node["items"])),
        (Some("object"), _) if node["additionalProperties"].is_object() => {
            format!("BTreeMap<String, {}>", type_of(&node["additionalProperties"]))
        }
        _ => panic!("the schema has something new: {node}"),
    }
}

fn referred(reference: &str) -> String {
    reference.rsplit('/').next().unwrap().to_owned()
}

fn pascal(kebab: &str) -> String {
    let word = |word: &str| word[..1].to_uppercase() + &word[1..];
    kebab.split(['-', '_']).map(word).collect()
}

fn docs(text: &mut String, indent: &str, node: &Value) {
    for line in node["description"].as_str().unwrap_or("See its fields.").lines() {
        writeln!(text, "{}", format!("{indent}/// {line}").trim_end()).unwrap();
    }
}
