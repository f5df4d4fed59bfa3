//! Leads rounds of a comparison: brings all members to one log index, and tells them the result.
//!
//! If all nodes are at the same index anyway, a round adds nothing to the log. Otherwise it appends a
//! marker, an entry that changes nothing, and each node digests its rows as they were at that entry.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{Error, Result};

use tandem_cluster::records::comparison::{Comparison, Difference};
use tandem_cluster::records::digest::{Digests, Question};
use tandem_cluster::{Index, NodeId, ProposalId};

use super::link::{Link, Reply, Request};
use super::session::Session;
use super::{MARKER_BIT, RecordsHandle, RecordsRequest};

/// Rounds in a row without two answers, after which a comparison of everything gives up.
const FAILED_ROUNDS_MAX: u32 = 3;

/// The result of one round, or of a comparison of everything.
#[derive(Clone, Debug, Default)]
pub struct Compared {
    /// The log index of the last round; `None` if no two nodes were compared to the end.
    pub index: Option<Index>,
    /// The nodes that answered in every round.
    pub nodes: BTreeSet<NodeId>,
    /// What differs, at most once for each table.
    pub differences: Vec<Difference>,
    /// The members whose records are known to be faulty, and why.
    pub faulty: BTreeMap<NodeId, String>,
    /// The members that did not answer, and why.
    pub absent: BTreeMap<NodeId, String>,
    /// The tables that are not defined alike on all nodes.
    pub incomparable: BTreeSet<String>,
}

/// A member in a round. This node answers when its reply is read, while the others work, too.
enum Member {
    Local(Box<Session>, Option<Request>),
    Remote(Link),
}

impl RecordsHandle {
    /// Plays one round of the leader's continuous comparison. Outvoted nodes quarantine themselves.
    pub fn compare_next(&self, comparison: &mut Comparison) -> Compared {
        self.round(comparison, true)
    }

    /// Compares all rows of all members, as fast as they answer. Outvoted nodes quarantine themselves.
    pub fn compare_all(&self) -> Compared {
        let mut comparison = Comparison::default();
        let (mut all, mut failures) = (Compared::default(), 0);
        loop {
            let round = self.round(&mut comparison, false);
            all.index = round.index;
            all.faulty.extend(round.faulty);
            failures = if round.index.is_some() { 0 } else { failures + 1 };
            if round.index.is_none() && failures < FAILED_ROUNDS_MAX {
                continue;
            }
            all.absent.extend(round.absent);
            all.nodes.extend(round.nodes);
            for found in round.differences {
                if all.differences.iter().all(|known| known.table != found.table) {
                    all.differences.push(found);
                }
            }
            if round.index.is_none() || !comparison.is_fast() {
                break;
            }
        }
        all.nodes.retain(|node| !all.absent.contains_key(node) && !all.faulty.contains_key(node));
        all.incomparable.clone_from(comparison.incomparable());
        all
    }

    /// Makes `node` replace its records by those of `from`, which it does in the background.
    ///
    /// # Errors
    /// One of the two does not answer, or the records of `from` are faulty. Nothing changes then.
    pub fn replace(&self, node: NodeId, from: NodeId) -> Result<()> {
        if node == from {
            return Err(Error::other("a node cannot replace its records by its own"));
        }
        let ask = |node, request| {
            let reply = self.member(node).and_then(|mut member| {
                member.send(request)?;
                let reply = member.receive()?;
                let is_good = matches!(reply, Reply::Ready { .. } | Reply::Done);
                if is_good { Ok(()) } else { Err(reply.into_error()) }
            });
            reply.map_err(|error| Error::other(format!("node {node}: {error}")))
        };
        ask(from, Request::Begin { marker: rand::random::<u64>() | MARKER_BIT })?;
        ask(node, Request::Replace { from })
    }

    fn round(&self, comparison: &mut Comparison, is_continuous: bool) -> Compared {
        let state = self.checks.state();
        let voters = state.voters.clone();
        let nodes: BTreeSet<_> =
            state.addresses.keys().copied().chain([self.common.node]).collect();
        drop(state);
        let mut round = Round::default();
        for node in nodes {
            match self.member(node) {
                Ok(member) => drop(round.members.insert(node, member)),
                Err(error) => drop(round.result.absent.insert(node, error.to_string())),
            }
        }
        let marker = rand::random::<u64>() | MARKER_BIT;
        let (mut participants, mut indexes) = (BTreeMap::new(), BTreeSet::new());
        for (node, reply) in round.ask(|_| Some(Request::Begin { marker })) {
            if let Reply::Ready { index, participant } = reply {
                participants.insert(node, participant);
                indexes.insert(index);
            }
        }
        round.result.nodes = participants.keys().copied().collect();
        if participants.len() >= 2 {
            comparison.begin(&participants);
            let at_marker = indexes.len() > 1;
            if at_marker {
                let marker = ProposalId { node: self.common.node, sequence: marker };
                (self.checks.orders)(RecordsRequest::Marker(marker));
            }
            let answers = round.digests(at_marker, |node| {
                let question = comparison.question(node);
                // Nodes forget what was written before `since`, so only the leader may set it.
                Question { since: question.since.filter(|_| is_continuous), ..question }
            });
            if answers.len() >= 2 {
                round.result.index = answers.values().next().map(|answer| answer.index);
                round.result.differences = comparison.judge(&voters, &answers);
            }
        }
        round.conclude(is_continuous);
        round.result
    }

    fn member(&self, node: NodeId) -> Result<Member> {
        if node == self.common.node {
            return Ok(Member::Local(Box::new(Session::new(&self.checks, node)), None));
        }
        Link::dial(self, node).map(Member::Remote)
    }
}

#[derive(Default)]
struct Round {
    members: BTreeMap<NodeId, Member>,
    result: Compared,
}

impl Round {
    /// Asks all members at once. Notes those that fail, and returns the replies of the others.
    fn ask(&mut self, request: impl Fn(NodeId) -> Option<Request>) -> Vec<(NodeId, Reply)> {
        let send =
            |(node, member): (&NodeId, &mut Member)| Some((*node, member.send(request(*node)?)));
        let mut sent: Vec<_> = self.members.iter_mut().filter_map(send).collect();
        // This node first, so that it does not hold its rows while it waits for a slow member.
        sent.sort_by_key(|(node, _)| matches!(self.members.get(node), Some(Member::Remote(_))));
        let mut replies = Vec::new();
        for (node, sent) in sent {
            let Some(member) = self.members.get_mut(&node) else { continue };
            match sent.and_then(|()| member.receive()) {
                Ok(Reply::Faulty(why)) => drop(self.result.faulty.insert(node, why)),
                Ok(Reply::Failed(why)) => drop(self.result.absent.insert(node, why)),
                Ok(reply) => replies.push((node, reply)),
                Err(error) => {
                    self.members.remove(&node);
                    self.result.absent.insert(node, error.to_string());
                }
            }
        }
        replies
    }

    fn digests(
        &mut self,
        at_marker: bool,
        question: impl Fn(NodeId) -> Question,
    ) -> BTreeMap<NodeId, Digests> {
        let nodes = self.result.nodes.clone();
        let request = |node| {
            nodes.contains(&node).then(|| Request::Digest { at_marker, question: question(node) })
        };
        let mut answers = BTreeMap::new();
        for (node, reply) in self.ask(request) {
            if let Reply::Digests(digests) = reply {
                answers.insert(node, digests);
            }
        }
        // Records that came from another node may be past the marker already.
        let index = answers.values().map(|answer| answer.index).min();
        answers.retain(|_, answer| Some(answer.index) == index);
        self.result.nodes = answers.keys().copied().collect();
        for node in nodes.difference(&self.result.nodes) {
            if !self.result.faulty.contains_key(node) {
                self.result.absent.entry(*node).or_insert_with(|| "it is catching up".to_owned());
            }
        }
        answers
    }

    fn conclude(&mut self, is_continuous: bool) {
        let mut outvoted = BTreeMap::new();
        for found in &self.result.differences {
            outvoted.extend(found.outvoted().into_iter().map(|node| (node, found.to_string())));
        }
        let quarantined: BTreeSet<_> =
            self.result.faulty.keys().chain(outvoted.keys()).copied().collect();
        self.ask(|node| {
            let outvoted = outvoted.get(&node).cloned();
            Some(Request::Conclude {
                outvoted,
                quarantined: is_continuous.then(|| quarantined.clone()),
            })
        });
    }
}

impl Member {
    fn send(&mut self, request: Request) -> Result<()> {
        match self {
            Self::Local(_, pending) => *pending = Some(request),
            Self::Remote(link) => link.send(&request)?,
        }
        Ok(())
    }

    fn receive(&mut self) -> Result<Reply> {
        match self {
            Self::Local(session, pending) => {
                Ok(pending.take().map_or(Reply::Done, |request| session.answer(request)))
            }
            Self::Remote(link) => link.receive(),
        }
    }
}
