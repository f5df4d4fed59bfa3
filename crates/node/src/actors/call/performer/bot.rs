//! A caller's turns with the bot: running the dialogue engine, and the keys between its questions.

use std::sync::Arc;

use tandem_center::flow::{BotInput, CALLER_NUMBER, Expected, Flow, IvrResult};
use tandem_host::steps::BotCall;

use super::Stage;
use crate::actors::call::State;

impl State {
    /// The answer that the bot waits for, if it does.
    pub(super) fn bot_expects(&self) -> Option<&Expected> {
        self.call.as_ref()?.in_flow()?.position.bot_expects()
    }

    /// The call's flow. It may be gone if the call has left it meanwhile.
    pub(super) fn current_flow(&self) -> Option<Arc<Flow>> {
        let place = self.call.as_ref()?.in_flow()?;
        self.node.replica.read_local(|machine| machine.center().flow(&place.flow).cloned())
    }

    /// Runs the engine. Keys that are pressed meanwhile answer its next question.
    pub(super) fn ask_bot(&mut self, seq: u32, input: &BotInput) {
        let Some(call) = self.bot_call(seq, input) else {
            return self.report(IvrResult::Failed { reason: "the flow is gone".to_owned() });
        };
        let (node, then) = (Arc::clone(&self.node), self.begin_asking(seq));
        // A panic of the engine must not leave the caller in silence.
        let running = tokio::spawn(async move { node.run_bot(&call).await });
        let failed = |_| IvrResult::Failed { reason: "the bot failed".to_owned() };
        tokio::spawn(async move { then(running.await.unwrap_or_else(failed)) });
    }

    fn bot_call(&self, seq: u32, input: &BotInput) -> Option<BotCall> {
        let (call, flow) = (self.call.as_ref()?, self.current_flow()?);
        Some(BotCall {
            call: self.id,
            seq,
            step: call.in_flow()?.position.step.clone(),
            variables: call.variables.clone(),
            language: flow.spoken_language(&call.variables),
            input: input.clone(),
            phone: self.node.phone_of(call.variables.get(CALLER_NUMBER).unwrap_or_default()),
            flow,
        })
    }

    /// Whether the bot waits for a single key. A hash key then belongs to the previous answer.
    fn wants_one_key(&self) -> bool {
        self.bot_expects().is_some_and(|expected| expected.digits.is_none())
    }

    /// Whether such a hash key would be taken for the answer now.
    pub(super) fn ignores_hash(&self) -> bool {
        self.wants_one_key()
            && self.performer.typed.is_empty()
            && !matches!(self.performer.stage, Stage::Idle)
    }

    /// Drops such a hash key from the keys that wait.
    pub(super) fn drop_leading_hash(&mut self) {
        let place = self.call.as_ref().and_then(|call| call.in_flow());
        // Keys in the position come before those that wait here.
        if self.wants_one_key() && place.is_some_and(|place| place.position.ahead.is_empty()) {
            self.performer.typed = self.performer.typed.trim_start_matches('#').to_owned();
        }
    }

    /// Whether a spoken question falls back to keys although the caller has pressed none. The bot then has to word it for keys.
    pub(super) fn bot_cannot_listen(&self) -> bool {
        self.performer.typed.is_empty()
            && self.bot_expects().is_some_and(|expected| !expected.keys_only)
    }
}
