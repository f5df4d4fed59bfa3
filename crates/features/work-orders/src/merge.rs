//! Merging and splitting.
//!
//! A merge is an edge and copies nothing, so it can be undone. It always leads to an order that is open, and a merged
//! one is closed, so there is no circle. Parts are not merged away: their parent waits for their answers.

use super::fields::{TEXT_CHARACTERS_MAX, tidy};
use super::order::{self, Ending, MERGED, OrderState, WorkOrder};
use super::update::{OrderUpdate, Step, missing};
use crate::errors;
use crate::settings::Occasion;

/// Orders that are merged into one: a district without water. Each is written to when it is answered.
const MERGED_MAX: i64 = 2_000;

const PARTS_MAX: usize = 20;

impl OrderUpdate<'_> {
    pub(super) fn merge(&self, order: &mut WorkOrder, into: i64) -> Step {
        let target = self.load(into)?;
        if self.person().is_some_and(|person| !person.sees(&target)) {
            return Err(missing(into).into());
        }
        let mut count =
            self.tx.db.prepare_cached(&format!("{MERGED} SELECT count(*) FROM merged"))?;
        let mut count = |of: i64| count.query_row([of], |row| row.get::<_, i64>(0));
        let error = if into == order.number {
            errors::order_merged_into_itself()
        } else if target.closed.is_some() {
            errors::merge_target_closed(into)
        } else if order.is_with_unit() && self.setup.partner_of(order).is_some() {
            errors::order_with_partner()
        } else if count(into)? + count(order.number)? >= MERGED_MAX {
            errors::merged_orders_too_many(MERGED_MAX)
        } else {
            (order.merged_into, order.merged_in) = (Some(into), Some(order.state));
            self.close(order, Ending::Merged);
            let Some(answer) = &target.answer else { return Ok(()) };
            let answer = self.related_reporters(&target)?.with(&target).masked(answer);
            return self.answer(order, &answer, Occasion::Answered);
        };
        Err(error.into())
    }

    pub(super) fn unmerge(&self, order: &mut WorkOrder) -> Step {
        order.state = order.merged_in.take().unwrap_or_default();
        (order.merged_into, order.ending, order.closed) = (None, None, None);
        if order.is_with_unit() && self.setup.unit(order.unit.as_deref()).is_none() {
            self.unassign(order)?;
        }
        self.unanswer(order)
    }

    /// An order has come to another one, or left it. Whoever works on that has its clock, or has it no more.
    pub(super) fn tell_target(&self, other: i64, order: &WorkOrder) -> Step {
        let mut target = order::target(self.tx.db, self.load(other)?)?;
        let what = if order.merged_into.is_some() { "joined" } else { "left" };
        self.step(target.number, what, &order.number.to_string(), "")?;
        self.commit(&mut target, what).map(drop)
    }

    pub(super) fn split(&self, order: &mut WorkOrder, texts: &[String]) -> Step {
        if !(2..=PARTS_MAX).contains(&texts.len())
            || texts.iter().any(|text| text.trim().is_empty())
        {
            return Err(errors::order_parts_invalid(PARTS_MAX).into());
        }
        for text in texts {
            let WorkOrder { kind, setup, fields, files, major, reporter, concealed, due, .. } =
                order.clone();
            let (text, parent) = (tidy("a part", text, TEXT_CHARACTERS_MAX)?, Some(order.number));
            let (source, state) = ("split".to_owned(), OrderState::Unassigned);
            let mut part = WorkOrder {
                kind,
                setup,
                state,
                text,
                fields,
                major,
                reporter,
                follows_conversation: order.follows_conversation,
                former_reporters: order.former_reporters.clone(),
                concealed,
                source,
                due,
                parent,
                ..self.blank()?
            };
            self.attach(&mut part, files)?;
            self.step(part.number, "open", "split", "")?;
            if order.state == OrderState::New {
                self.reviewed(&mut part)?;
            }
            self.commit(&mut part, "open")?;
        }
        (order.state, order.came_back) = (OrderState::Split, false);
        Ok(())
    }
}
