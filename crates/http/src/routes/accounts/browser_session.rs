//! Renewing and ending a session, and keeping it over a reload of the page.
//!
//! A page keeps its token in memory, and renews it long before it expires. After a reload, it gets a new token with a cookie that
//! no script can read and no other site can send. The cookie has no other use: every other request needs the token, so there is
//! no request to forge.

use actix_web::cookie::time::Duration;
use actix_web::{HttpRequest, HttpResponse, ResponseError as _, web};
use schemars::JsonSchema;
use serde::Deserialize;
use tandem_api::auth::audit;
use tandem_api::auth::cookie::{COOKIE, cookie, session_cookie};
use tandem_api::auth::credentials::Credentials;
use tandem_api::auth::principal::Principal;
use tandem_api::auth::sign_in::{LoginAnswer, is_signed_out, require_renewable};
use tandem_api::auth::tokens::{Standing, holder, of_request};
use tandem_api::data::submit::submit_patiently;
use tandem_api::routing::answer::{NoContent, WithHeaders};
use tandem_api::state::Api;
use tandem_center::revocation::Revocation;
use tandem_center::{Command, Millis, Reply};
use tandem_protocol::error::ErrorBody;

const SIGN_OUT: &str = "sign-out";

/// `GET /api/v1/session`. Changes since the login take effect here: a person who is no longer in the directory gets no token.
pub(crate) async fn renew(
    api: web::Data<Api>,
    request: HttpRequest,
) -> Result<WithHeaders<LoginAnswer>, ErrorBody> {
    let (Principal { claims, .. }, standing) = match of_request(&request).await {
        Ok(holder) => holder,
        Err(refusal) => by_cookie(&api, &request).await.ok_or(refusal)?,
    };
    require_renewable(&api, &claims, standing.role).await?;
    let answer =
        standing.granted(&api, &request, claims.agent, (claims.session, claims.session_ends)).await;
    Ok(WithHeaders::new(
        HttpResponse::Ok().cookie(session_cookie(&api, &request, &answer.token)),
        &answer,
    ))
}

/// What to end.
#[derive(Default, Deserialize, JsonSchema)]
#[serde(default)]
pub(crate) struct SignOutQuery {
    /// Only deletes the browser's cookie. The session goes on.
    cookie_only: bool,
}

/// `DELETE /api/v1/session`. The cookie is deleted even if the session cannot be ended.
pub(crate) async fn sign_out(
    api: web::Data<Api>,
    request: HttpRequest,
    query: web::Query<SignOutQuery>,
) -> Result<NoContent, actix_web::Error> {
    let ended = if query.cookie_only { Ok(()) } else { revoke(&api, &request).await };
    let mut response = match ended {
        Ok(()) => HttpResponse::NoContent().finish(),
        Err(error) => error.error_response(),
    };
    response.add_cookie(&cookie(&request, "", Duration::ZERO))?;
    Ok(NoContent(response))
}

/// Ends the session of the request's token, and that of its cookie unless it is somebody else's.
async fn revoke(api: &Api, request: &HttpRequest) -> Result<(), ErrorBody> {
    // An expired token counts, because a copy of it may have been renewed.
    let verify = |token: &str| api.key.verify(token, Millis(0)).ok();
    let bearer = verify(&Credentials::of(api, request).token);
    let stored = request.cookie(COOKIE).and_then(|cookie| verify(cookie.value()));
    let stored = stored.filter(|of| bearer.as_ref().is_none_or(|who| who.agent == of.agent));
    for who in bearer.into_iter().chain(stored) {
        if is_signed_out(api, &who).await {
            continue;
        }
        let expires = api.backend.now().plus_seconds(api.config.token_seconds);
        let command =
            Command::Revoke(Revocation { login: who.agent_id(), session: who.session, expires });
        if submit_patiently(api, command).await?.reply == Reply::Done {
            audit::done(api, request, Some(&who.agent), SIGN_OUT, "").await;
        }
    }
    Ok(())
}

async fn by_cookie(api: &Api, request: &HttpRequest) -> Option<(Principal, Standing)> {
    let cookie = request.cookie(COOKIE)?;
    holder(api, cookie.value()).await.ok()
}
