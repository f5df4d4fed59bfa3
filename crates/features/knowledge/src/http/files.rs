//! Files of knowledge over HTTP: pictures and attachments, documents that become articles, the archive, and samples.
//!
//! An archive that comes in lies in a file without a name beside the records, and never in memory.

use std::io::Write as _;

use actix_web::web;
use futures_util::{StreamExt as _, stream};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_api::auth::who::Who;
use tandem_api::data::attachments::{download, require_attachable, store};
use tandem_api::data::conversion::{Converted, convert};
use tandem_api::data::export::{Export, respond};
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
use crate::archive::{self, ARCHIVE_BYTES_MAX, ArchivePart, ArchiveWriter, not_written};
use crate::article::{ArticleContent, ArticleFile, BODY_BYTES_MAX, FILES_MAX};
use crate::command::{KnowledgeCommand, KnowledgeResult};
use crate::jobs::{ArticleImport, ImportCursor};
use crate::samples::{self, KnowledgeSample, KnowledgeSampled};
use crate::{Knowledge, errors};

/// Bytes of samples: some five thousand articles.
const SAMPLES: (usize, &str) = (16 << 20, "a list of samples");

/// Archives are read one at a time: each takes a processor.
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
    let index = submit::<Knowledge>(&api, Some(&who), None, &KnowledgeCommand::Export).await?;
    let export = Export::new(recorded(&api, index).await?)?;
    let pieces = stream::try_unfold(Some((api, export, ArchiveWriter::new()?)), next_piece);
    respond("application/zip", "knowledge.zip".to_owned(), pieces).await.map(Download)
}

/// An archive that is being sent; none after its end.
type Sending = Option<(web::Data<Api>, Export, ArchiveWriter)>;

async fn next_piece(sending: Sending) -> Result<Option<(Vec<u8>, Sending)>, ErrorBody> {
    let Some((api, export, mut writer)) = sending else { return Ok(None) };
    let (writer, piece) = if writer.lacks_articles() {
        export.step(writer, |db, writer| writer.add_articles(db)).await?
    } else if let Some(hash) = writer.next_file() {
        let content = attachments::read(export.records(), &api.backend.files(), &hash).await;
        let content = content.map_err(|error| {
            ErrorBody::new(error.code, format!("file {hash}: {}", error.message))
        })?;
        export.step(writer, move |_, writer| Ok(writer.add_file(&hash, &content)?)).await?
    } else {
        return Ok(Some((writer.finish()?, None)));
    };
    Ok(Some((piece, Some((api, export, writer)))))
}

pub(super) async fn import(
    api: web::Data<Api>,
    Who(who): Who,
    web::Query(query): web::Query<StartJobQuery>,
    RawBody(mut payload): RawBody,
) -> Result<MaybeJob<KnowledgeResult>, ErrorBody> {
    let folder = beside(&reader(&api, false).await?);
    let (mut file, mut bytes) =
        (blocking(move || archive::scratch(&folder)).await?.map_err(not_written)?, 0);
    while let Some(chunk) = payload.next().await {
        let chunk = chunk.map_err(|error| bad_request(&error))?;
        bytes += chunk.len() as u64;
        if bytes > ARCHIVE_BYTES_MAX {
            return Err(errors::archive_too_large(ARCHIVE_BYTES_MAX));
        }
        if api.backend.has_no_room() {
            return Err(ErrorBody::new(ErrorCode::Unavailable, "the disk is full"));
        }
        file =
            blocking(move || file.write_all(&chunk).map(|()| file)).await?.map_err(not_written)?;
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
