//! Calls enter queues, or are turned away by them.

use std::sync::Arc;

use super::count;
use super::end::End;
use crate::call::{Meanwhile, Offer};
use crate::directory::{Directory, QueueConfig};
use crate::event::Happened;
use crate::queue::Place;
use crate::record::SegmentKind;
use crate::timeline::What;
use crate::turn::Turn;
use crate::{
    AgentId, Call, CallId, CallResult, Cause, Center, Index, Millis, Phase, Queue, QueueId, Route,
    Side,
};

/// A place in a queue that a transferred call takes over, without being turned away.
pub(super) struct QueueEntry {
    queue: QueueId,
    ticket: Index,
    since: Millis,
    until: Option<Millis>,
    priority: u8,
}

impl QueueEntry {
    /// That of a call which enters now. None if the queue is gone.
    pub(super) fn now(center: &Center, turn: &Turn, call: &Call, queue: &QueueId) -> Option<Self> {
        let config = center.directory.queues.get(queue)?;
        let until =
            (config.max_wait_seconds > 0).then(|| turn.at.plus_seconds(config.max_wait_seconds));
        let priority = config.priority.saturating_add(call.class_priority);
        Some(Self { queue: queue.clone(), ticket: turn.index, since: turn.at, until, priority })
    }
}

impl Call {
    /// Its place, if it waits in a queue.
    pub(super) fn queue_entry(&self) -> Option<QueueEntry> {
        let Phase::Queued { queue, ticket, since, until, .. } = &self.phase else { return None };
        let (queue, priority) = (queue.clone(), self.priority);
        Some(QueueEntry { queue, ticket: *ticket, since: *since, until: *until, priority })
    }
}

impl Center {
    /// A transferred call takes this place, with these offers already open.
    pub(super) fn take_place(
        &mut self,
        turn: &mut Turn,
        id: CallId,
        entry: QueueEntry,
        offers: Vec<Offer>,
    ) {
        let QueueEntry { queue, ticket, since, until, priority } = entry;
        let directory = Arc::clone(&self.directory);
        let (Some(config), Some(live)) = (directory.queues.get(&queue), self.queues.get(&queue))
        else {
            return;
        };
        let (at, distribution) = (turn.at, &config.distribution);
        let place = Place::new(priority, ticket, id).aged(since, distribution.age_seconds);
        let ahead = count(live.ahead_of(place));
        self.count_entry(turn, &queue);
        // Whom the phone waited for in person is not whom the caller knows.
        let ((ring, widens), wanted) = (distribution.ring_at(since, at), None);
        let closes = config.closes(&directory, at);
        self.enter(turn, id, SegmentKind::Queue(queue.clone()), |call: &mut Call| {
            call.priority = priority;
            call.queue = Some(queue.clone());
            call.timeline.note(at, What::Enqueued { queue: queue.clone(), ahead });
            let (queue, meanwhile) = (queue.clone(), Meanwhile::Music);
            Phase::Queued {
                queue,
                ticket,
                since,
                until,
                offers,
                ring,
                wanted,
                widens,
                closes,
                meanwhile,
            }
        });
        turn.announce(Happened::CallQueued { call: id, queue, ahead });
        self.begin_waiting_flow(turn, id);
        self.forget_recall_if_arrived(turn, id);
    }

    /// Puts a call into a queue, behind all of its priority who came before it.
    pub(super) fn enqueue(&mut self, turn: &mut Turn, id: CallId, queue: &QueueId, priority: u8) {
        self.enqueue_at(turn, id, queue, (priority, None));
    }

    /// Puts a call back into its queue, to the place that it had there. Who returns finds no queue
    /// full.
    pub(super) fn enqueue_again(
        &mut self,
        turn: &mut Turn,
        id: CallId,
        queue: &QueueId,
        place: (Index, Millis),
    ) {
        let Some(call) = self.calls.get(&id) else { return };
        let config = self.directory.queues.get(queue);
        let usual = config.map_or(0, |config| config.priority).saturating_add(call.class_priority);
        let priority = call.priority.saturating_sub(usual);
        self.enqueue_at(turn, id, queue, (priority, Some(place)));
    }

    pub(super) fn enqueue_at(
        &mut self,
        turn: &mut Turn,
        id: CallId,
        queue: &QueueId,
        (priority, before): (u8, Option<(Index, Millis)>),
    ) {
        let directory = Arc::clone(&self.directory);
        let (Some(config), true) = (directory.queues.get(queue), self.queues.contains(queue))
        else {
            self.end_call(turn, id, End(Side::System, Cause::Reconfigured, CallResult::Failed));
            return;
        };
        let (kept, meanwhile) = self.comes_from_queue(turn, id, queue);
        // Whom nobody would tell that the queue is full or deserted stays there all the same.
        let is_away = meanwhile.call_back().is_some();
        let class_priority = self.calls.get(&id).map_or(0, |call| call.class_priority);
        let priority = priority.saturating_add(config.priority).saturating_add(class_priority);
        self.count_entry(turn, queue);
        // A customer who was cut off is served even after closing time.
        let resumes = before.is_some() && self.is_cut_off(id);
        let live = self.queues.get(queue).filter(|_| !is_away && !resumes);
        let refusal = live.and_then(|live| closed_or_deserted(&directory, config, live, turn.at));
        if let Some(refusal) = refusal {
            return self.turn_away(turn, id, queue, refusal);
        }
        let kept = before.or(kept).or_else(|| self.takes_up_place(turn, id, queue));
        let (ticket, since) = kept.unwrap_or((turn.index, turn.at));
        let place = Place::new(priority, ticket, id).aged(since, config.distribution.age_seconds);
        let live = self.queues.get(queue);
        let ahead = live.map_or(0, |live| live.ahead_of(place));
        let live = live.filter(|_| !is_away && before.is_none());
        if let Some(refusal) = live.and_then(|live| full(config, live)) {
            return self.turn_away(turn, id, queue, refusal);
        }
        if config.answer {
            self.answer(turn, id);
        }
        let (at, ahead) = (turn.at, count(ahead));
        let call_back_max = config.call_backs.wait_seconds_max;
        let patience = if is_away { call_back_max } else { config.max_wait_seconds };
        let patience =
            if resumes && patience == 0 { super::reconnect::QUEUE_SECONDS_MAX } else { patience };
        let until = (patience > 0).then(|| at.plus_seconds(patience));
        let wanted = self.waits_for_last_agent(id, queue, config).filter(|_| !resumes);
        let (ring, next) = config.distribution.ring_at(since, at);
        let last_agent_until = at.plus_seconds(config.distribution.last_agent_seconds);
        let widens = if wanted.is_some() { Some(last_agent_until) } else { next };
        let closes = config.closes(&directory, at).filter(|_| !is_away && !resumes);
        self.enter(turn, id, SegmentKind::Queue(queue.clone()), |call| {
            call.priority = priority;
            call.queue = Some(queue.clone());
            call.timeline.note(at, What::Enqueued { queue: queue.clone(), ahead });
            if let Some(agent) = &wanted {
                call.timeline.note(at, What::WaitsFor { agent: agent.clone() });
            }
            let (queue, offers) = (queue.clone(), Vec::new());
            Phase::Queued {
                queue,
                ticket,
                since,
                until,
                offers,
                ring,
                wanted,
                widens,
                closes,
                meanwhile,
            }
        });
        turn.announce(Happened::CallQueued { call: id, queue: queue.clone(), ahead });
        if !resumes && !self.waits_briefly(turn, id, queue) {
            self.begin_waiting_flow(turn, id);
        }
    }

    /// What a call brings that comes from another queue: the place among those who came at that
    /// time, and whether its caller is to be called back.
    fn comes_from_queue(
        &mut self,
        turn: &mut Turn,
        id: CallId,
        to: &QueueId,
    ) -> (Option<(Index, Millis)>, Meanwhile) {
        let Some(call) = self.calls.get(&id) else { return Default::default() };
        let Phase::Queued { queue, ticket, since, meanwhile, .. } = &call.phase else {
            return Default::default();
        };
        let meanwhile = match meanwhile {
            Meanwhile::Away(_) => meanwhile.clone(),
            Meanwhile::Silent(_) => Meanwhile::Silent(Box::default()),
            Meanwhile::Music | Meanwhile::InFlow(_) => Meanwhile::Music,
        };
        let (place, is_same) = ((*ticket, *since), queue == to);
        if is_same {
            // It leaves first: who comes is counted, and so is who left.
            self.edit_call(turn, id, |call| call.phase = Phase::Arriving);
        }
        (Some(place), meanwhile)
    }

    /// One more call came to a queue, whether or not it is taken.
    pub(super) fn count_entry(&mut self, turn: &mut Turn, queue: &QueueId) {
        turn.outcome.touched.queues.insert(queue.clone());
        if let Some(live) = self.queues.get_mut(queue) {
            live.totals.entered += 1;
        }
    }

    /// The agent of last time, if the queue lets its callers wait for them.
    fn waits_for_last_agent(
        &self,
        id: CallId,
        queue: &QueueId,
        config: &QueueConfig,
    ) -> Option<AgentId> {
        let call = self.calls.get(&id).filter(|_| config.distribution.last_agent_seconds > 0)?;
        self.last_agent(&call.caller.number, queue)
    }

    /// A queue does not take a call, which goes on elsewhere or is let go.
    fn turn_away(
        &mut self,
        turn: &mut Turn,
        id: CallId,
        queue: &QueueId,
        (what, way, result): Refusal<'_>,
    ) {
        if let Some(live) = self.queues.get_mut(queue) {
            live.totals.overflowed += 1;
        }
        self.offered_to_queue(turn, id, queue);
        self.note(turn, id, what);
        self.overflow(turn, id, way, result);
    }

    /// It came to a queue that does not take it, for no time: reports count it.
    fn offered_to_queue(&mut self, turn: &mut Turn, id: CallId, queue: &QueueId) {
        let at = turn.at;
        self.edit_call(turn, id, |call| {
            call.queue = Some(queue.clone());
            call.begin_segment(SegmentKind::Queue(queue.clone()), at);
        });
    }

    /// Sends a call on that a queue could not serve, or lets it go.
    pub(super) fn overflow(
        &mut self,
        turn: &mut Turn,
        id: CallId,
        route: Option<&Route>,
        result: CallResult,
    ) {
        if self.returns_to_campaign(turn, id) {
            return;
        }
        match route {
            Some(route) => {
                self.note(turn, id, What::SentOn { to: route.to_string().into() });
                self.route(turn, id, route);
            }
            None => {
                // RFC 3261 §21.4.18: the called is not there now.
                let closed = Cause::Refused { status: 480 };
                let is_closed = result == CallResult::Closed;
                let cause = if is_closed { closed } else { Cause::WaitedTooLong };
                self.end_call(turn, id, End(Side::System, cause, result));
            }
        }
    }
}

/// Why a queue does not take a caller, where such callers go, and what it comes to if they go nowhere.
pub(super) type Refusal<'a> = (What, Option<&'a Route>, CallResult);

/// Whether nobody is taken now.
pub(super) fn closed_or_deserted<'a>(
    directory: &Directory,
    config: &'a QueueConfig,
    live: &Queue,
    at: Millis,
) -> Option<Refusal<'a>> {
    let (queue, distribution) = (live.id.clone(), &config.distribution);
    let (detours, overflow) = (&distribution.detours, config.overflow.as_ref());
    if config.opening.as_ref().is_some_and(|opening| !directory.is_open(&opening.calendar, at)) {
        let way = detours.closed.as_ref().or(overflow);
        return Some((What::QueueClosed { queue }, way, CallResult::Closed));
    }
    let needs = [distribution.join_needs, distribution.stay_needs];
    let is_deserted = !needs.into_iter().all(|needed| live.staff.meets(needed));
    let way = detours.empty.as_ref().or(overflow);
    is_deserted.then_some((What::NoAgents { queue }, way, CallResult::QueueFull))
}

/// Whether nobody more is taken.
fn full<'a>(config: &'a QueueConfig, live: &Queue) -> Option<Refusal<'a>> {
    let is_full = config.max_length > 0 && count(live.length()) >= config.max_length;
    let way = config.distribution.detours.full.as_ref().or(config.overflow.as_ref());
    let queue = live.id.clone();
    is_full.then_some((What::QueueFull { queue }, way, CallResult::QueueFull))
}
