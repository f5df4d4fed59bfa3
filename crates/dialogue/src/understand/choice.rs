//! Whether a new request gets a task, an article or a choice among them.
//!
//! Tasks and articles have scores on one scale, and "none of them" has a fixed one. A softmax turns these into odds. The classifier
//! decides among tasks and the library among articles, but neither's favourite is taken at once without good odds against the rest.
//! The constants were chosen on the tuning questions: docs/reference/benchmarks.md.

use tandem_center::flow::SlotKind;
use tandem_understanding::classifier::{LEAD, POSSIBLE, SURE};
use tandem_understanding::cues::{Cues, mentions};
use tandem_understanding::subjects::{Mention, Subjects};

use crate::command::Command;
use crate::slots;
use crate::state::{Suggestion, Target};
use crate::text::weight;
use crate::turn::Turn;

/// The score of "none of them", and how fast odds grow with a score.
const NONE: f32 = 0.3;
const STEEPNESS: f32 = 8.0;

/// The share of the odds from which a task is started, an article is told, and either is suggested. A wrong task costs less
/// than a wrong answer, because it begins with a question.
const STARTS: f32 = 0.6;
const ANSWERS: f32 = 0.7;
const SUGGESTS: f32 = 0.02;

/// What a rival's odds count if the article explains the task, and an article's if the sentence is a question.
const SAME_MATTER: f32 = 0.2;
const QUESTION: f32 = 10.0;

/// An article explains a task if its title has this score for it.
const EXPLAINS: f32 = 0.55;

/// What a score loses if a short sentence is about a subject that no task or article names, and the weight of such a sentence.
const OTHER_SUBJECT: f32 = 1.3;
const SHORT_SENTENCE: f32 = 13.0;

/// Words that ask what something costs.
const PRICE: &str = "cost|fee|price|多少钱|费用|手续费|违约金";

/// A task or an article, with its odds against "none of them".
struct Candidate {
    suggestion: Suggestion,
    odds: f32,
}

impl Turn<'_> {
    /// `task` is the one that the sentence asks for beyond doubt, if there were no articles.
    pub(super) fn task_or_article(&mut self, task: Option<String>, cues: &Cues) -> Vec<Command> {
        let (article, likely) = (self.search(), self.likely_tasks());
        let task = task.or_else(|| {
            likely.first().filter(|of| likely.len() == 1 && self.identifies(of)).cloned()
        });
        let tasks = task.clone().map_or_else(|| likely.clone(), |of| vec![of]);
        // "I lost my card at the hotel" deserves a question, but never "I don't understand".
        let candidates = self.candidates(&tasks, Mention::Circumstance);
        let is_certain = self.why.by_model;
        let task = task.filter(|of| {
            is_certain
                || self.is_named(of)
                || self.share(&candidates, &Target::Task(of.clone()), cues) >= STARTS
        });
        let article = article.filter(|of| {
            is_certain || self.share(&candidates, &Target::Article(*of), cues) >= ANSWERS
        });
        let is_like_example = self.why.tasks.first().is_some_and(|of| of.score >= 2.0 * SURE);
        let has_article = article.is_some() || !self.why.articles.is_empty() && !is_like_example;
        let is_about_it = cues.declines
            || !is_certain
                && (cues.how_to && has_article
                    || task.as_ref().is_some_and(|of| self.asks_price_of(of)));
        match (task, article) {
            (Some(task), _) if !is_about_it || self.identifies(&task) && !cues.declines => {
                self.starting(&task, &self.text)
            }
            (task, Some(article)) => {
                let near = |of: &&String| !cues.question && self.is_about(article, of);
                let task = task.or_else(|| likely.iter().find(near).cloned());
                let offer = task
                    .filter(|_| !cues.declines)
                    .map(|of| Command::OfferTask(self.suggestion(&of)));
                [Command::Answer(article)].into_iter().chain(offer).collect()
            }
            (_, None) => vec![self.suggesting(&tasks, cues.how_to)],
        }
    }

    /// Asking what a change costs is not asking for it, unless the task is about costs.
    fn asks_price_of(&self, task: &str) -> bool {
        let examples = self.bot.task(task).map_or(&[][..], |of| &of.examples);
        let is_asked = |word| {
            mentions(&self.text, word, false) && !examples.iter().any(|of| of.contains(word))
        };
        let tells_story = self.bot.task(task).is_some_and(|of| {
            of.slots.iter().any(|of| of.kind == SlotKind::Amount || slots::is_free(of))
        });
        self.makes_new(task) && !tells_story && PRICE.split('|').any(is_asked)
    }

    /// Whether the sentence has a card's or an order's number for the task.
    fn identifies(&self, task: &str) -> bool {
        let slots = self.bot.task(task).map_or(&[][..], |of| &of.slots);
        let found = self.extract(&self.text, slots, None, None).found;
        found.iter().any(|of| of.value.is_ok() && slots::is_identifier(&slots[of.field]))
    }

    /// What an administrator has entered for a task, or only makes sense for it, needs no odds.
    fn is_named(&self, task: &str) -> bool {
        let is_example = self.why.tasks.iter().any(|of| of.task == task && of.is_example);
        is_example || self.has_keyword(task) || self.identifies(task)
    }

    fn is_about(&self, article: i64, task: &str) -> bool {
        let mut titles = self.why.articles.iter().filter(|of| of.article == article);
        titles
            .any(|of| self.rank(&of.title).iter().any(|of| of.task == task && of.score >= EXPLAINS))
    }

    /// These tasks, and the articles that were found. A mention of another subject counts against them from `least` on.
    fn candidates(&self, tasks: &[String], least: Mention) -> Vec<Candidate> {
        let penalty = self.other_subject_penalty(least);
        let odds = |score: f32| (STEEPNESS * (score.min(3.0) - NONE)).exp();
        let of_task = |task: &String| {
            let fit = self.why.tasks.iter().find(|of| of.task == *task).map_or(NONE, |of| of.fit);
            // A complaint or a repair may be about anything.
            let is_open = self.bot.task(task).is_some_and(|of| of.slots.iter().any(slots::is_free));
            let odds = odds(if is_open { fit } else { fit - penalty });
            Candidate { suggestion: self.suggestion(task), odds }
        };
        let articles = self.why.articles.iter().map(|of| Candidate {
            suggestion: Suggestion { title: of.title.clone(), target: Target::Article(of.article) },
            odds: odds(of.score - penalty),
        });
        tasks.iter().map(of_task).chain(articles).collect()
    }

    fn other_subject_penalty(&self, least: Mention) -> f32 {
        let mut subjects = Subjects::of(&self.text);
        subjects.remove(&self.bot.subjects);
        for found in &self.why.articles {
            if subjects.mention().is_some() {
                subjects.remove(&self.situation.library.subjects(found.article));
            }
        }
        let penalty = OTHER_SUBJECT * (SHORT_SENTENCE / weight(&self.text) as f32).min(1.0);
        match subjects.mention().filter(|of| *of >= least) {
            Some(Mention::Topic) => penalty,
            Some(Mention::Circumstance) => penalty / 2.0,
            None => 0.0,
        }
    }

    /// The share of a candidate in the odds of itself, of "none of them" and of its rivals of the other kind.
    fn share(&self, candidates: &[Candidate], own: &Target, cues: &Cues) -> f32 {
        let (mut odds, mut others) = (0.0, 1.0);
        for other in candidates {
            let rivalry =
                match (own, &other.suggestion.target) {
                    (Target::Task(task), Target::Article(article))
                    | (Target::Article(article), Target::Task(task))
                        if self.is_about(*article, task) =>
                    {
                        SAME_MATTER
                    }
                    (Target::Task(_), Target::Article(_)) if cues.question => QUESTION,
                    (Target::Task(_), Target::Article(_))
                    | (Target::Article(_), Target::Task(_)) => 1.0,
                    (Target::Task(_), Target::Task(_))
                    | (Target::Article(_), Target::Article(_)) => 0.0,
                };
            others += rivalry * other.odds;
            if other.suggestion.target == *own {
                odds = other.odds;
            }
        }
        odds / (odds + others)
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
        let question = (&*self.text, self.embedding_of(&self.text));
        self.why.articles = library.search(question, self.language, self.state.article);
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

    /// Offers these tasks and the articles that were found. A guess is never told as an answer: the customer chooses.
    pub(super) fn suggesting(&mut self, tasks: &[String], articles_first: bool) -> Command {
        if self.situation.proposal.is_some_and(|of| *of == crate::Proposal::default()) {
            self.why.by_model = true;
            return Command::Nothing;
        }
        let mut candidates = self.candidates(tasks, Mention::Topic);
        let total: f32 = candidates.iter().map(|of| of.odds).sum();
        candidates.retain(|of| total >= 1.0 && of.odds >= SUGGESTS * total);
        candidates.sort_by(|a, b| b.odds.total_cmp(&a.odds));
        let mut all: Vec<_> = candidates.into_iter().map(|of| of.suggestion).collect();
        let article = all.iter().position(|of| matches!(of.target, Target::Article(_)));
        if let Some(at) = article.filter(|_| articles_first) {
            all[..=at].rotate_right(1);
        }
        all.truncate(if self.situation.is_voice { 2 } else { 4 });
        if all.is_empty() { Command::Nothing } else { Command::Suggest(all) }
    }
}
