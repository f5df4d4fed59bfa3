//! What a gateway's answer says of a message. Where it does not say, the fate is unknown.

use reqwest::StatusCode;
use serde_json::Value;
use tandem_channel_api::{Secrets, Sent};
use tandem_channel_settings::sms::Gateway;
use tandem_channel_settings::sms::gateway::escaped;

use super::fields::{self, is_among};
use super::provider::Provider;

pub(super) fn fate(
    settings: &Gateway,
    secrets: &Secrets,
    status: StatusCode,
    body: &str,
    delivery: String,
) -> Sent {
    let result = field(body, &settings.result_field);
    let is = |values| result.as_ref().is_some_and(|result| is_among(result, values));
    let why = reason(settings, secrets, status, body);
    let says_later = |provider: Provider| provider.says_later(body, |name| field(body, name));
    match status.as_u16() {
        _ if is(&settings.later_values) || Provider::of(settings).is_some_and(says_later) => {
            Sent::Later(why)
        }
        200..=299 if settings.result_field.is_empty() || is(&settings.accepted_values) => {
            match field(body, &settings.id_field).filter(|id| id.len() <= 128) {
                Some(id) => Sent::Accepted(vec![id]),
                // A page of a proxy or a portal has the status 200, too.
                None if result.is_none() && !settings.id_field.is_empty() => Sent::Unknown(why),
                None => Sent::Accepted(vec![delivery]),
            }
        }
        200..=299 if result.is_some() => Sent::Refused(why),
        // A wrong address, secret or balance is mended within the day. 302 and 303 may follow a success.
        301 | 307 | 308 | 401 | 402 | 407 | 408 | 429 | 503 => Sent::Later(why),
        400..=499 => Sent::Refused(why),
        _ => Sent::Unknown(why),
    }
}

/// What an answer says is wrong, in one line without our secrets.
pub(super) fn reason(
    settings: &Gateway,
    secrets: &Secrets,
    status: StatusCode,
    body: &str,
) -> String {
    let mut detail = field(body, &settings.error_field).unwrap_or_else(|| body.to_owned());
    // Gateways quote the request that they refuse.
    for secret in [&secrets.secret, &secrets.token].into_iter().filter(|it| !it.is_empty()) {
        detail = detail.replace(secret, "…").replace(&escaped(secret), "…");
    }
    // The tags of an XML answer name its values, but those of an error page are noise.
    let is_page = detail.to_ascii_lowercase().contains("<html");
    let detail = if is_page { tandem_outgoing::excerpt(&detail) } else { detail };
    let detail = detail.split_whitespace().collect::<Vec<_>>().join(" ");
    let why = format!("the gateway answered {status}: {detail:.200}");
    why.trim_end_matches([':', ' ']).to_owned()
}

/// Of JSON by its path, of XML by its element, of a form by its name, of plain text by the number of its word.
pub(super) fn field(body: &str, name: &str) -> Option<String> {
    let body = body.trim();
    let found = if name.is_empty() {
        None
    } else if body.starts_with(['{', '[']) {
        fields::field(&serde_json::from_str(body).ok()?, name)
    } else if body.starts_with('<') {
        let (_, rest) = body.split_once(&format!("<{name}>"))?;
        rest.split_once('<').map(|(value, _)| value.trim().to_owned())
    } else if let Ok(number) = name.parse() {
        let words = body.split(|c: char| c.is_whitespace() || ",:;|".contains(c));
        words.filter(|word| !word.is_empty()).nth(number).map(str::to_owned)
    } else {
        fields::field(&Value::Object(fields::form(body.as_bytes())), name)
    };
    found.filter(|value| !value.is_empty())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_field_is_found_in_each_kind_of_answer() {
        for (body, name) in [
            (r#"{"messages": [{"id": 18446744073709551615}]}"#, "messages.0.id"),
            ("<?xml version=\"1.0\"?><r><taskID> 18446744073709551615</taskID></r>", "taskID"),
            ("OK: 18446744073709551615\r\n", "1"),
            ("result=0&id=18446744073709551615", "id"),
        ] {
            assert_eq!(field(body, name).as_deref(), Some("18446744073709551615"));
            assert_eq!(field(body, "other"), None);
        }
    }
}
