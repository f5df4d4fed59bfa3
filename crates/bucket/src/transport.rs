//! The HTTP client that `object_store` sends its requests with.
//!
//! The client that comes with `object_store` would turn on HTTP/2 in `reqwest` for webhooks and gateways too.

use std::fs;
use std::path::Path;
use std::time::Duration;

use http_body_util::BodyExt as _;
use object_store::ClientOptions;
use object_store::client::{
    HttpClient, HttpConnector, HttpError, HttpErrorKind, HttpRequest, HttpResponse,
    HttpResponseBody, HttpService,
};
use reqwest::{Body, Certificate, Client, redirect};

const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);

/// How long the server may be silent. It includes sending the request, of at most [`crate::PART_BYTES`].
const READ_TIMEOUT: Duration = Duration::from_secs(60);

#[derive(Clone, Debug)]
pub(crate) struct Transport(Client);

impl Transport {
    /// Trusts only `authority` if it is given, and otherwise the authorities of this machine.
    pub(crate) fn new(authority: Option<&Path>) -> Result<Self, String> {
        // Another part of the process may have installed it already.
        let _installed = rustls::crypto::ring::default_provider().install_default();
        let builder = || {
            Client::builder()
                .connect_timeout(CONNECT_TIMEOUT)
                .read_timeout(READ_TIMEOUT)
                .redirect(redirect::Policy::none())
        };
        let client = match authority {
            Some(file) => builder().tls_certs_only(certificates(file)?).build(),
            // A machine without certificate authorities can still use plain HTTP.
            None => builder().build().or_else(|_| builder().tls_certs_only([]).build()),
        };
        client.map(Self).map_err(|error| crate::with_cause(&error))
    }
}

fn certificates(file: &Path) -> Result<Vec<Certificate>, String> {
    let pem = fs::read(file).map_err(|error| format!("{}: {error}", file.display()))?;
    let found = Certificate::from_pem_bundle(&pem).ok().filter(|found| !found.is_empty());
    found.ok_or_else(|| format!("{} holds no PEM certificate", file.display()))
}

impl HttpConnector for Transport {
    fn connect(&self, _: &ClientOptions) -> object_store::Result<HttpClient> {
        Ok(HttpClient::new(self.clone()))
    }
}

#[async_trait::async_trait]
impl HttpService for Transport {
    async fn call(&self, request: HttpRequest) -> Result<HttpResponse, HttpError> {
        let request = reqwest::Request::try_from(request.map(Body::wrap)).map_err(classify)?;
        let response: http::Response<Body> =
            self.0.execute(request).await.map_err(classify)?.into();
        Ok(response.map(|body| HttpResponseBody::new(body.map_err(classify))))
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
    HttpError::new(kind, error.without_url())
}
