//! How a replica is set up, and why it may not start.

use std::collections::{BTreeMap, BTreeSet};
use std::net::SocketAddr;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;
use tandem_cluster::presence::Timing;
use tandem_cluster::records::RecordSink;
use tandem_cluster::store::StoreError;
use tandem_cluster::wire::Secret;
use tandem_cluster::{Millis, NodeId};

use tandem_keyring::Keyring;
use tandem_protocol::metrics::Metrics;
use tandem_settings::clock::unix_ms;

use super::fatal::Fatal;
use super::place::Place;
use crate::directory_lease::DirectoryLease;

/// How a replica is set up.
pub struct ReplicaConfig {
    /// This node; not 0.
    pub node: NodeId,
    /// The voters of a new cluster, this node included, with their cluster addresses. The same on all of them. Used when
    /// the data directory is empty; afterwards the log has the members, and only the addresses are taken from here.
    pub members: BTreeMap<NodeId, Place>,
    /// Members that vote and have no calls. Other members are preferred as the leader.
    pub witnesses: BTreeSet<NodeId>,
    /// This node waits to be added to a cluster that exists, instead of being one of its first
    /// voters. `members` names those that it will answer until it is one.
    pub join: bool,
    /// The code of the last forced recovery of the cluster, if there was one: nodes that do not
    /// know it belong to the cluster as it was before.
    pub recovery: Option<String>,
    /// Where this node listens to the others. A single node does not listen.
    pub listen: Option<SocketAddr>,
    /// The secret that the members share.
    pub secret: Vec<u8>,
    /// A second secret that is also accepted, during a rotation.
    pub other_secret: Option<Vec<u8>>,
    /// The keys of the links. [`Self::keyring`] derives them from the secrets.
    pub keyring: Option<Arc<Keyring>>,
    /// Log, snapshots, cache and records live here. One process at a time.
    pub data: PathBuf,
    /// One step of Raft's clock. 25 ms × 12 by default: see `docs/internals/cluster.md` for what other
    /// values cost.
    pub tick: Duration,
    /// Ticks without a leader before an election; each node waits one to two times this.
    pub election_ticks: usize,
    /// Ticks between heartbeats.
    pub heartbeat_ticks: usize,
    /// How soon nodes miss each other, and how long one acts without the others.
    pub presence: Timing,
    /// How often the cache is written. 1 s by default: longer encodes fewer values, but a restart replays more.
    pub cache_every: Duration,
    /// Entries between two snapshots. 200,000 by default, about the log that a restart replays
    /// in two seconds if the cache is lost.
    pub snapshot_entries: u64,
    /// Entries kept behind a snapshot, for followers that are a little late.
    pub kept_entries: u64,
    /// How long a proposal or a change may take before its outcome is called unknown.
    pub proposal_timeout: Duration,
    /// Writes the machine's record rows; `None` if it has none.
    pub records: Option<Box<dyn RecordSink>>,
    /// The clock that stamps entries, ms since 1970.
    pub clock: Arc<dyn Fn() -> Millis + Send + Sync>,
    /// Where commits, syncs and snapshots are counted.
    pub metrics: Arc<Metrics>,
    /// Whether the data directory may be written: looked at before each write of the log and
    /// after it, before anything is acknowledged.
    pub directory: DirectoryLease,
    /// Called instead of aborting the process, in tests. See [`Fatal`].
    pub fatal: Fatal,
}

impl ReplicaConfig {
    /// A node with default values, which is a single node unless they are changed.
    pub fn new(node: NodeId, data: PathBuf) -> Self {
        Self {
            node,
            members: BTreeMap::new(),
            witnesses: BTreeSet::new(),
            join: false,
            recovery: None,
            listen: None,
            secret: Vec::new(),
            other_secret: None,
            keyring: None,
            data,
            tick: Duration::from_millis(25),
            election_ticks: 12,
            heartbeat_ticks: 3,
            presence: Timing::default(),
            cache_every: Duration::from_secs(1),
            snapshot_entries: 200_000,
            kept_entries: 20_000,
            proposal_timeout: Duration::from_secs(5),
            records: None,
            clock: Arc::new(unix_ms),
            metrics: Arc::default(),
            directory: DirectoryLease::alone(),
            fatal: Arc::new(abort),
        }
    }

    /// The keys of the links, which the other parts of the node share. Set the secrets first.
    pub fn keyring(&mut self) -> Arc<Keyring> {
        let secrets = [&self.secret].into_iter().chain(&self.other_secret).map(Vec::as_slice);
        let secrets: Vec<_> = secrets.filter(|secret| !secret.is_empty()).collect();
        let derive = || Arc::new(Keyring::new(self.node, &secrets, self.recovery.as_deref()));
        Arc::clone(self.keyring.get_or_insert_with(derive))
    }

    /// Takes the shared secret out of this configuration.
    pub(super) fn take_secret(&mut self) -> Secret {
        let mut secret = Secret::new(std::mem::take(&mut self.secret));
        if let Some(other) = self.other_secret.take() {
            secret = secret.or(other);
        }
        match &self.recovery {
            Some(code) => secret.since_recovery(code),
            None => secret,
        }
    }
}

impl std::fmt::Debug for ReplicaConfig {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        // Not the secret.
        f.debug_struct("ReplicaConfig")
            .field("node", &self.node)
            .field("members", &self.members)
            .field("data", &self.data)
            .finish_non_exhaustive()
    }
}

fn abort(why: &str) {
    tracing::error!(why, "the replica cannot go on; the process ends");
    std::process::abort();
}

/// Why a replica does not start. Each message says what to do.
#[derive(Debug, thiserror::Error)]
pub enum StartError {
    /// The data directory cannot be used.
    #[error(transparent)]
    Store(#[from] StoreError),
    /// Raft cannot start from what the directory holds.
    #[error(transparent)]
    Driver(#[from] tandem_cluster::StartError),
    /// Neither this node nor an address to listen on is among the members.
    #[error("node {node} is not among the members {members:?}; add it, or set join")]
    NotMember { node: NodeId, members: Vec<NodeId> },
    /// The directory went through a recovery that the configuration does not know of.
    #[error(
        "this directory belongs to a cluster that was recovered; set [cluster] recovery = \"{code}\" \
         on all its nodes"
    )]
    Recovered { code: String },
    /// The directory is from before the recovery.
    #[error(
        "this directory belongs to the cluster as it was before the recovery that [cluster] recovery \
         names, and must not be mixed with what it became: move the directory away, and let the \
         node join anew; or leave out recovery, if this is not the recovered cluster"
    )]
    BeforeRecovery,
    /// A new directory would begin another cluster of the same name.
    #[error("a cluster that was recovered exists already: a node with a new directory joins it")]
    BeginsAnew,
    /// The other nodes have refused the directory for good.
    #[error("{why}. This data directory is not used again, unless you delete {file}")]
    Refused { why: String, file: PathBuf },
    /// Several members need an address and a secret.
    #[error("a cluster of several nodes needs {0}")]
    Missing(&'static str),
    /// The address cannot be listened on.
    #[error("cannot listen on {address}: {error}")]
    Listen { address: SocketAddr, error: std::io::Error },
    /// A thread cannot be started.
    #[error("no thread for the replica: {0}")]
    Thread(std::io::Error),
    /// The newest snapshot is not readable by this machine.
    #[error("the snapshot at {index} cannot be restored: {error}")]
    Restore { index: u64, error: super::RestoreError },
}
