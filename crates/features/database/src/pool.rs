//! This node's connections to each database. A database that hangs delays no other.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use tandem_api::database_query::DatabaseQuery;
use tandem_postgres_address::Target;
use tandem_settings::config::Config;
use tokio::sync::Semaphore;
use tokio::time::{Instant, timeout_at};

use crate::settings::Database;
use crate::{Failure, Row, mysql, postgres};

/// Connections to one database. Further queries wait, within their own time.
const CONNECTIONS_MAX: usize = 8;

/// A connection that was idle for longer is not used again, because a firewall may have forgotten it.
const IDLE_MAX: Duration = Duration::from_secs(60);

/// By the ids in the node's file, which do not change while it runs.
#[derive(Default)]
pub(crate) struct Pools(Mutex<BTreeMap<String, Arc<Pool>>>);

struct Pool {
    target: Target,
    is_mysql: bool,
    places: Semaphore,
    idle: Mutex<Vec<(Instant, Connection)>>,
}

enum Connection {
    Postgres(tokio_postgres::Client),
    Mysql(mysql::Connection),
}

pub(crate) fn locked<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

impl Pools {
    /// The query's first row, or why there is no answer.
    pub(crate) async fn read(
        &self,
        config: &Config,
        query: &DatabaseQuery,
    ) -> Result<Option<Row>, String> {
        let database = config.all::<Database>().iter().find(|of| of.id.as_str() == query.database);
        let database = database.ok_or("this node's file has no such [[database]]")?;
        let pool = Arc::clone(locked(&self.0).entry(query.database.clone()).or_insert_with(|| {
            Arc::new(Pool {
                target: database.target(config),
                is_mysql: database.is_mysql(),
                places: Semaphore::new(CONNECTIONS_MAX),
                idle: Mutex::default(),
            })
        }));
        let deadline = Instant::now() + Duration::from_millis(query.timeout_ms.into());
        match timeout_at(deadline, pool.read(query, deadline)).await {
            // MySQL answers some stopped queries with a row.
            Ok(read) if Instant::now() < deadline => {
                read.map_err(|(Failure::Connection(why) | Failure::Query(why))| why)
            }
            Ok(_) | Err(_) => Err(format!("no answer within {} ms", query.timeout_ms)),
        }
    }
}

impl Pool {
    async fn read(&self, query: &DatabaseQuery, deadline: Instant) -> Result<Option<Row>, Failure> {
        let _place = self.places.acquire().await;
        if let Some(connection) = self.take_idle() {
            match self.read_on(connection, query, deadline).await {
                // The server may have restarted, and then the others are dead too.
                Err(Failure::Connection(_)) => locked(&self.idle).clear(),
                read => return read,
            }
        }
        let connection = match self.is_mysql {
            true => Connection::Mysql(mysql::connect(&self.target).await?),
            false => Connection::Postgres(postgres::connect(&self.target).await?),
        };
        self.read_on(connection, query, deadline).await
    }

    fn take_idle(&self) -> Option<Connection> {
        let mut idle = locked(&self.idle);
        idle.retain(|(since, _)| since.elapsed() < IDLE_MAX);
        idle.pop().map(|(_, connection)| connection)
    }

    async fn read_on(
        &self,
        mut connection: Connection,
        query: &DatabaseQuery,
        deadline: Instant,
    ) -> Result<Option<Row>, Failure> {
        // The server stops the query just after we give up. To it, 0 would mean no limit.
        let limit_ms = deadline.saturating_duration_since(Instant::now()).as_millis() + 10;
        let read = match &mut connection {
            Connection::Postgres(client) => postgres::read(client, query, limit_ms).await,
            Connection::Mysql(connection) => connection.read(query, limit_ms).await,
        };
        if !matches!(read, Err(Failure::Connection(_))) {
            locked(&self.idle).push((Instant::now(), connection));
        }
        read
    }
}
