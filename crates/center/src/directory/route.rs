//! Where a number leads, and which numbers a pattern stands for.
//!
//! Values only: they are looked up in `numbers`, and followed in `apply`.

use std::fmt;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::ids::{AgentId, QueueId};

/// Where a number leads.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Route {
    /// Into an IVR flow.
    Flow(Arc<str>),
    /// Into a queue.
    Queue(QueueId),
    /// To a SIP URI, as a back-to-back user agent.
    Target(Arc<str>),
    /// To an echo of the caller's own voice, for testing a line.
    Echo,
    /// To one agent's phone.
    Agent(AgentId),
    /// Nowhere: refused with this SIP status (400 to 699).
    Reject(u16),
    /// Where the plan of this number says at the time.
    Plan(Arc<str>),
    /// Out through a trunk, to this number as an agent would dial it.
    Outside(Arc<str>),
}

impl Route {
    /// Reads `queue:ID`, `person:ID`, `flow:NAME` or `voicemail:QUEUE`. Only for what administrators write, never for
    /// what somebody dials.
    #[must_use]
    pub fn named(destination: &str) -> Option<Self> {
        let is_plain = |byte: u8| byte.is_ascii_alphanumeric() || b"._-".contains(&byte);
        match destination.split_once(':')? {
            (_, id) if !(1..=64).contains(&id.len()) || !id.bytes().all(is_plain) => None,
            ("queue", id) => QueueId::parse(id).ok().map(Self::Queue),
            ("person", id) => AgentId::parse(id).ok().map(Self::Agent),
            ("flow", name) => Some(Self::Flow(name.into())),
            ("voicemail", _) => Some(Self::Flow(destination.into())),
            _ => None,
        }
    }

    /// The queue that it leads to, if it leads to one.
    #[must_use]
    pub fn queue(&self) -> Option<&QueueId> {
        match self {
            Self::Queue(queue) => Some(queue),
            Self::Flow(_)
            | Self::Target(_)
            | Self::Echo
            | Self::Agent(_)
            | Self::Reject(_)
            | Self::Plan(_)
            | Self::Outside(_) => None,
        }
    }
}

impl fmt::Display for Route {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Flow(flow) => write!(f, "flow {flow}"),
            Self::Queue(queue) => write!(f, "queue {queue}"),
            Self::Target(uri) => f.write_str(uri),
            Self::Echo => f.write_str("the echo"),
            Self::Agent(agent) => write!(f, "agent {agent}"),
            Self::Reject(status) => write!(f, "refusal with {status}"),
            Self::Plan(number) | Self::Outside(number) => write!(f, "number {number}"),
        }
    }
}

/// One line of a screening list.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum NumberPattern {
    /// This number only.
    Exact(Arc<str>),
    /// Every number that begins so.
    Prefix(Arc<str>),
    /// Callers who show no number.
    Anonymous,
}
