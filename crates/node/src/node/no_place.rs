//! Why a node refuses a new call.

/// Why a call finds no place.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum NoPlace {
    /// As many calls as are configured.
    Calls,
    /// Too many calls have ended whose callers do not acknowledge it.
    Unacknowledged,
    /// As many calls of one address that is no trunk's as are left for all others.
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
