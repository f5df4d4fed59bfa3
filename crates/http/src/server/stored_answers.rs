//! Gives a repeated request its first answer, on every route that takes an id. The answer is stored, and the handler does not run again.
//!
//! Most answers are just the result of one command. They are not stored twice: their handler runs, and gets that result from the rows.
//!
//! A success is committed before it is sent. It is encrypted with the cluster's secret and the client's key, which no node keeps,
//! so the rows and the backups do not reveal the secret of a new API key. [`tandem_store::answers`] keeps it.

use std::sync::Arc;
use std::time::Duration;

use actix_web::body::{BoxBody, MessageBody as _};
use actix_web::dev::{ServiceRequest, ServiceResponse};
use actix_web::http::StatusCode;
use actix_web::http::header::ContentType;
use actix_web::middleware::Next;
use actix_web::{HttpMessage as _, HttpResponse, web};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use futures_util::StreamExt as _;
use ring::aead::{AES_256_GCM, LessSafeKey, UnboundKey};
use sha2::{Digest as _, Sha256};
use tandem_api::auth::who::Who;
use tandem_api::data::submit::{reader, submit};
use tandem_api::errors::bad_request;
use tandem_api::routing::endpoint::Endpoint;
use tandem_api::routing::request_ids::{Content, Repetition, request_id_reused};
use tandem_api::state::Api;
use tandem_node::node::Node;
use tandem_protocol::error::ErrorBody;
use tandem_store::answers::{self, Answer, Answers};
use tandem_store::files::FILE_BYTES_MAX;
use tandem_store::requests::Request;
use tokio::time::timeout;

use crate::https::shared::{open, seal};
use crate::server::state::ServerApi as _;

/// For a longer answer, only the fact that its request succeeded is stored.
const ANSWER_BYTES_MAX: usize = 256 << 10;

/// How long a success waits for its copy to be committed. It is then sent all the same.
const STORE_TIMEOUT: Duration = Duration::from_secs(5);

tandem_protocol::errors! {
    request_answer_gone(): Conflict, "this request was already done, but its answer is no longer stored", "该请求已执行，但其结果已不再保存";
}

/// Wraps such a route, after its sender was admitted.
pub(crate) async fn repeat(
    (endpoint, by): (&Endpoint, Repetition),
    mut request: ServiceRequest,
    next: Next<BoxBody>,
) -> Result<ServiceResponse, actix_web::Error> {
    let key = match by.id(&mut request) {
        Ok(Some(key)) => key,
        Ok(None) => return next.call(request).await,
        Err(error) => return Ok(request.error_response(error)),
    };
    let content = Content::of(&mut request);
    let keyed = match Keyed::of(&request, by, key).await {
        Ok(Some(keyed)) => keyed,
        Ok(None) => return Content::during(&content, next.call(request)).await,
        Err(error) => return Ok(request.error_response(error)),
    };
    // The rows apply a command once, so its handler can stand in for an answer that is gone.
    let first = keyed.first.as_ref();
    if let Some(first) =
        first.filter(|first| by == Repetition::Header || keyed.open(first).is_some())
    {
        // The handler would not have read a body that its route does not take.
        let read = if endpoint.body.is_some() { drain(&mut request).await } else { Ok(()) };
        return Ok(match read.and_then(|()| keyed.replay(first, &content.borrow())) {
            Ok(answer) => {
                tandem_api::auth::audit::describe(request.request(), None);
                request.into_response(answer)
            }
            Err(error) => request.error_response(error),
        });
    }
    let response = Content::during(&content, next.call(request)).await?;
    if !response.status().is_success() || first.is_some() {
        return Ok(response);
    }
    let (request, response) = response.into_parts();
    let (head, body) = response.into_parts();
    let body = body.try_into_bytes();
    let is_outcome = body.as_deref().is_ok_and(|body| content.borrow().is_outcome(body));
    if by == Repetition::Header || !is_outcome {
        let answer = keyed.answer(&content.borrow(), head.status(), body.as_deref().ok());
        store(&keyed.api, endpoint, &answer).await;
    }
    let body = body.map_or_else(|stream| stream, BoxBody::new);
    Ok(ServiceResponse::new(request, head.set_body(body)))
}

async fn store(api: &Api, endpoint: &Endpoint, answer: &Answer) {
    let stored = timeout(STORE_TIMEOUT, submit::<Answers>(api, None, None, answer)).await;
    if !matches!(stored, Ok(Ok(_))) {
        tracing::warn!(
            endpoint.path,
            "an answer was not stored: a repeated request would run again"
        );
    }
}

/// Reads a body only so that it can be compared. No such route takes more than a file.
async fn drain(request: &mut ServiceRequest) -> Result<(), ErrorBody> {
    let (mut body, mut bytes) = (request.take_payload(), 0);
    while let Some(more) = body.next().await {
        bytes += more.map_err(|error| bad_request(&error))?.len();
        if bytes > FILE_BYTES_MAX {
            return Err(request_id_reused());
        }
    }
    Ok(())
}

/// A request with an idempotency key.
struct Keyed {
    api: web::Data<Api>,
    who: Who,
    key: String,
    /// What an earlier request with this key has left.
    first: Option<Answer>,
}

impl Keyed {
    /// None for a job, and while the cluster's version cannot store answers.
    async fn of(
        request: &ServiceRequest,
        by: Repetition,
        key: String,
    ) -> Result<Option<Self>, ErrorBody> {
        if by == Repetition::Job {
            return Ok(None);
        }
        let api = request.app_data::<web::Data<Api>>().cloned();
        let who = request.extensions().get::<Who>().cloned();
        let (Some(api), Some(who)) = (api, who) else { return Ok(None) };
        let keyed = Self { api, who, key, first: None };
        let id = keyed.request(&[]).id;
        let found = async {
            // The node was brought up to date before it admitted the sender.
            let records = reader(&keyed.api, false).await?;
            let found = records.ask(move |db| answers::find(db, &id));
            Ok::<_, ErrorBody>(found.await?)
        };
        let found = found.await;
        let is_damaged = |node: Arc<Node>| node.replica.records().fault().is_some();
        match found {
            Ok(first) => Ok(Some(Self { first, ..keyed })),
            // An administrator must be able to change the configuration and the members while the rows are damaged.
            Err(_) if keyed.api.node().is_some_and(is_damaged) => {
                tracing::warn!("Idempotency-Key is ignored, because this node's rows are damaged");
                Ok(None)
            }
            Err(error) => Err(error),
        }
    }

    fn request(&self, content: &[u8]) -> Request {
        Request::new(&self.who.0.agent, self.who.0.key_name(), &self.key, content)
    }

    fn cipher(&self, id: &str) -> LessSafeKey {
        let key = Sha256::digest(self.api.key.seal("stored answer", &(id, &self.key)));
        LessSafeKey::new(UnboundKey::new(&AES_256_GCM, &key).expect("SHA-256 has 32 bytes"))
    }

    fn answer(&self, content: &Content, status: StatusCode, body: Option<&[u8]>) -> Answer {
        let Request { id, content } = self.request(&content.bytes());
        let encrypted = body.filter(|body| body.len() <= ANSWER_BYTES_MAX).and_then(|body| {
            seal(&self.cipher(&id), &[&status.as_u16().to_be_bytes(), body].concat())
        });
        Answer { id, content, encrypted: encrypted.map(|bytes| STANDARD.encode(bytes)) }
    }

    fn replay(&self, first: &Answer, content: &Content) -> Result<HttpResponse, ErrorBody> {
        if first.content != self.request(&content.bytes()).content {
            return Err(request_id_reused());
        }
        self.open(first).ok_or_else(request_answer_gone)
    }

    /// None after an erasure or a change of the cluster's secret, and if it was too long.
    fn open(&self, first: &Answer) -> Option<HttpResponse> {
        let mut bytes = STANDARD.decode(first.encrypted.as_ref()?).ok()?;
        let (status, body) = open(&self.cipher(&first.id), &mut bytes)?.split_first_chunk()?;
        let mut answer =
            HttpResponse::build(StatusCode::from_u16(u16::from_be_bytes(*status)).ok()?);
        Some(match body {
            [] => answer.finish(),
            json => answer.insert_header(ContentType::json()).body(json.to_vec()),
        })
    }
}
