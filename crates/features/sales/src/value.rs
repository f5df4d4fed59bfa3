//! The value of a customer: recency, frequency, money and items, net of returns and cancellations.
//!
//! A change of an order adds its difference to the buyer's totals, so neither a command nor a query reads past orders.

use rusqlite::Connection;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_store::{Failure, Transaction, all, json, of_json};

use crate::errors;
use crate::order::SalesOrder;
use crate::segments;

const DAY_MS: i64 = 86_400_000;

/// What the scores 2, 3, 4 and 5 need. A customer who meets none has the score 1.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ValueThresholds {
    /// At most so many days since the last order.
    pub recency_days: [u16; 4],
    /// At least so many orders.
    pub frequency: [u32; 4],
    /// At least so much money, in hundredths.
    pub money: [i64; 4],
}

impl Default for ValueThresholds {
    fn default() -> Self {
        Self {
            recency_days: [365, 180, 90, 30],
            frequency: [2, 3, 5, 10],
            money: [10_000, 30_000, 100_000, 300_000],
        }
    }
}

/// A customer's scores, each from 1 to 5. Higher is better.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, JsonSchema)]
pub struct ValueScores {
    /// How recently they ordered.
    pub recency: u8,
    /// How often.
    pub frequency: u8,
    /// For how much.
    pub money: u8,
}

/// What a customer's orders add up to.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub struct CustomerValue {
    /// When they last ordered, in Unix milliseconds.
    pub last_order: i64,
    /// How many orders they have kept, wholly or in part.
    pub orders: i64,
    /// What those are worth, in hundredths.
    pub money: i64,
    /// The scores at this moment.
    pub scores: ValueScores,
    /// The id of their standard segment.
    pub segment: &'static str,
}

/// A product that a customer has bought and kept.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub struct BoughtItem {
    /// The product's id.
    pub product: String,
    /// Its name.
    pub name: String,
    /// Its category.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub category: Option<String>,
    /// How many.
    pub quantity: i64,
    /// For how much, in hundredths.
    pub money: i64,
}

/// A customer's value, custom segments and items.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub struct ValueProfile {
    /// Missing if no order counts.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub value: Option<CustomerValue>,
    /// The custom segments that they belong to.
    pub segments: Vec<SegmentName>,
    /// What they have bought and kept, the most valuable first.
    pub items: Vec<BoughtItem>,
}

/// A custom segment.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub struct SegmentName {
    /// Its id.
    pub id: String,
    /// Its name.
    pub name: String,
}

impl ValueThresholds {
    /// Those in force.
    pub fn read(db: &Connection) -> rusqlite::Result<Self> {
        let mut found = all(db, "SELECT body FROM sales_thresholds", [], |row| of_json(row, 0))?;
        Ok(found.pop().unwrap_or_default())
    }

    pub(crate) fn save(&self, tx: &Transaction<'_>) -> Result<(), Failure> {
        let mut days = self.recency_days.map(i64::from);
        days.reverse();
        let rises = |steps: &[i64; 4]| steps[0] > 0 && steps.is_sorted_by(|low, high| low < high);
        if ![days, self.frequency.map(i64::from), self.money].iter().all(rises) {
            return Err(errors::sales_thresholds_invalid().into());
        }
        Ok(tx.run("INSERT OR REPLACE INTO sales_thresholds VALUES (1, ?1)", [json(self)])?)
    }

    /// The value of a row of `sales_value` at the time `now`.
    pub(crate) fn value(
        &self,
        (last_order, orders, money): (i64, i64, i64),
        now: i64,
    ) -> CustomerValue {
        let score = |met: [bool; 4]| 1 + met.into_iter().map(u8::from).sum::<u8>();
        let is_within = |days| now - last_order <= i64::from(days) * DAY_MS;
        let scores = ValueScores {
            recency: score(self.recency_days.map(is_within)),
            frequency: score(self.frequency.map(|least| orders >= i64::from(least))),
            money: score(self.money.map(|least| money >= least)),
        };
        CustomerValue { last_order, orders, money, scores, segment: segments::standard(scores) }
    }
}

/// A customer's profile at the time `now`.
pub fn profile(db: &Connection, customer: &str, now: i64) -> rusqlite::Result<ValueProfile> {
    let _snapshot = tandem_store::snapshot(db)?;
    let text = "SELECT last_ms, orders, money FROM sales_value WHERE customer = ?1";
    let totals = all(db, text, [customer], |row| row.try_into())?.pop();
    let (thresholds, items) = (ValueThresholds::read(db)?, items(db, customer)?);
    let value = totals.map(|totals| thresholds.value(totals, now));
    let bought: Vec<_> =
        items.iter().map(|item| (&*item.product, item.category.as_deref())).collect();
    let mut custom = segments::custom(db)?;
    custom.retain(|(_, rule)| {
        value.as_ref().is_some_and(|value| rule.includes(value.scores, &bought))
    });
    let segments =
        custom.into_iter().map(|(id, rule)| SegmentName { id, name: rule.name }).collect();
    Ok(ValueProfile { value, segments, items })
}

fn items(db: &Connection, customer: &str) -> rusqlite::Result<Vec<BoughtItem>> {
    let text = "SELECT id, name, category, quantity, money FROM sales_item CROSS JOIN sales_product ON id = product
                WHERE customer = ?1 ORDER BY money DESC, id";
    all(db, text, [customer], |row| {
        let (product, name, category, quantity, money) = row.try_into()?;
        Ok(BoughtItem { product, name, category, quantity, money })
    })
}

/// Adds an order to the totals of its products and its buyer, or takes it away if `sign` is -1. Its row is already written.
pub(crate) fn tally(tx: &Transaction<'_>, order: &SalesOrder, sign: i64) -> rusqlite::Result<()> {
    for (line, quantity) in order.kept() {
        let (quantity, money) = (sign * quantity, sign * quantity * line.price);
        let text =
            "UPDATE sales_product SET sold = sold + ?2, revenue = revenue + ?3 WHERE id = ?1";
        tx.run(text, (&line.product, quantity, money))?;
        let Some(customer) = &order.customer else { continue };
        tx.run(
            "INSERT INTO sales_item VALUES (?1, ?2, ?3, ?4)
             ON CONFLICT DO UPDATE SET quantity = quantity + ?3, money = money + ?4",
            (customer, &line.product, quantity, money),
        )?;
        let text = "DELETE FROM sales_item WHERE customer = ?1 AND product = ?2 AND quantity = 0";
        tx.run(text, (customer, &line.product))?;
    }
    let Some(customer) = order.customer.as_ref().filter(|_| order.counts()) else { return Ok(()) };
    tx.run(
        "INSERT INTO sales_value
         VALUES (?1, (SELECT coalesce(max(at_ms), 0) FROM sales_order WHERE customer = ?1 AND counts = 1), ?2, ?3)
         ON CONFLICT DO UPDATE SET last_ms = excluded.last_ms, orders = orders + ?2, money = money + ?3",
        (customer, sign, sign * order.net),
    )?;
    tx.run("DELETE FROM sales_value WHERE customer = ?1 AND orders = 0", [customer])
}
