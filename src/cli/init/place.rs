//! The options of `tandem init` that say where a new node is, and what a witness leaves out.

use std::net::{IpAddr, SocketAddr};
use std::path::Path;

use anyhow::ensure;
use clap::Args;
use tandem_http::routes::cluster::invitation::Welcome;
use tandem_settings::address::endpoint::Endpoint;
use tandem_settings::config::sections::MemberRole;
use tandem_settings::config::sites::WITNESS_SECTIONS;
use tandem_settings::config::types::Name;
use toml_edit::DocumentMut;

/// A witness's file has no call centre to pass on.
pub(super) const WITNESS_CANNOT_INVITE: &str =
    "a witness cannot add nodes: use a node that takes calls for `tandem invite` and --join";

#[derive(Debug, Default, Args)]
pub(super) struct Place {
    /// The site of this machine, such as a building or a data centre. Give it on every node or on none.
    #[arg(long, value_name = "NAME")]
    pub(super) site: Option<Name>,
    /// Join as a witness, which votes and takes no calls. Add it after two nodes that take calls.
    #[arg(long, requires = "join", conflicts_with = "service_address")]
    pub(super) witness: bool,
    /// The host name by which other nodes reach this one. Its IP address may then change.
    #[arg(long, value_name = "HOST", value_parser = host)]
    pub(super) name: Option<String>,
    /// The address that a router or a cloud translates to this machine's (1:1 NAT). Phones and providers
    /// outside are told to send there.
    #[arg(long, value_name = "IP", conflicts_with = "witness")]
    pub(super) public_address: Option<IpAddr>,
}

fn host(name: &str) -> Result<String, &'static str> {
    match format!("{name}:1").parse() {
        Ok(Endpoint::Name(name, _)) => Ok(name),
        Ok(Endpoint::Ip(_)) | Err(_) => {
            Err("this is not a host name; give an IP address with --address")
        }
    }
}

impl Place {
    /// Where other nodes reach a port of this machine.
    pub(super) fn endpoint(&self, ip: IpAddr, port: u16) -> Endpoint {
        self.name
            .clone()
            .map_or(SocketAddr::new(ip, port).into(), |name| Endpoint::Name(name, port))
    }

    pub(super) fn role(&self) -> MemberRole {
        if self.witness { MemberRole::Witness } else { MemberRole::Calls }
    }

    /// Refuses a join that cannot work. For a witness, removes the sections about calls and their files.
    pub(super) fn adapt(&self, welcome: &mut Welcome) -> anyhow::Result<()> {
        let mut text: DocumentMut = welcome.text.parse()?;
        let host = text.get("node").and_then(|node| node.get("id")?.as_integer()).unwrap_or(1);
        let (witnesses, others): (Vec<_>, Vec<_>) =
            welcome.members.iter().partition(|member| member.role == MemberRole::Witness);
        ensure!(witnesses.iter().all(|of| i64::from(of.id.get()) != host), WITNESS_CANNOT_INVITE);
        if !self.witness {
            return Ok(());
        }
        ensure!(
            others.len() >= 2,
            "nothing was changed: a witness needs two nodes that take calls, so add the second one first"
        );
        text.retain(|section, _| WITNESS_SECTIONS.contains(&section));
        welcome.text = text.to_string();
        let is_named = |file: &Path| welcome.text.contains(&*file.to_string_lossy());
        welcome.files.retain(|file, _| is_named(file));
        welcome.left_out.retain(|file| is_named(file));
        Ok(())
    }
}
