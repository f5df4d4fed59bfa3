//! The routes of calls, agents and queues, and the commands of programs.

use actix_web::web;
use schemars::JsonSchema;
use serde::Deserialize;
use tandem_api::auth::principal::Principal;
use tandem_api::auth::who::Who;
use tandem_api::backend::{Freshness, read};
use tandem_api::data::cdr_view::CdrView;
use tandem_api::routing::answer::Answer;
use tandem_api::routing::json::Json;
use tandem_api::routing::page::{CdrsQuery, Page, PartialPage, ReadQuery, rows};
use tandem_api::state::Api;
use tandem_center::{AgentId, CallId, Center};
use tandem_protocol::error::ErrorBody;
use tandem_protocol::frame::{CommandFrame, ReplyFrame};
use tandem_protocol::view::{Agent, CallDetail, CallView, QueueView};
use tandem_records::audit::story::Story;
use tandem_records::query::CdrQuery;
use tandem_settings::config::permissions::READ_CALLS;

use crate::errors;
use crate::server::state::ServerApi as _;
use crate::sockets::commands;
use crate::sockets::subscription::Wanted;

pub(crate) async fn command(
    api: web::Data<Api>,
    who: Who,
    body: Json<CommandFrame>,
) -> Answer<ReplyFrame> {
    Ok(Json(commands::run(&api, &who.0, body.into_inner()).await?))
}

pub(crate) async fn calls(
    api: web::Data<Api>,
    who: Who,
    query: web::Query<CallsQuery>,
) -> Answer<Page<CallView>> {
    let after = query.after.as_deref().map(CallId::parse).transpose()?;
    let (limit, to_call_back) = (query.limit(), query.to_call_back);
    let page = read(&*api.backend, query.freshness(), move |center: &Center| {
        let reach = Wanted::within(&who.0);
        let is_behind = |call: &CallId| after.is_none_or(|after| *call > after);
        // Ended calls are kept for a while, to handle repeated messages.
        let behind = center.calls().filter(|call| is_behind(&call.id) && !call.has_ended());
        let behind = behind.filter(|call| !to_call_back || call.call_back().is_some());
        let behind = behind.filter(|call| reach.as_ref().is_none_or(|reach| reach.has_call(call)));
        Page::of(behind.map(|call| CallView::of(call, center)), limit, |call| call.id.clone())
    });
    Ok(Json(page.await?))
}

pub(crate) async fn call(
    api: web::Data<Api>,
    who: Who,
    id: web::Path<String>,
) -> Answer<CallDetail> {
    let id = CallId::parse(&id)?;
    let call = read(&*api.backend, Freshness::Local, move |center: &Center| {
        let reach = Wanted::within(&who.0);
        let call = center.call(id).filter(|call| reach.is_none_or(|reach| reach.has_call(call)));
        call.map(|call| CallDetail::of(call, center))
    });
    let missing = || errors::call_not_live(id);
    Ok(Json(call.await?.ok_or_else(missing)?))
}

pub(crate) async fn story(api: web::Data<Api>, who: Who, id: web::Path<String>) -> Answer<Story> {
    let id = CallId::parse(&id)?;
    let missing = || errors::call_unknown(id);
    if let Some(reach) = Wanted::within(&who.0)
        && !is_within(&api, &who.0, reach, id).await?
    {
        return Err(missing());
    }
    Ok(Json(api.state().backend.story(id).await?.ok_or_else(missing)?))
}

/// Whether a live or ended call is within a supervisor's scope.
async fn is_within(
    api: &Api,
    who: &Principal,
    reach: Wanted,
    id: CallId,
) -> Result<bool, ErrorBody> {
    let (call, limit) = (Some(id), 1);
    let condition = who.visible_calls();
    let live = read(&*api.backend, Freshness::Local, move |center: &Center| {
        center.call(id).is_some_and(|call| reach.has_call(call))
    });
    if live.await? {
        return Ok(true);
    }
    let query = CdrQuery { call, condition, limit, ..CdrQuery::default() };
    Ok(!api.backend.cdrs(query).await?.is_empty())
}

pub(crate) async fn agents(
    api: web::Data<Api>,
    who: Who,
    query: web::Query<ReadQuery>,
) -> Answer<Page<Agent>> {
    let agents = read(&*api.backend, query.freshness(), move |center: &Center| {
        let reach = Wanted::within(&who.0);
        let seen = |id: &AgentId| reach.as_ref().is_none_or(|reach| reach.has_agent(id));
        let agents = center.agents().filter(|agent| seen(&agent.id));
        agents.map(|agent| Agent::of(agent, center)).collect()
    });
    Ok(Json(Page { items: agents.await?, next: None }))
}

pub(crate) async fn queues(
    api: web::Data<Api>,
    query: web::Query<ReadQuery>,
) -> Answer<Page<QueueView>> {
    let queues = read(&*api.backend, query.freshness(), |center: &Center| {
        center.queues().map(|queue| QueueView::of(queue, center)).collect()
    });
    Ok(Json(Page { items: queues.await?, next: None }))
}

pub(crate) async fn cdrs(
    api: web::Data<Api>,
    who: Who,
    query: web::Query<CdrsQuery>,
) -> Answer<PartialPage<CdrView>> {
    let mut wanted = query.to_query(&tandem_api::data::records::dial_plan(&api).await?)?;
    if wanted.agent.as_ref().is_some_and(|agent| *agent != who.0.agent_id()) {
        who.0.require(READ_CALLS)?;
    }
    wanted.only(who.0.visible_calls());
    let limit = wanted.limit;
    wanted.limit = limit + 1; // One more tells whether there is a next page.
    let mut rows = api.backend.listed_cdrs(wanted).await?;
    let look_up = api.config.features.customer_lookup(&who.0);
    if let Some((look_up, reader)) = look_up.zip(api.backend.records()) {
        let mut listed = std::mem::take(&mut rows.value);
        let named = reader.ask(move |db| {
            for row in &mut listed {
                row.customer = look_up(db, row)?;
            }
            Ok(listed)
        });
        rows.value = named.await?;
    }
    let page = Page::of(rows.value.iter().map(CdrView::of), limit, CdrsQuery::cursor);
    Ok(Json(page.partial(rows.is_incomplete)))
}

/// Which calls.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub(crate) struct CallsQuery {
    /// Whether the answer must include every change that any node has acknowledged.
    linear: bool,
    /// The number of rows, 1,000 at most; 100 by default.
    limit: Option<usize>,
    /// The `next` of the previous page.
    pub(crate) after: Option<String>,
    /// Whether to list only calls whose callers are to be called back.
    pub(crate) to_call_back: bool,
}

impl CallsQuery {
    pub(crate) fn freshness(&self) -> Freshness {
        ReadQuery { linear: self.linear }.freshness()
    }

    pub(crate) fn limit(&self) -> usize {
        rows(self.limit)
    }
}
