//! What is done to the nodes during the day: first a rolling upgrade, then faults in turn, and a backup at midday.

use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::time::{Duration, Instant};

use anyhow::{Context as _, ensure};
use tokio::process::Command;
use tokio::time::sleep;

use super::usage::Usage;
use crate::addresses::NODES;
use crate::cluster::Cluster;
use crate::fault::Fault;
use crate::judge::Claim;
use crate::operator::upgrade;
use crate::traffic::client::until;

/// From one step to the next. A short day is tighter, so that it has each kind of fault.
const EVERY: Duration = Duration::from_secs(180);
const STEPS_MIN: u32 = 5;

/// How long a fault lasts.
const OUTAGE: Duration = Duration::from_secs(5);

const SAMPLE_EVERY: Duration = Duration::from_secs(2);

/// This node is frozen and cut off but never killed, so that a leak shows.
const SURVIVOR: usize = 0;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Step {
    Upgrade,
    Backup,
    Fault { fault: Fault, leads: bool },
}

pub(super) struct Schedule<'a> {
    pub(super) length: Duration,
    /// The build that the nodes are upgraded to.
    pub(super) other: Option<&'a Path>,
    pub(super) backups: PathBuf,
    pub(super) says: &'a dyn Fn(&str),
}

/// Counts the nodes that the cluster declares lost, at a node that is left in peace meanwhile.
#[derive(Debug, Default)]
struct Losses {
    observer: usize,
    /// What the observer's counter should show.
    expected: u64,
    needless: Vec<String>,
}

impl Schedule<'_> {
    pub(super) async fn play(&self, cluster: &mut Cluster) -> anyhow::Result<Vec<Claim>> {
        let (began, steps) = (Instant::now(), steps(self.length));
        let (mut usage, mut claims) = (Usage::default(), Vec::new());
        let mut losses = Losses { expected: lost_nodes(cluster, 0).await?, ..Losses::default() };
        let no_cut = Fault::CutOff.impossible();
        claims.extend(no_cut.as_ref().map(|why| Claim::skipped("nodes are cut off", why)));
        let mut steps_done = Claim::against("the cluster recovers from every step", Vec::new());
        // Half a step of calm at each end.
        let due = |step: usize| {
            self.length.min(self.length / steps.len() as u32 * (2 * step as u32 + 1) / 2)
        };
        for number in 0..=steps.len() {
            loop {
                sleep(SAMPLE_EVERY).await;
                usage.sample(began.elapsed(), cluster.process_id(SURVIVOR))?;
                if began.elapsed() >= due(number) {
                    break;
                }
            }
            let now = format!("{} s", began.elapsed().as_secs());
            let mut tell = |what: &str| {
                (self.says)(&format!("{now:>8}: {what} (node 1 has {})", usage.latest()));
                steps_done.evidence.push(format!("{now}: {what}"));
            };
            match steps.get(number).copied() {
                Some(Step::Upgrade) => {
                    tell("rolling upgrade");
                    claims.push(self.upgrade(cluster, &mut losses, &now).await?);
                }
                Some(Step::Backup) => {
                    tell("backup");
                    claims.push(self.back_up(cluster).await);
                }
                Some(Step::Fault { fault, leads }) => {
                    let fault = if fault == Fault::CutOff && no_cut.is_some() {
                        Fault::Frozen
                    } else {
                        fault
                    };
                    let node = victim(cluster, fault, leads).await?;
                    tell(&format!(
                        "node {}, {}, is {}",
                        node + 1,
                        if leads { "the leader" } else { "a follower" },
                        fault.word()
                    ));
                    losses.look_away_from(cluster, node, &now).await?;
                    losses.expected += 1;
                    fault.strike(cluster, node).await?;
                    sleep(OUTAGE).await;
                    fault.undo(cluster, node)?;
                    cluster.wait_ready(node).await?;
                }
                None => losses.look_away_from(cluster, 0, &now).await?,
            }
        }
        let faults = format!("{} faults", steps.len() - 2);
        claims.push(
            Claim::against("there is no needless takeover", losses.needless).with_figures(faults),
        );
        claims.extend([steps_done, usage.claim(self.length)]);
        Ok(claims)
    }

    async fn upgrade(
        &self,
        cluster: &mut Cluster,
        losses: &mut Losses,
        now: &str,
    ) -> anyhow::Result<Claim> {
        let (own, began) = (std::env::current_exe()?, Instant::now());
        for node in 0..NODES {
            losses.look_away_from(cluster, node, now).await?;
            upgrade(cluster, node, self.other.unwrap_or(&own)).await?;
        }
        let build = if self.other.is_some() {
            "the other build"
        } else {
            "the same build, since --other names none"
        };
        Ok(Claim::against(format!("each node is drained and started with {build}"), Vec::new())
            .with_figures(format!("in {:.0?}", began.elapsed())))
    }

    async fn back_up(&self, cluster: &Cluster) -> Claim {
        let began = Instant::now();
        let done = async {
            for node in 0..NODES {
                let (program, config) = cluster.files(node);
                let mut backup = Command::new(program);
                backup.args(["backup", "--config"]).arg(config).arg("--to").arg(&self.backups);
                run(backup.args((node == 0).then_some("--create"))).await?;
            }
            run(Command::new(cluster.files(0).0).args(["backup", "check"]).arg(&self.backups)).await
        };
        let failure = done.await.err().map(|error| format!("{error:#}"));
        Claim::against(
            "every node is backed up, and the backups pass their check",
            Vec::from_iter(failure),
        )
        .with_figures(format!("in {:.0?}", began.elapsed()))
    }
}

impl Losses {
    /// Judges the time since the last call, and goes on at another node than this one.
    async fn look_away_from(
        &mut self,
        cluster: &Cluster,
        node: usize,
        now: &str,
    ) -> anyhow::Result<()> {
        let needless = lost_nodes(cluster, self.observer).await?.saturating_sub(self.expected);
        self.needless
            .extend((needless > 0).then(|| format!("{needless} in the step before {now}")));
        self.observer = (node + 1) % NODES;
        self.expected = lost_nodes(cluster, self.observer).await?;
        Ok(())
    }
}

async fn lost_nodes(cluster: &Cluster, node: usize) -> anyhow::Result<u64> {
    let ask = || async { Ok(cluster.metric(node, "tandem_nodes_missed_total").await) };
    Ok(until(&format!("the metrics of node {}", node + 1), ask).await? as u64)
}

fn steps(length: Duration) -> Vec<Step> {
    let count = STEPS_MIN.max((length.as_secs() / EVERY.as_secs()) as u32) as usize;
    let fault = |turn: usize| Step::Fault {
        fault: [Fault::Killed, Fault::CutOff, Fault::Frozen][turn % 3],
        leads: turn.is_multiple_of(2),
    };
    let mut steps = Vec::from_iter([Step::Upgrade].into_iter().chain((0..count - 2).map(fault)));
    steps.insert(count / 2, Step::Backup);
    steps
}

/// The leader, or the first follower, which runs the jobs.
async fn victim(cluster: &mut Cluster, fault: Fault, leads: bool) -> anyhow::Result<usize> {
    let spared = (fault == Fault::Killed).then_some(SURVIVOR);
    if leads && spared == Some(cluster.leader().await?) {
        Fault::Transferred.strike(cluster, SURVIVOR).await?;
        let cluster = &*cluster;
        return until("another leader", || async {
            Ok(Some(cluster.leader().await?).filter(|node| *node != SURVIVOR))
        })
        .await;
    }
    let leader = cluster.leader().await?;
    (0..NODES)
        .find(|node| (*node == leader) == leads && spared != Some(*node))
        .context("the leader keeps changing")
}

async fn run(command: &mut Command) -> anyhow::Result<()> {
    let output = command.stdin(Stdio::null()).kill_on_drop(true).output().await?;
    ensure!(
        output.status.success(),
        "{}",
        String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).trim()
    );
    Ok(())
}
