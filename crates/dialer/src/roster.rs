//! The agents of a campaign and all queues that they serve. Finding them is most of the cost of a plan, so they are kept
//! for a few seconds. What each agent does is always read anew.

use tandem_center::{Agent, AgentId, Center, QueueId};

#[derive(Clone, Debug, Default)]
pub(crate) struct Roster {
    /// In the centre's order.
    agents: Vec<AgentId>,
    pub(crate) queues: Vec<QueueId>,
}

impl Roster {
    pub(crate) fn of(center: &Center, queue: &QueueId) -> Self {
        let agents: Vec<_> = center.agents_serving(queue).map(|agent| agent.id.clone()).collect();
        Self { queues: center.queues_of(agents.iter()).into_iter().cloned().collect(), agents }
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.agents.is_empty()
    }

    /// Those who are still signed in, in the centre's order.
    pub(crate) fn agents<'a>(&self, center: &'a Center) -> impl Iterator<Item = &'a Agent> {
        let mut ids = self.agents.iter().peekable();
        center.agents().map(|agent| &**agent).filter(move |agent| {
            while let Some(id) = ids.next_if(|id| **id <= agent.id) {
                if *id == agent.id {
                    return agent.is_signed_in();
                }
            }
            false
        })
    }
}
