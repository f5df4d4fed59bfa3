//! Files of knowledge over HTTP: pictures and attachments, documents that become articles, the archive, and samples.
//!
//! An archive lies in a file without a name beside the records while it comes or goes, and never in memory.

use std::io::{self, Read as _, Write as _};
use std::time::Duration;

use actix_web::body::SizedStream;
use actix_web::http::header;
use actix_web::{HttpResponse, web};
use futures_util::{StreamExt as _, stream};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_api::auth::who::Who;
use tandem_api::data::attachments::{download, require_attachable, store};
use tandem_api::data::conversion::{Converted, convert};
use tandem_api::data::jobs::{self, StartJobQuery, Upload};
use tandem_api::data::records::beside;
use tandem_api::data::submit::{reader, recorded, submit};
use tandem_api::errors::bad_request;
use tandem_api::routing::answer::{Answer, Download, MaybeJob};
use tandem_api::routing::body::{LongJson, RawBody, json};
use tandem_api::routing::json::Json;
use tandem_api::state::Api;
use tandem_documents::Warning;
use tandem_host::attachments;
use tandem_protocol::error::{ErrorBody, ErrorCode, Unavailable};
use tandem_store::jobs::NewJob;
use tokio::sync::{Mutex, mpsc};
use tokio::task::spawn_blocking;

use super::{ask, no_article};
use crate::archive::{self, ARCHIVE_BYTES_MAX, ArchivePart};
use crate::article::{ArticleContent, ArticleFile, BODY_BYTES_MAX, FILES_MAX};
use crate::command::{KnowledgeCommand, KnowledgeResult};
use crate::jobs::{ArticleImport, ImportCursor};
use crate::samples::{self, KnowledgeSample, KnowledgeSampled};
use crate::{Knowledge, errors};

/// Bytes of samples: some five thousand articles.
const SAMPLES: (usize, &str) = (16 << 20, "a list of samples");

const EXPORT_TIMEOUT: Duration = Duration::from_secs(1_800);

const CHUNK_BYTES: u64 = 256 << 10;

/// Archives are made and read one at a time: each takes a processor.
static ONE_ARCHIVE: Mutex<()> = Mutex::const_new(());

/// Which file is sent.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub(super) struct KnowledgeDocumentQuery {
    /// Its name, which is the title if it has none.
    name: String,
    /// Adds `warnings` to the answer. Without it, the answer can be sent back unchanged as an article's content.
    warnings: bool,
}

/// A document as the content of an article.
#[derive(Debug, Serialize, JsonSchema)]
pub(super) struct ConvertedDocument {
    #[serde(flatten)]
    content: ArticleContent,
    /// What was left out, guessed or not read, if the request asked for it.
    #[serde(skip_serializing_if = "Option::is_none")]
    warnings: Option<Vec<Warning>>,
}

async fn blocking<T: Send + 'static>(
    work: impl FnOnce() -> T + Send + 'static,
) -> Result<T, ErrorBody> {
    Ok(spawn_blocking(work).await.map_err(|_| Unavailable::Stopping)?)
}

fn of_disk(error: impl std::fmt::Display) -> ErrorBody {
    tracing::error!(%error, "an archive of knowledge cannot be written");
    Unavailable::Store.into()
}

pub(super) async fn file(
    api: web::Data<Api>,
    Who(who): Who,
    path: web::Path<(i64, String)>,
) -> Result<Download, ErrorBody> {
    let (number, hash) = path.into_inner();
    let found = ask(&api, who, move |viewer| viewer.file(number, &hash)).await?;
    let missing =
        || ErrorBody::not_found(format!("{}, or it has no such file", no_article(number).message));
    download(&api, Some(found.ok_or_else(missing)?)).await
}

pub(super) async fn document(
    api: web::Data<Api>,
    Who(who): Who,
    query: web::Query<KnowledgeDocumentQuery>,
    RawBody(payload): RawBody,
) -> Answer<ConvertedDocument> {
    if !ask(&api, who.clone(), |viewer| Ok(viewer.may_write())).await? {
        return Err(errors::no_writable_library());
    }
    let (Converted { title, markdown: mut body, picture_count, warnings }, pictures) =
        convert(&query.name, payload).await?;
    // A picture's hash is 64 bytes longer than its number.
    if body.len() + picture_count * 64 > BODY_BYTES_MAX || picture_count > FILES_MAX {
        return Err(errors::document_too_large(BODY_BYTES_MAX, FILES_MAX));
    }
    let mut files: Vec<ArticleFile> = Vec::new();
    for place in 0..picture_count {
        let file = store(&api, &who, pictures.read(place).await?).await?;
        body = body.replace(&format!("](picture:{place})"), &format!("](file:{})", file.hash));
        if files.iter().all(|known| known.hash != file.hash) {
            let ending = file.media_type.strip_prefix("image/").unwrap_or("bin");
            files.push(ArticleFile { name: format!("{}.{ending}", place + 1), hash: file.hash });
        }
    }
    let content = ArticleContent { title, body, files, ..Default::default() };
    Ok(Json(ConvertedDocument { content, warnings: query.warnings.then_some(warnings) }))
}

pub(super) async fn export(api: web::Data<Api>, Who(who): Who) -> Result<Download, ErrorBody> {
    let _alone = ONE_ARCHIVE.lock().await;
    let index = submit::<Knowledge>(&api, Some(&who), None, &KnowledgeCommand::Export).await?;
    let records = recorded(&api, index).await?;
    let folder = beside(&records);
    let export =
        records.ask_within(EXPORT_TIMEOUT, move |from| Ok(archive::export(from, &folder))).await?;
    let mut export = export.map_err(of_disk)?;
    for hash in std::mem::take(&mut export.files) {
        let content = attachments::read(&records, &api.backend.files(), &hash).await;
        let content = content.map_err(|error| {
            ErrorBody::new(error.code, format!("file {hash}: {}", error.message))
        })?;
        export = blocking(move || export.add(&hash, &content).map(|()| export))
            .await?
            .map_err(of_disk)?;
    }
    let file = blocking(move || export.finish()).await?.map_err(of_disk)?;
    let bytes = file.metadata().map_err(of_disk)?.len();
    let chunks = stream::try_unfold(file, async |file| {
        let read = spawn_blocking(move || {
            let mut chunk = Vec::new();
            (&file).take(CHUNK_BYTES).read_to_end(&mut chunk)?;
            Ok((!chunk.is_empty()).then(|| (web::Bytes::from(chunk), file)))
        });
        read.await.map_err(io::Error::other)?
    });
    Ok(Download(
        HttpResponse::Ok()
            .content_type("application/zip")
            .insert_header((header::CONTENT_DISPOSITION, "attachment; filename=\"knowledge.zip\""))
            .body(SizedStream::<_>::new(bytes, chunks.map(|chunk: io::Result<_>| chunk))),
    ))
}

pub(super) async fn import(
    api: web::Data<Api>,
    Who(who): Who,
    web::Query(query): web::Query<StartJobQuery>,
    RawBody(mut payload): RawBody,
) -> Result<MaybeJob<KnowledgeResult>, ErrorBody> {
    let folder = beside(&reader(&api, false).await?);
    let (mut file, mut bytes) =
        (blocking(move || archive::scratch(&folder)).await?.map_err(of_disk)?, 0);
    while let Some(chunk) = payload.next().await {
        let chunk = chunk.map_err(|error| bad_request(&error))?;
        bytes += chunk.len() as u64;
        if bytes > ARCHIVE_BYTES_MAX {
            return Err(errors::archive_too_large(ARCHIVE_BYTES_MAX));
        }
        if api.backend.has_no_room() {
            return Err(ErrorBody::new(ErrorCode::Unavailable, "the disk is full"));
        }
        file = blocking(move || file.write_all(&chunk).map(|()| file)).await?.map_err(of_disk)?;
    }
    let alone = ONE_ARCHIVE.lock().await;
    let mut upload = Upload::new(&api, &who);
    let (sender, mut pieces) = mpsc::channel(1);
    let reading =
        spawn_blocking(move || archive::unpack(file, |piece| sender.blocking_send(piece).is_ok()));
    while let Some(piece) = pieces.recv().await {
        match piece {
            ArchivePart::File(content) => drop(store(&api, &who, content).await?),
            ArchivePart::Batch(batch) => upload.add_json(&batch).await?,
        }
    }
    reading.await.map_err(|_| Unavailable::Stopping)??;
    let job = NewJob::of::<ArticleImport>("", upload.parts().into(), &ImportCursor::default());
    let job = upload.start(job, query.command).await?;
    drop(alone);
    jobs::answer::<ArticleImport>(&api, job, query.background).await
}

pub(super) async fn samples(
    api: web::Data<Api>,
    Who(who): Who,
    payload: LongJson<Vec<KnowledgeSample>>,
) -> Answer<KnowledgeSampled> {
    let samples = json(&who, payload, SAMPLES).await?;
    let contents = samples.iter().flat_map(|sample| sample.zh.iter().chain(&sample.en));
    let hashes = contents.flat_map(|content| &content.files).map(|file| &file.hash);
    require_attachable(&api, &who, None, hashes).await?;
    let owner = who.agent.clone();
    let mut sampled = KnowledgeSampled::default();
    let batches = blocking(move || samples::batches(samples, &owner)).await??;
    let mut upload = Upload::new(&api, &who);
    for batch in batches {
        upload.add_json(&batch).await?;
    }
    let job = NewJob::of::<ArticleImport>("", upload.parts().into(), &ImportCursor::of_samples());
    sampled.add(jobs::wait::<ArticleImport>(&api, upload.start(job, None).await?).await?);
    Ok(Json(sampled))
}
