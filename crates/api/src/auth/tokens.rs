//! Checks a token against its holder's current rights, which may differ from those at login.
//!
//! A token only identifies a person. The role and password come from the directory and may have changed, so every request checks
//! them. A connection checks them when the directory changes, at each command, and periodically.

use std::sync::Arc;

use actix_web::{HttpMessage as _, HttpRequest, web};
use tandem_center::{AgentId, AgentState, Center, ServiceId};
use tandem_protocol::error::{ErrorBody, ErrorCode, Unavailable};
use tandem_protocol::token::Claims;
use tandem_protocol::words::Role;
use tandem_settings::config::permissions::PHONE;

use super::credentials::Credentials;
use super::principal::Principal;
use crate::auth::{grants, sign_in};
use crate::backend::{Freshness, read};
use crate::errors;
use crate::state::Api;

/// A person's current state in the directory.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Standing {
    pub role: Role,
    /// The hash of the password.
    pub password: Arc<str>,
    /// The account's epoch. It changes with the second factor, and when an administrator ends the sessions.
    pub epoch: u64,
    pub name: Arc<str>,
}

impl Standing {
    /// A person, or a program of this name: the directory lets no name be both.
    pub fn of(center: &Center, id: &AgentId) -> Option<Self> {
        let directory = center.directory();
        if let Some(config) = directory.agents.get(id) {
            let password = center.password_of(id).unwrap_or(&config.password).0.clone();
            let role = config.role.into();
            let epoch = center.account(id).map_or(0, |account| account.epoch);
            return Some(Self { role, password, epoch, name: config.name.clone() });
        }
        let config = directory.services.get(&ServiceId::parse(id.as_str()).ok()?)?;
        let (role, password, name) = (Role::Service, config.secret.0.clone(), id.as_str().into());
        Some(Self { role, password, epoch: 0, name })
    }

    /// What a token is signed for: it ends when this changes. Version 4 has no epochs, and signs for the password alone.
    pub fn mark(&self) -> String {
        match self.epoch {
            0 => self.password.to_string(),
            epoch => format!("{} {epoch}", self.password),
        }
    }

    /// Whether a session that began under `before` is still valid.
    fn follows(&self, before: &Self) -> bool {
        self.role == before.role && self.mark() == before.mark()
    }
}

/// The sender of a request, and the directory state that authenticated them.
pub async fn of_request(request: &HttpRequest) -> Result<(Principal, Standing), ErrorBody> {
    let api = request.app_data::<web::Data<Api>>();
    let api = api.ok_or_else(|| ErrorBody::new(ErrorCode::Internal, "no server"))?;
    let mut credentials = Credentials::of(api, request);
    let found = credentials.authenticate(api).await?;
    request.extensions_mut().insert(credentials.origin);
    Ok(found)
}

/// A token's holder with their current role, and the directory state that authenticated them.
pub async fn holder(api: &Api, token: &str) -> Result<(Principal, Standing), ErrorBody> {
    let (claims, mark) = api.key.read(token, api.backend.now()).map_err(not_logged_in)?;
    holder_of(api, claims, mark).await
}

/// The same, from what a valid token says: its claims, and the mark of the password.
pub(super) async fn holder_of(
    api: &Api,
    claims: Claims,
    mark: Option<String>,
) -> Result<(Principal, Standing), ErrorBody> {
    sign_in::require_unrevoked(api, &claims).await?;
    sign_in::require_running(api, &claims).await?;
    let mut judged = Err(not_logged_in("this user no longer exists"));
    // A node that is behind may not know yet who is new, or the new password.
    for freshness in [Freshness::Local, Freshness::Linear] {
        let id = claims.agent_id();
        let standing =
            read(&*api.backend, freshness, move |center| Standing::of(center, &id)).await?;
        let Some(standing) = standing else { continue };
        let is_same = |mark: &String| api.key.is_mark(mark, &standing.mark());
        if mark.as_ref().is_none_or(is_same) {
            let who = Claims { role: standing.role, ..claims.clone() };
            judged = Ok((grants::principal(api, who).await?, standing));
            break;
        }
        judged = Err(not_logged_in(
            "the password has changed since, or the session was ended; log in again",
        ));
    }
    judged.map_err(|refused| unsure(api).unwrap_or(refused))
}

/// A node that has just started or has no leader may not know the current users and passwords, so another node may accept what it
/// would refuse.
pub(crate) fn unsure(api: &Api) -> Option<ErrorBody> {
    api.backend.cluster().leader.is_none().then(errors::login_without_leader)
}

/// Why the server closes a connection.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Lost {
    /// The user no longer exists.
    Everything,
    /// The client must log in again to get its current rights.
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
pub async fn check(api: &Api, who: &Principal, before: &Standing) -> Result<Principal, Lost> {
    sign_in::require_running(api, &who.claims).await.map_err(Lost::LogIn)?;
    let renewed = grants::principal(api, Claims { role: before.role, ..who.claims.clone() }).await;
    let (id, renewed) = (who.agent_id(), renewed.map(|renewed| renewed.in_area(PHONE)));
    let has_other_role = renewed.as_ref().is_ok_and(|renewed| renewed.role != who.role);
    let now = read(&*api.backend, Freshness::Local, move |center| Standing::of(center, &id));
    match now.await {
        Ok(Some(now)) if now.follows(before) && !has_other_role => renewed.map_err(Lost::LogIn),
        Ok(Some(_)) => {
            Err(Lost::LogIn(not_logged_in("the role or the password has changed; log in again")))
        }
        Ok(None) => Err(Lost::Everything),
        // The node is stopping, and reports that itself.
        Err(Unavailable::Stopping) => Ok(who.clone()),
        Err(error) => Err(Lost::LogIn(error.into())),
    }
}

/// Whether somebody who was removed, suspended or given another role, is talking. Their phone stays open for the caller's sake.
pub async fn may_finish_call(api: &Api, who: &Principal, before: &Standing) -> bool {
    let (id, mark) = (who.agent_id(), before.mark());
    let is_suspended = grants::require_active(api, &who.agent).await.is_err();
    let may = read(&*api.backend, Freshness::Local, move |center| {
        let state = center.agent(&id).map(|agent| &agent.state);
        matches!(state, Some(AgentState::Talking { .. } | AgentState::Held { .. }))
            && Standing::of(center, &id).is_none_or(|now| is_suspended || now.mark() == mark)
    });
    may.await.unwrap_or_default() && sign_in::require_running(api, &who.claims).await.is_ok()
}

fn not_logged_in(why: impl ToString) -> ErrorBody {
    ErrorBody::new(ErrorCode::NotLoggedIn, why.to_string())
}
