//! Removes erased data from the replica's files: the log, the snapshots, the cache and the database.
//!
//! Each step is short, and passes through the Raft thread to the background writer like all other writing.

use std::time::{Duration, Instant};

use tandem_cluster::Index;
use tandem_cluster::log::Log as _;
use tandem_cluster::records::PurgeStep;
use tokio::sync::oneshot;

use crate::background_writer::{BackgroundWriter, Job};
use crate::handle::{Input, ReplicaHandle};
use crate::machine::Machine;
use crate::thread::RaftThread;

/// Between two steps, so that new rows are written first.
const PAUSE: Duration = Duration::from_millis(10);

/// How long one step waits for a snapshot or for readers.
const WAIT_MAX: Duration = Duration::from_secs(30);

/// The next part of a purge.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Step {
    /// Starts a snapshot, after which the log is compacted through this index.
    Snapshot(Index),
    /// Waits for that, and then rewrites the log's files and the cache.
    Log(Index),
    Records(PurgeStep),
}

/// Gets the next step, or why the purge cannot continue now.
pub(crate) type Reply = oneshot::Sender<Result<Option<Step>, String>>;

impl<M: Machine> ReplicaHandle<M> {
    /// Removes the content of the entries through this index from this node's disk, unless a row or the state still has it.
    /// A follower that lacks one of them needs a snapshot afterwards.
    ///
    /// # Errors
    /// Why it is not complete. It may be repeated.
    pub async fn purge(&self, through: Index) -> Result<(), String> {
        let (mut step, mut since) = (Step::Snapshot(through), Instant::now());
        loop {
            let (reply, answer) = oneshot::channel();
            drop(self.send(Input::Purge(step, reply)));
            let Some(next) = answer.await.map_err(|_| "the node is stopping")?? else {
                return Ok(());
            };
            if next != step || matches!(next, Step::Records(PurgeStep::FullText { .. })) {
                (step, since) = (next, Instant::now());
            } else if since.elapsed() > WAIT_MAX {
                return Err(match step {
                    Step::Snapshot(_) | Step::Log(_) => {
                        "the log is not compacted: a snapshot has failed, or a node is catching up"
                    }
                    Step::Records(_) => "a long query or a backup holds the write-ahead log",
                }
                .to_owned());
            }
            tokio::time::sleep(PAUSE).await;
        }
    }
}

impl<M: Machine> RaftThread<M> {
    pub(crate) fn purge(&mut self, step: Step, reply: Reply) {
        let first = self.driver.log().first_index();
        let answer = match step {
            _ if self.state.disk_full => Err("the disk is full".to_owned()),
            Step::Snapshot(through) => {
                self.state.compact_through = through;
                if first <= through && self.state.snapshot_under_way {
                    // That one may be older than the erasure.
                    Ok(Some(step))
                } else {
                    if first <= through {
                        self.snapshot();
                    }
                    Ok(Some(Step::Log(through)))
                }
            }
            Step::Log(through) if first <= through => Ok(Some(step)),
            Step::Log(_) | Step::Records(_) => {
                return self.background.give(Job::Purge(step, reply));
            }
        };
        drop(reply.send(answer));
    }
}

impl BackgroundWriter {
    /// Fails only if the log cannot be written, which ends the node.
    pub(crate) fn purge(&mut self, step: Step, reply: Reply) -> Result<(), String> {
        let next = match (step, &mut self.records) {
            (Step::Records(step), Some(records)) => records.purge(step),
            (Step::Records(_), None) => Ok(None),
            (Step::Snapshot(_) | Step::Log(_), _) => {
                self.purger.purge_all().map_err(|error| error.to_string())?;
                self.cache = self.cache.take().and_then(|cache| {
                    let given_up =
                        |error| tracing::warn!(%error, "the cache is given up until a restart");
                    cache
                        .rewritten()
                        .and_then(|cache| cache.flush().map(|()| cache))
                        .map_err(given_up)
                        .ok()
                });
                Ok(Some(PurgeStep::FIRST))
            }
        };
        drop(reply.send(next.map(|next| next.map(Step::Records))));
        Ok(())
    }
}
