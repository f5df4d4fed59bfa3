//! The step `bot` since version 6: a dialogue engine outside the log leads the conversation, and the flow's steps do the work.
//!
//! `task` is what an administrator writes, `turn` what the engine returns, and `stage` what the interpreter makes of it.

mod stage;
mod task;
mod turn;

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

pub use self::stage::BotStage;
pub use self::task::{
    ReplyStep, SavedDialogue, SavedTurn, Slot, SlotChoice, SlotKind, Task, Wording,
};
pub use self::turn::{
    BOT_LANGUAGE, BOT_STATE_BYTES_MAX, BotInput, BotTurn, Expected, TaskAttempt, TaskStatus, Then,
};
use super::{Flow, HttpMethod, Step, StepName, Variables};

/// The subject of the entries that carry a `Vec<(CallId, BotEvent)>` to the records.
pub const BOT_EVENTS: &str = "bot-events";

/// Digits of a slot. One more and the hash key still fit into the keys that a node buffers.
pub(super) const SLOT_DIGITS_MAX: u16 = 30;

/// What a flow says about its bots.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Bots {
    pub(super) steps: BTreeMap<StepName, BotStep>,
    pub(super) tasks: Vec<(String, Task)>,
    pub(super) dialogues: Vec<SavedDialogue>,
    /// Whether the file has a key or a step for bots that version 5 cannot read.
    pub(super) has_new_keys: bool,
}

/// The keys of a `bot` step that the engine reads.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct BotStep {
    pub greeting: Wording,
    /// The ids of the tasks that can start here.
    pub tasks: Vec<String>,
    /// The channel by which long answers are offered to callers.
    pub sms: Option<String>,
}

/// What reports learn of a dialogue.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum BotEvent {
    /// A turn changed an attempt, or did not understand a sentence.
    Turn {
        flow: String,
        language: String,
        attempts: Vec<TaskAttempt>,
        misunderstood: Option<String>,
    },
    /// The customer left the flow for a queue, a transfer or a call-back.
    HandedOver,
    /// The flow hung up normally.
    Finished,
    /// A step that changes something has succeeded, so the task is done even if the customer leaves now.
    CarriedOut,
}

impl Flow {
    /// The task with this id.
    #[must_use]
    pub fn task(&self, id: &str) -> Option<&Task> {
        self.tasks().find(|(known, _)| *known == id).map(|(_, task)| task)
    }

    /// All tasks with their ids, in the order of the file.
    pub fn tasks(&self) -> impl Iterator<Item = (&str, &Task)> {
        self.bots.tasks.iter().map(|(id, task)| (id.as_str(), task))
    }

    /// The dialogues that have to pass before the flow is published.
    #[must_use]
    pub fn dialogues(&self) -> &[SavedDialogue] {
        &self.bots.dialogues
    }

    /// The keys of this step, if it is a `bot`.
    #[must_use]
    pub fn bot(&self, step: &str) -> Option<BotStep> {
        self.bots.steps.get(step).cloned()
    }

    /// The language in which the flow listens to a caller; empty if it does not listen.
    #[must_use]
    pub fn spoken_language(&self, variables: &Variables) -> String {
        self.speech.as_ref().map(|speech| speech.language.render(variables)).unwrap_or_default()
    }

    /// Whether this step is a `bot` that may ask for a secret.
    #[must_use]
    pub fn has_secret_slot(&self, step: &str) -> bool {
        self.slots_at(step).any(|slot| slot.kind == SlotKind::Secret)
    }

    fn slots_at(&self, step: &str) -> impl Iterator<Item = &Slot> {
        self.tasks_at(step).flat_map(|task| &task.slots)
    }

    /// The tasks that can start at this step.
    pub(super) fn tasks_at(&self, step: &str) -> impl Iterator<Item = &Task> {
        let ids = self.bots.steps.get(step).into_iter().flat_map(|bot| &bot.tasks);
        ids.filter_map(|id| self.task(id))
    }
}

impl Step {
    /// Whether it does something that the flow cannot undo.
    #[must_use]
    pub fn changes_something(&self) -> bool {
        matches!(self, Self::Http(http) if http.method != HttpMethod::Get)
            || matches!(self, Self::Feature(step) if step.operation.changes_something())
    }
}
