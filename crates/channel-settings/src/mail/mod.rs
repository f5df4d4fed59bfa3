//! The settings of a mailbox, and their validation.

pub mod address;
mod oauth;
mod server;
mod service_account;

use rustls::pki_types::ServerName;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_channel_api::Secrets;

use self::address::on_wire;
pub use self::oauth::{Grant, TokenSource};
pub use self::server::{Server, authorities};
pub use self::service_account::ServiceAccount;

/// A mailbox that is read by IMAP and sends by SMTP. Its password, or its OAuth client's secret, is the channel's `secret`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Mail {
    /// The address that customers write to and answers come from, such as `help@example.org`.
    pub address: String,
    /// The name that customers see beside the address.
    pub name: String,
    /// Other addresses of your own that reach this mailbox. Mail to one of them is answered from it, and mail from them
    /// is never answered automatically.
    pub aliases: Vec<String>,
    /// The name to log in with. Empty: the address.
    pub user: String,
    /// How OAuth access tokens are obtained. Without it, by client credentials if `oauth_url` is set.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub oauth_grant: Option<OauthGrant>,
    /// The token endpoint, for a mailbox that uses OAuth instead of a password. A service account's key names its own.
    pub oauth_url: String,
    /// The client ID of the application that requests access tokens.
    pub oauth_client: String,
    /// The scope for client credentials. By default, the mail of Microsoft 365.
    pub oauth_scope: String,
    /// The IMAP server, such as `imap.example.org`.
    pub imap_host: String,
    /// Its port: 993 unless told, or 143.
    pub imap_port: u16,
    /// How the line to the IMAP server is encrypted.
    pub imap_security: Security,
    /// The SMTP server, such as `smtp.example.org`.
    pub smtp_host: String,
    /// Its port: 465 unless told, or 587.
    pub smtp_port: u16,
    /// How the line to the SMTP server is encrypted.
    pub smtp_security: Security,
    /// Whether to log in at the SMTP server. Turn it off only for a relay that knows the nodes by their addresses.
    pub smtp_login: bool,
    /// The certificates of a private authority, as PEM text. They are trusted in place of the system's.
    pub ca_pem: String,
    /// The folder that is read: `INBOX` unless told.
    pub folder: String,
    /// How many days of old mail the very first connection takes, answered or not. 0 takes only what comes after it.
    pub first_days: u16,
    /// How often the folder is looked at, from 1 to 600 s; 30 unless told. A server with IDLE tells of new mail at once.
    pub poll_seconds: u16,
    /// Whether a mail that has been taken is marked as read in the mailbox.
    pub mark_read: bool,
}

/// How a mailbox obtains OAuth access tokens.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[schemars(rename = "MailOauthGrant")]
pub enum OauthGrant {
    /// For Microsoft 365. The channel's `secret` is the client secret.
    ClientCredentials,
    /// For one Gmail mailbox. The channel's `secret` is the client secret, and its `token` is the refresh token.
    RefreshToken,
    /// For Google Workspace, with domain-wide delegation. The channel's `secret` is the JSON key, on one line.
    ServiceAccount,
}

/// How the line to a mail server is encrypted.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[schemars(rename = "MailSecurity")]
pub enum Security {
    /// STARTTLS on the ports 25, 143 and 587, and TLS on all others.
    #[default]
    Auto,
    /// TLS from the first byte, which providers call SSL.
    Tls,
    /// STARTTLS. A server without it is refused.
    Starttls,
    /// Not at all: the password and the mail can be read on the way.
    Plain,
}

impl Default for Mail {
    fn default() -> Self {
        Self {
            address: String::new(),
            name: String::new(),
            aliases: Vec::new(),
            user: String::new(),
            oauth_grant: None,
            oauth_url: String::new(),
            oauth_client: String::new(),
            oauth_scope: "https://outlook.office365.com/.default".to_owned(),
            imap_host: String::new(),
            imap_port: 993,
            imap_security: Security::Auto,
            smtp_host: String::new(),
            smtp_port: 465,
            smtp_security: Security::Auto,
            smtp_login: true,
            ca_pem: String::new(),
            folder: "INBOX".to_owned(),
            first_days: 0,
            poll_seconds: 30,
            mark_read: false,
        }
    }
}

impl Mail {
    /// What keeps this mailbox from being opened. Each names its key.
    pub fn problems(&self, secrets: &Secrets) -> Vec<String> {
        let mut problems = Vec::new();
        let aliases = self.aliases.iter().map(|alias| ("aliases", alias));
        for (key, address) in [("address", &self.address)].into_iter().chain(aliases) {
            if !on_wire(address).is_some_and(|address| address.is_ascii()) {
                problems.push(format!("{key}: {address:?} is no address like help@example.org"));
            }
        }
        for Server { kind, host, port, security } in [self.imap(), self.smtp()] {
            if ServerName::try_from(host).is_err() {
                let like = format!("{kind}.example.org, without scheme or port");
                problems.push(format!("{kind}_host: {host:?} is no host like {like}"));
            }
            match (port, security) {
                (0, _) => problems.push(format!("{kind}_port: 0 is no port")),
                (110 | 995, _) => problems.push(format!("{kind}_port: {port} is a port of POP3")),
                (465 | 993, Security::Starttls | Security::Plain) => {
                    problems.push(format!("{kind}_security: port {port} needs \"tls\""));
                }
                (25 | 143 | 587, Security::Tls) => {
                    problems.push(format!("{kind}_security: port {port} needs \"starttls\""));
                }
                _ => (),
            }
        }
        let is_key = self.oauth_grant == Some(OauthGrant::ServiceAccount);
        let password = if is_key { "" } else { &secrets.secret };
        let lines = [&*self.name, &self.user, &self.folder, password];
        for (key, text) in ["name", "user", "folder", "secret"].into_iter().zip(lines) {
            if text.contains(char::is_control) || text.chars().count() > 200 {
                problems.push(format!("{key}: it must be one line of at most 200 characters"));
            }
        }
        if password.is_empty() && !is_key {
            problems.push("secret: the password of the mailbox is missing".to_owned());
        }
        problems.extend(TokenSource::new(self, secrets).err());
        if self.folder.is_empty() {
            problems.push("folder: it is empty; mail arrives in \"INBOX\"".to_owned());
        }
        if !(1..=600).contains(&self.poll_seconds) {
            problems.push(format!("poll_seconds: {} is not from 1 to 600", self.poll_seconds));
        }
        if !self.ca_pem.trim().is_empty()
            && let Err(error) = authorities(&self.ca_pem)
        {
            problems.push(format!("ca_pem: {error}"));
        }
        problems
    }

    /// The server from which mail is read.
    pub fn imap(&self) -> Server<'_> {
        Server::new("imap", &self.imap_host, self.imap_port, self.imap_security)
    }

    /// The server to which mail is sent.
    pub fn smtp(&self) -> Server<'_> {
        Server::new("smtp", &self.smtp_host, self.smtp_port, self.smtp_security)
    }

    /// Whether it logs in with OAuth instead of a password.
    pub fn has_oauth(&self) -> bool {
        self.oauth_grant.is_some() || !(self.oauth_url.is_empty() && self.oauth_client.is_empty())
    }

    /// The name to log in with.
    pub fn login(&self) -> &str {
        if self.user.is_empty() { &self.address } else { &self.user }
    }

    /// The same settings, with the domains of the mailbox's addresses in Punycode.
    pub fn on_wire(&self) -> Self {
        let convert = |address: &String| on_wire(address).unwrap_or_else(|| address.clone());
        let aliases = self.aliases.iter().map(convert).collect();
        Self { address: convert(&self.address), aliases, ..self.clone() }
    }

    /// Whether this is the mailbox's address or one of its aliases.
    pub fn is_own(&self, address: &str) -> bool {
        self.own(address).is_some()
    }

    /// The configured alias that this address is. None for the main address.
    pub fn alias(&self, address: &str) -> Option<&String> {
        self.own(address).filter(|own| **own != self.address)
    }

    fn own(&self, address: &str) -> Option<&String> {
        let address = on_wire(address)?;
        let mut all = [&self.address].into_iter().chain(&self.aliases);
        all.find(|own| own.eq_ignore_ascii_case(&address))
    }
}
