//! The committed descriptions of the HTTP and WebSocket interfaces are those of this program, and generators of
//! clients can use them. `make openapi` checks the same with a real generator.

use std::collections::BTreeSet;
use std::sync::LazyLock;
use std::{env, fs};

use serde_json::{Value, json};
use tandem_http::openapi::text;
use tandem_protocol::frame;

use super::FEATURES;

static DESCRIPTION: LazyLock<Value> =
    LazyLock::new(|| serde_json::from_str(&text(FEATURES)).unwrap());

#[test]
fn the_description_is_current() {
    is_current("docs/openapi.json", &text(FEATURES));
}

#[test]
fn the_schema_of_the_websocket_is_current() {
    let text = serde_json::to_string_pretty(&frame::schema()).unwrap() + "\n";
    is_current("docs/cti-schema.json", &text);
}

#[test]
fn every_reference_leads_somewhere() {
    let text = DESCRIPTION.to_string();
    for reference in text.split("\"#/components/schemas/").skip(1) {
        let name = reference.split('"').next().unwrap();
        assert!(DESCRIPTION["components"]["schemas"][name].is_object(), "{name}");
    }
}

#[test]
fn every_operation_has_a_name_of_its_own_and_a_tag() {
    let mut names = BTreeSet::new();
    for operation in operations() {
        let name = operation["operationId"].as_str().unwrap();
        let is_camel_case = name.starts_with(char::is_lowercase)
            && name.chars().all(|character| character.is_ascii_alphanumeric());
        assert!(is_camel_case, "{name}");
        assert!(names.insert(name), "two routes are called {name}: give one `.named(…)`");
        let tag = operation["tags"][0].as_str().unwrap();
        assert!(tag.chars().all(|character| matches!(character, 'a'..='z' | '-')), "{tag}");
    }
    assert!(names.len() > 130);
}

/// Types of the same name are numbered in the order of the routes, so a new route would change what a name means.
#[test]
fn no_schema_is_numbered() {
    let (frames, mut numbered) = (json!(frame::schema()), Vec::new());
    for schemas in [&DESCRIPTION["components"]["schemas"], &frames["$defs"]] {
        for name in schemas.as_object().unwrap().keys() {
            if name.ends_with(char::is_numeric) {
                numbered.push(name.as_str());
            }
        }
    }
    assert_eq!(numbered, [""; 0], "two types have one name: rename the new one");
}

/// Generators make a class of each variant, and number those that have no name of their own.
#[test]
fn every_variant_with_fields_has_a_name_of_its_own() {
    let schemas = DESCRIPTION["components"]["schemas"].as_object().unwrap();
    let mut names: BTreeSet<_> = schemas.keys().map(String::as_str).collect();
    let variants = schemas.values().filter_map(|schema| schema["oneOf"].as_array()).flatten();
    for variant in variants.filter(|variant| variant["properties"].is_object()) {
        assert!(variant["title"].as_str().is_some_and(|title| names.insert(title)), "{variant}");
    }
    assert!(names.contains("DoAccept"));
}

#[test]
fn words_are_plain_enums_and_no_default_is_null() {
    let schemas = DESCRIPTION["components"]["schemas"].as_object().unwrap();
    let roles = json!(["service", "handler", "agent", "supervisor", "administrator"]);
    assert_eq!(schemas["Role"]["enum"], roles);
    for (name, schema) in schemas {
        let mut variants = schema["oneOf"].as_array().into_iter().flatten();
        assert!(variants.all(|variant| variant["type"] != "string"), "{name}: document each word");
    }
    assert!(!DESCRIPTION.to_string().contains("\"default\":null"));
}

#[test]
fn times_have_64_bits_for_generators() {
    let expires = &DESCRIPTION["components"]["schemas"]["LoginAnswer"]["properties"]["expires"];
    assert_eq!((&expires["format"], &expires["x-format"]), (&json!("int64"), &json!("uint64")));
}

#[test]
fn uploads_and_downloads_are_declared_as_bytes() {
    let bytes = json!({ "schema": { "type": "string", "format": "binary" } });
    let uploads = [
        "uploadFile",
        "uploadVisitorFile",
        "putPrompt",
        "importCustomers",
        "importOrders",
        "importQuestions",
        "importKnowledgeArchive",
        "convertDocument",
    ];
    for name in uploads {
        let content = &operation(name)["requestBody"]["content"];
        assert_eq!(content, &json!({ "application/octet-stream": bytes }), "{name}");
    }
    let downloads = [
        ("getOrderFile", "*/*"),
        ("getRecording", "audio/mpeg"),
        ("exportCdrs", "text/csv"),
        ("exportKnowledgeArchive", "application/zip"),
    ];
    for (name, media_type) in downloads {
        assert_eq!(operation(name)["responses"]["200"]["content"][media_type], bytes, "{name}");
    }
}

#[test]
fn every_operation_says_how_it_is_authorized() {
    let schemes = &DESCRIPTION["components"]["securitySchemes"];
    for operation in operations() {
        let ways = operation["security"].as_array().unwrap().iter();
        let mut names = ways.flat_map(|way| way.as_object().unwrap().keys());
        assert!(names.all(|name| schemes[name].is_object()), "{operation}");
    }
    for name in ["getChat", "postToChat", "uploadVisitorFile", "getVisitorFile"] {
        assert_eq!(operation(name)["security"], json!([{ "visitor": [] }]), "{name}");
    }
    assert_eq!(operation("receivePartnerMessage")["security"], json!([{ "partner": [] }]));
    assert_eq!(operation("createOrder")["security"], json!([{ "token": [] }]));
    assert_eq!(operation("login")["security"], json!([]));
}

fn operations() -> impl Iterator<Item = &'static Value> {
    let paths = DESCRIPTION["paths"].as_object().unwrap().values();
    paths.flat_map(|path| path.as_object().unwrap().values())
}

fn operation(name: &str) -> &'static Value {
    operations().find(|of| of["operationId"] == name).unwrap_or_else(|| panic!("{name} is gone"))
}

pub(super) fn is_current(file: &str, text: &str) {
    if env::var_os("TANDEM_WRITE_DOCS").is_some() {
        fs::write(file, text).unwrap();
    }
    let written = fs::read_to_string(file).unwrap_or_default();
    assert!(written == text, "{file}: run make generated");
}
