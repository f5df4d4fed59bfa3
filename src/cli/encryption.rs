//! `tandem encryption`: makes a key, shows which keys are in use, rewrites the bucket, and decrypts a file.
//!
//! Runs beside the node, like `tandem backup`, and believes only the headers of the files.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};

use anyhow::{Context as _, ensure};
use clap::{Args, Subcommand};
use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use tandem_audio::recordings::PartId;
use tandem_bucket::{Bucket, Object};
use tandem_files::{Content, FileKeys, HEADER_BYTES, KeyId, key_of};
use tandem_node::files::keyring;
use tandem_settings::config::Config;
use tempfile::NamedTempFile;

use super::backup::held;
use super::login::on_one_thread;
use super::screen::say;
use crate::backup::take::files_bucket;

/// Headers that are requested from the bucket at a time.
const REQUESTS_MAX: usize = 16;

/// Files that are named for each key that should be gone.
const EXAMPLES_MAX: usize = 3;

/// The names of files, by their key.
type ByKey = BTreeMap<Option<KeyId>, Vec<String>>;

#[derive(Debug, Args)]
pub(super) struct Arguments {
    #[command(subcommand)]
    command: Command,
    /// The configuration of the node. Without it, that of the installed service.
    #[arg(long, value_name = "FILE", global = true)]
    config: Option<PathBuf>,
    /// The folder of the node's data, instead of the configuration's.
    #[arg(long, value_name = "DIR", global = true)]
    data: Option<PathBuf>,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Write a new random key into a file that does not exist yet.
    NewKey {
        /// The file.
        file: PathBuf,
    },
    /// Count the files of this node and of the bucket by their key. Fails while some do not have the current one.
    Status,
    /// Rewrite the files in the bucket with the current key. Run it when all nodes use that key.
    RewriteBucket,
    /// Write the plain content of a stored recording or attachment into a new file.
    Decrypt {
        /// The stored file, under its original name.
        file: PathBuf,
        /// The new file.
        to: PathBuf,
    },
}

impl Arguments {
    pub(super) fn run(self) -> anyhow::Result<()> {
        let config = || {
            let mut config = super::load(self.config.or_else(super::init::installed).as_ref())?;
            config.node.data = held(self.data.unwrap_or(config.node.data))?;
            anyhow::Ok(config)
        };
        match self.command {
            Command::NewKey { file } => new_key(&file).with_context(|| file.display().to_string()),
            Command::Status => status(&config()?),
            Command::RewriteBucket => on_one_thread(rewrite_bucket(&config()?)),
            Command::Decrypt { file, to } => {
                let content = keyring(&config()?)?.open(&file);
                let content = content.with_context(|| file.display().to_string())?;
                ensure!(
                    content.key().is_some(),
                    "{} is not encrypted, was renamed, or has a damaged header",
                    file.display()
                );
                let plain = File::create_new(&to).with_context(|| to.display().to_string())?;
                let written = FileKeys::default().write(&to, content.size(), content, plain);
                written.with_context(|| format!("{} is incomplete", to.display()))
            }
        }
    }
}

fn new_key(path: &Path) -> io::Result<()> {
    let mut file = File::create_new(path)?;
    file.write_all(FileKeys::generate()?.as_bytes())?;
    file.sync_all()?;
    let id = FileKeys::read(Some(path), &[])?.ids()[0];
    say(&format!("Key {id} is in {}.", path.display()));
    say("Keep a copy away from the nodes and the backups. Without it, neither can be decrypted.");
    Ok(())
}

fn status(config: &Config) -> anyhow::Result<()> {
    let (keys, section) = (keyring(config)?, &config.encryption);
    for (file, id) in section.key_file.iter().chain(&section.other_key_files).zip(keys.ids()) {
        let role = if keys.current() == Some(id) { "current" } else { "other" };
        say(&format!("key {id}: {} ({role})", file.display()));
    }
    let mut places = vec![("this node".to_owned(), on_disk(config)?)];
    if let Some(bucket) = files_bucket(config)? {
        places.push((bucket.url().to_string(), on_one_thread(in_bucket(&bucket))?));
    }
    let mut left = 0;
    for (place, by_key) in places {
        for (key, names) in by_key {
            let mut line = format!("{place}: {} files {}", names.len(), stored_with(key));
            if key.is_some_and(|id| !keys.ids().contains(&id)) {
                line += ", which is missing";
            }
            if key != keys.current() {
                left += names.len();
                line += &format!(", such as {}", names[..names.len().min(EXAMPLES_MAX)].join(", "));
            }
            say(&line);
        }
    }
    ensure!(left == 0, "{left} files are not yet stored {}", stored_with(keys.current()));
    say(&format!("All finished files are stored {}.", stored_with(keys.current())));
    Ok(())
}

fn stored_with(key: Option<KeyId>) -> String {
    key.map_or_else(|| "without encryption".to_owned(), |id| format!("with key {id}"))
}

fn on_disk(config: &Config) -> anyhow::Result<ByKey> {
    let (data, recordings) = (&config.node.data, config.recordings());
    let mut paths: Vec<PathBuf> =
        tandem_files::list(data)?.into_iter().map(|hash| tandem_files::path(data, hash)).collect();
    for entry in fs::read_dir(&recordings).with_context(|| recordings.display().to_string())? {
        let entry = entry?;
        if PartId::parse(&entry.file_name().to_string_lossy()).is_ok() {
            paths.push(entry.path());
        }
    }
    let unfinished = tandem_audio::recordings::unfinished_in(data, &recordings)?;
    let (mut by_key, mut in_progress) = (ByKey::new(), 0);
    for path in paths {
        let file = File::open(&path).and_then(Content::plain);
        let key = match file.and_then(|file| file.read_at(0, HEADER_BYTES)) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => continue,
            start => key_of(&path, &start.with_context(|| path.display().to_string())?),
        };
        if key.is_none() && unfinished.contains(&path) {
            in_progress += 1;
        } else {
            by_key.entry(key).or_default().push(path.display().to_string());
        }
    }
    if in_progress > 0 {
        say(&format!("this node: {in_progress} recordings are in progress, and not encrypted"));
    }
    Ok(by_key)
}

async fn in_bucket(bucket: &Bucket) -> anyhow::Result<ByKey> {
    let objects = [bucket.list("files").await?, bucket.list("recordings").await?].concat();
    let start = async |object: Object| {
        // A range of an empty object is an error.
        let start = match object.bytes {
            0 => Some(Vec::new()),
            bytes => bucket.range_of(&object.key, 0..bytes.min(HEADER_BYTES)).await?,
        };
        anyhow::Ok((object.key, start))
    };
    let mut starts = stream::iter(objects).map(start).buffered(REQUESTS_MAX);
    let mut by_key = ByKey::new();
    while let Some((name, start)) = starts.try_next().await? {
        if let Some(start) = start {
            by_key.entry(key_of(name.as_ref(), &start)).or_default().push(name);
        }
    }
    Ok(by_key)
}

async fn rewrite_bucket(config: &Config) -> anyhow::Result<()> {
    let bucket = files_bucket(config)?.context("this node keeps no files in an object store")?;
    let (keys, mut by_key) = (keyring(config)?, in_bucket(&bucket).await?);
    by_key.remove(&keys.current());
    let names: Vec<String> = by_key.into_values().flatten().collect();
    say(&format!("Rewriting {} files {}.", names.len(), stored_with(keys.current())));
    let mut failed = 0;
    for name in names {
        let (old, new) = (tempfile::tempfile()?, NamedTempFile::new()?);
        if !bucket.download(&name, &mut tokio::fs::File::from_std(old.try_clone()?)).await? {
            continue;
        }
        let content = keys.open_as(name.as_ref(), old);
        match content.and_then(|from| keys.write(name.as_ref(), from.size(), from, &new)) {
            // If the file was deleted meanwhile, the nodes' next cleanup deletes it again.
            Ok(()) => bucket.upload(&name, new.path()).await?,
            Err(error) => {
                say(&format!("{name}: {error}"));
                failed += 1;
            }
        }
    }
    ensure!(failed == 0, "{failed} files were left as they are");
    say("Done.");
    Ok(())
}
