//! A recording on its way out: the bytes of the joined file, read where they are.
//!
//! Any range can be asked for. A source that fails is replaced by another one that has the part;
//! when none is left, the read fails, and whoever downloads asks for the rest later.

use std::io;
use std::sync::Arc;

use tandem_center::RecordingId;
use tandem_files::{CHUNK_BYTES, Content, Folder as _, Hash, Key};
use tandem_media::codec::g711::alaw_encode;
use tandem_media::wav::{ALAW_HEADER_BYTES, PART_HEADER_BYTES, alaw_header};
use tokio::sync::Mutex;

use super::convert::Format;
use super::decoding::Decoded;
use super::joined::{FRAME_BYTES, Gap, Layout, Piece, double, frames_to_double};
use super::part::Part;
use super::{ANSWER_TIMEOUT, PartId, Recordings};

/// Where the bytes of a download come from.
#[derive(Clone, Debug)]
pub(super) enum Form {
    /// The parts, linear, 16 bits.
    Pcm,
    /// The parts, as G.711 A-law: 8 bits, at the rate of the recording.
    Alaw,
    /// The only part, which is an Opus file, as it is stored.
    Stored,
    /// A file that was made of them.
    File(Arc<Content>),
}

/// See the file.
#[derive(Clone, Debug)]
pub struct Download {
    recordings: Arc<Recordings>,
    id: Arc<str>,
    layout: Arc<Layout>,
    parts: Arc<[Part]>,
    /// Some of it is still being written.
    is_growing: bool,
    /// For each part, the nodes that have it. One that is lost, or still on its way from the bucket, has none.
    sources: Arc<[Vec<u64>]>,
    etag: Arc<str>,
    form: Form,
    decoded: Arc<Mutex<Option<Decoded>>>,
}

impl Download {
    pub(super) fn new(
        recordings: Arc<Recordings>,
        id: &RecordingId,
        parts: Vec<Part>,
        sources: Vec<Vec<u64>>,
        lost: &[usize],
    ) -> Self {
        let layout = Arc::new(Layout::of(&parts, lost));
        let grows = |(at, part): (usize, &Part)| part.sha256.is_none() && !lost.contains(&at);
        let is_growing = parts.iter().enumerate().any(grows);
        let mut text = id.to_string();
        for (at, part) in parts.iter().enumerate() {
            let is_lost = lost.contains(&at);
            text += &format!("\n{} {} {is_lost} {:?}", part.id, part.bytes, part.sha256);
        }
        let etag = format!("\"{}\"", &Hash::of(text.as_bytes()).to_string()[..32]).into();
        Self {
            recordings,
            id: Arc::clone(&id.0),
            is_growing,
            layout,
            parts: parts.into(),
            sources: sources.into(),
            etag,
            form: Form::Pcm,
            decoded: Arc::default(),
        }
    }

    /// The same recording, written in this form.
    pub(super) fn in_form(self, format: Format, form: Form) -> Self {
        let plain = self.etag.trim_matches('"');
        let etag = format!("\"{plain}-{}\"", format.name()).into();
        Self { form, etag, ..self }
    }

    /// The name of the recording.
    pub fn id(&self) -> &str {
        &self.id
    }

    pub(super) fn recordings(&self) -> &Arc<Recordings> {
        &self.recordings
    }

    /// The nodes that have exactly this file.
    pub(super) fn sources_of(&self, part: &Part) -> Vec<u64> {
        let at = self.parts.iter().position(|own| own.id == part.id && own.sha256 == part.sha256);
        at.map(|at| self.sources[at].clone()).unwrap_or_default()
    }

    /// Some of it is still being written.
    pub(super) fn is_growing(&self) -> bool {
        self.is_growing
    }

    /// What it says of itself: when it began, and its gaps.
    pub(super) fn comment(&self) -> String {
        self.layout.comment.clone()
    }

    /// Bytes of the joined file.
    pub fn bytes(&self) -> u64 {
        match &self.form {
            Form::Pcm => self.layout.bytes,
            Form::Alaw => ALAW_HEADER_BYTES as u64 + self.samples(),
            Form::Stored => self.parts[0].bytes,
            Form::File(file) => file.size(),
        }
    }

    /// Samples of each channel.
    pub(super) fn frames(&self) -> u64 {
        self.samples() / 2
    }

    /// What the linear file consists of.
    pub(super) fn pieces(&self) -> &[Piece] {
        &self.layout.pieces
    }

    /// Samples of both channels together.
    fn samples(&self) -> u64 {
        (self.layout.bytes - self.header_bytes()) / 2
    }

    /// Bytes before the samples of the linear file.
    pub(super) fn header_bytes(&self) -> u64 {
        match self.layout.piece(0) {
            Some((Piece::Header(header), _)) => header.len() as u64,
            Some((Piece::Silence(_) | Piece::Audio { .. }, _)) | None => 0,
        }
    }

    /// Changes whenever the file does.
    pub fn etag(&self) -> &str {
        &self.etag
    }

    /// What it was put together from.
    pub fn parts(&self) -> &[Part] {
        &self.parts
    }

    /// Where silence stands for what was not recorded.
    pub fn gaps(&self) -> &[Gap] {
        &self.layout.gaps
    }

    /// Samples a second of each channel.
    pub fn rate_hz(&self) -> u32 {
        self.layout.rate_hz
    }

    /// Some bytes at an offset, at most `max`; none at the end.
    ///
    /// # Errors
    /// No node that has them answers.
    pub async fn read(&self, at: u64, max: u64) -> io::Result<Vec<u8>> {
        match &self.form {
            Form::Pcm => self.read_pcm(at, max).await,
            Form::Alaw => self.read_alaw(at, max).await,
            Form::Stored => {
                let bytes = max.min(CHUNK_BYTES).min(self.bytes().saturating_sub(at));
                self.recordings.read_from(&self.sources[0], &self.parts[0].id, at, bytes).await
            }
            Form::File(file) => {
                let (file, max) = (Arc::clone(file), max.min(CHUNK_BYTES));
                let read = tokio::task::spawn_blocking(move || file.read_at(at, max));
                read.await.map_err(io::Error::other)?
            }
        }
    }

    async fn read_alaw(&self, at: u64, max: u64) -> io::Result<Vec<u8>> {
        let Some(sample) = at.checked_sub(ALAW_HEADER_BYTES as u64) else {
            let header = alaw_header(self.rate_hz(), 2, self.samples());
            return Ok(header.iter().skip(at as usize).take(max as usize).copied().collect());
        };
        let wanted = max.min(self.samples().saturating_sub(sample));
        if wanted == 0 {
            return Ok(Vec::new());
        }
        let pcm = self.read_pcm(self.header_bytes() + sample * 2, wanted * 2).await?;
        let samples = pcm.as_chunks::<2>().0.iter().copied().map(i16::from_le_bytes);
        Ok(samples.map(alaw_encode).collect())
    }

    async fn read_pcm(&self, at: u64, max: u64) -> io::Result<Vec<u8>> {
        let max = max.clamp(1, CHUNK_BYTES / 2);
        let Some((piece, offset)) = self.layout.piece(at) else { return Ok(Vec::new()) };
        let bytes = max.min(piece.bytes() - offset);
        match piece {
            Piece::Header(header) => {
                Ok(header.iter().skip(offset as usize).take(bytes as usize).copied().collect())
            }
            Piece::Silence(_) => Ok(vec![0; bytes as usize]),
            Piece::Audio { part, is_doubled: false, .. } => self.audio(*part, offset, bytes).await,
            Piece::Audio { part, bytes: held, is_doubled: true } => {
                let wanted = offset..offset + bytes;
                let frames = frames_to_double(&wanted);
                let from = frames.start * FRAME_BYTES;
                let to = (frames.end * FRAME_BYTES).min(*held);
                Ok(double(&wanted, &self.audio(*part, from, to - from).await?))
            }
        }
    }

    /// Exactly these bytes of the audio of a part.
    async fn audio(&self, part: usize, from: u64, bytes: u64) -> io::Result<Vec<u8>> {
        let (part, sources) = (&self.parts[part], &self.sources[part][..]);
        if part.id.opus.is_some() {
            let mut last = self.decoded.lock().await;
            return self.recordings.decode((part, sources), (from, bytes), &mut last).await;
        }
        self.recordings.wav_audio((part, sources), from, bytes).await
    }
}

impl Recordings {
    /// Exactly these bytes of the audio of a WAV part.
    pub(super) async fn wav_audio(
        &self,
        part: (&Part, &[u64]),
        from: u64,
        bytes: u64,
    ) -> io::Result<Vec<u8>> {
        self.read_part(part, from + PART_HEADER_BYTES as u64, bytes).await
    }

    /// Exactly these bytes of a part's file. One that no node had is read from the bucket until its copy is here.
    pub(super) async fn read_part(
        &self,
        (part, sources): (&Part, &[u64]),
        from: u64,
        bytes: u64,
    ) -> io::Result<Vec<u8>> {
        let Some(key) = part.key().filter(|_| sources.is_empty()) else {
            return self.read_from(sources, &part.id, from, bytes).await;
        };
        let read = match self.files.read_here(&key, from, bytes).await? {
            Some(read) => read,
            None => self.files.read_in_bucket(&key, from, bytes).await?,
        };
        if read.len() as u64 == bytes { Ok(read) } else { Err(io::ErrorKind::UnexpectedEof.into()) }
    }

    /// Exactly these bytes of a part's file, from the first of these nodes that gives them.
    pub(super) async fn read_from(
        &self,
        sources: &[u64],
        id: &PartId,
        from: u64,
        bytes: u64,
    ) -> io::Result<Vec<u8>> {
        let mut last = io::Error::from(io::ErrorKind::NotFound);
        for node in sources {
            match self.bytes_at(*node, id, from, bytes).await {
                Ok(read) if read.len() as u64 == bytes => return Ok(read),
                Ok(_) => last = io::ErrorKind::UnexpectedEof.into(),
                Err(error) => last = error,
            }
            tracing::warn!(part = %id, node, error = %last, "a part is looked for elsewhere");
        }
        Err(last)
    }

    /// Some bytes of a part on any node; fewer at its end.
    pub(super) async fn bytes_at(
        &self,
        node: u64,
        id: &PartId,
        from: u64,
        bytes: u64,
    ) -> io::Result<Vec<u8>> {
        if node == self.files.node() {
            return self.bytes(id, from, bytes).await;
        }
        let target = format!("/node/v1/parts/{id}?from={from}&bytes={bytes}");
        Ok(self.files.peers().call(node, &target, None, ANSWER_TIMEOUT).await?.1)
    }

    /// Some bytes of a part on this node; fewer at its end. A complete part is verified first.
    ///
    /// # Errors
    /// It is not here or is damaged ([`io::ErrorKind::NotFound`]), or the disk fails.
    pub async fn bytes(&self, id: &PartId, from: u64, bytes: u64) -> io::Result<Vec<u8>> {
        let (path, bytes) = (self.path(id), bytes.min(CHUNK_BYTES));
        let (folder, name) = (Arc::clone(&self.folder), id.to_string());
        let Some(hash) = tokio::task::spawn_blocking(move || folder.hash_of(&name)).await?? else {
            let files = Arc::clone(&self.files);
            return tokio::task::spawn_blocking(move || {
                files.keys().open(&path)?.read_at(from, bytes)
            })
            .await?;
        };
        let key = Key { name: Some(id.to_string()), hash };
        let read = self.files.read_here(&key, from, bytes).await?;
        read.ok_or_else(|| io::ErrorKind::NotFound.into())
    }
}
