//! The routes with which supervisors watch running campaigns, and deal with leads that wait for somebody.

use std::collections::BTreeSet;

use actix_web::web;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_api::auth::who::Who;
use tandem_api::backend::{Freshness, read};
use tandem_api::data::submit::reader;
use tandem_api::routing::answer::Answer;
use tandem_api::routing::body::{LongJson, json};
use tandem_api::routing::endpoint::{Endpoint, get, put};
use tandem_api::routing::json::Json;
use tandem_api::routing::page::{Page, rows};
use tandem_api::state::Api;
use tandem_center::AgentId;
use tandem_settings::config::permissions::SUPERVISE_CALLS;

use super::planning::{CampaignDetails, details};
use super::{BODY, CampaignQueues, caller_ids, execute, now, planned};
use crate::command::CampaignCommand;
use crate::leads::{self, CampaignLead};
use crate::live::{self, CampaignLines, CampaignLive};
use crate::permissions::MANAGE_CAMPAIGNS;
use crate::{campaign, ensure, errors, status, word};

pub(crate) static ROUTES: &[Endpoint] = &[
    get(
        "/api/v1/campaigns/live",
        "Your running campaigns, with their calls and today's figures",
        &live,
    )
    .named("listLiveCampaigns")
    .needs(SUPERVISE_CALLS),
    get(
        "/api/v1/campaigns/choices",
        "The queues, flows and caller IDs that your campaigns can use",
        &choices,
    )
    .named("getCampaignChoices")
    .needs(MANAGE_CAMPAIGNS),
    get(
        "/api/v1/campaigns/{campaign}/open-leads",
        "The leads of all lists that need an agent, are personal callbacks, or are on hold",
        &open_leads,
    )
    .named("listOpenLeads")
    .needs(MANAGE_CAMPAIGNS),
    put(
        "/api/v1/campaigns/{campaign}/leads/{lead}/agent",
        "Gives a personal callback to another agent, or releases it",
        &reassign,
    )
    .named("reassignCampaignCallback")
    .needs(MANAGE_CAMPAIGNS),
];

/// What a campaign's settings can name.
#[derive(Serialize, JsonSchema)]
struct CampaignChoices {
    /// The queues whose campaigns you may plan.
    queues: Vec<String>,
    /// The configured flows.
    flows: Vec<String>,
    /// The numbers that trunks allow, the default first.
    caller_ids: Vec<String>,
    /// The centre's time zone, if it has one.
    time_zone: Option<String>,
}

/// A state in which leads wait for somebody.
#[derive(Clone, Copy, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
enum OpenLeadState {
    /// Handed over to agents.
    NeedsAgent,
    /// A personal callback.
    Callback,
    /// On hold.
    Held,
}

/// Which leads.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct OpenLeadsQuery {
    /// Their state.
    state: OpenLeadState,
    /// The `next` of the page before.
    after: Option<i64>,
    /// Rows: 100 unless given, 1,000 at most.
    limit: Option<usize>,
}

/// The agent for a callback.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct CallbackAgent {
    /// An agent of the campaign's queue. None: anybody.
    agent: Option<String>,
}

async fn live(api: web::Data<Api>, Who(who): Who) -> Answer<Page<CampaignLive>> {
    let (scope, caller_ids, now) =
        (CampaignQueues::of(&api, &who).await?, caller_ids(&api).await?, now(&api));
    let records = reader(&api, false).await?;
    let found = records.ask(move |db| {
        let theirs = campaign::running(db)?.into_iter().filter(|of| scope.plans(&of.settings));
        let read =
            |campaign| Ok((live::today(db, &campaign, now)?, status::facts(db, campaign, now)?));
        theirs.map(read).collect::<rusqlite::Result<Vec<_>>>()
    });
    let mut items = Vec::new();
    // One at a time, since the centre applies nothing while it is read.
    for (today, facts) in found.await? {
        let caller_ids = caller_ids.clone();
        let item = read(&*api.backend, Freshness::Local, move |center| {
            let rules = &facts.campaign.settings.rules;
            CampaignLive {
                summary: facts.summary(center, &caller_ids, now),
                lines: CampaignLines::of(center, facts.campaign.number),
                abandon_limit_percent: rules.abandon_percent,
                near_abandon_limit: rules.is_near_abandon_limit(today.abandoned, today.answered),
                today,
            }
        });
        items.push(item.await?);
    }
    Ok(Json(Page { items, next: None }))
}

async fn choices(api: web::Data<Api>, Who(who): Who) -> Answer<CampaignChoices> {
    let directory =
        read(&*api.backend, Freshness::Local, |center| center.directory().clone()).await?;
    let (scope, mut seen) = (CampaignQueues::of(&api, &who).await?, BTreeSet::new());
    let queues = directory.queues.keys().map(ToString::to_string);
    let numbers = caller_ids(&api).await?.0.into_iter().flat_map(|(_, numbers)| numbers);
    Ok(Json(CampaignChoices {
        queues: queues
            .filter(|queue| scope.plans_all || scope.supervises.contains(queue))
            .collect(),
        flows: directory.flows.keys().map(ToString::to_string).collect(),
        caller_ids: numbers.filter(|number| seen.insert(number.clone())).collect(),
        time_zone: api.centre_zone(),
    }))
}

async fn open_leads(
    api: web::Data<Api>,
    Who(who): Who,
    number: web::Path<i64>,
    query: web::Query<OpenLeadsQuery>,
) -> Answer<Page<CampaignLead>> {
    let (campaign, limit) = (planned(&api, &who, *number).await?.number, rows(query.limit));
    let values = (campaign, word(&query.state), query.after.unwrap_or(0), limit as i64 + 1);
    let condition = "number IN (SELECT number FROM campaign_lead INDEXED BY campaign_lead_open
        WHERE state IN ('needs-agent', 'callback', 'held') AND campaign = ?1 AND state = ?2 AND number > ?3
        ORDER BY number LIMIT ?4) ORDER BY number";
    let found =
        reader(&api, false).await?.ask(move |db| leads::select(db, condition, values)).await?;
    Ok(Json(Page::of(found.into_iter(), limit, |lead| lead.number.to_string())))
}

async fn reassign(
    api: web::Data<Api>,
    Who(who): Who,
    path: web::Path<(i64, i64)>,
    payload: LongJson<CallbackAgent>,
) -> Answer<CampaignDetails> {
    let (campaign, lead) = *path;
    let settings = planned(&api, &who, campaign).await?.settings;
    let CallbackAgent { agent } = json(&who, payload, BODY).await?;
    if let Some(name) = &agent {
        let serves = match AgentId::parse(name) {
            Ok(id) => CampaignQueues::of_agent(&api, id).await?.works_in(&settings),
            Err(_) => false,
        };
        ensure(serves, || errors::campaign_agent_not_in_queue(format_args!("{name:.64}")))?;
    }
    execute(&api, Some(&who), None, &CampaignCommand::Reassign { campaign, lead, agent }).await?;
    details(&api, campaign).await
}
