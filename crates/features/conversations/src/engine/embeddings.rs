//! Asks the speech process for sentence embeddings, and remembers those of the centre's own texts.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use anyhow::{Context as _, anyhow};
use tandem_audio::speech::Endpoint;
use tandem_knowledge::bot::ArticleEmbeddings;
use tandem_outgoing::{Refusal, describe};
use tandem_settings::config::types::Secret;
use tandem_speech_api::{EMBEDDINGS_MAX, EMBEDDINGS_PATH, Embed, Embeddings, Texts};
use tandem_understanding::embedding::Embedding;

use crate::update::cut;

/// After this, a turn goes on by the customer's words alone.
const TURN_TIMEOUT: Duration = Duration::from_millis(250);
const TRAINING_TIMEOUT: Duration = Duration::from_secs(60);

/// The model reads less than this of a text.
const CHARACTERS_MAX: usize = 1_000;

/// With more examples, about 15 MB, all are forgotten. Only the next edit of a flow needs them.
const KNOWN_MAX: usize = 10_000;

/// One model in one speech process.
#[derive(Debug)]
pub(crate) struct Embedder {
    model: String,
    url: String,
    token: Secret,
    client: reqwest::Client,
}

/// What a node has learnt from one model.
#[derive(Debug, Default)]
struct Learnt {
    embedder: Option<Arc<Embedder>>,
    examples: Arc<Examples>,
    /// None until all have been read once.
    articles: Option<Arc<ArticleEmbeddings>>,
}

/// The embeddings of tasks' examples.
#[derive(Debug, Default)]
pub(crate) struct Examples(tokio::sync::Mutex<HashMap<String, Embedding>>);

/// A node's access to embeddings.
#[derive(Debug, Default)]
pub(crate) struct Meanings(Mutex<Learnt>);

impl Meanings {
    /// None while the speech process is away or has no embedding. What was learnt outlasts its restart.
    pub(crate) fn embedder(&self, endpoint: Option<&Endpoint>) -> Option<Arc<Embedder>> {
        let (endpoint, mut learnt) = (endpoint?, self.lock());
        let model = endpoint.status.embedding_model.clone()?;
        let (url, token) = (format!("{}{EMBEDDINGS_PATH}", endpoint.url), endpoint.token.reveal());
        if learnt.embedder.as_ref().is_some_and(|known| known.model != model) {
            *learnt = Learnt::default();
        }
        if learnt
            .embedder
            .as_ref()
            .is_none_or(|known| known.url != url || known.token.reveal() != token)
        {
            let client = tandem_outgoing::client(TRAINING_TIMEOUT).build().ok()?;
            let token = endpoint.token.clone();
            learnt.embedder = Some(Arc::new(Embedder { model, url, token, client }));
        }
        learnt.embedder.clone()
    }

    pub(crate) fn examples(&self) -> Arc<Examples> {
        Arc::clone(&self.lock().examples)
    }

    pub(crate) fn articles(&self) -> Option<Arc<ArticleEmbeddings>> {
        self.lock().articles.clone()
    }

    pub(crate) fn set_articles(&self, articles: ArticleEmbeddings) {
        self.lock().articles = Some(Arc::new(articles));
    }

    fn lock(&self) -> MutexGuard<'_, Learnt> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Examples {
    /// Asks only for those that are new.
    pub(super) async fn of(
        &self,
        embedder: &Embedder,
        texts: Vec<String>,
    ) -> anyhow::Result<HashMap<String, Embedding>> {
        let mut known = self.0.lock().await;
        if known.len() > KNOWN_MAX {
            known.clear();
        }
        let new: Vec<_> = texts.iter().filter(|of| !known.contains_key(*of)).cloned().collect();
        let embeddings = embedder.embed_all(&new).await?;
        known.extend(new.into_iter().zip(embeddings));
        Ok(texts.into_iter().filter_map(|of| known.get(&of).cloned().map(|it| (of, it))).collect())
    }
}

impl Embedder {
    /// A customer's message, which is not remembered. None if the answer is late or wrong.
    pub(super) async fn embed_message(&self, text: String, is_patient: bool) -> Option<Embedding> {
        let timeout = if is_patient { TRAINING_TIMEOUT } else { TURN_TIMEOUT };
        let embedded = self.request(&[text], timeout).await.inspect_err(|error| {
            tracing::warn!(%error, "the bot reads a message without its embedding");
        });
        embedded.ok()?.pop()
    }

    pub(crate) async fn embed_all(&self, texts: &[String]) -> anyhow::Result<Vec<Embedding>> {
        let mut all = Vec::new();
        for some in texts.chunks(EMBEDDINGS_MAX) {
            all.extend(self.request(some, TRAINING_TIMEOUT).await?);
        }
        Ok(all)
    }

    pub(crate) fn model(&self) -> &str {
        &self.model
    }

    async fn request(&self, texts: &[String], timeout: Duration) -> anyhow::Result<Vec<Embedding>> {
        let failed = |error: reqwest::Error| anyhow!(describe(&error));
        let input = Texts::Many(texts.iter().map(|of| cut(of, CHARACTERS_MAX)).collect());
        let request = self.client.post(&self.url).bearer_auth(self.token.reveal()).timeout(timeout);
        let response = request.json(&Embed { input }).send().await.map_err(failed)?;
        if !response.status().is_success() {
            return Err(Refusal::read(response).await.into());
        }
        let Embeddings { data, .. } = response.json().await.map_err(failed)?;
        let all: Vec<_> = data.iter().filter_map(|of| Embedding::new(&of.embedding)).collect();
        (all.len() == texts.len()).then_some(all).context("some embeddings are missing")
    }
}
