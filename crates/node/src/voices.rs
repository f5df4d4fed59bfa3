//! Builds the node's prompt store, and keeps the prompts of its flows rendered in the natural voice.

use std::collections::BTreeSet;
use std::sync::{Arc, Weak};
use std::time::{Duration, Instant};

use tandem_audio::speech::{DiskCache, Engine, Process, PromptStore, SpeechSynthesizer};
use tandem_center::Directory;
use tandem_center::flow::{Flow, Prompt};
use tandem_settings::config::Config;
use tandem_timing::Backoff;
use tokio::time::sleep;

use crate::node::Node;
use crate::uploaded_prompts;

/// How often the flows and the engine are looked at.
const LOOK_EVERY: Duration = Duration::from_secs(1);

/// The pause before a failing engine is tried again doubles from the first value to the second. The first is short, so that
/// one text that cannot be spoken raises no alarm.
const PAUSES: (Duration, Duration) = (Duration::from_secs(2), Duration::from_secs(60));

const ENGINE: &str = "the natural voice";

/// Recorded prompts, and the engines for those that are text. Also returns the handle of the speech process, which is one of them.
pub(crate) fn prompt_store(
    config: &Config,
    fallback: Arc<dyn SpeechSynthesizer>,
) -> anyhow::Result<(Arc<PromptStore>, Process)> {
    let process = Process::default();
    let folder = config.node.data.join("speech");
    // Published prompts have half of the space to themselves.
    let bytes_max = (config.speech.cache_mb_max.get() << 20) / 2;
    let spoken = DiskCache::open(&folder, bytes_max)?;
    let published = folder.join("published");
    let fixed = DiskCache::open(&published, bytes_max)?;
    let engine = Engine::new(&config.speech.synthesizer, process.clone(), published.join("model"));
    let store = PromptStore::new(config.input(&config.prompts.directory), fallback, Some(spoken));
    let store = store.with_uploaded(uploaded_prompts::folder(&config.node.data));
    Ok((Arc::new(store.with_natural(engine, Some(fixed))), process))
}

/// The worker. It starts again when the flows or the engine change, and skips what is on disk.
pub(crate) async fn render_published(node: Weak<Node>) {
    let Some(store) = node.upgrade().map(|node| Arc::clone(&node.prompts)) else { return };
    let Some(natural) = store.natural() else { return };
    let look = || {
        let node = node.upgrade()?;
        node.speech.report(ENGINE, natural.failure());
        let directory = node.replica.read_local(|it| Arc::clone(it.center().directory()));
        Some((directory, natural.epoch()))
    };
    while let Some((directory, epoch)) = look() {
        let render = async {
            if epoch.is_some() {
                keep_rendered(&store, Arc::clone(&directory)).await;
            }
            std::future::pending::<()>().await;
        };
        let changed = async {
            while look().is_some_and(|now| Arc::ptr_eq(&now.0, &directory) && now.1 == epoch) {
                sleep(LOOK_EVERY).await;
            }
        };
        tokio::select! {
            () = render => (),
            () = changed => (),
        }
    }
}

async fn keep_rendered(store: &PromptStore, directory: Arc<Directory>) {
    let Ok(prompts) = tokio::task::spawn_blocking(move || fixed_texts(&directory)).await else {
        return;
    };
    let fails = || store.natural().is_some_and(|natural| natural.failure().is_some());
    let mut backoff = Backoff::new(PAUSES.0, PAUSES.1);
    loop {
        let began = Instant::now();
        match store.warm(prompts.iter().cloned()).await {
            0 => {
                tracing::info!(prompts = prompts.len(), took = ?began.elapsed(), "the flows' prompts are rendered");
            }
            missing => tracing::warn!(
                missing,
                "sentences of the flows are not rendered in the natural voice"
            ),
        }
        while !fails() {
            backoff.reset();
            sleep(LOOK_EVERY).await;
        }
        sleep(backoff.next_pause()).await;
    }
}

/// What a caller is told before a question is repeated over background talk.
pub(crate) fn noise_notice(language: &str) -> Option<Prompt> {
    let text = if language.starts_with("zh") {
        "您那边有些吵。请大声一点，或使用按键。"
    } else {
        "It is noisy on your side. Please speak up, or use the keys."
    };
    Prompt::text(language.to_owned(), text)
}

/// A flow that cannot be read is reported where it is loaded.
fn fixed_texts(directory: &Directory) -> BTreeSet<Prompt> {
    let flows = directory.flows.iter().filter_map(|(name, text)| Flow::parse(name, text).ok());
    flows
        .flat_map(|flow| {
            let languages = match flow.speech.as_ref().map(|speech| speech.language.as_fixed()) {
                Some(Some(language)) => vec![language],
                Some(None) => vec!["en", "zh"],
                None => Vec::new(),
            };
            let notices: Vec<_> = languages.into_iter().filter_map(noise_notice).collect();
            flow.fixed_prompts().into_iter().chain(notices)
        })
        .filter(|prompt| matches!(prompt, Prompt::Text { .. }))
        .collect()
}
