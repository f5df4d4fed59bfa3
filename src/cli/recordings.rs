//! `tandem ctl recordings`: lists, saves, holds, releases and compresses recordings.

use std::fs::File;
use std::path::PathBuf;

use anyhow::Context as _;
use clap::Subcommand;
use serde_json::{Value, json};
use tandem_api::routing::page::PartialPage;
use tandem_http::RecordingItem;
use tandem_http::client::Server;

use super::table::{Table, ago};

#[derive(Debug, Subcommand)]
pub(super) enum RecordingAction {
    /// Save a recording as a file.
    Save {
        /// Its name.
        recording: String,
        /// Where to.
        file: PathBuf,
        /// wav, alaw, adpcm, opus, mp3 or gsm.
        #[arg(long, default_value = "wav")]
        format: String,
    },
    /// Protect a recording from deletion until it is released.
    Hold {
        /// Its name.
        recording: String,
        /// Why.
        #[arg(long, default_value = "")]
        reason: String,
    },
    /// Release it: retention rules apply again.
    Release {
        /// Its name.
        recording: String,
    },
    /// Replace the WAV files of old recordings by Opus files, except held ones. This cannot be undone.
    Compress {
        /// Only those that ended at least so many days ago; 0 for all.
        #[arg(long, value_name = "DAYS")]
        older_than_days: u16,
    },
}

impl RecordingAction {
    /// Does it; what the node answered.
    pub(super) async fn make(&self, server: &Server) -> anyhow::Result<Value> {
        match self {
            Self::Save { recording, file, format } => {
                let path = format!("/api/v1/recordings/{recording}?download=true&format={format}");
                let mut to = File::create_new(file)
                    .with_context(|| format!("{} cannot be written", file.display()))?;
                let saved = server.save(&path, &mut to).await;
                if saved.is_err() {
                    drop(std::fs::remove_file(file));
                }
                Ok(json!({ "bytes": saved? }))
            }
            Self::Hold { recording, reason } => {
                let path = format!("/api/v1/recordings/{recording}/hold");
                Ok(server.post(&path, &json!({ "reason": reason })).await?)
            }
            Self::Release { recording } => {
                Ok(server.delete(&format!("/api/v1/recordings/{recording}/hold")).await?)
            }
            Self::Compress { older_than_days } => {
                let which = json!({ "older_than_days": older_than_days });
                Ok(server.post("/api/v1/recording-compressions", &which).await?)
            }
        }
    }

    pub(super) fn done(&self, answer: &Value) -> String {
        match self {
            Self::Save { recording, file, .. } => format!("{recording} is in {}", file.display()),
            Self::Hold { recording, .. } => format!("{recording} is protected from deletion"),
            Self::Release { recording } => {
                format!("{recording} is released: retention rules apply again")
            }
            Self::Compress { .. } => {
                let (job, total) = (&answer["id"], &answer["total"]);
                format!("job {job} looks at {total} recordings: tandem ctl jobs show {job}")
            }
        }
    }
}

/// The newest recordings of which a condition holds.
pub(super) async fn list(server: &Server, condition: Option<&str>) -> anyhow::Result<Value> {
    let condition = condition.map(|text| {
        // Every sign that means something in a URL is among these.
        let coded = text.bytes().map(|byte| format!("%{byte:02x}")).collect::<String>();
        format!("?where={coded}")
    });
    Ok(server.get(&format!("/api/v1/recordings{}", condition.unwrap_or_default())).await?)
}

pub(super) fn table(page: &PartialPage<RecordingItem>, now: u64) -> Vec<String> {
    let header =
        ["RECORDING", "AGO", "CALLER", "CALLED", "QUEUE", "AGENT", "CALL SECONDS", "HELD BY"];
    let mut table = Table::new(&header);
    for RecordingItem { recording, held, call } in &page.items {
        let held = held.as_ref().map(|held| held.by.clone().unwrap_or_else(|| "nobody".into()));
        table.add(vec![
            recording.clone(),
            ago(now, call.arrived),
            call.from.number.clone(),
            call.to.clone(),
            call.queue.clone().unwrap_or_default(),
            call.agent.clone().unwrap_or_default(),
            (call.ended.saturating_sub(call.arrived) / 1_000).to_string(),
            held.unwrap_or_default(),
        ]);
    }
    let missing = "Older recordings are missing here: their calls are archived, and PostgreSQL cannot be read.";
    table.lines().into_iter().chain(page.older_missing.then(|| missing.to_owned())).collect()
}
