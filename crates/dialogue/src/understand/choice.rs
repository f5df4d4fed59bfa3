//! Whether a new request gets a task, an article or a choice among them.

use tandem_understanding::classifier::{LEAD, POSSIBLE, SURE};
use tandem_understanding::cues::Cues;

use crate::command::Command;
use crate::slots;
use crate::state::{Suggestion, Target};
use crate::turn::Turn;

impl Turn<'_> {
    /// `task` is the one that the sentence asks for beyond doubt, if there were no articles.
    pub(super) fn task_or_article(&mut self, task: Option<String>, cues: &Cues) -> Vec<Command> {
        let text = self.text.clone();
        let article = self.search();
        let likely = self.likely_tasks();
        let has_values = |task: &String| {
            let slots = self.bot.task(task).map_or(&[][..], |of| &of.slots);
            self.extract(&text, slots, None, None)
                .found
                .iter()
                .any(|of| of.value.is_ok() && slots::is_identifier(&slots[of.field]))
        };
        let task = task
            .or_else(|| likely.first().filter(|of| likely.len() == 1 && has_values(of)).cloned());
        let is_like_example = self.why.tasks.first().is_some_and(|of| of.score >= 2.0 * SURE);
        let has_article = article.is_some() || !self.why.articles.is_empty() && !is_like_example;
        let is_about_it = cues.declines || cues.how_to && has_article && !self.why.by_model;
        match (task, article) {
            (Some(task), _) if !is_about_it || has_values(&task) && !cues.declines => {
                self.starting(&task, &text)
            }
            (task, Some(article)) => {
                let task = task.or_else(|| likely.first().filter(|_| !cues.question).cloned());
                let offer = task
                    .filter(|_| !cues.declines)
                    .map(|of| Command::OfferTask(self.suggestion(&of)));
                [Command::Answer(article)].into_iter().chain(offer).collect()
            }
            (task, None) => vec![self.suggesting(&task.map_or(likely, |of| vec![of]), cues.how_to)],
        }
    }

    pub(super) fn likely_tasks(&self) -> Vec<String> {
        let enough = self.why.tasks.first().map_or(0.0, |best| best.score - LEAD).max(POSSIBLE);
        self.why
            .tasks
            .iter()
            .filter(|of| of.score >= enough)
            .take(2)
            .map(|of| of.task.clone())
            .collect()
    }

    /// Looks for articles, and returns the one that may be told at once.
    pub(super) fn search(&mut self) -> Option<i64> {
        let library = self.situation.library;
        self.why.articles = library.search(&self.text, self.language, self.state.article);
        let proposed = self
            .situation
            .proposal
            .and_then(|of| of.article)
            .filter(|of| library.read(*of).is_some());
        self.why.by_model |= proposed.is_some();
        proposed.or(self.why.articles.first().filter(|of| of.is_sure).map(|of| of.article))
    }

    fn suggestion(&self, task: &str) -> Suggestion {
        let title = self.bot.task(task).map(|of| self.render(&of.title)).unwrap_or_default();
        Suggestion { title, target: Target::Task(task.to_owned()) }
    }

    /// A guess is never told as an answer: the customer chooses.
    pub(super) fn suggesting(&mut self, tasks: &[String], articles_first: bool) -> Command {
        if self.situation.proposal.is_some_and(|of| *of == crate::Proposal::default()) {
            self.why.by_model = true;
            return Command::Nothing;
        }
        let articles = self
            .why
            .articles
            .iter()
            .map(|of| Suggestion { title: of.title.clone(), target: Target::Article(of.article) });
        let mut all: Vec<_> = articles.collect();
        let at = all.len().min(articles_first.into());
        all.splice(at..at, tasks.iter().map(|of| self.suggestion(of)));
        all.truncate(if self.situation.is_voice { 2 } else { 4 });
        if all.is_empty() { Command::Nothing } else { Command::Suggest(all) }
    }
}
