//! `[[identity_provider]]` and `[[second_factor]]`: single sign-on, and who needs more than a password.

use std::net::IpAddr;
use std::path::{Path, PathBuf};

use reqwest::Url;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_settings::config::declared::{Form, Section, Setting};
use tandem_settings::config::entries::Role;
use tandem_settings::config::types::{HttpUrl, KeepDays, Name, Secret, WaitMinutes};
use tandem_settings::config::{Checker, Config, messages};

tandem_center::diagnostics! {
    sso_issuer_invalid(): "an issuer begins with https://, unless it is on this machine, and has no ? or #",
        "颁发者地址须以 https:// 开头（本机除外），且不含 ? 或 #";
    sso_gives_no_role(): "nobody could sign in: add a group with a role, or have no groups and set link_domains",
        "没有人能登录：请添加带角色的用户组，或不设用户组而填写关联域名";
    sso_domain_invalid(domain): "{domain} is not a domain like example.com", "{domain} 不是有效的域名";
    sso_two_roles(): "give either a role or a custom role", "角色和自定义角色只能选一个";
}

/// An OpenID Connect provider through which people sign in.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct IdentityProvider {
    /// Its id. Register `https://HOST/sso/ID/callback` as the redirect URI at the provider.
    pub id: Name,
    /// The name on the sign-in page; without it, the id.
    pub name: Option<String>,
    /// The issuer, exactly as the provider's discovery document writes it.
    pub issuer: HttpUrl,
    /// Tandem's client ID at the provider.
    pub client_id: String,
    /// The client secret. A public client has none.
    #[serde(skip_serializing)]
    pub secret: Option<Secret>,
    /// A file that holds the client secret in its first line.
    pub secret_file: Option<PathBuf>,
    /// The certificate authorities to trust, as PEM text. Without it, the machine's authorities are trusted.
    pub ca_pem: Option<String>,
    /// The scopes to ask for besides `openid`.
    #[serde(default = "usual_scopes")]
    pub scopes: Vec<String>,
    /// The claim with the person's groups, in the ID token or in userinfo. Dots lead into objects: `realm_access.roles`.
    #[serde(default = "usual_claim")]
    pub groups_claim: String,
    /// How long a session lasts. Somebody whom the provider has disabled can work for this long at most.
    #[serde(default = "WaitMinutes::of::<720>")]
    pub session_minutes: WaitMinutes,
    /// A person's API keys work for this many days after their last sign-in, so that those of somebody who has left
    /// stop. Without it, 30.
    pub api_key_days: Option<KeepDays>,
    /// Your company's mail domains. At the first sign-in with a verified address in one of them, the existing person with
    /// that `email` is linked, and their password stops working. Administrators are never linked this way.
    #[serde(default)]
    pub link_domains: Vec<String>,
    /// Link by the claim `upn` instead of a verified `email`, for AD FS and Entra ID. Set it only if people cannot choose
    /// their own `upn`.
    #[serde(default)]
    pub link_by_upn: bool,
    /// What groups give. A person gets the first role, the first team and all queues of their groups. Without any, only
    /// existing people can sign in, and administrators assign their roles.
    #[serde(default)]
    pub group: Vec<ProviderGroup>,
}

fn usual_scopes() -> Vec<String> {
    vec!["profile".to_owned(), "email".to_owned()]
}

fn usual_claim() -> String {
    "groups".to_owned()
}

/// What the members of one of the provider's groups get.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ProviderGroup {
    /// The group, exactly as the provider sends it.
    pub name: String,
    /// Their role. People who get no role from any group cannot sign in.
    pub role: Option<Role>,
    /// A custom role, in place of `role`.
    pub custom_role: Option<Name>,
    /// Their team. If no group names a team, administrators assign teams.
    pub team: Option<Name>,
    /// The queues that they serve. If no group names a queue, administrators assign queues.
    #[serde(default)]
    pub queues: Vec<Name>,
}

impl IdentityProvider {
    /// For how many days after a sign-in the person's API keys work.
    #[must_use]
    pub fn key_days(&self) -> u32 {
        self.api_key_days.map_or(30, KeepDays::get)
    }
}

impl ProviderGroup {
    /// Whether it lets its members in.
    #[must_use]
    pub fn gives_role(&self) -> bool {
        self.role.is_some() || self.custom_role.is_some()
    }
}

/// A role whose people need a second factor to sign in with a password.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SecondFactorRule {
    /// The role. A custom role counts as its highest preset.
    pub role: Role,
}

/// Whether secrets may be sent to this address: over TLS, or within this machine.
#[must_use]
pub fn is_confidential(url: &Url) -> bool {
    let host = url.host_str().unwrap_or_default().trim_matches(['[', ']']);
    let is_local = host == "localhost" || host.parse::<IpAddr>().is_ok_and(|ip| ip.is_loopback());
    url.scheme() == "https" || url.scheme() == "http" && is_local
}

tandem_settings::settings!(IdentityProvider, SecondFactorRule);

impl Setting for IdentityProvider {
    const SECTION: Section = Section {
        secrets: &["secret"],
        references: &[
            ("custom_role", "group.custom_role"),
            ("team", "group.team"),
            ("queue", "group.queues"),
        ],
        ..Section::new("identity_provider", Form::Objects, "Providers of single sign-on.")
    };

    fn check(all: &[Self], config: &Config, checker: &mut Checker<'_>) {
        for (at, provider) in all.iter().enumerate() {
            check_provider(provider, at, config, checker);
        }
    }

    fn id(&self) -> Option<&str> {
        Some(self.id.as_str())
    }

    fn secret(&mut self) -> Option<(&mut Option<Secret>, Option<&Path>)> {
        Some((&mut self.secret, self.secret_file.as_deref()))
    }
}

impl Setting for SecondFactorRule {
    const SECTION: Section =
        Section::new("second_factor", Form::List, "Roles that need a second factor.");

    fn check(_all: &[Self], _config: &Config, _checker: &mut Checker<'_>) {}
}

fn check_provider(
    provider: &IdentityProvider,
    at: usize,
    config: &Config,
    checker: &mut Checker<'_>,
) {
    let mut note = |key: &str, problem| checker.note(("identity_provider", Some(at), key), problem);
    let issuer = provider.issuer.as_str();
    if issuer.contains(['?', '#']) || !Url::parse(issuer).is_ok_and(|url| is_confidential(&url)) {
        note("issuer", sso_issuer_invalid());
    }
    let only_links = provider.group.is_empty() && !provider.link_domains.is_empty();
    if !only_links && !provider.group.iter().any(ProviderGroup::gives_role) {
        note("group", sso_gives_no_role());
    }
    for domain in &provider.link_domains {
        let is_label = |label: &str| {
            !label.is_empty() && label.chars().all(|of| of.is_alphanumeric() || of == '-')
        };
        if !domain.split('.').all(is_label) {
            note("link_domains", sso_domain_invalid(domain));
        }
    }
    for (number, group) in provider.group.iter().enumerate() {
        let mut note = |key: &str, problem| note(&format!("group.{number}.{key}"), problem);
        if let Some(role) = &group.custom_role {
            if group.role.is_some() {
                note("role", sso_two_roles());
            } else if config.custom_role.iter().all(|known| known.id != *role) {
                note("custom_role", messages::config_role_unknown(role));
            }
        }
        if let Some(team) = &group.team
            && config.team.iter().all(|known| known.id != *team)
        {
            note("team", messages::config_team_unknown(team));
        }
        for queue in &group.queues {
            if config.queue.iter().all(|known| known.id != *queue) {
                note("queues", messages::config_queue_unknown(queue));
            }
        }
    }
}
