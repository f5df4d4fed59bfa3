//! The routes that read, change, archive and restore objects of every kind, and show their history.

use std::collections::BTreeMap;

use actix_web::{HttpRequest, web};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use tandem_api::auth::audit;
use tandem_api::auth::who::Who;
use tandem_api::backend::{Freshness, read};
use tandem_api::configuration::EntryChanged;
use tandem_api::data::submit::reader;
use tandem_api::routing::answer::Answer;
use tandem_api::routing::body::{LongJson, json};
use tandem_api::routing::endpoint::{Endpoint, delete, get, post, put};
use tandem_api::routing::json::Json;
use tandem_api::routing::page::{Page, rows};
use tandem_api::state::Api;
use tandem_center::objects::{Object, ObjectKey};
use tandem_node::publishing::{Current, Publisher};
use tandem_protocol::error::ErrorBody;
use tandem_protocol::read_only::Edited;
use tandem_records::revisions;
use tandem_settings::config::objects::{FLOW, Kind, of_kind};
use tandem_settings::config::permissions::ADMINISTER;
use tandem_settings::config::published::{entries, secret_keys};
use tandem_settings::config::url_passwords;

use super::change::{Action, Change, kind_named};
use super::history::saves;
use super::publishing::submit;
use super::{entry_not_found, object_changes_too_many};
use crate::routes::configuration::drafts::{RevisionsQuery, at_publisher};
use crate::server::state::ServerApi as _;

/// Enough for a queue with settings for some thousand members.
pub(super) const BODY: (usize, &str) = (256 << 10, "an entry");

/// Changes in one request, and their bytes.
const CHANGES_MAX: usize = 1_000;
const CHANGES_BODY: (usize, &str) = (4 << 20, "a list of changes");

const ONE: &str = "/api/v1/configuration/objects/{kind}/{id}";

pub(crate) static ROUTES: &[Endpoint] = &[
    get("/api/v1/configuration/objects", "All objects, archived ones included", &all)
        .named("listAllObjects")
        .needs(ADMINISTER),
    get("/api/v1/configuration/objects/{kind}", "The objects of one kind, by id", &list)
        .named("listObjects")
        .needs(ADMINISTER),
    get(ONE, "An object, even an archived one", &one).named("getObject").needs(ADMINISTER),
    put(ONE, "Creates or changes an object", &set).named("putObject").needs(ADMINISTER),
    delete(ONE, "Archives an object that nothing uses", &archive)
        .named("archiveObject")
        .needs(ADMINISTER),
    post(
        "/api/v1/configuration/objects/{kind}/{id}/restore",
        "Restores an archived object",
        &restore,
    )
    .named("restoreObject")
    .needs(ADMINISTER)
    .stores_answer(),
    get("/api/v1/configuration/objects/{kind}/{id}/versions", "An object's history", &versions)
        .named("listObjectVersions")
        .needs(ADMINISTER),
    get(
        "/api/v1/configuration/objects/{kind}/{id}/saves",
        "An object's history, with who joined and left it",
        &saves,
    )
    .named("listObjectSaves")
    .needs(ADMINISTER),
    post("/api/v1/configuration/changes", "Changes several objects, all or none", &change_all)
        .named("changeObjects")
        .needs(ADMINISTER)
        .stores_answer(),
];

/// A person, queue, trunk, flow or other part of the configuration.
#[derive(Serialize, JsonSchema)]
pub(super) struct ObjectView {
    /// Its permanent id.
    id: String,
    /// The revision that last changed it; 0 until it is stored as an object.
    version: u64,
    /// Whether it was removed.
    archived: bool,
    /// Its keys as they were written, without secrets. A flow has `text`, and a whole section has `entries`.
    value: Map<String, Value>,
    /// The secret keys that are set. `password_hash` counts as `password`.
    secrets: Vec<String>,
    /// A flow's file as JSON.
    #[serde(skip_serializing_if = "Option::is_none")]
    flow: Option<Value>,
}

/// The whole configuration at one revision.
#[derive(Serialize, JsonSchema)]
struct AllObjects {
    /// 0: the nodes' files are in force.
    revision: u64,
    /// The objects of every kind, in the order of the configuration.
    kinds: BTreeMap<String, Vec<ObjectView>>,
}

/// One version of an object. The newest comes first.
#[derive(Serialize, JsonSchema)]
struct ObjectVersionView {
    /// When it was made, in Unix milliseconds.
    at: u64,
    /// By whom.
    by: String,
    #[serde(flatten)]
    object: ObjectView,
}

/// Which objects.
#[derive(Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
struct ObjectsQuery {
    /// Lists the archived ones instead.
    archived: bool,
    /// The number of rows, 1,000 at most; 100 by default.
    limit: Option<usize>,
    /// The `next` of the previous page.
    after: Option<String>,
}

/// New values for some keys of an object.
#[derive(Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
struct ObjectEdit {
    /// Refuses the change unless the object has this version. A new one has 0.
    version: Option<u64>,
    /// Keys that are left out keep their values, and `null` removes one.
    value: Map<String, Value>,
}

/// How an object is archived.
#[derive(Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
struct ArchiveQuery {
    /// Refuses the change unless the object has this version.
    version: Option<u64>,
    /// Takes a queue or team off its people. Takes a person off queues, teams, units and capacities, and removes their numbers.
    detach: bool,
}

/// Changes that take effect together.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct ObjectChanges {
    /// 1 to 1,000, made in this order. Only the result has to be valid.
    changes: Vec<ObjectChange>,
}

/// A change of one object.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct ObjectChange {
    /// What to do.
    action: ObjectAction,
    /// Its section in the configuration, or `flow`.
    kind: String,
    /// Its permanent id.
    id: String,
    /// Refuses all changes unless the object has this version. A new one has 0.
    version: Option<u64>,
    /// The keys to set; `null` removes one.
    #[serde(default)]
    value: Map<String, Value>,
    /// With `archive`. Takes a queue or team off its people. Takes a person off queues, teams, units and capacities, and removes their numbers.
    #[serde(default)]
    detach: bool,
}

/// What is done with an object.
#[derive(Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
enum ObjectAction {
    /// Creates or changes it.
    Set,
    /// Removes it.
    Archive,
    /// Undoes its removal.
    Restore,
}

pub(super) type ObjectPath = web::Path<(String, String)>;

impl ObjectView {
    pub(super) fn of(kind: &Kind, id: &str, object: &Object) -> Self {
        let mut value = kind.value_of(&object.body.0);
        url_passwords::hide(kind.name, &mut value);
        let mut value = value.as_object().cloned().unwrap_or_default();
        let secrets = secret_keys(kind.name).iter().filter(|key| value.remove(**key).is_some());
        let secrets = secrets.map(|key| key.trim_end_matches("_hash").to_owned()).collect();
        // TOML has no way to write an empty list of tables.
        if let Some(empty @ Value::Null) = value.get_mut("entries") {
            *empty = Value::Array(Vec::new());
        }
        let flow =
            (kind.name == FLOW).then(|| entries(&tandem_outgoing::hide_passwords(&object.body.0)));
        let (version, archived) = (object.version, object.is_archived);
        Self { id: id.to_owned(), version, archived, value, secrets, flow }
    }
}

/// The configuration with every change that any node has confirmed.
pub(crate) async fn current(api: &Api) -> Result<Current, ErrorBody> {
    read(&*api.backend, Freshness::Linear, |_| ()).await?;
    at_publisher(&*api.state().backend, Publisher::current).await
}

async fn all(api: web::Data<Api>) -> Answer<AllObjects> {
    let Current { revision, objects, .. } = current(&api).await?;
    let kinds = at_publisher(&*api.state().backend, move |_| {
        BTreeMap::from_iter(Kind::all().map(|kind| {
            let mut found = Vec::from_iter(of_kind(&objects, kind.name));
            found.sort_by_key(|(_, object)| object.position);
            let views = found.into_iter().map(|(key, of)| ObjectView::of(kind, &key.id, of));
            (kind.name.to_owned(), Vec::from_iter(views))
        }))
    });
    Ok(Json(AllObjects { revision, kinds: kinds.await? }))
}

async fn list(
    api: web::Data<Api>,
    kind: web::Path<String>,
    query: web::Query<ObjectsQuery>,
) -> Answer<Page<ObjectView>> {
    let (kind, objects) = (kind_named(&kind)?, current(&api).await?.objects);
    let found = of_kind(&objects, kind.name).filter(|(key, of)| {
        of.is_archived == query.archived && Some(&*key.id) > query.after.as_deref()
    });
    let found = found.map(|(key, object)| ObjectView::of(kind, &key.id, object));
    Ok(Json(Page::of(found, rows(query.limit), |view| view.id.clone())))
}

async fn one(api: web::Data<Api>, path: ObjectPath) -> Answer<ObjectView> {
    let (kind, id, objects) = (kind_named(&path.0)?, &path.1, current(&api).await?.objects);
    let object = objects
        .get(&ObjectKey::new(kind.name, id))
        .ok_or_else(|| entry_not_found(kind.name, id))?;
    Ok(Json(ObjectView::of(kind, id, object)))
}

async fn versions(
    api: web::Data<Api>,
    path: ObjectPath,
    query: web::Query<RevisionsQuery>,
) -> Answer<Page<ObjectVersionView>> {
    let (kind, key) = (kind_named(&path.0)?, ObjectKey::new(&path.0, &path.1));
    let (after, limit) = (query.after, rows(query.limit));
    let found = reader(&api, true)
        .await?
        .ask(move |db| revisions::versions(db, &key, (after, limit + 1)))
        .await?;
    let found = found.into_iter().map(|of| ObjectVersionView {
        at: of.at,
        by: of.by,
        object: ObjectView::of(kind, &path.1, &of.object),
    });
    Ok(Json(Page::of(found, limit, |view| view.object.version.to_string())))
}

async fn set(
    request: HttpRequest,
    api: web::Data<Api>,
    who: Who,
    path: ObjectPath,
    payload: LongJson<Edited<ObjectEdit, ObjectView>>,
) -> Answer<EntryChanged> {
    let edit = json(&who.0, payload, BODY).await?;
    let ObjectEdit { version, value } = edit.body;
    let change = Change { version, ..Change::new(&path.0, &path.1, Action::Set(value))? };
    commit(&api, &request, &who, vec![change]).await
}

async fn restore(
    request: HttpRequest,
    api: web::Data<Api>,
    who: Who,
    path: ObjectPath,
    payload: LongJson<Edited<ObjectEdit, ObjectView>>,
) -> Answer<EntryChanged> {
    let edit = json(&who.0, payload, BODY).await?;
    let ObjectEdit { version, value } = edit.body;
    let change = Change { version, ..Change::new(&path.0, &path.1, Action::Restore(value))? };
    commit(&api, &request, &who, vec![change]).await
}

async fn archive(
    request: HttpRequest,
    api: web::Data<Api>,
    who: Who,
    path: ObjectPath,
    query: web::Query<ArchiveQuery>,
) -> Answer<EntryChanged> {
    let ArchiveQuery { version, detach } = query.into_inner();
    let change = Change { version, ..Change::new(&path.0, &path.1, Action::Archive { detach })? };
    commit(&api, &request, &who, vec![change]).await
}

async fn change_all(
    request: HttpRequest,
    api: web::Data<Api>,
    who: Who,
    payload: LongJson<ObjectChanges>,
) -> Answer<EntryChanged> {
    let ObjectChanges { changes } = json(&who.0, payload, CHANGES_BODY).await?;
    commit(&api, &request, &who, changes_of(changes)?).await
}

pub(super) fn changes_of(changes: Vec<ObjectChange>) -> Result<Vec<Change>, ErrorBody> {
    if !(1..=CHANGES_MAX).contains(&changes.len()) {
        return Err(object_changes_too_many(CHANGES_MAX));
    }
    let changes = changes.into_iter().map(|change| {
        let ObjectChange { action, kind, id, version, value, detach } = change;
        let action = match action {
            ObjectAction::Set => Action::Set(value),
            ObjectAction::Archive => Action::Archive { detach },
            ObjectAction::Restore => Action::Restore(value),
        };
        Ok(Change { version, ..Change::new(&kind, &id, action)? })
    });
    changes.collect()
}

pub(super) async fn commit(
    api: &Api,
    request: &HttpRequest,
    who: &Who,
    changes: Vec<Change>,
) -> Answer<EntryChanged> {
    let is_typed = changes.iter().all(|change| change.is_by_name);
    // The path of `changes` names no object.
    let detail = match (&changes[..], described(&changes)) {
        ([only], keys) if request.match_info().get("id").is_none() && !is_typed => {
            Some(format!("{} {}", only.key, keys.as_deref().unwrap_or("removed")))
        }
        (_, detail) => detail,
    };
    let done = submit(api, &who.0.agent, changes).await?;
    if let Some(detail) = detail {
        audit::describe(
            request,
            done.changed.then(|| format!("revision={} {detail}", done.revision)),
        );
    }
    if done.changed && !is_typed {
        crate::routes::configuration::drafts::wait_for_features(api, done.revision).await;
    }
    Ok(Json(done))
}

/// For the audit log, which cuts a long entry. So rights and passwords come first. A removal's path says all.
pub(super) fn described(changes: &[Change]) -> Option<String> {
    let [Change { key, action, .. }] = changes else {
        return Some(
            Vec::from_iter(changes.iter().map(|change| change.key.to_string())).join(", "),
        );
    };
    let (Action::Set(keys) | Action::Restore(keys)) = action else { return None };
    let mut keys = Vec::from_iter(keys);
    keys.sort_by_key(|(name, _)| {
        !["role", "password", "identity"].iter().any(|word| name.contains(word))
    });
    let shown = keys.into_iter().map(|(name, value)| {
        // A flow's headers may hold secrets.
        match &*key.kind == FLOW || secret_keys(&key.kind).contains(&name.as_str()) {
            true => format!("{name}=…"),
            false => format!("{name}={}", tandem_outgoing::hide_passwords(&value.to_string())),
        }
    });
    Some(Vec::from_iter(shown).join(" "))
}
