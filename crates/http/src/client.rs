//! A client of a node: HTTP requests and the agents' WebSocket, with the types of [`crate`].

mod in_process;

use std::fs::File;
use std::io::Write as _;
use std::time::Duration;

use actix_web::{HttpRequest, web};
use futures_util::{SinkExt as _, StreamExt as _};
use reqwest::header::HeaderMap;
use reqwest::{Method, RequestBuilder, StatusCode};
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::json;
use tandem_api::auth::sign_in::LoginAnswer;
use tandem_api::state::Api;
use tandem_outgoing::{Refusal, describe, follow, hide_passwords};
use tandem_protocol::error::ErrorBody;
use tandem_protocol::frame::{ClientFrame, ServerFrame};
use tandem_settings::config::types::Secret;
use thiserror::Error;
use tokio::time::error::Elapsed;
use tokio::time::timeout;
use tokio_tungstenite::tungstenite::{self, Message};

use self::in_process::InProcess;

/// The timeout for a request, and for connecting.
const TIMEOUT: Duration = Duration::from_secs(10);

/// A node closes an idle connection after 5 s. A request on one of about that age could be lost.
const IDLE_TIMEOUT: Duration = Duration::from_secs(2);

/// How long an audit of all records may take.
const LONG_TIMEOUT: Duration = Duration::from_secs(600);

/// How long a download may take. It also ends when the node has sent nothing for [`LONG_TIMEOUT`].
const DOWNLOAD_TIMEOUT: Duration = Duration::from_secs(7 * 86_400);

/// How long a WebSocket may be silent. The node sends a heartbeat every four seconds.
const SILENCE: Duration = Duration::from_secs(13);

/// Why a request failed.
#[derive(Debug, Error)]
pub enum ClientError {
    /// The node returned an error.
    #[error("{0}")]
    Refused(ErrorBody),
    /// There was no response, or it could not be parsed.
    #[error("{server}: {reason}")]
    Unreachable {
        /// The server's address.
        server: String,
        /// What went wrong.
        reason: String,
    },
}

/// A node, by HTTP.
#[derive(Clone, Debug)]
pub struct Server {
    base: String,
    client: reqwest::Client,
    token: Option<String>,
    /// The token's scheme in `Authorization`.
    scheme: &'static str,
    in_process: Option<InProcess>,
}

impl Server {
    /// The node at `base`, as in `http://127.0.0.1:8080`.
    ///
    /// # Errors
    /// The HTTP client cannot be made.
    pub fn new(base: &str) -> Result<Self, ClientError> {
        let base = base.trim_end_matches('/').to_owned();
        let base = if base.contains("://") { base } else { format!("http://{base}") };
        let client = tandem_outgoing::client(TIMEOUT).idle_timeout(IDLE_TIMEOUT).build();
        let client = client.map_err(|error| unreachable(&base, &error))?;
        Ok(Self { base, client, token: None, scheme: "Bearer", in_process: None })
    }

    /// For a handler: its own node, with the rights of whoever sent `request`. Only for routes that take and give JSON.
    ///
    /// # Errors
    /// The HTTP client cannot be made.
    pub fn in_process(api: web::Data<Api>, request: HttpRequest) -> Result<Self, ClientError> {
        Ok(Self {
            in_process: Some(InProcess::start(api, request)),
            ..Self::new("this-node.invalid")?
        })
    }

    /// Uses HTTPS, and accepts only this certificate (DER) and those that it has issued, whatever their names.
    ///
    /// # Errors
    /// The HTTP client cannot be made.
    pub fn pinned(self, certificate: Vec<u8>) -> Result<Self, ClientError> {
        let base = self.base.replacen("http://", "https://", 1);
        let builder = tandem_outgoing::client(TIMEOUT).idle_timeout(IDLE_TIMEOUT).direct();
        let builder = builder.tls(crate::https::pinned::client(certificate));
        let client = builder.build().map_err(|error| unreachable(&base, &error))?;
        Ok(Self { base, client, ..self })
    }

    /// Its address.
    #[must_use]
    pub fn base(&self) -> &str {
        &self.base
    }

    /// The token of the last log-in.
    #[must_use]
    pub fn token(&self) -> Option<&str> {
        self.token.as_deref()
    }

    /// Uses this token from now on; another node may have issued it.
    pub fn set_token(&mut self, token: String) {
        self.token = Some(token);
    }

    /// Authenticates as the web chat visitor who has this secret.
    #[must_use]
    pub fn with_visitor(self, secret: String) -> Self {
        Self { token: Some(secret), scheme: "Visitor", ..self }
    }

    /// Logs in, and uses the token from now on.
    ///
    /// # Errors
    /// The request fails or is refused.
    pub async fn log_in(
        &mut self,
        user: &str,
        password: &Secret,
    ) -> Result<LoginAnswer, ClientError> {
        let body = json!({ "user": user, "password": password.reveal() });
        let answer: LoginAnswer = self.post("/api/v1/login", &body).await?;
        self.token = Some(answer.token.clone());
        Ok(answer)
    }

    /// Reads a resource.
    ///
    /// # Errors
    /// The request fails or is refused.
    pub async fn get<T: DeserializeOwned>(&self, path: &str) -> Result<T, ClientError> {
        self.ask(self.request(Method::GET, path)).await
    }

    /// Reads a resource that is slow to produce.
    ///
    /// # Errors
    /// The request fails or is refused.
    pub async fn get_patiently<T: DeserializeOwned>(&self, path: &str) -> Result<T, ClientError> {
        self.ask(self.request(Method::GET, path).timeout(LONG_TIMEOUT)).await
    }

    /// Streams a resource to a file, and returns its size in bytes.
    ///
    /// # Errors
    /// The request fails or is refused, or the file cannot be written.
    pub async fn save(&self, path: &str, to: &mut File) -> Result<u64, ClientError> {
        let lost = |error: reqwest::Error| unreachable(&self.base, &error);
        let silent = |error: Elapsed| unreachable(&self.base, &error);
        let request = self.request(Method::GET, path).timeout(DOWNLOAD_TIMEOUT);
        let mut response = timeout(LONG_TIMEOUT, self.send(request)).await.map_err(silent)??;
        let status = response.status();
        if !status.is_success() {
            let body = response.bytes().await.map_err(lost)?;
            return Err(self.refusal(status, &body));
        }
        let mut bytes = 0;
        while let Some(piece) =
            timeout(LONG_TIMEOUT, response.chunk()).await.map_err(silent)?.map_err(lost)?
        {
            to.write_all(&piece).map_err(|error| ClientError::Unreachable {
                server: hide_passwords(&self.base).into(),
                reason: format!("what it sent cannot be written: {error}"),
            })?;
            bytes += piece.len() as u64;
        }
        Ok(bytes)
    }

    /// Sends `body` to a resource.
    ///
    /// # Errors
    /// The request fails or is refused.
    pub async fn post<T: DeserializeOwned>(
        &self,
        path: &str,
        body: &impl Serialize,
    ) -> Result<T, ClientError> {
        self.ask(self.request(Method::POST, path).json(body)).await
    }

    /// Sends a file to a resource that is slow to process it.
    ///
    /// # Errors
    /// The request fails or is refused.
    pub async fn post_file<T: DeserializeOwned>(
        &self,
        path: &str,
        file: Vec<u8>,
    ) -> Result<T, ClientError> {
        self.ask(self.request(Method::POST, path).timeout(LONG_TIMEOUT).body(file)).await
    }

    /// Replaces a resource with `body`.
    ///
    /// # Errors
    /// The request fails or is refused.
    pub async fn put<T: DeserializeOwned>(
        &self,
        path: &str,
        body: &impl Serialize,
    ) -> Result<T, ClientError> {
        self.ask(self.request(Method::PUT, path).json(body)).await
    }

    /// Removes a resource.
    ///
    /// # Errors
    /// The request fails or is refused.
    pub async fn delete<T: DeserializeOwned>(&self, path: &str) -> Result<T, ClientError> {
        self.ask(self.request(Method::DELETE, path)).await
    }

    fn request(&self, method: Method, path: &str) -> RequestBuilder {
        let request = self.client.request(method, format!("{}{path}", self.base));
        match &self.token {
            Some(token) => request.header("Authorization", format!("{} {token}", self.scheme)),
            None => request,
        }
    }

    async fn ask<T: DeserializeOwned>(&self, request: RequestBuilder) -> Result<T, ClientError> {
        let lost = |error: reqwest::Error| unreachable(&self.base, &error);
        let (status, body) = if let Some(router) = &self.in_process {
            let answer = router.ask(request.build().map_err(lost)?).await;
            answer.ok_or_else(|| self.refusal(StatusCode::SERVICE_UNAVAILABLE, b""))?
        } else {
            let response = self.send(request).await?;
            (response.status(), response.bytes().await.map_err(lost)?)
        };
        if !status.is_success() {
            return Err(self.refusal(status, &body));
        }
        // An empty answer is read as null.
        let body: &[u8] = if body.is_empty() { b"null" } else { &body };
        serde_json::from_slice(body).map_err(|error| ClientError::Unreachable {
            server: hide_passwords(&self.base).into(),
            reason: format!("its answer is not understood: {error}"),
        })
    }

    async fn send(&self, request: RequestBuilder) -> Result<reqwest::Response, ClientError> {
        let request = request.build().map_err(|error| unreachable(&self.base, &error))?;
        follow(&self.client, request).await.map_err(|error| unreachable(&self.base, &error))
    }

    fn refusal(&self, status: StatusCode, body: &[u8]) -> ClientError {
        match serde_json::from_slice(body) {
            Ok(error) => ClientError::Refused(error),
            Err(_) => ClientError::Unreachable {
                server: hide_passwords(&self.base).into(),
                reason: format!("answered {}", Refusal::new(status, &HeaderMap::new(), body)),
            },
        }
    }

    /// Connects to the agents' WebSocket. The first frame has to be hello.
    ///
    /// # Errors
    /// The node cannot be reached, or is at its connection limit.
    pub async fn connect(&self) -> Result<Cti, ClientError> {
        self.connect_at("/cti").await
    }

    /// The same with a path, which may have a query.
    ///
    /// # Errors
    /// The node cannot be reached, or refuses.
    pub async fn connect_at(&self, path: &str) -> Result<Cti, ClientError> {
        let address = format!("{}{path}", self.base.replacen("http", "ws", 1));
        let socket = tandem_outgoing::websocket(&address, HeaderMap::new(), None).await;
        Ok(Cti { socket: socket.map_err(|error| unreachable(&self.base, &error))? })
    }
}

fn unreachable(server: &str, error: &(dyn std::error::Error + 'static)) -> ClientError {
    let mut reason = describe(error);
    if reason.contains("UnknownIssuer") {
        reason += ". If the certificate is from your own authority, set SSL_CERT_FILE to its authority.pem";
    }
    ClientError::Unreachable { server: hide_passwords(server).into(), reason }
}

/// A connection to the agents' WebSocket.
#[derive(Debug)]
pub struct Cti {
    socket: tandem_outgoing::WebSocket,
}

impl Cti {
    /// Sends a frame.
    ///
    /// # Errors
    /// The connection is lost.
    pub async fn send(&mut self, frame: &ClientFrame) -> Result<(), tungstenite::Error> {
        let text = serde_json::to_string(frame).expect("frames are text and numbers");
        self.send_text(text).await
    }

    /// Sends anything as a text frame.
    ///
    /// # Errors
    /// The connection is lost.
    pub async fn send_text(&mut self, text: String) -> Result<(), tungstenite::Error> {
        self.socket.send(Message::text(text)).await
    }

    /// The next frame as it was sent; nothing when the connection is over or silent.
    pub async fn receive_text(&mut self) -> Option<String> {
        loop {
            match timeout(SILENCE, self.socket.next()).await {
                Ok(Some(Ok(Message::Text(text)))) => return Some(text.to_string()),
                Ok(Some(Ok(Message::Close(_)) | Err(_)) | None) | Err(_) => return None,
                Ok(Some(Ok(
                    Message::Ping(_) | Message::Pong(_) | Message::Binary(_) | Message::Frame(_),
                ))) => (), // Pings are answered by the library.
            }
        }
    }

    /// The next frame; none if the connection is closed or silent, or the frame is invalid.
    pub async fn receive(&mut self) -> Option<ServerFrame> {
        let text = self.receive_text().await?;
        serde_json::from_str(&text).ok()
    }

    /// Closes the connection gracefully.
    pub async fn close(mut self) {
        let _lost = timeout(TIMEOUT, self.socket.close(None)).await;
    }
}
