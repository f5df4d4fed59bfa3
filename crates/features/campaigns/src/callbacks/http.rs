//! The routes of callbacks: agents check one before they promise it, and managers list, move and cancel them.

use actix_web::web;
use schemars::JsonSchema;
use serde::Deserialize;
use tandem_api::auth::who::Who;
use tandem_api::backend::{Freshness, read};
use tandem_api::data::submit::{done, reader};
use tandem_api::routing::answer::Answer;
use tandem_api::routing::body::{LongJson, json};
use tandem_api::routing::endpoint::{Endpoint, delete, get, put};
use tandem_api::routing::json::Json;
use tandem_api::routing::page::{Page, rows};
use tandem_api::state::Api;
use tandem_protocol::error::ErrorBody;

use super::listing::{self, CampaignCallback};
use super::{
    CallbackBooking, CallbackCommand, Callbacks, as_dialed, booking, callback_number_blocked,
    callback_number_unroutable, callback_time_invalid, callback_too_many_numbers, leavers,
};
use crate::campaign::{self, Campaign};
use crate::http::{BODY, CampaignQueues, caller_ids, find, now, planned};
use crate::leads::{self, CampaignLead};
use crate::numbers::Numbers;
use crate::permissions::{MANAGE_CAMPAIGNS, WORK_IN_CAMPAIGNS};
use crate::work::CampaignCallResult;
use crate::{do_not_call, ensure, errors};

/// Numbers of one lead.
const PHONES_MAX: usize = 10;

pub(crate) static ROUTES: &[Endpoint] = &[
    get(
        "/api/v1/campaigns/callbacks",
        "The open callbacks of your campaigns, the earliest first",
        &list,
    )
    .named("listCampaignCallbacks")
    .needs(MANAGE_CAMPAIGNS),
    get(
        "/api/v1/campaigns/{campaign}/leads/{lead}/callback-check",
        "Whether a callback can be promised for this time",
        &check,
    )
    .named("checkCampaignCallback")
    .needs(WORK_IN_CAMPAIGNS),
    put(
        "/api/v1/campaigns/{campaign}/leads/{lead}/callback",
        "Gives a callback another time",
        &reschedule,
    )
    .named("rescheduleCampaignCallback")
    .needs(MANAGE_CAMPAIGNS),
    delete(
        "/api/v1/campaigns/{campaign}/leads/{lead}/callback",
        "Cancels a callback, and closes its lead",
        &cancel,
    )
    .named("cancelCampaignCallback")
    .needs(MANAGE_CAMPAIGNS),
];

tandem_protocol::errors! {
    callbacks_cursor_invalid(): BadRequest, "invalid cursor in `after`", "`after` 中的游标无效";
}

/// Which callbacks.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct CampaignCallbacksQuery {
    /// Only those of this campaign.
    campaign: Option<i64>,
    /// The `next` of the page before.
    after: Option<String>,
    /// Rows: 100 unless given, 1,000 at most.
    limit: Option<usize>,
}

/// A callback that an agent is about to promise.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct CallbackCheckQuery {
    /// Its time, in Unix milliseconds.
    at_ms: i64,
    /// Another number to call.
    phone: Option<String>,
    /// It is for this agent.
    #[serde(default)]
    personal: bool,
}

/// The new time of a callback.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct CampaignCallbackTime {
    /// In Unix milliseconds. The calling rules may move it.
    at_ms: i64,
}

/// Checks the callback of a result, writes its number in E.164, and moves it to the first time that is allowed.
pub(crate) async fn prepare(
    api: &Api,
    campaign: &Campaign,
    lead: i64,
    result: &mut CampaignCallResult,
) -> Result<Option<CallbackBooking>, ErrorBody> {
    if let Some(written) = result.callback_phone.take().filter(|phone| !phone.trim().is_empty()) {
        ensure(result.callback_ms.is_some(), errors::campaign_callback_time_invalid)?;
        result.callback_phone = Some(callable(api, campaign, lead, written.trim()).await?);
    }
    let (campaign, copy, now) = (campaign.clone(), result.clone(), now(api));
    let records = reader(api, false).await?;
    let booked = records.ask(move |db| booking(db, &campaign, lead, &copy, now)).await?;
    result.callback_ms = booked.as_ref().and_then(|booked| booked.due_ms).or(result.callback_ms);
    Ok(booked)
}

/// What the agent is told of a prepared callback after its result is saved.
pub(crate) async fn saved(
    api: &Api,
    lead: i64,
    booked: Option<CallbackBooking>,
) -> Result<Option<CallbackBooking>, ErrorBody> {
    let Some(booked) = booked else { return Ok(None) };
    Ok(Some(reader(api, true).await?.ask(move |db| booked.as_saved(db, lead)).await?))
}

async fn lead_of(api: &Api, campaign: i64, lead: i64) -> Result<CampaignLead, ErrorBody> {
    let found = reader(api, false).await?.ask(move |db| leads::get(db, lead)).await?;
    found.filter(|of| of.campaign == campaign).ok_or_else(|| errors::campaign_has_no_lead(lead))
}

/// The number in E.164, if the campaign may and can call it.
async fn callable(
    api: &Api,
    campaign: &Campaign,
    lead: i64,
    written: &str,
) -> Result<String, ErrorBody> {
    crate::checks::fits("callback_phone", written, 40)?;
    let mut lead = lead_of(api, campaign.number, lead).await?;
    let numbering = read(&*api.backend, Freshness::Local, |center| {
        center.directory().numbering.clone().unwrap_or_default()
    })
    .await?;
    let phone = Numbers::new(&numbering).check(written)?.phone;
    let has_room = lead.phones.len() < PHONES_MAX || lead.phones.contains(&phone);
    ensure(has_room, || callback_too_many_numbers(PHONES_MAX))?;
    let (number, purpose) = (phone.clone(), campaign.settings.purpose);
    let records = reader(api, false).await?;
    let is_blocked = records.ask(move |db| do_not_call::blocks(db, &number, purpose)).await?;
    ensure(!is_blocked, || callback_number_blocked(&phone))?;
    lead.phone.clone_from(&phone);
    let egress = caller_ids(api).await?.egress(&campaign.settings);
    let has_route = read(&*api.backend, Freshness::Local, move |center| {
        egress.is_some_and(|egress| egress.for_lead(center, &lead).is_some())
    });
    ensure(has_route.await?, || callback_number_unroutable(&phone))?;
    Ok(phone)
}

async fn check(
    api: web::Data<Api>,
    Who(who): Who,
    path: web::Path<(i64, i64)>,
    query: web::Query<CallbackCheckQuery>,
) -> Answer<CallbackBooking> {
    let (campaign, scope) = (find(&api, path.0).await?, CampaignQueues::of(&api, &who).await?);
    let is_theirs = scope.works_in(&campaign.settings) || scope.plans(&campaign.settings);
    ensure(is_theirs, errors::campaign_not_yours)?;
    let lead = lead_of(&api, campaign.number, path.1).await?.number;
    let CallbackCheckQuery { at_ms, phone, personal } = query.0;
    let mut result = CampaignCallResult {
        callback_ms: Some(at_ms),
        callback_phone: phone,
        personal,
        ..CampaignCallResult::default()
    };
    let booked = prepare(&api, &campaign, lead, &mut result).await?;
    Ok(Json(booked.ok_or_else(callback_time_invalid)?))
}

fn cursor(text: &str) -> Option<(i64, i64)> {
    let (time, lead) = text.split_once('-')?;
    time.parse().ok().zip(lead.parse().ok())
}

async fn list(
    api: web::Data<Api>,
    Who(who): Who,
    query: web::Query<CampaignCallbacksQuery>,
) -> Answer<Page<CampaignCallback>> {
    let (only, limit, now) = (query.campaign, rows(query.limit), now(&api));
    if let Some(number) = only {
        planned(&api, &who, number).await?;
    }
    let after = query.after.as_deref().map_or(Some((0, 0)), cursor);
    let after = after.ok_or_else(callbacks_cursor_invalid)?;
    let (scope, records) = (CampaignQueues::of(&api, &who).await?, reader(&api, false).await?);
    let node = api.backend.running();
    let found = records.ask(move |db| {
        let mut theirs = Vec::new();
        for number in only.map_or_else(|| listing::campaigns(db), |number| Ok(vec![number]))? {
            theirs.extend(campaign::get(db, number)?.filter(|of| scope.plans(&of.settings)));
        }
        listing::list(db, &theirs, (after, limit + 1), now, |campaign, agent| {
            node.as_deref().is_some_and(|node| leavers::has_left(node, &campaign.settings, agent))
        })
    });
    let place = |last: &CampaignCallback| format!("{}-{}", last.promised_ms, last.lead);
    Ok(Json(Page::of(found.await?.into_iter(), limit, place)))
}

async fn reschedule(
    api: web::Data<Api>,
    Who(who): Who,
    path: web::Path<(i64, i64)>,
    payload: LongJson<CampaignCallbackTime>,
) -> Answer<CallbackBooking> {
    let (campaign, lead) = *path;
    let planned = planned(&api, &who, campaign).await?;
    let CampaignCallbackTime { at_ms } = json(&who, payload, BODY).await?;
    let (stored, now) = (lead_of(&api, campaign, lead).await?, now(&api));
    let records = reader(&api, false).await?;
    let booked = records.ask(move |db| {
        let result = CampaignCallResult {
            callback_ms: Some(at_ms),
            callback_phone: Some(as_dialed(db, stored)?.0.phone),
            ..CampaignCallResult::default()
        };
        booking(db, &planned, lead, &result, now)
    });
    let booked = booked.await?.ok_or_else(callback_time_invalid)?;
    let at_ms = booked.due_ms.unwrap_or(at_ms);
    let command = CallbackCommand::Reschedule { campaign, lead, at_ms };
    done::<Callbacks>(&api, Some(&who), None, &command).await?;
    Ok(Json(booked))
}

async fn cancel(
    api: web::Data<Api>,
    Who(who): Who,
    path: web::Path<(i64, i64)>,
) -> Answer<CampaignLead> {
    let (campaign, lead) = *path;
    planned(&api, &who, campaign).await?;
    done::<Callbacks>(&api, Some(&who), None, &CallbackCommand::Cancel { campaign, lead }).await?;
    Ok(Json(lead_of(&api, campaign, lead).await?))
}
