//! Holds back a node until its data has a format version that it serves: see [`tandem_migrate`].

use std::path::Path;
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use anyhow::Context as _;
use tandem_center::NodeId;
use tandem_migrate::Migration;
use tandem_node::actors::replica::CenterMachine;
use tandem_node::{notify, version_hold};
use tandem_protocol::metrics::Metrics;
use tandem_replica::ReplicaHandle;
use tandem_settings::config::Config;
use tokio::sync::Mutex;
use tokio::time::timeout;

use crate::backup::scheduled::BackupBeforeMigration;
use crate::waiting;

/// The file in the data directory with which an operator lets the conversion go on without voters that are down.
const WITHOUT_MISSING: &str = "convert-without-missing-nodes";

/// A shorter wait is worth neither a line in the log nor an HTTP server.
const REPORT_AFTER: Duration = Duration::from_secs(2);

/// How often the log is told of a new reason to wait.
const REPORT_EVERY: Duration = Duration::from_millis(250);

/// Returns when the node may start. Meanwhile `/readyz` says why it waits.
pub(crate) async fn run(
    config: &Config,
    replica: &ReplicaHandle<CenterMachine>,
    metrics: Arc<Metrics>,
) -> anyhow::Result<()> {
    let without_missing = config.node.data.join(WITHOUT_MISSING);
    wait(config, replica, metrics, &without_missing).await?;
    // The operator's choice must not hold for the conversion of a later release.
    if without_missing.exists() {
        std::fs::remove_file(&without_missing)
            .with_context(|| format!("{} cannot be deleted", without_missing.display()))?;
    }
    Ok(())
}

async fn wait(
    config: &Config,
    replica: &ReplicaHandle<CenterMachine>,
    metrics: Arc<Metrics>,
    without_missing: &Path,
) -> anyhow::Result<()> {
    let (says, backup) = (waiting::Says::default(), Mutex::new(BackupBeforeMigration::new()));
    says.set("reading the log".to_owned());
    let prepare = || async {
        let hold = version_hold::file(config);
        if hold.try_exists().unwrap_or(true) {
            return Err(format!(
                "{} keeps the data at a format version that this release does not serve: delete the file to convert \
                 the data, or start the earlier release again",
                hold.display()
            ));
        }
        backup
            .lock()
            .await
            .take(config, || says.set("taking a backup before the upgrade".to_owned()))
            .await
    };
    let node = NodeId(config.node.id.get().into());
    let migration = Migration { node, replica, center: CenterMachine::center, without_missing };
    let mut migrating = pin!(migration.run(prepare, |why| says.set(why)));
    if let Ok(done) = timeout(REPORT_AFTER, &mut migrating).await {
        return Ok(done?);
    }
    let server = waiting::serve(config.http.listen, "waiting", says.clone(), metrics)
        .inspect_err(|error| tracing::warn!(%error, "/readyz cannot say why this node waits"));
    let mut reported = String::new();
    let done = loop {
        let why = says.get();
        if why != reported {
            tracing::warn!("this node waits: {why}");
            // The service manager must not wait for it, or the operator could not start the next node.
            notify::ready(&why);
            reported = why;
        }
        if let Ok(done) = timeout(REPORT_EVERY, &mut migrating).await {
            break done;
        }
    };
    if let Ok(server) = server {
        server.stop(false).await;
    }
    Ok(done?)
}
