//! Which customer each call belongs to. The feature `customers` decides that, and every feature reads it here.
//!
//! A link never changes with the number's owner. A call has none if nobody had its number, or below version 6. It then counts
//! for whoever has the number now, and is linked to them before the number changes hands.

use std::collections::BTreeSet;

use rusqlite::Connection;
use tandem_center::erasure::PSEUDONYM_PREFIX;
use tandem_protocol::customer::LinkSource;
use tandem_protocol::words::word;
use tandem_store::erasure::ROWS_MAX;
use tandem_store::{DataSubject, Transaction, all, json, of_json};

/// The table.
pub const SCHEMA: &str = "
CREATE TABLE IF NOT EXISTS call_customer (
    call       TEXT PRIMARY KEY NOT NULL,
    customer   TEXT NOT NULL,    -- empty: no customer
    how        TEXT NOT NULL,    -- number, account, campaign, agent, inferred, shared, erased
    arrived_ms INTEGER NOT NULL, -- 0 while the call lasts
    agent      TEXT,             -- who chose the customer
    log_index  INTEGER NOT NULL  -- of the last change
) WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS call_customer_by_customer ON call_customer (customer, arrived_ms);
CREATE INDEX IF NOT EXISTS call_customer_by_change ON call_customer (log_index);";

/// The end of the pseudonym that replaces a withheld number. Reports still count such a caller as unknown.
pub const WITHHELD: &str = "withheld";

pub(crate) fn was_withheld(number: &str) -> bool {
    number.starts_with(PSEUDONYM_PREFIX) && number.ends_with(WITHHELD)
}

/// Where calls are. A call only moves from the first to the second, so reading them in this order misses none.
const TABLES: [&str; 2] = ["cdr", "archived_call"];

/// The calls with the number `?1`, and their links. The other side of each is one of the centre's own numbers.
fn sides() -> impl Iterator<Item = String> {
    TABLES.into_iter().flat_map(|table| {
        [("caller", "from_number", "inbound"), ("called", "to_number", "outbound")].map(
            |(index, number, direction)| {
                format!(
                "{table} AS cdr INDEXED BY {table}_by_{index} LEFT JOIN call_customer USING (call)
                 WHERE {number} = ?1 AND direction = '{direction}'"
            )
            },
        )
    })
}

/// The stored customer of a call.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Link {
    /// The customer's id, if the call has one.
    pub customer: Option<String>,
    /// How that was determined.
    pub source: LinkSource,
    /// Who chose the customer.
    pub agent: Option<String>,
}

/// A call's link, if it has one.
pub fn read(db: &Connection, call: &str) -> rusqlite::Result<Option<Link>> {
    let sql =
        "SELECT nullif(customer, ''), json_quote(how), agent FROM call_customer WHERE call = ?1";
    let mut links = all(db, sql, [call], |row| {
        Ok(Link { customer: row.get(0)?, source: of_json(row, 1)?, agent: row.get(2)? })
    })?;
    Ok(links.pop())
}

/// The outside party's number in an ended call. A voicemail has it even after the call's record has expired.
pub fn number_of(db: &Connection, call: &str) -> rusqlite::Result<Option<String>> {
    let sql = "SELECT iif(direction = 'inbound', from_number, to_number) FROM cdr WHERE call = ?1
     UNION ALL SELECT iif(direction = 'inbound', from_number, to_number) FROM archived_call WHERE call = ?1
     UNION ALL SELECT number FROM message WHERE call = ?1 LIMIT 1";
    Ok(all(db, sql, [call], |row| row.get(0))?.pop())
}

/// Stores a link. One that is stored during the call must be stored again at its end, when its arrival is on record.
pub fn write(tx: &Transaction<'_>, call: &str, link: &Link) -> rusqlite::Result<()> {
    let sql = "INSERT OR REPLACE INTO call_customer
               VALUES (?1, coalesce(?2, ''), ?3, coalesce((SELECT arrived_ms FROM cdr WHERE call = ?1),
                 (SELECT arrived_ms FROM archived_call WHERE call = ?1), 0), ?4, ?5)";
    tx.run(sql, (call, &link.customer, word(&link.source), &link.agent, tx.index))
}

/// Links the calls with these numbers whose link is `replaced`, or that have none, to a customer. Without a customer, they are
/// marked as shared.
pub fn infer(
    tx: &Transaction<'_>,
    numbers: &BTreeSet<String>,
    replaced: Option<LinkSource>,
    customer: Option<&str>,
) -> rusqlite::Result<()> {
    for side in sides() {
        let sql = format!(
            "INSERT OR REPLACE INTO call_customer
             SELECT call, coalesce(?2, ''), iif(?2 IS NULL, 'shared', 'inferred'), cdr.arrived_ms, NULL, ?3 FROM {side} AND how IS ?4"
        );
        for number in numbers {
            tx.run(&sql, (number, customer, tx.index, replaced.as_ref().map(word)))?;
        }
    }
    Ok(())
}

/// Marks a call's link as erased. The customer's id stays, because later steps of the erasure find their rows by it.
pub fn erase(tx: &Transaction<'_>, call: &str) -> rusqlite::Result<()> {
    tx.run(
        "UPDATE call_customer SET how = 'erased', log_index = ?2 WHERE call = ?1",
        (call, tx.index),
    )
}

/// Moves some calls from a duplicate to the customer who stays. Returns true when none is left.
pub fn merge(tx: &Transaction<'_>, duplicate: &str, kept: &str) -> rusqlite::Result<bool> {
    let sql = "UPDATE call_customer SET customer = ?2, log_index = ?3 WHERE call IN
               (SELECT call FROM call_customer WHERE customer = ?1 ORDER BY arrived_ms, call LIMIT ?4)";
    Ok(tx.db.prepare_cached(sql)?.execute((duplicate, kept, tx.index, ROWS_MAX as i64))? < ROWS_MAX)
}

/// A part of a person's ended calls.
#[derive(Clone, Copy, Debug)]
pub struct Selection<'a> {
    /// Only those before this position of the timeline.
    pub before: (i64, &'a str),
    /// How many at most.
    pub limit: usize,
    /// Whether calls that carried a fax count.
    pub with_faxes: bool,
}

impl Selection<'_> {
    /// Every call.
    pub const ALL: Self = Self { before: (i64::MAX, ""), limit: usize::MAX >> 1, with_faxes: true };
}

/// A person's calls, the newest first. Somebody who is not a customer has the calls with their numbers that no customer has.
pub fn calls_of(
    db: &Connection,
    person: &DataSubject,
    Selection { before: (at, key), limit, with_faxes }: Selection<'_>,
) -> rusqlite::Result<Vec<String>> {
    let mut found: Vec<(i64, String)> = Vec::new();
    let mut add = |rows: &str, time: &str, whose: &str| {
        let sql = format!(
            "SELECT {time}, call FROM {rows} AND (?5 OR coalesce(flow, '') NOT GLOB 'fax:*')
             AND {time} <= ?2 AND ({time} < ?2 OR 'call.' || call < ?3) ORDER BY {time} DESC, call DESC LIMIT ?4"
        );
        all(db, &sql, (whose, at, key, limit as i64, with_faxes), |row| row.try_into())
            .map(|mut rows| found.append(&mut rows))
    };
    let unclaimed = if person.customer.is_empty() {
        "coalesce(customer, '') = ''"
    } else {
        for table in TABLES {
            let linked = format!(
                "call_customer AS link CROSS JOIN {table} USING (call) WHERE customer = ?1 AND how <> 'erased'"
            );
            add(&linked, "link.arrived_ms", &person.customer)?;
        }
        "customer IS NULL"
    };
    for side in sides() {
        for number in &person.numbers {
            add(&format!("{side} AND {unclaimed}"), "cdr.arrived_ms", number)?;
        }
    }
    found.sort_unstable();
    found.dedup();
    Ok(found.into_iter().rev().take(limit).map(|(_, call)| call).collect())
}

/// The calls in which a person left a voicemail, and whose own record has expired.
pub fn expired_calls_of(db: &Connection, person: &DataSubject) -> rusqlite::Result<Vec<String>> {
    let sql = "SELECT DISTINCT call FROM message WHERE number IN (SELECT value FROM json_each(?1))
               AND NOT EXISTS (SELECT 1 FROM cdr WHERE cdr.call = message.call)
               AND NOT EXISTS (SELECT 1 FROM archived_call AS its WHERE its.call = message.call) ORDER BY call";
    all(db, sql, [json(&person.numbers)], |row| row.get(0))
}

/// Every call that anything about a person is stored under.
pub fn all_calls_of(db: &Connection, person: &DataSubject) -> rusqlite::Result<Vec<String>> {
    Ok([calls_of(db, person, Selection::ALL)?, expired_calls_of(db, person)?].concat())
}

/// The calls with a customer's numbers that are linked to somebody else or to nobody.
pub fn calls_of_others(
    db: &Connection,
    person: &DataSubject,
    limit: usize,
) -> rusqlite::Result<Vec<String>> {
    let mut calls = Vec::new();
    for side in sides() {
        let sql = format!(
            "SELECT call FROM {side} AND customer <> ?2 ORDER BY cdr.arrived_ms DESC LIMIT ?3"
        );
        for number in &person.numbers {
            let values = (number, &person.customer, (limit - calls.len()) as i64);
            calls.append(&mut all(db, &sql, values, |row| row.get(0))?);
        }
    }
    Ok(calls)
}
