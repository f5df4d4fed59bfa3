//! The background writer: a thread for the writes that may lag behind the log.
//!
//! Owns the cache, the records and the snapshot files. Each job completes before the next begins. Records are written
//! before the cache, so that the cache is never ahead of them. A snapshot is reported only when it and all records up to it
//! are synced, because the log is then compacted behind it.
//!
//! It continues if the cache or a snapshot cannot be written, since the log has their data. A panic or a disk failure under
//! the records is fatal. [`Writer`] handles damaged records.

use tandem_cluster::cache::{Cache, Change, Mark};
use tandem_cluster::log::Purger;
use tandem_cluster::records::Rows;
use tandem_cluster::snapshot::SnapshotFiles;
use tandem_cluster::store::StoreError;
use tandem_cluster::{Index, ProposalId, Snapshot};

use super::directory_lease::LEASE_OVER;
use super::fatal::{Fatal, run_or_fail};
use super::records::{RepairStep, Writer};
use crate::directory_lease::DirectoryLease;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::mpsc::{Receiver, SyncSender, sync_channel};
use std::thread::JoinHandle;

/// Queued jobs. The Raft thread sends new changes only when the queue is empty, so few are needed. It blocks on a full queue.
const JOBS_MAX: usize = 8;

/// What the background writer is asked to do.
pub(super) enum Job {
    /// Write the rows up to an index, pausing at each marker for the comparisons that wait there.
    Records { rows: Vec<Rows>, markers: Vec<(Index, ProposalId)>, through: Index },
    /// Write what changed in the state up to the mark.
    Cache { changes: Vec<Change>, mark: Mark },
    /// Take a step of a repair.
    Repair(RepairStep),
    /// Make a snapshot durable.
    Snapshot { snapshot: Snapshot, state: Vec<u8> },
    /// The log was compacted: delete the files that only the old log needed.
    Compacted { snapshot: Index },
    /// The state was replaced by a snapshot from another node.
    Restored { snapshot: Index },
    /// Take a step of removing erased data from the disk.
    Purge(crate::purge::Step, crate::purge::Reply),
    /// End.
    Stop,
}

/// Reports a written snapshot to the Raft thread; `None` if it could not be written.
pub(super) type Done = Box<dyn Fn(Option<Snapshot>) + Send>;

/// What the background writer works with.
pub(super) struct BackgroundWriter {
    pub(super) cache: Option<Cache>,
    pub(super) records: Option<Writer>,
    pub(super) files: SnapshotFiles,
    pub(super) purger: Purger,
    pub(super) fatal: Fatal,
    pub(super) directory: DirectoryLease,
}

/// The Raft thread's handle to the background writer.
pub(super) struct BackgroundWriterHandle {
    jobs: SyncSender<Job>,
    waiting: Arc<AtomicUsize>,
    thread: JoinHandle<()>,
}

impl BackgroundWriter {
    /// Starts the thread, which calls `done` with the result of each snapshot.
    pub(super) fn start(self, done: Done) -> std::io::Result<BackgroundWriterHandle> {
        let (jobs, receiver) = sync_channel(JOBS_MAX);
        let waiting = Arc::new(AtomicUsize::new(0));
        let counted = Arc::clone(&waiting);
        let fatal = Arc::clone(&self.fatal);
        let run = move || run_or_fail("writer", &fatal, || self.run(&receiver, &counted, &done));
        let thread = std::thread::Builder::new().name("writer".to_owned()).spawn(run)?;
        Ok(BackgroundWriterHandle { jobs, waiting, thread })
    }

    fn run(
        mut self,
        jobs: &Receiver<Job>,
        waiting: &AtomicUsize,
        done: &Done,
    ) -> Result<(), String> {
        let result = self.serve(jobs, waiting, done);
        self.directory.clone().close(self);
        result
    }

    fn serve(
        &mut self,
        jobs: &Receiver<Job>,
        waiting: &AtomicUsize,
        done: &Done,
    ) -> Result<(), String> {
        while let Ok(job) = jobs.recv() {
            if !self.directory.holds() {
                return Err(LEASE_OVER.to_owned());
            }
            match job {
                Job::Records { rows, markers, through } => {
                    if let Some(records) = &mut self.records {
                        records.write(rows, &markers, through).map_err(text)?;
                    }
                }
                Job::Cache { changes, mark } => self.keep(&changes, mark),
                Job::Repair(step) => {
                    if let Some(records) = &mut self.records {
                        records.repair(step).map_err(text)?;
                    }
                }
                Job::Snapshot { snapshot, state } => done(self.snapshot(snapshot, &state)?),
                Job::Compacted { snapshot } => self.compacted(snapshot)?,
                Job::Restored { snapshot } => self.restored(snapshot)?,
                Job::Purge(step, reply) => self.purge(step, reply)?,
                Job::Stop => break,
            }
            waiting.fetch_sub(1, Ordering::Release);
        }
        Ok(())
    }

    fn keep(&mut self, changes: &[Change], mark: Mark) {
        if let Some(cache) = self.cache.take() {
            // Flushed here, so that no thread of sled writes after the directory's lease has ended.
            match cache.write(changes, mark).and_then(|()| cache.flush()) {
                Ok(()) => self.cache = Some(cache),
                Err(error) => {
                    // Nothing depends on it: the next start rebuilds the state from snapshot and
                    // log.
                    tracing::warn!(%error, "the cache cannot be written and is given up until a restart");
                    if let Err(error) = cache.remove() {
                        tracing::warn!(%error, "what the cache had cannot be removed");
                    }
                }
            }
        }
    }

    /// The snapshot, once it is durable; `None` if it could not be written.
    fn snapshot(&mut self, snapshot: Snapshot, state: &[u8]) -> Result<Option<Snapshot>, String> {
        if let Some(records) = &mut self.records
            && !records.sync().map_err(text)?
        {
            // The log has the only copy of the rows that could not be written.
            return Ok(None);
        }
        match self.files.write(&snapshot, state) {
            Ok(()) => Ok(Some(snapshot)),
            Err(error) => {
                // The log is not compacted then, so that nothing is lost by going on.
                tracing::error!(%error, "a snapshot cannot be written; the log grows until it can");
                Ok(None)
            }
        }
    }

    fn compacted(&mut self, snapshot: Index) -> Result<(), String> {
        self.files.remove_before(snapshot).map_err(text)?;
        self.purger.purge().map_err(|error| error.to_string())
    }

    fn restored(&mut self, snapshot: Index) -> Result<(), String> {
        if let Some(records) = &mut self.records {
            records.restored(snapshot, &self.files.records_path(snapshot)).map_err(text)?;
        }
        if let Some(cache) = self.cache.take() {
            let path = cache.path().to_owned();
            drop(cache);
            self.cache = Cache::wiped(&path)
                .map_err(|error| tracing::warn!(%error, "the cache cannot be wiped"))
                .ok();
        }
        self.files.remove_before(snapshot).map_err(text)
    }
}

fn text(error: StoreError) -> String {
    error.to_string()
}

impl BackgroundWriterHandle {
    /// Whether all jobs are done.
    pub(super) fn is_idle(&self) -> bool {
        self.waiting.load(Ordering::Acquire) == 0
    }

    /// Gives it a job; waits if it has too many.
    pub(super) fn give(&self, job: Job) {
        self.waiting.fetch_add(1, Ordering::Relaxed);
        // If the background writer has ended, it has already reported a fatal error.
        drop(self.jobs.send(job));
    }

    /// Ends it after all jobs.
    pub(super) fn stop(self) {
        drop(self.jobs.send(Job::Stop));
        drop(self.thread.join());
    }
}
