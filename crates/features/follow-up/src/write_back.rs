//! Returns the results of calls to their source: into columns of a table, or as the rating of a work order.
//!
//! A write sets a row to the lead's present values, so repeating it after a failover does no harm.

use rusqlite::{Connection, params};
use serde::{Deserialize, Serialize};
use tandem_campaigns::leads::{self, CampaignLead};
use tandem_campaigns::shared::{LeadResults, results};
use tandem_protocol::error::ErrorBody;
use tandem_protocol::words::word;
use tandem_store::{Transaction, all, json};
use tandem_work_orders::satisfaction;

use crate::command::FollowUpCommand;
use crate::context::{Context, Log};
use crate::postgres::Table;
use crate::source::{Source, SourceOrigin, WrittenColumn, WrittenValue};
use crate::{MINUTE_MS, errors};

/// Rows of one command.
const ROWS_MAX: i64 = 25;

/// A row that fails waits a minute, and then twice as long each time. After so many tries it waits for a planner.
const TRIES_MAX: i64 = 10;

/// Failed rows that one request of a planner tries again.
const RETRIES_MAX: i64 = 2_000;

/// The outcome of writing one row.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct WriteReport {
    row: i64,
    /// The row's `changes` when it was read.
    changes: i64,
    /// A work order and its rating, which the command stores.
    rating: Option<(i64, u8)>,
    error: Option<ErrorBody>,
}

/// The present values of a row.
#[derive(Debug)]
struct Pending {
    row: i64,
    changes: i64,
    /// None after an erasure.
    key: Option<String>,
    is_skipped: bool,
    state: String,
    attempts: Option<u32>,
    last: LeadResults,
}

impl Pending {
    fn value(&self, to: &WrittenColumn) -> Option<String> {
        match to.value {
            WrittenValue::State => Some(self.state.clone()),
            WrittenValue::Outcome => self.last.outcome.clone(),
            WrittenValue::CalledAt => jiff::Timestamp::from_millisecond(self.last.called_ms?)
                .ok()
                .map(|at| at.to_string()),
            WrittenValue::Attempts => self.attempts.map(|attempts| attempts.to_string()),
            WrittenValue::Result => self.last.result.clone(),
            WrittenValue::Amount => self.last.amount.map(|amount| {
                let (sign, amount) = (if amount < 0 { "-" } else { "" }, amount.unsigned_abs());
                format!("{sign}{}.{:02}", amount / 100, amount % 100)
            }),
            WrittenValue::Note => self.last.note.clone(),
            WrittenValue::Agent => self.last.agent.clone(),
            WrittenValue::NeedsPerson => Some((self.state == "needs-agent").to_string()),
            WrittenValue::Answer => self.answer(to.question.as_ref()).cloned(),
        }
    }

    fn answer(&self, question: Option<&String>) -> Option<&String> {
        self.last.answers.get(question?).filter(|answer| !answer.is_empty())
    }
}

/// A row's key in its source, which its lead has unless the row was skipped, and that lead.
pub(crate) fn key_and_lead(
    db: &Connection,
    key: Option<String>,
    lead: Option<i64>,
) -> rusqlite::Result<(Option<String>, Option<CampaignLead>)> {
    let lead = lead.map_or(Ok(None), |number| leads::get(db, number))?;
    Ok((key.or_else(|| lead.as_ref()?.reference.clone()), lead))
}

fn pending(db: &Connection, list: i64, now: i64) -> rusqlite::Result<Vec<Pending>> {
    let _snapshot = tandem_store::snapshot(db)?;
    let sql = "SELECT number, changes, key, lead, skipped IS NOT NULL, coalesce(skipped, iif(is_withdrawn, 'withdrawn', NULL))
        FROM follow_up_row WHERE list = ?1 AND changes > written AND retry_ms <= ?2 ORDER BY retry_ms, number LIMIT ?3";
    all(db, sql, [list, now, ROWS_MAX], |row| {
        let (number, state): (Option<i64>, Option<String>) = (row.get(3)?, row.get(5)?);
        let (key, lead) = key_and_lead(db, row.get(2)?, number)?;
        Ok(Pending {
            row: row.get(0)?,
            changes: row.get(1)?,
            key,
            is_skipped: row.get(4)?,
            state: state.or_else(|| Some(word(&lead.as_ref()?.state))).unwrap_or_default(),
            attempts: lead.map(|lead| lead.attempts),
            last: number.map(|lead| results(db, lead)).transpose()?.unwrap_or_default(),
        })
    })
}

/// Writes all rows of a list that are due.
pub async fn write(
    log: &(impl Log + ?Sized),
    context: &Context,
    source: &Source,
) -> Result<(), ErrorBody> {
    let (list, now, mut open) = (source.list, context.now, None);
    loop {
        let due = log.query(move |db| pending(db, list, now)).await?;
        let mut rows = Vec::new();
        for row in &due {
            let mut report =
                WriteReport { row: row.row, changes: row.changes, rating: None, error: None };
            match (&source.definition.from, &row.key) {
                (SourceOrigin::Database(from), Some(key)) => {
                    let table = match &mut open {
                        Some(table) => table,
                        None => open.insert(Table::open(context, from).await?),
                    };
                    let columns = from.write_back.iter();
                    let cells: Vec<_> = columns
                        .filter(|to| !row.is_skipped || to.value == WrittenValue::State)
                        .map(|to| (&to.column, row.value(to)))
                        .collect();
                    report.error = table.write(key, &cells).await?.err();
                }
                (SourceOrigin::WorkOrders(from), Some(key)) => {
                    if let Some(answer) = row.answer(from.rating_question.as_ref()) {
                        let score = answer.parse().ok().filter(|score| (1..=5).contains(score));
                        report.rating = key.parse().ok().zip(score);
                        report.error =
                            score.is_none().then(|| errors::source_rating_invalid(answer));
                    }
                }
                (SourceOrigin::Customers(_) | SourceOrigin::MissedCalls(_), _) | (_, None) => {}
            }
            rows.push(report);
        }
        if !rows.is_empty() {
            log.commit(FollowUpCommand::Written { list, rows }).await?;
        }
        if due.len() < ROWS_MAX as usize {
            return Ok(());
        }
    }
}

pub(crate) fn settle(
    tx: &Transaction<'_>,
    list: i64,
    rows: Vec<WriteReport>,
) -> rusqlite::Result<()> {
    let is_table = "SELECT 1 FROM follow_up_source WHERE list = ?1 AND definition ->> '$.from.kind' = 'database'";
    let is_table = tx.db.prepare_cached(is_table)?.exists([list])?;
    for WriteReport { row, changes, rating, mut error } in rows {
        let sql = "SELECT written, tries FROM follow_up_row WHERE number = ?1 AND list = ?2 AND written < ?3";
        let found: Option<(i64, i64)> =
            all(tx.db, sql, [row, list, changes], |row| row.try_into())?.pop();
        let Some((written, tries)) = found else { continue };
        let mut is_new = is_table && written == 0;
        if let Some((order, score)) = rating {
            let rated = tx.atomically(|| satisfaction::rate(tx, order, score, ""))?;
            (is_new, error) = (rated == Ok(true), rated.err());
        }
        if let Some(error) = error {
            // Another try cannot make an answer a rating.
            let retries = is_table && tries + 1 < TRIES_MAX;
            let retry_ms = retries.then(|| tx.at + (MINUTE_MS << tries));
            let sql = "UPDATE follow_up_row SET tries = tries + 1, retry_ms = iif(changes > ?4, 0, ?2), error = ?3 WHERE number = ?1";
            tx.run(sql, params![row, retry_ms, json(&error), changes])?;
        } else {
            let sql =
                "UPDATE follow_up_row SET written = ?2, tries = 0, error = NULL WHERE number = ?1";
            tx.run(sql, [row, changes])?;
            tx.run(
                "UPDATE follow_up_source SET written = written + ?2 WHERE list = ?1",
                (list, is_new),
            )?;
        }
    }
    Ok(())
}

/// Makes failed rows due, those that have waited longest first.
pub(crate) fn retry(tx: &Transaction<'_>, list: i64) -> rusqlite::Result<()> {
    tx.run(
        "UPDATE follow_up_row SET tries = 0, retry_ms = 0 WHERE number IN (SELECT number FROM follow_up_row
           WHERE list = ?1 AND changes > written AND retry_ms IS NOT 0 ORDER BY retry_ms, number LIMIT ?2)",
        [list, RETRIES_MAX],
    )
}
