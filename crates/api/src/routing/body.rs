//! Request bodies: their minimum transfer speed, the limit on buffered bytes, and reading long bodies in full.
//!
//! Every body goes through [`in_time`]. One that arrives too slowly is answered with 408, and its connection is closed. Never
//! hold a shared resource while awaiting a body, because the client controls how long that takes.

use std::collections::BTreeMap;
use std::future::{Ready, ready};
use std::marker::PhantomData;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Instant;
use std::{fmt, io, ops};

use actix_web::body::{EitherBody, MessageBody};
use actix_web::dev::{Payload as Coming, ServiceRequest, ServiceResponse};
use actix_web::error::PayloadError;
use actix_web::http::StatusCode;
use actix_web::middleware::Next;
use actix_web::web::{Bytes, BytesMut, Payload};
use actix_web::{FromRequest, HttpMessage as _, HttpRequest, HttpResponse};
use futures_util::{StreamExt as _, stream};
use serde::de::DeserializeOwned;
use tandem_protocol::error::{ErrorBody, ErrorCode, Unavailable};
use tokio::time::timeout_at;

use crate::auth::principal::Principal;
use crate::errors;
use crate::routing::transfer_speed::Progress;

/// The limits on buffered bytes of long bodies, including incomplete ones: in total, and per person, so that nobody can block the
/// uploads of others. A body that would exceed them is refused as busy.
const HELD_BYTES_MAX: usize = 256 << 20;
const HELD_OF_ONE_BYTES_MAX: usize = 64 << 20;

/// Buffered bytes, by sender.
static HELD: Mutex<BTreeMap<String, usize>> = Mutex::new(BTreeMap::new());

/// Fails a body that stalls or arrives too slowly.
pub async fn in_time<B: MessageBody>(
    mut request: ServiceRequest,
    next: Next<B>,
) -> Result<ServiceResponse<EitherBody<B>>, actix_web::Error> {
    let payload = request.take_payload();
    // A WebSocket has rules of its own.
    if matches!(payload, Coming::None) || request.head().upgrade() {
        request.set_payload(payload);
        return Ok(next.call(request).await?.map_into_left_body());
    }
    let is_late = Arc::new(AtomicBool::new(false));
    request.set_payload(paced(payload, Arc::clone(&is_late)));
    let response = next.call(request).await?;
    if !is_late.load(Ordering::Relaxed) {
        return Ok(response.map_into_left_body());
    }
    let answer = HttpResponse::build(StatusCode::REQUEST_TIMEOUT)
        .force_close()
        .json(errors::body_too_slow());
    Ok(response.into_response(answer).map_into_right_body())
}

fn paced(payload: Coming, is_late: Arc<AtomicBool>) -> Coming {
    // The clock starts at the first read.
    let begin = (payload, None::<Progress>);
    let chunks = stream::unfold(begin, move |(mut payload, progress)| {
        let is_late = Arc::clone(&is_late);
        async move {
            let mut progress = progress.unwrap_or_else(|| Progress::new(Instant::now()));
            let chunk = match timeout_at(progress.deadline().into(), payload.next()).await {
                Ok(chunk) => chunk?,
                Err(_) => {
                    is_late.store(true, Ordering::Relaxed);
                    Err(PayloadError::Io(io::ErrorKind::TimedOut.into()))
                }
            };
            progress.add(Instant::now(), chunk.as_ref().map_or(0, Bytes::len));
            Some((chunk, (payload, Some(progress))))
        }
    });
    Coming::Stream { payload: Box::pin(chunks) }
}

/// A body that is not JSON and has not been read yet: a file, or the frames of a WebSocket.
pub struct RawBody(pub Payload);

/// A JSON body that has not been read yet. The handler reads it with [`json`], which sets its limit.
pub struct LongJson<T>(Payload, PhantomData<T>);

/// A body that has not been read yet, with the fields of `T` as a form or as JSON.
pub struct FormBody<T>(pub Payload, PhantomData<T>);

/// Parses a body.
pub type Parser<T> = fn(&[u8]) -> Result<T, ErrorBody>;

impl<T: DeserializeOwned> LongJson<T> {
    /// For a handler that needs the bytes before they are parsed, as for a signature.
    pub fn into_parts(self) -> (Payload, Parser<T>) {
        (self.0, crate::routing::json::parse)
    }
}

macro_rules! unread {
    ($name:ident $(<$of:ident>)?, $new:expr) => {
        impl$(<$of>)? FromRequest for $name$(<$of>)? {
            type Error = actix_web::Error;
            type Future = Ready<Result<Self, Self::Error>>;

            fn from_request(request: &HttpRequest, payload: &mut Coming) -> Self::Future {
                ready(Payload::from_request(request, payload).into_inner().map($new))
            }
        }

        impl$(<$of>)? fmt::Debug for $name$(<$of>)? {
            fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
                formatter.write_str(stringify!($name))
            }
        }
    };
}

unread!(RawBody, Self);
unread!(LongJson<T>, |payload| Self(payload, PhantomData));
unread!(FormBody<T>, |payload| Self(payload, PhantomData));

/// A buffered long body, whose bytes count against its sender until it is dropped.
#[derive(Debug)]
pub struct Whole {
    bytes: BytesMut,
    of: String,
}

impl Whole {
    fn add(&mut self, more: &[u8]) -> Result<(), Unavailable> {
        let mut held = HELD.lock().unwrap_or_else(PoisonError::into_inner);
        let all: usize = held.values().sum();
        let own = held.entry(self.of.clone()).or_default();
        if all + more.len() > HELD_BYTES_MAX || *own + more.len() > HELD_OF_ONE_BYTES_MAX {
            return Err(Unavailable::Busy);
        }
        *own += more.len();
        drop(held);
        self.bytes.extend_from_slice(more);
        Ok(())
    }
}

impl ops::Deref for Whole {
    type Target = [u8];

    fn deref(&self) -> &[u8] {
        &self.bytes
    }
}

impl Drop for Whole {
    fn drop(&mut self) {
        let mut held = HELD.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(own) = held.get_mut(&self.of) {
            *own -= self.bytes.len();
        }
        held.retain(|_, bytes| *bytes > 0);
    }
}

/// Reads a whole body. `what` names it in error messages.
pub async fn whole(
    who: &Principal,
    payload: Payload,
    bounds: (usize, &str),
) -> Result<Whole, ErrorBody> {
    whole_of(who.agent.clone(), payload, bounds).await
}

/// The same, counted under any name.
pub async fn whole_of(
    of: String,
    payload: Payload,
    (max, what): (usize, &str),
) -> Result<Whole, ErrorBody> {
    let mut payload = payload.into_inner();
    let mut whole = Whole { bytes: BytesMut::new(), of };
    while let Some(bytes) = payload.next().await {
        let broken = |error| ErrorBody::new(ErrorCode::BadRequest, format!("{error}"));
        let bytes = bytes.map_err(broken)?;
        if whole.len() + bytes.len() > max {
            let in_mib = (max % (1 << 20) == 0).then(|| format!("{} MiB", max >> 20));
            let limit = in_mib.unwrap_or_else(|| format!("{max} bytes"));
            return Err(errors::body_too_large(what, limit));
        }
        whole.add(&bytes)?;
    }
    Ok(whole)
}

/// The same, as JSON.
pub async fn json<T: DeserializeOwned>(
    who: &Principal,
    body: LongJson<T>,
    bounds: (usize, &str),
) -> Result<T, ErrorBody> {
    crate::routing::json::parse(&whole(who, body.0, bounds).await?)
}
