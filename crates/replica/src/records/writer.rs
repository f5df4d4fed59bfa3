//! Writes the records on the background writer's thread, also while they are damaged or being repaired.
//!
//! Records that cannot be written because of damage are quarantined, and their rows are left in the log,
//! which is not compacted meanwhile. While a copy is fetched, new rows are buffered, and written after it.

use std::path::Path;
use std::sync::Arc;
use std::sync::mpsc::SyncSender;

use tandem_cluster::records::{PurgeStep, Records, Rows};
use tandem_cluster::store::StoreError;
use tandem_cluster::{Index, ProposalId};
use tokio::sync::watch;

use super::Checks;
use crate::start::has_gap;

/// Bytes of rows that are buffered while a copy is fetched. Beyond that the repair begins again.
const BUFFER_BYTES_MAX: usize = 256 << 20;

/// The background writer's steps in a repair.
pub(crate) enum RepairStep {
    /// Buffer all rows from now on. The reply is the index after which they begin.
    Buffer(SyncSender<Index>),
    /// Replace the records by the fetched copy, and write the buffered rows that it lacks.
    Install(SyncSender<Result<(), String>>),
    /// Drop the buffer.
    Cancel,
}

/// Writes the records; see the module documentation.
pub(crate) struct Writer {
    records: Records,
    checks: Arc<Checks>,
    /// Up to where the records are written, for those who wait for them.
    recorded: watch::Sender<Index>,
    /// Rows are missing, so no later ones can be written.
    has_gap: bool,
    /// The last entry that the background writer was given, whether it was written or not.
    latest: Index,
    /// The rows, and their size.
    buffer: Option<(Vec<Rows>, usize)>,
}

impl Writer {
    /// The log has everything after `snapshot`, and the state has everything up to `applied`.
    pub(crate) fn new(
        records: Records,
        (snapshot, applied): (Index, Index),
        checks: Arc<Checks>,
        recorded: watch::Sender<Index>,
    ) -> Self {
        let has_gap = has_gap(&records, snapshot);
        Self { latest: applied, records, checks, recorded, has_gap, buffer: None }
    }

    /// Writes everything up to `through`. A transaction ends at each marker that a session waits for.
    pub(crate) fn write(
        &mut self,
        rows: Vec<Rows>,
        markers: &[(Index, ProposalId)],
        through: Index,
    ) -> Result<(), StoreError> {
        for (marker, id) in markers {
            let Some(waiting) = self.checks.state().waiting.remove(id) else { continue };
            let before = rows.partition_point(|(index, _)| index <= marker);
            if self.try_write(|records| records.write(&rows[..before], *marker))? {
                waiting.hold();
            }
        }
        self.try_write(|records| records.write(&rows, through))?;
        self.latest = self.latest.max(through);
        if let Some((buffer, bytes)) = &mut self.buffer {
            *bytes += rows.iter().flat_map(|(_, rows)| rows).map(Vec::len).sum::<usize>();
            buffer.extend(rows);
        }
        self.buffer.take_if(|(_, bytes)| *bytes > BUFFER_BYTES_MAX);
        Ok(())
    }

    /// See [`Records::purge`].
    pub(crate) fn purge(&mut self, step: PurgeStep) -> Result<Option<PurgeStep>, String> {
        if self.has_gap || self.checks.fault().is_some() {
            return Err("the records are being repaired".to_owned());
        }
        self.records.purge(step).map_err(|error| error.to_string())
    }

    /// Returns whether all rows so far are on the disk.
    pub(crate) fn sync(&mut self) -> Result<bool, StoreError> {
        self.try_write(Records::sync)
    }

    /// The state was replaced by a snapshot, and `copy` has the leader's records, which repair ours.
    pub(crate) fn restored(&mut self, snapshot: Index, copy: &Path) -> Result<(), StoreError> {
        // The entries that the snapshot skipped are not in it.
        (self.buffer, self.latest) = (None, snapshot);
        if !copy.exists() {
            return Ok(());
        }
        let is_repair = self.checks.fault().is_some();
        let take = if is_repair { Records::repair } else { Records::take_in };
        self.has_gap = false;
        if self.try_write(|records| take(records, copy))? {
            self.checks.replaced(is_repair);
        }
        Ok(())
    }

    pub(crate) fn repair(&mut self, step: RepairStep) -> Result<(), StoreError> {
        match step {
            RepairStep::Buffer(reply) => {
                self.buffer = Some((Vec::new(), 0));
                let _gone = reply.try_send(self.latest);
            }
            RepairStep::Install(reply) => {
                let installed = self.install()?;
                drop(reply.try_send(installed.map_err(str::to_owned)));
            }
            RepairStep::Cancel => self.buffer = None,
        }
        Ok(())
    }

    /// If SQLite cannot even overwrite the file, the node ends; the next start sets the file aside.
    fn install(&mut self) -> Result<Result<(), &'static str>, StoreError> {
        let Some((rows, _)) = self.buffer.take() else {
            return Ok(Err("too much was written while its copy was fetched"));
        };
        self.records.repair(&self.checks.copy)?;
        self.has_gap = false;
        let latest = self.latest;
        if !self.try_write(|records| records.write(&rows, latest).and_then(|()| records.sync()))? {
            return Ok(Err("the newest rows cannot be written into its copy"));
        }
        self.checks.replaced(true);
        Ok(Ok(()))
    }

    /// Returns whether it was written. Damage stops the records; any other error stops the node.
    fn try_write(
        &mut self,
        write: impl FnOnce(&mut Records) -> Result<(), StoreError>,
    ) -> Result<bool, StoreError> {
        if self.has_gap {
            return Ok(false);
        }
        match write(&mut self.records) {
            Ok(()) => {
                self.recorded.send_replace(self.records.applied());
            }
            Err(StoreError::Damaged { path, why }) => {
                self.has_gap = true;
                self.checks.quarantine(&format!("{} is damaged: {why}", path.display()), None);
            }
            Err(error) => return Err(error),
        }
        Ok(!self.has_gap)
    }
}
