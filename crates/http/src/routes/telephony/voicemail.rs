//! The list of voicemail, missed calls and cut-off customers, and who is notified of new ones.
//!
//! A queue's mailbox is for those who serve or supervise it, and a person's for them and administrators. A client that does not
//! ask for more gets only the voicemail of queues.

use actix_web::web;
use schemars::JsonSchema;
use serde::Deserialize;
use tandem_api::auth::mailbox_access::{heard_by, may_open_mailbox_of};
use tandem_api::auth::principal::Principal;
use tandem_api::auth::who::Who;
use tandem_api::data::records::reader;
use tandem_api::routing::answer::Answer;
use tandem_api::routing::json::Json;
use tandem_api::routing::page::{Page, rows};
use tandem_api::state::Api;
use tandem_center::{AgentId, Happened, MessageKind, QueueId};
use tandem_protocol::error::{ErrorBody, ErrorCode};
use tandem_protocol::words::Role;
use tandem_records::messages::{MessageQuery, MessageView, messages};

use crate::errors;
use crate::server::state::ServerApi as _;
use crate::sockets::subscription::Wanted;

/// Which messages.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub(crate) struct MessagesQuery {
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

pub(crate) async fn list(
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
    let Some(node) = api.node() else { return Vec::new() };
    let config = &node.in_force().config;
    let suspended = config.agent.iter().filter(|person| person.suspended).map(|of| &**of);
    suspended.chain(&config.archive.agent).map(|person| person.id.to_string()).collect()
}

/// Whether a WebSocket gets an event. Those of a person's mailbox are for that person alone, and only a client that asks for
/// changes gets more than the voicemail of queues.
pub(crate) fn is_told(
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

fn not_yours(queue: &str) -> ErrorBody {
    errors::voicemail_forbidden(queue)
}

fn read_cursor(text: &str) -> Result<(u64, String), ErrorBody> {
    let parts = text.split_once('-').and_then(|(left, id)| Some((left.parse().ok()?, id)));
    let (left, id) =
        parts.ok_or_else(|| ErrorBody::new(ErrorCode::BadRequest, "invalid cursor in `after`"))?;
    Ok((left, id.to_owned()))
}
