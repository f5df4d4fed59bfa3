//! What each verb does, once it is known who may, that the order is the one that they read, and that its state fits.

use tandem_protocol::error::{ErrorBody, ErrorCode};
use tandem_protocol::words::word;
use tandem_store::Failure;

use super::command::{OrderAct, OrderResult};
use super::fields::{NAME_CHARACTERS_MAX, TEXT_CHARACTERS_MAX, tidy};
use super::order::{self, DISSATISFIED, Ending, Extension, OrderState, WorkOrder};
use super::rights::{fits, next_stages};
use super::update::{OrderUpdate, Step, missing};
use crate::errors;
use crate::settings::{Occasion, Verb};

/// Verbs that only add to the history: they need no version, and spoil nobody's.
const ADDING: [Verb; 3] = [Verb::Note, Verb::Urge, Verb::Call];

/// Whether a verb needs a text.
pub(super) fn needs_words(verb: Verb, order: &WorkOrder) -> bool {
    use Verb::{Answer, Close, Deny, Extend, Redo, Refuse, Reopen, Reply, Return, Reveal};
    [Answer, Refuse, Return, Extend, Deny, Reply, Redo, Reveal, Reopen].contains(&verb)
        || verb == Close && order.answered.is_none()
}

impl OrderUpdate<'_> {
    pub(super) fn act(&self, number: i64, mut act: OrderAct) -> Result<OrderResult, Failure> {
        let (mut order, verb) = (self.load(number)?, act.verb);
        if self.person().is_some_and(|person| !person.sees(&order)) {
            return Err(missing(number).into());
        }
        self.allow(verb, &order)?;
        act.text = tidy("the text", &act.text, TEXT_CHARACTERS_MAX)?;
        if act.text.is_empty()
            && (needs_words(verb, &order) || verb == Verb::Note && act.files.is_empty())
        {
            return Err(errors::order_text_needed(word(&verb)).into());
        }
        // What a unit wrote while its order was merged is not lost.
        if verb == Verb::Reply && order.merged_into.is_some() {
            return self.add(order, OrderAct { verb: Verb::Note, ..act });
        }
        if !ADDING.contains(&verb)
            && needed(act.version, "the version that was read")? != order.version
        {
            return Err(errors::order_changed(number).into());
        }
        if !fits(verb, &order, &self.terms(&order)?.kind) {
            return Err(errors::order_state_wrong(number, word(&order.state), word(&verb)).into());
        }
        if ADDING.contains(&verb) {
            return self.add(order, act);
        }
        self.attach(&mut order, std::mem::take(&mut act.files))?;
        let detail = self.prepare(&mut order, &mut act)?;
        self.step(number, &word(&verb), &detail, &act.text)?;
        let left = order.merged_into;
        self.follow(&mut order, act)?;
        let done = self.commit(&mut order, &word(&verb))?;
        if let Some(other) = left.xor(order.merged_into) {
            self.tell_target(other, &order)?;
        }
        Ok(done)
    }

    /// Whatever reaches a merged order is its target's.
    fn add(&self, order: WorkOrder, mut act: OrderAct) -> Result<OrderResult, Failure> {
        if order.merged_into.is_some() && order.concealed {
            act.text = order.masked(&act.text);
        }
        let (mut order, what) = (order::target(self.tx.db, order)?, word(&act.verb));
        let (number, call) =
            (order.number, tidy("the call", &act.call.unwrap_or_default(), NAME_CHARACTERS_MAX)?);
        if act.verb == Verb::Urge {
            if !call.is_empty() && self.has_step(number, &what, &call)? {
                return Ok(OrderResult { number, version: order.version, taken: 0 });
            }
            order.urged += 1;
            self.remind(&order, Occasion::Urged)?;
            for part in order::those(
                self.tx.db,
                "parent = ?1 AND ending IS NULL ORDER BY number",
                [number],
            )? {
                self.add(
                    part,
                    OrderAct { verb: Verb::Urge, text: act.text.clone(), ..OrderAct::default() },
                )?;
            }
        } else {
            self.tx.publish(number, &what, &self.audience(&order, &[]))?;
        }
        self.attach(&mut order, act.files)?;
        self.step(number, &what, &call, &act.text)?;
        self.save(&mut order)
    }

    /// Finds out what the history is to say of a verb, which stands before what follows from it.
    #[expect(clippy::wildcard_enum_match_arm, reason = "the others say all by their text")]
    fn prepare(&self, order: &mut WorkOrder, act: &mut OrderAct) -> Result<String, Failure> {
        Ok(match act.verb {
            Verb::Assign => {
                let on_duty = || self.setup.on_duty(order).map(|unit| unit.id.to_string());
                act.unit = act.unit.take().or_else(on_duty);
                act.unit.clone().ok_or_else(errors::order_unit_needed)?
            }
            Verb::Merge => {
                let other = needed(act.into, "the order to merge into")?;
                act.into.insert(order::target(self.tx.db, self.load(other)?)?.number).to_string()
            }
            Verb::Edit => {
                act.text = self.edit(order, needed(act.edited.take(), "the edited order")?)?;
                String::new()
            }
            Verb::Return | Verb::Retract | Verb::Reveal => order.unit.clone().unwrap_or_default(),
            Verb::Advance => needed(act.stage.clone(), "the stage")?,
            Verb::Rate => {
                needed(act.score.filter(|of| (1..=5).contains(of)), "a score from 1 to 5")?
                    .to_string()
            }
            _ => String::new(),
        })
    }

    fn follow(&self, order: &mut WorkOrder, act: OrderAct) -> Step {
        let by = self.tx.person().map(str::to_owned);
        match act.verb {
            Verb::Open | Verb::Edit | Verb::Note | Verb::Urge | Verb::Call => (),
            Verb::Review => self.reviewed(order)?,
            Verb::Approve => self.approved(order)?,
            Verb::Answer => self.end(order, &act.text, Ending::Answered)?,
            Verb::Refuse => self.end(order, &act.text, Ending::Refused)?,
            Verb::Close => self.end(order, &act.text, Ending::Finished)?,
            Verb::Merge => self.merge(order, act.into.unwrap_or_default())?,
            Verb::Unmerge => self.unmerge(order)?,
            Verb::Split => self.split(order, &act.parts)?,
            Verb::Assign => {
                let unit =
                    self.setup.unit(act.unit.as_deref()).filter(|unit| unit.takes(&order.kind));
                let unit = unit.ok_or_else(errors::order_unit_wrong)?;
                if self.setup.is_deserted(unit) {
                    return Err(errors::order_unit_deserted().into());
                }
                self.assign(order, unit, &act.text)?;
            }
            Verb::Sign => (order.state, order.handler) = (OrderState::Working, by),
            Verb::Advance => {
                let terms = self.terms(order)?;
                let next = next_stages(order, &terms.kind)
                    .find(|of| Some(of.id.as_str()) == act.stage.as_deref());
                needed(next, "a stage that follows the present one")?;
                (order.state, order.handler, order.stage) = (OrderState::Working, by, act.stage);
            }
            Verb::Return | Verb::Retract => {
                let terms = self.terms(order)?;
                let until = order
                    .assigned
                    .zip(terms.kind.return_due)
                    .map(|(from, of)| terms.due(from, of.get()).at);
                if act.verb == Verb::Return && until.is_some_and(|until| until < self.tx.at) {
                    return Err(errors::order_return_too_late().into());
                }
                self.withdraw(order)?;
                self.unassign(order)?;
            }
            Verb::Extend if order.next_due <= self.tx.at => {
                return Err(errors::order_extension_too_late().into());
            }
            Verb::Extend => order.extension = Some(Extension::Asked),
            Verb::Deny => order.extension = Some(Extension::Denied),
            Verb::Grant => self.grant(order)?,
            Verb::Reply => {
                order.handler = by;
                self.replied(order, act.text)?;
            }
            Verb::Accept if act.text.is_empty() => {
                self.accepted(order, &order.reply.clone().unwrap_or_default())?;
            }
            Verb::Accept => self.accepted(order, &act.text)?,
            Verb::Redo => self.redo(order, &act.text)?,
            Verb::Rate => self.rate(order, &act)?,
            Verb::Reopen => self.reopen(order, &act.text)?,
            Verb::Reveal => order.concealed = false,
        }
        Ok(())
    }

    pub(super) fn end(&self, order: &mut WorkOrder, words: &str, ending: Ending) -> Step {
        self.withdraw(order)?;
        if order.answered.is_none() {
            order.handler = self.tx.person().map(str::to_owned);
            self.answer(
                order,
                words,
                if ending == Ending::Refused { Occasion::Refused } else { Occasion::Answered },
            )?;
        }
        self.close(order, ending);
        Ok(())
    }

    /// A part has its parent's clock, so only its unit gets more time.
    fn grant(&self, order: &mut WorkOrder) -> Step {
        let terms = self.terms(order)?;
        let more = terms.kind.extension.map_or(0, |more| more.get());
        for due in order.unit_due.iter_mut().chain(order.parent.is_none().then_some(&mut order.due))
        {
            *due = terms.due(due.from, due.count + more);
        }
        order.extension = Some(Extension::Granted);
        self.notify_caller(order, Occasion::Extended)
    }

    fn rate(&self, order: &mut WorkOrder, act: &OrderAct) -> Step {
        order.rating = act.score;
        if order.state != OrderState::Callback {
            return Ok(());
        }
        let text = "SELECT count(*) FROM order_step WHERE work_order = ?1 AND what = 'rate'";
        let ratings: u16 = self.tx.db.query_row(text, [order.number], |row| row.get(0))?;
        if act.score <= Some(DISSATISFIED) && ratings <= self.terms(order)?.kind.redos.get() {
            return self.redo(order, &act.text);
        }
        self.close(order, Ending::Finished);
        Ok(())
    }
}

fn needed<T>(given: Option<T>, what: &str) -> Result<T, ErrorBody> {
    given.ok_or_else(|| ErrorBody::new(ErrorCode::BadRequest, format!("{what} is needed")))
}
