//! How soon nodes count each other as lost.
//!
//! Nodes with different timings can share a cluster, so the setting can be changed node by node. Beats always speak in terms
//! of [`Timing::STANDARD`], which released builds assume. A follower with a shorter lease echoes an earlier time to its leader.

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
    /// Silence after which a node is lost. Above `lease_ms` by more than two beats.
    pub loss_ms: u64,
}

impl Timing {
    /// For shared machines, which may pause for half a second.
    pub const STANDARD: Self =
        Self { beat_ms: 50, suspect_ms: None, lease_ms: 750, loss_ms: 1_100 };

    /// For dedicated machines on a local network, which never pause for a tenth of a second.
    pub const FAST: Self = Self { beat_ms: 20, suspect_ms: Some(120), lease_ms: 300, loss_ms: 380 };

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
