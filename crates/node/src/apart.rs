//! A data folder that was restored beside a centre that may still be there.

use std::path::{Path, PathBuf};

/// The file that says that a data folder was restored beside a centre that may still be there.
pub const APART: &str = "restored-apart";

/// Whether a data folder was restored and nobody has said that it takes the old one's place. Such a
/// node registers with no provider: the calls would come to it.
#[must_use]
pub fn is_apart(data: &Path) -> bool {
    mark_of(data).exists()
}

/// The file to remove when it takes the place.
#[must_use]
pub fn mark_of(data: &Path) -> PathBuf {
    data.join(APART)
}
