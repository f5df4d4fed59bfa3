//! Learns the embeddings of the published bots' examples and of the public articles, before a customer needs them.
//!
//! Every node does this for itself, and keeps them only in memory.

use std::collections::BTreeMap;
use std::sync::{Arc, Weak};
use std::time::Duration;

use anyhow::Context as _;
use tandem_center::flow::{Flow, FlowName};
use tandem_host::Host;
use tandem_host::workers::tick;
use tandem_knowledge::bot::{ArticleEmbeddings, texts, versions};
use tandem_settings::clock::unix_ms;
use tandem_speech_text::sentences;
use tandem_understanding::embedding::Embedding;

use super::state;
use crate::engine::embeddings::Embedder;

const LOOK_EVERY: Duration = Duration::from_secs(2);

/// Its name in the alarm about speech.
const ENGINE: &str = "the sentence embedding";

/// Further articles are found by their words alone.
const ARTICLES_MAX: usize = 2_000;

/// An article is known by so many phrasings, and so many sentences of its body.
const SENTENCES_MAX: usize = 12;

/// What has been learnt from one model.
#[derive(Default)]
struct Progress {
    model: String,
    flows: BTreeMap<FlowName, Arc<str>>,
    /// The number, last change and family of each article.
    versions: Vec<(i64, i64, String)>,
    /// By number and last change.
    articles: BTreeMap<(i64, i64), Embedding>,
}

/// The worker.
pub(crate) async fn learn(node: Weak<dyn Host>) {
    let mut progress = Progress::default();
    while let Some(speech) = node.upgrade().map(|node| node.speech().clone()) {
        let meanings =
            |node: Arc<dyn Host>| state(&*node).meanings.embedder(speech.current().as_deref());
        let learnt = match node.upgrade().and_then(meanings) {
            Some(embedder) => progress.update(&node, &embedder).await,
            None => Ok(()),
        };
        speech.report(ENGINE, learnt.err().map(|error| format!("{error:#}")));
        tick(LOOK_EVERY).await;
    }
}

fn running(node: &Weak<dyn Host>) -> anyhow::Result<Arc<dyn Host>> {
    node.upgrade().context("the node has stopped")
}

impl Progress {
    async fn update(
        &mut self,
        node: &Weak<dyn Host>,
        embedder: &Arc<Embedder>,
    ) -> anyhow::Result<()> {
        if self.model != embedder.model() {
            *self = Self { model: embedder.model().to_owned(), ..Self::default() };
        }
        let flows = running(node)?.read(|center| center.directory().flows.clone());
        for (name, text) in flows.iter().filter(|(name, text)| self.flows.get(*name) != Some(text))
        {
            // A flow that cannot be read is reported where it is loaded.
            let Ok(flow) = Flow::parse(name, text).map(Arc::new) else { continue };
            for step in flow.steps.keys().filter(|step| flow.bot(step).is_some()) {
                let teaching = {
                    let node = running(node)?;
                    let state = state(&*node);
                    let bot = state.bots.get(&flow, step).await?;
                    bot.teach(Arc::clone(embedder), state.meanings.examples())
                };
                teaching.await??;
            }
        }
        self.flows = flows;
        self.update_articles(node, embedder).await
    }

    async fn update_articles(
        &mut self,
        node: &Weak<dyn Host>,
        embedder: &Embedder,
    ) -> anyhow::Result<()> {
        let now = unix_ms().cast_signed();
        let versions = running(node)?.ask(move |db| versions(db, now, ARTICLES_MAX)).await?;
        if versions == self.versions && state(&*running(node)?).meanings.articles().is_some() {
            return Ok(());
        }
        for &(number, written, _) in &versions {
            if !self.articles.contains_key(&(number, written))
                && let Some([phrasings, body]) =
                    running(node)?.ask(move |db| texts(db, number, now)).await?
            {
                let body = sentences(&body).into_iter().take(SENTENCES_MAX);
                let own = phrasings.lines().take(SENTENCES_MAX).chain(body).map(str::to_owned);
                let embeddings = embedder.embed_all(&Vec::from_iter(own)).await?;
                self.articles
                    .extend(Embedding::mean(&embeddings).map(|of| ((number, written), of)));
            }
        }
        let current =
            |(number, written, _): &(i64, i64, _)| self.articles.remove_entry(&(*number, *written));
        self.articles = versions.iter().filter_map(current).collect();
        self.versions = versions;
        state(&*running(node)?).meanings.set_articles(self.by_family());
        Ok(())
    }

    /// Translations share the mean of their embeddings, which finds them better than each one's own.
    fn by_family(&self) -> ArticleEmbeddings {
        let mut families = BTreeMap::<&str, Vec<(i64, &Embedding)>>::new();
        for (number, written, family) in &self.versions {
            let own = self.articles.get(&(*number, *written));
            families.entry(family).or_default().extend(own.map(|own| (*number, own)));
        }
        let mut all = ArticleEmbeddings::new();
        for members in families.values() {
            let mean = Embedding::mean(members.iter().map(|of| of.1));
            all.extend(members.iter().filter_map(|of| Some((of.0, mean.clone()?))));
        }
        all
    }
}
