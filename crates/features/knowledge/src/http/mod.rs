//! Knowledge over HTTP: the table of its routes. Who may do and see what is decided with the rows, in
//! [`crate`].
//!
//! Reading writes nothing to the log, so it is quick and goes on without a majority. Desks say afterwards what was
//! opened and what was not found.

mod articles;
mod files;
mod usage;

use actix_web::{HttpResponse, web};
use tandem_http::endpoint::{Area, Content, Endpoint, Permission, delete, get, post};
use tandem_http::page::Page;
use tandem_http::principal::Principal;
use tandem_http::shared::Api;
use tandem_http::submit::{EditQuery, done, reader};
use tandem_protocol::error::ErrorBody;

use crate::Knowledge;
use crate::bot::{BotAnswer, Candidate};
use crate::command::{
    ArticleAct, ArticleDraft, BotVerdict, KnowledgeCommand, KnowledgeNote, KnowledgeResult,
    KnowledgeSuggestion, LibraryMove,
};
use crate::errors;
use crate::library::Library;
use crate::query::{ArticleDetail, ArticleItem, ArticlesQuery, LibraryView, Viewer};
use crate::reports::{
    ArticleReader, BotProposal, KnowledgeDuties, KnowledgeFeedback, KnowledgeFigures,
};
use crate::samples::{KnowledgeSample, KnowledgeSampled};

/// Bytes of a request with an article. It has to fit into one entry.
const BODY: (usize, &str) = (1_000_000, "an article");

/// A route for any person that makes an entry.
const fn edit(route: Endpoint) -> Endpoint {
    route
        .for_any_person(Area::Knowledge)
        .asks(|schemas| schemas.subschema_for::<EditQuery>())
        .gives(Content::Json(|schemas| schemas.subschema_for::<KnowledgeResult>()))
}

pub(crate) const ROUTES: &[Endpoint] = &[
    get("/api/v1/articles", "Lists and finds the articles that you may see", || {
        web::get().to(articles::list)
    })
    .for_any_person(Area::Knowledge)
    .asks(|schemas| schemas.subschema_for::<ArticlesQuery>())
    .gives(Content::Json(|schemas| schemas.subschema_for::<Page<ArticleItem>>())),
    edit(post("/api/v1/articles", "Begins an article", || web::post().to(articles::write)))
        .takes(|schemas| schemas.subschema_for::<ArticleDraft>()),
    get("/api/v1/articles/{article}", "An article, its history, and what you can do", || {
        web::get().to(articles::detail)
    })
    .with_integers(&["article"])
    .for_any_person(Area::Knowledge)
    .asks(|schemas| schemas.subschema_for::<articles::ArticleQuery>())
    .gives(Content::Json(|schemas| schemas.subschema_for::<ArticleDetail>())),
    edit(
        post("/api/v1/articles/{article}", "Does something with an article", || {
            web::post().to(articles::act)
        })
        .with_integers(&["article"]),
    )
    .takes(|schemas| schemas.subschema_for::<ArticleAct>()),
    get("/api/v1/articles/{article}/readers", "Who has read an article, and who has not", || {
        web::get().to(usage::readers)
    })
    .with_integers(&["article"])
    .for_any_person(Area::Knowledge)
    .gives(Content::Json(|schemas| schemas.subschema_for::<Vec<ArticleReader>>())),
    get("/api/v1/articles/{article}/files/{hash}", "A picture or attachment of an article", || {
        web::get().to(files::file)
    })
    .with_integers(&["article"])
    .for_any_person(Area::Knowledge)
    .gives(Content::File),
    get("/api/v1/libraries", "The libraries that you read, with their trees", || {
        web::get().to(articles::libraries)
    })
    .for_any_person(Area::Knowledge)
    .gives(Content::Json(|schemas| schemas.subschema_for::<Vec<LibraryView>>())),
    edit(
        post("/api/v1/libraries", "Makes or changes a library", || {
            web::post().to(articles::set_library)
        })
        .named("saveLibrary"),
    )
    .needs(Permission::AdministerKnowledge)
    .takes(|schemas| schemas.subschema_for::<Library>()),
    edit(
        delete("/api/v1/libraries/{library}", "Deletes an empty library", || {
            web::delete().to(articles::close_library)
        })
        .with_integers(&["library"]),
    )
    .needs(Permission::AdministerKnowledge),
    edit(
        post("/api/v1/knowledge/moves", "Renames or moves a folder", || {
            web::post().to(articles::move_folder)
        })
        .named("moveFolder"),
    )
    .takes(|schemas| schemas.subschema_for::<LibraryMove>()),
    get("/api/v1/knowledge/duties", "How much waits for you to read or approve", || {
        web::get().to(usage::duties)
    })
    .for_any_person(Area::Knowledge)
    .gives(Content::Json(|schemas| schemas.subschema_for::<KnowledgeDuties>())),
    edit(post("/api/v1/knowledge/notes", "Says what you read, sent or did not find", || {
        web::post().to(usage::note)
    }))
    .takes(|schemas| schemas.subschema_for::<KnowledgeNote>()),
    get("/api/v1/knowledge/feedback", "Your suggestions, and those that you may answer", || {
        web::get().to(usage::feedback)
    })
    .for_any_person(Area::Knowledge)
    .asks(|schemas| schemas.subschema_for::<usage::KnowledgeFeedbackQuery>())
    .gives(Content::Json(|schemas| schemas.subschema_for::<Page<KnowledgeFeedback>>())),
    edit(
        post("/api/v1/knowledge/feedback", "Makes a suggestion, or calls an article wrong", || {
            web::post().to(usage::suggest)
        })
        .named("createKnowledgeFeedback"),
    )
    .takes(|schemas| schemas.subschema_for::<KnowledgeSuggestion>()),
    edit(
        post("/api/v1/knowledge/feedback/{number}", "Answers a suggestion", || {
            web::post().to(usage::answer)
        })
        .named("answerKnowledgeFeedback")
        .with_integers(&["number"]),
    )
    .takes(|schemas| schemas.subschema_for::<usage::KnowledgeAnswer>()),
    get("/api/v1/knowledge/phrasings", "The questions that wait to become phrasings", || {
        web::get().to(usage::proposals)
    })
    .for_any_person(Area::Knowledge)
    .gives(Content::Json(|schemas| schemas.subschema_for::<Vec<BotProposal>>())),
    edit(
        post("/api/v1/knowledge/phrasings", "Approves or rejects a phrasing", || {
            web::post().to(usage::judge)
        })
        .named("reviewPhrasing"),
    )
    .takes(|schemas| schemas.subschema_for::<BotVerdict>()),
    get("/api/v1/knowledge/candidates", "The articles that the bot offers for a question", || {
        web::get().to(usage::candidates)
    })
    .for_any_person(Area::Knowledge)
    .asks(|schemas| schemas.subschema_for::<usage::BotQuery>())
    .gives(Content::Json(|schemas| schemas.subschema_for::<Vec<Candidate>>())),
    get("/api/v1/knowledge/answers/{article}", "What the bot says of an article", || {
        web::get().to(usage::said)
    })
    .with_integers(&["article"])
    .for_any_person(Area::Knowledge)
    .gives(Content::Json(|schemas| schemas.subschema_for::<BotAnswer>())),
    get("/api/v1/reports/knowledge", "What is asked and not found, read and does not help", || {
        web::get().to(usage::figures)
    })
    .named("getKnowledgeReport")
    .for_any_person(Area::Knowledge)
    .asks(|schemas| schemas.subschema_for::<usage::KnowledgeFiguresQuery>())
    .gives(Content::Json(|schemas| schemas.subschema_for::<KnowledgeFigures>())),
    post(
        "/api/v1/knowledge/documents",
        "Reads an office document, PDF, scan, web page or text as the content of an article",
        || web::post().to(files::document),
    )
    .named("convertDocument")
    .takes_file()
    .for_any_person(Area::Knowledge)
    .asks(|schemas| schemas.subschema_for::<files::KnowledgeDocumentQuery>())
    .gives(Content::Json(|schemas| schemas.subschema_for::<files::ConvertedDocument>())),
    get("/api/v1/knowledge/archive", "All libraries as one ZIP file", || {
        web::get().to(files::export)
    })
    .named("exportKnowledgeArchive")
    .needs(Permission::AdministerKnowledge)
    .gives(Content::Download(&["application/zip"])),
    post(
        "/api/v1/knowledge/archive",
        "Takes the articles of such a file that are not here",
        || web::post().to(files::import),
    )
    .named("importKnowledgeArchive")
    .takes_file()
    .needs(Permission::AdministerKnowledge)
    .asks(|schemas| schemas.subschema_for::<tandem_http::jobs::StartJobQuery>())
    .gives(Content::Json(|schemas| schemas.subschema_for::<KnowledgeResult>())),
    post(
        "/api/v1/knowledge/samples",
        "Publishes articles in a public library, once for each key",
        || web::post().to(files::samples),
    )
    .named("createKnowledgeSamples")
    .needs(Permission::AdministerKnowledge)
    .takes(|schemas| schemas.subschema_for::<Vec<KnowledgeSample>>())
    .gives(Content::Json(|schemas| schemas.subschema_for::<KnowledgeSampled>())),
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
) -> Result<HttpResponse, ErrorBody> {
    Ok(HttpResponse::Ok().json(done::<Knowledge>(api, Some(who), query.0.command, &entry).await?))
}

fn no_article(number: i64) -> ErrorBody {
    errors::article_not_found(number)
}
