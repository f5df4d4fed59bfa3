//! Why an outgoing call failed: what the far end said, and what that means.
//!
//! Owns the one mapping from SIP statuses and Q.850 causes to [`FailureReason`]. Desks, records and
//! anything that decides about a retry use it. What is tried next is decided in `apply/failover.rs`.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::call::{Call, Phase};
use crate::leg::Elsewhere;
use crate::record::CallResult;

/// Why a call to a trunk or a SIP address was not answered.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DialFailure {
    /// What it means.
    pub reason: FailureReason,
    /// The final status as it was received. None if no final response came.
    pub sip_status: Option<u16>,
    /// The Q.850 cause in that response's Reason header (RFC 6432).
    pub q850_cause: Option<u8>,
    /// Whether the called phone rang, or may have: 180 or early media came first.
    pub rang: bool,
}

/// The kinds of failure that call for different reactions.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum FailureReason {
    /// The called party is in another call.
    Busy,
    /// Nobody answered, or the network gives no other reason.
    NoAnswer,
    /// The number does not exist, has changed or is incomplete.
    InvalidNumber,
    /// The called party or the provider refused the call.
    Rejected,
    /// The network has no capacity, or the trunk is full or does not respond.
    Congestion,
    /// Anything else, such as wrong credentials or no common codec.
    Error,
    /// A daily limit of calls or minutes is reached.
    CallLimit,
    /// A call limit has closed the number.
    NumberClosed,
    /// The network says that the phone is switched off or out of coverage. This and the following are since version 7.
    SwitchedOff,
    /// The network says that the line is suspended, as for an unpaid bill.
    Suspended,
}

/// A node's report of an INVITE that failed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct InviteFailure {
    /// The final status; 408 if nothing came, 503 if nothing could be sent (RFC 3261 §8.1.3.1).
    pub status: u16,
    /// Whether the far end sent that status.
    pub received: bool,
    /// The status for a caller who is not answered yet.
    pub relayed: u16,
    /// The Q.850 cause in the response's Reason header.
    pub q850_cause: Option<u8>,
    /// Whether 180 or early media came first.
    pub rang: bool,
    /// With a 503: how long the trunk asks to be left alone.
    pub retry_after_seconds: Option<u32>,
    /// Where else to call, best first: the next server, or the contacts of a redirect.
    pub alternatives: Vec<Elsewhere>,
}

impl Call {
    /// Why the last outgoing call failed, if the call has ended for that reason and nobody talked.
    #[must_use]
    pub fn dial_failure(&self) -> Option<DialFailure> {
        use CallResult::{Busy, Failed, NoAnswer, NotReached, Rejected};
        let is_unanswered = matches!(
            self.phase,
            Phase::Ended { result: Busy | NoAnswer | Rejected | Failed | NotReached, .. }
        );
        self.last_dial_failure.filter(|_| is_unanswered)
    }
}

impl DialFailure {
    /// A failure without a final response.
    #[must_use]
    pub fn without_response(reason: FailureReason, rang: bool) -> Self {
        Self { reason, sip_status: None, q850_cause: None, rang }
    }
}

impl FailureReason {
    /// Every reason.
    pub const ALL: [Self; 10] = [
        Self::Busy,
        Self::NoAnswer,
        Self::InvalidNumber,
        Self::Rejected,
        Self::Congestion,
        Self::Error,
        Self::CallLimit,
        Self::NumberClosed,
        Self::SwitchedOff,
        Self::Suspended,
    ];

    /// The word in records.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Busy => "busy",
            Self::NoAnswer => "no-answer",
            Self::InvalidNumber => "invalid-number",
            Self::Rejected => "rejected",
            Self::Congestion => "congestion",
            Self::Error => "error",
            Self::CallLimit => "call-limit",
            Self::NumberClosed => "number-closed",
            Self::SwitchedOff => "switched-off",
            Self::Suspended => "suspended",
        }
    }

    /// The outcome of a call that ends for this reason.
    pub(crate) fn result(self) -> CallResult {
        match self {
            Self::Busy => CallResult::Busy,
            Self::NoAnswer | Self::SwitchedOff | Self::Suspended => CallResult::NoAnswer,
            Self::InvalidNumber | Self::Rejected | Self::CallLimit | Self::NumberClosed => {
                CallResult::Rejected
            }
            Self::Congestion | Self::Error => CallResult::Failed,
        }
    }

    /// The SIP status that means the same.
    #[must_use]
    pub fn status(self) -> u16 {
        match self {
            Self::Busy => 486,
            Self::NoAnswer | Self::SwitchedOff | Self::Suspended => 480,
            Self::InvalidNumber => 404,
            Self::Rejected | Self::CallLimit | Self::NumberClosed => 603,
            Self::Congestion | Self::Error => 503,
        }
    }

    /// None for causes that say less than a status does, such as 16 (normal clearing), 31
    /// (unspecified) and 3 (no route, which another carrier may have).
    fn of_cause(cause: u8) -> Option<Self> {
        match cause {
            17 => Some(Self::Busy),
            18..=20 => Some(Self::NoAnswer),
            1 | 22 | 28 => Some(Self::InvalidNumber),
            21 => Some(Self::Rejected),
            34 | 38 | 41 | 42 | 44 | 47 => Some(Self::Congestion),
            _ => None,
        }
    }
}

impl InviteFailure {
    /// A failure of which only the status is known.
    #[must_use]
    pub fn of_status(status: u16, relayed: u16) -> Self {
        Self {
            status,
            received: false,
            relayed,
            q850_cause: None,
            rang: false,
            retry_after_seconds: None,
            alternatives: Vec::new(),
        }
    }

    /// What it means. The cause takes precedence: gateways map many causes to one status.
    #[must_use]
    pub fn classified(&self) -> DialFailure {
        let by_status = match self.status {
            486 | 600 => FailureReason::Busy,
            408 if !self.received && !self.rang => FailureReason::Congestion,
            408 | 480 | 487 => FailureReason::NoAnswer,
            404 | 410 | 484 | 485 | 604 => FailureReason::InvalidNumber,
            403 | 433 | 603 | 606..=608 => FailureReason::Rejected,
            502..=504 => FailureReason::Congestion,
            _ => FailureReason::Error,
        };
        // Gateways add cause 21 to a challenge that failed, which is no refusal by the called party.
        let is_account = matches!(self.status, 401 | 402 | 407);
        DialFailure {
            reason: self.cause().filter(|_| !is_account).unwrap_or(by_status),
            sip_status: self.received.then_some(self.status),
            q850_cause: self.q850_cause,
            rang: self.rang,
        }
    }

    /// Whether another server or trunk would only reach the same phone again: it rang, or the
    /// status blames the network while the cause is about the called party.
    #[must_use]
    pub fn reached_callee(&self) -> bool {
        self.rang || self.hidden_status().is_some()
    }

    /// Whether a trunk with these `failover` statuses is followed by the next one. A cause of
    /// congestion counts as 503, whatever status it came with.
    pub(crate) fn fails_over(&self, statuses: &[u16]) -> bool {
        let is_congested = self.cause() == Some(FailureReason::Congestion);
        !self.reached_callee()
            && (statuses.contains(&self.status) || is_congested && statuses.contains(&503))
    }

    /// The status for a caller who is not answered yet.
    pub(crate) fn status_for_caller(&self) -> u16 {
        self.hidden_status().unwrap_or(self.relayed)
    }

    /// The status that the cause stands for, if it is about the called party and came with a status
    /// about the network. Cause 21 is left out: carriers also send it when they refuse an account.
    fn hidden_status(&self) -> Option<u16> {
        match self.cause().filter(|_| matches!(self.status, 408 | 500..=599))? {
            FailureReason::Busy => Some(486),
            FailureReason::NoAnswer => Some(480),
            FailureReason::InvalidNumber => Some(404),
            FailureReason::Rejected
            | FailureReason::Congestion
            | FailureReason::Error
            | FailureReason::CallLimit
            | FailureReason::NumberClosed
            | FailureReason::SwitchedOff
            | FailureReason::Suspended => None,
        }
    }

    fn cause(&self) -> Option<FailureReason> {
        self.q850_cause.and_then(FailureReason::of_cause)
    }
}

impl fmt::Display for DialFailure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.reason.name().replace('-', " "))?;
        if let Some(status) = self.sip_status {
            write!(f, ", SIP {status}")?;
        }
        if let Some(cause) = self.q850_cause {
            write!(f, ", Q.850 cause {cause}")?;
        }
        if self.rang { f.write_str(", after ringing") } else { Ok(()) }
    }
}
