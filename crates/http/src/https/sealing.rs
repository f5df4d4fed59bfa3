//! Seals the private keys of the HTTPS setup before they enter the log, so that no backup shows them.
//!
//! The seal comes from the cluster's secret. A single node without one keeps a random secret in its data folder. Backups have
//! neither, so a restored centre opens the keys only if the operator gives it the old secret.

use std::path::PathBuf;

use anyhow::Context as _;
use tandem_keyring::Sealer;
use tandem_node::certificate::setup::{KeyedCertificate, SEALED};
use tandem_settings::config::Config;

use super::shared::write;

/// Keeps sealed keys apart from other texts under the same secret.
const OWNER: &str = "https private key";

/// The secrets that seal private keys.
pub(super) struct Seals {
    /// The cluster's secret, then the other one that is accepted.
    secrets: Vec<Vec<u8>>,
    file: PathBuf,
}

impl std::fmt::Debug for Seals {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Seals").field("file", &self.file).finish_non_exhaustive()
    }
}

impl Seals {
    pub(super) fn of(config: &Config) -> Self {
        Self {
            secrets: config.cluster.node_secrets().into_iter().map(<[u8]>::to_vec).collect(),
            file: config.node.data.join("certificates").join("seal.json"),
        }
    }

    /// The node's own secret comes last, so that keys move to the cluster's once there is one.
    fn all(&self) -> Vec<Vec<u8>> {
        let own = std::fs::read(&self.file).ok();
        let own = own.and_then(|bytes| serde_json::from_slice::<String>(&bytes).ok());
        self.secrets.iter().cloned().chain(own.map(String::into_bytes)).collect()
    }

    /// `clear` with its key sealed under the first secret.
    pub(super) fn seal(&self, clear: KeyedCertificate) -> anyhow::Result<KeyedCertificate> {
        let secret = match self.all().into_iter().next() {
            Some(secret) => secret,
            None => {
                let new = hex::encode(rand::random::<[u8; 32]>());
                write(&self.file, &new)
                    .with_context(|| format!("{} cannot be written", self.file.display()))?;
                new.into_bytes()
            }
        };
        let key = format!("{SEALED}{}", Sealer::new(&[&secret]).seal(OWNER, &clear.key));
        Ok(KeyedCertificate { key, ..clear })
    }

    /// `stored` with its key in clear. None if it was sealed under a secret that this node lacks.
    pub(super) fn open(&self, stored: &KeyedCertificate) -> Option<KeyedCertificate> {
        let Some(sealed) = stored.key.strip_prefix(SEALED) else { return Some(stored.clone()) };
        let key = self.all().iter().find_map(|secret| open(secret, sealed))?;
        Some(KeyedCertificate { certificate: stored.certificate.clone(), key })
    }

    /// Whether its key is sealed under the first secret.
    pub(super) fn is_current(&self, stored: &KeyedCertificate) -> bool {
        let sealed = stored.key.strip_prefix(SEALED);
        sealed.is_some_and(|sealed| {
            self.all().first().is_some_and(|secret| open(secret, sealed).is_some())
        })
    }
}

fn open(secret: &[u8], sealed: &str) -> Option<String> {
    Sealer::new(&[secret]).open(OWNER, sealed)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_key_follows_a_change_of_the_secret_and_opens_under_no_other() {
        let folder = tempfile::tempdir().unwrap();
        let seals = |node: &str, secrets: &[&str]| Seals {
            secrets: secrets.iter().map(|secret| secret.as_bytes().to_vec()).collect(),
            file: folder.path().join(node).join("seal.json"),
        };
        let clear = KeyedCertificate { certificate: "public".into(), key: "private".into() };
        let mut stored = seals("one", &[]).seal(clear.clone()).unwrap();
        assert!(!stored.key.contains("private") && seals("one", &[]).is_current(&stored));
        assert_eq!(seals("restored", &[]).open(&stored), None);
        for next in [seals("one", &["old"]), seals("two", &["new", "old"])] {
            assert!(!next.is_current(&stored));
            stored = next.seal(next.open(&stored).unwrap()).unwrap();
        }
        assert_eq!(seals("three", &["new"]).open(&stored), Some(clear));
        assert_eq!(seals("one", &["old"]).open(&stored), None);
    }
}
