//! HTTPS as an administrator has set it up: one replicated row. Since format version 6.
//!
//! It is not part of the configuration, so its private keys are in no export and no history. From version 7 on they are sealed
//! before they are proposed, so the log and the backups do not show them either.

use std::fmt;

use rusqlite::Connection;
use serde::{Deserialize, Serialize};
use tandem_store::{Failure, Rules, Transaction, all, json, of_json};

use super::identity::{Identity, IdentityError};

/// The format version from which keys are sealed, and the authority is constrained.
pub const SEALED_FROM: u8 = 7;

/// What a sealed key begins with.
pub const SEALED: &str = "sealed:";

/// A certificate and its private key, as PEM.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeyedCertificate {
    /// The certificate, followed by its issuers.
    pub certificate: String,
    /// Its key. In the row it is [`SEALED`].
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

/// An authority that could sign for any site. Its key is deleted here, but older backups have it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FormerRoot {
    /// Its certificate, which people have to remove from their computers.
    pub certificate: String,
    /// Whether nodes go on serving the certificates that it issued, while people install its successor.
    pub is_served: bool,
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
    /// It stays until an administrator confirms that no computer trusts it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub former_root: Option<FormerRoot>,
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
    /// Deletes everything, including the root. The reminder of a former root stays.
    TurnOff,
    /// The names, and a root that replaces the present one. This and the following are of version 7.
    NewAuthority(Vec<String>, KeyedCertificate),
    /// Deletes the key of the root with this certificate, and puts a successor in its place.
    RetireRoot(String, Option<KeyedCertificate>),
    /// No computer trusts the former root any more.
    ForgetFormerRoot,
    /// Replaces the key that is stored with this certificate.
    Reseal(KeyedCertificate),
}

impl FormerRoot {
    fn unserved(self) -> Self {
        Self { is_served: false, ..self }
    }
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

    /// All certificates that have a private key here.
    pub fn keys(&self) -> impl Iterator<Item = &KeyedCertificate> {
        let given = self.source.as_ref().and_then(|source| match source {
            Source::Authority(_) => None,
            Source::Upload(given) | Source::Acme(_, given) => Some(given),
        });
        self.root.iter().chain(given)
    }

    fn has_clear_key(&self) -> bool {
        self.keys().any(|stored| !stored.key.starts_with(SEALED))
    }

    fn with_source(self, source: Source) -> Self {
        let former_root = self.former_root.map(FormerRoot::unserved);
        Self { source: Some(source), pending: None, failed: None, former_root, ..self }
    }

    fn with_retired(self, certificate: String, successor: Option<KeyedCertificate>) -> Self {
        let is_served = matches!(self.source, Some(Source::Authority(_)));
        let is_present = self.root.as_ref().is_some_and(|root| root.certificate == certificate);
        if !is_present || is_served && successor.is_none() {
            return self;
        }
        Self { root: successor, former_root: Some(FormerRoot { certificate, is_served }), ..self }
    }

    fn resealed(mut self, sealed: &KeyedCertificate) -> Self {
        let given = self.source.as_mut().and_then(|source| match source {
            Source::Authority(_) => None,
            Source::Upload(given) | Source::Acme(_, given) => Some(given),
        });
        for stored in self.root.iter_mut().chain(given) {
            if stored.certificate == sealed.certificate {
                stored.key.clone_from(&sealed.key);
            }
        }
        self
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
            SetupChange::TurnOff => {
                Self { former_root: self.former_root.map(FormerRoot::unserved), ..Self::default() }
            }
            SetupChange::NewAuthority(names, root) => {
                Self { root: Some(root), ..self }.with_source(Source::Authority(names))
            }
            SetupChange::RetireRoot(former, successor) => self.with_retired(former, successor),
            SetupChange::ForgetFormerRoot => Self { former_root: None, ..self },
            SetupChange::Reseal(sealed) => self.resealed(&sealed),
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
            SetupChange::NewAuthority(names, _) => format!("new authority {}", names.join(" ")),
            SetupChange::RetireRoot(..) => "root retired".to_owned(),
            SetupChange::ForgetFormerRoot => "former root removed".to_owned(),
            SetupChange::Reseal(_) => "key sealed".to_owned(),
        };
        ("change".to_owned(), about)
    }

    fn apply(tx: &Transaction<'_>, change: SetupChange) -> Result<(), Failure> {
        let before = Self::read(tx.db)?.unwrap_or_default();
        let had_clear_key = before.has_clear_key();
        let setup = before.changed(change);
        // Backups also copy the log and the database's free pages.
        if had_clear_key && !setup.has_clear_key() && tx.version()? >= SEALED_FROM {
            tx.request_purge()?;
        }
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
        assert!(!json(&own).contains("former_root"), "version 6 writes the row as it was released");
    }

    #[test]
    fn a_retired_root_loses_its_key_and_is_remembered_until_its_removal_is_confirmed() {
        let keyed = |name: &str| KeyedCertificate { certificate: name.into(), key: name.into() };
        let retire = |name: &str| SetupChange::RetireRoot("old".to_owned(), Some(keyed(name)));
        let old = Setup::default().changed(SetupChange::UseAuthority(Vec::new(), keyed("old")));
        let retired = old.changed(retire("new")).changed(retire("late"));
        assert_eq!(Vec::from_iter(retired.keys()), [&keyed("new")]);
        let served = |setup: &Setup| setup.former_root.as_ref().map(|former| former.is_served);
        assert_eq!(served(&retired), Some(true));
        let after = |change| served(&retired.clone().changed(change));
        assert_eq!(after(SetupChange::UseAuthority(Vec::new(), keyed("new"))), Some(false));
        assert_eq!(after(SetupChange::TurnOff), Some(false));
        assert_eq!(after(SetupChange::ForgetFormerRoot), None);
    }
}
