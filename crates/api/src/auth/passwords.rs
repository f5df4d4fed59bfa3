//! Checks, hashes and commits a new password.

use tandem_center::{AgentCommand, AgentId, PasswordChange};
use tandem_protocol::error::{ErrorBody, ErrorCode};
use tandem_settings::config::types::Secret;
use tandem_settings::password_rule::{PASSWORD_CHARS_MIN, Weakness, weakness};
use tandem_settings::passwords::{self, PASSWORD_BYTES_MAX};

use crate::data::submit::{command_id, submit_patiently};
use crate::errors;
use crate::state::Api;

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
    let is_strict = api.backend.running().is_none_or(|node| node.config().http.strong_passwords);
    match weakness(new.reveal(), name) {
        Some(Weakness::Short) => Err(errors::password_too_short(PASSWORD_CHARS_MIN)),
        Some(Weakness::Long) => Err(errors::password_too_long(PASSWORD_BYTES_MAX)),
        Some(Weakness::Name) => Err(errors::password_is_name()),
        Some(Weakness::Obvious) if is_strict => Err(errors::password_obvious()),
        Some(Weakness::Obvious) | None => Ok(()),
    }
}
