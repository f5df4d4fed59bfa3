//! Keeps the served certificate valid: reloads its files when they change, or orders a new one in time.
//!
//! This module decides when renewal is due. The current certificate stays until there is a better one, so a half-written file or
//! an unreachable authority does no harm.

use std::fs;
use std::path::PathBuf;
use std::sync::{Arc, Weak};
use std::time::{Duration, Instant};

use anyhow::Context as _;
use tandem_node::certificate::Shown;
use tandem_node::certificate::identity::Identity;
use tandem_node::node::Node;
use tandem_settings::clock::unix_ms;
use tandem_settings::config::Config;
use tandem_settings::config::https::Https;
use tandem_timing::Backoff;

use super::acme;
use super::shared::Office;

/// How soon a changed file is seen.
const LOOK_EVERY: Duration = Duration::from_secs(2);

/// How often the other nodes are asked for a newer certificate while ours is due.
const ASK_EVERY: Duration = Duration::from_secs(20);

/// The delay after a failed order. Authorities block clients that fail five times an hour for one name.
const AGAIN_FIRST: Duration = Duration::from_secs(120);
const AGAIN_MAX: Duration = Duration::from_secs(6 * 3_600);

/// A certificate is replaced when less than a third of its lifetime is left: one month out of three.
const LAST_PART: u64 = 3;

/// The certificate and its key as files.
#[derive(Debug)]
struct Files {
    certificate: PathBuf,
    key: PathBuf,
    /// What was read last, good or not.
    seen: (Vec<u8>, Vec<u8>),
}

impl Files {
    fn of(config: &Config) -> Option<Self> {
        let (certificate, key) =
            config.https.certificate.as_ref().zip(config.https.key.as_ref())?;
        let (certificate, key) = (config.input(certificate), config.input(key));
        Some(Self { certificate, key, seen: Default::default() })
    }

    /// The files' certificate and key, if they have changed.
    fn look(&mut self) -> anyhow::Result<Option<Identity>> {
        let read = |file: &PathBuf| {
            fs::read(file).with_context(|| format!("{} cannot be read", file.display()))
        };
        let now = (read(&self.certificate)?, read(&self.key)?);
        if now == self.seen {
            return Ok(None);
        }
        let identity = Identity::read(&now.0, &now.1);
        self.seen = now;
        let (certificate, key) = (self.certificate.display(), self.key.display());
        identity.map(Some).with_context(|| format!("{certificate} with {key}"))
    }
}

/// The certificate that a node serves at startup.
///
/// # Errors
/// The files cannot be used. It is no error that ACME has not issued a certificate yet.
pub fn at_start(config: &Config) -> anyhow::Result<Arc<Shown>> {
    let shown = Arc::new(Shown::default());
    if let Some(mut files) = Files::of(config)
        && let Some(identity) = files.look().context("there is no HTTPS")?
    {
        shown.show(identity);
    }
    Ok(shown)
}

/// Keeps the certificate up to date while the node runs.
pub async fn keep(node: Weak<Node>, office: Arc<Office>) {
    let Some(config) = node.upgrade().map(|node| node.config.clone()) else { return };
    if let Some(files) = Files::of(&config) {
        follow(&node, files).await;
    } else if !config.https.names.is_empty() {
        let mut https = config.https.clone();
        https.acme_root = https.acme_root.map(|root| config.input(&root));
        renew(&node, &https, &office).await;
    }
}

async fn follow(node: &Weak<Node>, mut files: Files) {
    // The certificate from startup is read once more, which is harmless.
    let mut complained = String::new();
    loop {
        let Some(node) = node.upgrade() else { return };
        match files.look() {
            Ok(None) => (),
            Ok(Some(identity)) => {
                complained.clear();
                if node.https.identity().is_none_or(|shown| *shown != identity) {
                    tracing::info!(names = ?identity.names, "there is a new certificate");
                    node.https.show(identity);
                }
            }
            Err(error) => {
                let error = format!("{error:#}");
                if complained != error {
                    tracing::error!(error, "the previous certificate stays in use");
                    complained = error;
                }
            }
        }
        drop(node);
        tokio::time::sleep(LOOK_EVERY).await;
    }
}

async fn renew(node: &Weak<Node>, https: &Https, office: &Office) {
    let mut asked: Option<Instant> = None;
    let (mut again, mut backoff) = (Instant::now(), Backoff::new(AGAIN_FIRST, AGAIN_MAX));
    loop {
        tokio::time::sleep(LOOK_EVERY).await;
        let Some(node) = node.upgrade() else { return };
        office.follow_members(&node.replica.addresses());
        if !is_due(&node.https, &https.names, unix_ms()) {
            continue;
        }
        if asked.is_none_or(|at| at.elapsed() >= ASK_EVERY) {
            asked = Some(Instant::now());
            if let Some(kept) = office.ask_others().await {
                taken(
                    office.take(kept).map_err(Into::into),
                    "got the certificate from another node",
                );
                continue;
            }
        }
        if !node.replica.status().role.leading || Instant::now() < again {
            continue;
        }
        let ordered = acme::order(https, office, &node.https).await;
        match ordered.and_then(|kept| office.take(kept).map_err(Into::into)) {
            Ok(()) => {
                backoff.reset();
                taken(Ok(()), "the authority issued a certificate");
            }
            Err(error) => {
                let pause = backoff.next_pause();
                let seconds = pause.as_secs();
                tracing::error!(%error, seconds, "no certificate by ACME; it is tried again");
                again = Instant::now() + pause;
            }
        }
    }
}

fn taken(taken: anyhow::Result<()>, what: &str) {
    match taken {
        Ok(()) => tracing::info!("{what}"),
        Err(error) => tracing::error!(%error, "{what}, which cannot be used"),
    }
}

/// Whether it is time for another certificate.
pub(super) fn is_due(shown: &Shown, names: &[String], now_ms: u64) -> bool {
    shown.identity().is_none_or(|identity| {
        let life = identity.expires_ms.saturating_sub(identity.since_ms);
        let left = identity.expires_ms.saturating_sub(now_ms);
        left < life / LAST_PART || !identity.is_for(names)
    })
}
