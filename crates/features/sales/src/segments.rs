//! Segments of customers: the standard ones, which divide all buyers among them, and custom ones.
//!
//! A query reads one row for each buyer, and no order.

use std::collections::HashMap;
use std::ops::ControlFlow;

use rusqlite::Connection;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::CustomerId;
use tandem_customers::command::Customer;
use tandem_customers::rows::{self, Lookup};
use tandem_store::{Failure, Transaction, all, json, of_json};

use crate::command::{check_id, checked_name, given};
use crate::value::{CustomerValue, ValueScores, ValueThresholds};
use crate::{errors, products};

/// The ids of the standard segments, the best first.
pub const STANDARD: [&str; 9] = [
    "champions",
    "loyal",
    "new",
    "promising",
    "needs_attention",
    "cannot_lose",
    "at_risk",
    "hibernating",
    "lost",
];

/// What flows are told of a customer who has no order.
pub(crate) const NONE: &str = "none";

/// Custom segments. A further one is refused.
const CUSTOM_MAX: usize = 50;

/// Who belongs to a custom segment: buyers who meet all given conditions.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SegmentRule {
    /// The segment's name.
    pub name: String,
    /// The lowest and the highest score for recency.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub recency: Option<[u8; 2]>,
    /// The same for frequency.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub frequency: Option<[u8; 2]>,
    /// The same for money.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub money: Option<[u8; 2]>,
    /// The id of a product that they have bought and kept.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub product: Option<String>,
    /// A category of which they have bought and kept a product.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub category: Option<String>,
}

/// A segment and its size.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub struct SegmentSize {
    /// Its id.
    pub id: String,
    /// The rule of a custom segment.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rule: Option<SegmentRule>,
    /// How many customers it has.
    pub customers: i64,
    /// What their orders are worth, in hundredths.
    pub money: i64,
}

/// A customer of a segment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Member {
    /// Their record.
    pub customer: Customer,
    /// Their value.
    pub value: CustomerValue,
}

/// The standard segment of these scores.
pub(crate) fn standard(ValueScores { recency, frequency, money }: ValueScores) -> &'static str {
    match (recency, (frequency + money).div_ceil(2)) {
        (4.., _) if frequency == 1 => "new",
        (4.., 4..) => "champions",
        (3.., 3..) if frequency > 1 => "loyal",
        (4.., _) => "promising",
        (3, _) => "needs_attention",
        (_, 4..) => "cannot_lose",
        (_, 3) => "at_risk",
        (2, _) => "hibernating",
        _ => "lost",
    }
}

/// The id and the category of a product that a customer has bought and kept.
pub(crate) type Item<'a> = (&'a str, Option<&'a str>);

impl SegmentRule {
    /// Whether a buyer with these scores and items belongs to it.
    pub(crate) fn includes(&self, scores: ValueScores, items: &[Item<'_>]) -> bool {
        let within = |range: Option<[u8; 2]>, score: u8| {
            range.is_none_or(|[low, high]| (low..=high).contains(&score))
        };
        let has_product = |id: &str| items.iter().any(|item| item.0 == id);
        let has_category = |name: &str| items.iter().any(|item| item.1 == Some(name));
        within(self.recency, scores.recency)
            && within(self.frequency, scores.frequency)
            && within(self.money, scores.money)
            && self.product.as_deref().is_none_or(has_product)
            && self.category.as_deref().is_none_or(has_category)
    }

    fn needs_items(&self) -> bool {
        self.product.is_some() || self.category.is_some()
    }
}

pub(crate) fn put(tx: &Transaction<'_>, id: &str, rule: SegmentRule) -> Result<(), Failure> {
    check_custom(id)?;
    let mut ranges = [rule.recency, rule.frequency, rule.money].into_iter().flatten();
    if ranges.any(|[low, high]| ![1, low, high, 5].is_sorted()) {
        return Err(errors::sales_scores_invalid().into());
    }
    let rule = SegmentRule {
        name: checked_name(&rule.name)?.to_owned(),
        product: given(rule.product.as_deref()).map(str::to_owned),
        category: given(rule.category.as_deref()).map(str::to_owned),
        ..rule
    };
    if let Some(product) = &rule.product {
        products::find(tx.db, product)?;
    }
    if let Some(category) = &rule.category
        && !tx
            .db
            .prepare_cached("SELECT 1 FROM sales_product WHERE category = ?1")?
            .exists([category])?
    {
        return Err(errors::sales_category_unknown(category).into());
    }
    if custom(tx.db)?.iter().filter(|(other, _)| other != id).count() >= CUSTOM_MAX {
        return Err(errors::sales_segments_too_many(CUSTOM_MAX).into());
    }
    Ok(tx.run("INSERT OR REPLACE INTO sales_segment VALUES (?1, ?2)", (id, json(&rule)))?)
}

pub(crate) fn delete(tx: &Transaction<'_>, id: &str) -> Result<(), Failure> {
    check_custom(id)?;
    if tx.db.execute("DELETE FROM sales_segment WHERE id = ?1", [id])? == 0 {
        return Err(errors::sales_segment_unknown(id).into());
    }
    Ok(())
}

fn check_custom(id: &str) -> Result<(), Failure> {
    if id == NONE || STANDARD.contains(&id) {
        return Err(errors::sales_segment_standard(id).into());
    }
    Ok(check_id(id)?)
}

/// The custom segments, by id.
pub fn custom(db: &Connection) -> rusqlite::Result<Vec<(String, SegmentRule)>> {
    let text = "SELECT id, rule FROM sales_segment ORDER BY id";
    all(db, text, [], |row| Ok((row.get(0)?, of_json(row, 1)?)))
}

/// All segments with their sizes at the time `now`, the standard ones first.
pub fn sizes(db: &Connection, now: i64) -> rusqlite::Result<Vec<SegmentSize>> {
    let _snapshot = tandem_store::snapshot(db)?;
    let custom = custom(db)?;
    let needs_items = custom.iter().any(|(_, rule)| rule.needs_items());
    let standard = STANDARD.into_iter().map(|id| (id.to_owned(), None));
    let segments = standard.chain(custom.into_iter().map(|(id, rule)| (id, Some(rule))));
    let mut sizes: Vec<SegmentSize> =
        segments.map(|(id, rule)| SegmentSize { id, rule, customers: 0, money: 0 }).collect();
    scan(db, now, "", needs_items, |_, value, items| {
        for size in &mut sizes {
            if belongs(&size.id, size.rule.as_ref(), &value, items) {
                size.customers += 1;
                size.money = size.money.saturating_add(value.money);
            }
        }
        ControlFlow::Continue(())
    })?;
    Ok(sizes)
}

/// A segment's customers at the time `now`, in the order of their ids: at most `limit` of those behind the id `after`.
/// `None` if there is no such segment.
pub fn members(
    db: &Connection,
    segment: &str,
    now: i64,
    after: &str,
    limit: usize,
) -> rusqlite::Result<Option<Vec<Member>>> {
    let _snapshot = tandem_store::snapshot(db)?;
    let rule = custom(db)?.into_iter().find(|(id, _)| id == segment).map(|(_, rule)| rule);
    if rule.is_none() && !STANDARD.contains(&segment) {
        return Ok(None);
    }
    let mut found = Vec::new();
    scan(
        db,
        now,
        after,
        rule.as_ref().is_some_and(SegmentRule::needs_items),
        |id, value, items| {
            if found.len() == limit {
                return ControlFlow::Break(());
            }
            if belongs(segment, rule.as_ref(), &value, items) {
                found.extend(CustomerId::parse(id).map(|id| (id, value)));
            }
            ControlFlow::Continue(())
        },
    )?;
    let mut members = Vec::new();
    for (id, value) in found {
        let stored = rows::find(db, &Lookup::Id(id), (0, 1))?.pop();
        members.extend(stored.map(|stored| Member { customer: stored.customer, value }));
    }
    Ok(Some(members))
}

fn belongs(
    id: &str,
    rule: Option<&SegmentRule>,
    value: &CustomerValue,
    items: &[Item<'_>],
) -> bool {
    rule.map_or_else(|| value.segment == id, |rule| rule.includes(value.scores, items))
}

/// Visits the buyers behind the id `after`. Those whose customer record was deleted are left out.
fn scan(
    db: &Connection,
    now: i64,
    after: &str,
    needs_items: bool,
    mut visit: impl FnMut(&str, CustomerValue, &[Item<'_>]) -> ControlFlow<()>,
) -> rusqlite::Result<()> {
    let thresholds = ValueThresholds::read(db)?;
    let products = if needs_items { products::list(db)? } else { Vec::new() };
    let categories: HashMap<&str, Option<&str>> =
        products.iter().map(|product| (&*product.id, product.category.as_deref())).collect();
    let mut statement = db.prepare_cached(
        "SELECT customer, last_ms, orders, money,
           iif(?2, (SELECT group_concat(product, ' ') FROM sales_item WHERE customer = buyer.customer), NULL)
         FROM sales_value AS buyer WHERE customer > ?1 ORDER BY customer",
    )?;
    let mut exists = tandem_customers::shared::existence(db)?;
    let mut rows = statement.query((after, needs_items))?;
    while let Some(row) = rows.next()? {
        if !exists(row.get_ref(0)?.as_str()?)? {
            continue;
        }
        let value = thresholds.value((row.get(1)?, row.get(2)?, row.get(3)?), now);
        let ids = row.get_ref(4)?.as_str_or_null()?.unwrap_or_default().split_whitespace();
        let items: Vec<Item<'_>> =
            ids.map(|id| (id, categories.get(id).copied().flatten())).collect();
        if visit(row.get_ref(0)?.as_str()?, value, &items).is_break() {
            break;
        }
    }
    Ok(())
}
