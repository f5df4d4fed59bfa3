//! Lists of orders: filtered, sorted and counted. What the asker may see is a part of each query.

use std::cmp::Reverse;
use std::ops::Range;

use rusqlite::params_from_iter;
use rusqlite::types::Value;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_protocol::words::word;
use tandem_settings::config::centre::Language;
use tandem_store::matching::Typed;
use tandem_store::search::{Question, Search};
use tandem_store::sheets::field_names;
use tandem_store::sql::few;
use tandem_store::{all, json, words};

use super::order::{self, OrderState, SUBJECT, WorkOrder};
use super::query::Viewer;
use crate::settings::Office;

/// Counting stops here, and so does `offset`.
pub(crate) const COUNTED_MAX: usize = 100_000;

/// The best hits of a search that are filtered and sorted.
const HITS_MAX: usize = 1_000;

/// What is due within this time is due soon.
const SOON_MS: i64 = 86_400_000;

/// As in the index `order_by_state`.
const STATE: &str = "iif(holder IS NULL, 'closed', body ->> 'state')";

const MAJOR: &str = "SELECT number FROM work_order INDEXED BY order_major WHERE body ->> 'major'";

const OPEN: &str = "SELECT number FROM work_order INDEXED BY order_open WHERE holder IS NOT NULL";

const OF_SOURCE: &str = "reference > ? || ' ' AND reference < ? || '!'";

/// See [`Viewer::outlines`].
pub(super) type Outline = (i64, Value, Vec<String>);

/// A list of work orders.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Tray {
    /// All that one may see, the newest first.
    #[default]
    All,
    /// The open ones, the most urgent first.
    Open,
    /// Of these, what waits for oneself.
    Inbox,
    /// The unanswered ones that are due within a day, or overdue.
    Due,
    /// What was returned or sent back to oneself.
    Back,
}

/// Which work orders.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct OrdersQuery {
    /// Which list; all by default.
    #[serde(default)]
    pub tray: Tray,
    /// The number of an order, or words, numbers and file names in it. The best come first, and there is no next page.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub q: Option<String>,
    /// Leaves out the orders that belong to another customer than this one. If it is empty, those of all customers.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub for_customer: Option<String>,
    /// The reporter's telephone number, in any notation.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub phone: Option<String>,
    /// Of this type.
    #[serde(rename = "type", default)]
    pub kind: Option<String>,
    /// Of this unit.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unit: Option<String>,
    /// From this source, such as `partner:province`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub source: Option<String>,
    /// In this state.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub state: Option<OrderState>,
    /// Only major ones, or only others.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub major: Option<bool>,
    /// Sorts by this instead of the list's own order. Pages are then chosen by `offset`, and have no `next`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub sort: Option<OrderSort>,
    /// With `sort`: the highest first.
    #[serde(default)]
    pub descending: bool,
    /// With `sort`: how many orders to skip, 100,000 at most.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub offset: Option<usize>,
    /// Opened at or after, in Unix milliseconds.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub from: Option<i64>,
    /// Opened before.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub to: Option<i64>,
    /// Of a file: the time zone of its times; by default the centre's, or else UTC.
    pub zone: Option<String>,
    /// Of a CSV or Excel file for people: headings and names in this language. Without it, a file has ids and is for programs.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub language: Option<Language>,
    /// The number of rows, 1,000 at most; 100 by default.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub limit: Option<usize>,
    /// The `next` of the previous page.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub after: Option<String>,
}

/// What a list of work orders is sorted by.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum OrderSort {
    /// The number, which is also the order of opening.
    Number,
    /// The earliest of its deadlines.
    Due,
    /// The id of the type.
    Type,
    /// The id of the unit.
    Unit,
    /// The name of the state.
    State,
}

impl OrderSort {
    /// Its value, and the index that is in that order.
    fn sql(self) -> (&'static str, &'static str) {
        match self {
            Self::Number => ("number", ""),
            Self::Due => ("next_due_ms", "INDEXED BY order_by_due"),
            Self::Type => ("type", "INDEXED BY order_by_type"),
            Self::Unit => ("unit", "INDEXED BY order_by_any_unit"),
            Self::State => (STATE, "INDEXED BY order_by_state"),
        }
    }
}

/// How many work orders each list has. Counting stops at 100,000.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct TrayCounts {
    /// Of `inbox`.
    pub inbox: u32,
    /// Of `due`.
    pub due: u32,
    /// Of `back`.
    pub back: u32,
    /// Of `open`.
    pub open: u32,
    /// Of `all`.
    pub all: u32,
}

impl Viewer<'_> {
    /// The condition of what waits for them. Ids have no quotes in them.
    fn inbox(&self) -> String {
        let of_office = |office: &Office| match *office == Office::Dispatcher {
            true => "(holder = 'dispatcher' OR asks_time)".to_owned(),
            false => format!("holder = '{}'", word(office)),
        };
        let person = self.person();
        let mut ways: Vec<String> =
            person.offices().iter().map(of_office).chain([NO_ORDER.to_owned()]).collect();
        for unit in person.units {
            ways.push(format!("holder = 'unit {}'", unit.id));
            let types: Vec<&str> = unit.types.iter().map(|kind| kind.as_str()).collect();
            let types = if types.is_empty() {
                "1".to_owned()
            } else {
                format!("type IN ('{}')", types.join("', '"))
            };
            ways.extend(
                unit.offices.iter().map(|office| format!("{} AND {types}", of_office(office))),
            );
        }
        // What a queue has given to somebody is theirs to do.
        let others = "SELECT task ->> 'Order' FROM task WHERE task > '{\"Order' AND ask <> 'null'";
        format!(
            "(({}) AND number NOT IN ({others} AND holder <> '{}'))",
            ways.join(" OR "),
            self.id
        )
    }

    /// The orders that are asked for behind a place, as the asker may see them.
    pub fn list(
        &self,
        search: &Search,
        query: &OrdersQuery,
        limit: usize,
    ) -> rusqlite::Result<Vec<WorkOrder>> {
        let hits = query.q.as_deref().filter(|text| !text.trim().is_empty());
        let hits = hits.map(|text| self.hits(search, text, query, limit)).transpose()?;
        let among = if hits.is_some() { hits.clone() } else { self.few(query)? };
        if let Some(sort) = query.sort {
            return self.sorted(query, sort, among.as_deref(), limit);
        }
        let (condition, values) = self.conditions(query, among.as_deref());
        let (is_all, index) = (query.tray == Tray::All, index(query, among.is_some()));
        let order = if is_all { "number DESC" } else { "next_due_ms, number" };
        let most = hits.as_ref().map_or(limit, Vec::len);
        let mut found: Vec<WorkOrder> = Vec::new();
        // One way at a time: each has an index that is in the right order.
        for way in self.ways() {
            let rows = format!("{index} WHERE {way} AND {condition} ORDER BY {order} LIMIT {most}");
            found.extend(self.orders(&rows, &values)?);
        }
        match &hits {
            Some(hits) => {
                found.sort_by_cached_key(|order| hits.iter().position(|hit| *hit == order.number));
            }
            None if is_all => found.sort_by_key(|order| Reverse(order.number)),
            None => found.sort_by_key(|order| (order.next_due, order.number)),
        }
        found.dedup_by_key(|order| order.number);
        let shown = found.into_iter().filter_map(|order| self.shown(order, query).transpose());
        shown.take(limit).collect()
    }

    /// Selects numbers first, so that the orders which are skipped or sorted out are not read.
    fn orders(&self, rows: &str, values: &[Value]) -> rusqlite::Result<Vec<WorkOrder>> {
        let text = format!("SELECT number FROM work_order {rows}");
        let numbers: Vec<i64> = all(self.from, &text, params_from_iter(values), |row| row.get(0))?;
        numbers
            .into_iter()
            .filter_map(|number| order::read(self.from, number).transpose())
            .collect()
    }

    /// The orders of the first filter that few of all orders pass.
    fn few(&self, query: &OrdersQuery) -> rusqlite::Result<Option<Vec<i64>>> {
        if query.phone.is_some() || query.is_of_open() {
            return Ok(None);
        }
        let Range { start, end } = query.period();
        let period =
            query.from.or(query.to).map(|_| format!("opened_ms >= {start} AND opened_ms < {end}"));
        let sight = self.reach().map(|_| self.ways().join(" OR "));
        let major = (query.major == Some(true)).then(|| format!("number IN ({MAJOR})"));
        let mut filters =
            Vec::from_iter([major, sight, period].into_iter().flatten().map(|text| (text, None)));
        for (text, value) in
            [(OF_SOURCE, &query.source), ("unit = ?", &query.unit), ("type = ?", &query.kind)]
        {
            filters.extend(value.as_ref().map(|value| (text.replace('?', "?1"), Some(value))));
        }
        for (filter, value) in filters {
            let text = format!("SELECT number FROM work_order WHERE {filter}");
            if let Some(numbers) = few(self.from, &text, params_from_iter(value))? {
                return Ok(Some(numbers));
            }
        }
        Ok(None)
    }

    /// An order as they may see it. None if they found it by something that is hidden from them.
    pub(super) fn shown(
        &self,
        order: WorkOrder,
        query: &OrdersQuery,
    ) -> rusqlite::Result<Option<WorkOrder>> {
        let hidden = self.person().hidden(self.from, &order)?;
        let is_of_other = query.for_customer.as_ref().is_some_and(|id| {
            hidden.has_reporter
                || order.reporter.customer.as_ref().map_or(order.is_unclaimed, |other| other != id)
        });
        if is_of_other || hidden.has_reporter && query.phone.is_some() {
            return Ok(None);
        }
        let Some(text) = &query.q else { return Ok(Some(hidden.apply(order))) };
        let (before, order) = (order.document().text, hidden.apply(order));
        let after = order.document().text;
        let is_found = before == after
            || number_in(text) == Some(order.number)
            || Typed::of(text).is_in(&after);
        Ok(is_found.then_some(order))
    }

    fn conditions(&self, query: &OrdersQuery, hits: Option<&[i64]>) -> (String, Vec<Value>) {
        let mut all = tandem_store::sql::Conditions::default();
        all.texts.push(match query.tray {
            Tray::All if !query.is_of_open() => "1".to_owned(),
            Tray::All | Tray::Open => "holder IS NOT NULL".to_owned(),
            Tray::Inbox => format!("holder IS NOT NULL AND {}", self.inbox()),
            Tray::Back => format!("holder IS NOT NULL AND came_back AND {}", self.inbox()),
            Tray::Due => format!(
                "holder IS NOT NULL AND holder <> 'agent' AND next_due_ms < {}",
                self.now + SOON_MS
            ),
        });
        all.add("number IN (SELECT value FROM json_each(?))", hits.map(|hits| json(&hits)));
        all.add("phone = ? AND parent IS NULL", query.phone.clone());
        all.add("type = ?", query.kind.clone());
        all.add("unit = ?", query.unit.clone());
        all.add(OF_SOURCE, query.source.clone());
        // Most orders are closed, so the index of states would narrow nothing.
        match query.state {
            Some(OrderState::Closed) => all.texts.push(format!("number NOT IN ({OPEN})")),
            state => all.add(&format!("{STATE} = ?"), state.as_ref().map(word)),
        }
        let is_major = |is| format!("number {} ({MAJOR})", if is { "IN" } else { "NOT IN" });
        all.texts.extend(query.major.map(is_major));
        all.add("opened_ms >= ?", query.from);
        all.add("opened_ms < ?", query.to);
        all.texts.extend(query.place().map(|(due, number)| match query.tray == Tray::All {
            true => format!("number < {number}"),
            false => format!("(next_due_ms, number) > ({due}, {number})"),
        }));
        (all.texts.join(" AND "), all.values)
    }

    pub(super) fn hits(
        &self,
        search: &Search,
        text: &str,
        query: &OrdersQuery,
        limit: usize,
    ) -> rusqlite::Result<Vec<i64>> {
        // The index knows only some of the filters.
        let is_narrowed = query.state.is_some()
            || query.major.is_some()
            || query.from.or(query.to).is_some()
            || ![Tray::All, Tray::Open].contains(&query.tray);
        let limit = if is_narrowed || query.sort.is_some() { limit.max(HITS_MAX) } else { limit };
        let marks = [
            query.kind.as_ref().map(|kind| format!("type {kind}")),
            query.unit.as_ref().map(|unit| format!("unit {unit}")),
            (query.tray != Tray::All).then(|| "open".to_owned()),
        ];
        let marks = marks.into_iter().flatten().map(|mark| vec![mark]).collect();
        let found = self
            .search(search, Question { subject: SUBJECT, text, needs_all: true, marks, limit })?;
        Ok(number_in(text).into_iter().chain(found).take(limit).collect())
    }

    /// How many orders each list has with these filters.
    pub fn counts(&self, query: &OrdersQuery) -> rusqlite::Result<TrayCounts> {
        let count = |tray| {
            let query = OrdersQuery { tray, after: None, ..query.clone() };
            let among = self.few(&query)?;
            let (condition, values) = self.conditions(&query, among.as_deref());
            let (index, ways) = (index(&query, among.is_some()), self.ways().join(" OR "));
            let text = format!(
                "SELECT count(*) FROM (SELECT 1 FROM work_order {index} WHERE ({ways}) AND {condition} LIMIT {COUNTED_MAX})"
            );
            self.from.query_row(&text, params_from_iter(values), |row| row.get(0))
        };
        let (inbox, due, back) = (count(Tray::Inbox)?, count(Tray::Due)?, count(Tray::Back)?);
        Ok(TrayCounts { inbox, due, back, open: count(Tray::Open)?, all: count(Tray::All)? })
    }

    /// For an export: the matching orders up to a number that were opened at the end of a period, which is then shortened. It reads
    /// about `limit` orders, however few of them match. Each has its number, the value by which the list sorts it, and the names of
    /// its fields.
    pub(super) fn outlines(
        &self,
        (query, hits): (&OrdersQuery, Option<&[i64]>),
        (left, last): (&mut Range<i64>, i64),
        limit: usize,
    ) -> rusqlite::Result<Vec<Outline>> {
        let few = if hits.is_some() { None } else { self.few(query)? };
        let among = hits.or(few.as_deref());
        let mut part = OrdersQuery { from: Some(left.start), to: Some(left.end), ..query.clone() };
        // Open orders and a caller's are few too, and are read at once.
        if among.is_none() && !query.is_of_open() && query.phone.is_none() {
            let text = "SELECT opened_ms FROM work_order INDEXED BY order_figures WHERE opened_ms >= ?1 AND opened_ms < ?2
                        ORDER BY opened_ms DESC LIMIT 1 OFFSET ?3";
            let values = [left.start, left.end, limit as i64 - 1];
            part.from = all(self.from, text, values, |row| row.get(0))?.pop().or(part.from);
        }
        left.end = part.from.unwrap_or(left.start);
        let (condition, values) = self.conditions(&part, among);
        let own = if query.tray == Tray::All { "-number" } else { "next_due_ms" };
        let (key, ways) = (query.sort.map_or(own, |sort| sort.sql().0), self.ways().join(" OR "));
        let text = format!(
            "SELECT number, {key}, body -> 'fields' FROM work_order {} WHERE +number <= ?{} AND ({ways}) AND {condition}",
            index(&part, among.is_some()),
            values.len() + 1
        );
        let values = params_from_iter(values.into_iter().chain([last.into()]));
        all(self.from, &text, values, |row| Ok((row.get(0)?, row.get(1)?, field_names(row, 2)?)))
    }

    /// The conditions by which they see an order.
    fn ways(&self) -> Vec<String> {
        let Some(reach) = self.reach() else { return vec!["1".to_owned()] };
        if reach.is_empty() {
            return vec![NO_ORDER.to_owned()];
        }
        reach.iter().map(|(column, id)| format!("{column} = '{id}'")).collect()
    }

    fn sorted(
        &self,
        query: &OrdersQuery,
        sort: OrderSort,
        hits: Option<&[i64]>,
        limit: usize,
    ) -> rusqlite::Result<Vec<WorkOrder>> {
        let (column, in_order) = sort.sql();
        let (condition, values) = self.conditions(query, hits);
        let (index, ways) = (index(query, hits.is_some()), self.ways().join(" OR "));
        let index = if index.is_empty() { in_order } else { index };
        let (direction, offset) =
            (if query.descending { "DESC" } else { "" }, query.offset.unwrap_or_default());
        let rows = format!(
            "{index} WHERE ({ways}) AND {condition}
             ORDER BY {column} {direction}, number {direction} LIMIT {limit} OFFSET {offset}"
        );
        let found = self.orders(&rows, &values)?;
        found.into_iter().filter_map(|order| self.shown(order, query).transpose()).collect()
    }
}

/// A condition that no order meets. SQLite folds `… AND 0` into `0`, and then refuses a named partial index.
const NO_ORDER: &str = "number < 0";

/// The planner has no statistics, and would walk through a unit's millions to find a caller's three.
fn index(query: &OrdersQuery, has_hits: bool) -> &'static str {
    match (has_hits, &query.phone) {
        (true, _) => "NOT INDEXED",
        (false, Some(_)) => "INDEXED BY order_by_phone",
        (false, None) if query.is_of_open() => "INDEXED BY order_open",
        (false, None) if query.from.or(query.to).is_some() => "INDEXED BY order_figures",
        (false, None) => "",
    }
}

fn number_in(text: &str) -> Option<i64> {
    words::asked(text).concat().parse().ok()
}

impl OrdersQuery {
    /// When the orders were opened.
    pub(super) fn period(&self) -> Range<i64> {
        self.from.unwrap_or(i64::MIN + 1)..self.to.unwrap_or(i64::MAX)
    }

    /// Whether only open orders can match, which are few.
    fn is_of_open(&self) -> bool {
        self.tray != Tray::All || self.state.is_some_and(|state| state != OrderState::Closed)
    }

    /// What `after` says, if it is the [`place`] of an order.
    #[must_use]
    pub fn place(&self) -> Option<(i64, i64)> {
        let (due, number) = self.after.as_ref()?.split_once('-')?;
        due.parse().ok().zip(number.parse().ok())
    }
}

/// Where an order stands in any list.
#[must_use]
pub fn place(order: &WorkOrder) -> String {
    format!("{}-{}", order.next_due, order.number)
}
