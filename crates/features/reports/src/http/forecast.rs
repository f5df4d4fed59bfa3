//! The staffing forecast, its comparison with what came, and its coverage by shifts, over HTTP.

use std::collections::BTreeSet;

use actix_web::web;
use jiff::tz::TimeZone;
use tandem_api::auth::mailbox_access::heard_by;
use tandem_api::auth::staff::Staff;
use tandem_api::auth::who::Who;
use tandem_api::backend::{Freshness, read};
use tandem_api::data::records::reader;
use tandem_api::routing::answer::Answer;
use tandem_api::routing::endpoint::{Endpoint, get};
use tandem_api::routing::json::Json;
use tandem_api::routing::page::Page;
use tandem_api::state::Api;
use tandem_protocol::error::{ErrorBody, ErrorCode, Unavailable};
use tandem_protocol::scope::Scope;
use tandem_settings::config::permissions::READ_REPORTS;
use tandem_workforce::ShiftsQuery;
use tandem_workforce::permissions::PLAN_SHIFTS;

use crate::coverage::{self, ShiftCoverage};
use crate::demand::Calendars;
use crate::forecast::{self, ForecastSlot};
use crate::mailing::REPORT_TIMEOUT;
use crate::staffing::{self, Plan, Slot, Unplanned};

pub(crate) static ROUTES: &[Endpoint] = &[
    get(
        "/api/v1/reports/forecast",
        "Expected and actual calls and conversations in each half hour",
        &compared,
    )
    .named("getForecast")
    .needs(READ_REPORTS),
    get(
        "/api/v1/reports/staffing",
        "How many agents queues need in each half hour of a week",
        &staffing,
    )
    .named("getStaffingReport")
    .needs(READ_REPORTS),
    get("/api/v1/shifts/coverage", "Planned and needed agents in each half hour", &covered)
        .needs(PLAN_SHIFTS),
];

async fn calendars(api: &Api, zone: TimeZone) -> Result<Calendars, ErrorBody> {
    let found = read(&*api.backend, Freshness::Local, move |center| {
        Calendars::of(center.directory(), zone)
    });
    Ok(found.await?)
}

async fn compared(
    api: web::Data<Api>,
    Who(who): Who,
    query: web::Query<ShiftsQuery>,
) -> Answer<Vec<ForecastSlot>> {
    let ((period, zone), now) = (query.period(&api)?, api.backend.now().0.cast_signed());
    let (calendars, scope, records) =
        (calendars(&api, zone).await?, who.scope(), reader(&api).await?);
    let is_wanted = move |queue: &str| {
        scope.shows_queue(queue) && query.queue.as_ref().is_none_or(|only| only == queue)
    };
    let slots = records.ask_within(REPORT_TIMEOUT, move |db| {
        forecast::of(db, is_wanted, (period, &calendars), now)
    });
    Ok(Json(slots.await?))
}

async fn staffing(api: web::Data<Api>, who: Who, query: web::Query<Plan>) -> Answer<Page<Slot>> {
    let (plan, now) = (query.into_inner(), api.backend.now().0);
    let calendars = calendars(&api, api.time_zone(plan.zone.as_deref())?).await?;
    let records = reader(&api).await?;
    let planned =
        records.ask(move |from| Ok(staffing::plan(from, (&plan, &calendars), now))).await?;
    let mut items = planned.map_err(|error| match error {
        Unplanned::Period | Unplanned::Target | Unplanned::ConversationTime => {
            ErrorBody::new(ErrorCode::BadRequest, error.to_string())
        }
        Unplanned::Records(_) => ErrorBody::from(Unavailable::Store),
    })?;
    let scope = who.0.scope();
    items.retain(|slot| scope.shows_queue(&slot.queue));
    Ok(Json(Page { items, next: None }))
}

async fn covered(
    api: web::Data<Api>,
    Who(who): Who,
    query: web::Query<ShiftsQuery>,
) -> Answer<Vec<ShiftCoverage>> {
    let ((period, zone), now) = (query.period(&api)?, api.backend.now().0.cast_signed());
    let calendars = calendars(&api, zone).await?;
    let everybody = Staff::within(&api, &Scope::Everybody).await?;
    let mut queues = BTreeSet::from_iter(
        heard_by(&api, &who).await?.unwrap_or_else(|| everybody.queues.into_keys().collect()),
    );
    queues.retain(|queue| query.queue.as_ref().is_none_or(|only| only == queue));
    let records = tandem_api::data::submit::reader(&api, true).await?;
    let slots = records
        .ask(move |db| coverage::of(db, (&everybody.people, &queues), (period, &calendars), now));
    Ok(Json(slots.await?))
}
