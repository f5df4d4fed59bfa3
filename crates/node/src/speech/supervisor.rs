//! Keeps a speech process running, and `Node::speech` current: our own child, or one on another machine.

use std::convert::Infallible;
use std::path::Path;
use std::process::Stdio;
use std::sync::Weak;
use std::time::{Duration, Instant};

use anyhow::{Context as _, anyhow, bail};
use tandem_audio::speech::{Endpoint, Process};
use tandem_outgoing::{Network, Refusal, describe, hide_passwords};
use tandem_settings::config::speech::Speech;
use tandem_settings::config::types::Secret;
use tandem_speech_api::{STATUS_PATH, Status};
use tandem_timing::Backoff;
use tokio::io::{AsyncBufReadExt as _, BufReader};
use tokio::process::Command;
use tokio::time::{sleep, timeout};

use crate::node::Node;

const ENGINE: &str = "the speech process";

/// How often the process is checked. With `[speech] timeout_ms`, it bounds how long callers talk to a frozen process.
const ASK_EVERY: Duration = Duration::from_millis(250);

/// A child that has not answered for this long is killed and started again.
const SILENT_MAX: Duration = Duration::from_secs(20);

/// How long loading the models may take.
const START_WITHIN: Duration = Duration::from_secs(180);

/// The pause before a restart doubles up to the second value. A process that has run that long starts afresh.
const PAUSES: (Duration, Duration) = (Duration::from_secs(1), Duration::from_secs(60));

pub(crate) async fn supervise(node: Weak<Node>) {
    let parts = node
        .upgrade()
        .map(|node| (node.speech.clone(), node.config.speech.clone(), node.config.speech_models()));
    let Some((process, config, models)) = parts else { return };
    let mut backoff = Backoff::new(PAUSES.0, PAUSES.1);
    while node.strong_count() > 0 {
        let began = Instant::now();
        let Err(error) = match &config.url {
            Some(url) => {
                let token = config.token.clone().unwrap_or_else(|| Secret::new(""));
                watch(&process, &config, url.as_str().trim_end_matches('/'), token).await
            }
            None if models.join("installed.json").exists() => {
                run_child(&process, &config, &models).await
            }
            None => {
                let is_wanted = config.models.is_some() || config.recognizer.url.is_some();
                let missing =
                    || format!("{} has no models: run `tandem speech install`", models.display());
                process.report(ENGINE, is_wanted.then(missing));
                sleep(PAUSES.0 * 2).await;
                continue;
            }
        };
        tracing::error!(
            error = format!("{error:#}"),
            "the speech process failed; callers use keys"
        );
        process.set(None);
        process.report(ENGINE, Some(format!("{error:#}")));
        if began.elapsed() > PAUSES.1 || config.url.is_some() {
            backoff.reset();
        }
        sleep(backoff.next_pause()).await;
    }
}

/// The child ends when its standard input closes, so it cannot outlive a node that is killed.
async fn run_child(
    process: &Process,
    config: &Speech,
    models: &Path,
) -> anyhow::Result<Infallible> {
    let token = format!("{:032x}", rand::random::<u128>());
    // This path still names our program after an upgrade has replaced its file.
    let mut command = Command::new("/proc/self/exe");
    command.arg0("tandem").args(["speech", "serve", "--with-parent", "--listen", "127.0.0.1:0"]);
    command.arg("--models").arg(models).args(["--threads", &config.threads.get().to_string()]);
    // Ctrl+C signals the node's whole group, and calls need speech until the node has drained.
    command.process_group(0);
    let recognizer = &config.recognizer;
    if let Some(url) = &recognizer.url {
        // Other users can read arguments, and the URL may hold a password.
        command.env("TANDEM_SPEECH_RECOGNIZER", url.as_str());
        command.args(recognizer.model.iter().flat_map(|model| ["--recognizer-model", model]));
        command.envs(
            recognizer.secret.iter().map(|key| ("TANDEM_SPEECH_RECOGNIZER_KEY", key.reveal())),
        );
    }
    command
        .envs(Network::current().variables())
        .env("TANDEM_SPEECH_TOKEN", &token)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .kill_on_drop(true);
    let mut child = command.spawn().context("it cannot be started")?;
    let _open_while_we_live = child.stdin.take();
    let mut lines = BufReader::new(child.stdout.take().expect("it is piped")).lines();
    let first = timeout(START_WITHIN, lines.next_line())
        .await
        .context("it did not load its models in time")??;
    let Some(address) = first.as_deref().and_then(|line| line.strip_prefix("listening on ")) else {
        bail!("it ended while loading its models; the node's log says why");
    };
    let url = format!("http://{address}");
    tokio::select! {
        status = child.wait() => bail!("it ended ({})", status?),
        error = watch(process, config, &url, Secret::new(&token)) => error,
    }
}

async fn status(request: reqwest::RequestBuilder) -> anyhow::Result<Status> {
    let failed = |error: reqwest::Error| anyhow!(describe(&error));
    let response = request.send().await.map_err(failed)?;
    if !response.status().is_success() {
        return Err(Refusal::read(response).await.into());
    }
    response.json().await.map_err(failed)
}

/// Returns when the process has been silent for too long.
async fn watch(
    process: &Process,
    config: &Speech,
    url: &str,
    token: Secret,
) -> anyhow::Result<Infallible> {
    let timeout = config.timeout_ms.duration();
    let client = tandem_outgoing::client(timeout).build()?;
    let mut answered = Instant::now();
    loop {
        let request = client.get(format!("{url}{STATUS_PATH}")).bearer_auth(token.reveal());
        match status(request).await {
            Ok(status) => {
                answered = Instant::now();
                if process.current().is_none_or(|current| current.status != status) {
                    tracing::info!(
                        url = &*hide_passwords(url),
                        ?status,
                        "the speech process is ready"
                    );
                    process.set(Some(Endpoint {
                        url: url.to_owned(),
                        token: token.clone(),
                        status,
                        timeout,
                    }));
                    process.report(ENGINE, None);
                }
            }
            Err(error) => {
                let error = error.context("it does not answer");
                if answered.elapsed() > SILENT_MAX {
                    return Err(error);
                }
                process.set(None);
                process.report(ENGINE, Some(format!("{error:#}")));
            }
        }
        tandem_host::workers::tick(ASK_EVERY).await;
    }
}
