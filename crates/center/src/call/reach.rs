//! How far a call has come in reaching somebody: an offer to an agent, or a consultation.

use serde::{Deserialize, Serialize};

use crate::ids::{AgentId, LegNumber, Millis, QueueId};

/// A party of a conversation asks somebody else, whom the others do not hear.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Consultation {
    /// The leg of the party who consults.
    pub by: LegNumber,
    /// The consulted party, and whether they have answered.
    pub reach: Reach,
    /// Who asks is with the one who is asked; else back in the conversation, and the one who is
    /// asked waits.
    pub aside: bool,
    /// The queue whose agent is asked. This and the following are since version 7.
    #[serde(default, skip_serializing_if = "Option::is_none", with = "tandem_codec::added")]
    pub queue: Option<QueueId>,
    /// A trunk has asked for a transfer, which the answer completes.
    #[serde(default, skip_serializing_if = "std::ops::Not::not", with = "tandem_codec::added")]
    pub is_transfer: bool,
}

impl Consultation {
    /// One that has just begun.
    pub(crate) fn new(by: LegNumber, reach: Reach) -> Self {
        Self { by, reach, aside: true, queue: None, is_transfer: false }
    }
}

/// How far the reaching of somebody who is consulted is.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Reach {
    /// An agent is asked.
    Offered(Offer),
    /// A target or a number is called, until its no-answer time-out.
    Dialing { leg: LegNumber, until: Millis },
    /// They talk.
    Talking { leg: LegNumber },
}

impl Reach {
    /// The leg, if there is one yet.
    #[must_use]
    pub fn leg(&self) -> Option<LegNumber> {
        match self {
            Self::Offered(offer) => offer.stage.leg(),
            Self::Dialing { leg, .. } | Self::Talking { leg } => Some(*leg),
        }
    }

    /// The leg, if it answered.
    #[must_use]
    pub fn talking(&self) -> Option<LegNumber> {
        match self {
            Self::Talking { leg } => Some(*leg),
            Self::Offered(_) | Self::Dialing { .. } => None,
        }
    }
}

/// A call that an agent is asked to take.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Offer {
    /// The agent to whom the call is offered.
    pub agent: AgentId,
    /// Since when.
    pub since: Millis,
    /// The no-answer time-out of the present stage.
    pub until: Millis,
    /// How far it is.
    pub stage: Stage,
}

/// How far an offer is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Stage {
    /// The desk rings; the phone is not invited yet.
    Desk,
    /// The desk accepted; the phone, this leg, is invited and answers by itself.
    Accepted(LegNumber),
    /// The phone, this leg, rings; picking up accepts.
    Phone(LegNumber),
    /// The agent is at the phone, and the customer, who was let go, is called back.
    CallsBack {
        /// The agent's leg, which is in the call.
        phone: LegNumber,
        /// The customer's leg, which is invited.
        customer: LegNumber,
    },
}

impl Stage {
    /// The agent's leg, if there is one yet.
    #[must_use]
    pub fn leg(self) -> Option<LegNumber> {
        match self {
            Self::Desk => None,
            Self::Accepted(leg) | Self::Phone(leg) | Self::CallsBack { phone: leg, .. } => {
                Some(leg)
            }
        }
    }

    /// The agent's leg, while a customer is called back.
    pub(crate) fn calls_back_from(self) -> Option<LegNumber> {
        self.customer().and_then(|_| self.leg())
    }

    /// The leg of a customer who is called back.
    #[must_use]
    pub fn customer(self) -> Option<LegNumber> {
        match self {
            Self::CallsBack { customer, .. } => Some(customer),
            Self::Desk | Self::Accepted(_) | Self::Phone(_) => None,
        }
    }
}
