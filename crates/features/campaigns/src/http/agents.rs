//! The routes with which agents work in campaigns.

use actix_web::web;
use schemars::JsonSchema;
use serde::Deserialize;
use tandem_api::auth::principal::Principal;
use tandem_api::auth::who::Who;
use tandem_api::backend::{Freshness, read};
use tandem_api::data::submit::reader;
use tandem_api::routing::answer::Answer;
use tandem_api::routing::endpoint::{Endpoint, delete, get, post};
use tandem_api::routing::json::Json;
use tandem_api::routing::page::{Page, rows};
use tandem_api::state::Api;
use tandem_center::dialer::{DialerCommand, Refusal};
use tandem_center::{Center, Command, Index, Reply};
use tandem_protocol::error::{ErrorBody, ErrorCode};

use super::work_view::{CampaignWork, Shown, view};
use super::{CampaignQueues, caller_ids, execute, find, now};
use crate::campaign::Campaign;
use crate::command::CampaignCommand;
use crate::leads::{self, CampaignLead};
use crate::permissions::WORK_IN_CAMPAIGNS;
use crate::picking::{self, Picked};
use crate::results::Busy;
use crate::settings::DialingMode;
use crate::{dialing, ensure, errors, holds, work};

/// How often a request starts again when another agent or a change came between its reading and its writing.
const TRIES_MAX: usize = 8;

pub(crate) static ROUTES: &[Endpoint] = &[
    get(
        "/api/v1/campaigns/work",
        "Your present lead with its script and form, and your callbacks",
        &current,
    )
    .named("getCampaignWork")
    .needs(WORK_IN_CAMPAIGNS),
    post("/api/v1/campaigns/{campaign}/next", "Takes your next lead, for ten minutes", &next)
        .named("takeNextLead")
        .needs(WORK_IN_CAMPAIGNS)
        .stores_answer(),
    get(
        "/api/v1/campaigns/{campaign}/choices",
        "The due leads that you can choose from in manual mode",
        &choices,
    )
    .named("listLeadChoices")
    .needs(WORK_IN_CAMPAIGNS),
    delete(
        "/api/v1/campaigns/{campaign}/leads/{lead}/claim",
        "Gives back a lead that you have taken or been given",
        &give_back,
    )
    .named("giveLeadBack")
    .needs(WORK_IN_CAMPAIGNS),
    post(
        "/api/v1/campaigns/{campaign}/leads/{lead}/dial",
        "Connects your phone, then dials the lead",
        &dial,
    )
    .named("dialLead")
    .needs(WORK_IN_CAMPAIGNS)
    .stores_answer(),
];

/// Which lead to take.
#[derive(Default, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
struct NextLeadQuery {
    /// A lead that you may dial: any that waits in manual mode, or your own. Without it, the next one.
    lead: Option<i64>,
}

/// Which leads to choose from.
#[derive(Default, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
struct LeadChoicesQuery {
    /// The beginning of a number with its country code, or part of a name among the first 5,000 due leads.
    q: String,
    /// Rows: 100 unless given, 1,000 at most.
    limit: Option<usize>,
}

async fn answer(api: &Api, who: &Principal, shown: Shown) -> Answer<CampaignWork> {
    Ok(Json(view(api, who, shown).await?))
}

async fn current(api: web::Data<Api>, Who(who): Who) -> Answer<CampaignWork> {
    answer(&api, &who, Shown::Present).await
}

/// Judges the lead that the agent has chosen, or else finds their next one.
async fn pick(
    api: &Api,
    who: &Principal,
    campaign: Campaign,
    chosen: Option<i64>,
) -> Result<Picked, ErrorBody> {
    let busy = read(&*api.backend, Freshness::Local, Busy::of).await?;
    let (agent, now, records) = (who.agent_id(), now(api), reader(api, false).await?);
    let picked = records.ask(move |db| {
        let mut picked = match chosen {
            Some(lead) => work::chosen(db, &campaign, &agent, lead, now)?,
            None => Some(work::next(db, &campaign, &agent, now, rand::random())?),
        };
        if let Some(picked) = &mut picked {
            busy.postpone(db, picked, now)?;
        }
        Ok(picked)
    });
    picked.await?.ok_or_else(errors::campaign_lead_taken)
}

/// The campaign, if it runs and the agent serves its queue.
async fn workable(api: &Api, who: &Principal, number: i64) -> Result<Campaign, ErrorBody> {
    let campaign = find(api, number).await?;
    ensure(
        CampaignQueues::of(api, who).await?.works_in(&campaign.settings),
        errors::campaign_not_yours,
    )?;
    ensure(campaign.dials_at(now(api)), errors::campaign_not_running)?;
    Ok(campaign)
}

/// Blocks, postpones or holds the leads that are not called.
async fn set_aside(api: &Api, picked: Picked, fingerprint: i64) -> Result<(), ErrorBody> {
    for command in picked.into_commands(fingerprint) {
        execute(api, None, None, &command).await?;
    }
    Ok(())
}

async fn choices(
    api: web::Data<Api>,
    Who(who): Who,
    number: web::Path<i64>,
    query: web::Query<LeadChoicesQuery>,
) -> Answer<Page<CampaignLead>> {
    let campaign = workable(&api, &who, *number).await?;
    ensure(campaign.settings.mode == DialingMode::Manual, errors::campaign_forbidden)?;
    let (now, limit, asked) = (now(&api), rows(query.limit), query.0.q);
    let records = reader(&api, false).await?;
    let items =
        records.ask(move |db| work::choices(db, campaign.number, &asked, now, limit)).await?;
    Ok(Json(Page { items, next: None }))
}

async fn give_back(
    api: web::Data<Api>,
    Who(who): Who,
    path: web::Path<(i64, i64)>,
) -> Answer<CampaignWork> {
    execute(&api, Some(&who), None, &CampaignCommand::Unclaim { lead: path.1 }).await?;
    current(api, Who(who)).await
}

async fn next(
    api: web::Data<Api>,
    Who(who): Who,
    number: web::Path<i64>,
    query: web::Query<NextLeadQuery>,
) -> Answer<CampaignWork> {
    let chosen = query.lead;
    if let Some(lead) = chosen {
        // Reading one's own callback dials nothing, so the calling rules have no say.
        workable(&api, &who, *number).await?;
        let (own, records) = ((lead, *number, who.agent.clone()), reader(&api, false).await?);
        let condition = "number = ?1 AND campaign = ?2 AND agent = ?3 AND state = 'callback'";
        if !records.ask(move |db| leads::select(db, condition, own)).await?.is_empty() {
            return answer(&api, &who, Shown::Lead(None, lead)).await;
        }
    }
    for _ in 0..TRIES_MAX {
        let campaign = workable(&api, &who, *number).await?;
        let (egress, copy) = (caller_ids(&api).await?.egress(&campaign.settings), campaign.clone());
        let fingerprint = read(&*api.backend, Freshness::Local, move |center| {
            egress.map_or(0, |egress| holds::fingerprint(center, &copy, &egress))
        });
        let (fingerprint, mut picked) =
            (fingerprint.await?, pick(&api, &who, campaign, chosen).await?);
        let (lead, refusal) = (picked.leads.pop(), picked.refusal());
        set_aside(&api, picked, fingerprint).await?;
        let lead = match (lead, refusal) {
            (Some(picked), _) => picked.lead,
            (None, Some(_)) if chosen.is_none() => continue,
            (None, Some(refusal)) => {
                return Err(errors::campaign_call_refused(picking::rule(refusal)));
            }
            (None, None) => return answer(&api, &who, Shown::Nothing).await,
        };
        if lead.state.is_pooled() {
            match execute(&api, Some(&who), None, &CampaignCommand::Claim { lead: lead.number })
                .await
            {
                Err(error) if error.code == ErrorCode::Conflict => continue,
                claimed => claimed?,
            };
        }
        return answer(&api, &who, Shown::Lead(None, lead.number)).await;
    }
    Err(errors::campaign_lead_not_found_yet())
}

async fn dial(
    api: web::Data<Api>,
    Who(who): Who,
    path: web::Path<(i64, i64)>,
) -> Answer<CampaignWork> {
    let (number, lead) = *path;
    let mut refusal = Refusal::Stale;
    for _ in 0..TRIES_MAX {
        let seen = read(&*api.backend, Freshness::Local, Center::index).await?;
        let campaign = workable(&api, &who, number).await?;
        refusal = match try_dial(&api, &who, campaign, lead, seen).await? {
            Ok(call) => return answer(&api, &who, Shown::Lead(Some(call), lead)).await,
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
    who: &Principal,
    campaign: Campaign,
    lead: i64,
    seen: Index,
) -> Result<Result<String, Refusal>, ErrorBody> {
    let (now, mut picked) = (now(api), pick(api, who, campaign.clone(), Some(lead)).await?);
    let Some(egress) = caller_ids(api).await?.egress(&campaign.settings) else {
        return Ok(Err(Refusal::NoRoute));
    };
    let copy = campaign.clone();
    let state = read(&*api.backend, Freshness::Local, move |center| {
        picked.hold_unroutable(center, &egress);
        let fingerprint = holds::fingerprint(center, &copy, &egress);
        (picked, fingerprint, dialing::has_terms(center, &copy, &egress), dialing::owners(center))
    });
    let (picked, fingerprint, has_terms, owners) = state.await?;
    if picked.leads.is_empty() {
        let refusal = picked.refusal().unwrap_or(Refusal::NoRoute);
        set_aside(api, picked, fingerprint).await?;
        return Ok(Err(refusal));
    }
    // The worker sets the terms a moment after the campaign starts.
    if !has_terms {
        tokio::time::sleep(crate::worker::TICK).await;
        return Ok(Err(Refusal::Stale));
    }
    let here = Some(api.backend.node()).filter(|here| owners.contains(here));
    let Some(owner) = here.or(owners.first().copied()) else { return Ok(Err(Refusal::NoNode)) };
    let (call, salt) = api.backend.new_call();
    let batch = dialing::batch(&campaign, &picked.leads, (seen, now), || (call, salt, owner));
    let reply =
        api.backend.submit(Command::Dialer(DialerCommand::Dial(Box::new(batch)))).await?.reply;
    let Reply::Dialed { refused: Some(refusal), .. } = reply else {
        return Ok(Ok(call.to_string()));
    };
    Ok(Err(refusal))
}
