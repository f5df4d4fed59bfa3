//! Why a node refuses a new call.

/// Why a new call is refused.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum NoPlace {
    /// The configured limit of calls is reached.
    Calls,
    /// Too many ended calls still wait for their callers' ACK.
    Unacknowledged,
    /// One address that is not a trunk's has as many calls as there are free slots left for all others.
    OneAddress,
    /// More arrives than can be served in time.
    Overload,
    /// The node is about to stop.
    Draining,
    /// Nothing more can be written.
    DiskFull,
    /// The disk does not answer.
    DiskHangs,
    /// This node is cut off from the others: it may decide nothing.
    CutOff,
}

impl NoPlace {
    /// The label of metrics.
    pub fn reason(self) -> &'static str {
        match self {
            Self::Calls => "calls_max",
            Self::Unacknowledged => "unacknowledged",
            Self::OneAddress => "one_address",
            Self::Overload => "overload",
            Self::Draining => "draining",
            Self::DiskFull => "disk_full",
            Self::DiskHangs => "disk_hangs",
            Self::CutOff => "cut_off",
        }
    }

    /// The reason phrase.
    pub fn phrase(self) -> &'static str {
        match self {
            Self::Calls | Self::Unacknowledged | Self::OneAddress => "No Place For More Calls",
            Self::Overload => "Overloaded",
            Self::Draining => "Going Out Of Service",
            Self::DiskFull => "Disk Full",
            Self::DiskHangs => "Disk Does Not Answer",
            Self::CutOff => "Cut Off From The Cluster",
        }
    }
}
