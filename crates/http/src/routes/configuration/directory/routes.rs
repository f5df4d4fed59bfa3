//! The routes that list, read, set and remove people, teams and queues.

use std::marker::PhantomData;

use actix_web::{HttpRequest, web};
use schemars::JsonSchema;
use serde::Deserialize;
use serde_json::json;
use tandem_api::auth::who::Who;
use tandem_api::configuration::EntryChanged;
use tandem_api::routing::answer::Answer;
use tandem_api::routing::body::{LongJson, json};
use tandem_api::routing::endpoint::{Endpoint, delete, get, put};
use tandem_api::routing::json::Json;
use tandem_api::routing::page::{Page, rows};
use tandem_api::state::Api;
use tandem_center::objects::{Object, ObjectKey};
use tandem_settings::config::entries::{Agent, Queue};
use tandem_settings::config::objects::of_kind;
use tandem_settings::config::permissions::ADMINISTER;
use tandem_settings::config::published::entries;
use tandem_settings::config::staff::Team;

use super::change::{Action, Change, Section, resolve};
use super::entry_not_found;
use super::objects::{BODY, commit, current};
use super::schemas::{Keys, Shown};

pub(crate) static ROUTES: &[Endpoint] = &[
    lists::<Agent>("/api/v1/configuration/people", "The configured people, by id")
        .named("listConfiguredPeople"),
    reads::<Agent>("/api/v1/configuration/people/{id}", "A person's settings").named("getPerson"),
    sets::<Agent>("/api/v1/configuration/people/{id}", "Creates or changes a person")
        .named("putPerson"),
    removes::<Agent>(
        "/api/v1/configuration/people/{id}",
        "Removes a person, and ends their sessions",
    )
    .named("deletePerson"),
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
    get(path, summary, &list::<T>).needs(ADMINISTER)
}

const fn reads<T: Section>(path: &'static str, summary: &'static str) -> Endpoint {
    get(path, summary, &one::<T>).needs(ADMINISTER)
}

const fn sets<T: Section>(path: &'static str, summary: &'static str) -> Endpoint {
    put(path, summary, &set::<T>).needs(ADMINISTER)
}

const fn removes<T: Section>(path: &'static str, summary: &'static str) -> Endpoint {
    delete(path, summary, &remove::<T>).needs(ADMINISTER)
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

/// What goes with an entry.
#[derive(Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
struct PersonRemoval {
    /// Also takes it off the people, queues, teams, units and capacities that list it, and removes the numbers that lead to a person.
    detach: bool,
}

/// An entry in force, with its defaults and without its secrets.
fn view<T: Section>(object: &Object) -> Option<Shown<T>> {
    let body = (!object.is_archived).then_some(&object.body.0)?;
    let mut view = json!(T::deserialize(&entries(body)[T::KEY][0]).ok()?);
    view.as_object_mut()?.retain(|_, value| !value.is_null());
    Some(Shown(view, PhantomData))
}

async fn list<T: Section>(
    api: web::Data<Api>,
    query: web::Query<ConfiguredQuery>,
) -> Answer<Page<Shown<T>>> {
    let objects = current(&api).await?.objects;
    let found =
        of_kind(&objects, T::KEY).filter(|(key, _)| Some(&*key.id) > query.after.as_deref());
    let found = found.filter_map(|(_, object)| view::<T>(object));
    let id = |entry: &Shown<T>| entry.0["id"].as_str().unwrap_or_default().to_owned();
    Ok(Json(Page::of(found, rows(query.limit), id)))
}

async fn one<T: Section>(api: web::Data<Api>, id: web::Path<String>) -> Answer<Shown<T>> {
    let current = current(&api).await?;
    let found = current.objects.get(&resolve(&current, &ObjectKey::new(T::KEY, &id))?);
    Ok(Json(found.and_then(view::<T>).ok_or_else(|| entry_not_found(T::KEY, &id))?))
}

async fn set<T: Section>(
    request: HttpRequest,
    api: web::Data<Api>,
    who: Who,
    id: web::Path<String>,
    payload: LongJson<Keys<T>>,
) -> Answer<EntryChanged> {
    let change = Change::new(T::KEY, &id, Action::Set(json(&who.0, payload, BODY).await?.0))?;
    commit(&api, &request, &who, vec![Change { is_by_name: true, ..change }]).await
}

async fn remove<T: Section>(
    request: HttpRequest,
    api: web::Data<Api>,
    who: Who,
    id: web::Path<String>,
    query: web::Query<PersonRemoval>,
) -> Answer<EntryChanged> {
    let change = Change::new(T::KEY, &id, Action::Archive { detach: query.detach })?;
    commit(&api, &request, &who, vec![Change { is_by_name: true, ..change }]).await
}
