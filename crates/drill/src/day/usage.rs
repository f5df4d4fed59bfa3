//! What a node's process consumes over the day, read from `/proc`, and whether that grows.

use std::fs;
use std::time::Duration;

use anyhow::Context as _;

use crate::judge::Claim;

/// In a shorter day, the caches are still filling in its second quarter.
const JUDGED_FROM: Duration = Duration::from_secs(2 * 3_600);

/// What is watched, and its limit in the last quarter as a percentage of the second. Memory leaves out mapped files,
/// which the system takes back when it needs to.
const LIMITS: [(&str, f64); 3] =
    [("MB of memory", 105.0), ("open files", 125.0), ("threads", 125.0)];

/// Samples of one process, each with its time of the day.
#[derive(Debug, Default)]
pub(super) struct Usage(Vec<(Duration, [f64; LIMITS.len()])>);

impl Usage {
    pub(super) fn sample(&mut self, at: Duration, process: u32) -> anyhow::Result<()> {
        let status = fs::read_to_string(format!("/proc/{process}/status"))?;
        let value = |name: &str| {
            let line = status.lines().find_map(|line| line.strip_prefix(name));
            line.and_then(|line| line.split_whitespace().next()?.parse::<f64>().ok())
                .context("a node has ended by itself")
        };
        let files = fs::read_dir(format!("/proc/{process}/fd"))?.count();
        self.0.push((at, [value("RssAnon:")? / 1_024.0, files as f64, value("Threads:")?]));
        Ok(())
    }

    /// The latest sample in words.
    pub(super) fn latest(&self) -> String {
        let values = self.0.last().into_iter().flat_map(|(_, values)| values.iter().zip(LIMITS));
        Vec::from_iter(values.map(|(value, (name, _))| format!("{value:.0} {name}"))).join(", ")
    }

    pub(super) fn claim(&self, length: Duration) -> Claim {
        let mean = |quarter: u32, measure: usize| {
            let period = length / 4 * quarter..=length / 4 * (quarter + 1);
            let samples = self.0.iter().filter(|(at, _)| period.contains(at));
            samples.clone().map(|(_, values)| values[measure]).sum::<f64>() / samples.count() as f64
        };
        let (mut figures, mut grown) = (Vec::new(), Vec::new());
        for (measure, (name, limit)) in LIMITS.into_iter().enumerate() {
            let (second, last) = (mean(1, measure), mean(3, measure));
            let percent = 100.0 * last / second;
            figures.extend(
                percent
                    .is_finite()
                    .then(|| format!("{second:.0} to {last:.0} {name} ({percent:.0} %)")),
            );
            grown.extend(
                (percent.is_nan() || percent > limit)
                    .then(|| format!("{name}: the limit is {limit} %")),
            );
        }
        let text =
            "the node that is never killed does not grow from the second quarter to the last";
        let claim = match length < JUDGED_FROM {
            true => Claim::skipped(text, "judged from --minutes 120 on, because caches fill first"),
            false => Claim::against(text, grown),
        };
        claim.with_figures(figures.join(", "))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::judge::Verdict;

    #[test]
    fn only_growth_after_the_first_quarter_of_a_long_day_counts() {
        let verdict = |length: Duration, memory: [f64; 4]| {
            let samples =
                (0..4).map(|at| (length / 8 * (2 * at + 1), [memory[at as usize], 9.0, 9.0]));
            Usage(samples.collect()).claim(length).verdict
        };
        assert_eq!(verdict(JUDGED_FROM, [50.0, 100.0, 120.0, 105.0]), Verdict::Passed);
        assert_eq!(verdict(JUDGED_FROM, [50.0, 100.0, 100.0, 106.0]), Verdict::Failed);
        assert_eq!(verdict(JUDGED_FROM / 2, [50.0, 100.0, 100.0, 106.0]), Verdict::Skipped);
    }
}
