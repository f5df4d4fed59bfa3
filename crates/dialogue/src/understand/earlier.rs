//! Sentences about a request that was made before. They have the words of the task that makes a new one, and must not start it.

use tandem_center::flow::{SlotKind, Task};
use tandem_understanding::cues::{AskingAfter, Cues, asks_after, names_progress};

use crate::command::Command;
use crate::slots;
use crate::turn::Turn;

/// Words that take a request back, or ask for the opposite of a task.
const UNDOING: &str = "cancel my booking|cancel my repair|cancel the repair|cancel my complaint|cancel the complaint|withdraw my|\
    取消刚才|取消之前|取消报修|取消投诉|取消预约|撤销|撤回|\
    unblock|unfreeze|unlock my|reactivate|to thank|to praise|compliment|解除|解挂|解冻|取消挂失|表扬|要感谢|想感谢";

/// Beginnings that call something off, and the verbs by which a task's examples would say so too.
const CALLING_OFF: &str = "cancel my |cancel our |please cancel |i want to cancel |取消我|取消今|取消明|取消后|取消周|取消下|我要取消|我想取消|帮我取消";
const CANCELLING: [&str; 2] = ["cancel", "取消"];

/// Whether a task's title or keywords, or a fifth of its examples, speak of progress.
fn tells_progress(task: &Task) -> bool {
    let mut names = slots::all_languages(&task.title).chain(task.keywords.iter().cloned());
    let examples = task.examples.iter().filter(|of| names_progress(of)).count();
    names.any(|of| names_progress(&of)) || 5 * examples > task.examples.len()
}

impl Turn<'_> {
    /// Of the tasks that tell how far a request is, the nearest to the sentence.
    pub(super) fn progress_task(&self) -> Option<String> {
        let ranked = self.why.tasks.iter().map(|of| &*of.task);
        let mut all = ranked.chain(self.bot.tasks().map(|of| of.0));
        all.find(|id| self.bot.task(id).is_some_and(tells_progress)).map(str::to_owned)
    }

    pub(super) fn makes_new(&self, task: &str) -> bool {
        self.bot.task(task).is_some_and(|of| of.confirm && !of.urgent && !tells_progress(of))
    }

    fn nearest_task(&mut self) -> Option<String> {
        self.sure_task().or_else(|| self.likely_tasks().into_iter().next())
    }

    /// "Cancel my repair".
    pub(super) fn is_about_earlier_request(&mut self) -> bool {
        let task = self.nearest_task().and_then(|of| self.bot.task(&of));
        let Some(task) = task.filter(|of| of.confirm) else { return false };
        let (text, examples) = (self.text.to_lowercase(), task.examples.join("|").to_lowercase());
        let calls_off = CALLING_OFF.split('|').any(|of| text.starts_with(of));
        calls_off && !CANCELLING.iter().any(|of| examples.contains(of))
            || UNDOING.split('|').any(|of| text.contains(of) && !examples.contains(of))
    }

    /// "How is repair 1001 going?" gets the task for progress, or else an article or a person.
    pub(super) fn asking_after(&mut self, cues: &Cues) -> Option<Vec<Command>> {
        let how = asks_after(&self.text, self.situation.is_voice)?;
        let (nearest, progress) = (self.nearest_task(), self.progress_task());
        let is_sure = self.sure_task().is_some();
        let new = nearest.as_ref().filter(|of| self.makes_new(of)).and_then(|of| self.bot.task(of));
        // "Return order 1001" gives the task the number that it needs.
        let takes_number = |task: &Task| {
            let found = self.extract(&self.text, &task.slots, None, None).found;
            found.iter().any(|of| of.is_named && task.slots[of.field].kind == SlotKind::Number)
        };
        let is_example =
            self.why.tasks.first().is_some_and(|of| of.is_example && of.example == self.text);
        if new.is_some_and(|of| is_example || takes_number(of) && !cues.question) {
            return None;
        }
        let ids = self.bot.tasks().map(|of| of.0).filter(|of| self.makes_new(of));
        self.deny(ids.map(str::to_owned).collect());
        let open = self.state.stack.last().map(|of| of.task.clone());
        // What is said in a task is mostly about that task: "I reported it before, and nobody came".
        let is_for_open_task = open.is_some()
            && (open == progress
                || how == AskingAfter::Words
                    && (new.is_none()
                        || nearest == open
                        || self.asked_slot().is_some_and(slots::is_free)));
        let is_answer = new.is_none() && (cues.yes || cues.no);
        let is_other_task =
            new.is_none() && (is_sure || nearest != progress && how == AskingAfter::Words);
        if is_for_open_task || is_answer || is_other_task || new.is_none() && progress.is_none() {
            return None;
        }
        self.keep_question();
        let wants_article =
            progress.is_none() || cues.how_to && new.is_none() && how == AskingAfter::Words;
        let article = wants_article.then(|| self.search()).flatten().map(Command::Answer);
        let cancel = open
            .filter(|of| Some(of) == nearest.as_ref() && self.has_no_values())
            .map(|_| Command::Cancel);
        Some(match (article, progress) {
            (Some(answer), _) => vec![answer],
            (None, Some(task)) => {
                cancel.into_iter().chain(self.starting(&task, &self.text)).collect()
            }
            (None, None) => vec![Command::Person],
        })
    }

    fn has_no_values(&self) -> bool {
        self.current().is_some_and(|(_, task)| self.asked_slot() == task.slots.first())
    }
}
