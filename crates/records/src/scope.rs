//! Which rows must be equal on all nodes: all, except what depends on when a node left version 3.
//!
//! Builds of version 3 kept no access log of commands and no sums. Each node began both when it was
//! upgraded, so nodes that were upgraded one after the other differ there for good.

use rusqlite::Connection;

/// Sums of calls that were in progress at a file's first summed moment are incomplete. None lasts a day.
const CALL_MS_MAX: i64 = 86_400_000;

/// The SQL condition for the rows of `table` that are compared; `None` means all.
pub(crate) fn scope(records: &Connection, table: &str) -> rusqlite::Result<Option<String>> {
    match table {
        // `expired` notes the last log index of what retention deleted, `entry` included.
        "entry" | "expired" if records.table_exists(None, "agreed")? => {
            Ok(Some("log_index >= (SELECT min(log_index) FROM agreed WHERE version >= 4)".into()))
        }
        "entry" | "summed" => Ok(Some("0".into())),
        "queue_sum" => summed(records, "quarter * 900000", "1"),
        // A sum that was taken back stays as a row of zeros, which summing afresh does not make.
        "agent_sum" => summed(records, "quarter * 900000", "stints + talks + scores > 0"),
        "helped" => summed(records, "ended_ms", "1"),
        "call_by" => summed(records, "arrived_ms", "1"),
        _ => Ok(None),
    }
}

/// A large file was summed only from some moment on. That moment is part of the condition, so nodes that
/// chose different ones do not compare their sums.
fn summed(records: &Connection, time_ms: &str, also: &str) -> rusqlite::Result<Option<String>> {
    let from = "SELECT coalesce(max(from_ms), 0) FROM summed";
    let from: i64 = records.query_row(from, [], |row| row.get(0))?;
    let from = if from > 0 { from.saturating_add(CALL_MS_MAX) } else { 0 };
    Ok(Some(format!("{time_ms} >= {from} AND {also}")))
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;
    use std::path::Path;

    use tandem_center::Record;
    use tandem_cluster::records::Records;
    use tandem_cluster::records::digest::{Digests, Question, digests, table_names};
    use tandem_store::testing::Random;

    use super::*;
    use crate::sums::{added, call};
    use crate::tests::kept;
    use crate::{Row, Sink};

    #[test]
    fn nodes_that_left_version_3_at_different_entries_are_equal_until_a_row_changes() {
        let mut random = Random(7);
        let calls: Vec<Record> = (0..300).flat_map(|number| call(&mut random, number)).collect();
        let [(_one, early), (_other, late)] = [kept(&calls), kept(&calls)];
        let entry = "INSERT INTO entry VALUES (5, 1, NULL, 'prompt', 'put', 'a', 0, 'null')";
        Connection::open(&early).unwrap().execute_batch(entry).unwrap();
        let file = Connection::open(&late).unwrap();
        for (kind, name) in added(&file) {
            file.execute_batch(&format!("DROP {kind} IF EXISTS {name}")).unwrap();
        }
        for path in [&early, &late] {
            let mut records = Records::open(path, Box::<Sink>::default()).unwrap();
            let agreed = Row::encode(&Record::Agreed { version: 4 });
            records.write(&[(9_000, vec![agreed])], 9_000).unwrap();
        }
        let differing = || {
            let (one, other) = (digest(&early), digest(&late));
            assert_eq!(one.shapes, other.shapes);
            let differs = |table: &&String| one.slices[*table] != other.slices[*table];
            one.slices.keys().filter(differs).cloned().collect::<Vec<_>>()
        };
        assert_eq!(differing(), [""; 0]);
        file.execute_batch(&entry.replace("(5,", "(9001,")).unwrap();
        file.execute_batch("UPDATE queue_sum SET offered = offered + 1").unwrap();
        assert_eq!(differing(), ["entry", "queue_sum"]);
        file.execute_batch("UPDATE summed SET from_ms = 900000").unwrap();
        assert_ne!(digest(&early).shapes["queue_sum"], digest(&late).shapes["queue_sum"]);
    }

    fn digest(path: &Path) -> Digests {
        let records = Connection::open(path).unwrap();
        let tables = table_names(&records).unwrap();
        let slices: BTreeMap<_, _> = tables.into_iter().map(|table| (table, None)).collect();
        let question = Question { slices, slice_bytes: u64::MAX, since: None };
        digests(&records, scope, &question, None).unwrap()
    }
}
