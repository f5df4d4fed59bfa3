//! What recordings need from the replicated rows: which were deleted, and which parts they have.

use std::fmt::Debug;
use std::io;

use tandem_center::Index;
use tandem_files::Pending;

use super::{Part, PartId};

/// Whether a recording may be compressed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Standing {
    /// Not yet: its call may add a part.
    InCall,
    /// No: it must stay as it is.
    Held,
    /// Yes.
    Ended,
}

/// The replicated rows about recordings. The methods that read them block on the disk, and return
/// `None` or `false` while the rows cannot be read or trusted.
pub trait Catalog: Debug + Send + Sync {
    /// Whether a recording was deleted.
    fn is_deleted(&self, recording: &str) -> bool;

    /// The log index of the last deletion; 0 if there was none.
    fn last_deletion(&self) -> Option<Index>;

    /// Some recordings that were deleted after a log index, and the index to continue from.
    fn deleted_after(&self, index: Index) -> Option<(Vec<String>, Index)>;

    /// Whether the rows list parts. They do from version 5 of the cluster.
    fn lists_parts(&self) -> bool;

    /// The listed parts of a recording, without their places.
    fn parts(&self, recording: &str) -> Option<Vec<Part>>;

    /// Adds parts to the list through the log, or completes their rows.
    fn list(&self, parts: Vec<Part>) -> Pending<'_, io::Result<()>>;

    /// Whether every node can read Opus files.
    fn can_compress(&self) -> Option<bool>;

    /// What the centre knows of a recording. Does not block.
    fn standing(&self, recording: &str) -> Standing;

    /// Lists an Opus file in place of its original, through the log. False if the recording is held or
    /// deleted, or the original is not listed any more.
    fn replace(&self, original: Part, opus: Part) -> Pending<'_, io::Result<bool>>;

    /// Some originals that were replaced after a log index, and the index to continue from. Without an
    /// index, only that of the last replacement.
    fn replaced_after(&self, index: Option<Index>) -> Option<(Vec<PartId>, Index)>;
}
