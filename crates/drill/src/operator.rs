//! What an operator does to the cluster under test: upgrading a node, and reading its audit and records.

use std::collections::BTreeMap;
use std::path::Path;
use std::time::{Duration, Instant};

use anyhow::{Context as _, bail};
use rustix::process::Signal;
use tandem_api::data::cdr_view::CdrView;
use tandem_api::routing::page::Page;
use tandem_http::client::Server;
use tandem_records::audit::report::Report;
use tandem_settings::config::types::Secret;
use tokio::time::sleep;

use super::addresses::NODES;
use super::cluster::Cluster;
use super::config::{ADMINISTRATOR, PASSWORD};
use super::judge::Claim;

/// How long a node may take to end when nothing is left on it.
const END_WITHIN: Duration = Duration::from_secs(20);

/// How long the nodes may take to be at one command, and the records to be everywhere.
pub(crate) const QUIET_WITHIN: Duration = Duration::from_secs(45);

/// Between two questions.
pub(crate) const LOOK: Duration = Duration::from_millis(100);

/// Drains a node by `tandem ctl`, stops it, and starts it with the other build.
pub(crate) async fn upgrade(
    cluster: &mut Cluster,
    node: usize,
    other: &Path,
) -> anyhow::Result<()> {
    let server = cluster.base((node + 1) % NODES);
    let drain = tokio::process::Command::new(std::env::current_exe()?)
        .args(["ctl", "--server", &server, "--user", ADMINISTRATOR, "drain"])
        .arg((node + 1).to_string())
        .env("TANDEM_PASSWORD", PASSWORD)
        .stdin(std::process::Stdio::null())
        .output()
        .await?;
    if !drain.status.success() {
        bail!("node {} is not drained: {}", node + 1, String::from_utf8_lossy(&drain.stderr));
    }
    cluster.signal(node, Signal::TERM)?;
    let deadline = Instant::now() + END_WITHIN;
    while !cluster.has_ended(node)? {
        if Instant::now() > deadline {
            bail!("node {} did not end", node + 1);
        }
        sleep(LOOK / 4).await;
    }
    cluster.restart_as(node, other)?;
    cluster.wait_ready(node).await
}

pub(crate) async fn operator(cluster: &Cluster, node: usize) -> anyhow::Result<Server> {
    let mut server = Server::new(&cluster.base(node))?;
    server.log_in(ADMINISTRATOR, &Secret::new(PASSWORD)).await?;
    Ok(server)
}

/// What each node finds of itself, all at the same command if they come to rest.
pub(crate) async fn audits(cluster: &Cluster) -> anyhow::Result<Vec<Report>> {
    let deadline = Instant::now() + QUIET_WITHIN;
    // Each sign-in is a command, so they all come first.
    let mut servers = Vec::new();
    for node in 0..NODES {
        servers.push(operator(cluster, node).await?);
    }
    loop {
        let mut all = Vec::new();
        for server in &servers {
            all.push(server.get_patiently::<Report>("/api/v1/audit").await?);
        }
        let is_one = all.windows(2).all(|pair| pair[0].index == pair[1].index);
        if is_one || Instant::now() > deadline {
            return Ok(all);
        }
        sleep(LOOK * 5).await;
    }
}

pub(crate) fn state_claim(audits: &[Report]) -> Claim {
    let text = "the nodes hold the same state, and their audits find no call lost or double";
    let mut against = Vec::new();
    for report in audits {
        let (node, index, hash) = (report.node, report.index, &report.state_hash);
        if !report.good {
            let first = report.findings.first().map(|finding| finding.what.as_str());
            against.push(format!("node {node}: {}", first.unwrap_or("not good")));
        }
        let first = &audits[0];
        if (index, hash) != (first.index, &first.state_hash) {
            let there = (first.node, first.index, &first.state_hash);
            against.push(format!("node {node} has {hash} at {index}, and {there:?}"));
        }
    }
    let first = audits.first();
    let figures = first.map(|first| format!("{} at command {}", first.state_hash, first.index));
    Claim::against(text, against).with_figures(figures.unwrap_or_default())
}

/// How many records a node has of each caller, once it knows this many callers or after a while.
pub(crate) async fn records_of(
    cluster: &Cluster,
    node: usize,
    calls: usize,
) -> anyhow::Result<BTreeMap<String, usize>> {
    let server = operator(cluster, node).await?;
    let deadline = Instant::now() + QUIET_WITHIN;
    loop {
        let mut found = BTreeMap::new();
        for_each_record(&server, |record| *found.entry(record.from.number).or_default() += 1)
            .await?;
        if found.len() >= calls || Instant::now() > deadline {
            return Ok(found);
        }
        sleep(LOOK).await;
    }
}

pub(crate) async fn for_each_record(
    server: &Server,
    mut take: impl FnMut(CdrView),
) -> anyhow::Result<()> {
    let mut after = String::new();
    loop {
        let path = format!("/api/v1/cdrs?limit=1000{after}");
        let page: Page<CdrView> = server.get(&path).await.context("the records")?;
        page.items.into_iter().for_each(&mut take);
        let Some(next) = page.next else { return Ok(()) };
        after = format!("&after={next}");
    }
}
