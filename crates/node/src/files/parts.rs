//! The rows about recordings, for the code that keeps their files.

use std::collections::BTreeSet;
use std::io;
use std::sync::{Arc, Mutex, PoisonError, Weak};

use rusqlite::Connection;
use tandem_audio::recordings::{Catalog, Part, PartId, Standing};
use tandem_center::{Index, RecordingId};
use tandem_files::Pending;
use tandem_records::compression::{self, Compression, Replacement};
use tandem_records::file_list::{self, FileList, FileListCommand, PartRow};
use tandem_records::recordings;
use tandem_store::Reader;

use super::Outlet;
use crate::node::Node;

/// Reads the rows on a connection of its own, and lists parts through the node's log.
#[derive(Debug)]
pub struct PartRows {
    reader: Reader,
    /// Opened again after an error.
    connection: Mutex<Option<Connection>>,
    node: Outlet,
}

impl PartRows {
    /// Without a node: follows deletions, and lists nothing.
    #[must_use]
    pub fn read_only(reader: Reader) -> Self {
        Self::of_node(reader, Outlet::default())
    }

    pub(super) fn of_node(reader: Reader, node: Outlet) -> Self {
        Self { reader, connection: Mutex::default(), node }
    }

    fn node(&self) -> Option<Arc<Node>> {
        self.node.get().and_then(Weak::upgrade)
    }

    /// `None` while there are no rows, or they cannot be read or trusted.
    fn ask<T>(&self, query: impl FnOnce(&Connection) -> rusqlite::Result<T>) -> Option<T> {
        if self.reader.is_quarantined() || !self.reader.file().exists() {
            return None;
        }
        let mut connection = self.connection.lock().unwrap_or_else(PoisonError::into_inner);
        if connection.is_none() {
            *connection = self.reader.connect().ok();
        }
        let answer = query(connection.as_ref()?);
        answer
            .inspect_err(|error| {
                tracing::warn!(%error, "the rows about recordings cannot be read");
                *connection = None;
            })
            .ok()
    }
}

impl Catalog for PartRows {
    fn is_deleted(&self, recording: &str) -> bool {
        self.ask(|db| recordings::deleted_at(db, recording)).flatten().is_some()
    }

    fn last_deletion(&self) -> Option<Index> {
        self.ask(recordings::last_deletion)
    }

    fn deleted_after(&self, index: Index) -> Option<(Vec<String>, Index)> {
        self.ask(|db| recordings::deleted_behind(db, index))
    }

    fn lists_parts(&self) -> bool {
        self.node().is_some_and(|node| node.version() >= file_list::SINCE)
    }

    fn parts(&self, recording: &str) -> Option<Vec<Part>> {
        let rows = self.ask(|db| {
            let _snapshot = tandem_store::snapshot(db)?;
            let mut rows = Vec::new();
            if tandem_store::cluster_version(db)? >= file_list::SINCE {
                for row in file_list::parts_of(db, recording)? {
                    let frames =
                        row.file.ends_with(".opus").then(|| compression::frames(db, &row.file));
                    rows.push((row, frames.transpose()?));
                }
            }
            Ok(rows)
        })?;
        let part = |(row, frames): (PartRow, Option<i64>)| {
            Some(Part {
                id: PartId::parse(&row.file).ok()?,
                node: row.node as u64,
                began_ms: row.began_ms as u64,
                rate_hz: row.rate_hz,
                bytes: row.bytes as u64,
                sha256: row.sha256,
                places: BTreeSet::new(),
                opus_frames: frames.map(i64::cast_unsigned),
            })
        };
        rows.into_iter().map(part).collect()
    }

    fn list(&self, parts: Vec<Part>) -> Pending<'_, io::Result<()>> {
        let row = |part: Part| PartRow {
            file: part.id.to_string(),
            node: part.node as i64,
            began_ms: part.began_ms as i64,
            rate_hz: part.rate_hz,
            bytes: part.bytes as i64,
            sha256: part.sha256,
        };
        let command = FileListCommand::Parts(parts.into_iter().map(row).collect());
        Box::pin(async move {
            let node = self.node().ok_or(io::ErrorKind::NotConnected)?;
            node.execute::<FileList>(&command).await.map_err(io::Error::other)
        })
    }

    fn can_compress(&self) -> Option<bool> {
        self.ask(compression::is_possible)
    }

    fn standing(&self, recording: &str) -> Standing {
        let (Some(node), id) = (self.node(), RecordingId(recording.into())) else {
            return Standing::InCall;
        };
        node.replica.read_local(|machine| {
            let center = machine.center();
            if id.call().is_some_and(|call| center.call(call).is_some()) {
                Standing::InCall
            } else if center.holds().contains_key(&id) {
                Standing::Held
            } else {
                Standing::Ended
            }
        })
    }

    fn replace(&self, original: Part, opus: Part) -> Pending<'_, io::Result<bool>> {
        let replacement = Replacement {
            original: original.id.to_string(),
            original_sha256: original.sha256.unwrap_or_default(),
            file: opus.id.to_string(),
            bytes: opus.bytes as i64,
            frames: opus.frames() as i64,
            sha256: opus.sha256.unwrap_or_default(),
        };
        Box::pin(async move {
            let node = self.node().ok_or(io::ErrorKind::NotConnected)?;
            node.execute::<Compression>(&replacement).await.map_err(io::Error::other)
        })
    }

    fn replaced_after(&self, index: Option<Index>) -> Option<(Vec<PartId>, Index)> {
        let Some(index) = index else {
            return Some((Vec::new(), self.ask(compression::last_replacement)? as Index));
        };
        let rows = self.ask(|db| compression::replaced_after(db, index as i64))?;
        let originals = rows.iter().filter_map(|(_, file)| PartId::parse(file).ok()).collect();
        Some((originals, rows.last().map_or(index, |(last, _)| *last as Index)))
    }
}
