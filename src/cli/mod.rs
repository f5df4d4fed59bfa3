//! The command line: `tandem run` is a node, the other commands are clients of one.
//!
//! Owns the arguments and what is printed. Passwords come from the terminal, the environment or
//! a file, never from the arguments, which every user of the machine can read.

mod address;
mod agent;
mod audit;
mod backup;
mod campaign;
mod campaigns;
mod certificate;
mod check;
mod clock;
mod configuration;
mod ctl;
mod customers;
mod drill;
mod encryption;
mod end_call;
mod file_store;
mod fraud;
mod health;
mod init;
pub mod jobs;
mod login;
mod manual;
mod members;
mod object_store;
mod optional;
mod phones;
mod probe;
mod recordings;
mod records;
mod recover;
mod replay;
mod reset_password;
mod run;
mod screen;
mod sip_trace;
mod speech;

mod table;

use std::os::unix::process::CommandExt as _;
use std::path::PathBuf;
use std::process::ExitCode;

use clap::{Parser, Subcommand};
use tandem_settings::config::types::Secret;
use tandem_settings::config::{Config, environment};
use tandem_settings::password_rule;
use tandem_settings::passwords::hash as hash_password;

/// A call centre that keeps its calls when a machine dies.
#[derive(Debug, Parser)]
#[command(name = "tandem", version = env!("TANDEM_VERSION"))]
pub struct Cli {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Run a node. Without a file: a complete call centre on this machine.
    Run(run::Arguments),
    /// Configure this machine as a first node, or as one more, and start it.
    Init(init::Arguments),
    /// Print what another machine needs to become a further node.
    Invite(init::Invite),
    /// Check a configuration, its flows and this machine, and say what an upgrade changes. The node may be running.
    Check {
        /// The file; without one, that of the installed service, else the built-in one.
        file: Option<PathBuf>,
        /// The same, as other commands take it.
        #[arg(long, value_name = "FILE", conflicts_with = "file")]
        config: Option<PathBuf>,
        /// The node's data folder, instead of the configuration's. A published configuration is read from there.
        #[arg(long, value_name = "DIR")]
        data: Option<PathBuf>,
    },
    /// Ask the node on this machine whether it is alive or ready. Exits with 1 if it is not.
    Probe(probe::Arguments),
    /// Ask a node, or check a configuration.
    Ctl(ctl::Arguments),
    /// A desk in the terminal.
    Agent(agent::Arguments),
    /// Move a service address by hand, as a node does it when it adopts calls.
    Address(address::Arguments),
    /// Prove that no call is lost or counted twice. Fails, and names the calls, if one is.
    Audit(audit::Arguments),
    /// Show what happened to one call, step by step.
    Replay(replay::Arguments),
    /// Make a certificate for trying HTTPS, with an authority of your own.
    Certificate(certificate::Arguments),
    /// Back up a node's data, whether it runs or not.
    Backup(backup::Arguments),
    /// Restore a backup into a new data folder.
    Restore(backup::RestoreArguments),
    /// Make and change the key that encrypts recordings, attachments and backups.
    Encryption(encryption::Arguments),
    /// Make the remaining node the cluster, when the others are lost for ever.
    Recover(recover::Arguments),
    /// Set a new password for somebody who has forgotten theirs. Run it as root on a running node.
    ResetPassword(reset_password::Arguments),
    /// Test with real processes that no call is lost when a node dies.
    Drill(drill::Arguments),
    /// Plan outbound campaigns.
    Campaign(campaign::Arguments),
    /// Install or run speech recognition and natural voices.
    Speech(speech::Arguments),

    /// Read a password and print its hash, for `password_hash` in the configuration.
    HashPassword {
        /// Read the password from this file's first line, instead of asking or TANDEM_NEW_PASSWORD.
        #[arg(long, value_name = "FILE")]
        password_file: Option<PathBuf>,
    },
    /// Convert the document on standard input, for a node.
    #[command(hide = true)]
    ConvertDocument,
    /// Send or receive one fax on standard input and output, for a node.
    #[command(hide = true)]
    FaxModem,
    /// Write the manual's pages and the completions of shells into a folder, for packages.
    #[command(hide = true)]
    Manual {
        /// The folder.
        folder: PathBuf,
    },
}

impl Cli {
    /// Does what the arguments say. What went wrong is said on standard error.
    pub fn run(self) -> ExitCode {
        let result = match self.command {
            Command::Run(arguments) => arguments.run(),
            Command::Init(arguments) => arguments.run(),
            Command::Invite(arguments) => arguments.run(),
            Command::Check { file, config, data } => {
                check::run(file.or(config).or_else(init::installed).as_ref(), data.as_deref())
            }
            Command::Probe(arguments) => arguments.run(),
            Command::Ctl(arguments) => arguments.run(),
            Command::Agent(arguments) => arguments.run(),
            Command::Address(arguments) => arguments.run(),
            Command::Audit(arguments) => arguments.run(),
            Command::Replay(arguments) => arguments.run(),
            Command::Certificate(arguments) => arguments.run(),
            Command::Backup(arguments) => arguments.run(),
            Command::Restore(arguments) => arguments.run(),
            Command::Encryption(arguments) => arguments.run(),
            Command::Recover(arguments) => arguments.run(),
            Command::ResetPassword(arguments) => arguments.run(),
            Command::Drill(arguments) => arguments.run(),
            Command::Campaign(arguments) => arguments.run(),
            Command::Speech(arguments) => arguments.run(),

            Command::HashPassword { password_file } => {
                // TANDEM_PASSWORD may hold the administrator's own, for `tandem ctl`.
                hash(screen::secret("Password", "TANDEM_NEW_PASSWORD", password_file.as_deref()))
            }
            Command::ConvertDocument => tandem_api::data::conversion::serve(),
            Command::FaxModem => tandem_modem::serve(),
            Command::Manual { folder } => manual::write(&folder),
        };
        match result {
            Ok(()) => ExitCode::SUCCESS,
            Err(error) => {
                screen::complain(&error);
                ExitCode::FAILURE
            }
        }
    }
}

fn hash(password: anyhow::Result<Secret>) -> anyhow::Result<()> {
    let password = password?;
    if let Some(problem) = password_rule::problem(password.reveal(), "this person", "password") {
        anyhow::bail!("{}", problem.message);
    }
    screen::say(&hash_password(&password));
    Ok(())
}

/// Starts this command again without the variables that configure this machine's node. The nodes of a demo or a drill
/// would inherit them, and take that node's data and members for their own.
fn leave_node_environment() -> anyhow::Result<()> {
    let names = std::env::vars_os().map(|(name, _)| name);
    let names: Vec<_> = names
        .filter(|name| name.as_encoded_bytes().starts_with(environment::PREFIX.as_bytes()))
        .collect();
    if names.is_empty() {
        return Ok(());
    }
    let mut again = std::process::Command::new(std::env::current_exe()?);
    for name in names {
        again.env_remove(name);
    }
    Err(again.args(std::env::args_os().skip(1)).exec().into())
}

/// Reads the configuration, and applies its `[outgoing]` to this process.
fn load(file: Option<&PathBuf>) -> anyhow::Result<Config> {
    let config = Config::of_this_node(file.map(PathBuf::as_path))?;
    config.apply_outgoing().map_err(anyhow::Error::msg)?;
    Ok(config)
}
