//! What somebody may do now, whatever they could when they logged in.
//!
//! A token says who somebody is. Their role and password are those of the directory, which may have changed since: so
//! each request looks there, and a connection does when the directory changes, at each command and now and then.

use std::sync::Arc;

use actix_web::http::header::AUTHORIZATION;
use actix_web::{HttpMessage as _, HttpRequest, web};
use tandem_center::{AgentId, Center, ServiceId};
use tandem_protocol::error::Unavailable;
use tandem_protocol::error::{ErrorBody, ErrorCode};
use tandem_protocol::token::Claims;
use tandem_protocol::words::Role;
use tandem_settings::config::staff::PHONE;

use super::backend::{Freshness, read};
use super::shared::Api;
use crate::{errors, staff};

/// What the directory says of somebody.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Standing {
    pub(super) role: Role,
    /// The hash of the password.
    pub(super) password: Arc<str>,
    pub(super) name: Arc<str>,
    /// Not there any more, but for the conversation that goes on.
    pub(super) is_leaving: bool,
}

impl Standing {
    /// A person, or a program of this name: the directory lets no name be both.
    pub(super) fn of(center: &Center, id: &AgentId) -> Option<Self> {
        let (directory, is_leaving) = (center.directory(), false);
        if let Some(config) = directory.agents.get(id) {
            let password = center.password_of(id).unwrap_or(&config.password).0.clone();
            let role = config.role.into();
            return Some(Self { role, password, name: config.name.clone(), is_leaving });
        }
        let config = directory.services.get(&ServiceId::parse(id.as_str()).ok()?)?;
        let (role, password, name) = (Role::Service, config.secret.0.clone(), id.as_str().into());
        Some(Self { role, password, name, is_leaving })
    }

    /// The same, or an agent who is configured no more and still talks to somebody.
    fn of_guest(center: &Center, id: &AgentId) -> Option<Self> {
        let leaves = || {
            center.agent(id).filter(|agent| agent.session.is_some())?;
            let (role, password, name) = (Role::Agent, "".into(), id.as_str().into());
            Some(Self { role, password, name, is_leaving: true })
        };
        Self::of(center, id).or_else(leaves)
    }

    /// Whether whoever logged in when it was `before` may go on.
    fn follows(&self, before: &Self) -> bool {
        self.role == before.role && (self.is_leaving || self.password == before.password)
    }
}

/// Who sends a request, with the role that they now have in its area. It is their turn until the request is dropped.
pub(super) async fn viewer(request: &HttpRequest) -> Result<Claims, ErrorBody> {
    let (mut claims, _) = of_request(request).await?;
    if let Some(api) = request.app_data::<web::Data<Api>>() {
        claims = staff::at_route(api, request, claims);
        let turn = api.guests().turn(&claims.agent).await?;
        request.extensions_mut().insert(turn);
    }
    Ok(claims)
}

/// The same, and what that rests on.
pub(super) async fn of_request(request: &HttpRequest) -> Result<(Claims, Standing), ErrorBody> {
    let api = request.app_data::<web::Data<Api>>();
    let api = api.ok_or_else(|| ErrorBody::new(ErrorCode::Internal, "no server"))?;
    let header = request.headers().get(AUTHORIZATION).and_then(|value| value.to_str().ok());
    let token = header.and_then(|value| value.strip_prefix("Bearer "));
    holder(api, token.ok_or_else(|| not_logged_in("there is no bearer token; log in"))?).await
}

/// Who has a token, with the role that they have now, and what it rests on.
pub(super) async fn holder(api: &Api, token: &str) -> Result<(Claims, Standing), ErrorBody> {
    let (claims, mark) = api.key.read(token, api.backend.now()).map_err(not_logged_in)?;
    let mut judged = Err(not_logged_in("this user no longer exists"));
    // A node that is behind may not know yet who is new, or the new password.
    for freshness in [Freshness::Local, Freshness::Linear] {
        let id = claims.agent_id();
        let standing =
            read(&*api.backend, freshness, move |center| Standing::of_guest(center, &id)).await?;
        let Some(standing) = standing else { continue };
        let is_same =
            |mark: &String| standing.is_leaving || api.key.is_mark(mark, &standing.password);
        if mark.as_ref().is_none_or(is_same) {
            let grant = staff::grant(api, &claims.agent).await;
            judged = Ok((Claims { role: standing.role, grant, ..claims.clone() }, standing));
            break;
        }
        judged = Err(not_logged_in("the password has changed since; log in again"));
    }
    judged.map_err(|refused| unsure(api).unwrap_or(refused))
}

/// A node that has just started, or that has no leader, may not know who there is and which passwords hold: what it
/// would refuse for that, another node may take.
pub(super) fn unsure(api: &Api) -> Option<ErrorBody> {
    api.backend.cluster().leader.is_none().then(errors::login_without_leader)
}

/// Why a connection ends before its client wants it to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Lost {
    /// Nobody has this name any more.
    Everything,
    /// Whoever logs in again sees what they may now.
    LogIn(ErrorBody),
}

impl From<Lost> for ErrorBody {
    fn from(lost: Lost) -> Self {
        match lost {
            Lost::Everything => not_logged_in("this user no longer exists"),
            Lost::LogIn(error) => error,
        }
    }
}

/// Whether somebody who is connected may go on, and with which teams.
pub(super) async fn check(api: &Api, who: &Claims, before: &Standing) -> Result<Claims, Lost> {
    let (id, grant) = (who.agent_id(), staff::grant(api, &who.agent).await);
    let renewed = Claims { role: before.role, grant, ..who.clone() }.in_area(PHONE);
    let now = read(&*api.backend, Freshness::Local, move |center| Standing::of_guest(center, &id));
    match now.await {
        Ok(Some(now)) if now.follows(before) && renewed.role == who.role => Ok(renewed),
        Ok(Some(_)) => {
            Err(Lost::LogIn(not_logged_in("the role or the password has changed; log in again")))
        }
        Ok(None) => Err(Lost::Everything),
        // The node is ending, and says so itself.
        Err(Unavailable::Stopping) => Ok(who.clone()),
        Err(error) => Err(Lost::LogIn(error.into())),
    }
}

fn not_logged_in(why: impl ToString) -> ErrorBody {
    ErrorBody::new(ErrorCode::NotLoggedIn, why.to_string())
}
