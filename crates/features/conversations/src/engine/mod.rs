//! Runs the dialogue engine on a node, before the log: with a trained bot, the articles and perhaps a language model.
//!
//! `written` takes the turns of conversations, and `spoken` those of calls.

pub(crate) mod cache;
pub(crate) mod library;
pub(crate) mod model;
pub(crate) mod secrets;
pub(crate) mod spoken;
pub(crate) mod written;

use std::sync::Arc;

use jiff::Timestamp;
use jiff::tz::TimeZone;
use tandem_center::flow::{BotInput, Flow, StepName, Variables};
use tandem_dialogue::{Bot, Outcome, Proposal};
use tandem_host::Host;
use tandem_settings::clock::unix_ms;

use self::library::Articles;
use crate::workers::state;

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
}

/// Takes one turn of the bot, and commits nothing.
///
/// # Errors
/// The step is no `bot` step, or the articles cannot be read. A failure of the model is no error.
pub async fn bot_turn(node: &dyn Host, request: TurnRequest) -> anyhow::Result<Outcome> {
    let bot = state(node).bots.get(&request.flow, &request.step).await?;
    let request = Arc::new(request);
    let began = std::time::Instant::now();
    let outcome = run(node, &bot, &request, None).await?;
    let micros = began.elapsed().as_micros() as u64;
    tracing::debug!(target: "tandem_bot_turn", micros, "the bot took a turn");
    if request.uses_model
        && outcome.is_unsure
        && let Some(proposal) = model::propose(node, &bot, &request, &outcome).await?
    {
        return run(node, &bot, &request, Some(proposal)).await;
    }
    Ok(outcome)
}

async fn run(
    node: &dyn Host,
    bot: &Arc<Bot>,
    request: &Arc<TurnRequest>,
    proposal: Option<Proposal>,
) -> anyhow::Result<Outcome> {
    let (bot, request, search) = (Arc::clone(bot), Arc::clone(request), Arc::clone(node.search()));
    let now = unix_ms() as i64;
    let zone = node.in_force().config.time_zone().and_then(|name| TimeZone::get(name).ok());
    let today =
        jiff::ZonedDateTime::new(Timestamp::from_millisecond(now)?, zone.unwrap_or(TimeZone::UTC))
            .date();
    node.ask_promptly(move |db| {
        Ok(Articles::new(db, &search, now).turn(&bot, &request, today, proposal.as_ref()))
    })
    .await?
}
