//! Banks of questions as files over HTTP. A file comes in as a whole or not at all.

use actix_web::web;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_api::auth::who::Who;
use tandem_api::data::export::Table;
use tandem_api::data::jobs::{self, Upload};
use tandem_api::data::records::not_written;
use tandem_api::data::submit::reader;
use tandem_api::routing::answer::{MaybeJob, Sheet};
use tandem_api::routing::body::{RawBody, whole};
use tandem_api::state::Api;
use tandem_protocol::error::{ErrorBody, Unavailable};
use tandem_sheets::{FileOptions, FileReport, Import};
use tandem_store::jobs::NewJob;
use tandem_store::sheets::{Format, InMemory};
use tokio::sync::Mutex;
use tokio::task::spawn_blocking;

use super::questions;
use crate::command::LearningResult;
use crate::import_job::{self, QuestionImport, STEP_QUESTIONS};
use crate::{errors, sheets};

/// Bytes of a file that comes in.
const FILE_BYTES_MAX: usize = 16 << 20;

/// The cells of a file are in memory: one at a time.
static ONE_FILE: Mutex<()> = Mutex::const_new(());

/// How to import a file of questions.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(default)]
pub(super) struct QuestionImportQuery {
    #[serde(flatten)]
    options: FileOptions,
    /// Answers 202 with the job as soon as it has started, instead of waiting for the result.
    background: bool,
    /// Different for each import, 1 to 64 bytes. A request that is repeated with the same id starts no second job.
    command: Option<String>,
}

/// The result of an import of questions, or its preview.
#[derive(Debug, Serialize, JsonSchema)]
pub(super) struct QuestionsImported {
    #[serde(flatten)]
    result: LearningResult,
    /// The result for each sheet, column and row.
    file: FileReport,
}

pub(super) async fn import(
    api: web::Data<Api>,
    Who(who): Who,
    bank: web::Path<i64>,
    web::Query(query): web::Query<QuestionImportQuery>,
    RawBody(payload): RawBody,
) -> Result<MaybeJob<QuestionsImported>, ErrorBody> {
    let bytes = whole(&who, payload, (FILE_BYTES_MAX, "a file")).await?;
    let alone = ONE_FILE.lock().await;
    let is_preview = query.options.preview;
    let read = spawn_blocking(move || {
        let mut file = Import::new(&bytes, query.options);
        let lines = sheets::lines(&mut file);
        file.finish(lines)
    });
    let (lines, file) = read.await.map_err(|_| Unavailable::Stopping)??;
    let answer = |result| Ok(MaybeJob::Done(QuestionsImported { result, file }));
    let json = serde_json::to_vec(&lines).map_err(|error| not_written(&error))?;
    if json.len() > FILE_BYTES_MAX {
        return Err(errors::question_file_too_large(FILE_BYTES_MAX));
    }
    let bank = bank.into_inner();
    jobs::wait_for_earlier::<QuestionImport>(&api).await?;
    let records = reader(&api, false).await?;
    let (changes, cursor) = records.ask(move |from| import_job::plan(from, bank, lines)).await??;
    if is_preview {
        return answer(cursor.result);
    }
    let mut upload = Upload::new(&api, &who);
    for part in changes.chunks(STEP_QUESTIONS) {
        upload.add(&part).await?;
    }
    let job = NewJob::of::<QuestionImport>("", changes.len() as i64, &cursor);
    let job = upload.start(job, query.command).await?;
    drop((json, changes, alone));
    if query.background {
        return jobs::accepted(&api, job).await;
    }
    answer(jobs::wait::<QuestionImport>(&api, job).await?)
}

pub(super) async fn export(
    api: web::Data<Api>,
    path: web::Path<(i64, String)>,
) -> Result<Sheet, ErrorBody> {
    let format = match path.1.as_str() {
        "csv" => Format::Csv,
        "xlsx" => Format::Xlsx,
        _ => return Err(ErrorBody::not_found("questions are exported as csv or xlsx")),
    };
    let rows = InMemory::new("Questions", sheets::rows(questions(&api, path.0).await?));
    Table::survey(reader(&api, false).await?, Box::new(rows)).await?.send(format, "questions").await
}
