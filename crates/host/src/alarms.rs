//! The conditions from which a node raises alarms.

use tandem_protocol::alarm::Kind;

/// Something that is so now.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Condition {
    pub kind: Kind,
    /// The node that it is about, if not this one.
    pub about: Option<u64>,
    /// In words.
    pub detail: String,
    /// What is the same at every node that sees this, and different the next time.
    pub mark: Option<u64>,
}
