//! A demo beside a centre that has had no calls, started by a button in the desk.
//!
//! It is a separate process with its own data, at another loopback address, so this node's configuration is untouched and
//! browsers keep the two logins apart. It exits with this process, or when nobody uses it any more.

use std::net::Ipv4Addr;
use std::process::Stdio;
use std::time::Duration;

use anyhow::{Context as _, bail};
use tokio::io::{AsyncBufReadExt as _, BufReader};
use tokio::process::{Child, Command};
use tokio::sync::Mutex;
use tokio::time::timeout;

/// Its address. It picks free ports if the usual ones are taken.
const AT: Ipv4Addr = Ipv4Addr::new(127, 0, 0, 2);

/// How long it may take until somebody can log in.
const BEGINS_WITHIN: Duration = Duration::from_secs(60);

/// The one running demo, and its address.
static BESIDE: Mutex<Option<(Child, String)>> = Mutex::const_new(None);

/// Starts a demo unless one is running, and returns the address of its desk.
pub(crate) async fn begin() -> anyhow::Result<String> {
    let mut beside = BESIDE.lock().await;
    if let Some((child, server)) = &mut *beside
        && matches!(child.try_wait(), Ok(None))
    {
        return Ok(server.clone());
    }
    let program = std::env::current_exe()?;
    let mut command = Command::new(&program);
    command.args(["run", "--demo", "--beside", "--at", &AT.to_string()]);
    command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::inherit());
    command.kill_on_drop(true).process_group(0);
    let started = command.spawn();
    let mut child = started.with_context(|| format!("{} cannot be started", program.display()))?;
    let says = child.stdout.take().context("it has no output")?;
    let mut lines = BufReader::new(says).lines();
    let first = timeout(BEGINS_WITHIN, lines.next_line()).await.context("it takes too long")??;
    let Some(server) = first else { bail!("it has ended; the log of this node says why") };
    *beside = Some((child, server.clone()));
    Ok(server)
}
