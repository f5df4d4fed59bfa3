//! Converts a document in a child process, so that no file can take the node's memory or stop it.
//!
//! The child is this program again. It reads the file from its input, writes the result to its output, and sets its own
//! limits before it reads anything.

use std::io::{self, Read as _, Write as _};
use std::os::unix::process::ExitStatusExt as _;
use std::process::{ExitStatus, Stdio};
use std::time::Duration;

use crate::errors;
use rustix::process::{Resource, Rlimit, Signal, setpriority_process, setrlimit};
use tandem_documents::Document;
use tandem_protocol::error::{ErrorBody, ErrorCode};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::process::Command;
use tokio::sync::Mutex;

/// Memory of a conversion. With the node's own it fits a machine of 1 GiB.
const MEMORY_BYTES_MAX: u64 = 384 << 20;

/// Processor time of a conversion, in seconds, and how long it may take on a busy machine.
const CPU_SECONDS_MAX: u64 = 60;
const TIMEOUT: Duration = Duration::from_secs(180);

/// Text and pictures of one document together.
const OUTPUT_BYTES_MAX: u64 = 64 << 20;

/// Each conversion takes a processor, so the others wait.
static ONE_AT_A_TIME: Mutex<()> = Mutex::const_new(());

/// What the child writes: title, Markdown and pictures, or why the file cannot be read.
type Output = Result<(String, String, Vec<Vec<u8>>), String>;

/// Reads a file as an article's content. Dropping the future ends the child.
pub async fn convert(name: &str, content: &[u8]) -> Result<Document, ErrorBody> {
    let _turn = ONE_AT_A_TIME.lock().await;
    let too_large = |than: String| errors::document_too_complex(than);
    let too_slow = || too_large(format!("{CPU_SECONDS_MAX} s"));
    let ended =
        tokio::time::timeout(TIMEOUT, run_child(name, content)).await.map_err(|_| too_slow())?;
    let (status, output) = ended.map_err(|error| {
        tracing::error!(%error, "the process that converts documents cannot be run");
        errors::conversion_unavailable(error)
    })?;
    match postcard::from_bytes::<Output>(&output) {
        Ok(Ok((title, markdown, pictures))) => Ok(Document { title, markdown, pictures }),
        Ok(Err(why)) => Err(ErrorBody::new(ErrorCode::BadRequest, why)),
        Err(_) if output.len() as u64 >= OUTPUT_BYTES_MAX => {
            Err(too_large(format!("{} MiB for its pictures", OUTPUT_BYTES_MAX >> 20)))
        }
        Err(_) if status.signal() == Some(Signal::XCPU.as_raw()) => Err(too_slow()),
        // A failed allocation aborts the process, and so does a stack that overflows.
        Err(_) => {
            tracing::warn!(%status, "the conversion of a document was stopped");
            Err(too_large(format!("{} MiB of memory", MEMORY_BYTES_MAX >> 20)))
        }
    }
}

async fn run_child(name: &str, content: &[u8]) -> io::Result<(ExitStatus, Vec<u8>)> {
    // By this path the running program is found even after an upgrade has replaced its file.
    let mut child = Command::new("/proc/self/exe")
        .arg("convert-document")
        .env_clear()
        // The allocator's first arena of 1 GiB would be there before the limit.
        .env("MIMALLOC_ARENA_RESERVE", "32MiB")
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::null())
        .kill_on_drop(true)
        .spawn()?;
    let (mut input, result) = child.stdin.take().zip(child.stdout.take()).expect("both are piped");
    let heading = format!("{}\n", name.replace('\n', " "));
    // A child that ends early closes the pipe, and its status says why.
    let _closed = (input.write_all(heading.as_bytes()).await, input.write_all(content).await);
    drop(input);
    let mut output = Vec::new();
    result.take(OUTPUT_BYTES_MAX).read_to_end(&mut output).await?;
    Ok((child.wait().await?, output))
}

/// The child's side. Its input is the file's name in one line, then its content.
///
/// # Errors
/// A limit cannot be set, or the node has gone.
pub fn serve() -> anyhow::Result<()> {
    for (resource, soft, hard) in [
        (Resource::Data, MEMORY_BYTES_MAX, MEMORY_BYTES_MAX),
        (Resource::Cpu, CPU_SECONDS_MAX, CPU_SECONDS_MAX + 5),
        (Resource::Core, 0, 0),
    ] {
        setrlimit(resource, Rlimit { current: Some(soft), maximum: Some(hard) })?;
    }
    // Calls go first, for the processor and when the kernel must end a process for lack of memory.
    let _best_effort =
        (setpriority_process(None, 10), std::fs::write("/proc/self/oom_score_adj", "1000"));
    let (mut name, mut content) = (String::new(), Vec::new());
    io::stdin().read_line(&mut name)?;
    io::stdin().read_to_end(&mut content)?;
    let output: Output = tandem_documents::read(name.trim_end_matches('\n'), &content)
        .map(|Document { title, markdown, pictures }| (title, markdown, pictures))
        .map_err(|why| why.0);
    let mut to = io::stdout().lock();
    to.write_all(&postcard::to_stdvec(&output)?)?;
    Ok(to.flush()?)
}
