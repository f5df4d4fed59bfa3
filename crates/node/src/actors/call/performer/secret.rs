//! Keeps a caller's secret input out of the log: the answer itself, and keys that are pressed before its question.

use std::sync::Arc;

use tandem_center::flow::{Flow, IvrResult, Position, StreamRequest};
use tandem_host::steps::UNUSABLE;

use super::Stage;
use crate::actors::call::State;
use crate::speech::bot::Bot;

impl State {
    /// Looks up the step of the action that begins. False if its flow is gone, because the call has left it meanwhile.
    pub(super) fn find_secret_step(&mut self) -> bool {
        let Some(place) = self.call.as_ref().and_then(|call| call.in_flow()) else { return false };
        let Some(mut flow) = self.current_flow() else { return false };
        if flow.suspected_secrets().next().is_some() {
            flow = Arc::new(Flow::clone(&flow).in_version(self.node.version()));
        }
        let has_secrets = flow.has_secrets();
        let step = has_secrets.then(|| SecretFlowStep { flow, position: place.position.clone() });
        let before = std::mem::replace(&mut self.performer.secret, step);
        if before.is_some() && !has_secrets {
            self.performer.typed.clear();
        }
        true
    }

    /// The result of the action, as the log may have it.
    pub(super) fn conceal(&self, mut result: IvrResult) -> IvrResult {
        let Some(SecretFlowStep { flow, position }) = &self.performer.secret else { return result };
        let seal = |input: &str| self.node.as_host().seal_input(&self.id.to_string(), input);
        let is_misplaced = |digits: &str| flow.is_misplaced_secret(position, digits.len());
        if matches!(&result, IvrResult::Digits { digits } if is_misplaced(digits))
            || matches!(&result, IvrResult::Heard(said) if said.digits.as_deref().is_some_and(is_misplaced) && said.phrase.is_none())
        {
            // Too short for the step, and a request to repeat for a bot. So both ask again.
            return IvrResult::Digits { digits: "*".to_owned() };
        }
        let expected = position.bot_expects().cloned().unwrap_or_default();
        if let IvrResult::Heard(said) = &mut result
            && flow.has_secret_slot(&position.step)
        {
            self.node.screen_utterance(flow, &expected, said);
        }
        if expected.is_secret {
            return expected.conceal(result, seal);
        }
        flow.conceal(&position.step, result, seal)
    }

    pub(super) fn connect_bot(&mut self, seq: u32, mut request: StreamRequest, resumes: bool) {
        self.performer.typed.clear();
        if self
            .node
            .as_host()
            .reveal_inputs(&self.id.to_string(), request.parameters.values_mut())
            .is_none()
        {
            return self.report(IvrResult::Failed { reason: UNUSABLE.to_owned() });
        }
        let then = self.begin_asking(seq);
        self.performer.stage = Stage::Streaming(Bot::connect(self.id, request, resumes, then));
    }
}

/// A step of a flow that takes secret input somewhere.
#[derive(Debug)]
pub(super) struct SecretFlowStep {
    flow: Arc<Flow>,
    position: Position,
}

impl super::Performer {
    pub(super) fn is_secret(&self) -> bool {
        self.secret.as_ref().is_some_and(|step| step.flow.asks_secret(&step.position))
    }

    /// Whether the keys that wait may be part of a secret. While a step collects, they are all its own.
    pub(super) fn may_hold_secret(&self) -> bool {
        let is_ahead = !matches!(self.stage, Stage::Collecting { digits } if digits.max > 0);
        self.is_secret()
            || is_ahead
                && self
                    .secret
                    .as_ref()
                    .is_some_and(|step| step.flow.leads_to_secret(&step.position.step))
    }

    /// The keys that have interrupted a prompt, unless they have to stay here for a later step. Those skip each prompt once, so
    /// that a loop of prompts does not spin.
    pub(super) fn take_interruption(&mut self) -> String {
        let Some(step) = self.secret.as_ref().filter(|_| self.may_hold_secret()) else {
            return std::mem::take(&mut self.typed);
        };
        if self.typed.is_empty() || !self.skipped.insert(step.position.step.clone()) {
            self.typed.clear();
            self.skipped.clear();
        }
        String::new()
    }
}
