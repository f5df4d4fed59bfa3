//! What a sales order has beside its work order, and its row. [`save`] is the only writer, and keeps all totals in step.

use rusqlite::{Connection, params, params_from_iter};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_campaigns::results::orders::{CallOrdersChanged, Ordered};
use tandem_protocol::words::word;
use tandem_store::bus::Event;
use tandem_store::sql::Conditions;
use tandem_store::{Transaction, all, json, of_json};

use crate::value;

/// A sales order. Money is in hundredths, times are Unix milliseconds. The address, the carrier and the tracking number are
/// `fields` of the work order with the same number.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SalesOrder {
    /// Its number.
    pub number: i64,
    /// When it was placed.
    pub at: i64,
    /// Where the goods are.
    pub state: SalesState,
    /// The buyer's id. It is missing after an erasure, and for handlers.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub customer: Option<String>,
    /// The call in which it was sold; missing likewise.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub call: Option<String>,
    /// Who placed it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub sold_by: Option<String>,
    /// What was bought.
    pub lines: Vec<SalesLine>,
    /// The sum of the lines.
    pub total: i64,
    /// The total less returns; 0 if it is cancelled.
    pub net: i64,
    /// The sum of the payments.
    pub paid: i64,
    /// The sum of the refunds.
    pub refunded: i64,
    /// What the customer owes. Below 0, a refund is due.
    pub balance: i64,
    /// When it left.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub shipped: Option<i64>,
    /// When it arrived.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub delivered: Option<i64>,
}

/// Where the goods of a sales order are.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum SalesState {
    /// They have not left.
    #[default]
    Open,
    /// They are on their way.
    Shipped,
    /// They have arrived.
    Delivered,
    /// All of them have come back.
    Returned,
    /// They will not leave.
    Cancelled,
}

/// A line of a sales order.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SalesLine {
    /// The product's id.
    pub product: String,
    /// Its name when it was sold.
    pub name: String,
    /// The price of one, in hundredths.
    pub price: i64,
    /// How many were bought.
    pub quantity: u32,
    /// How many of them have come back.
    pub returned: u32,
}

/// Which sales orders; they match all given conditions. The highest number comes first.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct SalesOrdersQuery {
    /// The buyer's id.
    pub customer: Option<String>,
    /// The call in which they were sold.
    pub call: Option<String>,
    /// Their state.
    pub state: Option<SalesState>,
    /// Who owes money.
    pub balance: Option<SalesBalance>,
    /// The `next` of the previous page.
    pub after: Option<i64>,
    /// The number of rows, 1,000 at most; 100 by default.
    pub limit: Option<usize>,
}

/// Who owes money for a sales order.
#[derive(Clone, Copy, Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum SalesBalance {
    /// The customer.
    Unpaid,
    /// The seller.
    RefundDue,
}

impl SalesOrder {
    /// Whether it counts towards the buyer's value.
    pub(crate) fn counts(&self) -> bool {
        ![SalesState::Returned, SalesState::Cancelled].contains(&self.state)
    }

    /// What it adds to the sum of its call.
    fn worth(&self) -> (i64, bool) {
        (self.net, self.counts())
    }

    /// The lines of which the buyer keeps something, each with that quantity.
    pub(crate) fn kept(&self) -> impl Iterator<Item = (&SalesLine, i64)> {
        let lines = self.lines.iter().filter(|line| self.counts() && line.returned < line.quantity);
        lines.map(|line| (line, i64::from(line.quantity - line.returned)))
    }
}

/// An amount in hundredths as people write it.
pub(crate) fn decimal(amount: i64) -> String {
    format!("{}.{:02}", amount / 100, amount % 100)
}

/// Writes an order, which was `before` until now.
pub(crate) fn save(
    tx: &Transaction<'_>,
    before: Option<&SalesOrder>,
    mut order: SalesOrder,
) -> rusqlite::Result<()> {
    order.net = order.kept().map(|(line, quantity)| line.price * quantity).sum();
    order.balance = order.net - order.paid + order.refunded;
    tx.run(
        "INSERT OR REPLACE INTO sales_order VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9)",
        params![
            order.number,
            order.customer,
            order.call,
            order.at,
            word(&order.state),
            order.counts(),
            order.net,
            order.balance,
            json(&order),
        ],
    )?;
    before.map_or(Ok(()), |before| value::tally(tx, before, -1))?;
    value::tally(tx, &order, 1)?;
    match (&order.call, before.and_then(|before| before.call.as_ref())) {
        (Some(call), _) if before.is_none_or(|before| before.worth() != order.worth()) => {
            report_call(tx, call, false)
        }
        (None, Some(call)) => report_call(tx, call, true),
        (Some(_) | None, _) => Ok(()),
    }
}

/// Tells campaigns the sum of a call's orders. `is_forgotten`: one has expired or was erased, which changes no revenue.
fn report_call(tx: &Transaction<'_>, call: &str, is_forgotten: bool) -> rusqlite::Result<()> {
    if tx.version()? < 7 {
        return Ok(());
    }
    let select = "SELECT sum(net), max(counts) FROM sales_order WHERE call = ?1 GROUP BY call";
    let read = |row: &rusqlite::Row<'_>| Ok(Ordered { amount: row.get(0)?, is_sale: row.get(1)? });
    let ordered = all(tx.db, select, [call], read)?.pop();
    if is_forgotten && ordered.is_some() {
        return Ok(());
    }
    tx.emit(Event::Own(&CallOrdersChanged { call: call.to_owned(), ordered }))
}

/// Deletes an order, and takes it out of all totals.
pub(crate) fn delete(tx: &Transaction<'_>, order: &SalesOrder) -> rusqlite::Result<()> {
    tx.run("DELETE FROM sales_order WHERE number = ?1", [order.number])?;
    value::tally(tx, order, -1)?;
    order.call.as_ref().map_or(Ok(()), |call| report_call(tx, call, true))
}

/// The order with this number.
pub fn read(db: &Connection, number: i64) -> rusqlite::Result<Option<SalesOrder>> {
    let text = "SELECT body FROM sales_order WHERE number = ?1";
    Ok(all(db, text, [number], |row| of_json(row, 0))?.pop())
}

/// At most `limit` orders of a customer, in the order of an index, so that the others are not read.
pub(crate) fn of_customer(
    db: &Connection,
    customer: &str,
    limit: usize,
) -> rusqlite::Result<Vec<SalesOrder>> {
    let text =
        "SELECT body FROM sales_order WHERE customer = ?1 ORDER BY counts, at_ms, number LIMIT ?2";
    all(db, text, (customer, i64::try_from(limit).unwrap_or(i64::MAX)), |row| of_json(row, 0))
}

/// At most `limit` orders that match.
pub fn list(
    db: &Connection,
    query: &SalesOrdersQuery,
    limit: usize,
) -> rusqlite::Result<Vec<SalesOrder>> {
    let mut conditions = Conditions::default();
    conditions.add("number < ?", Some(query.after.unwrap_or(i64::MAX)));
    conditions.add("customer = ?", query.customer.clone());
    conditions.add("call = ?", query.call.clone());
    // With any other condition, its index is the better one.
    let is_alone = query.customer.is_none() && query.call.is_none() && query.balance.is_none();
    let state = if is_alone { "state = ?" } else { "+state = ?" };
    conditions.add(state, query.state.as_ref().map(word));
    let sign = query.balance.map(|balance| match balance {
        SalesBalance::Unpaid => 1_i64,
        SalesBalance::RefundDue => -1,
    });
    conditions.add("balance <> 0 AND balance * ? > 0", sign);
    let text = format!(
        "SELECT body FROM sales_order WHERE {} ORDER BY number DESC LIMIT {limit}",
        conditions.texts.join(" AND ")
    );
    all(db, &text, params_from_iter(conditions.values), |row| of_json(row, 0))
}
