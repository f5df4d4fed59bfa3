//! A sentence with several matters: two requests, a value and a request, or a request and a question.

use tandem_center::flow::{Slot, SlotKind, Task};
use tandem_understanding::classifier::{POSSIBLE, SURE};
use tandem_understanding::cues::{Cues, Part, asks_after, mentions, parts};

use super::details;
use super::request::SHORT;
use crate::command::Command;
use crate::slots::all_languages;
use crate::state::{Pending, Suggestion, Target};
use crate::text::{bare, weight};
use crate::turn::Turn;

/// Parts of a sentence that are ranked by themselves. The others belong to the request before them.
pub(super) const RANKED_MAX: usize = 5;

/// Examples that must have a word before its negation denies their task.
const TYPICAL_WORD_MIN: usize = 2;

/// Beside a request, a question with one of these may want no other answer than the task.
const RHETORICAL: &str =
    "why|how can|how come|what should|what do i|should i|怎么|咋|为什么|为啥|为何|要不要";

/// A task, and the index of the first part that asks for it.
type Request = (String, usize);

pub(super) fn joined<'p>(parts: impl IntoIterator<Item = &'p Part<'p>>) -> String {
    let mut parts = parts.into_iter();
    let Some(first) = parts.next() else { return String::new() };
    let opening = &first.whole[first.whole.find(first.text).unwrap_or(0)..];
    let all: String = [opening].into_iter().chain(parts.map(|of| of.whole)).collect();
    all.trim_end_matches([' ', ',', '，', ';', '；']).to_owned()
}

/// "My card is not lost" denies its task. "We have no water" does not, because the task's examples say so too.
fn denies(part: &Part<'_>, task: &Task) -> bool {
    let Some(word) = part.negates else { return false };
    let has_word = task.examples.iter().filter(|of| of.contains(word));
    has_word.clone().count() >= TYPICAL_WORD_MIN
        && has_word.clone().all(|of| mentions(of, word, false))
}

impl Turn<'_> {
    pub(super) fn understand_whole(&mut self, cues: &Cues, digits: Option<&str>) -> Vec<Command> {
        let text = self.text.clone();
        let mut parts =
            if self.bot.has_tasks() { parts(&text, self.situation.is_voice) } else { Vec::new() };
        self.cut_after_dismissed_name(&mut parts);
        self.without_dismissed(&parts, cues, digits)
            .unwrap_or_else(|| self.understand_matters(&parts, cues, digits))
    }

    pub(super) fn understand_matters(
        &mut self,
        parts: &[Part<'_>],
        cues: &Cues,
        digits: Option<&str>,
    ) -> Vec<Command> {
        let several = match self.state.stack.last() {
            _ if parts.len() < 2 => None,
            None => self.several_requests(parts, cues),
            Some(_) => self.answer_and_more(parts, digits),
        };
        several.unwrap_or_else(|| self.understand_one(cues, digits))
    }

    fn understand_one(&mut self, cues: &Cues, digits: Option<&str>) -> Vec<Command> {
        match self.asking_after(cues) {
            Some(commands) => commands,
            None if self.state.stack.is_empty() => self.understand_request(cues),
            None => {
                let commands = self.understand_in_task(cues, digits);
                self.with_mentioned(commands)
            }
        }
    }

    /// Reads a piece of the sentence as if it were all of it.
    pub(super) fn reading<T>(&mut self, text: &str, read: impl FnOnce(&mut Self, &Cues) -> T) -> T {
        let (cues, ranked) = (Cues::of(text, self.situation.is_voice), self.rank(text));
        let text = std::mem::replace(&mut self.text, text.to_owned());
        let (ranked, denied) =
            (std::mem::replace(&mut self.why.tasks, ranked), self.denied_tasks.clone());
        let result = read(self, &cues);
        (self.text, self.why.tasks, self.denied_tasks) = (text, ranked, denied);
        result
    }

    pub(super) fn is_story_asked(&self) -> bool {
        self.asked_slot().is_some_and(|of| of.kind == SlotKind::Text)
    }

    /// The task that a part is about, and whether it asks for that task. "I paid my bill" is only background.
    fn subject(&self, part: &Part<'_>, asks_after_all: bool) -> Option<(String, bool)> {
        let id = self.task_of(part.text);
        let id =
            id.clone().filter(|of| self.makes_new(of)).or_else(|| self.task_of_number(part)).or(id);
        let makes_new = id.as_ref().is_none_or(|of| self.makes_new(of));
        if makes_new && asks_after(part.text, self.situation.is_voice).is_some() {
            return Some((self.progress_task()?, true));
        }
        let task = self.bot.task(id.as_ref()?)?;
        let is_background = if makes_new {
            asks_after_all && !part.is_added && !part.is_wish && self.task_of_number(part).is_none()
                || denies(part, task)
                || part.is_question && part.is_how_to
        } else {
            part.is_statement && !part.is_added
        };
        Some((id?, !is_background))
    }

    /// The task that alone needs a number which the part gives with its label: 读数9981.
    fn task_of_number(&self, part: &Part<'_>) -> Option<String> {
        let is_own = |slot: &Slot| {
            let slots = self.bot.tasks().flat_map(|of| &of.1.slots);
            slot.kind == SlotKind::Number
                && all_languages(&slot.label).any(|of| mentions(part.text, &of, false))
                && !slot.optional
                && slots.filter(|of| of.name == slot.name).count() == 1
        };
        let is_given = |(id, task): &(&str, &Task)| {
            self.makes_new(id)
                && !self.denied_tasks.iter().any(|of| of == id)
                && task.slots.iter().any(is_own)
                && (self.extract(part.text, &task.slots, None, None).found.iter())
                    .any(|of| of.is_named && of.value.is_ok() && is_own(&task.slots[of.field]))
        };
        self.bot.tasks().find(is_given).map(|of| of.0.to_owned())
    }

    /// A part that is joined to the only request, and may ask for another task. The customer is asked about it.
    fn doubtful_request(&self, parts: &[Part<'_>], (first, at): &Request) -> Option<Request> {
        let other = [at + 1, at.wrapping_sub(1)].into_iter().find(|of| {
            parts.get(*of).is_some_and(|part| {
                part.is_added || !self.makes_new(first) && parts[*of.max(at)].is_joined
            })
        })?;
        let part = Some(&parts[other]).filter(|of| of.dismisses.is_none() && !of.is_how_to)?;
        let mut ranked = self.rank(part.text).into_iter();
        let best = ranked.find(|of| self.bot.task(&of.task).is_some_and(|of| !of.urgent))?;
        let is_apart = best.score >= POSSIBLE.midpoint(SURE)
            && self.makes_new(&best.task)
            && best.task != *first;
        (is_apart && !self.is_detail_of(part, first)).then_some((best.task, other))
    }

    /// The different tasks that the parts ask for, besides the open one, and those that they only speak of.
    fn requests(&self, parts: &[Part<'_>]) -> (Vec<Request>, Vec<String>) {
        let asks_after_all = asks_after(&self.text, self.situation.is_voice).is_some();
        let (open, progress) =
            (self.state.stack.last().map(|of| of.task.clone()), self.progress_task());
        let says_something = |of: &(usize, &Part<'_>)| {
            Cues::of(of.1.text, self.situation.is_voice).rest.contains(char::is_alphabetic)
        };
        let (mut found, mut background) = (Vec::<Request>::new(), Vec::new());
        for (at, part) in parts.iter().enumerate().filter(says_something).take(RANKED_MAX) {
            match self.subject(part, asks_after_all) {
                Some((id, true)) => found.push((id, at)),
                Some((id, false)) if !parts[at].is_question => background.push(id),
                Some(_) | None => {}
            }
        }
        let mut requests: Vec<Request> = Vec::new();
        for (id, at) in &found {
            let mut others = found.iter().map(|of| &of.0).chain(&open).filter(|of| *of != id);
            let part = &parts[*at];
            // "When can someone come?" and "it shows 815" are about the repair that is being booked.
            let is_about_new = !part.is_added
                && if Some(id) == progress.as_ref() {
                    asks_after(part.text, self.situation.is_voice).is_none()
                        && !part.text.contains(char::is_numeric)
                } else {
                    part.refers_back && self.makes_new(id)
                };
            if others.any(|other| {
                is_about_new && self.makes_new(other) || self.is_detail_of(part, other)
            }) {
                background.push(id.clone());
            } else if Some(id) != open.as_ref() && requests.iter().all(|of| of.0 != *id) {
                requests.push((id.clone(), *at));
            }
        }
        (requests, background)
    }

    /// Whether a part has a value of this task, and says nothing else: "on account 4701".
    fn is_detail_of(&self, part: &Part<'_>, task: &str) -> bool {
        let Some(task) = self.bot.task(task) else { return false };
        let extracted = self.extract(part.text, &task.slots, None, None);
        let cues: Vec<_> =
            task.slots.iter().flat_map(|of| of.cues.iter().map(String::as_str)).collect();
        let known = format!("{} {}", details::ASKING, cues.join(" "));
        !extracted.found.is_empty() && details::weight_besides(&extracted.rest, task, &known) == 0
    }

    /// The part that is a question for the library, and asks for no task.
    fn question_among(&self, parts: &[Part<'_>], requests: &[Request]) -> Option<usize> {
        let is_apart = |(at, part): &(usize, &Part<'_>)| {
            part.is_question
                && weight(&Cues::of(part.text, false).rest) > SHORT / 2
                && requests.iter().all(|of| of.1 != *at)
        };
        let (at, part) = parts.iter().enumerate().rfind(is_apart)?;
        let task = self.task_of(part.text);
        let is_same = requests.iter().any(|of| Some(&of.0) == task.as_ref());
        (!is_same && (task.is_none() || part.is_how_to)).then_some(at)
    }

    /// An article, or an admission that there is none. A question that may be rhetorical gets only a sure answer.
    fn aside(&mut self, question: &Part<'_>) -> Option<Command> {
        let has = |words: &str| words.split('|').any(|of| mentions(question.text, of, false));
        let is_meant = question.is_added || question.is_how_to && !has(RHETORICAL);
        let command = self.reading(question.text, |turn, _| {
            let guess = |turn: &mut Self| {
                Some(turn.suggesting(&[], true)).filter(|of| *of != Command::Nothing)
            };
            let answer = turn.search().map(Command::Answer);
            answer.or_else(|| is_meant.then(|| guess(turn).unwrap_or(Command::NoAnswer)))
        })?;
        self.keep_as_question(question.text);
        Some(command)
    }

    /// The words of each request: its part, and those that follow it or that only it has a use for.
    fn texts_of(
        &self,
        parts: &[Part<'_>],
        requests: &[Request],
        question: Option<usize>,
    ) -> Vec<String> {
        let has_value = |request: usize, part: &Part<'_>| {
            let slots = self.bot.task(&requests[request].0).map_or(&[][..], |of| &of.slots);
            self.extract(part.text, slots, None, None).found.iter().any(|of| of.value.is_ok())
        };
        let owner = |at: usize| {
            let last = requests.iter().rposition(|of| of.1 <= at).unwrap_or(0);
            let takers = [last].into_iter().chain(0..requests.len());
            let mut takers = takers.filter(|_| requests[last].1 != at && requests.len() > 1);
            takers.find(|of| has_value(*of, &parts[at])).unwrap_or(last)
        };
        let owners: Vec<_> =
            (0..parts.len()).map(|at| (Some(at) != question).then(|| owner(at))).collect();
        let text = |request| {
            joined(parts.iter().zip(&owners).filter(|of| *of.1 == Some(request)).map(|of| of.0))
        };
        (0..requests.len()).map(text).collect()
    }

    /// Later requests wait under the first.
    fn starting_all(&self, requests: &[Request], texts: &[String]) -> Vec<Command> {
        let all = requests.iter().zip(texts).rev();
        all.flat_map(|((task, _), text)| self.starting(task, text)).collect()
    }

    fn several_requests(&mut self, parts: &[Part<'_>], cues: &Cues) -> Option<Vec<Command>> {
        let (requests, background) = self.requests(parts);
        let (first, at) =
            requests.first().filter(|_| !cues.declines && !self.is_about_earlier_request())?;
        let question = self.question_among(parts, &requests);
        let texts = self.texts_of(parts, &requests, question);
        let is_misread =
            self.likely_tasks().iter().any(|of| of != first && background.contains(of));
        // In "I lost my card, how do I get a new one?", the first part only explains the question.
        let only_explains = |question: &Part<'_>| {
            requests.len() == 1
                && question.is_how_to
                && !question.is_added
                && parts[*at].is_statement
        };
        let question = question.map(|of| &parts[of]).filter(|of| !only_explains(of));
        let aside = question.and_then(|of| self.aside(of));
        if requests.len() == 1 && aside.is_none() {
            let doubtful =
                self.doubtful_request(parts, &requests[0]).filter(|of| !background.contains(&of.0));
            if let Some(doubtful) = doubtful {
                return Some(self.starting_and_offering(parts, requests[0].clone(), doubtful));
            }
            if !is_misread {
                return None;
            }
        }
        if aside.is_none() {
            self.keep_question();
        }
        let texts = if aside.is_none() { self.texts_of(parts, &requests, None) } else { texts };
        Some(self.starting_all(&requests, &texts).into_iter().chain(aside).collect())
    }

    fn starting_and_offering(
        &mut self,
        parts: &[Part<'_>],
        sure: Request,
        (task, at): Request,
    ) -> Vec<Command> {
        let others = parts.iter().enumerate().filter(|of| of.0 != at).map(|of| of.1);
        let mut commands = self.starting(&sure.0, &joined(others));
        // An accepted offer takes its details from the question that is kept.
        self.keep_as_question(parts[at].text);
        let title = self.bot.task(&task).map(|of| self.render(&of.title)).unwrap_or_default();
        commands.push(Command::OfferTask(Suggestion { title, target: Target::Task(task) }));
        commands
    }

    /// An answer to the open task's question, and then another request or a question.
    fn answer_and_more(
        &mut self,
        parts: &[Part<'_>],
        digits: Option<&str>,
    ) -> Option<Vec<Command>> {
        let is_story = self.is_story_asked() || self.state.pending == Pending::Confirmation;
        let is_apart = |of: &Part<'_>| {
            of.is_added
                || !is_story
                || of.is_wish
                || of.is_question
                || of.is_joined && !of.is_statement && !self.is_story_asked()
        };
        let (mut requests, background) = self.requests(parts);
        requests.retain(|of| is_apart(&parts[of.1]));
        if self.is_story_asked() {
            self.deny(background);
        }
        let question = self.question_among(parts, &requests);
        let cut = requests.iter().map(|of| of.1).chain(question).min()?;
        // The answer comes first, or after a request that is only one part.
        let (own, more) = if cut > 0 { (0..cut, cut..parts.len()) } else { (1..parts.len(), 0..1) };
        if !requests.iter().map(|of| of.1).chain(question).all(|of| more.contains(&of)) {
            return None;
        }
        let answer = joined(&parts[own]);
        let commands = self.reading(bare(&answer), |turn, cues| {
            if cues.rest.is_empty() {
                vec![turn.small_talk(cues)]
            } else {
                turn.understand_one(cues, digits)
            }
        });
        let parts = &parts[more.clone()];
        requests.iter_mut().for_each(|of| of.1 -= more.start);
        let question = question.map(|of| of - more.start);
        let texts = if requests.is_empty() {
            Vec::new()
        } else {
            self.texts_of(parts, &requests, question)
        };
        let started = self.starting_all(&requests, &texts);
        if commands == [Command::Yes] {
            let is_clear = question.is_none() && cut > 0 && self.is_unreserved(parts);
            return is_clear.then(|| {
                [started, vec![Command::Postpone(requests.len()), Command::Yes]].concat()
            });
        }
        if !commands.iter().all(|of| matches!(of, Command::Set(..))) {
            return None;
        }
        let aside = question.and_then(|of| self.aside(&parts[of]));
        (aside.is_some() || !started.is_empty())
            .then(|| commands.into_iter().chain(started).chain(aside).collect())
    }

    /// "Yes, and also check my bill" agrees to the read-back. "Okay, but check my bill first" does not.
    fn is_unreserved(&self, more: &[Part<'_>]) -> bool {
        let text = self.text.to_lowercase();
        self.state.pending == Pending::Confirmation
            && !self.state.is_paused
            && self.state.fingerprint == Some(self.bot.fingerprint())
            && more[0].is_added
            && !["first", "before", "but", "if", "wait", "先", "之前", "不过", "但", "如果", "等"]
                .iter()
                .any(|of| mentions(&text, of, false))
    }
}
