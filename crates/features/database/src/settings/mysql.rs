//! The address of a MySQL or MariaDB database, written like that of PostgreSQL. No error repeats it, as it may hold a password.

use std::str::FromStr;

use reqwest::Url;
use tandem_postgres_address::is_loopback;
use tandem_settings::config::types::Secret;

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
    /// What `sslmode` says. Without it, only a server on this machine goes unchecked.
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
            Some("sslmode=prefer") => MysqlTls::Prefer,
            None if url.host_str().is_some_and(is_loopback) => MysqlTls::Prefer,
            None | Some("sslmode=require" | "sslmode=verify-full") => MysqlTls::Verify,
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_certificate_is_checked_unless_the_server_is_local_or_the_address_says_so() {
        for (rest, expected) in [
            ("db.example/shop", MysqlTls::Verify),
            ("192.0.2.7:3307/shop", MysqlTls::Verify),
            ("localhost/shop", MysqlTls::Prefer),
            ("127.0.0.1/shop", MysqlTls::Prefer),
            ("[::1]/shop", MysqlTls::Prefer),
            ("db.example/shop?sslmode=prefer", MysqlTls::Prefer),
            ("db.example/shop?sslmode=disable", MysqlTls::Disable),
        ] {
            let address: MysqlAddress = format!("mysql://ivr@{rest}").parse().unwrap();
            assert_eq!(address.tls, expected, "{rest}");
        }
    }
}
