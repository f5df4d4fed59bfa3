//! One row of MySQL or MariaDB, with its columns as text.

use mysql_async::consts::{ColumnFlags, ColumnType};
use mysql_async::prelude::Queryable as _;
use mysql_async::{
    Column, Conn, DriverError, Error, Opts, OptsBuilder, ServerError, SslOpts, Value,
};
use tandem_api::database_query::DatabaseQuery;
use tandem_postgres_address::{TLS_ADVICE, Target};

use crate::settings::mysql::{MysqlAddress, MysqlTls};
use crate::{CELL_CHARS_MAX, DATA_EXCEPTION, Failure, Row};

/// A larger row fails the query.
const ROW_BYTES_MAX: usize = 1 << 20;

/// The driver waits for the answer to an abandoned query. This ends the wait if the server is gone.
const KEEPALIVE_MS: u32 = 10_000;

/// The query is not wrapped to limit its rows, because MariaDB ignores the order of a subquery. Without autocommit, a
/// connection would keep reading its first snapshot.
const SETUP: [&str; 2] = [
    "SET NAMES utf8mb4, sql_select_limit = 1, autocommit = 1",
    "SET SESSION TRANSACTION READ ONLY",
];

/// Warnings that a text was cut to fit a number or a date.
const TRUNCATED: [u16; 2] = [1292, 1411];

/// MySQL's error for a text that is no date.
const WRONG_VALUE: u16 = 1525;

pub(crate) struct Connection {
    conn: Conn,
    is_mariadb: bool,
}

pub(crate) async fn connect(target: &Target) -> Result<Connection, Failure> {
    let address: MysqlAddress = target.address.parse().map_err(Failure::Connection)?;
    let mut options =
        OptsBuilder::from_opts(Opts::from_url(address.url.reveal()).map_err(Error::Url)?)
            .prefer_socket(false)
            .tcp_keepalive(Some(KEEPALIVE_MS))
            .max_allowed_packet(Some(ROW_BYTES_MAX))
            .init(SETUP.to_vec());
    if let Some(password) = &target.password {
        options = options.pass(Some(password));
    }
    let mode = if target.authority.is_some() { MysqlTls::Verify } else { address.tls };
    let tls = SslOpts::default()
        .with_root_certs(target.authority.iter().map(|path| path.clone().into()).collect())
        .with_danger_accept_invalid_certs(mode == MysqlTls::Prefer);
    let mut conn =
        match Conn::new(options.clone().ssl_opts((mode != MysqlTls::Disable).then_some(tls))).await
        {
            Err(Error::Driver(DriverError::NoClientSslFlagFromServer))
                if mode == MysqlTls::Prefer =>
            {
                Conn::new(options).await?
            }
            Err(error) if is_untrusted(&error) => {
                return Err(Failure::Connection(format!("{}; {TLS_ADVICE}", cause(&error))));
            }
            conn => conn?,
        };
    let version: Option<mysql_async::Row> =
        conn.query_first("SELECT 1 FROM DUAL WHERE VERSION() LIKE '%MariaDB%'").await?;
    Ok(Connection { conn, is_mariadb: version.is_some() })
}

/// Whether the server has no certificate, or one that is refused.
fn is_untrusted(error: &Error) -> bool {
    matches!(error, Error::Driver(DriverError::NoClientSslFlagFromServer))
        || error.to_string().contains("certificate")
}

impl Connection {
    pub(crate) async fn read(
        &mut self,
        query: &DatabaseQuery,
        limit_ms: u128,
    ) -> Result<Option<Row>, Failure> {
        let limit = match self.is_mariadb {
            true => format!("SET max_statement_time = {limit_ms} / 1000"),
            false => format!("SET max_execution_time = {limit_ms}"),
        };
        self.conn.query_drop(limit).await.map_err(|error| Failure::Connection(cause(&error)))?;
        let statement = self.conn.prep(query.query.as_str()).await?;
        // `SELECT … INTO OUTFILE` is allowed in a read-only transaction.
        if statement.num_columns() == 0 {
            return Err(Failure::Query("the query returns no columns".to_owned()));
        }
        let (needed, given) = (usize::from(statement.num_params()), query.parameters.len());
        if needed != given {
            return Err(Failure::Query(format!(
                "the query has {needed} placeholders and {given} parameters"
            )));
        }
        let row: Option<mysql_async::Row> =
            match self.conn.exec_first(&statement, query.parameters.clone()).await {
                Err(Error::Server(error)) if is_unfit(&error, &query.parameters) => None,
                row => row?,
            };
        let columns = row.as_ref().map_or(statement.columns(), mysql_async::Row::columns_ref);
        let cell = |(variable, name): (&String, &String)| {
            let index =
                columns.iter().position(|column| column.name_str().eq_ignore_ascii_case(name));
            let index =
                index.ok_or_else(|| Failure::Query(format!("column {name} does not exist")))?;
            let value = row.as_ref().and_then(|row| row.as_ref(index)).unwrap_or(&Value::NULL);
            Ok((variable.clone(), text(value, &columns[index])))
        };
        let cells = query.save.iter().map(cell).collect::<Result<Row, Failure>>()?;
        Ok((row.is_some() && !self.has_cut(&query.parameters).await?).then_some(cells))
    }

    /// Whether the server has read a parameter such as `12x` as the number 12, and so found somebody else's row.
    async fn has_cut(&mut self, parameters: &[String]) -> Result<bool, Failure> {
        if self.conn.get_warnings() == 0 {
            return Ok(false);
        }
        let warnings: Vec<mysql_async::Row> = self.conn.query("SHOW WARNINGS LIMIT 64").await?;
        // A warning quotes the value, but escapes or shortens an unusual one.
        let quotes = |message: &str, value: &String| {
            let start: String =
                value.chars().take(32).take_while(|c| matches!(c, ' '..='~')).collect();
            message.contains(&format!("'{start}{}", if start == *value { "'" } else { "" }))
        };
        let mut warnings =
            warnings.into_iter().flat_map(mysql_async::from_row_opt::<(Value, u16, Vec<u8>)>);
        Ok(warnings.any(|(_, code, message)| {
            TRUNCATED.contains(&code)
                && parameters.iter().any(|value| quotes(&String::from_utf8_lossy(&message), value))
        }))
    }
}

/// Whether a parameter is no value of its column, such as an emoji for a column in GBK.
fn is_unfit(error: &ServerError, parameters: &[String]) -> bool {
    const MIX_OF_COLLATIONS: u16 = 1267;
    const IMPOSSIBLE_CONVERSION: u16 = 3988;
    // Two columns of different collations give the first error too, but neither of them is coercible.
    let is_foreign = error.code == IMPOSSIBLE_CONVERSION
        || error.code == MIX_OF_COLLATIONS && error.message.contains("COERCIBLE");
    error.code == WRONG_VALUE || is_foreign && parameters.iter().any(|value| !value.is_ascii())
}

fn text(value: &Value, column: &Column) -> String {
    const BINARY: u16 = 63;
    let clock = |hours: u32, minutes: u8, seconds: u8, micros: u32| {
        let fraction = format!(".{micros:06}");
        format!("{hours:02}:{minutes:02}:{seconds:02}{}", fraction.trim_end_matches(['0', '.']))
    };
    let kind = column.column_type();
    let is_padded = column.flags().contains(ColumnFlags::ZEROFILL_FLAG);
    let width = if is_padded { column.column_length().min(255) as usize } else { 0 };
    match *value {
        Value::NULL => String::new(),
        Value::Int(number) => format!("{number:0width$}"),
        Value::UInt(number) => format!("{number:0width$}"),
        Value::Float(number) => number.to_string(),
        Value::Double(number) => number.to_string(),
        Value::Date(year, month, day, ..) if kind == ColumnType::MYSQL_TYPE_DATE => {
            format!("{year:04}-{month:02}-{day:02}")
        }
        Value::Date(year, month, day, hours, minutes, seconds, micros) => {
            format!(
                "{year:04}-{month:02}-{day:02} {}",
                clock(hours.into(), minutes, seconds, micros)
            )
        }
        Value::Time(is_negative, days, hours, minutes, seconds, micros) => {
            let hours = days.saturating_mul(24).saturating_add(hours.into());
            format!(
                "{}{}",
                if is_negative { "-" } else { "" },
                clock(hours, minutes, seconds, micros)
            )
        }
        Value::Bytes(ref bytes) if kind == ColumnType::MYSQL_TYPE_BIT => {
            bytes.iter().fold(0, |bits: u64, byte| bits << 8 | u64::from(*byte)).to_string()
        }
        Value::Bytes(ref bytes) if column.character_set() == BINARY && kind.is_character_type() => {
            format!("\\x{}", hex::encode(&bytes[..bytes.len().min(CELL_CHARS_MAX)]))
        }
        Value::Bytes(ref bytes) => {
            String::from_utf8_lossy(bytes).chars().take(CELL_CHARS_MAX).collect()
        }
    }
}

/// The driver repeats these words for each layer.
fn cause(error: &Error) -> String {
    error.to_string().replace("Input/output error: ", "")
}

impl From<Error> for Failure {
    fn from(error: Error) -> Self {
        let Error::Server(refusal) = error else {
            return Self::Connection(cause(&error));
        };
        match refusal.state.starts_with(DATA_EXCEPTION) {
            true => Self::of_value(&refusal.state),
            false => Self::Query(refusal.message),
        }
    }
}
