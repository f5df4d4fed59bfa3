//! Refuses what must wait for the end of an upgrade.

use tandem_center::Center;
use tandem_protocol::error::ErrorBody;

use crate::backend::{Freshness, read};
use crate::state::Api;

/// Refuses a request while the cluster still writes version 6.
pub async fn require_version_7(api: &Api) -> Result<(), ErrorBody> {
    let version = read(&*api.backend, Freshness::Local, Center::version).await?;
    if version >= 7 { Ok(()) } else { Err(upgrade_not_finalised()) }
}

tandem_protocol::errors! {
    pub upgrade_not_finalised(): WrongVersion, "this works once all nodes are upgraded and the upgrade is finalised", "所有节点升级完成并确认升级后才能执行此操作";
}
