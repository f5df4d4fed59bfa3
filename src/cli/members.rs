//! `tandem ctl members add|remove`: who takes part in a running cluster, changed step by step.
//!
//! Owns the order of the steps, the confirmation and the waiting; each step is the leader's to take
//! or refuse. What an interruption leaves undone is done when the same is asked again.

use std::time::{Duration, Instant};

use anyhow::{Context as _, bail};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use clap::Subcommand;
use serde_json::{Value, json};
use tandem_api::routing::page::Page;
use tandem_http::client::{ClientError, Server};
use tandem_http::{MemberView, NodeView};
use tandem_protocol::error::ErrorCode;
use tandem_settings::address::endpoint::Endpoint;
use tokio::time::sleep;

use super::file_store::Progress;
use super::{ctl, screen};

/// Between two questions.
const LOOK: Duration = Duration::from_millis(100);

#[derive(Debug, Subcommand)]
pub(super) enum Change {
    /// Add a node that runs with an empty data directory: it gets the state, and votes when it has caught up.
    Add {
        /// The node's number.
        node: u8,
        /// Where the other nodes reach it, as node4:7000 or 10.0.0.4:7000.
        address: Endpoint,
        /// Where its API is reached.
        #[arg(long, value_name = "ADDRESS")]
        http: Option<Endpoint>,
        /// How long to wait until it has caught up. It continues afterwards.
        #[arg(long, value_name = "SECONDS", default_value_t = 120)]
        within: u64,
        /// Do not ask.
        #[arg(long)]
        yes: bool,
    },
    /// Drain a node, move its files to the other members, and remove it from the cluster.
    Remove {
        /// The node's number.
        node: u64,
        /// How long to wait until no call is left on it. It continues to drain afterwards. Moving its
        /// files has no time limit.
        #[arg(long, value_name = "SECONDS", default_value_t = 30)]
        within: u64,
        /// Remove it even if some of its files cannot be moved, for example because its disk is gone.
        #[arg(long)]
        accept_loss: bool,
        /// Do not ask.
        #[arg(long)]
        yes: bool,
    },
}

impl Change {
    /// Asks, does it, and gives the members as they are then.
    pub(super) async fn make(&self, server: &Server) -> anyhow::Result<Value> {
        match self {
            Self::Add { node, address, http, within, yes } => {
                let begun = members(server).await?;
                let node = u64::from(*node);
                let known = begun.iter().find(|member| member.node == node);
                if known.is_some_and(|member| member.voter) {
                    bail!("node {node} is a member already");
                }
                confirm(*yes, node, &added(&begun, node, address))?;
                if known.is_none() {
                    let body = json!({ "node": node, "address": address, "http": http });
                    leader(server).await?.post::<Value>("/api/v1/members", &body).await?;
                }
                promote(server, node, Duration::from_secs(*within)).await?;
            }
            Self::Remove { node, within, accept_loss, yes } => {
                let begun = members(server).await?;
                if begun.iter().all(|member| member.node != *node) {
                    bail!("node {node} is not a member");
                }
                let loss =
                    if *accept_loss { " Files that only this node has are lost." } else { "" };
                confirm(*yes, *node, &(removed(&begun, *node) + loss))?;
                leave(server, *node, Duration::from_secs(*within), *accept_loss).await?;
            }
        }
        // The leader knows it first.
        Ok(leader(server).await?.get("/api/v1/members").await?)
    }
}

async fn members(server: &Server) -> anyhow::Result<Vec<MemberView>> {
    Ok(server.get::<Page<MemberView>>("/api/v1/members").await?.items)
}

/// The node that leads, as far as it is known where; else the one that is asked anyway, which says
/// what is in the way.
async fn leader(server: &Server) -> anyhow::Result<Server> {
    let leader = members(server).await?.into_iter().find(|member| member.leader);
    let scheme = server.base().split_once("://").map_or("http", |(scheme, _)| scheme);
    let base = match leader.and_then(|leader| leader.http) {
        Some(http) => format!("{scheme}://{http}"),
        None => return Ok(server.clone()),
    };
    let mut at = Server::new(&base)?;
    // Nodes of older releases do not have this route.
    let https = server.get::<Value>("/api/v1/https").await.unwrap_or_default();
    if let Some(anchor) = https["trust_anchor"].as_str() {
        at = at.pinned(STANDARD.decode(anchor)?)?;
    }
    if let Some(token) = server.token() {
        at.set_token(token.to_owned());
    }
    Ok(at)
}

/// Lets it vote as soon as it has caught up.
async fn promote(server: &Server, node: u64, within: Duration) -> anyhow::Result<()> {
    let deadline = Instant::now() + within;
    let path = format!("/api/v1/members/{node}/promote");
    loop {
        let answer = leader(server).await?.post::<Value>(&path, &json!({})).await;
        let why = "the node receives, and does not vote yet. If it makes no progress, check that it was \
                   started on an empty data directory, with join = true in [cluster]";
        if is_done(answer, deadline).context(why)? {
            return Ok(());
        }
        sleep(LOOK).await;
    }
}

/// Drains it, and removes it as soon as its files are moved and the others are heard. It may be lost, or another node may
/// begin to lead, between any two requests, so each attempt looks again.
async fn leave(
    server: &Server,
    node: u64,
    within: Duration,
    accept_loss: bool,
) -> anyhow::Result<()> {
    let mut deadline = Instant::now() + within;
    let path = format!("/api/v1/members/{node}?accept_loss={accept_loss}");
    let mut progress = Progress::default();
    loop {
        let asked = Instant::now();
        if let Err(refused) = drain(server, node, within).await? {
            is_done(Err(refused), deadline)?;
            sleep(LOOK).await;
            continue;
        }
        deadline += asked.elapsed();
        let answer = leader(server).await?.delete::<Value>(&path).await;
        if progress.continues(&answer) {
            deadline = Instant::now() + within;
            continue;
        }
        if is_done(answer, deadline).context("the node is drained, and still a member")? {
            return Ok(());
        }
        sleep(LOOK).await;
    }
}

/// Whether a step was taken; if not, it may be asked for again until the deadline.
fn is_done(answer: Result<Value, ClientError>, deadline: Instant) -> Result<bool, ClientError> {
    match answer {
        Ok(_) => Ok(true),
        Err(ClientError::Refused(error))
            if error.code == ErrorCode::Unavailable && Instant::now() <= deadline =>
        {
            Ok(false)
        }
        // The node that was asked led a moment ago.
        Err(ClientError::Unreachable { .. }) if Instant::now() <= deadline => Ok(false),
        Err(error) => Err(error),
    }
}

/// Waits until nothing is left on it, unless it is gone or never had calls. The inner error is a refusal to drain it.
async fn drain(
    server: &Server,
    node: u64,
    within: Duration,
) -> anyhow::Result<Result<(), ClientError>> {
    let page: Page<NodeView> = server.get("/api/v1/nodes").await?;
    // Without a leader, `up` only says whom the asked node hears.
    let is_decided = page.items.iter().any(|view| view.leader);
    let may_be_up = |view: &NodeView| view.up || !(is_decided || view.witness);
    let Some(view) = page.items.iter().find(|view| view.node == node && may_be_up(view)) else {
        return Ok(Ok(()));
    };
    let path = format!("/api/v1/nodes/{node}/drain?leaves=true");
    if !view.draining
        && let Err(refused) = server.post::<()>(&path, &json!({})).await
    {
        return Ok(Err(refused));
    }
    ctl::wait_drained(server, node, within.as_secs()).await.map(|_| Ok(()))
}

fn confirm(yes: bool, node: u64, text: &str) -> anyhow::Result<()> {
    if yes {
        return Ok(());
    }
    screen::say(text);
    let name = format!("node-{node}");
    if screen::typed(&name)? != name {
        bail!("nothing was changed: {name} was not confirmed (--yes)");
    }
    Ok(())
}

fn added(members: &[MemberView], node: u64, address: &Endpoint) -> String {
    let voters = members.iter().filter(|member| member.voter).count() + 1;
    format!(
        "Node {node} at {address} becomes a member and gets all data. The cluster then has \
         {voters} voters, of which {} are needed.",
        voters / 2 + 1
    )
}

fn removed(members: &[MemberView], node: u64) -> String {
    let voters = members.iter().filter(|member| member.voter && member.node != node).count();
    format!(
        "Node {node} gives its calls, addresses and files to the others and is removed. It can come back \
         only with a new data directory. The cluster then has {voters} voters, of which {} are \
         needed.",
        voters / 2 + 1
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn whoever_confirms_reads_how_many_are_needed_afterwards() {
        let member = |node| MemberView {
            node,
            address: String::new(),
            http: None,
            voter: true,
            witness: false,
            leader: false,
            reachable: true,
            matched: None,
        };
        let members: Vec<_> = (1..=3).map(member).collect();
        let text = added(&members, 4, &"192.0.2.4:7000".parse().unwrap());
        assert!(text.contains("The cluster then has 4 voters, of which 3 are needed"), "{text}");
        let text = removed(&members, 3);
        assert!(text.contains("The cluster then has 2 voters, of which 2 are needed"), "{text}");
    }
}
