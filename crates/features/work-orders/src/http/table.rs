//! The routes behind the table of orders: counts, saved views, and deleting an order.

use actix_web::{HttpResponse, web};
use tandem_http::endpoint::{Area, Content, Endpoint, Permission, delete, get, put};
use tandem_http::jobs::require_version_5;
use tandem_http::principal::Principal;
use tandem_http::routes::Who;
use tandem_http::shared::Api;
use tandem_http::submit::{EditQuery, done, reader};
use tandem_protocol::error::ErrorBody;

use super::ask_all;
use crate::command::{OrderCommand, OrderResult};
use crate::list::{OrdersQuery, TrayCounts};
use crate::saved_views::{self, SavedView};
use crate::{Orders, errors};

const VIEWS: Content = Content::Json(|schemas| schemas.subschema_for::<Vec<SavedView>>());

pub(crate) const ROUTES: &[Endpoint] = &[
    get("/api/v1/orders/counts", "How many work orders each list has with these filters", || {
        web::get().to(counts)
    })
    .for_any_person(Area::WorkOrders)
    .asks(|schemas| schemas.subschema_for::<OrdersQuery>())
    .gives(Content::Json(|schemas| schemas.subschema_for::<TrayCounts>())),
    get("/api/v1/orders/views", "Your saved views, and the shared ones", || web::get().to(views))
        .for_any_person(Area::WorkOrders)
        .gives(VIEWS),
    put("/api/v1/orders/views", "Saves a view", || web::put().to(save_view))
        .for_any_person(Area::WorkOrders)
        .takes(|schemas| schemas.subschema_for::<SavedView>())
        .gives(VIEWS),
    delete("/api/v1/orders/views", "Deletes a view", || web::delete().to(delete_view))
        .for_any_person(Area::WorkOrders)
        .asks(|schemas| schemas.subschema_for::<SavedViewName>())
        .gives(VIEWS),
    delete("/api/v1/orders/{order}", "Deletes the content of a work order, and closes it", || {
        web::delete().to(delete_order)
    })
    .with_integers(&["order"])
    .needs(Permission::EraseData)
    .asks(|schemas| schemas.subschema_for::<EditQuery>())
    .gives(Content::Json(|schemas| schemas.subschema_for::<OrderResult>())),
];

/// Which view.
#[derive(Debug, serde::Deserialize, schemars::JsonSchema)]
#[serde(deny_unknown_fields)]
struct SavedViewName {
    /// Its name.
    name: String,
    /// Whether it is a shared one.
    #[serde(default)]
    shared: bool,
}

async fn counts(
    api: web::Data<Api>,
    Who(who): Who,
    query: web::Query<OrdersQuery>,
) -> Result<HttpResponse, ErrorBody> {
    // A count would tell whether a confidential reporter has orders.
    if query.q.is_some() || query.phone.is_some() {
        return Err(errors::order_counts_of_search());
    }
    let records = reader(&api, false).await?;
    Ok(HttpResponse::Ok()
        .json(ask_all((&api, &who), records, move |viewer, _| viewer.counts(&query)).await?))
}

async fn views(api: web::Data<Api>, Who(who): Who) -> Result<HttpResponse, ErrorBody> {
    let found = reader(&api, false).await?.ask(move |db| saved_views::of(db, &who.agent)).await?;
    Ok(HttpResponse::Ok().json(found))
}

async fn save_view(
    api: web::Data<Api>,
    Who(who): Who,
    view: web::Json<SavedView>,
) -> Result<HttpResponse, ErrorBody> {
    change_view(api, who, view.into_inner(), false).await
}

async fn delete_view(
    api: web::Data<Api>,
    Who(who): Who,
    query: web::Query<SavedViewName>,
) -> Result<HttpResponse, ErrorBody> {
    let SavedViewName { name, shared } = query.into_inner();
    change_view(api, who, SavedView { name, shared, ..SavedView::default() }, true).await
}

async fn change_view(
    api: web::Data<Api>,
    who: Principal,
    view: SavedView,
    deletes: bool,
) -> Result<HttpResponse, ErrorBody> {
    require_version_5(&api).await?;
    done::<Orders>(
        &api,
        Some(&who),
        None,
        &OrderCommand::SaveView { view: Box::new(view), deletes },
    )
    .await?;
    views(api, Who(who)).await
}

async fn delete_order(
    api: web::Data<Api>,
    Who(who): Who,
    number: web::Path<i64>,
    query: web::Query<EditQuery>,
) -> Result<HttpResponse, ErrorBody> {
    require_version_5(&api).await?;
    let command = OrderCommand::Delete { number: *number };
    Ok(HttpResponse::Ok().json(done::<Orders>(&api, Some(&who), query.0.command, &command).await?))
}
