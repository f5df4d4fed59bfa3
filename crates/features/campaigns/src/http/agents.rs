//! The routes with which agents work in campaigns.

use actix_web::{HttpResponse, web};
use rusqlite::{Connection, OptionalExtension as _};
use schemars::JsonSchema;
use serde::Serialize;
use tandem_center::dialer::{DialerCommand, Progress, Refusal};
use tandem_center::{AgentId, Center, Command, Index, Reply};
use tandem_http::backend::{Freshness, read};
use tandem_http::body::json;
use tandem_http::commands::require;
use tandem_http::endpoint::{Content, Endpoint, get, post};
use tandem_http::routes::Person;
use tandem_http::shared::Api;
use tandem_http::submit::{EditQuery, reader};
use tandem_protocol::error::{ErrorBody, ErrorCode};
use tandem_protocol::token::Claims;
use tandem_protocol::words::Role;

use super::{BODY, Scope, caller_ids, execute, find, now};
use crate::campaign::{self, Campaign};
use crate::command::CampaignCommand;
use crate::leads::{self, CampaignLead, LeadState};
use crate::picking::{self, Picked, RefusedLead};
use crate::settings::{CampaignField, CampaignResult, CampaignResultKind};
use crate::work::{self, CampaignCallResult};
use crate::{dialing, ensure, errors};

/// How often a request starts again when another agent or a change came between its reading and its writing.
const TRIES_MAX: usize = 8;

const WORK: Content = Content::Json(|schemas| schemas.subschema_for::<CampaignWork>());

pub(crate) const ROUTES: &[Endpoint] = &[
    get(
        "/api/v1/campaigns/work",
        "Your present lead with its script and form, and your callbacks",
        || web::get().to(current),
    )
    .named("getCampaignWork")
    .of_role(Role::Agent)
    .gives(WORK),
    post("/api/v1/campaigns/calls/{id}/result", "Saves the result of your call", || {
        web::post().to(save_result)
    })
    .named("saveCampaignResult")
    .of_role(Role::Agent)
    .asks(|schemas| schemas.subschema_for::<EditQuery>())
    .takes(|schemas| schemas.subschema_for::<CampaignCallResult>())
    .gives(WORK),
    post("/api/v1/campaigns/{campaign}/next", "Takes your next lead, for ten minutes", || {
        web::post().to(next)
    })
    .named("takeNextLead")
    .with_integers(&["campaign"])
    .of_role(Role::Agent)
    .gives(WORK),
    post(
        "/api/v1/campaigns/{campaign}/leads/{lead}/dial",
        "Connects your phone, then dials the lead",
        || web::post().to(dial),
    )
    .named("dialLead")
    .with_integers(&["campaign", "lead"])
    .of_role(Role::Agent)
    .gives(WORK),
];

/// What an agent has to do in campaigns.
#[derive(Serialize, JsonSchema)]
struct CampaignWork {
    /// The lead that they talk to, owe a result for, or have taken.
    current: Option<CampaignWorkItem>,
    /// Their first 100 personal callbacks, the earliest first.
    callbacks: Vec<CampaignLead>,
}

/// A lead with what an agent needs for its call.
#[derive(Serialize, JsonSchema)]
struct CampaignWorkItem {
    /// The lead.
    lead: CampaignLead,
    /// The call that takes a result; none before the lead is dialled.
    call: Option<String>,
    /// The name of the campaign.
    campaign_name: String,
    /// What to read.
    script: String,
    /// What to fill in.
    form: Vec<CampaignField>,
    /// What to choose from.
    results: Vec<CampaignResult>,
}

type Answer = Result<HttpResponse, ErrorBody>;

/// A lead, and its call if it has one.
type Current = Option<(Option<String>, i64)>;

fn work_of(db: &Connection, agent: &str, current: Current) -> rusqlite::Result<CampaignWork> {
    let callbacks =
        leads::select(db, "agent = ?1 AND state = 'callback' ORDER BY due_ms LIMIT 100", [agent])?;
    let mut work = CampaignWork { current: None, callbacks };
    if let Some((call, lead)) = current
        && let Some(lead) = leads::get(db, lead)?
        && let Some(Campaign { settings, .. }) = campaign::get(db, lead.campaign)?
    {
        let (campaign_name, script, form, results) =
            (settings.name, settings.script, settings.form, settings.results);
        work.current = Some(CampaignWorkItem { lead, call, campaign_name, script, form, results });
    }
    Ok(work)
}

async fn answer(api: &Api, who: &Claims, current: Current) -> Answer {
    let agent = who.agent.clone();
    Ok(HttpResponse::Ok()
        .json(reader(api, false).await?.ask(move |db| work_of(db, &agent, current)).await?))
}

/// The call of a campaign that the agent's phone is in, its lead, and whether the customer has been connected.
async fn live_call(api: &Api, agent: AgentId) -> Result<Option<(String, i64, bool)>, ErrorBody> {
    let found = read(&*api.backend, Freshness::Local, move |center| {
        let has_agent = |id| {
            center
                .call(id)
                .is_some_and(|call| call.legs.values().any(|leg| leg.role.agent() == Some(&agent)))
        };
        let (id, call) = center.campaign_calls().find(|(id, _)| has_agent(*id))?;
        Some((id.to_string(), call.lead, matches!(call.progress, Progress::Connected { .. })))
    });
    Ok(found.await?)
}

async fn current(api: web::Data<Api>, Person(who): Person) -> Answer {
    require(&who, Role::Agent)?;
    if let Some((call, lead, _)) = live_call(&api, who.agent_id()).await? {
        return answer(&api, &who, Some((Some(call), lead))).await;
    }
    let (agent, now, records) = (who.agent.clone(), now(&api), reader(&api, true).await?);
    let current = records.ask(move |db| {
        if let Some((call, lead)) = work::without_result(db, &agent)? {
            return Ok(Some((Some(call), lead)));
        }
        let claimed = leads::select(
            db,
            "agent = ?1 AND state = 'waiting' AND claimed_until_ms > ?2 LIMIT 1",
            (agent, now),
        )?;
        Ok(claimed.first().map(|lead| (None, lead.number)))
    });
    answer(&api, &who, current.await?).await
}

/// The campaign, if it runs and the agent serves its queue.
async fn workable(api: &Api, who: &Claims, number: i64) -> Result<Campaign, ErrorBody> {
    require(who, Role::Agent)?;
    let campaign = find(api, number).await?;
    ensure(Scope::of(api, who).await?.works_in(&campaign.settings), errors::campaign_not_yours)?;
    ensure(campaign.dials_at(now(api)), errors::campaign_not_running)?;
    Ok(campaign)
}

async fn refuse(api: &Api, leads: Vec<RefusedLead>) -> Result<(), ErrorBody> {
    if !leads.is_empty() {
        execute(api, None, None, &CampaignCommand::Refuse { leads }).await?;
    }
    Ok(())
}

async fn next(api: web::Data<Api>, Person(who): Person, number: web::Path<i64>) -> Answer {
    for _ in 0..TRIES_MAX {
        let (campaign, agent, now) =
            (workable(&api, &who, *number).await?, who.agent_id(), now(&api));
        let records = reader(&api, false).await?;
        let Picked { mut leads, refused } =
            records.ask(move |db| work::next(db, &campaign, &agent, now, rand::random())).await?;
        if leads.is_empty() && refused.is_empty() {
            return answer(&api, &who, None).await;
        }
        refuse(&api, refused).await?;
        let Some(lead) = leads.pop().map(|picked| picked.lead) else { continue };
        if lead.state == LeadState::Waiting {
            match execute(&api, Some(&who), None, &CampaignCommand::Claim { lead: lead.number })
                .await
            {
                Err(error) if error.code == ErrorCode::Conflict => continue,
                claimed => claimed?,
            };
        }
        return answer(&api, &who, Some((None, lead.number))).await;
    }
    Err(errors::campaign_lead_not_found_yet())
}

async fn dial(api: web::Data<Api>, Person(who): Person, path: web::Path<(i64, i64)>) -> Answer {
    require(&who, Role::Agent)?;
    let (number, lead) = *path;
    let mut refusal = Refusal::Stale;
    for _ in 0..TRIES_MAX {
        let seen = read(&*api.backend, Freshness::Local, Center::index).await?;
        let campaign = workable(&api, &who, number).await?;
        refusal = match try_dial(&api, &who, campaign, lead, seen).await? {
            Ok(call) => return answer(&api, &who, Some((Some(call), lead))).await,
            Err(refusal) => refusal,
        };
        if refusal != Refusal::Stale {
            break;
        }
    }
    Err(errors::campaign_call_refused(picking::rule(refusal)))
}

/// Answers the id of the new call, or why there is none.
async fn try_dial(
    api: &Api,
    who: &Claims,
    campaign: Campaign,
    lead: i64,
    seen: Index,
) -> Result<Result<String, Refusal>, ErrorBody> {
    let (agent, now, copy) = (who.agent_id(), now(api), campaign.clone());
    let picked =
        reader(api, false).await?.ask(move |db| work::chosen(db, &copy, &agent, lead, now)).await?;
    let Picked { leads, refused } = picked.ok_or_else(errors::campaign_lead_taken)?;
    if let Some(refusal) = refused.first().map(|lead| lead.refusal) {
        refuse(api, refused).await?;
        return Ok(Err(refusal));
    }
    let Some(egress) = caller_ids(api).await?.egress(&campaign.settings) else {
        return Ok(Err(Refusal::NoRoute));
    };
    let copy = campaign.clone();
    let state = read(&*api.backend, Freshness::Local, move |center| {
        (dialing::has_terms(center, &copy, &egress), dialing::owners(center))
    });
    // The worker sets the terms a moment after the campaign starts.
    let (has_terms, owners) = state.await?;
    if !has_terms {
        tokio::time::sleep(crate::worker::TICK).await;
        return Ok(Err(Refusal::Stale));
    }
    let here = Some(api.backend.node()).filter(|here| owners.contains(here));
    let Some(owner) = here.or(owners.first().copied()) else { return Ok(Err(Refusal::NoNode)) };
    let (call, salt) = api.backend.new_call();
    let batch = dialing::batch(&campaign, &leads, (seen, now), || (call, salt, owner));
    let reply =
        api.backend.submit(Command::Dialer(DialerCommand::Dial(Box::new(batch)))).await?.reply;
    let Reply::Dialed { refused: Some(refusal), .. } = reply else {
        return Ok(Ok(call.to_string()));
    };
    if refusal == Refusal::NoRoute {
        let unroutable =
            leads.iter().map(|picked| RefusedLead { lead, due_ms: picked.lead.due_ms, refusal });
        refuse(api, unroutable.collect()).await?;
    }
    Ok(Err(refusal))
}

async fn save_result(
    api: web::Data<Api>,
    Person(who): Person,
    call: web::Path<String>,
    query: web::Query<EditQuery>,
    payload: web::Payload,
) -> Answer {
    require(&who, Role::Agent)?;
    let (call, result) =
        (call.into_inner(), json::<Box<CampaignCallResult>>(&who, payload, BODY).await?);
    let live = live_call(&api, who.agent_id()).await?;
    let is_talking = live.is_some_and(|(id, _, is_connected)| id == call && is_connected);
    let (id, records) = (call.clone(), reader(&api, true).await?);
    let select = "SELECT campaign FROM campaign_attempt WHERE call = ?1";
    let number =
        records.ask(move |db| db.query_row(select, [id], |row| row.get(0)).optional()).await?;
    let campaign = find(&api, number.ok_or_else(errors::campaign_attempt_not_yours)?).await?;
    let opts_out =
        campaign.settings.result_kind(&result.result) == Some(CampaignResultKind::DoNotCall);
    let command = CampaignCommand::SaveResult { call, result, is_talking, opts_out };
    execute(&api, Some(&who), query.0.command, &command).await?;
    answer(&api, &who, None).await
}
