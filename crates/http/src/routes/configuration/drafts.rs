//! The configuration over HTTP: administrators view it, edit a draft that is validated at every step, and publish it for all
//! nodes.
//!
//! The client holds the draft. Nothing is stored until it is published, which succeeds only if it is based on the current
//! revision.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;

use actix_web::web;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_api::auth::who::Who;
use tandem_api::backend::{Freshness, read};
use tandem_api::data::submit::{reader, submit_patiently};
use tandem_api::routing::answer::{Answer, Document};
use tandem_api::routing::body::{LongJson, json};
use tandem_api::routing::json::Json;
use tandem_api::routing::page::{Page, rows};
use tandem_api::routing::request_ids;
use tandem_api::state::Api;
use tandem_center::objects::{Objects, PERSON};
use tandem_center::publication::NOTE_CHARS_MAX;
use tandem_center::{Center, Rejected, Reply};
use tandem_node::publishing::{Author, Draft, Fault, Judged, Publisher};
use tandem_protocol::error::{ErrorBody, ErrorCode};
use tandem_records::revisions::{self, RevisionText, RevisionView};
use tandem_settings::config::edits::{Edit, EditError, edited};
use tandem_settings::config::{objects, published, url_passwords};

use crate::backend::server_backend::ServerBackend;
use crate::errors::{self, draft_has_faults, draft_not_toml};
use crate::openapi::{described, text_of};
use crate::server::state::ServerApi as _;

/// Bytes of a draft with its edits: all texts that fit into a publication, written as JSON.
pub(crate) const DRAFT_BYTES_MAX: usize = 20 << 20;

/// The configuration in force.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Edition {
    /// Its revision, to be sent when another one is published; 0: the files of the nodes are in
    /// force.
    pub revision: u64,
    /// The ids of archived objects, by kind. Give new objects other ids.
    #[serde(default)]
    pub archived: BTreeMap<String, Vec<String>>,
    /// Its texts and entries.
    #[serde(flatten)]
    pub judged: Judged,
}

/// A draft, and changes to it.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Changes {
    /// The draft before the changes.
    pub draft: Draft,
    /// Made in this order.
    #[serde(default)]
    pub edits: Vec<Change>,
}

/// A change of one of the texts.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Change {
    /// The flow that changes; without it, the text.
    #[serde(default)]
    pub flow: Option<String>,
    /// The change.
    pub edit: Edit,
}

/// A draft to publish.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ToPublish {
    /// The revision on which it is based.
    pub over: u64,
    /// What to publish. Without it, the files of the nodes are used again.
    #[serde(default)]
    pub draft: Option<Draft>,
    /// Why, in a few words.
    #[serde(default)]
    pub note: String,
    /// Different for each publication, 1 to 64 bytes: one that is repeated with the same id is not
    /// done again.
    #[serde(default)]
    pub command: Option<String>,
}

/// The published revision.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct PublishedAs {
    /// Its number.
    pub revision: u64,
}

/// Which revisions.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub(crate) struct RevisionsQuery {
    /// The number of rows, 1,000 at most; 100 by default.
    pub(crate) limit: Option<usize>,
    /// The `next` of the previous page.
    pub(crate) after: Option<u64>,
}

/// How a revision is read.
#[derive(Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub(crate) struct RevisionQuery {
    /// Takes the people, teams and roles from the configuration in force, so that restoring it changes nobody's account.
    /// Newer queues stay if somebody serves them, and a queue that was removed returns with its agents.
    keep_people: bool,
}

pub(crate) fn publisher(backend: &dyn ServerBackend) -> Result<Publisher, ErrorBody> {
    let missing = || ErrorBody::not_found("this node has no configuration of a call centre");
    backend.publisher().ok_or_else(missing)
}

/// Runs CPU-heavy work with this node's publisher.
pub(crate) async fn at_publisher<T: Send + 'static>(
    backend: &dyn ServerBackend,
    work: impl FnOnce(&Publisher) -> T + Send + 'static,
) -> Result<T, ErrorBody> {
    let publisher = publisher(backend)?;
    let work = tokio::task::spawn_blocking(move || work(&publisher)).await;
    work.map_err(|_| ErrorBody::new(ErrorCode::Internal, "the configuration was not looked at"))
}

pub(crate) async fn present(api: web::Data<Api>) -> Answer<Edition> {
    let edition = at_publisher(&*api.state().backend, |publisher| {
        let (current, mut archived) = (publisher.current(), BTreeMap::<_, Vec<_>>::new());
        let removed = current
            .objects
            .iter()
            .filter(|(key, of)| of.is_archived && objects::Kind::named(&key.kind).is_some());
        for (key, _) in removed {
            archived.entry(key.kind.to_string()).or_default().push(key.id.to_string());
        }
        Edition { revision: current.revision, archived, judged: publisher.export(&current) }
    });
    Ok(Json(edition.await?))
}

/// Edits a draft and says what is wrong with it. An edit that cannot be made leaves the draft as it was.
pub(crate) async fn judge(
    api: web::Data<Api>,
    who: Who,
    payload: LongJson<Changes>,
) -> Answer<Judged> {
    let Changes { mut draft, edits } = json(&who.0, payload, (DRAFT_BYTES_MAX, "a draft")).await?;
    for Change { flow, edit } in edits {
        let text = match &flow {
            None => &mut draft.text,
            Some(flow) => draft.flows.entry(flow.clone()).or_default(),
        };
        let wrong = |error: EditError| match error == EditError::Text {
            true => draft_not_toml(),
            false => ErrorBody::new(ErrorCode::BadRequest, error.to_string()),
        };
        *text = edited(text, &[edit]).map_err(wrong)?;
    }
    let judged = at_publisher(&*api.state().backend, move |publisher| {
        publisher.judge(&publisher.current(), draft)
    })
    .await?;
    Ok(Json(judged))
}

pub(crate) async fn publish(
    request: actix_web::HttpRequest,
    api: web::Data<Api>,
    who: Who,
    payload: LongJson<ToPublish>,
) -> Answer<PublishedAs> {
    let ToPublish { over, draft, note, command } =
        json(&who.0, payload, (DRAFT_BYTES_MAX, "a draft")).await?;
    if note.chars().count() > NOTE_CHARS_MAX {
        return Err(errors::publish_note_too_long(NOTE_CHARS_MAX));
    }
    let id = if command.is_some() { command } else { request_ids::header(&request)? };
    let id = id.unwrap_or_else(|| format!("{:032x}", rand::random::<u128>()));
    let command =
        request_ids::for_center(&api, &who.0, (&id, None), &(over, &draft, &note)).await?;
    // The draft is compared with what this node has, which may be behind the one that the client has read.
    if read(&*api.backend, Freshness::Local, |center| center.published().revision).await? != over {
        read(&*api.backend, Freshness::Linear, |_| ()).await?;
    }
    let prepared = at_publisher(&*api.state().backend, move |publisher| match draft {
        Some(draft) => publisher.prepare(&draft),
        None => publisher.of_files(),
    });
    let command = match prepared.await? {
        Ok(prepared) => {
            let author = Author { by: who.0.agent_id(), command, over, note: note.as_str().into() };
            publisher(&*api.state().backend)?.command(prepared, author).await
        }
        Err(faults) => return Err(why_not(&api, over, &faults).await?),
    };
    let Reply::Recorded { index } = submit_patiently(&api, command).await?.reply else {
        return Err(request_ids::request_id_reused());
    };
    tandem_api::auth::audit::describe(&request, Some(format!("revision={index} {note}")));
    tracing::info!(by = %who.0.agent, revision = index, over, "a configuration was published");
    wait_for_features(&api, index).await;
    Ok(Json(PublishedAs { revision: index }))
}

/// Lets a script use new channels and order types in its next request.
pub(crate) async fn wait_for_features(api: &Api, revision: u64) {
    if let Some(node) = api.node()
        && !node.wait_for_publication().await
    {
        tracing::warn!(revision, "the published channels and order types are not in force yet");
    }
}

/// A draft may have faults only because its base revision is outdated. In that case, the conflict is reported instead.
async fn why_not(api: &Api, over: u64, faults: &[Fault]) -> Result<ErrorBody, ErrorBody> {
    let revision = |center: &Center| center.published().revision;
    let revision = read(&*api.backend, Freshness::Linear, revision).await?;
    if revision != over {
        return Ok(Rejected::PublishedMeanwhile { revision }.into());
    }
    let first = faults.first().map(|fault| fault.message.clone()).unwrap_or_default();
    Ok(draft_has_faults(faults.len(), first))
}

pub(crate) async fn history(
    api: web::Data<Api>,
    query: web::Query<RevisionsQuery>,
) -> Answer<Page<RevisionView>> {
    let (after, limit) = (query.after, rows(query.limit));
    let reader = reader(&api, true).await?;
    let found = reader.ask(move |from| revisions::list(from, (after, limit + 1))).await?;
    let cursor = |revision: &RevisionView| revision.revision.to_string();
    Ok(Json(Page::of(found.into_iter(), limit, cursor)))
}

pub(crate) async fn revision(
    api: web::Data<Api>,
    number: web::Path<u64>,
    query: web::Query<RevisionQuery>,
) -> Answer<RevisionText> {
    let number = number.into_inner();
    let found = reader(&api, true).await?.ask(move |from| revisions::text(from, number)).await?;
    let missing = || errors::configuration_version_not_found(number);
    let mut found = found.ok_or_else(missing)?;
    if query.keep_people {
        let merge = move |publisher: &Publisher| {
            let is_staff = |kind: &str| [PERSON, "team", "custom_role"].contains(&kind);
            let current = publisher.current();
            let people = current.in_force.config.agent.iter();
            let queues = BTreeSet::from_iter(
                people.flat_map(|of| of.queues.iter().chain(&of.supervises)).map(|id| id.as_str()),
            );
            let mut all = Objects::clone(&current.objects);
            all.retain(|key, _| {
                is_staff(&key.kind) || &*key.kind == "queue" && queues.contains(&*key.id)
            });
            let old = objects::imported(&Objects::new(), &found.text, &BTreeMap::new());
            super::directory::rejoin(&mut all, &current.objects, &old)?;
            all.extend(old.into_iter().filter(|(key, _)| !is_staff(&key.kind)));
            Ok::<_, ErrorBody>(published::shown(&objects::text(&all)))
        };
        found.text = at_publisher(&*api.state().backend, merge).await??;
    }
    found.text = url_passwords::hidden(&found.text);
    url_passwords::hide_in_flows(&mut found.flows);
    Ok(Json(found))
}

pub(crate) async fn schema() -> Document {
    static MADE: LazyLock<web::Bytes> = LazyLock::new(|| text_of(&published::schema()));
    described(&MADE)
}
