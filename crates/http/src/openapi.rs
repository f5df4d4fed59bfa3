//! The description of the HTTP interface in OpenAPI 3.1.
//!
//! `docs/openapi.json` is made from the table that the server registers, and from the schemas of the types
//! that the handlers read and write. OpenAPI 3.1 takes JSON Schema as it is, so one derive serves the
//! WebSocket, HTTP and the configuration.

use std::sync::OnceLock;

use actix_web::web::Bytes;
use actix_web::{HttpResponse, web};
use schemars::generate::SchemaSettings;
use schemars::{Schema, SchemaGenerator};
use serde_json::{Map, Value, json};
use tandem_protocol::error::ErrorBody;
use tandem_protocol::words::word;

use super::endpoint::{Content, Endpoint, Method};
use super::feature::FeatureList;
use super::routes::described;
use super::shared::Api;
use super::table;

/// The description, as `docs/openapi.json` holds it.
#[must_use]
pub fn text(features: FeatureList) -> String {
    let text = serde_json::to_string_pretty(&description(features));
    text.expect("a JSON value can be written") + "\n"
}

fn description(features: FeatureList) -> Value {
    let mut settings = SchemaSettings::draft2020_12();
    settings.definitions_path = "/components/schemas".into();
    settings.meta_schema = None;
    let mut schemas = settings.into_generator();
    let mut paths: Map<String, Value> = Map::new();
    for entry in table::all(features) {
        let method = match entry.method {
            Method::Get => "get",
            Method::Post => "post",
            Method::Delete => "delete",
            Method::Put => "put",
        };
        let path = paths.entry(entry.path).or_insert_with(|| json!({}));
        path[method] = operation(entry, &mut schemas);
    }
    json!({
        "openapi": "3.1.0",
        "info": {
            "title": "Tandem",
            "version": "1",
            "description": "The HTTP interface of a Tandem node. Times are Unix milliseconds.",
            "license": { "name": "MIT OR Apache-2.0" },
        },
        "servers": [{ "url": "http://127.0.0.1:8080" }],
        "paths": paths,
        "components": {
            "schemas": schemas.take_definitions(true),
            "securitySchemes": {
                "token": { "type": "http", "scheme": "bearer", "bearerFormat": "JWT" },
            },
        },
    })
}

fn operation(entry: &Endpoint, schemas: &mut SchemaGenerator) -> Value {
    let mut operation = json!({ "summary": entry.summary });
    let mut parameters: Vec<Value> = path_parameters(entry.path).collect();
    if let Some(query) = entry.query {
        parameters.extend(query_parameters(&query(schemas), schemas));
    }
    if !parameters.is_empty() {
        operation["parameters"] = parameters.into();
    }
    if let Some(body) = entry.body {
        let content = json!({ "application/json": { "schema": body(schemas) } });
        operation["requestBody"] = json!({ "required": true, "content": content });
    }
    if let Some(role) = entry.role {
        operation["security"] = json!([{ "token": [] }]);
        operation["x-role"] = word(&role).into();
    }
    let (status, answer) = success(&entry.answer, schemas);
    let error = json!({ "application/json": { "schema": schemas.subschema_for::<ErrorBody>() } });
    operation["responses"] = json!({
        status: answer,
        "default": { "description": "What went wrong", "content": error },
    });
    operation
}

fn success(answer: &Content, schemas: &mut SchemaGenerator) -> (&'static str, Value) {
    let ok = |kind: &str, schema: Value| {
        ("200", json!({ "description": "Done", "content": { kind: { "schema": schema } } }))
    };
    match answer {
        Content::Json(schema) => ok("application/json", schema(schemas).to_value()),
        Content::Document => ok("application/json", json!({ "type": "object" })),
        Content::Text => ok("text/plain", json!({ "type": "string" })),
        Content::Sheet => ok("text/csv", json!({ "type": "string" })),
        Content::Wav => ok("audio/wav", json!({ "type": "string", "format": "binary" })),
        Content::File => ok("*/*", json!({ "type": "string", "format": "binary" })),
        Content::Nothing => ("204", json!({ "description": "Done" })),
        Content::WebSocket => ("101", json!({ "description": "The connection is a WebSocket" })),
    }
}

/// What paths name by a number.
const NUMBERED: [&str; 8] =
    ["node", "order", "conversation", "article", "library", "bank", "exam", "sitting"];

/// What stands in a path: numbers of nodes, orders and revisions, else texts.
fn path_parameters(path: &str) -> impl Iterator<Item = Value> {
    let names = path.split('/').filter_map(|part| part.split_once('{')?.1.strip_suffix('}'));
    let is_revision = path.contains("/revisions/");
    names.map(move |name| {
        let schema = if is_revision || NUMBERED.contains(&name) {
            json!({ "type": "integer", "minimum": 0 })
        } else {
            json!({ "type": "string" })
        };
        json!({ "name": name, "in": "path", "required": true, "schema": schema })
    })
}

/// A query's struct as parameters; its schema stands in the definitions.
fn query_parameters(query: &Schema, schemas: &SchemaGenerator) -> Vec<Value> {
    let reference = query.get("$ref").and_then(Value::as_str).unwrap_or_default();
    let name = reference.rsplit('/').next().unwrap_or_default();
    let schema = schemas.definitions().get(name);
    let properties = schema.and_then(|schema| schema.get("properties")).and_then(Value::as_object);
    let parameter = |(name, schema): (&String, &Value)| {
        let mut schema = schema.clone();
        let words = schema.as_object_mut().and_then(|schema| schema.remove("description"));
        json!({ "name": name, "in": "query", "description": words, "schema": schema })
    };
    properties.into_iter().flatten().map(parameter).collect()
}

pub(super) async fn served(api: web::Data<Api>) -> HttpResponse {
    static MADE: OnceLock<Bytes> = OnceLock::new();
    described(MADE.get_or_init(|| text(api.config.features).into()))
}
