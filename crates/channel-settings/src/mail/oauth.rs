//! Reads the OAuth settings of a mailbox.

use std::fmt;

use reqwest::Url;
use tandem_channel_api::Secrets;

use super::{Mail, OauthGrant, ServiceAccount};

/// Where and how access tokens are requested.
#[derive(Debug)]
pub struct TokenSource {
    /// The token endpoint.
    pub url: Url,
    /// What is exchanged for a token.
    pub grant: Grant,
}

/// An [`OauthGrant`] with its credentials.
pub enum Grant {
    /// RFC 6749 §4.4.
    ClientCredentials,
    /// RFC 6749 §6.
    RefreshToken(String),
    /// RFC 7523.
    ServiceAccount(Box<ServiceAccount>),
}

impl TokenSource {
    /// None for a mailbox with a password. The error begins with the key that is wrong.
    pub fn new(settings: &Mail, secrets: &Secrets) -> Result<Option<Self>, String> {
        let mut url = settings.oauth_url.trim().to_owned();
        let grant = match settings.oauth_grant {
            None if !settings.has_oauth() => return Ok(None),
            Some(OauthGrant::ServiceAccount) => {
                let account = ServiceAccount::parse(&secrets.secret);
                let account = account.map_err(|problem| format!("secret: {problem}"))?;
                if url.is_empty() {
                    url.clone_from(&account.token_uri);
                }
                Grant::ServiceAccount(Box::new(account))
            }
            _ if settings.oauth_client.trim().is_empty() => {
                return Err("oauth_client: the id of the application is missing".to_owned());
            }
            None | Some(OauthGrant::ClientCredentials) => Grant::ClientCredentials,
            Some(OauthGrant::RefreshToken) if secrets.token.trim().is_empty() => {
                return Err("token: the refresh token is missing".to_owned());
            }
            Some(OauthGrant::RefreshToken) => Grant::RefreshToken(secrets.token.trim().to_owned()),
        };
        let url = Url::parse(&url).ok().filter(|url| matches!(url.scheme(), "http" | "https"));
        let url = url.ok_or("oauth_url: it must be an address that begins with https://")?;
        Ok(Some(Self { url, grant }))
    }
}

impl fmt::Debug for Grant {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Grant(…)")
    }
}
