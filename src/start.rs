//! A node with its API, from the start of the process to its end.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::{Context as _, bail};
use tandem_api::backend::Backend as _;
use tandem_audio::speech::{EspeakConfig, EspeakNg, NoVoice, SpeechSynthesizer};
use tandem_cluster::shared::directory::SharedDirectory;
use tandem_http::ApiHandle;
use tandem_http::backend::node::NodeBackend;
use tandem_http::backend::server_backend::{Readiness, ServerBackend as _};
use tandem_http::https::front::Front;
use tandem_http::https::managed::Managed;
use tandem_http::https::renewal;
use tandem_http::https::shared::Office;
use tandem_http::routes::cluster::invitation::Host;
use tandem_node::actors::replica::CenterMachine;
use tandem_node::certificate::Shown;
use tandem_node::running::Running;
use tandem_node::{machine_requirements, notify, ports};
use tandem_protocol::metrics::Metrics;
use tandem_protocol::token::TokenKey;
use tandem_replica::ReplicaHandle;
use tandem_replica::directory_lease::DirectoryLease;
use tandem_settings::config::Config;
use tandem_webrtc::BrowserPhones;
use tokio::signal::unix::{SignalKind, signal};

use crate::features::FEATURES;
use crate::shared::{self, Holder};
use crate::{file_passwords, founding, migration, unmounted};

/// How long whoever started the node waits at most until it has its calls. Without a majority it has none.
const READY_WITHIN: Duration = Duration::from_secs(30);

/// Runs a node until it is told to end (SIGTERM or SIGINT) or the cluster refuses it; then drains it.
///
/// # Errors
/// What stands in the way of starting, and what to do about it.
pub async fn run(mut config: Config) -> anyhow::Result<()> {
    let starting = notify::TakesTime::begin();
    // Before anything is opened: a node that finds a port taken later has its calls, and serves none.
    ports::check(&config)?;
    unmounted::check_node(&config)?;
    let lacks = machine_requirements::of(&config).into_iter().chain(tandem_documents::weakness());
    lacks.for_each(|lack| tracing::warn!("{lack}"));
    let metrics = Arc::new(Metrics::new());
    // Before a standby is waited for: it is to take over without looking for voices.
    let voice = voice(&config).await;
    tokio::select! {
        joins = founding::must_join(&config, &metrics) => config.cluster.join |= joins?,
        told = told_to_end() => return Ok(told?),
    }
    let data = config.node.data.clone();
    let Some((config, holder)) = hold(config, &metrics).await? else { return Ok(()) };
    let lease = holder.as_ref().map_or_else(DirectoryLease::alone, Holder::lease);
    let (https, passwords) = (renewal::at_start(&config)?, file_passwords::check(&config)?);
    let running = tokio::select! {
        running = start_node(config, metrics, lease, (voice, https)) => running?,
        told = told_to_end() => return Ok(told?),
    };
    passwords.save();
    let api = serve(&running)?;
    log_start(&running, api.address);
    tokio::spawn(tell_ready(NodeBackend::new(&running.node), starting));
    let mut desks_go = running.node.desks_go.subscribe();
    let told = async {
        while desks_go.changed().await.is_ok() {
            api.drain(*desks_go.borrow_and_update());
        }
        std::future::pending::<()>().await;
    };
    let refused = tokio::select! {
        told = told_to_end() => told.map(|()| None)?,
        why = running.node.replica.refused() => Some(why),
        () = told => None,
        () = crate::reset_requests::serve(&data, &api.shared) => None,
    };
    notify::stopping();
    let _ending = notify::TakesTime::begin();
    api.drain(true);
    running.drain(api.stop()).await;
    if let Some(holder) = holder {
        tokio::task::spawn_blocking(|| holder.release()).await?;
    }
    refused.map_or(Ok(()), |why| Err(anyhow::Error::msg(why)))
}

/// Serves the API of all features, the desk and browser phones. It needs a runtime.
///
/// # Errors
/// A port cannot be opened.
pub fn serve(running: &Running) -> anyhow::Result<ApiHandle> {
    let config = &running.node.config;
    let listen = config.http.listen;
    let browser_phones = if config.is_witness() {
        None
    } else {
        Some(BrowserPhones::start(Arc::clone(&running.node))?)
    };
    let keyring = Arc::clone(running.node.replica.keyring());
    let office = Arc::new(Office::new(config, Arc::clone(&running.node.https), keyring));
    tokio::spawn(renewal::keep(Arc::downgrade(&running.node), Arc::clone(&office)));
    let mut front = Front::new(config, Arc::clone(&running.node.https), Arc::clone(&office));
    front.managed = Managed::start(&running.node, office);
    let key = token_key(config);
    front.host = Some(Arc::new(Host::new(Arc::clone(&running.node), key.clone())));
    let api = crate::features::api_config(&config.http);
    let api = tandem_http::serve_behind(
        api,
        front,
        Arc::new(NodeBackend::new(&running.node).with_browser_phones(browser_phones)),
        (*running.node.metrics).clone(),
        key,
    );
    api.with_context(|| format!("HTTP cannot listen on {listen}"))
}

fn log_start(running: &Running, http: SocketAddr) {
    let failover = running.node.config.cluster.failover;
    if running.node.config.is_witness() {
        tracing::info!(%http, ?failover, "the witness is up");
    } else {
        let sip = &running.node.stations.own().host;
        tracing::info!(%sip, %http, ?failover, "the node is up");
    }
}

/// Whoever starts one node after the other waits for this: the next one may be stopped when this one has its calls
/// again. A node that waits to be added, or for others to be started, is ready all the same.
async fn tell_ready(backend: NodeBackend, starting: notify::TakesTime) {
    let begun = Instant::now();
    let is_member = || backend.cluster().members.iter().any(|member| member.node == backend.node());
    while begun.elapsed() < READY_WITHIN && is_member() && backend.readiness() != Readiness::Ready {
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
    drop(starting);
    notify::ready(&backend.readiness().to_string());
}

/// The data directory: at once, or when the other machine gives it up. None if this process was
/// told to end before.
async fn hold(
    mut config: Config,
    metrics: &Arc<Metrics>,
) -> anyhow::Result<Option<(Config, Option<Holder>)>> {
    let data = &config.node.data;
    if config.shared.name.is_none() {
        if SharedDirectory::is_one(data) {
            bail!("{} is shared storage: set [shared] name", data.display());
        }
        return Ok(Some((config, None)));
    }
    // It may be for months.
    notify::ready("stands by");
    let (folder, holder) = tokio::select! {
        taken = shared::take(&config, metrics) => taken?,
        told = told_to_end() => return told.map(|()| None).map_err(Into::into),
    };
    config.node.data = folder;
    Ok(Some((config, Some(holder))))
}

/// Tokens of one node hold at the others.
fn token_key(config: &Config) -> TokenKey {
    match config.cluster.token_secrets()[..] {
        [] => TokenKey::kept(&config.node.data).unwrap_or_else(|error| {
            tracing::warn!(%error, "the key of tokens is not kept: people log in again after a restart");
            TokenKey::random()
        }),
        [own] => TokenKey::from_secret(own),
        [own, other, ..] => TokenKey::from_secret(own).or(other),
    }
}

async fn told_to_end() -> std::io::Result<()> {
    let mut terminate = signal(SignalKind::terminate())?;
    let mut interrupt = signal(SignalKind::interrupt())?;
    tokio::select! {
        _ = terminate.recv() => (),
        _ = interrupt.recv() => (),
    }
    Ok(())
}

/// Starts everything but the API.
///
/// # Errors
/// What stands in the way, and what to do about it.
pub async fn start(config: Config) -> anyhow::Result<Running> {
    let (voice, https) = (voice(&config).await, renewal::at_start(&config)?);
    start_node(config, Arc::new(Metrics::new()), DirectoryLease::alone(), (voice, https)).await
}

async fn start_node(
    config: Config,
    metrics: Arc<Metrics>,
    lease: DirectoryLease,
    (voice, https): (Arc<dyn SpeechSynthesizer>, Arc<Shown>),
) -> anyhow::Result<Running> {
    let shown = Arc::clone(&metrics);
    let migrate: tandem_node::running::Migrate =
        Box::new(move |config: Config, replica: ReplicaHandle<CenterMachine>| {
            Box::pin(async move { migration::run(&config, &replica, shown).await })
        });
    Running::start(config, metrics, lease, (voice, https), (FEATURES.for_node(), migrate)).await
}

/// The engine for prompts that are text. A node without it runs all the same; what it cannot say is
/// logged and skipped.
async fn voice(config: &Config) -> Arc<dyn SpeechSynthesizer> {
    // A witness says nothing.
    if config.is_witness() {
        return Arc::new(NoVoice);
    }
    let speech = &config.speech;
    let espeak = EspeakConfig {
        command: speech.command.clone(),
        voices: speech.voices.clone(),
        ..EspeakConfig::default()
    };
    match EspeakNg::start(espeak).await {
        Ok(engine) => Arc::new(engine),
        Err(error) => {
            tracing::error!(%error, "no text is spoken; install espeak-ng or set [speech] command");
            Arc::new(NoVoice)
        }
    }
}
