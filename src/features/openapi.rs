//! The committed descriptions of the HTTP and WebSocket interfaces are those of this program.

use std::{env, fs};

use tandem_http::openapi::text;
use tandem_protocol::frame;

use super::FEATURES;

fn is_current(file: &str, text: &str) {
    if env::var_os("TANDEM_WRITE_DOCS").is_some() {
        fs::write(file, text).unwrap();
    }
    let written = fs::read_to_string(file).unwrap_or_default();
    assert!(written == text, "{file}: run make generated");
}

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
    let description: serde_json::Value = serde_json::from_str(&text(FEATURES)).unwrap();
    let text = description.to_string();
    for reference in text.split("\"#/components/schemas/").skip(1) {
        let name = reference.split('"').next().unwrap();
        let pointer = format!("/components/schemas/{name}");
        assert!(description.pointer(&pointer).is_some(), "{name}");
    }
}
