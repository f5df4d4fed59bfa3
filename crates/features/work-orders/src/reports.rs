//! The figures of the orders that were opened in a period, beside those of the period and the year before.
//!
//! Reads one index from end to end of each period. docs/use/orders.md has what each figure means.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use jiff::tz::TimeZone;
use jiff::{Span, Timestamp, ToSpan as _, ZonedDateTime};
use rusqlite::{Connection, Row};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::erasure::ERASED;
use tandem_protocol::scope::Scope;
use tandem_store::all;

use super::hot_words;
use super::order::{self, DISSATISFIED};

/// Hot spots of each kind.
const SPOTS_MAX: usize = 20;

/// The latest orders of a period whose words are counted.
const READ_MAX: i64 = 2_000;

/// What the figures of work orders are grouped by.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Grouping {
    /// The unit.
    #[default]
    Unit,
    /// The type.
    Type,
    /// The field `area`.
    Area,
    /// Who signed or answered.
    Handler,
    /// The day on which they were opened.
    Day,
    /// The month.
    Month,
}

/// Which figures of work orders.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct FiguresQuery {
    /// Opened at or after, in Unix milliseconds.
    pub from: i64,
    /// Opened before.
    pub to: i64,
    /// What they are grouped by; the unit by default.
    #[serde(default)]
    pub by: Grouping,
    /// The time zone of days and months, such as `Asia/Shanghai`; by default the centre's, or else UTC.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub zone: Option<String>,
}

/// What became of work orders: accepted = answered + refused + merged + finished + open.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct OrderCounts {
    /// Opened.
    pub accepted: u32,
    /// Answered at once.
    pub answered: u32,
    /// Refused, or withdrawn by their sender.
    pub refused: u32,
    /// Merged into others.
    pub merged: u32,
    /// Worked on and closed.
    pub finished: u32,
    /// Still open.
    pub open: u32,
    /// The caller had an answer when it was due.
    pub in_time: u32,
    /// The caller had it later, or is still waiting after it was due.
    pub overdue: u32,
    /// Sent back to a unit at least once.
    pub redone: u32,
    /// Rated by the caller.
    pub rated: u32,
    /// Rated 3 or better.
    pub satisfied: u32,
}

/// The figures of one group.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct OrderGroup {
    /// The unit, type, area, handler, day or month; empty for orders without one.
    pub key: String,
    /// In the period.
    pub now: OrderCounts,
    /// In the period before: as many whole months, or else as long a time. Of a day or month, the one before it.
    pub period_before: OrderCounts,
    /// A year earlier.
    pub year_before: OrderCounts,
}

/// A word or a place that several work orders have.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct HotSpot {
    /// The word or place.
    pub name: String,
    /// How many have it.
    pub orders: u32,
}

/// The figures of work orders.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct OrderFigures {
    /// By their keys.
    pub groups: Vec<OrderGroup>,
    /// The words that most of the period's latest 2,000 orders have.
    pub words: Vec<HotSpot>,
    /// The places with most orders.
    pub places: Vec<HotSpot>,
}

/// The figures at this time; none if the times are no period.
///
/// # Errors
/// The file cannot be read.
pub fn figures(
    from: &Connection,
    query: &FiguresQuery,
    zone: &TimeZone,
    (scope, now): (&Scope, i64),
) -> rusqlite::Result<Option<OrderFigures>> {
    let _moment = tandem_store::snapshot(from)?;
    let local =
        |ms| Timestamp::from_millisecond(ms).ok().map(|at| at.to_zoned_datetime(zone.clone()));
    let Some((begin, end)) =
        local(query.from).zip(local(query.to)).filter(|(begin, end)| begin < end)
    else {
        return Ok(None);
    };
    let (column, characters, before) = match query.by {
        Grouping::Day => ("NULL", 10, 1.day()),
        Grouping::Month => ("NULL", 7, 1.month()),
        Grouping::Unit => ("unit", 0, length(&begin, &end)),
        Grouping::Type => ("type", 0, length(&begin, &end)),
        Grouping::Area => ("area", 0, length(&begin, &end)),
        Grouping::Handler => ("handler", 0, length(&begin, &end)),
    };
    let within = within(scope);
    let mut rows = from.prepare(&format!(
        "SELECT ending, due_ms, answered_ms, redone, rating, {column}, opened_ms,
                number IN (SELECT work_order FROM order_past WHERE known_times < 2)
         FROM work_order INDEXED BY order_figures WHERE {within}"
    ))?;
    let mut groups: BTreeMap<String, [OrderCounts; 3]> = BTreeMap::new();
    for (which, ago) in [Span::new(), before, 1.year()].into_iter().enumerate() {
        let then = [&begin, &end]
            .map(|at| at.checked_sub(ago).map_or(0, |at| at.timestamp().as_millisecond()));
        let mut rows = rows.query(then)?;
        while let Some(row) = rows.next()? {
            let opened = row.get(6)?;
            let date = || {
                Some(
                    local(opened)?
                        .date()
                        .checked_add(ago)
                        .ok()?
                        .to_string()
                        .get(..characters)?
                        .to_owned(),
                )
            };
            let key: Option<String> = if characters > 0 { date() } else { row.get(5)? };
            groups.entry(key.unwrap_or_default()).or_default()[which].add(row, now)?;
        }
    }
    let group = |(key, [now, period_before, year_before]): (_, [_; 3])| OrderGroup {
        key,
        now,
        period_before,
        year_before,
    };
    let text = &format!(
        "SELECT place, count(*) FROM work_order WHERE {within} AND place IS NOT NULL GROUP BY lower(place)"
    );
    let places = hottest(all(from, text, [query.from, query.to], |row| row.try_into())?);
    Ok(Some(OrderFigures {
        groups: groups.into_iter().map(group).collect(),
        words: frequent_words(from, query, &within)?,
        places,
    }))
}

/// The condition for the orders of a period. An order is in the scope of whoever opened it, or else of its handler.
fn within(scope: &Scope) -> String {
    let period = "opened_ms >= ?1 AND opened_ms < ?2 AND number NOT IN (SELECT work_order FROM order_past WHERE known_times = 0)";
    let owner = "SELECT '' AS queue, coalesce(body ->> 'opened_by', handler) AS agent";
    match scope {
        Scope::Everybody => period.to_owned(),
        Scope::Only(_) => {
            format!("{period} AND EXISTS (SELECT 1 FROM ({owner}) WHERE {})", scope.sql())
        }
    }
}

/// March is compared with February, which is shorter.
fn length(begin: &ZonedDateTime, end: &ZonedDateTime) -> Span {
    let months = i64::from(end.year() - begin.year()) * 12 + i64::from(end.month() - begin.month());
    let are_months = months > 0 && begin.day() == 1 && end.day() == 1;
    let seconds = end.timestamp().as_second() - begin.timestamp().as_second();
    if are_months { Span::new().try_months(months) } else { Span::new().try_seconds(seconds) }
        .unwrap_or_default()
}

impl OrderCounts {
    fn add(&mut self, row: &Row<'_>, now: i64) -> rusqlite::Result<()> {
        let (ending, due, answered, redone, rating): (
            Option<String>,
            i64,
            Option<i64>,
            u16,
            Option<u8>,
        ) = row.try_into()?;
        self.accepted += 1;
        *match ending.as_deref() {
            Some("answered") => &mut self.answered,
            Some("refused") => &mut self.refused,
            Some("merged") => &mut self.merged,
            Some(_) => &mut self.finished,
            None => &mut self.open,
        } += 1;
        let is_untimed: bool = row.get(7)?;
        self.in_time += u32::from(!is_untimed && answered.is_some_and(|at| at <= due));
        self.overdue += u32::from(answered.unwrap_or(now) > due);
        self.redone += u32::from(redone > 0);
        self.rated += u32::from(rating.is_some());
        self.satisfied += u32::from(rating > Some(DISSATISFIED));
        Ok(())
    }
}

fn frequent_words(
    from: &Connection,
    query: &FiguresQuery,
    within: &str,
) -> rusqlite::Result<Vec<HotSpot>> {
    let latest = &format!("{within} ORDER BY opened_ms DESC LIMIT ?3");
    let mut counts: BTreeMap<String, u32> = BTreeMap::new();
    let orders = order::those(from, latest, [query.from, query.to, READ_MAX])?;
    for order in orders.into_iter().filter(|order| order.text != ERASED) {
        for word in hot_words::of(&order.for_unit().text) {
            *counts.entry(word).or_default() += 1;
        }
    }
    Ok(hottest(counts.into_iter().collect()))
}

fn hottest(mut counts: Vec<(String, u32)>) -> Vec<HotSpot> {
    counts.retain(|(_, orders)| *orders > 1);
    counts.sort_by_key(|(_, orders)| Reverse(*orders));
    counts.into_iter().take(SPOTS_MAX).map(|(name, orders)| HotSpot { name, orders }).collect()
}
