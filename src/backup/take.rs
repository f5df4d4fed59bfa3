//! Makes a backup of a data folder, beside the node that uses it.
//!
//! The records are read in one transaction, which holds nobody up, and the log is copied after that
//! began: so it reaches at least as far as the records, and the state behind it lies before them. One
//! entry of the log is then the end of both. Rests as long as it works: calls come first.
//!
//! The records get the integrity check in that same transaction, before anything is written.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File};
use std::io::Read;
use std::path::{Path, PathBuf};
use std::time::UNIX_EPOCH;

use anyhow::{Context as _, bail};
use tandem_bucket::{Bucket, BucketError};
use tandem_center::Index;
use tandem_cluster::records::{self, Pages};
use tandem_cluster::replay::Replay;
use tandem_cluster::store::Store;
use tandem_files::{Content, FileKeys, MissingKey, encrypted_bytes};
use tandem_node::files::keyring;
use tandem_node::trial;
use tandem_records::audit::offline::Places;
use tandem_settings::clock::unix_ms;
use tandem_settings::config::{Config, Origin};
use tandem_store::integrity::{self, CheckError};

use super::files::{self, Count};
use super::folder::Folder;
use super::{Backup, Blob, FORMAT, Filed, Occasion, Point, said, secrets};

/// Entries of the log that are kept together, by their index, so that most are the same in the next
/// backup and in those of other nodes.
const ENTRIES: Index = 10_000;

/// How often it is begun again because the log was compacted beyond the records meanwhile.
const TRIES: u32 = 5;

/// Where the configuration is in a restored data folder, for people: no node reads it there.
pub const CONFIGURATION: &str = "configuration";

/// What is backed up.
#[derive(Clone, Debug)]
pub struct Source {
    /// What `tandem run --data` names.
    pub data: PathBuf,
    /// Where the recordings are.
    pub recordings: PathBuf,
    /// The object store that holds the cluster's files, if one does.
    pub bucket: Option<Bucket>,
    /// The keys of the recordings and stored files.
    pub keys: FileKeys,
    /// Whose it is.
    pub node: u64,
    /// Files and folders of the configuration, with where they go below [`CONFIGURATION`].
    pub configuration: Vec<(&'static str, PathBuf)>,
    /// Make the backup even if the records are damaged, for the sake of its log and recordings.
    pub even_if_damaged: bool,
}

/// What came of it.
#[derive(Debug)]
pub struct Taken {
    /// The backup.
    pub backup: Backup,
    /// The recordings and stored files in it.
    pub held: Count,
    /// Those that its records need, and that it lacks.
    pub missing: Count,
    /// The files that were skipped because they do not match their checksums.
    pub damaged: Vec<String>,
    /// Why those that are only in the object store are missing.
    pub outage: Option<BucketError>,
    /// Bytes of all of it.
    pub bytes: u64,
    /// Bytes that the folder did not have.
    pub new: u64,
}

impl Source {
    /// The node of this configuration.
    pub(crate) fn of(config: &Config) -> anyhow::Result<Self> {
        let configuration = match &config.origin {
            Origin::BuiltIn => Vec::new(),
            Origin::File(file) => vec![
                ("node.toml", file.clone()),
                ("flows", config.input(&config.flows.directory)),
                ("prompts", config.input(&config.prompts.directory)),
            ],
        };
        Ok(Self {
            data: config.node.data.clone(),
            recordings: config.recordings(),
            bucket: files_bucket(config)?,
            keys: keyring(config)?,
            // The service may get its number from a variable that this process lacks.
            node: Store::owner(&Places::of(&config.node.data).replica)
                .unwrap_or(config.node.id.get().into()),
            configuration,
            even_if_damaged: false,
        })
    }

    /// Makes a backup in this folder.
    ///
    /// # Errors
    /// The data cannot be read, or the folder cannot be written. There is no backup then.
    pub fn back_up(&self, to: &Folder) -> anyhow::Result<Taken> {
        self.back_up_on(Occasion::default(), to)
    }

    pub(super) fn back_up_on(&self, occasion: Occasion, to: &Folder) -> anyhow::Result<Taken> {
        let made_ms = unix_ms();
        let backups = to.backups()?;
        let newest = backups.iter().map(|backup| backup.last).max().unwrap_or_default();
        let (records, log) = self.pin()?;
        let quarantine = records::quarantine::reason(&Places::of(&self.data).records);
        let checked = match quarantine {
            Some(why) => Err(CheckError::Damaged(format!("quarantined: {why}"))),
            None => integrity::check(records.connection()),
        };
        let records_checked = match checked {
            Ok(()) => true,
            Err(CheckError::Damaged(_)) if self.even_if_damaged => false,
            Err(error) => bail!(
                "{}: {error}. No backup was made, and none was removed. See records-damaged in the \
                 runbook",
                Places::of(&self.data).records.display()
            ),
        };
        let needed = match files::needed(records.connection()) {
            Err(_) if !records_checked => BTreeSet::new(),
            needed => needed.context("the records")?,
        };
        let checksums = match files::checksums(records.connection()) {
            Err(_) if !records_checked => BTreeMap::new(),
            checksums => checksums.context("the records")?,
        };
        let mut tally =
            Tally { to, keys: &self.keys, bytes: 0, new: 0, checksums, damaged: Vec::new() };
        let log = tally.log(&log, records.applied(), newest)?;
        let sqlite = tally.keep(records)?;
        let files::Listed { lists, held, missing, outage } =
            files::keep(&mut tally, self, &needed, &backups)?;
        let mut files = Vec::new();
        // The data folder's `certificates` has private keys, and is left out.
        for (place, path) in &self.configuration {
            tally.tree(&format!("{CONFIGURATION}/{place}"), path, &mut files)?;
        }
        let backup = Backup {
            format: FORMAT,
            program: env!("CARGO_PKG_VERSION").to_owned(),
            node: self.node,
            made_ms,
            snapshot: log.snapshot,
            records: log.records,
            last: log.last,
            state: log.state,
            log: log.parts,
            sqlite,
            records_checked,
            lists,
            files,
            occasion,
        };
        let Tally { bytes, new, damaged, .. } = tally;
        to.add(&backup)?;
        Ok(Taken { backup, held, missing, damaged, outage, bytes, new })
    }

    /// The records of this moment, and a log that begins before it and does not end before it.
    fn pin(&self) -> anyhow::Result<(Pages, Replay)> {
        let places = Places::of(&self.data);
        if !places.records.exists() {
            bail!("{} is no data folder of a node: it has no records", self.data.display());
        }
        let own = tempfile::tempdir().context("no room for a copy of the log")?;
        for _ in 0..TRIES {
            let records = records::Source::new(&places.records).hold();
            let records =
                records.with_context(|| format!("{} cannot be read", places.records.display()))?;
            let log = Replay::open(&places.replica, &own.path().join("log"))?;
            if log.snapshot().0 <= records.applied().max(1) {
                return Ok((records, log));
            }
        }
        bail!("{}: the log is compacted faster than it can be copied", self.data.display())
    }
}

/// The object store that has the node's files. A restored node that is being tried out has none.
pub(crate) fn files_bucket(config: &Config) -> anyhow::Result<Option<Bucket>> {
    let url = config.object_store.files.as_ref().filter(|_| !trial::is_marked(&config.node.data));
    Ok(url.map(|url| Bucket::for_backups(config, url)).transpose()?)
}

fn open(path: &Path) -> anyhow::Result<File> {
    File::open(path).with_context(|| path.display().to_string())
}

/// The log of a backup.
struct Logged {
    snapshot: Point,
    records: Point,
    last: Point,
    state: Blob,
    parts: Vec<Blob>,
}

/// Keeps things, and counts.
pub(super) struct Tally<'a> {
    pub(super) to: &'a Folder,
    keys: &'a FileKeys,
    pub(super) bytes: u64,
    new: u64,
    /// The checksums of finished recordings, by the name of the file.
    pub(super) checksums: BTreeMap<String, String>,
    pub(super) damaged: Vec<String>,
}

impl Tally<'_> {
    /// Stores the content of a recording's part or a stored file, unless it is damaged or its key is missing. The
    /// keyring remembers a missing key.
    pub(super) fn keep_file(&mut self, name: &str, file: File) -> anyhow::Result<Option<Blob>> {
        let expected =
            name.strip_prefix(files::STORED).or(self.checksums.get(name).map(String::as_str));
        let is_good = |content: &Content| match expected {
            Some(hash) => content.checksum().is_ok_and(|found| found.to_string() == hash),
            None => content.key().is_none() || content.checksum().is_ok(),
        };
        match self.keys.open_as(name.as_ref(), file) {
            Ok(content) if is_good(&content) => return self.keep(content).map(Some),
            Err(error) if MissingKey::behind(&error).is_some() => (),
            Ok(_) | Err(_) => self.damaged.push(name.to_owned()),
        }
        Ok(None)
    }

    pub(super) fn keep(&mut self, from: impl Read) -> anyhow::Result<Blob> {
        let (kept, new) = self.to.keep(from)?;
        self.bytes += kept.bytes;
        self.new += new;
        Ok(kept)
    }

    /// The log behind `newest`, where the last backup ends, if it is the same one.
    fn log(&mut self, log: &Replay, records: Index, newest: Point) -> anyhow::Result<Logged> {
        let (snapshot, _) = log.snapshot();
        // What is in the records was committed.
        let through = log.committed().max(records).min(log.last());
        let state = self.keep(log.state())?;
        let snapshot = Point { index: snapshot, at: log.snapshot_at() };
        let (mut at_records, mut last) = (Point { index: records, ..snapshot }, snapshot);
        let (mut parts, mut part, mut failed) = (Vec::new(), Vec::new(), None);
        let mut is_other = false;
        log.entries(through, |entry| {
            if entry.index / ENTRIES != last.index / ENTRIES && !part.is_empty() {
                match self.keep(&*std::mem::take(&mut part)) {
                    Ok(kept) => parts.push(kept),
                    Err(error) => failed = failed.take().or(Some(error)),
                }
            }
            last = Point { index: entry.index, at: entry.at };
            is_other |= entry.index == newest.index && entry.at != newest.at;
            if entry.index <= records {
                at_records.at = entry.at;
            }
            write_entry(&mut part, last, &entry.data);
        })?;
        if let Some(error) = failed {
            return Err(error);
        }
        if is_other || last.index < newest.index {
            bail!(
                "the folder has backups of a log that ended at entry {} ({}), and this one went \
                 another way: a centre that was restored gets a new folder, and a node that was left \
                 behind is backed up when it has caught up",
                newest.index,
                said(newest.at)
            );
        }
        if !part.is_empty() {
            parts.push(self.keep(&*part)?);
        }
        Ok(Logged { snapshot, records: at_records, last, state, parts })
    }

    /// The files of a folder; what is as it was before is not read again.
    pub(super) fn files(
        &mut self,
        folder: &Path,
        before: &BTreeMap<String, Filed>,
    ) -> anyhow::Result<BTreeMap<String, Filed>> {
        let mut files = BTreeMap::new();
        let entries = match fs::read_dir(folder) {
            Err(error) if error.kind() == std::io::ErrorKind::NotFound => return Ok(files),
            entries => entries.with_context(|| folder.display().to_string())?,
        };
        for entry in entries {
            let entry = entry?;
            let Ok(name) = entry.file_name().into_string() else { continue };
            // It may be deleted meanwhile.
            let Ok(found) = entry.metadata() else { continue };
            if !found.is_file() {
                continue;
            }
            let written = found.modified()?.duration_since(UNIX_EPOCH).unwrap_or_default();
            let written_ns = u64::try_from(written.as_nanos()).unwrap_or(u64::MAX);
            let same = before
                .get(&name)
                .filter(|file| file.written_ns == written_ns)
                .filter(|file| {
                    [file.kept.bytes, encrypted_bytes(file.kept.bytes)].contains(&found.len())
                })
                .filter(|file| self.to.has(&file.kept));
            let kept = match same {
                Some(file) => {
                    self.bytes += file.kept.bytes;
                    Some(file.kept.clone())
                }
                None => match File::open(entry.path()) {
                    Err(error) if error.kind() == std::io::ErrorKind::NotFound => continue,
                    file => self.keep_file(
                        &name,
                        file.with_context(|| entry.path().display().to_string())?,
                    )?,
                },
            };
            files.extend(kept.map(|kept| (name.clone(), Filed { name, written_ns, kept })));
        }
        Ok(files)
    }

    /// A file, or all below a folder, which may be missing, as they are named in a new data folder.
    fn tree(&mut self, place: &str, path: &Path, files: &mut Vec<Filed>) -> anyhow::Result<()> {
        if path.is_dir() {
            for entry in fs::read_dir(path).with_context(|| path.display().to_string())? {
                let entry = entry?;
                let name = entry.file_name().to_string_lossy().into_owned();
                self.tree(&format!("{place}/{name}"), &entry.path(), files)?;
            }
        } else if path.is_file() {
            let kept = if place == format!("{CONFIGURATION}/node.toml") {
                let text = fs::read_to_string(path).with_context(|| path.display().to_string())?;
                self.keep(secrets::without_cluster_secret(&text).as_bytes())?
            } else {
                self.keep(open(path)?)?
            };
            files.push(Filed { name: place.to_owned(), written_ns: 0, kept });
        }
        Ok(())
    }
}

/// Index, time and length, then the command.
fn write_entry(part: &mut Vec<u8>, at: Point, command: &[u8]) {
    part.extend_from_slice(&at.index.to_le_bytes());
    part.extend_from_slice(&at.at.to_le_bytes());
    part.extend_from_slice(&(command.len() as u64).to_le_bytes());
    part.extend_from_slice(command);
}

/// Reads the entry that `part` begins with.
pub(super) fn read_entry<'a>(part: &mut &'a [u8]) -> Option<(Point, &'a [u8])> {
    let mut word = || {
        let (word, rest) = part.split_first_chunk::<8>()?;
        *part = rest;
        Some(u64::from_le_bytes(*word))
    };
    let (index, at, length) = (word()?, word()?, word()?);
    let (command, rest) = part.split_at_checked(usize::try_from(length).ok()?)?;
    *part = rest;
    Some((Point { index, at }, command))
}
