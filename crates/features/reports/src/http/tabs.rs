//! The reports of numbers and of channels over HTTP.

use actix_web::web;
use schemars::JsonSchema;
use serde::Deserialize;
use tandem_api::auth::mailbox_access::heard_by;
use tandem_api::auth::who::Who;
use tandem_api::data::records::reader;
use tandem_api::routing::answer::Answer;
use tandem_api::routing::endpoint::{Endpoint, get};
use tandem_api::routing::json::Json;
use tandem_api::routing::page::Page;
use tandem_api::state::Api;
use tandem_conversations::figures::{ChannelFigures, ChannelFiguresQuery};
use tandem_settings::config::permissions::READ_REPORTS;
use tandem_store::sql::sql_time;

use super::asker;
use crate::channels;
use crate::mailing::REPORT_TIMEOUT;
use crate::numbers::{self, NumberReport, NumbersOf};

pub(crate) static ROUTES: &[Endpoint] = &[
    get("/api/v1/reports/numbers", "The figures of numbers that called or were called", &by_number)
        .named("getNumberReport")
        .needs(READ_REPORTS),
    get("/api/v1/reports/conversations", "The figures of each channel", &by_channel)
        .named("getConversationReport")
        .needs(READ_REPORTS),
];

/// Which numbers, between which times.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
struct NumbersQuery {
    /// Which numbers; `dialled` by default.
    of: NumbersOf,
    /// Arrived at or after, in Unix milliseconds.
    from: Option<u64>,
    /// Arrived before, in Unix milliseconds.
    to: Option<u64>,
}

async fn by_number(
    api: web::Data<Api>,
    Who(who): Who,
    query: web::Query<NumbersQuery>,
) -> Answer<Page<NumberReport>> {
    let period = (query.from.map_or(0, sql_time), query.to.map_or(i64::MAX, sql_time));
    let (asker, records) = (asker(&api, &who, None).await?, reader(&api).await?);
    let items =
        records.ask_within(REPORT_TIMEOUT, move |db| numbers::of(db, &asker, query.of, period));
    Ok(Json(Page { items: items.await?, next: None }))
}

async fn by_channel(
    api: web::Data<Api>,
    Who(who): Who,
    query: web::Query<ChannelFiguresQuery>,
) -> Answer<Vec<ChannelFigures>> {
    let queues = heard_by(&api, &who).await?.map(|queues| queues.into_iter().collect());
    let (asker, period) = (asker(&api, &who, None).await?, (query.from, query.to));
    let records = tandem_api::data::submit::reader(&api, false).await?;
    let found =
        records.ask_within(REPORT_TIMEOUT, move |db| channels::of(db, &asker, &queues, period));
    Ok(Json(found.await?))
}
