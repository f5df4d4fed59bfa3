//! The table `tandem_archive.call`, and the transactions that change it.
//!
//! A node that has lost its job may still write late, so each change is safe in any order: a body only replaces an older one,
//! an erasure cannot be undone by an older body, and only calls that have expired for good are deleted.

use std::collections::HashMap;
use std::time::Duration;

use tandem_history::database::{self, Error};
use tandem_postgres_address::Target;
use tandem_records::archive::{Body, Change, Stored};
use tokio::time::timeout;
use tokio_postgres::types::Type;
use tokio_postgres::{Client, Transaction};

/// How long one transaction may take, waiting for a synchronous standby included.
const TRANSACTION_TIMEOUT: Duration = Duration::from_secs(60);

const CREATE: &str = "
SELECT pg_advisory_xact_lock(8432102);
CREATE SCHEMA IF NOT EXISTS tandem_archive;
CREATE TABLE IF NOT EXISTS tandem_archive.call (
    call text COLLATE \"C\" PRIMARY KEY, as_of bigint NOT NULL, digest bigint NOT NULL,
    is_erased boolean NOT NULL, body bytea NOT NULL);
COMMENT ON TABLE tandem_archive.call IS 'The only copy of calls that have left the nodes. Back it up, and never change it by hand';";

/// Local to the transaction, for poolers. A commit must be on disk, and on the synchronous standbys if there are any.
const SETTINGS: &str = "
SET LOCAL client_min_messages = warning; SET LOCAL statement_timeout = '30s';
SET LOCAL idle_in_transaction_session_timeout = '30s';
SELECT set_config('synchronous_commit', 'on', true) WHERE current_setting('synchronous_commit') <> 'remote_apply'";

/// A database whose commits survive a crash says true.
const IS_DURABLE: &str = "SELECT current_setting('fsync')::boolean AND relpersistence = 'p'
                          FROM pg_class WHERE oid = 'tandem_archive.call'::regclass";

/// A body only replaces one that was read earlier in the log. After the cluster was restored that may be none, but then the
/// same body is usually there already.
const STORE: &str = "
INSERT INTO tandem_archive.call AS its SELECT id, $1, digest, false, body FROM unnest($2, $3, $4) AS new (id, digest, body)
ON CONFLICT (call) DO UPDATE SET as_of = greatest(its.as_of, $1), digest = EXCLUDED.digest, is_erased = false, body = EXCLUDED.body
WHERE its.as_of <= $1 OR its.digest = EXCLUDED.digest AND NOT its.is_erased
RETURNING call, digest";

/// A connection that changes the table.
#[derive(Debug)]
pub(crate) struct Table(Client);

async fn in_time<T>(work: impl Future<Output = Result<T, Error>>) -> Result<T, Error> {
    let late =
        || Error::Database(format!("has not answered for {} s", TRANSACTION_TIMEOUT.as_secs()));
    timeout(TRANSACTION_TIMEOUT, work).await.unwrap_or_else(|_| Err(late()))
}

async fn begin(client: &mut Client) -> Result<Transaction<'_>, Error> {
    let transaction = client.transaction().await?;
    transaction.batch_execute(SETTINGS).await?;
    Ok(transaction)
}

/// Those of these calls that the table has.
pub(crate) async fn fetch(client: &Client, calls: &[String]) -> Result<Vec<Stored>, Error> {
    let text = "SELECT call, digest, is_erased, body FROM tandem_archive.call WHERE call = ANY($1)";
    let rows = client.query_typed(text, &[(&calls, Type::TEXT_ARRAY)]).await?;
    let stored = |row: &tokio_postgres::Row| {
        let (call, digest, is_erased) = (row.try_get(0)?, row.try_get(1)?, row.try_get(2)?);
        Ok(Stored { call, digest, is_erased, body: row.try_get(3)? })
    };
    rows.iter().map(stored).collect()
}

impl Table {
    /// Connects, and creates the table if it is missing.
    pub(crate) async fn open(target: &Target) -> Result<Self, Error> {
        in_time(async {
            let mut client = database::connect(target).await?;
            let is_missing = "SELECT to_regclass('tandem_archive.call') IS NULL";
            if client.query_typed_one(is_missing, &[]).await?.get::<_, bool>(0) {
                let transaction = begin(&mut client).await?;
                transaction.batch_execute(CREATE).await?;
                transaction.commit().await?;
            }
            Ok(Self(client))
        })
        .await
    }

    /// Stores bodies that were read at this log index. Returns the calls that the table now has durably, with their digests.
    pub(crate) async fn store(
        &mut self,
        as_of: i64,
        bodies: &[Stored],
    ) -> Result<Vec<(String, i64)>, Error> {
        let calls = Vec::from_iter(bodies.iter().map(|of| of.call.as_str()));
        let digests = Vec::from_iter(bodies.iter().map(|of| of.digest));
        let bytes = Vec::from_iter(bodies.iter().map(|of| of.body.as_slice()));
        in_time(async {
            let transaction = begin(&mut self.0).await?;
            if !transaction.query_typed_one(IS_DURABLE, &[]).await?.get::<_, bool>(0) {
                let why =
                    "would lose calls in a crash: fsync is off, or the archive's table is unlogged";
                return Err(Error::Database(why.into()));
            }
            let rows = transaction
                .query_typed(
                    STORE,
                    &[
                        (&as_of, Type::INT8),
                        (&calls, Type::TEXT_ARRAY),
                        (&digests, Type::INT8_ARRAY),
                        (&bytes, Type::BYTEA_ARRAY),
                    ],
                )
                .await?;
            transaction.commit().await?;
            Ok(Vec::from_iter(rows.iter().map(|row| (row.get(0), row.get(1)))))
        })
        .await
    }

    /// Of those of these calls that are there and undamaged: the digest, and whether they were erased.
    pub(crate) async fn intact(
        &self,
        calls: &[String],
    ) -> Result<HashMap<String, (i64, bool)>, Error> {
        let text = "SELECT call, digest, is_erased FROM tandem_archive.call WHERE call = ANY($1)
                    AND (is_erased AND length(body) > 0 OR substring(sha256(body) FOR 8) = int8send(digest))";
        in_time(async {
            let rows = self.0.query_typed(text, &[(&calls, Type::TEXT_ARRAY)]).await?;
            Ok(rows.iter().map(|row| (row.get(0), (row.get(1), row.get(2)))).collect())
        })
        .await
    }

    /// Erases and deletes calls, as far as they are there. It may be repeated.
    pub(crate) async fn change(&mut self, changes: &[Change]) -> Result<(), Error> {
        let expired = changes.iter().filter(|change| change.pseudonym.is_none());
        let expired = Vec::from_iter(expired.map(|change| change.call.as_str()));
        in_time(async {
            let transaction = begin(&mut self.0).await?;
            let text = "DELETE FROM tandem_archive.call WHERE call = ANY($1)";
            transaction.execute_typed(text, &[(&expired, Type::TEXT_ARRAY)]).await?;
            for change in changes {
                erase(&transaction, change).await?;
            }
            Ok(transaction.commit().await?)
        })
        .await
    }
}

async fn erase(transaction: &Transaction<'_>, change: &Change) -> Result<(), Error> {
    let Change { call, index, pseudonym: Some(pseudonym) } = change else { return Ok(()) };
    let text = "SELECT body FROM tandem_archive.call WHERE call = $1 FOR UPDATE";
    let Some(row) = transaction.query_typed(text, &[(call, Type::TEXT)]).await?.pop() else {
        return Ok(());
    };
    // A damaged body may still name the person, so it is emptied. The next check counts it as missing.
    let erased = Body::decode(row.get(0))
        .and_then(|mut body| body.anonymise(pseudonym).ok().map(|()| body.encode()))
        .unwrap_or_default();
    let text = "UPDATE tandem_archive.call SET body = $2, is_erased = true, as_of = greatest(as_of, $3) WHERE call = $1";
    transaction
        .execute_typed(text, &[(call, Type::TEXT), (&erased, Type::BYTEA), (index, Type::INT8)])
        .await?;
    Ok(())
}
