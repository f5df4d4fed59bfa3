//! `[history]`: the database that gets a copy of the records.
//!
//! Connects to nothing.

use std::path::PathBuf;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_postgres_address::{Address, Verify};

use super::types::{KeepDays, Secret};

/// A copy of the records in PostgreSQL, for your own reports or a longer history:
/// docs/reference/records.md. The same on every node, which may all copy.
#[derive(Clone, Debug, Default, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct History {
    /// The database, as a libpq URL: `postgres://user@host/database`, also with several hosts and with
    /// parameters. A server on another machine needs a trusted certificate for its name, unless `?sslmode=prefer`
    /// or `?sslmode=disable` says otherwise. Without it there is no copy.
    #[serde(skip_serializing)]
    pub address: Option<Secret>,
    /// The password of the user, where it is not in the address. Prefer `password_file`.
    #[serde(skip_serializing)]
    pub password: Option<Secret>,
    /// A file that holds the password in its first line.
    pub password_file: Option<PathBuf>,
    /// A PEM file with the authority that vouches for the server, where it is one that machines do not
    /// know. With it, the server must show a certificate.
    pub authority: Option<PathBuf>,
    /// How long the copy keeps calls and other records that the nodes have deleted. Without it, `[records] keep_days`
    /// applies to the copy too. Work orders and conversations always leave it with their own retention period.
    pub keep_days: Option<KeepDays>,
    /// Calls older than so many days, 30 at least, leave the nodes. The database then has the only copy of
    /// their records, and needs backups of its own: docs/operate/archive.md. Without it, none leaves.
    pub archive_after_days: Option<u32>,
    /// Accepts that the database has lost archived calls for good. It must be the number that the alarm
    /// `archive-failing` names.
    pub archive_lost_calls: Option<u64>,
}

/// Repeated calls, call-backs and corrections still change the figures of younger calls.
const ARCHIVE_DAYS_MIN: u32 = 30;

impl History {
    /// What is wrong with the section: the key, and why. Never quotes the address, which may have a password.
    #[must_use]
    pub fn problems(&self) -> Vec<(&'static str, String)> {
        let Some(address) = &self.address else {
            let others = [
                ("password", self.password.is_some() && self.password_file.is_none()),
                ("password_file", self.password_file.is_some()),
                ("authority", self.authority.is_some()),
                ("keep_days", self.keep_days.is_some()),
                ("archive_after_days", self.archive_after_days.is_some()),
                ("archive_lost_calls", self.archive_lost_calls.is_some()),
            ];
            let given = others.into_iter().filter(|(_, is_given)| *is_given);
            return given.map(|(key, _)| (key, "it is read with address only".into())).collect();
        };
        let address = match address.reveal().parse::<Address>() {
            Ok(address) => address,
            Err(message) => return vec![("address", message)],
        };
        let mut problems = Vec::new();
        if self.archive_after_days.is_some_and(|days| days < ARCHIVE_DAYS_MIN) {
            problems
                .push(("archive_after_days", format!("it must be at least {ARCHIVE_DAYS_MIN}")));
        }
        if address.config.get_password().is_some() && self.password.is_some() {
            let key = if self.password_file.is_some() { "password_file" } else { "password" };
            problems.push((key, "the address has a password, too".into()));
        }
        if address.is_unencrypted() && self.authority.is_some() {
            problems.push(("authority", "the address says sslmode=disable".into()));
        }
        if address.verify == Verify::Authority
            && address.roots.is_none()
            && self.authority.is_none()
        {
            problems.push(("address", "sslmode=verify-ca needs sslrootcert or authority".into()));
        }
        problems
    }
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::super::Config;

    fn refused(history: &str) -> String {
        let read = Config::parse(&format!("[history]\n{history}"), Path::new("node.toml"));
        read.map(drop).map_err(|error| error.to_string()).unwrap_err()
    }

    #[test]
    fn an_address_is_taken_as_others_write_it_and_its_password_is_not_shown() {
        let address = "postgresql://bi:s%40cret@[::1]:5433,db/calls?sslmode=verify-full";
        let text = format!("[history]\naddress = \"{address}\"\n");
        let config = Config::parse(&text, Path::new("node.toml")).unwrap();
        assert_eq!(config.history.address.as_ref().unwrap().reveal(), address);
        let shown = format!("{:?} {}", config.history, toml::to_string(&config.history).unwrap());
        assert!(!shown.contains("%40"), "{shown}");
    }

    #[test]
    fn what_is_wrong_is_named_without_the_password() {
        for (text, said) in [
            ("address = \"db.example\"", ":2:11: this is no address"),
            ("address = \"mysql://u:hidden@db/x\"", "mysql: is not PostgreSQL"),
            ("address = \"postgres://db/x\"", "the user is missing"),
            ("address = \"postgres://u:hidden@db\"", "the database is missing"),
            ("address = \"postgres://u:hidden@db/x?sslmode=maybe\"", "sslmode=maybe is not"),
            (
                "address = \"postgres://u:hidden@db/x\"\npassword = \"hidden\"",
                "has a password, too",
            ),
            ("address = \"postgres://u:hidden@db/x?sslmode=verify-ca\"", "needs sslrootcert"),
            ("address = \"postgres://u@db/x\"\narchive_after_days = 29", "at least 30"),
            ("archive_after_days = 90", "it is read with address only"),
            ("password_file = \"none\"", "cannot be read"),
            ("authority = \"ca.pem\"", "it is read with address only"),
        ] {
            let refused = refused(text);
            assert!(refused.contains(said) && !refused.contains("hidden"), "{refused}");
        }
    }
}
