//! After the loss of a site: how soon the other one answers new calls, and how soon a desk is there.

use std::time::{Duration, Instant};

use super::{Claim, when};
use crate::phases::Begins;
use crate::round::Evidence;

/// From the loss of a site until calls are answered and desks work again.
pub(crate) const RECOVERY: Duration = Duration::from_secs(3);

pub(super) fn claims(evidence: &Evidence) -> [Claim; 3] {
    let within = |what: &str, at: Option<Instant>| {
        let text = format!("{what} within {} s of the loss", RECOVERY.as_secs());
        let Some(took) = at.and_then(|at| at.checked_duration_since(evidence.times.fault)) else {
            return Claim::failed(text, "it did not happen".to_owned());
        };
        let late = (took > RECOVERY).then(|| "that is too late".to_owned());
        Claim::against(text, late.into_iter().collect())
            .with_figures(format!("after {} ms", took.as_millis()))
    };
    let new = evidence.seen.cast.calls.iter().filter(|call| call.plan.begins == Begins::After);
    let moves = &evidence.desk_moves;
    let wrong = moves.iter().enumerate().filter(|(nth, (_, resumed))| *nth > 0 || !resumed);
    let wrong = wrong.map(|(_, (at, _))| format!("it signed in again at {}", when(*at, evidence)));
    [
        within("an agent answers a new call", new.filter_map(|call| call.times.answered).min()),
        within("a desk is at the other site", moves.first().map(|(at, _)| *at)),
        Claim::against("the desk moves once, and keeps its session", wrong.collect()),
    ]
}
