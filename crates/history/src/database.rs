//! The database: how it is reached, its tables, and what is written in one transaction.
//!
//! Owns what holds the copy together there: `tandem.mark` with a row for each table, which says up to
//! where it is copied, and `tandem.copy` with one row, which says who copies. Passwords are in no error.

use std::error::Error as _;
use std::fmt::Write as _;
use std::hash::{DefaultHasher, Hasher as _};
use std::path::PathBuf;
use std::time::Duration;

use tandem_postgres_address::{Address, TLS_ADVICE, Target, Verify};
use tokio_postgres::config::SslMode;
use tokio_postgres::types::Type;
use tokio_postgres::{Client, Transaction};
use tokio_postgres_rustls::MakeRustlsConnect;

use crate::declaration::{Declaration, LAYOUT, Removals, Table};
use crate::rows::{Batch, Mark};
use crate::tls;

/// How long who copies keeps the turn without a word.
const TURN_SECONDS: i32 = 8;

/// How long a connection may take to be made, and to be found dead.
const CONNECT_TIME_MAX: Duration = Duration::from_secs(10);

/// A transaction that a lost node has begun must not hold others up. These settings are local to it: behind a pooler such as
/// PgBouncer, those of a session would stay on a connection that other programs get next.
const TIMEOUTS: &str = "
    SET LOCAL client_min_messages = warning; SET LOCAL statement_timeout = '120s';
    SET LOCAL lock_timeout = '30s'; SET LOCAL idle_in_transaction_session_timeout = '30s'";

/// What the copy itself has to remember.
const OWN: &str = "
CREATE TABLE IF NOT EXISTS tandem.copy (
    one int PRIMARY KEY CHECK (one = 1), layout int NOT NULL, node bigint NOT NULL,
    turn_ends timestamptz NOT NULL, log_index bigint NOT NULL, whole_at timestamptz NOT NULL);
INSERT INTO tandem.copy VALUES (1, 0, 0, now(), -1, now()) ON CONFLICT DO NOTHING;
CREATE TABLE IF NOT EXISTS tandem.mark (
    name text PRIMARY KEY, log_index bigint NOT NULL, place text NOT NULL,
    moved_at timestamptz NOT NULL);
COMMENT ON TABLE tandem.copy IS 'Which node copies, and when the copy was last complete';
COMMENT ON TABLE tandem.mark IS 'Up to which row each table is copied. Never change it by hand';
";

/// Why there is no copy now.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// It is not reached, or refuses something.
    #[error("the database {0}")]
    Database(String),
    /// The file with the certificates of authorities.
    #[error("{path} has no certificates: {why}")]
    Authority {
        /// Which.
        path: PathBuf,
        /// What is wrong.
        why: String,
    },
    /// Texts would be lost.
    #[error("the database has the encoding {0}; make one with ENCODING 'UTF8'")]
    Encoding(String),
    /// A newer program made the tables.
    #[error("a newer version made the tables in the database ({0}, this one knows {LAYOUT})")]
    Newer(i32),
    /// After a restore, or with the address of another call centre.
    #[error("the database has records of another history: {0}")]
    OtherHistory(String),
    /// The records of this node.
    #[error("the records cannot be read: {0}")]
    Records(#[from] rusqlite::Error),
}

impl From<tokio_postgres::Error> for Error {
    fn from(error: tokio_postgres::Error) -> Self {
        // Details of the server may have values of rows.
        if let Some(refusal) = error.as_db_error() {
            let code = refusal.code().code();
            return Self::Database(format!("refuses: {} ({code})", refusal.message()));
        }
        let mut words = format!("is not reached: {error}");
        let mut cause = error.source();
        while let Some(why) = cause {
            let _ = write!(words, ": {why}");
            cause = why.source();
        }
        Self::Database(words)
    }
}

/// A connection.
pub async fn connect(target: &Target) -> Result<Client, Error> {
    let unusable = |why| Error::Database(format!("has an address that cannot be used: {why}"));
    let mut address: Address = target.address.parse().map_err(unusable)?;
    if target.authority.is_some() && address.verify == Verify::Nothing {
        address.verify = Verify::Name;
        address.config.ssl_mode(SslMode::Require);
    }
    let tls = tls::config(&address, target.authority.as_deref())?;
    let mut config = address.config;
    if let Some(password) = &target.password {
        config.password(password);
    }
    let timeout = config.get_connect_timeout().copied().unwrap_or(CONNECT_TIME_MAX);
    let name = config.get_application_name().unwrap_or("tandem").to_owned();
    config.application_name(name).connect_timeout(timeout);
    config.keepalives_idle(CONNECT_TIME_MAX).keepalives_interval(CONNECT_TIME_MAX);
    config.keepalives_retries(3).tcp_user_timeout(CONNECT_TIME_MAX * 3);
    let (client, connection) =
        config.connect(MakeRustlsConnect::new(tls)).await.map_err(advised)?;
    // It ends with the client. What goes wrong, the client says, too.
    tokio::spawn(async move { drop(connection.await) });
    Ok(client)
}

/// The client library tells a failed TLS handshake from other errors only by its text.
fn advised(error: tokio_postgres::Error) -> Error {
    if !error.to_string().contains("TLS handshake") {
        return error.into();
    }
    let cause = error.source().map(ToString::to_string).unwrap_or_default();
    Error::Database(format!("is not trusted: {cause}; {TLS_ADVICE}"))
}

pub(crate) async fn begin(client: &mut Client) -> Result<Transaction<'_>, Error> {
    let transaction = client.transaction().await?;
    transaction.batch_execute(TIMEOUTS).await?;
    Ok(transaction)
}

/// Makes the tables, or brings those of an older version to this one.
pub(crate) async fn prepare(client: &mut Client, declared: &[Declaration]) -> Result<(), Error> {
    let row = client.query_typed_one("SHOW server_encoding", &[]).await?;
    let encoding: String = row.get(0);
    if !["UTF8", "UTF-8"].contains(&encoding.to_uppercase().as_str()) {
        return Err(Error::Encoding(encoding));
    }
    let has_schema = "SELECT EXISTS (SELECT 1 FROM information_schema.schemata
                      WHERE schema_name = 'tandem'),
                      EXISTS (SELECT 1 FROM information_schema.tables
                      WHERE table_schema = 'tandem' AND table_name = 'copy')";
    let row = client.query_typed_one(has_schema, &[]).await?;
    let (has_schema, has_tables): (bool, bool) = (row.get(0), row.get(1));
    let mut hasher = DefaultHasher::new();
    hasher.write(format!("{LAYOUT} {declared:?}").as_bytes());
    let digest = hasher.finish().to_string();
    if has_tables && (layout(client).await? > LAYOUT || is_declared(client, &digest).await?) {
        return Ok(());
    }
    let transaction = begin(client).await?;
    // Other nodes do the same at this moment.
    transaction.batch_execute("SELECT pg_advisory_xact_lock(8432101)").await?;
    if !has_schema {
        transaction.batch_execute("CREATE SCHEMA IF NOT EXISTS tandem").await?;
    }
    transaction.batch_execute(OWN).await?;
    if !has_tables {
        transaction.batch_execute(crate::expiry::NOTHING_IS_EXEMPT).await?;
    }
    for part in declared {
        for table in part.tables {
            make(&transaction, table).await?;
        }
        transaction.batch_execute(part.views).await?;
        if let Some(Removals { name, .. }) = &part.removals {
            let mark = "INSERT INTO tandem.mark VALUES ($1, -1, '', now()) ON CONFLICT DO NOTHING";
            transaction.execute_typed(mark, &[(name, Type::TEXT)]).await?;
        }
    }
    let mark = "INSERT INTO tandem.mark VALUES ('declared', -1, $1, now()) ON CONFLICT (name) DO UPDATE SET place = $1";
    transaction.execute_typed(mark, &[(&digest, Type::TEXT)]).await?;
    let done = "UPDATE tandem.copy SET layout = $1 WHERE layout < $1";
    transaction.execute_typed(done, &[(&LAYOUT, Type::INT4)]).await?;
    transaction.commit().await?;
    tracing::info!(layout = LAYOUT, "the tables of the copy are there");
    Ok(())
}

/// Whether the tables and views were made from the declarations with this digest.
async fn is_declared(client: &Client, digest: &str) -> Result<bool, Error> {
    let text = "SELECT 1 FROM tandem.mark WHERE name = 'declared' AND place = $1";
    Ok(!client.query_typed(text, &[(&digest, Type::TEXT)]).await?.is_empty())
}

async fn layout(client: &Client) -> Result<i32, Error> {
    Ok(client.query_typed_one("SELECT layout FROM tandem.copy", &[]).await?.get(0))
}

/// A table with all its columns. One that lacked some is copied anew, over what is there.
async fn make(to: &Transaction<'_>, table: &Table) -> Result<(), Error> {
    let Table { name, key, by_time, columns, .. } = table;
    let says = table.says.replace('\'', "''");
    let known = "SELECT column_name::text FROM information_schema.columns
                 WHERE table_schema = 'tandem' AND table_name = $1";
    let known = to.query_typed(known, &[(name, Type::TEXT)]).await?;
    let known: Vec<String> = known.iter().map(|row| row.get(0)).collect();
    let mut text = String::new();
    if known.is_empty() {
        let columns: Vec<String> = columns
            .iter()
            .map(|column| format!("{} {}", column.name, column.kind.name()))
            .collect();
        let columns = columns.join(", ");
        let _ = write!(
            text,
            "CREATE TABLE tandem.{name} (log_index bigint NOT NULL, {columns}, PRIMARY KEY ({key}));
             CREATE INDEX ON tandem.{name} ({by_time}); COMMENT ON TABLE tandem.{name} IS '{says}';
             COMMENT ON COLUMN tandem.{name}.log_index IS 'The place in the log';"
        );
    }
    for column in columns.iter().filter(|column| !known.iter().any(|name| name == column.name)) {
        let (its, kind, says) = (column.name, column.kind.name(), column.says.replace('\'', "''"));
        if !known.is_empty() {
            let _ = write!(text, "ALTER TABLE tandem.{name} ADD COLUMN {its} {kind};");
        }
        let _ = write!(text, "COMMENT ON COLUMN tandem.{name}.{its} IS '{says}';");
    }
    if !text.is_empty() {
        let _ = write!(
            text,
            "INSERT INTO tandem.mark VALUES ('{name}', -1, '', now())
             ON CONFLICT (name) DO UPDATE SET log_index = -1, place = '';"
        );
        to.batch_execute(&text).await?;
    }
    Ok(())
}

/// How the copy stands.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Standing {
    /// Whether it is this node's turn.
    pub(crate) is_ours: bool,
    /// The highest place in the log that anything here comes from.
    pub(crate) index: i64,
    /// Seconds since it was complete, and since anything happened.
    pub(crate) behind: f64,
    pub(crate) still: f64,
    /// Up to where it was complete then.
    pub(crate) copied: i64,
}

/// Takes or keeps the turn if nobody else has it, and says how the copy stands. `applied` is up to where
/// this node has the log: one that has less than the database has nothing to add.
pub(crate) async fn turn(client: &Client, node: i64, applied: i64) -> Result<Standing, Error> {
    let found = layout(client).await?;
    if found > LAYOUT {
        return Err(Error::Newer(found));
    }
    let take = "UPDATE tandem.copy SET node = $1, turn_ends = now() + $2 * interval '1 second'
                WHERE (node = $1 OR turn_ends < now())
                AND NOT EXISTS (SELECT 1 FROM tandem.mark WHERE log_index > $3)";
    let values: [(&(dyn tokio_postgres::types::ToSql + Sync), Type); 3] =
        [(&node, Type::INT8), (&TURN_SECONDS, Type::INT4), (&applied, Type::INT8)];
    let is_ours = client.execute_typed(take, &values).await? == 1;
    let ask = "SELECT (SELECT max(log_index) FROM tandem.mark), log_index,
                 extract(epoch FROM now() - whole_at)::float8,
                 extract(epoch FROM now() - greatest(whole_at,
                   (SELECT max(moved_at) FROM tandem.mark)))::float8
               FROM tandem.copy";
    let row = client.query_typed_one(ask, &[]).await?;
    Ok(Standing {
        is_ours,
        index: row.get(0),
        copied: row.get(1),
        behind: row.get(2),
        still: row.get(3),
    })
}

/// Notes that everything up to `applied` is here, after a round that began at `copied`. If the database was restored during
/// the round, it keeps its older index, so that the next round repeats the erasures since then.
pub(crate) async fn whole(
    client: &Client,
    node: i64,
    copied: i64,
    applied: i64,
) -> Result<(), Error> {
    let text = "UPDATE tandem.copy SET log_index = $3, whole_at = now() WHERE node = $1 AND log_index = $2";
    client
        .execute_typed(text, &[(&node, Type::INT8), (&copied, Type::INT8), (&applied, Type::INT8)])
        .await?;
    Ok(())
}

/// Has all tables copied again, over what is there, unless that was done for this repair or a later one.
pub(crate) async fn copy_again(client: &Client, repaired: u64) -> Result<(), Error> {
    let text = "WITH new AS (
                  INSERT INTO tandem.mark VALUES ('repaired', -1, $1, now()) ON CONFLICT (name)
                  DO UPDATE SET place = $1 WHERE mark.place::bigint < $1::bigint RETURNING 1)
                UPDATE tandem.mark SET log_index = -1, place = ''
                WHERE name NOT IN ('repaired', 'declared', 'expires from') AND EXISTS (SELECT 1 FROM new)";
    client.execute_typed(text, &[(&repaired.to_string(), Type::TEXT)]).await?;
    Ok(())
}

/// Up to where a table is copied.
pub(crate) async fn mark(client: &Client, name: &str) -> Result<Mark, Error> {
    let text = "SELECT log_index, place FROM tandem.mark WHERE name = $1";
    let row = client.query_typed_one(text, &[(&name, Type::TEXT)]).await?;
    Ok(Mark { index: row.get(0), place: row.get(1) })
}

/// Moves a mark from where it was believed to be. False if another node has moved it meanwhile: then
/// the transaction must come to nothing.
async fn move_mark(
    to: &Transaction<'_>,
    name: &str,
    from: &Mark,
    mark: &Mark,
) -> Result<bool, Error> {
    let text = "UPDATE tandem.mark SET log_index = $4, place = $5, moved_at = now()
                WHERE name = $1 AND log_index = $2 AND place = $3";
    let values: [(&(dyn tokio_postgres::types::ToSql + Sync), Type); 5] = [
        (&name, Type::TEXT),
        (&from.index, Type::INT8),
        (&from.place, Type::TEXT),
        (&mark.index, Type::INT8),
        (&mark.place, Type::TEXT),
    ];
    Ok(to.execute_typed(text, &values).await? == 1)
}

/// Writes the rows behind a mark, with the mark. False if that is not where the table is any more:
/// nothing was written.
pub(crate) async fn write(
    client: &mut Client,
    table: &Table,
    from: &Mark,
    batch: &Batch,
) -> Result<bool, Error> {
    let Table { name, key, columns, .. } = table;
    let transaction = begin(client).await?;
    // First of all, so that another node waits here and then sees it.
    if !move_mark(&transaction, name, from, &batch.mark).await? {
        return Ok(false);
    }
    let names: Vec<&str> =
        ["log_index"].into_iter().chain(columns.iter().map(|column| column.name)).collect();
    let new: Vec<String> = names.iter().map(|name| format!("{name} = EXCLUDED.{name}")).collect();
    let (names, new) = (names.join(", "), new.join(", "));
    let text = format!(
        "INSERT INTO tandem.{name} ({names})
         SELECT {names} FROM json_populate_recordset(NULL::tandem.{name}, $1::json)
         ON CONFLICT ({key}) DO UPDATE SET {new}"
    );
    transaction.execute_typed(&text, &[(&batch.rows, Type::TEXT)]).await?;
    transaction.commit().await?;
    Ok(true)
}

/// Messages that nobody has handled, as far as the database knows.
pub(crate) async fn waiting(client: &Client) -> Result<Vec<String>, Error> {
    let text = "SELECT recording FROM tandem.message WHERE handled_at IS NULL";
    let rows = client.query_typed(text, &[]).await?;
    Ok(rows.iter().map(|row| row.get(0)).collect())
}

/// Notes who handled messages.
pub(crate) async fn handled(client: &Client, messages: &str) -> Result<(), Error> {
    let text = "UPDATE tandem.message AS its
                SET handled_at = said.handled_at, handled_by = said.handled_by
                FROM json_populate_recordset(NULL::tandem.message, $1::json) AS said
                WHERE its.recording = said.recording";
    client.execute_typed(text, &[(&messages, Type::TEXT)]).await?;
    Ok(())
}

/// Deletes rows that were removed at the centre. False as for [`write`].
pub(crate) async fn remove(
    client: &mut Client,
    removals: Removals,
    gone: &[String],
    (from, mark): (&Mark, &Mark),
) -> Result<bool, Error> {
    let transaction = begin(client).await?;
    if !move_mark(&transaction, removals.name, from, mark).await? {
        return Ok(false);
    }
    transaction.execute_typed(removals.delete, &[(&gone, Type::TEXT_ARRAY)]).await?;
    transaction.commit().await?;
    Ok(true)
}
