//! What happens to orders without anybody's verb: a deadline comes, a calendar is published, a unit is removed.

use tandem_store::bus::Event;
use tandem_store::events::Audience;
use tandem_store::interaction::Source;
use tandem_store::jobs::{self, Job as _};
use tandem_store::{Failure, Transaction, all, json};

use super::command::OrderResult;
use super::jobs::{OrderImport, OrderRecount, RecountCursor, STEP_ORDERS};
use super::setup::Setup;
use super::update::{FORGET, OrderUpdate, Step};
use super::{order, sales};
use crate::settings::Occasion;

/// The parts of an order, and the orders that were merged into it.
const BELOW: &str =
    "SELECT number FROM work_order WHERE parent = ?1 OR merged_into = ?1 ORDER BY number";

pub(super) fn set_up(
    tx: &Transaction<'_>,
    setup: &Setup,
    seen: i64,
) -> Result<OrderResult, Failure> {
    let (version, before) = Setup::latest(tx.db)?;
    // An import needs the setup with which its lines were tried. The job leader proposes the new one again.
    if seen < version || before == *setup || jobs::is_committed(tx.db, OrderImport::KIND)? {
        return Ok(OrderResult::default());
    }
    tx.run("INSERT INTO order_setup VALUES (?1, ?2)", (tx.index, json(setup)))?;
    let watching =
        before.units.iter().chain(&setup.units).flat_map(|unit| unit.members()).map(str::to_owned);
    tx.publish(0, "set-up", &Audience { watching: watching.collect(), ..Audience::default() })?;
    let has_lost_units =
        before.units.iter().any(|unit| setup.unit(Some(unit.id.as_str())).is_none());
    let has_lost_people = !setup.leavers.is_empty()
        && (before.units != setup.units || !setup.leavers.is_subset(&before.leavers));
    if has_lost_units || has_lost_people || before.calendars != setup.calendars {
        recount(tx)?;
    }
    Ok(OrderResult { version: tx.index, ..OrderResult::default() })
}

/// Looks at all unanswered orders again: at once if they are few, and otherwise by a job.
fn recount(tx: &Transaction<'_>) -> Step {
    const UNANSWERED: &str =
        "FROM work_order INDEXED BY order_unanswered WHERE answered_ms IS NULL";
    let count: i64 =
        tx.db.query_row(&format!("SELECT count(*) {UNANSWERED}"), [], |row| row.get(0))?;
    if count > STEP_ORDERS as i64 && tx.version()? >= jobs::SINCE_VERSION {
        return tx.start_job::<OrderRecount>("", count, &RecountCursor::default()).map(drop);
    }
    let update = OrderUpdate::of(tx)?;
    // Merged ones first: their targets have their dates.
    let text = format!("SELECT number {UNANSWERED} ORDER BY merged_into IS NULL, number");
    all(tx.db, &text, [], |row| row.get(0))?
        .into_iter()
        .try_for_each(|number| update.look_again(number))
}

impl OrderUpdate<'_> {
    pub(super) fn look_again(&self, number: i64) -> Step {
        let mut order = self.load(number)?;
        let before = order.due.at;
        if order.is_with_unit() && self.setup.unit(order.unit.as_deref()).is_none() {
            self.step(number, "orphaned", order.unit.as_deref().unwrap_or_default(), "")?;
            self.unassign(&mut order)?;
            self.commit(&mut order, "orphaned")?;
        } else if !self.take_from_leavers(&mut order)? {
            self.save(&mut order)?;
        }
        if order.due.at != before {
            self.step(number, "recounted", &before.to_string(), "")?;
            self.tx.publish(number, "recounted", &self.audience(&order, &[]))?;
        }
        Ok(())
    }

    pub(super) fn fire(&self, number: i64, kind: &str) -> Step {
        if kind == FORGET {
            let until = if self.tx.version()? >= 6 { self.kept_until(number)? } else { Some(0) };
            return match until {
                Some(at) if at <= self.tx.at => self.forget(number),
                Some(at) => Ok(self.tx.set_deadlines(number, &[(FORGET.to_owned(), at)])?),
                None => Ok(()),
            };
        }
        let (what, clock) = kind.split_once(' ').unwrap_or_default();
        self.step(number, what, clock, "")?;
        let (order, on) =
            (self.load(number)?, serde_json::from_value(what.into()).unwrap_or(Occasion::Overdue));
        let target = order::target(self.tx.db, order)?;
        // Of a thousand merged ones, the first is enough for whoever works on them.
        if target.number != number {
            let own = format!("caller {}", target.due.count);
            if self.has_step(target.number, what, "merged")?
                || self.has_step(target.number, what, &own)?
            {
                return Ok(());
            }
            self.step(target.number, what, "merged", "")?;
        }
        self.remind(&target, on)
    }

    /// Until when the types, as they are now, or a legal hold keep an order or any that would be deleted with it. None means for ever.
    fn kept_until(&self, number: i64) -> Result<Option<i64>, Failure> {
        let (mut until, mut going) = (0, vec![number]);
        while let Some(number) = going.pop() {
            going.extend(all(self.tx.db, BELOW, [number], |row| row.get::<_, i64>(0))?);
            let order = self.load(number)?;
            let terms = self.terms(&order)?;
            let kind = self.setup.kind(&order.kind).unwrap_or(&terms.kind);
            let Some(days) = kind.keep_days else { return Ok(None) };
            if crate::holds::cover(self.tx.db, &order)? {
                until = until.max(self.tx.at + tandem_customers::holds::CHECK_AGAIN_MS);
            }
            until = until.max(order.closed.unwrap_or(0) + i64::from(days.get()) * 86_400_000);
        }
        Ok(Some(until))
    }

    /// With its parts and what was merged into them.
    fn forget(&self, number: i64) -> Step {
        let (tx, mut going) = (self.tx, vec![number]);
        while let Some(number) = going.pop() {
            going.extend(all(tx.db, BELOW, [number], |row| row.get::<_, i64>(0))?);
            if let Some(order) = order::read(tx.db, number)? {
                sales::notify(tx, &order, sales::EXPIRED)?;
                let (id, began) = (&*number.to_string(), order.opened);
                tx.emit(Event::InteractionExpiring { source: Source::Order, id, began })?;
            }
            tx.run("DELETE FROM work_order WHERE number = ?1", [number])?;
            tx.run("DELETE FROM order_step WHERE work_order = ?1", [number])?;
            tx.run("DELETE FROM order_notice WHERE work_order = ?1", [number])?;
            crate::past::unmark(tx, number)?;
            tx.run("UPDATE order_count SET forgotten = forgotten + 1", [])?;
            tx.forget(number)?;
        }
        Ok(())
    }
}
