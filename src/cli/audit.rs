//! `tandem audit`: checks that no call was lost, that no page is damaged, and that the nodes have the same
//! rows. Asks a running node, or reads data directories.

use std::path::PathBuf;

use anyhow::bail;
use clap::Args;
use tandem_records::audit::report::Report;
use tandem_records::audit::{copies, offline};

use super::login::{Login, on_one_thread};
use super::screen;
use crate::features::FEATURES;

#[derive(Debug, Args)]
pub(super) struct Arguments {
    /// Audit the directory of a node (what `tandem run --data` names), running, stopped or a copy,
    /// instead of asking a node. Repeat it to compare the rows of several nodes.
    #[arg(long, value_name = "DIR")]
    data: Vec<PathBuf>,
    #[command(flatten)]
    login: Login,
    /// Print the report as JSON; for several directories, a list of reports.
    #[arg(long)]
    json: bool,
}

impl Arguments {
    /// Says what is proven and what is wrong.
    pub(super) fn run(self) -> anyhow::Result<()> {
        let reports =
            if self.data.is_empty() { vec![on_one_thread(self.ask())?] } else { self.read()? };
        match &reports[..] {
            [report] if self.json => screen::say(&serde_json::to_string_pretty(report)?),
            all if self.json => screen::say(&serde_json::to_string_pretty(all)?),
            all => all.iter().flat_map(Report::lines).for_each(|line| screen::say(&line)),
        }
        if reports.iter().any(|report| !report.good) {
            let count = |report: &Report| report.findings.len() as u64 + report.findings_more;
            bail!("errors found: {}", reports.iter().map(count).sum::<u64>());
        }
        Ok(())
    }

    /// The last report also has the comparison.
    fn read(&self) -> anyhow::Result<Vec<Report>> {
        let catalog = FEATURES.catalog();
        let reports = self.data.iter().map(|data| offline::audit(data, &catalog));
        let mut reports = reports.collect::<anyhow::Result<Vec<_>>>()?;
        for (report, data) in reports.iter_mut().zip(&self.data) {
            tandem_node::files::audit(
                report,
                &tandem_files::last_report(data)?.unwrap_or_default(),
            );
        }
        if let [_, .., last] = &mut reports[..] {
            copies::compare(&self.data, &catalog, last);
        }
        Ok(reports)
    }

    async fn ask(&self) -> anyhow::Result<Report> {
        Ok(self.login.server().await?.get_patiently("/api/v1/audit").await?)
    }
}
