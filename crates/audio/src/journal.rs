//! The journal of packets, which makes all recordings in progress durable with one write and one sync.
//!
//! A part's own file is synced only every few seconds. Until then its packets are here, as they arrived and with their places
//! in the file, and after a crash `recordings::recovery` puts them there. The journal is a folder of segments, of which only
//! the newest grows. It holds no audio of a part that has ended: the records of such a part are overwritten, so deletion
//! and encryption need not know of the journal.
//!
//! A record is its body's length and CRC-32, and the body: a [`Record`]. Numbers are little-endian. An overwritten or torn
//! record fails its check, and is passed over.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File};
use std::io::{self, BufReader, Read};
use std::ops::Range;
use std::os::unix::fs::FileExt as _;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use tandem_media::codec::CodecKind;
use tandem_media::recording::Side;

/// The journal's name in the folder of recordings. It exists only while something is recorded.
pub const FOLDER: &str = "packet-journal";

/// How long a segment grows.
const SEGMENT_AGE: Duration = Duration::from_secs(4);

/// A record's length and checksum.
const PREFIX_BYTES: usize = 8;

/// A codec is stored as its position here.
const CODECS: [CodecKind; 4] = [CodecKind::Pcmu, CodecKind::Pcma, CodecKind::G722, CodecKind::Opus];

/// Packets of one part.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Record<'a> {
    /// The name of the part's file.
    pub(crate) name: &'a str,
    /// From the part's stamp. It tells the part from a later one of the same name.
    pub(crate) began_ms: u64,
    /// What [`Frame::write`] has written.
    pub(crate) frames: &'a [u8],
}

/// One packet.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Frame<'a> {
    /// Of its first sample in the part.
    pub(crate) position: u32,
    /// Each leg needs a decoder of its own.
    pub(crate) leg: u16,
    pub(crate) side: Side,
    pub(crate) codec: CodecKind,
    pub(crate) payload: &'a [u8],
}

/// Where the body of a record is.
#[derive(Clone, Debug)]
pub(crate) struct Span {
    pub(crate) segment: u64,
    bytes: Range<u64>,
}

/// The journal of this process.
#[derive(Debug)]
pub(crate) struct Journal {
    folder: PathBuf,
    /// The start of its segments' names, which differs from that of a former process.
    began_ms: u64,
    segments: BTreeMap<u64, Segment>,
    next_segment: u64,
    /// Records that are not written yet.
    buffer: Vec<u8>,
}

#[derive(Debug)]
struct Segment {
    file: File,
    path: PathBuf,
    bytes: u64,
    began: Instant,
}

impl Frame<'_> {
    pub(crate) fn write(&self, to: &mut Vec<u8>) {
        let codec = CODECS.iter().position(|codec| *codec == self.codec);
        to.extend(self.position.to_le_bytes());
        to.extend(self.leg.to_le_bytes());
        // No datagram of ours is longer than 1,500 bytes.
        to.extend((self.payload.len() as u16).to_le_bytes());
        to.extend([self.side as u8, codec.expect("every codec is listed") as u8]);
        to.extend_from_slice(self.payload);
    }
}

impl<'a> Record<'a> {
    fn read(body: &'a [u8]) -> Option<Self> {
        let (began_ms, rest) = body.split_first_chunk()?;
        let (length, rest) = rest.split_first()?;
        let (name, frames) = rest.split_at_checked(usize::from(*length))?;
        let name = str::from_utf8(name).ok()?;
        Some(Self { name, began_ms: u64::from_le_bytes(*began_ms), frames })
    }

    /// In the order of their arrival.
    pub(crate) fn frames(self) -> impl Iterator<Item = Frame<'a>> {
        let mut left = self.frames;
        std::iter::from_fn(move || {
            let (position, rest) = left.split_first_chunk()?;
            let (leg, rest) = rest.split_first_chunk()?;
            let (length, rest) = rest.split_first_chunk()?;
            let (&[side, codec], rest) = rest.split_first_chunk::<2>()?;
            let (payload, rest) = rest.split_at_checked(u16::from_le_bytes(*length).into())?;
            left = rest;
            Some(Frame {
                position: u32::from_le_bytes(*position),
                leg: u16::from_le_bytes(*leg),
                side: if side == 0 { Side::Left } else { Side::Right },
                codec: *CODECS.get(usize::from(codec))?,
                payload,
            })
        })
    }
}

impl Journal {
    /// For the parts in this folder. Nothing is created yet.
    pub(crate) fn new(recordings: &Path, began_ms: u64) -> Self {
        let (folder, segments) = (recordings.join(FOLDER), BTreeMap::new());
        Self { folder, began_ms, segments, next_segment: 0, buffer: Vec::new() }
    }

    /// Brings these records to the disk, and says where each is.
    ///
    /// After an error the journal must be cleared: a later sync does not bring what the kernel could not write.
    pub(crate) fn append(&mut self, records: &[Record<'_>], now: Instant) -> io::Result<Vec<Span>> {
        if records.is_empty() {
            return Ok(Vec::new());
        }
        if self.segments.values().next_back().is_none_or(|last| now >= last.began + SEGMENT_AGE) {
            self.begin_segment(now)?;
        }
        let (number, segment) = self.segments.iter_mut().next_back().expect("one was begun");
        let (buffer, mut spans) = (&mut self.buffer, Vec::with_capacity(records.len()));
        buffer.clear();
        for record in records {
            buffer.extend([0; PREFIX_BYTES]);
            let start = buffer.len();
            buffer.extend(record.began_ms.to_le_bytes());
            // No file's name is longer than 255 bytes.
            buffer.push(record.name.len() as u8);
            buffer.extend_from_slice(record.name.as_bytes());
            buffer.extend_from_slice(record.frames);
            let (before, body) = buffer.split_at_mut(start);
            let prefix = [body.len() as u32, crc32fast::hash(body)].map(u32::to_le_bytes);
            before[start - PREFIX_BYTES..].copy_from_slice(prefix.as_flattened());
            let bytes = segment.bytes + start as u64..segment.bytes + buffer.len() as u64;
            spans.push(Span { segment: *number, bytes });
        }
        segment.file.write_all_at(buffer, segment.bytes)?;
        segment.bytes += buffer.len() as u64;
        segment.file.sync_data()?;
        Ok(spans)
    }

    fn begin_segment(&mut self, now: Instant) -> io::Result<()> {
        let number = self.next_segment;
        self.next_segment += 1;
        if self.segments.is_empty() {
            fs::create_dir_all(&self.folder)?;
            self.folder.parent().map_or(Ok(()), sync_folder)?;
        }
        let path = self.folder.join(format!("{:013}-{number:010}", self.began_ms));
        let file = File::create_new(&path)?;
        self.segments.insert(number, Segment { file, path, bytes: 0, began: now });
        sync_folder(&self.folder)
    }

    /// Whether the record's segment is still there.
    pub(crate) fn has(&self, span: &Span) -> bool {
        self.segments.contains_key(&span.segment)
    }

    /// Overwrites these records on the disk.
    pub(crate) fn erase(&self, spans: &[Span]) -> io::Result<()> {
        let (mut zeros, mut changed) = (Vec::new(), BTreeSet::new());
        for Span { segment: number, bytes } in spans {
            let Some(segment) = self.segments.get(number) else { continue };
            zeros.resize((bytes.end - bytes.start) as usize, 0);
            segment.file.write_all_at(&zeros, bytes.start)?;
            changed.insert(*number);
        }
        changed.iter().try_for_each(|number| self.segments[number].file.sync_data())
    }

    /// Removes the segments before this one. Without one, only the newest stays.
    pub(crate) fn keep_from(&mut self, needed: Option<u64>) -> io::Result<()> {
        self.remove_before(needed.unwrap_or(self.next_segment.saturating_sub(1)))
    }

    /// Removes everything. The journal can be used again.
    pub(crate) fn clear(&mut self) -> io::Result<()> {
        self.remove_before(u64::MAX)?;
        // It stays if it has the segments of a former process.
        let _in_use = fs::remove_dir(&self.folder);
        Ok(())
    }

    fn remove_before(&mut self, number: u64) -> io::Result<()> {
        let kept = self.segments.split_off(&number);
        let old = std::mem::replace(&mut self.segments, kept);
        remove(&Vec::from_iter(old.into_values().map(|segment| segment.path)))
    }
}

/// The segments in a folder of recordings, the oldest first.
pub(crate) fn segments(recordings: &Path) -> io::Result<Vec<PathBuf>> {
    let entries = match fs::read_dir(recordings.join(FOLDER)) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(Vec::new()),
        entries => entries?,
    };
    let mut paths = entries.map(|entry| Ok(entry?.path())).collect::<io::Result<Vec<_>>>()?;
    paths.sort_unstable();
    Ok(paths)
}

/// Hands over each intact record of a segment.
pub(crate) fn read(segment: &Path, mut take: impl FnMut(Record<'_>)) -> io::Result<()> {
    let (mut file, mut body) = (BufReader::new(File::open(segment)?), Vec::new());
    loop {
        let mut prefix = [[0; 4]; 2];
        match file.read_exact(prefix.as_flattened_mut()) {
            Err(error) if error.kind() == io::ErrorKind::UnexpectedEof => return Ok(()),
            result => result?,
        }
        let [length, checksum] = prefix.map(u32::from_le_bytes);
        body.clear();
        file.by_ref().take(length.into()).read_to_end(&mut body)?;
        if let Some(record) = Record::read(&body).filter(|_| crc32fast::hash(&body) == checksum) {
            take(record);
        }
    }
}

/// Removes segments so that no crash brings them back. If one cannot be removed, the others still are.
pub(crate) fn remove(segments: &[PathBuf]) -> io::Result<()> {
    let Some(folder) = segments.first().and_then(|segment| segment.parent()) else { return Ok(()) };
    let results = Vec::from_iter(segments.iter().map(fs::remove_file));
    match results.into_iter().chain([sync_folder(folder)]).collect::<io::Result<()>>() {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
        result => result,
    }
}

/// Brings the names in a folder to the disk.
pub(crate) fn sync_folder(folder: &Path) -> io::Result<()> {
    File::open(folder)?.sync_all()
}
