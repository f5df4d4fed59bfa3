//! The routes that show and correct the customer of a call, during it and afterwards.

use actix_web::web;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_api::auth::principal::Principal;
use tandem_api::auth::requester::requester;
use tandem_api::auth::who::Who;
use tandem_api::backend::{Freshness, read};
use tandem_api::data::records::reader;
use tandem_api::data::submit::{EditQuery, done};
use tandem_api::routing::answer::Answer;
use tandem_api::routing::endpoint::{Endpoint, get, put};
use tandem_api::routing::json::Json;
use tandem_api::state::Api;
use tandem_center::record::SegmentKind;
use tandem_center::{AgentId, CallId, Center, CustomerId};
use tandem_protocol::customer::{KnownCaller, LinkSource};
use tandem_protocol::error::ErrorBody;
use tandem_records::condition::{Annotations, Condition};
use tandem_records::customer_links;
use tandem_settings::config::permissions::CALLS;

use super::callers::{LATEST, Party, known};
use super::note;
use crate::command::Reading;
use crate::errors::call_link_not_found;
use crate::links::{CallLinks, Choice};
use crate::permissions::EDIT_CUSTOMERS;

pub(crate) static ROUTES: &[Endpoint] = &[
    get("/api/v1/calls/{id}/customer", "The customer of a call", &show)
        .named("getCallCustomer")
        .tagged("customers")
        .needs(EDIT_CUSTOMERS),
    put("/api/v1/calls/{id}/customer", "Links a call to a customer, or to none", &choose)
        .named("setCallCustomer")
        .tagged("customers")
        .needs(EDIT_CUSTOMERS),
];

/// Whose call it is.
#[derive(Debug, Serialize, JsonSchema)]
struct CallCustomer {
    #[serde(flatten)]
    known: KnownCaller,
    /// How the customer was determined. Absent if nothing leads to one.
    #[serde(skip_serializing_if = "Option::is_none")]
    link: Option<LinkSource>,
    /// The person who chose the customer.
    #[serde(skip_serializing_if = "Option::is_none")]
    chosen_by: Option<String>,
}

/// The customer that a call belongs to.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct CallCustomerChoice {
    /// Their id, or null if the call belongs to no customer.
    customer: Option<String>,
}

async fn show(api: web::Data<Api>, Who(who): Who, id: web::Path<String>) -> Answer<CallCustomer> {
    answer(&api, &who, CallId::parse(&id)?).await
}

async fn choose(
    api: web::Data<Api>,
    Who(who): Who,
    id: web::Path<String>,
    query: web::Query<EditQuery>,
    body: Json<CallCustomerChoice>,
) -> Answer<CallCustomer> {
    let (id, customer) =
        (CallId::parse(&id)?, body.customer.as_deref().map(CustomerId::parse).transpose()?);
    let (Party { call, .. }, _) = party(&api, &who, id).await?;
    done::<CallLinks>(&api, Some(&who), query.into_inner().command, &Choice { call, customer })
        .await?;
    answer(&api, &who, id).await
}

async fn answer(api: &Api, who: &Principal, id: CallId) -> Answer<CallCustomer> {
    let (party, ended_unlinked) = party(api, who, id).await?;
    let (known, link) = known(api, party, (LATEST, tandem_store::QUERY_TIME_MAX)).await?;
    for customer in known.customer.iter().chain(&known.candidates) {
        note(api, who, Reading::Look, &customer.id).await?;
    }
    let (source, chosen_by) = link.map_or((None, None), |link| (Some(link.source), link.agent));
    let link = if ended_unlinked && known.customer.is_some() {
        Some(LinkSource::Inferred)
    } else {
        source
    };
    Ok(Json(CallCustomer { known, link, chosen_by }))
}

/// The outside number of a call that this user takes part in or may open.
pub async fn outside_number(api: &Api, who: &Principal, id: CallId) -> Result<String, ErrorBody> {
    Ok(party(api, who, id).await?.0.number)
}

/// The outside party of a call that this user takes part in or may open, and whether the call has ended without a link.
async fn party(api: &Api, who: &Principal, id: CallId) -> Result<(Party, bool), ErrorBody> {
    let user = requester(api, &who.in_area(CALLS)).await?;
    let (readable, agent) = (Condition::readable_by(&user), AgentId::parse(&user.user).ok());
    let sees_all = readable.is_none();
    let live = move |center: &Center| {
        let call = center.call(id)?;
        let takes_part = agent.is_some_and(|agent| {
            let talk = SegmentKind::Talk(Some(agent.clone()));
            call.leg_of(&agent).is_some()
                || call.offer_to(&agent).is_some()
                || call.segments.iter().any(|segment| segment.kind == talk)
        });
        ((sees_all || takes_part) && !call.has_ended()).then(|| Party::of(call))
    };
    let live = read(&*api.backend, Freshness::Local, live).await?;
    // After that, so that the rows have a call that has just ended.
    let records = reader(api).await?;
    if let Some(party) = live {
        return Ok((party, false));
    }
    let archive = api.backend.archive();
    let ended = records.ask(move |db| {
        let call = id.to_string();
        let row = archive
            .read_whole(|| tandem_records::cdr(db, &call))?
            .filter(|row| readable.is_none_or(|rule| rule.holds(&row.cdr, Annotations::default())));
        let is_unlinked = customer_links::read(db, &call)?.is_none();
        Ok(row.map(|row| {
            (Party { call, number: row.customer_number().to_owned(), account: None }, is_unlinked)
        }))
    });
    ended.await?.ok_or_else(|| call_link_not_found(id))
}
