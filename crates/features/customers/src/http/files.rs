//! Tables of customers over HTTP: a file comes in as a whole or not at all, and goes out.

use std::time::Duration;

use actix_web::web;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_api::auth::principal::Principal;
use tandem_api::auth::who::Who;
use tandem_api::data::export::Table;
use tandem_api::data::jobs::{self, Upload};
use tandem_api::data::records::FileFormat;
use tandem_api::data::submit::reader;
use tandem_api::routing::answer::{MaybeJob, Sheet};
use tandem_api::routing::body::{RawBody, whole};
use tandem_api::state::Api;
use tandem_center::CustomerId;
use tandem_protocol::customer::CustomerBody;
use tandem_protocol::error::{ErrorBody, Unavailable};
use tandem_sheets::{FileOptions, FileReport, Import};
use tandem_store::jobs::NewJob;
use tokio::time::timeout;

use super::{defined_fields, note};
use crate::command::Reading;
use crate::export::CustomerExport;
use crate::import::{self, ColumnUse, FirstRow};
use crate::import_job::CustomerImport;

/// Bytes of a file. A hundred thousand customers have about ten million.
const FILE_BYTES_MAX: usize = 32 << 20;

/// How long reading a file and comparing it may take, and how long writing it.
const TIMEOUT: Duration = Duration::from_secs(120);

/// The customers of a file are in memory while they are compared: one at a time.
static ONE_FILE: tokio::sync::Mutex<()> = tokio::sync::Mutex::const_new(());

/// How to import a file.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub(super) struct ImportQuery {
    #[serde(flatten)]
    options: FileOptions,
    /// Only shows what would be imported, and how each column would be used. Nothing is changed.
    dry_run: bool,
    /// If some rows have errors, imports the others and returns the bad ones. Without it, nothing
    /// is imported then.
    skip_bad: bool,
    /// As for an edit.
    command: Option<String>,
    /// Answers 202 with the job as soon as it has started, instead of waiting for the result. It is
    /// ignored in a dry run.
    background: bool,
}

/// The result of an import, or of a dry run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Imported {
    /// Customers that are new.
    pub added: u32,
    /// Existing customers that changed.
    pub changed: u32,
    /// Existing customers that are the same in the file.
    pub unchanged: u32,
    /// How many existing customers were found by a number or an address, and not by id or account.
    #[serde(default)]
    pub by_number: u32,
    /// Rows that were skipped because they are duplicates that were merged into another customer.
    #[serde(default)]
    pub merged: u32,
    /// Rows that were skipped because an earlier row has their name and contacts, although their other cells differ.
    /// They also count as `unchanged`.
    #[serde(default)]
    pub repeated: u32,
    /// The lines of the first 20 of those rows.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub repeated_lines: Vec<usize>,
    /// How each column was used.
    #[serde(default)]
    pub columns: Vec<ColumnUse>,
    /// Rows with errors.
    #[serde(default)]
    pub refused: u32,
    /// The first 20 errors.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub problems: Vec<String>,
    /// The rows with errors as a CSV file, with the error in the first column: correct them and
    /// import this file.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub to_mend: Option<String>,
    /// In a dry run: the first customers of the file as they would be.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub first: Vec<FirstView>,
    /// The result for each sheet, column and row.
    #[serde(default)]
    pub file: FileReport,
}

/// A customer as they would be after the import.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct FirstView {
    /// The line of the file.
    pub line: usize,
    /// The present name of the customer, if they exist.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub before: Option<String>,
    /// The customer after the import.
    pub customer: CustomerBody,
}

pub(super) async fn imported(
    api: web::Data<Api>,
    who: Who,
    query: web::Query<ImportQuery>,
    RawBody(payload): RawBody,
) -> Result<MaybeJob<Imported>, ErrorBody> {
    let bytes = whole(&who.0, payload, (FILE_BYTES_MAX, "a file")).await?;
    // Not before: how long that takes is up to whoever sends it.
    let alone = timeout(TIMEOUT, ONE_FILE.lock()).await.map_err(|_| Unavailable::Busy)?;
    let ImportQuery { options, dry_run, skip_bad, command, background } = query.into_inner();
    let dry_run = dry_run || options.preview;
    if !dry_run {
        jobs::wait_for_earlier::<CustomerImport>(&api).await?;
    }
    // Compared with everything that is committed: else it would be refused in the end.
    let reader = reader(&api, true).await?;
    let (numbering, defined) = (api.numbering(), defined_fields(&api));
    let plan = reader.ask_within(TIMEOUT, move |from| {
        let mut file = Import::new(&bytes, options);
        let plan =
            import::plan(from, &mut file, &numbering, &defined, || CustomerId(rand::random()));
        let valid = if skip_bad || dry_run { Ok(()) } else { file.require_valid() };
        file.finish_query(plan.and_then(|plan| Ok(valid.map(|()| plan)?)))
    });
    let (plan, file) = plan.await??;
    let mut result = Imported::of(&plan, file);
    if dry_run {
        result.first = plan.first.into_iter().map(Into::into).collect();
        return Ok(MaybeJob::Done(result));
    }
    let job = start_job(&api, &who.0, plan, command).await?;
    drop(alone);
    if background {
        return jobs::accepted(&api, job).await;
    }
    let counts = jobs::wait::<CustomerImport>(&api, job).await?;
    (result.added, result.changed) = (counts.added, counts.changed);
    Ok(MaybeJob::Done(result))
}

async fn start_job(
    api: &Api,
    who: &Principal,
    plan: import::Plan,
    command: Option<String>,
) -> Result<i64, ErrorBody> {
    let (parts, total, cursor) = CustomerImport::input(&plan);
    let mut upload = Upload::new(api, who);
    for part in parts {
        upload.add(&part).await?;
    }
    upload.start(NewJob::of::<CustomerImport>("", total, &cursor), command).await
}

impl Imported {
    /// What a plan comes to, if nobody edits a customer meanwhile.
    fn of(plan: &import::Plan, file: FileReport) -> Self {
        let columns = file
            .sheets
            .iter()
            .filter(|sheet| sheet.is_read)
            .flat_map(|sheet| &sheet.columns)
            .filter(|of| !of.heading.is_empty());
        let count = |of: usize| u32::try_from(of).unwrap_or(u32::MAX);
        let added = plan.customers.iter().filter(|(_, version)| *version == 0).count();
        Self {
            added: count(added),
            changed: count(plan.customers.len() - added),
            unchanged: plan.unchanged,
            by_number: plan.by_number,
            merged: plan.merged,
            repeated: count(plan.repeated.len()),
            repeated_lines: plan.repeated.iter().take(import::PROBLEMS_MAX).copied().collect(),
            columns: columns
                .map(|of| ColumnUse { heading: of.heading.clone(), becomes: of.meaning.into() })
                .collect(),
            refused: plan.refused,
            problems: plan.problems.clone(),
            to_mend: plan.rejects.csv(),
            file,
            first: Vec::new(),
        }
    }
}

impl From<FirstRow> for FirstView {
    fn from(FirstRow { line, before, customer }: FirstRow) -> Self {
        Self { line, before, customer: customer.into() }
    }
}

/// The kind of file to export.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub(super) struct CustomersExportQuery {
    /// CSV by default.
    format: FileFormat,
}

pub(super) async fn exported(
    api: web::Data<Api>,
    who: Who,
    query: web::Query<CustomersExportQuery>,
) -> Result<Sheet, ErrorBody> {
    note(&api, &who.0, Reading::Export, "").await?;
    let customers = Box::new(CustomerExport::new(defined_fields(&api)));
    let table = Table::survey(reader(&api, false).await?, customers).await?;
    table.send(query.format.into(), "customers").await
}
