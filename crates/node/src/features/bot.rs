//! Gives a caller's turn with the bot to the feature that runs the dialogue engine.

use std::time::Duration;

use tandem_center::flow::{BotTurn, Expected, Flow, IvrResult, Utterance};
use tandem_host::steps::BotCall;
use tokio::time::timeout;

use crate::node::Node;

/// How long a turn may take, including a language model and a text message.
const TURN_TIMEOUT: Duration = Duration::from_secs(10);

impl Node {
    /// Runs the engine. The result is a turn that the step accepts, or a failure with its reason.
    pub(crate) async fn run_bot(&self, call: &BotCall) -> IvrResult {
        match self.checked_turn(call).await {
            Ok(turn) => IvrResult::Turn(Box::new(turn)),
            Err(reason) => {
                tracing::warn!(call = %call.call, reason, "the bot is unavailable");
                IvrResult::Failed { reason }
            }
        }
    }

    async fn checked_turn(&self, call: &BotCall) -> Result<BotTurn, String> {
        let running =
            self.features.services.iter().find_map(|service| service.bot_turn(self, call));
        let running = running.ok_or("this program has no bot")?;
        let turn = timeout(TURN_TIMEOUT, running).await.map_err(|_| "the bot took too long")??;
        if !call.flow.accepts_turn(&call.step, &turn) {
            return Err("the bot's state is too large, or its step has no such exit".to_owned());
        }
        Ok(turn)
    }

    /// Hides a secret that a caller tells a bot without being asked for it, and finds what they want instead of giving one.
    pub(crate) fn screen_utterance(&self, flow: &Flow, expected: &Expected, said: &mut Utterance) {
        for service in &self.features.services {
            service.screen_utterance(flow, expected, said);
        }
    }
}
