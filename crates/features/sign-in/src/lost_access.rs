//! What ends when the identity provider no longer gives a person access.
//!
//! Tandem learns of that only at a sign-in, and somebody who has left may never try one. So their API keys also depend
//! on a recent sign-in.

use tandem_api::state::Api;
use tandem_center::AgentId;
use tandem_protocol::error::ErrorBody;

use crate::account::Credentials;
use crate::settings::IdentityProvider;

tandem_protocol::errors! {
    sso_key_person_refused(person): WrongRole, "the last single sign-on of {person} was refused, so no API key works in their name", "{person} 最近一次单点登录被拒绝，API 密钥不能再以其名义使用";
    sso_key_owner_absent(person, days): NotLoggedIn, "the key's owner {person} has not signed in for {days} days; it works again when they do", "密钥所有者 {person} 已有 {days} 天未登录，再次登录后密钥即可恢复";
}

/// Ends the person's sessions, and stops the keys that they own or that act for them, until they are admitted again.
pub(crate) async fn suspend(api: &Api, agent: &AgentId) -> Result<(), ErrorBody> {
    let suspend = |account: &mut Credentials| {
        (account.epoch, account.is_refused) = (rand::random(), true);
        Ok(())
    };
    Credentials::change(api, agent, suspend).await
}

/// The same, and their own keys end for good.
pub(crate) async fn end(api: &Api, agent: &AgentId) -> Result<(), ErrorBody> {
    suspend(api, agent).await?;
    for feature in api.config.features.0 {
        feature.end_api_keys(api, agent.as_str()).await?;
    }
    Ok(())
}

pub(crate) fn check_api_key(api: &Api, owner: &str, person: &str) -> Result<(), ErrorBody> {
    let Some(node) = api.backend.running() else { return Ok(()) };
    let in_force = node.in_force();
    let config = &in_force.config;
    for login in std::iter::once(owner).chain((person != owner).then_some(person)) {
        let entry = config.agent.iter().find(|entry| entry.id.as_str() == login);
        if entry.is_some_and(|entry| entry.identity.is_none()) {
            continue;
        }
        let id = AgentId::parse(login)?;
        let account = node.read(|center| Credentials::of(center, &id))?;
        if account.is_refused {
            return Err(sso_key_person_refused(login));
        }
        let issuer = entry.and_then(|entry| entry.identity.as_ref()?.split('#').next());
        let providers =
            config.all::<IdentityProvider>().iter().filter(|of| Some(of.issuer.as_str()) == issuer);
        if let Some(days) = providers.map(|of| of.key_days()).min()
            && login == owner
            && !account.has_signed_on_within(days, api.backend.now())
        {
            return Err(sso_key_owner_absent(login, days));
        }
    }
    Ok(())
}
