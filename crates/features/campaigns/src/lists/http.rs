//! The routes that load lists and import do-not-call files.

use std::time::Duration;

use actix_web::web;
use rusqlite::Connection;
use schemars::JsonSchema;
use serde::Deserialize;
use tandem_api::auth::principal::Principal;
use tandem_api::auth::who::Who;
use tandem_api::data::jobs::{self, Upload};
use tandem_api::data::submit::reader;
use tandem_api::routing::answer::MaybeJob;
use tandem_api::routing::body::{self, LongJson, RawBody};
use tandem_api::routing::endpoint::{Endpoint, post};
use tandem_api::state::Api;
use tandem_protocol::error::{ErrorBody, Unavailable};
use tandem_sheets::{FileOptions, Import};
use tandem_store::Failure;
use tandem_store::jobs::NewJob;
use tokio::sync::{Mutex, MutexGuard};
use tokio::time::timeout;

use super::do_not_call_file::{self, DoNotCallImport, DoNotCallReport};
use super::job::{self, ListImport};
use super::plan::{self, LeadBody, Plan, Target};
use super::report::ListReport;
use super::{ExistingLeads, errors};
use crate::http::planned;
use crate::opt_outs::CallPurpose;
use crate::permissions::MANAGE_CAMPAIGNS;
use crate::settings::CampaignSettings;

/// Bytes of a file, and of leads as JSON. A larger body is refused.
const FILE_BYTES_MAX: usize = 64 << 20;
const JSON_BYTES_MAX: usize = 16 << 20;

const NAME_CHARACTERS_MAX: usize = 100;
const WEIGHT_MAX: u32 = 1_000;

/// How long checking a file may take, and how long a request waits for the check of another one.
const TIMEOUT: Duration = Duration::from_secs(600);

/// A checked file is in memory until it is in the log, so a node takes one at a time.
static ONE_FILE: Mutex<()> = Mutex::const_new(());

pub(crate) static ROUTES: &[Endpoint] = &[
    post(
        "/api/v1/campaigns/{campaign}/lists/import",
        "Loads a CSV or XLSX file, which is the body, as a new list of a campaign",
        &from_file,
    )
    .named("importCampaignList")
    .needs(MANAGE_CAMPAIGNS),
    post(
        "/api/v1/campaigns/{campaign}/lists",
        "Loads leads as a new list of a campaign",
        &from_json,
    )
    .named("createCampaignList")
    .needs(MANAGE_CAMPAIGNS),
    post(
        "/api/v1/campaigns/do-not-call/import",
        "Adds the numbers of a CSV or XLSX file, which is the body, to the do-not-call list",
        &import_do_not_call,
    )
    .named("importDoNotCall")
    .needs(MANAGE_CAMPAIGNS),
];

/// How to load a list.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
struct LoadListQuery {
    /// The list's name, up to 100 characters. Only a preview needs none.
    name: String,
    /// The list's share of the campaign's calls, from 1 to 1,000; 1 by default.
    weight: Option<u32>,
    /// A preview: only reports what would be loaded.
    dry_run: bool,
    /// What happens to a row whose lead the campaign already has; `skip` by default.
    existing: ExistingLeads,
    /// Also loads numbers that their country's numbering plan does not have, such as those of a test system.
    allow_unknown_numbers: bool,
    /// For a file: the country code of numbers that are written without it, such as `1`.
    country_code: String,
    #[serde(flatten)]
    options: FileOptions,
    /// Answers 202 as soon as the job has started, with the counts that are expected.
    background: bool,
    /// Different for each list, 1 to 64 bytes. A request that is repeated with the same id starts no second job.
    command: Option<String>,
}

/// How to import a do-not-call file.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
struct DoNotCallImportQuery {
    /// A preview: only reports what would be added.
    dry_run: bool,
    /// Blocks only calls with this purpose, unless a row names its own. By default all calls.
    purpose: Option<CallPurpose>,
    /// The country code of numbers that are written without it, such as `1`.
    country_code: String,
    #[serde(flatten)]
    options: FileOptions,
    /// Answers 202 as soon as the job has started, with the counts that are expected.
    background: bool,
    /// Different for each import, 1 to 64 bytes. A request that is repeated with the same id starts no second job.
    command: Option<String>,
}

/// The leads of a new list.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct LeadsBody {
    /// In the order in which they are called.
    leads: Vec<LeadBody>,
}

async fn from_file(
    api: web::Data<Api>,
    Who(who): Who,
    campaign: web::Path<i64>,
    mut query: web::Query<LoadListQuery>,
    RawBody(payload): RawBody,
) -> Result<MaybeJob<ListReport, ListReport>, ErrorBody> {
    query.0.dry_run |= query.0.options.preview;
    let settings = admit(&api, &who, *campaign, &query).await?;
    let file = body::whole(&who, payload, (FILE_BYTES_MAX, "a file")).await?;
    let (options, existing) = (query.options.clone(), query.existing);
    load(&api, &who, (*campaign, settings), query.into_inner(), move |db, target| {
        let mut file = Import::new(&file, options);
        let plan = plan::of_file(db, target, existing, &mut file);
        let (plan, file) = file.finish_query(plan)??;
        Ok(Plan { report: ListReport { file, ..plan.report }, ..plan })
    })
    .await
}

async fn from_json(
    api: web::Data<Api>,
    Who(who): Who,
    campaign: web::Path<i64>,
    mut query: web::Query<LoadListQuery>,
    payload: LongJson<LeadsBody>,
) -> Result<MaybeJob<ListReport, ListReport>, ErrorBody> {
    query.0.dry_run |= query.0.options.preview;
    let settings = admit(&api, &who, *campaign, &query).await?;
    let LeadsBody { leads } = body::json(&who, payload, (JSON_BYTES_MAX, "a list")).await?;
    let existing = query.existing;
    let check =
        move |db: &Connection, target: Target<'_>| plan::of_leads(db, target, existing, leads);
    load(&api, &who, (*campaign, settings), query.into_inner(), check).await
}

/// Checks what can be checked without the body, and returns the campaign's settings.
async fn admit(
    api: &Api,
    who: &Principal,
    campaign: i64,
    query: &LoadListQuery,
) -> Result<CampaignSettings, ErrorBody> {
    let settings = planned(api, who, campaign).await?.settings;
    check_name_and_weight(&query.name, query.weight, query.dry_run)?;
    Ok(settings)
}

/// Checks a new list's name and weight. A preview needs no name.
pub fn check_name_and_weight(
    name: &str,
    weight: Option<u32>,
    is_preview: bool,
) -> Result<(), ErrorBody> {
    let length = name.trim().chars().count();
    if length > NAME_CHARACTERS_MAX || length == 0 && !is_preview || name.contains(char::is_control)
    {
        return Err(errors::list_name_invalid(NAME_CHARACTERS_MAX));
    }
    if weight.is_some_and(|weight| !(1..=WEIGHT_MAX).contains(&weight)) {
        return Err(errors::list_weight_invalid(WEIGHT_MAX));
    }
    Ok(())
}

async fn load(
    api: &Api,
    who: &Principal,
    (campaign, settings): (i64, CampaignSettings),
    query: LoadListQuery,
    check: impl FnOnce(&Connection, Target<'_>) -> Result<Plan, Failure> + Send + 'static,
) -> Result<MaybeJob<ListReport, ListReport>, ErrorBody> {
    let country_code = country_code(&query.country_code)?;
    // Rows must not be skipped as duplicates of a list that is then cancelled.
    if !query.dry_run {
        jobs::wait_for_earlier::<ListImport>(api).await?;
    }
    let (numbering, zone) = (api.numbering(), settings.time_zone.clone());
    let allow_unknown_numbers = query.allow_unknown_numbers;
    let (alone, plan) = checked(api, move |db| {
        job::require_open(db, campaign)?;
        let (zone, numbering, country_code) = (&zone, &numbering, &country_code);
        check(db, Target { campaign, zone, numbering, country_code, allow_unknown_numbers })
    })
    .await?;
    let job = ListImport::job(campaign, query.name.trim(), query.weight.unwrap_or(1), &plan);
    let Plan { mut report, parts } = plan;
    if !query.dry_run {
        report.job = Some(start(api, who, parts, job, query.command).await?);
    }
    drop(alone);
    if let Some(job) = report.job.filter(|_| !query.background) {
        let loaded = jobs::wait::<ListImport>(api, job).await?;
        (report.list, report.counts) = (loaded.list, loaded.counts);
    }
    [report.notes, report.notes_zh] =
        report.counts.notes(&settings.time_zone, settings.needs_consent());
    Ok(answer(report.job.filter(|_| query.background), report))
}

async fn import_do_not_call(
    api: web::Data<Api>,
    Who(who): Who,
    query: web::Query<DoNotCallImportQuery>,
    RawBody(payload): RawBody,
) -> Result<MaybeJob<DoNotCallReport, DoNotCallReport>, ErrorBody> {
    let DoNotCallImportQuery { dry_run, purpose, country_code: code, options, background, command } =
        query.into_inner();
    let dry_run = dry_run || options.preview;
    let (numbering, code) = (api.numbering(), country_code(&code)?);
    let file = body::whole(&who, payload, (FILE_BYTES_MAX, "a file")).await?;
    let (alone, (mut report, parts)) = checked(&api, move |db| {
        let mut file = Import::new(&file, options);
        let plan = do_not_call_file::plan(db, (&numbering, &code), purpose, &mut file);
        let ((report, parts), file) = file.finish_query(plan)??;
        Ok((DoNotCallReport { file, ..report }, parts))
    })
    .await?;
    if !dry_run {
        report.job =
            Some(start(&api, &who, parts, DoNotCallImport::job(&report.counts), command).await?);
    }
    drop(alone);
    if let Some(job) = report.job.filter(|_| !background) {
        report.counts = jobs::wait::<DoNotCallImport>(&api, job).await?;
    }
    Ok(answer(report.job.filter(|_| background), report))
}

/// The digits of a country code, or nothing. In a URL, a plus arrives as a space.
pub fn country_code(written: &str) -> Result<String, ErrorBody> {
    let code = written.trim_start_matches([' ', '+']);
    let is_code =
        code.len() <= 3 && !code.starts_with('0') && code.bytes().all(|byte| byte.is_ascii_digit());
    if is_code { Ok(code.to_owned()) } else { Err(errors::list_country_code_invalid(written)) }
}

/// Checks a file against everything that is committed, when no other file is in memory.
async fn checked<T: Send + 'static>(
    api: &Api,
    check: impl FnOnce(&Connection) -> Result<T, Failure> + Send + 'static,
) -> Result<(MutexGuard<'static, ()>, T), ErrorBody> {
    let alone = timeout(TIMEOUT, ONE_FILE.lock()).await.map_err(|_| Unavailable::Busy)?;
    let records = reader(api, true).await?;
    let checked = records.ask_within(TIMEOUT, move |db| {
        // Otherwise each of several queries for a row locks and unlocks the file.
        let _snapshot = tandem_store::snapshot(db)?;
        match check(db) {
            Ok(checked) => Ok(Ok(checked)),
            Err(Failure::Refused(error) | Failure::Noted(error)) => Ok(Err(error)),
            Err(Failure::Store(error)) => Err(error),
        }
    });
    Ok((alone, checked.await??))
}

async fn start(
    api: &Api,
    who: &Principal,
    parts: Vec<String>,
    job: NewJob,
    command: Option<String>,
) -> Result<i64, ErrorBody> {
    let mut upload = Upload::new(api, who);
    for part in parts {
        upload.add_json(part.as_bytes()).await?;
    }
    upload.start(job, command).await
}

/// 202 with the address of a job that is still running, or else 200.
fn answer<T>(running: Option<i64>, report: T) -> MaybeJob<T, T> {
    match running {
        Some(job) => MaybeJob::Started(job, Box::new(report)),
        None => MaybeJob::Done(report),
    }
}
