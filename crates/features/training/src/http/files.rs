//! Banks of questions as files over HTTP. A file comes in as a whole or not at all.

use actix_web::{HttpResponse, web};
use tandem_http::body::whole;
use tandem_http::commands::require;
use tandem_http::jobs::{self, StartJobQuery, Upload};
use tandem_http::records::{FileFormat, beside, not_written};
use tandem_http::routes::Person;
use tandem_http::shared::Api;
use tandem_http::submit::{done, reader, stage};
use tandem_protocol::error::{ErrorBody, Unavailable};
use tandem_protocol::words::Role;
use tandem_store::jobs::NewJob;
use tandem_store::sheets::{csv, workbook};
use tokio::sync::Mutex;
use tokio::task::spawn_blocking;

use super::questions;
use crate::Learning;
use crate::command::TrainingCommand;
use crate::errors;
use crate::import_job::{self, QuestionImport, STEP_QUESTIONS};
use crate::sheets;

/// Bytes of a file that comes in.
const FILE_BYTES_MAX: usize = 16 << 20;

/// The cells of a file are in memory: one at a time.
static ONE_FILE: Mutex<()> = Mutex::const_new(());

pub(super) async fn import(
    api: web::Data<Api>,
    Person(who): Person,
    bank: web::Path<i64>,
    web::Query(query): web::Query<StartJobQuery>,
    payload: web::Payload,
) -> Result<HttpResponse, ErrorBody> {
    require(&who, Role::Supervisor)?;
    let bytes = whole(&who, payload, (FILE_BYTES_MAX, "a file")).await?;
    let alone = ONE_FILE.lock().await;
    let lines = spawn_blocking(move || sheets::lines(&bytes)).await;
    let lines = lines.map_err(|_| Unavailable::Stopping)??;
    let json = serde_json::to_vec(&lines).map_err(|error| not_written(&error))?;
    if json.len() > FILE_BYTES_MAX {
        return Err(errors::question_file_too_large(FILE_BYTES_MAX));
    }
    let bank = bank.into_inner();
    if !jobs::are_available(&api).await? {
        let entry = TrainingCommand::Import { bank, file: stage(&api, &who, json).await?.hash };
        let result = done::<Learning>(&api, Some(&who), query.command, &entry).await?;
        return Ok(HttpResponse::Ok().json(result));
    }
    jobs::wait_for_earlier::<QuestionImport>(&api).await?;
    let records = reader(&api, false).await?;
    let (changes, cursor) = records.ask(move |from| import_job::plan(from, bank, lines)).await??;
    let mut upload = Upload::new(&api, &who);
    for part in changes.chunks(STEP_QUESTIONS) {
        upload.add(&part).await?;
    }
    let job = NewJob::of::<QuestionImport>("", changes.len() as i64, &cursor);
    let job = upload.start(job, query.command).await?;
    drop((json, changes, alone));
    jobs::answer::<QuestionImport>(&api, job, query.background).await
}

pub(super) async fn export(
    api: web::Data<Api>,
    Person(who): Person,
    path: web::Path<(i64, String)>,
) -> Result<HttpResponse, ErrorBody> {
    require(&who, Role::Supervisor)?;
    let format = match path.1.as_str() {
        "csv" => FileFormat::Csv,
        "xlsx" => FileFormat::Xlsx,
        _ => return Err(ErrorBody::not_found("questions are exported as csv or xlsx")),
    };
    let _alone = ONE_FILE.lock().await;
    let (questions, folder) = (questions(&api, path.0).await?, beside(&reader(&api, false).await?));
    let file = spawn_blocking(move || {
        let rows = sheets::rows(questions).into_iter();
        match format {
            FileFormat::Csv => Ok(csv(rows).into_bytes()),
            FileFormat::Xlsx => workbook::of("Questions", rows, &[], &folder),
        }
    });
    let file = file.await.map_err(|_| Unavailable::Stopping)?;
    Ok(format.answer("questions", file.map_err(|error| not_written(&error))?))
}
