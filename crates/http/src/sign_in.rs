//! The steps of signing in that a feature builds on: a checked password, a person's account, and when a session ends.
//!
//! None of it reads the records, because operators must be able to sign in to repair them.

use actix_web::HttpRequest;
use tandem_center::account::{Account, AccountChange};
use tandem_center::{AgentId, Center, Command, Millis, Rejected};
use tandem_protocol::error::{ErrorBody, ErrorCode, SubmitError};
use tandem_protocol::token::Claims;
use tandem_protocol::words::Role;
use tandem_settings::config::types::Secret;
use tandem_settings::password_rule;

use crate::backend::{Freshness, read};
pub use crate::browser_session::session_cookie;
pub use crate::grants::{id_of_login, require_active};
use crate::jobs::require_version_5;
pub use crate::own_password::{hash_new_password, replace_password};
use crate::rights::Standing;
use crate::routes::{LoginAnswer, known_by};
use crate::sessions::submit_patiently;
use crate::shared::Api;
use crate::{audit, errors, up_to_date};

/// How long a call can keep a session open after its end.
const CALL_GRACE_SECONDS: u64 = 3600;

/// Attempts to change an account that others change at the same time. After them, the sign-in is refused as busy.
const ATTEMPTS_MAX: usize = 8;

tandem_protocol::errors! {
    session_has_ended(): NotLoggedIn, "the session has ended; sign in again", "会话已结束，请重新登录";
}

/// Somebody who has passed the first step of signing in, and has no token yet.
#[derive(Debug)]
pub struct Identified {
    /// Their id.
    pub agent: AgentId,
    standing: Standing,
}

impl Identified {
    /// By their password. Wrong ones are counted.
    ///
    /// A node that cannot catch up goes by the passwords that it has, so that an operator can ask it what is wrong. Other routes
    /// refuse the token meanwhile, and afterwards too if its password was outdated.
    pub async fn by_password(
        api: &Api,
        request: &HttpRequest,
        user: &str,
        password: Secret,
    ) -> Result<Self, ErrorBody> {
        let behind = up_to_date::wait(api).await.err();
        let result = Self::by_stored_password(api, request, user, password).await;
        result.map_err(|error| match behind {
            Some(behind) if error.code == ErrorCode::WrongPassword => behind.into(),
            _ => error,
        })
    }

    async fn by_stored_password(
        api: &Api,
        request: &HttpRequest,
        user: &str,
        password: Secret,
    ) -> Result<Self, ErrorBody> {
        // An unknown login takes as long as a known one, and is locked like one.
        let unknown = || {
            AgentId::parse(&format!("unknown:{:x}", tandem_center::hash::of_bytes(user.as_bytes())))
        };
        let agent = id_of_login(api, user).await?.map_or_else(unknown, Ok)?;
        let weakness = password_rule::problem(password.reveal(), user, "password");
        let standing = known_by(api, request, &agent, password).await?;
        if let Some((problem, node)) = weakness.zip(api.backend.running()) {
            node.note_weak_password(agent.clone(), standing.password.clone(), problem);
        }
        // Released clients stop at a wrong password, and retry after any other error.
        let is_active = require_active(api, agent.as_str()).await;
        is_active.map_err(|error| ErrorBody { code: ErrorCode::WrongPassword, ..error })?;
        Ok(Self { agent, standing })
    }

    /// By an identity provider, whose answer the caller has verified.
    pub async fn by_provider(api: &Api, agent: AgentId) -> Result<Self, ErrorBody> {
        up_to_date::wait(api).await?;
        require_active(api, agent.as_str()).await?;
        let id = agent.clone();
        let standing =
            read(&*api.backend, Freshness::Local, move |center| Standing::of(center, &id));
        Ok(Self { agent, standing: standing.await?.ok_or_else(session_has_ended)? })
    }

    /// Their role; of a custom role, its highest preset.
    #[must_use]
    pub fn role(&self) -> Role {
        self.standing.role
    }

    /// Starts a session, which lasts while their account has this epoch, and at most until `ends`, in Unix seconds.
    pub async fn admit(
        self,
        api: &Api,
        request: &HttpRequest,
        epoch: u64,
        ends: Option<u64>,
    ) -> LoginAnswer {
        Standing { epoch, ..self.standing }
            .granted(api, request, self.agent.to_string(), (rand::random(), ends))
            .await
    }

    /// Starts a session if every feature agrees.
    pub(crate) async fn with_code(
        self,
        api: &Api,
        request: &HttpRequest,
        code: Option<&str>,
    ) -> Result<LoginAnswer, ErrorBody> {
        for feature in api.config.features.0 {
            feature.check_sign_in(api, request, &self, code).await?;
        }
        Ok(self
            .standing
            .granted(api, request, self.agent.to_string(), (rand::random(), None))
            .await)
    }
}

/// Writes the result of a request with a password to the audit log. An unknown name is left out: it may be a mistyped password.
pub async fn audited<T>(
    api: &Api,
    request: &HttpRequest,
    (user, action): (&str, &str),
    result: Result<T, ErrorBody>,
) -> Result<T, ErrorBody> {
    let id = id_of_login(api, user).await?;
    let user = id.as_ref().map_or(user, AgentId::as_str);
    match result {
        Ok(done) => {
            audit::done(api, request, Some(user), action, "").await;
            Ok(done)
        }
        Err(error) if error.code == ErrorCode::Unavailable => Err(error),
        // The usual first step, but also all that somebody with a stolen password gets.
        Err(error) if error.reason.as_ref().is_some_and(|of| of.code == "second-factor-needed") => {
            audit::done(api, request, Some(user), "enter-password", "").await;
            Err(error)
        }
        Err(error) => {
            let id = AgentId::parse(user).ok();
            let known =
                read(&*api.backend, Freshness::Local, move |center| Standing::of(center, &id?));
            let person = known.await?.map(|_| user);
            Err(audit::refused(api, request, person, (action, ""), error).await)
        }
    }
}

/// Changes the newest form of an account, and returns once that is committed. `change` runs again if another change came first.
/// If it fails, nothing is written.
pub async fn change_account<T>(
    api: &Api,
    agent: &AgentId,
    change: impl Fn(&mut Account) -> Result<T, ErrorBody>,
) -> Result<T, ErrorBody> {
    require_version_5(api).await?;
    for _ in 0..ATTEMPTS_MAX {
        let id = agent.clone();
        let account =
            read(&*api.backend, Freshness::Linear, move |center| center.account(&id).cloned());
        let mut to = account.await?.unwrap_or_default();
        let over = std::mem::replace(&mut to.revision, rand::random());
        let result = change(&mut to)?;
        let change = AccountChange { agent: agent.clone(), over, to };
        match submit_patiently(api, Command::Account(Box::new(change))).await {
            Ok(_) => return Ok(result),
            Err(SubmitError::Rejected(Rejected::PasswordChanged { .. })) => (),
            Err(error) => return Err(error.into()),
        }
    }
    Err(errors::login_busy())
}

/// Refuses a token whose session was signed out.
pub(crate) async fn require_unrevoked(api: &Api, who: &Claims) -> Result<(), ErrorBody> {
    let (id, session) = (who.agent_id(), who.session);
    let expires = Millis(who.expires.saturating_mul(1000));
    let is_revoked = read(&*api.backend, Freshness::Local, move |center| {
        center.is_token_revoked(&id, session, expires)
    });
    if is_revoked.await? { Err(session_has_ended()) } else { Ok(()) }
}

/// Whether the session of an open connection was signed out. A node that cannot tell is stopping, and closes it anyway.
pub(crate) async fn is_signed_out(api: &Api, who: &Claims) -> bool {
    let (id, session) = (who.agent_id(), who.session);
    let is_revoked = move |center: &Center| center.is_session_revoked(&id, session);
    read(&*api.backend, Freshness::Local, is_revoked).await == Ok(true)
}

/// Refuses a session that was signed out or has reached its end. At its end, a call in progress may be finished first.
pub(crate) async fn require_running(api: &Api, who: &Claims) -> Result<(), ErrorBody> {
    if is_signed_out(api, who).await {
        return Err(session_has_ended());
    }
    match who.session_ends.and_then(|end| (api.backend.now().0 / 1000).checked_sub(end)) {
        None => Ok(()),
        Some(late) if late < CALL_GRACE_SECONDS && is_on_call(api, who).await? => Ok(()),
        Some(_) => Err(session_has_ended()),
    }
}

/// Refuses a new token for a session that could not be started now, except during a call.
pub(crate) async fn require_renewable(
    api: &Api,
    who: &Claims,
    role: Role,
) -> Result<(), ErrorBody> {
    let who = Claims { role, ..who.clone() };
    match api.config.features.0.iter().try_for_each(|feature| feature.check_renewal(api, &who)) {
        Err(_) if is_on_call(api, &who).await? => Ok(()),
        result => result,
    }
}

async fn is_on_call(api: &Api, who: &Claims) -> Result<bool, ErrorBody> {
    let id = who.agent_id();
    let call = read(&*api.backend, Freshness::Local, move |center| center.agent(&id)?.state.call());
    Ok(call.await?.is_some())
}
