//! The scales of callers' scores, and the rating from 0 to 100 that follows from them.

use std::collections::BTreeMap;

use rusqlite::{Connection, params};
use tandem_center::flow::Scale;
use tandem_center::record::Score;

/// The columns that version 6 adds. Both are null for older scores.
pub(crate) const SCALE_COLUMNS: &str =
    "ALTER TABLE score ADD COLUMN worst INTEGER; ALTER TABLE score ADD COLUMN best INTEGER;";

/// Adds the scale to a score's row.
pub(crate) fn write_scale(db: &Connection, score: &Score) -> rusqlite::Result<()> {
    let Some(Scale { worst, best }) = score.scale else { return Ok(()) };
    db.prepare_cached("UPDATE score SET worst = ?3, best = ?4 WHERE call = ?1 AND question = ?2")?
        .execute(params![score.call.to_string(), &*score.question, worst, best])
        .map(drop)
}

/// Each agent's rating in a call: the rounded average of the answers, each on its own scale. No agent is `""`.
pub(crate) fn of_call(db: &Connection, call: &str) -> rusqlite::Result<Vec<(String, i64)>> {
    let mut sums = BTreeMap::<String, (f64, f64)>::new();
    // `*`, because the scale's columns do not exist below version 6.
    let mut query = db.prepare_cached("SELECT * FROM score WHERE call = ?1 ORDER BY question")?;
    let mut rows = query.query([call])?;
    while let Some(row) = rows.next()? {
        let worst = f64::from(row.get("worst").unwrap_or(Scale::FULL.worst));
        let best = f64::from(row.get("best").unwrap_or(Scale::FULL.best));
        let agent: Option<String> = row.get("agent")?;
        let (sum, count) = sums.entry(agent.unwrap_or_default()).or_default();
        *sum += 100.0 * (row.get::<_, f64>("score")? - worst) / (best - worst);
        *count += 1.0;
    }
    Ok(sums
        .into_iter()
        .map(|(agent, (sum, count))| (agent, (sum / count).round() as i64))
        .collect())
}

#[cfg(test)]
mod tests {
    use tandem_center::{CallId, Millis, Record};
    use tandem_cluster::records::RecordSink as _;

    use super::*;
    use crate::{Row, Sink};

    #[test]
    fn every_scale_runs_from_0_to_100_and_an_old_score_counts_out_of_ten() {
        let (mut db, mut sink) = (Connection::open_in_memory().unwrap(), Sink::default());
        let tx = db.transaction().unwrap();
        sink.prepare(&tx).unwrap();
        for (version, scale, score, rating) in [
            (5, None, 9, 90),
            (6, None, 9, 90),
            (6, Some((0, 9)), 9, 100),
            (6, Some((0, 9)), 5, 56),
            (6, Some((0, 10)), 9, 90),
            (6, Some((1, 5)), 1, 0),
            (6, Some((1, 5)), 4, 75),
            (6, Some((1, 3)), 2, 50),
            (6, Some((3, 1)), 1, 100),
        ] {
            let (call, scale) = (CallId(1), scale.map(|(worst, best)| Scale { worst, best }));
            let score = Score {
                call,
                queue: None,
                agent: None,
                question: "solved".into(),
                score,
                at: Millis(1),
                scale,
            };
            for record in [Record::Agreed { version }, Record::Score(score)] {
                sink.write(&tx, 1, &Row::encode(&record)).unwrap();
            }
            assert_eq!(
                of_call(&tx, &call.to_string()).unwrap(),
                [(String::new(), rating)],
                "{scale:?}"
            );
        }
    }
}
