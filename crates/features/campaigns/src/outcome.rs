//! The words for what came of an attempt, as rows and the API have them.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::dialer::AttemptOutcome;

macro_rules! outcomes {
    ($($name:ident),*) => {
        /// What came of an attempt. An agentless call that a person answers is `not-heard`, `partial`, or `reached` if complete.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
        #[serde(rename_all = "kebab-case")]
        pub enum CampaignOutcome {
            $($name,)*
            NotHeard,
            Partial,
        }

        impl From<AttemptOutcome> for CampaignOutcome {
            fn from(outcome: AttemptOutcome) -> Self {
                match outcome {
                    $(AttemptOutcome::$name => Self::$name),*
                }
            }
        }
    };
}

outcomes! {
    Connected, Reached, Abandoned, HungUp, Mailbox, MessageLeft, Screening, Menu, Unavailable, Busy, NoAnswer,
    InvalidNumber, Rejected, Congestion, Failed, NotDialed, SwitchedOff, Suspended
}

impl CampaignOutcome {
    /// Whether it is an unanswered call whose reason the network has announced. Only version 7 can read these.
    pub(crate) fn is_announced(self) -> bool {
        matches!(self, Self::SwitchedOff | Self::Suspended)
    }
}
