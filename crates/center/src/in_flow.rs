//! Where a call is in a flow, and what its node does there.
//!
//! A value of the replicated state, the same wherever a call goes through a flow: the node does the
//! action once, another node that adopts the call goes on with it. What comes next is the
//! interpreter's business ([`crate::flow`]).
//!
//! An adopter plays prompts on from where they should be by the leader's clock, less the silence of the
//! lost node. Committing the position each second for every caller would hardly be more exact.

use serde::{Deserialize, Serialize};

use crate::flow::{Action, FlowName, FlowVersion, Position};
use crate::ids::{Millis, ServiceId};
use crate::{Call, Phase};

/// One version of a flow.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct FlowKey {
    /// The flow's name.
    pub name: FlowName,
    /// Which text of that name.
    pub version: FlowVersion,
}

/// An action that the node does once. A node that has done `seq` does not do it again; another
/// node that adopts the call does.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Act {
    /// Tells this action from the ones before it. Its end is reported with it.
    pub seq: u32,
    /// What to do.
    pub action: Action,
}

/// A call's place in a flow, where it waits for an action to end.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct InFlow {
    /// The flow with the version that the call began with.
    pub flow: FlowKey,
    /// Where in it.
    pub position: Position,
    /// What the node does now.
    pub act: Act,
    /// When the prompts were as far as `position` says.
    pub heard_at: Millis,
    /// When the action counts as failed if its end is not reported.
    pub until: Millis,
}

impl InFlow {
    /// The program outside that has the call, if one does.
    #[must_use]
    pub fn service(&self) -> Option<&ServiceId> {
        self.position.control().map(|control| &control.service)
    }

    /// Another node has the call from now on: it plays on from where the prompts were when the
    /// one before fell silent.
    pub(crate) fn changes_node(&mut self, at: Millis, silent_ms: u32) {
        let heard_ms = at.since_ms(self.heard_at).saturating_sub(silent_ms.into());
        let heard_ms = u32::try_from(heard_ms).unwrap_or(u32::MAX);
        self.position.offset_ms = self.position.offset_ms.saturating_add(heard_ms);
        self.heard_at = at;
    }
}

impl Call {
    /// Its place in a flow, if it is in one.
    #[must_use]
    pub fn in_flow(&self) -> Option<&InFlow> {
        match &self.phase {
            Phase::Ivr(place) => Some(place),
            Phase::Queued { meanwhile, .. } => meanwhile.in_flow(),
            Phase::Arriving
            | Phase::Direct { .. }
            | Phase::Dialing { .. }
            | Phase::Bridged { .. }
            | Phase::Parked { .. }
            | Phase::Echo
            | Phase::Awaiting { .. }
            | Phase::Listening { .. }
            | Phase::Ended { .. } => None,
        }
    }

    /// The same, to be changed.
    pub(crate) fn in_flow_mut(&mut self) -> Option<&mut InFlow> {
        match &mut self.phase {
            Phase::Ivr(place) => Some(place),
            Phase::Queued { meanwhile, .. } => meanwhile.in_flow_mut(),
            Phase::Arriving
            | Phase::Direct { .. }
            | Phase::Dialing { .. }
            | Phase::Bridged { .. }
            | Phase::Parked { .. }
            | Phase::Echo
            | Phase::Awaiting { .. }
            | Phase::Listening { .. }
            | Phase::Ended { .. } => None,
        }
    }
}
