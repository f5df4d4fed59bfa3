//! Holds on the format version, which keep the way back from an upgrade open: an operator's, and the wait for a backup.
//!
//! The operator's hold is a file, because the old build must be able to start beside it, and can read no new key, flag or command. A node
//! with that file says that it reads only the present version, so one such node holds the whole cluster. A node says the same
//! until it has a recent backup, and finalising does not lift that.

use std::path::PathBuf;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use tandem_center::diagnostic::Diagnostic;
use tandem_center::version::{NEWEST, OLDEST_SERVED, Reads};
use tandem_center::{Command, Millis};
use tandem_settings::config::Config;

use crate::node::Node;

/// In the data directory.
const FILE: &str = "hold-version";

/// How long a request to finalise lifts the holds. If some node is not upgraded, they then apply again.
pub const LIFTED_FOR: Duration = Duration::from_secs(5);

/// Asks all nodes to lift their holds. Every build reads it, and it changes no state, because it names no nodes.
pub const FINALISE: Command = Command::Agree { version: NEWEST, nodes: Vec::new() };

/// The file with which an operator holds the version.
#[must_use]
pub fn file(config: &Config) -> PathBuf {
    config.node.data.join(FILE)
}

/// How far this node's backup before an upgrade is.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum UpgradeBackup {
    /// There is no recent one yet.
    Missing,
    /// The last attempt failed for this reason.
    Failed(String),
    /// There is a recent one, or the node takes none.
    Done,
}

/// The state of this node's holds on the format version.
#[derive(Debug)]
pub(crate) struct VersionHold {
    file: PathBuf,
    /// In the log's time, so that replaying an old request lifts nothing.
    lifted_until: AtomicU64,
    backup: Mutex<UpgradeBackup>,
}

impl VersionHold {
    pub(crate) fn of(config: &Config) -> Self {
        Self {
            file: file(config),
            lifted_until: AtomicU64::new(0),
            backup: Mutex::new(if config.is_witness() {
                UpgradeBackup::Done
            } else {
                UpgradeBackup::Missing
            }),
        }
    }

    fn backup(&self) -> MutexGuard<'_, UpgradeBackup> {
        self.backup.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// [`FINALISE`] was committed at this time.
    pub(crate) fn lift(&self, at: Millis) {
        self.lifted_until.store(at.0 + LIFTED_FOR.as_millis() as u64, Ordering::Relaxed);
    }

    /// The version has risen. A finalised hold must not stop the next upgrade.
    pub(crate) fn end(&self) {
        if self.lifted_until.swap(0, Ordering::Relaxed) > 0
            && self.file.exists()
            && let Err(error) = std::fs::remove_file(&self.file)
        {
            tracing::warn!(%error, file = %self.file.display(), "this file will also hold the next upgrade");
        }
    }
}

impl Node {
    /// Whether an existing centre writes an older version than this build's. False until the node has caught up.
    pub fn is_upgrading(&self) -> bool {
        self.has_older_data() && self.caught_up.load(Ordering::Acquire)
    }

    fn has_older_data(&self) -> bool {
        (OLDEST_SERVED..NEWEST).contains(&self.version())
    }

    /// Ends the process if the node, which has just caught up, was added to a cluster that it cannot serve.
    pub(crate) fn require_served_version(&self) {
        let version = self.version();
        if version < OLDEST_SERVED {
            tracing::error!(
                version,
                "this release cannot join a cluster of this format version: stop all nodes, upgrade them all, and then start them"
            );
            std::process::exit(3);
        }
    }

    /// The worker that takes backups reports here.
    pub fn set_upgrade_backup(&self, backup: UpgradeBackup) {
        *self.version_hold.backup() = backup;
    }

    /// Whether the version waits for this node's backup.
    pub(crate) fn awaits_backup(&self) -> bool {
        // A restored centre that is being tried out still has the backup that it came from.
        self.has_older_data()
            && !self.is_trial()
            && *self.version_hold.backup() != UpgradeBackup::Done
    }

    /// Whether the operator's file keeps the cluster below the version of this build.
    pub fn holds_version(&self) -> bool {
        self.version() < NEWEST && self.version_hold.file.try_exists().unwrap_or(true)
    }

    /// Whether this node may write what only its own build reads.
    pub(crate) fn is_alone_and_final(&self) -> bool {
        self.is_alone() && !self.holds_version() && !self.awaits_backup()
    }

    /// The versions that this node offers to the cluster.
    pub(crate) fn offered_versions(&self) -> Reads {
        let is_lifted =
            || self.replica.log_time() < self.version_hold.lifted_until.load(Ordering::Relaxed);
        if self.awaits_backup() || self.holds_version() && !is_lifted() {
            Reads { newest: self.version(), ..Reads::HERE }
        } else {
            Reads::HERE
        }
    }

    /// For administrators, who would otherwise wonder why new features are refused.
    pub fn version_hold_warning(&self) -> Option<Diagnostic> {
        let (version, backup) = (self.version(), self.version_hold.backup().clone());
        let held = self.holds_version().then(|| advice_version_held(FILE, version, NEWEST));
        match backup {
            UpgradeBackup::Missing if self.is_trial() => held,
            UpgradeBackup::Failed(why) if self.is_upgrading() => {
                Some(advice_upgrade_backup_failed(version, why))
            }
            UpgradeBackup::Missing if self.is_upgrading() => {
                held.or_else(|| Some(advice_upgrade_backup(version)))
            }
            UpgradeBackup::Missing | UpgradeBackup::Failed(_) | UpgradeBackup::Done => held,
        }
    }
}

tandem_center::diagnostics! {
    advice_upgrade_backup(version):
        "the cluster stays at version {version} until this node has finished its backup",
        "本节点完成备份之前，集群保持在版本 {version}";
    advice_upgrade_backup_failed(version, why):
        "the cluster stays at version {version}, because this node's backup has failed: {why}. Remove the cause, or take a backup elsewhere with `tandem backup`",
        "本节点备份失败，集群因此保持在版本 {version}：{why}。请排除原因，或用 `tandem backup` 备份到其他位置";
    advice_version_held(file, version, newest):
        "{file} keeps the cluster at version {version}, without the features of version {newest}: run `tandem ctl finalise-upgrade` when you no longer need to go back",
        "集群仍保持在版本 {version}，无法使用版本 {newest} 的功能。确认无需回退后，请运维人员运行 `tandem ctl finalise-upgrade`";
}
