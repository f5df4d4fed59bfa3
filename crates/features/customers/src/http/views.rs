//! The routes that ask every feature: a customer's timeline, the export of their data, and the search.
//!
//! Each request is written into the customers' access log before it is answered.

use actix_web::http::header;
use actix_web::{HttpResponse, web};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_api::auth::requester::requester;
use tandem_api::auth::who::Who;
use tandem_api::data::records::{dial_plan, reader};
use tandem_api::routing::answer::{Answer, WithHeaders};
use tandem_api::routing::endpoint::{Endpoint, get};
use tandem_api::routing::json::Json;
use tandem_api::routing::page::{Page, PartialPage, rows};
use tandem_api::state::Api;
use tandem_center::CustomerId;
use tandem_protocol::error::ErrorBody;
use tandem_store::PersonalData;
use tandem_store::views::TimelineItem;

use super::note;
use super::search::search;
use crate::command::Reading;
use crate::permissions::{CUSTOMERS, EDIT_CUSTOMERS, ERASE_DATA};
use crate::subject;
use crate::timeline::Timelines;

/// How long an export may take.
const EXPORT_TIMEOUT: std::time::Duration = std::time::Duration::from_secs(60);

pub(crate) static ROUTES: &[Endpoint] = &[
    get(
        "/api/v1/customers/{id}/timeline",
        "A customer's calls, conversations and work orders, the newest first",
        &timeline,
    )
    .needs(EDIT_CUSTOMERS),
    get(
        "/api/v1/customers/{id}/personal-data",
        "Everything that is stored about a customer",
        &export,
    )
    .needs(ERASE_DATA),
    get("/api/v1/search", "Searches all features", &search)
        .named("searchEverything")
        .for_any_person(CUSTOMERS),
];

tandem_protocol::errors! {
    pub(crate) customer_not_found(id): NotFound, "there is no customer {id}", "没有客户 {id}";
    pub(super) timeline_cursor_invalid(): BadRequest, "invalid cursor in `after`", "`after` 中的游标无效";
    pub(super) search_length_invalid(limit): BadRequest, "a search has 1 to {limit} characters", "搜索内容须为 1 至 {limit} 个字符";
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

async fn timeline(
    api: web::Data<Api>,
    Who(who): Who,
    id: web::Path<String>,
    query: web::Query<TimelinePageQuery>,
) -> Answer<PartialPage<TimelineItem>> {
    let (id, limit) = (CustomerId::parse(&id)?, rows(query.limit));
    let cursor = |text: &str| {
        text.split_once('.').and_then(|(at, key)| Some((at.parse::<i64>().ok()?, key.to_owned())))
    };
    let before = query.after.as_deref().map_or(Some((i64::MAX, String::new())), cursor);
    let (at, key) = before.ok_or_else(timeline_cursor_invalid)?;
    note(&api, &who, Reading::Look, &id.to_string()).await?;
    let (timelines, archive) = (Timelines::of(&api, &who).await?, api.backend.archive());
    let items = reader(&api)
        .await?
        .ask(move |db| {
            let Some(subject) = timelines.customer(db, &id.to_string())? else { return Ok(None) };
            let query = timelines.query(&subject, (at, &key), limit);
            archive.read(|| Ok(query.merge(timelines.items(db, &query)?))).map(Some)
        })
        .await?;
    let items = items.ok_or_else(|| customer_not_found(id))?;
    let cursor = |item: &TimelineItem| format!("{}.{}", item.at, item.position().1);
    Ok(Json(Page::of(items.value.into_iter(), limit, cursor).partial(items.is_incomplete)))
}

async fn export(
    api: web::Data<Api>,
    Who(who): Who,
    id: web::Path<String>,
) -> Result<WithHeaders<PersonalDataExport>, ErrorBody> {
    who.require_unlimited()?;
    let id = CustomerId::parse(&id)?;
    note(&api, &who, Reading::Export, &id.to_string()).await?;
    let (requester, plan) = (requester(&api, &who).await?, dial_plan(&api).await?);
    let (catalog, archive) = (api.config.features.catalog(), api.backend.archive());
    let export = reader(&api)
        .await?
        .ask_within(EXPORT_TIMEOUT, move |db| {
            let _snapshot = db.unchecked_transaction()?;
            let Some(mut stored) = subject::customer(db, id)? else { return Ok(None) };
            let shared = subject::take_shared(db, &mut stored.customer)?;
            let (subject, mut data) =
                (subject::of(db, &catalog, &plan, stored.customer)?, PersonalData::default());
            for feature in catalog.features() {
                archive.read_whole(|| feature.export(db, &subject, &requester, &mut data))?;
            }
            let shared_contacts = shared.into_iter().map(|(contact, _)| contact.address).collect();
            Ok(Some(PersonalDataExport { at: requester.now, shared_contacts, data }))
        })
        .await?;
    let export = export.ok_or_else(|| customer_not_found(id))?;
    let saved =
        (header::CONTENT_DISPOSITION, format!("attachment; filename=\"customer-{id}.json\""));
    Ok(WithHeaders::new(HttpResponse::Ok().insert_header(saved), &export))
}
