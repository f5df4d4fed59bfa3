//! Compares the rows of all nodes at the end of a drill.

use std::process::Stdio;

use crate::addresses::NODES;
use crate::cluster::Cluster;
use crate::judge::Claim;

/// A node that differs repairs itself, after which a comparison finds nothing.
const REPAIRS: &str = "tandem_records_repairs_total";

/// Runs `tandem audit` on the data directories of the running nodes.
pub(crate) async fn claim(cluster: &Cluster) -> anyhow::Result<Claim> {
    let mut audit = tokio::process::Command::new(cluster.files(0).0);
    audit.arg("audit").stdin(Stdio::null());
    for node in 0..NODES {
        audit.arg("--data").arg(cluster.data(node));
    }
    let output = audit.output().await?;
    let printed = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
    let mut repairs = Vec::new();
    for node in 0..NODES {
        repairs.push(cluster.metric(node, REPAIRS).await);
    }
    Ok(judge(output.status.success(), &printed, &repairs))
}

fn judge(is_good: bool, printed: &str, repairs: &[Option<f64>]) -> Claim {
    let equal = printed.lines().find(|line| line.contains("directories are equal"));
    let mut against = Vec::new();
    if !is_good || equal.is_none() {
        against.push(format!("tandem audit says: {}", printed.trim()));
    }
    for (node, count) in (1..).zip(repairs) {
        match count {
            Some(count) if *count > 0.0 => {
                against.push(format!("node {node} had to repair its rows"));
            }
            Some(_) => (),
            None => against.push(format!("node {node} does not report {REPAIRS}")),
        }
    }
    Claim::against("all nodes have equal rows, and none had to repair them", against)
        .with_figures(equal.unwrap_or_default().trim().to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::judge::Verdict;

    #[test]
    fn rows_that_differ_were_not_compared_or_were_repaired_fail_the_drill() {
        let equal = "the rows of 3 directories are equal at command 7";
        let passes = |is_good, printed, repairs| {
            judge(is_good, printed, &[repairs]).verdict == Verdict::Passed
        };
        assert!(passes(true, equal, Some(0.0)));
        assert!(!passes(false, "table said differs", Some(0.0)));
        assert!(!passes(true, "", Some(0.0)));
        assert!(!passes(true, equal, Some(1.0)));
        assert!(!passes(true, equal, None));
    }
}
