//! An outgoing call failed: try the next server, the next contact of a redirect or the next trunk, or
//! record why it failed.
//!
//! A phone that has rung is not called again by another way, except in an emergency. These are the rules from version 5 on;
//! `trunks` has the older ones, and chooses among trunks.

use std::sync::Arc;

use super::call_limits::FORBIDDEN;
use super::check_text;
use super::end::End;
use super::invite::Invitation;
use super::trunks::{awaits, called_at};
use crate::dial_failure::{DialFailure, FailureReason, InviteFailure};
use crate::fraud::Limited;
use crate::target_set::{Target, TargetSet};
use crate::timeline::What;
use crate::turn::Turn;
use crate::{
    Call, CallId, CallResult, Cause, Center, Elsewhere, Leg, LegNumber, LegState, Millis, Rejected,
    Reply, Role, Side,
};

impl Center {
    /// The INVITE of a leg to a trunk or a SIP address failed.
    pub(super) fn dial_failed(
        &mut self,
        turn: &mut Turn,
        (id, number): (CallId, LegNumber),
        mut report: InviteFailure,
    ) {
        let Some(call) = self.calls.get(&id).cloned() else { return };
        let Some(leg) = call.legs.get(&number) else { return };
        // The node that reports may have taken the call over after it rang.
        report.rang |= leg.state == LegState::Ringing;
        let mut targets = call.timeline.targets_of(number).cloned().unwrap_or_default();
        targets.failed(Target { role: leg.role.clone(), address: leg.target.clone() }, report.rang);
        targets.add(report.alternatives.iter().filter_map(|to| target_of(leg, to)));
        let mut failure = DialFailure { rang: targets.rang, ..report.classified() };
        failure.reason = leg.network_says.unwrap_or(failure.reason);
        while let Some(to) =
            targets.take(|to| self.bill_of_redirect(turn.at, (&call, number), to).is_err())
            && let Err(limited) = self.bill_of_redirect(turn.at, (&call, number), &to)
        {
            failure.reason = self.note_limited(turn, id, limited).reason;
        }

        let is_awaited = awaits(&call, number);
        if is_awaited
            && let Some(next) = self.next_target(turn.at, (&call, number), &report, &mut targets)
        {
            self.note_dial_failure(turn, id, failure);
            let leg = self.calls_instead(turn, (id, number), next, report.status);
            self.note(turn, id, What::Redirected { leg, targets: Box::new(targets) });
        } else if is_awaited
            && (!targets.rang || leg.is_emergency())
            && let Some(next) = self.next_trunk(turn.at, (&call, number), &report)
        {
            self.note_dial_failure(turn, id, failure);
            self.calls_instead(turn, (id, number), next, report.status);
        } else {
            self.give_up_dialling(turn, id, failure);
            let cause = Cause::Refused { status: report.status_for_caller() };
            self.invitation_failed(turn, id, number, cause);
        }
    }

    /// The next server of the same host (RFC 3263 §4.3), or else the next contact of a redirect.
    fn next_target(
        &self,
        at: Millis,
        (call, number): (&Call, LegNumber),
        report: &InviteFailure,
        targets: &mut TargetSet,
    ) -> Option<Invitation> {
        let leg = call.legs.get(&number)?;
        if report.alternatives.contains(&Elsewhere::Address) && !report.reached_callee() {
            let next = called_at(call, leg, (leg.role.clone(), leg.target.clone()))?;
            return Some(Invitation { bill: self.payers_of_leg((call.id, number)), ..next });
        }
        // RFC 3261 §21.6: a 6xx speaks for every place where the called party might be.
        if report.status >= 600 {
            return None;
        }
        let target = targets.take(|target| match &target.role {
            Role::Trunk(name) if target.role != leg.role => {
                let config = self.directory.trunks.get(name);
                config.is_some_and(|config| self.takes_one_out(at, name, config))
            }
            Role::Trunk(_) | Role::Target | Role::Caller | Role::Agent(_) => true,
        })?;
        let bill = self.bill_of_redirect(at, (call, number), &target).ok()?;
        Some(Invitation { bill, ..called_at(call, leg, (target.role, target.address))? })
    }

    fn next_trunk(
        &self,
        at: Millis,
        (call, number): (&Call, LegNumber),
        report: &InviteFailure,
    ) -> Option<Invitation> {
        let leg = call.legs.get(&number)?;
        let config = leg.trunk().and_then(|name| self.directory.trunks.get(name));
        let fails_over = config.is_some_and(|config| report.fails_over(&config.failover));
        let attempt = leg.attempt.as_deref().filter(|_| fails_over || leg.is_emergency())?;
        self.way_out(at, call, attempt.clone(), &self.payers_of_leg((call.id, number)))
    }

    fn note_dial_failure(&mut self, turn: &mut Turn, id: CallId, failure: DialFailure) {
        let at = turn.at;
        self.edit_call(turn, id, |call| {
            call.last_dial_failure = Some(failure);
            call.timeline.note(at, What::DialFailed { failure });
        });
    }

    /// Nothing else will be tried: the timeline and this command's events say why.
    pub(super) fn give_up_dialling(&mut self, turn: &mut Turn, id: CallId, failure: DialFailure) {
        if self.version() >= 5 {
            self.note_dial_failure(turn, id, failure);
            turn.dial_failure = Some((id, failure));
        }
    }

    /// The time for a leg to answer is over. Nothing happens unless it is an outgoing call that
    /// still waits for its final response.
    pub(super) fn dial_timed_out(&mut self, turn: &mut Turn, id: CallId, number: LegNumber) {
        let leg = self.calls.get(&id).and_then(|call| call.legs.get(&number));
        let outside = leg.filter(|leg| leg.role.is_outside());
        let Some((state, heard)) = outside.map(|leg| (leg.state, leg.network_says)) else { return };
        if matches!(state, LegState::Dialing | LegState::Ringing) {
            let rang = state == LegState::Ringing;
            let is_silent = self.never_left(id);
            let reason =
                if is_silent { FailureReason::Congestion } else { FailureReason::NoAnswer };
            let failure = DialFailure::without_response(heard.unwrap_or(reason), rang);
            self.give_up_dialling(turn, id, failure);
        }
    }

    /// The network has said why a leg will not be answered. A person who listens to it decides when to give up, and an
    /// emergency call never does.
    pub(super) fn network_says(
        &mut self,
        turn: &mut Turn,
        (id, number): (CallId, LegNumber),
        reason: FailureReason,
    ) -> Result<Reply, Rejected> {
        let call = self.looked_up(id)?;
        let is_news = |leg: &&Leg| {
            matches!(leg.state, LegState::Dialing | LegState::Ringing)
                && leg.role.is_outside()
                && leg.network_says.is_none()
        };
        let Some(leg) = call.legs.get(&number).filter(is_news) else { return Ok(Reply::Already) };
        let is_automatic = call.served == number
            || self.progress_of(id) == Some(crate::dialer::Progress::Dialing)
            || call.offer_calling(number).is_some();
        let ends = is_automatic && !leg.is_emergency();
        let at = turn.at;
        self.edit_call(turn, id, |call| {
            call.legs.entry(number).and_modify(|leg| leg.network_says = Some(reason));
            call.timeline.note(at, What::NetworkSays { leg: number, reason });
        });
        if ends {
            // Early media came, so the trunk works and the attempt counts. Otherwise its retries would have no limit.
            self.give_up_dialling(turn, id, DialFailure::without_response(reason, true));
            self.invitation_failed(turn, id, number, Cause::Refused { status: reason.status() });
        }
        Ok(Reply::Done)
    }

    /// Every trunk to a number is full, has asked for a pause, or is forbidden by this limit. Returns how such a call ends.
    pub(super) fn no_way_out(
        &mut self,
        turn: &mut Turn,
        id: CallId,
        number: Arc<str>,
        limited: Option<Limited>,
    ) -> End {
        if let Some(limited) = limited {
            let failure = self.note_limited(turn, id, limited);
            self.give_up_dialling(turn, id, failure);
            return End(Side::System, FORBIDDEN, CallResult::Rejected);
        }
        self.note(turn, id, What::NoTrunkFree { number });
        let failure = DialFailure::without_response(FailureReason::Congestion, false);
        self.give_up_dialling(turn, id, failure);
        End(Side::System, Cause::Refused { status: 503 }, CallResult::Failed)
    }
}

/// The target that a contact of a redirect stands for.
fn target_of(leg: &Leg, contact: &Elsewhere) -> Option<Target> {
    let (role, address) = match contact {
        Elsewhere::Address => return None,
        Elsewhere::Number(number) => (Role::Trunk(leg.trunk()?.clone()), number.clone()),
        Elsewhere::Uri(uri) => (Role::Target, uri.clone()),
    };
    check_text(&address).ok().map(|()| Target { role, address })
}
