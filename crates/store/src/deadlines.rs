//! Deadlines that fire exactly once, even if nodes fail.
//!
//! A deadline is a row. Any node may propose the deadline command, any number of times. It takes the rows that are due by
//! the log's clock, and their features handle them in the same transaction.

use rusqlite::Connection;

use super::rules::{Failure, Rules, Transaction, all};

/// Deadlines fired per command. A thousand orders may be due at the same closing time, and new rows wait meanwhile.
const AT_ONCE: i64 = 100;

/// The rules of deadlines. Their only command fires those that are due.
#[derive(Debug)]
pub struct Deadlines;

impl Rules for Deadlines {
    const NAME: &str = tandem_center::entry::DEADLINES;
    type Command = ();
    /// How many fired.
    type Output = usize;

    fn describe((): &()) -> (String, String) {
        ("fire".to_owned(), String::new())
    }

    fn apply(tx: &Transaction<'_>, (): ()) -> Result<usize, Failure> {
        let first = "DELETE FROM deadline WHERE (subject, about, kind) =
                       (SELECT subject, about, kind FROM deadline WHERE due_ms <= ?1
                        ORDER BY due_ms, subject, about, kind LIMIT 1)
                     RETURNING subject, about, kind";
        let mut fired = 0;
        // One by one, because firing a deadline may delete others.
        for _ in 0..AT_ONCE {
            let mut due: Vec<(String, i64, String)> =
                all(tx.db, first, [tx.at], |row| row.try_into())?;
            let Some((subject, about, kind)) = due.pop() else { break };
            tx.delegate(&subject, |handler, tx| (handler.fire)(tx, about, &kind))?;
            fired += 1;
        }
        Ok(fired)
    }
}

impl Transaction<'_> {
    /// Replaces the deadlines of an item. Each has a kind.
    pub fn set_deadlines(&self, about: i64, deadlines: &[(String, i64)]) -> rusqlite::Result<()> {
        self.run("DELETE FROM deadline WHERE subject = ?1 AND about = ?2", (self.subject, about))?;
        deadlines.iter().try_for_each(|(kind, due)| {
            self.run(
                "INSERT INTO deadline VALUES (?1, ?2, ?3, ?4)",
                (self.subject, about, kind, due),
            )
        })
    }
}

/// When the next one is due.
///
/// # Errors
/// The file cannot be read.
pub fn next(from: &Connection) -> rusqlite::Result<Option<i64>> {
    from.query_row("SELECT min(due_ms) FROM deadline", [], |row| row.get(0))
}
