//! `[[database]]`: other systems' databases, which flows read and from which campaigns take their lists.
//!
//! Connects to nothing.

pub mod mysql;

use std::path::{Path, PathBuf};

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_postgres_address::Target;
use tandem_settings::config::declared::{Form, Section, Setting};
use tandem_settings::config::history::History;
use tandem_settings::config::types::{Name, Secret};
use tandem_settings::config::{Checker, Config};

use self::mysql::{MysqlAddress, MysqlTls};

/// A PostgreSQL, MySQL or MariaDB database that flows read: docs/integrate/databases.md. Campaigns can also take lists
/// from PostgreSQL and write results to it: docs/administer/follow-up.md. The same on every node.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Database {
    /// The name by which flows and planners choose it.
    pub id: Name,
    /// `postgres://user@host/database`, a libpq URL as in `[history]`, or `mysql://user@host/database`. Required.
    /// A server on another machine needs a trusted certificate for its name, unless `sslmode` says otherwise.
    #[serde(skip_serializing)]
    pub address: Option<Secret>,
    /// The user's password, if it is not in the address. Prefer `password_file`.
    #[serde(skip_serializing)]
    pub password: Option<Secret>,
    /// A file that holds the password in its first line.
    pub password_file: Option<PathBuf>,
    /// A PEM file with the authority that signed the server's certificate, if the system does not know it.
    pub authority: Option<PathBuf>,
    /// Who may use it for campaigns. Without it, only administrators can add it as a source. With `false`, every
    /// supervisor can read and write whatever its user may. With `true`, no campaign uses it.
    pub flows_only: Option<bool>,
}

impl Database {
    /// Whether it is MySQL or MariaDB.
    #[must_use]
    pub fn is_mysql(&self) -> bool {
        self.address.as_ref().is_some_and(|address| address.reveal().starts_with("mysql://"))
    }

    /// Whether campaigns' sources may read it and write to it.
    #[must_use]
    pub fn serves_campaigns(&self) -> bool {
        !self.is_mysql() && self.flows_only != Some(true)
    }

    /// Whether planners who are no administrators may look into it, and add it as a source.
    #[must_use]
    pub fn is_open_to_planners(&self) -> bool {
        self.flows_only == Some(false)
    }

    /// What a connection needs.
    #[must_use]
    pub fn target(&self, config: &Config) -> Target {
        Target {
            address: self.address.as_ref().map_or("", Secret::reveal).to_owned(),
            password: self.password.as_ref().map(|password| password.reveal().to_owned()),
            authority: self.authority.as_ref().map(|path| config.input(path)),
        }
    }

    /// The keys that are wrong, and why. Never repeats the address, which may have a password.
    fn problems(&self) -> Vec<(&'static str, String)> {
        let Self { address, password, password_file, authority, .. } = self.clone();
        let Some(url) = &self.address else {
            return vec![("id", "the database needs an address".into())];
        };
        if url.reveal().starts_with("postgres") {
            return History { address, password, password_file, authority, ..History::default() }
                .problems();
        }
        let problem = match url.reveal().parse::<MysqlAddress>() {
            _ if !self.is_mysql() => "the address must begin with postgres:// or mysql://".into(),
            Err(problem) => problem,
            Ok(url) if url.has_password && password.is_some() => {
                "the address has a password, too".into()
            }
            Ok(url) if url.tls == MysqlTls::Disable && authority.is_some() => {
                "sslmode=disable contradicts authority".into()
            }
            Ok(_) => return Vec::new(),
        };
        vec![("address", problem)]
    }
}

tandem_settings::settings!(Database);

impl Setting for Database {
    const SECTION: Section = Section {
        secrets: &["password"],
        ..Section::new(
            "database",
            Form::NodeList,
            "Databases that flows read, and from which campaigns take their lists.",
        )
    };

    fn check(all: &[Self], _config: &Config, checker: &mut Checker<'_>) {
        for (at, database) in all.iter().enumerate() {
            for (key, message) in database.problems() {
                checker.note(("database", Some(at), key), message);
            }
        }
    }

    fn id(&self) -> Option<&str> {
        Some(self.id.as_str())
    }

    fn secret(&mut self) -> Option<(&mut Option<Secret>, Option<&Path>)> {
        Some((&mut self.password, self.password_file.as_deref()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_wrong_with_a_database_is_named_without_its_password() {
        let entry = "[[database]]\nid = 'billing'\n";
        let whole = format!("{entry}address = 'postgres://u:hidden@db/x'\n");
        let config = Config::parse(&whole, Path::new("node.toml")).unwrap();
        assert!(
            !format!("{:?} {}", config.all::<Database>(), config.to_publish()).contains("hidden")
        );
        for (text, said) in [
            (entry.to_owned(), "needs an address"),
            (format!("{entry}address = 'oracle://u:hidden@db/x'"), "postgres:// or mysql://"),
            (format!("{entry}address = 'mysql://u:hidden@db'"), "the database is missing"),
            (
                format!("{entry}address = 'mysql://u:hidden@db/x?ssl=1'"),
                "only parameter is sslmode",
            ),
            (format!("{whole}password_file = 'none'"), "cannot be read"),
            (whole.repeat(2), "billing"),
        ] {
            let refused = Config::parse(&text, Path::new("node.toml")).unwrap_err().to_string();
            assert!(refused.contains(said) && !refused.contains("hidden"), "{refused}");
        }
    }
}
