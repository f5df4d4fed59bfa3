//! The `webhooks` of the OpenAPI document: the requests that Tandem sends, as Standard Webhooks defines them.

use serde_json::{Map, Value, json};
use tandem_api::feature::FeatureList;

use super::JSON;
use super::names::pascal;

const HEADERS: [(&str, &str); 3] = [
    ("webhook-id", "The event's id."),
    ("webhook-timestamp", "The time of this attempt, in Unix seconds."),
    (
        "webhook-signature",
        "For each secret, `v1,` and the Base64 HMAC-SHA-256 of `id.timestamp.body`.",
    ),
];

/// Describes every type, and adds the schemas of its body to the definitions.
pub(super) fn describe(features: FeatureList, definitions: &mut Map<String, Value>) -> Value {
    let reference = |name: &str| json!({ "$ref": format!("#/components/schemas/{name}") });
    let headers = HEADERS.map(|(name, description)| {
        json!({ "name": name, "in": "header", "required": true, "description": description, "schema": { "type": "string" } })
    });
    let mut webhooks = Map::new();
    for webhook in features.0.iter().flat_map(|feature| feature.webhooks()) {
        let title = pascal(&webhook.name.replace('.', "_"));
        let schema = format!("{title}Webhook");
        let body = json!({
            "description": webhook.summary,
            "type": "object",
            "required": ["id", "type", "timestamp", "data"],
            "properties": {
                "id": { "type": "string", "description": "The same each time that this event is sent." },
                "type": { "type": "string", "enum": [webhook.name] },
                "timestamp": { "type": "string", "format": "date-time", "description": "When it happened." },
                "data": reference(&webhook.data_name),
                "erased": { "type": "boolean", "description": "An erasure has removed the personal data." },
            },
        });
        let operation = json!({
            "operationId": format!("on{title}"),
            // Generators write one file for each tag, so that of the routes would be overwritten.
            "tags": ["webhook-events"],
            "summary": webhook.summary,
            "parameters": headers,
            "requestBody": { "required": true, "content": { JSON: { "schema": reference(&schema) } } },
            "responses": {
                "2XX": { "description": "Delivered" },
                "410": { "description": "Pauses the endpoint" },
                "422": { "description": "Gives up this event" },
                "default": { "description": "Tried again later" },
            },
        });
        definitions.extend([(schema, body), (webhook.data_name, webhook.data)]);
        webhooks.insert(webhook.name.to_owned(), json!({ "post": operation }));
    }
    webhooks.into()
}
