//! The routes, and what the sign-in page, a person's settings and administrators are shown.

use actix_web::http::header::CACHE_CONTROL;
use actix_web::{HttpRequest, HttpResponse, web};
use futures_util::future::join_all;
use schemars::JsonSchema;
use serde::Serialize;
use tandem_api::auth::audit;
use tandem_api::auth::who::Who;
use tandem_api::routing::answer::{Answer, NoContent, WithHeaders};
use tandem_api::routing::endpoint::{Endpoint, get, post, put};
use tandem_api::routing::json::Json;
use tandem_api::state::Api;
use tandem_center::AgentId;
use tandem_protocol::error::ErrorBody;
use tandem_settings::config::permissions::{ADMINISTER, SYSTEM};

use crate::account::Credentials;
use crate::provider::Provider;
use crate::settings::IdentityProvider;
use crate::{forgotten, second_factor, sso};

pub(crate) static ROUTES: &[Endpoint] = &[
    get(sso::OPTIONS_PATH, "What the sign-in page offers", &options).public(),
    get("/api/v1/sign-in/providers", "Tries each identity provider from this node", &providers)
        .needs(ADMINISTER),
    get("/api/v1/sign-in/accounts", "How each person signs in", &accounts).needs(ADMINISTER),
    post(
        "/api/v1/sign-in/accounts/{id}/reset",
        "Removes a person's second factor and ends their sessions",
        &reset,
    )
    .named("resetSignIn")
    .needs(ADMINISTER),
    post(
        "/api/v1/sign-in/accounts/{id}/end-sessions",
        "Signs a person out everywhere",
        &end_sessions,
    )
    .named("endSessions")
    .needs(ADMINISTER),
    get("/api/v1/sign-in/me", "How you sign in", &own).for_any_person(SYSTEM),
    put(
        "/api/v1/second-factor",
        "Sets, replaces or removes your second factor",
        &second_factor::put,
    )
    .named("changeSecondFactor")
    .tagged("sign-in")
    .public(),
];

/// What the sign-in page offers besides a password.
#[derive(Serialize, JsonSchema)]
struct SignInOptions {
    /// The identity providers.
    providers: Vec<ProviderName>,
    /// Why this browser's last single sign-on failed.
    refusal: Option<ErrorBody>,
    /// Whether a link can be mailed to somebody who has forgotten their password.
    mails_password_links: bool,
}

/// An identity provider.
#[derive(Serialize, JsonSchema)]
struct ProviderName {
    /// A browser signs in at `/sso/ID`.
    id: String,
    /// Its name for people.
    name: String,
}

/// Whether an identity provider can be used.
#[derive(Serialize, JsonSchema)]
struct ProviderStatus {
    #[serde(flatten)]
    provider: ProviderName,
    /// The redirect URI for the address of this request.
    redirect_uri: String,
    /// Why this node cannot read its discovery document or its keys.
    problem: Option<ErrorBody>,
}

/// How a person signs in.
#[derive(Serialize, JsonSchema)]
struct SignInAccount {
    /// Their permanent id.
    id: String,
    /// Their login.
    login: String,
    /// Their mail address.
    email: Option<String>,
    /// Whether they can work.
    state: AccountState,
    /// Their name for people.
    name: String,
    /// `ISSUER#SUBJECT`, if they use single sign-on.
    identity: Option<String>,
    /// Whether they have a password.
    has_password: bool,
    /// When the latest link from an administrator expires or expired, in Unix milliseconds, unless it was used.
    link_expires: Option<u64>,
    /// Whether their last single sign-on was refused because of their groups.
    is_refused: bool,
    /// Their unused recovery codes, if they have a second factor.
    recovery_codes_left: Option<usize>,
}

/// The state of a person's account. People who have left are in the archive.
#[derive(Serialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
enum AccountState {
    /// They were sent an invitation, and have not chosen a password yet.
    Invited,
    /// Neither invited nor suspended. They can sign in only with a password or an identity.
    Active,
    /// An administrator has suspended them.
    Suspended,
}

fn configured(api: &Api) -> Vec<IdentityProvider> {
    api.backend
        .running()
        .map(|node| node.in_force().config.all::<IdentityProvider>().to_vec())
        .unwrap_or_default()
}

fn named(provider: &IdentityProvider) -> ProviderName {
    let id = provider.id.to_string();
    ProviderName { name: provider.name.clone().unwrap_or_else(|| id.clone()), id }
}

async fn options(api: web::Data<Api>, request: HttpRequest) -> WithHeaders<SignInOptions> {
    let mut response = HttpResponse::Ok();
    let refusal = sso::take_refusal(&api, &request, &mut response);
    let providers = configured(&api).iter().map(named).collect();
    let mails_password_links = forgotten::desk_address(&api, &request).is_some();
    response.insert_header((CACHE_CONTROL, "no-store"));
    WithHeaders::new(&mut response, &SignInOptions { providers, refusal, mails_password_links })
}

async fn providers(api: web::Data<Api>, request: HttpRequest) -> Answer<Vec<ProviderStatus>> {
    let status = async |provider: IdentityProvider| {
        let problem = Provider::discover(&provider).await.err();
        let redirect_uri = sso::redirect_uri(&api, &request, provider.id.as_str());
        ProviderStatus { provider: named(&provider), redirect_uri, problem }
    };
    Ok(Json(join_all(configured(&api).into_iter().map(status)).await))
}

/// Of everybody, or of one person.
fn list(api: &Api, only: Option<&str>) -> Vec<SignInAccount> {
    let in_force = api.backend.running().map(|node| node.in_force());
    let people = in_force.iter().flat_map(|in_force| &in_force.config.agent);
    let people = people.filter(|person| only.is_none_or(|only| only == person.id.as_str()));
    let accounts = people.filter_map(|person| {
        let id = AgentId::parse(person.id.as_str()).ok()?;
        let (account, has_password) = api.backend.running()?.read(|center| {
            let password = center.password_of(&id).filter(|_| person.identity.is_none());
            (Credentials::of(center, &id), password.is_some_and(|hash| !hash.0.is_empty()))
        });
        let state = match &account {
            _ if person.suspended => AccountState::Suspended,
            Ok(account) if account.link.is_some() && !has_password => AccountState::Invited,
            Ok(_) | Err(_) => AccountState::Active,
        };
        let link_expires = account.as_ref().ok().and_then(|of| Some(of.link.as_ref()?.expires));
        let is_refused = account.as_ref().is_ok_and(|of| of.is_refused);
        let factor = account.map(|account| account.factor);
        Some(SignInAccount {
            id: person.id.to_string(),
            login: person.login().to_owned(),
            email: person.email.clone(),
            state,
            name: person.display_name().to_owned(),
            identity: person.identity.clone(),
            has_password,
            link_expires,
            is_refused,
            // An unreadable account needs the same reset as a lost second factor.
            recovery_codes_left: factor
                .map_or(Some(0), |factor| Some(factor?.recovery_codes_left())),
        })
    });
    accounts.collect()
}

async fn accounts(api: web::Data<Api>) -> Answer<Vec<SignInAccount>> {
    Ok(Json(list(&api, None)))
}

async fn own(api: web::Data<Api>, Who(who): Who) -> Answer<SignInAccount> {
    let missing = || tandem_center::Rejected::NoSuchAgent { agent: who.agent_id() }.into();
    list(&api, Some(&who.agent)).pop().map(Json).ok_or_else(missing)
}

async fn end_sessions(
    api: web::Data<Api>,
    Who(who): Who,
    request: HttpRequest,
    id: web::Path<String>,
) -> Result<NoContent, ErrorBody> {
    let end = |credentials: &mut Credentials| {
        credentials.epoch = rand::random();
        Ok(())
    };
    Credentials::change(&api, &AgentId::parse(&id)?, end).await?;
    audit::done(&api, &request, Some(&who.agent), "end-sessions", &id).await;
    Ok(NoContent::default())
}

async fn reset(
    api: web::Data<Api>,
    Who(who): Who,
    request: HttpRequest,
    id: web::Path<String>,
) -> Result<NoContent, ErrorBody> {
    Credentials::reset(&api, &AgentId::parse(&id)?).await?;
    audit::done(&api, &request, Some(&who.agent), "reset-sign-in", &id).await;
    Ok(NoContent::default())
}
