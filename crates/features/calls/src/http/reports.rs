//! Reports over HTTP: queues, agents, numbers, staffing and adherence.
//!
//! Owns who may ask for which, and adds what goes on at the moment: records are of what is over. The figures are
//! computed in [`tandem_records`].

use std::collections::BTreeMap;

use crate::errors;
use actix_web::{HttpResponse, web};
use schemars::JsonSchema;
use serde::Deserialize;
use tandem_center::record::SegmentKind;
use tandem_center::{AgentState, Center, Millis};
use tandem_http::backend::{Freshness, read};
use tandem_http::page::Page;
use tandem_http::records::reader;
use tandem_http::routes::Who;
use tandem_http::shared::Api;
use tandem_protocol::error::Unavailable;
use tandem_protocol::error::{ErrorBody, ErrorCode};
use tandem_records::adherence;
use tandem_records::adherence::Schedule;
use tandem_records::grain::PARTS_MAX;
use tandem_records::numbers;
use tandem_records::numbers::NumbersOf;
use tandem_records::query::CdrQuery;
use tandem_records::reports;
use tandem_records::reports::{AgentReport, Interval, QueueReport};
use tandem_records::staffing;
use tandem_records::staffing::{Plan, Unplanned};

/// Which numbers, between which times.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub(super) struct NumbersQuery {
    /// Which numbers; `dialled` by default.
    of: NumbersOf,
    /// Arrived at or after, in Unix milliseconds.
    from: Option<u64>,
    /// Arrived before, in Unix milliseconds.
    to: Option<u64>,
}

/// The parts of an interval for which figures are asked.
fn parts(api: &Api, over: Interval) -> Result<Vec<Interval>, ErrorBody> {
    let zone = api.time_zone(over.zone.as_deref())?;
    let too_many = || errors::report_too_many_parts(PARTS_MAX);
    over.parts(&zone, api.backend.now().0).ok_or_else(too_many)
}

pub(super) async fn queues(
    api: web::Data<Api>,
    who: Who,
    query: web::Query<Interval>,
) -> Result<HttpResponse, ErrorBody> {
    let parts = parts(&api, query.into_inner())?;
    let asked = parts.clone();
    let records = reader(&api).await?;
    let of_parts = records.ask(move |from| {
        asked.iter().map(|part| reports::queues(from, part)).collect::<Result<Vec<_>, _>>()
    });
    let over = of_parts.await?.into_iter().flatten();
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

pub(super) async fn agents(
    api: web::Data<Api>,
    who: Who,
    query: web::Query<Interval>,
) -> Result<HttpResponse, ErrorBody> {
    let (parts, now) = (parts(&api, query.into_inner())?, api.backend.now().0);
    let asked = parts.clone();
    let records = reader(&api).await?;
    let of_parts = records.ask(move |from| {
        asked.iter().map(|part| reports::agents(from, part)).collect::<Result<Vec<_>, _>>()
    });
    let over = of_parts.await?.into_iter().flatten();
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

pub(super) async fn numbers(
    api: web::Data<Api>,
    who: Who,
    query: web::Query<NumbersQuery>,
) -> Result<HttpResponse, ErrorBody> {
    let NumbersQuery { of, from, to } = query.into_inner();
    let (from, to) = (from.map(Millis), to.map(Millis));
    let mut wanted = CdrQuery { from, to, ..CdrQuery::default() };
    wanted.only(who.0.visible_calls());
    let items = reader(&api).await?.ask(move |from| numbers::numbers(from, wanted, of)).await?;
    Ok(HttpResponse::Ok().json(Page { items, next: None }))
}

pub(super) async fn staffing(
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

pub(super) async fn adherence(
    api: web::Data<Api>,
    who: Who,
    query: web::Query<Schedule>,
) -> Result<HttpResponse, ErrorBody> {
    let wrong = |what: String| ErrorBody::new(ErrorCode::BadRequest, what);
    let (schedule, now) = (query.into_inner(), api.backend.now().0);
    let name = schedule.calendar.clone();
    let known = move |center: &Center| center.directory().calendars.get(&*name).cloned();
    let calendar = read(&*api.backend, Freshness::Local, known).await?;
    let calendar =
        calendar.ok_or_else(|| wrong(format!("there is no calendar {:?}", schedule.calendar)))?;
    let shifts = schedule.shifts(&calendar, now).map_err(|error| wrong(error.to_string()))?;
    let mut items =
        reader(&api).await?.ask(move |from| adherence::adherence(from, &shifts)).await?;
    let scope = who.0.scope();
    items.retain(|one| scope.has_person(&one.agent));
    Ok(HttpResponse::Ok().json(Page { items, next: None }))
}
