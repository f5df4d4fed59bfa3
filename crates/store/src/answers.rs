//! Answers to requests with an idempotency key, kept for a day so that any node can repeat them. Since format version 6.
//!
//! They are for requests that are more than one command of a feature; [`crate::requests`] covers the others. An answer may hold
//! a secret or personal data, so the node encrypts it before the log, and every erasure removes all of them.

use rusqlite::{Connection, OptionalExtension as _};
use serde::{Deserialize, Serialize};

use crate::requests::RETENTION_MS;
use crate::{Failure, Rules, Transaction};

/// The answer to a [`Request`](crate::requests::Request).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Answer {
    /// The request's id.
    pub id: String,
    /// The request's content.
    pub content: String,
    /// None if it was too long, or an erasure has removed it. The request still counts as done.
    pub encrypted: Option<String>,
}

/// The rules of stored answers. The first answer for an id stays.
#[derive(Debug)]
pub struct Answers;

impl Rules for Answers {
    const NAME: &str = "request-answers";
    type Command = Answer;
    type Output = ();

    fn describe(_: &Answer) -> (String, String) {
        ("store".to_owned(), String::new())
    }

    fn apply(tx: &Transaction<'_>, answer: Answer) -> Result<(), Failure> {
        if find(tx.db, &answer.id)?.is_none() {
            let values = (tx.index, answer.id, answer.content, answer.encrypted);
            tx.run("INSERT INTO request_answer VALUES (?1, ?2, ?3, ?4)", values)?;
            tx.set_deadlines(tx.index, &[("expire".to_owned(), tx.at + RETENTION_MS)])?;
        }
        Ok(())
    }

    fn fire(tx: &Transaction<'_>, index: i64, _: &str) -> Result<(), Failure> {
        Ok(tx.run("DELETE FROM request_answer WHERE log_index = ?1", [index])?)
    }
}

/// The answer to the request with this id.
pub fn find(db: &Connection, id: &str) -> rusqlite::Result<Option<Answer>> {
    db.prepare_cached("SELECT content, encrypted FROM request_answer WHERE id = ?1")?
        .query_row([id], |row| {
            Ok(Answer { id: id.to_owned(), content: row.get(0)?, encrypted: row.get(1)? })
        })
        .optional()
}

/// Clears the content of all stored answers, because no node can tell whom an encrypted answer mentions.
pub(crate) fn erase(tx: &Transaction<'_>) -> rusqlite::Result<()> {
    tx.run("UPDATE request_answer SET encrypted = NULL WHERE encrypted IS NOT NULL", [])
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Catalog;
    use crate::deadlines::Deadlines;
    use crate::testing::transaction;

    #[test]
    fn the_first_answer_stays_for_a_day_and_an_erasure_removes_its_text() {
        let (db, catalog) = (Connection::open_in_memory().unwrap(), Catalog::default());
        catalog.create_tables(&db).unwrap();
        let at = |ms| transaction(&db, &catalog, ms).of_feature(Answers::NAME);
        let answer = |text: Option<&str>| Answer {
            id: "1".to_owned(),
            content: "a".to_owned(),
            encrypted: text.map(str::to_owned),
        };
        Answers::apply(&at(0), answer(Some("first"))).unwrap();
        Answers::apply(&at(1), answer(Some("second"))).unwrap();
        assert_eq!(find(&db, "1").unwrap(), Some(answer(Some("first"))));
        at(2).request_purge().unwrap();
        Deadlines::apply(&at(RETENTION_MS - 1), ()).unwrap();
        assert_eq!(find(&db, "1").unwrap(), Some(answer(None)));
        Deadlines::apply(&at(RETENTION_MS), ()).unwrap();
        assert_eq!(find(&db, "1").unwrap(), None);
    }
}
