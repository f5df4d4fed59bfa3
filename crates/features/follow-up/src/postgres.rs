//! Reading and writing a table of another PostgreSQL database.
//!
//! No text of a planner becomes SQL. Names must be in the database's catalog and are quoted, and values are parameters,
//! which the database casts from text to the column's type. Statements are unnamed and settings are local to a
//! transaction, so a pooler may stand in between.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use schemars::JsonSchema;
use serde::Serialize;
use tandem_campaigns::lists::plan::LeadBody;
use tandem_campaigns::lists::{country_code, field_names, phones_of};
use tandem_center::flow::VALUE_BYTES_MAX;
use tandem_center::numbering::Numbering;
use tandem_history::database;
use tandem_protocol::error::ErrorBody;
use tokio_postgres::types::{ToSql, Type};
use tokio_postgres::{Client, Row, Transaction};

use crate::context::Context;
use crate::errors;
use crate::filling::{PAGE_ROWS, Page, SourceRow};
use crate::source::{ColumnComparison, ColumnCondition, Cursor, TableSource};

/// The database stops a statement first. Our own limit is for a server that has gone silent.
const TIMEOUT: Duration = Duration::from_secs(20);
const SETTINGS: &str = "SET LOCAL statement_timeout = '15s'; SET LOCAL lock_timeout = '2s';
    SET LOCAL idle_in_transaction_session_timeout = '30s'; SET LOCAL DateStyle = 'ISO'; SET LOCAL TimeZone = 'UTC'";

/// Columns of all tables that are listed. A database with more is refused.
const COLUMNS_MAX: usize = 20_000;

/// Classes of SQLSTATE that are about one row: its data, a constraint, a deadlock, a view's check, a lock or a trigger.
const ROW_ERRORS: [&str; 6] = ["22", "23", "40", "44", "55", "P0"];

/// A table or view that the database's user may read.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub(crate) struct DatabaseTable {
    schema: String,
    name: String,
    columns: Vec<DatabaseColumn>,
}

/// A column that the database's user may read.
#[derive(Clone, Debug, Serialize, JsonSchema)]
struct DatabaseColumn {
    name: String,
    /// As SQL writes it.
    #[serde(rename = "type")]
    kind: String,
    /// Whether results can be written into it.
    is_writable: bool,
}

fn failure(error: impl Into<database::Error>) -> ErrorBody {
    errors::source_database_fails(error.into())
}

async fn in_time<T>(work: impl Future<Output = T>) -> Result<T, ErrorBody> {
    let slow = |_| errors::source_database_slow(TIMEOUT.as_secs());
    tokio::time::timeout(TIMEOUT, work).await.map_err(slow)
}

pub(crate) async fn connect(context: &Context, id: &str) -> Result<Client, ErrorBody> {
    let target = context.databases.get(id).ok_or_else(|| errors::source_database_unknown(id))?;
    in_time(database::connect(target)).await?.map_err(failure)
}

/// A statement's parameters, which are all texts.
#[derive(Default)]
struct Values(Vec<Option<String>>);

impl Values {
    /// The SQL for a value of this type.
    fn add(&mut self, value: Option<&str>, kind: &str) -> String {
        self.0.push(value.map(str::to_owned));
        format!("CAST(${} AS {kind})", self.0.len())
    }

    /// Runs a statement in a transaction, which the caller ends.
    async fn run<'a>(
        &self,
        client: &'a mut Client,
        sql: &str,
    ) -> Result<(Transaction<'a>, Vec<Row>), tokio_postgres::Error> {
        let transaction = client.transaction().await?;
        transaction.batch_execute(SETTINGS).await?;
        let values: Vec<(&(dyn ToSql + Sync), Type)> =
            self.0.iter().map(|value| (value as _, Type::TEXT)).collect();
        let rows = transaction.query_typed(sql, &values).await?;
        Ok((transaction, rows))
    }

    /// The rows of a query whose columns are all texts.
    async fn read(
        &self,
        client: &mut Client,
        sql: &str,
    ) -> Result<Vec<Vec<Option<String>>>, ErrorBody> {
        let rows = in_time(async {
            let (transaction, rows) = self.run(client, sql).await?;
            transaction.rollback().await?;
            let cells = |row: &Row| {
                (0..row.len())
                    .map(|at| row.try_get::<_, Option<String>>(at))
                    .collect::<Result<Vec<_>, _>>()
            };
            rows.iter().map(cells).collect::<Result<Vec<_>, tokio_postgres::Error>>()
        });
        rows.await?.map_err(failure)
    }
}

/// All tables and views, or the one with this schema and name.
pub(crate) async fn tables(
    client: &mut Client,
    only: Option<(&str, &str)>,
) -> Result<Vec<DatabaseTable>, ErrorBody> {
    let mut values = Values::default();
    let which = only.map_or_else(String::new, |(schema, name)| {
        let (schema, name) = (values.add(Some(schema), "text"), values.add(Some(name), "text"));
        format!("AND nspname = {schema} AND relname = {name}")
    });
    // A type without its length, because a cast to varchar(10) would cut a text that an assignment refuses.
    let sql = format!(
        "SELECT nspname::text, relname::text, attname::text, format_type(atttypid, -1),
           (has_column_privilege(attrelid, attnum, 'UPDATE') AND pg_column_is_updatable(attrelid, attnum, true))::text
         FROM pg_attribute JOIN pg_class ON pg_class.oid = attrelid JOIN pg_namespace ON pg_namespace.oid = relnamespace
         WHERE relkind IN ('r', 'p', 'v', 'm', 'f') AND attnum > 0 AND NOT attisdropped
           AND nspname !~ '^pg_' AND nspname != 'information_schema' {which}
           AND has_schema_privilege(relnamespace, 'USAGE') AND has_column_privilege(attrelid, attnum, 'SELECT')
         ORDER BY nspname, relname, attnum LIMIT {}",
        COLUMNS_MAX + 1
    );
    let rows = values.read(client, &sql).await?;
    if rows.len() > COLUMNS_MAX {
        return Err(errors::source_tables_too_many(COLUMNS_MAX));
    }
    let text = |row: &[Option<String>], at: usize| row[at].clone().unwrap_or_default();
    let column = |row: &Vec<_>| DatabaseColumn {
        name: text(row, 2),
        kind: text(row, 3),
        is_writable: text(row, 4) == "true",
    };
    let tables = rows.chunk_by(|one, next| one[..2] == next[..2]).map(|rows| DatabaseTable {
        schema: text(&rows[0], 0),
        name: text(&rows[0], 1),
        columns: rows.iter().map(column).collect(),
    });
    Ok(tables.collect())
}

fn quoted(name: &str) -> String {
    format!("\"{}\"", name.replace('"', "\"\""))
}

/// A connection to a source's table, which has all the columns that the source names.
pub(crate) struct Table {
    client: Client,
    from: TableSource,
    columns: BTreeMap<String, DatabaseColumn>,
}

impl Table {
    pub(crate) async fn open(context: &Context, from: &TableSource) -> Result<Self, ErrorBody> {
        let mut client = connect(context, &from.database).await?;
        let table = tables(&mut client, Some((&from.schema, &from.table))).await?.pop();
        let unknown = || errors::source_table_unknown(format!("{}.{}", from.schema, from.table));
        let columns = table.ok_or_else(unknown)?.columns.into_iter();
        let columns: BTreeMap<_, _> = columns.map(|column| (column.name.clone(), column)).collect();
        let missing = from
            .read_columns()
            .chain(from.conditions.iter().map(|of| &of.column))
            .chain(from.write_back.iter().map(|to| &to.column))
            .find(|name| !columns.contains_key(*name));
        if let Some(name) = missing {
            return Err(errors::source_column_unknown(name));
        }
        if let Some(to) = from.write_back.iter().find(|to| !columns[&to.column].is_writable) {
            return Err(errors::source_column_read_only(&to.column));
        }
        Ok(Self { client, from: from.clone(), columns })
    }

    fn name(&self) -> String {
        format!("{}.{} AS source", quoted(&self.from.schema), quoted(&self.from.table))
    }

    /// With the table's alias, or `ORDER BY` would take the key's text for it.
    fn key(&self) -> String {
        format!("source.{}", quoted(&self.from.key_column))
    }

    fn key_value(&self, values: &mut Values, key: &str) -> String {
        values.add(Some(key), &self.columns[&self.from.key_column].kind)
    }

    fn condition(&self, values: &mut Values, of: &ColumnCondition) -> String {
        let column = quoted(&of.column);
        let operator = match of.is {
            ColumnComparison::Equal => "=",
            ColumnComparison::NotEqual => "IS DISTINCT FROM",
            ColumnComparison::Less => "<",
            ColumnComparison::AtMost => "<=",
            ColumnComparison::Greater => ">",
            ColumnComparison::AtLeast => ">=",
            ColumnComparison::Empty => return format!(" AND coalesce({column}::text, '') = ''"),
            ColumnComparison::NotEmpty => return format!(" AND {column}::text != ''"),
            ColumnComparison::DaysAgo => {
                let days = values.add(Some(&of.value), "int");
                return format!(" AND {column} <= now() - make_interval(days => {days})");
            }
        };
        format!(
            " AND {column} {operator} {}",
            values.add(Some(&of.value), &self.columns[&of.column].kind)
        )
    }

    /// The rows behind a key. One more is read, to see whether the last key is unique.
    pub(crate) async fn page(
        &mut self,
        cursor: &Cursor,
        numbering: &Numbering,
    ) -> Result<Page, ErrorBody> {
        let (mut values, table, key) = (Values::default(), self.name(), self.key());
        let mut conditions: String =
            self.from.conditions.iter().map(|of| self.condition(&mut values, of)).collect();
        let not_unique = errors::source_key_not_unique(&self.from.key_column);
        if let Some(after) = &cursor.key {
            conditions += &format!(" AND {key} > {}", self.key_value(&mut values, after));
        } else {
            let sql =
                format!("SELECT ''::text FROM {table} WHERE {key} IS NULL{conditions} LIMIT 1");
            if !values.read(&mut self.client, &sql).await?.is_empty() {
                return Err(not_unique);
            }
        }
        // What is cut here is too long for a lead, so its row is reported.
        let cell = |name: &String| format!("left({}::text, {})", quoted(name), VALUE_BYTES_MAX + 1);
        let cells = self.from.read_columns().map(cell).collect::<Vec<_>>().join(", ");
        let limit = PAGE_ROWS + 1;
        let sql = format!(
            "SELECT {cells} FROM {table} WHERE true{conditions} ORDER BY {key} LIMIT {limit}"
        );
        let mut rows = values.read(&mut self.client, &sql).await?;
        if rows.iter().any(|row| row[0].as_ref().is_some_and(|key| key.len() > VALUE_BYTES_MAX)) {
            return Err(errors::source_key_too_long(&self.from.key_column, VALUE_BYTES_MAX));
        }
        if rows.windows(2).any(|two| two[0][0] == two[1][0]) {
            return Err(not_unique);
        }
        let is_last = rows.len() <= PAGE_ROWS;
        rows.truncate(PAGE_ROWS);
        let code = country_code(&self.from.country_code)?;
        let rows: Vec<_> = rows.into_iter().map(|row| self.row(row, (numbering, &code))).collect();
        let next = Cursor { key: rows.last().map(|row| row.key.clone()), ..Cursor::default() };
        Ok(Page::of_pass(rows, next, is_last))
    }

    fn row(&self, cells: Vec<Option<String>>, (numbering, code): (&Numbering, &str)) -> SourceRow {
        let from = &self.from;
        let cells: BTreeMap<&String, String> =
            from.read_columns().zip(cells.into_iter().map(Option::unwrap_or_default)).collect();
        let text =
            |name: &String| Some(cells[name].trim().to_owned()).filter(|text| !text.is_empty());
        let phones = from.phone_columns.iter().filter_map(text);
        let names = field_names(from.field_columns.iter().map(String::as_str));
        let fields = names.into_iter().zip(&from.field_columns);
        let lead = LeadBody {
            phones: phones.flat_map(|cell| phones_of(&cell, numbering, code)).collect(),
            name: from.name_column.as_ref().and_then(text).unwrap_or_default(),
            time_zone: from.time_zone_column.as_ref().and_then(text),
            // An empty cell is no consent, whatever the source says of other rows.
            consent: from.consent_column.as_ref().map(|name| text(name).unwrap_or_default()),
            reference: None,
            fields: fields.filter_map(|(field, name)| Some((field, text(name)?))).collect(),
        };
        let occasion = from.repeat_column.as_ref().and_then(text);
        SourceRow { key: cells[&from.key_column].clone(), occasion, lead }
    }

    /// Those of these keys whose rows still meet the conditions. Conditions on what we write ourselves are left out: the
    /// first outcome would end the retries.
    pub(crate) async fn matching(&mut self, keys: &[&str]) -> Result<BTreeSet<String>, ErrorBody> {
        let mut values = Values::default();
        let is_foreign =
            |of: &&ColumnCondition| self.from.write_back.iter().all(|to| to.column != of.column);
        let foreign = self.from.conditions.iter().filter(is_foreign);
        let conditions: String = foreign.map(|of| self.condition(&mut values, of)).collect();
        let keys: Vec<_> = keys.iter().map(|key| self.key_value(&mut values, key)).collect();
        let (table, key, keys) = (self.name(), self.key(), keys.join(", "));
        let sql =
            format!("SELECT DISTINCT {key}::text FROM {table} WHERE {key} IN ({keys}){conditions}");
        Ok(values.read(&mut self.client, &sql).await?.into_iter().flatten().flatten().collect())
    }

    /// Sets columns of one row. The outer error concerns all rows, and the inner one only this.
    pub(crate) async fn write(
        &mut self,
        key: &str,
        cells: &[(&String, Option<String>)],
    ) -> Result<Result<(), ErrorBody>, ErrorBody> {
        let mut values = Values::default();
        let sets = cells.iter().map(|(name, value)| {
            format!(
                "{} = {}",
                quoted(name),
                values.add(value.as_deref(), &self.columns[*name].kind)
            )
        });
        let sets = sets.collect::<Vec<_>>().join(", ");
        let key = self.key_value(&mut values, key);
        let sql =
            format!("UPDATE {} SET {sets} WHERE {} = {key} RETURNING 1", self.name(), self.key());
        let written = in_time(async {
            let (transaction, rows) = values.run(&mut self.client, &sql).await?;
            if rows.len() == 1 {
                transaction.commit().await?;
            } else {
                transaction.rollback().await?;
            }
            Ok::<_, tokio_postgres::Error>(rows.len())
        });
        match written.await? {
            Ok(1) => Ok(Ok(())),
            Ok(0) => Ok(Err(errors::source_row_gone())),
            Ok(_) => Ok(Err(errors::source_key_not_unique(&self.from.key_column))),
            Err(error) => {
                let code = error.code().map_or("", |code| code.code());
                let is_of_row = ROW_ERRORS.iter().any(|class| code.starts_with(class));
                if is_of_row { Ok(Err(failure(error))) } else { Err(failure(error)) }
            }
        }
    }
}
