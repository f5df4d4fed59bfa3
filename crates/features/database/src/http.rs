//! What the flow editor asks: which databases there are, and what a query finds.

use actix_web::{HttpRequest, web};
use schemars::JsonSchema;
use serde::Serialize;
use tandem_api::auth::audit;
use tandem_api::auth::who::Who;
use tandem_api::database_query::DatabaseQuery;
use tandem_api::routing::answer::Answer;
use tandem_api::routing::body::{LongJson, json};
use tandem_api::routing::endpoint::{Endpoint, get, post};
use tandem_api::routing::json::Json;
use tandem_api::state::Api;
use tandem_center::flow::{QUERY_MS, query_problem};
use tandem_protocol::error::{ErrorBody, ErrorCode};
use tandem_settings::config::permissions::ADMINISTER;

use crate::Row;
use crate::settings::Database;
use crate::step::State;

const BODY: (usize, &str) = (64 << 10, "a query");

pub(crate) static ROUTES: &[Endpoint] = &[
    get("/api/v1/flows/databases", "The ids of the databases that flows can read", &list)
        .needs(ADMINISTER),
    post("/api/v1/flows/try/query", "Runs a query as the step `database` would", &tried)
        .named("tryFlowQuery")
        .needs(ADMINISTER),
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

async fn list(api: web::Data<Api>) -> Answer<Vec<String>> {
    let node = api.backend.running();
    let databases = node.iter().flat_map(|node| node.config().all::<Database>());
    Ok(Json(Vec::from_iter(databases.map(|database| database.id.as_str().to_owned()))))
}

async fn tried(
    api: web::Data<Api>,
    Who(who): Who,
    request: HttpRequest,
    payload: LongJson<DatabaseQuery>,
) -> Answer<DatabaseAnswer> {
    let query = json(&who, payload, BODY).await?;
    if let Some(problem) = query_problem(&query.query, query.parameters.len()) {
        return Err(ErrorBody::of(ErrorCode::BadRequest, problem));
    }
    if !QUERY_MS.contains(&query.timeout_ms) {
        return Err(query_timeout_invalid(QUERY_MS.start(), QUERY_MS.end()));
    }
    let node =
        api.backend.running().ok_or_else(|| ErrorBody::not_found("this node has no databases"))?;
    let about = format!("{} {:?}: {}", query.database, query.parameters, query.query);
    let read = node.features().state::<State>().pools.read(node.config(), &query).await;
    match read.map_err(|why| query_failed(&query.database, why)) {
        Ok(row) => {
            audit::done(&api, &request, None, "database-query", &about).await;
            Ok(Json(DatabaseAnswer { row }))
        }
        Err(error) => {
            Err(audit::refused(&api, &request, None, ("database-query", &about), error).await)
        }
    }
}
