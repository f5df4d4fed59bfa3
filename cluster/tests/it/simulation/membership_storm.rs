//! Members come, go, are promoted, lose their disks and hand over leadership at random, together
//! with losses, partitions, crashes and failing disks.

#![allow(clippy::unwrap_used, reason = "a test may panic")]
#![allow(clippy::print_stdout, reason = "whoever replays a seed wants to read it")]

use raft::eraftpb::EntryType;
use std::collections::BTreeSet;
use tandem_cluster::{ConfState, Log, MembershipChange, MemoryLog, Millis, NodeId, ProposalId};

use super::world::{self, World};

/// Seeds of a run, unless `TANDEM_SEEDS` says another number.
const SEEDS: u64 = 250;

/// Turns of a storm, of 20 ms each.
const TURNS: u64 = 400;

/// There are never more nodes than these.
const NODES_MAX: u64 = 6;

/// A read is asked once more if too many are under way; each attempt takes at most 48 ticks.
const READ_MS_MAX: Millis = 2 * 48 * world::TICK_MS + 100;

/// What happened in a storm.
#[derive(Clone, Copy, Debug, Default)]
struct Counts {
    acknowledged: u64,
    terms: u64,
    changes: u64,
    replaced: u64,
    reads: u64,
    reads_failed: u64,
    disk_failures: u64,
}

struct Storm {
    world: World,
    /// A voter whose disk is lost and which was not removed yet.
    dead: Option<NodeId>,
    sequence: u64,
    replaced: u64,
    trace: Vec<String>,
}

impl Storm {
    fn seeded(seed: u64) -> Self {
        let mut world = World::seeded(3, seed);
        world.loss_percent = 2;
        world.delay_ms_max = 8;
        world.snapshot_every = Some(25);
        world.may_be_lost = true;
        world.elect();
        Self { world, dead: None, sequence: 1 << 60, replaced: 0, trace: Vec::new() }
    }

    fn note(&mut self, what: String) {
        self.trace.push(format!("{:>6} ms  {what}", self.world.now - 1_700_000_000_000));
    }

    fn run(&mut self) -> Result<Counts, String> {
        for number in 0..TURNS {
            if let Some(node) = self.any_running() {
                self.world.propose(node, &number.to_le_bytes());
            }
            if let Some(node) = self.any_running().filter(|_| number % 4 == 0) {
                self.world.read(node);
            }
            self.fault();
            if self.world.draw(5) == 0 {
                self.operate();
            }
            self.world.run(20);
            self.check_reads()?;
        }
        self.end()
    }

    fn any_running(&mut self) -> Option<NodeId> {
        let running = self.world.members.iter().filter(|(_, member)| member.driver.is_some());
        let running: Vec<_> = running.map(|(node, _)| *node).collect();
        let at = self.world.draw(running.len() as u64) as usize;
        running.get(at).copied()
    }

    fn fault(&mut self) {
        let Some(node) = self.any_running() else { return };
        match self.world.draw(200) {
            0..3 => {
                self.note(format!("node {node} crashes"));
                self.world.crash_and_restart(node, 300);
            }
            3 => {
                self.note("all crash".to_owned());
                for node in self.world.members.keys().copied().collect::<Vec<_>>() {
                    if self.world.members[&node].driver.is_some() {
                        self.world.crash_and_restart(node, 150);
                    }
                }
            }
            4..7 => {
                self.note(format!("node {node} is cut off"));
                self.world.isolate(node, true);
            }
            7 => {
                let other = self.any_running().unwrap_or(node);
                self.note(format!("the link between {node} and {other} is cut"));
                self.world.cut_links.insert((node, other));
            }
            8..20 => self.world.cut_links.clear(),
            20..23 => self.world.members[&node].disk.fail_next("no space"),
            23..26 => self.world.members[&node].disk.fail_next_sync("input/output error"),
            26 => self.world.loss_percent = 20,
            27..30 => self.world.loss_percent = 2,
            _ => (),
        }
    }

    /// One step of an operator, who keeps to the rules: see `docs/internals/cluster.md`.
    fn operate(&mut self) {
        let Some(leader) = self.world.leader() else { return };
        let members = self.world.driver(leader).status().members;
        let (voters, learners) = (members.voters, members.learners);
        if let Some(dead) = self.dead {
            // First of all the dead node goes; then it may come back, empty.
            if voters.contains(&dead) {
                return self.change(leader, MembershipChange::Remove { node: dead });
            }
            self.dead = None;
            self.replaced += 1;
            self.note(format!("node {dead} is started empty"));
            return self.world.start(dead);
        }
        let others: Vec<_> = voters.iter().copied().filter(|node| *node != leader).collect();
        let other = others.get(self.world.draw(others.len() as u64) as usize).copied();
        let learner = learners.get(self.world.draw(learners.len() as u64) as usize).copied();
        match (self.world.draw(12), other, learner) {
            (0..4, _, Some(node)) => self.change(leader, MembershipChange::Promote { node }),
            (0..6, _, _) => self.add(leader, &voters, &learners),
            (6, Some(node), _) | (7, _, Some(node)) if voters.len() > 2 => {
                self.change(leader, MembershipChange::Remove { node });
            }
            (8, Some(node), _) if self.may_lose_a_disk(voters.len()) => {
                self.note(format!("node {node} loses its disk"));
                self.world.lose_disk(node);
                self.dead = Some(node);
            }
            (9..12, Some(to), _) => {
                self.note(format!("node {leader} hands over to {to}"));
                self.world.driver(leader).transfer_leader(to);
            }
            _ => (),
        }
    }

    fn add(&mut self, leader: NodeId, voters: &[NodeId], learners: &[NodeId]) {
        let outside = |node: &NodeId| !voters.contains(node) && !learners.contains(node);
        let outside: Vec<_> = (1..=NODES_MAX).filter(outside).collect();
        let Some(&node) = outside.get(self.world.draw(outside.len() as u64) as usize) else {
            return;
        };
        // Whoever was a member before comes back empty.
        if self.world.members.contains_key(&node) {
            if self.may_lose_a_disk(voters.len()) {
                self.world.lose_disk(node);
                self.world.start(node);
            }
        } else {
            self.world.add(node, MemoryLog::new());
        }
        let address = format!("node {node}").into_bytes();
        self.change(leader, MembershipChange::AddLearner { node, address });
    }

    fn change(&mut self, leader: NodeId, change: MembershipChange) {
        self.sequence += 1;
        let proposal = ProposalId { node: leader, sequence: self.sequence };
        let now = self.world.now;
        let answer = self.world.driver(leader).change_members(now, proposal, change.clone());
        self.note(format!("node {leader}: {change:?}: {answer:?}"));
    }

    /// Losing one disk of three is what a cluster stands; not while a change is undecided after
    /// which it would be one of two.
    fn may_lose_a_disk(&self, voters: usize) -> bool {
        let decided = self.world.seen.memberships.keys().next_back().copied().unwrap_or(0);
        voters >= 3
            && self.world.members.values().all(|member| {
                let (first, end) = (member.disk.first_index(), member.disk.last_index() + 1);
                let low = first.max(decided + 1);
                let entries = if low < end {
                    member.disk.entries(low, end, u64::MAX)
                } else {
                    Ok(Vec::new())
                };
                let is_change =
                    |entry: &raft::eraftpb::Entry| entry.get_entry_type() != EntryType::EntryNormal;
                !entries.unwrap().iter().any(is_change)
            })
    }

    fn check_reads(&self) -> Result<(), String> {
        let now = self.world.now;
        for (node, member) in &self.world.members {
            if let Some((read, (asked, _))) =
                member.reading.iter().find(|(_, (asked, _))| asked + READ_MS_MAX < now)
            {
                return Err(format!("{read:?} at node {node} waits for {} ms", now - asked));
            }
        }
        self.world.seen.violations.first().map_or(Ok(()), |why| Err(why.clone()))
    }

    /// The faults end: there is progress, and everybody knows everything.
    fn end(&mut self) -> Result<Counts, String> {
        self.note("all faults end".to_owned());
        for member in self.world.members.values() {
            member.disk.mend();
        }
        self.world.heal();
        for number in TURNS..TURNS + 100 {
            let before = self.world.acknowledged.len();
            if let Some(leader) = self.world.leader() {
                self.world.propose(leader, &number.to_le_bytes());
            }
            self.world.run(100);
            if self.world.acknowledged.len() > before {
                break;
            }
        }
        self.world.run(2_000);
        self.check_reads()?;
        let leader = self.world.leader().ok_or("nobody leads after the faults")?;
        let last = u64::from_le_bytes(
            self.world.history(leader).last().ok_or("nothing")?.2[..].try_into().unwrap(),
        );
        if last < TURNS {
            return Err("nothing is committed after the faults".to_owned());
        }
        let members = self.world.driver(leader).status().members;
        for node in members.voters.iter().chain(&members.learners) {
            let member = &self.world.members[node];
            if Some(*node) == self.dead || member.driver.is_none() {
                continue;
            }
            let known: Vec<_> =
                member.history.iter().map(|(index, _, data)| (index, data)).collect();
            if known != self.world.seen.applied.iter().collect::<Vec<_>>() {
                return Err(format!("node {node} does not have what was committed"));
            }
        }
        self.check_steps()?;
        Ok(self.counts())
    }

    /// Each change is one step from the one before.
    fn check_steps(&self) -> Result<(), String> {
        let set = |nodes: &[NodeId]| nodes.iter().copied().collect::<BTreeSet<_>>();
        let all: Vec<(&u64, &ConfState)> = self.world.seen.memberships.iter().collect();
        for pair in all.windows(2) {
            let ((_, before), (index, after)) = (pair[0], pair[1]);
            let voters = set(&before.voters).symmetric_difference(&set(&after.voters)).count();
            let everybody = |conf: &ConfState| set(&[&conf.voters[..], &conf.learners].concat());
            let known = everybody(before).symmetric_difference(&everybody(after)).count();
            if voters > 1 || known > 1 || !after.voters_outgoing.is_empty() {
                return Err(format!("two changes at once at {index}: {before:?} {after:?}"));
            }
        }
        Ok(())
    }

    fn counts(&self) -> Counts {
        let members = || self.world.members.values();
        Counts {
            acknowledged: self.world.acknowledged.len() as u64,
            terms: self.world.seen.leaders.len() as u64,
            changes: self.world.seen.memberships.len() as u64,
            replaced: self.replaced,
            reads: members().map(|member| member.reads.len() as u64).sum(),
            reads_failed: members().map(|member| member.reads_failed.len() as u64).sum(),
            disk_failures: self.world.disk_failures,
        }
    }
}

fn environment(name: &str) -> Option<u64> {
    std::env::var(name).ok()?.parse().ok()
}

#[test]
fn members_change_in_a_storm_and_nothing_is_lost() {
    let seeds = environment("TANDEM_SEEDS").unwrap_or(SEEDS);
    let mut passed = Vec::new();
    for seed in 0..seeds {
        // Raft's own panics tell of a broken rule, too.
        let run = std::panic::catch_unwind(|| Storm::seeded(seed).run());
        match run.unwrap_or_else(|_| Err("it panicked".to_owned())) {
            Ok(counts) => passed.push(counts),
            Err(why) => println!(
                "seed {seed}: {why}\n  TANDEM_SEED={seed} cargo test -p tandem-cluster --test \
                 it membership_storm::replay -- --nocapture"
            ),
        }
    }
    assert_eq!(seeds - passed.len() as u64, 0, "of {seeds} seeds failed");
    let mean = |of: fn(&Counts) -> u64| passed.iter().map(of).sum::<u64>() * 10 / seeds;
    println!(
        "ten seeds: {} acknowledged, {} terms, {} changes, {} replaced, {} reads, {} failed, \
         {} disks",
        mean(|c| c.acknowledged),
        mean(|c| c.terms),
        mean(|c| c.changes),
        mean(|c| c.replaced),
        mean(|c| c.reads),
        mean(|c| c.reads_failed),
        mean(|c| c.disk_failures)
    );
    // A storm in which nothing happens proves nothing.
    assert!(mean(|counts| counts.acknowledged) > 1_000, "entries of ten seeds");
    assert!(mean(|counts| counts.terms) > 40, "leaders of ten seeds");
    assert!(mean(|counts| counts.changes) > 50, "changes of ten seeds");
    assert!(mean(|counts| counts.replaced) >= 3, "replaced nodes of ten seeds");
    assert!(mean(|counts| counts.reads) > 300, "reads of ten seeds");
    assert!(mean(|counts| counts.reads_failed) >= 3, "failed reads of ten seeds");
    assert!(mean(|counts| counts.disk_failures) > 20, "failed disks of ten seeds");
}

/// `TANDEM_SEED=42 cargo test -p tandem-cluster --test it membership_storm::replay -- --nocapture`
#[test]
fn replay() {
    let seed = environment("TANDEM_SEED").unwrap_or(0);
    let mut storm = Storm::seeded(seed);
    let result = storm.run();
    println!("{}\nseed {seed}: {result:?}", storm.trace.join("\n"));
    result.unwrap();
}
