//! A supervisor in an agent's call: who, of whom, and in which mode.
//!
//! The supervisor's phone is one leg more of the call, and no party of the conversation: it hears
//! what its agent says and hears. Who may supervise whom, and how it begins and ends, is decided in
//! `apply/supervise.rs`; what each leg hears of it, in `wants.rs`.

use serde::{Deserialize, Serialize};

use crate::ids::{AgentId, LegNumber, Millis};

/// People who supervised one call, as its record names them. More are in its timeline only.
pub const SUPERVISORS_MAX: usize = 16;

/// A supervisor in an agent's call.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Supervision {
    /// Who supervises.
    pub by: AgentId,
    /// Whose conversation it is.
    pub of: AgentId,
    /// Who hears the supervisor.
    pub mode: SupervisionMode,
    /// The supervisor's phone.
    pub leg: LegNumber,
    /// How far that is.
    pub stage: SupervisionStage,
}

/// Who hears a supervisor, who hears everybody.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum SupervisionMode {
    /// Nobody.
    Listen,
    /// The agent only.
    Whisper,
    /// Everybody who hears the agent, and the agent.
    Barge,
}

impl SupervisionMode {
    /// The word in timelines and logs.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Listen => "listen",
            Self::Whisper => "whisper",
            Self::Barge => "barge",
        }
    }
}

/// How far a supervisor's phone is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum SupervisionStage {
    /// It is called, until this time-out.
    Called { until: Millis },
    /// It answered.
    There,
}

impl Supervision {
    /// When it is given up by itself.
    #[must_use]
    pub fn deadline(&self) -> Option<Millis> {
        match self.stage {
            SupervisionStage::Called { until } => Some(until),
            SupervisionStage::There => None,
        }
    }
}
