//! Runs the dialogue engine on a node, before the log: with a trained bot, the articles and perhaps a language model.
//!
//! `written` takes the turns of conversations, and `spoken` those of calls.

pub(crate) mod cache;
pub(crate) mod embeddings;
pub(crate) mod library;
pub(crate) mod model;
pub(crate) mod secrets;
pub(crate) mod spoken;
pub(crate) mod written;

use std::sync::Arc;
use std::time::Duration;

use jiff::Timestamp;
use jiff::tz::TimeZone;
use tandem_center::flow::{BotInput, Flow, StepName, Variables};
use tandem_dialogue::{Bot, Outcome, Proposal};
use tandem_host::Host;
use tandem_knowledge::bot::ArticleEmbeddings;
use tandem_settings::clock::unix_ms;
use tandem_understanding::embedding::Embedding;

use self::cache::Learner;
use self::library::Articles;
use crate::workers::state;

/// How long a trial waits for its bot to learn embeddings.
const TRIAL_WAITS: Duration = Duration::from_secs(10);

/// The embedding of a turn's input, and those of the articles.
type Meaning = (Embedding, Arc<ArticleEmbeddings>);

/// A turn to take.
#[derive(Clone, Debug)]
pub struct TurnRequest {
    /// A published flow or a draft.
    pub flow: Arc<Flow>,
    /// Its `bot` step.
    pub step: StepName,
    /// With the engine's state.
    pub variables: Variables,
    /// Whether the customer speaks.
    pub is_voice: bool,
    /// `en` or `zh`.
    pub language: String,
    /// What the bot reacts to.
    pub input: BotInput,
    /// Whether the caller can be sent a text message.
    pub can_sms: bool,
    /// Whether a configured language model is asked when the engine is unsure.
    pub uses_model: bool,
    /// No customer waits, so the turn waits for embeddings, and shows what customers will get.
    pub is_trial: bool,
}

/// Takes one turn of the bot, and commits nothing.
///
/// # Errors
/// The step is no `bot` step, or the articles cannot be read. A failure of the model is no error.
pub async fn bot_turn(node: &dyn Host, request: TurnRequest) -> anyhow::Result<Outcome> {
    let learner = state(node).bots.get(&request.flow, &request.step).await?;
    let request = Arc::new(request);
    let taught = taught(node, &learner, request.is_trial).await;
    let began = std::time::Instant::now();
    let (bot, meaning) = match taught {
        Some(Taught { bot, embedder, articles }) => {
            let embedding = match bot.text_to_embed(&request.input) {
                Some(text) => embedder.embed_message(text, request.is_trial).await,
                None => None,
            };
            (bot, embedding.map(|of| (of, articles)))
        }
        None => (Arc::clone(&learner.by_words), None),
    };
    let outcome = run(node, &bot, &request, (meaning.clone(), None)).await?;
    let micros = began.elapsed().as_micros() as u64;
    tracing::debug!(target: "tandem_bot_turn", micros, "the bot took a turn");
    if request.uses_model
        && outcome.is_unsure
        && let Some(proposal) = model::propose(node, &bot, &request, &outcome).await?
    {
        return run(node, &bot, &request, (meaning, Some(proposal))).await;
    }
    Ok(outcome)
}

/// A bot that knows embeddings, and what else it needs to use them.
struct Taught {
    bot: Arc<Bot>,
    embedder: Arc<embeddings::Embedder>,
    articles: Arc<ArticleEmbeddings>,
}

/// None until both the tasks and the articles have their embeddings, because their scores must be comparable.
async fn taught(node: &dyn Host, learner: &Arc<Learner>, is_trial: bool) -> Option<Taught> {
    let meanings = &state(node).meanings;
    let embedder = meanings.embedder(node.speech().current().as_deref())?;
    let articles = meanings.articles()?;
    let bot = if is_trial {
        let teaching = learner.teach(Arc::clone(&embedder), meanings.examples());
        tokio::time::timeout(TRIAL_WAITS, teaching).await.ok()?.ok()?.ok()?
    } else {
        learner.with_embeddings(&embedder, meanings.examples())?
    };
    Some(Taught { bot, embedder, articles })
}

async fn run(
    node: &dyn Host,
    bot: &Arc<Bot>,
    request: &Arc<TurnRequest>,
    (meaning, proposal): (Option<Meaning>, Option<Proposal>),
) -> anyhow::Result<Outcome> {
    let (bot, request, search) = (Arc::clone(bot), Arc::clone(request), Arc::clone(node.search()));
    let now = unix_ms() as i64;
    let zone = node.in_force().config.time_zone().and_then(|name| TimeZone::get(name).ok());
    let today =
        jiff::ZonedDateTime::new(Timestamp::from_millisecond(now)?, zone.unwrap_or(TimeZone::UTC))
            .date();
    node.ask_promptly(move |db| {
        let meaning = meaning.as_ref().map(|(own, articles)| (own, &**articles));
        let articles = Articles::new(db, &search, meaning, now);
        Ok(articles.turn(&bot, &request, today, proposal.as_ref()))
    })
    .await?
}
