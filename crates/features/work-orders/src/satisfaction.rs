//! What satisfaction calls need: the closed orders that have no rating yet, and a way to store one.

use rusqlite::Connection;
use tandem_store::{Failure, Transaction, all, of_json};

use crate::command::OrderAct;
use crate::order::{self, SUBJECT, WorkOrder};
use crate::rights::fits;
use crate::settings::Verb;
use crate::update::OrderUpdate;

/// Orders that were answered and closed here, and whose reporter has a number and has not rated them.
///
/// Each comes with the log index at which it was last written, in the order of that index and its number, starting behind
/// `after`. An order that is written again comes again.
pub fn closed_after(
    db: &Connection,
    (index, number): (i64, i64),
    limit: usize,
) -> rusqlite::Result<Vec<(i64, WorkOrder)>> {
    let text = "SELECT log_index, body FROM work_order INDEXED BY order_by_log
                WHERE log_index >= ?1 AND (log_index > ?1 OR number > ?2) AND ending IN ('answered', 'finished')
                AND rating IS NULL AND parent IS NULL AND phone IS NOT NULL
                AND number NOT IN (SELECT work_order FROM order_past) ORDER BY log_index, number LIMIT ?3";
    all(db, text, [index, number, limit as i64], |row| Ok((row.get(0)?, of_json(row, 1)?)))
}

/// Stores a score from 1 to 5, within another feature's command. False if the order is gone, reopened or rated already.
pub fn rate(tx: &Transaction<'_>, number: i64, score: u8, comment: &str) -> Result<bool, Failure> {
    let tx = tx.of_feature(SUBJECT);
    let update = OrderUpdate::of(&tx)?;
    let Some(order) = order::read(tx.db, number)? else { return Ok(false) };
    if !fits(Verb::Rate, &order, &update.terms(&order)?.kind) {
        return Ok(false);
    }
    let act = OrderAct {
        verb: Verb::Rate,
        version: Some(order.version),
        score: Some(score),
        text: comment.to_owned(),
        ..OrderAct::default()
    };
    update.act(number, act).map(|_| true)
}
