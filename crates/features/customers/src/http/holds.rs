//! The routes that place a customer on legal hold, and release them.

use actix_web::web;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_api::auth::recording_access::Held;
use tandem_api::auth::who::Who;
use tandem_api::data::submit::{done, reader};
use tandem_api::data::versions::require_version_7;
use tandem_api::routing::answer::{Answer, NoContent};
use tandem_api::routing::endpoint::{Endpoint, delete, get, put};
use tandem_api::routing::json::Json;
use tandem_api::state::Api;
use tandem_center::CustomerId;
use tandem_protocol::error::ErrorBody;

use super::views::customer_not_found;
use crate::customer_data::{CustomerData, CustomerDataCommand};
use crate::permissions::ERASE_DATA;
use crate::{holds, subject};

const REASON_CHARACTERS_MAX: usize = 200;

pub(crate) static ROUTES: &[Endpoint] = &[
    get("/api/v1/customers/{id}/hold", "Whether a customer is on legal hold", &read)
        .named("getCustomerHold")
        .needs(ERASE_DATA),
    put(
        "/api/v1/customers/{id}/hold",
        "Keeps a customer's recordings, conversations and work orders, later ones included",
        &place,
    )
    .named("holdCustomer")
    .needs(ERASE_DATA),
    delete("/api/v1/customers/{id}/hold", "Ends the legal hold on a customer", &release)
        .named("releaseCustomer")
        .needs(ERASE_DATA),
];

tandem_protocol::errors! {
    hold_reason_invalid(limit): BadRequest, "a hold needs a reason of 1 to {limit} characters", "保全原因须为 1 至 {limit} 个字符";
}

/// Whether a customer is on legal hold.
#[derive(Debug, Serialize, JsonSchema)]
struct CustomerHold {
    /// The hold, if there is one.
    #[serde(skip_serializing_if = "Option::is_none")]
    held: Option<Held>,
}

/// A legal hold to place.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct NewCustomerHold {
    /// Why, such as a case number. An existing hold keeps its reason.
    reason: String,
}

async fn read(api: web::Data<Api>, id: web::Path<String>) -> Answer<CustomerHold> {
    let (id, records) = (CustomerId::parse(&id)?, reader(&api, true).await?);
    let (customer, held) = records
        .ask(move |db| Ok((subject::customer(db, id)?, holds::read(db, &id.to_string())?)))
        .await?;
    customer.map(|_| Json(CustomerHold { held })).ok_or_else(|| customer_not_found(id))
}

async fn place(
    api: web::Data<Api>,
    Who(who): Who,
    id: web::Path<String>,
    body: Json<NewCustomerHold>,
) -> Result<NoContent, ErrorBody> {
    let (customer, reason) = (CustomerId::parse(&id)?, body.reason.trim().to_owned());
    if !(1..=REASON_CHARACTERS_MAX).contains(&reason.chars().count()) {
        return Err(hold_reason_invalid(REASON_CHARACTERS_MAX));
    }
    require_version_7(&api).await?;
    let command = CustomerDataCommand::Hold { customer, reason };
    done::<CustomerData>(&api, Some(&who), None, &command).await?;
    Ok(NoContent::default())
}

async fn release(
    api: web::Data<Api>,
    Who(who): Who,
    id: web::Path<String>,
) -> Result<NoContent, ErrorBody> {
    // What is overdue then expires, in every queue.
    who.require_unlimited()?;
    let command = CustomerDataCommand::Release { customer: CustomerId::parse(&id)? };
    require_version_7(&api).await?;
    done::<CustomerData>(&api, Some(&who), None, &command).await?;
    Ok(NoContent::default())
}
