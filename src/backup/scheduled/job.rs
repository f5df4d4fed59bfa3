//! One run, in a child process of the node: it takes a backup, verifies it and removes old ones, or it verifies all.

use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::anyhow;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_node::files::{keyring, note_backup};
use tandem_settings::clock::unix_ms;
use tandem_settings::config::Config;
use tandem_settings::config::object_store::BucketUrl;

use super::disk::is_on_data_disk;
use super::rows::ListedBackup;
use crate::backup::check::Verifier;
use crate::backup::folder::{Folder, Use};
use crate::backup::storage::Storage;
use crate::backup::take::{Source, Taken};
use crate::backup::{Backup, Occasion, files};

/// The newest backups of a place that are listed. The list goes through the log.
const LISTED_MAX: usize = 300;
const DETAIL_CHARACTERS_MAX: usize = 1_000;

/// What a backup leaves free on the data's disk, above the limit at which the node refuses calls: a tenth of the disk,
/// within these bounds. Nobody has to ask for backups there, so they must not take the room that the centre grows into.
const HEADROOM_BYTES: (u64, u64) = (1 << 30, 20 << 30);

/// What a node does with its backups.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "kebab-case")]
pub(super) enum BackupTask {
    /// It takes one, verifies it, and removes old ones.
    BackUp,
    /// It reads all of them back.
    Verify,
}

/// What kind of failure it was.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub(super) enum BackupProblem {
    /// The node's file does not allow the place.
    NotAllowed,
    /// The place cannot be opened, or has lost its backups.
    Unreachable,
    /// A disk has too little room.
    NoRoom,
    /// The backup lacks files that could not be fetched or decrypted.
    Incomplete,
    /// A backup cannot be restored.
    Damaged,
    /// Anything else.
    Other,
}

/// Why a run failed.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(super) struct BackupFailure {
    /// When, in Unix milliseconds.
    at: u64,
    /// Its kind.
    pub(super) problem: BackupProblem,
    /// The cause in English, for operators.
    pub(super) detail: String,
}

impl BackupProblem {
    pub(super) fn because(self, error: anyhow::Error) -> BackupFailure {
        let problem = if is_disk_full(&error) { Self::NoRoom } else { self };
        let detail = format!("{error:#}").chars().take(DETAIL_CHARACTERS_MAX).collect();
        BackupFailure { at: unix_ms(), problem, detail }
    }
}

impl From<anyhow::Error> for BackupFailure {
    fn from(error: anyhow::Error) -> Self {
        BackupProblem::Other.because(error)
    }
}

/// What the node asks of the child.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Job {
    pub(super) task: BackupTask,
    /// None for the built-in configuration.
    pub(super) config: Option<PathBuf>,
    pub(super) data: PathBuf,
    pub(super) place: String,
    /// Whether an empty place becomes a backup folder.
    pub(super) may_create: bool,
    pub(super) keep_days: u16,
    pub(super) occasion: Occasion,
    /// The node and time of a verified backup, whose files a new one need not read again.
    pub(super) verified: Option<(u64, u64)>,
}

/// What the child answers.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(crate) struct Report {
    pub(super) place: Option<String>,
    pub(super) on_data_disk: bool,
    pub(super) free_bytes: Option<u64>,
    /// None if the place could not be read.
    pub(super) backups: Option<Vec<ListedBackup>>,
    pub(super) failure: Option<BackupFailure>,
}

impl Job {
    pub(crate) fn run(&self) -> Report {
        let mut report = Report::default();
        report.failure = self.run_into(&mut report).err();
        report
    }

    fn run_into(&self, report: &mut Report) -> Result<(), BackupFailure> {
        let mut config =
            Config::of_this_node(self.config.as_deref()).map_err(anyhow::Error::from)?;
        config.apply_outgoing().map_err(anyhow::Error::msg)?;
        config.node.data.clone_from(&self.data);
        report.on_data_disk = is_on_data_disk(&config, &self.place);
        let opened = with_retries(|| self.open(&config));
        let mut folder = opened.map_err(|error| BackupProblem::Unreachable.because(error))?;
        folder.mb_per_second = config.backups.mb_per_second;
        if report.on_data_disk {
            let disk = rustix::fs::statvfs(&self.data);
            let tenth = disk.map_or(0, |disk| disk.f_blocks * disk.f_frsize / 10);
            let headroom = tenth.clamp(HEADROOM_BYTES.0, HEADROOM_BYTES.1);
            folder.free_bytes_min = (config.limits.disk_free_mb_min.get() << 20) + headroom;
        }
        let mut checked = Vec::new();
        let done = match self.task {
            BackupTask::BackUp => self.back_up(&config, &folder, &mut checked),
            BackupTask::Verify => verify(Verifier::new(&folder), &folder.backups()?, &mut checked),
        };
        report.free_bytes = folder.free_bytes();
        let listed = list(&folder, &checked).map(|backups| report.backups = Some(backups));
        done.and(listed.map_err(Into::into))
    }

    fn open(&self, config: &Config) -> anyhow::Result<Folder> {
        let is_bucket = self.place.starts_with(BucketUrl::SCHEME);
        let path = Path::new(&self.place);
        let path = if is_bucket { path.to_owned() } else { config.input(path) };
        let how = match self.task {
            BackupTask::BackUp if self.may_create => Use::Begin,
            BackupTask::BackUp => Use::Write,
            BackupTask::Verify => Use::Read,
        };
        Folder::open_in(Storage::at(&path, config)?, &keyring(config)?, how, || ())
    }

    fn back_up(
        &self,
        config: &Config,
        folder: &Folder,
        checked: &mut Vec<ListedBackup>,
    ) -> Result<(), BackupFailure> {
        let source = Source::of(config)?;
        let taken = with_retries(|| source.back_up_on(self.occasion, folder));
        if taken.as_ref().is_err_and(is_disk_full) {
            // Gives back what the attempt wrote, and makes room for the next one.
            folder.sweep(&folder.backups()?)?;
            self.thin(folder)?;
        }
        let Taken { backup, bytes, outage, .. } = taken?;
        let (mut verifier, backups) = (Verifier::new(folder), folder.backups()?);
        if let Some(old) = backups.iter().find(|old| Some((old.node, old.made_ms)) == self.verified)
        {
            verifier.trust_files_of(old);
        }
        verify(verifier, &[backup], checked)?;
        checked.iter_mut().for_each(|new| new.bytes = Some(bytes));
        let no_key = source.keys.missing().pop().map(|missing| anyhow!("files are {missing}"));
        if let Some(error) = outage.map(anyhow::Error::from).or(no_key) {
            return Err(BackupProblem::Incomplete.because(error));
        }
        note_backup(&self.data).map_err(anyhow::Error::from)?;
        Ok(self.thin(folder)?)
    }

    /// Until somebody has chosen how long backups are kept, those that people took and keep themselves stay.
    fn thin(&self, folder: &Folder) -> anyhow::Result<()> {
        let may_go = |backup: &Backup| !self.occasion.by_default || backup.occasion.by_default;
        folder.thin_only(self.keep_days.into(), unix_ms(), may_go).map(drop)
    }
}

/// In a shared folder, another node may be creating it just now, or be a few log entries ahead.
fn with_retries<T>(attempt: impl Fn() -> anyhow::Result<T>) -> anyhow::Result<T> {
    for _ in 0..2 {
        match attempt() {
            Err(error) if !is_disk_full(&error) => std::thread::sleep(Duration::from_secs(1)),
            done => return done,
        }
    }
    attempt()
}

fn is_disk_full(error: &anyhow::Error) -> bool {
    let cause = error.downcast_ref::<std::io::Error>();
    cause.is_some_and(|cause| cause.kind() == std::io::ErrorKind::StorageFull)
}

fn verify(
    mut verifier: Verifier<'_>,
    backups: &[Backup],
    checked: &mut Vec<ListedBackup>,
) -> Result<(), BackupFailure> {
    let mut result = Ok(());
    for backup in backups {
        let fault =
            verifier.fault_of(backup).map_err(|error| BackupProblem::Unreachable.because(error))?;
        checked.push(ListedBackup {
            checked: Some(unix_ms()),
            damaged: fault.is_some(),
            ..unchecked(backup)
        });
        if let Some(fault) = fault {
            result = Err(BackupProblem::Damaged.because(fault));
        }
    }
    result
}

fn unchecked(backup: &Backup) -> ListedBackup {
    let (node, made) = (backup.node, backup.made_ms);
    ListedBackup { node, made, checked: None, damaged: false, bytes: None, missing_files: 0 }
}

fn list(folder: &Folder, checked: &[ListedBackup]) -> anyhow::Result<Vec<ListedBackup>> {
    let backups = folder.backups()?;
    // A damaged list of files fails the verification, whose result must still be shown.
    let missing = files::missing(folder, &backups).unwrap_or_default();
    let listed = backups.iter().enumerate().rev().take(LISTED_MAX).map(|(at, backup)| {
        let found =
            checked.iter().find(|new| (new.node, new.made) == (backup.node, backup.made_ms));
        let missing_files = missing.get(at).map_or(0, |count| count.recordings + count.files);
        ListedBackup { missing_files, ..found.cloned().unwrap_or_else(|| unchecked(backup)) }
    });
    Ok(listed.collect())
}
