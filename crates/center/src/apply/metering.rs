//! Counts outgoing calls and their time, and ends those whose minutes are used up.
//!
//! A meter runs as many times as fast as it has answered calls, so parallel calls share what is left.

use super::call_limits::{Bill, FORBIDDEN};
use crate::clock::Jump;
use crate::fraud::{Account, Charge, Key, Limited, Meter, Reason, Scope, day_ends};
use crate::state::Due;
use crate::turn::Turn;
use crate::{CallId, Cause, Center, LegNumber, LegState, Millis, Side};

type LegId = (CallId, LegNumber);

impl Center {
    /// What an account has used on the day of this time.
    #[must_use]
    pub fn meter(&self, account: &Account, at: Millis) -> Meter {
        self.fraud.meters.get(account).unwrap_or(&Meter::default()).at(at)
    }

    /// The same for all accounts that were used on that day.
    pub fn meters(&self, at: Millis) -> impl Iterator<Item = (&Account, Meter)> {
        let used = self.fraud.meters.iter().filter(move |(_, meter)| is_current(meter, at));
        used.map(move |(account, meter)| (account, meter.at(at)))
    }

    /// Reads a meter, changes it, and keeps its deadline.
    pub(super) fn edit_meter(
        &mut self,
        turn: &mut Turn,
        account: &Account,
        edit: impl FnOnce(&mut Meter),
    ) {
        let mut meter = self.meter(account, turn.at);
        edit(&mut meter);
        let due = self.limit_of(account).and_then(|limit| meter.next_reading(limit));
        self.move_deadline(|| Due::Meter(account.clone()), meter.due, due);
        self.fraud.meters.insert(account.clone(), Meter { due, ..meter });
        turn.outcome.touched.fraud.insert(Key::Meter(account.clone()));
    }

    pub(super) fn count_refusal(&mut self, turn: &mut Turn, limited: &Limited) {
        let closed = (!limited.reason.is_daily()).then_some((turn.at, limited.reason));
        for account in limited.dialled_by.iter().chain([&limited.account]) {
            self.edit_meter(turn, account, |meter| {
                meter.refusals = meter.refusals.saturating_add(1);
                meter.last_closed = closed.or(meter.last_closed);
            });
        }
    }

    /// Charges a new leg.
    pub(super) fn charge(&mut self, turn: &mut Turn, leg: LegId, Bill { new, counted }: Bill) {
        for account in &new {
            // A trunk's first call of the day clears away the meters of earlier days.
            if account.scope == Scope::Trunk && self.meter(account, turn.at).calls == 0 {
                self.fraud.meters.retain(|account, meter| {
                    turn.outcome.touched.fraud.insert(Key::Meter(account.clone()));
                    is_current(meter, turn.at)
                });
            }
            self.edit_meter(turn, account, |meter| meter.calls = meter.calls.saturating_add(1));
        }
        let accounts = [new, counted].concat();
        if !accounts.is_empty() {
            self.put_charge(turn, leg, Charge { accounts, is_running: false });
        }
    }

    /// A leg has moved into another call, and keeps its accounts.
    pub(super) fn move_charge(&mut self, turn: &mut Turn, from: LegId, to: LegId) {
        if let Some(charge) = self.fraud.charges.remove(&from) {
            turn.outcome.touched.fraud.insert(Key::Charge(from.0, from.1));
            self.put_charge(turn, to, charge);
        }
    }

    fn put_charge(&mut self, turn: &mut Turn, leg: LegId, charge: Charge) {
        turn.outcome.touched.fraud.insert(Key::Charge(leg.0, leg.1));
        self.fraud.charges.insert(leg, charge);
    }

    /// Starts and stops the meters of the legs that this command has answered or ended.
    pub(super) fn settle_charges(&mut self, turn: &mut Turn) {
        let of_call = |id: &CallId| {
            self.fraud.charges.range((*id, LegNumber::FIRST)..=(*id, LegNumber(u16::MAX)))
        };
        let legs: Vec<LegId> =
            turn.outcome.touched.calls.iter().flat_map(of_call).map(|(leg, _)| *leg).collect();
        legs.into_iter().for_each(|leg| self.settle_charge(turn, leg));
    }

    fn settle_charge(&mut self, turn: &mut Turn, leg: LegId) {
        let state = self.state_of_leg(leg);
        let is_running = state.is_some_and(LegState::is_answered);
        let Some(charge) = self.fraud.charges.remove(&leg) else { return };
        turn.outcome.touched.fraud.insert(Key::Charge(leg.0, leg.1));
        if is_running != charge.is_running {
            let step = if is_running { 1 } else { -1 };
            for account in &charge.accounts {
                self.edit_meter(turn, account, |meter| {
                    meter.running = meter.running.saturating_add_signed(step);
                });
            }
        }
        if state.is_some_and(LegState::is_alive) {
            self.put_charge(turn, leg, Charge { is_running, ..charge });
        }
    }

    fn state_of_leg(&self, (id, number): LegId) -> Option<LegState> {
        Some(self.calls.get(&id)?.legs.get(&number)?.state)
    }

    /// If the minutes are used up, hangs up on the called parties. The rest of a conference goes on.
    pub(super) fn meter_is_due(&mut self, turn: &mut Turn, account: &Account) {
        self.edit_meter(turn, account, |_| ());
        if self.limit_reached(account, turn.at) != Some(Reason::Minutes) {
            return;
        }
        let charged = self.fraud.charges.iter().filter(|(_, of)| of.accounts.contains(account));
        for (id, number) in charged.map(|(leg, _)| *leg).collect::<Vec<_>>() {
            if self.state_of_leg((id, number)).is_some_and(LegState::is_answered) {
                let limited =
                    Limited { account: account.clone(), reason: Reason::Minutes, dialled_by: None };
                turn.dial_failure = Some((id, self.note_limited(turn, id, limited)));
                turn.routes = 0;
                let is_mobile = self.edit_call(turn, id, |call| {
                    call.drop_leg(number, FORBIDDEN);
                    call.legs.get(&number).is_some_and(crate::Leg::is_mobile)
                });
                // An agent's customer is kept.
                let end =
                    if is_mobile { (Side::Agent, Cause::Lost) } else { (Side::System, FORBIDDEN) };
                self.left(turn, id, number, end);
            }
            self.settle_charge(turn, (id, number));
        }
    }

    /// Setting the clock neither uses minutes nor gives any back, and bans keep their length.
    pub(super) fn shift_meters_and_bans(&mut self, jump: Jump) {
        for meter in self.fraud.meters.values_mut() {
            *meter = meter.at(jump.from);
            let closed = meter.last_closed.as_mut().map(|(at, _)| at);
            meter.due.iter_mut().chain(closed).for_each(|time| jump.shift(time));
            meter.read_at = jump.to;
        }
        self.fraud.bans.values_mut().for_each(|ban| jump.shift(&mut ban.until));
    }
}

fn is_current(meter: &Meter, at: Millis) -> bool {
    meter.running > 0 || at < day_ends(meter.read_at)
}
