//! Voicemail, missed calls and cut-off customers: the list, and who may see and hear them.
//!
//! A queue's mailbox is for those who serve or supervise it, and a person's for them and administrators. A client that does not
//! ask for more gets only the voicemail of queues.

use std::collections::BTreeSet;

use actix_web::web;
use schemars::JsonSchema;
use serde::Deserialize;
use tandem_center::{AgentId, Center, Happened, MessageKind, QueueId, RecordingId};
use tandem_protocol::error::{ErrorBody, ErrorCode};
use tandem_protocol::scope::Scope;
use tandem_protocol::words::Role;
use tandem_records::messages::{MessageQuery, MessageView, messages, owner_of, queue_of};

use super::answer::Answer;
use super::backend::{Freshness, read};
use super::json::Json;
use super::page::{Page, rows};
use super::principal::Principal;
use super::records::reader;
use super::routes::Who;
use super::shared::Api;
use super::subscription::Wanted;
use crate::errors;

/// Which messages.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub(super) struct MessagesQuery {
    /// For this queue only.
    queue: Option<String>,
    /// Of this kind only; `voicemail` by default.
    kind: MessageKindFilter,
    /// `true`: also those in your own mailbox. Administrators also get those of people who are suspended or have left.
    personal: bool,
    /// Those in this person's mailbox instead of those of queues. Only administrators may name somebody else.
    person: Option<String>,
    /// `true`: only unhandled ones; `false`: only handled ones; both by default.
    waiting: Option<bool>,
    /// The number of rows, 1,000 at most; 100 by default.
    limit: Option<usize>,
    /// The `next` of the previous page.
    after: Option<String>,
}

/// Which kinds of messages are listed.
#[derive(Clone, Copy, Debug, Default, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
enum MessageKindFilter {
    /// Those with a recording.
    #[default]
    Voicemail,
    /// Calls to a person that nobody answered.
    MissedCall,
    /// Customers whose connection was lost.
    CutOff,
    /// All of these.
    All,
}

pub(super) async fn list(
    api: web::Data<Api>,
    who: Who,
    query: web::Query<MessagesQuery>,
) -> Answer<Page<MessageView>> {
    let mut queues = heard_by(&api, &who.0).await?;
    let mut person = query.personal.then(|| who.0.agent.clone());
    if let Some(named) = &query.person {
        let named = AgentId::parse(named)?.to_string();
        if !may_open_mailbox_of(&who.0, &named) {
            return Err(errors::mailbox_forbidden(named));
        }
        (person, queues) = (Some(named), Some(Vec::new()));
    } else if let Some(queue) = &query.queue {
        let queue = QueueId::parse(queue)?.to_string();
        if queues.as_ref().is_some_and(|queues| !queues.contains(&queue)) {
            return Err(not_yours(&queue));
        }
        queues = Some(vec![queue]);
    }
    let inherits = query.personal && query.person.is_none() && who.0.role == Role::Administrator;
    let leavers = if inherits { leavers(&api) } else { Vec::new() };
    let limit = rows(query.limit);
    let after = query.after.as_deref().map(read_cursor).transpose()?;
    let kind = match query.kind {
        MessageKindFilter::Voicemail => Some(MessageKind::Voicemail),
        MessageKindFilter::MissedCall => Some(MessageKind::MissedCall),
        MessageKindFilter::CutOff => Some(MessageKind::CutOff),
        MessageKindFilter::All => None,
    };
    // One more tells whether there is a next page.
    let waiting = query.waiting;
    let ask = MessageQuery { queues, person, leavers, kind, waiting, after, limit: limit + 1 };
    let reader = reader(&api).await?;
    let found = reader.ask(move |from| messages(from, &ask)).await?;
    let cursor = |message: &MessageView| format!("{}-{}", message.left, message.id);
    Ok(Json(Page::of(found.into_iter(), limit, cursor)))
}

/// The people who are suspended or have left. Nobody would hear their voicemail unless administrators were shown it.
fn leavers(api: &Api) -> Vec<String> {
    let Some(node) = api.backend.running() else { return Vec::new() };
    let config = &node.in_force().config;
    let suspended = config.agent.iter().filter(|person| person.suspended).map(|of| &**of);
    suspended.chain(&config.archive.agent).map(|person| person.id.to_string()).collect()
}

/// Whether somebody may open a person's mailbox.
pub(super) fn may_open_mailbox_of(who: &Principal, person: &str) -> bool {
    who.role == Role::Administrator || who.role >= Role::Agent && who.agent == person
}

/// Whether a WebSocket gets an event. Those of a person's mailbox are for that person alone, and only a client that asks for
/// changes gets more than the voicemail of queues.
pub(super) fn is_told(
    who: &Principal,
    wants_changes: bool,
    wanted: Option<&Wanted>,
    what: &Happened,
) -> bool {
    if let Happened::MessageLeft { message, queue, .. }
    | Happened::MessageHandled { message, queue, .. } = what
    {
        if let Some(owner) = queue.person() {
            return wants_changes && owner.as_str() == who.agent;
        }
        if !wants_changes && MessageKind::of(message) != MessageKind::Voicemail {
            return false;
        }
    }
    wanted.is_none_or(|wanted| wanted.has_event(what))
}

/// Whether somebody may hear this recording as a message; nothing if it is no message.
pub(super) async fn may_hear(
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

fn not_yours(queue: &str) -> ErrorBody {
    errors::voicemail_forbidden(queue)
}

fn read_cursor(text: &str) -> Result<(u64, String), ErrorBody> {
    let parts = text.split_once('-').and_then(|(left, id)| Some((left.parse().ok()?, id)));
    let (left, id) =
        parts.ok_or_else(|| ErrorBody::new(ErrorCode::BadRequest, "invalid cursor in `after`"))?;
    Ok((left, id.to_owned()))
}
