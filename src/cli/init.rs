//! `tandem init` and `tandem invite`: from an installed program to a node, and to one more.
//!
//! Owns what is written and started. Writes over nothing. Secrets come from the terminal, the environment or a file, and
//! go to files that the folder's group may read at most.

mod joins;
mod place;
pub(super) mod restored;
mod text;

use std::fs::{self, OpenOptions, Permissions};
use std::io::Write as _;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::os::unix::fs::{MetadataExt as _, OpenOptionsExt as _, PermissionsExt as _, chown};
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context as _, bail};
use clap::Args;
use tandem_cluster::shared::directory::SharedDirectory;
use tandem_http::routes::cluster::invitation::Invitation;
use tandem_node::flows;
use tandem_settings::address::machine;
use tandem_settings::clock::unix_ms;
use tandem_settings::config::Config;

use super::screen;

/// Where a package keeps the configuration, and its service looks for it.
const FOLDER: &str = "/etc/tandem";
const FILE: &str = "node.toml";

/// The data of the service.
const DATA: &str = "/var/lib/tandem";

/// What says that systemd runs this machine (sd_booted(3)).
const SYSTEMD: &str = "/run/systemd/system";

/// The configuration that a container's environment names. Its `TANDEM__` variables fit no other file.
pub(super) fn named() -> Option<PathBuf> {
    std::env::var_os("TANDEM_CONFIG").map(PathBuf::from).filter(|file| file.exists())
}

/// The configuration of the container or the installed service, if there is one.
pub(super) fn installed() -> Option<PathBuf> {
    named().or_else(|| Some(Path::new(FOLDER).join(FILE)).filter(|file| file.exists()))
}

/// This machine's address: never one that stands for all, since others are told it.
fn own_address() -> anyhow::Result<IpAddr> {
    let own = machine::addresses().context("the addresses of this machine are not known")?;
    Ok(own.first().map_or(Ipv4Addr::LOCALHOST.into(), |own| own.ip))
}

#[derive(Debug, Args)]
pub(super) struct Arguments {
    /// Become one more node of the cluster in which this node is, as in 10.0.0.1. `tandem invite`
    /// there prints the invitation that this command asks for.
    #[arg(long, value_name = "ADDRESS")]
    join: Option<String>,
    /// A file that holds the invitation in its first line, instead of asking or TANDEM_INVITATION.
    #[arg(long, value_name = "FILE", requires = "join")]
    invitation_file: Option<PathBuf>,
    /// Replace the machine of this node, after `tandem ctl members remove`: the new one gets its number.
    #[arg(long, value_name = "N", requires = "join", value_parser = clap::value_parser!(u8).range(1..))]
    replace: Option<u8>,
    /// Listen only at this address. Without it the node listens at all addresses of the machine, and
    /// follows them when they change.
    #[arg(long, value_name = "IP")]
    address: Option<IpAddr>,
    /// A free address for phones, which other nodes take over when this one dies. Without it calls
    /// continue by re-INVITE.
    #[arg(long, value_name = "IP")]
    service_address: Option<IpAddr>,
    #[command(flatten)]
    place: place::Place,
    /// The folder of the configuration.
    #[arg(long, value_name = "DIR", default_value = FOLDER)]
    folder: PathBuf,
    /// The folder of the node's data.
    #[arg(long, value_name = "DIR", default_value = DATA)]
    data: PathBuf,
    /// Only make the folder of --data the shared storage of a new centre on two machines. Run it once, with the
    /// disk mounted, as the user that runs the nodes.
    #[arg(long, requires = "data", conflicts_with_all = ["join", "address", "service_address", "folder"])]
    shared: bool,
    /// Do not start the service.
    #[arg(long)]
    no_start: bool,
}

#[derive(Debug, Args)]
pub(super) struct Invite {
    /// The configuration of this node.
    #[arg(long, value_name = "FILE", default_value = "/etc/tandem/node.toml")]
    config: PathBuf,
    /// For how many hours the invitation is valid.
    #[arg(long, value_name = "NUMBER", default_value_t = 1, value_parser = clap::value_parser!(u64).range(1..=72))]
    hours: u64,
}

impl Arguments {
    pub(super) fn run(self) -> anyhow::Result<()> {
        crate::unmounted::check(&self.data)?;
        if self.shared {
            SharedDirectory::create(&self.data)?;
            screen::say(&format!("{} is shared storage. Start both nodes.", self.data.display()));
            return Ok(());
        }
        let file = self.folder.join(FILE);
        if file.exists() {
            bail!(
                "{} exists, so nothing was changed: this machine is already configured. Edit the \
                 file, or move it away to start again",
                file.display()
            );
        }
        let ip = self.address.map_or_else(own_address, Ok)?;
        match &self.join {
            Some(join) => self.joins(join, ip),
            None => self.begins(ip),
        }
    }

    /// A service address belongs to one network, so a node that has one keeps its own address too.
    fn addresses(&self, ip: IpAddr) -> text::Addresses {
        let is_fixed = self.address.is_some() || self.service_address.is_some();
        text::Addresses { ip, is_fixed, service: self.service_address }
    }

    /// The first node.
    fn begins(&self, ip: IpAddr) -> anyhow::Result<()> {
        let passwords = text::Passwords::drawn();
        let text = text::first(self.addresses(ip), &self.place, &self.data, &passwords)?;
        // What lies there is of a configuration that was moved away, or of an `init` that was interrupted: it is kept.
        let is_new = |name: &Path| !self.folder.join(name).exists();
        for (name, flow) in flows::BUILT_IN {
            let name = Path::new("flows").join(format!("{name}.toml"));
            if is_new(&name) {
                self.write(&name, flow.as_bytes())?;
            }
        }
        let secret = Path::new(text::SECRET);
        if is_new(secret) {
            self.write(secret, text::secret().as_bytes())?;
        }
        self.write(Path::new(FILE), text.as_bytes())?;
        self.loaded()?;
        let sip = self.place.public_address.or(self.service_address).unwrap_or(ip);
        self.starts()?;
        let at = format!(
            "http://{}",
            SocketAddr::new(self.place.public_address.unwrap_or(ip), text::HTTP)
        );
        screen::say("\nOpen the desk in a browser. It guides you through the rest of the setup.\n");
        screen::say(&format!("  the desk      {at} as admin, password {}", passwords.admin));
        screen::say(&format!("  call it       sip:1000@{sip}, from the phone below"));
        screen::say(&format!("  a phone       user ana, password {}, server {sip}", passwords.ana));
        screen::say("                (ana logs in at the desk with the same)");
        screen::say("  another node  tandem invite\n");
        screen::say("The passwords are shown this once.");
        Ok(())
    }

    /// Read as the node will read it, so that what is wrong is said now.
    fn loaded(&self) -> anyhow::Result<Config> {
        Ok(Config::of_this_node(Some(&self.folder.join(FILE)))?)
    }

    /// A new file that the folder's group may read, if it may read the folder.
    fn write(&self, name: &Path, bytes: &[u8]) -> anyhow::Result<()> {
        let path = self.folder.join(name);
        let failed = || format!("{} cannot be written", path.display());
        fs::create_dir_all(&self.folder).with_context(failed)?;
        let top = fs::metadata(&self.folder).with_context(failed)?;
        let group = top.mode() & 0o050;
        let share = |path: &Path, mode: u32| {
            // Who is not root may have no right to give it away, and then it is theirs alone.
            if chown(path, None, Some(top.gid())).is_ok() {
                fs::set_permissions(path, Permissions::from_mode(mode))?;
            }
            std::io::Result::Ok(())
        };
        let mut folder = self.folder.clone();
        for part in name.parent().into_iter().flat_map(Path::components) {
            folder.push(part);
            if !folder.is_dir() {
                fs::create_dir(&folder).with_context(failed)?;
                share(&folder, 0o700 | group).with_context(failed)?;
            }
        }
        let mut options = OpenOptions::new();
        let file = options.write(true).create_new(true).mode(0o600).open(&path);
        file.and_then(|mut file| file.write_all(bytes)).with_context(failed)?;
        share(&path, 0o600 | (group & 0o040)).with_context(failed)
    }

    /// Lets the service begin, or says how to.
    fn starts(&self) -> anyhow::Result<()> {
        let file = self.folder.join(FILE);
        screen::say(&format!("{} is written.", file.display()));
        if self.no_start || self.folder != Path::new(FOLDER) || !Path::new(SYSTEMD).is_dir() {
            screen::say(&format!("Start it: tandem run --config {}", file.display()));
            return Ok(());
        }
        let status = Command::new("systemctl").args(["enable", "--now", "tandem"]).status();
        if !status.context("systemctl cannot be called")?.success() {
            bail!("the node does not start: journalctl -u tandem says why");
        }
        screen::say("The node runs, and starts with the machine.");
        Ok(())
    }
}

impl Invite {
    pub(super) fn run(self) -> anyhow::Result<()> {
        let config = Config::of_this_node(Some(&self.config))?;
        anyhow::ensure!(!config.is_witness(), place::WITNESS_CANNOT_INVITE);
        let secret = config.cluster_secret().context("this node has no [cluster] secret_file")?;
        let listen = config.cluster.listen.context("this node has no [cluster] listen")?;
        let own = config.cluster.member.iter().find(|member| member.id == config.node.id);
        let at = own.map_or(listen.into(), |own| own.address.clone()).on_this_machine();
        let invitation = Invitation::new(secret, unix_ms() / 1_000 + self.hours * 3_600);
        let scheme = if config.https.is_on() { "https://" } else { "" };
        let port = config.http.listen.port();
        let port = if port == text::HTTP { String::new() } else { format!(":{port}") };
        screen::say("On each machine to be added as a node, with the package installed:\n");
        let has_sites = config.cluster.member.iter().any(|member| member.site.is_some());
        let site = if has_sites { " --site NAME" } else { "" };
        screen::say(&format!("  tandem init --join {scheme}{}{port}{site}\n", at.host()));
        screen::say(&format!("and this invitation, when it asks (valid for {} h):\n", self.hours));
        screen::say(&format!("  {}\n", invitation.text()));
        screen::say(
            "Until then, anybody with this invitation gets the whole configuration with all \
             passwords.",
        );
        Ok(())
    }
}
