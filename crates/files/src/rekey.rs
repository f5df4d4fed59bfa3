//! Brings the copies on this node's disk to the current key: plain ones, and those under another key.
//!
//! Keys change only when a node starts, so one round after the start is enough, unless something fails. The files'
//! headers are the only state. The bucket is left to `tandem encryption rewrite-bucket`: while nodes are restarted one
//! by one, they would undo each other's work there.

use std::io;
use std::sync::Arc;
use std::time::{Duration, Instant};

use tokio::time::sleep;

use crate::disk::State;
use crate::key::Key;
use crate::keyring::MissingKey;
use crate::{Files, lock};

/// The pause after a round in which a file failed.
const RETRY: Duration = Duration::from_secs(30);

/// The pause after a file is this multiple of the time that it took, so that calls keep the disk.
const PAUSE_FACTOR: u32 = 3;

impl Files {
    /// Encrypts a file that its owner has completed in the [`Folder`](crate::Folder). A failure is retried, and raises
    /// an alarm if it lasts. Blocks on the disk.
    pub fn encrypt_completed(&self, key: &Key) {
        if let Err(error) = self.rekey_file(key) {
            tracing::warn!(file = %key, %error, "a new file is not encrypted yet");
            self.rekey_wanted.notify_one();
        }
    }

    /// Why files cannot be read or encrypted on this node, if so.
    pub fn encryption_failure(&self) -> Option<String> {
        let missing: Vec<String> =
            self.keys().missing().iter().map(|key| format!("files are {key}")).collect();
        match missing.is_empty() {
            true => lock(&self.rekey_failure).clone(),
            false => Some(missing.join("; ")),
        }
    }

    pub(crate) fn rekey_file(&self, key: &Key) -> io::Result<()> {
        if self.keys().ids().is_empty() || self.disk.has_current_key(key)? {
            return Ok(());
        }
        match self.disk.verify_for_reading(key)? {
            State::Good { .. } => self.disk.rewrite(key)?,
            State::Damaged => self.found_damage(key),
            State::Missing => (),
        }
        Ok(())
    }

    pub(crate) async fn rekey(self: &Arc<Self>) {
        while !self.keys().ids().is_empty() {
            let failure = self.rekey_round().await.err().map(|error| error.to_string());
            lock(&self.rekey_failure).clone_from(&failure);
            match failure {
                Some(_) => sleep(RETRY).await,
                None => self.rekey_wanted.notified().await,
            }
        }
    }

    /// One file that fails does not hold up the others. The first failure is returned.
    pub(crate) async fn rekey_round(self: &Arc<Self>) -> io::Result<()> {
        let mut result = Ok(());
        for key in self.blocking(|files| files.disk.all()).await? {
            let (begun, name) = (Instant::now(), key.to_string());
            let rekey =
                move |files: &Self| match files.is_full() && !files.disk.has_current_key(&key)? {
                    true => Err(io::ErrorKind::StorageFull.into()),
                    false => files.rekey_file(&key),
                };
            // A missing key is reported by itself, and trying again would not help.
            if let Err(error) = self.blocking(rekey).await
                && MissingKey::behind(&error).is_none()
            {
                let why = format!("{name} cannot be rewritten with the current key: {error}");
                result = result.and(Err(io::Error::other(why)));
            }
            sleep(begun.elapsed() * PAUSE_FACTOR).await;
        }
        result
    }
}
