//! Whose voicemail and which queues' messages somebody may see.

use std::collections::BTreeSet;

use tandem_center::{Center, RecordingId};
use tandem_protocol::error::ErrorBody;
use tandem_protocol::scope::Scope;
use tandem_protocol::words::Role;
use tandem_records::messages::{owner_of, queue_of};

use crate::auth::principal::Principal;
use crate::backend::{Freshness, read};
use crate::state::Api;

/// Whether somebody may open a person's mailbox.
pub fn may_open_mailbox_of(who: &Principal, person: &str) -> bool {
    who.role == Role::Administrator || who.role >= Role::Agent && who.agent == person
}

/// Whether somebody may hear this recording as a message; nothing if it is no message.
pub(crate) async fn may_hear(
    api: &Api,
    who: &Principal,
    recording: &RecordingId,
) -> Result<Option<bool>, ErrorBody> {
    let Some(reader) = api.backend.records() else { return Ok(None) };
    let id = recording.to_string();
    let Some(queue) = reader.ask(move |from| queue_of(from, &id)).await? else { return Ok(None) };
    if let Some(owner) = owner_of(&queue) {
        return Ok(Some(may_open_mailbox_of(who, owner)));
    }
    let queues = heard_by(api, who).await?;
    Ok(Some(queues.is_none_or(|queues| queues.contains(&queue))))
}

/// The queues whose messages and conversations somebody may see; none: all.
pub async fn heard_by(api: &Api, who: &Principal) -> Result<Option<Vec<String>>, ErrorBody> {
    let who = who.clone();
    let queues = read(&*api.backend, Freshness::Local, move |center: &Center| {
        let config =
            center.directory().agents.get(&who.agent_id()).filter(|_| who.role >= Role::Agent)?;
        let served = config.queues.iter().map(ToString::to_string);
        Some(match who.scope() {
            Scope::Only(only) => Some(Vec::from_iter(BTreeSet::from_iter(
                served.chain(only.shown_queues().cloned()),
            ))),
            Scope::Everybody => config
                .hears_messages_of()
                .map(|queues| queues.into_iter().map(ToString::to_string).collect()),
        })
    });
    // Somebody who was removed, or has no role in this area, hears nothing.
    Ok(queues.await?.unwrap_or(Some(Vec::new())))
}
