//! What the indexes need to know of a call: where it stands in them, and how it leaves a queue.
//!
//! Owns no index: [`crate::Center`] moves a call from one set of marks to the next.

use std::sync::Arc;

use crate::call::{FlowKey, InFlow, Meanwhile};
use crate::directory::Directory;
use crate::queue::{Line, Place, Totals};
use crate::trunk::TrunkMarks;
use crate::{Call, CallId, CallResult, Millis, NodeId, Phase, QueueId, ServiceId, Side};

/// How a call stands in the indexes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct CallMarks {
    pub(crate) deadline: Option<Millis>,
    pub(crate) place: Option<QueuePlace>,
    pub(crate) flow: Option<FlowKey>,
    pub(crate) owner: Option<NodeId>,
    pub(crate) slot: Option<u16>,
    pub(crate) trunks: TrunkMarks,
    /// Set while its caller is to be called back.
    pub(crate) away: Option<Absent>,
    /// The program outside that has it.
    pub(crate) service: Option<ServiceId>,
    /// The person whose phone is in it without binding them.
    pub(crate) other_line: Option<crate::AgentId>,
    /// What it means if it leaves its queue for this state.
    pub(crate) exit: Exit,
}

/// A caller who is to be called back: the queue, the number that they called from, and the call.
pub(crate) type Absent = (QueueId, Arc<str>, CallId);

/// How a call leaves a queue.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Exit {
    /// An agent talks with it.
    Answered,
    /// Somebody ended it.
    Abandoned,
    /// It is sent on, or let go.
    #[default]
    Overflowed,
}

impl Exit {
    /// Called for every call that leaves and nowhere else: who entered is who left and who waits.
    pub(crate) fn count(self, totals: &mut Totals) {
        match self {
            Self::Answered => totals.answered += 1,
            Self::Abandoned => totals.abandoned += 1,
            Self::Overflowed => totals.overflowed += 1,
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct QueuePlace {
    pub(crate) queue: QueueId,
    pub(crate) place: Place,
    pub(crate) since: Millis,
    pub(crate) priority: u8,
    /// Nothing while it is offered.
    pub(crate) line: Option<Line>,
}

impl CallMarks {
    pub(crate) fn of(call: &Call, directory: &Directory) -> Self {
        let place = match &call.phase {
            Phase::Queued { queue, ticket, since, offers, ring, wanted, .. } => {
                let config = directory.queues.get(queue);
                let age = config.map_or(0, |config| config.distribution.age_seconds);
                let line = match (wanted, config) {
                    (Some(agent), _) => Line::Wanted(agent.clone()),
                    (None, Some(config)) => config.line(*ring, &call.needs),
                    (None, None) => Line::Ring(*ring, Arc::clone(&call.needs)),
                };
                Some(QueuePlace {
                    queue: queue.clone(),
                    place: Place::new(call.priority, *ticket, call.id).aged(*since, age),
                    since: *since,
                    priority: call.priority,
                    line: (offers.is_empty() && !call.rests()).then_some(line),
                })
            }
            Phase::Arriving
            | Phase::Ivr { .. }
            | Phase::Direct { .. }
            | Phase::Dialing { .. }
            | Phase::Bridged { .. }
            | Phase::Parked { .. }
            | Phase::Echo
            | Phase::Awaiting { .. }
            | Phase::Listening { .. }
            | Phase::Ended { .. } => None,
        };
        let flow = call.in_flow().map(|place| place.flow.clone());
        let exit = match &call.phase {
            Phase::Bridged { .. } => Exit::Answered,
            // Whoever ended it: the caller had done nothing but wait.
            Phase::Ended { result: CallResult::NotReached, .. } => Exit::Overflowed,
            Phase::Ended { by, .. } if *by != Side::System => Exit::Abandoned,
            Phase::Arriving
            | Phase::Ivr { .. }
            | Phase::Queued { .. }
            | Phase::Direct { .. }
            | Phase::Dialing { .. }
            | Phase::Parked { .. }
            | Phase::Echo
            | Phase::Awaiting { .. }
            | Phase::Listening { .. }
            | Phase::Ended { .. } => Exit::Overflowed,
        };
        let (owner, slot) = (Some(call.owner), call.slot());
        let trunks = TrunkMarks::of(call);
        let away = match &call.phase {
            Phase::Queued { queue, meanwhile: Meanwhile::Away(_), .. } => {
                Some((queue.clone(), Arc::clone(&call.caller.number), call.id))
            }
            Phase::Arriving
            | Phase::Ivr { .. }
            | Phase::Queued { .. }
            | Phase::Direct { .. }
            | Phase::Dialing { .. }
            | Phase::Bridged { .. }
            | Phase::Parked { .. }
            | Phase::Echo
            | Phase::Awaiting { .. }
            | Phase::Listening { .. }
            | Phase::Ended { .. } => None,
        };
        let service = call.in_flow().and_then(InFlow::service).cloned();
        let (deadline, other_line) = (call.deadline(), call.other_line_of().cloned());
        Self { deadline, place, flow, owner, slot, trunks, away, service, other_line, exit }
    }
}
