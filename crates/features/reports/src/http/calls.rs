//! The reports of queues and agents over HTTP. Records are of what is over, so this adds what goes on.

use std::collections::BTreeMap;

use actix_web::web;
use tandem_api::auth::who::Who;
use tandem_api::backend::{Freshness, read};
use tandem_api::data::records::reader;
use tandem_api::routing::answer::Answer;
use tandem_api::routing::endpoint::{Endpoint, get};
use tandem_api::routing::json::Json;
use tandem_api::routing::page::Page;
use tandem_api::state::Api;
use tandem_center::record::SegmentKind;
use tandem_center::{AgentState, Center, Millis};
use tandem_protocol::error::ErrorBody;
use tandem_records::grain::PARTS_MAX;
use tandem_settings::config::permissions::READ_REPORTS;

use crate::errors;
use crate::mailing::REPORT_TIMEOUT;
use crate::tabs::{self, AgentReport, Interval, QueueReport};

pub(crate) static ROUTES: &[Endpoint] = &[
    get("/api/v1/reports/queues", "The figures of queues over an interval", &queues)
        .named("getQueueReport")
        .needs(READ_REPORTS),
    get("/api/v1/reports/agents", "The figures of agents over an interval", &agents)
        .named("getAgentReport")
        .needs(READ_REPORTS),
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
) -> Answer<Page<QueueReport>> {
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
    Ok(Json(Page { items, next: None }))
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
) -> Answer<Page<AgentReport>> {
    let (parts, asker) =
        (parts(&api, query.into_inner())?, super::asker(&api, &who.0, None).await?);
    let records = reader(&api).await?;
    let states = read(&*api.backend, Freshness::Local, |center| {
        let here =
            center.agents().filter(|agent| !matches!(agent.state, AgentState::LoggedOut { .. }));
        here.map(|agent| (agent.id.to_string(), agent.state.clone(), agent.entered.0))
            .collect::<Vec<_>>()
    });
    let states = states.await?;
    let items = records
        .ask_within(REPORT_TIMEOUT, move |db| tabs::agents(db, &asker, &parts, &states))
        .await?;
    Ok(Json(Page { items, next: None }))
}
