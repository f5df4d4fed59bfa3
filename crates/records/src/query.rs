//! Which calls are asked for, and what is answered.

use std::collections::BTreeMap;
use std::sync::Arc;

use tandem_center::record::{Segment, SegmentKind};
use tandem_center::{AgentId, CallId, CallResult, Cdr, DialFailure, Direction, Millis, QueueId};
use tandem_protocol::customer::{AgentResult, NamedCustomer};

use super::archive::Note;
use super::condition::{Annotations, Condition};

/// Which call-detail records are asked for. Every condition that is given must hold.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct CdrQuery {
    /// Arrived at or after.
    pub from: Option<Millis>,
    /// Arrived before.
    pub to: Option<Millis>,
    /// The calling or the called number, or its beginning if `number_is_prefix`.
    pub number: Option<String>,
    /// Whether `number` is a beginning.
    pub number_is_prefix: bool,
    /// The agent who talked last or dialled.
    pub agent: Option<AgentId>,
    /// The last queue.
    pub queue: Option<QueueId>,
    /// What it came to.
    pub result: Option<CallResult>,
    /// Only this call.
    pub call: Option<CallId>,
    /// What else must hold.
    pub condition: Option<Condition>,
    /// Continue behind this record: its time of arrival and call.
    pub after: Option<(Millis, CallId)>,
    /// How many at most.
    pub limit: usize,
}

/// A call-detail record with what the agent said about it last.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CdrRow {
    /// The record.
    pub cdr: Cdr,
    /// The disposition and note.
    pub disposition: Option<(Arc<str>, Option<Arc<str>>)>,
    /// The last note of each of the other agents, the oldest first, with its author.
    pub other_notes: Vec<(String, String)>,
    /// Each agent's own disposition and note, in the order in which they talked.
    pub results: Vec<AgentResult>,
    /// Its customer, where a route has looked them up for somebody who may know them.
    pub customer: Option<NamedCustomer>,
    /// What the caller thinks of it: scores by question.
    pub scores: BTreeMap<String, u8>,
    /// Why the dialled number was not reached.
    pub failure: Option<DialFailure>,
}

impl CdrRow {
    /// `notes` are all that its agents have saved, the oldest first.
    pub(crate) fn new(
        cdr: Cdr,
        notes: &[Note],
        scores: BTreeMap<String, u8>,
        failure: Option<DialFailure>,
    ) -> Self {
        let last = notes.last();
        let latest: BTreeMap<_, _> = notes.iter().map(|of| (&of.agent, of.index)).collect();
        let other_notes = notes.iter().filter_map(|other| {
            let (last, note) = (last?, other.note.as_ref()?);
            let is_other = other.agent != last.agent && last.note.as_ref() != Some(note);
            (is_other && !note.is_empty() && latest[&other.agent] == other.index)
                .then(|| (other.agent.clone(), note.clone()))
        });
        Self {
            disposition: last
                .map(|of| (of.disposition.as_str().into(), of.note.as_deref().map(Into::into))),
            other_notes: other_notes.collect(),
            results: results(&cdr, notes),
            customer: None,
            cdr,
            scores,
            failure,
        }
    }

    /// The number of the party outside: the caller's, or the one that was dialled.
    #[must_use]
    pub fn customer_number(&self) -> &str {
        match self.cdr.direction {
            Direction::Inbound => &self.cdr.from.number,
            Direction::Outbound => &self.cdr.to,
        }
    }
}

fn results(cdr: &Cdr, notes: &[Note]) -> Vec<AgentResult> {
    let mut results = Vec::<AgentResult>::new();
    for said in notes {
        let known = results.iter().position(|of| of.agent == said.agent);
        let earlier = known.and_then(|place| results.remove(place).disposition);
        let stored = Some(said.disposition.clone()).filter(|code| !code.is_empty());
        results.push(AgentResult {
            agent: said.agent.clone(),
            queue: said.queue.clone(),
            disposition: if said.is_carried { earlier } else { stored },
            note: said.note.clone().filter(|note| !note.is_empty()),
        });
    }
    results.retain(|of| of.disposition.is_some() || of.note.is_some());
    results.sort_by_key(|result| {
        let is_theirs = |of: &Segment| matches!(&of.kind, SegmentKind::Talk(Some(agent)) if agent.as_str() == result.agent);
        cdr.segments.iter().position(is_theirs).unwrap_or(usize::MAX)
    });
    results
}

impl CdrQuery {
    /// Only records of which this holds, too, are asked for. Without a condition, nothing changes.
    pub fn only(&mut self, of: impl Into<Option<Condition>>) {
        let Some(of) = of.into() else { return };
        let all = [Some(of), self.condition.take()].into_iter().flatten().collect();
        self.condition = Some(Condition::All(all));
    }

    /// Whether a record is asked for, of which this was said, the limit aside. The store in SQL must
    /// agree with this.
    #[must_use]
    pub fn matches(&self, cdr: &Cdr, said: Annotations<'_>) -> bool {
        let number = |number: &str| {
            [&*cdr.from.number, &*cdr.to].iter().any(|of| {
                if self.number_is_prefix { of.starts_with(number) } else { *of == number }
            })
        };
        self.from.is_none_or(|from| cdr.arrived >= from)
            && self.to.is_none_or(|to| cdr.arrived < to)
            && self.number.as_deref().is_none_or(number)
            && self.agent.as_ref().is_none_or(|agent| cdr.agent.as_ref() == Some(agent))
            && self.queue.as_ref().is_none_or(|queue| cdr.queue.as_ref() == Some(queue))
            && self.result.is_none_or(|result| cdr.result == result)
            && self.call.is_none_or(|call| cdr.call == call)
            && self.condition.as_ref().is_none_or(|condition| condition.holds(cdr, said))
            && self.after.is_none_or(|after| (cdr.arrived, cdr.call) < after)
    }
}
