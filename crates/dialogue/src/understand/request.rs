//! A sentence while no task is open: a task, a follow-up to the last one, or a question.

use tandem_center::flow::SlotKind;
use tandem_understanding::cues::{Cues, mentions};

use super::{clear_winner, details};
use crate::command::Command;
use crate::slots;
use crate::state::{Pending, Suggestion, Target};
use crate::text::{bare, weight};
use crate::turn::Turn;

/// The weight that a follow-up may have besides its value, as "and what about" has.
pub(super) const SHORT: usize = 8;

impl Turn<'_> {
    pub(super) fn understand_request(&mut self, cues: &Cues) -> Vec<Command> {
        let task = self.sure_task();
        if let Some(commands) = self
            .following_up(cues, task.as_deref())
            .or_else(|| self.answering(cues, task.as_deref()))
        {
            return commands;
        }
        self.keep_question();
        if self.is_about_earlier_request() {
            let otherwise =
                if self.has_just_submitted() { Command::TooLate } else { Command::Person };
            return vec![
                self.search().filter(|_| cues.question).map_or(otherwise, Command::Answer),
            ];
        }
        self.task_or_article(task, cues)
    }

    pub(super) fn task_of(&self, text: &str) -> Option<String> {
        clear_winner(&self.rank(text))
    }

    /// "And in Shanghai?" repeats the last task with a new value.
    fn following_up(&self, cues: &Cues, sure: Option<&str>) -> Option<Vec<Command>> {
        let last = self
            .state
            .done
            .last()
            .filter(|of| self.state.article.is_none() && self.bot.allows(&of.task))?;
        let task = self.bot.task(&last.task)?;
        let (offered, is_same) = (self.offered_slot(), sure == Some(&last.task));
        let extracted =
            self.extract(&self.text, &task.slots, Some(last), offered.filter(|_| sure.is_none()));
        if self.has_just_submitted() {
            let corrects =
                (cues.correction || cues.no) && extracted.found.len() + extracted.named.len() > 0;
            return (corrects || cues.cancel && is_same).then(|| vec![Command::TooLate]);
        }
        if sure.is_some() && !is_same {
            return None;
        }
        let mut values: Vec<_> =
            extracted.found.iter().map(|of| details::command(&task.slots[of.field], of)).collect();
        let is_short = weight(&Cues::of(&extracted.rest, false).rest) <= SHORT;
        if values.is_empty()
            && cues.more
            && !cues.no
            && !cues.declines
            && (is_short || is_same)
            && self.offers_more()
        {
            return Some(vec![Command::More]);
        }
        let is_bare_answer =
            values.is_empty() && !(cues.question || cues.no || cues.yes || cues.declines);
        if let Some(slot) = offered.filter(|of| slots::is_free(of) && is_bare_answer) {
            values.push(Command::Set(slot.name.clone(), bare(&cues.rest).to_owned()));
        }
        // A whole request inherits nothing, unless it refers back.
        let refers_back = !is_same || weight(&extracted.rest) <= 4;
        (!values.is_empty() && is_short && refers_back)
            .then(|| [vec![Command::Again], values].concat())
    }

    /// A choice, a yes or a no in more words than the cue.
    pub(super) fn answering(&self, cues: &Cues, sure: Option<&str>) -> Option<Vec<Command>> {
        let pending = &self.state.pending;
        if let Pending::Which(all) = pending {
            let is_named = |of: &&Suggestion| {
                matches!(&of.target, Target::Task(task) if Some(&**task) == sure)
                    || mentions(&of.title, bare(&cues.rest), self.situation.is_voice)
            };
            if let [one] = all.iter().filter(is_named).collect::<Vec<_>>()[..]
                && !cues.no
                && !cues.declines
            {
                return Some(self.with_details(one.command()));
            }
        }
        let is_closed = match pending {
            Pending::Which(all) => all.len() == 1 && sure.is_none(),
            Pending::Start(task) => {
                sure.is_none_or(|of| task.target == Target::Task(of.to_owned()))
            }
            Pending::Offer(_) => sure.is_none_or(|sure| {
                self.offered_slot().is_none()
                    && self.state.done.last().is_some_and(|of| of.task == sure)
            }),
            Pending::Sms(_) | Pending::ReadOn(..) => sure.is_none(),
            Pending::Request(_)
            | Pending::AnythingElse
            | Pending::Rephrase
            | Pending::Slot(_)
            | Pending::Confirmation
            | Pending::Change
            | Pending::Danger(_)
            | Pending::Helped(_) => false,
        };
        if !is_closed || cues.question || weight(&cues.rest) > SHORT + 2 {
            return None;
        }
        if cues.no || cues.declines {
            return (!matches!(pending, Pending::Which(_))).then(|| vec![Command::No]);
        }
        let agreement = self.agreement();
        (cues.yes || self.is_choice_of(&agreement, cues)).then(|| self.with_details(agreement))
    }

    /// "Do you want the news?" "Traffic." The whole answer is a choice of the suggested task, and so agrees.
    fn is_choice_of(&self, agreement: &Command, cues: &Cues) -> bool {
        let Command::Start(task) = agreement else { return false };
        let slots = self.bot.task(task).map_or(&[][..], |of| &of.slots);
        let extracted = self.extract(&cues.rest, slots, None, None);
        extracted.found.iter().any(|of| slots[of.field].kind == SlotKind::Choice)
            && bare(&extracted.rest).is_empty()
    }

    /// A choice, with the details of this sentence too.
    fn with_details(&self, command: Command) -> Vec<Command> {
        let now = if let Command::Start(task) = &command {
            self.starting(task, &self.text)
        } else {
            Vec::new()
        };
        self.chosen(command).into_iter().chain(now.into_iter().skip(1)).collect()
    }
}
