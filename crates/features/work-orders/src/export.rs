//! A list of orders as an export.
//!
//! An order's state and deadline change while a long file is sent, so they are no key to continue from. The survey therefore keeps the
//! numbers of the matching orders in the list's order, and the pages read them by number.

use std::collections::{BTreeMap, HashMap};
use std::ops::Range;

use jiff::tz::TimeZone;
use rusqlite::Connection;
use rusqlite::types::Value;
use tandem_protocol::scope::Scope;
use tandem_protocol::words::Role;
use tandem_settings::config::centre::Language;
use tandem_store::Failure;
use tandem_store::search::Search;
use tandem_store::sheets::{FieldColumns, Head, Kind, Page, Row, Source};

use crate::list::OrdersQuery;
use crate::order::{self, WorkOrder};
use crate::query::Viewer;
use crate::{errors, sheets};

/// The search index gives all its hits at once. More are refused.
const HITS_MAX: usize = 100_000;

pub(crate) struct OrderExport {
    /// Who asks, and when they did.
    asker: (String, Role, i64),
    scope: Scope,
    query: OrdersQuery,
    zone: TimeZone,
    hits: Option<Vec<i64>>,
    /// The times of opening that are still to be surveyed, and the highest number.
    unsurveyed: Range<i64>,
    last: i64,
    /// What the survey has found: numbers behind the values that sort them. Texts are few, so each is kept once.
    found: BTreeMap<Option<String>, Vec<(i64, i64)>>,
    fields: FieldColumns,
    /// The numbers that are still to be sent.
    left: std::vec::IntoIter<i64>,
}

impl OrderExport {
    /// It has no order that is opened or imported after the viewer's snapshot.
    pub(crate) fn new(
        viewer: &Viewer<'_>,
        search: &Search,
        query: OrdersQuery,
        scope: Scope,
        zone: TimeZone,
    ) -> rusqlite::Result<Self> {
        let text = query.q.as_deref().filter(|text| !text.trim().is_empty());
        let hits = text.map(|text| viewer.hits(search, text, &query, HITS_MAX + 1)).transpose()?;
        let last = "SELECT coalesce(max(number), 0) FROM work_order";
        let (unsurveyed, last) =
            (query.period(), viewer.from.query_row(last, [], |row| row.get(0))?);
        let asker = (viewer.id.clone(), viewer.role, viewer.now);
        let (found, fields, left) = Default::default();
        Ok(Self { asker, scope, query, zone, hits, unsurveyed, last, found, fields, left })
    }

    fn viewer<'a>(&self, db: &'a Connection) -> rusqlite::Result<Viewer<'a>> {
        let (id, role, now) = &self.asker;
        Viewer::new(db, (id, *role), *now)
    }

    /// The numbers that were found, in the list's order.
    fn sorted(&mut self) -> Vec<i64> {
        let mut numbers = Vec::new();
        for mut group in std::mem::take(&mut self.found).into_values() {
            group.sort_unstable();
            numbers.extend(group.into_iter().map(|(_, number)| number));
        }
        if self.query.sort.is_some() {
            if self.query.descending {
                numbers.reverse();
            }
            numbers.drain(..self.query.offset.unwrap_or_default().min(numbers.len()));
        } else if let Some(hits) = &self.hits {
            let places: HashMap<i64, usize> =
                hits.iter().enumerate().rev().map(|(place, number)| (*number, place)).collect();
            numbers.sort_by_key(|number| places.get(number).copied());
        }
        numbers
    }

    /// An order as the asker may export it now.
    fn order(&self, viewer: &Viewer<'_>, number: i64) -> rusqlite::Result<Option<WorkOrder>> {
        let seen = order::read(viewer.from, number)?.filter(|order| viewer.person().sees(order));
        let Some(order) = seen else { return Ok(None) };
        let Some(mut order) = viewer.shown(order, &self.query)? else { return Ok(None) };
        let owner = order.opened_by.as_deref().or(order.handler.as_deref()).unwrap_or_default();
        if !self.scope.has_person(owner) {
            return Ok(None);
        }
        // The file of one unit is made to be given to it.
        if self.query.unit.is_some() {
            if order.unit != self.query.unit {
                return Ok(None);
            }
            viewer.mask_related(std::slice::from_mut(&mut order))?;
        }
        Ok(Some(order))
    }

    /// The headings and these rows, in the language that was asked for.
    fn translated(&self, viewer: &Viewer<'_>, mut rows: Vec<Row>) -> (Row, Vec<Row>) {
        rows.insert(0, sheets::headings(&self.fields));
        if let Some(language) = self.query.language {
            sheets::translate(&mut rows, &viewer.setup, language);
        }
        (rows.remove(0), rows)
    }
}

impl Source for OrderExport {
    fn survey(&mut self, db: &Connection, limit: usize) -> Result<Option<Head>, Failure> {
        if self.hits.as_ref().is_some_and(|hits| hits.len() > HITS_MAX) {
            return Err(errors::order_export_too_large(HITS_MAX).into());
        }
        let viewer = self.viewer(db)?;
        let found = viewer.outlines(
            (&self.query, self.hits.as_deref()),
            (&mut self.unsurveyed, self.last),
            limit,
        )?;
        for (number, key, names) in found {
            let (text, rank) = match key {
                Value::Text(text) => (Some(text), 0),
                Value::Integer(rank) => (None, rank),
                Value::Null | Value::Real(_) | Value::Blob(_) => (None, i64::MIN),
            };
            self.found.entry(text).or_default().push((rank, number));
            self.fields.add(names)?;
        }
        if !self.unsurveyed.is_empty() {
            return Ok(None);
        }
        self.left = self.sorted().into_iter();
        let (headings, _) = self.translated(&viewer, Vec::new());
        let title = if self.query.language == Some(Language::Zh) { "工单" } else { "Orders" };
        Ok(Some(Head::new(title, headings).with(Kind::Minute, sheets::TIMES)))
    }

    fn page(&mut self, db: &Connection, limit: usize) -> Result<Page, Failure> {
        let (viewer, mut rows) = (self.viewer(db)?, Vec::new());
        for number in Vec::from_iter(self.left.by_ref().take(limit)) {
            if let Some(order) = self.order(&viewer, number)? {
                rows.push(sheets::row(order, &self.fields, self.query.unit.is_some(), &self.zone)?);
            }
        }
        Ok(Page { rows: self.translated(&viewer, rows).1, is_last: self.left.len() == 0 })
    }
}
