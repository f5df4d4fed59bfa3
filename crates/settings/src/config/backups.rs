//! `[backups]`: the operator says where backups may go.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::diagnostic::Diagnostic;

use super::Config;
use super::check::Checker;
use super::object_store::BucketUrl;

const PLACE_BYTES_MAX: usize = 1_024;

/// Where administrators may have this node write backups: docs/operate/backup.md.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Backups {
    /// Folders, or `s3://bucket/prefix` at the `[object_store]`. The first is the default. Prefer one that all nodes
    /// share, and that is not on the disk of their data. Without any, backups go beside the object store's files, or else
    /// into a folder named like the data folder with `-backups` at its end.
    pub folders: Vec<String>,
    /// The most megabytes that a backup writes or verifies in a second, or 0 for no limit. Keep it below half of what
    /// the disk allows, because a throttled disk delays calls.
    pub mb_per_second: u32,
    /// How long a node runs before its first backup, unless a schedule has been saved. After twice as long without any
    /// backup, it raises `backup-overdue`.
    pub first_after_seconds: u32,
}

impl Default for Backups {
    fn default() -> Self {
        Self { folders: Vec::new(), mb_per_second: 40, first_after_seconds: 3_600 }
    }
}

impl Config {
    /// The places that this node's file names for backups.
    #[must_use]
    pub fn backup_places(&self) -> Vec<String> {
        let beside_files = self.object_store.files.iter().map(|files| format!("{files}/backups"));
        let unlisted = beside_files.filter(|place| !self.backups.folders.contains(place));
        self.backups.folders.iter().cloned().chain(unlisted).collect()
    }
}

tandem_center::diagnostics! {
    backup_place_invalid(max): "a place for backups is a folder or s3://bucket/prefix, of 1 to {max} bytes", "备份位置须为文件夹或 s3://bucket/prefix，长度为 1 到 {max} 字节";
}

impl Checker<'_> {
    pub(super) fn check_backups(&mut self, config: &Config) {
        if let Some(problem) =
            config.backups.folders.iter().find_map(|folder| place_problem(folder))
        {
            self.note(("backups", None, "folders"), problem);
        }
    }
}

/// The problem, if this names no folder or bucket.
#[must_use]
pub fn place_problem(text: &str) -> Option<Diagnostic> {
    let is_place = (1..=PLACE_BYTES_MAX).contains(&text.len())
        && (!text.starts_with(BucketUrl::SCHEME) || BucketUrl::try_from(text.to_owned()).is_ok());
    (!is_place).then(|| backup_place_invalid(PLACE_BYTES_MAX))
}
