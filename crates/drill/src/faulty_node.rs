//! A node that is neither dead nor well, under calls: its disk hangs, it has a clone, or it comes back with an empty disk.
//!
//! The node has to be refused or unready and say why, while the real cluster carries on. The drill only watches meanwhile.

use std::fs;
use std::path::Path;
use std::process::Command;
use std::time::{Duration, Instant};

use anyhow::ensure;
use rustix::process::Signal;
use serde_json::Value;
use tandem_records::audit::report::Report;
use tokio::time::sleep;

use super::addresses::{Addresses, NODES};
use super::cast::Cast;
use super::cluster::Cluster;
use super::fault::hanging_disk::Disks;
use super::judge::{Claim, Figures, Judged};
use super::load::{Call, Load, Plan, Played};
use super::operator::{LOOK, operator, records_of};
use super::round::wait_until_up;

/// Long calls at each node.
const LONG: usize = 4;

/// Between the starts of two short calls.
const CALL_EVERY: Duration = Duration::from_millis(100);

/// How long a node may take to be unready and to page when its disk hangs.
const NOTICED_WITHIN: Duration = Duration::from_secs(3);

/// How long the drill waits for anything.
const TIMEOUT: Duration = Duration::from_secs(30);

/// How long calls go on beside the faulty node, once it is known.
const WATCH: Duration = Duration::from_secs(3);

const UNREADY_DISK: &str = "the disk does not answer";
const CLONE: &str = "a clone of its data directory";
const EMPTY: &str = "its data directory is empty";
const DISK_ALARM: &str = r#"tandem_alarm{name="disk-failing"}"#;

/// What is wrong with the node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Fault {
    /// Odd rounds strike a follower, even rounds the leader.
    HangingDisk,
    /// A copy of a follower's folder is started at another address.
    Clone,
    /// The first node is killed, and started with an empty folder and no other member in its file, as when it founded the cluster.
    EmptyDisk,
}

impl Fault {
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::HangingDisk => "hanging-disk",
            Self::Clone => "cloned-node",
            Self::EmptyDisk => "empty-disk",
        }
    }

    /// The longest silence in a long call. A clone moves no call, so that only allows for a busy machine.
    fn gap_max(self) -> Duration {
        match self {
            Self::HangingDisk | Self::EmptyDisk => Duration::from_millis(2_500),
            Self::Clone => Duration::from_secs(1),
        }
    }
}

/// Plays the drill in `folder`, and judges it.
pub(crate) async fn play(
    fault: Fault,
    round: usize,
    addresses: Addresses,
    folder: &Path,
) -> anyhow::Result<Judged> {
    // Dropped after the cluster, which is to end before its disks go.
    let disks = (fault == Fault::HangingDisk).then(|| Disks::mount(folder)).transpose()?;
    let mut cluster = Cluster::begin(&Cast::default(), addresses, folder).await?;
    wait_until_up(&mut cluster).await?;
    let victim = match fault {
        Fault::HangingDisk => (cluster.leader().await? + round % 2) % NODES,
        Fault::Clone => (cluster.leader().await? + 1) % NODES,
        Fault::EmptyDisk => 0,
    };
    if fault == Fault::Clone {
        copy_folder(&mut cluster, victim, &super::config::data(folder, NODES)).await?;
    }
    let nodes = (0..NODES).map(|node| cluster.sip(node)).collect();
    let plan = Plan { pause: CALL_EVERY, ..Plan::echo(LONG * NODES) };
    let load = Load::start(addresses.callers(), nodes, plan)?;
    sleep(plan.talk).await;
    let has_calls =
        async || cluster.metric(victim, "tandem_calls_owned").await >= Some(LONG as f64);
    ensure!(until(has_calls).await.is_some(), "node {} has no calls", victim + 1);

    let mut claims = match &disks {
        Some(disks) => hang(&mut cluster, disks, victim).await?,
        None if fault == Fault::Clone => start_clone(&mut cluster, victim).await?,
        None => start_empty(&mut cluster, victim).await?,
    };
    let played = tokio::task::spawn_blocking(move || load.stop()).await??;

    // The callers of a hanging disk may be told to try another node.
    let is_excused = |call: &Call| {
        let is_refused = call.losses == ["its INVITE was refused with 503"];
        fault == Fault::HangingDisk && call.node == victim && is_refused
    };
    let lost = played.calls.iter().filter(|call| !is_excused(call)).filter_map(Call::loss);
    let (lost, refused) =
        (Vec::from_iter(lost), played.calls.iter().filter(|call| is_excused(call)));
    let long = || played.calls.iter().filter(|call| call.is_long).map(|call| call.gap);
    let silent =
        long().filter(|gap| *gap > fault.gap_max()).map(|gap| format!("{} ms", gap.as_millis()));
    let audio = format!("audio is missing for {} ms at most", fault.gap_max().as_millis());
    let real = (0..NODES).filter(|node| fault != Fault::EmptyDisk || *node != victim);
    claims.extend([
        Claim::against("every INVITE gets a response, and no call is lost", lost.clone())
            .with_figures(format!(
                "{} refused with 503 at the faulty node's address",
                refused.count()
            )),
        Claim::against(audio, silent.collect()),
        records_claim(&cluster, real, &played).await?,
    ]);
    Ok(Judged {
        drill: fault.name(),
        round,
        calls: played.calls.len(),
        lost: lost.len(),
        gaps: Figures::of(long()),
        decisions: Figures::default(),
        claims,
        played: None,
    })
}

async fn hang(cluster: &mut Cluster, disks: &Disks, victim: usize) -> anyhow::Result<Vec<Claim>> {
    let frozen = disks.freeze(victim)?;
    let is_known = async || {
        let readyz = cluster.says(victim, "/readyz").await;
        readyz.is_some_and(|(status, text)| status == 503 && text.contains(UNREADY_DISK))
            && cluster.metric(victim, DISK_ALARM).await == Some(1.0)
    };
    let text = "within 3 s, the node is unready, names its disk, and pages";
    let noticed = match until(is_known).await {
        Some(took) if took <= NOTICED_WITHIN => {
            Claim::against(text, Vec::new()).with_figures(format!("{} ms", took.as_millis()))
        }
        Some(took) => Claim::failed(text, format!("{} ms", took.as_millis())),
        None => Claim::failed(text, format!("it says {:?}", cluster.says(victim, "/readyz").await)),
    };
    // The others take over when its lease has ended.
    let other = (victim + 1) % NODES;
    let is_lost =
        async || cluster.metric(other, r#"tandem_alarm{name="node-missed"}"#).await >= Some(1.0);
    let unnoticed = until(is_lost).await.is_none().then(|| "no alarm node-missed".to_owned());
    let others = watch(cluster, victim, None).await;
    drop(frozen);
    let stays_away = cluster.wait_ready(victim).await.err().map(|error| error.to_string());
    Ok(vec![
        noticed,
        Claim::against("the other nodes report it as lost", Vec::from_iter(unnoticed)),
        others,
        Claim::against("it is ready again when its disk answers", Vec::from_iter(stays_away)),
    ])
}

/// Copies the folder of one moment, as a snapshot of a virtual machine does.
async fn copy_folder(cluster: &mut Cluster, node: usize, to: &Path) -> anyhow::Result<()> {
    cluster.signal(node, Signal::STOP)?;
    let copied = Command::new("cp").arg("-a").arg(cluster.data(node)).arg(to).status();
    cluster.signal(node, Signal::CONT)?;
    ensure!(copied?.success(), "the folder of node {} cannot be copied", node + 1);
    cluster.wait_ready(node).await
}

async fn start_clone(cluster: &mut Cluster, original: usize) -> anyhow::Result<Vec<Claim>> {
    let file = cluster.files(original).1.to_owned();
    let [from, to] = [original, NODES].map(|node| format!("{}:", cluster.addresses.node(node)));
    let folder = file.parent().unwrap_or(&file);
    let [data, copy] =
        [original, NODES].map(|node| format!("{:?}", super::config::data(folder, node)));
    let clone = file.with_file_name("clone.toml");
    fs::write(&clone, fs::read_to_string(&file)?.replace(&from, &to).replace(&data, &copy))?;
    cluster.add(&std::env::current_exe()?, &clone)?;
    let refused = refusal_claim(cluster, NODES, CLONE).await?;
    Ok(vec![refused, watch(cluster, NODES, Some(NODES)).await])
}

async fn start_empty(cluster: &mut Cluster, node: usize) -> anyhow::Result<Vec<Claim>> {
    cluster.kill(node)?;
    fs::remove_dir_all(cluster.data(node))?;
    let file = cluster.files(node).1;
    let text = fs::read_to_string(file)?;
    let is_other = |section: &&str| {
        section.starts_with("[[cluster.member]]")
            && !section.contains(&format!("id = {}\n", node + 1))
    };
    fs::write(
        file,
        Vec::from_iter(text.split("\n\n").filter(|section| !is_other(section))).join("\n\n"),
    )?;
    cluster.restart(node)?;
    let refused = refusal_claim(cluster, node, EMPTY).await?;
    Ok(vec![refused, watch(cluster, node, Some(node)).await])
}

/// The refused process and a real node both have to give this cause, in their log, their readiness or an alarm.
async fn refusal_claim(cluster: &Cluster, refused: usize, cause: &str) -> anyhow::Result<Claim> {
    let has_logged = |node: usize| {
        let log = fs::read_to_string(cluster.files(node).1.with_extension("log"));
        log.is_ok_and(|log| log.contains(cause))
    };
    let says_why = async || {
        let readyz = cluster.says(refused, "/readyz").await;
        has_logged(refused)
            || readyz.is_some_and(|(status, text)| status == 503 && text.contains(cause))
    };
    let real = Vec::from_iter((0..NODES).filter(|node| *node != refused));
    let server = operator(cluster, real[0]).await?;
    let is_named = async || {
        let alarms = server.get::<Value>("/api/v1/alarms").await;
        real.iter().any(|node| has_logged(*node))
            || alarms.is_ok_and(|alarms| alarms.to_string().contains(cause))
    };
    let mut against = Vec::new();
    against.extend(until(says_why).await.is_none().then(|| format!("it does not say {cause:?}")));
    against.extend(until(is_named).await.is_none().then(|| format!("no real node says {cause:?}")));
    Ok(Claim::against("the node is refused, and both it and the real cluster say why", against))
}

/// Calls go on for a while. All nodes but `faulty` have to stay ready meanwhile, and `refused` unready.
async fn watch(cluster: &Cluster, faulty: usize, refused: Option<usize>) -> Claim {
    let (begun, mut against) = (Instant::now(), Vec::new());
    while begun.elapsed() < WATCH {
        for node in (0..NODES).filter(|node| *node != faulty).chain(refused) {
            let says = cluster.says(node, "/readyz").await;
            if matches!(says, Some((200, _))) == (node == faulty) {
                against.push(format!("the process at {} says {says:?}", cluster.base(node)));
            }
        }
        sleep(LOOK).await;
    }
    against.dedup();
    Claim::against("the nodes of the real cluster stay ready, and only they", against)
}

async fn records_claim(
    cluster: &Cluster,
    nodes: impl Iterator<Item = usize>,
    played: &Played,
) -> anyhow::Result<Claim> {
    let answered = played.calls.iter().filter(|call| call.answered.is_some());
    let mut against = Vec::new();
    for node in nodes {
        let records = records_of(cluster, node, answered.clone().count()).await?;
        let wrong = answered.clone().filter(|call| records.get(&call.number) != Some(&1));
        against.extend(wrong.map(|call| format!("node {}: {}", node + 1, call.title())));
        let audit: Report = operator(cluster, node).await?.get_patiently("/api/v1/audit").await?;
        against.extend(
            audit.findings.iter().map(|found| format!("node {}: {}", node + 1, found.what)),
        );
    }
    Ok(Claim::against("each real node has one record of each call, and passes its audit", against))
}

/// How long it took until this held; `None` if it did not in time.
async fn until(mut holds: impl AsyncFnMut() -> bool) -> Option<Duration> {
    let begun = Instant::now();
    while begun.elapsed() < TIMEOUT {
        if holds().await {
            return Some(begun.elapsed());
        }
        sleep(LOOK).await;
    }
    None
}
