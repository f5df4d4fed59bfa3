//! Moves the bytes of attachments and prompts from the rows into the file store.

use std::sync::Weak;
use std::time::Duration;

use anyhow::{Context as _, ensure};
use tandem_host::attachments::{read, read_prompt};
use tandem_records::file_migration::{self, FileMigration, Moved, Source};
use tandem_store::files::StoredFile;
use tandem_store::json;
use tokio::task::spawn_blocking;

use crate::node::Node;

/// How often the job leader looks for files to migrate.
const LOOK_EVERY: Duration = Duration::from_secs(2);

/// Starts the migration whenever the rows have bytes that belong in the file store.
pub(crate) async fn start_migrations(node: Weak<Node>) {
    loop {
        tokio::time::sleep(LOOK_EVERY).await;
        let Some(node) = node.upgrade() else { return };
        if node.is_job_leader()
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
