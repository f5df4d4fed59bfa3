//! Brings data of format versions 3 to 5 to the newest version, before a node starts its actors, workers and routes.
//!
//! Only the replica runs meanwhile. The nodes of a stopped cluster have different snapshots and different ends of the log,
//! so none can convert its own folder and be sure of the same result as the others. Instead, Raft first brings them to the
//! same entry, and the conversion is one more entry, [`Command::Agree`].
//!
//! A new cluster takes the same way, because every log begins at the oldest version. Only the program uses this crate.

use std::path::Path;
use std::time::Duration;

use tandem_center::version::{OLDEST_SERVED, Reads};
use tandem_center::{Center, Command, NodeId};
use tandem_replica::{Machine, ReplicaHandle};
use tokio::time::{Instant, sleep, timeout};

/// The pause between two rounds: short while nodes start together, and longer later.
const PAUSES: (Duration, Duration) = (Duration::from_millis(5), Duration::from_millis(250));

/// How long a round waits for the leader. The next round then tries again.
const LEADER_TIMEOUT: Duration = Duration::from_secs(2);

/// From the conversion to the snapshot that drops the old entries. Until then, the other nodes can catch up from the log.
const SNAPSHOT_AFTER: Duration = Duration::from_secs(5);

/// Why the node must not start.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum MigrateError {
    /// A rolling upgrade from a version that this release cannot serve.
    #[error(
        "the cluster has format version {version}, and node {node} still runs an earlier release. A rolling upgrade needs \
         version {OLDEST_SERVED} or later: stop all nodes, upgrade them all, and then start them. Nothing was converted"
    )]
    EarlierRelease { version: u8, node: u64 },
    /// The cluster has removed this node.
    #[error("this node was removed from its cluster: empty its data directory, and add it again")]
    Removed,
    /// The cluster does not admit this data directory.
    #[error("{0}")]
    Refused(String),
}

/// The conversion at one node.
#[derive(Debug)]
pub struct Migration<'a, M: Machine> {
    /// This node.
    pub node: NodeId,
    /// Its running replica.
    pub replica: &'a ReplicaHandle<M>,
    /// Finds the state in the replica's machine.
    pub center: fn(&M) -> &Center,
    /// While this file exists, the conversion does not wait for voters that are down. They cannot be removed before it.
    pub without_missing: &'a Path,
}

/// What a node does next, once it has caught up.
#[derive(Debug, PartialEq, Eq)]
enum Step {
    /// Say which versions this build reads.
    Offer,
    /// These voters have not made their offer.
    WaitFor(Vec<NodeId>),
    /// All voters read this version.
    Agree(u8),
}

impl<M: Machine> Migration<'_, M> {
    /// Returns when the state and the rows have a version that a node serves, however long that takes. A node that is still
    /// to be added has no data, and returns at once.
    ///
    /// `prepare` runs before this node agrees to convert a centre's data. If it returns an obstacle, it is called again
    /// later, and the whole cluster waits. `report` is told the reason for each wait.
    ///
    /// # Errors
    /// Waiting would not help.
    pub async fn run<F: Future<Output = Result<(), String>>>(
        &self,
        prepare: impl Fn() -> F,
        report: impl Fn(String),
    ) -> Result<(), MigrateError> {
        if self.is_done() || self.replica.status().members.voters.is_empty() {
            return Ok(());
        }
        let begun = Instant::now();
        while !self.is_done() {
            tokio::select! {
                why = self.replica.refused() => return Err(MigrateError::Refused(why)),
                why = self.round(&prepare) => why?.into_iter().for_each(&report),
            }
            if !self.is_done() {
                sleep((begun.elapsed() / 50).clamp(PAUSES.0, PAUSES.1)).await;
            }
        }
        // This fails for quarantined rows, which the running node repairs.
        let _quarantined = self.replica.recorded(self.read(Center::index)).await;
        let replica = self.replica.clone();
        tokio::spawn(async move {
            sleep(SNAPSHOT_AFTER).await;
            replica.snapshot_soon();
        });
        Ok(())
    }

    /// Takes the next step, or returns why it cannot.
    async fn round<F: Future<Output = Result<(), String>>>(
        &self,
        prepare: &impl Fn() -> F,
    ) -> Result<Option<String>, MigrateError> {
        if self.replica.is_removed() {
            return Err(MigrateError::Removed);
        }
        // A folder of version 6 or 7 can begin with older entries, so only the end of the log tells its version.
        if !self.catch_up().await {
            return Ok(Some(self.with_link_failures("no leader: start all nodes".to_owned())));
        }
        let version = self.read(Center::version);
        if version >= OLDEST_SERVED {
            return Ok(None);
        }
        if let Some(node) = self.replica.peer_of_earlier_release() {
            return Err(MigrateError::EarlierRelease { version, node });
        }
        let status = self.replica.status();
        let has_data = !self.read(|center| center.directory().is_unset());
        // A new cluster has nothing to back up, so its leader does not wait for the other founders.
        let voters = match (has_data, status.role.leading) {
            (true, _) => self.awaited(status.members.voters.iter().copied().map(NodeId).collect()),
            (false, true) => vec![self.node],
            (false, false) => return Ok(None),
        };
        let command = match self.read(|center| next_step(center, self.node, &voters)) {
            Step::Offer => {
                if has_data && let Err(obstacle) = prepare().await {
                    return Ok(Some(obstacle));
                }
                offer(self.node)
            }
            Step::WaitFor(nodes) => {
                let nodes = Vec::from_iter(nodes.iter().map(ToString::to_string)).join(", ");
                let why = format!(
                    "the data has format version {version}, and is converted when all voters run this release and have a \
                     backup. Still missing: {nodes}. If a missing machine is gone for good, create the file {}",
                    self.without_missing.display()
                );
                return Ok(Some(self.with_link_failures(why)));
            }
            // The operator's file may be at any node.
            Step::Agree(version)
                if status.role.leading || voters.len() < status.members.voters.len() =>
            {
                Command::Agree { version, nodes: voters }
            }
            Step::Agree(_) => return Ok(None),
        };
        let bytes = command.encode(version).expect("every version has these two commands");
        Ok(match timeout(LEADER_TIMEOUT, self.replica.propose(bytes)).await {
            Ok(Err(error)) => Some(error.to_string()),
            // The next round sees whether it was committed.
            Ok(Ok(_)) | Err(_) => None,
        })
    }

    /// The voters that must agree: all, or by the operator's choice those that are up, if they are a majority.
    fn awaited(&self, voters: Vec<NodeId>) -> Vec<NodeId> {
        let is_up = |node: &NodeId| *node == self.node || self.replica.hears(node.0);
        let up = Vec::from_iter(voters.iter().copied().filter(is_up));
        if up.len() * 2 > voters.len() && self.without_missing.exists() { up } else { voters }
    }

    async fn catch_up(&self) -> bool {
        self.replica.status().role.leader.is_some()
            && matches!(timeout(LEADER_TIMEOUT, self.replica.read_linear(|_| ())).await, Ok(Ok(())))
    }

    fn with_link_failures(&self, why: String) -> String {
        let failures = self.replica.link_failures().into_iter();
        failures.fold(why, |why, (node, cause)| {
            format!("{why}; no link to node {node}, because {cause}")
        })
    }

    fn is_done(&self) -> bool {
        self.read(Center::version) >= OLDEST_SERVED
    }

    fn read<T>(&self, look: impl FnOnce(&Center) -> T) -> T {
        self.replica.read_local(|machine| look((self.center)(machine)))
    }
}

/// The node speaks as a witness, because it cannot take calls yet. Saying that it is up would give it those of lost nodes.
/// Its first `NodeUp` ends that role.
fn offer(node: NodeId) -> Command {
    Command::Reads { node, reads: Reads::HERE, witness: true }
}

fn next_step(center: &Center, own: NodeId, voters: &[NodeId]) -> Step {
    // An offer of version 6 is left from release 1.0.0, which took no backup.
    let offered = |node: &NodeId| {
        center.node(*node).map(|node| node.reads.newest).filter(|newest| *newest > OLDEST_SERVED)
    };
    if offered(&own).is_none() {
        return Step::Offer;
    }
    match voters.iter().map(offered).min().flatten() {
        Some(version) => Step::Agree(version),
        None => {
            Step::WaitFor(voters.iter().copied().filter(|node| offered(node).is_none()).collect())
        }
    }
}

#[cfg(test)]
mod tests {
    use tandem_center::Millis;
    use tandem_center::version::{NEWEST, OLDEST};

    use super::*;

    const VOTERS: [NodeId; 3] = [NodeId(1), NodeId(2), NodeId(3)];

    #[test]
    fn every_old_version_rises_once_all_voters_have_made_their_offer() {
        for version in OLDEST..OLDEST_SERVED {
            // Node 1 was running, node 2 had been lost, and node 3 is unknown.
            let mut center = Center::new();
            center.begin(version);
            give(&mut center, &up(VOTERS[0]));
            give(&mut center, &Command::NodeLost { node: VOTERS[1], silent_ms: 0 });
            for (done, node) in VOTERS.into_iter().enumerate() {
                assert_eq!(next_step(&center, node, &VOTERS), Step::Offer);
                give(&mut center, &offer(node));
                let missing = VOTERS[done + 1..].to_vec();
                let step =
                    if missing.is_empty() { Step::Agree(NEWEST) } else { Step::WaitFor(missing) };
                assert_eq!(next_step(&center, node, &VOTERS), step);
            }
            give(&mut center, &Command::Agree { version: NEWEST, nodes: VOTERS.to_vec() });
            assert_eq!(center.version(), NEWEST);
            assert_eq!(VOTERS.map(|node| center.is_up(node)), [true, false, false]);
            give(&mut center, &up(VOTERS[1]));
            assert!(!center.node(VOTERS[1]).unwrap().witness);
        }
    }

    #[test]
    fn an_offer_of_release_1_does_not_count() {
        let (mut center, [own, other, _]) = (Center::new(), VOTERS);
        let reads = Reads { oldest: OLDEST, newest: OLDEST_SERVED };
        give(&mut center, &Command::Reads { node: other, reads, witness: true });
        give(&mut center, &offer(own));
        assert_eq!(next_step(&center, own, &[own, other]), Step::WaitFor(vec![other]));
        assert_eq!(next_step(&center, other, &[own, other]), Step::Offer);
    }

    fn up(node: NodeId) -> Command {
        Command::NodeUp { node, homes: Vec::new(), sockets_are_lost: true }
    }

    /// Applies a command as it is read from the log.
    fn give(center: &mut Center, command: &Command) {
        let command = Command::decode(&command.encode(center.version()).unwrap()).unwrap();
        center.apply(center.index() + 1, Millis(1), command).unwrap();
    }
}
