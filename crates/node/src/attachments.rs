//! The bytes of attachments and prompts: in the file store, or in the rows until they are migrated.
//!
//! Checks no rights.

use std::sync::{Arc, Weak};
use std::time::Duration;

use anyhow::{Context as _, ensure};
use tandem_files::{FileError, Files};
use tandem_protocol::error::ErrorBody;
use tandem_records::file_migration::{self, FileMigration, Moved, Source};
use tandem_records::prompts::{self, Content};
use tandem_store::files::{self, StoredFile};
use tandem_store::{Reader, json};
use tokio::task::spawn_blocking;

use crate::node::Node;

/// The cluster version from which new files go into the file store.
pub const STORE_SINCE_VERSION: u8 = 5;

/// How often the job leader looks for files to migrate.
const LOOK_EVERY: Duration = Duration::from_secs(2);

/// The content of an attachment or upload. The rows come first: a file leaves them only when the store has it.
///
/// # Errors
/// `not-found` if it is lost. Any other error may pass.
pub async fn read(records: &Reader, store: &Arc<Files>, hash: &str) -> Result<Vec<u8>, ErrorBody> {
    let asked = hash.to_owned();
    if let Some((_, content)) = records.ask(move |from| files::content(from, &asked)).await? {
        return Ok(content);
    }
    store.get(hash.parse().map_err(|_| files::file_gone())?).await.map_err(|error| {
        if let FileError::Lost | FileError::Key(_) = error {
            return error.into();
        }
        tracing::warn!(file = hash, %error, "a file cannot be read");
        files::file_unreachable()
    })
}

/// The WAV file of an uploaded prompt, if there is one.
///
/// # Errors
/// As [`read`].
pub async fn read_prompt(
    records: &Reader,
    store: &Arc<Files>,
    name: &str,
) -> Result<Option<Vec<u8>>, ErrorBody> {
    let name = name.to_owned();
    Ok(match records.ask(move |from| prompts::content(from, &name)).await? {
        Some(Content::File(hash)) => Some(read(records, store, &hash).await?),
        Some(Content::Bytes(bytes)) => Some(bytes),
        None => None,
    })
}

/// Stores a file that a channel has received, so that a message can attach it.
///
/// # Errors
/// The file store or the log cannot take it now.
pub async fn store(node: &Node, content: Vec<u8>) -> anyhow::Result<StoredFile> {
    let (file, content) = spawn_blocking(move || (StoredFile::of(&content), content)).await?;
    if node.version() >= STORE_SINCE_VERSION {
        node.file_store.put(content).await?;
        node.execute::<files::Files>(&file.in_store()).await?;
    } else {
        for part in file.parts(&content) {
            node.execute::<files::Files>(&part).await?;
        }
    }
    Ok(file)
}

/// Starts the migration whenever the rows have bytes that belong in the file store.
pub(crate) async fn start_migrations(node: Weak<Node>) {
    loop {
        tokio::time::sleep(LOOK_EVERY).await;
        let Some(node) = node.upgrade() else { return };
        if node.version() >= STORE_SINCE_VERSION
            && node.is_job_leader()
            && node.ask(file_migration::is_due).await.unwrap_or_default()
            && let Err(error) = node.execute::<FileMigration>(&()).await
        {
            tracing::info!(%error, "the migration of files has to wait");
        }
    }
}

/// Stores the files of the migration's next step. Fails unless each of them is safe then.
pub(crate) async fn prepare_migration(node: &Node) -> anyhow::Result<Vec<u8>> {
    let (records, store, mut moved) = (&node.records, &node.file_store, Moved::new());
    for source in node.ask(file_migration::next).await? {
        let content = match &source {
            Source::Attachment(hash) => Some(read(records, store, hash).await?),
            Source::Prompt(name, _) => read_prompt(records, store, name).await?,
        };
        let content = content.context("a prompt was deleted just now")?;
        let (file, content) = spawn_blocking(move || (StoredFile::of(&content), content)).await?;
        if let Source::Attachment(hash) = &source {
            ensure!(
                file.hash == *hash,
                "file {hash} is damaged in the records of node {}",
                node.id.0
            );
        }
        ensure!(store.put(content).await?.is_safe, "no second node takes a copy of the files");
        moved.push((source, file));
    }
    Ok(json(&moved).into_bytes())
}
