//! One's own password over HTTP.
//!
//! The old password is checked, and failures are counted, as at a login. The change invalidates all of the person's tokens except
//! the one in the response.

use actix_web::{HttpRequest, web};
use schemars::JsonSchema;
use serde::Deserialize;
use tandem_api::auth::passwords::{hash_new_password, replace_password};
use tandem_api::auth::sign_in::{LoginAnswer, known_by, require_renewable};
use tandem_api::auth::tokens::Standing;
use tandem_api::auth::who::Who;
use tandem_api::routing::answer::Answer;
use tandem_api::routing::json::Json;
use tandem_api::state::Api;
use tandem_center::PasswordChange;
use tandem_center::directory::PasswordHash;
use tandem_settings::config::types::Secret;

/// A new password.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct NewPassword {
    /// The present password.
    old: Secret,
    /// The new password: at least 8 characters, at most 256 bytes.
    new: Secret,
}

/// `PUT /api/v1/password`.
pub(crate) async fn change(
    api: web::Data<Api>,
    Who(who): Who,
    request: HttpRequest,
    body: Json<NewPassword>,
) -> Answer<LoginAnswer> {
    let NewPassword { old, new } = body.into_inner();
    let login = tandem_api::auth::grants::login_of(&api, &who.agent).await;
    let hash = hash_new_password(&api, new, login.as_ref().unwrap_or(&who.agent))?;
    let known = known_by(&api, &request, &who.agent_id(), old).await?;
    require_renewable(&api, &who.claims, known.role).await?;
    let hash = hash.await?;
    let from = PasswordHash(known.password.clone());
    let change = PasswordChange { from, to: PasswordHash(hash.as_str().into()) };
    replace_password(&api, who.agent_id(), change).await?;
    tracing::info!(agent = who.agent, "somebody has changed their password");
    let known = Standing { password: hash.into(), ..known };
    Ok(Json(
        known
            .granted(&api, &request, who.agent, (who.claims.session, who.claims.session_ends))
            .await,
    ))
}
