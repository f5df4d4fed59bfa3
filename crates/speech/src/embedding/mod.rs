//! The sentence embedding: turns a text into a vector, so that texts of like meaning are near in any language.

pub(crate) mod convert;
mod route;
mod tokens;

use std::path::Path;
use std::sync::Arc;

use anyhow::Context as _;
use ort::session::Session;
use ort::value::Tensor;
use tandem_speech_api::{EMBEDDINGS_URGENT_MAX, Embedding};
use tokio::sync::{Mutex, Semaphore};

pub(crate) use self::route::post;
use self::tokens::Tokenizer;

/// The model's name and its graph. Their last number goes up whenever the vectors change.
pub(crate) const MODEL: &str = "paraphrase-multilingual-minilm-l12-v2-q8.1";
pub(crate) const GRAPH: &str = "embedding/minilm-1.onnx";
/// Urgent requests that run or wait, and as many long ones. More are refused.
const REQUESTS_MAX: usize = 64;

struct Model {
    tokenizer: Tokenizer,
    session: Session,
}

impl Model {
    /// Activations are rounded by their range, so in a batch each text would change the vectors of the others.
    fn embed(&mut self, index: usize, text: &str) -> anyhow::Result<Embedding> {
        let (tokens, truncated) = self.tokenizer.encode(text);
        let positions: Vec<i64> = (0..).take(tokens.len()).collect();
        let outputs = self.session.run(ort::inputs![
            "positions" => Tensor::from_array(([positions.len()], positions))?,
            "tokens" => Tensor::from_array(([tokens.len()], tokens))?,
        ])?;
        let output = outputs.get("embedding").context("the graph has no embedding")?;
        Ok(Embedding {
            index,
            embedding: output.try_extract_tensor::<f32>()?.1.to_vec(),
            truncated,
        })
    }
}

/// The model, and the order in which requests get it.
pub(crate) struct Embedder {
    /// Tokio's locks are granted in the order of asking.
    model: Arc<Mutex<Model>>,
    /// Held by the one long request that may ask for the model.
    long_turn: Mutex<()>,
    urgent_places: Semaphore,
    long_places: Semaphore,
}

#[derive(Debug, thiserror::Error)]
enum EmbedError {
    #[error("{REQUESTS_MAX} requests are waiting for the embedding; try again later")]
    Busy,
    #[error("the embedding failed: {0:#}")]
    Failed(#[from] anyhow::Error),
}

impl Embedder {
    pub(crate) fn load(models: &Path) -> anyhow::Result<Self> {
        let session = crate::runtime::open(models, GRAPH, 1)?;
        Ok(Self {
            model: Arc::new(Mutex::new(Model { tokenizer: Tokenizer::read(models)?, session })),
            long_turn: Mutex::new(()),
            urgent_places: Semaphore::new(REQUESTS_MAX),
            long_places: Semaphore::new(REQUESTS_MAX),
        })
    }

    /// An urgent request waits for one text of the long ones at most. Dropping the future stops the work after the present text.
    async fn embed(&self, texts: Vec<String>) -> Result<Vec<Embedding>, EmbedError> {
        let is_urgent = texts.len() <= EMBEDDINGS_URGENT_MAX;
        let places = if is_urgent { &self.urgent_places } else { &self.long_places };
        let _place = places.try_acquire().map_err(|_| EmbedError::Busy)?;
        let texts = texts.into_iter().enumerate();
        if is_urgent {
            return Ok(self.in_one_turn(texts.collect()).await?);
        }
        let mut embeddings = Vec::new();
        for text in texts {
            let _turn = self.long_turn.lock().await;
            embeddings.extend(self.in_one_turn(vec![text]).await?);
        }
        Ok(embeddings)
    }

    async fn in_one_turn(&self, texts: Vec<(usize, String)>) -> anyhow::Result<Vec<Embedding>> {
        let mut model = Arc::clone(&self.model).lock_owned().await;
        let mut embeddings = Vec::new();
        for (index, text) in texts {
            let embedding;
            (embedding, model) =
                tokio::task::spawn_blocking(move || (model.embed(index, &text), model)).await?;
            embeddings.push(embedding?);
        }
        Ok(embeddings)
    }
}
