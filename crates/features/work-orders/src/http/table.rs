//! The routes behind the table of orders: counts, saved views, and deleting an order.

use actix_web::web;
use tandem_api::auth::principal::Principal;
use tandem_api::auth::who::Who;
use tandem_api::data::submit::{EditQuery, done, reader};
use tandem_api::routing::answer::Answer;
use tandem_api::routing::endpoint::{Endpoint, delete, get, put};
use tandem_api::routing::json::Json;
use tandem_api::state::Api;
use tandem_customers::permissions::ERASE_DATA;

use super::ask_all;
use crate::command::{OrderCommand, OrderResult};
use crate::list::{OrdersQuery, TrayCounts};
use crate::permissions::WORK_ORDERS;
use crate::saved_views::{self, SavedView};
use crate::{Orders, errors};

pub(crate) static ROUTES: &[Endpoint] = &[
    get("/api/v1/orders/counts", "How many work orders each list has with these filters", &counts)
        .for_any_person(WORK_ORDERS),
    get("/api/v1/orders/views", "Your saved views, and the shared ones", &views)
        .for_any_person(WORK_ORDERS),
    put("/api/v1/orders/views", "Saves a view", &save_view).for_any_person(WORK_ORDERS),
    delete("/api/v1/orders/views", "Deletes a view", &delete_view).for_any_person(WORK_ORDERS),
    delete(
        "/api/v1/orders/{order}",
        "Deletes the content of a work order, and closes it",
        &delete_order,
    )
    .needs(ERASE_DATA),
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
) -> Answer<TrayCounts> {
    // A count would tell whether a confidential reporter has orders.
    if query.q.is_some() || query.phone.is_some() {
        return Err(errors::order_counts_of_search());
    }
    let records = reader(&api, false).await?;
    Ok(Json(ask_all((&api, &who), records, move |viewer, _| viewer.counts(&query)).await?))
}

async fn views(api: web::Data<Api>, Who(who): Who) -> Answer<Vec<SavedView>> {
    let found = reader(&api, false).await?.ask(move |db| saved_views::of(db, &who.agent)).await?;
    Ok(Json(found))
}

async fn save_view(
    api: web::Data<Api>,
    Who(who): Who,
    view: Json<SavedView>,
) -> Answer<Vec<SavedView>> {
    change_view(api, who, view.into_inner(), false).await
}

async fn delete_view(
    api: web::Data<Api>,
    Who(who): Who,
    query: web::Query<SavedViewName>,
) -> Answer<Vec<SavedView>> {
    let SavedViewName { name, shared } = query.into_inner();
    change_view(api, who, SavedView { name, shared, ..SavedView::default() }, true).await
}

async fn change_view(
    api: web::Data<Api>,
    who: Principal,
    view: SavedView,
    deletes: bool,
) -> Answer<Vec<SavedView>> {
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
) -> Answer<OrderResult> {
    let command = OrderCommand::Delete { number: *number };
    Ok(Json(done::<Orders>(&api, Some(&who), query.0.command, &command).await?))
}
