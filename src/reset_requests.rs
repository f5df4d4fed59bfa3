//! How `tandem reset-password` reaches the running node: a request and its answer are files in the data directory.
//!
//! Owning a file there proves who asks, so nothing on the network can ask, and neither can another user of the machine.
//! The node's own user can, because it can read and rewrite all data anyway.

use std::fs::{self, File, Permissions};
use std::io::Read as _;
use std::os::unix::fs::{MetadataExt as _, PermissionsExt as _, fchown};
use std::path::Path;
use std::sync::Weak;
use std::time::{Duration, Instant};

use anyhow::{Context as _, bail, ensure};
use rustix::fs::{Mode, OFlags};
use rustix::process::geteuid;
use serde::Serialize;
use serde::de::DeserializeOwned;
use tandem_api::state::Api;
use tandem_settings::clock::unix_ms;
use tandem_sign_in::reset::PasswordReset;

const REQUEST: &str = "reset-password.request";
const ANSWER: &str = "reset-password.answer";

/// Bytes of either file. A longer one is not understood.
const FILE_BYTES_MAX: u64 = 4096;

const POLL_EVERY: Duration = Duration::from_millis(500);

/// How long the command waits. The node ignores an older request, which an interrupted command has left.
const TIMEOUT_MS: u64 = 30_000;

/// When it was asked, in Unix milliseconds, and a random number.
type RequestId = (u64, u64);

/// See [`PasswordReset::run`].
type Answer = Result<bool, String>;

/// Has the node that runs on this directory make a reset. Returns whether the person still has a second factor.
pub(crate) fn ask(data: &Path, reset: &PasswordReset) -> anyhow::Result<bool> {
    let (id, began): (RequestId, _) = ((unix_ms(), rand::random()), Instant::now());
    let owner = fs::metadata(data)?.uid();
    write(data, REQUEST, &(id, reset))
        .with_context(|| format!("{} cannot be written", data.display()))?;
    while began.elapsed() < Duration::from_millis(TIMEOUT_MS) {
        std::thread::sleep(POLL_EVERY / 5);
        if let Ok((answered, answer)) = take::<(RequestId, Answer)>(&data.join(ANSWER), owner)
            && answered == id
        {
            return answer.map_err(anyhow::Error::msg);
        }
    }
    if fs::remove_file(data.join(REQUEST)).is_ok() {
        bail!("nothing was changed: no node runs on {}, or you are not root", data.display());
    }
    bail!("the node did not confirm the reset: see its log, and run this command again")
}

/// Answers requests. It never returns.
pub(crate) async fn serve(data: &Path, api: &Weak<Api>) {
    loop {
        tokio::time::sleep(POLL_EVERY).await;
        if tokio::fs::try_exists(data.join(REQUEST)).await.unwrap_or(false)
            && let Some(api) = api.upgrade()
            && let Err(error) = answer(data, &api).await
        {
            tracing::warn!("a request to reset a password failed: {error:#}");
            // The file may be one that cannot be removed.
            tokio::time::sleep(POLL_EVERY * 10).await;
        }
    }
}

async fn answer(data: &Path, api: &Api) -> anyhow::Result<()> {
    let (id, reset): (RequestId, PasswordReset) = take(&data.join(REQUEST), geteuid().as_raw())?;
    ensure!(unix_ms().abs_diff(id.0) < TIMEOUT_MS, "it is too old");
    let answer: Answer = reset.run(api).await.map_err(|error| format!("{error:#}"));
    write(data, ANSWER, &(id, answer))
}

/// Writes a whole file or none. Root gives its request to the directory's owner.
fn write(data: &Path, name: &str, value: &impl Serialize) -> anyhow::Result<()> {
    let file = tempfile::NamedTempFile::new_in(data)?;
    serde_json::to_writer(&file, value)?;
    if geteuid().is_root() && name == REQUEST {
        let folder = fs::metadata(data)?;
        fchown(&file, Some(folder.uid()), Some(folder.gid()))?;
        file.as_file().set_permissions(Permissions::from_mode(0o640))?;
    }
    file.persist(data.join(name))?;
    Ok(())
}

/// Removes a file, and returns its content if only root, we or `owner` can have written it.
fn take<T: DeserializeOwned>(path: &Path, owner: u32) -> anyhow::Result<T> {
    let flags = OFlags::RDONLY | OFlags::NOFOLLOW | OFlags::NONBLOCK | OFlags::CLOEXEC;
    let file = File::from(rustix::fs::open(path, flags, Mode::empty())?);
    let found = file.metadata()?;
    fs::remove_file(path)?;
    ensure!(
        [0, geteuid().as_raw(), owner].contains(&found.uid())
            && found.mode() & 0o022 == 0
            && found.nlink() == 1,
        "another user than root or the node's may have written it"
    );
    Ok(serde_json::from_reader(file.take(FILE_BYTES_MAX))?)
}
