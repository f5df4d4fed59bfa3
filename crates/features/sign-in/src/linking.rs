//! Finds the existing person whom a first single sign-on belongs to, by their mail address. No I/O.
//!
//! Whoever is linked gets that person's rights and history. So the address must be in a domain that the administrator has
//! named, and the provider must vouch for it.

use serde_json::Value;
use tandem_center::names::tidied;
use tandem_protocol::error::ErrorBody;
use tandem_settings::config::Config;
use tandem_settings::config::entries::Agent;
use tandem_settings::config::permissions::ADMINISTER;

use crate::id_token::GOOGLE;
use crate::mapping::Profile;
use crate::settings::IdentityProvider;

tandem_protocol::errors! {
    pub(crate) sso_address_unverified(address): WrongRole, "the identity provider has not verified that {address} is yours: ask an administrator", "身份提供方未验证 {address} 属于您，请联系管理员";
    sso_link_taken(address): Conflict, "the person with the address {address} already has another identity: ask an administrator", "使用邮箱 {address} 的人员已关联其他身份，请联系管理员";
    sso_link_refused(address): NotAllowed, "the person with the address {address} is an administrator or suspended, and must be linked by hand", "使用邮箱 {address} 的人员是管理员或已停用，须手动关联";
}

/// The claim with the address.
pub(crate) fn claim_of(provider: &IdentityProvider) -> &'static str {
    if provider.link_by_upn { "upn" } else { "email" }
}

impl Profile {
    /// The person to link to an identity that nobody has yet.
    pub(crate) fn person_to_link<'a>(
        &self,
        provider: &IdentityProvider,
        config: &'a Config,
    ) -> Result<Option<&'a Agent>, ErrorBody> {
        if provider.link_domains.is_empty() {
            return Ok(None);
        }
        let Some(address) = self.claims.get(claim_of(provider)).and_then(Value::as_str) else {
            // Going on would create a second account for somebody who has one.
            return self.userinfo_failure.clone().map_or(Ok(None), Err);
        };
        if !address.rsplit_once('@').is_some_and(|(_, domain)| is_own(provider, domain)) {
            return Ok(None);
        }
        let shown = tidied(address);
        if !provider.link_by_upn && !self.owns(address, provider) {
            return Err(sso_address_unverified(shown));
        }
        // Only ASCII is folded, because other letters can fold into those of somebody else's address.
        let has_it =
            |of: &&Agent| of.email.as_ref().is_some_and(|of| of.eq_ignore_ascii_case(address));
        match config.agent.iter().map(AsRef::as_ref).find(has_it) {
            Some(person) if person.identity.is_some() => Err(sso_link_taken(shown)),
            Some(person) if person.suspended || config.allows(person, ADMINISTER) => {
                Err(sso_link_refused(shown))
            }
            person => Ok(person),
        }
    }

    /// None if the provider does not say. Amazon Cognito sends a string.
    pub(crate) fn is_email_verified(&self) -> Option<bool> {
        self.claims.get("email_verified").map(|said| said == true || said == "true")
    }

    /// Anybody can open a private Google account with an address of their employer, and keep it after they leave. Google vouches
    /// only for Gmail, and for Workspace accounts, which have `hd` (its guide to verifying ID tokens).
    fn owns(&self, address: &str, provider: &IdentityProvider) -> bool {
        let workspace = self.claims.get("hd").and_then(Value::as_str);
        self.is_email_verified() == Some(true)
            && (provider.issuer.as_str() != GOOGLE
                || address.ends_with("@gmail.com")
                || workspace.is_some_and(|domain| is_own(provider, domain)))
    }
}

fn is_own(provider: &IdentityProvider, domain: &str) -> bool {
    provider.link_domains.iter().any(|own| own.eq_ignore_ascii_case(domain))
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use serde_json::json;

    use super::*;
    use crate::errors;

    const PEOPLE: &str = "agent = [
        { id = 'eva', email = 'Eva@example.com', password = 'eva' },
        { id = 'kim', email = 'kim@other.example' },
        { id = 'boss', email = 'boss@example.com', role = 'administrator', password = 'boss' },
        { id = 'off', email = 'off@example.com', suspended = true },
        { id = 'wei', email = 'wei@example.com', identity = 'https://accounts.google.com#1' }]";

    /// At a provider without groups.
    fn login(issuer: &str, more: &str, claims: Value) -> Result<String, ErrorBody> {
        let text = format!(
            "{PEOPLE}\n[[identity_provider]]\nid = 'x'\nissuer = '{issuer}'\nclient_id = 'tandem'\nlink_domains = ['example.com']\n{more}"
        );
        let config = Config::parse(&text, Path::new("test.toml")).unwrap();
        let claims = serde_json::from_value(claims).unwrap();
        let profile = Profile { identity: format!("{issuer}#7"), claims, userinfo_failure: None };
        profile.login(&config.all::<IdentityProvider>()[0], &config)
    }

    #[test]
    fn at_google_only_a_known_person_of_the_own_workspace_gets_in() {
        let of = |email: &str, hd: Option<&str>| {
            login(GOOGLE, "", json!({ "email": email, "email_verified": true, "hd": hd }))
        };
        let own = Some("example.com");
        assert_eq!(of("eva@example.com", own), Ok("eva".to_owned()));
        for hd in [None, Some("other.example")] {
            assert_eq!(of("eva@example.com", hd), Err(sso_address_unverified("eva@example.com")));
        }
        for email in
            ["new@example.com", "eva@gmail.com", "kim@other.example", "eva@example.com.evil"]
        {
            assert_eq!(of(email, own), Err(errors::sso_person_unknown(email)));
        }
        assert_eq!(of("wei@example.com", own), Err(sso_link_taken("wei@example.com")));
        for email in ["boss@example.com", "off@example.com"] {
            assert_eq!(of(email, own), Err(sso_link_refused(email)));
        }
    }

    #[test]
    fn an_address_links_only_if_it_is_verified_or_the_upn_is_trusted() {
        let (issuer, eva) = ("https://id.example", "eva@example.com");
        let of = |said: Value| login(issuer, "", json!({ "email": eva, "email_verified": said }));
        assert_eq!(of(json!("true")), Ok("eva".to_owned()));
        for said in [json!(false), json!("false"), json!(null)] {
            assert_eq!(of(said), Err(sso_address_unverified(eva)));
        }
        assert_eq!(login(issuer, "", json!({ "upn": eva })), Err(errors::sso_person_unknown(eva)));
        assert_eq!(
            login(issuer, "link_by_upn = true", json!({ "upn": eva })),
            Ok("eva".to_owned())
        );
    }
}
