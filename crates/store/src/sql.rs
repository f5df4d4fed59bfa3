//! Values and conditions as SQLite takes them, for all who ask the records.
//!
//! Knows no table.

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
