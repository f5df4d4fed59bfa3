//! A part of a sentence that dismisses, postpones or denies a task. The rest is read without it.

use tandem_center::flow::{SlotKind, Task};
use tandem_understanding::classifier::{POSSIBLE, SURE};
use tandem_understanding::cues::{Cues, Part, parts};

use super::details::{ASKING, weight_besides};
use super::whole::{RANKED_MAX, joined};
use crate::command::Command;
use crate::state::Pending;
use crate::text::weight;
use crate::turn::Turn;

/// The weight of an example that is only a task's name, such as "stocks".
const NAME_WEIGHT_MAX: usize = 3;

struct Dismissal<'p> {
    part: &'p Part<'p>,
    task: String,
    is_sure: bool,
    /// Whether the part has the task's name and nothing else.
    is_named: bool,
}

impl Turn<'_> {
    /// Speech has no comma in "skip the weather stocks please".
    pub(super) fn cut_after_dismissed_name(&self, all: &mut Vec<Part<'_>>) {
        let [part] = &all[..] else { return };
        let Some(matter) = part.dismisses else { return };
        let own = matter.strip_prefix("the ").or(matter.strip_prefix("my ")).unwrap_or(matter);
        let named = self.bot.tasks().find_map(|(id, task)| {
            let mut names = task.examples.iter().filter(|of| weight(of) <= NAME_WEIGHT_MAX);
            Some((id, names.find_map(|name| own.strip_prefix(name.as_str()))?))
        });
        let asks_for_other = |(id, rest): &(&str, &str)| {
            weight(rest) > 1 && self.task_of(rest).is_some_and(|of| of != *id)
        };
        let Some((_, rest)) = named.filter(asks_for_other) else { return };
        let Some(at) = part.whole.rfind(rest) else { return };
        let (first, second) = part.whole.split_at(at);
        *all = [first, second].iter().flat_map(|of| parts(of, self.situation.is_voice)).collect();
    }

    /// An urgent task is denied only as its hazard is.
    fn dismissal<'p>(&self, part: &'p Part<'p>) -> Option<Dismissal<'p>> {
        let matter = part.dismisses.filter(|_| !part.is_question)?;
        let best = self.rank(matter).into_iter().next().filter(|of| of.score >= POSSIBLE)?;
        let task = self.bot.task(&best.task).filter(|of| !of.urgent)?;
        let is_named = weight_besides(matter, task, ASKING) == 0;
        let tells_faults = task.confirm && task.slots.iter().any(|of| of.kind == SlotKind::Text);
        let describes = task.examples.iter().any(|of| of.contains(part.text))
            || part.may_describe && tells_faults && !is_named;
        // "Not that card" corrects a detail of the open task.
        let corrects = self.current().is_some_and(|(frame, task)| {
            let extracted = self.extract(part.text, &task.slots, Some(frame), None);
            frame.task == best.task && part.may_describe
                || extracted.named.len() + extracted.found.len() > 0
        });
        let is_sure = best.score >= SURE;
        (!describes && !corrects).then_some(Dismissal { part, task: best.task, is_sure, is_named })
    }

    fn has_value(&self, text: &str, task: &Task) -> bool {
        !self.extract(text, &task.slots, None, None).found.is_empty()
    }

    /// Nothing if no part dismisses a task.
    pub(super) fn without_dismissed(
        &mut self,
        all: &[Part<'_>],
        cues: &Cues,
        digits: Option<&str>,
    ) -> Option<Vec<Command>> {
        let dismissing = all.iter().filter(|of| of.dismisses.is_some()).take(RANKED_MAX);
        let mut gone: Vec<_> = dismissing.filter_map(|of| self.dismissal(of)).collect();
        let first = gone.first()?;
        let task = self.bot.task(&first.task)?;
        let text = joined(all.iter().filter(|part| gone.iter().all(|of| of.part != *part)));
        let best = self.rank(&text).into_iter().next().filter(|of| of.score >= POSSIBLE);
        let is_same = best.as_ref().is_some_and(|best| gone.iter().any(|of| of.task == best.task));
        let is_sure = best.is_some_and(|of| of.score >= SURE);
        // 卡没丢，不用挂失 declines. "Stop overcharging me, I want my money back" does not.
        if is_same && task.confirm && (!first.is_named || first.part == &all[0]) {
            let cues =
                Cues { declines: cues.declines && (first.is_named || !is_sure), ..cues.clone() };
            return Some(self.understand_matters(all, &cues, digits));
        }
        // "Not the weather in Beijing, Shanghai" only corrects a detail.
        if !is_sure
            && (!first.is_sure
                || self.has_value(&text, task)
                || self.is_story_asked() && !first.is_named)
        {
            return None;
        }
        gone.retain(|_| !is_same || task.confirm);
        let is_cancelled =
            self.current().is_some_and(|(open, _)| gone.iter().any(|of| of.task == open.task));
        self.deny(gone.into_iter().map(|of| of.task).collect());
        if is_cancelled && !is_sure {
            return Some(vec![Command::Cancel]);
        }
        if Cues::of(&text, self.situation.is_voice).rest.is_empty() {
            let is_offered = matches!(self.state.pending, Pending::Offer(_) | Pending::Start(_));
            return Some(vec![if is_offered { Command::No } else { Command::Greeting }]);
        }
        Some(self.understand_rest(&text, is_cancelled, digits))
    }

    /// What follows a cancellation is a new request, and no answer to the cancelled task.
    fn understand_rest(
        &mut self,
        text: &str,
        is_cancelled: bool,
        digits: Option<&str>,
    ) -> Vec<Command> {
        let open = self.state.stack.pop_if(|_| is_cancelled);
        let pending = is_cancelled.then(|| std::mem::take(&mut self.state.pending));
        let parts = parts(text, self.situation.is_voice);
        let (commands, ranked) = self.reading(text, |turn, cues| {
            (turn.understand_matters(&parts, cues, digits), turn.why.tasks.clone())
        });
        self.why.tasks = ranked;
        self.state.stack.extend(open);
        if let Some(pending) = pending {
            self.state.pending = pending;
        }
        is_cancelled.then_some(Command::Cancel).into_iter().chain(commands).collect()
    }
}
