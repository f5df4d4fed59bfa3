//! Reads a centre's state and its published configuration from a data folder, without changing it.

use std::path::{Path, PathBuf};

use anyhow::{Context as _, anyhow, bail};
use tandem_center::objects::Objects;
use tandem_center::{Center, Command, Millis};
use tandem_cluster::replay::Replay;
use tandem_cluster::shared::directory::SharedDirectory;
use tandem_records::audit::offline::Places;
use tandem_settings::config::Config;

/// On shared storage, the data is in the folder of whichever machine holds it.
pub(super) fn current_folder(data: &Path) -> PathBuf {
    let below = SharedDirectory::is_one(data).then(|| std::fs::read_dir(data).ok()).flatten();
    let mut below = below.into_iter().flatten().flatten().map(|entry| entry.path());
    below.find(|folder| Places::of(folder).replica.exists()).unwrap_or_else(|| data.to_owned())
}

/// The state after the last committed command. None if no node has run there.
pub(super) fn center(data: &Path) -> anyhow::Result<Option<Center>> {
    let (replica, unread) =
        (Places::of(data).replica, || format!("{} cannot be read", data.display()));
    if !replica.try_exists().with_context(unread)? {
        return Ok(None);
    }
    let scratch = tempfile::tempdir().context("no room for a copy of the log")?;
    let log = Replay::open(&replica, &scratch.path().join("log")).with_context(unread)?;
    let mut center = Center::load(log.state()).with_context(unread)?;
    let mut unreadable = None;
    log.entries(log.committed().min(log.last()), |entry| match Command::decode(&entry.data) {
        Ok(command) => {
            center.begin(entry.data.first().copied().unwrap_or_default());
            // A rejected command changes nothing.
            drop(center.apply_alike(entry.index, Millis(entry.at), command));
        }
        Err(_) => unreadable = unreadable.or(Some(entry.index)),
    })?;
    if let Some(index) = unreadable {
        bail!("command {index} in {} cannot be read", data.display());
    }
    Ok(Some(center))
}

/// The node's file with the published sections. None while the file is in force.
pub(super) fn published(of_file: &Config, center: &Center) -> anyhow::Result<Option<Config>> {
    let published = center.published();
    if published.is_none() || of_file.is_witness() {
        return Ok(None);
    }
    let read = if published.has_objects_in_force() {
        of_file.with_objects(&Objects::default(), &published.objects, false)
    } else {
        of_file.with_held(&published.text.0)
    };
    read.map(Some).map_err(|problems| {
        let problems = Vec::from_iter(problems.iter().map(ToString::to_string));
        anyhow!("the published configuration is not valid:\n{}", problems.join("\n"))
    })
}
