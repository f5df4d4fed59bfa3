//! Articles and libraries over HTTP: found, read and changed.

use actix_web::{HttpResponse, web};
use schemars::JsonSchema;
use serde::Deserialize;
use tandem_protocol::error::ErrorBody;
use tandem_protocol::token::Claims;
use tandem_protocol::words::Role;
use tandem_records::knowledge::entry::{KnowledgeEntry, LibraryMove};
use tandem_records::knowledge::find::ArticlesQuery;
use tandem_records::orders::find::{OrdersQuery, Tray};

use super::{BODY, ask, enter, no_article};
use crate::body::json;
use crate::commands::require;
use crate::entries::{EditQuery, reader};
use crate::orders::{self, normalise};
use crate::page::{Page, rows};
use crate::routes::Person;
use crate::shared::Api;

/// Results of a search when nothing is said.
const FOUND: usize = 20;

/// Open orders of a caller whose words rank articles.
const ORDERS: usize = 3;

/// Which revision.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub(super) struct ArticleQuery {
    /// Its number; by default the published one, or else the latest.
    revision: Option<i64>,
}

pub(super) async fn list(
    api: web::Data<Api>,
    Person(who): Person,
    query: web::Query<ArticlesQuery>,
) -> Result<HttpResponse, ErrorBody> {
    let mut query = query.into_inner();
    // What was looked up for a caller is for those who talk to callers.
    query.caller.take_if(|_| who.role < Role::Agent);
    normalise(&api, &mut query.caller);
    let orders = open_orders(&api, &who, query.caller.clone()).await?;
    let limit = rows(query.limit.or(query.is_search().then_some(FOUND)));
    // One more tells whether there is a next page.
    let most = limit + usize::from(!query.is_search());
    let search = api.following.search(&reader(&api, false).await?);
    let found = ask(&api, who, move |asker| asker.list(&search, (&query, &orders), most)).await?;
    Ok(HttpResponse::Ok().json(Page::of(found.into_iter(), limit, |of| of.number.to_string())))
}

/// How they begin, as far as this person may know whose they are.
async fn open_orders(api: &Api, who: &Claims, phone: Option<String>) -> Result<String, ErrorBody> {
    if phone.is_none() {
        return Ok(String::new());
    }
    let (query, records) =
        (OrdersQuery { phone, tray: Tray::Open, ..Default::default() }, reader(api, false).await?);
    let open =
        orders::ask((api, who), records, move |asker, search| asker.list(search, &query, ORDERS))
            .await?;
    Ok(open.iter().flat_map(|order| order.text.chars().take(80).chain([' '])).collect())
}

pub(super) async fn detail(
    api: web::Data<Api>,
    Person(who): Person,
    number: web::Path<i64>,
    query: web::Query<ArticleQuery>,
) -> Result<HttpResponse, ErrorBody> {
    let (number, revision) = (number.into_inner(), query.revision);
    let found = ask(&api, who, move |asker| asker.detail(number, revision)).await?;
    Ok(HttpResponse::Ok().json(found.ok_or_else(|| no_article(number))?))
}

pub(super) async fn write(
    api: web::Data<Api>,
    Person(who): Person,
    query: web::Query<EditQuery>,
    payload: web::Payload,
) -> Result<HttpResponse, ErrorBody> {
    enter(&api, &who, query, KnowledgeEntry::Write(json(&who, payload, BODY).await?)).await
}

pub(super) async fn act(
    api: web::Data<Api>,
    Person(who): Person,
    number: web::Path<i64>,
    query: web::Query<EditQuery>,
    payload: web::Payload,
) -> Result<HttpResponse, ErrorBody> {
    let (number, act) = (number.into_inner(), json(&who, payload, BODY).await?);
    enter(&api, &who, query, KnowledgeEntry::Act { number, act }).await
}

pub(super) async fn libraries(
    api: web::Data<Api>,
    Person(who): Person,
) -> Result<HttpResponse, ErrorBody> {
    Ok(HttpResponse::Ok().json(ask(&api, who, |asker| asker.libraries()).await?))
}

pub(super) async fn set_library(
    api: web::Data<Api>,
    Person(who): Person,
    query: web::Query<EditQuery>,
    payload: web::Payload,
) -> Result<HttpResponse, ErrorBody> {
    require(&who, Role::Administrator)?;
    let library = json(&who, payload, (BODY.0, "a library")).await?;
    enter(&api, &who, query, KnowledgeEntry::Library(library)).await
}

pub(super) async fn close_library(
    api: web::Data<Api>,
    Person(who): Person,
    number: web::Path<i64>,
    query: web::Query<EditQuery>,
) -> Result<HttpResponse, ErrorBody> {
    require(&who, Role::Administrator)?;
    enter(&api, &who, query, KnowledgeEntry::CloseLibrary(number.into_inner())).await
}

pub(super) async fn move_folder(
    api: web::Data<Api>,
    Person(who): Person,
    query: web::Query<EditQuery>,
    folder: web::Json<LibraryMove>,
) -> Result<HttpResponse, ErrorBody> {
    enter(&api, &who, query, KnowledgeEntry::Move(folder.into_inner())).await
}
