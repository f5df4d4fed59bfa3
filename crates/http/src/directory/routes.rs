//! The routes that list, read, set and remove people, teams and queues.

use actix_web::{HttpRequest, HttpResponse, web};
use schemars::JsonSchema;
use serde::Deserialize;
use serde_json::{Map, Value};
use tandem_protocol::error::ErrorBody;
use tandem_protocol::words::Role;
use tandem_settings::config::entries::{Agent, Queue};
use tandem_settings::config::published::entries;
use tandem_settings::config::staff::Team;

use super::change::{Action, Change, SECRETS, Section, listed, view};
use super::publishing::submit;
use super::schemas::{Keys, Shown};
use super::{EntryChanged, entry_not_found, login_differs_in_case};
use crate::audit;
use crate::backend::{Freshness, read};
use crate::body::json;
use crate::commands::require;
use crate::configuration::at_publisher;
use crate::endpoint::{Content, Endpoint, delete, get, put};
use crate::page::{Page, rows};
use crate::routes::Who;
use crate::shared::Api;

/// Enough for a queue with settings for some thousand members.
const BODY: (usize, &str) = (256 << 10, "an entry");

const CHANGED: Content = Content::Json(|schemas| schemas.subschema_for::<EntryChanged>());

pub(crate) const ROUTES: &[Endpoint] = &[
    lists::<Agent>("/api/v1/configuration/people", "The configured people, by id")
        .named("listConfiguredPeople"),
    reads::<Agent>("/api/v1/configuration/people/{id}", "A person's settings").named("getPerson"),
    sets::<Agent>("/api/v1/configuration/people/{id}", "Creates or changes a person")
        .named("putPerson"),
    removes::<Agent>(
        "/api/v1/configuration/people/{id}",
        "Removes a person, and ends their sessions",
    )
    .named("deletePerson")
    .asks(|schemas| schemas.subschema_for::<PersonRemoval>()),
    lists::<Team>("/api/v1/configuration/teams", "The configured teams, by id")
        .named("listConfiguredTeams"),
    reads::<Team>("/api/v1/configuration/teams/{id}", "A team's settings").named("getTeam"),
    sets::<Team>("/api/v1/configuration/teams/{id}", "Creates or changes a team").named("putTeam"),
    removes::<Team>("/api/v1/configuration/teams/{id}", "Removes a team").named("deleteTeam"),
    lists::<Queue>("/api/v1/configuration/queues", "The configured queues, by id")
        .named("listConfiguredQueues"),
    reads::<Queue>("/api/v1/configuration/queues/{id}", "A queue's settings").named("getQueue"),
    sets::<Queue>("/api/v1/configuration/queues/{id}", "Creates or changes a queue")
        .named("putQueue"),
    removes::<Queue>("/api/v1/configuration/queues/{id}", "Removes a queue").named("deleteQueue"),
];

const fn lists<T: Section>(path: &'static str, summary: &'static str) -> Endpoint {
    get(path, summary, || web::get().to(list::<T>))
        .of_role(Role::Administrator)
        .asks(|schemas| schemas.subschema_for::<ConfiguredQuery>())
        .gives(Content::Json(|schemas| schemas.subschema_for::<Page<Shown<T>>>()))
}

const fn reads<T: Section>(path: &'static str, summary: &'static str) -> Endpoint {
    get(path, summary, || web::get().to(one::<T>))
        .of_role(Role::Administrator)
        .gives(Content::Json(|schemas| schemas.subschema_for::<Shown<T>>()))
}

const fn sets<T: Section>(path: &'static str, summary: &'static str) -> Endpoint {
    put(path, summary, || web::put().to(set::<T>))
        .of_role(Role::Administrator)
        .takes(|schemas| schemas.subschema_for::<Keys<T>>())
        .gives(CHANGED)
}

const fn removes<T: Section>(path: &'static str, summary: &'static str) -> Endpoint {
    delete(path, summary, || web::delete().to(remove::<T>))
        .of_role(Role::Administrator)
        .gives(CHANGED)
}

/// Which entries.
#[derive(Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
struct ConfiguredQuery {
    /// The number of rows, 1,000 at most; 100 by default.
    limit: Option<usize>,
    /// The `next` of the previous page.
    after: Option<String>,
}

/// What goes with a person.
#[derive(Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
struct PersonRemoval {
    /// Also removes the numbers that lead to them, their `member` settings in queues, and their lead of teams.
    detach: bool,
}

/// The configuration with every change that any node has confirmed.
async fn in_force(api: &Api, who: &Who) -> Result<Value, ErrorBody> {
    require(&who.0, Role::Administrator)?;
    read(&*api.backend, Freshness::Linear, |_| ()).await?;
    at_publisher(&*api.backend, |publisher| entries(&publisher.held().1)).await
}

fn id_of(entry: &Value) -> &str {
    entry["id"].as_str().unwrap_or_default()
}

async fn list<T: Section>(
    api: web::Data<Api>,
    who: Who,
    query: web::Query<ConfiguredQuery>,
) -> Result<HttpResponse, ErrorBody> {
    let (entries, after) = (in_force(&api, &who).await?, query.after.as_deref());
    let mut found =
        Vec::from_iter(listed(&entries, T::KEY).iter().filter(|of| Some(id_of(of)) > after));
    found.sort_by_key(|entry| id_of(entry));
    let found = found.into_iter().filter_map(view::<T>);
    Ok(HttpResponse::Ok().json(Page::of(found, rows(query.limit), |entry| id_of(entry).to_owned())))
}

async fn one<T: Section>(
    api: web::Data<Api>,
    who: Who,
    id: web::Path<String>,
) -> Result<HttpResponse, ErrorBody> {
    let entries = in_force(&api, &who).await?;
    let found =
        listed(&entries, T::KEY).iter().find(|entry| id_of(entry) == *id).and_then(view::<T>);
    Ok(HttpResponse::Ok().json(found.ok_or_else(|| entry_not_found(T::KEY, &id))?))
}

/// The keys for the audit log, which cuts a long entry. So rights and passwords come first.
fn described(keys: &Map<String, Value>) -> String {
    let mut keys = Vec::from_iter(keys);
    keys.sort_by_key(|(key, _)| {
        !["role", "password", "identity"].iter().any(|word| key.contains(word))
    });
    let shown = keys.into_iter().map(|(key, value)| match SECRETS.contains(&key.as_str()) {
        true => format!("{key}=…"),
        false => format!("{key}={value}"),
    });
    Vec::from_iter(shown).join(" ")
}

/// Other systems often ignore case, and would otherwise create the same person twice.
async fn require_no_namesake(api: &Api, login: String) -> Result<(), ErrorBody> {
    let found = read(&*api.backend, Freshness::Local, move |center| {
        let logins = center.directory().agents.keys().map(|id| id.as_str());
        let alike = Vec::from_iter(logins.filter(|id| id.eq_ignore_ascii_case(&login)));
        alike.first().filter(|_| !alike.contains(&&*login)).map(login_differs_in_case)
    });
    found.await?.map_or(Ok(()), Err)
}

async fn set<T: Section>(
    request: HttpRequest,
    api: web::Data<Api>,
    who: Who,
    id: web::Path<String>,
    payload: web::Payload,
) -> Result<HttpResponse, ErrorBody> {
    require(&who.0, Role::Administrator)?;
    let keys: Map<String, Value> = json(&who.0, payload, BODY).await?;
    let (detail, change) = (described(&keys), Change::new::<T>(&id, Action::Set(keys))?);
    if T::KEY == Agent::KEY {
        require_no_namesake(&api, id.into_inner()).await?;
    }
    let done = submit(&api, &who.0.agent, change).await?;
    audit::describe(&request, done.changed.then(|| format!("revision={} {detail}", done.revision)));
    Ok(HttpResponse::Ok().json(done))
}

async fn remove<T: Section>(
    api: web::Data<Api>,
    who: Who,
    id: web::Path<String>,
    query: web::Query<PersonRemoval>,
) -> Result<HttpResponse, ErrorBody> {
    require(&who.0, Role::Administrator)?;
    let change =
        Change::new::<T>(&id, Action::Remove { detach: query.detach && T::KEY == Agent::KEY })?;
    Ok(HttpResponse::Ok().json(submit(&api, &who.0.agent, change).await?))
}
