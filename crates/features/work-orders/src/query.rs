//! Questions about orders. What the asker may see is a part of each, so no page or count gives away the rest.

use std::collections::BTreeMap;

use rusqlite::Connection;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_api::auth::level::Level as _;
use tandem_protocol::words::Role;
use tandem_store::all;
use tandem_store::files::{self, StoredFile};
use tandem_store::outbox::{self, DeliveryView};
use tandem_store::search::{Question, Search};

use super::actions::needs_words;
use super::confidential::{Mask, revealed_to};
pub use super::list::{OrdersQuery, Tray, place};
use super::order::{self, Reporter, SUBJECT, WorkOrder};
use super::replies::{self, OrderReply};
use super::rights::{Person, fits, next_stages};
use super::setup::Setup;
use super::similar::{Matter, identifiers};
use super::view::OrderView;
use crate::permissions::OPEN_ORDERS;
use crate::settings::{Office, OrderType, Unit, Verb};

/// Steps of a history that are shown: the latest.
const STEPS_MAX: i64 = 1_000;

/// Something that happened to a work order.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct OrderStep {
    /// When.
    pub at: i64,
    /// Who did it; missing for a caller, a partner or the clock.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub by: Option<String>,
    /// A verb, or another event: `warning`, `overdue`, `escalation`, `joined` and `left` (another order was merged or
    /// unmerged), `gathered` (all child orders are closed), `recounted` (a calendar changed), `orphaned` (its unit was
    /// removed), `released` (its handler has left), `deserted` (nobody is left in its unit), `feedback`,
    /// `withdrawn`, `undelivered` or `erased`. Sales orders have further events.
    pub what: String,
    /// The unit, the stage, the other order, the score, or which clock.
    pub detail: String,
    /// In their words. Of an edit, what it said before.
    pub text: String,
}

/// A work order with all that belongs to it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct OrderDetail {
    /// The order.
    pub order: OrderView,
    /// Its type, as it goes by it.
    #[serde(rename = "type")]
    pub kind: OrderType,
    /// What the asker can do with it now, the likeliest first.
    pub verbs: Vec<Verb>,
    /// Whether the asker can `reopen` it. That verb is not in `verbs`, which clients of earlier versions read.
    #[serde(default)]
    pub can_reopen: bool,
    /// The id of the reporter's customer record, if there is exactly one and the asker may know the reporter.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub customer: Option<String>,
    /// The names of the people in its history, by login name.
    #[serde(default)]
    pub names: BTreeMap<String, String>,
    /// Those of `verbs` that need a text.
    pub need_words: Vec<Verb>,
    /// The stages that it can move to.
    pub stages: Vec<String>,
    /// The unit on duty.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub on_duty: Option<String>,
    /// Its history, the latest 1,000 steps.
    pub steps: Vec<OrderStep>,
    /// Its parts, and what was merged into it.
    pub family: Vec<OrderView>,
    /// For who may merge it: open orders of the same caller, plate or place, or with much the same words.
    pub duplicates: Vec<OrderView>,
    /// What was sent to partners about it.
    pub letters: Vec<DeliveryView>,
    /// What reporters have replied to its notices, the latest 100. Only for those who may know the reporter.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub replies: Vec<OrderReply>,
    /// Its text without the details of confidential reporters, for passing it on. Only if there is such a reporter.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub masked_text: Option<String>,
}

/// What is configured of work orders, and what the asker is to them.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct OrderSetup {
    /// The types.
    pub types: Vec<OrderType>,
    /// The units.
    pub units: Vec<Unit>,
    /// The ids of the partners.
    pub partners: Vec<String>,
    /// The types of which the asker may open orders.
    pub may_open: Vec<String>,
}

/// Somebody who asks the records, at one moment.
#[derive(Debug)]
pub struct Viewer<'a> {
    pub(super) from: &'a Connection,
    pub(super) setup: Setup,
    pub(super) now: i64,
    pub(super) id: String,
    pub(super) role: Role,
    _moment: Option<rusqlite::Transaction<'a>>,
}

impl<'a> Viewer<'a> {
    /// This person, now.
    ///
    /// # Errors
    /// Here and below: the file cannot be read.
    pub fn new(from: &'a Connection, (id, role): (&str, Role), now: i64) -> rusqlite::Result<Self> {
        let _moment = tandem_store::snapshot(from)?;
        Ok(Self { from, setup: Setup::latest(from)?.1, now, id: id.to_owned(), role, _moment })
    }

    pub(super) fn person(&self) -> Person<'_> {
        Person::of(&self.setup, &self.id, self.role)
    }

    /// The types of which they may open orders. That takes an office for the type, so they also see all its orders.
    pub(super) fn openable(&self) -> Vec<&OrderType> {
        let person = self.person();
        let blank =
            |kind: &OrderType| WorkOrder { kind: kind.id.to_string(), ..WorkOrder::default() };
        let types = self.setup.types.iter();
        types.filter(|kind| person.may(Verb::Open, &blank(kind), kind, true)).collect()
    }

    /// What is configured.
    #[must_use]
    pub fn setup(&self) -> OrderSetup {
        OrderSetup {
            may_open: self.openable().iter().map(|kind| kind.id.to_string()).collect(),
            types: self.setup.types.clone(),
            units: self.setup.units.clone(),
            partners: self.setup.partners.keys().cloned().collect(),
        }
    }

    /// What they see, each a column and its value; none: everything.
    pub(super) fn reach(&self) -> Option<Vec<(&'static str, &str)>> {
        let person = self.person();
        let offices = person.units.iter().filter(|unit| !unit.offices.is_empty());
        let sees_all =
            !person.offices().is_empty() || offices.clone().any(|unit| unit.types.is_empty());
        let types = offices.flat_map(|unit| &unit.types).map(|kind| ("type", kind.as_str()));
        (!sees_all).then(|| {
            types.chain(person.units.iter().map(|unit| ("unit", unit.id.as_str()))).collect()
        })
    }

    /// Masks the reporters of the orders that were merged with these, for a file that goes to a unit.
    pub fn mask_related(&self, orders: &mut [WorkOrder]) -> rusqlite::Result<()> {
        for order in orders {
            Mask::of_related(self.from, order)?.apply(order);
        }
        Ok(())
    }

    pub(super) fn search(
        &self,
        search: &Search,
        mut question: Question<'_>,
    ) -> rusqlite::Result<Vec<i64>> {
        let marks =
            |reach: Vec<(&str, &str)>| reach.iter().map(|(of, id)| format!("{of} {id}")).collect();
        question.marks.extend(self.reach().map(marks));
        search.find(&question)
    }

    /// One order, if they may see it.
    pub fn detail(&self, search: &Search, number: i64) -> rusqlite::Result<Option<OrderDetail>> {
        let (from, person) = (self.from, self.person());
        let Some(order) = order::read(from, number)?.filter(|order| person.sees(order)) else {
            return Ok(None);
        };
        let kind = Setup::at(from, order.setup)?.1.kind_of(&order).cloned();
        let kind = kind.ok_or(rusqlite::Error::QueryReturnedNoRows)?;
        let hidden = person.hidden(from, &order)?;
        let can = |verb: &Verb| {
            fits(*verb, &order, &kind) && person.may(*verb, &order, &kind, !hidden.has_reporter)
        };
        let mut verbs: Vec<Verb> = Verb::ALL.iter().copied().filter(can).collect();
        let can_reopen = verbs.pop_if(|verb| *verb == Verb::Reopen).is_some()
            && order.text != tandem_center::erasure::ERASED;
        if self.setup.needs_no_unit(&order) {
            verbs.retain(|verb| *verb != Verb::Assign);
        }
        // Giving it to another unit is not what one usually does with a reply.
        verbs.sort_by_key(|verb| {
            *verb == Verb::Assign && order.holder() != Some(Office::Dispatcher)
        });
        let text = "SELECT at_ms, agent, what, detail, text FROM order_step WHERE work_order = ?1
                    ORDER BY number DESC LIMIT ?2";
        let mut steps = all(from, text, [number, STEPS_MAX], |row| {
            let (at, by, what, detail, text) = row.try_into()?;
            Ok(OrderStep { at, by, what, detail, text })
        })?;
        steps.reverse();
        let mut letters = outbox::about(from, SUBJECT, number)?;
        let texts = steps.iter_mut().map(|step| &mut step.text);
        for text in texts.chain(letters.iter_mut().map(|delivery| &mut delivery.detail)) {
            *text = hidden.mask.masked(text);
        }
        // These steps name a call, whose record has the caller's number.
        let names_call = |step: &&mut OrderStep| ["urge", "call", "note"].contains(&&*step.what);
        if !hidden.mask.is_empty() {
            steps.iter_mut().filter(names_call).for_each(|step| step.detail.clear());
        }
        let duplicates = if verbs.contains(&Verb::Merge) {
            self.duplicates(search, &order, &kind)?
        } else {
            Vec::new()
        };
        let stages = next_stages(&order, &kind).map(|stage| stage.id.to_string()).collect();
        Ok(Some(OrderDetail {
            need_words: verbs.iter().copied().filter(|verb| needs_words(*verb, &order)).collect(),
            on_duty: self.setup.on_duty(&order).map(|unit| unit.id.to_string()),
            family: self.family(number)?.into_iter().map(Into::into).collect(),
            customer: if hidden.has_reporter { None } else { self.customer_of(&order)? },
            replies: replies::of_order(from, &person, number, &hidden.mask)?,
            masked_text: crate::confidential::masked_text(from, &order)?,
            order: hidden.apply(order).into(),
            can_reopen,
            names: BTreeMap::new(),
            kind,
            verbs,
            stages,
            steps,
            duplicates: duplicates.into_iter().map(Into::into).collect(),
            letters,
        }))
    }

    fn customer_of(&self, order: &WorkOrder) -> rusqlite::Result<Option<String>> {
        let reporter = &order.reporter;
        if !self.role.has(OPEN_ORDERS) || order.is_unclaimed || reporter.customer.is_some() {
            return Ok(reporter.customer.clone().filter(|_| self.role.has(OPEN_ORDERS)));
        }
        let addresses = crate::timeline::confirmed_contacts(self.from, order)?;
        let mut owners = tandem_conversations::owners(self.from, &Vec::from_iter(&addresses))?;
        Ok(owners.pop().filter(|_| owners.is_empty()))
    }

    /// The parts of an order, and what was merged into it.
    fn family(&self, number: i64) -> rusqlite::Result<Vec<WorkOrder>> {
        let (parts, person) = (order::those(self.from, "parent = ?1", [number])?, self.person());
        let shown = |other: WorkOrder| {
            let concealed = person.is_confidential(self.from, &other)?;
            Ok(listed(WorkOrder { concealed, ..other }.for_unit()))
        };
        parts.into_iter().chain(order::merged(self.from, number)?).map(shown).collect()
    }

    fn duplicates(
        &self,
        search: &Search,
        order: &WorkOrder,
        kind: &OrderType,
    ) -> rusqlite::Result<Vec<WorkOrder>> {
        let shown = self.person().hidden(self.from, order)?.apply(order.clone());
        let matter = Matter {
            number: Some(order.number),
            text: &shown.text,
            is_generated: order.source == crate::step::SOURCE,
            identifiers: identifiers(kind, &shown.fields).collect(),
            phone: shown.reporter.phone.as_deref(),
            customer: None,
        };
        Ok(self.similar(search, &matter)?.into_iter().map(|(other, _)| other).collect())
    }

    /// A file of an order that they see, or of one that was merged into it.
    pub fn file(&self, number: i64, hash: &str) -> rusqlite::Result<Option<StoredFile>> {
        let Some(order) = order::read(self.from, number)?.filter(|of| self.person().sees(of))
        else {
            return Ok(None);
        };
        let mut attached =
            order::merged(self.from, number)?.into_iter().chain([order]).flat_map(|of| of.files);
        if attached.any(|file| file.hash == hash) {
            files::describe(self.from, hash)
        } else {
            Ok(None)
        }
    }
}

/// Lists are not in the access log, so they do not say who reported.
#[must_use]
pub fn listed(order: WorkOrder) -> WorkOrder {
    WorkOrder { reporter: Reporter::default(), former_reporters: Vec::new(), ..order }
}

/// What a caller is told by a flow.
#[derive(Clone, Debug)]
pub struct CallerStatus {
    /// The order.
    pub order: WorkOrder,
    /// `received`, `working`, `answered` or `refused`, by the order that is worked on in its place.
    pub state: &'static str,
    /// The day on which it is due.
    pub due: String,
}

/// An order by its number, or else the latest one of a telephone number.
///
/// # Errors
/// The file cannot be read.
pub fn for_caller(
    from: &Connection,
    number: Option<i64>,
    phone: &str,
) -> rusqlite::Result<Option<CallerStatus>> {
    let latest =
        "phone = ?1 AND parent IS NULL ORDER BY ending = 'answered' IS TRUE, number DESC LIMIT 1";
    let found = number.map_or_else(
        || Ok(order::those(from, latest, [phone])?.pop()),
        |of| order::read(from, of),
    )?;
    let Some(order) = found else { return Ok(None) };
    let (target, (_, setup)) = (order::target(from, order.clone())?, Setup::at(from, order.setup)?);
    let state = match (target.answered, target.ending) {
        (Some(_), Some(order::Ending::Refused)) => "refused",
        (Some(_), _) => "answered",
        (None, _) if target.unit.is_some() || target.state == order::OrderState::Split => "working",
        (None, _) => "received",
    };
    let (_, latest) = Setup::latest(from)?;
    let workdays = setup.kind(&order.kind).and_then(|kind| setup.workdays(kind));
    let workdays = workdays.or(latest.centre_days()).cloned().unwrap_or_default();
    Ok(Some(CallerStatus { due: workdays.date(order.due.at - 1).to_string(), state, order }))
}

/// An order for somebody who has not signed in, and knows its number and its reporter's phone number or mail address.
///
/// A confidential order is never found: anybody could try a suspect's number and so learn who reported it.
///
/// # Errors
/// The file cannot be read.
pub fn for_public(
    from: &Connection,
    number: i64,
    contact: &str,
) -> rusqlite::Result<Option<CallerStatus>> {
    let Some(status) = for_caller(from, Some(number), "")? else { return Ok(None) };
    let WorkOrder { reporter, concealed, parent, .. } = &status.order;
    let is_given =
        |known: &String| !known.is_empty() && known.to_lowercase() == contact.to_lowercase();
    let is_own = reporter.phone.iter().chain(&reporter.email).any(is_given) && parent.is_none();
    let is_confidential = *concealed || !revealed_to(from, number)?.is_empty();
    Ok((is_own && !is_confidential).then_some(status))
}

/// An unanswered order that is due in a year whose holidays are not known.
///
/// # Errors
/// The file cannot be read.
pub fn provisional(from: &Connection) -> rusqlite::Result<Option<i64>> {
    let text =
        "SELECT number FROM work_order WHERE answered_ms IS NULL AND provisional = 1 LIMIT 1";
    Ok(all(from, text, [], |row| row.get(0))?.pop())
}
