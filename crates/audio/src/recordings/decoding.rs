//! Reads the samples of an Opus part as if it were still a WAV file, a block at a time.

use std::io;
use std::sync::Arc;

use tandem_media::ogg_opus::stored::{Block, HEADER_BYTES_MAX, Header};
use tokio::task::spawn_blocking;

use super::joined::FRAME_BYTES;
use super::{Part, PartId, Recordings};

/// The block that a download has decoded last. Its next read most likely continues there.
#[derive(Debug)]
pub(super) struct Decoded {
    part: PartId,
    header: Arc<Header>,
    /// Where `audio` is in the audio of the part.
    from: u64,
    audio: Vec<u8>,
}

impl Recordings {
    /// Exactly these bytes of the linear audio of an Opus part.
    pub(super) async fn decode(
        &self,
        (part, sources): (&Part, &[u64]),
        (from, bytes): (u64, u64),
        last: &mut Option<Decoded>,
    ) -> io::Result<Vec<u8>> {
        let mut decoded = match last.take().filter(|last| last.part == part.id) {
            Some(decoded) => decoded,
            None => {
                let header = self.opus_header((part, sources)).await?;
                Decoded { part: part.id.clone(), header, from: 0, audio: Vec::new() }
            }
        };
        let mut read = Vec::with_capacity(bytes as usize);
        while (read.len() as u64) < bytes {
            let at = from + read.len() as u64;
            if !(decoded.from..decoded.from + decoded.audio.len() as u64).contains(&at) {
                let frame = at / FRAME_BYTES;
                let block = self.opus_block((part, sources), &decoded.header, frame, 1).await?;
                decoded.from = block.frames.start * FRAME_BYTES;
                decoded.audio = block.samples.into_iter().flat_map(i16::to_le_bytes).collect();
            }
            let rest = &decoded.audio[(at - decoded.from) as usize..];
            read.extend_from_slice(&rest[..rest.len().min(bytes as usize - read.len())]);
        }
        *last = Some(decoded);
        Ok(read)
    }

    pub(super) async fn opus_header(
        &self,
        (part, sources): (&Part, &[u64]),
    ) -> io::Result<Arc<Header>> {
        let start = self.read_part((part, sources), 0, HEADER_BYTES_MAX.min(part.bytes)).await?;
        Header::read(&start).map(Arc::new).ok_or_else(|| damaged(part))
    }

    /// The block that has this frame, as [`Header::skim`] gives it.
    pub(super) async fn opus_block(
        &self,
        (part, sources): (&Part, &[u64]),
        header: &Arc<Header>,
        frame: u64,
        one_in: u64,
    ) -> io::Result<Block> {
        let range = header.bytes_for(frame).ok_or_else(|| damaged(part))?;
        let length = range.end.saturating_sub(range.start);
        let pages = self.read_part((part, sources), range.start, length).await?;
        let header = Arc::clone(header);
        let block = spawn_blocking(move || header.skim(frame, &pages, one_in)).await?;
        block.ok_or_else(|| damaged(part))
    }
}

fn damaged(part: &Part) -> io::Error {
    io::Error::other(format!("{} cannot be decoded", part.id))
}
