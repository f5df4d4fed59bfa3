//! Whether an outgoing call is within its limits, and which accounts it is charged to.
//!
//! Every leg to a trunk gets its [`Bill`] in `way_out`, or when it is redirected, so no way of dialling can avoid the limits.
//! Agents' commands are also checked first, so that they are rejected before they change a call.

use std::sync::Arc;

use super::resolve::Origin;
use crate::dialer::{Progress, Taker};
use crate::directory::{Destination, Directory, OutboundRule, Outside};
use crate::fraud::{Account, Limit, Limited, Limits, Reason, Scope, is_emergency, number_sent};
use crate::numbering::Number;
use crate::target_set::Target;
use crate::timeline::What;
use crate::turn::Turn;
use crate::{
    AgentId, Call, CallId, Cause, Center, DialFailure, FailureReason, LegNumber, Millis, Rejected,
    Role,
};

/// How a call ends that a limit stops (RFC 3261 §21.4.4).
pub(super) const FORBIDDEN: Cause = Cause::Refused { status: 403 };

/// Stands for the trunk when a SIP address redirects a call: the new address may be a provider's.
const REDIRECTS: &str = "sip:redirects";

/// The accounts that a leg is to be charged to.
#[derive(Clone, Debug, Default)]
pub(super) struct Bill {
    /// For these it is one more call.
    pub(super) new: Vec<Account>,
    /// These have counted the leg that it replaces.
    pub(super) counted: Vec<Account>,
}

impl Bill {
    pub(super) fn of(agent: Option<&AgentId>, flow: Option<&str>) -> Self {
        let agent = agent.map(|agent| Scope::Agent.account(agent.as_str()));
        let flow = flow.map(|flow| Scope::Flow.account(flow));
        Self { new: agent.into_iter().chain(flow).collect(), counted: Vec::new() }
    }

    /// An agent is not charged for calls that the dialer starts.
    pub(super) fn of_campaign(taker: &Taker) -> Self {
        Self::of(taker.agent().filter(|_| matches!(taker, Taker::Asking(_))), None)
    }

    pub(super) fn by_trunk(mut self, name: &str) -> Self {
        let trunk = Scope::Trunk.account(name);
        self.counted.retain(|account| account.scope != Scope::Trunk || *account == trunk);
        if !self.counted.contains(&trunk) {
            self.new.push(trunk);
        }
        self
    }
}

impl Center {
    /// Those of the numbers, as an agent dials them, that these limits would close on every trunk.
    #[must_use]
    pub fn closed_under(directory: Directory, limits: Limits, numbers: &[&str]) -> Vec<String> {
        let mut center = Self::new();
        center.begin(crate::version::NEWEST);
        (center.directory, center.fraud.limits) = (Arc::new(directory), limits);
        let is_closed = |number: &&&str| {
            let limited = center.limit_on_number(center.at(), &Bill::default(), number);
            limited.is_some_and(|limited| !limited.reason.is_daily())
        };
        numbers.iter().filter(is_closed).map(|number| (*number).to_owned()).collect()
    }

    /// The account's own limit, or else that of its scope.
    #[must_use]
    pub fn limit_of(&self, account: &Account) -> Option<&Limit> {
        let limits = &self.fraud.limits;
        limits.get(account).or_else(|| limits.get(&account.scope.account("")))
    }

    /// The daily limit that the account has reached.
    #[must_use]
    pub fn limit_reached(&self, account: &Account, at: Millis) -> Option<Reason> {
        self.meter(account, at).has_used(100, self.limit_of(account)?)
    }

    /// The accounts that are charged, besides the trunk, if this call is sent outside now.
    pub(super) fn payers(&self, call: &Call) -> Bill {
        let mut bill = self.payers_before_forwarding(call);
        let forwarder = call.tried_people.last().map(|by| Scope::Agent.account(by.as_str()));
        let forwarder = forwarder.filter(|account| !bill.new.contains(account));
        bill.new.extend(forwarder);
        bill
    }

    fn payers_before_forwarding(&self, call: &Call) -> Bill {
        if let Some(agent) = &call.recall {
            return Bill::of(Some(agent), None);
        }
        if let Some(attempt) =
            self.dialer.calls.get(&call.id).filter(|it| it.progress == Progress::Dialing)
        {
            return Bill::of_campaign(&attempt.taker);
        }
        let first = call.legs.get(&LegNumber::FIRST).and_then(|leg| leg.role.agent());
        Bill::of(call.dialled_by.as_ref().or(first), call.flow.as_deref())
    }

    /// A callback is charged to the flow that offers it: the agent has not chosen the number.
    pub(super) fn payers_of_call_back(&self, call: &Call) -> Bill {
        let queue = call.queue.as_ref().and_then(|queue| self.directory.queues.get(queue));
        let flow = queue.and_then(|queue| queue.waiting_flow.as_deref());
        Bill::of(None, flow.or(call.flow.as_deref()))
    }

    /// The accounts of a leg, for the one that replaces it.
    pub(super) fn payers_of_leg(&self, leg: (CallId, LegNumber)) -> Bill {
        let counted = self.fraud.charges.get(&leg).map(|charge| charge.accounts.clone());
        Bill { new: Vec::new(), counted: counted.unwrap_or_default() }
    }

    /// The whole bill for dialling a number by this rule, or the limit that forbids it.
    pub(super) fn bill(
        &self,
        at: Millis,
        payers: &Bill,
        rule: &OutboundRule,
        dialled: &str,
    ) -> Result<Bill, Limited> {
        let numbering = self.directory.numbering.clone().unwrap_or_default();
        let mut number = number_sent(rule, dialled, &numbering, self.version());
        // A trunk's pattern may make another number of it, unless it only adds a routing code.
        let sent = self.directory.sent(rule, dialled);
        if sent != rule.rewrite(dialled) {
            let normal = numbering.normal(&sent);
            if normal.starts_with('+') && !normal.starts_with("+0") {
                number = sent;
            }
        }
        self.within_limits(at, payers.clone().by_trunk(&rule.trunk), &number)
    }

    /// The same for following the redirect of a leg.
    pub(super) fn bill_of_redirect(
        &self,
        at: Millis,
        (call, leg): (&Call, LegNumber),
        to: &Target,
    ) -> Result<Bill, Limited> {
        if call.legs.get(&leg).is_some_and(crate::Leg::is_emergency) {
            return Ok(Bill::default());
        }
        let mut payers = self.payers_of_leg((call.id, leg));
        if payers.counted.is_empty() {
            payers = self.payers(call);
        }
        let trunk = call.legs.get(&leg).and_then(|leg| leg.trunk()).map_or(REDIRECTS, |name| name);
        let user = || Some(to.address.split_once(':')?.1.split_once('@')?.0);
        let number = if to.role == Role::Target { user().unwrap_or_default() } else { &to.address };
        // Parameters may follow a number (RFC 3966 §3).
        self.within_limits(at, payers.by_trunk(trunk), number.split(';').next().unwrap_or_default())
    }

    pub(super) fn within_limits(
        &self,
        at: Millis,
        bill: Bill,
        number: &str,
    ) -> Result<Bill, Limited> {
        let numbering = self.directory.numbering.clone().unwrap_or_default();
        let accounts = || bill.new.iter().chain(&bill.counted);
        let mut exempt = accounts().filter_map(|of| self.limit_of(of)).flat_map(|of| &of.exempt);
        if self.version() < 5
            || is_emergency(number)
            || exempt.any(|pattern| pattern.matches(&Number::of(number, Some(&numbering))))
        {
            return Ok(Bill::default());
        }
        let closed =
            accounts().find_map(|of| Some((of, self.limit_of(of)?.closes(number, &numbering)?)));
        let reached = accounts().find_map(|account| {
            let reason = self.limit_reached(account, at)?;
            (reason == Reason::Minutes || bill.new.contains(account)).then_some((account, reason))
        });
        match closed.or(reached) {
            Some((account, reason)) => {
                let is_closed_for_trunk = account.scope == Scope::Trunk && !reason.is_daily();
                let dialled_by =
                    accounts().find(|of| is_closed_for_trunk && of.scope != Scope::Trunk).cloned();
                Err(Limited { account: account.clone(), reason, dialled_by })
            }
            None => Ok(bill.clone()),
        }
    }

    /// The limit that forbids a number, if every trunk to it is forbidden. One that passes with the day comes first.
    pub(super) fn limit_on(
        &self,
        at: Millis,
        payers: &Bill,
        to: &Outside,
        trunks: Option<&[Arc<str>]>,
    ) -> Option<Limited> {
        let rules = self.directory.ways(&to.prefix).map(|(rule, _)| rule);
        let rules = rules.filter(|rule| trunks.is_none_or(|trunks| trunks.contains(&rule.trunk)));
        let all: Option<Vec<_>> =
            rules.map(|rule| self.bill(at, payers, rule, &to.number).err()).collect();
        all?.into_iter().min_by_key(|limited| !limited.reason.is_daily())
    }

    /// The same for any number that can be dialled.
    pub(super) fn limit_on_number(
        &self,
        at: Millis,
        payers: &Bill,
        number: &str,
    ) -> Option<Limited> {
        let Destination::Outside(outside) =
            self.named_queue(number).or_else(|| self.resolve(Origin::Settings, number))?
        else {
            return None;
        };
        self.limit_on(at, payers, &outside, None)
    }

    /// Rejects an agent's command that would dial this number.
    pub(super) fn check_limits(
        &self,
        at: Millis,
        agent: &AgentId,
        number: &str,
    ) -> Result<(), Rejected> {
        if self.emergency_route(number).is_some() {
            return Ok(());
        }
        let limited = self.limit_on_number(at, &Bill::of(Some(agent), None), number);
        limited.map_or(Ok(()), |limited| Err(Rejected::Limited(limited)))
    }

    /// Counts a refusal and notes it in the call's timeline. Returns what the agent and the record are told.
    pub(super) fn note_limited(
        &mut self,
        turn: &mut Turn,
        id: CallId,
        limited: Limited,
    ) -> DialFailure {
        let reason = if limited.reason.is_daily() {
            FailureReason::CallLimit
        } else {
            FailureReason::NumberClosed
        };
        self.count_refusal(turn, &limited);
        self.note(turn, id, What::Limited { limited });
        DialFailure::without_response(reason, false)
    }
}
