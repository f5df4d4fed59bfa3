//! Applies retention periods to the copy.
//!
//! The nodes decide what expires, with all their exceptions, and leave no trace of it. So the copy is compared with them, a
//! page at a time, and a row that they no longer have is deleted. That also finds what expired while the database was down,
//! and what a restored database brings back. Such a pass over a table begins when more may have expired.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use rusqlite::{Connection, OptionalExtension as _};
use tokio_postgres::Client;
use tokio_postgres::types::{ToSql, Type};

use crate::database::{self, Error};
use crate::declaration::{Column, Declaration, Kind, Table};
use crate::rows::Records;

/// Rows of one page, besides those with the same time as its last.
const PAGE_ROWS: usize = 2_000;

/// After this much work, new rows are copied first.
const WORK_MAX: Duration = Duration::from_secs(1);

/// A table rests this many times as long as its pass has worked.
const REST_FACTOR: u32 = 50;

const HOUR_MS: i64 = 3_600_000;

/// Later than any row: the last millisecond of the year 9999.
const END_MS: i64 = 253_402_300_799_999;

/// A new copy has no rows that an earlier release promised to keep.
pub(crate) const NOTHING_IS_EXEMPT: &str =
    "INSERT INTO tandem.mark VALUES ('expires from', -1, '0', now()) ON CONFLICT DO NOTHING";

/// The retention period of calls and of the other rows that have none of their own.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Retention {
    /// Older rows leave the copy once the nodes have deleted them. In Unix milliseconds.
    pub before_ms: i64,
    /// Whether the period was set for the copy itself. Otherwise it spares what had expired on the nodes under release 1.0,
    /// which kept such rows on purpose: the copy may be all that is left of them.
    pub is_for_the_copy: bool,
}

/// One comparison of a table with the nodes.
#[derive(Debug)]
struct Pass {
    /// What had expired when it began.
    reason: [i64; 3],
    /// The time at which it continues. None once it has ended.
    next_ms: Option<i64>,
    worked: Duration,
    rests_until: Instant,
}

/// The passes of the node that copies, by table.
#[derive(Debug, Default)]
pub(crate) struct Expiry(BTreeMap<&'static str, Pass>);

impl Expiry {
    /// Deletes some of what has expired. The copy must be complete up to the log index `applied`.
    pub(crate) async fn step(
        &mut self,
        (client, records): (&mut Client, &Records),
        parts: &[Declaration],
        retention: Option<Retention>,
        applied: i64,
    ) -> Result<(), Error> {
        let (expired_ms, expired_index) = records.ask(expired).await?;
        let exempt_ms = exempt_before(client, expired_ms).await?;
        for part in parts {
            let (count, from_ms, before_ms) = match (part.expired_count, retention) {
                (Some(query), _) => (records.ask(move |db| number(db, query)).await?, 0, END_MS),
                (None, Some(Retention { before_ms, is_for_the_copy })) => {
                    (expired_index, if is_for_the_copy { 0 } else { exempt_ms }, before_ms)
                }
                (None, None) => continue,
            };
            let deadline = Instant::now() + WORK_MAX / parts.len() as u32;
            for table in part.tables {
                let Some(time) = age_column(table) else { continue };
                let pass = self.pass(table, [count, from_ms, before_ms / HOUR_MS], from_ms);
                while let Some(from_ms) = pass.next_ms.filter(|_| Instant::now() < deadline) {
                    let (began, page) = (Instant::now(), Page { table, time, from_ms, before_ms });
                    pass.next_ms = page.delete_expired(client, records, applied).await?;
                    pass.worked += began.elapsed();
                    pass.rests_until = Instant::now() + pass.worked * REST_FACTOR;
                }
            }
        }
        Ok(())
    }

    /// A table's current pass. A new one begins if the last has ended and rested, and the reason has changed.
    fn pass(&mut self, table: &Table, reason: [i64; 3], from_ms: i64) -> &mut Pass {
        let now = Instant::now();
        let new =
            || Pass { reason, next_ms: Some(from_ms), worked: Duration::ZERO, rests_until: now };
        let pass = self.0.entry(table.name).or_insert_with(new);
        if pass.next_ms.is_none() && pass.reason != reason && pass.rests_until <= now {
            *pass = new();
        }
        pass
    }
}

/// The time and the log index up to which the nodes have deleted records.
fn expired(records: &Connection) -> rusqlite::Result<(i64, i64)> {
    if !records.table_exists(None, "expired")? {
        return Ok((0, 0));
    }
    records.query_row("SELECT before_ms, log_index FROM expired", [], |row| row.try_into())
}

fn number(records: &Connection, query: &str) -> rusqlite::Result<i64> {
    Ok(records.query_row(query, [], |row| row.get(0)).optional()?.unwrap_or(0))
}

/// Up to when the nodes had deleted records before this release first copied. See [`Retention::is_for_the_copy`].
async fn exempt_before(client: &Client, expired_ms: i64) -> Result<i64, Error> {
    let read = "SELECT place::bigint FROM tandem.mark WHERE name = 'expires from' AND place <> ''";
    if let Some(row) = client.query_typed(read, &[]).await?.first() {
        return Ok(row.get(0));
    }
    let write = "INSERT INTO tandem.mark VALUES ('expires from', -1, $1::text, now())
                 ON CONFLICT (name) DO UPDATE SET place = EXCLUDED.place";
    client.execute_typed(write, &[(&expired_ms, Type::INT8)]).await?;
    Ok(expired_ms)
}

fn age_column(table: &Table) -> Option<&'static str> {
    let name = table.by_time.rsplit(", ").next()?;
    let column = table.columns.iter().find(|of| of.name == name && of.kind == Kind::Time);
    column.map(|column| column.name)
}

/// An expression that tells apart the rows of one log index, with the same result in SQLite and PostgreSQL. It leaves out
/// times, which they write differently.
fn key(table: &Table, source: fn(&Column) -> &'static str) -> String {
    let is_part =
        |of: &&Column| of.kind != Kind::Time && table.key.split(", ").any(|key| key == of.name);
    let parts =
        table.columns.iter().filter(is_part).map(|of| format!("CAST({} AS TEXT)", source(of)));
    Vec::from_iter(parts.chain(["''".to_owned()])).join(" || '/' || ")
}

/// A table's oldest rows within a period.
struct Page {
    table: &'static Table,
    /// The column with their age.
    time: &'static str,
    from_ms: i64,
    before_ms: i64,
}

impl Page {
    /// Deletes those that the nodes no longer have, and returns where the next page begins, if there is one.
    async fn delete_expired(
        &self,
        client: &mut Client,
        records: &Records,
        applied: i64,
    ) -> Result<Option<i64>, Error> {
        let Self { table, time, from_ms, before_ms } = *self;
        let (name, key) = (table.name, key(table, |column| column.name));
        let at = |ms| format!("'epoch'::timestamptz + ({ms} || ' milliseconds')::interval");
        let within = format!("{time} >= {} AND {time} < {}", at("$1::text"), at("$2::text"));
        let transaction = database::begin(client).await?;
        let find_end = format!(
            "SELECT round(extract(epoch FROM {time}) * 1000)::bigint + 1 FROM tandem.{name} WHERE {within}
             ORDER BY {time} OFFSET {PAGE_ROWS} LIMIT 1"
        );
        let end = transaction
            .query_typed(&find_end, &[(&from_ms, Type::INT8), (&before_ms, Type::INT8)])
            .await?;
        let next_ms: Option<i64> = end.first().map(|row| row.get(0));
        let end_ms = next_ms.unwrap_or(before_ms);
        let period: [(&(dyn ToSql + Sync), Type); 2] =
            [(&from_ms, Type::INT8), (&end_ms, Type::INT8)];
        let read = format!(
            "SELECT log_index, {key} FROM tandem.{name} WHERE {within} AND log_index <= {applied}"
        );
        let rows = transaction.query_typed(&read, &period).await?;
        let rows = Vec::from_iter(rows.iter().map(|row| (row.get(0), row.get(1))));
        let (indexes, keys) = records.ask(move |db| missing(db, table, rows, applied)).await?;
        if keys.is_empty() || records.is_quarantined() {
            return Ok(next_ms);
        }
        let mut delete = format!(
            "DELETE FROM tandem.{name} WHERE {within} AND (log_index, {key}) IN (SELECT * FROM unnest($3, $4))"
        );
        if name == "cdr" {
            // A call's timeline has no time of its own.
            delete = format!(
                "WITH gone AS ({delete} RETURNING call) DELETE FROM tandem.timelines WHERE call IN (SELECT call FROM gone)"
            );
        }
        let [from, end] = period;
        let values = [from, end, (&indexes, Type::INT8_ARRAY), (&keys, Type::TEXT_ARRAY)];
        transaction.execute_typed(&delete, &values).await?;
        transaction.commit().await?;
        tracing::debug!(table = name, rows = keys.len(), "expired rows were deleted in the copy");
        Ok(next_ms)
    }
}

/// The log indexes and keys of those rows that this node does not have.
fn missing(
    records: &Connection,
    table: &Table,
    mut rows: Vec<(i64, String)>,
    applied: i64,
) -> rusqlite::Result<(Vec<i64>, Vec<String>)> {
    let (Table { from, index, .. }, key) = (table, key(table, |column| column.from));
    // One snapshot for all questions.
    let records = records.unchecked_transaction()?;
    if !table.key.contains("log_index") {
        // A row that has changed since it was copied has a later log index here.
        let mut changed =
            records.prepare(&format!("SELECT {key} FROM {from} WHERE {index} > ?1"))?;
        let changed: BTreeSet<String> =
            changed.query_map([applied], |row| row.get(0))?.collect::<Result<_, _>>()?;
        rows.retain(|(_, key)| !changed.contains(key));
    }
    let mut has =
        records.prepare(&format!("SELECT 1 FROM {from} WHERE {index} = ?1 AND {key} = ?2"))?;
    let mut missing = (Vec::new(), Vec::new());
    for (index, key) in rows {
        if !has.exists((index, &key))? {
            missing.0.push(index);
            missing.1.push(key);
        }
    }
    Ok(missing)
}
