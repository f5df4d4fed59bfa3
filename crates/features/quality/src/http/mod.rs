//! Quality inspection over HTTP. The sender's scope is checked here, and whose turn it is in the rules.

pub(crate) mod reviews;
pub(crate) mod setup;

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::Serialize;
use tandem_api::auth::principal::Principal;
use tandem_api::auth::staff;
use tandem_api::data::submit::{EditQuery, done};
use tandem_api::routing::answer::Answer;
use tandem_api::routing::json::Json;
use tandem_api::state::Api;
use tandem_protocol::scope::Scope;

use crate::Quality;
use crate::command::QualityCommand;
use crate::permissions::REVIEW_QUALITY;
use crate::review::Viewer;

/// Bytes of a request, which is one command.
const BODY: (usize, &str) = (512 << 10, "a request");

/// What a command has written.
#[derive(Debug, Serialize, JsonSchema)]
struct QualityResult {
    /// The number of the review or finding, or the new version of the settings.
    number: i64,
}

fn viewer(who: &Principal) -> Viewer {
    Viewer { person: who.agent.clone(), is_supervisor: who.may(REVIEW_QUALITY), scope: who.scope() }
}

/// Everybody who may review, with their scope.
fn reviewers(api: &Api) -> BTreeMap<String, Scope> {
    api.backend
        .running()
        .map(|node| staff::scopes_of_holders(&*node, REVIEW_QUALITY))
        .unwrap_or_default()
}

async fn run(
    api: &Api,
    who: &Principal,
    edit: EditQuery,
    command: &QualityCommand,
) -> Answer<QualityResult> {
    Ok(Json(QualityResult {
        number: done::<Quality>(api, Some(who), edit.command, command).await?,
    }))
}
