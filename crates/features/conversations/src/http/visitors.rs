//! The web chat as its visitors use it, from any site and without a log-in.
//!
//! A visitor is who knows a secret that their browser has drawn, or whom their site has signed in. No node keeps anything of them:
//! a request that waits for news is all their connection, so any node goes on where another has stopped.

use std::net::IpAddr;
use std::time::Duration;

use actix_web::{HttpRequest, HttpResponse, web};
use ring::{digest, hmac};
use schemars::JsonSchema;
use serde::Deserialize;
use tandem_api::auth::credentials::in_scheme;
use tandem_api::backend::{Freshness, read};
use tandem_api::clients::address::neighbours;
use tandem_api::data::attachments::{download, store};
use tandem_api::data::submit::{done, reader, submit};
use tandem_api::routing::answer::{Answer, Download, WithHeaders};
use tandem_api::routing::body::{LongJson, RawBody, Whole, whole_of};
use tandem_api::routing::endpoint::{Authorization, Endpoint, get, post};
use tandem_api::routing::json::Json;
use tandem_api::state::Api;
use tandem_center::{AgentId, Center};
use tandem_protocol::error::{ErrorBody, ErrorCode, Unavailable};
use tandem_store::Rules as _;
use tandem_store::files::{self, FILE_BYTES_MAX, StoredFile};
use tokio::time::sleep;

use super::{BODY, position};
use crate::Conversations;
use crate::command::{ChannelEvent, ChatPost, ConversationCommand, ConversationResult, Received};
use crate::conversation::{CALLER, ChatView, ConversationState, MessageFile};
use crate::presence::{Presence, needs_renewal};
use crate::query::{file_of_visitor, of_visitor, version};
use crate::settings::Channel;
use crate::workers::channels::Channels;

/// How long a request waits for news: less than proxies let one rest.
const WAIT: Duration = Duration::from_secs(20);

const ID_BYTES_MAX: usize = 64;

/// What a call costs of a network's allowance: one in five seconds, twelve at once.
const CALL_AS_BYTES: usize = 100 << 16;

pub(crate) static ROUTES: &[Endpoint] = &[
    get(
        "/api/v1/channels/{id}/chat",
        "What a visitor of a web chat sees: docs/administer/chat.md",
        &view,
    )
    .named("getChat")
    .authorized_by(Authorization::Visitor)
    .tagged("chat"),
    post("/api/v1/channels/{id}/chat", "A visitor writes, types, reads, or leaves", &write)
        .named("postToChat")
        .authorized_by(Authorization::Visitor)
        .tagged("chat"),
    post("/api/v1/channels/{id}/chat/files", "A visitor uploads a file of 25 MiB at most", &upload)
        .named("uploadVisitorFile")
        .authorized_by(Authorization::Visitor)
        .tagged("chat"),
    get("/api/v1/channels/{id}/chat/files/{hash}", "A file of a visitor's chat", &file)
        .named("getVisitorFile")
        .authorized_by(Authorization::Visitor)
        .tagged("chat"),
];

/// What a visitor has seen.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
struct ChatQuery {
    /// With `version`: the answer waits for up to 20 seconds while both are still so.
    conversation: Option<i64>,
    /// See `conversation`.
    version: Option<i64>,
    /// The messages before this one.
    before: Option<i64>,
}

/// A channel that is so.
pub(super) fn configured(
    api: &Api,
    id: &str,
    is_so: fn(&Channel) -> bool,
) -> Result<Channel, ErrorBody> {
    let channel = api
        .backend
        .running()
        .map(Channels)
        .and_then(|channels| channels.configured(id))
        .filter(is_so);
    channel.ok_or_else(|| ErrorBody::not_found(format!("there is no such channel as {id} here")))
}

/// The body of somebody without a log-in, within their network's allowance.
pub(super) async fn brought(
    api: &Api,
    request: &HttpRequest,
    payload: web::Payload,
    bounds: (usize, &str),
) -> Result<Whole, ErrorBody> {
    let client = api.client_of(request);
    api.waiting.admit(client, 0)?;
    let body = whole_of(network(api, request), payload, bounds).await?;
    if body.len() >> 16 > 0 {
        api.waiting.admit(client, body.len())?;
    }
    if api.backend.has_no_room() {
        Err(ErrorBody::new(ErrorCode::Unavailable, "the disk is full"))
    } else {
        Ok(body)
    }
}

/// A name that no person has.
pub(super) fn network(api: &Api, request: &HttpRequest) -> String {
    format!("from {:?}", api.client_of(request).map(neighbours))
}

/// A visitor's address, and their account if the site has signed them in.
fn visitor(
    api: &Api,
    id: &str,
    request: &HttpRequest,
) -> Result<(String, Option<String>), ErrorBody> {
    let message = request.headers().get("authorization").and_then(|of| of.to_str().ok());
    known(api, &configured(api, id, |channel| channel.chat.is_some())?, message.unwrap_or_default())
}

/// A visitor opens a phone, or goes on with a call: the name under which they call, and the number.
pub(crate) async fn calls(
    api: &Api,
    (id, message): (&str, &str),
    client: Option<IpAddr>,
    goes_on: bool,
) -> Result<(AgentId, String), ErrorBody> {
    let channel = configured(api, id, |channel| channel.chat.is_some())?;
    let (address, _) = known(api, &channel, message)?;
    let number = channel
        .chat
        .and_then(|chat| chat.call)
        .ok_or_else(|| ErrorBody::not_found("this chat has no calls"))?;
    api.waiting.admit(client, CALL_AS_BYTES)?;
    let entry = ConversationCommand::Call { channel: id.to_owned(), address, goes_on };
    let name = AgentId::parse(&format!(
        "{CALLER}{}",
        done::<Conversations>(api, None, None, &entry).await?.number
    ));
    // An agent of that name would lose their phone to the visitor.
    let unused = move |center: &Center| name.ok().filter(|name| center.agent(name).is_none());
    Ok((
        read(&*api.backend, Freshness::Local, unused).await?.ok_or(Unavailable::Busy)?,
        number.to_string(),
    ))
}

fn known(
    api: &Api,
    channel: &Channel,
    message: &str,
) -> Result<(String, Option<String>), ErrorBody> {
    let secret = channel.secrets().secret;
    let known = match (in_scheme(message, "Visitor"), in_scheme(message, "User")) {
        (Some(drawn), _) if (32..=64).contains(&drawn.len()) => {
            let hash = digest::digest(&digest::SHA256, drawn.as_bytes());
            Some((hex::encode(&hash.as_ref()[..16]), None))
        }
        (_, Some(signed)) if !secret.is_empty() => {
            user(signed, &secret, api.backend.now().0 / 1_000)
                .map(|account| (format!("user {account}"), Some(account)))
        }
        _ => None,
    };
    known.ok_or_else(|| {
        ErrorBody::new(
            ErrorCode::NotLoggedIn,
            "say `Authorization: Visitor` with a secret, or `User` with a signature that holds",
        )
    })
}

fn user(signed: &str, secret: &str, now: u64) -> Option<String> {
    let (claim, mark) = signed.rsplit_once('.')?;
    let key = hmac::Key::new(hmac::HMAC_SHA256, secret.as_bytes());
    hmac::verify(&key, claim.as_bytes(), &hex::decode(mark).ok()?).ok()?;
    let (account, _) = claim
        .rsplit_once('.')
        .filter(|(_, until)| until.parse().is_ok_and(|until: u64| until > now))?;
    let web::Query(mut pairs) = web::Query::<Vec<(String, String)>>::from_query(&format!(
        "a={}",
        account.replace('+', "%2B")
    ))
    .ok()?;
    pairs
        .pop()
        .map(|(_, account)| account)
        .filter(|account| pairs.is_empty() && (1..=200).contains(&account.len()))
}

async fn view(
    api: web::Data<Api>,
    id: web::Path<String>,
    query: web::Query<ChatQuery>,
    request: HttpRequest,
) -> Result<WithHeaders<ChatView>, ErrorBody> {
    let ((address, _), records) = (visitor(&api, &id, &request)?, reader(&api, false).await?);
    api.waiting.admit(api.client_of(&request), 0)?;
    let (id, mut draining) = (id.into_inner(), api.draining.clone());
    // Before the wait, at whose end the page may be closed.
    let (channel, visitor, now) = (id.clone(), address.clone(), api.backend.now().0 as i64);
    if records.ask(move |db| needs_renewal(db, (&channel, &visitor), now)).await? {
        // The visitor sees their chat whether or not this succeeds. The next request tries again.
        let (api, channel, address) = (api.clone(), id.clone(), address.clone());
        let entry = ConversationCommand::Presence { channel, address, presence: Presence::Here };
        actix_web::rt::spawn(
            async move { submit::<Conversations>(&api, None, None, &entry).await },
        );
    }
    if let Some(seen) = query.conversation.zip(query.version) {
        let (mut waiter, (id, address)) = (
            api.waiting.waits_for((crate::conversation::SUBJECT, seen.0))?,
            (id.clone(), address.clone()),
        );
        // A node that lags behind what the visitor has seen waits, too.
        if records.ask(move |from| version(from, (&id, &address))).await? <= seen {
            tokio::select! {
                _ = waiter.bell.changed() => (),
                Ok(_) = draining.wait_for(|drains| *drains) => return Err(Unavailable::Stopping.into()),
                () = sleep(WAIT) => (),
            }
        }
    }
    let (before, now) = (query.before, api.backend.now().0 as i64);
    let view = records.ask(move |from| of_visitor(from, (&id, &address), before, now)).await?;
    let mut view =
        view.ok_or_else(|| ErrorBody::new(ErrorCode::Unavailable, "this chat is not set up yet"))?;
    if view.state == ConversationState::Waiting {
        view.position = position(&api, view.conversation).await;
    }
    view.servers = api.servers_for(&request);
    let named = move |center: &Center| {
        let name = |agent: String| {
            Some(center.directory().agents.get(&AgentId::parse(&agent).ok()?)?.name.to_string())
        };
        view.is_unstaffed = view.queue.as_ref().is_some_and(|queue| !is_staffed(center, queue));
        view.messages
            .iter_mut()
            .for_each(|message| message.agent = message.agent.take().and_then(name));
        view
    };
    let view = read(&*api.backend, Freshness::Local, named).await?;
    Ok(WithHeaders::new(HttpResponse::Ok().insert_header(("Cache-Control", "no-store")), &view))
}

fn is_staffed(center: &Center, queue: &str) -> bool {
    let serves = |id| {
        let config = center.directory().agents.get(id);
        config.is_some_and(|config| config.queues.iter().any(|served| served.as_str() == queue))
    };
    center.agents().any(|agent| agent.is_signed_in() && serves(&agent.id))
}

async fn write(
    api: web::Data<Api>,
    id: web::Path<String>,
    request: HttpRequest,
    payload: LongJson<ChatPost>,
) -> Answer<ConversationResult> {
    let ((address, account), channel) = (visitor(&api, &id, &request)?, id.into_inner());
    let (payload, parse) = payload.into_parts();
    let body = brought(&api, &request, payload, BODY).await?;
    let ChatPost { id, text, files, typing, read, email, leaves } = parse(&body)?;
    let mut result = ConversationResult::default();
    if id.is_some() || !text.is_empty() || !files.is_empty() {
        let Some(id) = id.filter(|id| (1..=ID_BYTES_MAX).contains(&id.len())) else {
            return Err(ErrorBody::new(
                ErrorCode::BadRequest,
                format!("a message needs an `id` of at most {ID_BYTES_MAX} bytes"),
            ));
        };
        crate::check(&text, &files)?;
        require_attachable(&api, (&channel, &address), &files).await?;
        let mut message =
            Received { id, from: address.clone(), account, text, files, ..Received::default() };
        let node = api.backend.running();
        crate::secret_input::screen(node.as_deref(), &channel, &mut message).await?;
        let entry = ConversationCommand::Hear {
            channel: channel.clone(),
            news: vec![ChannelEvent::Message(Box::new(message))],
            cursor: None,
        };
        result = done::<Conversations>(&api, None, None, &entry).await?;
    }
    let leaving = leaves.then_some(Presence::Leaving);
    for presence in email.map(Presence::Email).into_iter().chain(leaving) {
        let (channel, address) = (channel.clone(), address.clone());
        let entry = ConversationCommand::Presence { channel, address, presence };
        result.number = done::<Conversations>(&api, None, None, &entry).await?.number;
    }
    if typing || read.is_some() {
        let signed = done::<Conversations>(
            &api,
            None,
            None,
            &ConversationCommand::Sign { channel, address, typing, read },
        )
        .await?;
        result.number = signed.number;
    }
    Ok(Json(result))
}

async fn upload(
    api: web::Data<Api>,
    id: web::Path<String>,
    request: HttpRequest,
    RawBody(payload): RawBody,
) -> Answer<StoredFile> {
    let (address, _) = visitor(&api, &id, &request)?;
    let content = brought(&api, &request, payload, (FILE_BYTES_MAX, "a file")).await?;
    api.waiting.stores(content.len())?;
    let file = store(&api, None, content).await?;
    // This command does nothing but write to the access log, and every version has it.
    let about = upload_note((&id, &address), &file.hash);
    let note = ConversationCommand::Read { how: files::UPLOAD.to_owned(), about };
    submit::<Conversations>(&api, None, None, &note).await?;
    Ok(Json(file))
}

/// What the access log says about a visitor's upload. It names the visitor by a digest, since an account may be too
/// long for it.
fn upload_note((channel, address): (&str, &str), hash: &str) -> String {
    format!("{hash} by {}", StoredFile::of(format!("{channel} {address}").as_bytes()).hash)
}

/// Fails unless the visitor has uploaded each file, or can see it in their chat.
async fn require_attachable(
    api: &Api,
    (channel, address): (&str, &str),
    attached: &[MessageFile],
) -> Result<(), ErrorBody> {
    if attached.is_empty() {
        return Ok(());
    }
    let (channel, address, attached) = (channel.to_owned(), address.to_owned(), attached.to_vec());
    let may_attach_all = move |from: &rusqlite::Connection| {
        let visitor = (channel.as_str(), address.as_str());
        for MessageFile { hash, .. } in &attached {
            if !files::is_upload_noted(from, Conversations::NAME, &upload_note(visitor, hash))?
                && file_of_visitor(from, visitor, hash)?.is_none()
            {
                return Ok(false);
            }
        }
        Ok(true)
    };
    // The upload may have gone to another node.
    reader(api, true).await?.ask(may_attach_all).await?.then_some(()).ok_or_else(files::file_gone)
}

async fn file(
    api: web::Data<Api>,
    path: web::Path<(String, String)>,
    request: HttpRequest,
) -> Result<Download, ErrorBody> {
    let (id, hash) = path.into_inner();
    let (address, _) = visitor(&api, &id, &request)?;
    let found = reader(&api, false)
        .await?
        .ask(move |from| file_of_visitor(from, (&id, &address), &hash))
        .await?;
    api.waiting
        .admit(api.client_of(&request), found.as_ref().map_or(0, |file| file.bytes as usize / 4))?;
    download(&api, found).await
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_site_signs_its_user_in_until_a_time() {
        let signed = |claim: &str| {
            let mark = hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, b"secret"), claim.as_bytes());
            format!("{claim}.{}", hex::encode(mark))
        };
        assert_eq!(user(&signed("a.b%40c+d.100"), "secret", 99).as_deref(), Some("a.b@c+d"));
        assert_eq!(user(&signed("ana.100"), "secret", 100), None);
        assert_eq!(user(&signed("ana.100").replace("ana", "ben"), "secret", 99), None);
        assert_eq!(user("ana.100.é", "secret", 99), None);
        // This signature begins with 0. A plus sign is no digit.
        assert_eq!(user(&signed("ana.108").replace(".0", ".+"), "secret", 99), None);
    }
}
