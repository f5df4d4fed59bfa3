//! The result of a pass over all needed files, for alarms, metrics and operators.

use std::io;
use std::path::Path;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::disk;
use crate::key::Key;

/// The file in the store's folder that has the last report.
pub(crate) const REPORT_FILE: &str = "report.json";

/// The state of the cluster's files at the last check.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "FileReport")]
pub struct Report {
    /// When the check ended, in Unix milliseconds.
    pub at: u64,
    /// Files that recordings, attachments and prompts need.
    pub needed: u64,
    /// Copies that the check made.
    pub copied: u64,
    /// Files that have one copy and should have two.
    pub under_replicated: u64,
    /// Files that only members that do not answer, or a failing object store, may have.
    pub unreachable: u64,
    /// Files that no member has, without those whose loss was accepted.
    pub lost: u64,
    /// The names or hashes of up to 20 lost files.
    pub lost_examples: Vec<String>,
    /// Lost files whose loss an administrator has accepted.
    pub loss_accepted: u64,
    /// Members that did not answer.
    pub silent: Vec<u64>,
    /// Why the object store could not be used, if so.
    pub bucket_error: Option<String>,
    /// The lost files, up to 100,000. Not sent or saved.
    #[serde(skip)]
    pub lost_files: Vec<Key>,
    /// Files that a member that is about to be removed has, or may have, and that are not safe on
    /// the others. Not sent or saved.
    #[serde(skip)]
    pub not_moved: u64,
    /// Files on that member that the check could not see yet. Not sent or saved.
    #[serde(skip)]
    pub unlisted: u64,
}

/// The report of the last check that the node with this data directory made, if any.
///
/// # Errors
/// It cannot be read.
pub fn last_report(data: &Path) -> io::Result<Option<Report>> {
    match std::fs::read(disk::root(data).join(REPORT_FILE)) {
        // It is not synced, so a power cut can leave it empty.
        Ok(text) => Ok(serde_json::from_slice(&text).ok()),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        Err(error) => Err(error),
    }
}

/// What this node's store has done since it started, and what it has left to do.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Figures {
    /// Copies that this node made or ordered.
    pub copied: u64,
    /// New files that wait for their second copy, and damaged ones that wait for a good copy.
    pub waiting: u64,
    /// New recordings that were copied.
    pub named_copied: u64,
    /// Recordings among the waiting files.
    pub named_waiting: u64,
    /// Damaged copies that were found here.
    pub damaged: u64,
    /// Bytes that the scrub has verified.
    pub scrubbed_bytes: u64,
}
