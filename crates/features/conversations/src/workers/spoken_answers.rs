//! Renders the bots' lines and the published answers in the natural voice, before a caller needs them.
//!
//! Every node does this for itself from replicated data, so a replaced node catches up. What is on disk is skipped.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Weak};
use std::time::Duration;

use anyhow::Context as _;
use tandem_center::flow::{Flow, FlowName};
use tandem_dialogue::{Article, Bot, spoken_answer};
use tandem_host::Host;
use tandem_knowledge::bot::{BotAnswer, answer, sayable};
use tandem_settings::clock::unix_ms;
use tokio::time::sleep;

const LOOK_EVERY: Duration = Duration::from_secs(2);
const RETRY_AFTER: Duration = Duration::from_secs(30);

/// Further articles are rendered when a call first needs them.
const ARTICLES_MAX: usize = 500;

/// Of each article: its title, and the parts that most callers stay for.
const PARTS_MAX: usize = 4;

/// The share of `[speech] cache_mb_max`: a quarter, which leaves another to the prompts of flows.
const CACHE_DIVISOR: u64 = 4;

/// The work starts again when any of this changes.
#[derive(PartialEq, Eq)]
struct Published {
    engine: String,
    flows: BTreeMap<FlowName, Arc<str>>,
    /// The number, revision and language of each.
    articles: Vec<(i64, i64, String)>,
}

/// The worker.
pub(crate) async fn render(node: Weak<dyn Host>) {
    while node.strong_count() > 0 {
        let published = look(&node).await;
        let work = async {
            while let Some(published) = &published
                && let Err(error) = render_all(&node, published).await
            {
                tracing::warn!(
                    error = format!("{error:#}"),
                    "the bot's answers are not rendered yet"
                );
                sleep(RETRY_AFTER).await;
            }
            std::future::pending::<()>().await;
        };
        let changed = async {
            sleep(LOOK_EVERY).await;
            while node.strong_count() > 0 && look(&node).await == published {
                sleep(LOOK_EVERY).await;
            }
        };
        tokio::select! {
            () = work => (),
            () = changed => (),
        }
    }
}

/// Nothing while there is no natural voice, or the rows cannot be read. Both have their own alarms.
async fn look(node: &Weak<dyn Host>) -> Option<Published> {
    let node = node.upgrade()?;
    let engine = node.prompts().natural()?.epoch()?;
    let flows = node.read(|center| center.directory().flows.clone());
    let articles = node.ask(|db| sayable(db, unix_ms().cast_signed(), ARTICLES_MAX)).await.ok()?;
    Some(Published { engine, flows, articles })
}

async fn render_all(node: &Weak<dyn Host>, published: &Published) -> anyhow::Result<()> {
    let running = || node.upgrade().context("the node has stopped");
    let store = Arc::clone(running()?.prompts());
    let bytes_max =
        ((running()?.config().speech.cache_mb_max.get() << 20) / CACHE_DIVISOR) as usize;
    let flows = published.flows.clone();
    let lines = tokio::task::spawn_blocking(move || fixed_lines(&flows)).await?;
    let mut bytes = 0;
    let mut pieces = Vec::new();
    for (language, lines) in &lines {
        let all =
            [store.number_words(language), lines.clone(), store.rare_words(language)].concat();
        pieces.extend(all.into_iter().enumerate().map(|(rank, piece)| (rank, language, piece)));
    }
    // The languages take turns, each with its most used pieces first.
    pieces.sort();
    for (_, language, piece) in &pieces {
        if bytes < bytes_max {
            bytes += store.keep_pieces(language, piece).await?;
        }
    }
    if bytes > 0 && bytes < bytes_max {
        tracing::info!(pieces = pieces.len(), bytes, "the bot's lines are rendered");
    }
    for &(number, _, ref written_in) in &published.articles {
        for language in lines.keys() {
            if bytes >= bytes_max || !language.starts_with(written_in.as_str()) {
                continue;
            }
            let found =
                running()?.ask(move |db| answer(db, number, unix_ms().cast_signed())).await?;
            let Some(BotAnswer { revision, title, text }) = found else { continue };
            for part in
                spoken_answer(&Article { revision, title, text }, language).iter().take(PARTS_MAX)
            {
                bytes += store.keep(language, part).await?;
            }
        }
    }
    if bytes >= bytes_max {
        tracing::warn!(
            "not all of the bot's answers are rendered beforehand: raise [speech] cache_mb_max"
        );
    } else if bytes > 0 {
        tracing::info!(
            articles = published.articles.len(),
            bytes,
            "the bot's answers are rendered"
        );
    }
    Ok(())
}

/// By the languages in which bots speak. A flow that cannot be read is reported where it is loaded.
fn fixed_lines(flows: &BTreeMap<FlowName, Arc<str>>) -> BTreeMap<String, Vec<String>> {
    let mut lines = BTreeMap::<String, Vec<String>>::new();
    for flow in flows.iter().filter_map(|(name, text)| Flow::parse(name, text).ok()).map(Arc::new) {
        let fixed = flow.speech.as_ref().and_then(|speech| speech.language.as_fixed());
        let languages = fixed.map_or_else(|| vec!["en", "zh"], |language| vec![language]);
        for bot in flow.steps.keys().filter_map(|step| Bot::new(Arc::clone(&flow), step)) {
            for language in &languages {
                lines.entry((*language).to_owned()).or_default().extend(bot.fixed_lines(language));
            }
        }
    }
    for lines in lines.values_mut() {
        let mut seen = BTreeSet::new();
        lines.retain(|line| seen.insert(line.clone()));
    }
    lines
}
