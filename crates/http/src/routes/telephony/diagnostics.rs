//! The SIP trace and the audio quality of calls over HTTP, and who may see them.

use actix_web::{HttpRequest, HttpResponse, web};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_api::auth::principal::Principal;
use tandem_api::auth::who::Who;
use tandem_api::backend::{Freshness, read};
use tandem_api::data::records::reader;
use tandem_api::routing::answer::Answer;
use tandem_api::routing::endpoint::{Endpoint, get};
use tandem_api::routing::json::Json;
use tandem_api::routing::page::Page;
use tandem_api::state::Api;
use tandem_center::erasure::PSEUDONYM_PREFIX;
use tandem_center::{CallId, Cdr};
use tandem_node::diagnostics::audio_quality::{self, AudioQualityReport, LegQuality};
use tandem_node::diagnostics::trace::SipTrace;
use tandem_protocol::error::ErrorBody;
use tandem_protocol::scope::Scope;
use tandem_records::query::CdrQuery;
use tandem_settings::config::permissions::{ADMINISTER, READ_OWN_CALLS, READ_REPORTS};
use tandem_store::sql::sql_time;

use crate::errors;
use crate::routes::cluster::file_store;
use crate::server::state::ServerApi as _;

tandem_protocol::errors! {
    sip_trace_erased(call): NotFound,
        "call {call} has no SIP trace, because its customer was erased", "客户已被删除，通话 {call} 的 SIP 跟踪不再保留";
}

/// The routes, which the feature `calls` serves.
pub(crate) static ROUTES: &[Endpoint] = &[
    get(
        "/api/v1/calls/{id}/sip-trace",
        "The SIP messages of a live or recent call, from all nodes",
        &sip_trace,
    )
    .named("getSipTrace")
    .needs(ADMINISTER),
    get(
        "/api/v1/calls/{id}/audio-quality",
        "Loss, jitter and MOS of an ended call; agents see their own",
        &of_call,
    )
    .named("getAudioQuality")
    .needs(READ_OWN_CALLS),
    get(
        "/api/v1/reports/audio-quality",
        "The audio quality of trunks and agents, the worst first",
        &report,
    )
    .named("getAudioQualityReport")
    .needs(READ_REPORTS),
];

/// The audio quality of a call.
#[derive(Debug, Serialize, JsonSchema)]
struct CallAudioQuality {
    /// The lowest MOS of its legs.
    mos: Option<f64>,
    /// The legs that had at least a second of audio. They appear about five seconds after the call.
    legs: Vec<LegQuality>,
}

/// The period in which the legs ended.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct AudioQualityQuery {
    /// The beginning, in Unix milliseconds; without it, from the first record.
    from: Option<u64>,
    /// The end, in Unix milliseconds.
    to: Option<u64>,
}

/// Only for administrators: a trace shows withheld numbers, and the tags with which a live call can be ended.
async fn sip_trace(api: web::Data<Api>, who: Who, id: web::Path<String>) -> Answer<SipTrace> {
    let id = CallId::parse(&id)?;
    let live = read(&*api.backend, Freshness::Local, move |center| {
        center.call(id).map(|call| call.arrived)
    })
    .await?;
    let cdr = record(&api, &who.0, id).await?;
    // The nodes forget their traces a few seconds later.
    if cdr
        .iter()
        .flat_map(|cdr| [&cdr.from.number, &cdr.to])
        .any(|number| number.starts_with(PSEUDONYM_PREFIX))
    {
        return Err(sip_trace_erased(id));
    }
    let began = live.or(cdr.map(|cdr| cdr.arrived));
    let (began, node) = began.zip(api.node()).ok_or_else(|| errors::call_unknown(id))?;
    tracing::info!(call = %id, by = who.0.agent, "a SIP trace is read");
    Ok(Json(node.sip_trace(id, began).await))
}

/// Another node asks for this node's part of a trace.
pub(crate) async fn trace_part(
    api: web::Data<Api>,
    request: HttpRequest,
    id: web::Path<String>,
) -> Result<HttpResponse, ErrorBody> {
    file_store::peer(&api, &request, &[])?;
    let id = CallId::parse(&id)?;
    let node = api.node().ok_or_else(|| errors::call_unknown(id))?;
    Ok(HttpResponse::Ok().content_type("application/octet-stream").body(node.sip_trace_part(id)))
}

async fn of_call(api: web::Data<Api>, who: Who, id: web::Path<String>) -> Answer<CallAudioQuality> {
    let id = CallId::parse(&id)?;
    record(&api, &who.0, id).await?.ok_or_else(|| errors::call_unknown(id))?;
    let legs = reader(&api).await?.ask(move |db| audio_quality::of_call(db, id)).await?;
    let mos = legs.iter().filter_map(|leg| leg.mos).reduce(f64::min);
    Ok(Json(CallAudioQuality { mos, legs }))
}

async fn report(
    api: web::Data<Api>,
    who: Who,
    query: web::Query<AudioQualityQuery>,
) -> Answer<Page<AudioQualityReport>> {
    let (from, to) = (query.from.map_or(0, sql_time), query.to.map_or(i64::MAX, sql_time));
    let mut items = reader(&api).await?.ask(move |db| audio_quality::report(db, from, to)).await?;
    if let Scope::Only(only) = who.0.scope() {
        items.retain(|row| row.agent.as_ref().is_some_and(|agent| only.agents.contains(agent)));
    }
    Ok(Json(Page { items, next: None }))
}

/// The record of a call, if this person may see it.
async fn record(api: &Api, who: &Principal, call: CallId) -> Result<Option<Cdr>, ErrorBody> {
    let mut query = CdrQuery { call: Some(call), limit: 1, ..CdrQuery::default() };
    query.only(who.visible_calls());
    Ok(api.backend.cdrs(query).await?.pop().map(|row| row.cdr))
}
