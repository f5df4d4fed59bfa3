//! What each command does to the dialogue.

use tandem_center::flow::{SlotKind, Then};
use tandem_understanding::values::Misfit;

use crate::Feedback;
use crate::command::Command;
use crate::slots::is_identifier;
use crate::state::{Pending, Suggestion, Target};
use crate::text::{cut, means_another};
use crate::turn::Turn;
use crate::understand::is_never_asked;
use crate::words::{self, Words};

/// Characters of a question that is kept for searching and for reports. The conversation has all of it.
const QUESTION_CHARS_MAX: usize = 1_000;

impl Turn<'_> {
    pub(crate) fn react(&mut self, command: Command) {
        match command {
            Command::Start(task) => self.begin(&task),
            Command::Postpone(count) => self.postpone(count),
            Command::Again => self.start_again(&[]),
            Command::Set(slot, value) if self.is_too_early(&slot, &value) => {
                self.misfit(slot, None);
            }
            Command::Set(slot, value) => self.fill(slot, &value),
            Command::Misfit(slot, misfit) => self.misfit(slot, misfit),
            Command::Change(slot) => self.change(slot),
            Command::TooLate => {
                self.say(words::TOO_LATE);
                self.leave(Then::Person);
            }
            Command::Review => self.review(),
            Command::More => self.accept_offer(),
            Command::Skip => self.skip(),
            Command::Answer(article) => {
                self.note(Feedback::Answered);
                self.answer(article);
            }
            Command::NoAnswer => {
                self.note(Feedback::Nothing);
                self.say(words::NO_ANSWER);
            }
            Command::Suggest(suggestions) => self.suggest(suggestions),
            Command::OfferTask(task) => self.asks = Some(Pending::Start(task)),
            Command::Choose(article, title) => {
                if matches!(self.state.pending, Pending::Request(_)) {
                    self.state.question = Some(title);
                }
                self.note(Feedback::Chosen(article));
                self.answer(article);
            }
            Command::Yes => self.yes(),
            Command::No => self.no(),
            Command::Repeat => self.repeat(),
            Command::Cancel => {
                self.drop_task();
                (self.state.misses, self.state.has_open_request) = (0, false);
                self.say(words::CANCELLED);
            }
            Command::Wait => {
                self.say(words::TAKE_YOUR_TIME);
                self.state.is_paused = true;
                (self.has_asked, self.asks) = (true, Some(self.state.pending.clone()));
            }
            Command::Greeting => self.ask_the_same(),
            Command::Thanks => self.thanks(),
            Command::Goodbye => self.goodbye(),
            Command::Restart => {
                self.abandon_tasks();
                self.asks = Some(self.request());
                self.then = (!self.situation.is_voice).then_some(Then::Restart);
            }
            Command::Person => {
                self.reject_article();
                self.leave(Then::Person);
            }
            Command::Emergency => {
                self.say(words::EMERGENCY);
                self.state.is_urgent = true;
                self.leave(Then::Person);
            }
            Command::AskAboutDanger => self.ask_about_danger(),
            Command::Silence => self.silence(),
            Command::Nothing => self.nothing(),
        }
    }

    fn begin(&mut self, id: &str) {
        self.start(id);
        let turn = (!means_another(&self.text)).then_some(self.state.turns);
        let frame = self.state.stack.last_mut().filter(|of| of.task == id);
        let Some((frame, task)) = frame.zip(self.bot.task(id)) else { return };
        frame.turn = turn;
        for slot in task.slots.iter().filter(|of| is_never_asked(of)) {
            frame.values.entry(slot.name.clone()).or_default();
        }
    }

    fn postpone(&mut self, count: usize) {
        let Some(open) = self.state.stack.len().checked_sub(count + 1) else { return };
        self.state.stack[open..].rotate_left(1);
        // They are recorded when they run or are given up. Until then, the bot has not left the open task.
        let waiting = &self.state.stack[open..open + count];
        self.attempts.retain(|attempt| waiting.iter().all(|of| of.number != attempt.number));
    }

    /// Sets a slot, and gives a number to the waiting tasks of the same sentence that need it too.
    fn fill(&mut self, name: String, value: &str) {
        let is_number = self.slot(&name).is_some_and(is_identifier);
        let Some((frame, waiting)) = self.state.stack.split_last_mut() else { return };
        // Filling an empty slot is no correction.
        frame.values.retain(|slot, value| *slot != name || !value.is_empty());
        frame.shared.retain(|of| *of != name);
        for other in
            waiting.iter_mut().filter(|of| is_number && of.turn.is_some() && of.turn == frame.turn)
        {
            let slots = self.bot.task(&other.task).map_or(&[][..], |of| &of.slots);
            let needs_it = slots.iter().any(|of| of.name == name && is_identifier(of));
            if needs_it && !other.values.contains_key(&name) {
                other.shared.push(name.clone());
            }
            if other.shared.contains(&name) {
                other.values.insert(name.clone(), value.to_owned());
            }
        }
        self.set_slot(name, value);
    }

    /// Keeps the customer's words as their request.
    pub(crate) fn keep_question(&mut self) {
        self.keep_as_question(&self.text.clone());
    }

    pub(crate) fn keep_as_question(&mut self, text: &str) {
        self.state.question = Some(cut(text, QUESTION_CHARS_MAX));
    }

    /// Inputs in a row that may fail before a person is better. With tasks, the bot has more to offer after the first.
    fn tries(&self) -> u32 {
        2 + u32::from(self.bot.has_tasks())
    }

    /// Counts a miss, and says whether the bot goes on.
    fn miss(&mut self) -> bool {
        self.state.misses += 1;
        if self.state.misses >= self.tries() {
            self.leave(Then::GiveUp);
        }
        self.then.is_none()
    }

    fn ask_the_same(&mut self) {
        let is_idle = matches!(
            self.state.pending,
            Pending::Request(_) | Pending::Rephrase | Pending::AnythingElse
        );
        self.asks = Some(if is_idle { self.request() } else { self.state.pending.clone() });
    }

    /// A detail that is wrong again and again is not being heard right.
    fn change(&mut self, slot: String) {
        let tries = self.tries() as usize;
        let Some(frame) = self.state.stack.last_mut() else { return };
        frame.rejected.push(slot.clone());
        let is_hopeless = frame.rejected.iter().filter(|of| **of == slot).count() >= tries;
        self.ask_again(slot);
        if is_hopeless {
            self.leave(Then::GiveUp);
        }
    }

    fn is_too_early(&self, slot: &str, value: &str) -> bool {
        self.slot(slot).is_some_and(|of| of.kind == SlotKind::Date && of.future)
            && *value < *self.situation.today.to_string()
    }

    fn review(&mut self) {
        let is_secret = self.asked_slot().is_some_and(|slot| slot.kind == SlotKind::Secret);
        match self.details()[..] {
            // After a wrong code, it is the code that is corrected.
            _ if is_secret && self.state.failures > 0 => {}
            [] => {}
            [only] => self.ask_again(only.name.clone()),
            _ => self.asks = Some(Pending::Change),
        }
    }

    fn repeat(&mut self) {
        self.lines.clone_from(&self.state.told);
        self.has_asked = !self.lines.is_empty()
            && matches!(self.state.pending, Pending::Request(_) | Pending::Rephrase);
        self.asks = Some(self.state.pending.clone());
    }

    fn misfit(&mut self, name: String, misfit: Option<Misfit>) {
        let Some(slot) = self.slot(&name) else { return };
        if self.miss() {
            self.explain_misfit(slot, misfit);
            self.ask_again(name);
        }
    }

    fn skip(&mut self) {
        if let Some(slot) = self.asked_slot().filter(|slot| slot.optional) {
            // A secret of an earlier task must not stand in for a skipped one.
            self.set.insert(slot.name.clone(), String::new());
            self.set_slot(slot.name.clone(), "");
        } else if self.miss() {
            self.say(words::NEEDED);
        }
    }

    fn suggest(&mut self, suggestions: Vec<Suggestion>) {
        // Whoever asks again has found none of the last suggestions right.
        if matches!(self.state.pending, Pending::Which(_)) && !self.miss() {
            return self.note(Feedback::Nothing);
        }
        if suggestions.iter().any(|of| matches!(of.target, Target::Task(_))) {
            self.misunderstood.clone_from(&self.state.question);
        }
        self.state.has_open_request = self.state.stack.is_empty();
        self.asks = Some(Pending::Which(suggestions));
    }

    fn nothing(&mut self) {
        let is_question = self.is_question || !self.bot.has_tasks();
        if self.state.stack.is_empty() && !self.text.is_empty() {
            self.state.misses +=
                u32::from(matches!(self.state.pending, Pending::Which(_)) && !self.bot.has_tasks());
            self.misunderstood = Some(cut(&self.text, QUESTION_CHARS_MAX));
            self.not_found(if is_question { words::UNKNOWN } else { words::NOT_UNDERSTOOD });
        } else if self.miss() {
            self.say(if self.is_question { words::NO_ANSWER } else { words::NOT_UNDERSTOOD });
            self.asks = Some(self.state.pending.clone());
        }
    }

    fn not_found(&mut self, reply: Words) {
        self.note(Feedback::Nothing);
        self.state.has_open_request = true;
        if self.miss() {
            self.say(reply);
            (self.has_asked, self.asks) = (reply != words::NOT_UNDERSTOOD, Some(Pending::Rephrase));
        }
    }

    fn yes(&mut self) {
        match self.state.pending.clone() {
            Pending::Confirmation => (self.is_confirmed, self.state.misses) = (true, 0),
            Pending::Offer(_) => self.accept_offer(),
            Pending::Helped(article) => {
                self.note(Feedback::Helped(article));
                self.then = (!self.bot.has_tasks()).then_some(Then::Done);
            }
            Pending::Sms(article) => self.send_article(article),
            Pending::ReadOn(article, part) => self.read_part(article, part),
            Pending::Change => {}
            Pending::Request(_)
            | Pending::AnythingElse
            | Pending::Rephrase
            | Pending::Which(_)
            | Pending::Start(_)
            | Pending::Danger(_)
            | Pending::Slot(_) => self.ask_the_same(),
        }
    }

    fn no(&mut self) {
        match self.state.pending.clone() {
            Pending::Confirmation if !self.details().is_empty() => {
                self.asks = Some(Pending::Change);
            }
            Pending::Confirmation => self.react(Command::Cancel),
            Pending::Slot(_) => self.skip(),
            Pending::Helped(_) | Pending::Rephrase => {
                self.reject_article();
                self.leave(Then::GiveUp);
            }
            Pending::Which(offered) if self.state.stack.is_empty() => {
                // A sentence for which a task was suggested has been listed already.
                if offered.iter().all(|of| matches!(of.target, Target::Article(_))) {
                    self.misunderstood.clone_from(&self.state.question);
                }
                self.not_found(words::REPHRASE);
            }
            Pending::AnythingElse => self.done(),
            Pending::Sms(article) => self.asks = Some(Pending::ReadOn(article, 2)),
            Pending::Request(_) | Pending::Danger(_) => self.ask_the_same(),
            Pending::Which(_)
            | Pending::Start(_)
            | Pending::Change
            | Pending::Offer(_)
            | Pending::ReadOn(..) => {}
        }
    }

    fn thanks(&mut self) {
        if let Pending::Helped(_) = self.state.pending {
            return self.yes();
        }
        self.say(words::WELCOME);
        if !matches!(
            self.state.pending,
            Pending::AnythingElse | Pending::Offer(_) | Pending::Start(_)
        ) {
            self.ask_the_same();
            self.has_asked =
                !self.situation.is_voice && matches!(self.asks, Some(Pending::Request(_)));
        }
    }

    fn done(&mut self) {
        if self.bot.has_tasks() {
            self.say(words::GLAD);
        }
        self.then = Some(Then::Done);
    }

    fn goodbye(&mut self) {
        if !self.state.stack.is_empty() {
            self.say(words::CANCELLED);
        }
        self.abandon_tasks();
        // Without tasks, the call's next step may be a menu.
        if !self.situation.is_voice || self.bot.has_tasks() {
            self.say(words::GOODBYE);
        }
        self.then = Some(Then::Goodbye);
    }

    fn silence(&mut self) {
        self.state.silences += 1;
        let is_served =
            self.state.helped > 0 && self.state.stack.is_empty() && !self.state.has_open_request;
        if self.state.silences < self.tries() {
            self.say(words::STILL_THERE);
            self.asks = Some(self.state.pending.clone());
        } else if is_served && self.bot.has_tasks() {
            self.done();
        } else {
            self.leave(Then::GiveUp);
        }
    }
}
