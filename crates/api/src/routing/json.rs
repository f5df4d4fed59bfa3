//! Reads JSON bodies, and names the field that is wrong.
//!
//! Handlers take [`Json`] for a short body, and [`LongJson`](crate::routing::body::LongJson) for a long one. actix's own extractor
//! reports only a line and a column.

use std::cell::RefCell;
use std::rc::Rc;

use actix_web::dev::Payload;
use actix_web::{FromRequest, HttpRequest, web};
use futures_util::TryStreamExt as _;
use futures_util::future::LocalBoxFuture;
use serde::de::{DeserializeOwned, IgnoredAny, Unexpected};
use serde_json::Value;
use serde_path_to_error::Segment;
use tandem_protocol::error::ErrorBody;

use crate::errors::{bad_request, field_invalid};

/// Fields that an error names if several have the offending value.
const CANDIDATES_MAX: usize = 3;

/// A longer body is not parsed a second time to find the offending value. The error then names the object around it.
const SEARCHED_BYTES_MAX: usize = 256 << 10;

/// A request's JSON body within the router's limit, or a JSON answer.
#[derive(Debug)]
pub struct Json<T>(pub T);

impl<T> Json<T> {
    /// The value.
    pub fn into_inner(self) -> T {
        self.0
    }
}

impl<T> std::ops::Deref for Json<T> {
    type Target = T;

    fn deref(&self) -> &T {
        &self.0
    }
}

impl<T: DeserializeOwned> FromRequest for Json<T> {
    type Error = actix_web::Error;
    type Future = LocalBoxFuture<'static, Result<Self, Self::Error>>;

    fn from_request(request: &HttpRequest, payload: &mut Payload) -> Self::Future {
        let body = checked_body(request, payload);
        Box::pin(async move { Ok(Self(parse(&body.await?)?)) })
    }
}

fn checked_body(
    request: &HttpRequest,
    payload: &mut Payload,
) -> LocalBoxFuture<'static, Result<Vec<u8>, actix_web::Error>> {
    let bytes = Rc::new(RefCell::new(Vec::new()));
    let copy = Rc::clone(&bytes);
    let body = payload.take().inspect_ok(move |more| copy.borrow_mut().extend_from_slice(more));
    // actix checks the media type, the size and the syntax.
    let mut body = Payload::Stream { payload: Box::pin(body) as _ };
    let checked = web::Json::<IgnoredAny>::from_request(request, &mut body);
    Box::pin(async move { checked.await.map(|_| bytes.take()) })
}

/// Reads a request's body.
pub fn parse<T: DeserializeOwned>(body: &[u8]) -> Result<T, ErrorBody> {
    let mut reader = serde_json::Deserializer::from_slice(body);
    let value =
        serde_path_to_error::deserialize(&mut reader).map_err(|error| explain(body, &error))?;
    reader.end().map_err(|error| bad_request(&error))?;
    Ok(value)
}

fn explain(body: &[u8], error: &serde_path_to_error::Error<serde_json::Error>) -> ErrorBody {
    let (cause, text) = (error.inner(), error.inner().to_string());
    let position = format!(" at line {} column {}", cause.line(), cause.column());
    let problem = text.strip_suffix(&position).unwrap_or(&text);
    let searched = (body.len() <= SEARCHED_BYTES_MAX).then(|| serde_json::from_slice(body).ok());
    let searched: Value = searched.flatten().unwrap_or_default();
    let (mut path, mut value) = (String::new(), &searched);
    for segment in error.path() {
        match segment {
            Segment::Seq { index } => (path, value) = (format!("{path}[{index}]"), &value[*index]),
            Segment::Map { key } | Segment::Enum { variant: key } => {
                (path, value) = (child(&path, key), &value[key]);
            }
            Segment::Unknown => break,
        }
    }
    // serde buffers tagged enums and flattened structs, so the path ends at their object.
    let mut found = Vec::new();
    find(value, &path, problem, &mut found);
    if let Some(name) = named_field(problem).filter(|_| found.is_empty()) {
        let is_last = path.rsplit('.').next() == Some(name) && problem.starts_with("unknown");
        found.push(if is_last { path.clone() } else { child(&path, name) });
    }
    match (found.is_empty(), path.is_empty()) {
        _ if !cause.is_data() => bad_request(cause),
        (true, true) => bad_request(cause),
        (true, false) => field_invalid(path, problem),
        (false, _) => field_invalid(found.join(" or "), problem),
    }
}

fn child(path: &str, key: &str) -> String {
    if path.is_empty() { key.to_owned() } else { format!("{path}.{key}") }
}

/// The field of serde's errors about a missing, unknown or duplicate one.
pub(crate) fn named_field(problem: &str) -> Option<&str> {
    let starts = ["missing field `", "unknown field `", "duplicate field `"];
    starts.iter().find_map(|start| problem.strip_prefix(start))?.split('`').next()
}

/// Adds the paths of the values that the error describes. The parser limits the depth to 128.
fn find(value: &Value, path: &str, problem: &str, found: &mut Vec<String>) {
    if found.len() == CANDIDATES_MAX {
        return;
    }
    if !path.is_empty() && is_described(value, problem) {
        return found.push(path.to_owned());
    }
    for (key, inner) in value.as_object().into_iter().flatten() {
        find(inner, &child(path, key), problem, found);
    }
    for (index, inner) in value.as_array().into_iter().flatten().enumerate() {
        find(inner, &format!("{path}[{index}]"), problem, found);
    }
}

fn is_described(value: &Value, problem: &str) -> bool {
    if let Some(rest) = problem.strip_prefix("unknown variant `") {
        return value.as_str().is_some_and(|word| rest.starts_with(&format!("{word}`")));
    }
    let rest = problem.strip_prefix("invalid type: ").or(problem.strip_prefix("invalid value: "));
    rest.is_some_and(|rest| match value {
        Value::Null => rest.starts_with("null"),
        Value::Bool(value) => rest.starts_with(&Unexpected::Bool(*value).to_string()),
        Value::Number(number) => rest
            .trim_start_matches(|letter| letter != '`' && letter != '"' && letter != ',')
            .starts_with(&format!("`{number}`")),
        Value::String(text) => rest.starts_with(&Unexpected::Str(text).to_string()),
        Value::Array(_) => rest.starts_with("sequence"),
        Value::Object(_) => rest.starts_with("map"),
    })
}

#[cfg(test)]
mod tests {
    use serde::Deserialize;

    use super::*;

    #[derive(Debug, Deserialize)]
    #[serde(deny_unknown_fields)]
    #[expect(dead_code, reason = "only its errors are read")]
    struct Order {
        #[serde(default)]
        acts: Vec<Act>,
        count: Option<u8>,
    }

    #[derive(Debug, Deserialize)]
    #[serde(tag = "do", rename_all = "kebab-case", deny_unknown_fields)]
    #[expect(dead_code, reason = "only its errors are read")]
    enum Act {
        Note { text: String, size: Option<u8> },
    }

    #[test]
    fn an_error_names_its_field_even_within_a_tagged_enum() {
        for (body, field) in [
            (r#"{"count": 256}"#, Some("count")),
            (r#"{"colour": 1}"#, Some("colour")),
            (r#"{"acts": [{"do": "fly"}]}"#, Some("acts[0].do")),
            (r#"{"acts": [{"do": "note"}]}"#, Some("acts[0].text")),
            (r#"{"acts": [{"do": "note", "colour": 1}]}"#, Some("acts[0].colour")),
            (r#"{"count": 5, "acts": [{"do": "note", "text": 5}]}"#, Some("acts[0].text")),
            (r#"{"acts": [{"do": "note", "text": null}]}"#, Some("acts[0].text")),
            (r#"{"acts": [{"do": "note", "text": "a", "size": 1.5}]}"#, Some("acts[0].size")),
            (r#"{"acts": [{"do": "note", "size": "a", "text": "b"}]}"#, Some("acts[0].size")),
            (r#"{"count": 1"#, None),
            ("{} {}", None),
            ("7", None),
        ] {
            let reason = parse::<Order>(body.as_bytes()).unwrap_err().reason;
            assert_eq!(reason.as_ref().map(|reason| &*reason.params["field"]), field, "{body}");
        }
    }
}
