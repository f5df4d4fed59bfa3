//! Calls leave by trunks and come in by them: which one is tried, which is next when it fails, and
//! how many there may be.
//!
//! What was tried stands in the leg, so whoever adopts a call goes on with the next trunk.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::call_limits::Bill;
use super::check_text;
use super::invite::Invitation;
use crate::call::{LEG_NUMBERS_MAX, Reach, Role};
use crate::directory::{OutboundRule, Outside, TrunkConfig};
use crate::leg::{Attempt, Elsewhere};
use crate::timeline::What;
use crate::trunk::{REST_SECONDS_MAX, Registered, Standing, Trunk, TrunkCalls, TrunkMarks};
use crate::turn::Turn;
use crate::{
    Call, CallId, Cause, Center, InviteFailure, Leg, LegNumber, LegState, Millis, NodeId, Phase,
    Rejected, Reply, hash,
};

/// How often a call is sent to another address, or on by who is called, for one invitation. RFC 3261
/// §8.1.3.4 asks for a bound; a provider has a handful of servers.
const ELSEWHERE_MAX: usize = 8;

impl Center {
    /// What a trunk carries now, on all nodes.
    #[must_use]
    pub fn trunk_calls(&self, name: &str) -> TrunkCalls {
        self.trunk_calls.get(name).copied().unwrap_or_default()
    }

    /// Until when a trunk takes no calls, by what it said itself; None: it does.
    #[must_use]
    pub fn trunk_rests_until(&self, name: &str) -> Option<Millis> {
        let until = self.trunks.get(name)?.rests_until?;
        (until > self.at).then_some(until)
    }

    /// Whether probes of this node reach a trunk, or nothing is known.
    #[must_use]
    pub fn trunk_is_reached(&self, name: &str, by: NodeId) -> bool {
        self.trunks.get(name).is_none_or(|trunk| !trunk.unreached_by.contains(&by))
    }

    /// What is known of a trunk besides its calls.
    #[must_use]
    pub fn trunk(&self, name: &str) -> Option<&Trunk> {
        self.trunks.get(name)
    }

    /// Whether the cluster is registered with a trunk's provider, if it is to be.
    #[must_use]
    pub fn trunk_standing(&self, name: &str) -> Option<&Standing> {
        self.trunk_standings.get(name)
    }

    pub(crate) fn move_trunks(&mut self, before: &TrunkMarks, after: &TrunkMarks) {
        let step = |calls: &mut BTreeMap<Arc<str>, TrunkCalls>, marks: &TrunkMarks, by: u32| {
            if let Some(name) = &marks.incoming {
                let of = calls.entry(name.clone()).or_default();
                of.incoming = of.incoming.wrapping_add(by);
            }
            for name in &marks.outgoing {
                let of = calls.entry(name.clone()).or_default();
                of.outgoing = of.outgoing.wrapping_add(by);
            }
        };
        step(&mut self.trunk_calls, after, 1);
        step(&mut self.trunk_calls, before, u32::MAX);
        for name in before.incoming.iter().chain(&before.outgoing) {
            if self.trunk_calls.get(name) == Some(&TrunkCalls::default()) {
                self.trunk_calls.remove(name);
            }
        }
    }

    /// How a call leaves: by one of the trunks that were not tried, do not rest, have room and are within their limits, and
    /// if there are such, which the node that has the call reaches. Of these the lowest priority
    /// number counts, and among equals the weights, as RFC 2782 has it. What decides by weight is
    /// committed with the call, so that every replica takes the same.
    pub(super) fn way_out(
        &self,
        at: Millis,
        call: &Call,
        attempt: Attempt,
        payers: &Bill,
    ) -> Option<Invitation> {
        if let Some(by) = attempt.outside.emergency_caller() {
            return self.emergency_way_out(at, call, &by, attempt);
        }
        // A campaign's customer is called only by the trunks that allow its caller ID.
        let terms = self
            .terms_of(call.id)
            .filter(|_| self.progress_of(call.id) == Some(crate::dialer::Progress::Dialing));
        let own = self.campaign_call(call.id).and_then(|call| call.egress.as_ref());
        let is_allowed = |rule: &OutboundRule| {
            terms.as_ref().is_none_or(|terms| terms.egress(own).1.contains(&rule.trunk))
        };
        let bill = |rule: &OutboundRule| self.bill(at, payers, rule, &attempt.outside.number).ok();
        let ways =
            self.directory.ways(&attempt.outside.prefix).filter(|(rule, _)| bill(rule).is_some());
        let ways =
            ways.filter(|(rule, _)| is_allowed(rule) && !attempt.tried.contains(&rule.trunk));
        let mut free: Vec<(&OutboundRule, &TrunkConfig)> =
            ways.filter(|(rule, config)| self.takes_one_out(at, &rule.trunk, config)).collect();
        // Probes are advice: where no trunk answers them, the INVITE is the better probe.
        let is_reached = |rule: &OutboundRule| {
            let trunk = self.trunks.get(&rule.trunk);
            trunk.is_none_or(|trunk| !trunk.unreached_by.contains(&call.owner))
        };
        if free.iter().any(|(rule, _)| is_reached(rule)) {
            free.retain(|(rule, _)| is_reached(rule));
        }
        self.prefer_local_trunks(call.owner, &mut free);
        let first = free.iter().map(|(_, config)| config.priority).min()?;
        let equals = || free.iter().filter(|(_, config)| config.priority == first);
        let total: u64 = equals().map(|(_, config)| u64::from(config.weight.max(1))).sum();
        let mut point = hash::of_value(&(call.salt, call.id, call.next_leg)) % total;
        let (rule, config) = equals().find(|(_, config)| {
            let left = point.checked_sub(config.weight.max(1).into());
            point = left.unwrap_or(point);
            left.is_none()
        })?;
        let number = self.directory.sent(rule, &attempt.outside.number);
        let mut invitation = Invitation::to(Role::Trunk(rule.trunk.clone()), number);
        invitation.bill = bill(rule)?;
        invitation.shows = attempt.own.clone().or_else(|| config.shows.clone());
        if call.call_back().is_some() {
            // Nobody is shown their own number.
            invitation.shows.get_or_insert_with(|| call.known_as());
        }
        if call.sends_fax() {
            invitation.shows = Some(call.caller.number.clone());
        }
        if config.ring_seconds > 0 {
            invitation.ring_seconds = config.ring_seconds;
        }
        if let Some(terms) = &terms {
            (invitation.shows, invitation.ring_seconds) =
                (Some(terms.egress(own).0.clone()), terms.ring_seconds);
        }
        let mut attempt = attempt;
        attempt.tried.push(rule.trunk.clone());
        invitation.attempt = Some(Box::new(attempt));
        Some(invitation)
    }

    /// Counts a call that leaves by a trunk, and against its rate.
    pub(super) fn take_one_out(&mut self, turn: &mut Turn, name: &Arc<str>) {
        let Some(config) = self.directory.trunks.get(name) else { return };
        let rate = config.outgoing.per_second;
        let trunk = self.trunks.entry(name.clone()).or_default();
        trunk.outgoing.take(turn.at, rate);
        trunk.went.count(turn.at);
        turn.outcome.touched.trunks.insert(name.clone());
    }

    /// A node has come to another opinion on whether a trunk answers it.
    pub(super) fn trunk_seen(
        &mut self,
        turn: &mut Turn,
        node: NodeId,
        name: Arc<str>,
        reached: bool,
    ) -> Reply {
        let is_known = self.directory.trunks.contains_key(&name) && self.nodes.contains_key(&node);
        if !is_known || self.trunk_is_reached(&name, node) == reached {
            return Reply::Already;
        }
        let unreached_by = &mut self.trunks.entry(name.clone()).or_default().unreached_by;
        if reached {
            unreached_by.remove(&node);
        } else {
            unreached_by.insert(node);
        }
        turn.outcome.touched.trunks.insert(name);
        Reply::Done
    }

    /// A node was started again: what it saw before holds no more.
    pub(super) fn forget_what_it_saw(&mut self, turn: &mut Turn, node: NodeId) {
        for (name, trunk) in &mut self.trunks {
            if trunk.unreached_by.remove(&node) {
                turn.outcome.touched.trunks.insert(name.clone());
            }
        }
    }

    pub(super) fn takes_one_out(&self, at: Millis, name: &Arc<str>, config: &TrunkConfig) -> bool {
        let limits = config.outgoing;
        let (rests_until, bucket) = self
            .trunks
            .get(name)
            .map(|trunk| (trunk.rests_until, trunk.outgoing))
            .unwrap_or_default();
        rests_until.is_none_or(|until| until <= at)
            && (limits.calls == 0 || self.trunk_calls(name).outgoing < limits.calls)
            && bucket.has_room(at, limits.per_second)
    }

    /// Whether a trunk may bring one more call, and counts it if so.
    pub(super) fn take_one_in(&mut self, turn: &mut Turn, name: &Arc<str>) -> bool {
        let Some(config) = self.directory.trunks.get(name) else { return true };
        let (limits, at) = (config.incoming, turn.at);
        let carried = self.trunk_calls(name).incoming;
        let is_full = limits.calls > 0 && carried >= limits.calls;
        let bucket = self.trunks.get(name).map(|trunk| trunk.incoming).unwrap_or_default();
        if is_full || !bucket.has_room(at, limits.per_second) {
            return false;
        }
        let trunk = self.trunks.entry(name.clone()).or_default();
        trunk.incoming.take(at, limits.per_second);
        trunk.came.count(at);
        turn.outcome.touched.trunks.insert(name.clone());
        true
    }

    /// The trunk of a leg refused it, or said nothing.
    pub(super) fn trunk_failed(
        &mut self,
        turn: &mut Turn,
        (id, number): (CallId, LegNumber),
        failure: InviteFailure,
    ) -> Result<Reply, Rejected> {
        let leg = self.looked_up(id)?.legs.get(&number);
        // RFC 3261 §21.5.4: a 503 with Retry-After speaks of the whole server, not of this call.
        if let Some(Role::Trunk(name)) = leg.map(|leg| leg.role.clone())
            && let Some(seconds) = failure.retry_after_seconds.filter(|_| failure.status == 503)
            && !failure.reached_callee()
            && self.directory.trunks.contains_key(&name)
        {
            let until = turn.at.plus_seconds(seconds.min(REST_SECONDS_MAX));
            self.trunks.entry(name.clone()).or_default().rests_until = Some(until);
            turn.outcome.touched.trunks.insert(name);
        }
        self.leg_failed(turn, (id, number), failure)
    }

    /// Before version 5: tries the next trunk in place of a leg that failed. False if there is none, or
    /// if the status is not one to fail over on.
    pub(super) fn tries_next_trunk(
        &mut self,
        turn: &mut Turn,
        (id, number): (CallId, LegNumber),
        status: u16,
    ) -> bool {
        let Some(call) = self.calls.get(&id).cloned() else { return false };
        let Some(leg) = call.legs.get(&number).filter(|_| awaits(&call, number)) else {
            return false;
        };
        let (Role::Trunk(name), Some(attempt)) = (&leg.role, &leg.attempt) else { return false };
        let config = self.directory.trunks.get(name);
        if config.is_none_or(|config| !config.failover.contains(&status)) {
            return false;
        }
        let Some(next) = self.way_out(turn.at, &call, (**attempt).clone(), &Bill::default()) else {
            return false;
        };
        self.calls_instead(turn, (id, number), next, status);
        true
    }

    /// Whom a leg invites can be reached at another address, or has said where else. If nobody waits for
    /// that any more, or it has been so too often, the leg has failed.
    pub(super) fn leg_elsewhere(
        &mut self,
        turn: &mut Turn,
        (id, number): (CallId, LegNumber),
        failure: InviteFailure,
        to: Elsewhere,
    ) -> Result<Reply, Rejected> {
        let call = Arc::clone(self.looked_up(id)?);
        let leg = call.legs.get(&number).filter(|leg| leg.state.is_alive());
        let leg = leg.filter(|_| awaits(&call, number));
        let next = leg.and_then(|leg| called_at(&call, leg, single_target(leg, to)?));
        match next {
            Some(next) => {
                check_text(&next.target)?;
                self.calls_instead(turn, (id, number), next, failure.status);
                Ok(Reply::Done)
            }
            None => self.leg_failed(turn, (id, number), failure),
        }
    }

    /// Invites somebody in place of a leg that failed, for whoever waits for that one.
    pub(super) fn calls_instead(
        &mut self,
        turn: &mut Turn,
        (id, number): (CallId, LegNumber),
        next: Invitation,
        status: u16,
    ) -> LegNumber {
        let (at, until) = (turn.at, turn.at.plus_seconds(next.ring_seconds));
        self.edit_call(turn, id, |call| {
            call.set_leg(number, LegState::Ended { cause: Cause::Refused { status } });
            call.timeline.note(at, What::LegFailed { leg: number, status });
        });
        let new = self.invite(turn, id, next);
        self.edit_call(turn, id, |call| {
            call.legs.remove(&number);
            if call.served == number {
                call.served = new;
            }
            if let Phase::Dialing { leg, until: ends, .. } = &mut call.phase {
                (*leg, *ends) = (new, until);
            } else if let Phase::Bridged { consultation: Some(asks), .. } = &mut call.phase {
                asks.reach = Reach::Dialing { leg: new, until };
            } else if let Phase::Queued { offers, .. } = &mut call.phase {
                offers.iter_mut().for_each(|offer| offer.calls_instead(number, new, until));
            }
        });
        new
    }

    /// A node says whether it is registered with the provider of a trunk.
    pub(super) fn trunk_registered(
        &mut self,
        turn: &mut Turn,
        node: NodeId,
        name: Arc<str>,
        registered: Registered,
    ) -> Result<Reply, Rejected> {
        if let Registered::No { why } = &registered {
            check_text(why)?;
        }
        let held = self.trunk_standings.get(&name);
        let is_known = held.is_some_and(|held| held.node == node && held.registered == registered);
        if is_known || !self.directory.trunks.contains_key(&name) {
            return Ok(Reply::Already);
        }
        if registered == Registered::Unwanted {
            self.trunk_standings.remove(&name);
        } else {
            let standing = Standing { node, since: turn.at, registered };
            self.trunk_standings.insert(name.clone(), standing);
        }
        turn.outcome.touched.trunks.insert(name);
        Ok(Reply::Done)
    }
}

/// Whether a call waits for this very leg, and may have another one.
pub(super) fn awaits(call: &Call, number: LegNumber) -> bool {
    let awaited = match (&call.phase, call.conversation()) {
        (Phase::Dialing { leg, .. }, _) => Some(*leg),
        (_, Some((_, Some(consultation)))) => consultation.reach.leg(),
        (_, Some((_, None)) | None) => call.offer_calling(number).map(|_| number),
    };
    awaited == Some(number) && call.next_leg < LEG_NUMBERS_MAX
}

/// The one other target that a report of version 4 names.
fn single_target(leg: &Leg, to: Elsewhere) -> Option<(Role, Arc<str>)> {
    match (to, &leg.role) {
        (_, Role::Caller | Role::Agent(_)) | (Elsewhere::Number(_), Role::Target) => None,
        (Elsewhere::Address, role) => Some((role.clone(), leg.target.clone())),
        (Elsewhere::Number(number), role @ Role::Trunk(_)) => Some((role.clone(), number)),
        (Elsewhere::Uri(uri), Role::Trunk(_) | Role::Target) => Some((Role::Target, uri)),
    }
}

/// The invitation that replaces a leg at another target. None after too many: two systems may send a call
/// to each other for ever.
pub(super) fn called_at(
    call: &Call,
    leg: &Leg,
    (role, target): (Role, Arc<str>),
) -> Option<Invitation> {
    let first = || {
        let outside = Outside { prefix: "".into(), number: leg.target.clone() };
        Box::new(Attempt::first(outside, None))
    };
    let mut attempt = leg.attempt.clone().unwrap_or_else(first);
    // What is no trunk's name counts the times that a call was sent elsewhere.
    attempt.tried.push("".into());
    let times = attempt.tried.iter().filter(|name| name.is_empty()).count();
    let shows = (leg.shows != call.caller).then(|| leg.shows.number.clone());
    let ring_seconds = leg.ring_seconds;
    let invitation = Invitation { shows, ring_seconds, ..Invitation::to(role, target) };
    let invitation = Invitation { attempt: Some(attempt), ..invitation };
    (times <= ELSEWHERE_MAX).then_some(invitation)
}

impl Attempt {
    /// The first one for a number.
    pub(super) fn first(outside: Outside, own: Option<Arc<str>>) -> Self {
        Self { outside, own, tried: Vec::new() }
    }
}
