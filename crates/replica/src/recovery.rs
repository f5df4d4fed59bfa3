//! The forced recovery of a stopped node's directory; see [`tandem_cluster::recovery`].
//!
//! Enforces the order: first the recovery code locks out the members of the old cluster, then the log gets the new voters.
//! After an interruption in between, the node talks to no old member, and the recovery can be started again.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use tandem_cluster::records::Records;
use tandem_cluster::recovery::{self, Found, RecoveryError};
use tandem_cluster::store::{Store, StoreError};
use tandem_cluster::{EngineLog, Index, LogError, NodeId};

/// A stopped node's directory, held until this is dropped.
pub struct Recovery {
    data: PathBuf,
    store: Store,
    log: EngineLog,
}

impl std::fmt::Debug for Recovery {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Recovery").field("store", &self.store).finish_non_exhaustive()
    }
}

/// Why a directory is not recovered. Nothing was changed then.
#[derive(Debug, thiserror::Error)]
pub enum RecoverError {
    /// The directory does not exist.
    #[error("{0} is no data directory of a node")]
    Missing(PathBuf),
    /// It cannot be used, for example because its node is running.
    #[error(transparent)]
    Store(#[from] StoreError),
    /// Its log does not allow this recovery.
    #[error(transparent)]
    Log(#[from] RecoveryError),
}

impl From<LogError> for RecoverError {
    fn from(error: LogError) -> Self {
        Self::Log(error.into())
    }
}

impl Recovery {
    /// Opens and locks this node's directory.
    pub fn open(data: &Path, node: NodeId) -> Result<Self, RecoverError> {
        // Opening would create one.
        if !data.join("log").is_dir() {
            return Err(RecoverError::Missing(data.to_owned()));
        }
        let store = Store::open(data, node)?;
        let (log, _) = EngineLog::open(&store.log())?;
        Ok(Self { data: data.to_owned(), store, log })
    }

    /// What the log says.
    pub fn found(&self) -> Result<Found, RecoverError> {
        Ok(recovery::look(&self.log)?)
    }

    /// The last index in the records; none if they cannot be read.
    pub fn recorded(&self) -> Option<Index> {
        Records::applied_at(&self.store.records()).ok()
    }

    /// Whether these nodes may become the cluster.
    pub fn check(&self, survivors: &BTreeSet<NodeId>) -> Result<(), RecoverError> {
        Ok(recovery::check(&self.log, survivors)?)
    }

    /// Makes these nodes the cluster. They recognise each other by this code.
    pub fn perform(mut self, survivors: &BTreeSet<NodeId>, code: &str) -> Result<(), RecoverError> {
        self.check(survivors)?;
        self.store.recovered(code)?;
        super::identity::after_recovery(&self.data)?;
        Ok(recovery::recover(&mut self.log, survivors)?)
    }
}
