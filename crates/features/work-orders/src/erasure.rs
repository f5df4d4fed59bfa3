//! Erases a person from work orders or the content of one order, and moves orders between merged customers.
//!
//! An erased order keeps its state, clocks, area and rating, so reports and the audit do not change. It is rebuilt from the
//! fields that stay, so a field that is added later is erased without a change here.

use rusqlite::Connection;
use serde::{Deserialize, Serialize};
use tandem_center::erasure::ERASED;
use tandem_customers::shared::name_of;
use tandem_store::bus::Event;
use tandem_store::erasure::{Batch, Erasable, ErasureReport, ROWS_MAX, Reason};
use tandem_store::interaction::Source;
use tandem_store::{DataSubject, Failure, Mentions, Transaction, all, outbox};

use crate::command::OrderResult;
use crate::confidential::Mask;
use crate::errors;
use crate::lifecycle::sender;
use crate::order::{self, Ending, SUBJECT, WorkOrder};
use crate::timeline::{CONFIRMED_LINKS, of_unconfirmed_conversations, reported_by};
use crate::update::{OrderUpdate, Step};

/// Orders that one command erases, each with its history.
const ORDERS_MAX: usize = 10;

/// Orders that one step reads in search of former reporters, which have no index.
const SCANNED_ORDERS_MAX: i64 = 50_000;

const OPEN_ORDER: Reason = (
    "open-order",
    "These orders have lost their content but are still open, because other work may depend on them. Close them.",
);

const OTHER_REQUESTER: Reason = (
    "other-requester",
    "These orders have one of the person's numbers or addresses, but belong to another customer or to none. They were kept.",
);

const UNCONFIRMED: Reason = (
    "unconfirmed-order",
    "These orders were made from conversations with an unconfirmed number or address of the person. Delete those that are the person's.",
);

const SAME_NAME: Reason = (
    "same-name",
    "The reporters of these orders have the person's name, but no number or address. Delete those that are the person's.",
);

const PARTNER: Reason = (
    "partner",
    "These partners have sent or received some of the person's orders. Ask them to erase their copies.",
);

#[derive(Debug, Serialize, Deserialize)]
struct Rows {
    orders: Vec<i64>,
    /// Orders from which an edit has removed the person as the reporter, each with a place in its former reporters.
    corrected: Vec<(i64, usize)>,
    /// Orders whose reporter is known only by the same name.
    same_name: Vec<i64>,
    /// Orders of other customers with one of their contacts. Since version 6.
    #[serde(default)]
    of_others: Vec<i64>,
    /// Other orders that were made from their unconfirmed conversations. Since version 7.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    unconfirmed: Vec<i64>,
    /// The owners and names of saved views that search for the person.
    #[serde(default)]
    views: Vec<(String, String)>,
}

pub(crate) fn find(
    db: &Connection,
    subject: &DataSubject,
    after: i64,
) -> rusqlite::Result<Erasable> {
    let numbers = reported_by(db, subject)?.into_iter().map(|(_, number)| number);
    let mut orders: Vec<i64> = numbers.filter(|number| *number > after).collect();
    let mut through =
        orders.get(ORDERS_MAX - 1).copied().unwrap_or(i64::MAX).min(after + SCANNED_ORDERS_MAX);
    let (mentions, mut corrected) = (Mentions::of(subject), Vec::new());
    let edited =
        "number > ?1 AND number <= ?2 AND instr(body, '\"former_reporters\"') ORDER BY number";
    for order in
        order::those(db, edited, [after, through])?.iter().filter(|of| !orders.contains(&of.number))
    {
        // The last first, so that removing one does not move the others.
        let former = order.former_reporters.iter().enumerate().rev();
        let theirs = former.filter(|(_, of)| {
            [&of.name, &of.phone, &of.email]
                .into_iter()
                .flatten()
                .any(|text| mentions.are_in(text, false))
        });
        corrected.extend(theirs.map(|(place, _)| (order.number, place)));
        if corrected.len() >= ORDERS_MAX {
            through = order.number;
            break;
        }
    }
    orders.retain(|number| *number <= through);
    let named = "SELECT number FROM work_order WHERE number > ?1 AND number <= ?2 AND phone IS NULL
                 AND body ->> '$.reporter.name' IN (SELECT value FROM json_each(?3))
                 AND coalesce(body ->> '$.reporter.email', body ->> '$.reporter.customer') IS NULL ORDER BY number LIMIT ?4";
    let names = tandem_store::json(&Vec::from_iter(subject.names()));
    let same_name = all(db, named, (after, through, names, ROWS_MAX as i64), |row| row.get(0))?;
    let text = "SELECT owner, name, name || ' ' || filters FROM order_view WHERE ?1 = 0";
    let views: Vec<(String, String, String)> = all(db, text, [after], |row| row.try_into())?;
    let views = views
        .into_iter()
        .filter(|(.., text)| mentions.are_in(text, false))
        .map(|(owner, name, _)| (owner, name))
        .collect();
    let of_others =
        if after == 0 { crate::timeline::with_contact(db, subject, false)? } else { Vec::new() };
    let of_others = of_others.into_iter().map(|(_, number)| number).take(ROWS_MAX).collect();
    let mut unconfirmed =
        if after == 0 { of_unconfirmed_conversations(db, subject)? } else { Vec::new() };
    unconfirmed.truncate(ROWS_MAX);
    let has_more =
        db.prepare_cached("SELECT 1 FROM work_order WHERE number > ?1")?.exists([through])?;
    Ok(Erasable {
        batch: Batch::of(&Rows { orders, corrected, same_name, of_others, unconfirmed, views }),
        commands: Vec::new(),
        next: has_more.then_some(through),
    })
}

pub(crate) fn erase(
    tx: &Transaction<'_>,
    batch: &Batch,
    report: &mut ErasureReport,
) -> Result<(), Failure> {
    let tx = tx.of_feature(SUBJECT);
    let update = OrderUpdate::of(&tx)?;
    let Rows { orders, corrected, same_name, of_others, unconfirmed, views } = batch.read()?;
    if tx.version()? >= 6 {
        of_others.iter().for_each(|number| report.keep(OTHER_REQUESTER, Some(number.to_string())));
    }
    if tx.version()? >= CONFIRMED_LINKS {
        unconfirmed.iter().for_each(|number| report.keep(UNCONFIRMED, Some(number.to_string())));
    }
    same_name.iter().for_each(|number| report.keep(SAME_NAME, Some(number.to_string())));
    for (number, place) in corrected {
        erase_former_reporter(&update, number, place)?;
        report.count("former-reporters", 1);
    }
    for number in orders {
        // It may have expired since it was found.
        let Some(order) = order::read(tx.db, number)? else { continue };
        erase_order(&update, order, report)?;
    }
    for (owner, name) in views {
        tx.run("DELETE FROM order_view WHERE owner = ?1 AND name = ?2", [owner, name])?;
        report.count("saved-views", 1);
    }
    Ok(())
}

/// Deletes the content of one order and of its parts, and closes it. Nobody outside is told.
pub(crate) fn delete(tx: &Transaction<'_>, number: i64) -> Result<OrderResult, Failure> {
    let update = OrderUpdate::of(tx)?;
    let (mut order, mut report) = (update.load(number)?, ErasureReport::default());
    let parts = order::those(tx.db, "parent = ?1 ORDER BY number", [number])?;
    if crate::holds::cover(tx.db, &order)? {
        return Err(tandem_customers::holds::customer_on_hold().into());
    }
    if parts.iter().any(|part| part.closed.is_none()) {
        return Err(errors::order_has_open_parts(number).into());
    }
    if order.closed.is_none() {
        if order.answered.is_none() && !order::merged(tx.db, number)?.is_empty() {
            return Err(errors::order_answers_others(number).into());
        }
        let ending = if order.answered.is_some() { Ending::Finished } else { Ending::Refused };
        order.answered.get_or_insert(tx.at);
        update.close(&mut order, ending);
        update.commit(&mut order, "close")?;
    }
    crate::sales::notify(tx, &order, crate::sales::DELETED)?;
    for order in parts.into_iter().chain([order]) {
        erase_order(&update, order, &mut report)?;
    }
    tx.request_purge()?;
    Ok(OrderResult { number, version: tx.index, taken: 1 })
}

/// Moves some orders from a duplicate customer to the one who stays. Returns true when none is left.
pub(crate) fn merge(tx: &Transaction<'_>, duplicate: &str, kept: &str) -> Result<bool, Failure> {
    let tx = tx.of_feature(SUBJECT);
    let theirs = "body ->> '$.reporter.customer' = ?1 ORDER BY number LIMIT ?2";
    let (update, orders) =
        (OrderUpdate::of(&tx)?, order::those(tx.db, theirs, (duplicate, ORDERS_MAX as i64))?);
    let is_last = orders.len() < ORDERS_MAX;
    let names = name_of(tx.db, duplicate)?.zip(name_of(tx.db, kept)?);
    for mut order in orders {
        if let Some((former, name)) = &names
            && tx.version()? >= 7
        {
            order.follow_name(former, name);
        }
        (order.reporter.customer, order.version) = (Some(kept.to_owned()), tx.index);
        update.save(&mut order)?;
    }
    Ok(is_last)
}

fn erase_order(update: &OrderUpdate<'_>, order: WorkOrder, report: &mut ErasureReport) -> Step {
    let (tx, number) = (update.tx, order.number);
    if order.closed.is_none() {
        report.keep(OPEN_ORDER, Some(number.to_string()));
    }
    let receivers = outbox::about(tx.db, SUBJECT, number)?.into_iter().map(|of| of.partner);
    for partner in receivers.chain(sender(&order).map(str::to_owned)) {
        report.keep(PARTNER, Some(partner));
    }
    // Notes on a merged order are written into the history of the order that it was merged into.
    if order.merged_into.is_some() {
        let target = order::target(tx.db, order.clone())?.number;
        mask_history(tx, target, &Mask::default().with(&order))?;
    }
    tx.erase_item(number, report)?;
    tandem_conversations::erase_faxes_of_order(tx, number, report)?;
    let text =
        "UPDATE order_step SET log_index = ?2, text = ?3 WHERE work_order = ?1 AND text <> ''";
    tx.run(text, (number, tx.index, ERASED))?;
    tx.run("DELETE FROM order_notice WHERE work_order = ?1", [number])?;
    update.step(number, "erased", "", "")?;
    tx.publish(number, "erased", &update.audience(&order, &[]))?;
    update.save(&mut WorkOrder { version: tx.index, ..emptied(order) })?;
    tx.emit(Event::InteractionErased { source: Source::Order, id: &number.to_string() })?;
    report.count("orders", 1);
    Ok(())
}

/// The order is somebody else's now, so only the person's details are masked in it.
fn erase_former_reporter(update: &OrderUpdate<'_>, number: i64, place: usize) -> Step {
    let (tx, found) = (update.tx, order::read(update.tx.db, number)?);
    let Some(mut order) = found.filter(|order| place < order.former_reporters.len()) else {
        return Ok(());
    };
    let reporter = order.former_reporters.remove(place);
    let mask = Mask::default().with(&WorkOrder { reporter, ..WorkOrder::default() });
    mask.apply(&mut order);
    order.reporter.context.values_mut().for_each(|value| *value = mask.masked(value));
    mask_history(tx, number, &mask)?;
    let text = "SELECT number, body FROM outbox WHERE subject = ?1 AND about = ?2";
    let deliveries: Vec<(i64, String)> = all(tx.db, text, (SUBJECT, number), |row| row.try_into())?;
    for (delivery, _) in deliveries.iter().filter(|(_, body)| mask.masked(body) != *body) {
        tx.run("DELETE FROM outbox WHERE number = ?1", [delivery])?;
    }
    update.save(&mut WorkOrder { version: tx.index, ..order }).map(drop)
}

fn mask_history(tx: &Transaction<'_>, order: i64, mask: &Mask) -> rusqlite::Result<()> {
    let text = "SELECT number, text FROM order_step WHERE work_order = ?1 AND text <> ''";
    let steps: Vec<(i64, String)> = all(tx.db, text, [order], |row| row.try_into())?;
    let change = "UPDATE order_step SET log_index = ?2, text = ?3 WHERE number = ?1 AND text <> ?3";
    steps.iter().try_for_each(|(step, text)| tx.run(change, (step, tx.index, mask.masked(text))))
}

fn emptied(mut order: WorkOrder) -> WorkOrder {
    order.fields.retain(|name, _| name == "area");
    // A partner that has sent the order still gets its answer under this reference.
    let reference = sender(&order).and(order.reference.clone());
    WorkOrder {
        number: order.number,
        kind: order.kind,
        setup: order.setup,
        state: order.state,
        ending: order.ending,
        text: ERASED.to_owned(),
        fields: order.fields,
        major: order.major,
        concealed: order.concealed,
        source: order.source,
        reference,
        opened: order.opened,
        opened_by: order.opened_by,
        unit: order.unit,
        handler: order.handler,
        stage: order.stage,
        assignments: order.assignments,
        redone: order.redone,
        urged: order.urged,
        came_back: order.came_back,
        due: order.due,
        unit_due: order.unit_due,
        assigned: order.assigned,
        next_due: order.next_due,
        extension: order.extension,
        reply: order.reply.map(|_| ERASED.to_owned()),
        answer: order.answer.map(|_| ERASED.to_owned()),
        answered: order.answered,
        rating: order.rating,
        closed: order.closed,
        parent: order.parent,
        merged_into: order.merged_into,
        merged_in: order.merged_in,
        ..WorkOrder::default()
    }
}
