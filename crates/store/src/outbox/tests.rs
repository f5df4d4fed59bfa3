//! Which deliveries are taken, and what that costs.

use rusqlite::StatementStatus;

use super::*;
use crate::testing::{Random, transaction};
use crate::{Catalog, SCHEMA};

/// The rule as format version 4 applies it. Nodes of both releases must take the same deliveries.
const RULE: &str = "SELECT number FROM outbox WHERE next_ms <= ?1 AND NOT EXISTS
    (SELECT 1 FROM outbox AS earlier
     WHERE earlier.subject = outbox.subject AND earlier.about = outbox.about
       AND earlier.partner = outbox.partner AND earlier.number < outbox.number
       AND earlier.next_ms IS NOT NULL AND (earlier.tries > 0 OR earlier.next_ms < earlier.at_ms + 10000))
    ORDER BY next_ms, number LIMIT ?2";

fn records() -> Connection {
    let db = Connection::open_in_memory().unwrap();
    db.execute_batch(SCHEMA).unwrap();
    db
}

#[test]
fn the_same_deliveries_are_due_as_in_version_4_also_after_an_upgrade() {
    let (db, catalog, mut random) = (records(), Catalog::default(), Random(1));
    let due = |query, at| all(&db, query, [at, AT_ONCE], |row| row.get::<_, i64>(0)).unwrap();
    let mut attempts = 0;
    for step in 0..2_000 {
        let (tx, about) = (transaction(&db, &catalog, step * 500), random.below(4) as i64);
        match random.below(20) {
            0 => tx.delete_deliveries(about).unwrap(),
            1 => db.execute_batch(&format!("DROP TABLE tandem_outbox_ready; {SCHEMA}")).unwrap(),
            2..6 => {
                for of in due(RULE, i64::MAX).into_iter().filter(|_| random.below(3) == 0) {
                    tx.cancel_delivery(of, "cancelled").unwrap();
                }
            }
            6..9 => {
                for of in take(&tx).unwrap() {
                    let again =
                        "UPDATE outbox SET state = 'waiting', next_ms = ?2 WHERE number = ?1";
                    tx.run(again, [of.letter, tx.at + pause_ms(of.number)]).unwrap();
                    attempts += 1;
                }
            }
            _ => {
                let time = random.of(&[BEFORE_ALL, tx.at, tx.at + 12_000]);
                tx.enqueue_at(time, (about, ""), (random.of(&["a", "b"]), true), "{}").unwrap();
            }
        }
        for at in [tx.at, i64::MAX] {
            assert_eq!(due(DUE, at), due(RULE, at), "step {step}");
        }
    }
    assert!(attempts > 200, "{attempts}");
}

#[test]
fn a_backlog_behind_one_delivery_does_not_slow_down_the_others() {
    let steps = |backlog| {
        let (db, catalog) = (records(), Catalog::default());
        let tx = transaction(&db, &catalog, 1);
        (0..backlog).for_each(|_| tx.enqueue((1, ""), ("down", true), "{}").unwrap());
        assert_eq!(take(&tx).unwrap().len(), 1);
        let other = tx.enqueue_at(1, (2, ""), ("up", true), "{}").unwrap();
        let mut query = db.prepare(DUE).unwrap();
        assert_eq!(query.query_row([1, AT_ONCE], |row| row.get(0)), Ok(other));
        query.get_status(StatementStatus::VmStep)
    };
    assert_eq!(steps(5_000), steps(5));
}
