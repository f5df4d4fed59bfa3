//! Processes that have a member's number and secret, but not its data: a clone at another address, and the member's own
//! machine with an empty disk.
//!
//! Each runs Raft, presence and a gate as the program does. It serves no calls, so the claim is that it never gets the leader
//! that it would need for a lease. An empty node is taken at its worst: it has already founded a cluster, or is configured to join.

use std::collections::BTreeMap;

use tandem_center::Center;
use tandem_cluster::driver::{begin, genesis};
use tandem_cluster::identity::{Beginning, ClusterId};
use tandem_cluster::presence::{Due, Moment, Presence};
use tandem_cluster::{Driver, Log, LogError, MemoryLog, Message, Options, Output, Write};

use crate::claims::{Broken, broken};
use crate::event::Event;
use crate::links::{Address, Links};
use crate::mutants::Mutant;
use crate::node::{Ledger, Node, seal};
use crate::random::Of;
use crate::schedule::{Ending, Fault, What};
use crate::world::{TICK, World};
use crate::{MILLISECOND, Micros};

/// A clone's address is its node's number plus this.
const CLONES: Address = 100;

/// After nothing else was wrong for so long, every member has a lease.
const SETTLED_AFTER: Micros = 2_500 * MILLISECOND;

/// From then on, a clone or a second cluster is stopped within this.
const STOPPED_WITHIN: Micros = 1_500 * MILLISECOND;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Kind {
    Clone,
    /// It has founded a cluster of its own on an empty disk.
    Founder,
    /// It waits on an empty disk for a cluster to add it.
    Joiner,
}

/// See the file.
#[derive(Debug)]
pub(crate) struct Impostor {
    node: u64,
    kind: Kind,
    pub(crate) links: Links,
    pub(crate) driver: Driver<MemoryLog>,
    presence: Presence,
    started_at: Micros,
    /// When the operator ends it.
    until: Micros,
}

impl Impostor {
    pub(crate) fn moment(&self, now: Micros) -> Moment {
        (now - self.started_at) / MILLISECOND + 1
    }
}

impl World {
    /// A copy of a node's disk is started on another machine. Nobody sends anything there.
    pub(crate) fn clone_node(&mut self, id: u64, time: Micros) -> Result<(), Broken> {
        let token = self.next_token();
        let node = &self.nodes[id as usize - 1];
        if !self.is_founding_member(id) || node.links.is_none() {
            return Ok(());
        }
        let disk = copy_of(&node.disk).map_err(unstartable)?;
        let beginning = Beginning::Continues { log_end: disk.last_index(), is_alone: false };
        let links = Links::new(id, node.links.as_ref(), beginning, token);
        self.model.counts.clones += 1;
        self.start_impostor((id, Kind::Clone), links, disk, time)
    }

    /// A node is restarted without its disk, and once more when that is mounted again.
    pub(crate) fn empty_disk(&mut self, id: u64, founds: bool, time: Micros) -> Result<(), Broken> {
        if !self.is_founding_member(id) || self.node(id).running.is_none() {
            return Ok(());
        }
        self.drained.remove(&id);
        self.crash(id, Ending::Process);
        self.node(id).refuses = false;
        self.plan_in(time, Event::Start { node: id });
        let (token, mut disk) = (self.next_token(), MemoryLog::new());
        let (kind, beginning) = if founds {
            let alone = BTreeMap::from([(id, Vec::new())]);
            let genesis = genesis(&alone, seal(&Center::new(), &Ledger::new()));
            begin(&mut disk, &genesis).map_err(unstartable)?;
            let founded_at = self.nodes[id as usize - 1].clock_ms(self.now);
            (Kind::Founder, Beginning::Founds(ClusterId { id: token, founded_at }))
        } else {
            (Kind::Joiner, Beginning::Joins)
        };
        self.model.counts.empty_disks += 1;
        self.start_impostor((id, kind), Links::new(id, None, beginning, token), disk, time)
    }

    /// It was refused for good, and exits. Returns whether there was one at this address.
    pub(crate) fn stop_impostor(&mut self, at: Address) -> bool {
        let Some(impostor) = self.impostors.remove(&at) else { return false };
        self.node(impostor.node).refuses |= impostor.kind != Kind::Clone;
        self.model.counts.stopped_impostors += 1;
        true
    }

    /// What the mutants do: they ask no gate about one kind of impostor.
    pub(crate) fn is_trusted(&self, from: Address, to: Address) -> bool {
        let mut impostors = [from, to].into_iter().filter_map(|at| self.impostors.get(&at));
        impostors.any(|impostor| match impostor.kind {
            Kind::Clone => self.plan.mutant == Some(Mutant::AdmitsAClone),
            Kind::Founder | Kind::Joiner => self.plan.mutant == Some(Mutant::AdmitsAnEmptyDisk),
        })
    }

    /// One tick of the impostor with this token.
    pub(crate) fn impostor_ticks(&mut self, at: Address, token: u64) -> Result<(), Broken> {
        let now = self.now;
        let Some(impostor) = self.impostors.get_mut(&at).filter(|it| it.links.token() == token)
        else {
            return Ok(());
        };
        if now >= impostor.until {
            self.impostors.remove(&at);
            return Ok(());
        }
        impostor.driver.handle_tick();
        let (from, beats) = (impostor.node, impostor.presence.poll_beats(impostor.moment(now)));
        self.plan_in(TICK, Event::Impostor { at, token });
        for Due { to, beat } in beats {
            if self.is_heard(at, to) {
                self.impostor_sends((at, to), Event::Beat { from, to, beat });
            }
        }
        self.impostor_performs(at)?;
        self.connect(at);
        self.an_impostor_does_no_harm(at)
    }

    /// A message arrives at a member's address, where its own process does not run.
    pub(crate) fn impostor_receives(&mut self, message: Message) -> Result<(), Broken> {
        let (at, clock) = (message.to, self.nodes[message.to as usize - 1].clock_ms(self.now));
        let is_connected =
            self.node(message.from).running.is_some() && self.is_connected(message.from, at);
        let Some(impostor) = self.impostors.get_mut(&at).filter(|_| is_connected) else {
            return Ok(());
        };
        if let Err(lost) = impostor.driver.handle_message(clock, message) {
            return Err(broken("no_node_forgets_what_it_acknowledged", lost.to_string()));
        }
        self.impostor_performs(at)
    }

    /// The spare may be no member, and a cluster needs three nodes to go on without one.
    fn is_founding_member(&self, id: u64) -> bool {
        self.plan.nodes >= 3 && id <= self.plan.nodes
    }

    fn start_impostor(
        &mut self,
        (node, kind): (u64, Kind),
        mut links: Links,
        disk: MemoryLog,
        time: Micros,
    ) -> Result<(), Broken> {
        let (now, token) = (self.now, links.token());
        let applied = disk.snapshot().map_or(0, |snapshot| snapshot.get_metadata().index);
        let options =
            Options { seed: token, incarnation: token << 32, applied, ..Options::new(node) };
        let logger = slog::Logger::root(slog::Discard, slog::o!());
        let driver = Driver::new(&options, disk, &logger).map_err(unstartable)?;
        links.follow(&driver);
        let incarnation = self.nodes[node as usize - 1].clock_ms(now);
        let mut presence = Presence::new(node, incarnation, self.timing(node));
        let members = driver.status().members;
        let others = members.voters.iter().chain(&members.learners).filter(|id| **id != node);
        presence.set_members(1, &members.voters, others.copied());
        let at = if kind == Kind::Clone { CLONES + node } else { node };
        let (started_at, until) = (now, now + time);
        let impostor = Impostor { node, kind, links, driver, presence, started_at, until };
        self.impostors.insert(at, impostor);
        self.plan_in(0, Event::Impostor { at, token });
        self.impostor_performs(at)
    }

    fn impostor_performs(&mut self, at: Address) -> Result<(), Broken> {
        let now = self.now;
        while let Some(impostor) = self.impostors.get_mut(&at)
            && let Some(output) = impostor.driver.poll_output()
        {
            match output {
                Output::Persist => impostor.driver.persist().map_err(unstartable)?,
                Output::Role(role) => impostor.presence.set_role(impostor.moment(now), role),
                Output::Send(message) if self.is_connected(at, message.to) => {
                    self.impostor_sends((at, message.to), Event::Deliver(message));
                }
                Output::Send(_)
                | Output::Commit(_)
                | Output::Restore(_)
                | Output::Read(_)
                | Output::ReadFailed(_)
                | Output::Settled { .. }
                | Output::Members(_)
                | Output::Refused { .. }
                | Output::Unreadable(_)
                | Output::SnapshotWanted => (),
            }
        }
        Ok(())
    }

    fn impostor_sends(&mut self, (from, to): (Address, Address), event: Event) {
        let random = self.dice.of(Of::Link(from, to));
        if let [Some(at), _] = self.network.carry(random, self.now, (from, to), false) {
            self.plan_in(at - self.now, event);
        }
    }

    fn an_impostor_does_no_harm(&self, at: Address) -> Result<(), Broken> {
        let Some(Impostor { node, kind, driver, started_at, .. }) = self.impostors.get(&at) else {
            return Ok(());
        };
        // Presence grants a lease only to a leader, or to a node that follows one.
        if *kind != Kind::Founder && driver.role().leader.is_some() {
            return Err(broken("an_impostor_never_takes_part", format!("{kind:?} of node {node}")));
        }
        let Some(settled) = self.calm_since(at).map(|since| since + SETTLED_AFTER) else {
            return Ok(());
        };
        let mut members = self.members().filter(|member| member.is_awake());
        let without = members.find(|member| !self.holds_lease(member.id)).map(|member| member.id);
        if self.now > settled && (without.is_some() || self.leading().is_none()) {
            let why =
                format!("beside a {kind:?} of node {node}, no leader or no lease: {without:?}");
            return Err(broken("the_cluster_goes_on_beside_an_impostor", why));
        }
        if *kind != Kind::Joiner && self.now > settled.max(*started_at) + STOPPED_WITHIN {
            return Err(broken("an_impostor_is_stopped", format!("{kind:?} of node {node}")));
        }
        Ok(())
    }

    /// Since when nothing is wrong but clones and the process at this address.
    fn calm_since(&self, at: Address) -> Option<Micros> {
        let is_other =
            |what: &What| !matches!(what, What::Call { .. } | What::Fault(Fault::Clone { .. }));
        let fault = self.played.iter().rfind(|step| is_other(&step.what)).map_or(0, |step| step.at);
        let well_since = |node: &Node| {
            let slow = node.slow.map_or(0, |(write, until)| until + write);
            let disk = slow.max(node.full_until).max(node.hangs_until);
            node.is_awake().then_some(disk.max(node.there_since))
        };
        let mut others = self.nodes.iter().filter(|node| !node.is_spare && node.id != at);
        let emptied = self.impostors.get(&at).filter(|_| at < CLONES).map_or(0, |it| it.started_at);
        let since = fault.max(emptied).max(self.network.bad_until);
        others.try_fold(since, |since, node| Some(since.max(well_since(node)?)))
    }
}

/// What a copy of the directory contains. Cloning the value would share the disk.
fn copy_of(disk: &MemoryLog) -> Result<MemoryLog, LogError> {
    let mut copy = MemoryLog::new();
    let Some(snapshot) = disk.snapshot() else { return Ok(copy) };
    let (low, high) = (snapshot.get_metadata().index + 1, disk.last_index() + 1);
    let entries = disk.entries(low, high, u64::MAX)?;
    let (hard_state, membership) = (Some(disk.hard_state()), Some(disk.membership()));
    copy.install(&snapshot, &Write { entries, hard_state, membership })?;
    Ok(copy)
}

fn unstartable(error: impl std::fmt::Display) -> Broken {
    broken("a_node_starts_from_its_disk", error.to_string())
}
