//! Runs queries on the rows of one node, on threads that may block and within a time limit.

use std::any::Any;
use std::fmt;
use std::marker::PhantomData;
use std::path::{Path, PathBuf};
use std::pin::Pin;
use std::sync::{Arc, Mutex, PoisonError};
use std::task::{Context, Poll};
use std::time::Duration;

use rusqlite::{Connection, ErrorCode, InterruptHandle, OpenFlags};
use tandem_cluster::records::{quarantine, statements};
use tandem_protocol::error::Unavailable;
use tokio::sync::oneshot;

/// How long a query may take. Past it, it is stopped and answered with an error.
pub const QUERY_TIME_MAX: Duration = Duration::from_secs(10);

/// How long a query waits for a writer. Writers hold the file for milliseconds.
const BUSY_WAIT: Duration = Duration::from_secs(2);

/// Connections that a reader keeps between queries.
const IDLE_MAX: usize = 8;

/// Reads the records of one node, with a connection of its own for each query.
#[derive(Debug, Clone)]
pub struct Reader {
    pub(crate) file: PathBuf,
    /// Idle connections. A new one reads the whole schema, which takes longer than most queries.
    idle: Arc<Mutex<Vec<Connection>>>,
    /// See [`Self::take_damage`].
    pub(crate) damage: Arc<Mutex<Option<String>>>,
}

// The program has hundreds of queries. With their types erased, the tasks that run them are compiled once.
type Value = Box<dyn Any + Send>;
type Question = Box<dyn FnOnce(&Connection) -> rusqlite::Result<Value> + Send>;
type Running<'a> = Pin<Box<dyn Future<Output = Result<Value, Unavailable>> + Send + 'a>>;

/// The result of a query, which starts when this is awaited.
#[must_use = "a query runs only when it is awaited"]
pub struct Asking<'a, T>(Running<'a>, PhantomData<fn() -> T>);

impl<T: 'static> Future for Asking<'_, T> {
    type Output = Result<T, Unavailable>;

    fn poll(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Self::Output> {
        let answer = self.0.as_mut().poll(context);
        answer.map_ok(|value| *value.downcast().expect("the query returns this type"))
    }
}

impl<T> fmt::Debug for Asking<'_, T> {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("Asking")
    }
}

impl Reader {
    /// For the file that the replica writes.
    pub fn new(file: &Path) -> Self {
        Self { file: file.into(), idle: Arc::default(), damage: Arc::default() }
    }

    /// For the node with this data directory.
    #[must_use]
    pub fn of_node(data: &Path) -> Self {
        Self::new(&data.join("replica").join("records.sqlite"))
    }

    /// The file.
    #[must_use]
    pub fn file(&self) -> &Path {
        &self.file
    }

    /// Whether the rows must not be used, because they are damaged or differ from those of other nodes.
    #[must_use]
    pub fn is_quarantined(&self) -> bool {
        quarantine::reason(&self.file).is_some()
    }

    /// A connection that changes nothing. It also reads quarantined rows.
    ///
    /// # Errors
    /// The file cannot be opened.
    pub fn connect(&self) -> rusqlite::Result<Connection> {
        let flags = OpenFlags::SQLITE_OPEN_READ_ONLY | OpenFlags::SQLITE_OPEN_NO_MUTEX;
        let mut connection = Connection::open_with_flags(&self.file, flags)?;
        statements::watch(&mut connection)?;
        connection.busy_timeout(BUSY_WAIT)?;
        keep_statements(&connection)?;
        Ok(connection)
    }

    /// Runs a query on this thread and without a time limit, over an idle connection if there is one. It also reads quarantined rows.
    ///
    /// # Errors
    /// The file cannot be opened, or the query fails.
    pub fn ask_blocking<T>(
        &self,
        question: impl FnOnce(&Connection) -> rusqlite::Result<T>,
    ) -> rusqlite::Result<T> {
        let idle = || self.idle.lock().unwrap_or_else(PoisonError::into_inner);
        // A machine that takes over a shared disk renames the folder. Open connections then have abandoned rows.
        let left = if self.file.exists() { idle().pop() } else { None };
        let connection = left.map_or_else(|| self.connect(), Ok)?;
        let answer = question(&connection);
        if answer.is_ok() && connection.is_autocommit() && idle().len() < IDLE_MAX {
            idle().push(connection);
        }
        answer
    }

    /// Runs a query on a thread that may block, for at most [`QUERY_TIME_MAX`].
    ///
    /// # Errors
    /// The records cannot be read, or not in time.
    pub fn ask<T: Send + 'static>(
        &self,
        question: impl FnOnce(&Connection) -> rusqlite::Result<T> + Send + 'static,
    ) -> Asking<'_, T> {
        self.ask_within(QUERY_TIME_MAX, question)
    }

    /// The same, for at most `limit`.
    ///
    /// # Errors
    /// The records cannot be read, or not in time.
    pub fn ask_within<T: Send + 'static>(
        &self,
        limit: Duration,
        question: impl FnOnce(&Connection) -> rusqlite::Result<T> + Send + 'static,
    ) -> Asking<'_, T> {
        Asking(self.start(limit, Box::new(|db| Ok(Box::new(question(db)?)))), PhantomData)
    }

    fn start(&self, limit: Duration, question: Question) -> Running<'_> {
        Box::pin(self.run(limit, question))
    }

    async fn run(&self, limit: Duration, question: Question) -> Result<Value, Unavailable> {
        if self.is_quarantined() {
            return Err(Unavailable::Quarantined);
        }
        let reader = self.clone();
        let (sender, begins) = oneshot::channel::<InterruptHandle>();
        // A separate task, because the query must be stopped even if the caller has gone.
        let watch = tokio::spawn(async move {
            // If the file could not be opened, there is no query to stop.
            let Ok(stop) = begins.await else { return };
            tokio::time::sleep(limit).await;
            stop.interrupt();
        });
        let work = tokio::task::spawn_blocking(move || {
            reader.ask_blocking(|connection| {
                drop(sender.send(connection.get_interrupt_handle()));
                let answer = question(connection);
                watch.abort();
                answer
            })
        });
        let answer = work.await.map_err(|_| Unavailable::Stopping)?;
        answer.map_err(|error| {
            if let rusqlite::Error::ToSqlConversionFailure(cause) = &error
                && let Some(unavailable) = cause.downcast_ref::<Unavailable>()
            {
                return *unavailable;
            }
            if error.sqlite_error_code() == Some(ErrorCode::OperationInterrupted) {
                tracing::warn!("a query of the records took too long");
                return Unavailable::Slow;
            }
            tracing::error!(%error, "the records cannot be read");
            self.note_failure(error);
            Unavailable::Store
        })
    }
}

/// By default, SQLite compiles a statement again whenever a value is bound that might allow a better plan: a limit, or anything in
/// a table with a partial index. That takes longer than most queries. So a plan never depends on the values, and a query that wants a
/// partial index must spell out its condition.
fn keep_statements(connection: &Connection) -> rusqlite::Result<()> {
    connection.set_prepared_statement_cache_capacity(256);
    connection
        .set_db_config(rusqlite::config::DbConfig::SQLITE_DBCONFIG_ENABLE_QPSG, true)
        .map(drop)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_query_is_compiled_once_whatever_its_values() {
        let file = std::env::temp_dir().join(format!("tandem-compiled-{}", std::process::id()));
        Connection::open(&file).unwrap().execute_batch("CREATE TABLE t AS SELECT 7").unwrap();
        let db = Reader::new(&file).connect().unwrap();
        let mut query = db.prepare("SELECT * FROM t LIMIT ?1").unwrap();
        assert_eq!([0, 1].map(|limit| query.exists([limit]).unwrap()), [false, true]);
        assert_eq!(query.get_status(rusqlite::StatementStatus::RePrepare), 0);
        std::fs::remove_file(&file).unwrap();
    }

    #[tokio::test]
    async fn a_file_that_was_taken_away_is_not_read_through_an_idle_connection() {
        let file = std::env::temp_dir().join(format!("tandem-reader-{}", std::process::id()));
        Connection::open(&file).unwrap().execute_batch("CREATE TABLE t AS SELECT 7").unwrap();
        let reader = Reader::new(&file);
        let read = |db: &Connection| db.query_row("SELECT * FROM t", [], |row| row.get::<_, u8>(0));
        assert_eq!(reader.ask(read).await.ok(), Some(7));
        std::fs::remove_file(&file).unwrap();
        assert!(matches!(reader.ask(read).await, Err(Unavailable::Store)));
    }
}
