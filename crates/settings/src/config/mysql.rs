//! The address of a MySQL or MariaDB database, written like that of PostgreSQL. No error repeats it, as it may hold a password.

use std::str::FromStr;

use reqwest::Url;

use super::types::Secret;

const FORM: &str = "write mysql://user@host/database";

/// Whether the connection is encrypted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MysqlTls {
    /// Never.
    Disable,
    /// If the server offers it, with any certificate.
    Prefer,
    /// Always, with a trusted certificate for the host's name.
    Verify,
}

/// A parsed address.
#[derive(Clone, Debug)]
pub struct MysqlAddress {
    /// The URL without its parameters.
    pub url: Secret,
    /// What `sslmode` says.
    pub tls: MysqlTls,
    pub(super) has_password: bool,
}

impl FromStr for MysqlAddress {
    type Err = String;

    fn from_str(address: &str) -> Result<Self, String> {
        let mut url = Url::parse(address).map_err(|error| format!("{error}: {FORM}"))?;
        let parts = [
            ("host", url.host_str().unwrap_or_default()),
            ("user", url.username()),
            ("database", url.path().trim_start_matches('/')),
        ];
        if let Some((part, _)) = parts.iter().find(|(_, value)| value.is_empty()) {
            return Err(format!("the {part} is missing: {FORM}"));
        }
        let tls = match url.query() {
            Some("sslmode=disable") => MysqlTls::Disable,
            None | Some("sslmode=prefer") => MysqlTls::Prefer,
            Some("sslmode=require" | "sslmode=verify-full") => MysqlTls::Verify,
            Some(_) => {
                return Err(
                    "the only parameter is sslmode: disable, prefer, require or verify-full".into(),
                );
            }
        };
        url.set_query(None);
        Ok(Self { has_password: url.password().is_some(), url: Secret::new(url), tls })
    }
}
