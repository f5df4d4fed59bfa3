//! Customers over HTTP: who is found, and edits.
//!
//! Owns who may do what. Who reads is written down before they are answered; when nobody leads, nothing is given.

pub(crate) mod call_customer;
mod callers;
pub(crate) mod customer_data;
mod files;
pub(crate) mod holds;
mod search;
mod sync;
pub(crate) mod views;

use actix_web::web;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_api::auth::principal::Principal;
use tandem_api::auth::who::Who;
use tandem_api::data::access_log::record_read;
use tandem_api::data::submit::{EditQuery, done, reader};
use tandem_api::routing::answer::{Answer, NoContent};
use tandem_api::routing::body::{LongJson, json};
use tandem_api::routing::endpoint::{self, Endpoint, delete, get, post};
use tandem_api::routing::json::Json;
use tandem_api::routing::page::{Page, rows};
use tandem_api::state::Api;
use tandem_center::CustomerId;
use tandem_center::numbering::digits;
use tandem_protocol::customer::{CustomerBody, CustomerView};
use tandem_protocol::error::ErrorBody;
use tandem_protocol::read_only::Edited;

pub use self::call_customer::outside_number;
pub(crate) use self::callers::introduce;
pub use self::files::{FirstView, Imported};
use crate::command::{CUSTOMER_BYTES_MAX, Edit, QUESTION_BYTES_MAX, Reading};
use crate::json::written;
use crate::permissions::{EDIT_CUSTOMERS, ERASE_DATA, MANAGE_CUSTOMERS};
use crate::rows::{self, Customers, Lookup, SortBy, StoredCustomer};
use crate::settings::CustomerField;

pub(crate) static ROUTES: &[Endpoint] = &[
    get(
        "/api/v1/callers/{number}",
        "The customer with this number, and the latest calls",
        &callers::caller,
    )
    .tagged("customers")
    .needs(EDIT_CUSTOMERS),
    get(
        "/api/v1/customer-fields",
        "The centre's own fields of customers, with their types",
        &list_fields,
    )
    .tagged("customers")
    .needs(EDIT_CUSTOMERS),
    get("/api/v1/customers", "Finds customers by number, account number or parts of words", &found)
        .needs(EDIT_CUSTOMERS),
    post(
        "/api/v1/customers/import",
        "Adds and changes the customers of a CSV, XLSX or vCard file, which is the body",
        &files::imported,
    )
    .needs(MANAGE_CUSTOMERS),
    get("/api/v1/customers/export", "All customers as a file", &files::exported)
        .needs(MANAGE_CUSTOMERS),
    get(
        "/api/v1/customers/changes",
        "The customers who were added, edited, merged, deleted or erased since a cursor or a time",
        &sync::list_changes,
    )
    .named("listCustomerChanges")
    .needs(MANAGE_CUSTOMERS),
    get("/api/v1/customers/{id}", "A customer", &customer).needs(EDIT_CUSTOMERS),
    endpoint::put(
        "/api/v1/customers/{id}",
        "Adds a customer with a new id of 16 random hexadecimal digits, or edits the one with this \
         id",
        &put,
    )
    .needs(EDIT_CUSTOMERS),
    endpoint::patch("/api/v1/customers/{id}", "Changes some values of a customer", &sync::patch)
        .needs(EDIT_CUSTOMERS),
    delete("/api/v1/customers/{id}", "Removes a customer; the records of calls stay", &remove)
        .needs(ERASE_DATA),
];

/// Room for the largest customer, even if every character is escaped.
const BODY: (usize, &str) = (8 * CUSTOMER_BYTES_MAX, "a customer");

/// Digits at the end of a number by which somebody is found.
const LAST_DIGITS_MIN: usize = 3;

/// Customers who are listed for a text that no name, account number or postal address has.
const OTHER_MATCHES_MAX: usize = 1_000;

/// Which customers to find. The first of `number`, `account` and `q` that is given counts. Without
/// them all are listed, for supervisors only.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub(super) struct CustomersQuery {
    /// A telephone or fax number, in any notation.
    number: Option<String>,
    /// An account number.
    account: Option<String>,
    /// Parts of words in the name, account number and postal address, all of which must match; or
    /// at least the last three digits of a telephone or fax number. If nobody matches, mail addresses and the values of
    /// fields are searched, for 1,000 customers at most.
    q: Option<String>,
    /// The order; the oldest first by default.
    order: CustomerOrder,
    /// Whether the answer must include every change that any node has acknowledged. This takes up
    /// to a tenth of a second.
    linear: bool,
    /// The number of rows, 1,000 at most; 100 by default.
    limit: Option<usize>,
    /// The `next` of the previous page.
    after: Option<i64>,
}

/// In which order customers are listed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub(super) enum CustomerOrder {
    /// The oldest first.
    #[default]
    Added,
    /// The newest first.
    Newest,
    /// By name.
    Name,
}

impl From<CustomerOrder> for SortBy {
    fn from(order: CustomerOrder) -> Self {
        match order {
            CustomerOrder::Added => Self::Added,
            CustomerOrder::Newest => Self::Newest,
            CustomerOrder::Name => Self::Name,
        }
    }
}

/// How a customer is read.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub(super) struct CustomerQuery {
    /// Whether the answer must include every change that any node has acknowledged.
    linear: bool,
}

/// How a customer is removed.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub(super) struct RemoveQuery {
    /// The version that the client has read. Without the current one, the request is refused.
    version: u64,
    /// As for an edit.
    command: Option<String>,
}

/// The centre's own fields of customers.
#[derive(Debug, Serialize, JsonSchema)]
struct CustomerFields {
    /// In the order of the form.
    items: Vec<CustomerField>,
}

fn defined_fields(api: &Api) -> Vec<CustomerField> {
    api.backend
        .running()
        .map(|node| node.in_force().config.all::<CustomerField>().to_vec())
        .unwrap_or_default()
}

async fn list_fields(api: web::Data<Api>, _: Who) -> Json<CustomerFields> {
    Json(CustomerFields { items: defined_fields(&api) })
}

/// Writes down that somebody reads customers; done when it is committed. What rings at an agent's
/// desk is in the record of the call. A read that repeats a recent one gets no entry of its own.
pub async fn note(
    api: &Api,
    who: &Principal,
    how: Reading,
    question: &str,
) -> Result<(), ErrorBody> {
    let fits = |(at, character): &(usize, char)| at + character.len_utf8() <= QUESTION_BYTES_MAX;
    let question: String =
        question.char_indices().take_while(fits).map(|(_, character)| character).collect();
    let edit = Edit::Read { how, question };
    record_read::<Customers>(api, who, &edit).await.map(drop)
}

pub(super) async fn found(
    api: web::Data<Api>,
    who: Who,
    query: web::Query<CustomersQuery>,
) -> Answer<Page<CustomerView>> {
    let query = query.into_inner();
    let (lookup, question) = match (query.number, query.account, query.q) {
        (Some(number), ..) => {
            let number = api.numbering().normal(&number);
            (Lookup::number(&api.numbering(), &number), number)
        }
        (None, Some(account), _) => (Lookup::Account(account.clone()), account),
        (None, None, Some(text)) => {
            let last = digits(&text).filter(|last| last.len() >= LAST_DIGITS_MIN);
            let lookup = match last {
                Some(last) => {
                    let normal = api.numbering().normal(&text);
                    Lookup::Digits { text: text.clone(), last, normal }
                }
                None => Lookup::Words(text.clone()),
            };
            (lookup, text)
        }
        (None, None, None) => {
            who.0.require(MANAGE_CUSTOMERS)?;
            (Lookup::All, String::new())
        }
    };
    note(&api, &who.0, Reading::Search, &question).await?;
    let (after, limit) = (query.after.unwrap_or(0), rows(query.limit));
    // One more tells whether there is a next page.
    let page = (after, limit + 1);
    let reader = reader(&api, query.linear).await?;
    let order = SortBy::from(query.order);
    let plan = tandem_api::data::records::dial_plan(&api).await?;
    let list = move |from: &rusqlite::Connection| {
        let found = rows::list(from, &lookup, order, page)?;
        // It may be a mail address, another spelling or the value of a field.
        if let Lookup::Words(text) | Lookup::Digits { text, .. } = &lookup
            && found.is_empty()
            && (after == 0 || rows::find(from, &lookup, (0, 1))?.is_empty())
        {
            return rows::list(
                from,
                &crate::search::lookup(from, &plan, text, OTHER_MATCHES_MAX)?,
                order,
                page,
            );
        }
        Ok(found)
    };
    let mut found = reader.ask(list).await?;
    let is_more = found.len() > limit;
    found.truncate(limit);
    let place = |last: &StoredCustomer| match order {
        SortBy::Added | SortBy::Newest => last.number,
        SortBy::Name => after.saturating_add_unsigned(limit as u64),
    };
    let next = found.last().filter(|_| is_more).map(|last| place(last).to_string());
    let items: Vec<CustomerView> = found.into_iter().map(Into::into).collect();
    Ok(Json(Page { items, next }))
}

pub(super) async fn customer(
    api: web::Data<Api>,
    who: Who,
    id: web::Path<String>,
    query: web::Query<CustomerQuery>,
) -> Answer<CustomerView> {
    let id = CustomerId::parse(&id)?;
    note(&api, &who.0, Reading::Look, &id.to_string()).await?;
    Ok(Json(by_id(&reader(&api, query.linear).await?, id).await?))
}

async fn by_id(reader: &tandem_store::Reader, id: CustomerId) -> Result<CustomerView, ErrorBody> {
    let found = reader.ask(move |from| rows::find(from, &Lookup::Id(id), (0, 1))).await?.pop();
    if let Some(found) = found {
        return Ok(found.into());
    }
    Err(reader.ask(move |db| crate::aliases::not_found(db, id)).await?)
}

pub(super) async fn put(
    api: web::Data<Api>,
    who: Who,
    id: web::Path<String>,
    query: web::Query<EditQuery>,
    payload: LongJson<Edited<CustomerBody, CustomerView>>,
) -> Answer<CustomerView> {
    let id = CustomerId::parse(&id)?;
    let body = json(&who.0, payload, BODY).await?.body;
    let over = body.version;
    if over == 0 {
        let reader = reader(&api, false).await?;
        if reader.ask(move |db| crate::changes::is_gone_for_good(db, id)).await? {
            return Err(reader.ask(move |db| crate::aliases::not_found(db, id)).await?);
        }
    }
    let mut customer = written(body, id, &api.numbering())?;
    let defined = defined_fields(&api);
    if defined.iter().any(|field| customer.fields.contains_key(field.key())) {
        let before =
            reader(&api, true).await?.ask(move |db| crate::subject::customer(db, id)).await?;
        // The log answers an outdated edit: with a conflict, or with its first result if it is a repetition.
        if before.as_ref().is_none_or(|before| before.version <= over) {
            let before = before.map(|before| before.customer).unwrap_or_default();
            crate::fields::check(&defined, &mut customer, &before)?;
        }
    }
    let edit = Edit::Put { customer, over };
    let command = query.into_inner().command;
    done::<Customers>(&api, Some(&who.0), command, &edit).await?;
    Ok(Json(by_id(&reader(&api, false).await?, id).await?))
}

pub(super) async fn remove(
    api: web::Data<Api>,
    who: Who,
    id: web::Path<String>,
    query: web::Query<RemoveQuery>,
) -> Result<NoContent, ErrorBody> {
    let RemoveQuery { version, command } = query.into_inner();
    let edit = Edit::Remove { customer: CustomerId::parse(&id)?, over: version };
    done::<Customers>(&api, Some(&who.0), command, &edit).await?;
    Ok(NoContent::default())
}
