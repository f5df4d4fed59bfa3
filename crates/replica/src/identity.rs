//! Stores the identity of the data directory, and decides for all links which peers are admitted.
//!
//! Owns the files and the lock around [`tandem_cluster::identity`]. What goes over a connection is in `links::introduction`.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard, PoisonError};

use tandem_cluster::identity::{
    Beginning, Card, ClusterId, Direction, Gate, Identity, Liveness, Refusal, Run, View,
};
use tandem_cluster::presence::Moment;
use tandem_cluster::store::{StoreError, write_durably};
use tandem_cluster::{Driver, EngineLog, Log, NodeId};
use tandem_keyring::Keyring;
use tokio::sync::watch;

use super::config::{ReplicaConfig, StartError};
use super::founding::founders;
use super::handle::ReplicaHandle;
use super::machine::Machine;
use super::presence::moment;

/// In the replica's folder.
const FILE: &str = "identity";

/// Holds the reason why the directory must not be used again.
const REFUSED_FILE: &str = "refused";

/// A refusal holds for this long after its last repetition. Nodes dial five times a second.
const REFUSAL_MS: Moment = 2_000;

/// Decides which peers are admitted; see the module documentation.
#[derive(Debug)]
pub(crate) struct Admission {
    data: PathBuf,
    gate: Mutex<Gate>,
    /// What the file holds. It has a lock of its own, so that a slow disk does not hold up the open links.
    saved: Mutex<Identity>,
    /// The last refusal between this node and each other, and its time.
    refusals: Mutex<BTreeMap<NodeId, (String, Moment)>>,
    given_up: watch::Sender<Option<String>>,
}

impl<M: Machine> ReplicaHandle<M> {
    /// Why this node refuses others, or is refused by them.
    pub fn refusals(&self) -> BTreeSet<String> {
        self.records.common.admission.refusals().into_iter().map(|(_, why)| why).collect()
    }

    /// A reachable node that runs release 1.0 or an earlier one. Those present no identity card.
    pub fn peer_of_earlier_release(&self) -> Option<NodeId> {
        let admitted = lock(&self.records.common.admission.gate).admitted();
        admitted
            .into_iter()
            .find(|(node, run)| run.is_none() && self.hears(*node))
            .map(|(node, _)| node)
    }

    /// Ends, with the cause, when the cluster has refused this node's data directory for good. The node must then stop.
    pub async fn refused(&self) -> String {
        let mut given_up = self.records.common.admission.given_up.subscribe();
        let why = given_up.wait_for(Option::is_some).await.ok().and_then(|why| why.clone());
        why.expect("this handle keeps the sender")
    }
}

impl Admission {
    /// Counts this start on disk. A new log must not have begun yet.
    pub(crate) fn start(config: &ReplicaConfig, log: &EngineLog) -> Result<Self, StartError> {
        let file = config.data.join(REFUSED_FILE);
        if let Some(why) = read(&file)? {
            return Err(StartError::Refused { why: why.trim().to_owned(), file });
        }
        let token = rand::random_range(1..=u64::MAX);
        let beginning = if !log.is_new() && !log.membership().conf_state.voters.is_empty() {
            let members = log.membership().conf_state;
            let is_alone = members.voters == [config.node] && members.learners.is_empty();
            Beginning::Continues { log_end: log.last_index(), is_alone }
        } else if log.is_new() && !config.join {
            Beginning::Founds(new_cluster(config, token))
        } else {
            Beginning::Joins
        };
        let identity = Identity::at_start(load(&config.data)?, beginning, token);
        save(&config.data, &identity)?;
        Ok(Self::new(config.node, &config.data, identity))
    }

    /// With an identity that the folder `data` already holds.
    pub(crate) fn new(node: NodeId, data: &Path, identity: Identity) -> Self {
        Self {
            data: data.to_owned(),
            gate: Gate::new(node, identity.clone(), moment()).into(),
            saved: identity.into(),
            refusals: Mutex::default(),
            given_up: watch::Sender::new(None),
        }
    }

    pub(crate) fn set_view(&self, view: View) {
        lock(&self.gate).set_view(view);
    }

    pub(crate) fn card(&self, to: NodeId) -> Card {
        lock(&self.gate).card(to)
    }

    /// Decides, and drops the datagram keys of each process that loses its place.
    pub(crate) fn admit(
        &self,
        peer: (NodeId, Option<&Card>),
        direction: Direction,
        liveness: Liveness,
        keyring: &Keyring,
    ) -> io::Result<Option<Refusal>> {
        let mut gate = lock(&self.gate);
        let before = gate.admitted();
        let refusal = gate.admit(moment(), peer, direction, liveness).err();
        let replaced = before.into_iter().filter(|(node, run)| !gate.is_admitted(*node, *run));
        replaced.for_each(|(node, _)| keyring.forget(node));
        drop(gate);
        self.save_changes().map(|()| refusal)
    }

    /// On a full disk links still open, unless a restart would forget the cluster.
    fn save_changes(&self) -> io::Result<()> {
        let mut saved = lock(&self.saved);
        let identity = lock(&self.gate).identity().clone();
        if identity == *saved {
            return Ok(());
        }
        match save(&self.data, &identity) {
            Ok(()) => *saved = identity,
            Err(error) if identity.cluster != saved.cluster => return Err(io::Error::other(error)),
            Err(error) => tracing::warn!(%error, "the identity of a member is not saved"),
        }
        Ok(())
    }

    /// Does this unless another process has taken the peer's place. None can take it meanwhile.
    pub(crate) fn while_admitted<T>(
        &self,
        node: NodeId,
        run: Option<Run>,
        act: impl FnOnce() -> T,
    ) -> io::Result<T> {
        let gate = lock(&self.gate);
        let replaced = || io::Error::other("another process is this node now");
        gate.is_admitted(node, run).then(act).ok_or_else(replaced)
    }

    /// Notes a refusal, by either side. Returns whether it is new.
    pub(crate) fn note(&self, node: NodeId, why: &str) -> bool {
        let now = moment();
        let before = lock(&self.refusals).insert(node, (why.to_owned(), now));
        before.is_none_or(|(before, at)| before != why || now.saturating_sub(at) >= REFUSAL_MS)
    }

    /// The refusals that hold now.
    pub(crate) fn refusals(&self) -> Vec<(NodeId, String)> {
        let (mut refusals, now) = (lock(&self.refusals), moment());
        refusals.retain(|_, (_, at)| now.saturating_sub(*at) < REFUSAL_MS);
        refusals.iter().map(|(node, (why, _))| (*node, why.clone())).collect()
    }

    /// Marks the directory as refused, so that a restart by a service manager is not admitted while the real node is down.
    pub(crate) fn give_up(&self, why: String) {
        let _one_writer = lock(&self.saved);
        if self.given_up.borrow().is_some() {
            return;
        }
        tracing::error!(why, "the cluster has refused this node, which stops");
        if let Err(error) = write_durably(&self.data.join(REFUSED_FILE), &[why.as_bytes(), b"\n"]) {
            tracing::error!(%error, "the refusal is not saved: do not start this node again");
        }
        self.given_up.send_replace(Some(why));
    }
}

/// What the log and Raft say now.
pub(crate) fn view(driver: &Driver<EngineLog>) -> View {
    let membership = driver.log().membership();
    View {
        voters: membership.conf_state.voters,
        learners: membership.conf_state.learners,
        index: membership.index,
        has_leader: driver.role().leader.is_some(),
    }
}

/// The operator has declared this directory authoritative, even if other nodes have refused it.
pub(crate) fn after_recovery(data: &Path) -> Result<(), StoreError> {
    if let Some(mut identity) = load(data)? {
        identity.forget_peers();
        save(data, &identity)?;
    }
    let path = data.join(REFUSED_FILE);
    match std::fs::remove_file(&path) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => {
            Err(StoreError::Disk { path, error })
        }
        Ok(()) | Err(_) => Ok(()),
    }
}

/// All founders have seen the same tokens. Several that start without asking each other have nothing to agree on.
fn new_cluster(config: &ReplicaConfig, token: u64) -> ClusterId {
    let agreed = founders(&config.data).into_iter().reduce(u64::wrapping_add);
    let id = if config.members.len() > 1 { agreed } else { Some(token) };
    id.map_or(ClusterId::LEGACY, |id| ClusterId { id, founded_at: (config.clock)() })
}

fn read(path: &Path) -> Result<Option<String>, StoreError> {
    match std::fs::read_to_string(path) {
        Ok(text) => Ok(Some(text)),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        Err(error) => Err(StoreError::Disk { path: path.to_owned(), error }),
    }
}

fn load(data: &Path) -> Result<Option<Identity>, StoreError> {
    let path = data.join(FILE);
    let parsed = read(&path)?.map(|text| serde_json::from_str(&text)).transpose();
    parsed.map_err(|error| StoreError::Damaged { path, why: error.to_string() })
}

fn save(data: &Path, identity: &Identity) -> Result<(), StoreError> {
    let path = data.join(FILE);
    let bytes = serde_json::to_vec(identity).expect("it has only numbers");
    write_durably(&path, &[&bytes]).map_err(|error| StoreError::Disk { path, error })
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
