//! Messages that callers left: the list, and who may hear them.
//!
//! Owns that nobody sees or hears a message of a queue that they neither serve nor supervise. A
//! message is dealt with by a command, as everything that changes.

use std::collections::BTreeSet;

use actix_web::{HttpResponse, web};
use schemars::JsonSchema;
use serde::Deserialize;
use tandem_center::{Center, QueueId, RecordingId};
use tandem_protocol::error::{ErrorBody, ErrorCode};
use tandem_protocol::scope::Scope;
use tandem_protocol::words::Role;
use tandem_records::messages::{MessageQuery, MessageView, messages, queue_of};

use super::backend::{Freshness, read};
use super::page::{Page, rows};
use super::principal::Principal;
use super::records::reader;
use super::routes::Who;
use super::shared::Api;
use crate::errors;

/// Which messages.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub(super) struct MessagesQuery {
    /// For this queue only.
    queue: Option<String>,
    /// `true`: only unhandled ones; `false`: only handled ones; both by default.
    waiting: Option<bool>,
    /// The number of rows, 1,000 at most; 100 by default.
    limit: Option<usize>,
    /// The `next` of the previous page.
    after: Option<String>,
}

pub(super) async fn list(
    api: web::Data<Api>,
    who: Who,
    query: web::Query<MessagesQuery>,
) -> Result<HttpResponse, ErrorBody> {
    let mut queues = heard_by(&api, &who.0).await?;
    if let Some(queue) = &query.queue {
        let queue = QueueId::parse(queue)?.to_string();
        if queues.as_ref().is_some_and(|queues| !queues.contains(&queue)) {
            return Err(not_yours(&queue));
        }
        queues = Some(vec![queue]);
    }
    let limit = rows(query.limit);
    let after = query.after.as_deref().map(read_cursor).transpose()?;
    // One more tells whether there is a next page.
    let ask = MessageQuery { queues, waiting: query.waiting, after, limit: limit + 1 };
    let reader = reader(&api).await?;
    let found = reader.ask(move |from| messages(from, &ask)).await?;
    let cursor = |message: &MessageView| format!("{}-{}", message.left, message.id);
    Ok(HttpResponse::Ok().json(Page::of(found.into_iter(), limit, cursor)))
}

/// Whether somebody may hear this recording as a message to a queue that they serve or supervise;
/// nothing if it is no message.
pub(super) async fn may_hear(
    api: &Api,
    who: &Principal,
    recording: &RecordingId,
) -> Result<Option<bool>, ErrorBody> {
    let Some(reader) = api.backend.records() else { return Ok(None) };
    let id = recording.to_string();
    let Some(queue) = reader.ask(move |from| queue_of(from, &id)).await? else { return Ok(None) };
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

fn not_yours(queue: &str) -> ErrorBody {
    errors::voicemail_forbidden(queue)
}

fn read_cursor(text: &str) -> Result<(u64, String), ErrorBody> {
    let parts = text.split_once('-').and_then(|(left, id)| Some((left.parse().ok()?, id)));
    let (left, id) = parts.ok_or_else(|| {
        ErrorBody::new(ErrorCode::BadRequest, format!("{text:?} is no `next` of a page"))
    })?;
    Ok((left, id.to_owned()))
}
