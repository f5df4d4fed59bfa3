//! Authenticates a request by its bearer token, API key or ticket, and records refusals and the use of keys.
//!
//! A key always acts as a person: its owner, or somebody that it may act for. It has the permissions that both
//! that person and its scopes have. A feature stores the keys.

use actix_web::HttpRequest;
use actix_web::http::header::AUTHORIZATION;
use tandem_center::{AgentId, Millis};
use tandem_protocol::error::{ErrorBody, ErrorCode};
use tandem_protocol::token::Claims;
use tandem_protocol::words::{Role, word};
use tandem_settings::config::permissions::{Area, PHONE, Permission, Permissions};
use tandem_store::audit::Origin;

use crate::auth::principal::{KeyInUse, Principal};
use crate::auth::tickets::{Presented, ticket_expired};
use crate::auth::tokens::{Standing, holder};
use crate::auth::{audit, staff, up_to_date};
use crate::backend::{Freshness, read};
use crate::routing::endpoint::Endpoint;
use crate::state::Api;

/// Every API key begins with this, and no token does.
pub const KEY_PREFIX: &str = "tdm_";

/// The length of the key prefix that is shown to identify a key.
pub const SHOWN_CHARACTERS: usize = 8;

/// In [`ApiKey::acts_for`]: every person.
pub const ANYBODY: &str = "*";

const ACT_AS: &str = "Tandem-Act-As";

/// With these, a key could make credentials that outlive it.
const PEOPLE_ONLY: [&str; 5] = ["api-keys", "password", "session", "second-factor", "sign-in"];

/// What a stored key allows.
#[derive(Clone, Debug)]
pub struct ApiKey {
    pub name: String,
    /// None once the owner was removed.
    pub owner: Option<String>,
    pub scopes: Vec<Permission>,
    pub acts_for: Vec<String>,
    pub expires: Millis,
    pub read_only: bool,
}

/// What a request or a WebSocket presents, and where.
#[derive(Clone)]
#[expect(missing_debug_implementations, reason = "it holds a token")]
pub struct Credentials {
    pub token: String,
    /// It counts only without a token.
    ticket: Option<Presented>,
    act_as: Option<String>,
    route: String,
    /// A request of a key is recorded with its result, but a WebSocket has none.
    is_socket: bool,
    /// A key needs one of these.
    scopes: Vec<Permission>,
    /// The sender, as far as authentication has identified them.
    pub origin: Origin,
}

/// What follows the scheme in an `Authorization` header, if it has this one. Case does not count (RFC 9110 §11.1).
#[must_use]
pub fn in_scheme<'a>(authorization: &'a str, scheme: &str) -> Option<&'a str> {
    let (given, rest) = authorization.split_once(' ')?;
    given.eq_ignore_ascii_case(scheme).then(|| rest.trim_start_matches(' '))
}

/// Whether a request presents an API key.
pub fn has_key(request: &HttpRequest) -> bool {
    bearer(request).starts_with(KEY_PREFIX)
}

pub(super) fn bearer(request: &HttpRequest) -> String {
    let authorization = header(request, AUTHORIZATION.as_str()).unwrap_or_default();
    in_scheme(&authorization, "Bearer").unwrap_or_default().to_owned()
}

fn header(request: &HttpRequest, name: &str) -> Option<String> {
    Some(String::from_utf8_lossy(request.headers().get(name)?.as_bytes()).into_owned())
}

impl Credentials {
    pub fn of(api: &Api, request: &HttpRequest) -> Self {
        let token = bearer(request);
        let endpoint = token.starts_with(KEY_PREFIX).then(|| api.route_of(request));
        Self {
            scopes: endpoint.flatten().map(scopes_of).unwrap_or_default(),
            ticket: token.is_empty().then(|| Presented::by(request)).flatten(),
            token,
            is_socket: false,
            act_as: header(request, ACT_AS),
            route: audit::route_of(request),
            origin: audit::origin(api, request, None),
        }
    }

    /// For the agents' WebSocket, whose token may come later.
    pub fn of_socket(api: &Api, request: &HttpRequest) -> Self {
        let scopes = scopes_in(PHONE, Role::Agent);
        Self { is_socket: true, ticket: None, scopes, ..Self::of(api, request) }
    }

    pub fn is_key(&self) -> bool {
        self.token.starts_with(KEY_PREFIX)
    }

    /// Who this is now, and with which rights.
    pub async fn authenticate(&mut self, api: &Api) -> Result<(Principal, Standing), ErrorBody> {
        if self.token.is_empty() && self.ticket.is_none() {
            return Err(ErrorBody::new(ErrorCode::NotLoggedIn, "there is no bearer token; log in"));
        }
        // The router does this for a request, but a WebSocket's token comes after it.
        if self.is_socket && self.is_key() {
            up_to_date::require(api).await?;
        } else if self.is_socket {
            up_to_date::wait(api).await?;
        }
        self.check(api).await
    }

    /// The same, by the state that the node has.
    async fn check(&mut self, api: &Api) -> Result<(Principal, Standing), ErrorBody> {
        let result = if self.is_key() { self.by_key(api).await } else { self.by_token(api).await };
        let refusal = result.as_ref().err();
        // A player outlasts its ticket as a matter of course, and then asks for another.
        let is_refused = |error: &ErrorBody| {
            matches!(error.code, ErrorCode::NotLoggedIn | ErrorCode::WrongRole)
                && *error != ticket_expired()
        };
        if refusal.map_or(self.is_key() && self.is_socket, is_refused) {
            audit::record(api, audit::event(self.origin.clone(), "request", &self.route, refusal))
                .await;
        }
        result
    }

    /// Whether a WebSocket that a key has opened may go on. It counts as a use.
    pub async fn recheck_key(
        &mut self,
        api: &Api,
        before: &Principal,
    ) -> Result<Principal, ErrorBody> {
        let who = self.check(api).await?.0.in_area(PHONE);
        let changed =
            || ErrorBody::new(ErrorCode::NotLoggedIn, "the role has changed; connect again");
        Some(who).filter(|who| who.role == before.role).ok_or_else(changed)
    }

    async fn by_token(&mut self, api: &Api) -> Result<(Principal, Standing), ErrorBody> {
        let result = match &self.ticket {
            Some(ticket) => ticket.holder(api).await,
            None => holder(api, &self.token).await,
        };
        self.origin.person = match &result {
            Ok((who, _)) => Some(who.agent.clone()),
            // An expired token still says whose it was.
            Err(_) => api.key.verify(&self.token, Millis(0)).ok().map(|who| who.agent),
        };
        result.and_then(|who| if self.act_as.is_some() { Err(act_as_needs_key()) } else { Ok(who) })
    }

    async fn by_key(&mut self, api: &Api) -> Result<(Principal, Standing), ErrorBody> {
        self.origin.key = Some(format!("{:.SHOWN_CHARACTERS$}…", self.token));
        let stored = api.config.features.0.iter().find_map(|of| of.api_key(api, &self.token));
        let key = stored.ok_or_else(api_key_unknown)?.await?.ok_or_else(api_key_unknown)?;
        self.origin.key = Some(key.name.clone());
        self.origin.person = self.act_as.clone().or(key.owner.clone());
        if key.expires <= api.backend.now() {
            return Err(api_key_expired(&key.name));
        }
        let orphaned = || api_key_owner_removed(&key.name);
        let owner = key.owner.as_ref().ok_or_else(orphaned)?;
        let mut standing = person_named(api, owner).await?.ok_or_else(orphaned)?;
        crate::auth::grants::require_active(api, owner).await?;
        if !self.scopes.iter().any(|scope| key.scopes.contains(scope)) {
            return Err(match Vec::from_iter(self.scopes.iter().map(word)).join(", ") {
                scopes if scopes.is_empty() => api_key_not_accepted(),
                scopes => api_key_scope_missing(&key.name, scopes),
            });
        }
        let person = self.act_as.as_ref().unwrap_or(owner);
        if person != owner {
            if !key.acts_for.iter().any(|allowed| allowed == person || allowed == ANYBODY) {
                return Err(api_key_may_not_act_for(&key.name, person));
            }
            standing = person_named(api, person).await?.ok_or_else(|| act_as_unknown(person))?;
        }
        api.config.features.0.iter().try_for_each(|of| of.check_api_key(api, owner, person))?;
        let who = Claims::new(person.clone(), standing.role, key.expires.0 / 1000);
        let who = crate::auth::grants::principal(api, who).await?;
        let mut who = who.limited_to(Permissions::of(&key.scopes));
        who.key = Some(KeyInUse { name: key.name, is_read_only: key.read_only });
        Ok((who, standing))
    }
}

/// A node that is behind may not know a new person yet.
async fn person_named(api: &Api, login: &str) -> Result<Option<Standing>, ErrorBody> {
    for freshness in [Freshness::Local, Freshness::Linear] {
        let Ok(id) = AgentId::parse(login) else { break };
        let found = read(&*api.backend, freshness, move |center| Standing::of(center, &id)).await?;
        if let Some(standing) = found {
            return Ok(Some(standing).filter(|standing| standing.role != Role::Service));
        }
    }
    Ok(None)
}

/// A key needs one of these scopes for a route.
pub fn scopes_of(endpoint: &Endpoint) -> Vec<Permission> {
    let is_for_keys = !endpoint.path.split('/').any(|part| PEOPLE_ONLY.contains(&part));
    let level = endpoint.authorization.level().filter(|_| is_for_keys);
    level.map(|(area, least)| scopes_in(area, least)).unwrap_or_default()
}

/// Even where any person is admitted, a key needs some permission in the area.
fn scopes_in(area: Area, least: Role) -> Vec<Permission> {
    let suffices = |scope: &Permission| {
        staff::preset(Permissions::of(&[*scope]).role_in(area)) >= least.max(Role::Agent)
    };
    Permission::all().filter(suffices).collect()
}

tandem_protocol::errors! {
    api_key_unknown(): NotLoggedIn, "this API key does not exist or was revoked", "该 API 密钥不存在或已被吊销";
    api_key_expired(name): NotLoggedIn, "the API key \"{name}\" has expired", "API 密钥“{name}”已过期";
    api_key_owner_removed(name): NotLoggedIn, "the owner of the API key \"{name}\" was removed or has lost access; create a new key", "API 密钥“{name}”的所有者已被删除或已失去访问权限，请创建新密钥";
    api_key_not_accepted(): WrongRole, "an API key cannot do this; sign in as a person", "API 密钥不能执行此操作，请以人员身份登录";
    api_key_scope_missing(name, scopes): WrongRole, "the API key \"{name}\" needs one of these scopes: {scopes}", "API 密钥“{name}”需要以下权限之一：{scopes}";
    api_key_may_not_act_for(name, person): WrongRole, "the API key \"{name}\" may not act for {person}", "API 密钥“{name}”无权代表 {person} 操作";
    act_as_unknown(person): WrongRole, "Tandem-Act-As names {person}, but nobody has this id", "Tandem-Act-As 指定的人员标识 {person} 不存在";
    act_as_needs_key(): WrongRole, "Tandem-Act-As works only with an API key", "Tandem-Act-As 只能与 API 密钥一起使用";
}
