//! `tandem speech serve`: loads the models, checks the token, and routes requests.

use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use actix_web::body::MessageBody;
use actix_web::dev::{ServiceRequest, ServiceResponse};
use actix_web::error::InternalError;
use actix_web::http::StatusCode;
use actix_web::middleware::{Next, from_fn};
use actix_web::{App, HttpResponse, HttpServer, web};
use anyhow::{Context as _, ensure};
use sha2::{Digest as _, Sha256};
use tandem_speech_api::{EMBEDDINGS_PATH, LISTEN_PATH, STATUS_PATH, Status};
use tokio::sync::Semaphore;

use crate::command::say;
use crate::embedding::{self, Embedder};
use crate::install::Installed;
use crate::outside::Outside;
use crate::recognizer::Recognizer;
use crate::transcriptions::{self, Files};
use crate::vad::Silero;
use crate::voice::{self, Voice};

const TOKEN_VARIABLE: &str = "TANDEM_SPEECH_TOKEN";
/// Added to the nice value. When both want the processor, a thread of the node gets three times as much as one of ours.
const NICENESS: i32 = 5;
/// One thread detects the voices of all streams, and these nearly fill it. One more is refused.
const STREAMS_MAX: usize = 80;
/// How long after its end a turn is skipped. The node must know within 800 ms.
const DEADLINE_MS: u64 = 750;
/// An outside server cannot begin before the turn ends, and may be far away.
const OUTSIDE_DEADLINE_MS: u64 = 3_000;

/// The arguments of `serve`.
#[derive(Debug, clap::Args)]
#[command(after_help = "Every request must carry TANDEM_SPEECH_TOKEN as its bearer token.")]
pub struct Serve {
    /// The folder that `install` has filled. The default is `[speech] models` of the configuration.
    #[arg(long, value_name = "FOLDER")]
    pub(crate) models: Option<PathBuf>,
    /// The address to listen on.
    #[arg(long, value_name = "IP:PORT", default_value = "127.0.0.1:8090")]
    listen: SocketAddr,
    /// How many utterances are recognised at once. Each takes a core.
    #[arg(long, default_value_t = 1, value_parser = clap::value_parser!(u16).range(1..=64))]
    threads: u16,
    /// Exit when standard input closes.
    #[arg(long)]
    with_parent: bool,
    /// Send utterances to this OpenAI-style server, with the key in TANDEM_SPEECH_RECOGNIZER_KEY, and load no Whisper.
    #[arg(long, value_name = "URL", env = "TANDEM_SPEECH_RECOGNIZER", hide_env_values = true)]
    recognizer: Option<reqwest::Url>,
    /// The model to ask that server for.
    #[arg(long, value_name = "NAME", default_value = "whisper-1", requires = "recognizer")]
    recognizer_model: String,
    /// Skip a turn that is not recognised this long after its end. The default is 750, or 3000 with --recognizer.
    #[arg(long, value_name = "MS", env = "TANDEM_SPEECH_DEADLINE_MS", value_parser = clap::value_parser!(u64).range(1..=600_000))]
    deadline_ms: Option<u64>,
}

/// What all requests share. Handlers take it as `web::Data<State>`.
pub(crate) struct State {
    /// Comparing hashes takes a time that says nothing about the token.
    token_hash: [u8; 32],
    pub(crate) voice: Option<Voice>,
    pub(crate) embedder: Option<Embedder>,
    pub(crate) status: Status,
    pub(crate) silero: Silero,
    pub(crate) recognizer: Option<Arc<Recognizer>>,
    pub(crate) streams: Semaphore,
    pub(crate) deadline: Duration,
    pub(crate) files: Files,
}

impl Serve {
    pub(crate) async fn run(&self, models: &Path) -> anyhow::Result<()> {
        let token = std::env::var(TOKEN_VARIABLE).unwrap_or_default();
        ensure!(!token.is_empty(), "set {TOKEN_VARIABLE} to the token that clients must send");
        let _already_set = tracing_subscriber::fmt()
            .with_ansi(false)
            .with_env_filter("info,actix_server=warn")
            .with_writer(std::io::stderr)
            .try_init();
        // On Linux this applies to one thread, and to those that it starts later.
        if let Err(error) = rustix::process::nice(NICENESS) {
            tracing::warn!(%error, "cannot lower the priority");
        }
        if self.with_parent {
            std::thread::spawn(exit_with_parent);
        }
        let state = web::Data::new(self.load(models, &token)?);
        let app =
            move || App::new().app_data(state.clone()).wrap(from_fn(authorize)).configure(routes);
        let server = HttpServer::new(app)
            // Voice detection runs here, and has one copy of its model.
            .workers(1)
            // A client that has gone no longer needs its file transcribed.
            .h1_allow_half_closed(false)
            .tcp_nodelay(true)
            .disable_signals()
            .bind(self.listen)
            .with_context(|| format!("cannot listen on {}", self.listen))?;
        say(&format!("listening on {}", server.addrs()[0]));
        Ok(server.run().await?)
    }

    fn load(&self, models: &Path, token: &str) -> anyhow::Result<State> {
        let installed = Installed::read(models)?;
        let mut status = Status::default();
        let voice = installed.voices.then(|| Voice::start(models)).transpose()?;
        if voice.is_some() {
            Voice::describe(&mut status);
        }
        let embedder = installed.embedding.then(|| Embedder::load(models)).transpose()?;
        status.embedding_model = embedder.as_ref().map(|_| embedding::MODEL.to_owned());

        let (recognizer, deadline_ms) = if let Some(url) = &self.recognizer {
            status.live_model = Some(self.recognizer_model.clone());
            status.accurate_model = Some(self.recognizer_model.clone());
            (
                Some(Recognizer::Outside(Outside::new(url.clone(), &self.recognizer_model)?)),
                OUTSIDE_DEADLINE_MS,
            )
        } else {
            status.live_model = installed.live.map(|size| size.name().to_owned());
            status.accurate_model = installed.accurate.map(|size| size.name().to_owned());
            (Recognizer::local(models, &installed, self.threads.into())?, DEADLINE_MS)
        };
        Ok(State {
            token_hash: Sha256::digest(token).into(),
            status,
            voice,
            embedder,
            silero: Silero::load(models)?,
            recognizer: recognizer.map(Arc::new),
            streams: Semaphore::new(STREAMS_MAX),
            deadline: Duration::from_millis(self.deadline_ms.unwrap_or(deadline_ms)),
            files: Files::load(models)?,
        })
    }
}

fn routes(routes: &mut web::ServiceConfig) {
    routes.route(STATUS_PATH, web::get().to(status));
    routes.route("/v1/audio/speech", web::post().to(voice::speech));
    routes.route(EMBEDDINGS_PATH, web::post().to(embedding::post));
    routes.route(LISTEN_PATH, web::get().to(crate::listen::listen));
    routes.route(transcriptions::PATH, web::post().to(transcriptions::post));
}

async fn status(state: web::Data<State>) -> HttpResponse {
    HttpResponse::Ok().json(&state.status)
}

async fn authorize(
    state: web::Data<State>,
    request: ServiceRequest,
    next: Next<impl MessageBody>,
) -> actix_web::Result<ServiceResponse<impl MessageBody>> {
    let header = request.headers().get("authorization");
    let parts = header.and_then(|header| header.as_bytes().split_at_checked("Bearer ".len()));
    let token =
        parts.and_then(|(scheme, token)| scheme.eq_ignore_ascii_case(b"Bearer ").then_some(token));
    if token.is_none_or(|token| Sha256::digest(token)[..] != state.token_hash) {
        return Err(refuse(StatusCode::UNAUTHORIZED, "the bearer token is missing or wrong"));
    }
    next.call(request).await
}

/// An error in the format of OpenAI's API.
pub(crate) fn refuse(status: StatusCode, message: impl Into<String>) -> actix_web::Error {
    let message = message.into();
    let kind = if status.is_client_error() { "invalid_request_error" } else { "server_error" };
    let body = serde_json::json!({ "error": { "message": message, "type": kind } });
    InternalError::from_response(message, HttpResponse::build(status).json(body)).into()
}

fn exit_with_parent() {
    let _closed_either_way = std::io::copy(&mut std::io::stdin(), &mut std::io::sink());
    // `exit` would run ONNX Runtime's destructors under the threads that still use it. Nothing here needs saving.
    let _cannot_fail =
        rustix::process::kill_process(rustix::process::getpid(), rustix::process::Signal::TERM);
}
