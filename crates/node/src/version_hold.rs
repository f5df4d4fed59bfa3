//! An operator's hold on the format version, which keeps the way back from an upgrade open.
//!
//! The hold is a file, because the old build must be able to start beside it, and can read no new key, flag or command. A node
//! with that file says that it reads only the present version, so one such node holds the whole cluster.

use std::path::PathBuf;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use tandem_center::diagnostic::Diagnostic;
use tandem_center::version::{NEWEST, Reads};
use tandem_center::{Command, Millis};
use tandem_settings::config::Config;

use crate::node::Node;

/// In the data directory.
const FILE: &str = "hold-version";

/// How long a request to finalise lifts the holds. If some node is not upgraded, they then apply again.
pub const LIFTED_FOR: Duration = Duration::from_secs(5);

/// Asks all nodes to lift their holds. Every build reads it, and it changes no state, because it names no nodes.
pub const FINALISE: Command = Command::Agree { version: NEWEST, nodes: Vec::new() };

/// See the file.
#[derive(Debug)]
pub(crate) struct VersionHold {
    file: PathBuf,
    /// In the log's time, so that replaying an old request lifts nothing.
    lifted_until: AtomicU64,
}

impl VersionHold {
    pub(crate) fn of(config: &Config) -> Self {
        Self { file: config.node.data.join(FILE), lifted_until: AtomicU64::new(0) }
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
    /// Whether this node keeps the cluster below the version of its build.
    pub fn holds_version(&self) -> bool {
        self.version() < NEWEST && self.version_hold.file.try_exists().unwrap_or(true)
    }

    /// Whether this node may write what only its own build reads.
    pub(crate) fn is_alone_and_final(&self) -> bool {
        self.is_alone() && !self.holds_version()
    }

    /// The versions that this node offers to the cluster.
    pub(crate) fn offered_versions(&self) -> Reads {
        let is_lifted =
            || self.replica.log_time() < self.version_hold.lifted_until.load(Ordering::Relaxed);
        if self.holds_version() && !is_lifted() {
            Reads { newest: self.version(), ..Reads::HERE }
        } else {
            Reads::HERE
        }
    }

    /// For administrators, who would otherwise wonder why new features are refused.
    pub fn version_hold_warning(&self) -> Option<Diagnostic> {
        self.holds_version().then(|| advice_version_held(FILE, self.version(), NEWEST))
    }
}

tandem_center::diagnostics! {
    advice_version_held(file, version, newest):
        "{file} keeps the cluster at version {version}, without the features of version {newest}: run `tandem ctl finalise-upgrade` when you no longer need to go back",
        "集群仍保持在版本 {version}，无法使用版本 {newest} 的功能。确认无需回退后，请运维人员运行 `tandem ctl finalise-upgrade`";
}
