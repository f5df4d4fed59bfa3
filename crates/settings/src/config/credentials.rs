//! `[[credential]]`: how flows authenticate to web services, and where each secret may be sent.
//!
//! Sends nothing, and fetches no token.

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;

use reqwest::Url;
use reqwest::header::HeaderName;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use tandem_center::diagnostic::Diagnostic;

use super::check::Checker;
use super::types::{HttpUrl, Name, Secret};
use super::{Config, messages};

/// The section, and the kind of its objects.
pub const CREDENTIAL: &str = "credential";

/// Entries of the section, and origins of one entry. More are refused.
const ENTRIES_MAX: usize = 256;
const ORIGINS_MAX: usize = 32;

/// Bytes of a secret. Servers refuse longer headers.
const SECRET_BYTES_MAX: usize = 8 * 1024;

/// Headers that the client sets itself.
const HEADERS_RESERVED: [&str; 4] = ["host", "content-length", "transfer-encoding", "connection"];

tandem_center::diagnostics! {
    credential_key_missing(key): "this kind of credential needs `{key}`", "此类凭据需要填写 {key}";
    credential_key_unused(key): "this kind of credential does not use `{key}`: remove it", "此类凭据不使用 {key}，请删除";
    credential_origin_count(max): "list 1 to {max} origins that the credential may be sent to", "请填写 1 到 {max} 个允许接收此凭据的站点";
    credential_secret_invalid(max):
        "the secret must have 1 to {max} bytes and no line breaks; a token or an API key must be ASCII",
        "密钥应为 1 到 {max} 字节且不含换行；令牌和 API 密钥只能包含 ASCII 字符";
    credential_header_invalid(): "write the name of a header, such as X-API-Key", "请填写请求头名称，例如 X-API-Key";
    credential_user_invalid(): "a user name for basic authentication cannot contain a colon", "基本认证的用户名不能包含冒号";
    credential_token_url_invalid():
        "the token URL cannot contain a user name or a password: use `client_id` and `secret`",
        "令牌地址不能包含用户名或密码：请填写客户端标识和密钥";
    pub(super) credential_secret_needed(id):
        "enter the secret of credential {id} again, because it would be sent to a new address or in a new way",
        "凭据 {id} 将发往新的地址或改用新的方式发送，请重新输入密钥";
}

/// A secret that the `http` steps of flows send by name: docs/administer/credentials.md. At most 256.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Credential {
    /// The name by which flows choose it.
    pub id: Name,
    /// How it is sent.
    pub kind: CredentialKind,
    /// The only servers that it is sent to, each with scheme, host and port, such as `https://crm.example.com`. 1 to 32.
    pub origins: Vec<String>,
    /// The token, password, API key or client secret. Prefer `secret_file`.
    #[serde(skip_serializing)]
    pub secret: Option<Secret>,
    /// A file that holds the secret in its first line.
    pub secret_file: Option<PathBuf>,
    /// For `basic`: the user name.
    pub user: Option<String>,
    /// For `header`: the name of the header, such as `X-API-Key`.
    pub header: Option<String>,
    /// For `oauth2`: the provider's token endpoint.
    pub token_url: Option<HttpUrl>,
    /// For `oauth2`: the client ID at the provider.
    pub client_id: Option<String>,
    /// For `oauth2`: the scopes to ask for, separated by spaces.
    pub scope: Option<String>,
    /// For `oauth2`: the API that the token is for, if the provider wants an `audience`.
    pub audience: Option<String>,
    /// For `oauth2`: how the client ID and the secret are sent to the provider. Without it, `basic`.
    pub client_auth: Option<ClientAuth>,
}

/// How a credential is sent.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum CredentialKind {
    /// The secret is a bearer token.
    Bearer,
    /// Basic authentication, with `user` and the secret as the password.
    Basic,
    /// The secret is the value of `header`.
    Header,
    /// A bearer token from `token_url`, by the OAuth 2 client credentials grant.
    Oauth2,
}

/// How an OAuth 2 client authenticates to its provider.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum ClientAuth {
    /// In the `Authorization` header: `client_secret_basic`.
    Basic,
    /// In the request's body: `client_secret_post`.
    Body,
}

impl Credential {
    /// Whether it may be sent to this URL.
    #[must_use]
    pub fn allows(&self, url: &Url) -> bool {
        let wanted = url.origin().ascii_serialization();
        self.origins.iter().filter_map(|text| origin(text)).any(|allowed| allowed == wanted)
    }

    /// The keys that are wrong, and why.
    fn problems(&self) -> Vec<(&'static str, Diagnostic)> {
        use CredentialKind::{Basic, Bearer, Header, Oauth2};
        let mut found = Vec::new();
        for (key, is_given, kind, is_required) in [
            ("user", self.user.is_some(), Basic, true),
            ("header", self.header.is_some(), Header, true),
            ("token_url", self.token_url.is_some(), Oauth2, true),
            ("client_id", self.client_id.is_some(), Oauth2, true),
            ("scope", self.scope.is_some(), Oauth2, false),
            ("audience", self.audience.is_some(), Oauth2, false),
            ("client_auth", self.client_auth.is_some(), Oauth2, false),
            ("secret", self.secret.is_some() || self.secret_file.is_some(), self.kind, true),
        ] {
            if is_given && kind != self.kind {
                found.push((key, credential_key_unused(key)));
            } else if !is_given && is_required && kind == self.kind {
                found.push((key, credential_key_missing(key)));
            }
        }
        let mut refuse =
            |is_wrong: bool, key, problem| found.extend(is_wrong.then_some((key, problem)));
        let is_counted_wrong = !(1..=ORIGINS_MAX).contains(&self.origins.len());
        refuse(is_counted_wrong, "origins", credential_origin_count(ORIGINS_MAX));
        let has_bad_origin = self.origins.iter().any(|text| origin(text).is_none());
        refuse(has_bad_origin, "origins", messages::web_origin_invalid());
        // Some services take an API key as the user name, with an empty password.
        let has_bad_secret = self.secret.as_ref().map(Secret::reveal).is_some_and(|secret| {
            secret.is_empty() && self.kind != Basic
                || secret.len() > SECRET_BYTES_MAX
                || secret.contains(char::is_control)
                || matches!(self.kind, Bearer | Header) && !secret.is_ascii()
        });
        refuse(has_bad_secret, "secret", credential_secret_invalid(SECRET_BYTES_MAX));
        let is_settable = |name: HeaderName| !HEADERS_RESERVED.contains(&name.as_str());
        let has_bad_header =
            self.header.as_ref().is_some_and(|name| !name.parse().is_ok_and(is_settable));
        refuse(has_bad_header, "header", credential_header_invalid());
        refuse(
            self.user.as_ref().is_some_and(|user| user.contains(':')),
            "user",
            credential_user_invalid(),
        );
        let token_url = self.token_url.as_ref().and_then(|url| Url::parse(url.as_str()).ok());
        let has_login =
            token_url.is_some_and(|url| !url.username().is_empty() || url.password().is_some());
        refuse(has_login, "token_url", credential_token_url_invalid());
        found
    }
}

/// The normal form of an origin. Nothing if the text has more than scheme, host and port.
fn origin(text: &str) -> Option<String> {
    let url = Url::parse(text).ok().filter(|url| ["http", "https"].contains(&url.scheme()))?;
    let origin = url.origin().ascii_serialization();
    (url.as_str() == format!("{origin}/") && !origin.contains('*')).then_some(origin)
}

/// Whether an edit would send an entry's secret to a new place. Only somebody who knows the secret may make such an edit,
/// because whoever edits flows can edit credentials too.
#[must_use]
pub fn is_redirected(before: &Value, after: &Value) -> bool {
    let origins = |entry: &Value| {
        let all = entry["origins"].as_array().into_iter().flatten();
        BTreeSet::from_iter(all.filter_map(|text| origin(text.as_str()?)))
    };
    ["kind", "token_url", "header"].iter().any(|key| before[key] != after[key])
        || !origins(after).is_subset(&origins(before))
}

impl Config {
    /// The credential with this id.
    #[must_use]
    pub fn credential(&self, id: &str) -> Option<&Credential> {
        self.credential.iter().find(|credential| credential.id.as_str() == id)
    }

    /// The origins of each credential, for the check of flows.
    #[must_use]
    pub fn credential_origins(&self) -> BTreeMap<String, BTreeSet<String>> {
        let origins =
            |entry: &Credential| entry.origins.iter().filter_map(|text| origin(text)).collect();
        self.credential.iter().map(|entry| (entry.id.to_string(), origins(entry))).collect()
    }
}

impl Checker<'_> {
    pub(super) fn check_credentials(&mut self, config: &Config) {
        self.unique(CREDENTIAL, "id", config.credential.iter().map(|entry| entry.id.to_string()));
        if config.credential.len() > ENTRIES_MAX {
            self.note(
                (CREDENTIAL, Some(ENTRIES_MAX), "id"),
                messages::web_entries_too_many(ENTRIES_MAX),
            );
        }
        for (at, credential) in config.credential.iter().enumerate() {
            for (key, problem) in credential.problems() {
                self.note((CREDENTIAL, Some(at), key), problem);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::published::{completed, shown};
    use super::*;

    const OAUTH: &str = "[[credential]]\nid = 'crm'\nkind = 'oauth2'\nsecret = 'hunter2'\nclient_id = 'tandem'\n\
        token_url = 'https://id.example/token'\norigins = ['https://CRM.example:443/', 'http://[::1]:81']\n";

    #[test]
    fn a_credential_is_allowed_only_at_its_origins() {
        let config = Config::built_in().with_published(OAUTH).unwrap();
        for (url, is_allowed) in [
            ("https://crm.example/a?b", true),
            ("http://[::1]:81/", true),
            ("http://crm.example/", false),
            ("https://crm.example:444/", false),
            ("https://crm.example.org/", false),
            ("https://crm.example@other.example/", false),
        ] {
            assert_eq!(config.credential[0].allows(&url.parse().unwrap()), is_allowed, "{url}");
        }
        assert!(!format!("{config:?} {}", serde_json::json!(config)).contains("hunter2"));
    }

    #[test]
    fn a_mistake_is_named_without_the_secret() {
        for (from, to, expected) in [
            ("'oauth2'", "'bearer'", "does not use `token_url`"),
            ("'oauth2'", "'basic'", "needs `user`"),
            ("'oauth2'", "'basic'\nuser = 'a:b'", "cannot contain a colon"),
            ("'oauth2'", "'header'\nheader = 'Host'", "the name of a header"),
            ("client_id = 'tandem'", "", "needs `client_id`"),
            ("secret = 'hunter2'", "", "needs `secret`"),
            ("'hunter2'", "\"hunter2\\n\"", "no line breaks"),
            (":443/", "/api", "no path or wildcard"),
            ("CRM", "*", "no path or wildcard"),
            ("'https://CRM.example:443/', 'http://[::1]:81'", "", "1 to 32 origins"),
            ("id.example", "me:hunter2@id.example", "cannot contain a user name"),
        ] {
            let problems = Config::built_in().with_published(&OAUTH.replace(from, to)).unwrap_err();
            let problems = format!("{problems:?}");
            assert!(problems.contains(expected) && !problems.contains("hunter2"), "{problems}");
        }
    }

    #[test]
    fn a_stored_secret_is_not_kept_for_a_new_destination() {
        let seen = shown(OAUTH);
        assert!(!seen.contains("hunter2"), "{seen}");
        for (from, to, is_kept) in [
            ("'tandem'", "'tandem'\nscope = 'read'", true),
            (", 'http://[::1]:81'", "", true),
            (":81", ":82", false),
            ("id.example", "other.example", false),
            ("oauth2", "bearer", false),
        ] {
            let edited = completed(&seen.replace(from, to), OAUTH);
            assert_eq!(edited.is_ok_and(|text| text.contains("hunter2")), is_kept, "{to}");
            assert!(completed(&OAUTH.replace(from, to), OAUTH).is_ok());
        }
    }
}
