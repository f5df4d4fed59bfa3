//! `[encryption]`: where the keys of stored files and backups are. The file store reads them.

use std::path::PathBuf;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Encryption of recordings, attachments and backups: docs/operate/encryption-at-rest.md. The same on every node.
#[derive(Clone, Debug, Default, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Encryption {
    /// The key that files and new backup folders are encrypted with, made by `tandem encryption new-key`. Without
    /// it, they are not encrypted.
    pub key_file: Option<PathBuf>,
    /// Further keys that can be read, while the key is being changed.
    pub other_key_files: Vec<PathBuf>,
}
