//! Work orders over HTTP.
//!
//! Who may do and see what is decided with the rows, in [`crate`]. Who opens an order or searches is
//! written down before they are answered.

pub(crate) mod files;
pub(crate) mod suggestions;
pub(crate) mod table;

use std::collections::BTreeSet;

use actix_web::{HttpRequest, web};
use tandem_api::auth::principal::Principal;
use tandem_api::auth::who::Who;
use tandem_api::backend::{Freshness, read};
use tandem_api::data::access_log::record_read;
use tandem_api::data::attachments::require_attachable;
use tandem_api::data::records::normalise;
use tandem_api::data::submit::{EditQuery, done, reader, recorded, submit};
use tandem_api::errors::bad_request;
use tandem_api::routing::answer::Answer;
use tandem_api::routing::body::{LongJson, json};
use tandem_api::routing::endpoint::{Authorization, Endpoint, get, post};
use tandem_api::routing::json::Json;
use tandem_api::routing::page::{Page, rows};
use tandem_api::state::Api;
use tandem_center::Center;
use tandem_center::numbering::is_number;
use tandem_outgoing::webhook::is_signed;
use tandem_protocol::error::{ErrorBody, ErrorCode};
use tandem_settings::config::permissions::READ_REPORTS;
use tandem_store::jobs::{Job as _, ask_between_imports};
use tandem_store::search::Search;
use tandem_store::{Reader, Rules as _};

use crate::Orders;
use crate::command::{NewOrder, OrderAct, OrderCommand, OrderResult, PartnerMessage};
use crate::jobs::OrderImport;
use crate::list::COUNTED_MAX;
use crate::permissions::WORK_ORDERS;
use crate::query::{OrderDetail, OrderSetup, OrdersQuery, Tray, Viewer, listed, place};
use crate::reports::{FiguresQuery, OrderFigures, figures};
use crate::settings::Partner;
use crate::view::OrderView;

/// Bytes of a request: the longest text in Chinese, with all its characters escaped.
const BODY: (usize, &str) = (256 << 10, "an order");

pub(crate) static ROUTES: &[Endpoint] = &[
    get("/api/v1/orders", "Lists and finds the work orders that you may see", &list)
        .for_any_person(WORK_ORDERS),
    post("/api/v1/orders", "Opens a work order", &open).for_any_person(WORK_ORDERS),
    get("/api/v1/orders/setup", "The types of work orders, and the units", &setup)
        .for_any_person(WORK_ORDERS),
    get("/api/v1/orders/{order}", "A work order, its history, and what you can do", &detail)
        .for_any_person(WORK_ORDERS),
    post("/api/v1/orders/{order}", "Does something with a work order", &act)
        .for_any_person(WORK_ORDERS),
    get("/api/v1/reports/orders", "The figures of work orders", &report)
        .named("getOrderReport")
        .needs(READ_REPORTS),
    post("/api/v1/partners/{id}", "A partner's message, signed in Tandem-Signature", &receive)
        .named("receivePartnerMessage")
        .authorized_by(Authorization::Partner),
];

/// Asks the records with somebody's rights.
pub(super) async fn ask<T: Send + 'static>(
    (api, who): (&Api, &Principal),
    records: Reader,
    question: impl FnOnce(&Viewer<'_>, &Search) -> rusqlite::Result<T> + Send + 'static,
) -> Result<T, ErrorBody> {
    let (search, who, now) =
        (api.following.search(&records), who.clone(), api.backend.now().0 as i64);
    Ok(records
        .ask(move |from| question(&Viewer::new(from, (&who.agent, who.role), now)?, &search))
        .await?)
}

/// The same for a query over many orders, which must not see half of an import.
pub(super) async fn ask_all<T: Send + 'static>(
    (api, who): (&Api, &Principal),
    records: Reader,
    question: impl FnOnce(&Viewer<'_>, &Search) -> rusqlite::Result<T> + Send + 'static,
) -> Result<T, ErrorBody> {
    let (search, who, now) =
        (api.following.search(&records), who.clone(), api.backend.now().0 as i64);
    let query = move |from: &rusqlite::Connection| {
        question(&Viewer::new(from, (&who.agent, who.role), now)?, &search)
    };
    Ok(ask_between_imports(&records, OrderImport::KIND, query).await?)
}

/// How a caller's three latest open orders begin, as far as this person may know whose they are.
pub(crate) async fn open_orders(
    api: &Api,
    who: &Principal,
    phone: &str,
) -> Result<String, ErrorBody> {
    let query =
        OrdersQuery { phone: Some(phone.to_owned()), tray: Tray::Open, ..Default::default() };
    let records = reader(api, false).await?;
    let open =
        ask((api, who), records, move |viewer, search| viewer.list(search, &query, 3)).await?;
    Ok(open.iter().flat_map(|order| order.text.chars().take(80).chain([' '])).collect())
}

/// Whether this person can download this file of an order.
pub(crate) async fn can_read_file(
    api: &Api,
    who: &Principal,
    number: i64,
    hash: String,
) -> Result<bool, ErrorBody> {
    let records = reader(api, false).await?;
    Ok(ask((api, who), records, move |viewer, _| viewer.file(number, &hash)).await?.is_some())
}

/// Records a read, and returns records that have everything that was acknowledged before.
pub(super) async fn note(
    api: &Api,
    who: &Principal,
    how: &str,
    about: String,
) -> Result<Reader, ErrorBody> {
    record_read::<Orders>(api, who, &OrderCommand::Read { how: how.to_owned(), about }).await
}

/// Opening an offered order accepts it, so that read always goes through the log.
async fn note_look(api: &Api, who: &Principal, number: i64) -> Result<Reader, ErrorBody> {
    let (records, person) = (reader(api, false).await?, who.agent.clone());
    if !records.ask(move |db| crate::routing::is_offered_to(db, number, &person)).await? {
        return note(api, who, "looked", number.to_string()).await;
    }
    let look = OrderCommand::Read { how: "looked".to_owned(), about: number.to_string() };
    recorded(api, submit::<Orders>(api, Some(who), None, &look).await?).await
}

async fn list(
    api: web::Data<Api>,
    Who(who): Who,
    query: web::Query<OrdersQuery>,
) -> Answer<Page<OrderView>> {
    let (limit, mut query) = (rows(query.limit), query.into_inner());
    if query.after.is_some() && query.place().is_none() {
        return Err(ErrorBody::new(ErrorCode::BadRequest, "invalid cursor in `after`"));
    }
    if query.offset > Some(COUNTED_MAX) {
        return Err(crate::errors::order_offset_too_large(COUNTED_MAX));
    }
    normalise(&api, &mut query.phone);
    if let Some(question) = query.q.clone().or(query.phone.clone()) {
        note(&api, &who, "searched", question).await?;
    }
    // One more tells whether there is a next page.
    let (most, records) = (
        limit + usize::from(query.q.is_none() && query.sort.is_none()),
        reader(&api, false).await?,
    );
    // The index does not know the reporters of confidential orders, so a number is also looked up as a reporter's.
    let mut phone = query.q.clone().filter(|text| query.phone.is_none() && is_number(text));
    normalise(&api, &mut phone);
    let found = ask_all((&api, &who), records, move |viewer, search| {
        let mut found = viewer.list(search, &query, most)?;
        if phone.is_some() {
            let reported = viewer.list(search, &OrdersQuery { q: None, phone, ..query }, most)?;
            let known: BTreeSet<i64> = found.iter().map(|order| order.number).collect();
            found.extend(reported.into_iter().filter(|order| !known.contains(&order.number)));
            found.truncate(most);
        }
        Ok(found)
    })
    .await?;
    let Page { items, next } = Page::of(found.into_iter().map(listed), limit, place);
    let items = items.into_iter().map(OrderView::from).collect();
    Ok(Json(Page { items, next }))
}

async fn setup(api: web::Data<Api>, Who(who): Who) -> Answer<OrderSetup> {
    let records = reader(&api, false).await?;
    let setup = ask((&api, &who), records, |viewer, _| {
        let mut setup = viewer.setup();
        setup.types.extend(crate::sales::type_in_use(viewer.from, &viewer.setup)?);
        Ok(setup)
    });
    Ok(Json(setup.await?))
}

async fn detail(api: web::Data<Api>, Who(who): Who, number: web::Path<i64>) -> Answer<OrderDetail> {
    let number = number.into_inner();
    // With all that any node has acknowledged: the next verb names this version.
    let records = note_look(&api, &who, number).await?;
    let found =
        ask((&api, &who), records, move |viewer, search| viewer.detail(search, number)).await?;
    let detail = found.ok_or_else(|| crate::update::missing(number))?;
    let people = detail
        .steps
        .iter()
        .map(|step| &step.by)
        .chain([&detail.order.handler, &detail.order.opened_by]);
    let people: BTreeSet<String> = people.flatten().cloned().collect();
    let former = former_names(&api, &people);
    let named = move |center: &Center| {
        let known = center.directory().agents.iter().filter(|(id, _)| people.contains(id.as_str()));
        let known = known.map(|(id, person)| (id.to_string(), person.name.to_string()));
        former.into_iter().chain(known).collect()
    };
    Ok(Json(OrderDetail { names: read(&*api.backend, Freshness::Local, named).await?, ..detail }))
}

/// The ids and names of those of these people who have left.
fn former_names(api: &Api, people: &BTreeSet<String>) -> Vec<(String, String)> {
    let Some(node) = api.backend.running() else { return Vec::new() };
    let config = &node.in_force().config;
    let former = config.archive.agent.iter().filter(|of| people.contains(of.id.as_str()));
    former.map(|of| (of.id.to_string(), of.display_name().to_owned())).collect()
}

async fn open(
    api: web::Data<Api>,
    Who(who): Who,
    query: web::Query<EditQuery>,
    payload: LongJson<Box<NewOrder>>,
) -> Answer<OrderResult> {
    let mut order = json(&who, payload, BODY).await?;
    normalise(&api, &mut order.reporter.phone);
    require_attachable(&api, &who, None, order.files.iter().map(|file| &file.hash)).await?;
    let entry = OrderCommand::Open { source: "desk".to_owned(), order };
    Ok(Json(done::<Orders>(&api, Some(&who), query.0.command, &entry).await?))
}

async fn act(
    api: web::Data<Api>,
    Who(who): Who,
    number: web::Path<i64>,
    query: web::Query<EditQuery>,
    payload: LongJson<Box<OrderAct>>,
) -> Answer<OrderResult> {
    let mut act = json(&who, payload, BODY).await?;
    if let Some(order) = &mut act.edited {
        normalise(&api, &mut order.reporter.phone);
    }
    let files = act.edited.iter().flat_map(|order| &order.files).chain(&act.files);
    let target = Some((Orders::NAME, *number));
    require_attachable(&api, &who, target, files.map(|file| &file.hash)).await?;
    let entry = OrderCommand::Act { number: number.into_inner(), act };
    Ok(Json(done::<Orders>(&api, Some(&who), query.0.command, &entry).await?))
}

async fn report(
    api: web::Data<Api>,
    Who(who): Who,
    query: web::Query<FiguresQuery>,
) -> Answer<OrderFigures> {
    let (zone, now) = (api.time_zone(query.zone.as_deref())?, api.backend.now().0 as i64);
    let scope = who.scope();
    let found = ask_between_imports(&reader(&api, false).await?, OrderImport::KIND, move |from| {
        figures(from, &query, &zone, (&scope, now))
    })
    .await?;
    let wrong = || ErrorBody::new(ErrorCode::BadRequest, "`from` and `to` are no period");
    Ok(Json(found.ok_or_else(wrong)?))
}

async fn receive(
    api: web::Data<Api>,
    partner: web::Path<String>,
    request: HttpRequest,
    payload: LongJson<PartnerMessage>,
) -> Answer<OrderResult> {
    let (payload, parse) = payload.into_parts();
    let too_large =
        |_| ErrorBody::new(ErrorCode::TooLarge, format!("a message has at most {} bytes", BODY.0));
    let body = payload
        .to_bytes_limited(BODY.0)
        .await
        .map_err(too_large)?
        .map_err(|error| bad_request(&error))?;
    let signature = request.headers().get("Tandem-Signature").and_then(|of| of.to_str().ok());
    let secret = api
        .backend
        .running()
        .and_then(|node| node.in_force().config.find::<Partner>(&partner)?.secret.clone());
    if !secret
        .is_some_and(|secret| is_signed(secret.reveal(), &body, signature.unwrap_or_default()))
    {
        return Err(ErrorBody::new(
            ErrorCode::NotLoggedIn,
            "Tandem-Signature is not that of this partner",
        ));
    }
    let mut message = Box::new(parse(&body)?);
    if let PartnerMessage::Order { order } = &mut *message {
        normalise(&api, &mut order.reporter.phone);
        order.reporter.unlink();
    }
    let entry = OrderCommand::Receive { partner: partner.into_inner(), message };
    Ok(Json(done::<Orders>(&api, None, None, &entry).await?))
}
