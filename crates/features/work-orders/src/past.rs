//! Orders that began in another system. They keep their times and their end, and their import sends no notice.
//!
//! A time that the file lacks is never counted: `order_past` says how many are known. All of this needs version 6.

use rusqlite::{Connection, OptionalExtension as _};
use serde::{Deserialize, Serialize};
use tandem_store::{Failure, Transaction};

use crate::command::{NewOrder, OrderResult};
use crate::order::{Ending, WorkOrder};
use crate::settings::Verb;
use crate::update::OrderUpdate;

/// What a file says about an order's past. Times are Unix milliseconds.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Past {
    pub(crate) opened: Option<i64>,
    pub(crate) closed: Option<i64>,
    /// None if it is still open.
    pub(crate) ending: Option<Ending>,
    pub(crate) rating: Option<u8>,
}

impl OrderUpdate<'_> {
    pub(crate) fn open_past(&self, new: NewOrder, past: Past) -> Result<OrderResult, Failure> {
        self.is_quiet.set(true);
        let result = self.open_with("file", new, Some(past));
        self.is_quiet.set(false);
        result
    }

    /// Saves an order that has ended before its import.
    pub(crate) fn close_past(
        &self,
        mut order: WorkOrder,
        answer: String,
        (past, ending): (Past, Ending),
    ) -> Result<OrderResult, Failure> {
        self.allow(Verb::Answer, &order)?;
        self.close(&mut order, ending);
        let closed = past.closed.or(Some(order.opened));
        (order.answered, order.closed, order.rating) = (closed, closed, past.rating);
        (order.answer, order.version) =
            (Some(answer).filter(|text| !text.is_empty()), self.tx.index);
        mark(
            self.tx,
            order.number,
            u8::from(past.opened.is_some()) + u8::from(past.closed.is_some()),
        )?;
        self.save(&mut order)
    }
}

pub(crate) fn mark(tx: &Transaction<'_>, number: i64, known_times: u8) -> rusqlite::Result<()> {
    tx.run("INSERT INTO order_past VALUES (?1, ?2)", (number, known_times))
}

/// For an order that is reopened or deleted.
pub(crate) fn unmark(tx: &Transaction<'_>, number: i64) -> rusqlite::Result<()> {
    tx.run("DELETE FROM order_past WHERE work_order = ?1", [number])
}

/// How many of its opening and closing times are known, if an order was imported closed.
pub(crate) fn known_times(db: &Connection, number: i64) -> rusqlite::Result<Option<u8>> {
    let text = "SELECT known_times FROM order_past WHERE work_order = ?1";
    db.prepare_cached(text)?.query_row([number], |row| row.get(0)).optional()
}
