//! One node's records are damaged under calls, and the cluster has to heal by itself.
//!
//! Odd rounds strike a follower, even rounds the leader. The drill only damages the file and watches: it
//! restarts nothing, and asks for no audit before the repair is over.

use std::fs::{self, File};
use std::os::unix::fs::FileExt as _;
use std::path::Path;
use std::time::{Duration, Instant};

use anyhow::{bail, ensure};
use rusqlite::Connection;
use serde_json::{Value, json};
use tandem_records::audit::offline::Places;
use tandem_records::audit::report::Report;
use tokio::time::sleep;

use super::addresses::{Addresses, NODES};
use super::cast::Cast;
use super::cluster::Cluster;
use super::judge::{Claim, Figures, Judged};
use super::load::{Call, Load, Plan};
use super::operator::{operator, records_of};

/// Long calls at each node.
const LONG: usize = 4;

/// The longest silence in a long call. No call moves, so this only allows for a busy machine.
const GAP_MAX: Duration = Duration::from_secs(1);

/// How long finding and repairing may take together, and how long the drill waits for anything else.
const HEALED_WITHIN: Duration = Duration::from_secs(60);

/// Between two questions. Each renders all metrics, which takes CPU time from the checks that the drill waits for.
const LOOK: Duration = Duration::from_millis(250);

const CUSTOMER: &str = "/api/v1/customers/00000000000000a1";
const REPAIRS: &str = "tandem_records_repairs_total";

/// What happens to the records.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Damage {
    /// A customer gets another name.
    Row,
    /// The page with the customers is zeroed.
    Page,
}

/// Plays the drill in `folder`, and judges it.
pub(crate) async fn play(
    (name, damage): (&'static str, Damage),
    round: usize,
    addresses: Addresses,
    folder: &Path,
) -> anyhow::Result<Judged> {
    let mut cluster = Cluster::begin(&Cast::default(), addresses, folder).await?;
    let victim = (cluster.leader().await? + round % 2) % NODES;
    let server = operator(&cluster, victim).await?;
    server.put::<Value>(CUSTOMER, &json!({ "name": "Right" })).await?;
    let nodes = (0..NODES).map(|node| cluster.sip(node)).collect();
    let load = Load::start(addresses.callers(), nodes, Plan::echo(LONG * NODES))?;
    // After the checks that follow the start, so that the continuous ones have to find it.
    let began = reaches(&cluster, victim, "tandem_records_comparisons_total", 2.0).await;
    ensure!(began.is_some(), "the nodes do not compare their rows");
    let file = Places::of(&cluster.data(victim)).records;
    tokio::task::spawn_blocking(move || damage.strike(&file)).await??;
    let healed = reaches(&cluster, victim, REPAIRS, 1.0).await;
    let played = tokio::task::spawn_blocking(move || load.stop()).await??;

    let (mut wrong, answered) =
        (Vec::new(), played.calls.iter().filter(|call| call.answered.is_some()));
    for node in 0..NODES {
        ensure!(!cluster.has_ended(node)?, "node {} has ended", node + 1);
        let records = records_of(&cluster, node, answered.clone().count()).await?;
        let lacking = answered.clone().filter(|call| records.get(&call.number) != Some(&1));
        wrong.extend(lacking.map(|call| format!("node {}: call {}", node + 1, call.number)));
    }
    let customer: Value = server.get(CUSTOMER).await?;
    wrong.extend((customer["name"] != "Right").then(|| format!("the customer is {customer}")));
    let long = || played.calls.iter().filter(|call| call.is_long).map(|call| call.gap);
    let lost: Vec<String> = played.calls.iter().filter_map(Call::loss).collect();
    let silent = long().filter(|gap| *gap > GAP_MAX).map(|gap| format!("{} ms", gap.as_millis()));
    let claims = vec![
        healed_claim(healed),
        audit_claim(&server.get_patiently("/api/v1/audit").await?),
        alarm_claim(&cluster, folder, victim).await?,
        Claim::against("no INVITE is refused or unanswered, and no call is lost", lost.clone()),
        Claim::against("audio is missing for 1 s at most", silent.collect()),
        Claim::against("every node has one record of each call, and the customer is right", wrong),
    ];
    Ok(Judged {
        drill: name,
        round,
        calls: played.calls.len(),
        lost: lost.len(),
        gaps: Figures::of(long()),
        decisions: Figures::default(),
        claims,
        played: None,
    })
}

impl Damage {
    fn strike(self, file: &Path) -> anyhow::Result<()> {
        let records = Connection::open(file)?;
        match self {
            Self::Row => records.execute_batch("UPDATE customer SET name = 'Wrong'")?,
            Self::Page => {
                // Otherwise the node would read the page from its write-ahead log.
                let checkpoint = "PRAGMA wal_checkpoint(TRUNCATE)";
                if records.query_row(checkpoint, [], |row| row.get(0))? {
                    bail!("the write-ahead log cannot be emptied");
                }
                let root = "SELECT (rootpage - 1) * page_size FROM sqlite_schema, pragma_page_size
                            WHERE name = 'customer'";
                let at: u32 = records.query_row(root, [], |row| row.get(0))?;
                drop(records);
                File::options().write(true).open(file)?.write_all_at(&[0; 4096], at.into())?;
            }
        }
        Ok(())
    }
}

/// How long it took until a node's metric had this value; `None` if it did not in time.
async fn reaches(cluster: &Cluster, node: usize, metric: &str, value: f64) -> Option<Duration> {
    let begun = Instant::now();
    while begun.elapsed() < HEALED_WITHIN {
        if cluster.metric(node, metric).await >= Some(value) {
            return Some(begun.elapsed());
        }
        sleep(LOOK).await;
    }
    None
}

fn healed_claim(healed: Option<Duration>) -> Claim {
    let text = "the node finds the damage and repairs it within 60 s";
    match healed {
        Some(took) => {
            Claim::against(text, Vec::new()).with_figures(format!("{} ms", took.as_millis()))
        }
        None => Claim::failed(text, "it was not repaired".to_owned()),
    }
}

fn audit_claim(audit: &Report) -> Claim {
    let mut against: Vec<_> = audit.findings.iter().map(|finding| finding.what.clone()).collect();
    if !audit.covers.iter().any(|line| line == "the rows of nodes 1, 2, 3 are equal") {
        against.push(format!("not all nodes were found equal: {}", audit.gaps.join("; ")));
    }
    Claim::against("the audit finds no damaged page, and equal rows on all nodes", against)
}

async fn alarm_claim(cluster: &Cluster, folder: &Path, victim: usize) -> anyhow::Result<Claim> {
    let mut against = Vec::new();
    for node in 0..NODES {
        let log = fs::read_to_string(folder.join(format!("node{}.log", node + 1)))?;
        let is_page = |line: &&str| line.contains(" ERROR ") && line.contains("alarm raised");
        let pages: Vec<_> = log.lines().filter(is_page).collect();
        let (expected, repairs) = (u8::from(node == victim), cluster.metric(node, REPAIRS).await);
        if pages.len() != usize::from(expected)
            || !pages.iter().all(|line| line.contains("records-damaged"))
            || repairs != Some(expected.into())
        {
            against.push(format!("node {}: repairs {repairs:?}, alarms {pages:?}", node + 1));
        }
    }
    Ok(Claim::against("only that node is repaired, and it raises the only alarm", against))
}
