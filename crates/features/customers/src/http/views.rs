//! The routes that ask every feature: a customer's timeline, the export of their data, and the search.
//!
//! Each request is written into the customers' access log before it is answered.

use actix_web::http::header;
use actix_web::{HttpResponse, web};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_center::CustomerId;
use tandem_http::endpoint::{Area, Content, Endpoint, Permission, get};
use tandem_http::overview::{requester, requesters};
use tandem_http::page::{Page, rows};
use tandem_http::records::{dial_plan, reader};
use tandem_http::routes::Who;
use tandem_http::shared::Api;
use tandem_protocol::error::ErrorBody;
use tandem_store::PersonalData;
use tandem_store::views::{SearchHit, SearchQuery, TimelineItem};

use super::note;
use crate::command::Reading;
use crate::subject;
use crate::timeline::Timelines;

/// Hits of each feature, by default and at most.
const HITS: usize = 5;
const HITS_MAX: usize = 50;

/// Characters of a search.
const SEARCH_CHARACTERS_MAX: usize = 200;

/// How long an export may take.
const EXPORT_TIMEOUT: std::time::Duration = std::time::Duration::from_secs(60);

pub(crate) const ROUTES: &[Endpoint] = &[
    get(
        "/api/v1/customers/{id}/timeline",
        "A customer's calls, conversations and work orders, the newest first",
        || web::get().to(timeline),
    )
    .needs(Permission::EditCustomers)
    .asks(|schemas| schemas.subschema_for::<TimelinePageQuery>())
    .gives(Content::Json(|schemas| schemas.subschema_for::<Page<TimelineItem>>())),
    get(
        "/api/v1/customers/{id}/personal-data",
        "Everything that is stored about a customer",
        || web::get().to(export),
    )
    .needs(Permission::EraseData)
    .gives(Content::Json(|schemas| schemas.subschema_for::<PersonalDataExport>())),
    get("/api/v1/search", "Searches all features", || web::get().to(search))
        .named("searchEverything")
        .for_any_person(Area::Customers)
        .asks(|schemas| schemas.subschema_for::<GlobalSearchQuery>())
        .gives(Content::Json(|schemas| schemas.subschema_for::<Vec<FeatureHits>>())),
];

tandem_protocol::errors! {
    pub(crate) customer_not_found(id): NotFound, "there is no customer {id}", "没有客户 {id}";
    timeline_cursor_invalid(): BadRequest, "invalid cursor in `after`", "`after` 中的游标无效";
    search_length_invalid(limit): BadRequest, "a search has 1 to {limit} characters", "搜索内容须为 1 至 {limit} 个字符";
}

/// Which page of a timeline.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
struct TimelinePageQuery {
    /// The number of items, 1,000 at most; 100 by default.
    limit: Option<usize>,
    /// The `next` of the previous page.
    after: Option<String>,
}

/// Everything that is stored about a customer.
#[derive(Debug, Serialize, JsonSchema)]
struct PersonalDataExport {
    /// When it was made, in Unix milliseconds.
    at: i64,
    /// The customer's numbers and addresses that another customer has too. What is linked only by them is left out.
    shared_contacts: Vec<String>,
    #[serde(flatten)]
    data: PersonalData,
}

/// What to search for.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct GlobalSearchQuery {
    /// Words, a telephone number, a mail address, or the number of an account, an order or a conversation.
    q: String,
    /// The number of hits for each feature, 50 at most; 5 by default.
    limit: Option<usize>,
}

/// What one feature has found.
#[derive(Debug, Serialize, JsonSchema)]
struct FeatureHits {
    /// The feature.
    feature: &'static str,
    /// Its hits, the best first.
    hits: Vec<SearchHit>,
    /// Whether it has more.
    has_more: bool,
}

async fn timeline(
    api: web::Data<Api>,
    Who(who): Who,
    id: web::Path<String>,
    query: web::Query<TimelinePageQuery>,
) -> Result<HttpResponse, ErrorBody> {
    let (id, limit) = (CustomerId::parse(&id)?, rows(query.limit));
    let cursor = |text: &str| {
        text.split_once('.').and_then(|(at, key)| Some((at.parse::<i64>().ok()?, key.to_owned())))
    };
    let before = query.after.as_deref().map_or(Some((i64::MAX, String::new())), cursor);
    let (at, key) = before.ok_or_else(timeline_cursor_invalid)?;
    note(&api, &who, Reading::Look, &id.to_string()).await?;
    let timelines = Timelines::of(&api, &who).await?;
    let items = reader(&api)
        .await?
        .ask(move |db| {
            let Some(subject) = timelines.customer(db, &id.to_string())? else { return Ok(None) };
            let query = timelines.query(&subject, (at, &key), limit);
            Ok(Some(query.merge(timelines.items(db, &query)?)))
        })
        .await?;
    let items = items.ok_or_else(|| customer_not_found(id))?;
    let cursor = |item: &TimelineItem| format!("{}.{}", item.at, item.position().1);
    Ok(HttpResponse::Ok().json(Page::of(items.into_iter(), limit, cursor)))
}

async fn export(
    api: web::Data<Api>,
    Who(who): Who,
    id: web::Path<String>,
) -> Result<HttpResponse, ErrorBody> {
    let id = CustomerId::parse(&id)?;
    note(&api, &who, Reading::Export, &id.to_string()).await?;
    let (requester, plan) = (requester(&api, &who).await?, dial_plan(&api).await?);
    let catalog = api.config.features.catalog();
    let export = reader(&api)
        .await?
        .ask_within(EXPORT_TIMEOUT, move |db| {
            let _snapshot = db.unchecked_transaction()?;
            let Some(mut stored) = subject::customer(db, id)? else { return Ok(None) };
            let shared = subject::take_shared(db, &mut stored.customer)?;
            let (subject, mut data) =
                (subject::of(db, &catalog, &plan, stored.customer)?, PersonalData::default());
            for feature in catalog.features() {
                feature.export(db, &subject, &requester, &mut data)?;
            }
            let shared_contacts = shared.into_iter().map(|(contact, _)| contact.address).collect();
            Ok(Some(tandem_store::json(&PersonalDataExport {
                at: requester.now,
                shared_contacts,
                data,
            })))
        })
        .await?;
    Ok(HttpResponse::Ok()
        .content_type(header::ContentType::json())
        .insert_header((
            header::CONTENT_DISPOSITION,
            format!("attachment; filename=\"customer-{id}.json\""),
        ))
        .body(export.ok_or_else(|| customer_not_found(id))?))
}

async fn search(
    api: web::Data<Api>,
    Who(who): Who,
    query: web::Query<GlobalSearchQuery>,
) -> Result<HttpResponse, ErrorBody> {
    let (text, limit) = (query.q.trim().to_owned(), query.limit.unwrap_or(HITS).clamp(1, HITS_MAX));
    if !(1..=SEARCH_CHARACTERS_MAX).contains(&text.chars().count()) {
        return Err(search_length_invalid(SEARCH_CHARACTERS_MAX));
    }
    note(&api, &who, Reading::Search, &text).await?;
    let (requesters, plan) = (requesters(&api, &who).await?, dial_plan(&api).await?);
    // Not `reader`: a search box must not wait until the rows have the entry in the access log.
    let records = tandem_http::submit::reader(&api, false).await?;
    let (index, features) = (api.following.search(&records), api.config.features.0);
    let found = records
        .ask(move |db| {
            let mut found = Vec::new();
            for (feature, requester) in features.iter().zip(&requesters) {
                let query = SearchQuery {
                    text: &text,
                    requester,
                    index: &index,
                    plan: &plan,
                    limit: limit + 1,
                };
                let mut hits = feature.search(db, &query)?;
                let has_more = hits.len() > limit;
                hits.truncate(limit);
                found.extend((!hits.is_empty()).then(|| FeatureHits {
                    feature: feature.name(),
                    hits,
                    has_more,
                }));
            }
            Ok(found)
        })
        .await?;
    Ok(HttpResponse::Ok().json(found))
}
