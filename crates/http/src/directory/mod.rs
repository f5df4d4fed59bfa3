//! People, teams and queues, one at a time.
//!
//! They have no store of their own. A change is an edit of the configuration in force, which is checked and published
//! like an administrator's draft. `change` makes the edits, `publishing` batches and commits them, and `routes` and
//! `schemas` are the HTTP side.

mod change;
mod publishing;
mod routes;
mod schemas;

use schemars::JsonSchema;
use serde::Serialize;
use serde_json::Value;
use tandem_protocol::error::ErrorBody;
use tandem_settings::config::entries::Agent;

use self::change::{Action, Change};
pub(crate) use self::publishing::Changes;
pub(crate) use self::routes::ROUTES;
use crate::shared::Api;

/// How the notes of these revisions begin.
pub const NOTE_PREFIX: &str = "API: ";

tandem_protocol::errors! {
    entry_not_found(section, id): NotFound, "the configuration has no [[{section}]] with the id {id:?}", "配置中没有标识为 {id} 的 {section}";
    /// `problems` is in English.
    entry_invalid(problems): BadConfiguration, "nothing was changed: {problems}", "未作任何修改：{problems}";
    /// `problems` is in English.
    entry_needed(id, problems): Conflict, "{id} cannot be removed, because that would cause these errors: {problems}", "无法删除 {id}，否则会导致以下错误：{problems}";
    login_differs_in_case(login): Conflict, "{login} exists already, and differs only in case", "已存在仅大小写不同的登录名 {login}";
    entry_files_differ(): Unavailable, "nothing is published, and this node's files are not in force: ask another node, or publish at the desk first", "尚未发布配置，且本节点的配置文件未生效：请换一个节点，或先在工作台发布配置";
    entry_unconfirmed(): Unknown, "the change was not confirmed in time: repeat the request", "修改未能及时确认，请重试";
}

/// The result of a change.
#[derive(Clone, Copy, Debug, Serialize, JsonSchema)]
pub struct EntryChanged {
    /// A revision of the configuration that has the change; 0: the nodes' files have it.
    pub revision: u64,
    /// False if the entry already was as requested.
    pub changed: bool,
    /// Whether the nodes' files were in force until now. Their people, queues, numbers and flows have no effect any more.
    pub replaced_files: bool,
}

/// Sets these keys of `[[agent]]` for a person, who is created if need be. The caller has authorised the change.
///
/// `by` is for the history: an administrator, or a name with a colon. On return, this node knows the person.
pub async fn put_person(
    api: &Api,
    by: &str,
    login: &str,
    keys: Value,
) -> Result<EntryChanged, ErrorBody> {
    let keys = serde_json::from_value(keys).map_err(entry_invalid)?;
    publishing::submit(api, by, Change::new::<Agent>(login, Action::Set(keys))?).await
}
