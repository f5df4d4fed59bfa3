//! Reports local calls to the cluster as soon as it can commit again.
//!
//! Until then each has a file, so that a restart does not lose its record. The file of a call in progress says that it ended
//! when the file was written.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::Weak;
use std::time::{Duration, Instant};
use std::{fs, io};

use tandem_center::emergency::{LocalCallReport, RECORDS_LOCAL_CALLS};
use tandem_center::{CallId, Command};
use tandem_cluster::store::write_durably;
use tandem_host::workers::{POLL_EVERY, tick};
use tokio::task::spawn_blocking;

use super::LocalCall;
use crate::node::Node;

/// In the data folder.
const FOLDER: &str = "emergency-calls";

/// A call that ends with its node is recorded as shorter by at most this.
const SAVE_EVERY: Duration = Duration::from_secs(2);

/// What has been done for each call. After a restart it is done again, and the cluster ignores the repetition.
#[derive(Debug, Default)]
struct Progress {
    /// When it was saved, and whether it had ended by then.
    saved: BTreeMap<CallId, (Instant, bool)>,
    announced: BTreeSet<CallId>,
}

/// The worker. It also tells the sockets which numbers are urgent.
pub(crate) async fn run(node: Weak<Node>) {
    let Some(folder) = node.upgrade().map(|node| node.config.node.data.join(FOLDER)) else {
        return;
    };
    let path = folder.clone();
    let mut left_over = spawn_blocking(move || read_all(&path)).await.unwrap_or_default();
    let mut progress = Progress::default();
    while let Some(node) = node.upgrade() {
        node.sockets.set_urgent_numbers(node.emergency_numbers());
        for call in node.local_calls.all() {
            left_over.retain(|report| report.dialled.call != call.id);
            progress.save(&folder, &call).await;
            progress.report(&node, &folder, &call).await;
        }
        if let Some(report) = left_over.last()
            && commit(&node, report.clone()).await
        {
            remove(&folder, report.dialled.call).await;
            left_over.pop();
        }
        drop(node);
        tick(POLL_EVERY).await;
    }
}

impl Progress {
    async fn save(&mut self, folder: &Path, call: &LocalCall) {
        let has_ended = call.has_ended();
        let is_current = |(at, had_ended): &(Instant, bool)| {
            *had_ended || !has_ended && at.elapsed() < SAVE_EVERY
        };
        if self.saved.get(&call.id).is_some_and(is_current) {
            return;
        }
        let Some(report) = call.final_report() else { return };
        self.saved.insert(call.id, (Instant::now(), has_ended));
        let (folder, id) = (folder.to_owned(), call.id);
        if let Ok(Err(error)) = spawn_blocking(move || write(&folder, report)).await {
            tracing::error!(call = %id, %error, "a restart would lose the record of this emergency call");
        }
    }

    /// Reports a call's beginning for the alarm, and its end for the record.
    async fn report(&mut self, node: &Node, folder: &Path, call: &LocalCall) {
        let Some(report) = call.report() else { return };
        if report.end.is_none() {
            if !self.announced.contains(&call.id) && commit(node, report).await {
                self.announced.insert(call.id);
            }
        } else if node.router.call(call.id).is_none() && commit(node, report).await {
            remove(folder, call.id).await;
            node.local_calls.remove(call.id);
            self.saved.remove(&call.id);
            self.announced.remove(&call.id);
        }
    }
}

async fn commit(node: &Node, report: LocalCallReport) -> bool {
    node.lease.holds()
        && node.version() >= RECORDS_LOCAL_CALLS
        && node.propose(&Command::LocalCall(Box::new(report))).await.is_ok()
}

fn file_of(folder: &Path, call: CallId) -> PathBuf {
    folder.join(format!("{call}.call"))
}

fn write(folder: &Path, report: LocalCallReport) -> io::Result<()> {
    let file = file_of(folder, report.dialled.call);
    let bytes = Command::LocalCall(Box::new(report)).encode(RECORDS_LOCAL_CALLS);
    fs::create_dir_all(folder)?;
    write_durably(&file, &[&bytes.map_err(io::Error::other)?])
}

async fn remove(folder: &Path, call: CallId) {
    let file = file_of(folder, call);
    let _never_written = spawn_blocking(move || fs::remove_file(file)).await;
}

fn read_all(folder: &Path) -> Vec<LocalCallReport> {
    let files = fs::read_dir(folder).into_iter().flatten().flatten().map(|entry| entry.path());
    let read = |file: PathBuf| {
        if let Ok(Ok(Command::LocalCall(report))) = fs::read(&file).map(|it| Command::decode(&it)) {
            return Some(*report);
        }
        tracing::error!(file = %file.display(), "the record of an emergency call cannot be read");
        None
    };
    files.filter(|file| file.extension().is_some_and(|it| it == "call")).filter_map(read).collect()
}
