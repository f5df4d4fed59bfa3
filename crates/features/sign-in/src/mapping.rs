//! From a provider's claims to a person: their login, name, role, team and queues. No I/O.

use std::collections::BTreeSet;

use pinyin::ToPinyin as _;
use ring::digest;
use serde_json::{Map, Value, json};
use tandem_center::names::tidied;
use tandem_protocol::error::ErrorBody;
use tandem_settings::config::Config;
use tandem_settings::config::entries::Agent;
use tandem_settings::config::permissions::{Permissions, USE_PHONE};
use unicode_normalization::UnicodeNormalization as _;

use crate::id_token::Claims;
use crate::settings::IdentityProvider;
use crate::{errors, linking};

/// Characters of a login before its suffix.
const LOGIN_CHARS_MAX: usize = 40;

/// What a provider says of somebody.
pub(crate) struct Profile {
    /// `ISSUER#SUBJECT`, the only thing by which a person is recognised.
    pub(crate) identity: String,
    pub(crate) claims: Claims,
    /// Why userinfo added nothing. It refuses the sign-in only if a claim is missing that we need.
    pub(crate) userinfo_failure: Option<ErrorBody>,
}

impl Profile {
    /// Adds the claims of userinfo that the ID token lacks.
    pub(crate) fn add(&mut self, mut userinfo: Claims) {
        // `email_verified` speaks only for the address that it came with.
        if userinfo.get("email") != self.claims.get("email") {
            let other =
                if self.claims.contains_key("email") { &mut userinfo } else { &mut self.claims };
            other.remove("email_verified");
        }
        userinfo.append(&mut self.claims);
        self.claims = userinfo;
    }

    /// The name of a claim may itself have dots, as URLs do.
    fn claim(&self, path: &str) -> Option<&Value> {
        fn find<'a>(within: &'a Map<String, Value>, path: &str) -> Option<&'a Value> {
            let nested = |(at, _): (usize, &str)| {
                find(within.get(&path[..at])?.as_object()?, &path[at + 1..])
            };
            within.get(path).or_else(|| path.match_indices('.').find_map(nested))
        }
        find(&self.claims, path)
    }

    fn first_text(&self, claims: &[&str]) -> Option<&str> {
        let mut texts = claims.iter().filter_map(|claim| self.claim(claim)?.as_str());
        texts.find(|text| !tidied(text).is_empty())
    }

    /// What the person is called at the provider.
    pub(crate) fn user_name(&self) -> &str {
        self.first_text(&["preferred_username", "email", "name", "upn", "unique_name"])
            .unwrap_or_default()
    }

    /// Whether userinfo has nothing to add.
    pub(crate) fn is_complete(&self, provider: &IdentityProvider) -> bool {
        let has = |claim: &str| self.claim(claim).is_some();
        let has_address =
            has(linking::claim_of(provider)) && (provider.link_by_upn || has("email_verified"));
        has("name")
            && (provider.group.is_empty() || has(&provider.groups_claim))
            && (provider.link_domains.is_empty() || has_address)
    }

    pub(crate) fn person<'a>(&self, config: &'a Config) -> Option<&'a Agent> {
        config
            .agent
            .iter()
            .map(AsRef::as_ref)
            .find(|person: &&Agent| person.identity.as_ref() == Some(&self.identity))
    }

    /// The person's login. A new one ends with a hash of the identity, because people can often choose their name at the
    /// provider, and must not get the calls, orders or API keys of a present or former colleague that way.
    pub(crate) fn login(
        &self,
        provider: &IdentityProvider,
        config: &Config,
    ) -> Result<String, ErrorBody> {
        if let Some(person) = self.person(config) {
            return Ok(person.id.to_string());
        }
        if config.archive.agent.iter().any(|of| of.identity.as_ref() == Some(&self.identity)) {
            return Err(errors::sso_person_left());
        }
        if let Some(person) = self.person_to_link(provider, config)? {
            return Ok(person.id.to_string());
        }
        // Without groups, anybody in the world may have an account at the provider.
        if provider.group.is_empty() {
            return Err(errors::sso_person_unknown(tidied(self.user_name())));
        }
        let mut login = String::new();
        for letter in self.user_name().nfkd().take_while(|letter| *letter != '@') {
            if let Some(syllable) = letter.to_pinyin() {
                let syllable = syllable.with_tone_num_end().replace('ü', "v");
                login.extend(syllable.chars().filter(char::is_ascii_alphabetic));
            } else if letter.is_ascii_alphanumeric() || "._-".contains(letter) {
                login.push(letter.to_ascii_lowercase());
            }
        }
        login.truncate(LOGIN_CHARS_MAX);
        let name = Some(login.trim_matches(['.', '-'])).filter(|name| !name.is_empty());
        let hash = digest::digest(&digest::SHA256, self.identity.as_bytes());
        let login = format!("{}-{}", name.unwrap_or("user"), hex::encode(&hash.as_ref()[..3]));
        match config.agent.iter().any(|person| person.id.as_str() == login) {
            true => Err(errors::sso_login_taken(login)),
            false => Ok(login),
        }
    }

    fn groups(&self, claim: &str) -> Result<Vec<&str>, ErrorBody> {
        // Entra ID sends a reference in place of more than 200 groups.
        let overage = self.claim(&format!("_claim_names.{claim}")).or(self.claim("hasgroups"));
        match self.claim(claim) {
            Some(Value::Array(all)) if !all.is_empty() => {
                Ok(all.iter().filter_map(Value::as_str).collect())
            }
            // Zitadel's roles are the keys of an object.
            Some(Value::Object(all)) if !all.is_empty() => {
                Ok(all.keys().map(String::as_str).collect())
            }
            Some(Value::String(one))
                if claim == "email" && self.is_email_verified() == Some(false) =>
            {
                Err(linking::sso_address_unverified(tidied(one)))
            }
            Some(Value::String(one)) => Ok(vec![one]),
            None if overage.is_some() => Err(errors::sso_groups_overage()),
            // An outage of userinfo must not count as the loss of all groups, which ends API keys for good.
            None => Err(match &self.userinfo_failure {
                Some(failure) => errors::sso_groups_unreadable(claim, &failure.message),
                None => errors::sso_groups_missing(claim),
            }),
            Some(_) => Err(errors::sso_groups_missing(claim)),
        }
    }

    /// The keys of the person's `[[agent]]` that the provider decides. Null removes one.
    pub(crate) fn keys(
        &self,
        provider: &IdentityProvider,
        config: &Config,
        login: &str,
    ) -> Result<Value, ErrorBody> {
        let mut keys = json!({ "identity": self.identity });
        let person = config.agent.iter().find(|person| person.id.as_str() == login);
        if person.is_some_and(|person| person.identity.is_none()) {
            (keys["password"], keys["password_hash"]) = (Value::Null, Value::Null);
        }
        // A user name does not replace a real one.
        let is_unnamed = person.is_none_or(|person| person.name.is_none());
        let user_name = Some(self.user_name()).filter(|name| is_unnamed && !name.is_empty());
        if let Some(name) = self.first_text(&["name"]).or(user_name) {
            keys["name"] = tidied(name).into();
        }
        if provider.group.is_empty() {
            return Ok(keys);
        }
        let groups = self.groups(&provider.groups_claim)?;
        let rules = || provider.group.iter().filter(|rule| groups.contains(&rule.name.as_str()));
        let first = rules().find(|rule| rule.gives_role());
        let first = first.ok_or_else(|| errors::sso_no_group(tidied(&groups.join(", "))))?;
        (keys["role"], keys["custom_role"]) = (json!(first.role), json!(first.custom_role));
        if provider.group.iter().any(|rule| rule.team.is_some()) {
            keys["team"] = json!(rules().find_map(|rule| rule.team.as_ref()));
        }
        let custom =
            config.custom_role.iter().find(|role| first.custom_role.as_ref() == Some(&role.id));
        let of_custom = custom.map(|role| Permissions::of(&role.permissions));
        let permissions = of_custom.or(first.role.map(Permissions::of_preset));
        if !permissions.is_some_and(|of| of.has(USE_PHONE)) {
            keys["queues"] = json!([]);
        } else if provider.group.iter().any(|rule| !rule.queues.is_empty()) {
            keys["queues"] = json!(rules().flat_map(|rule| &rule.queues).collect::<BTreeSet<_>>());
        }
        Ok(keys)
    }
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::*;

    const CENTRE: &str = "queue = [{ id = 'a' }, { id = 'b' }]\nteam = [{ id = 'day' }]\ncustom_role = [{ id = 'qa' }]
        [[identity_provider]]\nid = 'x'\nissuer = 'https://id.example'\nclient_id = 'tandem'
        group = [{ name = 'qa', custom_role = 'qa' }, { name = '/staff', role = 'agent', queues = ['a'] },
                 { name = '白班', team = 'day', queues = ['b', 'a'] }]\n";

    fn config(more: &str) -> Config {
        Config::parse(&format!("{CENTRE}{more}"), Path::new("test.toml")).unwrap()
    }

    fn profile(claims: Value) -> Profile {
        Profile {
            identity: "https://id.example#7".to_owned(),
            claims: serde_json::from_value(claims).unwrap(),
            userinfo_failure: None,
        }
    }

    fn given(claim: &str, claims: Value) -> Result<Value, ErrorBody> {
        let config = config(&format!("groups_claim = '{claim}'"));
        let keys = profile(claims).keys(&config.all::<IdentityProvider>()[0], &config, "new")?;
        Ok(json!(["role", "custom_role", "team", "queues"].map(|key| &keys[key])))
    }

    #[test]
    fn groups_give_the_first_role_and_all_queues() {
        let of = |groups: &[&str]| given("groups", json!({ "groups": groups }));
        assert_eq!(of(&["白班", "/staff"]), Ok(json!(["agent", null, "day", ["a", "b"]])));
        assert_eq!(of(&["/staff", "qa"]), Ok(json!([null, "qa", null, []])));
        assert_eq!(of(&["白班", "QA"]), Err(errors::sso_no_group("白班, QA")));
        assert_eq!(of(&[]), Err(errors::sso_groups_missing("groups")));
    }

    #[test]
    fn groups_are_found_in_the_forms_that_providers_send() {
        for (claim, claims) in [
            ("groups", json!({ "groups": "/staff" })),
            (
                "resource_access.cc.example.roles",
                json!({ "resource_access": { "cc.example": { "roles": ["/staff"] } } }),
            ),
            (
                "urn:zitadel:iam:org:project:roles",
                json!({ "urn:zitadel:iam:org:project:roles": { "/staff": { "1": "example.com" } } }),
            ),
            ("https://id.example/groups", json!({ "https://id.example/groups": ["/staff"] })),
        ] {
            assert_eq!(given(claim, claims), Ok(json!(["agent", null, null, ["a"]])), "{claim}");
        }
        let overage = json!({ "_claim_names": { "groups": "src1" } });
        assert_eq!(given("groups", overage), Err(errors::sso_groups_overage()));
    }

    #[test]
    fn a_refusal_of_userinfo_counts_only_if_the_groups_are_missing() {
        let (config, failure) = (config(""), errors::sso_provider_failed("401"));
        let keys = |claims: Value| {
            let profile = Profile { userinfo_failure: Some(failure.clone()), ..profile(claims) };
            profile.keys(&config.all::<IdentityProvider>()[0], &config, "new")
        };
        let given = keys(json!({ "groups": "/staff", "upn": "eva@example.com" })).unwrap();
        assert_eq!([&given["role"], &given["name"]], ["agent", "eva@example.com"]);
        assert_eq!(keys(json!({})), Err(errors::sso_groups_unreadable("groups", &failure.message)));
    }

    #[test]
    fn userinfo_verifies_only_the_address_that_it_names() {
        let verified = |token: Value, userinfo: Value| {
            let mut merged = profile(token);
            merged.add(profile(userinfo).claims);
            merged.is_email_verified()
        };
        let (own, other) =
            (json!({ "email": "a", "email_verified": true }), json!({ "email": "b" }));
        assert_eq!(verified(json!({}), own.clone()), Some(true));
        assert_eq!(verified(json!({ "email": "a" }), own.clone()), Some(true));
        assert_eq!(verified(other.clone(), own), None);
        assert_eq!(verified(json!({ "email_verified": true }), other), None);
    }

    #[test]
    fn any_name_gives_a_login_that_is_nobody_elses() {
        let login = |name: &str, more: &str| {
            let config = config(more);
            profile(json!({ "preferred_username": name }))
                .login(&config.all::<IdentityProvider>()[0], &config)
        };
        for (name, start) in
            [("José.Ruiz@example.com", "jose.ruiz"), ("吕伟", "lvwei"), ("Юля", "user")]
        {
            assert_eq!(login(name, "").unwrap().rsplit_once('-').unwrap().0, start);
        }
        let own = login("admin", "").unwrap();
        assert_eq!(
            login("admin", &format!("[[agent]]\nid = '{own}'")),
            Err(errors::sso_login_taken(own))
        );
        assert_eq!(
            login("new", "[[agent]]\nid = 'old'\nidentity = 'https://id.example#7'").unwrap(),
            "old"
        );
    }

    #[test]
    fn unsafe_or_dangling_settings_are_refused() {
        let text = CENTRE.replace("https", "http").replace("'day' }", "'night' }")
            + "[[agent]]\nid = 'a'\npassword = 'a'\nidentity = 'https://id.example#7'";
        let problems = Config::parse(&text, Path::new("test.toml")).unwrap_err().to_string();
        for words in ["begins with https://", "no team day", "cannot have a password"] {
            assert!(problems.contains(words), "{problems}");
        }
    }
}
