//! Merges archived calls into a list of the nodes' calls. Their rows on the nodes decide which match, so PostgreSQL is asked only
//! for calls that are on the page.

use std::collections::VecDeque;
use std::iter::Peekable;

use rusqlite::types::Value;
use rusqlite::{Connection, params_from_iter};
use tandem_center::{CallId, Millis};
use tandem_store::{all, json};

use super::reading::{self, FETCHED_MAX};
use crate::condition::Condition;
use crate::query::{CdrQuery, CdrRow};
use crate::search_plan;

/// Calls in a row that the archive may lack. Then the list goes on without archived calls, and is marked as incomplete anyway.
const MISSING_MAX: usize = 5_000;

const NUMBERED: [&str; 2] = [
    "SELECT arrived_ms, call FROM archived_call INDEXED BY archived_call_by_caller WHERE from_number >= ?1
     AND from_number < ?2 AND arrived_ms >= ?3 AND arrived_ms <= ?4 LIMIT ?5",
    "SELECT arrived_ms, call FROM archived_call INDEXED BY archived_call_by_called WHERE to_number >= ?1
     AND to_number < ?2 AND arrived_ms >= ?3 AND arrived_ms <= ?4 LIMIT ?5",
];

type Key = (Millis, CallId);

/// The calls of a query from both places, the newest first.
pub(crate) struct Merged<'a, Local: Iterator> {
    db: &'a Connection,
    local: Peekable<Local>,
    /// Its `after` is the last archived call that was listed, and its `limit` is what the list may still get.
    query: CdrQuery,
    /// A further condition in SQL.
    more: &'a str,
    /// When the newest archived call arrived; none when there are no more to list.
    newest: Option<Millis>,
    listed: VecDeque<Key>,
    is_fetched: bool,
    missing: usize,
}

impl<'a, Local: Iterator<Item = rusqlite::Result<CdrRow>>> Merged<'a, Local> {
    /// The connection must be in a transaction, or a call that moves meanwhile would be listed twice.
    pub(crate) fn new(
        db: &'a Connection,
        (query, more): (CdrQuery, &'a str),
        local: Local,
    ) -> rusqlite::Result<Self> {
        let newest = super::last_arrival(db)?.map(|at| Millis(at.cast_unsigned()));
        let (local, listed) = (local.peekable(), VecDeque::new());
        Ok(Self { db, local, query, more, newest, listed, is_fetched: false, missing: 0 })
    }

    fn take_next(&mut self) -> rusqlite::Result<Option<CdrRow>> {
        loop {
            let local = match self.local.peek() {
                Some(Ok(row)) => Some((row.cdr.arrived, row.cdr.call)),
                Some(Err(_)) => return self.local.next().transpose(),
                None => None,
            };
            let may_be_next = |newest: Millis| local.is_none_or(|(at, _)| at <= newest);
            if self.listed.is_empty() && self.newest.is_some_and(may_be_next) {
                self.list()?;
            }
            let archived =
                self.listed.front().filter(|key| local.is_none_or(|local| **key > local));
            let Some(&(_, call)) = archived else { return self.local.next().transpose() };
            if !std::mem::replace(&mut self.is_fetched, true) {
                let calls = Vec::from_iter(self.listed.iter().map(|(_, call)| call.to_string()));
                reading::prefetch(self.db, &calls)?;
            }
            self.listed.pop_front();
            if let Some(body) = reading::body(self.db, &call.to_string())? {
                self.missing = 0;
                return body.row().map(Some);
            }
            self.missing += 1;
            if self.missing == MISSING_MAX || !reading::is_reached() {
                self.listed.clear();
                self.newest = None;
            }
        }
    }

    /// Lists the next archived calls that match.
    fn list(&mut self) -> rusqlite::Result<()> {
        let limit = if self.missing > 0 { FETCHED_MAX } else { self.query.limit.min(FETCHED_MAX) };
        let (conditions, mut values) = crate::conditions(&self.query, to_sql);
        // Of several limits of the time, SQLite might begin each page at the same one.
        let (first, last) = search_plan::period(&self.query);
        values.extend([first, last].map(Value::from));
        let (first, last) = (values.len() - 1, values.len());
        let mut conditions = format!("+({conditions}) AND arrived_ms BETWEEN ?{first} AND ?{last}");
        let index = match search_plan::known_calls(self.db, &self.query, NUMBERED)? {
            Some(calls) => {
                values.push(json(&calls).into());
                conditions +=
                    &format!(" AND cdr.call IN (SELECT value FROM json_each(?{}))", values.len());
                "archived_call_by_id"
            }
            None => "sqlite_autoindex_archived_call_1",
        };
        values.push((limit as i64).into());
        let text = format!(
            "SELECT arrived_ms, call FROM archived_call AS cdr INDEXED BY {index}
             WHERE {conditions} AND {} AND NOT is_lost ORDER BY arrived_ms DESC, cdr.call DESC LIMIT ?{}",
            self.more,
            values.len()
        );
        let found = all(self.db, &text, params_from_iter(values), |row| {
            let call = CallId::parse(row.get_ref(1)?.as_str()?)
                .map_err(|error| rusqlite::Error::ToSqlConversionFailure(error.into()))?;
            Ok((Millis(row.get::<_, i64>(0)?.cast_unsigned()), call))
        })?;
        self.newest = self.newest.filter(|_| found.len() == limit);
        self.query.after = found.last().copied();
        (self.listed, self.is_fetched) = (found.into(), false);
        Ok(())
    }
}

impl<Local: Iterator<Item = rusqlite::Result<CdrRow>>> Iterator for Merged<'_, Local> {
    type Item = rusqlite::Result<CdrRow>;

    fn next(&mut self) -> Option<Self::Item> {
        let left = self.query.limit.checked_sub(1)?;
        let next = self.take_next().transpose();
        self.query.limit = left;
        next
    }
}

/// A condition on `archived_call AS cdr`.
#[expect(
    clippy::wildcard_enum_match_arm,
    reason = "the others ask about columns that `cdr` has too"
)]
fn to_sql(condition: &Condition, values: &mut Vec<Value>) -> String {
    let mut list = |of: &[Condition], between: &str, none: &str| {
        let texts = Vec::from_iter(of.iter().map(|of| to_sql(of, values)));
        if texts.is_empty() { none.to_owned() } else { format!("({})", texts.join(between)) }
    };
    let (text, value): (&str, Value) = match condition {
        Condition::All(of) => return list(of, " AND ", "1"),
        Condition::Any(of) => return list(of, " OR ", "0"),
        Condition::Not(of) => return format!("NOT {}", to_sql(of, values)),
        // Looking at the text of an array first is much faster than parsing each.
        Condition::Agent(agent) => (
            "(instr(cdr.agents, json_quote(?)) > 0 AND ? IN (SELECT value FROM json_each(cdr.agents)))",
            agent.clone().into(),
        ),
        Condition::Queue(queue) => (
            "(instr(cdr.queues, json_quote(?)) > 0 AND ? IN (SELECT value FROM json_each(cdr.queues)))",
            queue.clone().into(),
        ),
        Condition::Disposition(said) => ("(cdr.disposition IS ?)", said.clone().into()),
        Condition::ScoreAtMost(most) => ("coalesce(score_min <= ?, 0)", i64::from(*most).into()),
        Condition::ScoreAtLeast(least) => ("coalesce(score_max >= ?, 0)", i64::from(*least).into()),
        Condition::Of(supervised) => (
            "(EXISTS (SELECT 1 FROM json_each(cdr.agents) WHERE value IN (SELECT value FROM json_each(?, '$.agents')))
              OR EXISTS (SELECT 1 FROM json_each(cdr.queues) WHERE value IN (SELECT value FROM json_each(?, '$.queues'))))",
            json(supervised).into(),
        ),
        other => return other.to_sql(values),
    };
    values.push(value);
    text.replace('?', &format!("?{}", values.len()))
}
