//! What the flow editor asks: which databases there are, and what a query finds.

use actix_web::{HttpRequest, HttpResponse, web};
use schemars::JsonSchema;
use serde::Serialize;
use tandem_center::flow::{QUERY_MS, query_problem};
use tandem_http::body::json;
use tandem_http::endpoint::{Content, Endpoint, Permission, get, post};
use tandem_http::routes::Who;
use tandem_http::shared::Api;
use tandem_http::{DatabaseQuery, audit};
use tandem_protocol::error::{ErrorBody, ErrorCode};

use crate::Row;
use crate::step::State;

const BODY: (usize, &str) = (64 << 10, "a query");

pub(crate) const ROUTES: &[Endpoint] = &[
    get("/api/v1/flows/databases", "The ids of the databases that flows can read", || {
        web::get().to(list)
    })
    .needs(Permission::Administer)
    .gives(Content::Json(|schemas| schemas.subschema_for::<Vec<String>>())),
    post("/api/v1/flows/try/query", "Runs a query as the step `database` would", || {
        web::post().to(tried)
    })
    .named("tryFlowQuery")
    .needs(Permission::Administer)
    .takes(|schemas| schemas.subschema_for::<DatabaseQuery>())
    .gives(Content::Json(|schemas| schemas.subschema_for::<DatabaseAnswer>())),
];

tandem_protocol::errors! {
    /// `problem` is in English.
    query_failed(database, problem): BadConfiguration, "database {database}: {problem}", "数据库 {database} 查询失败：{problem}";
    query_timeout_invalid(min, max): BadRequest, "timeout_ms must be {min} to {max}", "超时应在 {min} 到 {max} 毫秒之间";
}

/// What a query has found.
#[derive(Serialize, JsonSchema)]
struct DatabaseAnswer {
    /// The values of the variables in `save`; null if there is no row.
    row: Option<Row>,
}

async fn list(api: web::Data<Api>) -> Result<HttpResponse, ErrorBody> {
    let node = api.backend.running();
    let databases = node.iter().flat_map(|node| &node.config.database);
    Ok(HttpResponse::Ok().json(Vec::from_iter(databases.map(|database| database.id.as_str()))))
}

async fn tried(
    api: web::Data<Api>,
    Who(who): Who,
    request: HttpRequest,
    payload: web::Payload,
) -> Result<HttpResponse, ErrorBody> {
    let query: DatabaseQuery = json(&who, payload, BODY).await?;
    if let Some(problem) = query_problem(&query.query, query.parameters.len()) {
        return Err(ErrorBody::of(ErrorCode::BadRequest, problem));
    }
    if !QUERY_MS.contains(&query.timeout_ms) {
        return Err(query_timeout_invalid(QUERY_MS.start(), QUERY_MS.end()));
    }
    let node =
        api.backend.running().ok_or_else(|| ErrorBody::not_found("this node has no databases"))?;
    let about = format!("{} {:?}: {}", query.database, query.parameters, query.query);
    let read = node.features.state::<State>().pools.read(&node.config, &query).await;
    match read.map_err(|why| query_failed(&query.database, why)) {
        Ok(row) => {
            audit::done(&api, &request, None, "database-query", &about).await;
            Ok(HttpResponse::Ok().json(DatabaseAnswer { row }))
        }
        Err(error) => {
            Err(audit::refused(&api, &request, None, ("database-query", &about), error).await)
        }
    }
}
