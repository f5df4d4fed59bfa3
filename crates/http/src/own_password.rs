//! One's own password over HTTP.
//!
//! Owns what a new one must be. The old one is checked, and wrong ones are counted, as at a log-in. Every token of the
//! person ends with the old password but the one that is answered.

use actix_web::{HttpRequest, HttpResponse, web};
use schemars::JsonSchema;
use serde::Deserialize;
use tandem_center::directory::PasswordHash;
use tandem_center::{Order, PasswordChange};
use tandem_protocol::error::{ErrorBody, ErrorCode};
use tandem_settings::config::types::Secret;
use tandem_settings::passwords;
use tandem_settings::passwords::PASSWORD_BYTES_MAX;

use super::commands::command_id;
use super::errors;
use super::rights::Standing;
use super::routes::{Person, known_by};
use super::sessions::submit_patiently;
use super::shared::Api;
use super::sign_in::require_renewable;

/// Characters of a password that somebody chooses (NIST SP 800-63B §5.1.1.2).
const PASSWORD_CHARS_MIN: usize = 8;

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
    Person(who): Person,
    request: HttpRequest,
    body: web::Json<NewPassword>,
) -> Result<HttpResponse, ErrorBody> {
    let NewPassword { old, new } = body.into_inner();
    check(&new, &who.agent)?;
    let known = known_by(&api, &request, &who.agent, old).await?;
    require_renewable(&api, &who, known.role).await?;
    let hash = tokio::task::spawn_blocking(move || passwords::hash(&new)).await;
    let hash = hash.map_err(|error| ErrorBody::new(ErrorCode::Internal, error.to_string()))?;
    let from = PasswordHash(known.password.clone());
    let change = Box::new(PasswordChange { from, to: PasswordHash(hash.as_str().into()) });
    let id = format!("password-{}", api.backend.new_session());
    let command = command_id(&api, &id, None).await?;
    let agent = who.agent_id();
    submit_patiently(&api, Order::ChangePassword { change }.by(agent, command)).await?;
    tracing::info!(agent = who.agent, "somebody has changed their password");
    let known = Standing { password: hash.into(), ..known };
    Ok(HttpResponse::Ok()
        .json(known.granted(&api, who.agent, (who.session, who.session_ends)).await))
}

fn check(new: &Secret, name: &str) -> Result<(), ErrorBody> {
    let new = new.reveal();
    if new.chars().count() < PASSWORD_CHARS_MIN {
        return Err(errors::password_too_short(PASSWORD_CHARS_MIN));
    }
    if new.len() > PASSWORD_BYTES_MAX {
        return Err(errors::password_too_long(PASSWORD_BYTES_MAX));
    }
    if new.eq_ignore_ascii_case(name) {
        return Err(errors::password_is_name());
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_password_is_neither_short_nor_the_name() {
        let judged = |new: &str| check(&Secret::new(new), "annamaria").map_err(|error| error.code);
        assert_eq!(judged("a long one"), Ok(()));
        assert_eq!(judged("密码是八个字符的"), Ok(()));
        for wrong in ["short", "AnnaMaria", &"x".repeat(257)] {
            assert_eq!(judged(wrong), Err(ErrorCode::NotAllowed), "{wrong}");
        }
    }
}
