//! Who needs a second factor, the check at each sign-in, and turning it on and off.
//!
//! Every code, right or wrong, is committed before it is answered. So all nodes share one count of guesses, none accepts a code
//! twice, and a node without a majority accepts none.

use actix_web::{HttpRequest, web};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_api::auth::audit;
use tandem_api::auth::sign_in::{Identified, LoginAnswer, audited};
use tandem_api::backend::{Freshness, read};
use tandem_api::routing::answer::Answer;
use tandem_api::routing::json::Json;
use tandem_api::state::Api;
use tandem_center::{AgentId, Center};
use tandem_protocol::error::{ErrorBody, ErrorCode};
use tandem_protocol::token::Claims;
use tandem_protocol::words::{Role, word};
use tandem_settings::config::published;
use tandem_settings::config::types::Secret;

use crate::account::Credentials;
use crate::errors;
use crate::factor::{Factor, Proof};
use crate::settings::SecondFactorRule;

/// A change of one's own second factor. It needs no token, because some roles get none without a second factor.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct SecondFactorChange {
    /// The login.
    user: String,
    /// The password.
    password: Secret,
    /// A code or recovery code of the present second factor, if there is one.
    code: Option<Secret>,
    /// The new second factor. Without it, the second factor is turned off.
    new: Option<NewSecondFactor>,
}

/// A key for an authenticator app: TOTP with SHA-1, six digits and 30 seconds.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct NewSecondFactor {
    /// 20 random bytes in Base32.
    secret: Secret,
    /// The code that the app shows for it now.
    code: Secret,
}

/// The result of a change. The person's other sessions have ended.
#[derive(Serialize, JsonSchema)]
pub(crate) struct SecondFactorChanged {
    /// The new session.
    session: LoginAnswer,
    /// Each works once in place of a code. They are not shown again.
    recovery_codes: Vec<String>,
}

/// Whether people of this role need a second factor.
pub(crate) fn is_required(api: &Api, role: Role) -> bool {
    let Some(node) = api.backend.running() else { return false };
    let (in_force, role) = (node.in_force(), word(&role));
    let newest = node.read(|center| center.published().clone());
    if newest.is_none() || newest.revision == in_force.revision {
        return in_force
            .config
            .all::<SecondFactorRule>()
            .iter()
            .any(|rule| word(&rule.role) == role);
    }
    // A node that has just started has not put the publication in force yet.
    let sections = published::entries(&published::text_of(&newest));
    sections["second_factor"].as_array().into_iter().flatten().any(|rule| rule["role"] == role)
}

/// As far as this node knows. If it is behind, the token that it gives has an old epoch, and ends when it catches up.
pub(crate) fn of(api: &Api, agent: &AgentId) -> Result<Option<Factor>, ErrorBody> {
    let Some(node) = api.backend.running() else { return Ok(None) };
    Ok(node.read(|center| Credentials::of(center, agent))?.factor)
}

pub(crate) async fn check(
    api: &Api,
    request: &HttpRequest,
    who: &Identified,
    code: Option<&str>,
) -> Result<(), ErrorBody> {
    if matches!(of(api, &who.agent), Ok(None)) {
        return if is_required(api, who.role()) {
            Err(errors::second_factor_not_set_up())
        } else {
            Ok(())
        };
    }
    let person = Some(who.agent.as_str());
    if is_waived(api, &who.agent).await {
        tracing::warn!(person, "a file in the data directory has waived the second factor once");
        audit::done(api, request, person, "skip-second-factor", "").await;
        return Ok(());
    }
    let code = code.ok_or_else(errors::second_factor_needed)?;
    let spend = |credentials: &mut Credentials| {
        let factor = credentials.factor.as_mut().ok_or_else(errors::second_factor_wrong)?;
        factor.spend(code, api.backend.now().0 / 1000)
    };
    if Credentials::change(api, &who.agent, spend).await?? == Proof::RecoveryCode {
        audit::done(api, request, person, "use-recovery-code", "").await;
    }
    Ok(())
}

/// The way back in for the only administrator. Whoever can write to the data directory can read the secrets there anyway.
async fn is_waived(api: &Api, agent: &AgentId) -> bool {
    let Some(node) = api.backend.running() else { return false };
    let file = node.config().node.data.join(format!("skip-second-factor-{agent}"));
    tokio::fs::remove_file(file).await.is_ok()
}

/// Ends a password's session once the person's role needs a second factor that they lack.
pub(crate) fn check_renewal(api: &Api, who: &Claims) -> Result<(), ErrorBody> {
    let lacks = who.session_ends.is_none() && matches!(of(api, &who.agent_id()), Ok(None));
    if lacks && is_required(api, who.role) {
        return Err(ErrorBody {
            code: ErrorCode::NotLoggedIn,
            ..errors::second_factor_not_set_up()
        });
    }
    Ok(())
}

/// `PUT /api/v1/second-factor`.
pub(crate) async fn put(
    api: web::Data<Api>,
    request: HttpRequest,
    body: Json<SecondFactorChange>,
) -> Answer<SecondFactorChanged> {
    let action = if body.new.is_some() { "set-second-factor" } else { "remove-second-factor" };
    let result = change(&api, &request, &body).await;
    audited(&api, &request, (&body.user, action), result).await.map(Json)
}

async fn change(
    api: &Api,
    request: &HttpRequest,
    body: &SecondFactorChange,
) -> Result<SecondFactorChanged, ErrorBody> {
    // A password that was just reset at another node must not count.
    read(&*api.backend, Freshness::Linear, Center::index).await?;
    let who = Identified::by_password(api, request, &body.user, body.password.clone()).await?;
    if body.new.is_none() && is_required(api, who.role()) {
        return Err(errors::second_factor_required());
    }
    let (now, epoch) = (api.backend.now().0 / 1000, rand::random());
    let new = body.new.as_ref().map(|new| Factor::new(new.secret.reveal(), new.code.reveal(), now));
    let (new, recovery_codes) = new.transpose()?.unzip();
    let replace = |credentials: &mut Credentials| {
        if let Some(present) = &mut credentials.factor {
            let code = body.code.as_ref().ok_or_else(errors::second_factor_needed)?;
            if let Err(wrong) = present.spend(code.reveal(), now)? {
                return Ok(Err(wrong));
            }
        }
        (credentials.factor, credentials.epoch) = (new.clone(), epoch);
        Ok(Ok(()))
    };
    Credentials::change(api, &who.agent, replace).await??;
    let session = who.admit(api, request, epoch, None).await;
    Ok(SecondFactorChanged { session, recovery_codes: recovery_codes.unwrap_or_default() })
}
