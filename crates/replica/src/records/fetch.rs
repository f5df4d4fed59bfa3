//! Repairs this node's records with a copy from another node, and sends such copies.
//!
//! The source is a node that agrees with the other sound nodes on every row, or the one that an operator
//! chose. It reads its file as it lies on the disk and goes on writing. The receiver checks the copy's
//! checksum and pages before the background writer replaces anything.

use std::fs::File;
use std::io::{Error, Read as _, Result, Seek as _, SeekFrom, Write as _};
use std::sync::atomic::Ordering;
use std::sync::mpsc::sync_channel;
use std::time::{Duration, Instant};

use tandem_cluster::records::{Pages, Records};
use tandem_cluster::wire::{CHUNK_BYTES, Frame};
use tandem_cluster::{Index, NodeId};

use super::link::{Link, Reply, Request, unexpected};
use super::{Checks, RecordsHandle, RecordsRequest, RepairStep};
use crate::links::common::Common;

/// How long a source waits until its records have what the receiver needs, and between two looks.
const CATCH_UP_TIMEOUT: Duration = Duration::from_secs(5);
const CATCH_UP_POLL: Duration = Duration::from_millis(20);

/// The copy is synced after this many bytes. Gigabytes at once would hold up the log on the same disk.
const SYNC_BYTES: u64 = 16 << 20;

impl RecordsHandle {
    /// Replaces quarantined records, and returns the node whose copy it took. One call at a time.
    ///
    /// # Errors
    /// No node has a copy that can be trusted, or none could be fetched. The records stay as they are.
    pub fn repair(&self) -> Result<NodeId> {
        let mut errors = Vec::new();
        for source in self.sources()? {
            let repaired = self.repair_from(source);
            drop(std::fs::remove_file(&self.checks.copy));
            match repaired {
                Ok(()) => return Ok(source),
                Err(error) => errors.push(format!("node {source}: {error}")),
            }
            (self.checks.orders)(RecordsRequest::Repair(RepairStep::Cancel));
        }
        Err(Error::other(errors.join("; ")))
    }

    /// The others compare all their rows first. If a wrong row of the source were copied, it would be
    /// in the majority afterwards.
    fn sources(&self) -> Result<Vec<NodeId>> {
        let fault = self.fault().ok_or_else(|| Error::other("the records are sound"))?;
        if let Some(chosen) = fault.source {
            return Ok(vec![chosen]);
        }
        let mut compared = self.compare_all();
        for found in &compared.differences {
            if !found.has_majority {
                return Err(Error::other(format!("the other nodes disagree: {found}")));
            }
            compared.nodes.retain(|node| !found.outvoted().contains(node));
        }
        if compared.nodes.is_empty() {
            return Err(Error::other("no other node with sound records answers"));
        }
        Ok(compared.nodes.into_iter().collect())
    }

    fn repair_from(&self, source: NodeId) -> Result<()> {
        let busy = |_| Error::other("this node is overloaded or stopping");
        let (sender, buffering) = sync_channel(1);
        (self.checks.orders)(RecordsRequest::Repair(RepairStep::Buffer(sender)));
        let at_least = buffering.recv().map_err(busy)?;
        self.receive(Link::dial(self, source)?, at_least)?;
        Records::check_copy(&self.checks.copy)
            .map_err(|_| Error::other("its copy has damaged pages"))?;
        let (sender, installed) = sync_channel(1);
        (self.checks.orders)(RecordsRequest::Repair(RepairStep::Install(sender)));
        installed.recv().map_err(busy)?.map_err(Error::other)
    }

    fn receive(&self, mut link: Link, at_least: Index) -> Result<()> {
        link.send(&Request::Fetch { at_least })?;
        let reply: Reply = link.receive()?;
        let Reply::Copy { bytes } = reply else { return Err(reply.into_error()) };
        // The copy passes through the write-ahead log, so it is on the disk twice for a moment.
        let needed = bytes.saturating_mul(2).saturating_add(bytes / 50);
        let free = self.common.free_bytes.load(Ordering::Relaxed);
        if needed > free {
            let (needed, free) = (needed >> 20, free >> 20);
            return Err(Error::other(format!(
                "its copy needs {needed} MB here, {free} MB are free"
            )));
        }
        let mut file = File::create(&self.checks.copy)?;
        let (mut crc, mut received) = (crc32fast::Hasher::new(), 0);
        while received < bytes && !self.common.is_stopped() {
            let Frame::Chunk(chunk) = link.receive_frame()? else { return Err(unexpected()) };
            file.write_all(&chunk)?;
            crc.update(&chunk);
            if (received + chunk.len() as u64) / SYNC_BYTES > received / SYNC_BYTES {
                file.sync_data()?;
            }
            received += chunk.len() as u64;
        }
        if received != bytes || link.receive_frame()? != (Frame::End { checksum: crc.finalize() }) {
            return Err(Error::other("its copy did not arrive intact"));
        }
        Ok(())
    }
}

/// Sends a copy that has everything up to `at_least`.
pub(super) fn send(
    common: &Common,
    checks: &Checks,
    link: &mut Link,
    at_least: Index,
) -> Result<()> {
    let mut pages = match hold(checks, at_least) {
        Ok(pages) => pages,
        Err(error) => return link.send(&Reply::Failed(error.to_string())),
    };
    link.send(&Reply::Copy { bytes: pages.seek(SeekFrom::End(0))? })?;
    pages.rewind()?;
    // The write-ahead log grows for as long as this takes. It must not fill the disk.
    let has_room = || common.free_bytes.load(Ordering::Relaxed) > 0;
    let (had_room, mut crc) = (has_room(), crc32fast::Hasher::new());
    while (!had_room || has_room()) && checks.fault().is_none() {
        let mut chunk = Vec::with_capacity(CHUNK_BYTES);
        if pages.by_ref().take(CHUNK_BYTES as u64).read_to_end(&mut chunk)? == 0 {
            return link.send_frame(&Frame::End { checksum: crc.finalize() });
        }
        crc.update(&chunk);
        link.send_frame(&Frame::Chunk(chunk))?;
    }
    Err(Error::other("the disk of this node is nearly full, or its records are faulty"))
}

fn hold(checks: &Checks, at_least: Index) -> Result<Pages> {
    let source = checks.source.upgrade().ok_or_else(|| Error::other("it is stopping"))?;
    let until = Instant::now() + CATCH_UP_TIMEOUT;
    while Instant::now() < until {
        if let Some(fault) = checks.fault() {
            return Err(Error::other(fault.why));
        }
        let pages = source.hold()?;
        if pages.applied() >= at_least {
            return Ok(pages);
        }
        std::thread::sleep(CATCH_UP_POLL);
    }
    Err(Error::other("it is behind"))
}
