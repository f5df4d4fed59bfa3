//! Sends the requests of `object_store`: adds a checksum, signs each attempt, and waits for a busy store if asked to.
//!
//! The client that comes with `object_store` would turn on HTTP/2 in `reqwest` for webhooks and gateways too.

use std::fs;
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use http::{HeaderValue, Method};
use http_body_util::BodyExt as _;
use md5::{Digest as _, Md5};
use object_store::ClientOptions;
use object_store::aws::{AwsAuthorizer, AwsCredential};
use object_store::client::{
    HttpClient, HttpConnector, HttpError, HttpErrorKind, HttpRequest, HttpResponse,
    HttpResponseBody, HttpService,
};
use reqwest::{Body, Client, Response};
use tandem_outgoing::{Refusal, describe};
use tandem_timing::Backoff;
use tokio::time::{Instant, sleep};

const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);

/// How long the server may be silent. It includes sending the request, of at most [`crate::PART_BYTES`].
const READ_TIMEOUT: Duration = Duration::from_secs(60);

/// The pause between attempts doubles within this range, unless `Retry-After` asks for more.
const PAUSE_MIN: Duration = Duration::from_millis(200);
const PAUSE_MAX: Duration = Duration::from_secs(10);

#[derive(Clone, Debug)]
pub(crate) struct Transport {
    client: Client,
    keys: Arc<AwsCredential>,
    region: String,
    /// No request is repeated here later than this after its first attempt.
    retry_for: Duration,
    /// Until then a failed connection is not waited for, because the endpoint is probably wrong.
    has_answered: Arc<AtomicBool>,
}

impl Transport {
    /// Trusts only `authority` if it is given.
    pub(crate) fn new(
        authority: Option<&Path>,
        keys: AwsCredential,
        region: &str,
        retry_for: Duration,
    ) -> Result<Self, String> {
        let mut builder =
            tandem_outgoing::streaming_client(READ_TIMEOUT).connect_timeout(CONNECT_TIMEOUT);
        if let Some(file) = authority {
            let pem = fs::read(file).map_err(|error| error.to_string());
            let found = pem.and_then(|pem| tandem_outgoing::certificates(&pem));
            builder = builder
                .only_authorities(found.map_err(|why| format!("{}: {why}", file.display()))?);
        }
        Ok(Self {
            client: builder.build().map_err(|error| describe(&error))?,
            keys: Arc::new(keys),
            region: region.to_owned(),
            retry_for,
            has_answered: Arc::default(),
        })
    }

    async fn send(&self, mut request: HttpRequest) -> Result<Response, HttpError> {
        let signed =
            AwsAuthorizer::new(&self.keys, "s3", &self.region).try_authorize(&mut request, None);
        signed.map_err(|error| HttpError::new(HttpErrorKind::Unknown, error))?;
        let request = reqwest::Request::try_from(request.map(Body::wrap)).map_err(classify)?;
        let response = self.client.execute(request).await.map_err(classify)?;
        self.has_answered.store(true, Ordering::Relaxed);
        Ok(response)
    }

    /// The least pause before the next attempt, if another may help. All our requests can be repeated.
    fn pause_after(&self, result: &Result<Response, HttpError>) -> Option<Duration> {
        match result {
            Ok(response) => {
                let refusal = Refusal::new(response.status(), response.headers(), &[]);
                refusal.is_temporary().then(|| refusal.retry_after.unwrap_or_default())
            }
            Err(error) if error.kind() == HttpErrorKind::Unknown => None,
            Err(_) => self.has_answered.load(Ordering::Relaxed).then_some(Duration::ZERO),
        }
    }
}

impl HttpConnector for Transport {
    fn connect(&self, _: &ClientOptions) -> object_store::Result<HttpClient> {
        Ok(HttpClient::new(self.clone()))
    }
}

#[async_trait::async_trait]
impl HttpService for Transport {
    async fn call(&self, request: HttpRequest) -> Result<HttpResponse, HttpError> {
        let (mut head, body) = request.into_parts();
        let body = body.collect().await?.to_bytes();
        // With Object Lock, S3 refuses an object or a part that has neither `Content-MD5` nor `x-amz-checksum-*`. The library
        // offers only the latter, which some other stores refuse (cloudflare/cloudflare-docs#13132).
        if head.method == Method::PUT {
            let checksum = HeaderValue::try_from(STANDARD.encode(Md5::digest(&body)));
            head.headers.insert("content-md5", checksum.expect("Base64 is valid in a header"));
        }
        let request = HttpRequest::from_parts(head, body.into());
        let deadline = Instant::now() + self.retry_for;
        let mut backoff = Backoff::new(PAUSE_MIN, PAUSE_MAX);
        loop {
            let result = self.send(request.clone()).await;
            let jittered = backoff.next_pause().mul_f64(rand::random_range(0.5..1.0));
            let pause = self.pause_after(&result).map(|asked| asked.max(jittered));
            let Some(pause) = pause.filter(|pause| Instant::now() + *pause < deadline) else {
                let response: http::Response<Body> = result?.into();
                return Ok(response.map(|body| HttpResponseBody::new(body.map_err(classify))));
            };
            drop(result);
            sleep(pause).await;
        }
    }
}

/// The kind decides whether `object_store` tries again. It repeats only idempotent requests after an interruption.
fn classify(error: reqwest::Error) -> HttpError {
    let kind = if error.is_timeout() {
        HttpErrorKind::Timeout
    } else if error.is_connect() {
        HttpErrorKind::Connect
    } else if error.is_builder() {
        HttpErrorKind::Unknown
    } else {
        HttpErrorKind::Interrupted
    };
    HttpError::new(kind, std::io::Error::other(describe(&error)))
}
