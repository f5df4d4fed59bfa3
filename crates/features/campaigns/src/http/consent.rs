//! The routes with which a planner says what unclear values of the consent column mean.

use std::time::Duration;

use actix_web::web;
use schemars::JsonSchema;
use serde::Deserialize;
use tandem_api::auth::who::Who;
use tandem_api::backend::{Freshness, read};
use tandem_api::data::submit::reader;
use tandem_api::routing::answer::Answer;
use tandem_api::routing::body::{LongJson, json};
use tandem_api::routing::endpoint::{Endpoint, get, put};
use tandem_api::routing::json::Json;
use tandem_api::routing::page::Page;
use tandem_api::state::Api;
use tandem_center::Center;
use tandem_center::flow::VALUE_BYTES_MAX;

use super::planning::{CampaignDetails, details};
use super::{BODY, execute, planned};
use crate::command::CampaignCommand;
use crate::consent::words::{self, Reading};
use crate::consent::{self, ConsentValue};
use crate::permissions::MANAGE_CAMPAIGNS;
use crate::{checks, ensure, errors};

/// How long reading a campaign's leads may take.
const TIMEOUT: Duration = Duration::from_secs(60);

pub(crate) static ROUTES: &[Endpoint] = &[
    get(
        "/api/v1/campaigns/{campaign}/consent-values",
        "The unclear consent values of a campaign's open leads",
        &list,
    )
    .named("listConsentValues")
    .needs(MANAGE_CAMPAIGNS),
    put(
        "/api/v1/campaigns/{campaign}/consent-values",
        "Says whether an unclear value means consent, in all lists of a campaign",
        &decide,
    )
    .named("decideConsentValue")
    .needs(MANAGE_CAMPAIGNS),
];

/// What an unclear value means.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct ConsentDecision {
    /// The value, or `*` for every unclear value that has no decision of its own.
    value: String,
    /// If false, its leads are blocked when they are due. For `column = value`, true only means that it does not forbid calls.
    is_consent: bool,
}

async fn list(
    api: web::Data<Api>,
    Who(who): Who,
    number: web::Path<i64>,
) -> Answer<Page<ConsentValue>> {
    let campaign = planned(&api, &who, *number).await?.number;
    let records = reader(&api, false).await?;
    let items = records.ask_within(TIMEOUT, move |db| consent::unclear(db, campaign)).await?;
    Ok(Json(Page { items, next: None }))
}

async fn decide(
    api: web::Data<Api>,
    Who(who): Who,
    number: web::Path<i64>,
    payload: LongJson<ConsentDecision>,
) -> Answer<CampaignDetails> {
    let campaign = planned(&api, &who, *number).await?.number;
    let ConsentDecision { value, is_consent } = json(&who, payload, BODY).await?;
    checks::fits("value", &value, VALUE_BYTES_MAX)?;
    let is_open = words::read(&value) == Reading::Unclear || consent::flags::is_question(&value);
    ensure(is_open, || errors::campaign_consent_known(&value))?;
    let version = read(&*api.backend, Freshness::Local, Center::version).await?;
    ensure(version >= consent::VERSION, errors::campaign_consent_needs_upgrade)?;
    let command =
        CampaignCommand::DecideConsent { campaign, key: consent::key(&value), is_consent };
    execute(&api, Some(&who), None, &command).await?;
    details(&api, campaign).await
}
