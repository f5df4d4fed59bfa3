//! Opening an order, and correcting what was written down.
//!
//! A person is told what is wrong with a field. A caller in a flow or a partner cannot be asked: what does not fit is
//! added to the text, and the order waits for a reviewer.

use std::collections::BTreeMap;

use tandem_conversations::sealed::writer_of;
use tandem_protocol::error::{ErrorBody, ErrorCode};
use tandem_protocol::words::word;
use tandem_store::{Failure, refuse};

use super::command::{NewOrder, OrderResult};
use super::fields::{
    self, NAME_CHARACTERS_MAX, TEXT_CHARACTERS_MAX, VALUE_CHARACTERS_MAX, label, tidy,
};
use super::lifecycle::sender;
use super::order::{self, Attachment, Ending, OrderState, Reporter, WorkOrder};
use super::past::Past;
use super::rights::offices;
use super::setup::is_called;
use super::update::{OrderUpdate, Step};
use crate::errors;
use crate::settings::{Holds, Occasion, OrderCheck, OrderField, OrderType, Verb};

/// Numbers begin behind it: callers type them, and none is taken for a key of a menu.
const FIRST: i64 = 1_000;

/// Files of an order, and things that are known of its call.
const FILES_MAX: usize = 100;
const CONTEXT_MAX: usize = 100;

impl OrderUpdate<'_> {
    pub(super) fn open(&self, source: &str, new: NewOrder) -> Result<OrderResult, Failure> {
        self.open_with(source, new, None)
    }

    pub(super) fn open_with(
        &self,
        source: &str,
        new: NewOrder,
        past: Option<Past>,
    ) -> Result<OrderResult, Failure> {
        let reference = short("the reference", new.reference.as_deref())?;
        if let Some(known) = self.known_as(source, reference.as_deref())? {
            return Ok(OrderResult { number: known.number, version: known.version, taken: 0 });
        }
        let mut order = WorkOrder { source: source.to_owned(), reference, ..self.blank()? };
        if let Some(past) = past {
            (order.opened, order.opened_by) =
                (past.opened.or(past.closed).unwrap_or(order.opened), None);
        }
        let ended = past.and_then(|past| Some((past, past.ending?)));
        self.classify(&mut order, &new.kind)?;
        self.allow(Verb::Open, &order)?;
        let answer =
            tidy("the answer", new.answer.as_deref().unwrap_or_default(), TEXT_CHARACTERS_MAX)?;
        let is_complete = self.fill(&mut order, new, answer.is_empty() && ended.is_none())?;
        if let Some(conversation) = order.reporter.conversation
            && source == crate::step::SOURCE
            && self.tx.version()? >= 6
        {
            // The name and the contacts are not copied: they may be unverified, and notices would use them.
            order.reporter.customer =
                writer_of(self.tx.db, conversation)?.and_then(|who| who.customer);
            order.follows_conversation = true;
        }
        self.step(order.number, "open", source, "")?;
        if let Some(ended) = ended {
            return self.close_past(order, answer, ended);
        }
        if answer.is_empty() {
            if sender(&order).is_none() {
                self.notify_caller(&order, Occasion::Opened)?;
            }
            if is_complete && !self.checks(&order, OrderCheck::Review)? {
                self.reviewed(&mut order)?;
            }
            if order.major {
                self.remind(&order, Occasion::Escalation)?;
            }
        } else {
            self.allow(Verb::Answer, &order)?;
            self.step(order.number, "answer", "", &answer)?;
            (order.answer, order.answered) = (Some(answer), Some(self.tx.at));
            order.handler = order.opened_by.clone();
            self.close(&mut order, Ending::Answered);
        }
        self.commit(&mut order, "open")
    }

    pub(super) fn known_as(
        &self,
        source: &str,
        reference: Option<&str>,
    ) -> rusqlite::Result<Option<WorkOrder>> {
        let reference = reference.map(|reference| format!("{source} {reference}"));
        Ok(order::those(self.tx.db, "reference = ?1", [reference])?.pop())
    }

    /// An order that is opened now, with the next number.
    pub(super) fn blank(&self) -> rusqlite::Result<WorkOrder> {
        let mut count = self
            .tx
            .db
            .prepare_cached("UPDATE order_count SET accepted = accepted + 1 RETURNING accepted")?;
        let number = FIRST + count.query_row([], |row| row.get::<_, i64>(0))?;
        let (opened, opened_by) = (self.tx.at, self.tx.person().map(str::to_owned));
        Ok(WorkOrder { number, opened, opened_by, ..WorkOrder::default() })
    }

    pub(super) fn allow(&self, verb: Verb, order: &WorkOrder) -> Step {
        let kind = &self.terms(order)?.kind;
        let offices: Vec<String> = offices(verb, order, kind).iter().map(word).collect();
        let is_allowed = match self.person() {
            None => !offices.is_empty(),
            Some(person) if self.tx.version()? >= 5 => {
                person.may(verb, order, kind, person.knows_reporter(self.tx.db, order)?)
            }
            Some(person) => {
                person.may(verb, order, kind, person.knows_reporter_in_version_4(order))
            }
        };
        if is_allowed {
            return Ok(());
        }
        let who = if offices.is_empty() {
            "nobody".to_owned()
        } else {
            format!("only its {}", offices.join(" or "))
        };
        Err(errors::order_forbidden(who, word(&verb)).into())
    }

    /// Answers what it said before, for the history.
    pub(super) fn edit(&self, order: &mut WorkOrder, new: NewOrder) -> Result<String, Failure> {
        let before = order.clone();
        let is_early =
            [OrderState::New, OrderState::Approval, OrderState::Unassigned].contains(&order.state);
        if !new.kind.is_empty() && new.kind != order.kind {
            if !is_early || order.parent.is_some() {
                return Err(errors::order_type_fixed().into());
            }
            self.classify(order, &new.kind)?;
        }
        self.fill(order, new, true)?;
        let is_held = |order: &WorkOrder| crate::holds::cover(self.tx.db, order);
        tandem_customers::holds::require_still_covered(is_held(&before)?, is_held(order)?)?;
        if self.tx.version()? >= 5 && !order.remember_reporter(before.reporter.clone()) {
            return Err(errors::reporter_changed_too_often(order::FORMER_REPORTERS_MAX).into());
        }
        if order.major && !before.major {
            if order.state == OrderState::Unassigned && self.checks(order, OrderCheck::Approval)? {
                order.state = OrderState::Approval;
            }
            self.remind(order, Occasion::Escalation)?;
        }
        let changed =
            before.fields.iter().filter(|(id, value)| order.fields.get(*id) != Some(value));
        let said = [(&before.kind, &order.kind), (&before.text, &order.text)].into_iter();
        let said = said.filter(|(then, now)| then != now).map(|(then, _)| then.clone());
        let said: Vec<String> =
            said.chain(changed.map(|(id, value)| format!("{id}: {value}"))).collect();
        Ok(before.masked(&said.join("\n")))
    }

    /// The caller's clock runs from the opening, whatever the type turns out to be.
    fn classify(&self, order: &mut WorkOrder, name: &str) -> Step {
        let Some(kind) = self.setup.kind(name) else {
            let known: Vec<&str> = self.setup.types.iter().map(|kind| kind.id.as_str()).collect();
            let known = if known.is_empty() { "none yet".to_owned() } else { known.join(", ") };
            return Err(errors::order_type_unknown(name, known).into());
        };
        (order.kind, order.setup) = (kind.id.to_string(), self.version);
        order.concealed |= kind.confidential;
        order.due = self.terms(order)?.due(order.opened, kind.due.get());
        Ok(())
    }

    /// Answers whether all that its type asks for is there.
    fn fill(
        &self,
        order: &mut WorkOrder,
        new: NewOrder,
        needs_fields: bool,
    ) -> Result<bool, Failure> {
        let kind = &self.terms(order)?.kind;
        if new.text.trim().is_empty() {
            return Err(errors::order_description_missing().into());
        }
        self.attach(order, new.files)?;
        let can_be_asked = self.tx.by.is_some() && (sender(order).is_none() || order.version > 0);
        let is_row = order.source == "file" && order.version == 0;
        let (mut text, mut is_complete) = (new.text, true);
        order.fields.clear();
        for (name, written) in new.fields.iter().filter(|(_, written)| !written.trim().is_empty()) {
            match field(kind, &order.files, name, written, self.tx.version()? < 5) {
                Ok((id, value)) => drop(order.fields.insert(id, value)),
                // People's tables have columns of their own.
                Err(_) if is_row && named(kind, name).is_none() => {
                    text = text + "\n" + name + ": " + written;
                }
                Err(error) if can_be_asked => return Err(error.into()),
                Err(_) => (text, is_complete) = (text + "\n" + name + ": " + written, false),
            }
        }
        let lacks = kind
            .field
            .iter()
            .find(|field| field.required && !order.fields.contains_key(field.id.as_str()));
        if let Some(field) = lacks.filter(|_| can_be_asked && needs_fields) {
            return Err(errors::order_field_missing(label(field)).into());
        }
        (order.text, order.major) = (tidy("the text", &text, TEXT_CHARACTERS_MAX)?, new.major);
        let before = std::mem::replace(&mut order.reporter, reporter(&new.reporter)?);
        order.is_unclaimed &=
            before.phone == order.reporter.phone && before.email == order.reporter.email;
        order.follows_conversation &= before.customer == order.reporter.customer;
        Ok(is_complete && lacks.is_none())
    }

    pub(super) fn attach(&self, order: &mut WorkOrder, files: Vec<Attachment>) -> Step {
        for Attachment { hash, name } in files {
            if order.files.iter().all(|known| known.hash != hash) {
                self.tx.attach_file(order.number, &hash)?;
                order.files.push(Attachment {
                    hash,
                    name: tidy("the name of a file", &name, NAME_CHARACTERS_MAX)?,
                });
            }
            if order.files.len() > FILES_MAX {
                return Err(errors::order_too_many_files(FILES_MAX).into());
            }
        }
        Ok(())
    }
}

pub(crate) fn named<'a>(kind: &'a OrderType, name: &str) -> Option<&'a OrderField> {
    let by_name =
        || kind.field.iter().find(|of| is_called(name, of.id.as_str(), [&of.name, &of.name_zh]));
    kind.field.iter().find(|of| of.id.as_str() == name).or_else(by_name)
}

fn field(
    kind: &OrderType,
    files: &[Attachment],
    name: &str,
    written: &str,
    is_version_4: bool,
) -> Result<(String, String), ErrorBody> {
    let Some(field) = named(kind, name) else {
        return Err(errors::order_field_unknown(&kind.id, name));
    };
    if field.holds == Holds::File && files.iter().all(|file| file.hash != written) {
        return Err(errors::order_field_file_unknown(label(field)));
    }
    Ok((field.id.to_string(), fields::value(field, written, is_version_4)?))
}

pub(crate) fn short(what: &str, text: Option<&str>) -> Result<Option<String>, ErrorBody> {
    tidy(what, text.unwrap_or_default(), NAME_CHARACTERS_MAX)
        .map(|text| Some(text).filter(|text| !text.is_empty()))
}

pub(crate) fn reporter(of: &Reporter) -> Result<Reporter, ErrorBody> {
    if of.context.len() > CONTEXT_MAX {
        return refuse(
            ErrorCode::TooLarge,
            format!("at most {CONTEXT_MAX} things are kept of a call"),
        );
    }
    let mut context = BTreeMap::new();
    for (name, value) in &of.context {
        context.insert(
            tidy("a name", name, NAME_CHARACTERS_MAX)?,
            tidy(name, value, VALUE_CHARACTERS_MAX)?,
        );
    }
    Ok(Reporter {
        name: short("the name", of.name.as_deref())?,
        phone: short("the number", of.phone.as_deref())?,
        email: short("the e-mail address", of.email.as_deref())?,
        call: short("the call", of.call.as_deref())?,
        customer: short("the customer", of.customer.as_deref())?,
        conversation: of.conversation,
        context,
    })
}
