//! A rolling upgrade under load: node after node is drained, stopped and started with another
//! build, while calls come in at an even rate, others go on throughout, and [`Traffic`] plays chats,
//! mails and work orders.
//!
//! Owns the order of events and the claims. Believes no node about calls: what counts is what the
//! phones of [`Load`] saw, and the records.

mod plain_links;

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;
use std::sync::Arc;
use std::time::{Duration, Instant};

use tandem_api::routing::page::Page;
use tandem_http::{NodeView, Status};
use tandem_records::audit::report::Report;
use tokio::time::sleep;

use super::addresses::{Addresses, NODES};
use super::cast::Cast;
use super::cluster::Cluster;
use super::judge::{Claim, Figures, Judged};
use super::load::{Call, Load, Plan, Played};
use super::operator::{LOOK, QUIET_WITHIN, audits, operator, records_of, state_claim, upgrade};
use super::rows;
use super::traffic::mail_server::MailServer;
use super::traffic::{self, Traffic};

/// The name of the drill.
pub(super) const NAME: &str = "rolling-upgrade";

/// Long calls at each node.
const LONG: usize = 4;

/// What is heard before the first node is drained, and after the last one is back.
const BASELINE: Duration = Duration::from_secs(2);

/// The longest silence in a long call. A hand-over takes a tenth of a second.
const GAP_MAX: Duration = Duration::from_millis(2_500);

/// How long the cluster may take to write the new version once all nodes read it.
const AGREED_WITHIN: Duration = Duration::from_secs(10);

/// Between two cases of a kind. It keeps the visitors within what a node accepts from one network.
const CASE_PAUSE: Duration = Duration::from_millis(300);

/// What came to light.
#[derive(Debug)]
struct Evidence {
    played: Played,
    /// The agreed version before, and at each node after.
    before: u8,
    after: Vec<u8>,
    /// The newest version that the new build reads. An upgrade may skip those before it.
    newest: u8,
    /// How long each node took from its drain until it was back.
    took: Vec<(usize, Duration)>,
    audits: Vec<Report>,
    /// The records of each node by the caller's number.
    records: Vec<BTreeMap<String, usize>>,
    /// Alarms that would have woken somebody.
    pages: Vec<String>,
}

/// Plays the drill in `folder`, from the `old` build to the `new` one, and judges it.
pub(super) async fn play(
    round: usize,
    ([old, new], addresses): ([&Path; 2], Addresses),
    folder: &Path,
) -> anyhow::Result<Judged> {
    // It outlives the nodes, which would raise an alarm without it.
    let mail_server = Arc::new(MailServer::start(addresses.web()).await?);
    let sections = traffic::configuration(&mail_server);
    let mut cluster =
        Cluster::begin_as(old, (&Cast::default(), &sections), addresses, folder).await?;
    let bases = (0..NODES).map(|node| cluster.base(node)).collect();
    let traffic = Traffic::start(bases, &mail_server, CASE_PAUSE).await?;
    let nodes = (0..NODES).map(|node| cluster.sip(node)).collect();
    let load = Load::start(addresses.callers(), nodes, Plan::echo(LONG * NODES))?;
    settle(&traffic).await?;
    // Not at once: an older build is ready a moment before it has risen to its own version.
    let before = agreed(&cluster, 0).await?;
    let leader = cluster.leader().await?;
    let mut took = Vec::new();
    fs::write(cluster.data(leader).join("hold-version"), "")?;
    // The leader last, so that the leadership moves once.
    for step in 1..=NODES {
        let node = (leader + step) % NODES;
        let begun = Instant::now();
        upgrade(&mut cluster, node, new).await?;
        took.push((node, begun.elapsed()));
        settle(&traffic).await?;
    }
    // Until the upgrade is finalised, a node can go back, although all have worked with the new build.
    for build in [old, new] {
        upgrade(&mut cluster, (leader + 1) % NODES, build).await?;
        settle(&traffic).await?;
    }
    anyhow::ensure!(agreed(&cluster, 0).await? == before, "the version rose during the hold");
    finalise(&cluster).await?;
    let after = agree(&cluster, before).await?;
    let nodes: Page<NodeView> = operator(&cluster, 0).await?.get("/api/v1/nodes").await?;
    let newest = nodes.items.iter().map(|node| node.reads[1]).max().unwrap_or_default();
    settle(&traffic).await?;
    let played = tokio::task::spawn_blocking(move || load.stop()).await??;
    let of_traffic = traffic.stop().await?;
    let migrations = migrations_claim(&cluster).await?;
    let audits = audits(&cluster).await?;
    let mut records = Vec::new();
    for node in 0..NODES {
        records.push(records_of(&cluster, node, played.calls.len()).await?);
    }
    let pages = pages(folder)?;
    let evidence = Evidence { played, before, after, newest, took, audits, records, pages };
    let mut judged = judge(round, &evidence);
    judged.claims.extend(of_traffic);
    judged.claims.extend([migrations, rows::claim(&cluster).await?]);
    upgrade(&mut cluster, leader, new).await?;
    judged.claims.push(plain_links::claim(plain_links::accepted(addresses).await?));
    Ok(judged)
}

/// Ends the hold. That is refused until the node that was started last has finished its backup.
async fn finalise(cluster: &Cluster) -> anyhow::Result<()> {
    let (server, deadline) = (operator(cluster, 0).await?, Instant::now() + QUIET_WITHIN);
    loop {
        let answer: Result<serde_json::Value, _> =
            server.post("/api/v1/upgrade/finalise", &()).await;
        match answer {
            Ok(_) => return Ok(()),
            Err(error) if Instant::now() > deadline => return Err(error.into()),
            Err(_) => sleep(LOOK).await,
        }
    }
}

/// Lets calls and every kind of traffic meet the builds that run now.
async fn settle(traffic: &Traffic) -> anyhow::Result<()> {
    tokio::join!(sleep(BASELINE), traffic.full_round()).1
}

/// What the nodes' logs in this folder say at the level of a page.
fn pages(folder: &Path) -> anyhow::Result<Vec<String>> {
    let mut found = Vec::new();
    for entry in fs::read_dir(folder)? {
        let file = entry?.path();
        if file.extension().is_some_and(|extension| extension == "log") {
            let log = fs::read_to_string(&file)?;
            let is_page = |line: &&str| line.contains(" ERROR ") && line.contains("alarm raised");
            // The build of version 3 pages for every node that is stopped. No later one can mend that.
            let lines = log.lines().filter(|line| !line.contains(" tandem::alarms::"));
            found.extend(lines.filter(is_page).map(str::to_owned));
        }
    }
    Ok(found)
}

pub(super) async fn agreed(cluster: &Cluster, node: usize) -> anyhow::Result<u8> {
    let status: Status = operator(cluster, node).await?.get("/api/v1/status?linear=false").await?;
    Ok(status.agreed)
}

/// What each node writes, when it is more than before or after a while.
async fn agree(cluster: &Cluster, before: u8) -> anyhow::Result<Vec<u8>> {
    let deadline = Instant::now() + AGREED_WITHIN;
    loop {
        let mut all = Vec::new();
        for node in 0..NODES {
            all.push(agreed(cluster, node).await?);
        }
        if all.iter().all(|version| *version > before) || Instant::now() > deadline {
            return Ok(all);
        }
        sleep(LOOK).await;
    }
}

/// Waits for the jobs that the new version has started.
async fn migrations_claim(cluster: &Cluster) -> anyhow::Result<Claim> {
    let (server, deadline) = (operator(cluster, 0).await?, Instant::now() + QUIET_WITHIN);
    loop {
        let jobs: Page<serde_json::Value> = server.get("/api/v1/jobs").await?;
        let unfinished = jobs.items.iter().filter(|job| job["state"] != "done");
        let unfinished: Vec<String> = unfinished.map(ToString::to_string).collect();
        if unfinished.is_empty() || Instant::now() > deadline {
            let claim =
                Claim::against("the jobs that migrate stored rows come to their end", unfinished);
            return Ok(claim.with_figures(format!("{} jobs", jobs.items.len())));
        }
        sleep(LOOK).await;
    }
}

fn judge(round: usize, evidence: &Evidence) -> Judged {
    let calls = &evidence.played.calls;
    let gaps = Figures::of(calls.iter().filter(|call| call.is_long).map(|call| call.gap));
    let setup = Figures::of(calls.iter().filter_map(|call| Some(call.answered? - call.begun)));
    let lost: Vec<String> = calls.iter().filter_map(Call::loss).collect();
    let late = evidence.played.late.as_millis();
    let long: Vec<String> = calls
        .iter()
        .filter(|call| call.is_long && call.gap > GAP_MAX)
        .map(|call| format!("{}: {} ms", call.title(), call.gap.as_millis()))
        .collect();
    let claims = vec![
        Claim::against("no INVITE is refused or unanswered, and no call is lost", lost.clone())
            .with_figures(format!(
                "{} calls, {} of them throughout; from INVITE to 200 p50/p99/max {} ms",
                calls.len(),
                calls.iter().filter(|call| call.is_long).count(),
                setup.words()
            )),
        Claim::against(
            format!("audio is missing for {} ms at most", GAP_MAX.as_millis()),
            long,
        )
        .with_figures(format!(
            "longest gap of each long call, p50/p99/max {} ms; the drill itself was late by {late} ms \
             at most",
            gaps.words()
        )),
        records_claim(evidence),
        version_claim(evidence),
        state_claim(&evidence.audits),
        Claim::against("nobody is woken: no node raises an alarm that pages", evidence.pages.clone()),
    ];
    Judged {
        drill: NAME,
        round,
        calls: calls.len(),
        lost: lost.len(),
        gaps,
        decisions: setup,
        claims,
        played: None,
    }
}

fn records_claim(evidence: &Evidence) -> Claim {
    let mut against = Vec::new();
    for (node, records) in evidence.records.iter().enumerate() {
        for call in &evidence.played.calls {
            let count = records.get(&call.number).copied().unwrap_or(0);
            if count != 1 {
                against.push(format!("{}: {count} records on node {}", call.title(), node + 1));
            }
        }
        if records.len() > evidence.played.calls.len() {
            against.push(format!("node {} has records of calls that nobody made", node + 1));
        }
    }
    Claim::against("each call has one record on every node", against)
}

fn version_claim(evidence: &Evidence) -> Claim {
    let wanted = evidence.newest.max(evidence.before + 1);
    let after = evidence.after.iter().enumerate().filter(|(_, version)| **version != wanted);
    let words = |(node, version): (usize, &u8)| format!("node {} writes {version}", node + 1);
    let took: Vec<String> = evidence
        .took
        .iter()
        .map(|(node, took)| format!("node {} in {} ms", node + 1, took.as_millis()))
        .collect();
    Claim::against(
        format!(
            "version {} is written until all nodes are upgraded, then {wanted}",
            evidence.before
        ),
        after.map(words).collect(),
    )
    .with_figures(format!("upgraded: {}", took.join(", ")))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::judge::Verdict;

    fn evidence(heard_ms: &[u64], losses: &[&str], records: usize) -> Evidence {
        let begun = Instant::now();
        let after = |ms: u64| begun + Duration::from_millis(ms);
        let mut call = Call {
            number: "800000".to_owned(),
            node: 0,
            is_long: true,
            begun,
            answered: Some(after(100)),
            ended: Some(after(5_000)),
            over: Some(after(5_010)),
            losses: losses.iter().map(|why| (*why).to_owned()).collect(),
            gap: Duration::ZERO,
        };
        call.measure_gap(heard_ms.iter().map(|ms| after(*ms)));
        let of_node = || BTreeMap::from([("800000".to_owned(), records)]);
        Evidence {
            played: Played { calls: vec![call], late: Duration::ZERO },
            before: 3,
            after: vec![5; NODES],
            newest: 5,
            took: Vec::new(),
            audits: vec![Report { good: true, ..Report::default() }; NODES],
            records: (0..NODES).map(|_| of_node()).collect(),
            pages: Vec::new(),
        }
    }

    fn verdicts(evidence: &Evidence) -> Vec<bool> {
        let judged = judge(1, evidence);
        judged.claims.iter().map(|claim| claim.verdict == Verdict::Passed).collect()
    }

    #[test]
    fn each_claim_can_fail() {
        let good = [1_000, 3_400, 4_900];
        assert_eq!(verdicts(&evidence(&good, &[], 1)), [true; 6]);
        assert_eq!(
            verdicts(&evidence(&[1_000, 3_600], &[], 1)),
            [true, false, true, true, true, true]
        );
        let refused = ["its INVITE was refused with 503"];
        assert_eq!(verdicts(&evidence(&good, &refused, 1)), [false, true, true, true, true, true]);
        assert_eq!(verdicts(&evidence(&good, &[], 2)), [true, true, false, true, true, true]);
        let mut stays = evidence(&good, &[], 1);
        stays.after[1] = 4;
        assert_eq!(verdicts(&stays), [true, true, true, false, true, true]);
        let mut differs = evidence(&good, &[], 1);
        differs.audits[2].state_hash = "other".to_owned();
        assert_eq!(verdicts(&differs), [true, true, true, true, false, true]);
        let mut wakes = evidence(&good, &[], 1);
        wakes.pages.push("ERROR alarm raised".to_owned());
        assert_eq!(verdicts(&wakes), [true, true, true, true, true, false]);
    }

    #[test]
    fn silence_until_the_end_is_a_gap_and_so_is_a_call_without_an_end() {
        let of = |heard: &[u64]| evidence(heard, &[], 1).played.calls[0].gap;
        assert_eq!(of(&[200, 1_000, 4_000]), Duration::from_secs(3));
        assert_eq!(of(&[200]), Duration::from_millis(4_800));
        let mut unended = evidence(&[200], &[], 1);
        unended.played.calls[0].ended = None;
        unended.played.calls[0].measure_gap(std::iter::empty());
        assert_eq!(unended.played.calls[0].gap, Duration::MAX);
    }
}
