//! The routes of endpoints, their delivery logs and the catalogue. All are for administrators.

use actix_web::HttpResponse;
use actix_web::web::{self, Data, Path, Payload, Query};
use rusqlite::{Connection, params_from_iter};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_http::body::json;
use tandem_http::endpoint::{Content, Endpoint, Permission, delete, get, post, put};
use tandem_http::jobs::require_version_5;
use tandem_http::principal::Principal;
use tandem_http::routes::Who;
use tandem_http::shared::Api;
use tandem_http::submit::{EditQuery, done, reader};
use tandem_protocol::error::ErrorBody;
use tandem_protocol::words::word;
use tandem_store::sql::Conditions;
use tandem_store::{all, of_json};

use crate::catalogue::{self, WebhookEventType};
use crate::command::{Change, Command};
use crate::endpoint::{self, WebhookEndpoint, WebhookSettings, new_secret};
use crate::{Webhooks, errors};

const BODY: (usize, &str) = (16 << 10, "an endpoint");
const PAGE_ROWS: usize = 50;

type Answer = Result<HttpResponse, ErrorBody>;

const fn route(name: &'static str, route: Endpoint) -> Endpoint {
    route.named(name).tagged("webhooks").needs(Permission::Administer)
}

const fn edit(name: &'static str, edit: Endpoint) -> Endpoint {
    route(name, edit)
        .with_integers(&["id"])
        .asks(|schemas| schemas.subschema_for::<EditQuery>())
        .gives(Content::Json(|schemas| schemas.subschema_for::<WebhookResult>()))
}

pub(crate) const ROUTES: &[Endpoint] = &[
    route(
        "listWebhookEvents",
        get("/api/v1/webhook-events", "The event types of webhooks", || web::get().to(types)),
    )
    .gives(Content::Json(|schemas| schemas.subschema_for::<WebhookEventTypes>())),
    route("listWebhooks", get("/api/v1/webhooks", "The webhook endpoints", || web::get().to(list)))
        .gives(Content::Json(|schemas| schemas.subschema_for::<WebhookEndpoints>())),
    edit(
        "createWebhook",
        post("/api/v1/webhooks", "Adds an endpoint, and answers its secret", || {
            web::post().to(create)
        }),
    )
    .with_integers(&[])
    .takes(|schemas| schemas.subschema_for::<WebhookSettings>()),
    edit(
        "saveWebhook",
        put("/api/v1/webhooks/{id}", "Changes, pauses or resumes an endpoint", || {
            web::put().to(save)
        }),
    )
    .takes(|schemas| schemas.subschema_for::<WebhookSettings>()),
    edit(
        "deleteWebhook",
        delete("/api/v1/webhooks/{id}", "Deletes an endpoint and its deliveries", || {
            action(web::delete(), || Change::Delete)
        }),
    ),
    edit(
        "rotateWebhookSecret",
        post(
            "/api/v1/webhooks/{id}/secret",
            "Makes a new secret; the old one also signs for a day",
            || action(web::post(), || Change::Rotate(new_secret())),
        ),
    ),
    edit(
        "testWebhook",
        post("/api/v1/webhooks/{id}/test", "Queues a test event", || {
            action(web::post(), || Change::Test)
        }),
    ),
    edit(
        "replayFailedWebhooks",
        post("/api/v1/webhooks/{id}/replay", "Queues all failed deliveries again", || {
            action(web::post(), || Change::ReplayFailed)
        }),
    ),
    route(
        "listWebhookDeliveries",
        get("/api/v1/webhooks/{id}/deliveries", "An endpoint's delivery log, newest first", || {
            web::get().to(deliveries)
        }),
    )
    .with_integers(&["id"])
    .asks(|schemas| schemas.subschema_for::<WebhookLogQuery>())
    .gives(Content::Json(|schemas| schemas.subschema_for::<WebhookLog>())),
    edit(
        "replayWebhookDelivery",
        post(
            "/api/v1/webhooks/{id}/deliveries/{number}/replay",
            "Sends one delivery again, with the same id",
            || web::post().to(replay),
        ),
    )
    .with_integers(&["id", "number"]),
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
    /// The `next` of the previous page.
    after: Option<i64>,
}

/// A page of the delivery log.
#[derive(Serialize, JsonSchema)]
struct WebhookLog {
    /// At most 50 deliveries.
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
    /// Why the last attempt failed.
    error: Option<String>,
    /// The earliest time of the next attempt, in Unix milliseconds.
    due: Option<i64>,
    /// The body of the request.
    payload: serde_json::Value,
}

async fn types(api: Data<Api>) -> Answer {
    let items = reader(&api, false).await?.ask(catalogue::all).await?;
    Ok(HttpResponse::Ok().json(WebhookEventTypes { items }))
}

async fn list(api: Data<Api>) -> Answer {
    let items = reader(&api, true).await?.ask(endpoint::list).await?;
    Ok(HttpResponse::Ok().json(WebhookEndpoints { items }))
}

async fn settings(who: &Principal, payload: Payload) -> Result<WebhookSettings, ErrorBody> {
    let settings: WebhookSettings = json(who, payload, BODY).await?;
    settings.check().map(|()| settings)
}

async fn create(api: Data<Api>, Who(who): Who, edit: Query<EditQuery>, payload: Payload) -> Answer {
    let mut settings = settings(&who, payload).await?;
    settings.secret.get_or_insert_with(new_secret);
    run(&api, &who, edit.0, Command::Create(settings)).await
}

async fn save(
    api: Data<Api>,
    Who(who): Who,
    id: Path<i64>,
    edit: Query<EditQuery>,
    payload: Payload,
) -> Answer {
    let change = Change::Save(settings(&who, payload).await?);
    run(&api, &who, edit.0, Command::Change(*id, change)).await
}

async fn replay(
    api: Data<Api>,
    Who(who): Who,
    path: Path<(i64, i64)>,
    edit: Query<EditQuery>,
) -> Answer {
    let (id, number) = *path;
    run(&api, &who, edit.0, Command::Change(id, Change::Replay(number))).await
}

fn action(route: actix_web::Route, change: fn() -> Change) -> actix_web::Route {
    route.to(
        move |api: Data<Api>, Who(who): Who, id: Path<i64>, edit: Query<EditQuery>| async move {
            run(&api, &who, edit.0, Command::Change(*id, change())).await
        },
    )
}

async fn run(api: &Api, who: &Principal, edit: EditQuery, command: Command) -> Answer {
    require_version_5(api).await?;
    let (id, mut secret) = (done::<Webhooks>(api, Some(who), edit.command, &command).await?, None);
    // The secret comes from the rows: a repeated request has drawn another one, and a command's output is in the audit log.
    if matches!(command, Command::Create(_) | Command::Change(_, Change::Rotate(_))) {
        let endpoint = reader(api, false).await?.ask(move |db| endpoint::get(db, id)).await?;
        secret = endpoint.map(|endpoint| endpoint.secret);
    }
    Ok(HttpResponse::Ok().json(WebhookResult { id, secret }))
}

async fn deliveries(api: Data<Api>, id: Path<i64>, query: Query<WebhookLogQuery>) -> Answer {
    query.kind.as_deref().map_or(Ok(()), endpoint::check_filter)?;
    let read = move |db: &Connection| {
        endpoint::get(db, *id)?.map(|to| log(db, to.id, query.0)).transpose()
    };
    let log = reader(&api, true).await?.ask(read).await?;
    Ok(HttpResponse::Ok().json(log.ok_or_else(errors::webhook_not_found)?))
}

fn log(db: &Connection, id: i64, query: WebhookLogQuery) -> rusqlite::Result<WebhookLog> {
    let stored =
        |state| if state == WebhookState::Delivered { "accepted".to_owned() } else { word(&state) };
    let mut filter = Conditions::default();
    filter.add("subject = 'webhooks' AND about = ?", Some(id));
    filter.add("state = ?", query.state.map(stored));
    filter.add("occasion GLOB ?", query.kind);
    filter.add("? IN (partner, substr(partner, instr(partner, ':') + 1))", query.item);
    filter.add("number < ?", query.after);
    let text = format!(
        "SELECT number, at_ms, occasion, partner, json_quote(replace(state, 'accepted', 'delivered')), tries, nullif(detail, ''),
           (SELECT due_ms FROM webhook_due WHERE endpoint = about AND item = partner AND state = 'waiting'), body
         FROM outbox WHERE {} ORDER BY number DESC LIMIT {PAGE_ROWS} + 1",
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
    let next = (items.len() > PAGE_ROWS).then(|| items[PAGE_ROWS - 1].number);
    items.truncate(PAGE_ROWS);
    Ok(WebhookLog { items, next })
}
