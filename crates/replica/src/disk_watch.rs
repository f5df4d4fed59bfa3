//! The threads that detect a hanging disk. [`DiskProgress`] has the rule.
//!
//! The log's writes are watched, but an idle node makes none. The writer of the records cannot be timed, because a migration, a
//! checkpoint or a repair may rightly take minutes. So a probe syncs one byte beside the records, and is watched like the log.

use std::fs::File;
use std::io;
use std::os::unix::fs::FileExt as _;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Weak};
use std::thread::{Builder, sleep};
use std::time::Duration;

use tandem_cluster::presence::{self, DiskLooks, DiskProgress};
use tokio::sync::Notify;

use crate::directory_lease::DirectoryLease;

/// With the two seconds that an operation may take, a hanging disk is noticed within three.
const PROBE_EVERY: Duration = Duration::from_millis(300);

/// In the replica's folder. Nothing reads it.
const PROBE_FILE: &str = "disk-probe";

/// A moment in the order of the log's operations, and in that of the probes.
#[derive(Clone, Copy, Debug)]
pub(super) struct DiskStep {
    log: presence::DiskStep,
    probe: presence::DiskStep,
}

/// Detects a hanging disk; see the module documentation.
#[derive(Debug, Default)]
pub(super) struct DiskWatch {
    log: DiskProgress,
    probe: DiskProgress,
    has_hung: Notify,
}

impl DiskWatch {
    /// Starts the monitoring thread, which ends when the watch is dropped.
    pub(super) fn start(self: &Arc<Self>) -> io::Result<()> {
        let watch = Arc::downgrade(self);
        let look = move || {
            let mut seen = Default::default();
            while watch.upgrade().map(|watch| watch.look(&mut seen)).is_some() {
                sleep(Duration::from_millis(DiskProgress::LOOK_EVERY_MS));
            }
        };
        Builder::new().name("disk watch".to_owned()).spawn(look).map(drop)
    }

    /// Starts the thread that probes the disk of this folder. It also ends with the lease.
    pub(super) fn start_probe(
        self: &Arc<Self>,
        folder: &Path,
        lease: DirectoryLease,
    ) -> io::Result<()> {
        let probe = Probe { path: folder.join(PROBE_FILE), file: None, lease };
        let watch = Arc::downgrade(self);
        Builder::new().name("disk probe".to_owned()).spawn(move || probe.run(&watch)).map(drop)
    }

    /// Runs an operation on the disk. Only the Raft thread calls this.
    pub(super) fn during<T>(&self, operation: impl FnOnce() -> T) -> T {
        watched(&self.log, operation)
    }

    pub(super) fn step(&self) -> DiskStep {
        DiskStep { log: self.log.step(), probe: self.probe.step() }
    }

    pub(super) fn hangs(&self) -> bool {
        self.log.hangs() || self.probe.hangs()
    }

    pub(super) fn has_hung_since(&self, step: DiskStep) -> bool {
        self.log.has_hung_since(step.log) || self.probe.has_hung_since(step.probe)
    }

    /// Ends when the disk hangs.
    pub(super) async fn next_hang(&self) {
        let notified = self.has_hung.notified();
        if !self.hangs() {
            notified.await;
        }
    }

    fn look(&self, (log, probe): &mut (DiskLooks, DiskLooks)) {
        if [self.log.look(log), self.probe.look(probe)].contains(&true) {
            self.has_hung.notify_waiters();
        }
    }
}

fn watched<T>(progress: &DiskProgress, operation: impl FnOnce() -> T) -> T {
    progress.advance();
    let result = operation();
    progress.advance();
    result
}

struct Probe {
    path: PathBuf,
    file: Option<File>,
    lease: DirectoryLease,
}

impl Probe {
    fn run(mut self, watch: &Weak<DiskWatch>) {
        let mut has_failed = false;
        while let Some(watch) = watch.upgrade().filter(|_| self.lease.holds()) {
            // An error shows that the disk responds. A full or failing disk has its own alarm.
            let result = watched(&watch.probe, || self.write());
            if let Some(error) = result.as_ref().err().filter(|_| !has_failed) {
                tracing::warn!(%error, path = %self.path.display(), "the disk cannot be probed");
            }
            has_failed = result.is_err();
            drop(watch);
            sleep(PROBE_EVERY);
        }
    }

    /// A new file, because on a shared disk a frozen predecessor may still have the old one open.
    fn create(&self) -> io::Result<File> {
        let _none_yet = std::fs::remove_file(&self.path);
        File::create_new(&self.path)
    }

    /// The file keeps its size, so the sync does not wait for the file system's journal and the large writes in it.
    fn write(&mut self) -> io::Result<()> {
        let file = self.file.take().map_or_else(|| self.create(), Ok)?;
        let file = self.file.insert(file);
        file.write_all_at(b"\n", 0)?;
        file.sync_data()
    }
}
