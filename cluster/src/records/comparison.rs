//! Compares the rows of several nodes in rounds: which rows are next, and who is outvoted.
//!
//! Each round covers the rows that were written since the round before, and one slice of every table
//! that the current pass has not finished. A pass is fast when a node has started or its records were
//! replaced, and slow otherwise. Does no I/O: the caller brings [`Digests`] of one log index.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::time::Duration;

use serde::{Deserialize, Serialize};

use super::digest::{Digests, Key, Question};
use crate::entry::{Index, NodeId};

/// The pause between two rounds of a slow pass.
pub const ROUND_EVERY: Duration = Duration::from_secs(5);

/// A slow pass takes at most this many rounds: eight hours, so that every row is read within a day.
const PASS_ROUNDS_MAX: u64 = 8 * 3_600 / ROUND_EVERY.as_secs();

/// What a node reads in a round of a slow pass at least, and in a round of a fast pass. Its write-ahead
/// log cannot restart meanwhile.
const SLOW_BYTES_MIN: u64 = 1 << 20;
const FAST_BYTES: u64 = 32 << 20;

/// A node that missed something causes a fast pass only after this many slow rounds (ten minutes), so
/// that an overloaded cluster does not read its records all the time.
const CATCH_UP_ROUNDS: u64 = 120;

/// What a node says when a round begins.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Participant {
    /// Changes when the node starts and when its records are replaced.
    pub generation: u64,
    /// Its tables.
    pub tables: BTreeSet<String>,
    /// The size of its records.
    pub bytes: u64,
}

/// Rows of a table that are not the same on all nodes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Difference {
    /// The table.
    pub table: String,
    /// The log index at which they were read.
    pub index: Index,
    /// The nodes that agree with each other, the largest group first.
    pub groups: Vec<Vec<NodeId>>,
    /// Whether the first group has more than half of the voters, so that the others are wrong.
    pub has_majority: bool,
}

/// The progress of a comparison.
#[derive(Debug, Default)]
pub struct Comparison {
    /// The tables that this pass has not finished.
    scans: BTreeMap<String, Scan>,
    generations: BTreeMap<NodeId, u64>,
    /// The index of the last round, and who answered in it.
    last: Option<(Index, BTreeSet<NodeId>)>,
    bytes: u64,
    /// Some node has missed rows that only another pass will cover.
    is_pass_owed: bool,
    slow_rounds: u64,
    disputes: BTreeMap<String, Difference>,
    incomparable: BTreeSet<String>,
}

#[derive(Debug, Default)]
struct Scan {
    /// Where each node goes on; empty at the start. Implicit rowids may differ, so each has its own.
    cursors: BTreeMap<NodeId, Key>,
    is_fast: bool,
}

impl Comparison {
    /// Begins a round with these nodes.
    pub fn begin(&mut self, nodes: &BTreeMap<NodeId, Participant>) {
        let mut is_new = false;
        for (node, participant) in nodes {
            let known = self.generations.insert(*node, participant.generation);
            is_new |= known != Some(participant.generation);
            self.is_pass_owed |= self.last.as_ref().is_some_and(|(_, last)| !last.contains(node));
        }
        self.bytes = nodes.values().map(|node| node.bytes).max().unwrap_or_default();
        let tables = nodes.values().flat_map(|node| node.tables.iter().cloned());
        if is_new || self.is_pass_owed && self.slow_rounds >= CATCH_UP_ROUNDS {
            self.scans = tables.map(|table| (table, Scan::fast())).collect();
            (self.is_pass_owed, self.slow_rounds) = (false, 0);
        } else if self.scans.keys().all(|table| self.disputes.contains_key(table)) {
            for table in tables {
                self.scans.entry(table).or_default();
            }
        }
    }

    /// What this node is asked in the round.
    pub fn question(&self, node: NodeId) -> Question {
        let is_fast = self.is_fast();
        let scans: Vec<_> = self.scans.iter().filter(|(_, scan)| scan.is_fast == is_fast).collect();
        let slow_bytes = (self.bytes / PASS_ROUNDS_MAX).max(SLOW_BYTES_MIN);
        let bytes = if is_fast { FAST_BYTES } else { slow_bytes };
        let slice = |(table, scan): &(&String, &Scan)| {
            let after = scan.cursors.get(&node).cloned();
            (after.is_some() || scan.cursors.is_empty()).then(|| ((*table).clone(), after))
        };
        Question {
            slices: scans.iter().filter_map(slice).collect(),
            slice_bytes: bytes / scans.len().max(1) as u64,
            since: self.last.as_ref().map(|(index, _)| *index),
        }
    }

    /// Ends the round with the answers of at least two nodes, all of one index.
    pub fn judge(
        &mut self,
        voters: &BTreeSet<NodeId>,
        answers: &BTreeMap<NodeId, Digests>,
    ) -> Vec<Difference> {
        let is_fast = self.is_fast();
        self.slow_rounds += u64::from(!is_fast);
        let asked = self.scans.iter().filter(|(_, scan)| scan.is_fast == is_fast);
        let asked: Vec<String> = asked.map(|(table, _)| table.clone()).collect();
        let round = Round { voters, answers };
        let mut found = Vec::new();
        for table in asked {
            found.extend(self.judge_slice(&round, &table));
        }
        if self.last.is_some() {
            self.is_pass_owed |= answers.values().any(|answer| answer.recent.is_none());
            let written = answers.values().flat_map(|answer| answer.recent.iter().flatten());
            for table in written.map(|(table, _)| table).collect::<BTreeSet<_>>() {
                found.extend(self.judge_recent(&round, table));
            }
        }
        // If each node is outvoted in some table, there is no good copy to fetch.
        let is_outvoted = |node| found.iter().any(|found| found.outvoted().contains(node));
        if answers.keys().all(is_outvoted) {
            found.iter_mut().for_each(|found| found.has_majority = false);
        }
        for dispute in found.iter().filter(|found| !found.has_majority) {
            self.scans.entry(dispute.table.clone()).or_default();
            self.disputes.insert(dispute.table.clone(), dispute.clone());
        }
        self.last = Some((round.index(), answers.keys().copied().collect()));
        found
    }

    /// Whether a fast pass is under way, so that the next round should follow soon.
    pub fn is_fast(&self) -> bool {
        self.scans.values().any(|scan| scan.is_fast)
    }

    /// The differences that no majority decides.
    pub fn disputes(&self) -> impl Iterator<Item = &Difference> {
        self.disputes.values()
    }

    /// The tables that some node lacks, or has with other columns or another scope.
    pub fn incomparable(&self) -> &BTreeSet<String> {
        &self.incomparable
    }

    fn judge_slice(&mut self, round: &Round<'_>, table: &str) -> Option<Difference> {
        let shapes: BTreeSet<_> = round.answers.values().map(|its| its.shapes.get(table)).collect();
        if shapes.len() > 1 {
            self.incomparable.insert(table.to_owned());
        }
        let groups = round.groups(table, |answer| {
            answer.slices.get(table).map(|slice| (slice.rows, slice.next.is_some()))
        });
        let next = |node: &NodeId| {
            Some((*node, round.answers.get(node)?.slices.get(table)?.next.clone()?))
        };
        let cursors: BTreeMap<_, _> = groups.iter().take(1).flatten().filter_map(next).collect();
        let difference = round.difference(table, groups);
        let scan = self.scans.get_mut(table)?;
        if difference.as_ref().is_some_and(|found| !found.has_majority) {
            // It stays at this slice, until a third node answers or one of the copies is replaced.
            scan.is_fast = false;
        } else if cursors.is_empty() {
            self.scans.remove(table);
            self.disputes.remove(table);
        } else {
            scan.cursors = cursors;
        }
        difference
    }

    fn judge_recent(&mut self, round: &Round<'_>, table: &str) -> Option<Difference> {
        let recent = |answer: &Digests| {
            answer.recent.as_ref().map(|recent| recent.get(table).copied().unwrap_or_default())
        };
        if round.groups(table, |answer| recent(answer).map(|recent| recent.keys)).len() == 1 {
            let groups = round.groups(table, |answer| recent(answer).map(|recent| recent.rows));
            let difference = round.difference(table, groups)?;
            // Only a scan of the table can end a dispute.
            if difference.has_majority || self.disputes.contains_key(table) {
                return Some(difference);
            }
            self.scans.insert(table.to_owned(), Scan::fast());
            return Some(difference);
        }
        // Two builds may reach the same rows by different writes, so this alone proves nothing.
        let is_scanned = self.scans.get(table).is_some_and(|scan| scan.is_fast);
        if is_scanned || self.disputes.contains_key(table) {
            self.is_pass_owed = true;
        } else {
            self.scans.insert(table.to_owned(), Scan::fast());
        }
        None
    }
}

impl Scan {
    fn fast() -> Self {
        Self { cursors: BTreeMap::new(), is_fast: true }
    }
}

struct Round<'a> {
    voters: &'a BTreeSet<NodeId>,
    answers: &'a BTreeMap<NodeId, Digests>,
}

impl Round<'_> {
    fn index(&self) -> Index {
        self.answers.values().next().map_or(0, |answer| answer.index)
    }

    /// The nodes with the table's most common shape, grouped by `value`, most voters first.
    fn groups<T: Ord>(
        &self,
        table: &str,
        value: impl Fn(&Digests) -> Option<T>,
    ) -> Vec<Vec<NodeId>> {
        let mut shapes: BTreeMap<u64, BTreeMap<T, Vec<NodeId>>> = BTreeMap::new();
        for (node, answer) in self.answers {
            if let Some((shape, value)) = answer.shapes.get(table).zip(value(answer)) {
                shapes.entry(*shape).or_default().entry(value).or_default().push(*node);
            }
        }
        let common = shapes.into_values().max_by_key(|groups| groups.values().flatten().count());
        let mut groups: Vec<_> = common.unwrap_or_default().into_values().collect();
        groups.sort_by_key(|group| (std::cmp::Reverse(self.votes(group)), group.first().copied()));
        groups
    }

    fn votes(&self, group: &[NodeId]) -> usize {
        group.iter().filter(|node| self.voters.contains(node)).count()
    }

    fn difference(&self, table: &str, groups: Vec<Vec<NodeId>>) -> Option<Difference> {
        let [first, _, ..] = &groups[..] else { return None };
        let has_majority = first.len() >= 2 && self.votes(first) * 2 > self.voters.len();
        Some(Difference { table: table.to_owned(), index: self.index(), groups, has_majority })
    }
}

impl Difference {
    /// The nodes whose rows a majority contradicts.
    pub fn outvoted(&self) -> Vec<NodeId> {
        self.groups.iter().skip(1).flatten().copied().filter(|_| self.has_majority).collect()
    }
}

impl fmt::Display for Difference {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let groups: Vec<_> = self.groups.iter().map(|group| name_nodes(group)).collect();
        write!(f, "table {} differs between {}", self.table, groups.join(" and "))
    }
}

/// "node 1" or "nodes 1, 2".
pub fn name_nodes(nodes: &[NodeId]) -> String {
    let numbers: Vec<_> = nodes.iter().map(ToString::to_string).collect();
    format!("node{} {}", if nodes.len() == 1 { "" } else { "s" }, numbers.join(", "))
}

#[cfg(test)]
mod tests;
