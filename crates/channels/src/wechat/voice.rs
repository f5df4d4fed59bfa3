//! Converts a customer's voice message from AMR, which browsers cannot play, to MP3.
//!
//! `sox` does it in a child process with limits on memory and time. It gets only frames of the usual types
//! (RFC 4867 §5), because it crashes on others.

use std::path::Path;
use std::process::Stdio;
use std::time::Duration;

use anyhow::{Context as _, Result, bail, ensure};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::process::Command;
use tokio::sync::Semaphore;
use tokio::time::timeout;

use crate::hook::http::quoted;

/// Two minutes, in frames of 20 ms. The services allow one minute.
const FRAMES_MAX: usize = 6_000;
/// Twice what those frames make.
const MP3_BYTES_MAX: u64 = 1 << 20;
/// With the wait for a turn.
const TIME_MAX: Duration = Duration::from_secs(10);
/// 256 MiB of memory, and five seconds of processor time.
const WITH_LIMITS: &str = r#"ulimit -v 262144 && ulimit -t 5 && exec "$0" "$@""#;
/// At 8 kHz the file would be MPEG 2.5, which is not recognised as sound when it is stored.
const AS_MP3: [&str; 7] = ["-t", "mp3", "-C", "32", "-r", "16000", "-"];

/// Conversions at a time, which take processors from calls.
static TURNS: Semaphore = Semaphore::const_new(2);

pub(super) async fn to_mp3(sox: &Path, amr: &[u8]) -> Result<Vec<u8>> {
    let format = checked(amr)?;
    let converting = async {
        let _turn = TURNS.acquire().await?;
        let mut child = Command::new("/bin/sh")
            .args(["-c", WITH_LIMITS])
            .arg(sox)
            .args(["-V1", "-t", format, "-"])
            .args(AS_MP3)
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .kill_on_drop(true)
            .spawn()
            .context("sox cannot be started")?;
        let mut input = child.stdin.take().expect("it is piped");
        let mut output = child.stdout.take().expect("it is piped").take(MP3_BYTES_MAX);
        let mut errors = child.stderr.take().expect("it is piped").take(4096);
        let (mut mp3, mut said) = (Vec::new(), Vec::new());
        // If sox stops reading, its status says why.
        let writing = async move { input.write_all(amr).await };
        let (_, read, _) =
            tokio::join!(writing, output.read_to_end(&mut mp3), errors.read_to_end(&mut said));
        read?;
        let status = child.wait().await?;
        ensure!(status.code() != Some(127), "sox is not installed");
        ensure!(
            status.success() && !mp3.is_empty(),
            "sox failed ({status}): {}",
            quoted(&String::from_utf8_lossy(&said))
        );
        Ok(mp3)
    };
    timeout(TIME_MAX, converting).await.ok().context("converting it took too long")?
}

/// What sox calls the file's format.
fn checked(amr: &[u8]) -> Result<&'static str> {
    // The bytes of a frame with its header, by its type (3GPP TS 26.101 and 26.201).
    let (format, sizes, mut frames): (_, &[usize], _) =
        if let Some(rest) = amr.strip_prefix(b"#!AMR\n") {
            ("amr-nb", &[13, 14, 16, 18, 20, 21, 27, 32, 6], rest)
        } else if let Some(rest) = amr.strip_prefix(b"#!AMR-WB\n") {
            ("amr-wb", &[18, 24, 33, 37, 41, 47, 51, 59, 61, 6], rest)
        } else {
            bail!("it is not AMR");
        };
    ensure!(!frames.is_empty(), "it is empty");
    for _ in 0..=FRAMES_MAX {
        let Some(header) = frames.first() else { return Ok(format) };
        let size = match usize::from(header >> 3 & 15) {
            // No data.
            15 => 1,
            kind => *sizes.get(kind).context("it is damaged")?,
        };
        // A last frame that was cut off is ignored.
        frames = frames.get(size..).unwrap_or_default();
    }
    bail!("it is longer than two minutes")
}
