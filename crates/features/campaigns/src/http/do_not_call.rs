//! The routes of the do-not-call list.

use actix_web::{HttpResponse, web};
use schemars::JsonSchema;
use serde::Deserialize;
use tandem_center::numbering;
use tandem_http::backend::{Freshness, read};
use tandem_http::body::json;
use tandem_http::endpoint::{Content, Endpoint, Permission, delete, get, post};
use tandem_http::records::dial_plan;
use tandem_http::routes::Who;
use tandem_http::shared::Api;
use tandem_http::submit::reader;
use tandem_protocol::error::ErrorBody;

use super::{BODY, execute};
use crate::command::CampaignCommand;
use crate::do_not_call::{self, DoNotCallEntry};
use crate::{checks, errors};

const ENTRY: Content = Content::Json(|schemas| schemas.subschema_for::<DoNotCallEntry>());

pub(crate) const ROUTES: &[Endpoint] = &[
    post("/api/v1/campaigns/do-not-call", "Stops all campaigns from calling a number", || {
        web::post().to(add)
    })
    .named("addDoNotCall")
    .needs(Permission::WorkInCampaigns)
    .takes(|schemas| schemas.subschema_for::<DoNotCallRequest>())
    .gives(ENTRY),
    get(
        "/api/v1/campaigns/do-not-call/{phone}",
        "Whether a number is on the do-not-call list",
        || web::get().to(look_up),
    )
    .named("getDoNotCall")
    .needs(Permission::WorkInCampaigns)
    .gives(ENTRY),
    delete(
        "/api/v1/campaigns/do-not-call/{phone}",
        "Takes a number off the do-not-call list",
        || web::delete().to(remove),
    )
    .named("removeDoNotCall")
    .needs(Permission::AdministerCampaigns)
    .gives(ENTRY),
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
}

/// The number in E.164. Any other form would protect nobody.
async fn normal(api: &Api, written: &str) -> Result<String, ErrorBody> {
    let plan = read(&*api.backend, Freshness::Local, |center| center.directory().numbering.clone())
        .await?;
    let digits = numbering::digits(written);
    let phone =
        digits.map(|digits| plan.map_or_else(|| digits.clone(), |plan| plan.normal(written)));
    let phone = phone.filter(|phone| phone.starts_with('+') && (8..=16).contains(&phone.len()));
    phone.ok_or_else(|| errors::campaign_phone_invalid(format_args!("{written:.32}")))
}

async fn entry(api: &Api, phone: String) -> Result<DoNotCallEntry, ErrorBody> {
    let missing = errors::do_not_call_not_listed(&phone);
    reader(api, true).await?.ask(move |db| do_not_call::get(db, &phone)).await?.ok_or(missing)
}

async fn add(
    api: web::Data<Api>,
    Who(who): Who,
    payload: web::Payload,
) -> Result<HttpResponse, ErrorBody> {
    let DoNotCallRequest { phone, source } = json(&who, payload, BODY).await?;
    checks::fits("source", &source, 200)?;
    let phone = normal(&api, &phone).await?;
    execute(
        &api,
        Some(&who),
        None,
        &CampaignCommand::AddDoNotCall { phone: phone.clone(), source },
    )
    .await?;
    Ok(HttpResponse::Ok().json(entry(&api, phone).await?))
}

async fn look_up(api: web::Data<Api>, phone: web::Path<String>) -> Result<HttpResponse, ErrorBody> {
    // An agent dials a number with a trunk's prefix.
    for meaning in dial_plan(&api).await?.meanings(&phone).into_iter().skip(1) {
        if let Ok(entry) = entry(&api, meaning).await {
            return Ok(HttpResponse::Ok().json(entry));
        }
    }
    Ok(HttpResponse::Ok().json(entry(&api, normal(&api, &phone).await?).await?))
}

async fn remove(
    api: web::Data<Api>,
    Who(who): Who,
    phone: web::Path<String>,
) -> Result<HttpResponse, ErrorBody> {
    let removed = entry(&api, normal(&api, &phone).await?).await?;
    execute(
        &api,
        Some(&who),
        None,
        &CampaignCommand::RemoveDoNotCall { phone: removed.phone.clone() },
    )
    .await?;
    Ok(HttpResponse::Ok().json(removed))
}
