//! The trained bots of a node, by the content of their flow.

use std::sync::{Arc, Mutex, OnceLock, PoisonError};

use anyhow::Context as _;
use tandem_center::flow::{Flow, FlowVersion, StepName};
use tandem_dialogue::Bot;
use tokio::task::{JoinHandle, spawn_blocking};

use super::embeddings::{Embedder, Examples};

/// Beyond this, the least recently used bot is dropped. Drafts count too.
const BOTS_MAX: usize = 64;

type Key = (FlowVersion, StepName);
type Trained = Arc<OnceLock<Option<Arc<Learner>>>>;

/// A bot that reads words, and the same bot once it has learnt embeddings.
#[derive(Debug)]
pub(crate) struct Learner {
    pub(super) by_words: Arc<Bot>,
    /// With the name of the model. It is locked while the bot learns.
    taught: tokio::sync::RwLock<Option<(String, Arc<Bot>)>>,
}

impl Learner {
    /// None if the bot has not learnt this model's embeddings. It then begins to.
    pub(super) fn with_embeddings(
        self: &Arc<Self>,
        embedder: &Arc<Embedder>,
        examples: Arc<Examples>,
    ) -> Option<Arc<Bot>> {
        let taught = self.taught.try_read().ok()?.clone();
        let taught = taught.filter(|(model, _)| model == embedder.model());
        if taught.is_none() {
            drop(self.teach(Arc::clone(embedder), examples));
        }
        taught.map(|(_, bot)| bot)
    }

    /// Learns once for each model. That goes on if the caller gives up.
    pub(crate) fn teach(
        self: &Arc<Self>,
        embedder: Arc<Embedder>,
        examples: Arc<Examples>,
    ) -> JoinHandle<anyhow::Result<Arc<Bot>>> {
        let learner = Arc::clone(self);
        tokio::spawn(async move {
            let is_current = |(model, _): &(String, _)| model == embedder.model();
            if let Some((_, bot)) = learner.taught.read().await.clone().filter(is_current) {
                return Ok(bot);
            }
            let mut taught = learner.taught.write().await;
            if let Some((_, bot)) = taught.clone().filter(is_current) {
                return Ok(bot);
            }
            let bot = Arc::clone(&learner.by_words);
            let embeddings = examples.of(&embedder, bot.examples_to_embed()).await?;
            let bot = spawn_blocking(move || Arc::new(bot.with_embeddings(&embeddings))).await?;
            *taught = Some((embedder.model().to_owned(), Arc::clone(&bot)));
            Ok(bot)
        })
    }
}

/// The most recently used comes first.
#[derive(Default)]
pub(crate) struct Bots(Mutex<Vec<(Key, Trained)>>);

impl Bots {
    /// Trains a bot once, on a thread that may block. The training goes on if the caller gives up.
    pub(crate) async fn get(
        &self,
        flow: &Arc<Flow>,
        step: &StepName,
    ) -> anyhow::Result<Arc<Learner>> {
        let entry = self.entry((flow.version, Arc::clone(step)));
        let bot = match entry.get().cloned() {
            Some(bot) => bot,
            None => {
                let (flow, step) = (Arc::clone(flow), Arc::clone(step));
                let learner =
                    |bot| Arc::new(Learner { by_words: Arc::new(bot), taught: None.into() });
                let train =
                    move || entry.get_or_init(|| Bot::new(flow, &step).map(learner)).clone();
                spawn_blocking(train).await?
            }
        };
        bot.with_context(|| format!("the flow {} has no bot step {step}", flow.name))
    }

    fn entry(&self, key: Key) -> Trained {
        let mut bots = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let known = bots.iter().position(|(known, _)| *known == key);
        let entry = known.map(|at| bots.remove(at).1).unwrap_or_default();
        bots.insert(0, (key, Arc::clone(&entry)));
        bots.truncate(BOTS_MAX);
        entry
    }
}

impl std::fmt::Debug for Bots {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Bots").finish_non_exhaustive()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn drafts_do_not_displace_a_bot_that_is_in_use() {
        let bots = Bots::default();
        let entry = |version| bots.entry((FlowVersion(version), "bot".into()));
        let published = entry(0);
        for draft in 1..200 {
            entry(draft);
            assert!(Arc::ptr_eq(&published, &entry(0)));
        }
        assert_eq!(bots.0.lock().unwrap().len(), BOTS_MAX);
    }
}
