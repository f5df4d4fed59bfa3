//! One's own password over HTTP.
//!
//! The old one is checked, and wrong ones are counted, as at a log-in. Every token of the
//! person ends with the old password but the one that is answered.

use actix_web::{HttpRequest, web};
use schemars::JsonSchema;
use serde::Deserialize;
use tandem_center::directory::PasswordHash;
use tandem_center::{AgentCommand, AgentId, PasswordChange};
use tandem_protocol::error::{ErrorBody, ErrorCode};
use tandem_settings::config::types::Secret;
use tandem_settings::password_rule::{PASSWORD_CHARS_MIN, Weakness, weakness};
use tandem_settings::passwords;
use tandem_settings::passwords::PASSWORD_BYTES_MAX;

use super::answer::Answer;
use super::commands::command_id;
use super::errors;
use super::json::Json;
use super::rights::Standing;
use super::routes::{LoginAnswer, Who, known_by};
use super::sessions::submit_patiently;
use super::shared::Api;
use super::sign_in::require_renewable;

/// A new password.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct NewPassword {
    /// The present password.
    old: Secret,
    /// The new password: at least 8 characters, at most 256 bytes.
    new: Secret,
}

/// `PUT /api/v1/password`.
pub(super) async fn change(
    api: web::Data<Api>,
    Who(who): Who,
    request: HttpRequest,
    body: Json<NewPassword>,
) -> Answer<LoginAnswer> {
    let NewPassword { old, new } = body.into_inner();
    let login = crate::grants::login_of(&api, &who.agent).await;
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

/// Commits a new password, which ends the person's sessions.
pub async fn replace_password(
    api: &Api,
    agent: AgentId,
    change: PasswordChange,
) -> Result<(), ErrorBody> {
    let id = format!("password-{}", api.backend.new_session());
    let command = command_id(api, &id, None).await?;
    submit_patiently(
        api,
        AgentCommand::ChangePassword { change: Box::new(change) }.by(agent, command),
    )
    .await?;
    Ok(())
}

/// Refuses a weak password at once. The hash is only made when it is awaited.
pub fn hash_new_password(
    api: &Api,
    new: Secret,
    login: &str,
) -> Result<impl Future<Output = Result<String, ErrorBody>> + use<>, ErrorBody> {
    check(api, &new, login)?;
    Ok(async move {
        let hash = tokio::task::spawn_blocking(move || passwords::hash(&new)).await;
        hash.map_err(|error| ErrorBody::new(ErrorCode::Internal, error.to_string()))
    })
}

fn check(api: &Api, new: &Secret, name: &str) -> Result<(), ErrorBody> {
    let is_strict = api.backend.running().is_none_or(|node| node.config.http.strong_passwords);
    match weakness(new.reveal(), name) {
        Some(Weakness::Short) => Err(errors::password_too_short(PASSWORD_CHARS_MIN)),
        Some(Weakness::Long) => Err(errors::password_too_long(PASSWORD_BYTES_MAX)),
        Some(Weakness::Name) => Err(errors::password_is_name()),
        Some(Weakness::Obvious) if is_strict => Err(errors::password_obvious()),
        Some(Weakness::Obvious) | None => Ok(()),
    }
}
