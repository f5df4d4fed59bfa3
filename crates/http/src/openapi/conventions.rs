//! Describes what the router does for all routes: request ids, idempotency keys, ISO 8601 times, and 405.

use serde_json::{Value, json};
use tandem_api::routing::endpoint::Endpoint;
use tandem_api::routing::request_ids::{KEY_BYTES_MAX, Repetition};
use tandem_api::routing::time_filters::is_time;

pub(super) const OVERVIEW: &str = "The HTTP interface of a Tandem node.\n\n\
    Times are Unix milliseconds. Time filters also take an ISO 8601 date or time. Without an offset, it is in the request's \
    `zone`, or else in the centre's time zone, or else in UTC.\n\n\
    The scheme in `Authorization` may have any case. Every answer has an `X-Request-Id`. A path of this description answers \
    other methods with 405 and `Allow`. If a parameter or field cannot be read, the error's `reason.params` names it as \
    `parameter` or `field`.\n\n\
    An operation with `Idempotency-Key` can be repeated with the same key for a day, at any node, and gives its first answer. \
    The same key with another query or body gets 409 `request-id-reused`.";

/// For `components`.
pub(super) fn headers() -> Value {
    json!({
        "X-Request-Id": {
            "description": "Identifies the request in the node's log. It is the request's own `X-Request-Id` if that has 1 to 128 \
                            letters, digits or `-_.:/+=@|`. Successes have it too.",
            "schema": { "type": "string" },
        },
    })
}

pub(super) fn error_headers() -> Value {
    json!({ "X-Request-Id": { "$ref": "#/components/headers/X-Request-Id" } })
}

/// A time stays an integer in the schema, so that regenerated clients keep their types.
pub(super) fn add_to(parameters: &mut Vec<Value>, endpoint: &Endpoint) {
    for parameter in parameters.iter_mut().filter(|parameter| is_time(parameter)) {
        let text = parameter["description"].as_str().unwrap_or_default();
        parameter["description"] = format!("{text} An ISO 8601 date or time works too.").into();
    }
    if Repetition::of(endpoint).is_some() {
        parameters.push(json!({
            "name": "Idempotency-Key",
            "in": "header",
            "description": "A random key of your choice. A repeated request with it gets the first answer.",
            "schema": { "type": "string", "minLength": 1, "maxLength": KEY_BYTES_MAX },
        }));
    }
}
