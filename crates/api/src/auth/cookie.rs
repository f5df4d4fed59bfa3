//! The cookie with which a page gets a token again after a reload. No script can read it, and no other site can send it.

use actix_web::HttpRequest;
use actix_web::cookie::time::Duration;
use actix_web::cookie::{Cookie, SameSite};

use crate::state::Api;

/// Its name, and where browsers send it.
pub const COOKIE: &str = "tandem";

const PATH: &str = "/api/v1/session";

/// The cookie with which a page gets a token when it loads.
pub fn session_cookie(api: &Api, request: &HttpRequest, token: &str) -> Cookie<'static> {
    cookie(request, token, Duration::seconds(api.config.token_seconds.into()))
}

pub fn cookie(request: &HttpRequest, value: &str, age: Duration) -> Cookie<'static> {
    Cookie::build(COOKIE, value.to_owned())
        .path(PATH)
        .http_only(true)
        .same_site(SameSite::Strict)
        .secure(request.connection_info().scheme() == "https")
        .max_age(age)
        .finish()
}
