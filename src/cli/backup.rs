//! `tandem backup` and `tandem restore`: on the data folder, beside the node.
//!
//! Owns the arguments and what is said. As the user whom the data belongs to: no log-in leads to a
//! backup, since it holds every password's hash and every voice.

use std::fs;
use std::net::IpAddr;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, bail};
use clap::{Args, Subcommand};
use tandem_cluster::shared::directory::SharedDirectory;
use tandem_files::FileKeys;
use tandem_node::files::{keyring, note_backup};
use tandem_node::trial;
use tandem_settings::clock::unix_ms;
use tandem_settings::config::Config;
use tandem_store::integrity;

use super::init::restored::NewPlace;
use super::screen::say;
use crate::backup::check::check;
use crate::backup::folder::{Folder, Use};
use crate::backup::points::Way;
use crate::backup::restore::{Request, Restored, restore};
use crate::backup::scheduled::job::Job;
use crate::backup::storage::Storage;
use crate::backup::take::{CONFIGURATION, Source};
use crate::backup::{Backup, files, said};

/// What to do about missing recordings and files.
const ALL_NODES: &str = "Back up every node into this folder.";

/// What a restore to an earlier moment undoes although it may have protected somebody.
const NOT_REPEATED: &str = "All other changes are undone, including: reduced rights; new passwords of phones and trunks; \
    removed webhooks and their new secrets; blocked callers and senders; deleted customers, leads, messages and files; \
    stopped campaigns, and the calls that count towards a lead's limits.";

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
    /// The folder of the backups, or s3://BUCKET/PREFIX at the configuration's object store.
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
    /// Make the backup even if the records are damaged. `tandem restore --skip-damaged` then uses its
    /// log and its recordings.
    #[arg(long, conflicts_with = "keep_days")]
    even_if_damaged: bool,
    /// Write at most this many megabytes a second, or 0 for no limit. Keep it below half of what the disk or
    /// network allows if the node shares it: a throttled disk delays calls.
    #[arg(long, value_name = "N", default_value_t = 40)]
    mb_per_second: u32,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Check all backups of a folder by reading them. Fails, and names the file, if one cannot be
    /// restored.
    Check(Backups),
    /// List the backups of a folder, and the times that can be restored.
    List(Backups),
    /// Run the job on standard input, for a node.
    #[command(hide = true)]
    Job,
}

#[derive(Debug, Args)]
struct Backups {
    /// The folder of the backups, or s3://BUCKET/PREFIX.
    folder: PathBuf,
    /// A configuration with the section `object_store`, for backups in a bucket.
    #[arg(long, value_name = "FILE")]
    config: Option<PathBuf>,
    /// The key of encrypted backups, instead of the configuration's keys.
    #[arg(long, value_name = "FILE")]
    key_file: Option<PathBuf>,
}

impl Backups {
    fn read(&self) -> anyhow::Result<Folder> {
        let config = super::load(self.config.clone().or_else(super::init::named).as_ref())?;
        let keys = match &self.key_file {
            Some(file) => FileKeys::read(Some(file), &[])?,
            None => keyring(&config)?,
        };
        let folder = open(&self.folder, &config, &keys, Use::Read)?;
        // Otherwise anybody who can write there could put backups of their own in its place.
        if self.key_file.is_some() && folder.key().is_none() {
            bail!(
                "{} is not encrypted. If that is right, leave out --key-file",
                self.folder.display()
            );
        }
        Ok(folder)
    }
}

impl Arguments {
    /// Does what the arguments say.
    pub(super) fn run(self) -> anyhow::Result<()> {
        integrity::yield_to_calls();
        match self.command {
            Some(Command::Check(backups)) => check_all(&backups.read()?),
            Some(Command::List(backups)) => list(&backups.read()?),
            Some(Command::Job) => run_job(),
            None => self.make.run(),
        }
    }
}

impl Make {
    fn run(self) -> anyhow::Result<()> {
        let mut config = super::load(self.config.or_else(super::init::named).as_ref())?;
        if let Some(data) = self.data {
            config.node.data = data;
        }
        config.node.data = held(config.node.data)?;
        let to = self.to.context("--to names the folder of the backups")?;
        let keys = keyring(&config)?;
        let mut folder =
            open(&to, &config, &keys, if self.create { Use::Begin } else { Use::Write })?;
        folder.mb_per_second = self.mb_per_second;
        let source = Source { even_if_damaged: self.even_if_damaged, ..Source::of(&config)? };
        let taken = source.back_up(&folder)?;
        say(&format!(
            "Backed up node {} as of {}: {}, {} in all, of which {} are new in {}.",
            taken.backup.node,
            said(taken.backup.last.at),
            taken.held,
            megabytes(taken.bytes),
            megabytes(taken.new),
            to.display()
        ));
        if let Some(last) = last_archived(&source.data) {
            say(&format!(
                "It lacks the archived calls up to {last}: only PostgreSQL has their records. Back that up too."
            ));
        }
        if !taken.backup.records_checked {
            say("Its records are damaged: only its log, recordings and files can be restored.");
        }
        for file in &taken.damaged {
            say(&format!("{file} is damaged on this node, and was skipped."));
        }
        if let Some(outage) = taken.outage {
            bail!(
                "the backup was made, but the object store failed, and {} are missing. No old \
                 backup was removed: {outage}",
                taken.missing
            );
        }
        if let Some(missing) = source.keys.missing().pop() {
            bail!(
                "the backup was made without the files that are {missing}. No old backup was removed"
            );
        }
        if !taken.missing.is_empty() {
            say(&format!("{} are not on this node. {ALL_NODES}", taken.missing));
        }
        if let Some(days) = self.keep_days {
            let (gone, freed) = folder.thin(days, unix_ms())?;
            say(&format!("Removed {gone} old backups: {} are free again.", megabytes(freed)));
        }
        if taken.backup.records_checked
            && let Err(error) = note_backup(&source.data)
        {
            let data = source.data.display();
            say(&format!("The alarm backup-overdue does not see this backup: {data}: {error}"));
        }
        Ok(())
    }
}

/// Ends early if the node closes standard input. An interrupted run leaves nothing that looks like a backup.
fn run_job() -> anyhow::Result<()> {
    // If memory runs out, the kernel ends this process rather than the node.
    let _not_allowed = fs::write("/proc/self/oom_score_adj", "1000");
    let line = std::io::stdin().lines().next().context("no job on standard input")??;
    let job: Job = serde_json::from_str(&line)?;
    std::thread::spawn(|| {
        let _closed = std::io::stdin().read_line(&mut String::new());
        std::process::exit(1);
    });
    say(&serde_json::to_string(&job.run())?);
    Ok(())
}

/// With shared storage the data is in the folder of whoever has it now, which is the newest one.
pub(super) fn held(data: PathBuf) -> anyhow::Result<PathBuf> {
    if !SharedDirectory::is_one(&data) {
        return Ok(data);
    }
    let entries = fs::read_dir(&data)?.flatten().map(|entry| entry.path());
    let is_held = |path: &PathBuf| path.join("replica").is_dir();
    entries.filter(is_held).max().with_context(|| format!("{} holds no data yet", data.display()))
}

fn open(folder: &Path, config: &Config, keys: &FileKeys, how: Use) -> anyhow::Result<Folder> {
    let storage = Storage::at(folder, config)?;
    let waits = || say("Another backup is using the folder: waiting.");
    let folder = Folder::open_in(storage, keys, how, waits)?;
    match folder.key() {
        key if key == keys.current() => (),
        Some(id) => say(&format!("This folder has key {id}, which is not the current key.")),
        None => say("This folder is not encrypted."),
    }
    Ok(folder)
}

fn check_all(folder: &Folder) -> anyhow::Result<()> {
    let checked = check(folder)?;
    let (backups, bytes) = (checked.backups, megabytes(checked.bytes));
    if backups == 0 {
        bail!("the folder has no backup yet");
    }
    if !checked.bad.is_empty() {
        let line = |(file, why): &(PathBuf, anyhow::Error)| format!("{}: {why:#}", file.display());
        let lines: Vec<String> = checked.bad.iter().map(line).collect();
        bail!("{} of {backups} backups cannot be restored:\n{}", lines.len(), lines.join("\n"));
    }
    say(&format!("All {backups} backups are whole: {bytes} were read and compared."));
    let backups = folder.backups()?;
    for (backup, missing) in backups.iter().zip(files::missing(folder, &backups)?) {
        if !missing.is_empty() {
            let (made, node) = (said(backup.made_ms), backup.node);
            say(&format!(
                "{made}  node {node}: {missing} are in no backup of this folder. {ALL_NODES}"
            ));
        }
    }
    Ok(())
}

fn list(folder: &Folder) -> anyhow::Result<()> {
    let backups = folder.backups()?;
    for (backup, missing) in backups.iter().zip(files::missing(folder, &backups)?) {
        let (from, to) = (said(backup.records.at), said(Way::of(backup, &backups).end().at));
        let reach = if from == to { from } else { format!("any moment from {from} to {to}") };
        let lacks = if missing.is_empty() { String::new() } else { format!("{missing} missing  ") };
        let (made, node, id) = (said(backup.made_ms), backup.node, backup.id());
        say(&format!("{made}  node {node}  id {id}  {lacks}{reach}"));
    }
    Ok(())
}

/// When the newest archived call arrived. Records that cannot be read are reported elsewhere.
fn last_archived(data: &Path) -> Option<String> {
    let records = tandem_store::Reader::of_node(data).connect().ok()?;
    Some(said(tandem_records::archive::last_arrival(&records).ok()??.cast_unsigned()))
}

fn megabytes(bytes: u64) -> String {
    format!("{:.1} MB", bytes as f64 / 1e6)
}

#[derive(Debug, Args)]
pub(super) struct RestoreArguments {
    #[command(flatten)]
    backups: Backups,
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
    /// The backup to go back to, by the id that `backup list` shows.
    #[arg(long = "backup", value_name = "ID", conflicts_with = "at")]
    id: Option<String>,
    /// If the records of a backup are damaged, begin at the last good one and apply the later logs.
    #[arg(long)]
    skip_damaged: bool,
    /// Also undo the erasures, revocations, dismissals, password changes and opt-outs that later backups have.
    /// Without this option they are applied again.
    #[arg(long)]
    undo_later_decisions: bool,
    /// This machine's address, for the restored configuration. Without it, the old one if this machine
    /// has it, or else the one that leads outside.
    #[arg(long, value_name = "IP")]
    address: Option<IpAddr>,
    /// The service address for the restored configuration. Without it, phones use this machine's address.
    #[arg(long, value_name = "IP")]
    service_address: Option<IpAddr>,
}

impl RestoreArguments {
    /// Restores, and says what comes next.
    pub(super) fn run(self) -> anyhow::Result<()> {
        let folder = self.backups.read()?;
        let at = self.moment(&folder.backups()?)?;
        let Self { node, skip_damaged, undo_later_decisions, .. } = self;
        let request = Request { node, at, skip_damaged, undo_later_decisions };
        let restored = restore(&folder, &self.data, request)?;
        self.describe(&restored);
        self.describe_decisions(&restored);
        self.configure(restored.code.as_deref())?;
        say(
            "It is on trial: it registers with no provider and sends nothing, nor does a node that joins it.",
        );
        say("When it takes the place of the old centre, remove");
        say(&format!("    {}", self.data.join(trial::FILE).display()));
        say("and start it again.");
        Ok(())
    }

    /// The moment that was asked for. A backup's id, and the time at which it was made, stand for the end of its log.
    fn moment(&self, backups: &[Backup]) -> anyhow::Result<Option<u64>> {
        if let Some(id) = &self.id {
            let backup = backups.iter().find(|backup| backup.id() == *id);
            let unknown = || format!("there is no backup {id}; `tandem backup list` shows the ids");
            return Ok(Some(backup.with_context(unknown)?.last.at));
        }
        let at = self.at.map(|at| u64::try_from(at.as_millisecond())).transpose()?;
        let made_then = backups.iter().find(|backup| Some(backup.made_ms) == at);
        Ok(made_then.map(|backup| backup.last.at).or(at))
    }

    fn describe(&self, restored: &Restored) {
        for file in &restored.skipped {
            say(&format!("The records in {} are damaged, and were skipped.", file.display()));
        }
        say(&format!(
            "{} is the centre as of {}, for node {}.",
            self.data.display(),
            said(restored.point.at),
            self.node
        ));
        if self.at.is_none() && self.id.is_none() && restored.point.index < restored.newest.index {
            say(&format!(
                "Changes from then until {} are lost: the log in between is in no backup.",
                said(restored.newest.at)
            ));
        }
        say(&format!(
            "{} calls were under way: each has ended, and has its record. {} are there.",
            restored.calls, restored.files
        ));
        if let Some(last) = last_archived(&self.data) {
            say(&format!(
                "The archived calls up to {last} are in no backup of a node. [history] must name the database that has them."
            ));
        }
        if !restored.missing.is_empty() {
            say(&format!(
                "{} are in no backup of this folder: their nodes were not backed up into it.",
                restored.missing
            ));
        }
    }

    fn describe_decisions(&self, restored: &Restored) {
        let Restored { decisions, decided_until, point, .. } = restored;
        if let Some(until) = decided_until {
            let (until, none) = (said(until.at), decisions.counts.is_empty().then_some(" none"));
            say(&format!(
                "Decisions until {until} that were applied again:{}",
                none.unwrap_or_default()
            ));
            decisions.counts.iter().for_each(|(kind, count)| say(&format!("    {kind}: {count}")));
            say("Passwords and second factors are as of that time.");
            say(NOT_REPEATED);
        }
        decisions.warnings.iter().for_each(|warning| say(warning));
        let why = if self.undo_later_decisions { "was applied again" } else { "is known" };
        say(&format!(
            "Nothing after {} {why}. Repeat any erasures, legal holds, revocations, dismissals, password \
             changes and opt-outs from after that time.",
            said(decided_until.unwrap_or(*point).at)
        ));
    }

    /// Adapts the configuration from the backup, and says how to start the node.
    fn configure(&self, recovery: Option<&str>) -> anyhow::Result<()> {
        let data = std::path::absolute(&self.data)?;
        let file = data.join(CONFIGURATION).join("node.toml");
        if file.exists() {
            let (address, service) = (self.address, self.service_address);
            let place = NewPlace { node: self.node, data: &data, address, service, recovery };
            // The data is restored in any case, and can be used with another file.
            match place.configure(&file) {
                Ok(()) => say("Its configuration is ready. Start it:"),
                Err(error) => {
                    say(&format!("Its configuration is not complete: {error:#}"));
                    say("Correct that, then start it:");
                }
            }
            say(&format!("    tandem run --config {}", file.display()));
        } else {
            say("The backup has no configuration: it was made without --config.");
        }
        if let Some(code) = recovery {
            say("If you use a configuration of your own, set this in its [cluster] section:");
            say(&format!("    recovery = \"{code}\""));
        }
        Ok(())
    }
}
