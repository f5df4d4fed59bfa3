//! Forms, and the values that settings name in what a gateway says. Knows no meaning of them.

use serde_json::{Map, Value};

pub(super) fn unescaped(mut bytes: &[u8]) -> String {
    let digit = |byte: &u8| char::from(*byte).to_digit(16);
    let mut plain = Vec::new();
    while let [first, rest @ ..] = bytes {
        bytes = rest;
        if let (b'%', [high, low, after @ ..]) = (first, rest)
            && let (Some(high), Some(low)) = (digit(high), digit(low))
        {
            plain.push((high * 16 + low) as u8);
            bytes = after;
        } else {
            plain.push(if *first == b'+' { b' ' } else { *first });
        }
    }
    text(&plain)
}

/// UTF-8, or else what older Chinese gateways write.
pub(super) fn text(bytes: &[u8]) -> String {
    match str::from_utf8(bytes) {
        Ok(text) => text.trim_start_matches('\u{feff}').to_owned(),
        Err(_) => encoding_rs::GB18030.decode(bytes).0.into_owned(),
    }
}

pub(super) fn form(body: &[u8]) -> Map<String, Value> {
    let field = |pair: &[u8]| {
        let at = pair.iter().position(|&byte| byte == b'=')?;
        Some((unescaped(&pair[..at]), unescaped(&pair[at + 1..]).into()))
    };
    body.split(|&byte| byte == b'&').filter_map(field).collect()
}

/// What is at a path such as `messages.0.id`. An empty path names nothing.
pub(super) fn at<'a>(value: &'a Value, path: &str) -> Option<&'a Value> {
    let step = |value: &'a Value, name: &str| {
        value.get(name).or_else(|| value.get(name.parse::<usize>().ok()?))
    };
    let path = Some(path).filter(|path| !path.is_empty())?;
    value.get(path).or_else(|| path.split('.').try_fold(value, step))
}

/// The same, if it is a string, a number or a truth value.
pub(super) fn field(value: &Value, path: &str) -> Option<String> {
    match at(value, path)? {
        Value::String(text) => Some(text.clone()),
        value @ (Value::Number(_) | Value::Bool(_)) => Some(value.to_string()),
        Value::Null | Value::Array(_) | Value::Object(_) => None,
    }
}

pub(super) fn is_among(value: &str, values: &[String]) -> bool {
    values.iter().any(|known| known.eq_ignore_ascii_case(value.trim()))
}
