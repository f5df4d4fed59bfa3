//! `tandem backup` and `tandem restore`: on the data folder, beside the node.
//!
//! Owns the arguments and what is said. As the user whom the data belongs to: no log-in leads to a
//! backup, since it holds every password's hash and every voice.

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::Context as _;
use clap::{Args, Subcommand};
use tandem_cluster::shared::directory::SharedDirectory;
use tandem_node::apart::mark_of;
use tandem_settings::clock::unix_ms;

use super::screen::say;
use crate::backup::check::check;
use crate::backup::folder::{Folder, Use};
use crate::backup::points::Way;
use crate::backup::restore::restore;
use crate::backup::said;
use crate::backup::take::Source;

#[derive(Debug, Args)]
#[command(args_conflicts_with_subcommands = true)]
pub(super) struct Arguments {
    #[command(subcommand)]
    command: Option<Command>,
    #[command(flatten)]
    make: Make,
}

#[derive(Debug, Args)]
struct Make {
    /// The folder of the backups.
    #[arg(long, value_name = "FOLDER")]
    to: Option<PathBuf>,
    /// The configuration of the node, which is backed up with its flows and prompts.
    #[arg(long, value_name = "FILE")]
    config: Option<PathBuf>,
    /// The folder of the node's data, instead of the configuration's.
    #[arg(long, value_name = "DIR")]
    data: Option<PathBuf>,
    /// Start a new backup folder. Without this option the folder must exist, so that a disk that is
    /// not mounted is noticed.
    #[arg(long)]
    create: bool,
    /// Remove old backups afterwards: all of the last day stay, and the last one of each day for so
    /// many days.
    #[arg(long, value_name = "DAYS")]
    keep_days: Option<u64>,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Check all backups of a folder by reading them. Fails, and names the file, if one cannot be
    /// restored.
    Check { folder: PathBuf },
    /// List the backups of a folder, and the times that can be restored.
    List { folder: PathBuf },
}

impl Arguments {
    /// Does what the arguments say.
    pub(super) fn run(self) -> anyhow::Result<()> {
        match self.command {
            Some(Command::Check { folder }) => {
                let checked = check(&open(&folder, Use::Read)?)?;
                let (backups, bytes) = (checked.backups, megabytes(checked.bytes));
                say(&format!("All {backups} backups are whole: {bytes} were read and compared."));
                Ok(())
            }
            Some(Command::List { folder }) => list(&open(&folder, Use::Read)?),
            None => self.make.run(),
        }
    }
}

impl Make {
    fn run(self) -> anyhow::Result<()> {
        let mut config = super::load(self.config.as_ref())?;
        if let Some(data) = self.data {
            config.node.data = data;
        }
        config.node.data = held(config.node.data)?;
        let to = self.to.context("--to names the folder of the backups")?;
        let folder = open(&to, if self.create { Use::Begin } else { Use::Write })?;
        let recordings = config.recordings();
        let mut configuration = Vec::new();
        if let Some(file) = self.config {
            configuration.push(("node.toml", file));
            configuration.push(("flows", config.input(&config.flows.directory)));
            configuration.push(("prompts", config.input(&config.prompts.directory)));
        }
        let node = config.node.id.get().into();
        let source = Source { data: config.node.data, recordings, node, configuration };
        let taken = source.back_up(&folder)?;
        say(&format!(
            "Backed up node {} as of {}: {} recordings, {} in all, of which {} are new in {}.",
            taken.backup.node,
            said(taken.backup.last.at),
            taken.recordings,
            megabytes(taken.bytes),
            megabytes(taken.new),
            to.display()
        ));
        if let Some(days) = self.keep_days {
            let (gone, freed) = folder.thin(days, unix_ms())?;
            say(&format!("Removed {gone} old backups: {} are free again.", megabytes(freed)));
        }
        Ok(())
    }
}

/// With shared storage the data is in the folder of whoever has it now, which is the newest one.
fn held(data: PathBuf) -> anyhow::Result<PathBuf> {
    if !SharedDirectory::is_one(&data) {
        return Ok(data);
    }
    let entries = fs::read_dir(&data)?.flatten().map(|entry| entry.path());
    let is_held = |path: &PathBuf| path.join("replica").is_dir();
    entries.filter(is_held).max().with_context(|| format!("{} holds no data yet", data.display()))
}

fn open(folder: &Path, how: Use) -> anyhow::Result<Folder> {
    Folder::open(folder, how, || say("Another backup is using the folder: waiting."))
}

fn list(folder: &Folder) -> anyhow::Result<()> {
    let backups = folder.backups()?;
    for backup in &backups {
        let (from, to) = (said(backup.records.at), said(Way::of(backup, &backups).end().at));
        let reach = if from == to { from } else { format!("any moment from {from} to {to}") };
        say(&format!("{}  node {}  {reach}", said(backup.made_ms), backup.node));
    }
    Ok(())
}

fn megabytes(bytes: u64) -> String {
    format!("{:.1} MB", bytes as f64 / 1e6)
}

#[derive(Debug, Args)]
pub(super) struct RestoreArguments {
    /// The folder of the backups.
    folder: PathBuf,
    /// The data folder to make: a new one.
    #[arg(long, value_name = "DIR")]
    data: PathBuf,
    /// The number of the node that will use it.
    #[arg(long, value_name = "N", default_value_t = 1,
          value_parser = clap::value_parser!(u8).range(1..))]
    node: u8,
    /// The moment to go back to, as 2026-12-24T08:30:00+01:00, instead of the newest backup.
    #[arg(long, value_name = "TIME")]
    at: Option<jiff::Timestamp>,
}

impl RestoreArguments {
    /// Restores, and says what comes next.
    pub(super) fn run(self) -> anyhow::Result<()> {
        let at = self.at.map(|at| u64::try_from(at.as_millisecond())).transpose()?;
        let folder = open(&self.folder, Use::Read)?;
        let restored = restore(&folder, &self.data, self.node, at)?;
        say(&format!(
            "{} is the centre as of {}, for node {}.",
            self.data.display(),
            said(restored.point.at),
            self.node
        ));
        say(&format!(
            "{} calls were under way: each has ended, and has its record. {} recordings are there.",
            restored.calls, restored.recordings
        ));
        if restored.missing > 0 {
            say(&format!(
                "{} recordings are in no backup of this folder: their nodes were not backed up into it.",
                restored.missing
            ));
        }
        if let Some(code) = restored.code {
            say("Set this in the [cluster] section of the node before you start it:");
            say(&format!("    recovery = \"{code}\""));
        }
        say("It registers with no provider. When it takes the place of the old centre, remove");
        say(&format!("    {}", mark_of(&self.data).display()));
        say("and start it again.");
        Ok(())
    }
}
