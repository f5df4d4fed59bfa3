//! Computes a report, and lists the contacts behind a figure.

use jiff::Unit;
use rusqlite::Connection;
use schemars::JsonSchema;
use serde::Serialize;
use tandem_protocol::error::ErrorBody;
use tandem_records::grain::{Grain, PARTS_MAX};
use tandem_store::all;

use crate::asker::Asker;
use crate::definition::{ReportDefinition, Sql};
use crate::figures::Column;
use crate::measure::{Columns, Measure, Sum};
use crate::sums::{self, Groups, ROWS_MAX};
use crate::{counting, errors};

/// The year 3000, by which no time can overflow.
const TIME_MAX: i64 = 32_503_680_000_000;

/// The figures of a report.
#[derive(Clone, Debug, Default, PartialEq, Serialize, JsonSchema)]
pub struct ReportResult {
    /// By time, and then by their keys.
    pub rows: Vec<ReportRow>,
    /// All contacts, each counted once. The rows count one for each of its labels, queues and agents.
    pub total: ReportRow,
    /// The beginning and the end of the period to compare with.
    pub compared: Option<(i64, i64)>,
    /// Contacts from before an upgrade are still being added, so the figures may be too low.
    pub is_incomplete: bool,
    /// You lead a team, and its queues have calls that these figures leave out: unanswered ones, and those of other teams.
    pub is_team_only: bool,
}

/// One row of a report.
#[derive(Clone, Debug, Default, PartialEq, Serialize, JsonSchema)]
pub struct ReportRow {
    /// The beginning of its part of the period, in Unix milliseconds.
    pub from: i64,
    /// The end of that.
    pub to: i64,
    /// Its value in each dimension.
    pub keys: Vec<String>,
    /// One for each measure; null for an average of nothing.
    pub values: Vec<Option<f64>>,
    /// The same in the period to compare with.
    pub before: Option<Vec<Option<f64>>>,
}

pub(crate) fn check_period((from, to): (i64, i64)) -> Result<(), ErrorBody> {
    crate::ensure(0 <= from && from < to && to <= TIME_MAX, errors::report_period_invalid)
}

impl Asker {
    /// The figures of a period, or why there are none.
    ///
    /// # Errors
    /// The rows cannot be read.
    pub fn run(
        &self,
        db: &Connection,
        report: &ReportDefinition,
        period: (i64, i64),
    ) -> rusqlite::Result<Result<ReportResult, ErrorBody>> {
        if let Err(error) = report.check().and_then(|()| check_period(period)) {
            return Ok(Err(error));
        }
        let _snapshot = tandem_store::snapshot(db)?;
        let compared = report.compare.and_then(|how| how.of(period, self.now, &self.zone));
        let Some(parts) = self.parts(report, period) else {
            return Ok(Err(errors::report_grain_too_fine(PARTS_MAX)));
        };
        let (columns, mut found) = (Columns::of(&report.measures), Vec::new());
        let whole = ReportDefinition { dimensions: Vec::new(), ..report.clone() };
        for parts in [
            Some(parts.clone()),
            compared.map(|earlier| self.like_parts(report, &parts, earlier).unwrap_or_default()),
        ]
        .into_iter()
        .flatten()
        {
            let Some(groups) = sums::groups(db, self, (report, &columns.sums), &parts)? else {
                return Ok(Err(errors::report_too_many_rows(ROWS_MAX)));
            };
            let rows_overlap =
                report.dimensions.iter().any(|name| name == "label" || name == "result");
            let total = if rows_overlap || whole.once() != report.once() {
                let period = parts.first().zip(parts.last()).map(|(first, last)| (first.0, last.1));
                total(
                    &sums::groups(db, self, (&whole, &columns.sums), period.as_slice())?
                        .unwrap_or_default(),
                )
            } else {
                total(&groups)
            };
            found.push((groups, total));
        }
        // What only the earlier period had is shown too, with nothing now.
        let keys = std::collections::BTreeSet::from_iter(
            found.iter().flat_map(|(groups, _)| groups.keys()),
        );
        let rows = keys.into_iter().filter_map(|key| {
            let (from, to) = *parts.get(key.0)?;
            let mut values = found
                .iter()
                .map(|(groups, _)| columns.values(groups.get(key).map_or(&[], Vec::as_slice)));
            Some(ReportRow {
                from,
                to,
                keys: key.1.clone(),
                values: values.next()?,
                before: values.next(),
            })
        });
        let mut totals = found.iter().map(|(_, total)| columns.values(total));
        let (values, before) = (totals.next().unwrap_or_default(), totals.next());
        let total = ReportRow { from: period.0, to: period.1, keys: Vec::new(), values, before };
        Ok(Ok(ReportResult {
            rows: rows.collect(),
            total,
            compared,
            is_team_only: self
                .scope
                .limits()
                .is_some_and(|only| !only.team_queues.is_subset(&only.queues)),
            is_incomplete: !counting::is_done(db)?,
        }))
    }

    fn parts(&self, report: &ReportDefinition, (from, to): (i64, i64)) -> Option<Vec<(i64, i64)>> {
        let Some(grain) = report.grain else { return Some(vec![(from, to)]) };
        let begins = grain.begins((from.cast_unsigned(), to.cast_unsigned()), &self.zone)?;
        let limits: Vec<i64> = begins.into_iter().map(u64::cast_signed).chain([to]).collect();
        Some(limits.windows(2).map(|pair| (pair[0], pair[1])).collect())
    }

    /// The parts of the period to compare with. Weeks and months are cut to match, so that like days meet.
    fn like_parts(
        &self,
        report: &ReportDefinition,
        parts: &[(i64, i64)],
        (from, to): (i64, i64),
    ) -> Option<Vec<(i64, i64)>> {
        if !matches!(report.grain, Some(Grain::Week | Grain::Month)) {
            return self.parts(report, (from, to));
        }
        let local = |ms| crate::period::local(ms, &self.zone);
        let (first, earlier) = (local(parts.first()?.0)?, local(from)?);
        let unit = if first.day() == 1 && earlier.day() == 1 { Unit::Month } else { Unit::Day };
        let begins = parts.iter().map(|(begin, _)| {
            let passed = first.until((unit, &local(*begin)?)).ok()?;
            Some(earlier.checked_add(passed).ok()?.timestamp().as_millisecond().min(to))
        });
        let limits = begins.chain([Some(to)]).collect::<Option<Vec<i64>>>()?;
        Some(limits.windows(2).map(|pair| (pair[0], pair[1])).collect())
    }

    /// The contacts that count for a measure, the newest first, from before a cursor.
    pub(crate) fn contacts(
        &self,
        db: &Connection,
        (report, measure): (&ReportDefinition, Measure),
        (period, before): ((i64, i64), Option<(i64, String)>),
        limit: usize,
    ) -> rusqlite::Result<Vec<ReportContact>> {
        let report = ReportDefinition { dimensions: Vec::new(), ..report.clone() };
        let (mut sql, measures) = (Sql::of(db, &report, self)?, [measure]);
        let (columns, (column, divisor, _)) = (Columns::of(&measures), measure.formula());
        // A share of all contacts leads to those that it counts, and an average to all that it is of.
        let counted = divisor
            .filter(|divisor| ![Sum::Interactions, Sum::Of(Column::Handled)].contains(divisor))
            .unwrap_or(column);
        let (at, key) = before.unwrap_or((period.1, String::new()));
        let (key, counted) = (sql.bind(key), sql.sum(counted));
        let text = format!(
            "SELECT at_ms, source, id, channel, queue, agent, outcome, result, {} FROM contact AS its
             WHERE at_ms >= ?1 AND at_ms < ?2 AND {} AND {counted} > 0 AND (at_ms < {at} OR source || '.' || id < {key})
             ORDER BY at_ms DESC, source DESC, id DESC LIMIT {limit}",
            Vec::from_iter(columns.sums.iter().map(|sum| sql.sum(*sum))).join(", "),
            sql.condition,
        );
        all(db, &text, sql.with(period.0, period.1.min(at.saturating_add(1))), |row| {
            let sums = (8..8 + columns.sums.len())
                .map(|at| row.get(at))
                .collect::<Result<Vec<i64>, _>>()?;
            Ok(ReportContact {
                at: row.get(0)?,
                source: row.get(1)?,
                id: row.get(2)?,
                channel: row.get(3)?,
                queue: row.get(4)?,
                agent: row.get(5)?,
                outcome: row.get(6)?,
                result: row.get(7)?,
                value: columns.values(&sums)[0],
            })
        })
    }
}

fn total(groups: &Groups) -> Vec<i64> {
    let mut total = Vec::new();
    for sums in groups.values() {
        total.resize(sums.len(), 0);
        total.iter_mut().zip(sums).for_each(|(total, sum)| *total += sum);
    }
    total
}

/// A contact behind a figure. Texts are empty where it has none.
#[derive(Clone, Debug, PartialEq, Serialize, JsonSchema)]
pub(crate) struct ReportContact {
    /// When it began, or came to this queue and agent, in Unix milliseconds.
    pub(crate) at: i64,
    /// `call`, `conversation` or `order`.
    pub(crate) source: String,
    /// Its id or number.
    pub(crate) id: String,
    /// Its value in the dimension `channel`.
    channel: String,
    /// The queue that it counts for.
    queue: String,
    /// The agent whom it counts for.
    agent: String,
    /// How it ended.
    outcome: String,
    /// The result that the agent chose.
    result: String,
    /// Its own value of the measure.
    pub(crate) value: Option<f64>,
}
