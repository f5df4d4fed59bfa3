//! Where a call from an unknown address may go: to queues and flows, but to no person, SIP address or trunk.
//!
//! Its caller may be a customer whose provider is not listed, or somebody who wants free calls. So the rule holds on
//! the whole way, also behind a menu or an overflow, until a member of staff has taken the call.

use crate::directory::{Destination, Outside};
use crate::timeline::What;
use crate::turn::Turn;
use crate::{Call, CallId, Center, Leg, Route};

impl Center {
    /// Whether an unknown address may call this number.
    #[must_use]
    pub fn admits_stranger(&self, called: &str) -> bool {
        let route = self.directory.route_of(&self.directory.tidied(&called.into()));
        route.is_some_and(|route| self.is_open_to_strangers(route))
    }

    /// Whether a call from an unknown address may invite this leg. Below version 7 only its node knows where it came from.
    #[must_use]
    pub fn admits_leg_of_stranger(&self, call: &Call, leg: &Leg) -> bool {
        !leg.role.is_outside()
            || call.was_taken_by_staff()
            || leg.attempt.as_ref().is_some_and(|to| self.reaches_emergency_service(&to.outside))
    }

    /// Whether the call is from an unknown address, and staff have not taken it.
    pub(super) fn is_stranger(&self, id: CallId) -> bool {
        self.calls.get(&id).is_some_and(|call| call.is_stranger && !call.was_taken_by_staff())
    }

    /// What a plan chooses is checked when it is chosen.
    pub(super) fn is_open_to_strangers(&self, route: &Route) -> bool {
        match route {
            Route::Flow(_) | Route::Queue(_) | Route::Echo | Route::Reject(_) | Route::Plan(_) => {
                true
            }
            Route::Agent(_) | Route::Target(_) => false,
            Route::Outside(_) => {
                matches!(self.destination_of(route), Some(Destination::Outside(to)) if self.reaches_emergency_service(&to))
            }
        }
    }

    /// Whether every trunk that leads there is sent an emergency number.
    pub(super) fn reaches_emergency_service(&self, to: &Outside) -> bool {
        let mut ways = self.directory.ways(&to.prefix).peekable();
        ways.peek().is_some()
            && ways
                .all(|(rule, _)| self.is_emergency_number(&self.directory.sent(rule, &to.number)))
    }

    pub(super) fn refuse_stranger(&mut self, turn: &mut Turn, id: CallId) {
        let text = "a call from an unknown address reaches only queues and flows: \
                    add your provider's addresses to its trunk";
        self.note(turn, id, What::Warning { text: text.into() });
        self.refuse(turn, id, 403);
    }
}

impl Call {
    /// Whether an agent has talked with it or sent it on.
    fn was_taken_by_staff(&self) -> bool {
        self.recall.is_some() || self.has_talked()
    }
}
