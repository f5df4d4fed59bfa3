//! The dialer's part of the replicated state, and what may be read of it.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::{Answerer, Budget, CampaignId, Egress, Taker, Terms};
use crate::ids::{AgentId, CallId, Index, Millis, QueueId};
use crate::trunk::Bucket;
use crate::{Agent, Center};

/// Campaigns and their calls.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Dialer {
    pub(crate) terms: BTreeMap<CampaignId, Arc<Terms>>,
    pub(crate) campaigns: BTreeMap<CampaignId, CampaignState>,
    pub(crate) calls: BTreeMap<CallId, CampaignCall>,
    /// Calls that ended in the last seconds, by their log index. A batch may not know of them yet.
    pub(crate) ended: BTreeMap<(Index, CallId), Ended>,
    /// A batch that was read before this index is void.
    pub(crate) horizon: Index,
    /// Index: the numbers and leads of `calls` and `ended`, with the index at which their last call ended.
    pub(crate) numbers: BTreeMap<Arc<str>, Index>,
    pub(crate) leads: BTreeMap<i64, Index>,
}

/// The counts of a campaign.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct CampaignState {
    /// Its abandoned calls today.
    pub budget: Budget,
    /// Its calls in progress.
    pub lines: u32,
    pub(crate) rate: Bucket,
}

/// A call of a campaign that has not ended.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CampaignCall {
    /// Its campaign.
    pub campaign: CampaignId,
    /// Its lead.
    pub lead: i64,
    /// The number in normal form.
    pub number: Arc<str>,
    /// The agent, queue or flow that handles the call.
    pub taker: Taker,
    /// How far it is.
    pub progress: Progress,
    /// When the far end answered.
    pub answered: Option<Millis>,
    /// When a person was found to be there.
    pub greeted: Option<Millis>,
    /// The [`Budget::day_ends`] of the day that it counts for.
    pub(crate) day_ends: Millis,
    /// While the agent's phone is being connected: the customer is dialled only before this time.
    pub(crate) dial_by: Millis,
    /// Its own caller ID and trunks.
    #[serde(default, skip_serializing_if = "Option::is_none", with = "tandem_codec::added")]
    pub(crate) egress: Option<Egress>,
}

/// How far a campaign's call is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Progress {
    /// The agent's phone is being connected.
    Preparing,
    /// The customer is being dialled.
    Dialing,
    /// The detector listens.
    Listening,
    /// A call screening is told who calls, or has been.
    Screened,
    /// A person waits for an agent.
    Waiting,
    /// An agent talks, or has talked; `late` if not in time.
    Connected { at: Millis, late: bool },
    /// A person is in the agentless flow.
    Reached,
    /// No agent came.
    Abandoned,
    /// No person has answered.
    Machine(Answerer),
}

/// A call that has just ended.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Ended {
    pub(crate) lead: i64,
    pub(crate) number: Arc<str>,
    pub(crate) at: Millis,
}

impl Progress {
    /// Whether the budget counts the call as answered by a person.
    pub(crate) fn is_answered(self) -> bool {
        matches!(self, Self::Connected { .. } | Self::Abandoned)
    }

    /// Whether the call counts as abandoned.
    #[must_use]
    pub fn is_abandoned(self) -> bool {
        matches!(self, Self::Abandoned | Self::Connected { late: true, .. })
    }
}

impl CampaignCall {
    /// Whether it has no agent yet, and can still be abandoned.
    #[must_use]
    pub fn is_open(&self) -> bool {
        use Progress::{Dialing, Listening, Screened, Waiting};
        self.taker == Taker::Queue
            && matches!(self.progress, Dialing | Listening | Screened | Waiting)
    }
}

impl Dialer {
    /// Stands for a call that has not ended, in `numbers` and `leads`.
    pub(crate) const IN_PROGRESS: Index = Index::MAX;

    pub(crate) fn rebuild_indexes(&mut self) {
        let ended = self.ended.iter().map(|((index, _), call)| (call.lead, &call.number, *index));
        let alive = self.calls.values().map(|call| (call.lead, &call.number, Self::IN_PROGRESS));
        let all = ended.chain(alive);
        self.leads = all.clone().map(|(lead, _, index)| (lead, index)).collect();
        self.numbers = all.map(|(_, number, index)| (Arc::clone(number), index)).collect();
    }
}

impl Center {
    /// The terms of a campaign.
    #[must_use]
    pub fn campaign_terms(&self, id: CampaignId) -> Option<&Arc<Terms>> {
        self.dialer.terms.get(&id)
    }

    /// The campaigns that have terms, with their counts.
    pub fn campaigns(&self) -> impl Iterator<Item = (CampaignId, &CampaignState)> {
        self.dialer.campaigns.iter().map(|(id, state)| (*id, state))
    }

    /// The counts of a campaign.
    #[must_use]
    pub fn campaign(&self, id: CampaignId) -> Option<&CampaignState> {
        self.dialer.campaigns.get(&id)
    }

    /// The calls of all campaigns that have not ended.
    pub fn campaign_calls(&self) -> impl Iterator<Item = (CallId, &CampaignCall)> {
        self.dialer.calls.iter().map(|(id, call)| (*id, call))
    }

    /// What a campaign knows of this call, until it ends.
    #[must_use]
    pub fn campaign_call(&self, id: CallId) -> Option<&CampaignCall> {
        self.dialer.calls.get(&id)
    }

    /// The signed-in agents whom a call that has just entered this queue could be offered to, once they are ready.
    pub fn agents_serving<'a>(
        &'a self,
        queue: &'a QueueId,
    ) -> impl Iterator<Item = &'a Arc<Agent>> {
        let serves = |id: &AgentId| {
            let seats = self.seats.get(id).map_or(&[][..], |seats| seats);
            seats.iter().any(|seat| seat.ring == 0 && seat.queue == *queue)
        };
        let agents = self.agents.values().filter(|agent| agent.is_signed_in());
        agents.filter(move |agent| serves(&agent.id) && self.is_reachable(agent))
    }

    /// The queues that any of these agents serves.
    #[must_use]
    pub fn queues_of<'a>(&self, agents: impl Iterator<Item = &'a AgentId>) -> BTreeSet<&QueueId> {
        let seats = agents.filter_map(|agent| self.seats.get(agent));
        seats.flat_map(|seats| seats.iter().map(|seat| &seat.queue)).collect()
    }
}
