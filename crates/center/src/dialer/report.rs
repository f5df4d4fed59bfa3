//! What the centre tells the records about the calls of campaigns, in entries of the subject [`super::ATTEMPTS`].

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::CampaignId;
use crate::ids::{AgentId, CallId, Millis};

/// The start or the end of an attempt. Each attempt has exactly one of both.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum AttemptEvent {
    /// The guards have let a ticket pass.
    Started {
        call: CallId,
        campaign: CampaignId,
        lead: i64,
        number: Arc<str>,
        caller_id: Arc<str>,
        /// The agent who is on the line before the customer is dialled.
        agent: Option<AgentId>,
    },
    /// The call is over.
    Ended(Box<AttemptRecord>),
}

/// The result of an attempt.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AttemptRecord {
    /// Its call.
    pub call: CallId,
    /// Its outcome.
    pub outcome: AttemptOutcome,
    /// It counts as abandoned: the outcome says so, or the agent came too late.
    pub abandoned: bool,
    /// The customer's phone rang, or may have.
    pub rang: bool,
    /// When the far end answered.
    pub answered: Option<Millis>,
    /// When a person was found to be there: at the answer, or at the end of their greeting.
    pub greeted: Option<Millis>,
    /// When the first agent was connected.
    pub connected: Option<Millis>,
    /// When it ended.
    pub ended: Millis,
    /// Milliseconds of conversation with agents, hold included.
    pub talk_ms: u64,
    /// The agent who talked last, or who was on the line.
    pub agent: Option<AgentId>,
    /// The final SIP status of a call that was refused.
    pub sip_status: Option<u16>,
    /// The variables of the call's flows.
    pub variables: Vec<(String, String)>,
}

/// The outcome of an attempt.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum AttemptOutcome {
    /// A person talked with an agent.
    Connected,
    /// A person answered an agentless call.
    Reached,
    /// A person answered, and no agent was free in time.
    Abandoned,
    /// The far end hung up while it was listened to, or before an agent was due.
    HungUp,
    /// A mailbox answered.
    Mailbox,
    /// A mailbox answered, and the message was played to its end.
    MessageLeft,
    /// A call screening answered, and nobody came.
    Screening,
    /// A voice menu answered.
    Menu,
    /// A tone said that the number is unavailable, or a fax answered.
    Unavailable,
    /// The number is busy.
    Busy,
    /// Nobody answered.
    NoAnswer,
    /// The number does not exist.
    InvalidNumber,
    /// The customer or the provider refused the call.
    Rejected,
    /// The network had no capacity, or gave no sign at all.
    Congestion,
    /// Another failure on the way to the customer.
    Failed,
    /// The customer was not dialled: the agent's phone did not answer, no trunk was free, or the agent hung up before it rang.
    NotDialed,
    /// The network said that the phone is switched off or out of coverage. This and the following are since version 7.
    SwitchedOff,
    /// The network said that the line is suspended.
    Suspended,
}

impl AttemptRecord {
    /// Whether it counts towards the attempt caps. A call that cannot have reached the customer's phone does not.
    #[must_use]
    pub fn counts(&self) -> bool {
        use AttemptOutcome::{Congestion, Failed, NotDialed};
        self.rang || !matches!(self.outcome, Congestion | Failed | NotDialed)
    }
}
