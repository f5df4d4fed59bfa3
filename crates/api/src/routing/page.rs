//! Query parameters of lists, and pagination.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::directory::DialPlan;
use tandem_center::{AgentId, CallId, Millis, QueueId};
use tandem_protocol::error::{ErrorBody, ErrorCode};
use tandem_protocol::words::Outcome;
use tandem_records::condition::Condition;
use tandem_records::query::CdrQuery;

use crate::backend::Freshness;
use crate::data::cdr_view::CdrView;

/// Rows of one page.
const ROWS_MAX: usize = 1_000;

/// The default page size.
const ROWS: usize = 100;

/// A page of a list.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "PageOf{T}")]
pub struct Page<T> {
    /// The rows.
    pub items: Vec<T>,
    /// The `after` of the next page, if there is one.
    pub next: Option<String>,
}

impl<T> Page<T> {
    /// The first `limit` of the rows.
    pub fn of(rows: impl Iterator<Item = T>, limit: usize, cursor: impl Fn(&T) -> String) -> Self {
        let mut items: Vec<T> = rows.take(limit + 1).collect();
        let is_more = items.len() > limit;
        items.truncate(limit);
        let next = items.last().filter(|_| is_more).map(cursor);
        Self { items, next }
    }
}

/// A page of a list that may have archived calls.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "PageOf{T}")]
pub struct PartialPage<T> {
    /// The rows.
    pub items: Vec<T>,
    /// The `after` of the next page, if there is one.
    pub next: Option<String>,
    /// Older calls are archived in PostgreSQL, and are missing here because they cannot be read now.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub older_missing: bool,
}

impl<T> Page<T> {
    /// The same page, with whether archived calls are missing.
    pub fn partial(self, older_missing: bool) -> PartialPage<T> {
        PartialPage { items: self.items, next: self.next, older_missing }
    }
}

/// How a value is read.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct ReadQuery {
    /// Whether a node without a majority refuses, instead of answering with what it has. With a majority, every answer
    /// includes all acknowledged changes.
    pub linear: bool,
}

impl ReadQuery {
    pub fn freshness(&self) -> Freshness {
        if self.linear { Freshness::Linear } else { Freshness::Local }
    }
}

/// Which records; they match all given conditions. The newest come first.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct CdrsQuery {
    /// Arrived at or after, in Unix milliseconds.
    from: Option<u64>,
    /// Arrived before, in Unix milliseconds.
    to: Option<u64>,
    /// The calling or called number; with `*` at its end, its beginning.
    number: Option<String>,
    /// The agent who talked last or dialled.
    agent: Option<String>,
    /// The last queue.
    queue: Option<String>,
    /// The outcome.
    outcome: Option<Outcome>,
    /// One call.
    call: Option<String>,
    /// A further condition as JSON, see `docs/reference/records.md`.
    #[serde(rename = "where")]
    condition: Option<String>,
    /// The number of rows, 1,000 at most; 100 by default.
    limit: Option<usize>,
    /// The `next` of the previous page.
    after: Option<String>,
}

impl CdrsQuery {
    pub fn to_query(&self, plan: &DialPlan) -> Result<CdrQuery, ErrorBody> {
        let beginning = self.number.as_deref().and_then(|number| number.strip_suffix('*'));
        let condition = self.condition.as_deref().map(|text| read_condition(text, plan));
        let mut query = CdrQuery {
            from: self.from.map(Millis),
            to: self.to.map(Millis),
            number: beginning.map(str::to_owned),
            number_is_prefix: beginning.is_some(),
            agent: self.agent.as_deref().map(AgentId::parse).transpose()?,
            queue: self.queue.as_deref().map(QueueId::parse).transpose()?,
            result: self.outcome.map(Into::into),
            call: self.call.as_deref().map(CallId::parse).transpose()?,
            condition: condition.transpose()?,
            after: self.after.as_deref().map(read_cursor).transpose()?,
            limit: rows(self.limit),
        };
        if let Some(number) = self.number.clone().filter(|_| beginning.is_none()) {
            query.only(Condition::Number(number).in_any_writing(plan));
        }
        Ok(query)
    }

    /// The cursor after a record.
    pub fn cursor(cdr: &CdrView) -> String {
        format!("{}-{}", cdr.arrived, cdr.call)
    }
}

/// Parses a condition from JSON, if it is within the size limits.
pub fn read_condition(text: &str, plan: &DialPlan) -> Result<Condition, ErrorBody> {
    let wrong = |error: &dyn std::fmt::Display| {
        ErrorBody::new(ErrorCode::BadRequest, format!("`where` cannot be asked: {error}"))
    };
    let condition: Condition = serde_json::from_str(text).map_err(|error| wrong(&error))?;
    condition.check().map_err(|error| wrong(&error))?;
    Ok(condition.in_any_writing(plan))
}

fn read_cursor(text: &str) -> Result<(Millis, CallId), ErrorBody> {
    let wrong = || ErrorBody::new(ErrorCode::BadRequest, "invalid cursor in `after`");
    let (arrived, call) = text.split_once('-').ok_or_else(wrong)?;
    let arrived = arrived.parse().map_err(|_| wrong())?;
    Ok((Millis(arrived), CallId::parse(call).map_err(|_| wrong())?))
}

/// The page size for this requested limit.
pub fn rows(limit: Option<usize>) -> usize {
    limit.unwrap_or(ROWS).clamp(1, ROWS_MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_page_says_whether_there_is_more() {
        let page = |rows: usize| Page::of(0..rows, 3, usize::to_string);
        assert_eq!(page(2), Page { items: vec![0, 1], next: None });
        assert_eq!(page(3), Page { items: vec![0, 1, 2], next: None });
        assert_eq!(page(4), Page { items: vec![0, 1, 2], next: Some("2".to_owned()) });
    }

    #[test]
    fn a_cursor_reads_back_and_nonsense_does_not() {
        let place = (Millis(1_780_000_000_000), CallId(7));
        assert_eq!(read_cursor("1780000000000-0000000000000007").unwrap(), place);
        for wrong in ["", "-", "1", "x-0000000000000007", "1-7"] {
            assert!(read_cursor(wrong).is_err(), "{wrong}");
        }
    }
}
