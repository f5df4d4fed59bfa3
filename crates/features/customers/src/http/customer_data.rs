//! The routes that merge two customers and erase one.

use actix_web::web;
use rusqlite::Connection;
use schemars::JsonSchema;
use serde::Deserialize;
use tandem_api::auth::who::Who;
use tandem_api::backend::{Freshness, read};
use tandem_api::data::jobs::answer;
use tandem_api::data::records::dial_plan;
use tandem_api::data::submit::{done, reader};
use tandem_api::routing::answer::{Answer, MaybeJob};
use tandem_api::routing::endpoint::{Endpoint, post};
use tandem_api::routing::json::Json;
use tandem_api::state::Api;
use tandem_center::{Center, CustomerId};
use tandem_protocol::customer::CustomerView;
use tandem_protocol::error::{ErrorBody, Unavailable};
use tandem_records::customer_links;
use tandem_store::erasure::ErasureReport;
use tandem_store::jobs::{self, Job as _};

use super::by_id;
use super::callers::Party;
use super::views::customer_not_found;
use crate::customer_data::{CustomerData, CustomerDataCommand, Outcome};
use crate::erasure_job::CustomerErasure;
use crate::merge::merged;
use crate::permissions::{ERASE_DATA, MANAGE_CUSTOMERS};
use crate::subject;

/// Commands of one merge. After so many the request fails as busy, and a repetition continues.
const MERGE_COMMANDS_MAX: usize = 1_000;

/// A person's latest jobs, among which a repeated erasure finds its own. After more, it gets 404.
const JOBS_COMPARED_MAX: usize = 1_000;

pub(crate) static ROUTES: &[Endpoint] = &[
    post("/api/v1/customers/{id}/merge", "Merges a duplicate into this customer", &merge)
        .stores_answer()
        .needs(MANAGE_CUSTOMERS),
    post("/api/v1/customers/{id}/erase", "Erases a customer in all features, as a job", &erase)
        .needs(ERASE_DATA),
];

tandem_protocol::errors! {
    merge_with_itself(): BadRequest, "a customer cannot be merged with itself", "客户不能与自身合并";
    /// The record of a call is written when it ends, and would have the customer's number.
    customer_in_call(call): Conflict, "the customer is in call {call}; erase them after it has ended", "客户正在通话 {call} 中，请在通话结束后再清除";
}

/// A merge of two customers.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct CustomerMerge {
    /// The version of the customer who stays, as you have read it.
    version: u64,
    /// The id of the customer who is removed.
    duplicate: String,
    /// Their version.
    duplicate_version: u64,
}

/// An erasure of a customer.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct CustomerErasureRequest {
    /// The version of the customer, as you have read it.
    version: u64,
}

/// How an erasure is answered.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
struct CustomerErasureQuery {
    /// Answers 202 with the job as soon as it has started, instead of waiting for the result.
    background: bool,
    /// An id of 1 to 64 bytes. A request that is repeated with one gets the erasure that you have started, instead of 404.
    command: Option<String>,
}

async fn merge(
    api: web::Data<Api>,
    Who(who): Who,
    id: web::Path<String>,
    body: Json<CustomerMerge>,
) -> Answer<CustomerView> {
    let (id, other) = (CustomerId::parse(&id)?, CustomerId::parse(&body.duplicate)?);
    if id == other {
        return Err(merge_with_itself());
    }
    let records = reader(&api, true).await?;
    let (stored, duplicate) = records
        .ask(move |db| Ok((subject::customer(db, id)?, subject::customer(db, other)?)))
        .await?;
    let stored = stored.ok_or_else(|| customer_not_found(id))?.customer;
    let duplicate = duplicate.ok_or_else(|| customer_not_found(other))?.customer;
    let customer = Box::new(merged(stored, duplicate, &super::defined_fields(&api)));
    let command = CustomerDataCommand::Merge {
        duplicate: (other, body.duplicate_version),
        customer,
        version: body.version,
    };
    for _ in 0..MERGE_COMMANDS_MAX {
        if matches!(done::<CustomerData>(&api, Some(&who), None, &command).await?, Outcome::Merged)
        {
            return Ok(Json(by_id(&records, id).await?));
        }
    }
    Err(Unavailable::Busy.into())
}

/// The job with which somebody has lately erased a customer.
fn started_erasure(db: &Connection, agent: &str, id: CustomerId) -> rusqlite::Result<Option<i64>> {
    let mut latest = jobs::list(db, Some(agent), i64::MAX, JOBS_COMPARED_MAX)?.into_iter();
    let found = latest.find(|job| job.kind == CustomerErasure::KIND && job.about == id.to_string());
    Ok(found.map(|job| job.id))
}

async fn erase(
    api: web::Data<Api>,
    Who(who): Who,
    id: web::Path<String>,
    query: web::Query<CustomerErasureQuery>,
    body: Json<CustomerErasureRequest>,
) -> Result<MaybeJob<ErasureReport>, ErrorBody> {
    who.require_unlimited()?;
    let (id, records) = (CustomerId::parse(&id)?, reader(&api, true).await?);
    let (catalog, plan) = (api.config.features.catalog(), dial_plan(&api).await?);
    let found = records.ask(move |db| {
        let Some(mut stored) = subject::customer(db, id)? else { return Ok(None) };
        let shared = subject::take_shared(db, &mut stored.customer)?;
        let shared_with: Vec<String> = shared.iter().map(|(_, other)| other.to_string()).collect();
        Ok(Some((subject::of(db, &catalog, &plan, stored.customer)?, shared_with)))
    });
    let Some((subject, shared_with)) = found.await? else {
        let started = match query.command {
            Some(_) => records.ask(move |db| started_erasure(db, &who.agent, id)).await?,
            None => None,
        };
        let job = started.ok_or_else(|| customer_not_found(id))?;
        return answer::<CustomerErasure>(&api, job, query.background).await;
    };
    let live = |center: &Center| {
        Vec::from_iter(center.calls().filter(|call| !call.has_ended()).map(|call| Party::of(call)))
    };
    let (parties, person) = (read(&*api.backend, Freshness::Local, live).await?, subject.clone());
    let in_call = records.ask(move |db| {
        for Party { call, number, account } in parties {
            let is_theirs = match customer_links::read(db, &call)? {
                Some(link) => link.customer.as_ref() == Some(&person.customer),
                None => {
                    person.numbers.contains(&number)
                        || account.is_some() && account == person.account
                }
            };
            if is_theirs {
                return Ok(Some(call));
            }
        }
        Ok(None)
    });
    if let Some(call) = in_call.await? {
        return Err(customer_in_call(call));
    }
    let command = CustomerDataCommand::Erase {
        customer: (id, body.version),
        subject: Box::new(subject),
        shared_with,
    };
    match done::<CustomerData>(&api, Some(&who), query.command.clone(), &command).await? {
        Outcome::Job(job) => answer::<CustomerErasure>(&api, job, query.background).await,
        Outcome::Merging | Outcome::Merged | Outcome::Done => Err(Unavailable::Store.into()),
    }
}
