//! Routing plans over HTTP: where a call would go, so that operators can test a plan in advance.

mod path;
mod steps;

use std::collections::BTreeMap;
use std::sync::Arc;

use actix_web::web;
use jiff::civil::DateTime;
use jiff::tz::TimeZone;
use jiff::{Timestamp, ZonedDateTime};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_api::auth::who::Who;
use tandem_api::backend::{Freshness, read};
use tandem_api::routing::answer::Answer;
use tandem_api::routing::json::Json;
use tandem_api::state::Api;
use tandem_center::calendar::Zone;
use tandem_center::directory::Asked;
use tandem_center::{Center, Millis};
use tandem_protocol::error::{ErrorBody, ErrorCode};
use tandem_settings::config::permissions::ADMINISTER;

use crate::server::state::ServerApi as _;

/// A possible call. It is sent in the body and not in the address, since proxies log addresses, and
/// telephone numbers are personal data.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Trial {
    /// The caller's number; empty: hidden.
    pub from: String,
    /// The dialled number.
    pub to: String,
    /// When: `2026-12-24T13:00+01:00`, `2026-12-24T13:00[Europe/Berlin]`, or `2026-12-24 13:00` in the time of
    /// the calendars, if all are in one zone. Without it: now.
    #[serde(default)]
    pub at: Option<String>,
    /// The site of the node at which it comes in. Without it: none.
    #[serde(default)]
    pub site: Option<String>,
}

/// Where a call would go. Present agents and waiting callers are not considered.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
pub struct WayView {
    /// Where it ends up.
    pub to: String,
    /// The time for which this is valid, in Unix milliseconds.
    pub at: u64,
    /// The decisions on the way, in their order.
    pub why: Vec<String>,
    /// The trunks by which the number is reached when staff dial it, each with the number that it is sent.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub outbound: BTreeMap<String, String>,
    /// The same when it is a customer's number, as in a callback or a campaign. Its first digits are then no dial prefix.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub outbound_to_customer: BTreeMap<String, String>,
    /// The whole path, with its branches. Only administrators see what is inside flows and queues, and people's outside numbers.
    #[serde(default)]
    path: Vec<steps::RouteStep>,
    /// Whether the path was cut off after 300 steps.
    #[serde(default)]
    is_truncated: bool,
}

pub(crate) async fn try_route(
    api: web::Data<Api>,
    Who(who): Who,
    body: Json<Trial>,
) -> Answer<WayView> {
    let Trial { from, to, at, site } = body.into_inner();
    let dialled = to.clone();
    let ways = move |center: &Center| {
        let emergency = center.emergency_route(&dialled).map(|route| route.trunks.clone());
        let of_customer = center.dial_string_of_customer(&dialled);
        let trunks = [
            emergency.unwrap_or_else(|| center.trunks_to(&dialled)),
            of_customer.map(|number| center.trunks_to(&number)).unwrap_or_default(),
        ];
        (Arc::clone(center.directory()), trunks)
    };
    let (directory, trunks) = read(&*api.backend, Freshness::Local, ways).await?;
    let [outbound, outbound_to_customer] = trunks.map(|trunks| {
        trunks.iter().map(|(trunk, sent)| (trunk.to_string(), sent.to_string())).collect()
    });
    let wrong = |what: String| ErrorBody::new(ErrorCode::BadRequest, what);
    let at = match at {
        Some(at) => moment(&at, &directory.zones).map_err(wrong)?,
        None => api.backend.now(),
    };
    let in_force = api.node().map(|node| node.in_force());
    let is_detailed = who.may(ADMINISTER);
    let [caller, called] = [from, to].map(|number| directory.tidied(&number.into()));
    let follow = move |center: &Center| {
        let asked = Asked { caller: &caller, site: site.as_deref(), at };
        let config = in_force.as_ref().map(|in_force| &in_force.config);
        path::follow(center, path::Question { called: &called, asked, config, is_detailed })
    };
    let view = read(&*api.backend, Freshness::Local, follow).await?;
    Ok(Json(WayView { outbound, outbound_to_customer, ..view }))
}

/// Parses a time.
fn moment(text: &str, zones: &BTreeMap<Arc<str>, Zone>) -> Result<Millis, String> {
    let at = match (text.parse::<Timestamp>(), text.parse::<DateTime>()) {
        (Ok(at), _) => at,
        (Err(_), Err(error)) => return Err(format!("{text:?} is no time: {error}")),
        (Err(_), Ok(_)) if text.ends_with(']') => {
            text.parse::<ZonedDateTime>().map_err(|error| error.to_string())?.timestamp()
        }
        (Err(_), Ok(wall)) => {
            let mut names = zones.keys();
            let (Some(zone), None) = (names.next(), names.next()) else {
                let example = "2026-12-24T13:00+01:00";
                return Err(format!("say in which zone {text:?} is, as in {example}"));
            };
            let there = TimeZone::get(zone).and_then(|zone| wall.to_zoned_datetime(zone));
            there.map_err(|error| error.to_string())?.timestamp()
        }
    };
    let ms = u64::try_from(at.as_millisecond());
    ms.map(Millis).map_err(|_| format!("{text:?} is before 1970"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_time_without_an_offset_is_that_of_the_calendars() {
        let zones = |names: &[&str]| -> BTreeMap<Arc<str>, Zone> {
            names.iter().map(|name| ((*name).into(), Zone::default())).collect()
        };
        let utc = Ok(Millis(1_798_113_600_000));
        assert_eq!(moment("2026-12-24T12:00Z", &zones(&[])), utc);
        assert_eq!(moment("2026-12-24T13:00+01:00", &zones(&[])), utc);
        assert_eq!(moment("2026-12-24 13:00", &zones(&["Europe/Berlin"])), utc);
        assert_eq!(moment("2026-12-24T20:00[Asia/Shanghai]", &zones(&["UTC"])), utc);
        let several = moment("2026-12-24 13:00", &zones(&["Europe/Berlin", "UTC"]));
        assert!(several.unwrap_err().starts_with("say in which zone"));
        assert!(moment("tomorrow", &zones(&["UTC"])).unwrap_err().contains("is no time"));
    }
}
