//! The reports of queues and agents, and the staffing forecast, over HTTP. Records are of what is over, so this adds what goes on.

use std::collections::{BTreeMap, BTreeSet};

use actix_web::{HttpResponse, web};
use tandem_center::record::SegmentKind;
use tandem_center::{AgentState, Center, Millis};
use tandem_http::backend::{Freshness, read};
use tandem_http::endpoint::{Content, Endpoint, Permission, get};
use tandem_http::messages::heard_by;
use tandem_http::page::Page;
use tandem_http::records::reader;
use tandem_http::routes::Who;
use tandem_http::shared::Api;
use tandem_http::staff::Staff;
use tandem_protocol::error::{ErrorBody, ErrorCode, Unavailable};
use tandem_protocol::scope::Scope;
use tandem_records::grain::PARTS_MAX;
use tandem_workforce::ShiftsQuery;

use crate::coverage::{self, ShiftCoverage};
use crate::errors;
use crate::mailing::REPORT_TIMEOUT;
use crate::staffing::{self, Plan, Slot, Unplanned};
use crate::tabs::{self, AgentReport, Interval, QueueReport};

pub(crate) const ROUTES: &[Endpoint] = &[
    get("/api/v1/reports/queues", "The figures of queues over an interval", || {
        web::get().to(queues)
    })
    .named("getQueueReport")
    .needs(Permission::ReadReports)
    .asks(|schemas| schemas.subschema_for::<Interval>())
    .gives(Content::Json(|schemas| schemas.subschema_for::<Page<QueueReport>>())),
    get("/api/v1/reports/agents", "The figures of agents over an interval", || {
        web::get().to(agents)
    })
    .named("getAgentReport")
    .needs(Permission::ReadReports)
    .asks(|schemas| schemas.subschema_for::<Interval>())
    .gives(Content::Json(|schemas| schemas.subschema_for::<Page<AgentReport>>())),
    get(
        "/api/v1/reports/staffing",
        "How many agents queues need in each half hour of a week",
        || web::get().to(staffing),
    )
    .named("getStaffingReport")
    .needs(Permission::ReadReports)
    .asks(|schemas| schemas.subschema_for::<Plan>())
    .gives(Content::Json(|schemas| schemas.subschema_for::<Page<Slot>>())),
    get("/api/v1/shifts/coverage", "Planned and needed agents in each half hour", || {
        web::get().to(covered)
    })
    .needs(Permission::PlanShifts)
    .asks(|schemas| schemas.subschema_for::<ShiftsQuery>())
    .gives(Content::Json(|schemas| schemas.subschema_for::<Vec<ShiftCoverage>>())),
];

/// The parts of an interval for which figures are asked.
fn parts(api: &Api, over: Interval) -> Result<Vec<Interval>, ErrorBody> {
    let zone = api.time_zone(over.zone.as_deref())?;
    let too_many = || errors::report_too_many_parts(PARTS_MAX);
    over.parts(&zone, api.backend.now().0).ok_or_else(too_many)
}

async fn queues(
    api: web::Data<Api>,
    who: Who,
    query: web::Query<Interval>,
) -> Result<HttpResponse, ErrorBody> {
    let parts = parts(&api, query.into_inner())?;
    let asked = parts.clone();
    let records = reader(&api).await?;
    let over =
        records.ask_within(REPORT_TIMEOUT, move |db| tabs::queues(db, &asked)).await?.into_iter();
    let mut all: BTreeMap<_, _> =
        over.map(|report| ((report.begins, report.queue.clone()), report)).collect();
    for (queue, began) in read(&*api.backend, Freshness::Local, going_on).await? {
        for part in parts.iter().filter(|part| part.has(began.0)) {
            let report = all.entry((part.begins(), queue.clone()));
            report.or_insert_with(|| QueueReport::of_living(&queue, part)).going_on += 1;
        }
    }
    let mut items: Vec<QueueReport> = all.into_values().collect();
    let scope = who.0.scope();
    items.retain(|report| scope.shows_queue(&report.queue));
    Ok(HttpResponse::Ok().json(Page { items, next: None }))
}

/// Which queues the calls that are not over have entered, and when.
fn going_on(center: &Center) -> Vec<(String, Millis)> {
    let calls = center.calls().filter(|call| !call.has_ended());
    let segments = calls.flat_map(|call| &call.segments);
    let entered = segments.filter_map(|segment| match &segment.kind {
        SegmentKind::Queue(queue) => Some((queue.to_string(), segment.began)),
        SegmentKind::Ivr(_)
        | SegmentKind::Ringing
        | SegmentKind::Talk(_)
        | SegmentKind::Park
        | SegmentKind::Echo => None,
    });
    entered.collect()
}

async fn agents(
    api: web::Data<Api>,
    who: Who,
    query: web::Query<Interval>,
) -> Result<HttpResponse, ErrorBody> {
    let (parts, now) = (parts(&api, query.into_inner())?, api.backend.now().0);
    let asked = parts.clone();
    let records = reader(&api).await?;
    let over =
        records.ask_within(REPORT_TIMEOUT, move |db| tabs::agents(db, &asked)).await?.into_iter();
    let mut all: BTreeMap<_, _> =
        over.map(|report| ((report.begins, report.agent.clone()), report)).collect();
    let states = read(&*api.backend, Freshness::Local, |center| {
        let here =
            center.agents().filter(|agent| !matches!(agent.state, AgentState::LoggedOut { .. }));
        here.map(|agent| (agent.id.to_string(), agent.state.clone())).collect::<Vec<_>>()
    });
    for (agent, state) in states.await? {
        for part in &parts {
            let ms = part.share((state.since().0, now));
            if ms > 0 {
                let report = all.entry((part.begins(), agent.clone()));
                report.or_insert_with(|| AgentReport::of_living(&agent, part)).add(&state, ms);
            }
        }
    }
    let mut items: Vec<AgentReport> = all.into_values().collect();
    let scope = who.0.scope();
    items.retain(|report| scope.has_person(&report.agent));
    Ok(HttpResponse::Ok().json(Page { items, next: None }))
}

async fn staffing(
    api: web::Data<Api>,
    who: Who,
    query: web::Query<Plan>,
) -> Result<HttpResponse, ErrorBody> {
    let (plan, now) = (query.into_inner(), api.backend.now().0);
    let zone = api.time_zone(plan.zone.as_deref())?;
    let records = reader(&api).await?;
    let planned = records.ask(move |from| Ok(staffing::plan(from, (&plan, &zone), now))).await?;
    let mut items = planned.map_err(|error| match error {
        Unplanned::Period | Unplanned::Target => {
            ErrorBody::new(ErrorCode::BadRequest, error.to_string())
        }
        Unplanned::Records(_) => ErrorBody::from(Unavailable::Store),
    })?;
    let scope = who.0.scope();
    items.retain(|slot| scope.shows_queue(&slot.queue));
    Ok(HttpResponse::Ok().json(Page { items, next: None }))
}

async fn covered(
    api: web::Data<Api>,
    Who(who): Who,
    query: web::Query<ShiftsQuery>,
) -> Result<HttpResponse, ErrorBody> {
    let ((period, zone), now) = (query.period(&api)?, api.backend.now().0.cast_signed());
    let everybody = Staff::within(&api, &Scope::Everybody).await?;
    let mut queues = BTreeSet::from_iter(
        heard_by(&api, &who).await?.unwrap_or_else(|| everybody.queues.into_keys().collect()),
    );
    queues.retain(|queue| query.queue.as_ref().is_none_or(|only| only == queue));
    let records = tandem_http::submit::reader(&api, true).await?;
    let slots =
        records.ask(move |db| coverage::of(db, (&everybody.people, &queues), (period, &zone), now));
    Ok(HttpResponse::Ok().json(slots.await?))
}
