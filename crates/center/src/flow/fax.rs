//! The step `fax`, which plays a start prompt, gives the call to a fax channel's modem, and then hangs up.

use serde::{Deserialize, Serialize};

use super::render::said;
use super::{Action, Again, Flow, Position, Say, Step, StepName, Variables};

/// The `attempt` of a position whose start prompt is over.
pub(super) const AFTER_PROMPT: u8 = 1;

/// See the module.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FaxStep {
    pub channel: String,
    pub prompts: Vec<Say>,
    /// A caller who turns out to be a fax machine comes here from any other step of the flow, and from its queue.
    pub detect: bool,
}

impl FaxStep {
    pub(super) fn is_prompting(&self, position: &Position) -> bool {
        position.attempt < AFTER_PROMPT && !self.prompts.is_empty()
    }

    pub(super) fn action(&self, position: &Position, variables: &Variables) -> Action {
        if self.is_prompting(position) {
            Action::Play { prompts: said(&self.prompts, variables), barge_in: false }
        } else {
            Action::Fax { channel: self.channel.clone() }
        }
    }
}

impl Flow {
    pub(crate) fn fax_steps(&self) -> impl Iterator<Item = (&StepName, &FaxStep)> {
        (self.steps.iter()).filter_map(|(name, step)| {
            if let Step::Fax(fax) = step { Some((name, fax)) } else { None }
        })
    }

    /// Where a fax machine goes from the step `at`. It needs no start prompt.
    pub(crate) fn on_fax_tone(&self, at: Option<&StepName>) -> Option<(Position, Action)> {
        let here = self.fax_steps().find(|(name, _)| Some(*name) == at);
        let (step, fax) = here.or_else(|| self.fax_steps().find(|(_, fax)| fax.detect))?;
        let position = Position {
            step: step.clone(),
            attempt: AFTER_PROMPT,
            again: Again::First,
            offset_ms: 0,
            answered: true,
            ahead: String::new(),
            spoken: false,
        };
        Some((position, Action::Fax { channel: fax.channel.clone() }))
    }
}
