//! The recorded prompts that were uploaded for all nodes, as files of this one.
//!
//! They come with the records, which every node has; here they are laid where prompts are read from. The
//! folder is made anew from the records whenever they differ, so losing it loses nothing.
//!
//! They go through the log, unlike recordings: a prompt is a minute of sound at most and rare, and must
//! be on every node before the first caller hears it, also on one that was down.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::Weak;
use std::{fs, io};

use rusqlite::Connection;
use tandem_center::Index;
use tandem_protocol::error::Unavailable;
use tandem_records::prompts;

use crate::node::Node;

/// Where they are, in a data directory.
pub fn folder(data: &Path) -> PathBuf {
    data.join("prompts")
}

/// Follows the records for as long as the node is there.
pub async fn follow(node: Weak<Node>) {
    let mut laid = BTreeMap::new();
    let Some(mut entries) = node.upgrade().map(|node| node.events.entries()) else { return };
    while entries.changed().await.is_ok() {
        let Some(node) = node.upgrade() else { return };
        let (folder, before) = (folder(&node.config.node.data), laid.clone());
        match node.ask(move |from| lay(from, &folder, before)).await {
            Ok(now) => laid = now,
            Err(Unavailable::Stopping) => return,
            Err(error) => tracing::warn!(%error, "uploaded prompts are not laid down"),
        }
    }
}

/// Writes what is new and removes what is gone; answers what is there, with its index.
fn lay(
    from: &Connection,
    folder: &Path,
    mut laid: BTreeMap<String, Index>,
) -> rusqlite::Result<BTreeMap<String, Index>> {
    let wanted: BTreeMap<String, Index> =
        prompts::list(from)?.into_iter().map(|prompt| (prompt.name, prompt.index)).collect();
    let warn = |name: &str, error: &io::Error| {
        tracing::error!(name, %error, "an uploaded prompt cannot be written");
    };
    if laid.is_empty() {
        // A former life of this node may have left some that are gone since.
        for file in fs::read_dir(folder).into_iter().flatten().flatten() {
            laid.insert(file.file_name().to_string_lossy().into_owned(), 0);
        }
    }
    for name in laid.keys().filter(|name| !wanted.contains_key(*name)) {
        if let Err(error) = fs::remove_file(folder.join(name)) {
            warn(name, &error);
        }
    }
    for (name, _) in wanted.iter().filter(|(name, index)| laid.get(*name) != Some(*index)) {
        let Some(file) = prompts::file(from, name)? else { continue };
        let place = folder.join(name);
        let draft = folder.join(format!("{name}.new"));
        let write = || {
            fs::create_dir_all(folder)?;
            fs::write(&draft, file)?;
            fs::rename(&draft, &place)
        };
        if let Err(error) = write() {
            warn(name, &error);
        }
    }
    Ok(wanted)
}
