//! Recordings in formats that have to be made: Ogg/Opus, MP3, GSM, ADPCM.
//!
//! A converted recording is a file in a folder of its own, so that any range of it can be given. The
//! folder keeps to a size: what was used longest ago goes first, and is made again when it is
//! wanted. Opus is encoded on a thread, the others by `sox`, a process for each file; both with low
//! priority, so that calls come first. Few are made at a time, and each has a time in which it has
//! to be done.

use std::fs::{self, File};
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};
use std::process::{ExitStatus, Stdio};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, SystemTime};

use rustix::process::{Pid, setpriority_process};
use schemars::JsonSchema;
use serde::Deserialize;
use tandem_files::{Content, FileKeys, HEADER_BYTES, key_of};
use tandem_media::codec::CodecError;
use tandem_media::ogg_opus::OggOpus;
use tandem_settings::config::sections::StoreAs;
use thiserror::Error;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::process::{Child, Command};
use tokio::sync::{Semaphore, mpsc, oneshot};
use tokio::task::spawn_blocking;
use tokio::time::timeout;

use super::download::Download;
use super::{Recordings, download::Form};
use crate::speech::shrink;

/// Conversions at a time. Each takes a core for a second per some minutes of audio.
const CONVERSIONS_MAX: usize = 2;

/// How long a request waits for its turn. Then it is refused, and may be repeated.
const TURN_WITHIN: Duration = Duration::from_secs(30);

/// See [`Converting::within`].
const CONVERTED_WITHIN: Duration = Duration::from_secs(30);

/// Linear audio that a slow and busy machine converts in a second: half a minute of a call.
const BYTES_A_SECOND: u64 = 1 << 20;

/// Pieces of audio on their way to an encoder; more wait at their disks.
pub(super) const PIECES_MAX: usize = 4;

/// Bytes of such a piece.
pub(super) const PIECE_BYTES: u64 = 256 << 10;

/// Bytes that a converted file may have beyond those of the linear one: headers.
const HEADERS_BYTES: u64 = 64 << 10;

/// Bytes of complaints of `sox` that are kept for the log.
const STDERR_BYTES_MAX: u64 = 1_024;

/// Behind every process and thread that does something for calls (`nice`, 0 to 19).
const NICENESS: i32 = 19;

/// The format of a recording.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Format {
    /// WAV, linear, 16 bits. `pcm` is the same.
    #[default]
    #[serde(alias = "pcm")]
    Wav,
    /// WAV, G.711 A-law, half as large.
    Alaw,
    /// Ogg/Opus, each side on its own channel; about an eighth.
    Opus,
    /// MP3, each side on its own channel.
    Mp3,
    /// WAV, GSM 6.10, both sides mixed, since the format has one channel.
    Gsm,
    /// WAV, IMA ADPCM, a quarter.
    Adpcm,
}

impl Format {
    /// The word in requests and records.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Wav => "wav",
            Self::Alaw => "alaw",
            Self::Opus => "opus",
            Self::Mp3 => "mp3",
            Self::Gsm => "gsm",
            Self::Adpcm => "adpcm",
        }
    }

    /// The type that HTTP gives, and the end of a file's name.
    #[must_use]
    pub fn kind(self) -> (&'static str, &'static str) {
        match self {
            Self::Wav | Self::Alaw | Self::Gsm | Self::Adpcm => ("audio/wav", "wav"),
            Self::Opus => ("audio/ogg", "opus"),
            Self::Mp3 => ("audio/mpeg", "mp3"),
        }
    }

    /// What `sox` is told of the file that it writes; none for what it does not write.
    fn options(self) -> Option<&'static [&'static str]> {
        match self {
            Self::Wav | Self::Alaw | Self::Opus => None,
            // 48 kbit/s are the most that helps speech, two voices aside.
            Self::Mp3 => Some(&["-t", "mp3", "-C", "48"]),
            Self::Gsm => Some(&["-t", "wav", "-r", "8000", "-c", "1", "-e", "gsm-full-rate"]),
            Self::Adpcm => Some(&["-t", "wav", "-e", "ima-adpcm"]),
        }
    }
}

/// Why a recording is not given in a format.
#[derive(Debug, Error)]
pub enum ConvertError {
    /// It grows yet, and every moment of it would be another file.
    #[error("the call is still in progress: until it ends, use wav or alaw")]
    Growing,
    /// Others are being converted.
    #[error("too many recordings are being converted; ask again")]
    Busy,
    /// The program is not there.
    #[error(
        "{format} is made by {program}, which this node cannot run ({error}): install the packages \
         sox and libsox-fmt-mp3"
    )]
    NoProgram {
        /// What was wanted.
        format: &'static str,
        /// What makes it.
        program: String,
        /// What the system said.
        error: io::Error,
    },
    /// The program failed.
    #[error("the program that converts failed ({status}): {said}")]
    Failed {
        /// How it ended.
        status: ExitStatus,
        /// What it said.
        said: String,
    },
    /// The encoder failed.
    #[error("the encoder failed: {0}")]
    Encoder(#[from] CodecError),
    /// It took too long.
    #[error("the conversion was not done in {0:?}")]
    Slow(Duration),
    /// A disk, or the node that has the audio.
    #[error(transparent)]
    Io(#[from] io::Error),
}

/// What converts, and how much is kept of it.
#[derive(Clone, Debug)]
pub struct Converting {
    /// The program `sox`, looked up in `PATH` unless it has a folder.
    pub sox: PathBuf,
    /// Bytes of converted recordings that are kept.
    pub bytes_max: u64,
    /// How long a conversion may take, before the time that its audio takes on a slow and busy
    /// machine.
    pub within: Duration,
    /// How new recordings are stored.
    pub store_as: StoreAs,
    /// How long a finished recording waits for its compression.
    pub compress_after: Duration,
}

impl Default for Converting {
    fn default() -> Self {
        Self {
            sox: "sox".into(),
            bytes_max: 1 << 30,
            within: CONVERTED_WITHIN,
            store_as: StoreAs::Opus,
            compress_after: Duration::from_secs(600),
        }
    }
}

/// See the file.
#[derive(Debug)]
pub(super) struct Converter {
    pub(super) folder: PathBuf,
    /// The folder of the parts' peaks, which has a limit of its own.
    pub(super) peaks: PathBuf,
    pub(super) config: Converting,
    turns: Semaphore,
    aside: AtomicU64,
}

impl Converter {
    /// Its files are in `folder`, which is made when it is needed. What a former life left
    /// unfinished is removed, and so is what does not have the current key.
    pub(super) fn new(folder: PathBuf, config: Converting, keys: &FileKeys) -> Self {
        let is_current = |path: &Path| {
            let start =
                File::open(path).and_then(|file| Content::plain(file)?.read_at(0, HEADER_BYTES));
            start.is_ok_and(|start| key_of(path, &start) == keys.current())
        };
        let peaks = folder.join("peaks");
        let left = [&folder, &peaks].into_iter().flat_map(fs::read_dir).flatten().flatten();
        for path in
            left.map(|entry| entry.path()).filter(|path| is_unfinished(path) || !is_current(path))
        {
            drop(fs::remove_file(path));
        }
        let (turns, aside) = (Semaphore::new(CONVERSIONS_MAX), AtomicU64::new(0));
        Self { folder, peaks, config, turns, aside }
    }

    /// A name under which this file can be written until it is whole.
    pub(super) fn aside(&self, path: &Path) -> PathBuf {
        let number = self.aside.fetch_add(1, Ordering::Relaxed);
        path.with_extension(format!("{number}.{SUFFIX_ASIDE}"))
    }

    /// Says in the log what cannot be converted here.
    pub(super) async fn check(&self) {
        let mut help = Command::new(&self.config.sox);
        help.arg("--help").stdin(Stdio::null()).stderr(Stdio::null()).kill_on_drop(true);
        match timeout(CONVERTED_WITHIN, help.output()).await {
            Ok(Ok(said)) => {
                let said = String::from_utf8_lossy(&said.stdout);
                if !said.split_whitespace().any(|word| word == "mp3") {
                    tracing::warn!("recordings are not available as MP3: install libsox-fmt-mp3");
                }
            }
            Ok(Err(error)) => {
                let what = "recordings are not available as MP3, GSM or ADPCM: install sox";
                tracing::warn!(program = %self.config.sox.display(), %error, "{what}");
            }
            Err(_) => tracing::warn!("sox does not answer; recordings are not converted by it"),
        }
    }
}

/// Files that grow have this ending.
const SUFFIX_ASIDE: &str = "part";

fn is_unfinished(path: &Path) -> bool {
    path.extension().is_some_and(|suffix| suffix == SUFFIX_ASIDE)
}

impl Download {
    /// The same recording in this format: at once where each byte can be computed, else from the
    /// file that is made of it, now or before.
    ///
    /// # Errors
    /// It cannot be converted, or not now.
    pub async fn in_format(self, format: Format) -> Result<Self, ConvertError> {
        match format {
            Format::Wav => return Ok(self),
            Format::Alaw => return Ok(self.in_form(format, Form::Alaw)),
            Format::Opus if matches!(self.parts(), [only] if only.id.opus.is_some()) => {
                return Ok(self.in_form(format, Form::Stored));
            }
            Format::Opus | Format::Mp3 | Format::Gsm | Format::Adpcm => {}
        }
        if self.is_growing() {
            return Err(ConvertError::Growing);
        }
        let converter = &self.recordings().converter;
        let name = format!("{}.{}.{}", self.id(), self.etag().trim_matches('"'), format.name());
        let path = converter.folder.join(name);
        let file = match self.recordings().files.keys().open(&path) {
            Ok(file) => file,
            Err(_) => {
                // A task of its own: who asked may go, and ask again when it is done.
                let made = tokio::spawn(made(self.clone(), format, path));
                made.await.map_err(io::Error::other)??
            }
        };
        // Its time says when it was last used.
        drop(file.file().set_modified(SystemTime::now()));
        Ok(self.in_form(format, Form::File(Arc::new(file))))
    }
}

/// Makes the file, when it is its turn.
async fn made(download: Download, format: Format, path: PathBuf) -> Result<Content, ConvertError> {
    let recordings = Arc::clone(download.recordings());
    let converter = &recordings.converter;
    let turn = timeout(TURN_WITHIN, converter.turns.acquire()).await;
    let _turn = turn.map_err(|_| ConvertError::Busy)?;
    // Whoever had the turn before may have wanted the same.
    if let Ok(file) = recordings.files.keys().open(&path) {
        return Ok(file);
    }
    fs::create_dir_all(&converter.folder)?;
    let aside = converter.aside(&path);
    let within = converter.config.within + Duration::from_secs(download.bytes() / BYTES_A_SECOND);
    let work = async {
        match format.options() {
            Some(options) => by_sox(&download, format, options, &aside).await,
            None => by_opus(&download, &aside).await,
        }
    };
    let done = timeout(within, work).await.unwrap_or(Err(ConvertError::Slow(within)));
    let (own, id) = (Arc::clone(&recordings), download.id().to_owned());
    let kept = spawn_blocking(move || {
        let kept = done.and_then(|()| Ok(keep(&own, &id, (&aside, &path))?));
        if kept.is_err() {
            drop(fs::remove_file(&aside));
        }
        if let Err(error) = shrink(&own.converter.folder, own.converter.config.bytes_max) {
            tracing::warn!(%error, "the folder of converted recordings does not shrink");
        }
        kept
    });
    kept.await.map_err(io::Error::other)?
}

/// The file is whole: it is encrypted and gets its name. Opened before others may remove it.
pub(super) fn keep(
    own: &Recordings,
    id: &str,
    (aside, path): (&Path, &Path),
) -> io::Result<Content> {
    let keys = own.files.keys();
    if keys.current().is_some() {
        let plain = Content::plain(File::open(aside)?)?;
        fs::remove_file(aside)?;
        keys.write(path, plain.size(), plain, File::create(aside)?)?;
    }
    let file = keys.open_as(path, File::open(aside)?)?;
    // Without it, a power cut after the renaming could leave zeros under a good name.
    file.file().sync_data()?;
    fs::rename(aside, path)?;
    // Whoever deleted the recording meanwhile may have looked here before.
    if own.is_deleted(id) {
        fs::remove_file(path)?;
        return Err(io::ErrorKind::NotFound.into());
    }
    Ok(file)
}

/// The samples of a recording, piece by piece.
struct Samples<'a> {
    download: &'a Download,
    at: u64,
}

impl<'a> Samples<'a> {
    fn of(download: &'a Download) -> Self {
        Self { download, at: download.header_bytes() }
    }

    /// The next piece; none at the end.
    async fn next(&mut self) -> io::Result<Option<Vec<u8>>> {
        if self.at >= self.download.bytes() {
            return Ok(None);
        }
        let piece = self.download.read(self.at, PIECE_BYTES).await?;
        if piece.is_empty() {
            return Err(io::ErrorKind::UnexpectedEof.into());
        }
        self.at += piece.len() as u64;
        Ok(Some(piece))
    }
}

/// Runs work on a thread of its own, since a low priority cannot be taken back.
pub(super) fn in_background<T: Send + 'static>(
    name: &str,
    work: impl FnOnce() -> T + Send + 'static,
) -> io::Result<oneshot::Receiver<T>> {
    let (done, result) = oneshot::channel();
    std::thread::Builder::new().name(name.to_owned()).spawn(move || {
        // On Linux this is the priority of the thread alone.
        let _refused = setpriority_process(None, NICENESS);
        drop(done.send(work()));
    })?;
    Ok(result)
}

/// The whole samples in linear audio.
pub(super) fn samples_of(audio: &[u8]) -> Vec<i16> {
    audio.as_chunks::<2>().0.iter().copied().map(i16::from_le_bytes).collect()
}

async fn by_opus(download: &Download, to: &Path) -> Result<(), ConvertError> {
    let (pieces, taken) = mpsc::channel(PIECES_MAX);
    let (rate_hz, comment, to) = (download.rate_hz(), download.comment(), to.to_owned());
    let result = in_background("opus", move || encode(rate_hz, &comment, &to, taken))?;
    let mut samples = Samples::of(download);
    while let Some(piece) = samples.next().await? {
        // An encoder that is gone says why itself.
        if pieces.send(piece).await.is_err() {
            break;
        }
    }
    drop(pieces);
    result.await.map_err(io::Error::other)?
}

fn encode(
    rate_hz: u32,
    comment: &str,
    to: &Path,
    mut pieces: mpsc::Receiver<Vec<u8>>,
) -> Result<(), ConvertError> {
    let mut encoder = OggOpus::new(rate_hz, comment)?;
    let mut file = File::create(to)?;
    let mut odd = Vec::new();
    while let Some(piece) = pieces.blocking_recv() {
        odd.extend(piece);
        let samples = samples_of(&odd);
        odd.drain(..samples.len() * 2);
        encoder.push(&samples)?;
        file.write_all(&encoder.take())?;
    }
    Ok(file.write_all(&encoder.finish()?)?)
}

async fn by_sox(
    download: &Download,
    format: Format,
    options: &[&str],
    to: &Path,
) -> Result<(), ConvertError> {
    let program = &download.recordings().converter.config.sox;
    let rate = download.rate_hz().to_string();
    let mut child = Command::new(program)
        .args(["-V1", "-t", "raw", "-e", "signed-integer", "-b", "16", "-L", "-c", "2"])
        .args(["-r", &rate, "-", "--comment", &download.comment()])
        .args(options)
        .arg(to)
        .stdin(Stdio::piped())
        .stdout(Stdio::null())
        .stderr(Stdio::piped())
        .kill_on_drop(true) // A time-out ends the process, too.
        .spawn()
        .map_err(|error| ConvertError::NoProgram {
            format: format.name(),
            program: program.display().to_string(),
            error,
        })?;
    let pid = child.id().and_then(|pid| Pid::from_raw(i32::try_from(pid).ok()?));
    let _refused = pid.map(|pid| setpriority_process(Some(pid), NICENESS));
    let fed = fed(download, &mut child, to).await;
    let mut said = Vec::new();
    if let Some(pipe) = child.stderr.take() {
        pipe.take(STDERR_BYTES_MAX).read_to_end(&mut said).await?;
    }
    let status = child.wait().await?;
    if !status.success() {
        let said = String::from_utf8_lossy(&said).trim().to_owned();
        return Err(ConvertError::Failed { status, said });
    }
    Ok(fed?)
}

async fn fed(download: &Download, child: &mut Child, to: &Path) -> io::Result<()> {
    let Some(mut pipe) = child.stdin.take() else { return Ok(()) };
    let mut samples = Samples::of(download);
    while let Some(piece) = samples.next().await? {
        // What it writes is smaller than what it reads, or it does something else.
        if fs::metadata(to).is_ok_and(|file| file.len() > samples.at + HEADERS_BYTES) {
            return Err(io::Error::other("the converted file grows without end"));
        }
        pipe.write_all(&piece).await?;
    }
    Ok(())
}
