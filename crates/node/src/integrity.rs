//! Decides when this node's records are checked, compared and repaired, and what the operator is told.
//!
//! Three workers: [`scrub`] reads the pages, [`compare`] leads the comparison of rows while this node is the
//! Raft leader, and [`repair`] replaces quarantined records. The work itself is the replica's. It runs on
//! threads of low priority, and neither the start nor the end of the node waits for it.

use std::sync::{MutexGuard, PoisonError, Weak};
use std::time::Duration;

use tandem_cluster::records::comparison::{Comparison, ROUND_EVERY, name_nodes};
use tandem_protocol::alarm::Kind;
use tandem_protocol::error::Unavailable;
use tandem_records::audit::report::{Finding, Report};
use tandem_replica::{Compared, Fault};
use tandem_store::integrity::{self, CheckError};
use tokio::sync::oneshot;
use tokio::time::{Instant, sleep};

use crate::node::Node;

/// How often the workers look whether something is due. The first scrub begins this long after the start.
const LOOK_EVERY: Duration = Duration::from_secs(2);

/// How often a fault is looked for, so that the repair begins at once.
const FAULT_POLL: Duration = Duration::from_millis(200);

/// Between two scrubs.
const CHECK_EVERY: Duration = Duration::from_secs(24 * 3_600);

/// Between two scrubs while the records count as damaged, or could not be checked.
const CHECK_AGAIN: Duration = Duration::from_secs(3_600);

/// The first and the longest pause after a repair that failed. Each attempt makes all nodes read their rows.
const REPAIR_AGAIN: (Duration, Duration) = (Duration::from_secs(1), Duration::from_secs(300));

/// The alarm stays for this long after a repair, so that Prometheus sees even a quick one.
const ALARM_LINGERS: Duration = Duration::from_secs(20);

/// What the workers have found, for the alarms.
#[derive(Debug, Default)]
pub(crate) struct Findings {
    /// The differences that no majority decides. Only the leader knows them.
    dispute: Option<String>,
    /// The last fault and the outcome of its repair, and when it stops being reported.
    repair: Option<(String, Option<Instant>)>,
}

/// The alarms about the records that hold now.
pub(crate) fn alarms(node: &Node) -> Vec<(Kind, String)> {
    let (fault, findings) = (node.replica.records().fault(), node.findings());
    let repair = findings
        .repair
        .as_ref()
        .filter(|(_, until)| until.is_none_or(|until| fault.is_none() && Instant::now() < until));
    let damage = repair.map(|(detail, _)| detail.clone()).or(fault.map(|fault| fault.why));
    let alarms = [(Kind::RecordsDamaged, damage), (Kind::RecordsDiffer, findings.dispute.clone())];
    alarms.into_iter().filter_map(|(kind, detail)| Some((kind, detail?))).collect()
}

/// Reads all pages after the start, once a day, and after the records were replaced by a copy.
pub(crate) async fn scrub(node: Weak<Node>) {
    let mut last: Option<Checked> = None;
    loop {
        sleep(LOOK_EVERY).await;
        let Some(node) = node.upgrade() else { return };
        let (reader, records) = (node.records.clone(), node.replica.records().clone());
        drop(node);
        let (generation, is_damaged) = (records.generation(), records.fault().is_some());
        if records.is_quarantined()
            || last.is_some_and(|last| !last.is_due(Instant::now(), generation, is_damaged))
        {
            continue;
        }
        let (begun, file) = (Instant::now(), reader.file().display().to_string());
        let result = in_background(move || reader.scrub()).await;
        match &result {
            Ok(Ok(())) => {
                tracing::info!(ms = begun.elapsed().as_millis(), "the records passed their check");
                records.report_sound();
            }
            Ok(Err(CheckError::Damaged(why))) => {
                records.report_damage(generation, &format!("{file} is damaged: {why}"));
            }
            Ok(Err(CheckError::Failed(error))) => {
                tracing::warn!(%error, "the records were not checked");
            }
            Err(error) => tracing::warn!(%error, "the records were not checked"),
        }
        last =
            Some(Checked { at: Instant::now(), generation, passed: matches!(result, Ok(Ok(()))) });
    }
}

/// Leads the continuous comparison. A new leader begins with a fast pass over all rows.
pub(crate) async fn compare(node: Weak<Node>) {
    let (mut progress, mut pause) = (None, LOOK_EVERY);
    loop {
        sleep(std::mem::replace(&mut pause, LOOK_EVERY)).await;
        let Some(node) = node.upgrade() else { return };
        if !node.replica.status().role.leading || !node.has_peers() {
            (progress, node.findings().dispute) = (None, None);
            continue;
        }
        let mut comparison: Comparison = progress.take().unwrap_or_default();
        let (records, begun) = (node.replica.records().clone(), Instant::now());
        let round = in_background(move || (records.compare_next(&mut comparison), comparison));
        let Ok((round, comparison)) = round.await else { continue };
        let disputes: Vec<_> = comparison.disputes().map(ToString::to_string).collect();
        node.findings().dispute = Some(disputes.join("; ")).filter(|all| !all.is_empty());
        // A fast pass takes a third of one core at most.
        let is_fast = comparison.is_fast() && round.index.is_some();
        pause = if is_fast { (2 * begun.elapsed()).min(ROUND_EVERY) } else { ROUND_EVERY };
        progress = Some(comparison);
    }
}

/// Reports damage that queries meet, and replaces quarantined records.
pub(crate) async fn repair(node: Weak<Node>) {
    // The fault of the last attempt that failed, the pause after it, and its end.
    let mut failed: Option<(Fault, Duration, Instant)> = None;
    loop {
        tandem_host::workers::tick(FAULT_POLL).await;
        let Some(node) = node.upgrade() else { return };
        let records = node.replica.records().clone();
        if let Some(why) = node.records.take_damage() {
            let why = format!("{} is damaged: {why}", node.records.file().display());
            records.report_damage(records.generation(), &why);
        }
        let Some(fault) = records.fault().filter(|fault| !fault.is_served) else {
            // A snapshot from the leader repairs the records, too.
            node.findings().repair.take_if(|(_, until)| until.is_none());
            failed = None;
            continue;
        };
        let pause = match &failed {
            Some((known, _, until)) if *known == fault && Instant::now() < *until => continue,
            Some((known, pause, _)) if *known == fault => REPAIR_AGAIN.1.min(*pause * 2),
            Some(_) | None => REPAIR_AGAIN.0,
        };
        let tell = |news: &str, until| {
            node.findings().repair = Some((format!("{}; {news}", fault.why), until));
        };
        tell("a good copy is being fetched", None);
        let repaired = in_background(move || records.repair()).await;
        match repaired.map_err(std::io::Error::other).and_then(|repaired| repaired) {
            Ok(source) => {
                // Queries that were under way have met the old pages.
                drop(node.records.take_damage());
                let until = Instant::now() + ALARM_LINGERS;
                tell(&format!("repaired with the records of node {source}"), Some(until));
                node.events.entered();
                failed = None;
            }
            Err(error) => {
                tracing::warn!(%error, "the records are not repaired yet");
                tell(&format!("not repaired yet: {error}"), None);
                failed = Some((fault, pause, Instant::now() + pause));
            }
        }
    }
}

impl Node {
    /// Whether desks should go elsewhere: the records are quarantined here, and not on every node that is up.
    pub fn has_better_records_elsewhere(&self) -> bool {
        let records = self.replica.records();
        records.is_quarantined() && {
            let quarantined = records.quarantined_nodes();
            self.replica.read_local(|machine| {
                let mut others = machine.center().nodes().filter(|(id, _)| *id != self.id);
                others.any(|(id, its)| its.up && !its.draining && !quarantined.contains(&id.0))
            })
        }
    }

    /// Adds a check of this node's pages and a comparison of all nodes' rows to an audit of calls. What
    /// they find is quarantined and repaired as usual.
    ///
    /// # Errors
    /// The calls could not be audited, and the records do not show why.
    pub async fn audit_records(
        &self,
        calls: Result<Report, Unavailable>,
    ) -> Result<Report, Unavailable> {
        let mut report = calls.clone().unwrap_or_else(|error| {
            let gaps = vec![format!("calls are not audited: {error}")];
            Report { node: self.id.0, gaps, ..Report::default() }
        });
        let (reader, records) = (self.records.clone(), self.replica.records().clone());
        let generation = records.generation();
        if let Some(fault) = records.fault().filter(|fault| !fault.is_served) {
            report.add([Finding::records(None, format!("they are quarantined: {}", fault.why))]);
            return Ok(report);
        }
        let pages = in_background(move || reader.check()).await?;
        report.add_pages(&pages);
        if let Err(CheckError::Damaged(why)) = pages {
            let why = format!("{} is damaged: {why}", self.records.file().display());
            records.report_damage(generation, &why);
        } else if self.has_peers() {
            add_comparison(&mut report, &in_background(move || records.compare_all()).await?);
        }
        match calls {
            Err(error) if report.findings.is_empty() => Err(error),
            Ok(_) | Err(_) => Ok(report),
        }
    }

    fn has_peers(&self) -> bool {
        let members = self.replica.status().members;
        members.voters.len() + members.learners.len() > 1
    }

    fn findings(&self) -> MutexGuard<'_, Findings> {
        self.findings.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

fn add_comparison(report: &mut Report, compared: &Compared) {
    report.add(compared.differences.iter().map(|found| Finding {
        index: Some(found.index),
        ..Finding::records(None, found.to_string())
    }));
    let faulty = compared.faulty.iter().map(|(node, why)| format!("node {node}: {why}"));
    report.add(faulty.map(|what| Finding::records(None, what)));
    for (node, why) in &compared.absent {
        report.gaps.push(format!("the rows of node {node} were not compared: {why}"));
    }
    let nodes = Vec::from_iter(compared.nodes.iter().copied());
    if compared.index.is_some() && compared.differences.is_empty() && nodes.len() > 1 {
        report.covers.push(format!("the rows of {} are equal", name_nodes(&nodes)));
    }
    report.add_incomparable(&compared.incomparable);
}

/// A thread of its own keeps the low priority away from the runtime's threads.
async fn in_background<T: Send + 'static>(
    work: impl FnOnce() -> T + Send + 'static,
) -> Result<T, Unavailable> {
    let (done, result) = oneshot::channel();
    let thread = std::thread::Builder::new().name("integrity".to_owned()).spawn(move || {
        integrity::yield_to_calls();
        drop(done.send(work()));
    });
    thread.map_err(|_| Unavailable::Busy)?;
    result.await.map_err(|_| Unavailable::Store)
}

/// The last scrub.
#[derive(Clone, Copy)]
struct Checked {
    at: Instant,
    /// Of the records that it read.
    generation: u64,
    passed: bool,
}

impl Checked {
    fn is_due(self, now: Instant, generation: u64, is_damaged: bool) -> bool {
        let pause = if self.passed && !is_damaged { CHECK_EVERY } else { CHECK_AGAIN };
        generation != self.generation || now - self.at >= pause
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_check_is_due_after_a_copy_after_an_hour_of_doubt_and_after_a_day() {
        let passed = Checked { at: Instant::now(), generation: 0, passed: true };
        let failed = Checked { passed: false, ..passed };
        let cases = [(passed, 1, false), (passed, 0, true), (failed, 0, false), (passed, 0, false)];
        let due = |minutes: u64| {
            let now = passed.at + Duration::from_secs(minutes * 60);
            cases.map(|(last, generation, is_damaged)| last.is_due(now, generation, is_damaged))
        };
        assert_eq!(due(59), [true, false, false, false]);
        assert_eq!(due(60), [true, true, true, false]);
        assert_eq!(due(24 * 60), [true; 4]);
    }
}
