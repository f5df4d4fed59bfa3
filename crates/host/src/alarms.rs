//! The conditions from which a node raises alarms.

use tandem_protocol::alarm::Kind;

/// A condition that currently holds.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Condition {
    pub kind: Kind,
    /// The node that it is about, if not this one.
    pub about: Option<u64>,
    /// A human-readable description.
    pub detail: String,
    /// Identifies this occurrence: equal on every node that sees it, and different the next time.
    pub mark: Option<u64>,
}
