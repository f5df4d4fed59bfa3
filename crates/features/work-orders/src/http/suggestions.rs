//! The route that helps an agent with an order. It takes a body, so that a customer's words are in no address.

use actix_web::web;
use tandem_api::auth::who::Who;
use tandem_api::backend::{Freshness, read};
use tandem_api::data::records::normalise;
use tandem_api::data::submit::reader;
use tandem_api::routing::answer::Answer;
use tandem_api::routing::body::{LongJson, json};
use tandem_api::routing::endpoint::{Endpoint, post};
use tandem_api::routing::json::Json;
use tandem_api::state::Api;
use tandem_center::Center;

use super::{BODY, ask, note};
use crate::fields::{TEXT_CHARACTERS_MAX, tidy};
use crate::opening::short;
use crate::permissions::WORK_ORDERS;
use crate::suggestions::{OrderSuggestionQuery, OrderSuggestions};

/// Fields, and variables of a call, that a request may have.
const VALUES_MAX: usize = 300;

pub(crate) static ROUTES: &[Endpoint] = &[post(
    "/api/v1/orders/suggestions",
    "The likely type and fields of a work order for a text, and similar open orders",
    &suggest,
)
.named("suggestOrder")
.only_reads()
.for_any_person(WORK_ORDERS)];

async fn suggest(
    api: web::Data<Api>,
    Who(who): Who,
    payload: LongJson<OrderSuggestionQuery>,
) -> Answer<OrderSuggestions> {
    let mut query = json(&who, payload, BODY).await?;
    if query.fields.len().max(query.collected.len()) > VALUES_MAX {
        return Err(crate::errors::order_values_too_many(VALUES_MAX));
    }
    query.text = tidy("the text", &query.text, TEXT_CHARACTERS_MAX)?;
    query.phone = short("the number", query.phone.as_deref())?;
    query.customer = short("the customer", query.customer.as_deref())?;
    normalise(&api, &mut query.phone);
    // The answer tells whose orders these are, as a search by a number does.
    for reporter in query.phone.iter().chain(&query.customer) {
        note(&api, &who, "searched", reporter.clone()).await?;
    }
    let now = jiff::Timestamp::from_millisecond(api.backend.now().0 as i64).unwrap_or_default();
    let today = api.time_zone(None)?.to_datetime(now).date();
    let flows = |center: &Center| center.directory().flows.clone();
    let flows = read(&*api.backend, Freshness::Local, flows).await?;
    let found = ask((&api, &who), reader(&api, false).await?, move |viewer, search| {
        viewer.suggestions(search, &query, (&flows, today))
    });
    Ok(Json(found.await?))
}
