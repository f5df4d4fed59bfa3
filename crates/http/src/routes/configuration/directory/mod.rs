//! Changes of single objects.
//!
//! `change` edits the objects, and `publishing` batches and commits changes. `objects` has the routes for every kind. `routes`
//! and `schemas` have the typed ones for people, teams and queues. `preview` looks at a change without making it,
//! and `history` lists the saves of an object with its members.

mod change;
mod detach;
mod history;
pub(crate) mod objects;
mod place;
pub(crate) mod preview;
mod publishing;
mod routes;
mod schemas;

use serde_json::Value;
use tandem_api::configuration::EntryChanged;
use tandem_api::state::Api;
use tandem_protocol::error::ErrorBody;
use tandem_settings::config::entries::Agent;

use self::change::{Action, Change, Section as _};
pub(crate) use self::detach::rejoin;
pub(crate) use self::publishing::Changes;
pub(crate) use self::routes::ROUTES;

/// How the notes of these revisions begin.
pub const NOTE_PREFIX: &str = "API: ";

tandem_protocol::errors! {
    entry_not_found(section, id): NotFound, "the configuration has no [[{section}]] with the id {id:?}", "配置中没有标识为 {id} 的 {section}";
    /// `problems` is in English.
    entry_invalid(problems): BadConfiguration, "nothing was changed: {problems}", "未作任何修改：{problems}";
    /// `problems` is in English.
    entry_needed(id, problems): Conflict, "{id} cannot be removed, because that would cause these errors: {problems}", "无法删除 {id}，否则会导致以下错误：{problems}";
    credential_secret_required(id): BadConfiguration, "enter the secret of credential {id} again, because it would be sent to a new address or in a new way", "凭据 {id} 将发往新的地址或改用新的方式发送，请重新输入密钥";
    person_ambiguous(name, other): Conflict, "{name} is one person's id, and the login of {other}: use objects/agent/{name} or objects/agent/{other}", "{name} 既是某人的标识，又是 {other} 的登录名：请改用 objects/agent/{name} 或 objects/agent/{other}";
    object_kind_unknown(kind, known): NotFound, "there is no kind {kind}; the kinds are {known}", "没有类型 {kind}，可用的类型：{known}";
    object_version_stale(object, given, present): Conflict, "{object} has version {present}, not {given}: read it again", "{object} 的当前版本是 {present}，不是 {given}：请重新读取";
    object_archived(object): Conflict, "{object} is archived: restore it, or choose another id", "{object} 已归档：请恢复，或另选标识";
    object_changes_too_many(max): TooLarge, "a request has 1 to {max} changes", "一次请求须包含 1 到 {max} 项修改";
    login_differs_in_case(login): Conflict, "{login} exists already, and differs only in case", "已存在仅大小写不同的登录名 {login}";
    entry_files_differ(): Unavailable, "nothing is published, and this node's files are not in force: ask another node, or publish at the desk first", "尚未发布配置，且本节点的配置文件未生效：请换一个节点，或先在工作台发布配置";
    entry_unconfirmed(): Unknown, "the change was not confirmed in time: repeat the request", "修改未能及时确认，请重试";
}

pub(crate) async fn put_person(
    api: &Api,
    by: &str,
    id: &str,
    keys: Value,
) -> Result<EntryChanged, ErrorBody> {
    let keys = serde_json::from_value(keys).map_err(entry_invalid)?;
    publishing::submit(api, by, vec![Change::new(Agent::KEY, id, Action::Set(keys))?]).await
}
