//! Closed months: the appraisal's numbers and formula are stored, so that new weights and late edits do not change it.

use jiff::ToSpan as _;
use rusqlite::Connection;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::directory::Role;
use tandem_protocol::error::ErrorBody;
use tandem_store::events::Audience;
use tandem_store::{Failure, Transaction, all, json, of_json};
use tandem_workforce::attendance::Present;

use crate::appraisal::{self, AppraisalFormula};
use crate::asker::Asker;
use crate::{HOUR_MS, counting, ensure, errors, period};

/// The same month begins this much earlier or later in another time zone.
const ZONES_APART_MS: i64 = 26 * HOUR_MS;

/// The row of a period's month, in whichever zone it was closed. `?3` is [`ZONES_APART_MS`].
const SAME_MONTH: &str = "abs(from_ms - ?1) <= ?3 AND abs(to_ms - ?2) <= ?3";

/// A person and a team, with the two numbers of each part.
type Row = ((String, String), [(f64, f64); 5]);

/// A month's appraisal of everybody.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Month {
    pub(crate) period: (i64, i64),
    pub(crate) formula: AppraisalFormula,
    pub(crate) numbers: Vec<Row>,
}

/// The person who closed the month, and the time.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[schemars(rename = "AppraisalClosing")]
pub struct Closing {
    /// The id of the person.
    pub by: String,
    /// In Unix milliseconds.
    pub at: i64,
}

/// Whether a period is one calendar month in the asker's zone, and is over.
fn is_past_month(asker: &Asker, (from, to): (i64, i64)) -> Option<bool> {
    let first = period::local(from, &asker.zone)?.first_of_month().ok()?.start_of_day().ok()?;
    let next = first.checked_add(1.month()).ok()?.start_of_day().ok()?;
    Some([first, next].map(|at| at.timestamp().as_millisecond()) == [from, to] && to <= asker.now)
}

/// Below a supervisor, the scope is one's own.
pub(crate) fn may_close(asker: &Asker) -> bool {
    asker.scope.limits().is_none()
}

/// The appraisal as it would be closed now.
pub(crate) fn read(
    db: &Connection,
    asker: &Asker,
    period: (i64, i64),
    present: &Present,
) -> rusqlite::Result<Result<Month, ErrorBody>> {
    let _snapshot = tandem_store::snapshot(db)?;
    let checks = ensure(may_close(asker), errors::appraisal_close_forbidden)
        .and(ensure(is_past_month(asker, period) == Some(true), errors::appraisal_month_invalid))
        .and(ensure(counting::is_done(db)?, errors::appraisal_incomplete));
    if let Err(error) = checks {
        return Ok(Err(error));
    }
    let formula = appraisal::formula(db)?;
    Ok(appraisal::numbers(db, asker, period, present)?.map(|numbers| Month {
        period,
        formula,
        numbers: numbers.into_iter().collect(),
    }))
}

pub(crate) fn closed(
    db: &Connection,
    (from, to): (i64, i64),
) -> rusqlite::Result<Option<(Month, Closing)>> {
    let text = format!("SELECT body, closed_by, closed_ms FROM appraisal_month WHERE {SAME_MONTH}");
    let found = all(db, &text, [from, to, ZONES_APART_MS], |row| {
        Ok((of_json(row, 0)?, Closing { by: row.get(1)?, at: row.get(2)? }))
    })?;
    // The first 30 days of a month are not that month.
    Ok(found.into_iter().find(|(month, _): &(Month, _)| {
        (month.period.1 - month.period.0).abs_diff(to.saturating_sub(from)) <= HOUR_MS as u64
    }))
}

pub(crate) fn close(tx: &Transaction<'_>, month: &Month) -> Result<(), Failure> {
    ensure(closed(tx.db, month.period)?.is_none(), errors::appraisal_month_closed)?;
    let values =
        (month.period.0, month.period.1, tx.person().unwrap_or_default(), tx.at, json(month));
    tx.run("INSERT INTO appraisal_month VALUES (?1, ?2, ?3, ?4, ?5)", values)?;
    Ok(tx.publish(0, "saved", &Audience::default())?)
}

pub(crate) fn reopen(tx: &Transaction<'_>, period: (i64, i64)) -> Result<(), Failure> {
    ensure(tx.by.is_some_and(|(_, role)| role == Role::Administrator), errors::report_forbidden)?;
    let (month, _) = closed(tx.db, period)?.ok_or_else(errors::appraisal_month_open)?;
    tx.run("DELETE FROM appraisal_month WHERE from_ms = ?1", [month.period.0])?;
    Ok(tx.publish(0, "saved", &Audience::default())?)
}
