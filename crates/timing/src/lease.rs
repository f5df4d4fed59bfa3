//! The intervals of a lease on shared storage, and the rule that makes a takeover safe.

/// The intervals of a lease. Both machines must use the same ones.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LeaseTiming {
    /// Between two heartbeats of the holder, and two checks by the standby.
    pub heartbeat_ms: u64,
    /// How long the holder goes on after the beginning of the last heartbeat that was written.
    pub lease_ms: u64,
    /// How long the standby sees no heartbeat before it takes over.
    pub takeover_ms: u64,
}

impl LeaseTiming {
    /// The least time between the end of a lease and a takeover. The kernel kills a frozen holder
    /// a little after its lease ends, and the standby's checks may be this far apart.
    pub const MARGIN_MS: u64 = 500;

    /// Whether a lease has ended when the other machine takes over.
    #[must_use]
    pub fn is_safe(&self) -> bool {
        self.heartbeat_ms * 3 <= self.lease_ms
            && self.lease_ms + Self::MARGIN_MS <= self.takeover_ms
    }
}
