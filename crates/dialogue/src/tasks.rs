//! The stack of tasks: starting one, running it, telling its result, and handing it over.

use std::collections::BTreeMap;

use tandem_center::flow::{
    Slot, SlotKind, Task, TaskAttempt, TaskStatus, Then, VALUE_CHARS_MAX, Variables, Wording,
    secret,
};
use tandem_center::version::NEWEST;
use tandem_speech_text::with_line_stops;

use crate::slots::is_identifier;
use crate::state::{Frame, Pending};
use crate::text::{capitalized, cut, spelled};
use crate::turn::Turn;
use crate::words;

/// Ended tasks that are remembered.
const DONE_MAX: usize = 3;

/// Open tasks. With more, a person is better.
const OPEN_MAX: usize = 4;

/// Failed tasks in a dialogue, after which a person takes over.
const FAILURES_MAX: u32 = 3;

/// Whether a task runs with the details of its first sentence, because every question would delay help.
pub(crate) fn runs_at_once(task: &Task) -> bool {
    task.urgent && !task.confirm && task.slots.iter().all(|slot| slot.kind != SlotKind::Secret)
}

impl Turn<'_> {
    fn title(&self, frame: &Frame) -> String {
        let title = |task: &Task| task.title.render(self.language, &Variables::default());
        self.bot.task(&frame.task).map_or_else(|| frame.task.clone(), title)
    }

    fn record(&mut self, frame: &Frame, status: TaskStatus) {
        // An accepted offer runs more steps of a task that has been counted.
        if !frame.is_completed {
            self.attempts.retain(|of| of.number != frame.number);
            self.attempts.push(TaskAttempt {
                number: frame.number,
                task: frame.task.clone(),
                title: self.title(frame),
                status,
            });
        }
    }

    pub(crate) fn start(&mut self, id: &str) {
        let Some(task) = self.bot.task(id).filter(|_| self.bot.allows(id)) else { return };
        (self.state.misses, self.state.article, self.state.has_open_request) = (0, None, false);
        (self.asks, self.state.offer) = (None, None);
        self.state.is_urgent |= task.urgent;
        if let Some(at) = self.state.stack.iter().position(|of| of.task == id) {
            return self.state.stack[at..].rotate_left(1);
        }
        let known = |slot: &Slot| {
            let value =
                self.known_value(id, slot).or_else(|| runs_at_once(task).then(String::new))?;
            Some((slot.name.clone(), value))
        };
        let values = task.slots.iter().filter_map(known).collect();
        self.state.attempts += 1;
        let frame =
            Frame { number: self.state.attempts, task: id.to_owned(), values, ..Frame::default() };
        self.record(&frame, TaskStatus::Open);
        self.state.stack.push(frame);
        if self.state.stack.len() > OPEN_MAX && !task.urgent {
            self.leave(Then::GiveUp);
        }
    }

    /// A number that the customer gave for another task, or the default. Whoever repeats a task may mean another number.
    fn known_value(&self, task: &str, slot: &Slot) -> Option<String> {
        let mut earlier = self.state.done.iter().chain(&self.state.stack);
        let given = earlier.rfind(|of| is_identifier(slot) && of.values.contains_key(&slot.name));
        let means_another = crate::text::means_another(&self.text);
        let is_good =
            |of: &&Frame| !means_another && of.task != task && (of.is_completed || !of.is_running);
        let given = given.filter(is_good).and_then(|of| of.values.get(&slot.name).cloned());
        let value =
            given.or_else(|| Some(slot.default.as_ref()?.render(self.situation.variables)))?;
        // A withheld number is the word "anonymous".
        let fits = !is_identifier(slot) || value.contains(|of: char| of.is_ascii_digit());
        (fits && !value.is_empty() && slot.kind != SlotKind::Secret).then_some(value)
    }

    /// Starts the last task with its details, but for secrets and these slots.
    pub(crate) fn start_again(&mut self, without: &[String]) {
        let Some(Frame { task, mut values, .. }) = self.state.done.last().cloned() else { return };
        values.retain(|name, value| value != secret::MASK && !without.contains(name));
        self.start(&task);
        if let Some(frame) = self.state.stack.last_mut().filter(|of| of.task == task) {
            frame.values = values;
        }
    }

    pub(crate) fn set_slot(&mut self, name: String, value: &str) {
        let Some(frame) = self.state.stack.last_mut() else { return };
        let is_new = self.attempts.iter().any(|of| of.number == frame.number);
        let before = frame.values.insert(name, cut(value, VALUE_CHARS_MAX));
        self.state.misses = 0;
        if !is_new && before.is_some_and(|before| before != value) {
            self.say(words::CORRECTED);
        }
    }

    pub(crate) fn ask_again(&mut self, name: String) {
        if let Some(frame) = self.state.stack.last_mut() {
            frame.values.remove(&name);
            self.is_retry = true;
            self.asks.get_or_insert(Pending::Slot(name));
        }
    }

    /// Asks what has to be asked, or runs the task that lacks nothing.
    pub(crate) fn go_on(&mut self) -> Then {
        if let Some(question) = self.asks.take() {
            return self.ask(question);
        }
        let Some((frame, task)) = self.current() else { return self.ask(Pending::AnythingElse) };
        let frame = frame.clone();
        let was_aside =
            self.article.is_some() || self.attempts.iter().any(|of| of.number > frame.number);
        if was_aside {
            self.say_with(words::BACK_TO, &[&self.render(&task.title)]);
        }
        if let Some(slot) = task.slots.iter().find(|of| !frame.values.contains_key(&of.name)) {
            return self.ask(Pending::Slot(slot.name.clone()));
        }
        let is_same =
            |of: &Frame| of.is_completed && (&of.task, &of.values) == (&frame.task, &frame.values);
        if task.confirm && !task.urgent && self.state.done.iter().any(is_same) {
            self.say(words::ALREADY_DONE);
            self.drop_task();
            return self.go_on();
        }
        if task.confirm && !self.is_confirmed {
            return self.ask(Pending::Confirmation);
        }
        self.state.stack.pop();
        let then = Then::Run { task: frame.task.clone() };
        self.run(frame, task);
        then
    }

    fn run(&mut self, frame: Frame, task: &Task) {
        let plain = task.slots.iter().filter(|of| of.kind != SlotKind::Secret);
        self.set.extend(
            plain.filter_map(|of| Some((of.name.clone(), frame.values.get(&of.name)?.clone()))),
        );
        self.record(&frame, TaskStatus::Running);
        self.state.stack.push(Frame { is_running: true, ..frame });
        self.state.pending = Pending::AnythingElse;
    }

    /// Whether "more" or "another" may accept the offer that stands. Only a yes starts steps that do more than look something up.
    pub(crate) fn offers_more(&self) -> bool {
        let reply = self.state.offer.as_ref().and_then(|step| self.bot.reply(step));
        reply.is_some_and(|reply| reply.on_yes.as_ref().is_none_or(|step| self.bot.looks_up(step)))
    }

    pub(crate) fn accept_offer(&mut self) {
        let Some(step) = self.state.offer.take() else { return };
        let Some(reply) = self.bot.reply(&step) else { return };
        if reply.on_yes.is_none() {
            return self.start_again(&reply.ask_again);
        }
        self.state.stack.extend(self.state.done.pop());
        self.state.pending = Pending::AnythingElse;
        self.then = Some(Then::Accept { reply: step.as_str().into() });
    }

    /// The task's steps have come to a `reply`.
    pub(crate) fn tell_result(&mut self, step: &str) {
        let Some(reply) = self.bot.reply(step) else { return self.leave(Then::GiveUp) };
        if !reply.failed
            && self.bot.lacks_result(&reply.text, self.language, self.situation.variables)
        {
            self.say(words::NO_RESULT);
            return self.leave(Then::GiveUp);
        }
        self.line(self.with_values(&reply.text));
        self.state.failures += u32::from(reply.failed);
        if reply.failed && self.state.failures >= FAILURES_MAX {
            return self.leave(Then::GiveUp);
        }
        let has_offer = !reply.offer.0.is_empty();
        let retries = reply.failed && !has_offer && !reply.ask_again.is_empty();
        if let Some(mut frame) = self.state.stack.pop_if(|_| retries) {
            frame.is_running = false;
            // A code also fails if the number that it belongs to was misheard or mistyped.
            let slots = self.bot.task(&frame.task).map_or(&[][..], |task| &task.slots);
            let was_secret = slots
                .iter()
                .any(|of| of.kind == SlotKind::Secret && reply.ask_again.contains(&of.name));
            let is_doubted = |name: &String| {
                was_secret
                    && self.state.failures > 1
                    && slots.iter().any(|of| of.name == *name && of.kind == SlotKind::Number)
            };
            frame.values.retain(|name, _| !reply.ask_again.contains(name) && !is_doubted(name));
            self.is_retry = true;
            self.record(&frame, TaskStatus::Open);
            return self.state.stack.push(frame);
        }
        self.end_task(!reply.failed);
        if has_offer && self.state.stack.is_empty() {
            self.state.offer = Some(step.to_owned());
            self.asks = Some(Pending::Offer(step.to_owned()));
        } else if self.state.language != self.language && self.state.stack.is_empty() {
            self.asks = Some(self.request());
        }
    }

    /// A text of the flow, with choices by their labels and identifiers as digits.
    pub(crate) fn with_values(&self, wording: &Wording) -> String {
        let mut variables = self.situation.variables.clone();
        for (name, value) in self.situation.variables.shown() {
            let is_spelled = self.situation.is_voice && name.ends_with("_number");
            let value = if is_spelled { spelled(value) } else { value.to_owned() };
            variables.set_text(name, &value, NEWEST);
        }
        if let Some(frame) = self.state.stack.last().or(self.state.done.last()) {
            for slot in self.bot.task(&frame.task).into_iter().flat_map(|of| &of.slots) {
                let now = self.situation.variables.get(&slot.name).filter(|_| frame.is_running);
                let value = now.or(frame.values.get(&slot.name).map(String::as_str));
                let shown = self.shown(slot, secret::shown(value.unwrap_or_default()));
                variables.set_text(&slot.name, &shown, NEWEST);
            }
        }
        let text = wording.render(self.language, &variables);
        if self.situation.is_voice { with_line_stops(&text) } else { text }
    }

    pub(crate) fn end_task(&mut self, is_completed: bool) {
        let Some(mut frame) = self.state.stack.pop_if(|of| of.is_running) else { return };
        self.record(&frame, if is_completed { TaskStatus::Completed } else { TaskStatus::GivenUp });
        self.state.helped += u32::from(is_completed);
        frame.is_completed |= is_completed;
        let done = &mut self.state.done;
        done.push(frame);
        done.drain(..done.len().saturating_sub(DONE_MAX));
    }

    pub(crate) fn drop_task(&mut self) {
        self.is_confirmed = false;
        if let Some(frame) = self.state.stack.pop() {
            self.record(&frame, TaskStatus::GivenUp);
        }
    }

    pub(crate) fn abandon_tasks(&mut self) {
        while !self.state.stack.is_empty() {
            self.drop_task();
        }
    }

    /// A task that was removed from the flow under way is for a person to finish.
    pub(crate) fn hand_over_removed_tasks(&mut self) {
        if self.state.stack.iter().any(|of| !of.is_running && !self.bot.allows(&of.task)) {
            self.leave(Then::Person);
        }
    }

    /// Leaves the step for a person.
    pub(crate) fn leave(&mut self, then: Then) {
        for frame in self.state.stack.clone() {
            self.record(&frame, TaskStatus::HandedOver);
        }
        if self.bot.has_tasks() {
            self.say(words::HANDING_OVER);
        }
        self.state.has_open_request = true;
        self.then = Some(then);
    }

    /// What an agent is shown.
    pub(crate) fn hand_over(&self) -> BTreeMap<String, String> {
        let (mut data, stack) = (BTreeMap::new(), &self.state.stack);
        let Some(frame) = stack.last().or(self.state.done.last()) else { return data };

        for of in stack.iter().chain([frame]) {
            let slots = self.bot.task(&of.task).map_or(&[][..], |task| &task.slots);
            for (name, value) in
                of.values.iter().filter(|of| !["", secret::MASK].contains(&&**of.1))
            {
                match slots.iter().find(|slot| slot.name == *name) {
                    Some(slot) => data
                        .insert(capitalized(&self.render(&slot.label)), self.written(slot, value)),
                    None => data.insert(name.clone(), value.clone()),
                };
            }
        }
        let status = match (frame.is_completed, stack.is_empty(), frame.is_running) {
            (true, ..) => "completed",
            (_, true, _) => "failed",
            (.., true) if self.bot.only_enqueues(&frame.task) => "open",
            (.., true) => "running",
            (.., false) => "open",
        };
        data.extend([
            ("bot_task".to_owned(), self.title(frame)),
            ("bot_status".to_owned(), status.to_owned()),
        ]);
        if let [others @ .., _] = &stack[..]
            && !others.is_empty()
        {
            let titles: Vec<_> = others.iter().map(|of| self.title(of)).collect();
            data.insert(self.word(words::OTHER_TASKS), titles.join(&self.word(words::COMMA)));
        }
        data
    }
}
