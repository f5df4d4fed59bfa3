//! What other features need of work orders, so that none of them names these tables.

use rusqlite::Connection;
use tandem_center::erasure::ERASED;
use tandem_conversations::shared::WrittenLine;
use tandem_protocol::scope::Scope;
use tandem_store::bus::Payload;
use tandem_store::{all, json};

/// An order that is not confidential, as webhooks describe it.
pub const ORDER: Payload = Payload("SELECT number AS [order], ?2 AS action, type, body ->> 'state' AS state, body ->> 'stage' AS stage, ending,
     unit, due_ms AS due, rating FROM work_order WHERE number = ?1 AND body ->> 'concealed' IS NOT TRUE");

/// An order as it is inspected.
#[derive(Debug)]
pub struct Handling {
    /// When it was opened.
    pub opened: i64,
    /// None while it is open.
    pub closed: Option<i64>,
    /// Who opened it, and who handled it.
    pub agents: Vec<String>,
    /// Its text and the first answers; none if it is confidential.
    pub lines: Option<Vec<WrittenLine>>,
}

/// None if the order is gone or erased.
pub fn handling(db: &Connection, id: &str, lines_max: usize) -> rusqlite::Result<Option<Handling>> {
    let text = "SELECT opened_ms, body ->> 'closed', body ->> 'opened_by', handler, body ->> 'concealed' FROM work_order
                WHERE number = ?1 AND body ->> 'text' <> ?2";
    let found: Option<(_, _, Option<String>, Option<String>, bool)> =
        all(db, text, (id, ERASED), |row| row.try_into())?.pop();
    let Some((opened, closed, opener, handler, is_concealed)) = found else { return Ok(None) };
    let text = "SELECT opened_ms, NULL, body ->> 'text', 0 FROM work_order WHERE number = ?1 UNION ALL
                SELECT at_ms, agent, text, number FROM order_step
                WHERE work_order = ?1 AND agent NOT NULL AND text <> '' AND what IN ('answer', 'reply', 'refuse', 'accept', 'close')
                ORDER BY 4 LIMIT ?2";
    let lines = (!is_concealed).then(|| {
        all(db, text, (id, lines_max as i64), |row| {
            Ok(WrittenLine { at: row.get(0)?, agent: row.get(1)?, text: row.get(2)? })
        })
    });
    let agents = opener.into_iter().chain(handler).collect();
    Ok(Some(Handling { opened, closed, agents, lines: lines.transpose()? }))
}

/// The ids of the latest closed orders of the people in a scope, without merged ones.
pub fn latest_closed(
    db: &Connection,
    scope: &Scope,
    limit: usize,
) -> rusqlite::Result<Vec<String>> {
    let text = format!(
        "SELECT CAST(number AS TEXT) FROM (SELECT number, '' AS queue, coalesce(handler, body ->> 'opened_by') AS agent
         FROM work_order WHERE ending <> 'merged') WHERE {} ORDER BY number DESC LIMIT {limit}",
        scope.sql()
    );
    all(db, &text, [], |row| row.get(0))
}

/// Those of these orders that are not confidential.
pub fn not_concealed(db: &Connection, numbers: &[i64]) -> rusqlite::Result<Vec<i64>> {
    let text = "SELECT number FROM json_each(?1) CROSS JOIN work_order ON number = value WHERE NOT body ->> 'concealed'";
    all(db, text, [json(&numbers)], |row| row.get(0))
}

/// Whether an order's reporter was revealed to a unit.
pub fn was_revealed(db: &Connection, number: i64) -> rusqlite::Result<bool> {
    db.prepare_cached("SELECT 1 FROM order_step WHERE work_order = ?1 AND what = 'reveal'")?
        .exists([number])
}

/// Whether an order was opened for a call between two times, both included.
pub fn was_opened_for(
    db: &Connection,
    call: &str,
    (from, to): (i64, i64),
) -> rusqlite::Result<bool> {
    let text = "SELECT 1 FROM work_order INDEXED BY order_figures
                WHERE opened_ms BETWEEN ?1 AND ?2 AND body ->> '$.reporter.call' = ?3";
    db.prepare_cached(text)?.exists((from, to, call))
}

/// Whether an order is done, unrated and not confidential.
pub fn awaits_rating(db: &Connection, id: &str) -> rusqlite::Result<bool> {
    let text = "SELECT 1 FROM work_order WHERE number = CAST(?1 AS INTEGER)
                AND ending IN ('answered', 'finished') AND rating IS NULL AND NOT body ->> 'concealed'";
    db.prepare_cached(text)?.exists([id])
}

/// Whether an order is closed; none if there is no such order.
pub fn is_closed(db: &Connection, number: i64) -> rusqlite::Result<Option<bool>> {
    Ok(all(db, "SELECT ending NOT NULL FROM work_order WHERE number = ?1", [number], |row| {
        row.get(0)
    })?
    .pop())
}

/// The numbers of the orders that were opened for sales orders.
pub fn of_sales(db: &Connection) -> rusqlite::Result<Vec<i64>> {
    let text = "SELECT number FROM work_order WHERE type = ?1 AND body ->> 'source' = 'sales'";
    all(db, text, [crate::sales::TYPE], |row| row.get(0))
}

/// An order's place and text, unmasked. Both are empty if it is gone.
pub fn place_and_text(db: &Connection, number: i64) -> rusqlite::Result<(Option<String>, String)> {
    let text = "SELECT place, body ->> 'text' FROM work_order WHERE number = ?1";
    Ok(all(db, text, [number], |row| row.try_into())?.pop().unwrap_or_default())
}

/// How many orders are dated after a time.
pub(crate) fn count_after(db: &Connection, now: i64) -> rusqlite::Result<u32> {
    db.query_row("SELECT count(*) FROM work_order WHERE opened_ms > ?1", [now], |row| row.get(0))
}

/// The first open order that is dated after a time.
pub(crate) fn first_open_after(db: &Connection, now: i64) -> rusqlite::Result<Option<i64>> {
    let text = "SELECT min(number) FROM work_order INDEXED BY order_open
                WHERE holder IS NOT NULL AND next_due_ms > ?1 AND opened_ms > ?1";
    db.query_row(text, [now], |row| row.get(0))
}
