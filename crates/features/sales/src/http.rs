//! Sales over HTTP. A handler sees and works on the orders of their units, without their buyers.

use actix_web::web;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_api::auth::level::Level as _;
use tandem_api::auth::principal::Principal;
use tandem_api::auth::who::Who;
use tandem_api::data::submit::{EditQuery, done, reader};
use tandem_api::data::versions::require_version_7;
use tandem_api::routing::answer::Answer;
use tandem_api::routing::body::{LongJson, json};
use tandem_api::routing::endpoint::{Endpoint, delete, get, post, put};
use tandem_api::routing::json::Json;
use tandem_api::routing::page::{Page, rows};
use tandem_api::state::Api;
use tandem_campaigns::permissions::{CAMPAIGNS, MANAGE_CAMPAIGNS, WORK_IN_CAMPAIGNS};
use tandem_center::CustomerId;
use tandem_customers::command::{Channel, Reading};
use tandem_customers::http::note;
use tandem_protocol::error::ErrorBody;
use tandem_protocol::read_only::Edited;
use tandem_work_orders::sales::is_visible;

use crate::command::{NewSalesOrder, SalesAction, SalesCommand, check_id, given};
use crate::order::{self, SalesOrder, SalesOrdersQuery};
use crate::products::{self, Product, ProductInput};
use crate::segments::{self, Member, SegmentRule, SegmentSize};
use crate::value::{self, CustomerValue, ValueProfile, ValueThresholds};
use crate::{Sales, buyers, errors, placing};

/// Bytes of a request.
const BODY: (usize, &str) = (64 << 10, "a sales request");

/// The catalogue.
#[derive(Debug, Serialize, JsonSchema)]
struct ProductCatalogue {
    /// All products, by category and name.
    products: Vec<Product>,
}

/// The segments of customers.
#[derive(Debug, Serialize, JsonSchema)]
struct SegmentOverview {
    /// What the scores need.
    thresholds: ValueThresholds,
    /// The standard segments, the best first, and then the custom ones.
    segments: Vec<SegmentSize>,
}

/// A customer of a segment.
#[derive(Debug, Serialize, JsonSchema)]
struct SegmentMember {
    /// Their id.
    customer: String,
    /// Their name.
    name: String,
    /// Their first phone number.
    #[serde(skip_serializing_if = "Option::is_none")]
    phone: Option<String>,
    /// Their value.
    value: CustomerValue,
}

/// Which page of a segment.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
struct SegmentMembersQuery {
    /// The `next` of the previous page.
    after: Option<String>,
    /// The number of rows, 1,000 at most; 100 by default.
    limit: Option<usize>,
}

/// The change is saved.
#[derive(Debug, Serialize, JsonSchema)]
struct SalesSaved {}

pub(crate) static ROUTES: &[Endpoint] = &[
    get("/api/v1/sales/products", "The product catalogue", &list_products)
        .named("listProducts")
        .needs(WORK_IN_CAMPAIGNS),
    put("/api/v1/sales/products/{id}", "Adds or changes a product", &put_product)
        .named("putProduct")
        .needs(MANAGE_CAMPAIGNS),
    get("/api/v1/sales/orders", "Lists sales orders", &list_orders)
        .named("listSalesOrders")
        .needs(WORK_IN_CAMPAIGNS),
    post("/api/v1/sales/orders", "Places a sales order", &place)
        .named("placeSalesOrder")
        .needs(WORK_IN_CAMPAIGNS),
    get("/api/v1/sales/buyers", "Who would get a sales order, and at which address", &buyers::list)
        .named("listSalesBuyers")
        .needs(WORK_IN_CAMPAIGNS),
    get("/api/v1/sales/orders/{order}", "A sales order", &get_order)
        .named("getSalesOrder")
        .for_any_person(CAMPAIGNS),
    post("/api/v1/sales/orders/{order}", "Records a payment, a delivery or a return", &act)
        .named("updateSalesOrder")
        .for_any_person(CAMPAIGNS),
    get("/api/v1/sales/customers/{id}", "A customer's value, segments and items", &profile)
        .named("getCustomerValue")
        .needs(WORK_IN_CAMPAIGNS),
    get("/api/v1/sales/segments", "The segments of customers, with their sizes", &list_segments)
        .named("listSegments")
        .needs(MANAGE_CAMPAIGNS),
    put("/api/v1/sales/segments/{id}", "Adds or changes a custom segment", &put_segment)
        .named("putSegment")
        .needs(MANAGE_CAMPAIGNS),
    delete("/api/v1/sales/segments/{id}", "Deletes a custom segment", &delete_segment)
        .named("deleteSegment")
        .needs(MANAGE_CAMPAIGNS),
    get("/api/v1/sales/segments/{id}/members", "The customers of a segment", &list_members)
        .named("listSegmentMembers")
        .needs(MANAGE_CAMPAIGNS),
    put("/api/v1/sales/thresholds", "Changes what the scores of customers need", &put_thresholds)
        .named("putValueThresholds")
        .needs(MANAGE_CAMPAIGNS),
];

async fn execute(
    api: &Api,
    who: &Principal,
    query: EditQuery,
    command: SalesCommand,
) -> Result<Option<i64>, ErrorBody> {
    done::<Sales>(api, Some(who), query.command, &command).await
}

async fn save(
    api: &Api,
    who: &Principal,
    query: EditQuery,
    command: SalesCommand,
) -> Answer<SalesSaved> {
    execute(api, who, query, command).await?;
    Ok(Json(SalesSaved {}))
}

async fn list_products(api: web::Data<Api>) -> Answer<ProductCatalogue> {
    let products = reader(&api, false).await?.ask(products::list).await?;
    Ok(Json(ProductCatalogue { products }))
}

async fn put_product(
    api: web::Data<Api>,
    Who(who): Who,
    id: web::Path<String>,
    query: web::Query<EditQuery>,
    payload: LongJson<Edited<ProductInput, Product>>,
) -> Answer<SalesSaved> {
    let product = json(&who, payload, BODY).await?.body;
    let id = id.into_inner();
    save(&api, &who, query.0, SalesCommand::PutProduct { id, product }).await
}

async fn list_orders(
    api: web::Data<Api>,
    query: web::Query<SalesOrdersQuery>,
) -> Answer<Page<SalesOrder>> {
    let limit = rows(query.limit);
    let found =
        reader(&api, false).await?.ask(move |db| order::list(db, &query, limit + 1)).await?;
    Ok(Json(Page::of(found.into_iter(), limit, |of| of.number.to_string())))
}

async fn place(
    api: web::Data<Api>,
    Who(who): Who,
    query: web::Query<EditQuery>,
    payload: LongJson<Box<NewSalesOrder>>,
) -> Answer<SalesOrder> {
    let mut order = json(&who, payload, BODY).await?;
    buyers::normalise(&api, &mut order)?;
    if given(order.address.as_deref()).is_none() {
        order.address = buyers::lead_address(&api, &who, &order).await?;
    }
    if order.is_new_customer {
        require_version_7(&api).await?;
    } else if require_version_7(&api).await.is_err() {
        take_expected_prices(&api, &mut order).await?;
    }
    let command = SalesCommand::Place { order, new_customer: CustomerId(rand::random()) };
    let number = execute(&api, &who, query.0, command).await?;
    show(&api, who, number.unwrap_or_default()).await
}

/// Version 6 cannot read expected prices, so they are checked before the order is proposed, and removed.
async fn take_expected_prices(api: &Api, order: &mut NewSalesOrder) -> Result<(), ErrorBody> {
    let catalogue = reader(api, true).await?.ask(products::list).await?;
    for line in &mut order.lines {
        let product = catalogue.iter().find(|product| product.id == line.product);
        product.map_or(Ok(()), |product| placing::check_expected_price(line, product))?;
        line.expected_price = None;
    }
    Ok(())
}

async fn get_order(
    api: web::Data<Api>,
    Who(who): Who,
    number: web::Path<i64>,
) -> Answer<SalesOrder> {
    show(&api, who, *number).await
}

async fn show(api: &Api, who: Principal, number: i64) -> Answer<SalesOrder> {
    let is_handler = !who.role.has(WORK_IN_CAMPAIGNS);
    let found = reader(api, false).await?;
    let found = found.ask(move |db| {
        let is_visible = is_visible(db, number, (&who.agent, who.role))?;
        Ok(order::read(db, number)?.filter(|_| is_visible))
    });
    let mut order = found.await?.ok_or_else(|| errors::sales_order_not_found(number))?;
    if is_handler {
        (order.customer, order.call) = (None, None);
    }
    Ok(Json(order))
}

async fn act(
    api: web::Data<Api>,
    Who(who): Who,
    number: web::Path<i64>,
    query: web::Query<EditQuery>,
    payload: LongJson<SalesAction>,
) -> Answer<SalesOrder> {
    let (number, action) = (*number, json(&who, payload, BODY).await?);
    execute(&api, &who, query.0, SalesCommand::Act { number, action }).await?;
    show(&api, who, number).await
}

async fn profile(api: web::Data<Api>, id: web::Path<String>) -> Answer<ValueProfile> {
    let (id, now) = (CustomerId::parse(&id)?.to_string(), api.backend.now().0 as i64);
    let found = reader(&api, false).await?.ask(move |db| value::profile(db, &id, now)).await?;
    Ok(Json(found))
}

async fn list_segments(api: web::Data<Api>) -> Answer<SegmentOverview> {
    let (records, now) = (reader(&api, false).await?, api.backend.now().0 as i64);
    let overview = records.ask(move |db| {
        let thresholds = ValueThresholds::read(db)?;
        Ok(SegmentOverview { thresholds, segments: segments::sizes(db, now)? })
    });
    Ok(Json(overview.await?))
}

async fn put_segment(
    api: web::Data<Api>,
    Who(who): Who,
    id: web::Path<String>,
    query: web::Query<EditQuery>,
    payload: LongJson<SegmentRule>,
) -> Answer<SalesSaved> {
    let (id, rule) = (id.into_inner(), json(&who, payload, BODY).await?);
    save(&api, &who, query.0, SalesCommand::PutSegment { id, rule }).await
}

async fn delete_segment(
    api: web::Data<Api>,
    Who(who): Who,
    id: web::Path<String>,
    query: web::Query<EditQuery>,
) -> Answer<SalesSaved> {
    save(&api, &who, query.0, SalesCommand::DeleteSegment { id: id.into_inner() }).await
}

async fn list_members(
    api: web::Data<Api>,
    Who(who): Who,
    id: web::Path<String>,
    query: web::Query<SegmentMembersQuery>,
) -> Answer<Page<SegmentMember>> {
    check_id(&id)?;
    let after = query.after.as_deref().map(CustomerId::parse).transpose()?;
    let after = after.map(|id| id.to_string()).unwrap_or_default();
    note(&api, &who, Reading::Search, &format!("segment {id}")).await?;
    let (segment, limit, now) = (id.clone(), rows(query.limit), api.backend.now().0 as i64);
    let records = reader(&api, false).await?;
    let found = records.ask(move |db| segments::members(db, &segment, now, &after, limit + 1));
    let found = found.await?.ok_or_else(|| errors::sales_segment_unknown(&id))?;
    let members = found.into_iter().map(|Member { customer, value }| {
        let phone = customer.contacts.into_iter().find(|of| of.channel == Channel::Phone);
        let phone = phone.map(|contact| contact.address);
        SegmentMember { customer: customer.id.to_string(), name: customer.name, phone, value }
    });
    Ok(Json(Page::of(members, limit, |member| member.customer.clone())))
}

async fn put_thresholds(
    api: web::Data<Api>,
    Who(who): Who,
    query: web::Query<EditQuery>,
    payload: LongJson<ValueThresholds>,
) -> Answer<SalesSaved> {
    save(&api, &who, query.0, SalesCommand::SetThresholds(json(&who, payload, BODY).await?)).await
}
