//! The description of the HTTP interface in OpenAPI 3.1.
//!
//! `docs/openapi.json` is made from the routes that the server registers, and from the schemas of the types
//! that the handlers read and write. OpenAPI 3.1 takes JSON Schema as it is, so one derive serves the
//! WebSocket, HTTP and the configuration. `names` names the operations, and `schemas` prepares the schemas
//! for generators of clients. `conventions` describes what the router does for all routes.

mod conventions;
mod names;
mod schemas;
pub mod webhooks;

use std::sync::LazyLock;

use actix_web::HttpResponse;
use actix_web::http::header::ContentType;
use actix_web::web::{self, Bytes};
use schemars::SchemaGenerator;
use schemars::generate::SchemaSettings;
use serde::Serialize;
use serde_json::{Map, Value, json};
use tandem_api::auth::cookie;
use tandem_api::feature::FeatureList;
use tandem_api::routing::answer::Document;
use tandem_api::routing::endpoint::{Authorization, Endpoint};
use tandem_api::routing::parameters::query_parameters;
use tandem_api::routing::signature::{Body, Content};
use tandem_api::state::Api;
use tandem_protocol::error::ErrorBody;
use tandem_protocol::frame;
use tandem_protocol::words::word;

use crate::routes::table;

const JSON: &str = "application/json";
const LICENSE: &str = "MIT OR Apache-2.0";

/// The description, as `docs/openapi.json` holds it. Only a debug build has the schemas of bodies and answers.
#[must_use]
pub fn text(features: FeatureList) -> String {
    let text = serde_json::to_string_pretty(&description(features));
    text.expect("a JSON value can be written") + "\n"
}

pub(crate) async fn served(api: web::Data<Api>) -> Document {
    described(&api.config.description.into())
}

pub(crate) fn description(features: FeatureList) -> Value {
    let mut settings = SchemaSettings::draft2020_12();
    settings.definitions_path = "/components/schemas".into();
    settings.meta_schema = None;
    let mut generator = settings.into_generator();
    let mut paths: Map<String, Value> = Map::new();
    for endpoint in table::all(features) {
        let method = endpoint.method.name();
        let path = paths.entry(endpoint.path).or_insert_with(|| json!({}));
        path[method] = operation(endpoint, &mut generator);
        if endpoint.authorization.level().is_some() {
            let scopes = tandem_api::auth::credentials::scopes_of(endpoint);
            path[method]["x-scopes"] = Vec::from_iter(scopes.iter().map(word)).join(" ").into();
        }
    }
    let mut definitions = generator.take_definitions(true);
    schemas::flatten_enums(&mut definitions);
    schemas::title_variants(&mut definitions);
    let webhooks = webhooks::describe(features, &mut definitions);
    let mut description = json!({
        "openapi": "3.1.0",
        "info": {
            "title": "Tandem",
            "version": "1",
            "description": conventions::OVERVIEW,
            "license": { "name": LICENSE, "identifier": LICENSE },
        },
        "servers": [{ "url": "http://127.0.0.1:8080" }],
        "paths": paths,
        "webhooks": webhooks,
        "components": { "schemas": definitions, "securitySchemes": security_schemes(), "headers": conventions::headers() },
    });
    schemas::correct_scalars(&mut description);
    description
}

/// The visitor's scheme is declared as a key, because generators support no custom HTTP scheme.
fn security_schemes() -> Value {
    let key = |place: &str, name: &str, description: &str| json!({ "type": "apiKey", "in": place, "name": name, "description": description });
    json!({
        "token": {
            "type": "http",
            "scheme": "bearer",
            "bearerFormat": "JWT",
            "description": "A token from `login`, or an API key with one of the operation's `x-scopes`. A key \
                            acts for the person in the header `Tandem-Act-As`.",
        },
        "cookie": key("cookie", cookie::COOKIE, "Set by this route. It only renews a token."),
        "visitor": key(
            "header",
            "Authorization",
            "`Visitor` and a random secret of 32 to 64 bytes, or `User` and an account that the site \
             has signed, with a space between them.",
        ),
        "partner": key(
            "header",
            "Tandem-Signature",
            "`sha256=` and the hexadecimal HMAC-SHA-256 of the body with the partner's secret.",
        ),
    })
}

fn operation(endpoint: &Endpoint, generator: &mut SchemaGenerator) -> Value {
    let (status, answer) = success(&endpoint.answer, generator);
    let is_list = schemas::is_list(&answer["content"][JSON]["schema"]);
    let error = json!({ JSON: { "schema": generator.subschema_for::<ErrorBody>() } });
    let mut operation = json!({
        "operationId": names::operation_id(endpoint, is_list),
        "tags": [names::tag(endpoint)],
        "summary": endpoint.summary,
        "security": match endpoint.authorization {
            Authorization::Nobody => Value::Null,
            Authorization::Public => json!([]),
            Authorization::Permission(_) | Authorization::Person(_) | Authorization::PersonOrService => json!([{ "token": [] }]),
            Authorization::Monitoring => json!([{ "token": [] }, {}]),
            Authorization::TokenOrCookie => json!([{ "token": [] }, { "cookie": [] }]),
            Authorization::Visitor => json!([{ "visitor": [] }]),
            Authorization::Partner => json!([{ "partner": [] }]),
        },
        "responses": {
            status: answer,
            "default": { "description": "What went wrong", "headers": conventions::error_headers(), "content": error },
        },
    });
    // Clients take `x-role` to mean that a token is required.
    if let Some((_, role)) = endpoint.authorization.level()
        && endpoint.authorization != Authorization::Monitoring
    {
        operation["x-role"] = word(&role).into();
    }
    let mut parameters: Vec<Value> = path_parameters(endpoint).collect();
    if let Some(query) = endpoint.query {
        parameters.extend(query_parameters(&query(generator), generator));
    }
    if let Content::Job { started, .. } = endpoint.answer {
        let job = json!({ JSON: { "schema": started(generator) } });
        operation["responses"]["202"] =
            json!({ "description": "The job has started", "content": job });
    }
    conventions::add_to(&mut parameters, endpoint);
    if !parameters.is_empty() {
        operation["parameters"] = parameters.into();
    }
    if let Some(body) = endpoint.body {
        operation["requestBody"] = json!({ "required": true, "content": request(body, generator) });
    }
    operation
}

fn request(body: Body, generator: &mut SchemaGenerator) -> Value {
    match body {
        Body::Json(schema) => json!({ JSON: { "schema": schema(generator) } }),
        Body::Form(schema) => {
            let content = json!({ "schema": schema(generator) });
            json!({ JSON: content, "application/x-www-form-urlencoded": content })
        }
        Body::File => binary(&["application/octet-stream"]),
    }
}

fn success(answer: &Content, generator: &mut SchemaGenerator) -> (&'static str, Value) {
    let content = match answer {
        Content::Json(schema) | Content::Job { done: schema, .. } => {
            json!({ JSON: { "schema": schema(generator) } })
        }
        Content::Document => json!({ JSON: { "schema": { "type": "object" } } }),
        Content::Text => json!({ "text/plain": { "schema": { "type": "string" } } }),
        Content::File(media_types) => binary(media_types),
        Content::Nothing => return ("204", json!({ "description": "Done" })),
        Content::WebSocket => {
            return ("101", json!({ "description": "The connection is a WebSocket" }));
        }
    };
    ("200", json!({ "description": "Done", "content": content }))
}

fn binary(media_types: &[&str]) -> Value {
    let content = json!({ "schema": { "type": "string", "format": "binary" } });
    media_types.iter().map(|media_type| (*media_type, content.clone())).collect()
}

fn path_parameters(endpoint: &Endpoint) -> impl Iterator<Item = Value> {
    endpoint.path_parameters().map(|(name, is_integer)| {
        let schema = if is_integer {
            json!({ "type": "integer", "format": "int64", "minimum": 0 })
        } else {
            json!({ "type": "string" })
        };
        json!({ "name": name, "in": "path", "required": true, "schema": schema })
    })
}

pub(super) async fn cti_schema_json() -> Document {
    static MADE: LazyLock<Bytes> = LazyLock::new(|| text_of(&frame::schema()));
    described(&MADE)
}

/// The document is public and constant while the node runs, so it is built once.
pub(super) fn described(made: &Bytes) -> Document {
    Document(HttpResponse::Ok().insert_header(ContentType::json()).body(made.clone()))
}

pub(super) fn text_of(schema: &impl Serialize) -> Bytes {
    serde_json::to_vec(schema).expect("a schema is texts and lists").into()
}
