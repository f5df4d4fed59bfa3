//! `tandem ctl configuration`: what is published as files, out and in, and what was published before.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, bail};
use clap::Subcommand;
use serde_json::{Value, json};
use tandem_api::routing::page::Page;
use tandem_drill::solutions::Solution;
use tandem_http::client::Server;
use tandem_http::routes::configuration::directory::NOTE_PREFIX;
use tandem_http::{Changes, Edition, PublishedAs, ToPublish};
use tandem_node::publishing::{Draft, Fault, Judged};
use tandem_records::revisions::RevisionView;

use super::table::{Table, ago};

/// The file with everything that is no flow, beside the folder `flows`.
const TEXT: &str = "call-centre.toml";

/// The file with the revision that the folder is based on.
const BASE: &str = ".revision";

/// Follows the revision in that file. Pipelines keep older files without it in version control, and publish over their own revisions.
const STRICT: &str = " and no later one\n";

const PATH: &str = "/api/v1/configuration";

#[derive(Debug, Subcommand)]
pub(super) enum Publishing {
    /// What was published, the newest first.
    History,
    /// Export the configuration in force into a folder: call-centre.toml and flows/*.toml, without
    /// passwords.
    Export {
        /// The folder; it is created if it does not exist.
        folder: PathBuf,
    },
    /// Publish the files of such a folder for all nodes, if they have no errors.
    Publish {
        /// The folder.
        folder: PathBuf,
        /// Why, for the history.
        #[arg(long, default_value = "")]
        note: String,
        /// Publish even if the configuration was changed since the export.
        #[arg(long)]
        overwrite: bool,
    },
    /// Add a solution to the configuration in force, with its flows, articles, exam and draft campaigns. Nothing that is there is changed.
    Install {
        /// hotline, utility, etc, car, telesales or follow-up.
        solution: Solution,
    },
    /// Use the nodes' own files again.
    Withdraw {
        /// Why, for the history.
        #[arg(long, default_value = "")]
        note: String,
    },
}

impl Publishing {
    /// Does it; what the node answered.
    pub(super) async fn make(&self, server: &Server) -> anyhow::Result<Value> {
        match self {
            Self::History => Ok(server.get(&format!("{PATH}/revisions")).await?),
            Self::Export { folder } => {
                let edition: Edition = server.get(PATH).await?;
                write(folder, &edition.judged.draft)?;
                fs::write(folder.join(BASE), edition.revision.to_string() + STRICT)?;
                Ok(json!({ "revision": edition.revision }))
            }
            Self::Publish { folder, note, overwrite } => {
                let over = server.get::<Edition>(PATH).await?.revision;
                let changes = Changes { draft: read(folder)?, edits: Vec::new() };
                let judged: Judged = server.post(&format!("{PATH}/draft"), &changes).await?;
                if !judged.faults.is_empty() {
                    let faults = judged.faults.iter().map(|fault| place(folder, fault));
                    bail!("{}", faults.collect::<Vec<_>>().join("\n"));
                }
                if !overwrite && over != 0 {
                    check_base(server, folder).await?;
                }
                let published = publish(server, over, Some(judged.draft), note).await?;
                // If the folder is read-only, the next publication may only be refused needlessly.
                let _may_fail =
                    fs::write(folder.join(BASE), published["revision"].to_string() + STRICT);
                Ok(published)
            }
            Self::Install { solution } => {
                let (revision, notes) = crate::solutions::install(server, *solution).await?;
                let notes = Vec::from_iter(notes.into_iter().map(|note| note.message));
                Ok(json!({ "revision": revision, "notes": notes }))
            }
            Self::Withdraw { note } => {
                let over = server.get::<Edition>(PATH).await?.revision;
                publish(server, over, None, note).await
            }
        }
    }

    pub(super) fn show(&self, answer: Value, now: u64) -> Result<Vec<String>, serde_json::Error> {
        Ok(match self {
            Self::History => history(&serde_json::from_value(answer)?, now),
            Self::Export { folder } => {
                vec![format!("the configuration is in {}", folder.display())]
            }
            Self::Publish { .. } => {
                let published: PublishedAs = serde_json::from_value(answer)?;
                vec![format!("published for all nodes as revision {}", published.revision)]
            }
            Self::Install { .. } => {
                let notes: Vec<String> = serde_json::from_value(answer["notes"].clone())?;
                let head = format!("installed for all nodes as revision {}", answer["revision"]);
                [head].into_iter().chain(notes.iter().map(|note| format!("  - {note}"))).collect()
            }
            Self::Withdraw { .. } => vec!["the files of the nodes are in force".to_owned()],
        })
    }
}

/// Refuses a folder that would undo later changes.
async fn check_base(server: &Server, folder: &Path) -> anyhow::Result<()> {
    let written = fs::read_to_string(folder.join(BASE)).unwrap_or_default();
    let base = written.split_whitespace().next().and_then(|base| base.parse().ok()).unwrap_or(0);
    let history: Page<RevisionView> = server.get(&format!("{PATH}/revisions?limit=1000")).await?;
    let mut later = history.items.iter().take_while(|of| of.revision > base && !of.is_of_files);
    if let Some(RevisionView { revision, note, .. }) =
        later.find(|of| written.contains(STRICT.trim()) || of.note.starts_with(NOTE_PREFIX))
    {
        bail!(
            "this folder may undo revision {revision} ({note}): export it again, or give --overwrite"
        );
    }
    Ok(())
}

async fn publish(
    server: &Server,
    over: u64,
    draft: Option<Draft>,
    note: &str,
) -> anyhow::Result<Value> {
    let command = Some(format!("{:032x}", rand::random::<u128>()));
    let to_publish = ToPublish { over, draft, note: note.to_owned(), command };
    Ok(server.put(PATH, &to_publish).await?)
}

fn write(folder: &Path, draft: &Draft) -> anyhow::Result<()> {
    let flows = folder.join("flows");
    fs::create_dir_all(&flows).with_context(|| format!("{} cannot be made", flows.display()))?;
    let files = draft.flows.iter().map(|(name, text)| (flows.join(format!("{name}.toml")), text));
    for (file, text) in files.chain([(folder.join(TEXT), &draft.text)]) {
        fs::write(&file, text).with_context(|| format!("{} cannot be written", file.display()))?;
    }
    Ok(())
}

fn read(folder: &Path) -> anyhow::Result<Draft> {
    let read = |file: &Path| {
        fs::read_to_string(file).with_context(|| format!("{} cannot be read", file.display()))
    };
    let mut flows = BTreeMap::new();
    let files = fs::read_dir(folder.join("flows"));
    for entry in files.with_context(|| format!("{} has no flows", folder.display()))? {
        let file = entry?.path();
        if file.extension().is_some_and(|ending| ending == "toml") {
            let name = file.file_stem().unwrap_or_default().to_string_lossy().into_owned();
            flows.insert(name, read(&file)?);
        }
    }
    Ok(Draft { text: read(&folder.join(TEXT))?, flows })
}

/// A fault as compilers say it.
fn place(folder: &Path, Fault { flow, line, column, message, .. }: &Fault) -> String {
    let file = match flow {
        Some(flow) => folder.join("flows").join(format!("{flow}.toml")),
        None => folder.join(TEXT),
    };
    match (line, column) {
        (Some(line), Some(column)) => format!("{}:{line}:{column}: {message}", file.display()),
        _ => format!("{}: {message}", file.display()),
    }
}

fn history(page: &Page<RevisionView>, now: u64) -> Vec<String> {
    let mut table = Table::new(&["REVISION", "AGO", "BY", "WHY"]);
    for RevisionView { revision, at, by, note, is_of_files } in &page.items {
        let why = if *is_of_files { "back to the files of the nodes" } else { note };
        table.add(vec![revision.to_string(), ago(now, *at), by.clone(), why.to_owned()]);
    }
    table.lines()
}
