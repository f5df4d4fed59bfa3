//! The steps of signing in that a feature builds on: a checked password, a person's account, and when a session ends.
//!
//! None of it reads the records, because operators must be able to sign in to repair them.

use std::collections::BTreeMap;

use actix_web::HttpRequest;
use actix_web::http::header::USER_AGENT;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::account::{Account, AccountChange};
use tandem_center::sign_ins::SignIn;
use tandem_center::{AgentId, Center, Command, Millis, Rejected, hash};
use tandem_protocol::error::{ErrorBody, ErrorCode, SubmitError};
use tandem_protocol::token::Claims;
use tandem_protocol::words::Role;
use tandem_settings::config::permissions::PHONE;
use tandem_settings::config::types::Secret;
use tandem_settings::password_rule;

use crate::auth::grants::{id_of_login, require_active};
use crate::auth::password_attempts::LoginError;
use crate::auth::tokens::{Standing, unsure};
use crate::auth::{audit, up_to_date};
use crate::backend::{Freshness, read};
use crate::clients::address::neighbours;
use crate::data::submit::submit_patiently;
use crate::errors;
use crate::state::Api;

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
    /// A node that cannot catch up uses the passwords that it has, so that an operator can ask it what is wrong. Other routes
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
        let unknown = || AgentId::parse(&format!("unknown:{:x}", hash::of_bytes(user.as_bytes())));
        let agent = id_of_login(api, user).await?.map_or_else(unknown, Ok)?;
        let weakness = password_rule::problem(password.reveal(), user, "password");
        let standing = known_by(api, request, &agent, password).await?;
        if let Some(problem) = weakness {
            api.backend.note_weak_password(agent.clone(), standing.password.clone(), problem);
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
    pub async fn with_code(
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
pub async fn is_signed_out(api: &Api, who: &Claims) -> bool {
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
pub async fn require_renewable(api: &Api, who: &Claims, role: Role) -> Result<(), ErrorBody> {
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

/// The answer to a log-in.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct LoginAnswer {
    /// The token, to be sent as `Authorization: Bearer …`, or in `hello`.
    pub token: String,
    /// When the token expires, in Unix milliseconds.
    pub expires: u64,
    /// The person's permanent id.
    pub agent: String,
    /// Their login, if it differs from the id.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub login: Option<String>,
    /// The name for people.
    pub name: String,
    /// What the person may do. Of a custom role: what it may do at the phone and on the live floor.
    pub role: Role,
    /// Of a custom role: the preset that it equals in each area of the product. In the others it is a handler.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub areas: Option<BTreeMap<String, Role>>,
}

/// Verifies a person's password. Failures are counted.
pub async fn known_by(
    api: &Api,
    request: &HttpRequest,
    agent: &AgentId,
    password: Secret,
) -> Result<Standing, ErrorBody> {
    let wrong = errors::login_wrong;
    let asked = agent.clone();
    let known = read(&*api.backend, Freshness::Local, move |center| {
        (Standing::of(center, &asked), center.directory().is_unset())
    });
    let (known, is_new) = known.await?;
    if is_new && known.is_none() {
        return Err(errors::node_starting());
    }
    // The address of a socket that is gone already: nobody reads the answer.
    let from = api.client_of(request).ok_or_else(wrong)?;
    let client = (|| api.backend.now(), || api.server.has_left(request));
    let stored = known.as_ref().map(|known| known.password.clone());
    let result = api.logins.check((agent, neighbours(from)), password, stored, client).await;
    let (label, error) = match result {
        Ok(()) => ("done", None),
        Err(LoginError::Wrong) => ("wrong", Some(wrong())),
        Err(LoginError::Locked { seconds }) => ("locked", Some(errors::login_locked(seconds))),
        Err(LoginError::Busy) => ("busy", Some(errors::login_busy())),
    };
    api.metrics.logins_total.with_label_values(&[label]).inc();
    if let Some(error) = error {
        tracing::info!(agent = %agent, %from, "log-in refused: {}", error.message);
        let unsure = if error.code == ErrorCode::WrongPassword { unsure(api) } else { None };
        return Err(unsure.unwrap_or(error));
    }
    known.ok_or_else(wrong)
}

impl Standing {
    /// A new token of the session with this id and end.
    pub async fn granted(
        self,
        api: &Api,
        request: &HttpRequest,
        agent: String,
        (session, session_ends): (u64, Option<u64>),
    ) -> LoginAnswer {
        let expires = api.backend.now().plus_seconds(api.config.token_seconds).0 / 1000;
        let claims = Claims { session, session_ends, ..Claims::new(agent, self.role, expires) };
        // The role in the answer only chooses the desk's pages. Each request looks the rights up again.
        let who = crate::auth::grants::principal(api, claims.clone()).await.ok();
        let token = api.key.sign_for(&claims, &self.mark());
        note_session(api, request, &claims, &self);
        let login = crate::auth::grants::login_of(api, &claims.agent).await;
        let name = self.name.to_string();
        let role = who.as_ref().map_or(self.role, |who| who.in_area(PHONE).role);
        let areas = who.filter(|who| !who.has_preset_role()).map(|who| who.areas());
        LoginAnswer {
            token,
            expires: expires * 1000,
            agent: claims.agent,
            login,
            name,
            role,
            areas,
        }
    }
}

/// The length limit of a `User-Agent`; the rest is truncated.
const CLIENT_CHARACTERS_MAX: usize = 256;

/// Lists the session of a new token. If that fails, its next token does it.
pub(crate) fn note_session(api: &Api, request: &HttpRequest, who: &Claims, standing: &Standing) {
    let Some(node) = api.backend.running().filter(|_| who.role != Role::Service) else { return };
    let client = request.headers().get(USER_AGENT).and_then(|value| value.to_str().ok());
    let sign_in = SignIn {
        session: who.session,
        began: api.backend.now(),
        expires: Millis(who.expires * 1000),
        credentials: hash::of_value(&standing.mark()),
        address: api.client_of(request).map(|address| address.to_string()).unwrap_or_default(),
        client: client.unwrap_or_default().chars().take(CLIENT_CHARACTERS_MAX).collect(),
    };
    node.propose_then(&Command::NoteSignIn(who.agent_id(), Box::new(sign_in)), Box::new(drop));
}
