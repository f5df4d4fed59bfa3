//! Knowledge over HTTP: the table of its routes. Who may do and see what is decided with the rows, in
//! [`crate`].
//!
//! Reading writes nothing to the log, so it is quick and goes on without a majority. Desks say afterwards what was
//! opened and what was not found.

mod articles;
mod files;
mod usage;

use actix_web::web;
use tandem_api::auth::principal::Principal;
use tandem_api::data::submit::{EditQuery, done, reader};
use tandem_api::routing::answer::Answer;
use tandem_api::routing::endpoint::{Endpoint, delete, get, post};
use tandem_api::routing::json::Json;
use tandem_api::state::Api;
use tandem_protocol::error::ErrorBody;

use crate::command::{KnowledgeCommand, KnowledgeResult};
use crate::permissions::{ADMINISTER_KNOWLEDGE, KNOWLEDGE};
use crate::query::Viewer;
use crate::{Knowledge, errors};

/// Bytes of a request with an article. It has to fit into one entry.
const BODY: (usize, &str) = (1_000_000, "an article");

pub(crate) static ROUTES: &[Endpoint] = &[
    get("/api/v1/articles", "Lists and finds the articles that you may see", &articles::list)
        .for_any_person(KNOWLEDGE),
    post("/api/v1/articles", "Begins an article", &articles::write).for_any_person(KNOWLEDGE),
    get(
        "/api/v1/articles/{article}",
        "An article, its history, and what you can do",
        &articles::detail,
    )
    .for_any_person(KNOWLEDGE),
    post("/api/v1/articles/{article}", "Does something with an article", &articles::act)
        .for_any_person(KNOWLEDGE),
    get(
        "/api/v1/articles/{article}/readers",
        "Who has read an article, and who has not",
        &usage::readers,
    )
    .for_any_person(KNOWLEDGE),
    get(
        "/api/v1/articles/{article}/files/{hash}",
        "A picture or attachment of an article",
        &files::file,
    )
    .for_any_person(KNOWLEDGE),
    get("/api/v1/libraries", "The libraries that you read, with their trees", &articles::libraries)
        .for_any_person(KNOWLEDGE),
    post("/api/v1/libraries", "Makes or changes a library", &articles::set_library)
        .named("saveLibrary")
        .for_any_person(KNOWLEDGE)
        .needs(ADMINISTER_KNOWLEDGE),
    delete("/api/v1/libraries/{library}", "Deletes an empty library", &articles::close_library)
        .for_any_person(KNOWLEDGE)
        .needs(ADMINISTER_KNOWLEDGE),
    post("/api/v1/knowledge/moves", "Renames or moves a folder", &articles::move_folder)
        .named("moveFolder")
        .for_any_person(KNOWLEDGE),
    get("/api/v1/knowledge/duties", "How much waits for you to read or approve", &usage::duties)
        .for_any_person(KNOWLEDGE),
    post("/api/v1/knowledge/notes", "Says what you read, sent or did not find", &usage::note)
        .for_any_person(KNOWLEDGE),
    get(
        "/api/v1/knowledge/feedback",
        "Your suggestions, and those that you may answer",
        &usage::feedback,
    )
    .for_any_person(KNOWLEDGE),
    post(
        "/api/v1/knowledge/feedback",
        "Makes a suggestion, or calls an article wrong",
        &usage::suggest,
    )
    .named("createKnowledgeFeedback")
    .for_any_person(KNOWLEDGE),
    post("/api/v1/knowledge/feedback/{number}", "Answers a suggestion", &usage::answer)
        .named("answerKnowledgeFeedback")
        .for_any_person(KNOWLEDGE),
    get(
        "/api/v1/knowledge/phrasings",
        "The questions that wait to become phrasings",
        &usage::proposals,
    )
    .for_any_person(KNOWLEDGE),
    post("/api/v1/knowledge/phrasings", "Approves or rejects a phrasing", &usage::judge)
        .named("reviewPhrasing")
        .for_any_person(KNOWLEDGE),
    get(
        "/api/v1/knowledge/candidates",
        "The articles that the bot offers for a question",
        &usage::candidates,
    )
    .for_any_person(KNOWLEDGE),
    get("/api/v1/knowledge/answers/{article}", "What the bot says of an article", &usage::said)
        .for_any_person(KNOWLEDGE),
    get(
        "/api/v1/reports/knowledge",
        "What is asked and not found, read and does not help",
        &usage::figures,
    )
    .named("getKnowledgeReport")
    .for_any_person(KNOWLEDGE),
    post(
        "/api/v1/knowledge/documents",
        "Reads an office document, PDF, scan, web page or text as the content of an article",
        &files::document,
    )
    .named("convertDocument")
    .for_any_person(KNOWLEDGE),
    get("/api/v1/knowledge/archive", "All libraries as one ZIP file", &files::export)
        .named("exportKnowledgeArchive")
        .needs(ADMINISTER_KNOWLEDGE)
        .media_types(&["application/zip"]),
    post(
        "/api/v1/knowledge/archive",
        "Takes the articles of such a file that are not here",
        &files::import,
    )
    .named("importKnowledgeArchive")
    .needs(ADMINISTER_KNOWLEDGE),
    post(
        "/api/v1/knowledge/samples",
        "Publishes articles in a public library, once for each key",
        &files::samples,
    )
    .named("createKnowledgeSamples")
    .needs(ADMINISTER_KNOWLEDGE)
    .stores_answer(),
];

/// Asks the records with somebody's rights.
async fn ask<T: Send + 'static>(
    api: &Api,
    who: Principal,
    question: impl FnOnce(&Viewer<'_>) -> rusqlite::Result<T> + Send + 'static,
) -> Result<T, ErrorBody> {
    let (records, now) = (reader(api, false).await?, api.backend.now().0 as i64);
    Ok(records.ask(move |from| question(&Viewer::new(from, (&who.agent, who.role), now)?)).await?)
}

/// Whether this person can download this file of an article.
pub(crate) async fn can_read_file(
    api: &Api,
    who: &Principal,
    number: i64,
    hash: String,
) -> Result<bool, ErrorBody> {
    Ok(ask(api, who.clone(), move |viewer| viewer.file(number, &hash)).await?.is_some())
}

/// Makes an entry, and answers what came of it.
async fn enter(
    api: &Api,
    who: &Principal,
    query: web::Query<EditQuery>,
    entry: KnowledgeCommand,
) -> Answer<KnowledgeResult> {
    Ok(Json(done::<Knowledge>(api, Some(who), query.0.command, &entry).await?))
}

fn no_article(number: i64) -> ErrorBody {
    errors::article_not_found(number)
}
