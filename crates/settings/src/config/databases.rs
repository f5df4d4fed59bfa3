//! `[[database]]`: other systems' PostgreSQL databases, from which campaigns take their lists.
//!
//! Connects to nothing.

use std::path::PathBuf;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::history::History;
use super::types::{Name, Secret};

/// A PostgreSQL database from which campaigns take lists, and to which they write results:
/// docs/administer/follow-up.md. Planners can read and write whatever its user may. The same on every node.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Database {
    /// The name by which planners choose it.
    pub id: Name,
    /// A libpq URL, as in `[history]`: `postgres://user@host/database`. Required.
    #[serde(skip_serializing)]
    pub address: Option<Secret>,
    /// The user's password, if it is not in the address. Prefer `password_file`.
    #[serde(skip_serializing)]
    pub password: Option<Secret>,
    /// A file that holds the password in its first line.
    pub password_file: Option<PathBuf>,
    /// A PEM file with the authority that signed the server's certificate, if the system does not know it.
    pub authority: Option<PathBuf>,
}

impl Database {
    /// The keys that are wrong, and why. Never repeats the address, which may have a password.
    pub(super) fn problems(&self) -> Vec<(&'static str, String)> {
        let Self { address, password, password_file, authority, .. } = self.clone();
        if address.is_none() {
            return vec![("id", "the database needs an address".into())];
        }
        History { address, password, password_file, authority }.problems()
    }
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::super::Config;

    #[test]
    fn what_is_wrong_with_a_database_is_named_without_its_password() {
        let entry = "[[database]]\nid = 'billing'\n";
        let whole = format!("{entry}address = 'postgres://u:hidden@db/x'\n");
        let config = Config::parse(&whole, Path::new("node.toml")).unwrap();
        assert!(!format!("{:?} {}", config.database, config.to_publish()).contains("hidden"));
        for (text, said) in [
            (entry.to_owned(), "needs an address"),
            (format!("{entry}address = 'mysql://u:hidden@db/x'"), "is not PostgreSQL"),
            (format!("{whole}password_file = 'none'"), "cannot be read"),
            (whole.repeat(2), "billing"),
        ] {
            let refused = Config::parse(&text, Path::new("node.toml")).unwrap_err().to_string();
            assert!(refused.contains(said) && !refused.contains("hidden"), "{refused}");
        }
    }
}
