//! What depends on calendars: the plans of numbers, and callers who wait when their queue closes.

use std::sync::Arc;

use super::end::End;
use crate::directory::{Asked, Choice, Closing, Destination, Directory, QueueConfig};
use crate::ranked::mix;
use crate::timeline::What;
use crate::turn::Turn;
use crate::{Call, CallId, CallResult, Cause, Center, Millis, Phase, QueueId, Route, Side};

impl QueueConfig {
    /// When those who wait are sent on because it closes; at once, if it is closed.
    pub(super) fn closes(&self, directory: &Directory, at: Millis) -> Option<Millis> {
        let opening = self.opening.as_ref()?;
        match opening.closing {
            Closing::Serve => None,
            Closing::SendOn if directory.is_open(&opening.calendar, at) => {
                directory.next_change(&opening.calendar, at)
            }
            Closing::SendOn => Some(at),
        }
    }
}

impl Center {
    /// What the plan of a number says of a call now.
    fn planned(&self, at: Millis, call: &Call, number: &str) -> Option<Choice<'_>> {
        let directory = &self.directory;
        let site = self.site_of(call.owner).map(|site| &**site);
        let asked = Asked { caller: &call.caller.number, site, at };
        // Not the lot that decides on a trunk, or one site would use other trunks than the other.
        let lot = mix(call.id.0.rotate_left(32) ^ call.salt);
        Some(directory.plans.get(number)?.choose(directory, &asked, lot))
    }

    /// Sends a call where the plan of a number says.
    pub(super) fn follow_plan(&mut self, turn: &mut Turn, id: CallId, number: &Arc<str>) {
        let call = self.calls.get(&id);
        let choice = call.and_then(|call| self.planned(turn.at, call, number));
        let Some((rule, route)) = choice.map(|choice| (choice.rule, choice.route.clone())) else {
            let end = End(Side::System, Cause::Reconfigured, CallResult::Failed);
            return self.end_call(turn, id, end);
        };
        let to = route.to_string().into();
        self.note(turn, id, What::Planned { number: number.clone(), rule, to });
        self.route(turn, id, &route);
    }

    /// Where a destination leads a call now, once its plan has chosen.
    pub(super) fn destination_now(
        &self,
        at: Millis,
        call: &Call,
        to: Destination,
    ) -> Option<Destination> {
        match to {
            Destination::Inside(Route::Plan(number)) => {
                let choice = self.planned(at, call, &number)?;
                self.destination_of(choice.route)
            }
            other @ (Destination::Inside(_) | Destination::Outside(_)) => Some(other),
        }
    }

    /// The queue in which a caller waits has closed.
    pub(super) fn closed_on(&mut self, turn: &mut Turn, id: CallId, queue: &QueueId) {
        self.note(turn, id, What::QueueClosed { queue: queue.clone() });
        let directory = Arc::clone(&self.directory);
        let config = directory.queues.get(queue);
        let way = config.and_then(|config| {
            config.distribution.detours.closed.as_ref().or(config.overflow.as_ref())
        });
        self.overflow(turn, id, way, CallResult::Closed);
    }

    /// Callers who wait leave when their queues close by the calendars that hold now.
    pub(super) fn settle_closings(&mut self, turn: &mut Turn) {
        let directory = Arc::clone(&self.directory);
        let closing = self.calls.values().filter_map(|call| {
            let Phase::Queued { queue, closes, .. } = &call.phase else { return None };
            let now = directory.queues.get(queue)?.closes(&directory, turn.at);
            // Who is to be called back is not on the line.
            let now = now.filter(|_| call.call_back().is_none());
            (*closes != now).then_some((call.id, now))
        });
        let closing: Vec<_> = closing.collect();
        for (id, now) in closing {
            self.edit_call(turn, id, |call| {
                if let Phase::Queued { closes, .. } = &mut call.phase {
                    *closes = now;
                }
            });
        }
    }
}
