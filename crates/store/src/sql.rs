//! SQLite values and query conditions, for all code that queries the records.
//!
//! Independent of any table.

use rusqlite::types::Value;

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

#[cfg(test)]
mod tests {
    use rusqlite::{Connection, StatementStatus};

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
