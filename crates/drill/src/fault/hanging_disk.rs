//! Disks that can hang: a file system in a file for each node, mounted in the drill's own namespace, and frozen with `fsfreeze`.
//!
//! A process that waits for a frozen file system cannot be killed. So a separate process freezes it, and thaws it as soon as the
//! drill lets go or dies.

use std::fs::{self, File};
use std::io::Read as _;
use std::os::unix::fs::MetadataExt as _;
use std::os::unix::process::CommandExt as _;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};

use anyhow::{Context as _, ensure};

use super::cut_off;
use crate::addresses::NODES;
use crate::config::data;

/// A node refuses new calls below 256 MB. The file is sparse.
const DISK_BYTES: u64 = 1 << 30;

/// Freezes the file system of its working directory until its input ends. It outlasts the signals that end the drill.
const FREEZER: &str =
    "trap '' HUP INT TERM PIPE; fsfreeze -f . || exit; echo; read -r _; fsfreeze -u .";

/// Why it cannot be done here, if it cannot.
pub(crate) fn impossible() -> Option<String> {
    let has = |program| Command::new(program).arg("-V").output().is_ok();
    // Root in a user namespace may not open it.
    let has_loop_devices = || File::open("/dev/loop-control").is_ok();
    let is_possible = || has_loop_devices() && has("mkfs.ext4") && has("fsfreeze");
    let lack = "it needs root, loop devices, mkfs.ext4 and fsfreeze";
    cut_off::impossible().or_else(|| (!is_possible()).then(|| lack.to_owned()))
}

/// The nodes' data folders, each the root of a file system that the drill has made.
#[derive(Debug)]
pub(crate) struct Disks(Vec<PathBuf>);

/// A disk hangs until this is dropped.
#[derive(Debug)]
pub(crate) struct Frozen(Child);

impl Disks {
    pub(crate) fn mount(folder: &Path) -> anyhow::Result<Self> {
        let mut disks = Self(Vec::new());
        for node in 0..NODES {
            let at = data(folder, node);
            let image = at.with_extension("ext4");
            fs::create_dir_all(&at)?;
            File::create_new(&image)?.set_len(DISK_BYTES)?;
            run(Command::new("mkfs.ext4").arg("-q").arg(&image))?;
            run(Command::new("mount").args(["-o", "loop"]).arg(&image).arg(&at))?;
            disks.0.push(at);
        }
        Ok(disks)
    }

    pub(crate) fn freeze(&self, node: usize) -> anyhow::Result<Frozen> {
        let at = &self.0[node];
        let is_mounted = fs::metadata(at)?.dev() != fs::metadata(at.join(".."))?.dev();
        ensure!(is_mounted, "{} is not the drill's own file system", at.display());
        let mut freezer = Command::new("sh");
        freezer.args(["-c", FREEZER]).current_dir(at).process_group(0);
        let mut frozen = Frozen(freezer.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn()?);
        let output = frozen.0.stdout.as_mut().expect("it is piped");
        output.read_exact(&mut [0]).context("the disk cannot be frozen")?;
        Ok(frozen)
    }
}

impl Drop for Frozen {
    fn drop(&mut self) {
        // Waiting closes its input first.
        let _status = self.0.wait();
    }
}

impl Drop for Disks {
    fn drop(&mut self) {
        for at in &self.0 {
            // What cannot be unmounted goes with the namespace, and its loop device with it.
            let _busy = Command::new("umount").arg("--lazy").arg(at).output();
        }
    }
}

fn run(command: &mut Command) -> anyhow::Result<()> {
    let output = command.output().with_context(|| format!("cannot run {command:?}"))?;
    let said = String::from_utf8_lossy(&output.stderr);
    ensure!(output.status.success(), "{command:?}: {}", said.trim());
    Ok(())
}
