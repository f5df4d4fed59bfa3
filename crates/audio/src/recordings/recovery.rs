//! After a crash, completes the unfinished parts from the [`journal`] that the former process has left, and removes it.
//!
//! It only fills silence in files that exist and are not sealed. So it brings no deleted recording back, changes nothing
//! that had reached the disk, and can be interrupted and repeated.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use std::fs::{File, OpenOptions};
use std::io;
use std::os::unix::fs::FileExt as _;
use std::path::{Path, PathBuf};

use tandem_media::codec::{CodecKind, Decoder};
use tandem_media::frame::{FRAME_SAMPLES_MAX, Rate};
use tandem_media::recording::{fill_silence, offset};
use tandem_media::wav::{self, PART_HEADER_BYTES};

use super::{PartId, Recordings, lock};
use crate::journal::{self, Record};

/// A part that is being completed.
struct Mended {
    file: File,
    rate: Rate,
    decoders: BTreeMap<(u16, CodecKind), Decoder>,
}

impl Recordings {
    /// To be called before any part is sealed. Blocks on the disk.
    pub(super) fn recover(&self) {
        // A second caller waits here until the first is done.
        let mut segments = lock(&self.left_segments);
        let is_unsealed = |name: &str| {
            PartId::parse(name).is_ok_and(|id| lock(&self.folder.open).contains_key(&id))
        };
        replay(&self.folder.path, &segments, &is_unsealed);
        if let Err(error) = journal::remove(&segments) {
            tracing::error!(%error, "the journal of recordings from before the start is still on this disk");
        }
        segments.clear();
    }
}

/// Writes what these segments hold into the parts in `folder`.
pub(crate) fn replay(folder: &Path, segments: &[PathBuf], is_unsealed: &dyn Fn(&str) -> bool) {
    let mut parts: BTreeMap<(String, u64), io::Result<Option<Mended>>> = BTreeMap::new();
    for segment in segments {
        let read = journal::read(segment, |record| {
            let open = || match is_unsealed(record.name) {
                true => Mended::open(&folder.join(record.name), record.began_ms),
                false => Ok(None),
            };
            let part = parts.entry((record.name.to_owned(), record.began_ms)).or_insert_with(open);
            if let Ok(Some(mended)) = part
                && let Err(error) = mended.add(record)
            {
                *part = Err(error);
            }
        });
        if let Err(error) = read {
            tracing::error!(segment = %segment.display(), %error, "the ends of recordings may be missing");
        }
    }
    for ((part, _), mended) in parts {
        let synced = mended.and_then(|mended| mended.map_or(Ok(()), |it| it.file.sync_data()));
        if let Err(error) = synced {
            tracing::error!(part, %error, "the end of a recording may be missing");
        }
    }
}

impl Mended {
    /// `None` if the file is gone, encrypted, or another part.
    fn open(path: &Path, began_ms: u64) -> io::Result<Option<Self>> {
        let file = match OpenOptions::new().read(true).write(true).open(path) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(None),
            file => file?,
        };
        let mut start = [0; PART_HEADER_BYTES];
        read_what_is_there(&file, &mut start, 0)?;
        let header = wav::read_part(&start, file.metadata()?.len());
        let header = header.filter(|header| header.stamp.began_ms == began_ms);
        let rate = [Rate::Khz8, Rate::Khz16]
            .into_iter()
            .find(|rate| header.is_some_and(|header| header.rate_hz == rate.hz()));
        Ok(rate.map(|rate| Self { file, rate, decoders: BTreeMap::new() }))
    }

    fn add(&mut self, record: Record<'_>) -> io::Result<()> {
        let mut pcm = [0; FRAME_SAMPLES_MAX];
        for frame in record.frames() {
            let decoder = match self.decoders.entry((frame.leg, frame.codec)) {
                Entry::Occupied(known) => known.into_mut(),
                Entry::Vacant(new) => {
                    new.insert(Decoder::new(frame.codec, self.rate).map_err(io::Error::other)?)
                }
            };
            let Ok(samples) = decoder.decode(frame.payload, &mut pcm) else { continue };
            let position = u64::from(frame.position);
            let at = offset(position);
            let mut bytes = vec![0; (offset(position + samples as u64) - at) as usize];
            read_what_is_there(&self.file, &mut bytes, at)?;
            if fill_silence(&mut bytes, frame.side, &pcm[..samples]) {
                self.file.write_all_at(&bytes, at)?;
            }
        }
        Ok(())
    }
}

/// Bytes beyond the end of the file are left as they are.
fn read_what_is_there(file: &File, mut bytes: &mut [u8], mut at: u64) -> io::Result<()> {
    while !bytes.is_empty() {
        let read = file.read_at(bytes, at)?;
        if read == 0 {
            break;
        }
        bytes = &mut bytes[read..];
        at += read as u64;
    }
    Ok(())
}
