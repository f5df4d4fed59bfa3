//! Remembers who talks with a caller, and finds that agent when the caller returns.
//!
//! How long the caller waits for them is the queue's business.

use std::sync::Arc;

use crate::seats::Presence;
use crate::served::{SERVED_MAX, Served};
use crate::turn::Turn;
use crate::{AgentId, Call, Center, Direction};

impl Center {
    /// Remembers that an agent talks with a caller now.
    pub(crate) fn remember_served(&mut self, turn: &mut Turn, call: &Call, agent: &AgentId) {
        let queue = call.queue.as_ref().and_then(|queue| self.directory.queues.get(queue));
        let wants = queue.is_some_and(|queue| queue.distribution.last_agent_seconds > 0);
        let number = &call.caller.number;
        if !wants || call.caller.is_hidden() || call.direction != Direction::Inbound {
            return;
        }
        if let Some(before) = self.served.get(number) {
            self.served_order.remove(&(before.at, number.clone()));
        } else if self.served.len() >= SERVED_MAX
            && let Some((_, oldest)) = self.served_order.pop_first()
        {
            self.served.remove(&oldest);
            turn.outcome.touched.served.insert(oldest);
        }
        self.served.insert(number.clone(), Served { by: agent.clone(), at: turn.index });
        self.served_order.insert((turn.index, number.clone()));
        turn.outcome.touched.served.insert(number.clone());
    }

    /// The agent whom a caller who enters this queue waits for: who talked with them last, if that
    /// one serves the queue and is ready for calls, once nothing else holds them.
    pub(crate) fn last_agent(&self, number: &Arc<str>, queue: &crate::QueueId) -> Option<AgentId> {
        let number = self.directory.number(number);
        let known = number.writings().filter_map(|writing| self.served.get(writing));
        let agent = &known.max_by_key(|served| served.at)?.by;
        let serves = self.config_of(agent)?.queues.contains(queue);
        // Who is on a break may come back in an hour.
        let presence = self.agent_marks.get(agent).map(|marks| marks.presence);
        let is_there = presence == Some(Presence::Available);
        (serves && is_there).then(|| agent.clone())
    }
}
