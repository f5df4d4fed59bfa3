//! Pages of the sources that are in our own records: customers, missed calls and work orders.
//!
//! A page looks at a bounded number of rows, so it may be empty without being the last.

use std::collections::BTreeMap;

use rusqlite::Connection;
use tandem_campaigns::lists::field_names;
use tandem_campaigns::lists::plan::LeadBody;
use tandem_customers::command::{Channel, Customer};
use tandem_customers::rows::{self, Lookup};
use tandem_protocol::error::ErrorBody;
use tandem_store::{Failure, all, json};
use tandem_work_orders::order::WorkOrder;
use tandem_work_orders::settings::OrderType;
use tandem_work_orders::setup::Setup;
use tandem_work_orders::{sales, satisfaction};

use crate::context::Context;
use crate::filling::{PAGE_ROWS, Page, SourceRow};
use crate::source::{Cursor, CustomerSource, MissedCallSource, WorkOrderSource};
use crate::{MINUTE_MS, errors};

/// The earliest and the latest time of what is called now.
fn window(now: i64, delay_minutes: u32, within_hours: u32) -> (i64, i64) {
    let latest = now - i64::from(delay_minutes) * MINUTE_MS;
    (latest - i64::from(within_hours) * 60 * MINUTE_MS, latest)
}

fn fields<const N: usize>(fields: [(&str, Option<String>); N]) -> BTreeMap<String, String> {
    fields.into_iter().filter_map(|(name, value)| Some((name.to_owned(), value?))).collect()
}

pub(crate) fn customers(
    db: &Connection,
    from: &CustomerSource,
    cursor: &Cursor,
    now: i64,
) -> Result<Page, Failure> {
    let words = from.q.clone().filter(|words| !words.trim().is_empty()).map(Lookup::Words);
    if let Some(segment) = from.segments.get(cursor.major as usize) {
        return members(db, from, (segment, words.as_ref()), cursor, now);
    }
    let (mut found, mut next) = (Vec::new(), cursor.clone());
    let stored = rows::find(db, &words.unwrap_or(Lookup::All), (cursor.number, PAGE_ROWS))?;
    let is_last = stored.len() < PAGE_ROWS;
    for stored in stored {
        next.number = stored.number;
        found.extend(customer_row(from, stored.customer));
    }
    Ok(Page::of_pass(found, next, is_last))
}

fn members(
    db: &Connection,
    from: &CustomerSource,
    (segment, words): (&str, Option<&Lookup>),
    cursor: &Cursor,
    now: i64,
) -> Result<Page, Failure> {
    let after = cursor.key.as_deref().unwrap_or_default();
    let members = tandem_sales::segments::members(db, segment, now, after, PAGE_ROWS)?;
    let members = members.ok_or_else(|| errors::source_segment_unknown(segment))?;
    let next = match members.get(PAGE_ROWS - 1) {
        Some(last) => Cursor { key: Some(last.customer.id.to_string()), ..cursor.clone() },
        None => Cursor { major: cursor.major + 1, ..Cursor::default() },
    };
    let mut found = Vec::new();
    for member in members {
        if words.map_or(Ok(true), |words| is_found_by(db, &member.customer, words))? {
            found.extend(customer_row(from, member.customer));
        }
    }
    let is_last = next.major as usize == from.segments.len();
    Ok(Page::of_pass(found, next, is_last))
}

fn is_found_by(db: &Connection, customer: &Customer, words: &Lookup) -> rusqlite::Result<bool> {
    let Some(own) = rows::find(db, &Lookup::Id(customer.id), (0, 1))?.pop() else {
        return Ok(false);
    };
    Ok(rows::find(db, words, (own.number - 1, 1))?.iter().any(|next| next.number == own.number))
}

/// The row of a customer who has the class and the fields that are asked for.
fn customer_row(from: &CustomerSource, customer: Customer) -> Option<SourceRow> {
    let Customer { id, account, name, contacts, class, fields: own, .. } = customer;
    let has_fields = from.fields.iter().all(|(name, value)| own.get(name) == Some(value));
    if !has_fields || from.class.is_some() && from.class != class {
        return None;
    }
    let addresses = |channel: Channel| {
        contacts.iter().filter(move |of| of.channel == channel).map(|of| of.address.clone())
    };
    let email = addresses(Channel::Email).next();
    let names = field_names(own.keys().map(String::as_str));
    let mut all: BTreeMap<String, String> = names.into_iter().zip(own.into_values()).collect();
    let (time_zone, consent) = (all.remove("time_zone"), all.remove("consent"));
    all.extend(fields([("account", account), ("class", class), ("email", email)]));
    let phones = addresses(Channel::Phone).collect();
    let lead = LeadBody { phones, name, time_zone, consent, reference: None, fields: all };
    Some(SourceRow { key: id.to_string(), occasion: None, lead })
}

/// Each pass reads the whole window, because the records get a call only when it ends.
pub(crate) fn missed_calls(
    db: &Connection,
    from: &MissedCallSource,
    cursor: &Cursor,
    context: &Context,
) -> rusqlite::Result<Page> {
    let (earliest, latest) = window(context.now, from.delay_minutes, from.within_hours);
    let sql = "SELECT entered_ms, call, from_number, from_name, queue, why FROM callback
        WHERE entered_ms >= ?1 AND (entered_ms, call) > (?1, ?2) AND left_ms <= ?3
          AND (?4 = '[]' OR queue IN (SELECT value FROM json_each(?4))) ORDER BY entered_ms, call LIMIT ?5";
    let after = cursor.key.as_deref().unwrap_or_default();
    let values = (cursor.major.max(earliest), after, latest, json(&from.queues), PAGE_ROWS as i64);
    let mut next = cursor.clone();
    let mut rows = all(db, sql, values, |row| {
        let key: String = row.get(1)?;
        (next.major, next.key) = (row.get(0)?, Some(key.clone()));
        let lead = LeadBody {
            phones: vec![row.get(2)?],
            name: row.get::<_, Option<String>>(3)?.unwrap_or_default(),
            fields: fields([("missed_queue", row.get(4)?), ("missed_reason", row.get(5)?)]),
            ..LeadBody::default()
        };
        Ok(SourceRow { key, occasion: None, lead })
    })?;
    let is_last = rows.len() < PAGE_ROWS;
    rows.retain(|row| !context.callers.contains(&row.lead.phones[0]));
    Ok(Page::of_pass(rows, next, is_last))
}

/// The cursor outlasts a pass, and stays before the first order whose delay is not over.
pub(crate) fn work_orders(
    db: &Connection,
    from: &WorkOrderSource,
    cursor: &Cursor,
    (now, is_continuous): (i64, bool),
) -> rusqlite::Result<Page> {
    let (earliest, latest) = window(now, from.delay_minutes, from.within_hours);
    let orders = satisfaction::closed_after(db, (cursor.major, cursor.number), PAGE_ROWS)?;
    let (_, setup) = Setup::latest(db)?;
    let mut page =
        Page { rows: Vec::new(), next: cursor.clone(), is_last: orders.len() < PAGE_ROWS };
    for (index, order) in orders {
        let (number, closed) = (order.number, order.closed.unwrap_or_default());
        if from.types.contains(&order.kind)
            && closed >= earliest
            && !is_confidential(db, &setup, &order)?
        {
            if closed <= latest {
                page.rows.push(order_row(order));
            } else if is_continuous {
                return Ok(Page { is_last: true, ..page });
            }
        }
        (page.next.major, page.next.number) = (index, number);
    }
    Ok(page)
}

/// An order whose reporter was revealed to one unit is still confidential for all others.
fn is_confidential(db: &Connection, setup: &Setup, order: &WorkOrder) -> rusqlite::Result<bool> {
    Ok(order.concealed
        || setup.types.iter().any(|kind| kind.confidential && kind.id.as_str() == order.kind)
        || tandem_work_orders::shared::was_revealed(db, order.number)?)
}

/// Agents of the campaign may have no right to the order, so the lead has nothing of its content.
fn order_row(order: WorkOrder) -> SourceRow {
    let (key, who) = (order.number.to_string(), order.reporter);
    let lead = LeadBody {
        phones: Vec::from_iter(who.phone),
        name: who.name.unwrap_or_default(),
        fields: fields([
            ("order_number", Some(key.clone())),
            ("order_type", Some(order.kind)),
            ("email", who.email),
        ]),
        ..LeadBody::default()
    };
    SourceRow { key, occasion: None, lead }
}

/// The types of work orders, including that of sales orders.
pub(crate) fn order_types(db: &Connection) -> rusqlite::Result<Vec<OrderType>> {
    let mut types = Setup::latest(db)?.1.types;
    if types.iter().all(|kind| kind.id.as_str() != sales::TYPE) {
        types.push(sales::BUILT_IN.clone());
    }
    Ok(types)
}

/// Refuses types that are unknown or confidential.
pub(crate) fn check_types(known: &[OrderType], from: &WorkOrderSource) -> Result<(), ErrorBody> {
    from.types.iter().try_for_each(|name| {
        match known.iter().find(|kind| kind.id.as_str() == name) {
            None => Err(errors::source_order_type_unknown(name)),
            Some(kind) if kind.confidential => Err(errors::source_order_type_confidential(name)),
            Some(_) => Ok(()),
        }
    })
}
