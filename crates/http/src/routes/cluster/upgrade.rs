//! Finalising an upgrade that an operator has held.

use std::time::Duration;

use actix_web::web;
use schemars::JsonSchema;
use serde::Serialize;
use tandem_api::backend::{Freshness, read};
use tandem_api::data::submit::submit_patiently;
use tandem_api::routing::answer::Answer;
use tandem_api::routing::endpoint::{Endpoint, post};
use tandem_api::routing::json::Json;
use tandem_api::state::Api;
use tandem_center::Center;
use tandem_center::version::NEWEST;
use tandem_node::version_hold::{FINALISE, LIFTED_FOR};
use tandem_settings::config::permissions::ADMINISTER;
use tokio::time::{Instant, sleep};

const POLL_EVERY: Duration = Duration::from_millis(50);

pub(crate) static ROUTES: &[Endpoint] =
    &[post("/api/v1/upgrade/finalise", "Ends the hold on the format version, for good", &finalise)
        .named("finaliseUpgrade")
        .tagged("members")
        .needs(ADMINISTER)];

tandem_protocol::errors! {
    upgrade_nodes_missing(nodes): WrongState, "the version has not risen; these nodes are down or not upgraded: {nodes}. An upgraded node counts once its backup has succeeded", "版本未提升，以下节点未运行或未升级：{nodes}。已升级的节点须备份成功后才计入";
    upgrade_unconfirmed(): Unknown, "all nodes are upgraded, but the new version was not confirmed in time: repeat the request", "所有节点均已升级，但新版本未能及时确认，请重试";
}

/// The result of an upgrade.
#[derive(Serialize, JsonSchema)]
struct UpgradeFinalised {
    /// The format version that the cluster now writes.
    version: u8,
}

async fn finalise(api: web::Data<Api>) -> Answer<UpgradeFinalised> {
    let voters = api.backend.cluster().members.into_iter().filter(|member| member.voter);
    let mut missing = Vec::from_iter(voters.map(|member| member.node.0));
    submit_patiently(&api, FINALISE).await?;
    let until = Instant::now() + LIFTED_FOR;
    while read(&*api.backend, Freshness::Local, Center::version).await? < NEWEST {
        if Instant::now() > until {
            let nodes = Vec::from_iter(missing.iter().map(u64::to_string)).join(", ");
            return Err(if nodes.is_empty() {
                upgrade_unconfirmed()
            } else {
                upgrade_nodes_missing(nodes)
            });
        }
        let nodes = crate::routes::cluster::nodes::views(&api, Freshness::Local).await?;
        missing.retain(|id| !nodes.iter().any(|of| of.node == *id && of.reads[1] >= NEWEST));
        sleep(POLL_EVERY).await;
    }
    Ok(Json(UpgradeFinalised { version: NEWEST }))
}
