//! An operator's reset of a forgotten password. No route leads here: the caller has checked who asks.

use anyhow::{Context as _, ensure};
use serde::{Deserialize, Serialize};
use tandem_api::auth::grants::id_of_login;
use tandem_api::auth::passwords::replace_password;
use tandem_api::backend::{Freshness, read};
use tandem_api::data::submit::submit;
use tandem_api::state::Api;
use tandem_center::PasswordChange;
use tandem_center::directory::PasswordHash;
use tandem_protocol::error::ErrorBody;
use tandem_store::audit::{AuditEvent, AuditLog, Origin};

use crate::account::Credentials;
use crate::second_factor;

/// A new password for somebody.
#[derive(Debug, Serialize, Deserialize)]
pub struct PasswordReset {
    /// Whose.
    pub login: String,
    /// The hash of the new password.
    pub hash: PasswordHash,
    /// Whether their second factor is removed too.
    pub removes_second_factor: bool,
    /// The operator's account on the machine, as the command reports it.
    pub operator: String,
}

impl PasswordReset {
    /// Resets the password on all nodes. Returns whether the person still has a second factor.
    pub async fn run(self, api: &Api) -> anyhow::Result<bool> {
        let Self { login, hash, removes_second_factor, operator } = self;
        let unknown = || format!("nobody has the login {login}");
        let agent = id_of_login(api, &login).await.map_err(ErrorBody::from)?;
        let agent = agent.with_context(|| {
            format!("{login} does not sign in with a password, or has another login")
        })?;
        let id = agent.clone();
        let from = read(&*api.backend, Freshness::Linear, move |center| {
            Some((center.password_of(&id)?.clone(), center.own_passwords().any(|of| *of == id)))
        });
        let from =
            from.await.map_err(ErrorBody::from).context("a reset needs a majority of the nodes")?;
        let (from, has_own) = from.with_context(unknown)?;
        // A password would still work after an identity provider has disabled the person. An own one is empty if a restore took it away.
        ensure!(has_own || !from.0.is_empty(), "{login} does not sign in with a password");

        // The entry comes first, so that there is no reset without one.
        let (node, factor) =
            (api.backend.node().0, if removes_second_factor { "removed" } else { "kept" });
        let event = AuditEvent {
            origin: Origin::default(),
            action: "reset-password".to_owned(),
            about: format!("{login} node={node} second_factor={factor} operator={operator:.64}"),
            refusal: None,
        };
        submit::<AuditLog>(api, None, None, &event)
            .await
            .context("the audit entry cannot be written")?;
        replace_password(api, agent.clone(), PasswordChange { from, to: hash }).await?;
        tracing::warn!(login, "an operator on this machine has reset a password");
        if removes_second_factor {
            Credentials::reset(api, &agent)
                .await
                .context("the password is reset, but the second factor is not removed")?;
        }
        Ok(!matches!(second_factor::of(api, &agent), Ok(None)))
    }
}
