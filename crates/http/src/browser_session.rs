//! Who is logged in at a browser, over a reload of the page.
//!
//! A page keeps its token in memory, and renews it long before it is over. What a reload takes from it,
//! a cookie gives back that no script can read, that no other site can send, and that is good for nothing
//! but this: every other request wants the token, so there is nothing to forge.

use actix_web::cookie::time::Duration;
use actix_web::cookie::{Cookie, SameSite};
use actix_web::{HttpRequest, HttpResponse, web};
use tandem_protocol::error::ErrorBody;
use tandem_protocol::token::Claims;

use super::rights::{Standing, holder, of_request};
use super::shared::Api;
use super::sign_in::require_renewable;

/// Its name, and where browsers send it.
pub(crate) const COOKIE: &str = "tandem";
const PATH: &str = "/api/v1/session";

/// `GET /api/v1/session`. What has changed since the log-in holds from here on: whoever is not in the
/// directory any more gets nothing.
pub(super) async fn renew(
    api: web::Data<Api>,
    request: HttpRequest,
) -> Result<HttpResponse, ErrorBody> {
    let (claims, standing) = match of_request(&request).await {
        Ok(holder) => holder,
        Err(refusal) => by_cookie(&api, &request).await.ok_or(refusal)?,
    };
    require_renewable(&api, &claims, standing.role).await?;
    let answer = standing.granted(&api, claims.agent, claims.session_ends).await;
    Ok(HttpResponse::Ok().cookie(session_cookie(&api, &request, &answer.token)).json(answer))
}

/// The cookie with which a page gets a token when it loads.
pub fn session_cookie(api: &Api, request: &HttpRequest, token: &str) -> Cookie<'static> {
    cookie(request, token, Duration::seconds(api.config.token_seconds.into()))
}

/// `DELETE /api/v1/session`.
pub(super) async fn forget(request: HttpRequest) -> HttpResponse {
    HttpResponse::NoContent().cookie(cookie(&request, "", Duration::ZERO)).finish()
}

async fn by_cookie(api: &Api, request: &HttpRequest) -> Option<(Claims, Standing)> {
    let cookie = request.cookie(COOKIE)?;
    holder(api, cookie.value()).await.ok()
}

fn cookie(request: &HttpRequest, value: &str, age: Duration) -> Cookie<'static> {
    Cookie::build(COOKIE, value.to_owned())
        .path(PATH)
        .http_only(true)
        .same_site(SameSite::Strict)
        .secure(request.connection_info().scheme() == "https")
        .max_age(age)
        .finish()
}
