//! Who would get an order, and where it would go. A form asks before it places one, and placing uses the same address.

use actix_web::web;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_api::auth::principal::Principal;
use tandem_api::auth::who::Who;
use tandem_api::data::submit::reader;
use tandem_api::errors::bad_request;
use tandem_api::routing::answer::Answer;
use tandem_api::routing::json::Json;
use tandem_api::state::Api;
use tandem_center::{CallId, CustomerId};
use tandem_customers::command::{Channel, Customer, Reading};
use tandem_customers::http::note;
use tandem_customers::rows::{self, Lookup};
use tandem_customers::validation::contact;
use tandem_protocol::error::ErrorBody;

use crate::command::{NewSalesOrder, given};
use crate::placing::SHARERS_MAX;
use crate::{address, errors};

/// The buyer, as a new sales order would name them.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub(crate) struct SalesBuyersQuery {
    /// The buyer's id. Without it, `phone` is required.
    customer: Option<String>,
    /// The buyer's phone number.
    phone: Option<String>,
    /// The call in which it is sold.
    call: Option<String>,
}

/// Who would get a sales order.
#[derive(Debug, Serialize, JsonSchema)]
pub(crate) struct SalesBuyers {
    /// The customers who match, 50 at most. Without one, an order adds a customer.
    customers: Vec<SalesBuyer>,
    /// The address of the call's lead, if that is the buyer. It takes precedence over the customer's.
    #[serde(skip_serializing_if = "Option::is_none")]
    lead_address: Option<String>,
}

/// A customer who would get a sales order.
#[derive(Debug, Serialize, JsonSchema)]
struct SalesBuyer {
    /// Their id.
    id: String,
    /// Their name.
    name: String,
    /// Their account number.
    #[serde(skip_serializing_if = "Option::is_none")]
    account: Option<String>,
    /// Their postal address.
    #[serde(skip_serializing_if = "Option::is_none")]
    address: Option<String>,
}

pub(crate) async fn list(
    api: web::Data<Api>,
    Who(who): Who,
    query: web::Query<SalesBuyersQuery>,
) -> Answer<SalesBuyers> {
    let SalesBuyersQuery { customer, phone, call } = query.0;
    let mut order = NewSalesOrder { customer, phone, call, ..NewSalesOrder::default() };
    normalise(&api, &mut order)?;
    match (&order.customer, &order.phone) {
        (Some(id), _) => {
            note(&api, &who, Reading::Look, &CustomerId::parse(id)?.to_string()).await?;
        }
        (None, Some(phone)) => note(&api, &who, Reading::Search, phone).await?,
        (None, None) => return Err(errors::sales_buyer_missing()),
    }
    let customers = matches(&api, &order).await?.into_iter().map(|customer| {
        let Customer { id, name, account, address, .. } = customer;
        SalesBuyer { id: id.to_string(), name, account, address }
    });
    let customers = customers.collect();
    Ok(Json(SalesBuyers { customers, lead_address: lead_address(&api, &who, &order).await? }))
}

/// Writes an order's phone number and call as they are stored.
pub(crate) fn normalise(api: &Api, order: &mut NewSalesOrder) -> Result<(), ErrorBody> {
    let numbering = api.numbering();
    let phone = given(order.phone.as_deref()).map(|of| contact(Channel::Phone, of, &numbering));
    order.phone = phone.transpose().map_err(|error| bad_request(&error))?.map(|of| of.address);
    let call = given(order.call.as_deref()).map(CallId::parse).transpose()?;
    order.call = call.map(|call| call.to_string());
    Ok(())
}

async fn matches(api: &Api, order: &NewSalesOrder) -> Result<Vec<Customer>, ErrorBody> {
    let lookup = match (&order.customer, &order.phone) {
        (Some(id), _) => Lookup::Id(CustomerId::parse(id)?),
        (None, Some(phone)) => Lookup::Number(phone.clone()),
        (None, None) => return Ok(Vec::new()),
    };
    let records = reader(api, false).await?;
    let found = records.ask(move |db| rows::find(db, &lookup, (0, SHARERS_MAX))).await?;
    Ok(found.into_iter().map(|stored| stored.customer).collect())
}

/// The address of the lead of an order's call. An order for somebody with another number must not go there.
pub(crate) async fn lead_address(
    api: &Api,
    who: &Principal,
    order: &NewSalesOrder,
) -> Result<Option<String>, ErrorBody> {
    let Some(call) = order.call.clone() else { return Ok(None) };
    let Some(lead) = tandem_campaigns::results::lead_of_call(api, who, call).await? else {
        return Ok(None);
    };
    let contacts = matches(api, order).await?.into_iter().flat_map(|customer| customer.contacts);
    let mut phones = contacts.map(|contact| contact.address).chain(order.phone.clone());
    let is_buyer = phones.any(|phone| lead.phones.contains(&phone));
    Ok(address::in_fields(&lead.fields).filter(|_| is_buyer))
}
