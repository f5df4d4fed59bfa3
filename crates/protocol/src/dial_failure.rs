//! Why an outgoing call failed, as events and records show it.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center as center;

/// Why a call to a trunk or a SIP address was not answered.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DialFailure {
    /// What the status and the cause mean.
    pub reason: FailureReason,
    /// The final SIP status as it was received; missing if no final response came.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sip_status: Option<u16>,
    /// The Q.850 cause in that response's Reason header.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub q850_cause: Option<u8>,
    /// Whether the called phone rang, or may have: 180 or early media came first.
    pub rang: bool,
}

/// The kind of failure of an outgoing call.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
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
    /// The network says that the phone is switched off or out of coverage.
    SwitchedOff,
    /// The network says that the line is suspended, as for an unpaid bill.
    Suspended,
}

impl From<center::DialFailure> for DialFailure {
    fn from(failure: center::DialFailure) -> Self {
        let center::DialFailure { reason, sip_status, q850_cause, rang } = failure;
        let reason = match reason {
            center::FailureReason::Busy => FailureReason::Busy,
            center::FailureReason::NoAnswer => FailureReason::NoAnswer,
            center::FailureReason::InvalidNumber => FailureReason::InvalidNumber,
            center::FailureReason::Rejected => FailureReason::Rejected,
            center::FailureReason::Congestion => FailureReason::Congestion,
            center::FailureReason::Error => FailureReason::Error,
            center::FailureReason::CallLimit => FailureReason::CallLimit,
            center::FailureReason::NumberClosed => FailureReason::NumberClosed,
            center::FailureReason::SwitchedOff => FailureReason::SwitchedOff,
            center::FailureReason::Suspended => FailureReason::Suspended,
        };
        Self { reason, sip_status, q850_cause, rang }
    }
}
