//! HTTPS as an administrator has set it up: one replicated row. Since format version 6.
//!
//! It is not part of the configuration, so its private keys are in no export and no history. Backups have them.

use std::fmt;

use rusqlite::Connection;
use serde::{Deserialize, Serialize};
use tandem_store::{Failure, Rules, Transaction, all, json, of_json};

use super::identity::{Identity, IdentityError};

/// A certificate and its private key, as PEM.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeyedCertificate {
    /// The certificate, followed by its issuers.
    pub certificate: String,
    /// Its key.
    pub key: String,
}

impl fmt::Debug for KeyedCertificate {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("KeyedCertificate").finish_non_exhaustive()
    }
}

impl KeyedCertificate {
    /// Parses both.
    pub fn identity(&self) -> Result<Identity, IdentityError> {
        Identity::read(self.certificate.as_bytes(), self.key.as_bytes())
    }
}

/// What to order by ACME, and where.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Order {
    /// Host names.
    pub names: Vec<String>,
    /// The URL of the authority's directory.
    pub directory: String,
    /// The account's contact address.
    pub email: Option<String>,
    /// The root certificate of a private authority.
    pub root: Option<String>,
}

/// Where the certificate in use comes from.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Source {
    /// Each node issues its own with [`Setup::root`], for these names and its addresses.
    Authority(Vec<String>),
    /// An administrator's files.
    Upload(KeyedCertificate),
    /// An order, which is repeated for renewal.
    Acme(Order, KeyedCertificate),
}

/// An order that gave no certificate.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FailedOrder {
    /// What was ordered.
    pub order: Order,
    /// When it failed.
    pub at_ms: u64,
    /// Why, in English.
    pub reason: String,
}

/// The row.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Setup {
    /// None while HTTPS is off.
    pub source: Option<Source>,
    /// The centre's own authority. It outlives a change of the source, because people have installed it.
    pub root: Option<KeyedCertificate>,
    /// An order that replaces the source if it succeeds.
    pub pending: Option<Order>,
    /// The last order, if it failed.
    pub failed: Option<FailedOrder>,
    /// Whether plain HTTP is redirected or refused.
    pub required: bool,
}

/// A change of the row.
#[derive(Debug, Serialize, Deserialize)]
pub enum SetupChange {
    /// The names, and a root that is used if there is none yet.
    UseAuthority(Vec<String>, KeyedCertificate),
    /// Uses this certificate.
    Upload(KeyedCertificate),
    /// Begins an order.
    Order(Order),
    /// An order has succeeded.
    Issued(Order, KeyedCertificate),
    /// An order has failed.
    Failed(FailedOrder),
    /// Sets [`Setup::required`].
    Require(bool),
    /// Deletes everything, including the root.
    TurnOff,
}

impl Setup {
    /// The row, if HTTPS was ever set up.
    pub fn read(db: &Connection) -> rusqlite::Result<Option<Self>> {
        Ok(all(db, "SELECT setup FROM https_setup", [], |row| of_json(row, 0))?.pop())
    }

    /// The pending order, or else the one to renew.
    #[must_use]
    pub fn order(&self) -> Option<&Order> {
        match (&self.pending, &self.source) {
            (Some(order), _) | (None, Some(Source::Acme(order, _))) => Some(order),
            _ => None,
        }
    }

    fn with_source(self, source: Source) -> Self {
        Self { source: Some(source), pending: None, failed: None, ..self }
    }

    fn changed(self, change: SetupChange) -> Self {
        match change {
            SetupChange::UseAuthority(names, root) => {
                Self { root: self.root.or(Some(root)), ..self }
                    .with_source(Source::Authority(names))
            }
            SetupChange::Upload(certificate) => self.with_source(Source::Upload(certificate)),
            SetupChange::Order(order) => Self { pending: Some(order), failed: None, ..self },
            SetupChange::Issued(order, certificate) if self.order() == Some(&order) => {
                self.with_source(Source::Acme(order, certificate))
            }
            SetupChange::Failed(failed) if self.order() == Some(&failed.order) => {
                Self { pending: None, failed: Some(failed), ..self }
            }
            // The administrator has chosen something else in the meantime.
            SetupChange::Issued(..) | SetupChange::Failed(_) => self,
            SetupChange::Require(on) => Self { required: on && self.source.is_some(), ..self },
            SetupChange::TurnOff => Self::default(),
        }
    }
}

impl Rules for Setup {
    const NAME: &str = "https";
    const SCHEMA: &str =
        "CREATE TABLE IF NOT EXISTS https_setup (id INTEGER PRIMARY KEY, setup TEXT NOT NULL);";
    type Command = SetupChange;
    type Output = ();

    fn describe(change: &SetupChange) -> (String, String) {
        let about = match change {
            SetupChange::UseAuthority(names, _) => format!("authority {}", names.join(" ")),
            SetupChange::Upload(_) => "upload".to_owned(),
            SetupChange::Order(order) => format!("acme {}", order.names.join(" ")),
            SetupChange::Issued(..) => "acme issued".to_owned(),
            SetupChange::Failed(_) => "acme failed".to_owned(),
            SetupChange::Require(on) => format!("required={on}"),
            SetupChange::TurnOff => "off".to_owned(),
        };
        ("change".to_owned(), about)
    }

    fn apply(tx: &Transaction<'_>, change: SetupChange) -> Result<(), Failure> {
        let setup = Self::read(tx.db)?.unwrap_or_default().changed(change);
        tx.run("INSERT OR REPLACE INTO https_setup VALUES (1, ?1)", [json(&setup)])?;
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_late_order_does_not_replace_a_newer_choice_and_the_first_root_stays() {
        let keyed = |key: &str| KeyedCertificate { certificate: String::new(), key: key.into() };
        let order = Order { names: Vec::new(), directory: String::new(), email: None, root: None };
        let own = Setup::default().changed(SetupChange::UseAuthority(Vec::new(), keyed("first")));
        let changes = [
            SetupChange::Order(order.clone()),
            SetupChange::UseAuthority(Vec::new(), keyed("second")),
            SetupChange::Issued(order, keyed("late")),
        ];
        assert_eq!(changes.into_iter().fold(own.clone(), Setup::changed), own);
    }
}
