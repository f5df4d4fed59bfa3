//! `tandem init --join`: one more node of a cluster that runs.
//!
//! Owns the order: the files, the process, and then the member, which votes as soon as it has caught up. What an
//! interruption leaves undone, `tandem ctl members add` does.

use std::fs;
use std::net::IpAddr;
use std::path::Path;
use std::time::Duration;

use anyhow::{Context as _, bail};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use tandem_api::routing::page::Page;
use tandem_http::NodeView;
use tandem_http::client::{ClientError, Server};
use tandem_http::routes::cluster::invitation::{Invitation, Welcome};
use tandem_node::sites::layout::Layout;
use tandem_settings::config::sections::{Member, MemberRole};
use tokio::time::{sleep, timeout};

use super::super::login::on_one_thread;
use super::{Arguments, FILE, text};
use crate::cli::members::Change;
use crate::cli::screen;

/// The environment variable that holds an invitation.
const VARIABLE: &str = "TANDEM_INVITATION";

/// How long the new node may take to start and to catch up before the command ends.
const CAUGHT_UP_WITHIN_SECONDS: u64 = 600;

/// How long it may then take to report its site and role.
const REPORTED_WITHIN: Duration = Duration::from_secs(10);

impl Arguments {
    pub(super) fn joins(&self, join: &str, ip: IpAddr) -> anyhow::Result<()> {
        let (data, state) = (self.data.display(), self.data.join("replica"));
        if state.exists() {
            bail!(
                "{data} has the data of a node, but a new member starts without data: move it away \
                 first"
            );
        }
        let server = server_of(join);
        let typed = screen::secret("The invitation", VARIABLE, self.invitation_file.as_deref())?;
        let invitation = Invitation::read(typed.reveal());
        let invitation =
            invitation.context("this is not an invitation: `tandem invite` prints one")?;
        let mut welcome = on_one_thread(invitation.ask(&server, ip))?;
        welcome.node = self.replace.unwrap_or(welcome.node);
        let server = on_one_thread(api_of(&server, &welcome, ip)).context("nothing was changed")?;
        self.place.adapt(&mut welcome)?;
        let member = self.settles(&welcome, ip)?;
        self.starts()?;
        screen::say("Waiting for the node to run and catch up, to make it a full member…");
        on_one_thread(added(&server, &welcome, &member)).with_context(|| {
            let (node, address) = (member.id.get(), &member.address);
            let http = member.http.as_ref().map(|http| format!(" --http {http}")).unwrap_or_default();
            format!(
                "this node is not a full member yet; continue with `tandem ctl --server {server} members add {node} \
                 {address}{http}`"
            )
        })?;
        screen::say(&format!("This machine is node {} of the cluster, and votes.", welcome.node));
        welcome.members.push(member);
        Layout::of(&welcome.members)
            .verdicts()
            .iter()
            .for_each(|line| screen::say(&format!("  {line}")));
        Ok(())
    }

    /// Writes what it was given; the configuration last, since that is what a second `init` looks for.
    fn settles(&self, welcome: &Welcome, ip: IpAddr) -> anyhow::Result<Member> {
        let (text, member, gone) =
            text::further(welcome, self.addresses(ip), &self.place, &self.data)?;
        let is_in_the_way =
            |known: &&Member| known.id == member.id || known.address == member.address;
        if let Some(known) = welcome.members.iter().find(is_in_the_way) {
            let (node, address) = (known.id.get(), &known.address);
            bail!(
                "node {node} at {address} is still a member, so nothing was changed. If this machine \
                 replaces it, run `tandem ctl members remove {node}` first, and add --replace {node}"
            );
        }
        for (name, bytes) in &welcome.files {
            let is_within =
                name.components().all(|part| matches!(part, std::path::Component::Normal(_)));
            if is_within && name != Path::new(FILE) {
                // The cluster's holds, and this machine's of before stays beside it.
                let path = self.folder.join(name);
                if path.exists() {
                    let mut before = path.clone().into_os_string();
                    before.push(".before");
                    fs::rename(&path, before)?;
                }
                self.write(name, &STANDARD.decode(bytes)?)?;
            }
        }
        self.write(Path::new(FILE), text.as_bytes())?;
        for key in gone {
            screen::say(&format!("{key} is that node's own: write this one's into {FILE}."));
        }
        for file in &welcome.left_out {
            screen::say(&format!("Copy {} yourself: it is too large to be sent.", file.display()));
        }
        self.loaded()?;
        Ok(member)
    }
}

/// An address may be given as people say it.
fn server_of(join: &str) -> String {
    let (scheme, host) = join.split_once("://").unwrap_or(("http", join));
    let host = host.trim_end_matches('/');
    let has_port = host.rsplit_once(':').is_some_and(|(before, port)| {
        port.parse::<u16>().is_ok() && (!before.contains(':') || before.ends_with(']'))
    });
    match (has_port, host.contains(':') && !host.starts_with('[')) {
        (true, _) => format!("{scheme}://{host}"),
        (false, true) => format!("{scheme}://[{host}]:{}", text::HTTP),
        (false, false) => format!("{scheme}://{host}:{}", text::HTTP),
    }
}

/// The address at which the cluster takes this machine's commands. The invitation also works where nothing else does.
async fn api_of(server: &str, welcome: &Welcome, ip: IpAddr) -> anyhow::Result<String> {
    let text: toml_edit::DocumentMut = welcome.text.parse()?;
    let https = |key| text.get("https")?.get(key);
    let has_https = https("certificate").or(https("acme")).is_some();
    let takes_plain = !has_https
        || ip.is_loopback()
        || https("plain").and_then(toml_edit::Item::as_bool) == Some(true);
    let address =
        if takes_plain { server.to_owned() } else { server.replacen("http://", "https://", 1) };
    match client(&address, welcome)?.get::<Page<NodeView>>("/api/v1/nodes").await {
        Ok(_) | Err(ClientError::Refused(_)) => Ok(address),
        Err(error) => Err(error.into()),
    }
}

/// An `https://` address is verified as usual: it has answered the invitation, and may be a proxy.
fn client(address: &str, welcome: &Welcome) -> Result<Server, ClientError> {
    let mut server = Server::new(address)?;
    server.set_token(welcome.token.clone());
    match welcome.certificate.clone().filter(|_| address.starts_with("http://")) {
        Some(certificate) => server.pinned(certificate),
        None => Ok(server),
    }
}

async fn added(server: &str, welcome: &Welcome, member: &Member) -> anyhow::Result<()> {
    let server = client(server, welcome)?;
    let change = Change::Add {
        node: welcome.node,
        address: member.address.clone(),
        http: member.http.clone(),
        within: CAUGHT_UP_WITHIN_SECONDS,
        yes: true,
    };
    change.make(&server).await?;
    // The node reports its site and role itself, and the next one that joins is told them.
    let is_witness = member.role == MemberRole::Witness;
    let is_known = |view: &NodeView| {
        view.node == u64::from(welcome.node)
            && view.witness == is_witness
            && view.site.is_some() == member.site.is_some()
    };
    let known = async {
        while !server
            .get::<Page<NodeView>>("/api/v1/nodes")
            .await
            .is_ok_and(|page| page.items.iter().any(is_known))
        {
            sleep(Duration::from_millis(100)).await;
        }
    };
    if (is_witness || member.site.is_some()) && timeout(REPORTED_WITHIN, known).await.is_err() {
        screen::say(
            "The cluster does not know this node's site and role yet: see `tandem ctl nodes`.",
        );
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_address_is_understood_as_people_say_it() {
        for (said, meant) in [
            ("10.0.0.1", "http://10.0.0.1:8080"),
            ("10.0.0.1:80", "http://10.0.0.1:80"),
            ("https://one.example:443/", "https://one.example:443"),
            ("2001:db8::1", "http://[2001:db8::1]:8080"),
            ("[2001:db8::1]:80", "http://[2001:db8::1]:80"),
        ] {
            assert_eq!(server_of(said), meant, "{said}");
        }
    }
}
