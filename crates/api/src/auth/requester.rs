//! The sender of a request as the rules of features see them.

use tandem_protocol::error::ErrorBody;
use tandem_store::views::Requester;

use crate::auth::mailbox_access::heard_by;
use crate::auth::principal::Principal;
use crate::state::Api;

/// The user of a request with their rights, for questions to features.
pub async fn requester(api: &Api, who: &Principal) -> Result<Requester, ErrorBody> {
    let queues = heard_by(api, who).await?.map(|queues| queues.into_iter().collect());
    let now = api.backend.now().0 as i64;
    Ok(Requester { user: who.agent.clone(), role: who.role, queues, scope: who.scope(), now })
}

/// The same for each feature, in their order. A custom role differs between them.
pub async fn requesters(api: &Api, who: &Principal) -> Result<Vec<Requester>, ErrorBody> {
    let features = api.config.features.0;
    if who.has_preset_role() {
        return Ok(vec![requester(api, who).await?; features.len()]);
    }
    let mut all = Vec::new();
    for feature in features {
        all.push(requester(api, &who.in_area(feature.area())).await?);
    }
    Ok(all)
}
