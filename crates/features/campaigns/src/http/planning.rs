//! The routes with which supervisors plan and watch campaigns.

use std::collections::BTreeMap;

use actix_web::web;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_api::auth::principal::Principal;
use tandem_api::auth::who::Who;
use tandem_api::backend::{Freshness, read};
use tandem_api::data::submit::{EditQuery, reader};
use tandem_api::data::versions::require_version_7;
use tandem_api::routing::answer::Answer;
use tandem_api::routing::body::{LongJson, json};
use tandem_api::routing::endpoint::{Endpoint, delete, get, post, put};
use tandem_api::routing::json::Json;
use tandem_api::routing::page::{Page, rows};
use tandem_api::state::Api;
use tandem_protocol::error::ErrorBody;
use tandem_protocol::read_only::Edited;

use super::{BODY, CampaignQueues, caller_ids, execute, find, now, planned};
use crate::calling_rules::{self, CallingRules};
use crate::campaign::{self, Campaign, CampaignListProgress, CampaignStage};
use crate::command::CampaignCommand;
use crate::leads::{self, CampaignLead};
use crate::permissions::{MANAGE_CAMPAIGNS, WORK_IN_CAMPAIGNS};
use crate::settings::{CampaignSettings, DialingMode};
use crate::status::{self, CampaignStatus, CampaignSummary};
use crate::{checks, ensure, errors};

pub(crate) static ROUTES: &[Endpoint] = &[
    get("/api/v1/campaigns", "Your campaigns, and why each dials or does not", &list)
        .named("listCampaigns")
        .needs(WORK_IN_CAMPAIGNS),
    post("/api/v1/campaigns", "Makes a campaign, as a draft", &create)
        .named("createCampaign")
        .needs(MANAGE_CAMPAIGNS),
    get("/api/v1/campaigns/rule-sets", "Example calling rules of some countries", &rule_sets)
        .named("listCallingRules")
        .needs(MANAGE_CAMPAIGNS),
    get("/api/v1/campaigns/{campaign}", "A campaign with its settings and lists", &show)
        .named("getCampaign")
        .needs(MANAGE_CAMPAIGNS),
    put(
        "/api/v1/campaigns/{campaign}",
        "Replaces a campaign's settings, which then need approval",
        &change,
    )
    .named("changeCampaign")
    .needs(MANAGE_CAMPAIGNS),
    post(
        "/api/v1/campaigns/{campaign}/state",
        "Approves, starts, pauses or finishes a campaign",
        &set_state,
    )
    .named("setCampaignState")
    .stores_answer()
    .needs(MANAGE_CAMPAIGNS),
    put(
        "/api/v1/campaigns/{campaign}/lists/{list}/dialing",
        "Pauses, resumes or weights a list",
        &change_list,
    )
    .named("changeCampaignList")
    .needs(MANAGE_CAMPAIGNS),
    get(
        "/api/v1/campaigns/{campaign}/lists/{list}/leads",
        "A list's leads; for agents only in manual mode",
        &list_leads,
    )
    .named("listCampaignLeads")
    .needs(WORK_IN_CAMPAIGNS),
    delete(
        "/api/v1/campaigns/{campaign}/leads/{lead}/consent",
        "Withdraws a lead's consent, and blocks it",
        &withdraw_consent,
    )
    .named("withdrawLeadConsent")
    .needs(MANAGE_CAMPAIGNS),
];

/// Which page.
#[derive(Default, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
struct CampaignPageQuery {
    /// The `next` of the page before.
    after: Option<i64>,
    /// Rows: 100 unless given, 1,000 at most.
    limit: Option<usize>,
}

/// Which leads.
#[derive(Default, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
struct LeadPageQuery {
    /// Part of a name or of a telephone number, or a whole reference.
    q: String,
    /// The `next` of the page before.
    after: Option<i64>,
    /// Rows: 100 unless given, 1,000 at most.
    limit: Option<usize>,
}

/// Example rule sets. They are not legal advice.
#[derive(Serialize, JsonSchema)]
struct CallingRuleSets {
    /// By their ids.
    items: BTreeMap<String, CallingRules>,
}

/// A campaign with its lists.
#[derive(Serialize, JsonSchema)]
pub(super) struct CampaignDetails {
    #[serde(flatten)]
    campaign: Campaign,
    /// Its lists.
    lists: Vec<CampaignListProgress>,
    /// Why it dials or does not.
    status: CampaignStatus,
    /// Its promised callbacks that have not been made. A finished campaign makes none.
    callbacks_open: i64,
}

/// New settings.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct CampaignChange {
    /// The revision that was read.
    revision: i64,
    /// All settings. Those that are left out get their defaults.
    settings: CampaignSettings,
}

/// A new state.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct CampaignStateChange {
    /// The state.
    state: CampaignStage,
    /// If given, the settings must still be of this revision.
    revision: Option<i64>,
}

/// What changes of a list.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct CampaignListChange {
    /// Whether its leads are left alone.
    paused: Option<bool>,
    /// Its share of the calls, from 1 to 1,000.
    weight: Option<u32>,
}

async fn list(
    api: web::Data<Api>,
    Who(who): Who,
    query: web::Query<CampaignPageQuery>,
) -> Answer<Page<CampaignSummary>> {
    let (scope, caller_ids, now) =
        (CampaignQueues::of(&api, &who).await?, caller_ids(&api).await?, now(&api));
    let (below, limit) = (query.after.unwrap_or(i64::MAX), rows(query.limit));
    let is_theirs = move |campaign: &Campaign| {
        scope.plans(&campaign.settings)
            || scope.works_in(&campaign.settings) && campaign.dials_at(now)
    };
    let records = reader(&api, false).await?;
    let facts = records.ask(move |db| {
        let campaigns = campaign::newest(db, below, limit + 1, is_theirs)?.into_iter();
        campaigns.map(|campaign| status::facts(db, campaign, now)).collect::<Result<Vec<_>, _>>()
    });
    let mut summaries = Vec::new();
    // One at a time, since the centre applies nothing while it is read.
    for facts in facts.await? {
        let caller_ids = caller_ids.clone();
        summaries.push(
            read(&*api.backend, Freshness::Local, move |center| {
                facts.summary(center, &caller_ids, now)
            })
            .await?,
        );
    }
    Ok(Json(Page::of(summaries.into_iter(), limit, |summary| summary.number.to_string())))
}

pub(super) async fn details(api: &Api, number: i64) -> Answer<CampaignDetails> {
    let (campaign, caller_ids, now) = (find(api, number).await?, caller_ids(api).await?, now(api));
    let (records, copy) = (reader(api, false).await?, campaign.clone());
    let (facts, lists) = records
        .ask(move |db| Ok((status::facts(db, copy, now)?, campaign::lists(db, number)?)))
        .await?;
    let summary = read(&*api.backend, Freshness::Local, move |center| {
        facts.summary(center, &caller_ids, now)
    })
    .await?;
    let (status, callbacks_open) = (summary.status, summary.callbacks_open);
    Ok(Json(CampaignDetails { campaign, lists, status, callbacks_open }))
}

/// Fills in the time zone and the organisation, and checks the settings against the configuration and the person's queues.
async fn checked(
    api: &Api,
    who: &Principal,
    mut settings: CampaignSettings,
) -> Result<Box<CampaignSettings>, ErrorBody> {
    let directory =
        read(&*api.backend, Freshness::Local, |center| center.directory().clone()).await?;
    if settings.time_zone.is_empty() {
        settings.time_zone = api.centre_zone().unwrap_or_else(|| {
            directory.calendars.values().next().map_or("UTC", |first| &first.zone).to_owned()
        });
    }
    settings.organisation = settings.organisation.trim().to_owned();
    let apologises = matches!(settings.mode, DialingMode::Power | DialingMode::Predictive)
        && settings.abandoned_text.trim().is_empty();
    if apologises && settings.organisation.is_empty() {
        let name =
            api.backend.running().and_then(|node| node.in_force().config.centre.name.clone());
        settings.organisation = name.unwrap_or_default();
    }
    settings.translate_default_results();
    checks::check(&settings)?;
    if settings.retries.keys().chain(&settings.handover.outcomes).any(|it| it.is_announced()) {
        require_version_7(api).await?;
    }
    if let Some(queue) = settings.unknown_queue(&directory) {
        return Err(errors::campaign_queue_unknown(format_args!("{queue:.64}")));
    }
    if let Some(flow) = settings.unknown_flow(&directory) {
        return Err(errors::campaign_flow_unknown(format_args!("{flow:.64}")));
    }
    ensure(CampaignQueues::of(api, who).await?.plans(&settings), errors::campaign_not_yours)?;
    let allowed = caller_ids(api).await?;
    let regional = settings.caller_ids.iter().map(|regional| &regional.caller_id);
    for number in regional.chain([&settings.caller_id]).filter(|number| !number.is_empty()) {
        let is_allowed = allowed.0.iter().any(|(_, numbers)| numbers.contains(number));
        ensure(is_allowed, || errors::campaign_caller_id_not_allowed(number))?;
    }
    Ok(Box::new(settings))
}

async fn create(
    api: web::Data<Api>,
    Who(who): Who,
    query: web::Query<EditQuery>,
    payload: LongJson<CampaignSettings>,
) -> Answer<CampaignDetails> {
    let settings = checked(&api, &who, json(&who, payload, BODY).await?).await?;
    details(
        &api,
        execute(&api, Some(&who), query.0.command, &CampaignCommand::Create { settings }).await?,
    )
    .await
}

async fn rule_sets() -> Answer<CallingRuleSets> {
    Ok(Json(CallingRuleSets { items: calling_rules::examples() }))
}

async fn show(
    api: web::Data<Api>,
    Who(who): Who,
    number: web::Path<i64>,
) -> Answer<CampaignDetails> {
    details(&api, planned(&api, &who, *number).await?.number).await
}

async fn change(
    api: web::Data<Api>,
    Who(who): Who,
    number: web::Path<i64>,
    payload: LongJson<Edited<CampaignChange, CampaignDetails>>,
) -> Answer<CampaignDetails> {
    let campaign = planned(&api, &who, *number).await?.number;
    let edited = json(&who, payload, BODY).await?;
    let CampaignChange { revision, settings } = edited.body;
    let settings = checked(&api, &who, settings).await?;
    execute(&api, Some(&who), None, &CampaignCommand::Change { campaign, revision, settings })
        .await?;
    details(&api, campaign).await
}

async fn set_state(
    api: web::Data<Api>,
    Who(who): Who,
    number: web::Path<i64>,
    payload: LongJson<CampaignStateChange>,
) -> Answer<CampaignDetails> {
    let campaign = planned(&api, &who, *number).await?.number;
    let CampaignStateChange { state, revision } = json(&who, payload, BODY).await?;
    execute(&api, Some(&who), None, &CampaignCommand::SetState { campaign, revision, state })
        .await?;
    details(&api, campaign).await
}

async fn change_list(
    api: web::Data<Api>,
    Who(who): Who,
    path: web::Path<(i64, i64)>,
    payload: LongJson<CampaignListChange>,
) -> Answer<CampaignDetails> {
    let (campaign, list) = *path;
    planned(&api, &who, campaign).await?;
    let CampaignListChange { paused, weight } = json(&who, payload, BODY).await?;
    execute(
        &api,
        Some(&who),
        None,
        &CampaignCommand::ChangeList { campaign, list, paused, weight },
    )
    .await?;
    details(&api, campaign).await
}

async fn withdraw_consent(
    api: web::Data<Api>,
    Who(who): Who,
    path: web::Path<(i64, i64)>,
) -> Answer<CampaignDetails> {
    let (campaign, lead) = *path;
    planned(&api, &who, campaign).await?;
    execute(&api, Some(&who), None, &CampaignCommand::WithdrawConsent { campaign, lead }).await?;
    details(&api, campaign).await
}

async fn list_leads(
    api: web::Data<Api>,
    Who(who): Who,
    path: web::Path<(i64, i64)>,
    query: web::Query<LeadPageQuery>,
) -> Answer<Page<CampaignLead>> {
    let (number, list) = *path;
    let (campaign, scope) = (find(&api, number).await?, CampaignQueues::of(&api, &who).await?);
    let settings = &campaign.settings;
    let chooses = settings.mode == DialingMode::Manual
        && scope.works_in(settings)
        && campaign.dials_at(now(&api));
    ensure(chooses || scope.plans(settings), errors::campaign_not_yours)?;
    let (after, limit) = (query.after.unwrap_or(0), rows(query.limit));
    let asked = query.0.q;
    checks::fits("q", &asked, 200)?;
    let records = reader(&api, false).await?;
    let found = records.ask(move |db| {
        let exists = db
            .prepare_cached("SELECT 1 FROM campaign_list WHERE number = ?1 AND campaign = ?2")?
            .exists([list, number])?;
        let page = || leads::of_list(db, list, &asked, (after, limit as i64 + 1));
        exists.then(page).transpose()
    });
    let found = found.await?.ok_or_else(|| errors::campaign_has_no_list(list))?;
    Ok(Json(Page::of(found.into_iter(), limit, |lead| lead.number.to_string())))
}
