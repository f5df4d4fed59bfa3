//! One row of PostgreSQL. The server converts parameters from text and columns to text, so every type works.
//!
//! The statement is unnamed and the settings are local to its transaction, so a pooler may stand in between.

use std::error::Error;

use bytes::BytesMut;
use tandem_api::database_query::DatabaseQuery;
use tandem_history::database;
use tandem_postgres_address::Target;
use tokio_postgres::Client;
use tokio_postgres::error::{DbError, Severity};
use tokio_postgres::types::{Format, IsNull, ToSql, Type, to_sql_checked};

use crate::{CELL_CHARS_MAX, DATA_EXCEPTION, Failure, Row};

pub(crate) async fn connect(target: &Target) -> Result<Client, Failure> {
    database::connect(target).await.map_err(|error| Failure::Connection(error.to_string()))
}

pub(crate) async fn read(
    client: &Client,
    query: &DatabaseQuery,
    limit_ms: u128,
) -> Result<Option<Row>, Failure> {
    if !query.parameters.is_empty() && !query.query.contains("$1") {
        return Err(Failure::Query(
            "in PostgreSQL, the parameters are written $1, $2 and so on".to_owned(),
        ));
    }
    let column = |name: &String| {
        format!("left(found.\"{}\"::text, {CELL_CHARS_MAX})", name.replace('"', "\"\""))
    };
    let columns =
        Vec::from_iter(query.save.values().map(column).chain(["1".to_owned()])).join(", ");
    let text = query.query.trim_end().trim_end_matches(';');
    let sql = format!("SELECT {columns} FROM ({text}\n) AS found LIMIT 1");
    let values = Vec::from_iter(query.parameters.iter().map(|value| Untyped(value)));
    let values: Vec<(&(dyn ToSql + Sync), Type)> =
        values.iter().map(|value| (value as _, Type::UNKNOWN)).collect();
    let begin = format!(
        "BEGIN READ ONLY; SET LOCAL statement_timeout = {limit_ms}; SET LOCAL DateStyle = 'ISO';
         SET LOCAL idle_in_transaction_session_timeout = '10s'"
    );
    let lost = |error| Failure::Connection(database::Error::from(error).to_string());
    client.batch_execute(&begin).await.map_err(lost)?;
    let rows = client.query_typed(&sql, &values).await;
    client.batch_execute("ROLLBACK").await.map_err(lost)?;
    let rows = match rows {
        Err(error) if error.as_db_error().is_some_and(is_unfit_parameter) => return Ok(None),
        rows => rows?,
    };
    let Some(row) = rows.first() else { return Ok(None) };
    let cells = query.save.keys().enumerate().map(|(index, variable)| {
        Ok((variable.clone(), row.try_get::<_, Option<String>>(index)?.unwrap_or_default()))
    });
    cells.collect::<Result<_, _>>().map(Some)
}

/// Whether a parameter is no value of its type, such as letters for an integer. No row has such a value.
fn is_unfit_parameter(error: &DbError) -> bool {
    // The context names the parameter, in the server's language.
    error.code().code().starts_with(DATA_EXCEPTION)
        && error
            .where_()
            .is_some_and(|context| context.lines().last().is_some_and(|line| line.contains('$')))
}

impl From<tokio_postgres::Error> for Failure {
    fn from(error: tokio_postgres::Error) -> Self {
        match error.as_db_error().filter(|of| of.parsed_severity() == Some(Severity::Error)) {
            Some(of) if of.code().code().starts_with(DATA_EXCEPTION) => {
                Self::of_value(of.code().code())
            }
            Some(of) => Self::Query(of.message().replace("column found.", "column ")),
            None => Self::Connection(database::Error::from(error).to_string()),
        }
    }
}

/// A parameter whose type the server infers from the query.
#[derive(Debug)]
struct Untyped<'a>(&'a str);

impl ToSql for Untyped<'_> {
    fn to_sql(&self, _: &Type, out: &mut BytesMut) -> Result<IsNull, Box<dyn Error + Sync + Send>> {
        out.extend_from_slice(self.0.as_bytes());
        Ok(IsNull::No)
    }

    fn accepts(_: &Type) -> bool {
        true
    }

    fn encode_format(&self, _: &Type) -> Format {
        Format::Text
    }

    to_sql_checked!();
}
