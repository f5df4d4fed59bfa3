//! Callers who wait go through the flow that their queue names: announcements, prompts, keys.
//!
//! The flow is one as any other; what differs is where it leads. Its call is in the queue all the
//! time and is offered to agents meanwhile. Whatever goes wrong in it leaves the caller there, with
//! music: nobody loses a place by a mistake in an announcement.

use super::arrive::ROUTES_MAX;
use crate::call::{FlowKey, Meanwhile};
use crate::event::OfferEnd;
use crate::flow::{self, HangUpCause, Next, QUEUE_POSITION, QUEUE_WAIT_MINUTES};
use crate::timeline::What;
use crate::turn::Turn;
use crate::{Call, CallId, Center, Phase, Rejected, Reply};

/// A place in a queue, from 1, and the expected wait in milliseconds: see [`Center::position`].
pub(super) type Standing = (usize, Option<u64>);

impl Center {
    /// Lets a caller who has just come into a queue hear its flow, if it names one.
    pub(super) fn begin_waiting_flow(&mut self, turn: &mut Turn, id: CallId) {
        let Some(call) = self.calls.get(&id) else { return };
        let Phase::Queued { queue, meanwhile, .. } = &call.phase else { return };
        if !meanwhile.is_music() {
            return;
        }
        let config = self.directory.queues.get(queue);
        let Some(name) = config.and_then(|config| config.waiting_flow.clone()) else { return };
        let Some((key, flow)) = self.present_version(&name) else { return };
        // Flows that send their callers from one queue to the other and back end in music.
        turn.routes += 1;
        if turn.routes > ROUTES_MAX {
            return;
        }
        let (at, version, standing) = (turn.at, key.version, self.position(call));
        let next = self.walk(turn, id, |call, context| {
            call.timeline.note(at, What::EnteredFlow { flow: name, version });
            call.tell_flow();
            call.tell_standing(standing);
            flow::start_after(&flow, &mut call.variables, context)
        });
        self.follow_waiting(turn, id, key, next);
    }

    /// Does what the flow of a waiting caller wants next.
    pub(super) fn follow_waiting(&mut self, turn: &mut Turn, id: CallId, key: FlowKey, next: Next) {
        let Some(next) = self.unless_let_go(turn, id, &key, next) else { return };
        let own = self.calls.get(&id).and_then(|call| call.queue.clone());
        match next {
            Next::Act(position, action) => {
                let at = turn.at;
                self.edit_call(turn, id, |call| {
                    // Announcements go round and round: what they say is noted once.
                    if !call.timeline.knows_step(&position.step) {
                        call.timeline.note(at, What::Step { step: position.step.clone() });
                    }
                });
                self.act(turn, id, (key, position), action);
            }
            Next::HangUp { cause: HangUpCause::Failure | HangUpCause::NoSuchNumber, .. } => {
                self.goes_on_with_music(turn, id, "the flow cannot go on");
            }
            Next::Transfer { number, route, .. }
                if self.transfer_target(&number, route.as_ref()).is_none() =>
            {
                let why = self.no_way_to(&number);
                self.goes_on_with_music(turn, id, &why);
            }
            // Where the caller is already.
            Next::Enqueue { queue, .. } if own.is_some_and(|own| own.as_str() == queue) => {
                self.goes_on_with_music(turn, id, "the caller is in this queue");
            }
            next @ (Next::Enqueue { .. } | Next::Transfer { .. } | Next::HangUp { .. }) => {
                self.withdraw_all(turn, id, OfferEnd::CallerLeft);
                self.follow(turn, id, key, next);
            }
            // It was looked at before.
            Next::CallBack { .. } => {}
        }
    }

    /// The flow of a waiting caller is over, the waiting is not.
    pub(super) fn goes_on_with_music(&mut self, turn: &mut Turn, id: CallId, why: &str) {
        let at = turn.at;
        self.edit_call(turn, id, |call| {
            call.timeline.note(at, What::ActionFailed { reason: why.into() });
            if let Phase::Queued { meanwhile, .. } = &mut call.phase {
                meanwhile.becomes(Meanwhile::Music);
            }
        });
    }

    /// A caller may have vanished, and an agent is not to be given somebody who is not there.
    pub(crate) fn caller_silent(
        &mut self,
        turn: &mut Turn,
        id: CallId,
        silent: bool,
    ) -> Result<Reply, Rejected> {
        self.looked_up(id)?;
        let is_news = self.edit_call(turn, id, |call| match &mut call.phase {
            Phase::Queued { meanwhile, .. } => meanwhile.falls_silent(silent),
            Phase::Arriving
            | Phase::Ivr(_)
            | Phase::Direct { .. }
            | Phase::Dialing { .. }
            | Phase::Bridged { .. }
            | Phase::Parked { .. }
            | Phase::Echo
            | Phase::Awaiting { .. }
            | Phase::Listening { .. }
            | Phase::Ended { .. } => false,
        });
        Ok(if is_news { Reply::Done } else { Reply::Already })
    }
}

impl Call {
    /// Brings up to date what a flow may say of the caller's place.
    pub(super) fn tell_standing(&mut self, standing: Option<Standing>) {
        let Some((position, expected_ms)) = standing else { return };
        let minutes = expected_ms.map(|ms| ms.div_ceil(60_000).to_string());
        self.variables.set(QUEUE_POSITION, &position.to_string());
        self.variables.set(QUEUE_WAIT_MINUTES, &minutes.unwrap_or_default());
    }
}
