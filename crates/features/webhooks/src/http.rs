//! The routes of endpoints, their delivery logs and the catalogue. All are for administrators.

use actix_web::web::{Data, Path, Query};
use rusqlite::{Connection, params_from_iter};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_api::auth::principal::Principal;
use tandem_api::auth::who::Who;
use tandem_api::data::submit::{EditQuery, done, reader};
use tandem_api::routing::answer::Answer;
use tandem_api::routing::body::{LongJson, json};
use tandem_api::routing::endpoint::{Endpoint, delete, get, post, put};
use tandem_api::routing::json::Json;
use tandem_api::routing::page::rows;
use tandem_api::state::Api;
use tandem_protocol::error::ErrorBody;
use tandem_protocol::read_only::Edited;
use tandem_protocol::words::word;
use tandem_settings::config::permissions::ADMINISTER;
use tandem_store::sql::Conditions;
use tandem_store::{all, of_json};

use crate::catalogue::{self, WebhookEventType};
use crate::command::{Change, Command};
use crate::endpoint::{self, WebhookEndpoint, WebhookSettings, new_secret};
use crate::{Webhooks, credentials, errors};

const BODY: (usize, &str) = (64 << 10, "an endpoint");
const PAGE_ROWS: usize = 50;

type SettingsBody = LongJson<Edited<WebhookSettings, WebhookEndpoint>>;

const fn route(name: &'static str, route: Endpoint) -> Endpoint {
    route.named(name).tagged("webhooks").needs(ADMINISTER)
}

pub(crate) static ROUTES: &[Endpoint] = &[
    route(
        "listWebhookEvents",
        get("/api/v1/webhook-events", "The event types of webhooks", &types),
    ),
    route("listWebhooks", get("/api/v1/webhooks", "The webhook endpoints", &list)),
    route(
        "createWebhook",
        post("/api/v1/webhooks", "Adds an endpoint, and answers its secret", &create),
    ),
    route("getWebhook", get("/api/v1/webhooks/{id}", "An endpoint and its state", &show)),
    route(
        "saveWebhook",
        put("/api/v1/webhooks/{id}", "Changes, pauses or resumes an endpoint", &save),
    ),
    route(
        "deleteWebhook",
        delete("/api/v1/webhooks/{id}", "Deletes an endpoint and its deliveries", &remove),
    ),
    route(
        "rotateWebhookSecret",
        post(
            "/api/v1/webhooks/{id}/secret",
            "Makes a new secret; the old one also signs for a day",
            &rotate,
        ),
    ),
    route("testWebhook", post("/api/v1/webhooks/{id}/test", "Queues a test event", &test)),
    route(
        "replayFailedWebhooks",
        post("/api/v1/webhooks/{id}/replay", "Queues all failed deliveries again", &replay_failed),
    ),
    route(
        "listWebhookDeliveries",
        get(
            "/api/v1/webhooks/{id}/deliveries",
            "An endpoint's delivery log, newest first",
            &deliveries,
        ),
    ),
    route(
        "replayWebhookDelivery",
        post(
            "/api/v1/webhooks/{id}/deliveries/{number}/replay",
            "Sends one delivery again, with the same id",
            &replay,
        ),
    ),
];

/// The catalogue of events.
#[derive(Serialize, JsonSchema)]
struct WebhookEventTypes {
    /// All types.
    items: Vec<WebhookEventType>,
}

/// The endpoints.
#[derive(Serialize, JsonSchema)]
struct WebhookEndpoints {
    /// All of them.
    items: Vec<WebhookEndpoint>,
}

/// The result of a change.
#[derive(Serialize, JsonSchema)]
struct WebhookResult {
    /// The endpoint.
    id: i64,
    /// The signing secret. Only creating an endpoint and rotating its secret show it.
    #[serde(skip_serializing_if = "Option::is_none")]
    secret: Option<String>,
}

/// The state of a delivery.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
enum WebhookState {
    /// It is queued, or will be tried again.
    Waiting,
    /// The receiver has answered with 2xx.
    Delivered,
    /// It was given up.
    Failed,
}

/// Filters for the delivery log.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct WebhookLogQuery {
    /// Only deliveries in this state.
    state: Option<WebhookState>,
    /// An event type, or a pattern such as `call.*`.
    #[serde(rename = "type")]
    kind: Option<String>,
    /// An item, such as `order:7`, or only its id.
    item: Option<String>,
    /// The number of deliveries, 1,000 at most; 50 by default.
    limit: Option<usize>,
    /// The `next` of the previous page.
    after: Option<i64>,
}

/// A page of the delivery log.
#[derive(Serialize, JsonSchema)]
struct WebhookLog {
    /// The deliveries.
    items: Vec<WebhookDelivery>,
    /// The `after` of the next page, if there is one.
    next: Option<i64>,
}

/// One event for one endpoint.
#[derive(Serialize, JsonSchema)]
struct WebhookDelivery {
    /// Its number.
    number: i64,
    /// When it was queued, in Unix milliseconds.
    at: i64,
    /// The event type.
    #[serde(rename = "type")]
    kind: String,
    /// The item whose events keep their order.
    item: String,
    /// Its state.
    state: WebhookState,
    /// Attempts since it was queued or replayed.
    attempts: i64,
    /// Why the last attempt failed, with the beginning of the receiver's answer.
    error: Option<String>,
    /// The earliest time of the next attempt, in Unix milliseconds.
    due: Option<i64>,
    /// The body of the request.
    payload: serde_json::Value,
}

async fn types() -> Json<WebhookEventTypes> {
    Json(WebhookEventTypes { items: catalogue::all() })
}

async fn list(api: Data<Api>) -> Answer<WebhookEndpoints> {
    let items = reader(&api, true).await?.ask(endpoint::list).await?;
    Ok(Json(WebhookEndpoints { items }))
}

async fn show(api: Data<Api>, id: Path<i64>) -> Answer<WebhookEndpoint> {
    let found = reader(&api, true).await?.ask(move |db| endpoint::get(db, *id)).await?;
    Ok(Json(found.ok_or_else(errors::webhook_not_found)?))
}

/// The settings of a new endpoint, or of the one with this id.
async fn settings(
    api: &Api,
    who: &Principal,
    id: Option<i64>,
    payload: SettingsBody,
) -> Result<WebhookSettings, ErrorBody> {
    let mut settings = json(who, payload, BODY).await?.body;
    settings.check()?;
    let before = match id {
        Some(id) => {
            let found = reader(api, true).await?.ask(move |db| endpoint::get(db, id)).await?;
            Some(found.ok_or_else(errors::webhook_not_found)?)
        }
        None => None,
    };
    credentials::complete(&mut settings, before.as_ref())?;
    Ok(settings)
}

async fn create(
    api: Data<Api>,
    Who(who): Who,
    edit: Query<EditQuery>,
    payload: SettingsBody,
) -> Answer<WebhookResult> {
    let mut settings = settings(&api, &who, None, payload).await?;
    settings.secret.get_or_insert_with(new_secret);
    run(&api, &who, edit.0, Command::Create(settings)).await
}

async fn save(
    api: Data<Api>,
    Who(who): Who,
    id: Path<i64>,
    edit: Query<EditQuery>,
    payload: SettingsBody,
) -> Answer<WebhookResult> {
    let change = Change::Save(settings(&api, &who, Some(*id), payload).await?);
    run(&api, &who, edit.0, Command::Change(*id, change)).await
}

async fn replay(
    api: Data<Api>,
    Who(who): Who,
    path: Path<(i64, i64)>,
    edit: Query<EditQuery>,
) -> Answer<WebhookResult> {
    let (id, number) = *path;
    run(&api, &who, edit.0, Command::Change(id, Change::Replay(number))).await
}

async fn remove(
    api: Data<Api>,
    Who(who): Who,
    id: Path<i64>,
    edit: Query<EditQuery>,
) -> Answer<WebhookResult> {
    run(&api, &who, edit.0, Command::Change(*id, Change::Delete)).await
}

async fn rotate(
    api: Data<Api>,
    Who(who): Who,
    id: Path<i64>,
    edit: Query<EditQuery>,
) -> Answer<WebhookResult> {
    run(&api, &who, edit.0, Command::Change(*id, Change::Rotate(new_secret()))).await
}

async fn test(
    api: Data<Api>,
    Who(who): Who,
    id: Path<i64>,
    edit: Query<EditQuery>,
) -> Answer<WebhookResult> {
    run(&api, &who, edit.0, Command::Change(*id, Change::Test)).await
}

async fn replay_failed(
    api: Data<Api>,
    Who(who): Who,
    id: Path<i64>,
    edit: Query<EditQuery>,
) -> Answer<WebhookResult> {
    run(&api, &who, edit.0, Command::Change(*id, Change::ReplayFailed)).await
}

async fn run(
    api: &Api,
    who: &Principal,
    edit: EditQuery,
    command: Command,
) -> Answer<WebhookResult> {
    let (id, mut secret) = (done::<Webhooks>(api, Some(who), edit.command, &command).await?, None);
    // The secret comes from the rows: a repeated request has drawn another one, and a command's output is in the audit log.
    if matches!(command, Command::Create(_) | Command::Change(_, Change::Rotate(_))) {
        let endpoint = reader(api, false).await?.ask(move |db| endpoint::get(db, id)).await?;
        secret = endpoint.map(|endpoint| endpoint.secret);
    }
    Ok(Json(WebhookResult { id, secret }))
}

async fn deliveries(
    api: Data<Api>,
    id: Path<i64>,
    query: Query<WebhookLogQuery>,
) -> Answer<WebhookLog> {
    query.kind.as_deref().map_or(Ok(()), endpoint::check_filter)?;
    let read = move |db: &Connection| {
        endpoint::get(db, *id)?.map(|to| log(db, to.id, query.0)).transpose()
    };
    let log = reader(&api, true).await?.ask(read).await?;
    Ok(Json(log.ok_or_else(errors::webhook_not_found)?))
}

fn log(db: &Connection, id: i64, query: WebhookLogQuery) -> rusqlite::Result<WebhookLog> {
    let stored =
        |state| if state == WebhookState::Delivered { "accepted".to_owned() } else { word(&state) };
    let limit = rows(query.limit.or(Some(PAGE_ROWS)));
    let mut filter = Conditions::default();
    filter.add("subject = 'webhooks' AND about = ?", Some(id));
    filter.add("state = ?", query.state.map(stored));
    filter.add("occasion GLOB ?", query.kind);
    filter.add("? IN (partner, substr(partner, instr(partner, ':') + 1))", query.item);
    filter.add("number < ?", query.after);
    let text = format!(
        "SELECT number, at_ms, occasion, partner, json_quote(replace(state, 'accepted', 'delivered')), tries, nullif(detail, ''),
           (SELECT due_ms FROM webhook_due WHERE endpoint = about AND item = partner AND state = 'waiting'), body
         FROM outbox WHERE {} ORDER BY number DESC LIMIT {limit} + 1",
        filter.texts.join(" AND ")
    );
    let mut items = all(db, &text, params_from_iter(filter.values), |row| {
        Ok(WebhookDelivery {
            number: row.get(0)?,
            at: row.get(1)?,
            kind: row.get(2)?,
            item: row.get(3)?,
            state: of_json(row, 4)?,
            attempts: row.get(5)?,
            error: row.get(6)?,
            due: row.get(7)?,
            payload: of_json(row, 8)?,
        })
    })?;
    let next = (items.len() > limit).then(|| items[limit - 1].number);
    items.truncate(limit);
    Ok(WebhookLog { items, next })
}
