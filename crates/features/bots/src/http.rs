//! The routes of the report on tasks, and of misunderstood sentences.

use std::sync::Arc;
use std::time::Duration;

use actix_web::web;
use schemars::JsonSchema;
use serde::Deserialize;
use tandem_api::auth::who::Who;
use tandem_api::backend::{Freshness, read};
use tandem_api::data::export::Table;
use tandem_api::data::records::reader;
use tandem_api::data::submit::done;
use tandem_api::routing::answer::{Answer, NoContent, Sheet};
use tandem_api::routing::body::{LongJson, json};
use tandem_api::routing::endpoint::{Endpoint, get, post};
use tandem_api::routing::json::Json;
use tandem_api::state::Api;
use tandem_protocol::error::ErrorBody;
use tandem_settings::config::permissions::{ADMINISTER, READ_REPORTS};
use tandem_store::sheets::{InMemory, Kind};

use crate::misunderstood::{self, LISTED_MAX, MisunderstoodSentences};
use crate::report::{BotTaskQuery, BotTaskReport, NUMBER_COLUMNS};
use crate::{Bots, Command, errors};

/// After this, a report is stopped and refused.
const REPORT_TIMEOUT: Duration = Duration::from_secs(60);

const DISMISSAL_BYTES_MAX: usize = 16 << 10;

pub(crate) static ROUTES: &[Endpoint] = &[
    get("/api/v1/reports/bot-tasks", "Outcomes of the bots' tasks", &tasks)
        .named("getBotTaskReport")
        .needs(READ_REPORTS),
    get("/api/v1/reports/bot-tasks/export", "The report on the bots' tasks as a file", &export)
        .named("exportBotTaskReport")
        .needs(READ_REPORTS),
    get("/api/v1/bots/misunderstood", "Sentences that the bots did not understand", &sentences)
        .named("listMisunderstoodSentences")
        .needs(ADMINISTER),
    post("/api/v1/bots/misunderstood/dismiss", "Deletes misunderstood sentences", &dismiss)
        .named("dismissMisunderstoodSentences")
        .needs(ADMINISTER),
];

/// Which sentences are listed.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct SentenceQuery {
    /// Only those of this flow.
    flow: Option<String>,
}

/// Sentences that were dealt with. One that is said again is listed again.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct SentenceDismissal {
    /// At most 200. Those that are gone already are ignored.
    ids: Vec<i64>,
}

async fn report(api: &Api, who: &Who, query: BotTaskQuery) -> Result<BotTaskReport, ErrorBody> {
    if query.from.zip(query.to).is_some_and(|(from, to)| from > to) {
        return Err(errors::bot_report_period_reversed());
    }
    let (scope, zone) = (who.0.scope(), api.time_zone(query.zone.as_deref())?);
    let directory =
        read(&*api.backend, Freshness::Local, |center| Arc::clone(center.directory())).await?;
    let records = reader(api).await?;
    let report = records.ask_within(REPORT_TIMEOUT, move |db| {
        BotTaskReport::of(db, &query, &scope, &zone, &directory)
    });
    Ok(report.await?)
}

async fn tasks(
    api: web::Data<Api>,
    who: Who,
    query: web::Query<BotTaskQuery>,
) -> Answer<BotTaskReport> {
    Ok(Json(report(&api, &who, query.into_inner()).await?))
}

async fn export(
    api: web::Data<Api>,
    who: Who,
    query: web::Query<BotTaskQuery>,
) -> Result<Sheet, ErrorBody> {
    let (name, format) = ("bot-tasks", query.format);
    let rows = report(&api, &who, query.into_inner()).await?.cells();
    let rows = InMemory::new(name, rows).with(Kind::Number, NUMBER_COLUMNS);
    Table::survey(reader(&api).await?, Box::new(rows)).await?.send(format.into(), name).await
}

/// Sentences come from every queue. That is within the scope of whoever may change the configuration, which includes roles.
async fn sentences(
    api: web::Data<Api>,
    query: web::Query<SentenceQuery>,
) -> Answer<MisunderstoodSentences> {
    let records = reader(&api).await?;
    let found = records.ask(move |db| misunderstood::list(db, query.flow.as_deref()));
    Ok(Json(found.await?))
}

async fn dismiss(
    api: web::Data<Api>,
    Who(who): Who,
    body: LongJson<SentenceDismissal>,
) -> Result<NoContent, ErrorBody> {
    let SentenceDismissal { ids } =
        json(&who, body, (DISMISSAL_BYTES_MAX, "a list of ids")).await?;
    if ids.len() > LISTED_MAX {
        return Err(errors::sentences_too_many(LISTED_MAX));
    }
    done::<Bots>(&api, Some(&who), None, &Command::Dismiss(ids)).await?;
    Ok(NoContent::default())
}
