//! The course of an order from state to state, past the checks that its type has, and who hears of it outside.
//!
//! Asks nobody's rights. What is moved here is saved by whoever moved it, with [`OrderUpdate::commit`].

use tandem_center::erasure::ERASED;
use tandem_store::Failure;

use super::command::{NewOrder, OrderResult, PartnerMessage};
use super::confidential::{Mask, revealed_to};
use super::errors;
use super::order::{self, Ending, Extension, OrderState, Reporter, WorkOrder};
use super::update::{OrderUpdate, Step};
use crate::settings::{Occasion, Office, OrderCheck, Unit};

impl OrderUpdate<'_> {
    /// Saves an order in a new version and tells the desks. The last part that closes wakes its parent.
    pub(super) fn commit(&self, order: &mut WorkOrder, what: &str) -> Result<OrderResult, Failure> {
        let before = order::read(self.tx.db, order.number)?;
        let turn_of =
            |of: &WorkOrder| match of.is_with_unit() && of.extension == Some(Extension::Asked) {
                true => Some(Office::Dispatcher),
                false => of.holder(),
            };
        let asked = turn_of(order).filter(|now| before.as_ref().and_then(turn_of) != Some(*now));
        let asked =
            asked.filter(|of| *of != Office::Dispatcher || !self.setup.needs_no_unit(order));
        let mut audience = self.audience(order, asked.as_slice());
        audience
            .watching
            .extend(before.iter().flat_map(|before| self.people(Office::Unit, before)));
        self.tx.publish(order.number, what, &audience)?;
        order.version = self.tx.index;
        let saved = self.save(order)?;
        if let (Some(parent), OrderState::Closed) = (order.parent, order.state) {
            self.gather(parent)?;
        }
        Ok(saved)
    }

    fn gather(&self, parent: i64) -> Step {
        let parts = order::those(self.tx.db, "parent = ?1 ORDER BY number", [parent])?;
        let mut parent = self.load(parent)?;
        if parent.state == OrderState::Split && parts.iter().all(|part| part.closed.is_some()) {
            let answers: Vec<String> = parts.into_iter().filter_map(|part| part.answer).collect();
            self.step(parent.number, "gathered", "", "")?;
            self.replied(&mut parent, answers.join("\n"))?;
            self.commit(&mut parent, "gathered")?;
        }
        Ok(())
    }

    pub(super) fn checks(&self, order: &WorkOrder, check: OrderCheck) -> rusqlite::Result<bool> {
        Ok(self.terms(order)?.kind.checks.contains(&check))
    }

    pub(super) fn reviewed(&self, order: &mut WorkOrder) -> Step {
        order.state = OrderState::Approval;
        if order.major && self.checks(order, OrderCheck::Approval)? {
            Ok(())
        } else {
            self.approved(order)
        }
    }

    pub(super) fn approved(&self, order: &mut WorkOrder) -> Step {
        order.state = OrderState::Unassigned;
        // Parts have the same duties, and what a partner handed in could go back and forth for ever.
        let goes_alone = |unit: &&Unit| {
            order.parent.is_none() && (unit.partner.is_none() || sender(order).is_none())
        };
        match self.setup.on_duty(order).filter(goes_alone) {
            Some(unit) if !self.checks(order, OrderCheck::Dispatch)? => {
                self.step(order.number, "assign", unit.id.as_str(), "")?;
                self.assign(order, unit, "")
            }
            Some(_) | None => Ok(()),
        }
    }

    /// The unit's clock starts; the caller's goes on, also if it had stopped.
    pub(super) fn assign(&self, order: &mut WorkOrder, unit: &Unit, words: &str) -> Step {
        if self.setup.is_deserted(unit) {
            return self.leave_deserted(order, unit);
        }
        let (terms, at) = (self.terms(order)?, self.tx.at);
        self.unanswer(order)?;
        if order.unit.as_deref() != Some(unit.id.as_str()) {
            order.concealed |= terms.kind.confidential || self.ends_revealing(order)?;
        }
        (order.unit, order.handler, order.stage) = (Some(unit.id.to_string()), None, None);
        (order.assigned, order.came_back) = (Some(at), false);
        order.assignments += 1;
        order.extension.take_if(|of| *of == Extension::Asked);
        order.unit_due = terms.kind.unit_due.map(|count| terms.due(at, count.get()));
        order.state =
            if unit.partner.is_some() { OrderState::Working } else { OrderState::Assigned };
        self.notify(order, Occasion::Assigned, &self.people(Office::Unit, order))?;
        let text = format!("{}\n{words}", order.text).trim().to_owned();
        let mut handed = WorkOrder { text, ..order.clone() };
        self.related_reporters(order)?.apply(&mut handed);
        let WorkOrder { kind, text, fields, reporter, major, .. } = handed.for_unit();
        let Reporter { name, phone, email, .. } = reporter;
        let reporter = Reporter { name, phone, email, ..Reporter::default() };
        let reference = Some(order.handed_as());
        let handed = Box::new(NewOrder {
            kind,
            text,
            reference,
            fields,
            reporter,
            major,
            ..NewOrder::default()
        });
        let about = (order.number, &*order.handed_as());
        self.post(about, self.setup.partner_of(order), &PartnerMessage::Order { order: handed })
    }

    /// Whether an order that leaves its unit is concealed again because its reporter was revealed.
    fn ends_revealing(&self, order: &WorkOrder) -> rusqlite::Result<bool> {
        Ok(self.tx.version()? >= 5 && !revealed_to(self.tx.db, order.number)?.is_empty())
    }

    /// The other confidential reporters of the same matter, whom no message about this order may name.
    pub(crate) fn related_reporters(&self, order: &WorkOrder) -> rusqlite::Result<Mask> {
        if self.tx.version()? >= 5 {
            Mask::of_related(self.tx.db, order)
        } else {
            Ok(Mask::default())
        }
    }

    /// A partner that works on it need not go on.
    pub(super) fn withdraw(&self, order: &WorkOrder) -> Step {
        let partner = self.setup.partner_of(order).filter(|_| order.is_with_unit());
        let message = PartnerMessage::Withdrawal { reference: order.handed_as() };
        self.post((order.number, "withdrawal"), partner, &message)
    }

    /// It is the dispatcher's again.
    pub(super) fn unassign(&self, order: &mut WorkOrder) -> Step {
        (order.state, order.came_back) = (OrderState::Unassigned, true);
        order.concealed |= self.ends_revealing(order)?;
        (order.unit, order.handler, order.stage, order.unit_due) = (None, None, None, None);
        self.unanswer(order)
    }

    pub(super) fn redo(&self, order: &mut WorkOrder, why: &str) -> Step {
        match self.setup.unit(order.unit.as_deref()) {
            Some(unit) => self.assign(order, unit, why)?,
            None => self.unassign(order)?,
        }
        (order.redone, order.came_back) = (order.redone.saturating_add(1), true);
        Ok(())
    }

    /// It goes back to the unit that had it, or else to review. The caller's clock runs on from the opening.
    pub(super) fn reopen(&self, order: &mut WorkOrder, why: &str) -> Step {
        if order.text == ERASED {
            return Err(errors::order_erased(order.number).into());
        }
        if let Some(parent) = order.parent
            && self.load(parent)?.state != OrderState::Split
        {
            return Err(errors::order_parent_moved_on(parent).into());
        }
        crate::past::unmark(self.tx, order.number)?;
        (order.ending, order.closed, order.rating, order.reply) = (None, None, None, None);
        if let Some(unit) = self.setup.unit(order.unit.as_deref()) {
            return self.assign(order, unit, why);
        }
        self.unassign(order)?;
        (order.state, order.came_back) = (OrderState::New, false);
        Ok(())
    }

    pub(super) fn replied(&self, order: &mut WorkOrder, reply: String) -> Step {
        (order.state, order.reply, order.came_back) =
            (OrderState::Replied, Some(reply.clone()), false);
        if self.checks(order, OrderCheck::Acceptance)? {
            Ok(())
        } else {
            self.accepted(order, &reply)
        }
    }

    /// The organisation that the caller spoke to calls them back.
    pub(super) fn accepted(&self, order: &mut WorkOrder, answer: &str) -> Step {
        self.answer(order, answer, Occasion::Answered)?;
        order.state = OrderState::Callback;
        let is_ours =
            order.parent.is_none() && sender(order).is_none() && order.reporter.phone.is_some();
        if !is_ours || !self.checks(order, OrderCheck::Callback)? {
            self.close(order, Ending::Finished);
        }
        Ok(())
    }

    pub(super) fn close(&self, order: &mut WorkOrder, ending: Ending) {
        (order.state, order.ending, order.closed) =
            (OrderState::Closed, Some(ending), Some(self.tx.at));
    }

    /// The caller's clock stops and they are told, and so is everybody whose order was merged into this one.
    pub(super) fn answer(&self, order: &mut WorkOrder, answer: &str, on: Occasion) -> Step {
        let mask = self.related_reporters(order)?;
        self.answer_one(order, &mask.masked(answer), on)?;
        let for_others = mask.with(order).masked(answer);
        for mut other in order::merged(self.tx.db, order.number)? {
            self.answer_one(&mut other, &for_others, on)?;
            self.save(&mut other)?;
        }
        Ok(())
    }

    fn answer_one(&self, order: &mut WorkOrder, answer: &str, on: Occasion) -> Step {
        (order.answer, order.answered) = (Some(answer.to_owned()), Some(self.tx.at));
        let Some((partner, reference)) = sender(order).zip(order.reference.clone()) else {
            return self.notify_caller(order, on);
        };
        let (answer, refused) = (answer.to_owned(), on == Occasion::Refused);
        self.post(
            (order.number, "feedback"),
            Some(partner),
            &PartnerMessage::Feedback { reference, answer, refused },
        )
    }

    /// The answer holds no more.
    pub(super) fn unanswer(&self, order: &mut WorkOrder) -> Step {
        if order.answered.take().is_some() {
            order.answer = None;
            for other in order::merged(self.tx.db, order.number)? {
                self.save(&mut WorkOrder { answer: None, answered: None, ..other })?;
            }
        }
        Ok(())
    }

    /// Tells whoever has to hurry, at their desks and by notices.
    pub(super) fn remind(&self, order: &WorkOrder, on: Occasion) -> Step {
        let above =
            [(Occasion::Overdue, Office::Dispatcher), (Occasion::Escalation, Office::Approver)];
        let above = above.into_iter().filter(|(of, _)| *of == on).map(|(_, office)| office);
        let mut audience = self.audience(order, &above.chain(order.holder()).collect::<Vec<_>>());
        audience.asks_supervisors |= on == Occasion::Escalation;
        if let Some(unit) =
            self.setup.unit(order.unit.as_deref()).filter(|_| on == Occasion::Escalation)
        {
            let leaders = unit.leaders.iter().map(ToString::to_string);
            audience.asked.extend(leaders.filter(|id| !self.setup.leavers.contains(id)));
        }
        self.tx.publish(order.number, &tandem_protocol::words::word(&on), &audience)?;
        self.notify(order, on, &audience.asked)
    }
}

/// The partner that handed it in.
pub(super) fn sender(order: &WorkOrder) -> Option<&str> {
    order.source.strip_prefix("partner:")
}
