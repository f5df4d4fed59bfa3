//! The flow step that reads a row of PostgreSQL or MySQL.
//!
//! A query's text is fixed by the flow. Values reach the server only as parameters of a prepared statement, in a read-only
//! transaction. `pool` bounds connections and time, `postgres` and `mysql` speak to the servers, `step` serves flows and
//! raises the alarm, and `http` serves the flow editor. Nothing is stored.

mod alarms;
mod feature;
mod http;
mod mysql;
mod pool;
mod postgres;
pub mod settings;
mod step;

use std::collections::BTreeMap;

/// The feature.
#[derive(Debug)]
pub struct Databases;

/// The saved columns of the first row, by variable. `NULL` is empty.
type Row = BTreeMap<String, String>;

/// Why a query has no answer, for an operator. It has no password, and no value of a caller.
#[derive(Debug)]
enum Failure {
    /// Another connection might succeed.
    Connection(String),
    /// The server has refused the query, or stopped it.
    Query(String),
}

impl Failure {
    /// The server's message would quote the value.
    fn of_value(state: &str) -> Self {
        Self::Query(format!("a value cannot be converted or computed (SQLSTATE {state})"))
    }
}

/// The class of SQLSTATE for data exceptions.
const DATA_EXCEPTION: &str = "22";

/// Characters of a column that are read. It is one more than a variable holds, so that the flow sees and reports a cut.
const CELL_CHARS_MAX: usize = tandem_center::flow::LONG_VALUE_CHARS_MAX + 1;
