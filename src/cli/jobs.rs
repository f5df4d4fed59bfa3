//! `tandem ctl jobs`: lists jobs with their progress, and shows or cancels one.

use clap::Subcommand;
use serde_json::{Value, json};
use tandem_api::routing::page::Page;
use tandem_http::client::{ClientError, Server};
use tandem_protocol::words::word;
use tandem_store::jobs::JobView;

use super::table::{Table, ago};

const PATH: &str = "/api/v1/jobs";

#[derive(Clone, Copy, Debug, Subcommand)]
pub(super) enum Action {
    /// Show one job with its result or its whole error.
    Show {
        /// The job's id.
        job: i64,
    },
    /// Cancel a job. It removes what it has prepared, and then has the state `cancelled`.
    Cancel {
        /// The job's id.
        job: i64,
    },
}

pub(super) async fn ask(server: &Server, action: Option<Action>) -> Result<Value, ClientError> {
    match action {
        None => server.get(PATH).await,
        Some(Action::Show { job }) => server.get(&format!("{PATH}/{job}")).await,
        Some(Action::Cancel { job }) => {
            server.post(&format!("{PATH}/{job}/cancel"), &json!({})).await
        }
    }
}

pub(super) fn show(
    action: Option<Action>,
    answer: Value,
    now: u64,
) -> serde_json::Result<Vec<String>> {
    if action.is_none() {
        let page: Page<JobView> = serde_json::from_value(answer)?;
        let more = page.next.map(|_| format!("older jobs are not shown; {PATH} has all of them"));
        return Ok(table(&page.items, now).into_iter().chain(more).collect());
    }
    let job: JobView = serde_json::from_value(answer)?;
    let mut lines = table(std::slice::from_ref(&job), now);
    lines.extend(job.result.map(|result| format!("result: {result}")));
    // The table has the first line.
    lines.extend(
        job.error.iter().flat_map(|error| error.message.lines().skip(1).map(str::to_owned)),
    );
    Ok(lines)
}

fn table(jobs: &[JobView], now: u64) -> Vec<String> {
    let mut table = Table::new(&["JOB", "KIND", "OWNER", "STATE", "PROGRESS", "AGE", "ERROR"]);
    for job in jobs {
        let error = job.error.as_ref().and_then(|error| error.message.lines().next());
        table.add(vec![
            job.id.to_string(),
            job.kind.clone(),
            job.owner.clone().unwrap_or_else(|| "-".to_owned()),
            word(&job.state),
            format!("{} %", job.percent()),
            ago(now, job.started.cast_unsigned()),
            error.unwrap_or_default().to_owned(),
        ]);
    }
    table.lines()
}
