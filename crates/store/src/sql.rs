//! SQLite values and query conditions, for all code that queries the records.
//!
//! Independent of any table.

use rusqlite::types::{FromSql, Value};
use rusqlite::{Connection, Params, params_from_iter};

use crate::Transaction;

/// The numbers of rows that one statement inserts. They are few, because each takes a place in the cache of statements.
const ROWS_AT_ONCE: [usize; 3] = [50, 10, 1];

/// Up to so many rows are fetched and sorted in a few milliseconds.
const FEW_MAX: usize = 3_000;

/// The first column of a query, unless it has many rows.
///
/// The planner has no statistics, so a list asks this of each filter that has an index. With few matches, it sorts those.
/// With many, it walks the index of its order, and soon has a page.
pub fn few<T: FromSql>(
    db: &Connection,
    query: &str,
    values: impl Params,
) -> rusqlite::Result<Option<Vec<T>>> {
    let found = crate::all(db, &format!("{query} LIMIT {FEW_MAX} + 1"), values, |row| row.get(0))?;
    Ok((found.len() <= FEW_MAX).then_some(found))
}

/// SQLite's integers have a sign.
pub fn sql_time(ms: u64) -> i64 {
    i64::try_from(ms).unwrap_or(i64::MAX)
}

/// Conditions of a query, with their values. `?` in a condition is its value.
#[derive(Debug, Default)]
pub struct Conditions {
    pub texts: Vec<String>,
    pub values: Vec<Value>,
}

impl Conditions {
    pub fn add(&mut self, text: &str, value: Option<impl Into<Value>>) {
        if let Some(value) = value {
            self.values.push(value.into());
            self.texts.push(text.replace('?', &format!("?{}", self.values.len())));
        }
    }
}

impl Transaction<'_> {
    /// Inserts rows in their order, many with each statement: one that fires a trigger first copies every page that it changes.
    /// `into` is a table, perhaps with a list of columns.
    pub fn insert_all<const COLUMNS: usize>(
        &self,
        into: &str,
        mut rows: &[[Value; COLUMNS]],
    ) -> rusqlite::Result<()> {
        let row = format!("({})", ["?"; COLUMNS].join(", "));
        for count in ROWS_AT_ONCE {
            let chunks = rows.chunks_exact(count);
            if rows.len() >= count {
                let text = format!("INSERT INTO {into} VALUES {}", vec![&*row; count].join(", "));
                let mut insert = self.db.prepare_cached(&text)?;
                for chunk in chunks.clone() {
                    insert.execute(params_from_iter(chunk.as_flattened()))?;
                }
            }
            rows = chunks.remainder();
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use rusqlite::types::Value;
    use rusqlite::{Connection, StatementStatus};

    #[test]
    fn any_number_of_rows_is_inserted_in_order() {
        let (db, catalog) = (Connection::open_in_memory().unwrap(), crate::Catalog::default());
        for count in [0, 1, 50, 123] {
            db.execute_batch("DROP TABLE IF EXISTS t; CREATE TABLE t (a, b)").unwrap();
            let rows = Vec::from_iter((0..count).map(|a: i64| [Value::Null, a.into()]));
            crate::testing::transaction(&db, &catalog, 0).insert_all("t (b, a)", &rows).unwrap();
            let read = crate::all(&db, "SELECT a FROM t ORDER BY rowid", [], |row| row.get(0));
            assert_eq!(read, Ok(Vec::from_iter(0..count)));
        }
    }

    #[test]
    fn few_rows_are_given_whole_and_many_not_at_all() {
        let db = Connection::open_in_memory().unwrap();
        let up_to = "WITH RECURSIVE t (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM t WHERE n < ?1) SELECT n FROM t";
        let count = |rows: u32| super::few::<i64>(&db, up_to, [rows]).unwrap().map(|all| all.len());
        assert_eq!([1, 3_000, 3_001, u32::MAX].map(count), [Some(1), Some(3_000), None, None]);
    }

    /// `.cargo/config.toml` has the options that this depends on.
    #[test]
    fn a_query_is_compiled_once_for_all_its_values() {
        let db = Connection::open_in_memory().unwrap();
        db.execute_batch("CREATE TABLE t (a, b); CREATE INDEX by_a ON t (a)").unwrap();
        let mut query = db.prepare("SELECT 1 FROM t WHERE a = ?1 AND rowid > ?2").unwrap();
        for value in 0..10 {
            assert!(!query.exists([value, value]).unwrap());
        }
        assert_eq!(query.get_status(StatementStatus::RePrepare), 0);
    }
}
