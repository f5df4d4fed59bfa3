//! How soon nodes count each other as lost.
//!
//! Nodes with different timings can share a cluster, so the setting can be changed node by node. Beats always speak in terms
//! of the lease of [`Timing::STANDARD`], which released builds assume. A follower with a shorter lease echoes an earlier time to
//! its leader.

/// A follower reports the end of its promises as the time by which that is sooner than this. It is part of the format of beats:
/// 1.0.0 counts a node as lost after this silence.
pub(super) const PROMISE_MS_MAX: u64 = 1_100;

/// The times of presence, in milliseconds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Timing {
    /// Between two beats to a node.
    pub beat_ms: u64,
    /// Silence of the leader after which its followers do not wait for Raft's own timeout.
    pub suspect_ms: Option<u64>,
    /// How long a node may act after the last beat that is known to have arrived. It outlasts an election, so that the loss
    /// of a leader silences nobody else.
    pub lease_ms: u64,
    /// Silence after which a node is lost. A lease counts from when a beat was sent, and silence from when it arrived, so delays
    /// need no margin above `lease_ms`. The margin covers clocks of different rates, and the time from checking a lease to sending.
    pub loss_ms: u64,
    /// How late a beat may be read without a later, punctual one being taken for a sign that this node's clock stood still.
    /// With 0, each beat is compared only with the one before.
    pub late_ms: u64,
}

impl Timing {
    /// For shared machines, which may pause for half a second.
    pub const STANDARD: Self =
        Self { beat_ms: 50, suspect_ms: None, lease_ms: 750, loss_ms: 850, late_ms: 750 };

    /// For dedicated machines on a local network, which never pause for a tenth of a second.
    pub const FAST: Self =
        Self { beat_ms: 20, suspect_ms: Some(120), lease_ms: 300, loss_ms: 380, late_ms: 0 };

    /// How many beats a leader sends to a silent node before it misses it: half of those that were due. A leader that has paused
    /// may not have read the answers yet.
    pub(super) fn unanswered_min(self) -> u64 {
        self.loss_ms / self.beat_ms / 2
    }

    /// How much earlier the time is that a follower echoes to its leader.
    pub(super) fn echo_offset_ms(self) -> u64 {
        Self::STANDARD.lease_ms.saturating_sub(self.lease_ms)
    }
}

impl Default for Timing {
    fn default() -> Self {
        Self::STANDARD
    }
}
