//! A disk that stops answering for a while, without an error, and what must be true meanwhile.
//!
//! The node judges its disk with the program's [`DiskProgress`]. The claims go by the world's clock instead.

use tandem_center::Command;
use tandem_cluster::presence::{DiskLooks, DiskProgress, DiskStep, Moment};

use crate::claims::{Broken, broken};
use crate::mutants::Mutant;
use crate::node::{Node, Running, Waiter};
use crate::world::World;
use crate::{MILLISECOND, Micros};

/// A node may give up its calls for a write that lasts this long, and must have noticed one that lasts the second time.
const HANGS_AFTER: [Micros; 2] = [1_950 * MILLISECOND, 2_200 * MILLISECOND];

/// A node's lease has ended when a write lasts this long.
const GIVES_UP_WITHIN: Micros = 3_000 * MILLISECOND;

/// A process's watch over its disk.
#[derive(Debug, Default)]
pub(crate) struct Watch {
    progress: DiskProgress,
    looks: DiskLooks,
    look_at: Micros,
    /// When the present write began.
    write_began: Option<Micros>,
    /// How many writes have ended that the node must have noticed as hanging.
    hangs: u64,
}

/// A proposal that waits for the driver.
#[derive(Debug)]
pub(crate) struct Queued {
    pub(crate) waiter: Waiter,
    pub(crate) command: Command,
    step: DiskStep,
    /// It came while the disk hung, and does not wait.
    is_refused: bool,
    hangs_before: u64,
}

impl Watch {
    pub(crate) fn begin_write(&mut self, now: Micros) {
        self.progress.advance();
        self.write_began = Some(now);
    }
}

impl Running {
    pub(crate) fn propose(&mut self, waiter: Waiter, command: Command) {
        let Watch { progress, hangs, .. } = &self.watch;
        let (step, is_refused) = (progress.step(), progress.hangs());
        self.outbox.push(Queued { waiter, command, step, is_refused, hangs_before: *hangs });
    }

    /// The proposals that are dealt with now. During a write, these are only the refused ones.
    pub(crate) fn due_proposals(&mut self) -> Vec<Queued> {
        let is_writing = self.writing.is_some();
        self.outbox.extract_if(.., |queued| !is_writing || queued.is_refused).collect()
    }
}

impl Node {
    /// Whether a write that begins now would wait.
    pub(crate) fn is_disk_hanging(&self, now: Micros) -> bool {
        now < self.hangs_until
    }

    /// Whether the process has waited for a write for so long that it must have noticed.
    pub(crate) fn is_stuck(&self, now: Micros) -> bool {
        self.waited_awake(now) >= HANGS_AFTER[1]
    }

    pub(crate) fn end_write(&mut self, now: Micros) {
        self.note_silence(now);
        let is_stuck = self.is_stuck(now);
        let Some(Running { watch, .. }) = &mut self.running else { return };
        if watch.write_began.take().is_some() {
            watch.progress.advance();
            watch.hangs += u64::from(is_stuck);
        }
    }

    fn write_began(&self) -> Option<Micros> {
        self.running.as_ref()?.watch.write_began
    }

    fn waited_awake(&self, now: Micros) -> Micros {
        let began = self.write_began().filter(|_| self.is_awake());
        began.map_or(0, |began| now - began.max(self.there_since))
    }

    fn note_silence(&mut self, now: Micros) {
        if self.write_began().is_some_and(|began| now - began >= HANGS_AFTER[0]) {
            self.silent_until = now;
        }
    }
}

impl World {
    /// No write of this node ends for a while.
    pub(crate) fn hang_disk(&mut self, id: u64, time: Micros) {
        let until = self.now + time;
        self.node(id).hangs_until = until;
    }

    /// Does the work of the thread that watches the disk.
    pub(crate) fn watch_disk(&mut self, id: u64) -> Result<(), Broken> {
        let now = self.now;
        let node = &mut self.nodes[id as usize - 1];
        node.note_silence(now);
        let Some(Running { watch, .. }) = &mut node.running else { return Ok(()) };
        if now >= watch.look_at {
            watch.look_at = now + DiskProgress::LOOK_EVERY_MS * MILLISECOND;
            if watch.progress.look(&mut watch.looks) {
                self.model.counts.hanging_disks += 1;
                self.trace.note(now, "hang", [id, 0], || format!("the disk of node {id} hangs"));
            }
        }
        self.a_node_whose_disk_hangs_gives_up_its_calls(id)
    }

    /// Whether the node sends no beats because of its disk.
    pub(crate) fn withholds_beats(&self, id: u64) -> bool {
        let running = self.nodes[id as usize - 1].running.as_ref();
        self.plan.mutant != Some(Mutant::BeatsWhileTheDiskHangs)
            && running.is_some_and(|running| running.watch.progress.hangs())
    }

    /// Whether the node drops this proposal because of its disk.
    pub(crate) fn drops(&mut self, id: u64, queued: &Queued) -> bool {
        let Some(Running { watch, .. }) = &self.nodes[id as usize - 1].running else { return true };
        let checks = self.plan.mutant != Some(Mutant::ProposesAfterAHang);
        let drops = queued.is_refused || checks && watch.progress.has_hung_since(queued.step);
        if !drops && watch.hangs > queued.hangs_before {
            let why = format!("node {id} proposes for {:?}", queued.waiter);
            self.verdict.get_or_insert(broken("what_waited_for_a_hanging_disk_is_dropped", why));
        }
        drops
    }

    /// A node that is alone has nobody to give them to.
    fn a_node_whose_disk_hangs_gives_up_its_calls(&self, id: u64) -> Result<(), Broken> {
        let node = &self.nodes[id as usize - 1];
        let is_alone = |running: &Running| running.presence.lease_until() == Moment::MAX;
        let waited = node.waited_awake(self.now);
        let is_due = waited > GIVES_UP_WITHIN && !node.running.as_ref().is_some_and(is_alone);
        if is_due && self.holds_lease(id) {
            let why = format!("node {id} holds a lease after waiting for {waited} µs");
            return Err(broken("a_node_whose_disk_hangs_gives_up_its_calls", why));
        }
        Ok(())
    }
}
