//! Signing in with a password.

use actix_web::{HttpRequest, web};
use schemars::JsonSchema;
use serde::Deserialize;
use tandem_api::auth::sign_in::{Identified, LoginAnswer, audited};
use tandem_api::routing::answer::Answer;
use tandem_api::routing::json::Json;
use tandem_api::state::Api;
use tandem_settings::config::types::Secret;

/// A log-in.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct LoginRequest {
    /// The login, or the mail address.
    user: String,
    /// The password.
    password: Secret,
    /// For a person with a second factor: the code of their authenticator app, or a recovery code.
    code: Option<Secret>,
}

pub(crate) async fn login(
    api: web::Data<Api>,
    request: HttpRequest,
    body: Json<LoginRequest>,
) -> Answer<LoginAnswer> {
    let LoginRequest { user, password, code } = body.into_inner();
    let result = match Identified::by_password(&api, &request, &user, password).await {
        Ok(who) => who.with_code(&api, &request, code.as_ref().map(Secret::reveal)).await,
        Err(error) => Err(error),
    };
    Ok(Json(audited(&api, &request, (&user, "sign-in"), result).await?))
}
