//! The bytes of attachments and prompts: in the file store, or in the rows until they are migrated.
//!
//! Checks no rights.

use std::sync::Arc;

use tandem_files::{FileError, Files};
use tandem_protocol::error::ErrorBody;
use tandem_records::prompts::{self, Content};
use tandem_store::Reader;
use tandem_store::files::{self, StoredFile};
use tokio::task::spawn_blocking;

use crate::Host;

/// The content of an attachment or upload. The rows come first: a file leaves them only when the store has it.
///
/// # Errors
/// `not-found` if it is lost. Any other error may be temporary.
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
pub async fn store(node: &dyn Host, content: Vec<u8>) -> anyhow::Result<StoredFile> {
    let (file, content) = spawn_blocking(move || (StoredFile::of(&content), content)).await?;
    node.file_store().put(content).await?;
    node.execute::<files::Files>(&file.in_store()).await?;
    Ok(file)
}
