//! A first configuration that names flows which cannot be used: everything else of it can.
//!
//! Later ones are refused as a whole, since what holds is better than what they would leave. Before the
//! first there is nothing.

use std::collections::BTreeSet;
use std::sync::Arc;

use super::{Directory, Route};

/// What callers are refused with who dial such a number (RFC 3261 §21.5.4): others may try again.
const UNUSABLE: u16 = 503;

impl Directory {
    /// Has numbers refuse their callers that lead to flows which are not there, and queues do without
    /// theirs. Answers the names of these flows.
    pub fn do_without_missing_flows(&mut self) -> BTreeSet<Arc<str>> {
        let flows = &self.flows;
        let mut missing = BTreeSet::new();
        let mut is_missing = |flow: &Arc<str>| {
            let is_missing = !flows.contains_key(flow);
            missing.extend(is_missing.then(|| Arc::clone(flow)));
            is_missing
        };
        let rules = self.plans.values_mut().flat_map(|plan| {
            let otherwise = std::iter::once(&mut plan.otherwise);
            plan.rules.iter_mut().map(|rule| &mut rule.route).chain(otherwise)
        });
        let mut routes: Vec<&mut Route> = self.numbers.values_mut().chain(rules).collect();
        for queue in self.queues.values_mut() {
            let detours = &mut queue.distribution.detours;
            let ways =
                [&mut detours.full, &mut detours.wait, &mut detours.empty, &mut detours.closed];
            routes.extend(ways.into_iter().chain([&mut queue.overflow]).flatten());
            for flow in [&mut queue.after_flow, &mut queue.waiting_flow] {
                flow.take_if(|flow| is_missing(flow));
            }
        }
        for route in routes {
            if let Route::Flow(flow) = route
                && is_missing(flow)
            {
                *route = Route::Reject(UNUSABLE);
            }
        }
        missing
    }
}
