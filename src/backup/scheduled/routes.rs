//! Listing backups, and asking for one. No route reads a backup or takes a path.

use actix_web::web;
use schemars::JsonSchema;
use serde::Serialize;
use tandem_api::auth::principal::Principal;
use tandem_api::auth::who::Who;
use tandem_api::data::submit::{EditQuery, done, reader};
use tandem_api::routing::answer::{Answer, NoContent};
use tandem_api::routing::endpoint::{Endpoint, get, post};
use tandem_api::routing::json::Json;
use tandem_api::state::Api;
use tandem_node::node::Node;
use tandem_protocol::error::{ErrorBody, Unavailable};
use tandem_settings::config::permissions::ADMINISTER;

use super::disk::DiskForecast;
use super::job::{BackupFailure, BackupProblem, BackupTask};
use super::rows::{self, BackupRules, Command, ListedBackup};
use super::schedule::Schedule;
use super::{due, observed, places, uptime};

pub(super) static ROUTES: &[Endpoint] = &[
    get("/api/v1/backups", "The backups, their schedule and the nodes' disks", &list)
        .named("listBackups")
        .needs(ADMINISTER),
    post("/api/v1/backups", "Asks every node to take and verify a backup", &back_up)
        .named("takeBackup")
        .needs(ADMINISTER),
    post("/api/v1/backups/verify", "Asks every node to read all backups back", &verify)
        .named("verifyBackups")
        .needs(ADMINISTER),
];

/// The backups of the centre.
#[derive(Debug, Serialize, JsonSchema)]
struct BackupOverview {
    /// When a listed backup was last found intact, in Unix milliseconds. None while a node cannot open its place.
    last_verified: Option<u64>,
    /// `backups` of the centre's settings. Without it, the schedule's defaults apply.
    schedule: Option<Schedule>,
    /// The places that this node allows. The first is the default.
    places: Vec<BackupPlace>,
    /// The nodes, except witnesses.
    nodes: Vec<BackupNode>,
    /// What the nodes found at their last run, the newest first: at most 300 of each folder.
    items: Vec<ListedBackup>,
}

/// A place for backups.
#[derive(Debug, Serialize, JsonSchema)]
struct BackupPlace {
    /// A folder, or `s3://bucket/prefix`.
    name: String,
    /// Whether it is on the same file system as this node's data.
    on_data_disk: bool,
}

/// A node's part in the backups.
#[derive(Debug, Serialize, JsonSchema)]
struct BackupNode {
    /// Its number.
    node: u64,
    /// Whether the answering node hears from it.
    reachable: bool,
    /// What it is doing, or has been asked to do.
    task: Option<BackupTask>,
    /// When its next scheduled backup is due, in Unix milliseconds.
    next: Option<u64>,
    /// The latest failure that no later run has settled.
    failure: Option<BackupFailure>,
    /// Whether its last run used the file system of its data.
    on_data_disk: bool,
    /// The free bytes of the backup folder after that run.
    place_free_bytes: Option<u64>,
    /// The disk of its data, once that has been measured.
    disk: Option<DiskForecast>,
}

async fn list(api: web::Data<Api>) -> Answer<BackupOverview> {
    let here = api.backend.running().and_then(Node::of_host).ok_or(Unavailable::Store)?;
    let (reader, in_force) = (reader(&api, false).await?, here.in_force());
    let mut nodes = Vec::new();
    for member in api.backend.cluster().members.into_iter().filter(|member| !member.witness) {
        let node = member.node.0;
        let mut status = reader.ask(move |db| rows::status(db, node)).await?;
        let sample = observed(&*here).disk.filter(|_| member.node == here.id);
        if let Some(sample) = sample {
            status.disk.add(sample);
        }
        nodes.push(BackupNode {
            node,
            reachable: member.reachable,
            task: status.running.or(status.requested.first().copied()),
            next: due::next(&in_force.config, node, &status, (api.backend.now().0, uptime(&here))),
            on_data_disk: status.on_data_disk,
            place_free_bytes: status.place_free_bytes,
            disk: status.disk.forecast(),
            failure: status.failures.into_values().next_back(),
        });
    }
    let items = reader.ask(|db| rows::backups(db, None)).await?;
    let mut failures = nodes.iter().filter_map(|node| node.failure.as_ref());
    let is_lost = failures.any(|failure| failure.problem == BackupProblem::Unreachable);
    let on_data_disk = observed(&*here).places_on_data_disk.clone();
    let place = |name: String| BackupPlace { on_data_disk: on_data_disk.contains(&name), name };
    Ok(Json(BackupOverview {
        last_verified: items.iter().filter_map(ListedBackup::verified).max().filter(|_| !is_lost),
        schedule: in_force.config.table::<Schedule>().cloned(),
        places: places::allowed(&here).into_iter().map(place).collect(),
        nodes,
        items,
    }))
}

async fn back_up(
    api: web::Data<Api>,
    Who(who): Who,
    edit: web::Query<EditQuery>,
) -> Result<NoContent, ErrorBody> {
    request(&api, &who, edit.into_inner(), BackupTask::BackUp).await
}

async fn verify(
    api: web::Data<Api>,
    Who(who): Who,
    edit: web::Query<EditQuery>,
) -> Result<NoContent, ErrorBody> {
    request(&api, &who, edit.into_inner(), BackupTask::Verify).await
}

async fn request(
    api: &Api,
    who: &Principal,
    edit: EditQuery,
    task: BackupTask,
) -> Result<NoContent, ErrorBody> {
    let here = api.backend.running().and_then(Node::of_host).ok_or(Unavailable::Store)?;
    if here.is_trial() {
        return Err(backup_of_trial_restore());
    }
    places::chosen(&here, &here.in_force().config).ok_or_else(backup_place_not_allowed)?;
    let members = api.backend.cluster().members.into_iter().filter(|member| !member.witness);
    let command = Command::Request { nodes: members.map(|member| member.node.0).collect(), task };
    done::<BackupRules>(api, Some(who), edit.command, &command).await?;
    Ok(NoContent::default())
}

tandem_protocol::errors! {
    backup_place_not_allowed(): NotAllowed, "choose a place for backups that the operator has allowed in [backups] folders", "请选择运维人员已允许的备份位置";
    backup_of_trial_restore(): WrongState, "a restored centre takes no backups until it has replaced the old one", "恢复出的系统在正式接替原系统之前不会备份";
}
