//! Presence: which nodes are there, and until when this node may act for the cluster.
//!
//! Every node sends every other a [`Beat`] many times a second. A beat carries the sender's clock and echoes the newest
//! reading that it has of the receiver's. Only the rates of clocks are compared, never their readings.
//!
//! - **The lease.** A leader may act for [`Timing::lease_ms`] after it *sent* the beat that a majority of its voters have
//!   echoed. A follower may act for as long as the leader granted, counted from its own beat that the leader echoed. No
//!   follower's lease outlasts the leader's. A node that was frozen finds its lease expired before it reads anything.
//! - **The loss.** A leader counts a node as lost after [`Timing::loss_ms`] of silence, which is longer than the lease.
//!   Silence counts only while the leader holds a lease and sends beats itself. A node whose machine refuses connections has
//!   no process, and is lost at once.
//!   Only refusals to this leader count, since a later process may have an earlier leader's lease.
//! - **Earlier leaders.** A follower's echo is a promise to its leader, and each follower reports when its promises to
//!   earlier leaders end. Any two majorities share a voter, so all earlier leases are over when a majority's promises are.
//!   A new leader waits only for that, and the election runs while the old lease does.
//! - **The confirmation.** Beats may be back sooner than the log. So each lease that follows a gap has a number, and the
//!   node acts ([`Presence::acts_until`]) only after it has applied something that it proposed during that lease.
//! - **A clock that stood still.** A suspended machine does not find its lease expired. It notices that a peer's clock has
//!   jumped ahead of its own, and begins a new lease.
//! - **A disk that hangs.** Its node sends no beats ([`DiskProgress`]), and so is lost like one that is cut off.
//!
//! (Leases by echoed send times: Gray and Cheriton, "Leases", SOSP 1989.) Owns no socket and no
//! clock; decides nothing about calls.

mod disk;
mod timing;

pub use self::disk::{DiskLooks, DiskProgress, DiskStep};
use self::timing::PROMISE_MS_MAX;
pub use self::timing::Timing;
use crate::driver::Role;
use crate::entry::NodeId;
use std::collections::BTreeMap;

/// This node's clock: milliseconds since an arbitrary moment, never going back, and going on
/// while the process is stopped (CLOCK_MONOTONIC).
pub type Moment = u64;

/// For how long the word of a leader that this node is no member counts, while others may lead.
const DISMISSED_MS: u64 = 10_000;

/// A node suspects its leader only after sending this many beats without hearing one. After a pause of its own, that gives
/// it time to read what has arrived.
const UNANSWERED_MIN: u64 = 3;

/// The rates of two clocks differ by at most one part in so many.
const DRIFT_PARTS: u64 = 50;

/// What one node says to another.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Beat {
    /// Grows with every start of the sender's process.
    pub incarnation: u64,
    /// The sender's clock.
    pub sent: Moment,
    /// The newest `sent` that it has of the receiver's present process; 0 if none.
    pub echo: Moment,
    /// The receiver's incarnation that `echo` is of.
    pub echo_of: u64,
    /// The sender's term.
    pub term: u64,
    /// Whom it follows, itself if it leads; 0 for nobody.
    pub leader: NodeId,
    /// If it leads: how long its own lease still holds. Otherwise: how much sooner than `PROMISE_MS_MAX` from now its
    /// promises to earlier leaders end. Builds of version 4 send 0.
    pub grants_ms: u64,
}

/// See the module.
#[derive(Clone, Debug)]
pub struct Presence {
    node: NodeId,
    incarnation: u64,
    timing: Timing,
    role: Role,
    voters: Vec<NodeId>,
    peers: BTreeMap<NodeId, Peer>,
    /// Since when the members are these.
    members_since: Moment,
    /// Never shortened: what was granted was promised.
    lease_until: Moment,
    /// How many leases there were, with gaps between them; and the newest that is confirmed.
    lease: u64,
    confirmed: u64,
    /// When the present role began. A process that begins later never acts by a lease of an earlier
    /// term: nothing is committed in that any more, so it cannot be confirmed.
    role_since: Moment,
    /// Since when this node has held a lease without a gap, in whichever role.
    lease_since: Moment,
    /// When every lease that it supported in an earlier role has surely ended. Unknown before its first role.
    promised_until: Option<Moment>,
    beat_due: Moment,
    /// When a leader last said that this node is no member.
    dismissed: Option<Moment>,
}

#[derive(Clone, Copy, Debug, Default)]
struct Peer {
    last: Beat,
    /// When its last beat came, by our clock.
    heard: Option<Moment>,
    /// When its last beat came that knew this process. A clone at another address sends beats, but gets none.
    answered: Option<Moment>,
    /// When its last beat would have come if it had been as quick as the recent ones.
    expected: Moment,
    /// When the log last said that it is there.
    back: Option<Moment>,
    /// Its machine refused a connection that was begun then: there was no process.
    refused: Option<Moment>,
    /// Beats that were sent to it since it answered.
    unanswered: u64,
}

impl Peer {
    /// When it last showed itself, in whichever way.
    fn seen(&self) -> Option<Moment> {
        self.heard.max(self.back)
    }

    /// For how long it has given no sign that it can act.
    fn silent_ms(&self, now: Moment, since: Moment) -> u64 {
        now.saturating_sub(self.answered.max(self.back).unwrap_or(since))
    }

    /// When this beat should come, going by the peer's clock. `None` for the first beat of a process.
    fn expects(&self, beat: &Beat) -> Option<Moment> {
        let is_known = self.heard.is_some() && beat.incarnation == self.last.incarnation;
        is_known.then(|| self.expected.saturating_add(beat.sent.saturating_sub(self.last.sent)))
    }
}

/// A beat that is to be sent.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Due {
    /// To whom.
    pub to: NodeId,
    /// What.
    pub beat: Beat,
}

impl Presence {
    /// A node that follows nobody yet and knows no other.
    pub fn new(node: NodeId, incarnation: u64, timing: Timing) -> Self {
        let role = Role { term: 0, leader: None, leading: false };
        Self {
            node,
            incarnation,
            timing,
            role,
            voters: Vec::new(),
            peers: BTreeMap::new(),
            members_since: 0,
            lease_until: 0,
            lease: 0,
            confirmed: 0,
            role_since: 0,
            lease_since: 0,
            promised_until: None,
            beat_due: 0,
            dismissed: None,
        }
    }

    /// This node.
    pub fn node(&self) -> NodeId {
        self.node
    }

    /// This process.
    pub fn incarnation(&self) -> u64 {
        self.incarnation
    }

    /// The process of a peer that was heard last; `None` if there was none.
    pub fn incarnation_of(&self, node: NodeId) -> Option<u64> {
        self.peers.get(&node).filter(|peer| peer.heard.is_some()).map(|peer| peer.last.incarnation)
    }

    /// This process and the peer's, if the peer's beats say that it knows this one.
    pub fn acquainted(&self, node: NodeId) -> Option<(u64, u64)> {
        let last = self.peers.get(&node)?.last;
        let knows = last.echo > 0 && last.echo_of == self.incarnation;
        knows.then_some((self.incarnation, last.incarnation))
    }

    /// The members are these; `others` are voters and learners without this node.
    pub fn set_members(
        &mut self,
        now: Moment,
        voters: &[NodeId],
        others: impl IntoIterator<Item = NodeId>,
    ) {
        self.voters = voters.to_vec();
        let before = std::mem::take(&mut self.peers);
        self.members_since = now;
        self.peers = others
            .into_iter()
            .map(|node| (node, before.get(&node).copied().unwrap_or_default()))
            .collect();
        if self.peers.is_empty() && self.voters.contains(&self.node) {
            // Alone: there is nobody who could act in its place.
            self.lease_until = Moment::MAX;
        } else if self.lease_until == Moment::MAX {
            // Alone no more; nobody can have missed it yet.
            (self.lease_since, self.lease_until) = (now, now + self.timing.lease_ms);
            (self.lease, self.confirmed) = (self.lease + 1, self.lease + 1);
        }
    }

    /// The term, the leader or this node's part changed. To be said before anything that follows
    /// from it (a vote above all) is sent.
    pub fn set_role(&mut self, now: Moment, role: Role) {
        if role != self.role {
            self.promised_until = self.promised_until.max(Some(self.end_of_promise(now)));
            self.role = role;
            self.role_since = now;
            self.renew(now);
        }
    }

    /// A beat came. Old ones, and those of a process that has a successor, are passed over.
    pub fn handle_beat(&mut self, now: Moment, from: NodeId, beat: Beat) {
        let Some(peer) = self.peers.get(&from).copied() else { return };
        // An incarnation may come from a clock that is set back. A process that was not heard for
        // so long has no lease, whichever it is.
        let silent = peer.heard.is_some_and(|heard| now - heard >= self.timing.loss_ms)
            && beat.incarnation != peer.last.incarnation;
        if self.stood_still(now, &peer, beat) && self.lease_until != Moment::MAX {
            self.lease_until = self.lease_until.min(now);
        }
        let newer =
            silent || (beat.incarnation, beat.sent) > (peer.last.incarnation, peer.last.sent);
        if !newer {
            return;
        }
        self.dismissed = None;
        let drift = beat.sent.saturating_sub(peer.last.sent).div_ceil(DRIFT_PARTS);
        let expected = peer.expects(&beat).map_or(now, |at| at.saturating_add(drift));
        // It was sent after the beat that it echoes. Without a lower limit, a pause of the peer's clock would hide one of ours.
        let answers = beat.echo_of == self.incarnation;
        let echo = if answers { beat.echo } else { 0 };
        let expected = expected.max(echo).clamp(now.saturating_sub(self.timing.late_ms), now);
        let peer = if answers { Peer { answered: Some(now), unanswered: 0, ..peer } } else { peer };
        let peer = Peer { last: beat, heard: Some(now), expected, refused: None, ..peer };
        self.peers.insert(from, peer);
        self.renew(now);
    }

    /// What a leader answers to the beat of a node that is no member: one that was removed while it was down or cut
    /// off would wait for a leader for ever.
    pub fn dismisses(&self, now: Moment, from: NodeId, beat: &Beat) -> Option<Beat> {
        let is_member = from == self.node || self.peers.contains_key(&from);
        let decides = self.role.leading && now < self.lease_until && !is_member;
        decides.then_some(Beat {
            incarnation: self.incarnation,
            sent: now,
            echo: beat.sent,
            echo_of: beat.incarnation,
            term: self.role.term,
            leader: self.node,
            grants_ms: 0,
        })
    }

    /// Such an answer came.
    pub fn handle_dismissal(&mut self, now: Moment, answer: &Beat) {
        let is_fresh = now.saturating_sub(answer.echo) < self.timing.loss_ms;
        if answer.echo_of == self.incarnation && is_fresh {
            self.dismissed = Some(now);
        }
    }

    /// Whether a leader says that this node is no member: it was removed, or not added yet. Members beat to it again
    /// as soon as it is one.
    pub fn is_dismissed(&self, now: Moment) -> bool {
        let lately = |at: Moment| now.saturating_sub(at) < DISMISSED_MS;
        self.dismissed.is_some_and(lately)
    }

    /// It is applied here that this peer is there. It proposed that itself, so there was a process
    /// not long ago.
    pub fn handle_return(&mut self, now: Moment, node: NodeId) {
        if let Some(peer) = self.peers.get_mut(&node) {
            peer.back = Some(now);
        }
    }

    /// The machine of this peer refused a connection that was begun at that moment. It says
    /// nothing of a process that was heard since.
    pub fn handle_refusal(&mut self, node: NodeId, began: Moment) {
        if let Some(peer) = self.peers.get_mut(&node) {
            peer.refused = peer.refused.max(Some(began));
        }
    }

    /// The beats that are due, if any.
    pub fn poll_beats(&mut self, now: Moment) -> Vec<Due> {
        if now < self.beat_due {
            return Vec::new();
        }
        self.beat_due = now + self.timing.beat_ms;
        self.renew(now);
        let grants_ms = match self.role.leading {
            true => self.lease_until.saturating_sub(now).min(self.timing.lease_ms),
            false => self
                .promised_until
                .map_or(0, |until| PROMISE_MS_MAX.saturating_sub(until.saturating_sub(now))),
        };
        let peers = self.peers.iter_mut();
        peers
            .map(|(&to, peer)| {
                peer.unanswered = peer.unanswered.saturating_add(1);
                let offset =
                    if self.role.leader == Some(to) { self.timing.echo_offset_ms() } else { 0 };
                // A beat that does not count against silence must not earn a lease.
                let is_withheld = self.role.leading && peer.last.echo_of != self.incarnation;
                let grants_ms = if is_withheld { 0 } else { grants_ms };
                let beat = Beat {
                    incarnation: self.incarnation,
                    sent: now,
                    echo: peer.last.sent.saturating_sub(offset),
                    echo_of: peer.last.incarnation,
                    term: self.role.term,
                    leader: self.role.leader.unwrap_or(0),
                    grants_ms,
                };
                Due { to, beat }
            })
            .collect()
    }

    /// When [`Self::poll_beats`] has something.
    pub fn poll_timeout(&self) -> Moment {
        self.beat_due
    }

    /// Until when this node may act. A node alone may always.
    pub fn lease_until(&self) -> Moment {
        self.lease_until
    }

    /// Until when this node may act for its calls: as long as the lease, if that is confirmed.
    pub fn acts_until(&self) -> Moment {
        let is_alone = self.lease_until == Moment::MAX;
        if is_alone || self.confirmed == self.lease { self.lease_until } else { 0 }
    }

    /// How many leases there were, with gaps between them: equal numbers mean that nobody was given
    /// this node's calls in between.
    pub fn lease_number(&self) -> u64 {
        self.lease
    }

    /// The number of the present lease, while it waits to be confirmed.
    pub fn unconfirmed(&self, now: Moment) -> Option<u64> {
        (now < self.lease_until && self.acts_until() == 0).then_some(self.lease)
    }

    /// Something that this process proposed while it held the lease of this number is applied
    /// here.
    pub fn confirm(&mut self, lease: u64) {
        self.confirmed = self.confirmed.max(lease.min(self.lease));
    }

    /// The nodes that this one, as the leader, misses, and for how many milliseconds each has been
    /// silent. Empty at the others.
    pub fn missed(&self, now: Moment) -> Vec<(NodeId, u64)> {
        if !self.role.leading || now >= self.lease_until || self.peers.is_empty() {
            return Vec::new();
        }
        let (since, is_fenced) = (self.lease_since, now >= self.end_of_earlier_leases());
        let is_missed = |peer: &Peer| {
            let seen = peer.seen();
            // Who was never seen has no process that could have been refused: it is not there yet.
            let refused = peer.refused.filter(|refused| *refused >= self.role_since);
            refused > seen && seen.is_some_and(|seen| now > seen)
                || is_fenced
                    && peer.unanswered >= self.timing.unanswered_min()
                    && peer.silent_ms(now, since).min(now.saturating_sub(since))
                        >= self.timing.loss_ms
        };
        let missed = self.peers.iter().filter(|(_, peer)| is_missed(peer));
        missed.map(|(node, peer)| (*node, peer.silent_ms(now, since))).collect()
    }

    /// The leader, if this node has a reason to elect another one at once: its process is gone, or it has just fallen silent.
    /// Longer silence is left to Raft, which may still hear the leader over TCP.
    pub fn suspected_leader(&self, now: Moment) -> Option<NodeId> {
        let leader = self.role.leader?;
        let peer = self.peers.get(&leader)?;
        let silent_ms = now.saturating_sub(peer.heard?);
        let is_silent = peer.unanswered >= UNANSWERED_MIN
            && self.timing.suspect_ms.is_some_and(|limit| silent_ms >= limit);
        let is_suspect = is_silent || peer.refused > peer.heard;
        (is_suspect && silent_ms < self.timing.loss_ms).then_some(leader)
    }

    /// The nodes whose machines have refused a connection since they were last heard.
    pub fn refusing(&self) -> Vec<NodeId> {
        let refusing = self.peers.iter().filter(|(_, peer)| peer.refused > peer.heard);
        refusing.map(|(node, _)| *node).collect()
    }

    /// Whether this node hears beats of that one, whoever leads.
    pub fn hears(&self, now: Moment, node: NodeId) -> bool {
        let heard = self.peers.get(&node).and_then(|peer| peer.heard);
        heard.is_some_and(|heard| now.saturating_sub(heard) < self.timing.loss_ms)
    }

    /// Whether a node that is no member has no lease any more, as this one, the leader, can tell:
    /// nobody has sent it beats for that long. What is still its own must be given to others,
    /// since nobody misses it.
    pub fn is_gone(&self, now: Moment, node: NodeId) -> bool {
        let is_member = node == self.node || self.peers.contains_key(&node);
        let since = self.role_since.max(self.lease_since).max(self.members_since);
        self.role.leading
            && !is_member
            && (since + Timing::STANDARD.loss_ms..self.lease_until).contains(&now)
    }

    /// When the leases that this node supports in its present role have surely ended, if it leaves that role now.
    fn end_of_promise(&self, now: Moment) -> Moment {
        // An earlier process may have promised anything, and a leader's lease is as long as its followers allow.
        if self.promised_until.is_none() || self.role.leading {
            return now + Timing::STANDARD.loss_ms;
        }
        let Some(leader) = self.role.leader else { return 0 };
        let heard = self.peers.get(&leader).and_then(|peer| peer.heard);
        heard.unwrap_or(now).max(self.role_since) + self.timing.loss_ms
    }

    /// When this leader knows that no lease of an earlier leader holds. Its voters promised nothing after their votes.
    fn end_of_earlier_leases(&self) -> Moment {
        let reported =
            |peer: &Peer| Some(peer.heard? + PROMISE_MS_MAX.saturating_sub(peer.last.grants_ms));
        let ends = self.of_supporters(self.promised_until, reported);
        let of_majority = ends.get(self.voters.len() / 2).copied();
        of_majority.unwrap_or(Moment::MAX).min(self.role_since + Timing::STANDARD.loss_ms)
    }

    /// Whether this beat comes so early that this node's clock must have stood still for longer than the margin of its lease.
    fn stood_still(&self, now: Moment, peer: &Peer, beat: Beat) -> bool {
        let margin = self.timing.loss_ms.abs_diff(self.timing.lease_ms);
        peer.expects(&beat).is_some_and(|at| at >= now + margin)
    }

    /// Takes what the newest beats grant.
    fn renew(&mut self, now: Moment) {
        let held = now < self.lease_until;
        let granted = if self.role.leading { self.as_leader(now) } else { self.as_follower() };
        self.lease_until = self.lease_until.max(granted.unwrap_or(0));
        if !held && now < self.lease_until {
            (self.lease, self.lease_since) = (self.lease + 1, now);
        }
    }

    /// Counted from the oldest of the newest beats that a majority has echoed.
    fn as_leader(&self, now: Moment) -> Option<Moment> {
        let offset = self.timing.echo_offset_ms();
        let echoed = self.of_supporters(Some(now), |peer| Some(peer.last.echo));
        let of_majority = echoed.iter().rev().nth(self.voters.len() / 2)?;
        Some(now.min(of_majority + offset) + self.timing.lease_ms)
    }

    /// A moment for each voter that supports this leader, itself included, from the earliest to the latest.
    fn of_supporters(
        &self,
        own: Option<Moment>,
        of: impl Fn(&Peer) -> Option<Moment>,
    ) -> Vec<Moment> {
        let of_voter = |voter: &NodeId| match self.peers.get(voter) {
            Some(peer) => of(peer).filter(|_| self.follows(peer)),
            None => own.filter(|_| *voter == self.node),
        };
        let mut moments: Vec<Moment> = self.voters.iter().filter_map(of_voter).collect();
        moments.sort_unstable();
        moments
    }

    /// Whether its last beat says that it follows this node in this term, and answers this process.
    fn follows(&self, peer: &Peer) -> bool {
        let Beat { echo, echo_of, term, leader, .. } = peer.last;
        echo > 0 && echo_of == self.incarnation && (term, leader) == (self.role.term, self.node)
    }

    fn as_follower(&self) -> Option<Moment> {
        let leader = self.role.leader?;
        let Beat { echo, echo_of, term, leader: its_leader, grants_ms, .. } =
            self.peers.get(&leader)?.last;
        let leads = echo > 0
            && echo_of == self.incarnation
            && (term, its_leader) == (self.role.term, leader);
        leads.then(|| echo + grants_ms.min(self.timing.lease_ms))
    }
}

#[cfg(test)]
mod tests;
