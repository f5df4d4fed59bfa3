//! The ids that make requests safe to repeat: `command` and `Idempotency-Key`, and what counts as the same request.
//!
//! Requests are compared as the client has sent them. Their commands cannot be compared, because a node adds random ids
//! and secrets to them. [`tandem_store::requests`] remembers the ids.

use std::cell::RefCell;
use std::rc::Rc;

use actix_web::dev::{Payload, ServiceRequest};
use actix_web::{HttpMessage as _, HttpRequest};
use futures_util::TryStreamExt as _;
use serde::Serialize;
use sha2::{Digest as _, Sha256};
use tandem_center::{CommandId, Index};
use tandem_protocol::error::ErrorBody;
use tandem_store::json;
use tandem_store::requests::Request;

use crate::auth::principal::Principal;
use crate::backend::{Freshness, read};
use crate::errors::bad_request;
use crate::routing::endpoint::{Endpoint, Method};
use crate::routing::parameters::{self, pairs};
use crate::state::Api;

/// The name of the id in a query.
const PARAMETER: &str = "command";

/// The parameter that only says whether the client waits for a job's result.
const BACKGROUND: &str = "background";

pub const KEY_BYTES_MAX: usize = 255;

/// Up to this size, the spacing of a JSON body and the order of its keys do not count. Longer bodies are compared bytewise.
const JSON_BYTES_MAX: usize = 64 << 10;

tandem_protocol::errors! {
    pub request_id_reused(): Conflict, "this id was already used for a different request; check the result of that one, and use a new id", "此请求 ID 已用于内容不同的请求；请先确认那次请求的结果，再使用新的 ID";
    idempotency_key_invalid(limit): BadRequest, "Idempotency-Key must have 1 to {limit} ASCII characters", "Idempotency-Key 须为 1 至 {limit} 个 ASCII 字符";
}

tokio::task_local! {
    /// Of the request whose handler is running.
    static CONTENT: Rc<RefCell<Content>>;
}

/// What a request asks for, as far as its handler has read it.
#[expect(missing_debug_implementations, reason = "a body may hold secrets")]
pub struct Content {
    /// The method, the path and the query.
    target: String,
    body: Sha256,
    /// None once the body is longer than [`JSON_BYTES_MAX`].
    short_body: Option<Vec<u8>>,
    /// The result that the rows remember for the request's id, in JSON.
    outcome: Option<String>,
}

impl Content {
    /// Follows the request's body while it is read.
    pub fn of(request: &mut ServiceRequest) -> Rc<RefCell<Self>> {
        let mut query = pairs(request.query_string());
        query.retain(|(name, _)| name != PARAMETER && name != BACKGROUND);
        query.sort();
        let target = json(&(request.method().as_str(), request.path(), query));
        let content =
            Self { target, body: Sha256::new(), short_body: Some(Vec::new()), outcome: None };
        let content = Rc::new(RefCell::new(content));
        let noted = Rc::clone(&content);
        let body = request.take_payload().inspect_ok(move |bytes| noted.borrow_mut().add(bytes));
        request.set_payload(Payload::Stream { payload: Box::pin(body) });
        content
    }

    /// Runs the request's handler, whose commands then get ids for this content.
    pub async fn during<T>(content: &Rc<RefCell<Self>>, handler: impl Future<Output = T>) -> T {
        CONTENT.scope(Rc::clone(content), handler).await
    }

    /// Whether this answer is just the result that the rows remember.
    pub fn is_outcome(&self, answer: &[u8]) -> bool {
        self.outcome.as_ref().is_some_and(|outcome| outcome.as_bytes() == answer)
    }

    fn add(&mut self, bytes: &[u8]) {
        self.body.update(bytes);
        match &mut self.short_body {
            Some(body) if body.len() + bytes.len() <= JSON_BYTES_MAX => body.extend(bytes),
            _ => self.short_body = None,
        }
    }

    pub fn bytes(&self) -> Vec<u8> {
        let short_body = self.short_body.as_deref().unwrap_or_default();
        let body = match serde_json::from_slice::<serde_json::Value>(short_body) {
            Ok(mut value) => {
                value.sort_all_objects();
                json(&value).into_bytes()
            }
            Err(_) => self.body.clone().finalize().to_vec(),
        };
        [self.target.as_bytes(), &body].concat()
    }
}

/// The header `Idempotency-Key` as an id. A key that is no valid id is replaced with its hash.
pub fn header(request: &HttpRequest) -> Result<Option<String>, ErrorBody> {
    let Some(value) = request.headers().get("Idempotency-Key") else { return Ok(None) };
    let key = value.to_str().unwrap_or_default().trim_matches('"');
    if !(1..=KEY_BYTES_MAX).contains(&key.len()) {
        return Err(idempotency_key_invalid(KEY_BYTES_MAX));
    }
    Ok(Some(match CommandId::parse(key) {
        Ok(_) => key.to_owned(),
        Err(_) => hex::encode(Sha256::digest(key)),
    }))
}

/// How a route recognises a repeated request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Repetition {
    /// By `command` or the header. The rows apply its command once.
    Command,
    /// The same, and the command starts a job. A repetition gets that job's progress or result.
    Job,
    /// By the header. Only the stored answer keeps its handler from running again.
    Header,
}

impl Repetition {
    /// None for a route that takes no id.
    pub fn of(endpoint: &Endpoint) -> Option<Self> {
        if endpoint.method == Method::Get {
            return None;
        }
        let query = parameters::declared_query(endpoint);
        let takes = |name: &str| query.iter().any(|parameter| parameter["name"] == name);
        if takes(PARAMETER) {
            return Some(if takes(BACKGROUND) { Self::Job } else { Self::Command });
        }
        // An answer is stored for its sender.
        (endpoint.stores_answer && endpoint.authorization.level().is_some()).then_some(Self::Header)
    }

    /// The request's id, if it has one. For a handler that takes `command`, the header becomes that parameter.
    pub fn id(self, request: &mut ServiceRequest) -> Result<Option<String>, ErrorBody> {
        if self == Self::Header {
            return header(request.request());
        }
        let query = pairs(request.query_string());
        if let Some((_, id)) = query.into_iter().find(|(name, _)| name == PARAMETER) {
            return Ok(Some(id));
        }
        let Some(id) = header(request.request())? else { return Ok(None) };
        let escaped: String = id.bytes().map(|byte| format!("%{byte:02x}")).collect();
        let uri = format!("{}?{PARAMETER}={escaped}&{}", request.path(), request.query_string());
        let uri = uri.parse::<actix_web::http::Uri>();
        request.head_mut().uri = uri.map_err(|error| bad_request(&error))?;
        Ok(Some(id))
    }
}

/// Notes the result of the current request's command, if the request has an id.
pub(crate) fn note_outcome(outcome: &impl Serialize) {
    let _has_no_id = CONTENT.try_with(|content| content.borrow_mut().outcome = Some(json(outcome)));
}

/// The log's id for a feature's command in the current request. The rows decide whether the id was used before.
pub(crate) async fn for_feature(
    api: &Api,
    who: &Principal,
    id: &str,
) -> Result<CommandId, ErrorBody> {
    let content = CONTENT.try_with(|content| content.borrow().bytes()).unwrap_or_default();
    Ok(scoped(api, who, (id, None), &content).await?.0)
}

/// The log's id for a command that does not reach the rows, so only the person's last 64 are compared.
pub async fn for_center(
    api: &Api,
    who: &Principal,
    (id, after): (&str, Option<Index>),
    content: &(impl Serialize + Sync),
) -> Result<CommandId, ErrorBody> {
    let (id, is_reused) = scoped(api, who, (id, after), json(content).as_bytes()).await?;
    if is_reused { Err(request_id_reused()) } else { Ok(id) }
}

/// The log's id, and whether the centre remembers the client's id only with other content.
async fn scoped(
    api: &Api,
    who: &Principal,
    (id, after): (&str, Option<Index>),
    content: &[u8],
) -> Result<(CommandId, bool), ErrorBody> {
    let request = Request::new(&who.agent, who.key_name(), id, content);
    let (agent, plain) = (who.agent_id(), CommandId::parse(id)?);
    let found = read(&*api.backend, Freshness::Local, move |center| {
        let seen = center.index().min(after.unwrap_or(Index::MAX));
        let recent = || center.recent_commands(&agent).map(CommandId::as_str);
        // Earlier versions log the client's id as it is, and a request may be repeated across the upgrade.
        if recent().any(|id| id == plain.as_str()) {
            return (plain.to_string(), seen, false);
        }
        let name = request.command_id();
        let start = name.strip_suffix(&request.content).unwrap_or(&name);
        let is_reused = recent().any(|id| id.starts_with(start)) && recent().all(|id| id != name);
        (name, seen, is_reused)
    });
    let (name, seen, is_reused) = found.await?;
    Ok((CommandId::new(&name, seen)?, is_reused))
}
