//! How long agents were ready and not ready. Only states that have ended count.

use rusqlite::Connection;
use tandem_store::all;

/// The time of one row of `agent_sum`. The clocks of all zones are whole quarters of an hour apart.
const QUARTER_MS: i64 = 900_000;

/// The time of somebody who was signed in, in milliseconds.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Presence {
    /// Whose.
    pub agent: String,
    /// Ready, or with a call ringing.
    pub available_ms: i64,
    /// Not ready.
    pub not_ready_ms: i64,
}

/// From when on the tables of `sums.sql` have everything.
pub fn summed_from(db: &Connection) -> rusqlite::Result<i64> {
    db.prepare_cached("SELECT from_ms FROM summed")?.query_row([], |row| row.get(0))
}

/// A period in quarters of an hour, if there are sums of all of it. An open end is [`i64::MAX`].
pub fn quarters(db: &Connection, (from, to): (i64, i64)) -> rusqlite::Result<Option<[i64; 2]>> {
    let is_whole = from % QUARTER_MS == 0 && (to % QUARTER_MS == 0 || to == i64::MAX);
    Ok((is_whole && from >= summed_from(db)?).then(|| [from, to].map(|at| at / QUARTER_MS)))
}

/// Of everybody who was signed in during a period, by id.
///
/// # Errors
/// The rows cannot be read.
pub fn of(db: &Connection, period: (i64, i64)) -> rusqlite::Result<Vec<Presence>> {
    let text = "SELECT agent, sum(available_ms), sum(not_ready_ms) FROM agent_sum WHERE quarter >= ?1 AND quarter < ?2
                GROUP BY agent HAVING sum(stints) > 0 ORDER BY agent";
    quarters(db, period)?.map_or_else(|| of_states(db, period), |quarters| read(db, text, quarters))
}

/// The same without the sums.
pub(crate) fn of_states(
    db: &Connection,
    (from, to): (i64, i64),
) -> rusqlite::Result<Vec<Presence>> {
    let text = "SELECT agent, sum(iif(state IN ('ready', 'reserved', 'ringing'), ms, 0)), sum(iif(state = 'not-ready', ms, 0))
                FROM (SELECT agent, state, min(ended_ms, ?2) - max(began_ms, ?1) AS ms
                      FROM stint INDEXED BY stint_by_end WHERE ended_ms > ?1 AND began_ms < ?2)
                GROUP BY agent ORDER BY agent";
    read(db, text, [from, to])
}

fn read(db: &Connection, text: &str, between: [i64; 2]) -> rusqlite::Result<Vec<Presence>> {
    all(db, text, between, |row| {
        let (agent, available_ms, not_ready_ms) = row.try_into()?;
        Ok(Presence { agent, available_ms, not_ready_ms })
    })
}
