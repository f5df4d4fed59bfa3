//! `tandem ctl files`: checks that every file has its copies, and accepts losses.

use std::time::{Duration, Instant};

use clap::Subcommand;
use serde_json::{Value, json};
use tandem_files::Report;
use tandem_http::client::{ClientError, Server};

/// How often progress is printed while files are checked.
const PROGRESS_EVERY: Duration = Duration::from_secs(10);

#[derive(Clone, Copy, Debug, Subcommand)]
pub(super) enum Action {
    /// Accept that the files that no member has are lost for good, which ends the alarm.
    AcceptLoss,
}

/// Follows a check of files that takes longer than one request.
#[derive(Debug, Default)]
pub(super) struct Progress {
    shown: Option<Instant>,
}

impl Progress {
    /// Whether the answer says that the check continues. Prints how far it is now and then.
    #[expect(clippy::print_stderr, reason = "standard output may be JSON")]
    pub(super) fn continues(&mut self, answer: &Result<Value, ClientError>) -> bool {
        let Err(ClientError::Refused(error)) = answer else { return false };
        let continues = error.reason.as_ref().is_some_and(|why| why.code == "files-being-checked");
        if continues && self.shown.is_none_or(|at| at.elapsed() >= PROGRESS_EVERY) {
            self.shown = Some(Instant::now());
            eprintln!("{}", error.message);
        }
        continues
    }
}

pub(super) async fn ask(server: &Server, action: Option<Action>) -> anyhow::Result<Value> {
    let path = match action {
        None => "/api/v1/file-store/check",
        Some(Action::AcceptLoss) => "/api/v1/file-store/accept-loss",
    };
    let mut progress = Progress::default();
    loop {
        let answer = server.post(path, &json!({})).await;
        if !progress.continues(&answer) {
            return Ok(answer?);
        }
    }
}

pub(super) fn show(report: &Report) -> Vec<String> {
    let counts = [
        ("needed", report.needed),
        ("copied now", report.copied),
        ("without a second copy", report.under_replicated),
        ("unreachable", report.unreachable),
        ("lost", report.lost),
        ("lost and accepted", report.loss_accepted),
    ];
    let mut lines: Vec<_> =
        counts.iter().map(|(what, count)| format!("{what:<22} {count}")).collect();
    lines.extend(report.silent.iter().map(|node| format!("node {node} does not answer")));
    lines.extend(report.bucket_error.iter().map(|why| format!("the object store fails: {why}")));
    lines.extend(report.lost_examples.iter().map(|file| format!("lost: {file}")));
    lines.push(
        "Contents are verified in the background. Damage that is not found yet is not counted."
            .into(),
    );
    lines
}
