//! Finalising an upgrade that an operator has held, and refusing what must wait for it.

use std::time::Duration;

use actix_web::web;
use schemars::JsonSchema;
use serde::Serialize;
use tandem_center::Center;
use tandem_center::version::NEWEST;
use tandem_node::version_hold::{FINALISE, LIFTED_FOR};
use tandem_protocol::error::ErrorBody;
use tokio::time::{Instant, sleep};

use crate::answer::Answer;
use crate::backend::{Freshness, read};
use crate::endpoint::{Endpoint, Permission, post};
use crate::json::Json;
use crate::sessions::submit_patiently;
use crate::shared::Api;

const POLL_EVERY: Duration = Duration::from_millis(50);

pub(crate) const ROUTES: &[Endpoint] =
    &[post("/api/v1/upgrade/finalise", "Ends the hold on the format version, for good", &finalise)
        .named("finaliseUpgrade")
        .tagged("members")
        .needs(Permission::Administer)];

tandem_protocol::errors! {
    pub(crate) upgrade_not_finalised(): WrongVersion, "this works once all nodes are upgraded and the upgrade is finalised", "所有节点升级完成并确认升级后才能执行此操作";
    upgrade_nodes_missing(nodes): WrongState, "the version has not risen; these nodes are down or not upgraded: {nodes}. An upgraded node counts once its backup has succeeded", "版本未提升，以下节点未运行或未升级：{nodes}。已升级的节点须备份成功后才计入";
    upgrade_unconfirmed(): Unknown, "all nodes are upgraded, but the new version was not confirmed in time: repeat the request", "所有节点均已升级，但新版本未能及时确认，请重试";
}

/// The result of an upgrade.
#[derive(Serialize, JsonSchema)]
struct UpgradeFinalised {
    /// The format version that the cluster now writes.
    version: u8,
}

/// Refuses a request while the cluster writes an older version.
pub async fn require_version_6(api: &Api) -> Result<(), ErrorBody> {
    let version = read(&*api.backend, Freshness::Local, Center::version).await?;
    if version >= 6 { Ok(()) } else { Err(upgrade_not_finalised()) }
}

/// The same for what version 7 brings.
pub async fn require_version_7(api: &Api) -> Result<(), ErrorBody> {
    let version = read(&*api.backend, Freshness::Local, Center::version).await?;
    if version >= 7 { Ok(()) } else { Err(upgrade_not_finalised()) }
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
        let nodes = crate::nodes::views(&api, Freshness::Local).await?;
        missing.retain(|id| !nodes.iter().any(|of| of.node == *id && of.reads[1] >= NEWEST));
        sleep(POLL_EVERY).await;
    }
    Ok(Json(UpgradeFinalised { version: NEWEST }))
}
