//! What an administrator can learn before saving: faults, consequences, uses, and whether a provider accepts the settings.

use std::sync::Arc;

use actix_web::{HttpRequest, web};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use tandem_api::auth::audit;
use tandem_api::auth::who::Who;
use tandem_api::backend::{Freshness, read};
use tandem_api::configuration::{Explanation, TestResult};
use tandem_api::data::submit::reader;
use tandem_api::routing::answer::Answer;
use tandem_api::routing::body::{LongJson, json};
use tandem_api::routing::endpoint::{Endpoint, get, post};
use tandem_api::routing::json::Json;
use tandem_api::routing::page::Page;
use tandem_api::state::Api;
use tandem_center::objects::ObjectKey;
use tandem_host::configuration::ProposedChange as _;
use tandem_node::publishing::{Draft, Fault, Proposal, Publisher, will_have_unknown_effects};
use tandem_protocol::error::ErrorBody;
use tandem_settings::config::Config;
use tandem_settings::config::objects::{self, FLOW};
use tandem_settings::config::permissions::ADMINISTER;
use tandem_settings::config::published::entries;
use tandem_settings::config::references::{self, ObjectUse};

use super::change::{Action, Change, Edited, kind_named};
use super::entry_not_found;
use super::objects::{BODY, ObjectChange, changes_of, current, described};
use super::place::Place;
use crate::routes::configuration::drafts::{DRAFT_BYTES_MAX, at_publisher, publisher};
use crate::server::state::ServerApi as _;

/// Faults in one answer. The others show once these are corrected.
const FAULTS_MAX: usize = 100;

pub(crate) static ROUTES: &[Endpoint] = &[
    // Not for read-only keys: with a stale version, the answer shows whether a guessed secret is the stored one.
    post("/api/v1/configuration/preview", "The faults and consequences of a change", &preview)
        .named("previewChanges")
        .needs(ADMINISTER),
    get("/api/v1/configuration/objects/{kind}/{id}/uses", "What refers to an object", &uses)
        .named("listObjectUses")
        .needs(ADMINISTER),
    post(
        "/api/v1/configuration/test",
        "Tests an unsaved trunk, mailbox, identity provider or OAuth credential",
        &test,
    )
    .named("testObject")
    .needs(ADMINISTER),
];

tandem_protocol::errors! {
    preview_needs_one(): BadRequest, "send either `changes` or `draft`", "changes 和 draft 须提供且只能提供一个";
    object_not_testable(): BadRequest, "only trunks, mailboxes, identity providers and OAuth credentials can be tested before saving", "只有中继、邮箱、身份提供方和 OAuth 凭据可以在保存前测试";
}

/// Either `changes` or `draft`.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct ChangesToPreview {
    /// 1 to 1,000 changes of objects.
    changes: Option<Vec<ObjectChange>>,
    /// A whole configuration.
    draft: Option<Draft>,
}

/// What a change would do.
#[derive(Serialize, JsonSchema)]
struct ChangePreview {
    /// Why it would be refused; the first 100.
    faults: Vec<ObjectFault>,
    /// What its author should confirm. Empty if it has faults, or is not risky.
    consequences: Vec<Explanation>,
}

/// An error, with its place as far as that is known.
#[derive(Serialize, JsonSchema)]
struct ObjectFault {
    /// The object's kind.
    #[serde(skip_serializing_if = "Option::is_none")]
    kind: Option<String>,
    /// Its id, unless it is a whole section.
    #[serde(skip_serializing_if = "Option::is_none")]
    id: Option<String>,
    /// The key with the error.
    #[serde(skip_serializing_if = "Option::is_none")]
    key: Option<String>,
    /// The step of a flow.
    #[serde(skip_serializing_if = "Option::is_none")]
    step: Option<String>,
    /// The line in a flow or in the draft's text, from 1.
    #[serde(skip_serializing_if = "Option::is_none")]
    line: Option<usize>,
    #[serde(flatten)]
    explanation: Explanation,
}

/// Settings that are not saved.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct ObjectToTest {
    /// `trunk`, `channel`, `identity_provider` or `credential`.
    kind: String,
    /// Its id.
    id: String,
    /// The keys that differ from the stored object, if there is one.
    #[serde(default)]
    value: Map<String, Value>,
}

/// The result of a test.
#[derive(Serialize, JsonSchema)]
struct ObjectTest {
    /// In order. Invalid settings are failed steps.
    steps: Vec<ObjectTestStep>,
}

/// One finding of a test.
#[derive(Serialize, JsonSchema)]
struct ObjectTestStep {
    /// Whether it succeeded.
    ok: bool,
    #[serde(flatten)]
    explanation: Explanation,
}

type Checked = Result<Proposal, Vec<ObjectFault>>;

async fn preview(
    request: HttpRequest,
    api: web::Data<Api>,
    who: Who,
    payload: LongJson<ChangesToPreview>,
) -> Answer<ChangePreview> {
    audit::describe(&request, None);
    let ChangesToPreview { changes, draft } =
        json(&who.0, payload, (DRAFT_BYTES_MAX, "a draft")).await?;
    read(&*api.backend, Freshness::Linear, |_| ()).await?;
    let checked = at_publisher(&*api.state().backend, move |publisher| match (changes, draft) {
        (Some(changes), None) => check(publisher, &changes_of(changes)?),
        (None, Some(draft)) => {
            Ok(publisher.propose_draft(&draft).map_err(|all| placed(all, &draft.text, true)))
        }
        _ => Err(preview_needs_one()),
    });
    let (faults, consequences) = match checked.await?? {
        Ok(proposal) => (Vec::new(), consequences(&api, proposal, who.0.agent.clone()).await?),
        Err(faults) => (faults, Vec::new()),
    };
    Ok(Json(ChangePreview { faults, consequences }))
}

fn check(publisher: &Publisher, changes: &[Change]) -> Result<Checked, ErrorBody> {
    let current = publisher.current();
    let mut edited = Edited::of(&current);
    for change in changes {
        edited.make(change, false)?;
    }
    edited.refuse_stale(publisher)?;
    let objects = edited.objects;
    let proposal = publisher.propose_objects(current, objects.clone());
    Ok(proposal.map_err(|faults| placed(faults, &objects::text(&objects), false)))
}

/// `is_draft`: the sender knows the text, so its lines mean something.
fn placed(faults: Vec<Fault>, text: &str, is_draft: bool) -> Vec<ObjectFault> {
    let entries = entries(text);
    let placed = |Fault { flow, line, message, reason, step, .. }: Fault| {
        let place = match &flow {
            Some(name) => Some(Place { kind: FLOW, id: Some(name.as_str()), key: None }),
            None => line.and_then(|line| Place::at(text, &entries, line)),
        };
        ObjectFault {
            kind: place.as_ref().map(|place| place.kind.to_owned()),
            id: place.as_ref().and_then(|place| place.id).map(str::to_owned),
            key: place.and_then(|place| place.key).map(str::to_owned),
            step,
            line: line.filter(|_| is_draft || flow.is_some()),
            explanation: Explanation { message, reason },
        }
    };
    faults.into_iter().take(FAULTS_MAX).map(placed).collect()
}

async fn consequences(
    api: &Api,
    proposal: Proposal,
    author: String,
) -> Result<Vec<Explanation>, ErrorBody> {
    let (publisher, proposal) = (publisher(&*api.state().backend)?, Arc::new(proposal));
    let same = Arc::clone(&proposal);
    let live =
        at_publisher(&*api.state().backend, move |of| of.consequences(&same, &author)).await?;
    // Damaged or busy records must not keep an administrator from changing the routing.
    let stored = match reader(api, true).await {
        Ok(rows) => rows.ask(move |db| publisher.stored_consequences(db, &proposal)).await.ok(),
        Err(_) => None,
    };
    let stored = stored.unwrap_or_else(|| vec![will_have_unknown_effects()]);
    Ok(live.into_iter().chain(stored).map(Into::into).collect())
}

async fn uses(api: web::Data<Api>, path: web::Path<(String, String)>) -> Answer<Page<ObjectUse>> {
    let key = ObjectKey::new(kind_named(&path.0)?.name, &path.1);
    let (publisher, objects) = (publisher(&*api.state().backend)?, current(&api).await?.objects);
    if !objects.contains_key(&key) {
        return Err(entry_not_found(&key.kind, &key.id));
    }
    let rows = reader(&api, true).await?;
    let items = rows
        .ask(move |db| {
            Ok([references::uses(&objects, &key), publisher.stored_uses(db, &key)?].concat())
        })
        .await?;
    Ok(Json(Page { items, next: None }))
}

async fn test(
    request: HttpRequest,
    api: web::Data<Api>,
    who: Who,
    payload: LongJson<ObjectToTest>,
) -> Answer<ObjectTest> {
    let ObjectToTest { kind, id, value } = json(&who.0, payload, BODY).await?;
    let changes = [Change::new(&kind, &id, Action::Set(value))?];
    let key = changes[0].key.clone();
    // A test can send a stored secret to a new address, so it is audited like a change.
    audit::describe(&request, described(&changes).map(|keys| format!("{key} {keys}")));
    read(&*api.backend, Freshness::Linear, |_| ()).await?;
    let results = match at_publisher(&*api.state().backend, move |of| check(of, &changes)).await?? {
        Ok(change) => run_test(&api, change.after(), &key).await.ok_or_else(object_not_testable)?,
        Err(faults) => faults.into_iter().map(|fault| Err(fault.explanation)).collect(),
    };
    let steps = results.into_iter().map(|result| {
        let ok = result.is_ok();
        let (Ok(explanation) | Err(explanation)) = result;
        ObjectTestStep { ok, explanation }
    });
    Ok(Json(ObjectTest { steps: steps.collect() }))
}

async fn run_test(api: &Api, config: &Config, key: &ObjectKey) -> Option<Vec<TestResult>> {
    if &*key.kind == "credential" {
        let result = tandem_node::ivr_http::test_credential(config.credential(&key.id)?).await?;
        return Some(vec![result.map(Into::into).map_err(Into::into)]);
    }
    if &*key.kind != "trunk" {
        let test = api.config.features.0.iter().find_map(|of| of.test_object(config, key))?;
        return Some(test.await);
    }
    let trunk = config.trunk.iter().find(|trunk| trunk.name.as_str() == &*key.id)?;
    let steps = api.state().backend.trunk_tester()?.test_unsaved(config, trunk).await;
    Some(steps.into_iter().map(|step| step.map(Into::into).map_err(Into::into)).collect())
}
