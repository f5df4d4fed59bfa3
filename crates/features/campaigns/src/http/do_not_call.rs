//! The routes of the do-not-call list.

use actix_web::web;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_api::auth::who::Who;
use tandem_api::backend::{Freshness, read};
use tandem_api::data::records::dial_plan;
use tandem_api::data::submit::{done, reader};
use tandem_api::routing::answer::Answer;
use tandem_api::routing::body::{LongJson, json};
use tandem_api::routing::endpoint::{Endpoint, delete, get, post};
use tandem_api::routing::json::Json;
use tandem_api::state::Api;
use tandem_center::numbering;
use tandem_protocol::error::ErrorBody;

use super::{BODY, execute};
use crate::command::CampaignCommand;
use crate::do_not_call::{self, BETWEEN, DoNotCallEntry, is_e164, scope};
use crate::opt_outs::{CallPurpose, OptOutCommand, OptOuts};
use crate::permissions::{ADMINISTER_CAMPAIGNS, MANAGE_CAMPAIGNS, WORK_IN_CAMPAIGNS};
use crate::{checks, ensure, errors};

/// Entries on a page. A number's entries stay together, so a page may have a few less.
const PAGE: usize = 50;

pub(crate) static ROUTES: &[Endpoint] = &[
    get("/api/v1/campaigns/do-not-call", "A page of the do-not-call list", &list)
        .named("listDoNotCall")
        .needs(MANAGE_CAMPAIGNS),
    post("/api/v1/campaigns/do-not-call", "Puts a number on the do-not-call list", &add)
        .named("addDoNotCall")
        .needs(WORK_IN_CAMPAIGNS)
        .stores_answer(),
    get(
        "/api/v1/campaigns/do-not-call/{phone}",
        "Whether a number is on the do-not-call list",
        &look_up,
    )
    .named("getDoNotCall")
    .needs(WORK_IN_CAMPAIGNS),
    delete(
        "/api/v1/campaigns/do-not-call/{phone}",
        "Takes a number off the do-not-call list",
        &remove,
    )
    .named("removeDoNotCall")
    .needs(ADMINISTER_CAMPAIGNS),
];

/// A request not to be called.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct DoNotCallRequest {
    /// The number, with its country code unless `[numbering]` gives that.
    phone: String,
    /// Where the request came from.
    #[serde(default)]
    source: String,
    /// The only kind of call to forbid. Absent: all calls.
    purpose: Option<CallPurpose>,
}

/// Which part of the list.
#[derive(Default, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
struct DoNotCallQuery {
    /// Only numbers that begin like this, with the country code.
    prefix: String,
    /// The `next` of the previous page.
    after: String,
}

/// A part of the list, in the order of the numbers.
#[derive(Serialize, JsonSchema)]
struct DoNotCallPage {
    /// At most 50 entries.
    items: Vec<DoNotCallEntry>,
    /// Where the next page begins, if there is one.
    next: Option<String>,
}

/// Which entries of a number to remove.
#[derive(Deserialize, JsonSchema)]
struct DoNotCallRemoval {
    /// A purpose, or `all` for the entry that forbids all calls. Absent: every entry.
    only: Option<String>,
}

/// Bounds around the numbers with a prefix.
pub(crate) fn range(prefix: &str) -> Result<(String, String), ErrorBody> {
    let digits = prefix.replace(['+', ' ', '-', '(', ')', '.'], "");
    ensure(digits.len() <= 15 && digits.bytes().all(|byte| byte.is_ascii_digit()), || {
        errors::campaign_phone_invalid(format_args!("{prefix:.32}"))
    })?;
    Ok((format!("+{digits}"), format!("+{digits}~")))
}

async fn list(api: web::Data<Api>, query: web::Query<DoNotCallQuery>) -> Answer<DoNotCallPage> {
    let (first, last) = range(&query.prefix)?;
    let numbers = (first.max(range(&query.after)?.0), last);
    let (sql, records) = (format!("{BETWEEN} LIMIT {PAGE} + 1"), reader(&api, true).await?);
    let mut items =
        records.ask(move |db| tandem_store::all(db, &sql, numbers, do_not_call::read)).await?;
    let next = items.get(PAGE).map(|entry| entry.phone.clone());
    items.retain(|entry| Some(&entry.phone) != next.as_ref());
    Ok(Json(DoNotCallPage { items, next }))
}

/// The number in E.164.
pub(crate) async fn normal(api: &Api, written: &str) -> Result<String, ErrorBody> {
    let plan = read(&*api.backend, Freshness::Local, |center| center.directory().numbering.clone())
        .await?;
    let digits = numbering::digits(written);
    let phone =
        digits.map(|digits| plan.map_or_else(|| digits.clone(), |plan| plan.normal(written)));
    let phone = phone.filter(|phone| is_e164(phone));
    phone.ok_or_else(|| errors::campaign_phone_invalid(format_args!("{written:.32}")))
}

/// A number's entries, or only the one with this [`scope`]. At least one.
async fn entries(
    api: &Api,
    phone: String,
    only: Option<&str>,
) -> Result<Vec<DoNotCallEntry>, ErrorBody> {
    let missing = errors::do_not_call_not_listed(&phone);
    let mut found =
        reader(api, true).await?.ask(move |db| do_not_call::entries(db, &phone)).await?;
    found.retain(|entry| only.is_none_or(|only| only == scope(entry.purpose)));
    ensure(!found.is_empty(), || missing)?;
    Ok(found)
}

async fn add(
    api: web::Data<Api>,
    Who(who): Who,
    payload: LongJson<DoNotCallRequest>,
) -> Answer<DoNotCallEntry> {
    let DoNotCallRequest { phone, source, purpose } = json(&who, payload, BODY).await?;
    checks::fits("source", &source, 200)?;
    let phone = normal(&api, &phone).await?;
    if let Some(purpose) = purpose {
        let command = OptOutCommand::Add { phone: phone.clone(), source, purpose };
        done::<OptOuts>(&api, Some(&who), None, &command).await?;
    } else {
        let command = CampaignCommand::AddDoNotCall { phone: phone.clone(), source };
        execute(&api, Some(&who), None, &command).await?;
    }
    Ok(Json(entries(&api, phone, Some(&scope(purpose))).await?.swap_remove(0)))
}

async fn look_up(api: web::Data<Api>, phone: web::Path<String>) -> Answer<DoNotCallEntry> {
    // An agent dials a number with a trunk's prefix.
    for meaning in dial_plan(&api).await?.meanings(&phone).into_iter().skip(1) {
        if let Ok(mut found) = entries(&api, meaning, None).await {
            return Ok(Json(found.swap_remove(0)));
        }
    }
    Ok(Json(entries(&api, normal(&api, &phone).await?, None).await?.swap_remove(0)))
}

async fn remove(
    api: web::Data<Api>,
    Who(who): Who,
    phone: web::Path<String>,
    query: web::Query<DoNotCallRemoval>,
) -> Answer<DoNotCallEntry> {
    let phone = normal(&api, &phone).await?;
    let mut removed = entries(&api, phone.clone(), query.only.as_deref()).await?;
    let purposes = Vec::from_iter(removed.iter().map(|entry| entry.purpose));
    if purposes == [None] {
        execute(&api, Some(&who), None, &CampaignCommand::RemoveDoNotCall { phone }).await?;
    } else {
        done::<OptOuts>(&api, Some(&who), None, &OptOutCommand::Remove { phone, purposes }).await?;
    }
    Ok(Json(removed.swap_remove(0)))
}
