//! The work order of a sales order. The sales feature keeps its lines and money, and opens, changes and closes it here.
//!
//! The address, the tracking number and people's words are kept in the work order, so that its search, export and erasure
//! cover them. Such orders exist since version 5.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use rusqlite::Connection;
use serde_json::json;
use tandem_protocol::words::Role;
use tandem_store::{Failure, Transaction};

use crate::command::OrderResult;
use crate::fields::{TEXT_CHARACTERS_MAX, VALUE_CHARACTERS_MAX, tidy};
use crate::opening::{reporter, short};
use crate::order::{self, Ending, Reporter, SUBJECT, WorkOrder};
use crate::rights::Person;
use crate::settings::{Occasion, OrderCheck, OrderType, Verb};
use crate::setup::Setup;
use crate::update::{OrderUpdate, Step, missing};

/// The id of their type. A configured type of this id replaces the built-in one.
pub const TYPE: &str = "sales_order";

/// Their `source`, and the name of the sales feature's rules.
pub const SOURCE: &str = "sales";

/// The kind of deadline by which the sales feature learns that an administrator has deleted an order's content.
pub const DELETED: &str = "deleted";

/// The same for an order that is gone after its type's `keep_days`.
pub const EXPIRED: &str = "expired";

/// Verbs that would end or rewrite the work order behind the sale's back.
pub(crate) const RESERVED_VERBS: [Verb; 8] = {
    use Verb::{Answer, Close, Edit, Merge, Refuse, Reopen, Reply, Split};
    [Answer, Close, Edit, Merge, Refuse, Reopen, Reply, Split]
};

/// Their type, unless the configuration has one.
pub static BUILT_IN: LazyLock<OrderType> = LazyLock::new(|| {
    let kind =
        json!({ "id": TYPE, "name": "Sales order", "name_zh": "销售订单", "due": 7, "checks": [] });
    serde_json::from_value(kind).expect("it is a type")
});

/// What a new sales order says.
#[derive(Clone, Debug, Default)]
pub struct Opening {
    /// Its lines in words, and the seller's note.
    pub text: String,
    /// Where it is delivered.
    pub address: String,
    /// The buyer, and the call.
    pub reporter: Reporter,
    /// What the sender calls it.
    pub reference: Option<String>,
    /// The time of a past order, which is closed at once and announced to nobody.
    pub past: Option<i64>,
}

/// Something that has happened to a sales order.
#[derive(Clone, Debug, Default)]
pub struct Progress {
    /// The name of the step in the history.
    pub what: &'static str,
    /// The step's detail. Erasures keep it, so it must not be personal.
    pub detail: String,
    /// The step's text.
    pub text: String,
    /// Fields that change. An empty value removes one.
    pub fields: BTreeMap<&'static str, String>,
    /// How the work order ends, if it does.
    pub ending: Option<Ending>,
}

/// The number of the sales order that has this reference.
pub fn by_reference(db: &Connection, reference: Option<&str>) -> Result<Option<i64>, Failure> {
    let reference = short("the reference", reference)?;
    let reference = reference.map(|reference| format!("{SOURCE} {reference}"));
    Ok(order::those(db, "reference = ?1", [reference])?.pop().map(|order| order.number))
}

/// Opens the work order of a sale.
pub fn open(tx: &Transaction<'_>, new: &Opening) -> Result<OrderResult, Failure> {
    let tx = tx.of_feature(SUBJECT);
    let (update, at) = (OrderUpdate::of(&tx)?, new.past.unwrap_or(tx.at));
    let mut order = WorkOrder {
        kind: TYPE.to_owned(),
        setup: update.version,
        source: SOURCE.to_owned(),
        reference: short("the reference", new.reference.as_deref())?,
        text: tidy("the text", &new.text, TEXT_CHARACTERS_MAX)?,
        reporter: reporter(&new.reporter)?,
        opened: at,
        ..update.blank()?
    };
    update.allow(Verb::Open, &order)?;
    set_field(&mut order, "address", &new.address)?;
    let terms = update.terms(&order)?;
    (order.concealed, order.due) = (terms.kind.confidential, terms.due(at, terms.kind.due.get()));
    update.step(order.number, "open", SOURCE, "")?;
    if new.past.is_some() {
        if tx.version()? >= 6 {
            update.is_quiet.set(true);
            crate::past::mark(&tx, order.number, 1)?;
        }
        update.close(&mut order, Ending::Finished);
        (order.answered, order.closed, order.version) = (Some(at), Some(at), tx.index);
        return update.save(&mut order);
    }
    update.notify_caller(&order, Occasion::Opened)?;
    if !update.checks(&order, OrderCheck::Review)? {
        update.reviewed(&mut order)?;
    }
    update.commit(&mut order, "open")
}

/// Adds a step to the history of a sales order, and closes it if it ends.
pub fn record(tx: &Transaction<'_>, number: i64, progress: &Progress) -> Step {
    let tx = tx.of_feature(SUBJECT);
    let update = OrderUpdate::of(&tx)?;
    let mut order = update.load(number)?;
    if update.person().is_some_and(|person| !person.sees(&order)) {
        return Err(missing(number).into());
    }
    for (name, value) in &progress.fields {
        set_field(&mut order, name, value)?;
    }
    let text = tidy("the text", &progress.text, TEXT_CHARACTERS_MAX)?;
    update.step(number, progress.what, &progress.detail, &text)?;
    let ending = progress.ending.filter(|_| order.closed.is_none());
    if let Some(ending) = ending {
        update.end(&mut order, &text, ending)?;
    }
    let event = match ending {
        Some(Ending::Refused) => "refuse",
        Some(Ending::Answered | Ending::Finished | Ending::Merged) => "close",
        None => "edit",
    };
    update.commit(&mut order, event).map(drop)
}

/// Whether an order waits for a reviewer, and so must not be shipped yet.
pub fn awaits_review(db: &Connection, number: i64) -> rusqlite::Result<bool> {
    Ok(order::read(db, number)?.is_some_and(|order| order.state == order::OrderState::New))
}

/// Whether this person may see a work order.
pub fn is_visible(
    db: &Connection,
    number: i64,
    (id, role): (&str, Role),
) -> rusqlite::Result<bool> {
    let (_, setup) = Setup::latest(db)?;
    Ok(order::read(db, number)?.is_some_and(|order| Person::of(&setup, id, role).sees(&order)))
}

/// Tells the sales feature that an order is [`DELETED`] or [`EXPIRED`], if it is a sales order.
pub(crate) fn notify(tx: &Transaction<'_>, order: &WorkOrder, what: &str) -> rusqlite::Result<()> {
    if order.source != SOURCE {
        return Ok(());
    }
    tx.of_feature(SOURCE).set_deadlines(order.number, &[(what.to_owned(), tx.at)])
}

/// The built-in type, if it has orders and no configured type replaces it.
pub(crate) fn type_in_use(db: &Connection, setup: &Setup) -> rusqlite::Result<Option<OrderType>> {
    let is_used = db.prepare_cached("SELECT 1 FROM work_order WHERE type = ?1")?.exists([TYPE])?;
    Ok((is_used && setup.kind(TYPE).is_none()).then(|| BUILT_IN.clone()))
}

fn set_field(order: &mut WorkOrder, name: &str, value: &str) -> Step {
    let value = tidy(name, value, VALUE_CHARACTERS_MAX)?;
    order.fields.remove(name);
    order.fields.extend((!value.is_empty()).then(|| (name.to_owned(), value)));
    Ok(())
}
