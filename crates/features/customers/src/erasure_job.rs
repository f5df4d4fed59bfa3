//! The job that erases a customer everywhere: in each feature, in the shared access log, and in the PostgreSQL copy.
//!
//! The job's cursor holds the person's name and addresses, and is emptied when the job ends. An erasure cannot be undone,
//! so it cannot be cancelled either.

use std::sync::Arc;

use anyhow::Context as _;
use serde::{Deserialize, Serialize};
use tandem_history::erasure::{Erasure, Position};
use tandem_host::Host;
use tandem_store::erasure::{Batch, EntryText, Erasable, ErasureReport, Reason};
use tandem_store::jobs::{self, Job, Next, Step};
use tandem_store::{Catalog, Data, DataSubject, Failure, Mentions, Transaction};

/// How long the search for the rows of one step may take. After that the step is tried again.
const SEARCH_TIMEOUT: std::time::Duration = std::time::Duration::from_secs(60);

/// The stages are stored, so every build must choose the same ones. Later features are at the end of the list, and have no rows yet.
const FEATURES_IN_VERSION_5: usize = 18;

const SHARED_CONTACT: Reason = (
    "shared-contact",
    "These customers have one of the person's numbers or addresses too. What is linked only by it may be theirs, and was kept.",
);

const NO_COPY: Reason = (
    "postgresql",
    "The node that ran the erasure has no [history] section, so no PostgreSQL copy was changed.",
);

/// What no erasure reaches.
const ALWAYS_KEPT: [Reason; 4] = [
    (
        "statistics",
        "Calls, conversations and orders stay without their content, so that reports and the audit do not change.",
    ),
    (
        "free-text",
        "Articles, and texts in other people's calls, conversations and orders, were not searched for the person.",
    ),
    (
        "disk",
        "Each node now removes the traces from its disk, including the Raft log. A node that is down does so when it returns.",
    ),
    (
        "backups",
        "Backups and exports made before now have the data. Erase the customer again after restoring such a backup.",
    ),
];

/// The job.
#[derive(Debug)]
pub(crate) struct CustomerErasure;

/// Who is erased, and how far the job is.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Cursor {
    subject: DataSubject,
    /// The present stage, and those that follow.
    stages: Vec<Stage>,
    position: Position,
    report: ErasureReport,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
enum Stage {
    Feature(String),
    AccessLog(EntryText),
    Copy,
}

/// What the job leader has found for one step.
#[derive(Debug, Serialize, Deserialize)]
struct Prepared {
    batch: Batch,
    next: Option<Position>,
}

/// Starts the erasure, unless one of this customer is running. `shared_with` are the customers who have one of their contacts.
pub(crate) fn start(
    tx: &Transaction<'_>,
    subject: DataSubject,
    shared_with: Vec<String>,
) -> Result<i64, Failure> {
    let running = jobs::unfinished(tx.db, CustomerErasure::KIND)?;
    if let Some(job) = running.iter().find(|job| job.view.about == subject.customer) {
        return Ok(job.view.id);
    }
    let known = if tx.version()? >= 6 { usize::MAX } else { FEATURES_IN_VERSION_5 };
    let features =
        tx.catalog.features().iter().take(known).map(|of| Stage::Feature(of.name().to_owned()));
    let shared =
        [Stage::AccessLog(EntryText::About), Stage::AccessLog(EntryText::Error), Stage::Copy];
    let mut report = ErasureReport::default();
    shared_with.into_iter().for_each(|other| report.keep(SHARED_CONTACT, Some(other)));
    let cursor =
        Cursor { subject, stages: features.chain(shared).collect(), position: (0, 0), report };
    tx.start_job::<CustomerErasure>(&cursor.subject.customer, cursor.stages.len() as i64, &cursor)
}

fn feature(catalog: &Catalog, name: &str) -> Option<&'static dyn Data> {
    catalog.features().iter().copied().find(|feature| feature.name() == name)
}

impl Job for CustomerErasure {
    const KIND: &str = "customer-erasure";
    const CAN_CANCEL: bool = false;
    type Cursor = Cursor;
    type Output = ErasureReport;

    fn step(
        tx: &Transaction<'_>,
        step: &mut Step<'_>,
        cursor: &mut Cursor,
    ) -> Result<Next<ErasureReport>, Failure> {
        let Prepared { batch, next } = serde_json::from_slice(step.prepared)
            .map_err(|error| rusqlite::Error::ToSqlConversionFailure(error.into()))?;
        let report = &mut cursor.report;
        match &cursor.stages[0] {
            Stage::Feature(name) => {
                feature(tx.catalog, name)
                    .ok_or_else(jobs::errors::jobs_need_upgrade)?
                    .erase(tx, &batch, report)?;
            }
            Stage::AccessLog(text) => text.erase(tx, &batch, report)?,
            Stage::Copy if batch.read()? => {
                report.count("postgresql-copies", next.is_none().into());
            }
            Stage::Copy => report.keep(NO_COPY, None),
        }
        cursor.position = next.unwrap_or_default();
        if next.is_none() {
            cursor.stages.remove(0);
            step.done += 1;
        }
        if !cursor.stages.is_empty() {
            return Ok(Next::Continue);
        }
        tx.request_purge()?;
        ALWAYS_KEPT.into_iter().for_each(|reason| report.keep(reason, None));
        Ok(Next::Done(std::mem::take(report)))
    }
}

/// Runs on the job leader before each step: finds the next rows, and has the centre delete what belongs to them.
pub(crate) async fn prepare(node: Arc<dyn Host>, cursor: Cursor) -> anyhow::Result<Vec<u8>> {
    let Cursor { subject, stages, position, .. } = cursor;
    let (stage, catalog) =
        (stages.into_iter().next().context("no stage is left")?, node.features().catalog.clone());
    // Waits until the rows have everything that this node has applied.
    node.ask(|_| Ok(())).await?;
    let found = match stage {
        Stage::Feature(name) => {
            let feature =
                feature(&catalog, &name).with_context(|| format!("there is no feature {name}"))?;
            node.records()
                .ask_within(SEARCH_TIMEOUT, move |db| feature.erasable(db, &subject, position.1))
                .await?
        }
        Stage::AccessLog(text) => {
            node.records()
                .ask_within(SEARCH_TIMEOUT, move |db| text.erasable(db, &subject, position.1))
                .await?
        }
        Stage::Copy => {
            let prepared = erase_copy(&*node, subject, position).await.map_err(|error| {
                anyhow::anyhow!(
                    "the erasure waits for PostgreSQL, and tries again by itself: {error:#}"
                )
            })?;
            return Ok(serde_json::to_vec(&prepared)?);
        }
    };
    let Erasable { batch, commands, next } = found;
    for command in &commands {
        node.propose(command).await?.reply?;
    }
    Ok(serde_json::to_vec(&Prepared { batch, next: next.map(|after| (0, after)) })?)
}

/// The batch says whether there is a copy.
async fn erase_copy(
    node: &dyn Host,
    subject: DataSubject,
    position: Position,
) -> anyhow::Result<Prepared> {
    node.erase_archived_calls().await?;
    let Some(copy) = node.history() else {
        return Ok(Prepared { batch: Batch::of(&false), next: None });
    };
    let mentions = Mentions::of(&subject);
    let erasure = Erasure {
        pseudonyms: subject
            .pseudonyms()
            .map(|(number, pseudonym)| (number.to_owned(), pseudonym))
            .collect(),
        customer: subject.customer,
        addresses: subject.addresses.into_iter().collect(),
        through: node
            .ask(|db| db.query_row("SELECT max(log_index) FROM entry", [], |row| row.get(0)))
            .await?,
    };
    let next =
        copy.erase(&erasure, |text, is_search| mentions.are_in(text, is_search), position).await?;
    Ok(Prepared { batch: Batch::of(&true), next })
}
