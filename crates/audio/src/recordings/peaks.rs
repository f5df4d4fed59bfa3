//! The waveform of a recording, joined from the peaks of its parts.
//!
//! A part is measured when it is first played, by a node that has it, so old and new recordings take the same way and those
//! that nobody plays cost nothing. The result is kept like a converted file: encrypted, named after its recording so that a
//! deletion finds it, and in a folder of limited size.

use std::fs;
use std::io;
use std::sync::Arc;

use tandem_media::peaks::Peaks;
use tokio::task::spawn_blocking;

use super::convert::{PIECE_BYTES, keep};
use super::joined::{FRAME_BYTES, Piece};
use super::{ANSWER_TIMEOUT, Download, Part, PartId, Recordings};
use crate::speech::shrink;

/// The stretches of a recording: about as many as a player has room for.
const STRETCHES: usize = 480;

/// The stretches of a part, which is placed on those of its recording.
const PART_STRETCHES: usize = 2 * STRETCHES;

/// So much of an Opus part is decoded. A longer part is sampled evenly, so that an hour costs no more than this.
const DECODED_MS_MAX: u64 = 240_000;

/// The peaks of about 4,000 parts. Beyond it, the oldest are measured again when they are wanted.
const FOLDER_BYTES_MAX: u64 = 8 << 20;

/// Parts that are measured at a time. Others wait.
pub(super) const MEASUREMENTS_MAX: usize = 2;

impl Download {
    /// The peaks of the whole recording. Gaps are silent.
    ///
    /// # Errors
    /// A part that has not been measured cannot be read.
    pub async fn peaks(&self) -> io::Result<Peaks> {
        let (mut all, mut frame) = (Peaks::silent(self.frames(), STRETCHES), 0);
        for piece in self.pieces() {
            let end = frame + piece.bytes() / FRAME_BYTES;
            match piece {
                Piece::Header(_) => continue,
                Piece::Silence(_) => (),
                Piece::Audio { part, .. } => {
                    let part = &self.parts()[*part];
                    let peaks = self.recordings().peaks_of(part, &self.sources_of(part)).await?;
                    all.place(&peaks, &(frame..end));
                }
            }
            frame = end;
        }
        Ok(all)
    }
}

impl Recordings {
    /// The peaks of a part on this node, for another node.
    ///
    /// # Errors
    /// It is not here ([`io::ErrorKind::NotFound`]), or cannot be read.
    pub async fn peaks_here(self: &Arc<Self>, id: &PartId) -> io::Result<Vec<u8>> {
        let (own, recording) = (Arc::clone(self), Arc::clone(&id.recording));
        let known = spawn_blocking(move || own.known(&recording)).await?;
        let node = self.files.node();
        let mut known = known.map_err(io::Error::other)?.into_iter();
        let part = known.find(|part| part.id == *id && part.places.contains(&node));
        let part = part.ok_or(io::ErrorKind::NotFound)?;
        Ok(self.peaks_of(&part, &[node]).await?.to_bytes())
    }

    async fn peaks_of(self: &Arc<Self>, part: &Part, sources: &[u64]) -> io::Result<Peaks> {
        // The name outlasts the part's compression.
        let name = format!("{}.{}.peaks", part.id.as_wav(), part.frames());
        let path = self.converter.peaks.join(name);
        let (files, file) = (Arc::clone(&self.files), path.clone());
        let stored = spawn_blocking(move || files.keys().open(&file)?.read_at(0, u64::MAX)).await?;
        if let Some(peaks) = stored.ok().and_then(|bytes| Peaks::from_bytes(&bytes, PART_STRETCHES))
        {
            return Ok(peaks);
        }
        let peaks = match self.ask_for_peaks(part, sources).await {
            Some(peaks) => peaks,
            None => self.measure(part, sources).await?,
        };
        if part.sha256.is_none() {
            return Ok(peaks);
        }
        let (own, id, bytes) = (Arc::clone(self), part.id.clone(), peaks.to_bytes());
        let kept = spawn_blocking(move || {
            fs::create_dir_all(&own.converter.peaks)?;
            let aside = own.converter.aside(&path);
            fs::write(&aside, bytes)
                .and_then(|()| keep(&own, &id.recording, (&aside, &path)))
                .inspect_err(|_| drop(fs::remove_file(&aside)))?;
            shrink(&own.converter.peaks, FOLDER_BYTES_MAX)
        });
        if let Err(error) = kept.await? {
            tracing::warn!(part = %part.id, %error, "the peaks of a part are not kept");
        }
        Ok(peaks)
    }

    /// If only other nodes have the part, what one of them has measured. Nodes of release 1.0.0 refuse.
    async fn ask_for_peaks(&self, part: &Part, sources: &[u64]) -> Option<Peaks> {
        let node = sources.first().filter(|_| !sources.contains(&self.files.node()))?;
        let target = format!("/node/v1/peaks/{}", part.id);
        let (_, bytes) =
            self.files.peers().call(*node, &target, None, ANSWER_TIMEOUT).await.ok()?;
        Peaks::from_bytes(&bytes, PART_STRETCHES)
    }

    async fn measure(&self, part: &Part, sources: &[u64]) -> io::Result<Peaks> {
        // What is kept comes from a verified copy, never straight from the bucket.
        if let Some(key) = part.key().filter(|_| sources.is_empty())
            && !self.files.download(&key).await?
        {
            return Err(io::ErrorKind::NotFound.into());
        }
        let _turn = self.measurements.acquire().await.map_err(io::Error::other)?;
        let (mut peaks, mut frame) = (Peaks::silent(part.frames(), PART_STRETCHES), 0);
        if part.id.opus.is_some() {
            let header = self.opus_header((part, sources)).await?;
            let one_in = part.length_ms().div_ceil(DECODED_MS_MAX);
            while frame < part.frames() {
                let block = self.opus_block((part, sources), &header, frame, one_in).await?;
                peaks.add(block.frames.start, &block.samples);
                frame = block.frames.end;
            }
            return Ok(peaks);
        }
        while frame < part.frames() {
            let bytes = PIECE_BYTES.min((part.frames() - frame) * FRAME_BYTES);
            let audio = self.wav_audio((part, sources), frame * FRAME_BYTES, bytes).await?;
            peaks.add_bytes(frame, &audio);
            frame += bytes / FRAME_BYTES;
        }
        Ok(peaks)
    }
}
