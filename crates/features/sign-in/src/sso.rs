//! A browser's way to the identity provider and back.
//!
//! A started sign-in is only a signed cookie. That binds it to the browser, lets any node finish it, and stores nothing for
//! strangers. A refusal also travels in a signed cookie, so that a link cannot put text on the sign-in page.

use std::sync::Arc;
use std::time::Duration;

use actix_web::cookie::{Cookie, SameSite, time};
use actix_web::http::header::{CACHE_CONTROL, LOCATION, REFERRER_POLICY};
use actix_web::{HttpRequest, HttpResponse, HttpResponseBuilder, web};
use openidconnect::RedirectUrl;
use serde::{Deserialize, Serialize};
use tandem_api::auth::audit;
use tandem_api::auth::cookie::session_cookie;
use tandem_api::auth::sign_in::{Identified, LoginAnswer};
use tandem_api::backend::{Freshness, read};
use tandem_api::errors::bad_request;
use tandem_api::state::Api;
use tandem_center::names::tidied;
use tandem_center::{AgentId, Center};
use tandem_host::configuration::InForce;
use tandem_protocol::error::{ErrorBody, ErrorCode, Unavailable};
use tandem_settings::clock::unix_ms;

use crate::account::Credentials;
use crate::mapping::Profile;
use crate::provider::{Challenge, Provider};
use crate::settings::IdentityProvider;
use crate::{errors, lost_access};

const ACTION: &str = "single-sign-on";

/// How long a person may take at the provider. The cookie lasts longer, so that they learn why they are refused.
const STATE_MINUTES: u64 = 10;
const STATE_COOKIE_MINUTES: i64 = 30;
const STATE_COOKIE: &str = "tandem-sso";

const REFUSAL_COOKIE: &str = "tandem-refusal";
pub(crate) const OPTIONS_PATH: &str = "/api/v1/sign-in/options";

/// Bytes of the path to return to.
const THEN_BYTES_MAX: usize = 1024;

/// A node puts a publication in force a moment after it is committed. A sign-in waits so many polls for that.
const POLLS_MAX: usize = 500;
const POLL_EVERY: Duration = Duration::from_millis(10);

/// A sign-in that has started.
#[derive(Serialize, Deserialize)]
struct Started {
    provider: String,
    at_ms: u64,
    then: String,
    challenge: Challenge,
}

#[derive(Deserialize)]
pub(crate) struct StartQuery {
    /// The path to return to, without a proxy's prefix.
    then: Option<String>,
    /// Has the provider ask who is there, although it has a session.
    #[serde(default)]
    other_account: bool,
}

/// RFC 6749 §4.1.2.
#[derive(Default, Deserialize)]
#[serde(default)]
pub(crate) struct Callback {
    state: String,
    code: String,
    error: Option<String>,
    error_description: String,
}

/// `GET /sso/{provider}`.
pub(crate) async fn start(
    api: web::Data<Api>,
    request: HttpRequest,
    id: web::Path<String>,
    query: web::Query<StartQuery>,
) -> HttpResponse {
    let then = query.then.as_deref().unwrap_or("/");
    if !is_local_path(then) {
        return refuse(&api, &request, "/", (None, ""), errors::sso_return_invalid(THEN_BYTES_MAX))
            .await
            .finish();
    }
    match authorize(&api, &request, &id, query.other_account).await {
        Ok((url, challenge)) => {
            let started = Started {
                provider: id.into_inner(),
                at_ms: api.backend.now().0,
                then: then.to_owned(),
                challenge,
            };
            let sealed = api.key.seal(STATE_COOKIE, &started);
            redirect(&url).cookie(started.cookie(&request, sealed, STATE_COOKIE_MINUTES)).finish()
        }
        Err(error) => refuse(&api, &request, then, (None, &tidied(&id)), error).await.finish(),
    }
}

async fn authorize(
    api: &Api,
    request: &HttpRequest,
    id: &str,
    other_account: bool,
) -> Result<(String, Challenge), ErrorBody> {
    let in_force = api.backend.running().ok_or_else(errors::sso_provider_unknown)?.in_force();
    let provider = Provider::discover(configured(&in_force, id)?).await?;
    let redirect =
        RedirectUrl::new(redirect_uri(api, request, id)).map_err(|error| bad_request(&error))?;
    Ok(provider.authorize(redirect, other_account))
}

/// The browser must return to the host that has its cookie. The provider accepts only registered addresses.
pub(crate) fn redirect_uri(api: &Api, request: &HttpRequest, id: &str) -> String {
    format!("{}/sso/{id}/callback", api.url_of(request))
}

/// `GET /sso/{provider}/callback`. Each provider has its own, against mix-ups (RFC 9700 §4.4.2.2).
pub(crate) async fn finish(
    api: web::Data<Api>,
    request: HttpRequest,
    id: web::Path<String>,
    query: web::Query<Callback>,
) -> HttpResponse {
    let started = request
        .cookie(&format!("{STATE_COOKIE}-{}", query.state))
        .and_then(|cookie| api.key.unseal::<Started>(STATE_COOKIE, cookie.value()))
        .filter(|started| started.provider == *id && started.challenge.state == query.state);
    let Some(started) = started else {
        return refuse(&api, &request, "/", (None, &tidied(&id)), errors::sso_state_unknown())
            .await
            .finish();
    };
    let (about, person, result) = match verify(&api, &started, &query).await {
        Ok((profile, in_force)) => (
            format!("{} {}", profile.identity, tidied(profile.user_name())),
            profile.person(&in_force.config).map(|person| person.id.to_string()),
            admit(&api, &request, &started, &profile, &in_force).await,
        ),
        Err(error) => (id.into_inner(), None, Err(error)),
    };
    let used = started.cookie(&request, String::new(), 0);
    match result {
        Ok(session) => {
            audit::done(&api, &request, Some(&session.agent), ACTION, &about).await;
            redirect(&started.then)
                .cookie(used)
                .cookie(session_cookie(&api, &request, &session.token))
                .finish()
        }
        Err(error) => refuse(&api, &request, &started.then, (person.as_deref(), &about), error)
            .await
            .cookie(used)
            .finish(),
    }
}

/// Who has signed in, and the configuration after the provider has said so.
async fn verify(
    api: &Api,
    started: &Started,
    query: &Callback,
) -> Result<(Profile, Arc<InForce>), ErrorBody> {
    if api.backend.now().0.abs_diff(started.at_ms) > STATE_MINUTES * 60_000 {
        return Err(errors::sso_state_expired(STATE_MINUTES));
    }
    if let Some(error) = &query.error {
        return Err(errors::sso_provider_refused(tidied(&format!(
            "{error} {}",
            query.error_description
        ))));
    }
    let in_force = newest(api).await?;
    let provider = Provider::discover(configured(&in_force, &started.provider)?).await?;
    let profile = provider.redeem(&query.code, &started.challenge, unix_ms()).await?;
    Ok((profile, newest(api).await?))
}

async fn admit(
    api: &Api,
    request: &HttpRequest,
    started: &Started,
    profile: &Profile,
    in_force: &InForce,
) -> Result<LoginAnswer, ErrorBody> {
    let (provider, config) = (configured(in_force, &started.provider)?, &in_force.config);
    let agent = AgentId::parse(&profile.login(provider, config)?)?;
    let is_known = profile.person(config).is_some();
    let is_linked = !is_known && config.agent.iter().any(|of| of.id.as_str() == agent.as_str());
    let saved = async {
        let keys = profile.keys(provider, config, agent.as_str())?;
        let given = ["role", "custom_role", "team", "queues"]
            .map(|key| Some(format!("{key}={}", keys.get(key).filter(|value| !value.is_null())?)));
        let given = Vec::from_iter(given.into_iter().flatten()).join(" ");
        let saved = api.server.put_person(api, "tandem:sign-in", agent.as_str(), keys).await;
        if let Some(saved) = saved.as_ref().ok().filter(|saved| saved.changed && !given.is_empty())
        {
            let about = format!("revision={} {given}", saved.revision);
            audit::done(api, request, Some(agent.as_str()), "apply-groups", &about).await;
        }
        saved.map_err(|error| match error.code == ErrorCode::BadConfiguration {
            true => errors::sso_person_not_saved(tidied(&error.message)),
            false => error,
        })
    };
    if let Err(error) = saved.await {
        // Their sessions and keys have rights that the provider no longer gives.
        if is_known && error.code == ErrorCode::WrongRole {
            lost_access::end(api, &agent).await?;
        } else if is_known && error.code == ErrorCode::BadConfiguration {
            lost_access::suspend(api, &agent).await?;
        }
        return Err(error);
    }
    if is_linked {
        audit::done(api, request, Some(agent.as_str()), "link-identity", &profile.identity).await;
    }
    let sign_on = |account: &mut Credentials| {
        if is_linked {
            // Ends the sessions and the invitation of their password.
            account.epoch = rand::random();
        }
        account.sign_on(started.at_ms)
    };
    let epoch = Credentials::change(api, &agent, sign_on).await?;
    let ends = api.backend.now().plus_seconds(provider.session_minutes.get() * 60).0 / 1000;
    Ok(Identified::by_provider(api, agent).await?.admit(api, request, epoch, Some(ends)).await)
}

/// The configuration with everything that is published by now, so that a person who was created elsewhere is found.
pub(crate) async fn newest(api: &Api) -> Result<Arc<InForce>, ErrorBody> {
    let node = api.backend.running().ok_or_else(errors::sso_provider_unknown)?;
    let revision = |center: &Center| center.published().revision;
    let wanted = read(&*api.backend, Freshness::Linear, revision).await?;
    for _ in 0..POLLS_MAX {
        let in_force = node.in_force();
        if in_force.revision >= wanted {
            return Ok(in_force);
        }
        tokio::time::sleep(POLL_EVERY).await;
    }
    Err(Unavailable::Busy.into())
}

fn configured<'a>(in_force: &'a InForce, id: &str) -> Result<&'a IdentityProvider, ErrorBody> {
    let mut all = in_force.config.all::<IdentityProvider>().iter();
    all.find(|provider| provider.id.as_str() == id).ok_or_else(errors::sso_provider_unknown)
}

/// Writes the audit entry, and returns the browser to the sign-in page.
async fn refuse(
    api: &Api,
    request: &HttpRequest,
    then: &str,
    (person, about): (Option<&str>, &str),
    error: ErrorBody,
) -> HttpResponseBuilder {
    let error = audit::refused(api, request, person, (ACTION, about), error).await;
    let refusal = Cookie::new(REFUSAL_COOKIE, api.key.seal(REFUSAL_COOKIE, &error));
    let mut response = redirect(then);
    response.cookie(private(request, refusal, OPTIONS_PATH, 1));
    response
}

/// Why this browser's last sign-in was refused. It is told once.
pub(crate) fn take_refusal(
    api: &Api,
    request: &HttpRequest,
    response: &mut HttpResponseBuilder,
) -> Option<ErrorBody> {
    let cookie = request.cookie(REFUSAL_COOKIE)?;
    response.cookie(private(request, Cookie::named(REFUSAL_COOKIE), OPTIONS_PATH, 0));
    api.key.unseal(REFUSAL_COOKIE, cookie.value())
}

impl Started {
    /// Each sign-in has its own cookie, so that two tabs do not disturb each other.
    fn cookie(&self, request: &HttpRequest, value: String, minutes: i64) -> Cookie<'static> {
        let cookie = Cookie::new(format!("{STATE_COOKIE}-{}", self.challenge.state), value);
        private(request, cookie, "/sso/", minutes)
    }
}

fn private(
    request: &HttpRequest,
    mut cookie: Cookie<'static>,
    path: &'static str,
    minutes: i64,
) -> Cookie<'static> {
    cookie.set_path(path);
    cookie.set_http_only(true);
    // The browser comes back from the provider's site, and would not send a strict cookie.
    cookie.set_same_site(SameSite::Lax);
    cookie.set_secure(request.connection_info().scheme() == "https");
    cookie.set_max_age(time::Duration::minutes(minutes));
    cookie
}

fn redirect(to: &str) -> HttpResponseBuilder {
    let mut response = HttpResponse::SeeOther();
    response
        .insert_header((LOCATION, to))
        .insert_header((CACHE_CONTROL, "no-store"))
        .insert_header((REFERRER_POLICY, "no-referrer"));
    response
}

/// Browsers read `//host` and `/\host` as another site, and skip tabs and line breaks.
fn is_local_path(path: &str) -> bool {
    path.strip_prefix('/').is_some_and(|rest| !rest.starts_with(['/', '\\']))
        && path.len() <= THEN_BYTES_MAX
        && path.bytes().all(|byte| byte.is_ascii_graphic())
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_sign_in_returns_only_to_this_server() {
        assert!(["/", "/#/orders/7?tab=a"].into_iter().all(super::is_local_path));
        let foreign = ["", "//a.example", "/\\a.example", "/\t/a.example", "https://a.example"];
        assert!(!foreign.into_iter().any(super::is_local_path));
    }
}
