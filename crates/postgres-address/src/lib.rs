//! The address of a PostgreSQL database, in libpq's URL form.
//!
//! Owns the TLS parameters that the client library does not know. No error repeats the address, which may hold a password.

use std::error::Error as _;
use std::net::IpAddr;
use std::path::PathBuf;
use std::str::FromStr;

use tokio_postgres::Config;
use tokio_postgres::config::{Host, SslMode, TargetSessionAttrs};

const FORM: &str = "write postgres://user@host/database";

/// A database as it is configured, with its credentials.
#[derive(Clone)]
pub struct Target {
    /// `postgres://user:password@host/database`.
    pub address: String,
    /// The password, if it is not in the address.
    pub password: Option<String>,
    /// A file with the certificates of authorities who vouch for the server, beside the system's.
    pub authority: Option<PathBuf>,
}

impl std::fmt::Debug for Target {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("Target(…)")
    }
}

/// What is checked of the server's certificate.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verify {
    /// Nothing.
    Nothing,
    /// That a trusted authority has signed it.
    Authority,
    /// That, and that it is for the host's name.
    Name,
}

/// A parsed address.
#[derive(Clone, Debug)]
pub struct Address {
    /// Hosts, user, database and the other parameters.
    pub config: Config,
    /// What `sslmode` demands of the certificate.
    pub verify: Verify,
    /// `sslrootcert`: the only authorities to trust.
    pub roots: Option<PathBuf>,
}

/// What to do about a server whose certificate is refused, or that has none.
pub const TLS_ADVICE: &str = "set `authority` to the certificate that signed the server's, or add ?sslmode=prefer to the \
                              address to connect without checking who answers";

/// Whether a host's name or address leads to this machine without crossing a network.
#[must_use]
pub fn is_loopback(host: &str) -> bool {
    let ip = host.trim_matches(['[', ']']).parse::<IpAddr>();
    host.eq_ignore_ascii_case("localhost") || ip.is_ok_and(|ip| ip.to_canonical().is_loopback())
}

impl Address {
    /// Whether it forbids TLS.
    #[must_use]
    pub fn is_unencrypted(&self) -> bool {
        self.config.get_ssl_mode() == SslMode::Disable
    }
}

impl FromStr for Address {
    type Err = String;

    fn from_str(address: &str) -> Result<Self, String> {
        match address.split_once("://") {
            Some(("postgres" | "postgresql", _)) => (),
            Some((other, _)) if other.chars().all(char::is_alphanumeric) => {
                return Err(format!("{other}: is not PostgreSQL: {FORM}"));
            }
            _ => return Err(format!("this is no address: {FORM}")),
        }
        // A password may contain a question mark.
        let hosts = address.find('@').unwrap_or(0);
        let query = address[hosts..].find('?').map_or(address.len(), |at| hosts + at);
        let (mut mode, mut roots, mut others) = (None, None, Vec::new());
        for pair in address[query..].split(['?', '&']).filter(|pair| !pair.is_empty()) {
            match pair.split_once('=') {
                Some(("sslmode", value)) => mode = Some(value),
                Some(("sslrootcert", value)) => roots = Some(decoded(value)),
                _ => others.push(pair),
            }
        }
        let mut config = parsed(&format!("{}?{}", &address[..query], others.join("&")))?;
        // The copy writes: a standby among several hosts is of no use.
        if config.get_hosts().len() > 1 {
            config.target_session_attrs(TargetSessionAttrs::ReadWrite);
        }
        let default = if roots.is_none() && is_local(&config) { "prefer" } else { "verify-full" };
        let (mode, verify) = match mode.unwrap_or(default) {
            "disable" => (SslMode::Disable, Verify::Nothing),
            "allow" | "prefer" => (SslMode::Prefer, Verify::Nothing),
            "verify-ca" => (SslMode::Require, Verify::Authority),
            // Stricter than libpq's `require`, which believes any certificate.
            "require" | "verify-full" => (SslMode::Require, Verify::Name),
            other => {
                return Err(format!(
                    "sslmode={other} is not understood: write disable, prefer, require, verify-ca or verify-full"
                ));
            }
        };
        config.ssl_mode(mode);
        Ok(Self { config, verify, roots: roots.filter(|file| file != "system").map(PathBuf::from) })
    }
}

/// `hostaddr` replaces the lookup of a name, so it must be local too.
fn is_local(config: &Config) -> bool {
    let is_here = |host: &Host| match host {
        Host::Tcp(name) => is_loopback(name),
        Host::Unix(_) => true,
    };
    config.get_hosts().iter().all(is_here) && config.get_hostaddrs().iter().all(IpAddr::is_loopback)
}

fn parsed(address: &str) -> Result<Config, String> {
    let config = Config::from_str(address).map_err(|error| {
        format!("{}: {FORM}", error.source().map_or(error.to_string(), ToString::to_string))
    })?;
    let missing = [
        ("host", config.get_hosts().is_empty()),
        ("user", config.get_user().is_none_or(str::is_empty)),
        ("database", config.get_dbname().is_none_or(str::is_empty)),
    ];
    match missing.into_iter().find(|(_, is_missing)| *is_missing) {
        Some((part, _)) => Err(format!("the {part} is missing: {FORM}")),
        None => Ok(config),
    }
}

fn decoded(value: &str) -> String {
    percent_encoding::percent_decode_str(value).decode_utf8_lossy().into_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_certificate_and_the_name_are_checked_unless_the_server_is_local_or_the_address_says_so()
    {
        let (checked, unchecked) =
            ((SslMode::Require, Verify::Name), (SslMode::Prefer, Verify::Nothing));
        for (rest, expected) in [
            ("db.example/calls", checked),
            ("192.0.2.7:5433/calls", checked),
            ("localhost.example/calls", checked),
            ("localhost,db.example/calls", checked),
            ("localhost/calls?hostaddr=192.0.2.7", checked),
            ("localhost/calls?host=db.example", checked),
            ("localhost/calls?sslrootcert=ca.pem", checked),
            ("localhost/calls", unchecked),
            ("127.0.0.1,[::1]:5433/calls", unchecked),
            ("%2Frun%2Fpostgresql/calls", unchecked),
            ("/calls?host=/run/postgresql", unchecked),
            ("db.example/calls?sslmode=prefer", unchecked),
            ("db.example/calls?sslmode=disable", (SslMode::Disable, Verify::Nothing)),
        ] {
            let address: Address = format!("postgres://bi@{rest}").parse().unwrap();
            assert_eq!((address.config.get_ssl_mode(), address.verify), expected, "{rest}");
        }
    }

    #[test]
    fn addresses_of_hosted_databases_are_read_as_libpq_reads_them() {
        let several = "postgresql://bi:a?b@one:5432,[::1]:5433/calls?sslmode=verify-ca\
                       &sslrootcert=%2Fetc%2Fca.pem&target_session_attrs=read-write&connect_timeout=5";
        let Address { config, verify, roots } = several.parse().unwrap();
        assert_eq!(
            (config.get_ports(), config.get_password()),
            (&[5432, 5433][..], Some(&b"a?b"[..]))
        );
        assert_eq!((verify, roots), (Verify::Authority, Some("/etc/ca.pem".into())));
        let system = "postgres://bi@db/calls?sslrootcert=system&channel_binding=require";
        let Address { config, verify, roots } = system.parse().unwrap();
        assert_eq!((config.get_ssl_mode(), verify, roots), (SslMode::Require, Verify::Name, None));
        let unknown = "postgres://bi:hidden@db/calls?colour=red".parse::<Address>().unwrap_err();
        assert_eq!(unknown, "unknown option `colour`: write postgres://user@host/database");
    }
}
