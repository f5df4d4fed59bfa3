//! `[https]`: the certificate with which the address of `[http]` serves HTTPS.

use std::net::SocketAddr;
use std::path::PathBuf;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::types::HttpUrl;

/// HTTPS, at the address of `[http] listen`. It is on as soon as there is a certificate: of
/// `certificate` and `key`, or one that an authority issues for `names` by ACME. It then overrides what
/// an administrator has set up in the browser.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Https {
    /// A PEM file with the certificate, followed by its intermediate certificates. It is read again
    /// when it changes, without losing a connection. `tandem certificate` makes one for trying.
    pub certificate: Option<PathBuf>,
    /// The PEM file of its key.
    pub key: Option<PathBuf>,
    /// The names under which browsers open the desk, as `["calls.example.com"]`. An authority
    /// issues the certificate for them by ACME, and renews it a month before it expires. It checks
    /// each name by plain HTTP at port 80: see `redirect`. All nodes of a cluster share the account
    /// and the certificate.
    pub names: Vec<String>,
    /// The directory of the authority, such as `https://acme-v02.api.letsencrypt.org/directory`. By
    /// setting it you agree to the authority's terms.
    pub acme: Option<HttpUrl>,
    /// Where the authority may write to, as `it@example.com`.
    pub email: Option<String>,
    /// A PEM file with the authority's root certificate, if the machine does not trust it already,
    /// as with a company's own authority.
    pub acme_root: Option<PathBuf>,
    /// A further address, usually `0.0.0.0:80`, at which plain HTTP is redirected to HTTPS.
    pub redirect: Option<SocketAddr>,
    /// Whether everything is served over plain HTTP, too. Without it, plain HTTP serves only what
    /// needs no secret (metrics, readiness, recordings that nodes copy by signed requests), and
    /// requests from this machine or a trusted proxy. With it, passwords can be read on the way.
    pub plain: bool,
    /// For how many days a browser remembers to use HTTPS only (HSTS); 0: it does not. If you go
    /// back to plain HTTP, these browsers refuse the desk for that time.
    pub remembered_days: u16,
}

impl Default for Https {
    fn default() -> Self {
        Self {
            certificate: None,
            key: None,
            names: Vec::new(),
            acme: None,
            email: None,
            acme_root: None,
            redirect: None,
            plain: false,
            remembered_days: 30,
        }
    }
}

impl Https {
    /// Whether HTTPS is enabled.
    #[must_use]
    pub fn is_on(&self) -> bool {
        self.certificate.is_some() || !self.names.is_empty()
    }

    /// What is wrong with the section: the key, and why.
    pub(super) fn problems(&self) -> Vec<(&'static str, String)> {
        let mut problems = Vec::new();
        let mut wrong = |key, message: &str| problems.push((key, message.to_owned()));
        match (&self.certificate, &self.key) {
            (Some(_), None) => wrong("certificate", "a certificate needs its key"),
            (None, Some(_)) => wrong("key", "a key needs its certificate"),
            (Some(_), Some(_)) | (None, None) => (),
        }
        if self.certificate.is_some() && !self.names.is_empty() {
            wrong(
                "names",
                "both a certificate and names are set: remove names, or certificate and key",
            );
        }
        if !self.names.is_empty() && self.acme.is_none() {
            let message = "names need acme, the directory of an authority, such as \
                           \"https://acme-v02.api.letsencrypt.org/directory\"";
            wrong("names", message);
        }
        if let Some(name) = self.names.iter().find(|name| !is_host(name)) {
            let message = format!(
                "{name:?} is no name that an authority certifies: use a host name such as \
                 calls.example.com"
            );
            wrong("names", &message);
        }
        let of_acme = [
            ("acme", self.acme.is_some()),
            ("email", self.email.is_some()),
            ("acme_root", self.acme_root.is_some()),
        ];
        if let Some((key, _)) = of_acme.iter().find(|(_, is_there)| *is_there)
            && self.names.is_empty()
        {
            wrong(key, "it is read with names only");
        }
        if self.redirect.is_some() && !self.is_on() {
            wrong(
                "redirect",
                "there is no HTTPS to redirect to: set certificate and key, or names",
            );
        }
        problems
    }
}

/// A DNS name with a dot. IP addresses and wildcards need other kinds of challenge.
#[must_use]
pub fn is_host(name: &str) -> bool {
    is_dns_name(name) && name.contains('.') && name.parse::<std::net::IpAddr>().is_err()
}

/// Whether it has the syntax of a host name (RFC 1123 §2.1).
#[must_use]
pub fn is_dns_name(name: &str) -> bool {
    let is_label = |label: &str| {
        (1..=63).contains(&label.len())
            && !label.starts_with('-')
            && !label.ends_with('-')
            && label.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-')
    };
    name.len() <= 253 && name.split('.').all(is_label)
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use crate::config::Config;

    fn wrong(text: &str) -> String {
        let parsed = Config::parse(&format!("[https]\n{text}"), Path::new("node.toml"));
        parsed.err().map(|error| error.to_string()).unwrap_or_default()
    }

    #[test]
    fn half_a_certificate_and_idle_keys_are_refused_with_what_to_do() {
        assert!(wrong("certificate = \"a.pem\"").contains(":2:15: a certificate needs its key"));
        assert!(wrong("names = [\"calls.example.com\"]").contains("names need acme"));
        assert!(wrong("email = \"it@example.com\"").contains("with names only"));
        assert!(wrong("redirect = \"127.0.0.1:80\"").contains("there is no HTTPS to redirect to"));
        let acme = "acme = \"https://127.0.0.1:1/dir\"\n";
        assert_eq!(wrong(&format!("{acme}names = [\"calls.example.com\"]")), "");
        for name in ["10.0.0.5", "*.example.com", "localhost", "-a.example.com", "a..b"] {
            let wrong = wrong(&format!("{acme}names = [\"{name}\"]"));
            assert!(wrong.contains("no name that an authority certifies"), "{name}: {wrong}");
        }
    }
}
