//! Articles and libraries over HTTP: found, read and changed.

use actix_web::web;
use schemars::JsonSchema;
use serde::Deserialize;
use tandem_api::auth::level::Level as _;
use tandem_api::auth::who::Who;
use tandem_api::data::attachments::require_attachable;
use tandem_api::data::records::normalise;
use tandem_api::data::submit::{EditQuery, reader};
use tandem_api::routing::answer::Answer;
use tandem_api::routing::body::{LongJson, json};
use tandem_api::routing::json::Json;
use tandem_api::routing::page::{Page, rows};
use tandem_api::state::Api;
use tandem_store::Rules as _;

use super::{BODY, ask, enter, no_article};
use crate::Knowledge;
use crate::command::{ArticleAct, ArticleDraft, KnowledgeCommand, KnowledgeResult, LibraryMove};
use crate::library::Library;
use crate::permissions::WRITE_KNOWLEDGE;
use crate::query::{ArticleDetail, ArticleItem, ArticlesQuery, LibraryView};

/// Results of a search when nothing is said.
const FOUND: usize = 20;

/// Which revision.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub(super) struct ArticleQuery {
    /// Its number; by default the published one, or else the latest.
    revision: Option<i64>,
}

pub(super) async fn list(
    api: web::Data<Api>,
    Who(who): Who,
    query: web::Query<ArticlesQuery>,
) -> Answer<Page<ArticleItem>> {
    let mut query = query.into_inner();
    // What was looked up for a caller is for those who talk to callers.
    query.caller.take_if(|_| !who.role.has(WRITE_KNOWLEDGE));
    normalise(&api, &mut query.caller);
    let mut topics = String::new();
    if let Some(phone) = &query.caller {
        for feature in api.config.features.0 {
            topics += &feature.topics(&api, &who.in_area(feature.area()), phone).await?;
        }
    }
    let limit = rows(query.limit.or(query.is_search().then_some(FOUND)));
    // One more tells whether there is a next page.
    let most = limit + usize::from(!query.is_search());
    let search = api.following.search(&reader(&api, false).await?);
    let found = ask(&api, who, move |viewer| viewer.list(&search, (&query, &topics), most)).await?;
    Ok(Json(Page::of(found.into_iter(), limit, |of| of.number.to_string())))
}

pub(super) async fn detail(
    api: web::Data<Api>,
    Who(who): Who,
    number: web::Path<i64>,
    query: web::Query<ArticleQuery>,
) -> Answer<ArticleDetail> {
    let (number, revision) = (number.into_inner(), query.revision);
    let found = ask(&api, who, move |viewer| viewer.detail(number, revision)).await?;
    Ok(Json(found.ok_or_else(|| no_article(number))?))
}

pub(super) async fn write(
    api: web::Data<Api>,
    Who(who): Who,
    query: web::Query<EditQuery>,
    payload: LongJson<Box<ArticleDraft>>,
) -> Answer<KnowledgeResult> {
    let draft = json(&who, payload, BODY).await?;
    require_attachable(&api, &who, None, draft.content.files.iter().map(|file| &file.hash)).await?;
    enter(&api, &who, query, KnowledgeCommand::Write(draft)).await
}

pub(super) async fn act(
    api: web::Data<Api>,
    Who(who): Who,
    number: web::Path<i64>,
    query: web::Query<EditQuery>,
    payload: LongJson<Box<ArticleAct>>,
) -> Answer<KnowledgeResult> {
    let (number, act) = (number.into_inner(), json(&who, payload, BODY).await?);
    let hashes = act.content.iter().flat_map(|content| &content.files).map(|file| &file.hash);
    require_attachable(&api, &who, Some((Knowledge::NAME, number)), hashes).await?;
    enter(&api, &who, query, KnowledgeCommand::Act { number, act }).await
}

pub(super) async fn libraries(api: web::Data<Api>, Who(who): Who) -> Answer<Vec<LibraryView>> {
    Ok(Json(ask(&api, who, |viewer| viewer.libraries()).await?))
}

pub(super) async fn set_library(
    api: web::Data<Api>,
    Who(who): Who,
    query: web::Query<EditQuery>,
    payload: LongJson<Box<Library>>,
) -> Answer<KnowledgeResult> {
    let library = json(&who, payload, (BODY.0, "a library")).await?;
    enter(&api, &who, query, KnowledgeCommand::Library(library)).await
}

pub(super) async fn close_library(
    api: web::Data<Api>,
    Who(who): Who,
    number: web::Path<i64>,
    query: web::Query<EditQuery>,
) -> Answer<KnowledgeResult> {
    enter(&api, &who, query, KnowledgeCommand::CloseLibrary(number.into_inner())).await
}

pub(super) async fn move_folder(
    api: web::Data<Api>,
    Who(who): Who,
    query: web::Query<EditQuery>,
    folder: Json<LibraryMove>,
) -> Answer<KnowledgeResult> {
    let answer = enter(&api, &who, query, KnowledgeCommand::Move(folder.into_inner())).await?;
    tandem_api::data::jobs::wait_for_earlier::<crate::jobs::FolderMove>(&api).await?;
    Ok(answer)
}
