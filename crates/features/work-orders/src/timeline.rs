//! A customer's work orders: those whose reporter has their id, or has no id and one of their numbers or mail addresses.
//! An order with none of these belongs to the customer of the conversation that it was made from, and so does one that a flow
//! opened there. Those that earlier releases opened name their conversation only in their reference. A number or address that a
//! visitor typed counts only when an agent has confirmed whose conversation it is.
//!
//! An order here tells who reported it, so it is left out for anybody who may not know that.

use rusqlite::Connection;
use serde_json::Value;
use tandem_conversations::shared::is_confirmed;
use tandem_protocol::words::word;
use tandem_store::views::{Requester, TimelineItem, TimelineQuery, preview};
use tandem_store::{DataSubject, PersonalData, all, json, of_json};

use crate::confidential::Mask;
use crate::order::{self, WorkOrder};
use crate::rights::Person;
use crate::setup::Setup;

/// The format version from which a typed contact links no order.
pub(crate) const CONFIRMED_LINKS: u8 = 7;

/// When the person's orders were opened, and their numbers, by number.
pub fn reported_by(db: &Connection, subject: &DataSubject) -> rusqlite::Result<Vec<(i64, i64)>> {
    with_contact(db, subject, true)
}

/// For each order that leads to the person: when it was opened, its number, whether it counts as theirs, and its conversation if
/// it names no customer. This runs inside the command that changes a customer, so it must read no other orders.
pub(crate) const WITH_CONTACT: &str = "SELECT found.*,
        coalesce(body ->> '$.reporter.customer' = ?3, ?3 = '' OR body ->> 'is_unclaimed' IS NULL),
        iif(?3 <> '' AND body ->> '$.reporter.customer' IS NULL, body ->> '$.reporter.conversation', NULL) FROM (
                SELECT opened_ms, number FROM work_order INDEXED BY order_by_phone WHERE phone IN (SELECT value FROM json_each(?1))
          UNION SELECT opened_ms, number FROM work_order INDEXED BY order_by_email
                WHERE lower(body ->> '$.reporter.email') IN (SELECT value FROM json_each(?2))
          UNION SELECT opened_ms, number FROM work_order INDEXED BY order_by_customer WHERE body ->> '$.reporter.customer' = ?3
          UNION SELECT opened_ms, number FROM work_order INDEXED BY order_by_conversation
                WHERE body ->> '$.reporter.conversation' IN (SELECT value FROM json_each(?4))
                AND (body ->> 'follows_conversation'
                     OR coalesce(phone, body ->> '$.reporter.email', body ->> '$.reporter.customer') IS NULL)
          UNION SELECT opened_ms, number FROM json_each(?4) CROSS JOIN work_order
                WHERE reference BETWEEN 'flow conversation-' || value || '-' AND 'flow conversation-' || value || '.'
                AND coalesce(phone, body ->> '$.reporter.email', body ->> '$.reporter.customer') IS NULL
        ) AS found CROSS JOIN work_order USING (number) ORDER BY 2";

/// The orders that lead to the person in any way: either their own, or those that are unclaimed, unconfirmed or another customer's.
pub(crate) fn with_contact(
    db: &Connection,
    subject: &DataSubject,
    own: bool,
) -> rusqlite::Result<Vec<(i64, i64)>> {
    let theirs = tandem_conversations::conversations_of(db, subject)?;
    let values =
        (json(&subject.numbers), json(&subject.addresses), &subject.customer, json(&theirs));
    let rows: Vec<(i64, i64, bool, Option<i64>)> =
        all(db, WITH_CONTACT, values, |row| row.try_into())?;
    let mut found = Vec::new();
    for (opened, number, mut is_own, conversation) in rows {
        if is_own
            && conversation.is_some_and(|of| theirs.binary_search(&of).is_err())
            && let Some(order) = order::read(db, number)?
        {
            let is_known =
                |of: &String| subject.numbers.contains(of) || subject.addresses.contains(of);
            is_own = confirmed_contacts(db, &order)?.iter().any(is_known);
        }
        found.extend((is_own == own).then_some((opened, number)));
    }
    Ok(found)
}

/// The orders that were made from the person's unconfirmed conversations, and that [`with_contact`] does not find.
pub(crate) fn of_unconfirmed_conversations(
    db: &Connection,
    subject: &DataSubject,
) -> rusqlite::Result<Vec<i64>> {
    let conversations = tandem_conversations::unconfirmed_conversations_of(db, subject)?;
    let text = "SELECT number FROM work_order INDEXED BY order_by_conversation
                WHERE body ->> '$.reporter.conversation' IN (SELECT value FROM json_each(?1))
          UNION SELECT number FROM json_each(?1) CROSS JOIN work_order
                WHERE reference BETWEEN 'flow conversation-' || value || '-' AND 'flow conversation-' || value || '.' ORDER BY 1";
    let mut orders: Vec<i64> = all(db, text, [json(&conversations)], |row| row.get(0))?;
    for own in [true, false] {
        let found = with_contact(db, subject, own)?;
        orders.retain(|order| found.iter().all(|(_, number)| number != order));
    }
    Ok(orders)
}

/// The reporter's number and address, without those that the visitor of the order's conversation typed.
pub(crate) fn confirmed_contacts(
    db: &Connection,
    order: &WorkOrder,
) -> rusqlite::Result<Vec<String>> {
    let email = order.reporter.email.as_ref().map(|email| email.to_lowercase());
    let contacts = order.reporter.phone.iter().cloned().chain(email);
    let is_checked = tandem_store::cluster_version(db)? >= CONFIRMED_LINKS;
    let Some(conversation) = order.reporter.conversation.filter(|_| is_checked) else {
        return Ok(contacts.collect());
    };
    let mut confirmed = Vec::new();
    for contact in contacts {
        // One that the conversation does not have was entered by an agent, or else typed into one of the flow's variables.
        if is_confirmed(db, conversation, &contact)?.unwrap_or(order.source != crate::step::SOURCE)
        {
            confirmed.push(contact);
        }
    }
    Ok(confirmed)
}

/// An order with what is masked in it, if this person may see it and know its reporter.
fn shown(db: &Connection, person: &Person<'_>, number: i64) -> rusqlite::Result<Option<WorkOrder>> {
    let Some(order) = order::read(db, number)?.filter(|order| person.sees(order)) else {
        return Ok(None);
    };
    let hidden = person.hidden(db, &order)?;
    Ok((!hidden.has_reporter).then(|| hidden.apply(order)))
}

/// The order's state, or how it ended once it is closed.
pub(crate) fn status(order: &WorkOrder) -> String {
    order.ending.map_or_else(|| word(&order.state), |ending| word(&ending))
}

pub(crate) fn page(
    db: &Connection,
    query: &TimelineQuery<'_>,
) -> rusqlite::Result<Vec<TimelineItem>> {
    let (_, setup) = Setup::latest(db)?;
    let person = Person::of(&setup, &query.requester.user, query.requester.role);
    let mut items = Vec::new();
    for number in query.in_order("order", reported_by(db, query.subject)?) {
        // The parts of a split order are shown with their parent.
        let Some(order) = shown(db, &person, number)?.filter(|order| order.parent.is_none()) else {
            continue;
        };
        let status = status(&order);
        items.push(TimelineItem {
            kind: "order",
            id: number.to_string(),
            at: order.opened,
            category: order.kind,
            state: status,
            order_state: Some(word(&order.state)),
            queue: order.unit,
            agent: order.handler,
            text: preview(&order.text),
            ..TimelineItem::default()
        });
        if items.len() == query.limit {
            break;
        }
    }
    Ok(items)
}

pub(crate) fn export(
    db: &Connection,
    subject: &DataSubject,
    requester: &Requester,
    data: &mut PersonalData,
) -> rusqlite::Result<()> {
    let (_, setup) = Setup::latest(db)?;
    let person = Person::of(&setup, &requester.user, requester.role);
    for (_, number) in reported_by(db, subject)? {
        let Some(mut order) = shown(db, &person, number)? else { continue };
        // The export goes to the person, who must not learn of other confidential reporters, whoever asks for it.
        let mut former_reporters = std::mem::take(&mut order.former_reporters);
        former_reporters.retain(|_| order.concealed);
        let former = WorkOrder { former_reporters, ..WorkOrder::default() };
        let others = Mask::of_related(db, &order)?.with(&former);
        others.apply(&mut order);
        data.add("orders", &order);
        let text = "SELECT json_object('order', work_order, 'at', at_ms, 'by', agent, 'what', what, 'detail', detail, 'text', text)
                    FROM order_step WHERE work_order = ?1 ORDER BY number";
        let steps: Vec<Value> = all(db, text, [number], |row| of_json(row, 0))?;
        for mut step in steps {
            step["text"] = others.masked(step["text"].as_str().unwrap_or_default()).into();
            data.add("order-history", &step);
        }
    }
    Ok(())
}
