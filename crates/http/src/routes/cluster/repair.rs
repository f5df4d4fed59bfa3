//! The operator's choice between nodes whose records differ. The node that is named does the repair.

use actix_web::web;
use schemars::JsonSchema;
use serde::Deserialize;
use tandem_api::auth::who::Who;
use tandem_api::routing::answer::NoContent;
use tandem_api::routing::json::Json;
use tandem_api::state::Api;
use tandem_protocol::error::{ErrorBody, Unavailable};

use crate::server::state::ServerApi as _;

tandem_protocol::errors! {
    /// One of the two nodes does not answer, or the records of the source are faulty themselves.
    pub(crate) records_not_replaced(why): Conflict, "the records were not replaced: {why}", "记录未被替换：{why}";
}

/// Whose records are discarded, and whose are copied.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct ReplaceRecords {
    /// The node whose records are wrong.
    node: u64,
    /// The node whose records are right.
    from: u64,
}

pub(crate) async fn replace(
    api: web::Data<Api>,
    who: Who,
    body: Json<ReplaceRecords>,
) -> Result<NoContent, ErrorBody> {
    let ReplaceRecords { node, from } = body.into_inner();
    let records = api.node().ok_or(Unavailable::Store)?.replica.records().clone();
    let replaced = tokio::task::spawn_blocking(move || records.replace(node, from)).await;
    replaced.map_err(|_| Unavailable::Stopping)?.map_err(records_not_replaced)?;
    tracing::warn!(node, from, by = who.0.agent, "the records of a node are replaced");
    Ok(NoContent::default())
}
