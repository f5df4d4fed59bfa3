//! What a report asks for, and its dimensions and filters as SQL. Names and values are bound, never written into it.

use std::collections::{BTreeMap, BTreeSet};

use rusqlite::types::Value;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_http::staff::{Scope, Staff};
use tandem_protocol::error::ErrorBody;
use tandem_records::grain::Grain;
use tandem_store::json;

use crate::measure::Measure;
use crate::{DAY_MS, HOUR_MS, ensure, errors};

const DIMENSIONS_MAX: usize = 3;
const FILTER_VALUES_MAX: usize = 200;
const FILTERS_MAX: usize = 12;

/// The dimensions that are columns. The hourly sums have the first three, and the daily sums the first four.
const COLUMNS: [&str; 8] =
    ["kind", "channel", "queue", "agent", "outcome", "result", "unit", "area"];

/// A report without its period.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct ReportDefinition {
    /// Its figures, in this order.
    pub measures: Vec<Measure>,
    /// What its rows are, three at most: `kind`, `channel`, `queue`, `agent`, `team`, `outcome`, `result`, `unit`, `area`,
    /// `label`, or `field:` and the name of an order's field, a flow's variable or a campaign's question.
    pub dimensions: Vec<String>,
    /// For each dimension here, only contacts with one of these values. An empty text means none.
    pub filters: BTreeMap<String, Vec<String>>,
    /// Splits the period.
    pub grain: Option<Grain>,
    /// Adds the figures of an earlier period.
    pub compare: Option<ReportComparison>,
}

/// The period to compare with. If the report's period goes on, only as much of it counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum ReportComparison {
    /// As many whole months, or else as many days, before it.
    Before,
    /// The same whole months a year earlier, or else the same weekdays 364 days earlier.
    Year,
}

/// The name of a field, if the dimension is one.
fn field(dimension: &str) -> Option<&str> {
    let is_name = |name: &&str| {
        (1..=64).contains(&name.len())
            && name.chars().all(|of| of.is_alphanumeric() || "_-.".contains(of))
    };
    dimension.strip_prefix("field:").filter(is_name)
}

impl ReportDefinition {
    fn used(&self) -> impl Iterator<Item = &str> {
        let filtered =
            self.filters.iter().filter(|(_, values)| !values.is_empty()).map(|(name, _)| name);
        self.dimensions.iter().chain(filtered).map(String::as_str)
    }

    pub(crate) fn check(&self) -> Result<(), ErrorBody> {
        let count = BTreeSet::from_iter(&self.measures).len();
        ensure(count > 0 && count == self.measures.len(), errors::report_measures_missing)?;
        let values: usize = self.filters.values().map(Vec::len).sum();
        let fits = self.dimensions.len() <= DIMENSIONS_MAX
            && self.filters.len() <= FILTERS_MAX
            && values <= FILTER_VALUES_MAX;
        ensure(fits, || errors::report_too_complex(DIMENSIONS_MAX, FILTER_VALUES_MAX))?;
        self.dimensions.iter().chain(self.filters.keys()).try_for_each(|name| {
            let is_known = COLUMNS.contains(&&**name)
                || ["team", "label"].contains(&&**name)
                || field(name).is_some();
            ensure(is_known, || errors::report_dimension_unknown(format_args!("{name:.64}")))
        })
    }

    /// The span of the sums that can answer it, if any can.
    pub(crate) fn span_ms(&self, scope: &Scope) -> Option<i64> {
        let has_only = |columns: &[&str], more: &str| {
            self.used().all(|name| columns.contains(&name) || name == more)
        };
        if scope.0.is_none() && has_only(&COLUMNS[..3], "") {
            return Some(HOUR_MS);
        }
        has_only(&COLUMNS[..4], "team").then_some(DAY_MS)
    }
}

/// The parts of a query on `contact` or `contact_sum`, which it calls `its`. `?1` and `?2` are the period.
#[derive(Debug, Default)]
pub(crate) struct Sql {
    /// One expression for each dimension. That of `team` gives the agent.
    pub(crate) keys: Vec<String>,
    pub(crate) join: &'static str,
    pub(crate) condition: String,
    pub(crate) values: Vec<Value>,
}

/// A conversation's labels. `mark` begins with `label `.
const LABELS: &str = "conversation_mark ON its.source = 'conversation' AND conversation = CAST(its.id AS INTEGER) AND mark GLOB 'label *'";

impl Sql {
    pub(crate) fn of(report: &ReportDefinition, staff: &Staff, scope: &Scope) -> Self {
        let mut sql = Self { values: vec![Value::Null; 2], ..Self::default() };
        let mut conditions = vec!["at_ms >= ?1 AND at_ms < ?2".to_owned(), scope.sql()];
        sql.keys = report.dimensions.iter().map(|name| sql.expression(name)).collect();
        let has_labels = report.dimensions.iter().any(|name| name == "label");
        for (name, values) in report.filters.iter().filter(|(_, values)| !values.is_empty()) {
            conditions.push(match name.as_str() {
                "team" => {
                    // Without a team are also those who have left, and nobody.
                    let is_open = values.contains(&String::new());
                    let is_chosen = |team: &Option<String>| {
                        team.as_ref().map_or(is_open, |team| values.contains(team))
                    };
                    let people =
                        staff.people.iter().filter(|person| is_chosen(&person.team) != is_open);
                    let list = sql.list(&Vec::from_iter(people.map(|person| &person.id)));
                    format!("agent {} {list}", if is_open { "NOT IN" } else { "IN" })
                }
                "label" if !has_labels => {
                    format!(
                        "EXISTS (SELECT 1 FROM (SELECT 1) LEFT JOIN {LABELS} WHERE {} IN {})",
                        sql.expression(name),
                        sql.list(values)
                    )
                }
                _ => format!("{} IN {}", sql.expression(name), sql.list(values)),
            });
        }
        Self {
            condition: conditions.join(" AND "),
            join: if has_labels { LABELS } else { "" },
            ..sql
        }
    }

    fn bind(&mut self, value: String) -> String {
        self.values.push(value.into());
        format!("?{}", self.values.len())
    }

    fn list(&mut self, values: &impl Serialize) -> String {
        format!("(SELECT value FROM json_each({}))", self.bind(json(values)))
    }

    fn expression(&mut self, dimension: &str) -> String {
        if let Some(name) = field(dimension) {
            let key = self.bind(format!("\"{name}\""));
            return format!(
                "CAST(coalesce(CASE its.kind
                   WHEN 'order' THEN (SELECT body ->> ('$.fields.' || {key}) FROM work_order
                                      WHERE number = CAST(its.id AS INTEGER) AND NOT body ->> 'concealed')
                   WHEN 'conversation' THEN (SELECT body ->> ('$.data.' || {key}) FROM conversation WHERE number = CAST(its.id AS INTEGER))
                   WHEN 'campaign' THEN (SELECT answers ->> ('$.' || {key}) FROM campaign_attempt WHERE call = its.id)
                   ELSE (SELECT variables ->> ('$.' || {key}) FROM cdr WHERE call = its.id) END, '') AS TEXT)"
            );
        }
        match COLUMNS.iter().find(|column| **column == dimension) {
            Some(column) => format!("its.{column}"),
            None if dimension == "team" => "its.agent".to_owned(),
            None => "coalesce(substr(mark, 7), '')".to_owned(),
        }
    }

    pub(crate) fn from(&self, table: &str) -> String {
        if self.join.is_empty() {
            format!("{table} AS its")
        } else {
            format!("{table} AS its LEFT JOIN {}", self.join)
        }
    }

    pub(crate) fn during(&self, (from, to): (i64, i64)) -> impl rusqlite::Params {
        rusqlite::params_from_iter(
            [from.into(), to.into()].into_iter().chain(self.values[2..].iter().cloned()),
        )
    }
}
