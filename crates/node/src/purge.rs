//! After an erasure, removes its traces from this node's disk: files, spoken texts, the search index, the log and the database's free space.
//!
//! The file `purged` says which erasure this node has done that for, so one that was away or restarts catches up.

use std::sync::{Arc, PoisonError, Weak};
use std::time::{Duration, Instant};

use tandem_host::workers::rest;
use tandem_settings::clock::unix_ms;
use tandem_store::erasure::Purge;

use crate::node::Node;

/// How often the node checks for erasures. A purge begins at the second check that finds one, so that followers have the
/// entries before they are compacted.
const LOOK_EVERY: Duration = Duration::from_secs(2);

/// A purge reads the whole database, so the next one waits this many times as long as the last one took.
const REST_FACTOR: u32 = 10;

const RETRY_AFTER: Duration = Duration::from_secs(30);

const INDEX_TIMEOUT: Duration = Duration::from_secs(600);

/// The log index of an erasure, and that of the latest copy of the records from another node, which brings its free space along.
type Mark = (i64, i64);

/// The worker.
pub(crate) async fn run(node: Weak<Node>) {
    let mut pause = LOOK_EVERY;
    loop {
        rest(pause).await;
        let Some(node) = node.upgrade() else { return };
        let result = purge_if_due(&node).await;
        pause = result.as_ref().map_or(RETRY_AFTER, |took| LOOK_EVERY.max(*took * REST_FACTOR));
        *node.purge_failure.lock().unwrap_or_else(PoisonError::into_inner) =
            result.err().map(|error| format!("{error:#}"));
    }
}

/// Returns how long the purge took.
async fn purge_if_due(node: &Arc<Node>) -> anyhow::Result<Duration> {
    let file = node.records.file().with_file_name("purged");
    let done: Mark = std::fs::read(&file)
        .ok()
        .and_then(|text| serde_json::from_slice(&text).ok())
        .unwrap_or_default();
    let due = node.records.ask(move |db| {
        let received = "SELECT coalesce(sum(applied), 0) FROM tandem_received";
        Ok((Purge::after(db, done.0)?, db.query_row(received, [], |row| row.get(0))?))
    });
    // Records that cannot be read have an alarm of their own.
    let Ok((Purge { through, files }, received)) = due.await else { return Ok(Duration::ZERO) };
    if through == 0 || (through, received) == done {
        return Ok(Duration::ZERO);
    }
    node.forget_sip_traces();
    rest(LOOK_EVERY).await;
    let began = Instant::now();
    for (hash, at) in files {
        let age = Duration::from_millis(unix_ms().saturating_sub(at.cast_unsigned()));
        node.file_store.delete_erased(hash.parse()?, age).await?;
    }
    node.prompts.erase().await?;
    if !node.is_witness() {
        let search = Arc::clone(&node.search);
        node.records.ask_within(INDEX_TIMEOUT, move |db| Ok(search.purge(db))).await??;
    }
    node.replica.purge(through.cast_unsigned()).await.map_err(anyhow::Error::msg)?;
    std::fs::write(file, serde_json::to_vec(&(through, received))?)?;
    tracing::info!(through, took = ?began.elapsed(), "erased data is removed from the disk");
    Ok(began.elapsed())
}
