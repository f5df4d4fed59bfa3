//! The recorded prompts that were uploaded for all nodes, as files of this one.
//!
//! The rows name them, and the file store has each on two nodes. A caller cannot wait for another node, so every node
//! keeps all of them in the folder that prompts are played from. Losing that folder loses nothing.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};
use std::sync::Weak;
use std::time::Duration;

use anyhow::Context as _;
use tandem_center::Index;
use tandem_files::Hash;
use tandem_host::attachments::read_prompt;
use tandem_protocol::error::Unavailable;
use tandem_records::prompts::{self, Content};
use tokio::task::spawn_blocking;

use crate::node::Node;

/// The pause before a prompt is tried again that could not be fetched or written. Callers hear the old one meanwhile.
const RETRY_AFTER: Duration = Duration::from_secs(2);

/// The log index of the upload that each file in the folder is from.
type Written = BTreeMap<String, Index>;

/// Where they are, in a data directory.
pub fn folder(data: &Path) -> PathBuf {
    data.join("prompts")
}

/// Keeps the folder equal to the rows for as long as the node is there.
pub async fn follow(node: Weak<Node>) {
    let Some(own) = node.upgrade() else { return };
    let (mut entries, folder) = (own.events.entries(), folder(&own.config.node.data));
    drop(own);
    // Some of those from before the start may have been deleted since.
    let files = fs::read_dir(&folder).into_iter().flatten().flatten();
    let mut written: Written =
        files.map(|file| (file.file_name().to_string_lossy().into_owned(), 0)).collect();
    let mut failure = None;
    while entries.changed().await.is_ok() {
        let Some(node) = node.upgrade() else { return };
        let error = match update(&node, &folder, &mut written).await {
            Ok(()) => None,
            Err(error) if matches!(error.downcast_ref(), Some(Unavailable::Stopping)) => return,
            Err(error) => Some(format!("{error:#}")),
        };
        drop(node);
        if let Some(error) = error.as_ref().filter(|_| error != failure) {
            tracing::error!(error, "this node's uploaded prompts are not up to date");
        }
        failure = error;
        if failure.is_some() {
            tokio::time::sleep(RETRY_AFTER).await;
            entries.mark_changed();
        }
    }
}

/// Writes what is new and removes what is gone. One prompt that fails does not keep the others back.
async fn update(node: &Node, folder: &Path, written: &mut Written) -> anyhow::Result<()> {
    let listed = node.ask(prompts::list).await?;
    let wanted: Written = listed.into_iter().map(|prompt| (prompt.name, prompt.index)).collect();
    let mut changed: BTreeSet<String> = wanted.keys().chain(written.keys()).cloned().collect();
    changed.retain(|name| wanted.get(name) != written.get(name));
    let mut result = Ok(());
    for name in changed {
        match (write(node, folder, &name).await, wanted.get(&name)) {
            (Ok(()), Some(index)) => drop(written.insert(name, *index)),
            (Ok(()), None) => drop(written.remove(&name)),
            (Err(error), _) => result = result.and(Err(error.context(name))),
        }
    }
    result
}

/// Makes one file what the rows say.
async fn write(node: &Node, folder: &Path, name: &str) -> anyhow::Result<()> {
    let (place, draft) = (folder.join(name), folder.join(format!("{name}.new")));
    let (asked, had) = (name.to_owned(), tokio::fs::read(&place).await.ok());
    // After a restart the file is usually right already, and the nodes that store it may be down.
    if let Some(Content::File(hash)) = node.ask(move |from| prompts::content(from, &asked)).await?
        && had.is_some_and(|had| Hash::of(&had).to_string() == hash)
    {
        return Ok(());
    }
    let (content, folder) =
        (read_prompt(&node.records, &node.file_store, name).await?, folder.to_owned());
    let written = spawn_blocking(move || match content {
        Some(content) => {
            fs::create_dir_all(folder)?;
            fs::write(&draft, content)?;
            fs::rename(&draft, &place)
        }
        None => fs::remove_file(&place)
            .or_else(|error| if error.kind() == ErrorKind::NotFound { Ok(()) } else { Err(error) }),
    });
    written.await?.context("it cannot be written")
}
