//! Shows administrators what `tandem check` would warn of, for the configuration in force.

use actix_web::web;
use schemars::JsonSchema;
use serde::Serialize;
use tandem_api::routing::answer::Answer;
use tandem_api::routing::endpoint::{Endpoint, get};
use tandem_api::routing::json::Json;
use tandem_api::state::Api;
use tandem_protocol::error::{ErrorReason, Unavailable};
use tandem_settings::config::permissions::ADMINISTER;

use crate::server::state::ServerApi as _;

pub(crate) static ROUTES: &[Endpoint] = &[get(
    "/api/v1/configuration/warnings",
    "Settings in force that are unsafe or will not work, as this node sees them",
    &list,
)
.named("getConfigurationWarnings")
.needs(ADMINISTER)];

/// Warnings about the configuration in force.
#[derive(Debug, Serialize, JsonSchema)]
struct ConfigurationWarnings {
    /// Each says in English what would happen, and what to change. The wording may change.
    warnings: Vec<String>,
    /// The same warnings, with what a client needs to translate them.
    items: Vec<ConfigurationWarning>,
}

/// One warning.
#[derive(Debug, Serialize, JsonSchema)]
struct ConfigurationWarning {
    /// In English.
    message: String,
    /// Its code and values. People and trunks appear by their display names.
    reason: Option<ErrorReason>,
}

async fn list(api: web::Data<Api>) -> Answer<ConfigurationWarnings> {
    let node = api.node();
    let found = web::block(move || node.map(|node| tandem_node::advice::in_force(&node))).await;
    let found = found.map_err(|_| Unavailable::Stopping)?.unwrap_or_default();
    let warnings = found.iter().map(ToString::to_string).collect();
    let items = found.into_iter().map(|warning| ConfigurationWarning {
        message: warning.message,
        reason: warning.reason.map(Into::into),
    });
    Ok(Json(ConfigurationWarnings { warnings, items: items.collect() }))
}
