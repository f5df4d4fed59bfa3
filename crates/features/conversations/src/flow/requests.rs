//! The steps of a conversation's flow that a feature or a node has to answer.

use tandem_center::flow::{FeatureRequest, Operation};
use tandem_store::json;
use tandem_store::outbox::{BEFORE_ALL, QUICK_PARTNER};

use super::FlowRun;
use crate::delivery::{self, OutboxTask};
use crate::update::{ConversationUpdate, Step};

impl FlowRun<'_, '_> {
    pub(super) fn asks_feature(&mut self, request: FeatureRequest) -> Step {
        let is_version_4 = !self.has_intents;
        match request.operation {
            Operation::ASK | Operation::BOT if !self.may_speak => return self.enqueue(),
            Operation::ASK => self.line(request.argument("text")),
            Operation::BOT => self.bot_begins(request.argument("text"))?,
            _ => {
                self.sends_for(true, |number, step| match is_version_4 {
                    true => OutboxTask::Ask { number, step, request: request.for_version_4() },
                    false => OutboxTask::Feature { number, step, request },
                })?;
            }
        }
        self.speak()
    }

    /// Has a node find something out.
    pub(crate) fn sends_for(
        &mut self,
        repeats: bool,
        task: impl FnOnce(i64, u32) -> OutboxTask,
    ) -> Step {
        let ConversationUpdate { tx, it, lifecycle, .. } = &mut *self.work;
        (lifecycle.step, lifecycle.may_speak) = (lifecycle.step + 1, self.may_speak);
        let task = task(it.number, lifecycle.step);
        let about = (it.number, &*lifecycle.step.to_string());
        let mut partner = delivery::OUTBOX_TASKS.to_owned();
        if let Some(dialogue) = &mut lifecycle.dialogue {
            dialogue.is_busy = true;
            if matches!(task, OutboxTask::Turn { .. } | OutboxTask::Feature { .. }) {
                partner.insert_str(0, QUICK_PARTNER);
            }
            // A partner's deliveries go in order. A turn must not wait for the report of the last one, whose node may be lost.
            partner.push_str(about.1);
        }
        tx.enqueue_at(BEFORE_ALL, about, (&partner, repeats), &json(&task))?;
        Ok(())
    }
}
