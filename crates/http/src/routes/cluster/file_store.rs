//! The file store over HTTP: requests of other nodes, checks by administrators, and what must
//! happen to files before a member is removed.

use std::io;
use std::time::Duration;

use actix_web::http::header::AUTHORIZATION;
use actix_web::{HttpRequest, HttpResponse, web};
use tandem_api::auth::principal::Principal;
use tandem_api::auth::who::Who;
use tandem_api::data::submit;
use tandem_api::errors::bad_request;
use tandem_api::routing::answer::Answer;
use tandem_api::routing::json::Json;
use tandem_api::state::Api;
use tandem_files::{Asked, CheckError, Key, PAGE_MAX, Report};
use tandem_protocol::error::{ErrorBody, ErrorCode};
use tandem_records::file_list::{FileList, FileListCommand};

use crate::server::state::ServerApi as _;

/// How long a request waits for a check. The check continues, and the next request gets its result.
pub(crate) const CHECK_WAIT: Duration = Duration::from_secs(3);

tandem_protocol::errors! {
    /// The check continues. Repeat the request to get its result.
    pub(crate) files_being_checked(checked, copied): Unavailable,
        "files are being checked and copied: {checked} checked and {copied} copied so far",
        "正在检查和复制文件：已检查 {checked} 个，已复制 {copied} 个";
    pub(crate) files_not_checked(why): Unavailable,
        "files cannot be checked: {why}", "无法检查文件：{why}";
    pub(crate) files_not_listed(node, count): Unavailable,
        "node {node} is still completing or copying {count} new files. If its data directory is empty, stop it first",
        "节点 {node} 仍在完成或复制 {count} 个新文件。如果它的数据目录是空的，请先停止它";
    pub(crate) files_not_moved(node, count): Conflict,
        "{count} files of node {node} cannot be copied to the other members. Make room on them and start those that are down, or remove it with --accept-loss",
        "节点 {node} 的 {count} 个文件无法复制到其他成员。请腾出空间并启动已停机的成员，或使用 --accept-loss 移除";
    pub(crate) files_on_silent_node(node, count): Conflict,
        "node {node} does not answer, and {count} files are on no other member that answers. Start it, or remove it with --accept-loss if its disk is gone",
        "节点 {node} 无响应，且有 {count} 个文件不在其他任何有响应的成员上。请启动该节点；若其磁盘已丢失，请使用 --accept-loss 移除";
}

/// The node that has signed a request.
pub(crate) fn peer(api: &Api, request: &HttpRequest, body: &[u8]) -> Result<u64, ErrorBody> {
    let header = request.headers().get(AUTHORIZATION).and_then(|value| value.to_str().ok());
    let target = request.uri().path_and_query().map_or("", |target| target.as_str());
    let asked = Asked { method: request.method().as_str(), target, body };
    let node = header.and_then(|header| api.backend.files().peers().verify(header, &asked));
    let refused = "this is for the nodes of the cluster; their secret and their clocks must agree";
    node.ok_or_else(|| ErrorBody::new(ErrorCode::NotLoggedIn, refused))
}

/// A request of another node's store.
pub(crate) async fn answer(
    api: web::Data<Api>,
    request: HttpRequest,
    body: web::Bytes,
) -> Result<HttpResponse, ErrorBody> {
    peer(&api, &request, &body)?;
    match api.backend.files().answer(&body).await {
        Ok(answer) => Ok(HttpResponse::Ok().content_type("application/octet-stream").body(answer)),
        Err(error) if error.kind() == io::ErrorKind::InvalidInput => Err(bad_request(&error)),
        Err(error) => Err(ErrorBody::new(ErrorCode::Unavailable, error.to_string())),
    }
}

pub(crate) async fn check(api: web::Data<Api>) -> Answer<Report> {
    let report = api.backend.files().check(None, CHECK_WAIT).await.map_err(refusal)?;
    Ok(Json(report))
}

pub(crate) async fn accept_loss(api: web::Data<Api>, who: Who) -> Answer<Report> {
    let files = api.backend.files();
    let report = files.check(None, CHECK_WAIT).await.map_err(refusal)?;
    record_loss(&api, &who.0, &report.lost_files).await?;
    let accepted = report.lost_files.len() as u64;
    let (lost, loss_accepted) = (report.lost - accepted, report.loss_accepted + accepted);
    Ok(Json(Report { lost, loss_accepted, lost_examples: Vec::new(), ..report }))
}

/// Moves a member's files to the others, or says why it must not be removed yet. Returns the files
/// that are lost with it, which are none without `accept_loss`.
pub(crate) async fn vacate(api: &Api, node: u64, accept_loss: bool) -> Result<Vec<Key>, ErrorBody> {
    let Some(running) = api.node() else { return Ok(Vec::new()) };
    let report = match running.file_store.check(Some(node), CHECK_WAIT).await {
        Err(CheckError::Failed(why)) if accept_loss => {
            tracing::warn!(node, why, "a member is removed without moving its files");
            return Ok(Vec::new());
        }
        checked => checked.map_err(refusal)?,
    };
    let is_silent = report.silent.contains(&node);
    match (report.not_moved, report.unlisted) {
        (0, 0) => Ok(Vec::new()),
        (count, _) if accept_loss => {
            tracing::warn!(node, count, "a member is removed although files were not moved");
            Ok(if is_silent { report.lost_files } else { Vec::new() })
        }
        (0, count) => Err(files_not_listed(node, count)),
        (count, _) if is_silent => Err(files_on_silent_node(node, count)),
        (count, _) => Err(files_not_moved(node, count)),
    }
}

/// Records who has accepted the loss of these files. They raise no alarm from then on.
pub(crate) async fn record_loss(
    api: &Api,
    who: &Principal,
    files: &[Key],
) -> Result<(), ErrorBody> {
    for some in files.chunks(PAGE_MAX) {
        let command = FileListCommand::AcceptLoss(some.iter().map(Key::to_string).collect());
        submit::done::<FileList>(api, Some(who), None, &command).await?;
    }
    api.backend.files().check_soon();
    Ok(())
}

fn refusal(error: CheckError) -> ErrorBody {
    match error {
        CheckError::Running { checked, copied } => files_being_checked(checked, copied),
        CheckError::Failed(why) => files_not_checked(why),
    }
}
