//! Backups of a node's data folder, and what is made of them elsewhere.
//!
//! A backup is the state at an entry of the log, the log behind it, the records, and the recordings and stored
//! [`files`]. It is in a [`folder`] that stores equal bytes once, on a disk or in a bucket ([`storage`]). [`take`]
//! makes one beside the node, whether that runs or not, and changes nothing of what it reads; [`points`] says to
//! which moments a folder leads back; [`restore`] makes a data folder of it, with the protective decisions of `later` backups; [`check`] reads everything back;
//! `thin` removes old backups; `scheduled` has the nodes do all that themselves.
//! Decides nothing about calls: that they end with the restore is [`tandem_center`]'s.

pub mod check;
mod dismissals;
pub mod files;
pub mod folder;
mod later;
mod lock;
pub mod points;
pub mod restore;
pub(crate) mod scheduled;
mod secrets;
pub mod storage;
pub mod take;
mod thin;

use serde::{Deserialize, Serialize};

/// The layout of what follows.
const FORMAT: u32 = 1;

/// Bytes that are kept together as one object. Records change in few places between two backups:
/// smaller pieces would copy less of them, and be more files.
const PIECE_BYTES: usize = 1024 * 1024;

/// Something that was kept: its pieces, each by the hash of its bytes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Blob {
    /// All of it.
    pub bytes: u64,
    /// SHA-256 in hexadecimal.
    pub pieces: Vec<String>,
}

/// A file of a folder.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Filed {
    /// Its name there.
    pub name: String,
    /// When it was written last, in Unix nanoseconds: with the length, whether it has to be read again.
    pub written_ns: u64,
    /// What is in it.
    pub kept: Blob,
}

/// An entry of the log, and the leader's clock there in Unix milliseconds.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Point {
    /// Its index.
    pub index: u64,
    /// Its time.
    pub at: u64,
}

/// Why a node took a backup by itself, as far as that decides how long it is kept.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Occasion {
    /// No schedule had been saved. The default schedule removes only such backups.
    pub by_default: bool,
    /// An upgrade waited for it. A later one of the same day does not replace it.
    pub before_upgrade: bool,
}

/// One backup.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Backup {
    /// [`FORMAT`] of the program that made it.
    pub format: u32,
    /// That program.
    pub program: String,
    /// Whose data it was.
    pub node: u64,
    /// When it was begun, in Unix milliseconds.
    pub made_ms: u64,
    /// Where the state is.
    pub snapshot: Point,
    /// Where the records are: not before the state.
    pub records: Point,
    /// Where the log ends.
    pub last: Point,
    /// The state, as the replicated machine saves it; nothing: the beginning of everything.
    pub state: Blob,
    /// The log behind the state, in parts.
    pub log: Vec<Blob>,
    /// The records.
    pub sqlite: Blob,
    /// Whether the records passed the integrity check when the backup was made. Older programs made none.
    #[serde(default)]
    pub records_checked: bool,
    /// Labelled lists of recordings and stored files. Each is JSON of [`Filed`]. Both kinds are under the one
    /// name that older programs know, so that those keep their pieces when they remove old backups.
    #[serde(rename = "recordings")]
    pub lists: Vec<(String, Blob)>,
    /// The configuration's files, named by where they go in a new data folder. Older programs added certificates.
    pub files: Vec<Filed>,
    /// Why it was taken.
    #[serde(default)]
    pub occasion: Occasion,
}

impl Backup {
    /// Its name in the folder, by which it can be restored.
    #[must_use]
    pub fn id(&self) -> String {
        format!("{}-node{}", formatted(self.made_ms, "%FT%H-%M-%SZ-%3f"), self.node)
    }
}

/// A time for people. It has milliseconds, so that `restore --at` gets the same moment back.
#[must_use]
pub fn said(at_ms: u64) -> String {
    formatted(at_ms, "%FT%T%.3fZ")
}

fn formatted(at_ms: u64, format: &str) -> String {
    let at = i64::try_from(at_ms).ok().and_then(|at| jiff::Timestamp::from_millisecond(at).ok());
    at.map_or_else(|| "an unknown time".to_owned(), |at| at.strftime(format).to_string())
}
