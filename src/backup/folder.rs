//! The folder of backups: pieces by the hash of their bytes, and one file for each backup.
//!
//! ```text
//! tandem-backups       says what the folder is
//! pieces/ab/ab12…      bytes, named by their SHA-256
//! backups/TIME-nodeN   what makes up one backup, written when all of it is there
//! ```
//!
//! A piece and a backup get their names when they are whole and synced, so that an interrupted run
//! leaves nothing that looks like a backup. Does not know what is backed up.
//!
//! An encrypted folder has one key for good, which its mark names. Everything else in it is encrypted, and pieces are
//! named by a keyed hash.

use std::collections::BTreeSet;
use std::fs::{self, Permissions};
use std::io::{self, ErrorKind, Read};
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use anyhow::{Context as _, bail};
use ring::digest::{SHA256, digest};
use tandem_files::{FileKeys, KeyId};

use super::lock::Lock;
use super::storage::Storage;
use super::{Backup, Blob, FORMAT, Filed, PIECE_BYTES};

const MARK: &str = "tandem-backups";

/// The format in the mark of an encrypted folder. Older programs refuse it, and so add nothing plain.
const FORMAT_ENCRYPTED: u32 = 2;

/// See the file.
#[derive(Debug)]
pub struct Folder {
    /// The most that is written to it, or verified, in a second. 0 is no limit.
    pub mb_per_second: u32,
    /// Writing fails when its disk has less room than this.
    pub(super) free_bytes_min: u64,
    /// Comes first, because it uses the storage when it is dropped.
    lock: Lock,
    storage: Storage,
    /// The key of the folder, or none.
    pub(super) keys: FileKeys,
    /// The pieces of a bucket that is written to. One listing is much cheaper than a request for each.
    listed: Mutex<BTreeSet<String>>,
}

/// What becomes of the folder while it is open.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Use {
    /// It is read; others may read it, too.
    Read,
    /// A backup is added, or some are removed.
    Write,
    /// The same, in a folder that may not be one yet.
    Begin,
}

impl Folder {
    /// Opens one on a disk that is not encrypted. See [`Self::open_in`].
    ///
    /// # Errors
    /// It is no folder of backups, or cannot be used.
    pub fn open(root: &Path, how: Use, waits: impl FnOnce()) -> anyhow::Result<Self> {
        Self::open_in(Storage::Disk(root.to_owned()), &FileKeys::default(), how, waits)
    }

    /// Opens it; waits while somebody else writes there, and says so by `waits`.
    ///
    /// # Errors
    /// It is no folder of backups, or cannot be used.
    pub fn open_in(
        storage: Storage,
        keys: &FileKeys,
        how: Use,
        waits: impl FnOnce(),
    ) -> anyhow::Result<Self> {
        let root = storage.root();
        let text = match storage.read(MARK)? {
            Some(text) => String::from_utf8_lossy(&text).into_owned(),
            None if how == Use::Begin => begin(&storage, keys.current())?,
            None => bail!(
                "{} has no backups. {} Use --create to start a new backup folder",
                root.display(),
                match storage {
                    Storage::Disk(_) => "Is the right disk mounted?",
                    Storage::Bucket(..) => "Is that the right prefix?",
                }
            ),
        };
        let format =
            text.lines().find_map(|line| line.strip_prefix("format ")?.parse::<u32>().ok());
        let keys = match format {
            Some(FORMAT) if how != Use::Read && keys.current().is_some() => bail!(
                "{} is not encrypted, but [encryption] has a key. Start a new backup folder with --create",
                root.display()
            ),
            Some(FORMAT) => FileKeys::default(),
            Some(FORMAT_ENCRYPTED) => {
                let id = text.lines().find_map(|line| KeyId::parse(line.strip_prefix("key ")?));
                let id = id.with_context(|| {
                    format!("{} is damaged: it names no key", root.join(MARK).display())
                })?;
                let Ok(keys) = keys.only(id) else {
                    let or = if how == Use::Read { ", or with --key-file" } else { "" };
                    bail!(
                        "{} is encrypted with key {id}. Name that key's file in [encryption]{or}",
                        root.display()
                    );
                };
                keys
            }
            Some(newer) => bail!("{} is of format {newer}: use a newer program", root.display()),
            None => bail!("{} is damaged: it names no format", root.join(MARK).display()),
        };
        let lock = Lock::take(&storage, MARK, how != Use::Read, waits)?;
        let folder = Self {
            mb_per_second: 0,
            free_bytes_min: 0,
            lock,
            storage,
            keys,
            listed: Mutex::default(),
        };
        if how != Use::Read && matches!(folder.storage, Storage::Bucket(..)) {
            *folder.listed() = folder.storage.list("pieces")?.into_keys().collect();
        }
        Ok(folder)
    }

    /// The key that it is encrypted with.
    pub fn key(&self) -> Option<KeyId> {
        self.keys.current()
    }

    fn piece_hash(&self, piece: &[u8]) -> String {
        self.keys.keyed_hash(piece).unwrap_or_else(|| hash(piece))
    }

    /// The room on its disk. A bucket does not say.
    pub(super) fn free_bytes(&self) -> Option<u64> {
        let Storage::Disk(root) = &self.storage else { return None };
        rustix::fs::statvfs(root).ok().map(|disk| disk.f_bavail * disk.f_frsize)
    }

    fn write(&self, name: &str, content: &[u8]) -> anyhow::Result<()> {
        let least = self.free_bytes_min;
        if least > 0 && self.free_bytes().is_some_and(|free| free < least) {
            let why = format!("the last {} MB of the disk are kept for calls", least >> 20);
            return Err(io::Error::new(ErrorKind::StorageFull, why).into());
        }
        let mut stored = Vec::new();
        self.keys.write(name.as_ref(), content.len() as u64, content, &mut stored)?;
        self.storage.write(name, &stored)
    }

    fn listed(&self) -> MutexGuard<'_, BTreeSet<String>> {
        self.listed.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Keeps all bytes of a file or stream; how many of them are new here. Rests for as long as it
    /// works, since that may be the disk of a node with calls.
    ///
    /// # Errors
    /// They cannot be read or written.
    pub fn keep(&self, mut from: impl Read) -> anyhow::Result<(Blob, u64)> {
        let (mut kept, mut new) = (Blob::default(), 0);
        loop {
            let begun = Instant::now();
            let mut piece = Vec::with_capacity(PIECE_BYTES);
            from.by_ref().take(PIECE_BYTES as u64).read_to_end(&mut piece)?;
            if piece.is_empty() {
                return Ok((kept, new));
            }
            let (name, is_new) = self.keep_piece(&piece)?;
            kept.bytes += piece.len() as u64;
            new += if is_new { piece.len() as u64 } else { 0 };
            kept.pieces.push(name);
            let written = if is_new { piece.len() as u32 } else { 0 };
            let allowed =
                Duration::from_micros(written.checked_div(self.mb_per_second).unwrap_or(0).into());
            std::thread::sleep(begun.elapsed().max(allowed.saturating_sub(begun.elapsed())));
        }
    }

    fn keep_piece(&self, piece: &[u8]) -> anyhow::Result<(String, bool)> {
        let hash = self.piece_hash(piece);
        let name = piece_name(&hash);
        let is_there = match &self.storage {
            // A piece that has rotted must not become part of a new backup.
            Storage::Disk(root) => fs::read(root.join(&name))
                .and_then(|found| self.keys.decrypt(name.as_ref(), found))
                .is_ok_and(|found| found == piece),
            // Comparing would download all records at every run. `backup check` does that.
            Storage::Bucket(..) => self.listed().contains(&name),
        };
        if !is_there {
            self.write(&name, piece)?;
            self.listed().insert(name);
        }
        Ok((hash, !is_there))
    }

    /// Whether all its pieces exist. Does not read them. For a folder that is open for writing.
    pub(super) fn has(&self, kept: &Blob) -> bool {
        kept.pieces.iter().map(|hash| piece_name(hash)).all(|name| match &self.storage {
            Storage::Disk(root) => root.join(name).exists(),
            Storage::Bucket(..) => self.listed().contains(&name),
        })
    }

    /// Gives back what was kept, piece by piece, each compared with its hash.
    ///
    /// # Errors
    /// A piece is missing or damaged, or `take` fails.
    pub fn give(
        &self,
        kept: &Blob,
        mut take: impl FnMut(&[u8]) -> anyhow::Result<()>,
    ) -> anyhow::Result<()> {
        for name in &kept.pieces {
            let path = self.storage.root().join(piece_name(name));
            let piece = self.storage.read(&piece_name(name))?;
            let piece = piece.with_context(|| format!("{} is missing", path.display()))?;
            let piece = self.keys.decrypt(&path, piece).ok();
            let Some(piece) = piece.filter(|piece| self.piece_hash(piece) == *name) else {
                bail!(
                    "{} is damaged. Remove it: the next backup writes it again if the node still has \
                     these bytes",
                    path.display()
                );
            };
            take(&piece)?;
        }
        Ok(())
    }

    /// The same at once, for what is small.
    ///
    /// # Errors
    /// As [`Self::give`].
    pub fn bytes(&self, kept: &Blob) -> anyhow::Result<Vec<u8>> {
        let mut bytes = Vec::new();
        self.give(kept, |piece| {
            bytes.extend_from_slice(piece);
            Ok(())
        })?;
        Ok(bytes)
    }

    /// A list of files that a backup has.
    ///
    /// # Errors
    /// As [`Self::give`].
    pub fn list(&self, kept: &Blob) -> anyhow::Result<Vec<Filed>> {
        serde_json::from_slice(&self.bytes(kept)?).context("a list of files")
    }

    /// Everything of a backup is there: from now on it is one.
    ///
    /// # Errors
    /// It cannot be written.
    pub fn add(&self, backup: &Backup) -> anyhow::Result<()> {
        let text = serde_json::to_string(backup)?;
        let text = format!("{}\n{text}\n", hash(text.as_bytes()));
        self.lock.ensure_held()?;
        self.write(&backup_name(backup), text.as_bytes())
    }

    /// Removes a backup, but not its pieces.
    pub(super) fn remove(&self, backup: &Backup) -> anyhow::Result<()> {
        self.lock.ensure_held()?;
        self.storage.remove(&backup_name(backup))
    }

    /// The file that describes a backup.
    pub(super) fn path_of(&self, backup: &Backup) -> PathBuf {
        self.storage.root().join(backup_name(backup))
    }

    /// All backups, the oldest first.
    ///
    /// # Errors
    /// One is damaged, or of a newer program.
    pub fn backups(&self) -> anyhow::Result<Vec<Backup>> {
        let mut backups = Vec::new();
        for name in self.storage.list("backups")?.keys().filter(|name| !name.ends_with(".tmp")) {
            let text = self.storage.read(name)?.context("it was removed just now");
            let text = text.and_then(|text| {
                let text = self.keys.decrypt(name.as_ref(), text);
                text.context("it is damaged. Remove it; the other backups are not affected")
            });
            let backup = text.and_then(|text| parse(&String::from_utf8_lossy(&text)));
            let path = self.storage.root().join(name);
            backups.push(backup.with_context(|| path.display().to_string())?);
        }
        backups.sort_by_key(|backup: &Backup| (backup.made_ms, backup.node));
        Ok(backups)
    }

    /// Removes what belongs to none of these backups.
    pub(super) fn sweep(&self, backups: &[Backup]) -> anyhow::Result<u64> {
        let mut needed: BTreeSet<String> = BTreeSet::new();
        for backup in backups {
            for (_, list) in &backup.lists {
                // Most lists are the same in all backups.
                if !list.pieces.iter().all(|piece| needed.contains(piece)) {
                    let files = self.list(list)?;
                    needed.extend(files.into_iter().flat_map(|file| file.kept.pieces));
                    needed.extend(list.pieces.iter().cloned());
                }
            }
            let files = backup.files.iter().map(|file| &file.kept);
            let whole = [&backup.state, &backup.sqlite].into_iter().chain(&backup.log).chain(files);
            needed.extend(whole.flat_map(|kept| kept.pieces.iter().cloned()));
        }
        let mut freed = 0;
        for (name, bytes) in self.storage.list("pieces")? {
            if !needed.contains(name.rsplit('/').next().unwrap_or_default()) {
                self.lock.ensure_held()?;
                self.storage.remove(&name)?;
                self.listed().remove(&name);
                freed += bytes;
            }
        }
        Ok(freed)
    }
}

fn piece_name(hash: &str) -> String {
    format!("pieces/{}/{hash}", hash.get(..2).unwrap_or(""))
}

fn backup_name(backup: &Backup) -> String {
    format!("backups/{}", backup.id())
}

/// Makes a folder of backups in an empty place. Returns the text of its mark.
fn begin(storage: &Storage, key: Option<KeyId>) -> anyhow::Result<String> {
    match storage {
        Storage::Disk(root) => make_folders(root)?,
        Storage::Bucket(..) if storage.list("")?.is_empty() => (),
        Storage::Bucket(bucket, _) => {
            bail!("{} has other things in it: choose an empty prefix for backups", bucket.url())
        }
    }
    let mark = match key {
        Some(id) => format!("tandem backups\nformat {FORMAT_ENCRYPTED}\nkey {id}\n"),
        None => format!("tandem backups\nformat {FORMAT}\n"),
    };
    storage.write(MARK, mark.as_bytes())?;
    Ok(mark)
}

/// The folder is empty, or only its parent exists.
fn make_folders(root: &Path) -> anyhow::Result<()> {
    let named = || root.display().to_string();
    if !root.exists() {
        fs::create_dir(root).with_context(named)?;
    }
    let mut others = fs::read_dir(root).with_context(named)?;
    if others.any(|entry| entry.is_ok_and(|entry| entry.file_name() != "lost+found")) {
        bail!("{} has other things in it: choose an empty folder for backups", root.display());
    }
    for folder in ["pieces", "backups"] {
        let folder = root.join(folder);
        fs::create_dir(&folder).with_context(|| folder.display().to_string())?;
        // They have passwords' hashes, numbers and voices.
        fs::set_permissions(&folder, Permissions::from_mode(0o700))?;
    }
    Ok(())
}

fn parse(text: &str) -> anyhow::Result<Backup> {
    let (sum, text) = text.split_once('\n').context("it is damaged: it has no lines")?;
    if hash(text.trim_end().as_bytes()) != sum {
        bail!(
            "it is damaged: its checksum is wrong. Remove it; the other backups are not affected"
        );
    }
    let backup: Backup = serde_json::from_str(text).context("it is of another program")?;
    if backup.format > FORMAT {
        bail!("it is of format {}: use a newer program", backup.format);
    }
    Ok(backup)
}

fn hash(bytes: &[u8]) -> String {
    hex::encode(digest(&SHA256, bytes))
}
