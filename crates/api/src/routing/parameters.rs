//! Names the parameter of a query or a path that a handler's extractor has refused.
//!
//! actix reports only what is wrong, such as "invalid digit found in string". The route's description tells where.

use actix_web::error::{PathError, QueryPayloadError};
use actix_web::{HttpRequest, web};
use schemars::{Schema, SchemaGenerator};
use serde_json::{Value, json};
use tandem_protocol::error::ErrorBody;

use crate::errors::{path_invalid, query_invalid};
use crate::routing::endpoint::Endpoint;
use crate::routing::json::named_field;

/// The decoded names and values of a query.
pub(crate) fn pairs(query: &str) -> Vec<(String, String)> {
    web::Query::from_query(query).map(web::Query::into_inner).unwrap_or_default()
}

/// Whether a parameter of the description has this JSON type, optional or not.
pub(crate) fn has_type(parameter: &Value, name: &str) -> bool {
    let kind = &parameter["schema"]["type"];
    kind == name || kind[0] == name
}

/// The answer to a query that cannot be read.
pub fn query_error(
    endpoint: Option<&Endpoint>,
    request: &HttpRequest,
    error: &QueryPayloadError,
) -> ErrorBody {
    let problem = std::error::Error::source(error).map_or(error.to_string(), ToString::to_string);
    if let Some(name) = named_field(&problem) {
        return query_invalid(name, &problem);
    }
    let declared = endpoint.map(declared_query).unwrap_or_default();
    let mut texts = Vec::new();
    for (name, value) in pairs(request.query_string()) {
        let parameter = declared.iter().find(|parameter| parameter["name"] == name);
        match parameter.and_then(|parameter| check(parameter, &value)) {
            Some(Err(expected)) => return query_invalid(name, format!("expected {expected}")),
            Some(Ok(())) => (),
            None => texts.push((name, value)),
        }
    }
    query_invalid(suspects(&texts, &problem), &problem)
}

/// Checks a number or a boolean; none for other types. The error says what is expected.
fn check(parameter: &Value, value: &str) -> Option<Result<(), String>> {
    let (is_valid, expected) = if has_type(parameter, "integer") {
        let format = parameter["schema"]["format"].as_str().unwrap_or_default();
        let bits = format.trim_start_matches(char::is_alphabetic).parse().unwrap_or(64_u32).min(64);
        let half = 1_i128 << (bits - 1);
        let (min, max) =
            if format.starts_with('u') { (0, 2 * half - 1) } else { (-half, half - 1) };
        match value.parse::<i128>() {
            Ok(number) if number < min => (false, format!("a whole number of at least {min}")),
            Ok(number) => (number <= max, format!("a whole number of at most {max}")),
            Err(_) => (false, "a whole number".to_owned()),
        }
    } else if has_type(parameter, "number") {
        (value.parse::<f64>().is_ok(), "a number".to_owned())
    } else if has_type(parameter, "boolean") {
        (value.parse::<bool>().is_ok(), "true or false".to_owned())
    } else {
        return None;
    };
    Some(if is_valid { Ok(()) } else { Err(expected) })
}

/// The answer to a path that cannot be read.
pub fn path_error(
    endpoint: Option<&Endpoint>,
    request: &HttpRequest,
    error: &PathError,
) -> ErrorBody {
    let problem = std::error::Error::source(error).map_or(error.to_string(), ToString::to_string);
    let declared = endpoint.into_iter().flat_map(Endpoint::path_parameters);
    let integers =
        Vec::from_iter(declared.filter_map(|(name, is_integer)| is_integer.then_some(name)));
    let is_of_integer = !integers.is_empty() && problem.contains("can not parse");
    let parts =
        request.match_info().iter().filter(|(name, _)| integers.contains(name) == is_of_integer);
    let parts = Vec::from_iter(parts.map(|(name, value)| (name.to_owned(), value.to_owned())));
    let expected = if is_of_integer { "expected a whole number" } else { &problem };
    path_invalid(suspects(&parts, &problem), expected)
}

/// The parameters whose value the error quotes, or all of them if it quotes none.
fn suspects(parameters: &[(String, String)], problem: &str) -> String {
    let is_quoted = |value: &str| {
        problem.contains(&format!("{value:?}")) || problem.contains(&format!("variant `{value}`"))
    };
    let quotes_none = !parameters.iter().any(|(_, value)| is_quoted(value));
    let found = parameters.iter().filter(|(_, value)| quotes_none || is_quoted(value));
    Vec::from_iter(found.map(|(name, _)| name.as_str())).join(" or ")
}

/// The parameters of a route's query.
pub(crate) fn declared_query(endpoint: &Endpoint) -> Vec<Value> {
    let Some(query) = endpoint.query else { return Vec::new() };
    let mut generator = SchemaGenerator::default();
    query_parameters(&query(&mut generator), &generator)
}

/// A query's struct as parameters; its schema stands in the definitions.
pub fn query_parameters(query: &Schema, generator: &SchemaGenerator) -> Vec<Value> {
    let reference = query.get("$ref").and_then(Value::as_str).unwrap_or_default();
    let name = reference.rsplit('/').next().unwrap_or_default();
    let query = generator.definitions().get(name).unwrap_or(query.as_value());
    let parameter = |(name, schema): (&String, &Value)| {
        let mut parameter = json!({ "name": name, "in": "query", "schema": schema });
        let schema = parameter["schema"].as_object_mut();
        if let Some(description) = schema.and_then(|schema| schema.remove("description")) {
            parameter["description"] = description;
        }
        if query["required"].as_array().is_some_and(|all| all.contains(&json!(name))) {
            parameter["required"] = true.into();
        }
        parameter
    };
    query["properties"].as_object().into_iter().flatten().map(parameter).collect()
}
