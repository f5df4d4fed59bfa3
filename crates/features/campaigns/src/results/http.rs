//! The routes that save and correct results, leave a message in place of one, and show a lead's calls.

use std::collections::BTreeSet;

use actix_web::web;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_api::auth::principal::Principal;
use tandem_api::auth::who::Who;
use tandem_api::backend::{Freshness, read};
use tandem_api::data::submit::{EditQuery, done, reader};
use tandem_api::routing::answer::Answer;
use tandem_api::routing::body::{LongJson, json};
use tandem_api::routing::endpoint::{Endpoint, get, post, put};
use tandem_api::routing::json::Json;
use tandem_api::state::Api;
use tandem_center::dialer::DialerCommand;
use tandem_center::{CallId, Command};
use tandem_protocol::error::ErrorBody;

use super::rows::{self, CampaignLeadCall};
use super::{
    Correction, Results, campaign_message_impossible, campaign_result_not_found, saving, transfers,
};
use crate::callbacks::http::{prepare, saved};
use crate::command::CampaignCommand;
use crate::http::work_view::{CampaignWork, Shown, agent_calls, view};
use crate::http::{BODY, CampaignQueues, execute, find, now, planned};
use crate::leads::CampaignLead;
use crate::permissions::{MANAGE_CAMPAIGNS, WORK_IN_CAMPAIGNS};
use crate::settings::CampaignResultKind;
use crate::work::CampaignCallResult;
use crate::{campaign, ensure, errors, leads};

/// Calls in a lead's history.
const CALLS_MAX: i64 = 200;

pub(crate) static ROUTES: &[Endpoint] = &[
    post("/api/v1/campaigns/calls/{id}/result", "Saves your result of a call with a lead", &save)
        .named("saveCampaignResult")
        .needs(WORK_IN_CAMPAIGNS),
    put(
        "/api/v1/campaigns/calls/{id}/result",
        "Corrects your result within 24 hours, or any result of a campaign that you manage",
        &correct,
    )
    .named("correctCampaignResult")
    .needs(WORK_IN_CAMPAIGNS),
    post(
        "/api/v1/campaigns/calls/{id}/message",
        "Leaves the campaign's message on the mailbox that you have reached, and frees you",
        &leave_message,
    )
    .named("leaveCampaignMessage")
    .needs(WORK_IN_CAMPAIGNS)
    .stores_answer(),
    get(
        "/api/v1/campaigns/{campaign}/leads/{lead}/calls",
        "A lead's calls with their results and corrections",
        &history,
    )
    .named("listLeadCalls")
    .needs(MANAGE_CAMPAIGNS),
];

/// Which result to correct.
#[derive(Default, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
struct CampaignCorrectionQuery {
    /// Whose result; your own by default.
    agent: Option<String>,
    /// An id of 1 to 64 bytes. A correction that is repeated with the same id is made once.
    command: Option<String>,
}

/// A lead's history.
#[derive(Serialize, JsonSchema)]
struct CampaignLeadCalls {
    /// Its 200 latest calls, the newest first, without those in campaigns that you do not manage.
    calls: Vec<CampaignLeadCall>,
}

async fn live_agents(api: &Api, call: String) -> Result<BTreeSet<String>, ErrorBody> {
    Ok(read(&*api.backend, Freshness::Local, move |center| transfers::live_agents(center, &call))
        .await?)
}

/// The lead of an attempt, or of a returned call in which this person has talked.
pub async fn lead_of_call(
    api: &Api,
    who: &Principal,
    call: String,
) -> Result<Option<CampaignLead>, ErrorBody> {
    let (calls, scope) = (agent_calls(api, who).await?, CampaignQueues::of(api, who).await?);
    let (records, now) = (reader(api, false).await?, now(api));
    let found = records.ask(move |db| {
        let lead = if let Some(known) = rows::get(db, &call)? {
            Some(known.lead)
        } else {
            calls.returned(db, &call, |settings| scope.works_in(settings), now)?.map(|of| of.lead)
        };
        lead.map_or(Ok(None), |lead| leads::get(db, lead))
    });
    Ok(found.await?)
}

async fn save(
    api: web::Data<Api>,
    Who(who): Who,
    call: web::Path<String>,
    query: web::Query<EditQuery>,
    payload: LongJson<Box<CampaignCallResult>>,
) -> Answer<CampaignWork> {
    let (call, mut result) = (call.into_inner(), json(&who, payload, BODY).await?);
    let (calls, scope) = (agent_calls(&api, &who).await?, CampaignQueues::of(&api, &who).await?);
    let (is_talking, id, agent, now) =
        (calls.has_talked(&call), call.clone(), who.agent.clone(), now(&api));
    let records = reader(&api, true).await?;
    let found = records.ask(move |db| {
        let returned = calls.returned(db, &id, |settings| scope.works_in(settings), now)?;
        let lead = match (rows::get(db, &id)?, &returned) {
            (Some(known), _) => {
                let is_theirs = is_talking
                    || known.agent.as_ref() == Some(&agent)
                    || rows::has_talked(db, &id, &agent)?;
                is_theirs.then_some((known.campaign, known.lead))
            }
            (None, Some(returned)) => {
                leads::get(db, returned.lead)?.map(|lead| (lead.campaign, lead.number))
            }
            (None, None) => None,
        };
        Ok(lead.map(|lead| (lead, returned)))
    });
    let ((number, lead), returned) = found.await?.ok_or_else(errors::campaign_attempt_not_yours)?;
    let campaign = find(&api, number).await?;
    let opts_out =
        campaign.settings.result_kind(&result.result) == Some(CampaignResultKind::DoNotCall);
    let booked = prepare(&api, &campaign, lead, &mut result).await?;
    let live_agents = live_agents(&api, call.clone()).await?;
    let command = match returned {
        Some(call) => CampaignCommand::SaveReturnedResult { call, result, opts_out, live_agents },
        None => CampaignCommand::SaveResult { call, result, is_talking, opts_out, live_agents },
    };
    execute(&api, Some(&who), query.0.command, &command).await?;
    let mut work = view(&api, &who, Shown::Nothing).await?;
    work.booked = saved(&api, lead, booked).await?;
    Ok(Json(work))
}

async fn correct(
    api: web::Data<Api>,
    Who(who): Who,
    call: web::Path<String>,
    query: web::Query<CampaignCorrectionQuery>,
    payload: LongJson<CampaignCallResult>,
) -> Answer<CampaignWork> {
    let mut result = json(&who, payload, BODY).await?;
    let CampaignCorrectionQuery { agent, command } = query.0;
    let (id, agent) = (call.into_inner(), agent.unwrap_or_else(|| who.agent.clone()));
    if agent != who.agent {
        who.require(MANAGE_CAMPAIGNS)?;
    }
    let call = reader(&api, true).await?.ask(move |db| rows::get(db, &id)).await?;
    let call = call.ok_or_else(campaign_result_not_found)?;
    let campaign = match planned(&api, &who, call.campaign).await {
        Err(_) if agent == who.agent => {
            saving::check_own(&call, &agent, now(&api))?;
            find(&api, call.campaign).await?
        }
        managed => managed?,
    };
    let booked =
        if call.result_of(&agent).is_some_and(|former| result.has_callback_of(&former.saved)) {
            None
        } else {
            prepare(&api, &campaign, call.lead, &mut result).await?
        };
    let live_agents = live_agents(&api, call.call.clone()).await?;
    let correction = Correction { call: call.call, agent, result, live_agents };
    done::<Results>(&api, Some(&who), command, &correction).await?;
    let mut work = view(&api, &who, Shown::Present).await?;
    work.booked = saved(&api, call.lead, booked).await?;
    Ok(Json(work))
}

async fn leave_message(
    api: web::Data<Api>,
    Who(who): Who,
    id: web::Path<String>,
) -> Answer<CampaignWork> {
    let call = CallId::parse(&id).map_err(|_| errors::campaign_attempt_not_yours())?;
    ensure(
        view(&api, &who, Shown::Present).await?.can_leave_message(&id),
        campaign_message_impossible,
    )?;
    let command = DialerCommand::LeaveMessage { call, agent: who.agent_id() };
    api.backend.submit(Command::Dialer(command)).await?;
    Ok(Json(view(&api, &who, Shown::Present).await?))
}

async fn history(
    api: web::Data<Api>,
    Who(who): Who,
    path: web::Path<(i64, i64)>,
) -> Answer<CampaignLeadCalls> {
    let (number, lead) = *path;
    planned(&api, &who, number).await?;
    let (scope, records) = (CampaignQueues::of(&api, &who).await?, reader(&api, false).await?);
    let calls = records.ask(move |db| {
        if leads::get(db, lead)?.is_none_or(|lead| lead.campaign != number) {
            return Ok(None);
        }
        let mut calls = Vec::new();
        for call in rows::of_lead(db, lead, CALLS_MAX)? {
            if call.campaign == number
                || campaign::get(db, call.campaign)?
                    .is_some_and(|other| scope.plans(&other.settings))
            {
                calls.push(call);
            }
        }
        Ok(Some(calls))
    });
    let calls = calls.await?.ok_or_else(|| errors::campaign_has_no_lead(lead))?;
    Ok(Json(CampaignLeadCalls { calls }))
}
