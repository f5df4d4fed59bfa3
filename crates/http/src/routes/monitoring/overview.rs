//! The routes that every feature answers together: the list of events and the live totals, which also feed the metrics.

use std::time::Duration;

use actix_web::web;
use schemars::JsonSchema;
use serde::Serialize;
use tandem_api::auth::who::Who;
use tandem_api::backend::{Freshness, read};
use tandem_api::routing::answer::Answer;
use tandem_api::routing::endpoint::{Endpoint, get};
use tandem_api::routing::json::Json;
use tandem_api::state::Api;
use tandem_center::Center;
use tandem_protocol::error::Unavailable;
use tandem_settings::config::permissions::{SUPERVISE_CALLS, SYSTEM};
use tandem_store::Rules as _;
use tandem_store::jobs::Jobs;
use tandem_store::views::{EventKind, Totals, WaitingItems};
use tokio::time::timeout;

pub(crate) static ROUTES: &[Endpoint] = &[
    get("/api/v1/event-kinds", "The events that each feature publishes", &events)
        .for_any_person(SYSTEM),
    get("/api/v1/totals", "What waits now in each feature, and its totals", &totals)
        .needs(SUPERVISE_CALLS),
];

/// Jobs belong to the store, and to no feature.
const JOB_EVENTS: &[(&str, &str)] = &[
    ("started", "A job has started."),
    ("done", "The job has succeeded."),
    ("failed", "The job has failed."),
    ("cancelled", "The job was cancelled."),
];

/// The events of one feature.
#[derive(Debug, Serialize, JsonSchema)]
struct FeatureEvents {
    /// The feature.
    feature: &'static str,
    /// Its events.
    events: Vec<EventKind>,
}

/// The live figures of one feature.
#[derive(Debug, Serialize, JsonSchema)]
struct FeatureTotals {
    /// The feature.
    feature: &'static str,
    /// What waits in each queue that you supervise.
    waiting: Vec<WaitingItems>,
    /// Its totals by name, for the whole call centre.
    totals: Totals,
}

async fn events(api: web::Data<Api>) -> Json<Vec<FeatureEvents>> {
    let features = api.config.features.0.iter();
    let events = features.map(|of| FeatureEvents { feature: of.name(), events: of.events() });
    let of_jobs =
        FeatureEvents { feature: Jobs::NAME, events: EventKind::changes(Jobs::NAME, JOB_EVENTS) };
    Json(events.chain([of_jobs]).collect::<Vec<_>>())
}

async fn totals(api: web::Data<Api>, Who(who): Who) -> Answer<Vec<FeatureTotals>> {
    let scope = who.scope();
    let answers = waiting(&api).await?.into_iter().zip(counted(&api).await?);
    let figures = answers.map(|((feature, mut waiting), (_, totals))| {
        waiting.retain(|of| scope.shows_queue(&of.queue));
        FeatureTotals { feature, waiting, totals }
    });
    Ok(Json(figures.collect::<Vec<_>>()))
}

async fn waiting(api: &Api) -> Result<Vec<(&'static str, Vec<WaitingItems>)>, Unavailable> {
    let features = api.config.features.0;
    let ask =
        move |center: &Center| features.iter().map(|of| (of.name(), of.waiting(center))).collect();
    read(&*api.backend, Freshness::Local, ask).await
}

async fn counted(api: &Api) -> Result<Vec<(&'static str, Totals)>, Unavailable> {
    api.require_disk()?;
    let (features, now) = (api.config.features.0, api.backend.now().0 as i64);
    let records = api.backend.records().ok_or(Unavailable::Store)?;
    records
        .ask(move |db| features.iter().map(|of| Ok((of.name(), of.totals(db, now)?))).collect())
        .await
}

/// Sets the gauges of all features. Figures that cannot be read in time are absent, not stale.
pub(crate) async fn show(api: &Api, limit: Duration) {
    let (waiting, totals) =
        tokio::join!(timeout(limit, waiting(api)), timeout(limit, counted(api)));
    let (metrics, now) = (&api.metrics, api.backend.now().0);
    metrics.feature_waiting.reset();
    metrics.feature_longest_wait_seconds.reset();
    metrics.feature_items.reset();
    for (feature, queues) in waiting.into_iter().flatten().flatten() {
        for WaitingItems { kind, count, since, .. } in queues {
            let labels = [feature, kind.as_str()];
            metrics.feature_waiting.with_label_values(&labels).add(count as i64);
            let longest = metrics.feature_longest_wait_seconds.with_label_values(&labels);
            let wait = since.map_or(0, |since| now.saturating_sub(since));
            longest.set(longest.get().max(wait as f64 / 1000.0));
        }
    }
    for (feature, totals) in totals.into_iter().flatten().flatten() {
        for (name, total) in totals {
            metrics.feature_items.with_label_values(&[feature, name.as_str()]).set(total);
        }
    }
}
