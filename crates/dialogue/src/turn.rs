//! One turn, from the stored state and an input to the outcome.

use std::collections::BTreeMap;

use tandem_center::flow::{
    BOT_LANGUAGE, BOT_STATE_BYTES_MAX, BotInput, BotTurn, Slot, SlotKind, Task, TaskAttempt, Then,
    Wording, secret,
};
use tandem_understanding::cues::{Cues, language_of, ordinal};
use tandem_understanding::danger::Danger;
use tandem_understanding::embedding::Embedding;

use crate::command::Command;
use crate::state::{Frame, Pending, State};
use crate::text::{cut, weight};
use crate::words::{self, Words};
use crate::{Bot, Explanation, Feedback, Outcome, Situation};

/// Characters of a message that are read.
const INPUT_CHARS_MAX: usize = tandem_center::flow::VALUE_CHARS_MAX;

/// Turns of a dialogue, after which it is given up. An echo or an auto-reply would otherwise go on for ever.
const TURNS_MAX: u32 = 200;

/// Earlier turns that a language model sees, and the characters of each side.
const HISTORY_TURNS: usize = 4;
const HISTORY_CHARS: usize = 300;

/// Failures of recognition in a row, after which the call stays with keys.
const DEAF_TURNS_MAX: u32 = 3;

/// A turn while it is worked out.
pub(crate) struct Turn<'a> {
    pub(crate) bot: &'a Bot,
    pub(crate) situation: Situation<'a>,
    pub(crate) state: State,
    pub(crate) language: &'static str,
    /// The customer's words.
    pub(crate) text: String,
    /// The words that the situation's embedding stands for.
    embedded: Option<String>,
    pub(crate) is_question: bool,
    pub(crate) danger: Danger,
    /// The urgent tasks whose hazard the customer denies.
    pub(crate) denied_tasks: Vec<String>,
    /// Whether the words are those of an earlier input, which the question about danger had put aside.
    pub(crate) is_resumed: bool,
    /// Whether the customer may have meant a person, and is therefore told how to get one.
    pub(crate) offers_person: bool,
    pub(crate) keys_only: bool,
    /// Whether a detail is asked for again, perhaps because it was misheard.
    pub(crate) is_retry: bool,
    pub(crate) lines: Vec<String>,
    /// The question to ask, if it is not the one that follows from the open tasks.
    pub(crate) asks: Option<Pending>,
    /// Whether the lines stand for the question.
    pub(crate) has_asked: bool,
    /// Agreement holds for this turn only, so no detail can change after it.
    pub(crate) is_confirmed: bool,
    pub(crate) then: Option<Then>,
    pub(crate) set: BTreeMap<String, String>,
    pub(crate) attempts: Vec<TaskAttempt>,
    pub(crate) misunderstood: Option<String>,
    pub(crate) feedback: Vec<(String, Feedback)>,
    pub(crate) article: Option<(i64, i64)>,
    pub(crate) sms: Option<String>,
    pub(crate) why: Explanation,
}

pub(crate) fn language_of_tag(tag: &str) -> &'static str {
    if tag.starts_with("zh") { "zh" } else { "en" }
}

impl<'a> Turn<'a> {
    pub(crate) fn new(bot: &'a Bot, situation: Situation<'a>) -> Self {
        let stored = situation.variables.bot_state();
        let read = serde_json::from_str::<State>(stored);
        // What cannot be read may have been a task under way, which a person has to finish.
        let then = (read.is_err() && !stored.is_empty()).then_some(Then::Person);
        let state = read.unwrap_or_default();
        let is_given = situation.is_voice || state.language.is_empty();
        Self {
            bot,
            situation,
            language: language_of_tag(if is_given { situation.language } else { &state.language }),
            keys_only: state.deaf_turns >= DEAF_TURNS_MAX,
            state,
            text: String::new(),
            embedded: None,
            is_question: false,
            danger: Danger::Absent,
            denied_tasks: Vec::new(),
            is_resumed: false,
            offers_person: false,
            is_retry: false,
            lines: Vec::new(),
            asks: None,
            has_asked: false,
            is_confirmed: false,
            then,
            set: BTreeMap::new(),
            attempts: Vec::new(),
            misunderstood: None,
            feedback: Vec::new(),
            article: None,
            sms: None,
            why: Explanation { by_embedding: situation.embedding.is_some(), ..Default::default() },
        }
    }

    pub(crate) fn take(mut self, input: &BotInput) -> Outcome {
        self.state.turns += 1;
        if self.state.turns > TURNS_MAX {
            self.leave(Then::GiveUp);
        }
        self.hand_over_removed_tasks();
        let mut commands = self.read(input);
        let asked_by = self.state.fingerprint.replace(self.bot.fingerprint());
        let is_choice = commands == [Command::Yes] || ordinal(&self.text).is_some();
        let only_acknowledges = std::mem::take(&mut self.state.is_paused)
            && self.state.pending == Pending::Confirmation
            && commands == [Command::Yes]
            && self.text.contains(|of: char| !of.is_numeric());
        if only_acknowledges
            || is_choice && asked_by.is_some() && asked_by != self.state.fingerprint
        {
            commands = vec![Command::Greeting];
        }
        // A language model would be given this input, which is only the "no".
        let is_unsure =
            !self.text.is_empty() && !self.is_resumed && commands.iter().any(Command::is_unsure);
        self.why.commands = commands.iter().map(|of| of.name().to_owned()).collect();
        if *input != BotInput::Silence {
            self.state.silences = 0;
        }
        for command in commands {
            if self.then.is_none() {
                self.react(command);
            }
        }
        let then = self.then.take().unwrap_or_else(|| self.go_on());
        self.finish(then, is_unsure)
    }

    fn read(&mut self, input: &BotInput) -> Vec<Command> {
        match input {
            BotInput::Entered { text } => self.enter(text),
            BotInput::Replied { step } => {
                self.tell_result(step);
                Vec::new()
            }
            BotInput::Said { text, phrase, digits } => {
                self.state.deaf_turns = 0;
                let suffix = phrase.as_ref().map(|of| format!("[{of}]")).unwrap_or_default();
                self.hear(text.strip_suffix(&suffix).unwrap_or(text));
                self.understand(phrase.as_deref(), digits.as_deref())
            }
            BotInput::Keys { digits } if self.has_asked_about_danger() => {
                self.answer_about_danger(&Cues::default(), digits)
            }
            BotInput::Silence if self.has_asked_about_danger() => {
                self.answer_about_danger(&Cues::default(), "")
            }
            BotInput::Keys { digits } => self.understand_keys(digits),
            BotInput::Secret { token } => vec![self.take_secret(token)],
            BotInput::Silence => vec![Command::Silence],
            BotInput::CannotListen => {
                self.state.deaf_turns += 1;
                self.keys_only = true;
                vec![Command::Repeat]
            }
        }
    }

    fn take_secret(&mut self, token: &str) -> Command {
        match self.asked_slot().filter(|slot| slot.kind == SlotKind::Secret) {
            Some(slot) if token.is_empty() => Command::Misfit(slot.name.clone(), None),
            Some(slot) => {
                self.set.insert(slot.name.clone(), token.to_owned());
                Command::Set(slot.name.clone(), secret::MASK.to_owned())
            }
            None => Command::Repeat,
        }
    }

    pub(crate) fn hear(&mut self, text: &str) {
        self.text = self.bot.masked(&cut(text.trim(), INPUT_CHARS_MAX));
        // Recognition guesses the punctuation, and a rising voice makes no answer a question.
        if self.situation.is_voice && self.asked_slot().is_some() {
            self.text.retain(|of| !"?？".contains(of));
        }
        self.embedded.get_or_insert_with(|| self.text.clone());
        // An address or a short "cancel" in the other language does not change that of a task.
        let is_detail = self.asked_slot().is_some()
            || self.has_asked_about_danger()
            || !self.state.stack.is_empty() && weight(&self.text) < 8;
        if !self.situation.is_voice && !is_detail {
            self.language = language_of(&self.text).unwrap_or(self.language);
        }
    }

    /// Only the whole input has one.
    pub(crate) fn embedding_of(&self, text: &str) -> Option<&'a Embedding> {
        self.situation.embedding.filter(|_| self.embedded.as_deref() == Some(text))
    }

    fn enter(&mut self, text: &str) -> Vec<Command> {
        let was_running = self.state.stack.last().is_some_and(|of| of.is_running);
        if was_running {
            self.end_task(true);
            if self.state.language == self.language {
                return Vec::new();
            }
        }
        self.abandon_tasks();
        (self.state.pending, self.state.misses) = (Pending::Request(Vec::new()), 0);
        self.hear(if was_running { "" } else { text });
        let mut commands =
            if self.text.is_empty() { Vec::new() } else { self.understand(None, None) };
        commands.retain(|of| {
            !matches!(
                of,
                Command::Greeting | Command::Restart | Command::Repeat | Command::Yes | Command::No
            )
        });
        // A customer who begins with a request is not asked for one.
        if commands.is_empty() || !self.bot.has_tasks() && self.danger == Danger::Absent {
            self.line(self.render(&self.bot.step.greeting));
        }
        if commands.is_empty() {
            (self.has_asked, self.asks) = (!self.lines.is_empty(), Some(self.request()));
        }
        commands
    }

    fn finish(mut self, then: Then, is_unsure: bool) -> Outcome {
        let hand_over = self.hand_over();
        let just_done = self.state.done.last().filter(|of| {
            self.attempts.iter().any(|at| at.number == of.number) || self.why.commands.is_empty()
        });
        if let Some(frame) = self.state.stack.last().or(just_done) {
            (self.why.task, self.why.slots) = (Some(frame.task.clone()), frame.values.clone());
        }
        if matches!(then, Then::Person | Then::GiveUp) {
            self.state.stack.clear();
        }
        let history = self.state.history.clone();
        let is_served = self.state.stack.is_empty()
            && !self.state.has_open_request
            && !self.has_asked_about_danger();
        self.remember_turn();
        self.language.clone_into(&mut self.state.language);
        self.set.insert(BOT_LANGUAGE.to_owned(), self.language.to_owned());
        Outcome {
            turn: BotTurn {
                state: self.stored_state(),
                language: self.language.to_owned(),
                lines: self.lines,
                set: self.set,
                hand_over,
                attempts: self.attempts,
                misunderstood: self.misunderstood,
                then,
                is_urgent: self.state.is_urgent,
            },
            why: self.why,
            article: self.article,
            feedback: self.feedback,
            question: self.state.question,
            has_helped: self.state.helped > 0,
            is_served,
            sms: self.sms,
            is_unsure,
            history,
        }
    }

    fn remember_turn(&mut self) {
        let (history, reply) = (&mut self.state.history, cut(&self.lines.join(" "), HISTORY_CHARS));
        if !self.text.is_empty() {
            history.push((cut(&self.text, HISTORY_CHARS), reply));
            history.drain(..history.len().saturating_sub(HISTORY_TURNS));
        } else if let Some((_, last)) = history.last_mut() {
            *last = reply;
        }
    }

    /// A very long article is not kept for repeating.
    fn stored_state(&mut self) -> String {
        if self.state.told.iter().map(String::len).sum::<usize>() > BOT_STATE_BYTES_MAX / 4 {
            self.state.told.clear();
        }
        serde_json::json!(self.state).to_string()
    }

    /// The task that is being worked on.
    pub(crate) fn current(&self) -> Option<(&Frame, &'a Task)> {
        let frame = self.state.stack.last()?;
        Some((frame, self.bot.task(&frame.task)?))
    }

    pub(crate) fn slot(&self, name: &str) -> Option<&'a Slot> {
        self.current()?.1.slots.iter().find(|slot| slot.name == name)
    }

    pub(crate) fn asked_slot(&self) -> Option<&'a Slot> {
        if let Pending::Slot(name) = &self.state.pending { self.slot(name) } else { None }
    }

    pub(crate) fn word(&self, words: Words) -> String {
        words::fill(words, self.language, &[])
    }

    pub(crate) fn render(&self, wording: &Wording) -> String {
        wording.render(self.language, self.situation.variables)
    }

    pub(crate) fn list<'w>(&self, items: impl Iterator<Item = &'w Wording>) -> String {
        items.map(|of| self.render(of)).collect::<Vec<_>>().join(&self.word(words::COMMA))
    }

    pub(crate) fn line(&mut self, line: String) {
        if !line.is_empty() && self.lines.last() != Some(&line) {
            self.lines.push(line);
        }
    }

    pub(crate) fn say(&mut self, words: Words) {
        self.say_with(words, &[]);
    }

    pub(crate) fn say_with(&mut self, words: Words, values: &[&str]) {
        self.line(words::fill(words, self.language, values));
    }
}
