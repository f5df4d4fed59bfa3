//! Shows administrators what `tandem check` would warn of, for the configuration in force.

use actix_web::{HttpResponse, web};
use schemars::JsonSchema;
use serde::Serialize;
use tandem_protocol::error::ErrorBody;

use super::endpoint::{Content, Endpoint, Permission, get};
use super::shared::Api;

pub(super) const ROUTES: &[Endpoint] = &[get(
    "/api/v1/configuration/warnings",
    "Settings in force that are unsafe or will not work, as this node sees them",
    || web::get().to(list),
)
.named("getConfigurationWarnings")
.needs(Permission::Administer)
.gives(Content::Json(|schemas| schemas.subschema_for::<ConfigurationWarnings>()))];

/// Warnings about the configuration in force.
#[derive(Debug, Serialize, JsonSchema)]
struct ConfigurationWarnings {
    /// Each says in English what would happen, and what to change. The wording may change.
    warnings: Vec<String>,
}

async fn list(api: web::Data<Api>) -> Result<HttpResponse, ErrorBody> {
    let node = api.backend.running();
    let found = web::block(move || node.map(|node| tandem_node::advice::in_force(&node))).await;
    let warnings = found.map_or_else(
        |error| vec![format!("the configuration could not be checked: {error}")],
        Option::unwrap_or_default,
    );
    Ok(HttpResponse::Ok().json(ConfigurationWarnings { warnings }))
}
