//! Lets every time filter take an ISO 8601 date or time beside Unix milliseconds.
//!
//! The router replaces such a value before the handler reads the query, so handlers declare and get integers. It happens there
//! and not in a type, because a time without an offset needs the request's `zone` and the centre's.

use std::cell::LazyCell;
use std::rc::Rc;

use actix_web::body::BoxBody;
use actix_web::dev::{ServiceRequest, ServiceResponse};
use actix_web::middleware::{Next, from_fn};
use actix_web::{Route, web};
use jiff::civil::DateTime;
use jiff::tz::TimeZone;
use jiff::{Timestamp, ZonedDateTime};
use serde_json::Value;
use tandem_protocol::error::ErrorBody;

use crate::errors::{bad_request, field_invalid, query_invalid};
use crate::routing::endpoint::Endpoint;
use crate::routing::parameters::{self, has_type, pairs};
use crate::state::Api;

const EXPECTED: &str = "expected Unix milliseconds, or an ISO 8601 date or time such as 2026-03-01 or 2026-03-01T09:30:00+01:00";

/// Whether a parameter of the description is a time: an integer that is called `from` or `to`, or is documented as one.
pub fn is_time(parameter: &Value) -> bool {
    let description = parameter["description"].as_str().unwrap_or_default().replace('\n', " ");
    let is_named = parameter["name"] == "from" || parameter["name"] == "to";
    has_type(parameter, "integer") && (is_named || description.contains("Unix milliseconds"))
}

/// Converts the time filters in JSON, which these pointers name. Whoever reads the result reports all other faults.
pub fn in_json(api: &Api, json: &[u8], pointers: &[&str]) -> Result<Vec<u8>, ErrorBody> {
    let mut value: Value = serde_json::from_slice(json).unwrap_or_default();
    let (zone, mut is_changed) = (value["zone"].as_str().map(str::to_owned), false);
    for pointer in pointers {
        let Some(field) = value.pointer_mut(pointer) else { continue };
        let Some(text) = field.as_str() else { continue };
        let time = parse(text, || api.time_zone(zone.as_deref()))?;
        let invalid = || field_invalid(pointer.trim_start_matches('/').replace('/', "."), EXPECTED);
        (*field, is_changed) = (time.ok_or_else(invalid)?.into(), true);
    }
    Ok(if is_changed { value.to_string().into_bytes() } else { json.to_vec() })
}

/// Converts the times in the queries of a route.
pub fn wrap(route: Route, endpoint: &'static Endpoint) -> Route {
    // Building the schemas of all routes would delay the start.
    let declared = Rc::new(LazyCell::new(move || {
        let all = parameters::declared_query(endpoint);
        let times = all.iter().filter(|parameter| is_time(parameter));
        let times = times.filter_map(|parameter| parameter["name"].as_str().map(str::to_owned));
        (Vec::from_iter(times), all.iter().any(|parameter| parameter["name"] == "zone"))
    }));
    route.wrap(from_fn(move |mut request: ServiceRequest, next: Next<BoxBody>| {
        let converted = convert(&mut request, &declared.0, declared.1);
        async move {
            match converted {
                Ok(()) => next.call(request).await,
                Err(error) => Ok::<ServiceResponse, _>(request.error_response(error)),
            }
        }
    }))
}

fn convert(
    request: &mut ServiceRequest,
    times: &[String],
    takes_zone: bool,
) -> Result<(), ErrorBody> {
    if times.is_empty() {
        return Ok(());
    }
    let Some(api) = request.app_data::<web::Data<Api>>() else { return Ok(()) };
    let given = pairs(request.query_string()).into_iter().find(|(name, _)| name == "zone");
    let given = given.map(|(_, zone)| zone).filter(|_| takes_zone);
    let (mut parts, mut has_local_time) = (Vec::new(), false);
    for part in request.query_string().split('&') {
        let is_text = |(name, value): &(String, String)| {
            times.contains(name) && value.parse::<i128>().is_err()
        };
        let Some((name, value)) = pairs(part).pop().filter(is_text) else {
            parts.push(part.to_owned());
            continue;
        };
        let zone = || {
            has_local_time = true;
            api.time_zone(given.as_deref())
        };
        let time = parse(&value, zone)?.ok_or_else(|| query_invalid(&name, EXPECTED))?;
        parts.push(format!("{name}={time}"));
    }
    // Some reports count their days in UTC by default, and would begin in the middle of one.
    if let Some(zone) =
        api.centre_zone().filter(|_| has_local_time && takes_zone && given.is_none())
    {
        parts.push(format!("zone={}", zone.replace('+', "%2B")));
    }
    let query = parts.join("&");
    if query != request.query_string() {
        let uri = format!("{}?{query}", request.path()).parse::<actix_web::http::Uri>();
        request.head_mut().uri = uri.map_err(|error| bad_request(&error))?;
    }
    Ok(())
}

/// Unix milliseconds, from 0; none if the text is no time. `zone` is asked only for a time without an offset.
fn parse(
    text: &str,
    zone: impl FnOnce() -> Result<TimeZone, ErrorBody>,
) -> Result<Option<i64>, ErrorBody> {
    // A query turns an unescaped `+` into a space. A space right after the date stands for `T`.
    let (date, rest) = text.split_at_checked("2026-03-01T".len()).unwrap_or((text, ""));
    let text = date.to_owned() + &rest.replace(' ', "+");
    let time = match (text.parse::<Timestamp>(), text.parse::<DateTime>()) {
        (Ok(time), _) => Some(time),
        _ if text.ends_with(']') => text.parse::<ZonedDateTime>().ok().map(|time| time.timestamp()),
        (_, Ok(local)) => zone()?.to_timestamp(local).ok(),
        (Err(_), Err(_)) => None,
    };
    Ok(time.map(|time| time.as_millisecond().max(0)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_time_without_an_offset_is_local_and_a_space_may_be_a_plus() {
        let read = |text| parse(text, || Ok(TimeZone::get("Europe/Berlin").unwrap())).unwrap();
        // 2026-03-01T00:00Z.
        let (midnight, hour) = (1_772_323_200_000, 3_600_000);
        for (text, expected) in [
            ("2026-03-01", midnight - hour),
            ("2026-03-01T00:00Z", midnight),
            ("2026-03-01T00:00:00.250Z", midnight + 250),
            ("2026-03-01T08:00:00+08:00", midnight),
            ("2026-03-01T08:00:00 08:00", midnight),
            ("2026-03-01 08:00 0800", midnight),
            ("2026-02-28T19:00-05:00", midnight),
            ("2026-03-01 01:00", midnight),
            ("2026-03-01T08:00[Asia/Shanghai]", midnight),
            // The clocks skip this time, and show 03:30 then.
            ("2026-03-29T02:30", midnight + 28 * 24 * hour + 3 * hour / 2),
            ("0001-01-01T00:00:00Z", 0),
        ] {
            assert_eq!(read(text), Some(expected), "{text}");
        }
        for text in
            ["", "yesterday", "2026-02-30", "2026-03", "01.03.2026", "2026年03月01日", "1.5"]
        {
            assert_eq!(read(text), None, "{text}");
        }
    }
}
