//! The question that ends a turn: its words, its buttons and keys, and what recognition listens for.

use tandem_center::flow::{Expected, Slot, SlotKind, Then};

use tandem_speech_text::Language;

use crate::command::Command;
use crate::slots::{self, LISTED_MAX};
use crate::state::{Pending, Suggestion, Target};
use crate::text::capitalized;
use crate::turn::Turn;
use crate::words::{self, Words};

/// Phrases that recognition listens for. It takes longer with each.
const PHRASES_MAX: usize = 40;
const KEYWORDS_MAX: usize = 8;

/// An answer that has a button in writing, and a key in a call.
pub(crate) struct Button {
    pub(crate) key: String,
    pub(crate) label: String,
    pub(crate) command: Command,
}

impl Suggestion {
    pub(crate) fn command(&self) -> Command {
        match &self.target {
            Target::Task(task) => Command::Start(task.clone()),
            Target::Article(article) => Command::Choose(*article, self.title.clone()),
        }
    }
}

impl<'a> Turn<'a> {
    /// The opening question. A bot without tasks offers articles to begin with.
    pub(crate) fn request(&self) -> Pending {
        if self.situation.is_voice || self.bot.has_tasks() {
            return Pending::Request(Vec::new());
        }
        let topics = self.situation.library.topics(self.language).into_iter();
        Pending::Request(
            topics
                .map(|of| Suggestion { title: of.title, target: Target::Article(of.article) })
                .collect(),
        )
    }

    /// The slots that are read back, and can be changed.
    pub(crate) fn details(&self) -> Vec<&'a Slot> {
        let slots = self.current().into_iter().flat_map(|(_, task)| &task.slots);
        slots.filter(|slot| slot.kind != SlotKind::Secret).collect()
    }

    /// The answers to the pending question, without the one for a person.
    pub(crate) fn buttons(&self) -> Vec<Button> {
        let of = |words: Words, command: Command| (self.word(words), command);
        let cancel = of(words::CANCEL, Command::Cancel);
        let answers: Vec<(String, Command)> = match &self.state.pending {
            Pending::Request(_) if self.bot.has_tasks() => return self.task_buttons(),
            Pending::AnythingElse | Pending::Rephrase => return self.task_buttons(),
            Pending::Which(one) if self.situation.is_voice && one.len() == 1 => {
                vec![(one[0].title.clone(), one[0].command()), of(words::NO, Command::No)]
            }
            Pending::Request(all) | Pending::Which(all) => {
                all.iter().map(|of| (of.title.clone(), of.command())).collect()
            }
            Pending::Start(task) => {
                vec![of(words::YES, task.command()), of(words::NO, Command::No)]
            }
            Pending::Confirmation if self.details().is_empty() => {
                vec![of(words::AGREE, Command::Yes), cancel]
            }
            Pending::Confirmation => {
                vec![of(words::AGREE, Command::Yes), of(words::CHANGE, Command::No), cancel]
            }
            Pending::Change => {
                let change = |slot: &Slot| {
                    (capitalized(&self.render(&slot.label)), Command::Change(slot.name.clone()))
                };
                self.details()
                    .into_iter()
                    .take(LISTED_MAX - 1)
                    .map(change)
                    .chain([cancel])
                    .collect()
            }
            Pending::Slot(name)
                if self.situation.is_voice
                    && self.slot(name).is_some_and(|of| of.optional && slots::is_free(of)) =>
            {
                vec![of(words::SKIP, Command::Skip)]
            }
            Pending::Slot(name) => {
                let Some(slot) =
                    self.slot(name).filter(|of| (1..=LISTED_MAX).contains(&of.choices.len()))
                else {
                    return Vec::new();
                };
                let values = slot.choices.iter().map(|of| {
                    (self.render(&of.label), Command::Set(name.clone(), of.value.clone()))
                });
                values.chain(slot.optional.then(|| of(words::SKIP, Command::Skip))).collect()
            }
            Pending::Helped(_) => vec![of(words::SOLVED, Command::Yes)],
            Pending::Offer(_) | Pending::Sms(_) | Pending::ReadOn(..) | Pending::Danger(_) => {
                vec![of(words::YES, Command::Yes), of(words::NO, Command::No)]
            }
        };
        let numbered = (1..=LISTED_MAX).zip(answers);
        numbered
            .map(|(key, (label, command))| Button { key: key.to_string(), label, command })
            .collect()
    }

    /// The tasks that have a key. If none has one, they are numbered.
    fn task_buttons(&self) -> Vec<Button> {
        let mut free = ('1'..='9').filter(|_| self.bot.tasks().all(|(_, task)| task.key.is_none()));
        let mut buttons = Vec::new();
        for (id, task) in self
            .bot
            .tasks()
            .filter(|of| self.situation.is_voice || !self.bot.switches_language(of.1))
        {
            buttons.extend(task.key.or_else(|| free.next()).map(|key| Button {
                key: key.to_string(),
                label: self.render(&task.title),
                command: Command::Start(id.to_owned()),
            }));
        }
        buttons.sort_by(|a, b| a.key.cmp(&b.key));
        buttons
    }

    fn keys_can_answer(&self) -> bool {
        self.asked_slot().map_or_else(|| !self.buttons().is_empty(), |slot| !slots::is_free(slot))
    }

    pub(crate) fn ask(&mut self, question: Pending) -> Then {
        self.state.pending = question;
        if self.keys_only && !self.keys_can_answer() {
            self.lines.clear();
            if self.asked_slot().is_some_and(|slot| slot.optional) {
                self.react(Command::Skip);
                return self.go_on();
            }
            self.leave(Then::GiveUp);
            return Then::GiveUp;
        }
        // A caller who was silent can still ask for the last answer again.
        if self.state.silences == 0 {
            self.state.told.clone_from(&self.lines);
        }
        if !self.has_asked {
            self.put_question();
        }
        let (slot, buttons) = (self.asked_slot(), self.buttons());
        self.why.asks = slot.map(|slot| slot.name.clone());
        let mut expected = Expected {
            digits: slot.filter(|of| buttons.is_empty() && !slots::is_free(of)).map(|of| of.digits),
            is_secret: slot.is_some_and(|slot| slot.kind == SlotKind::Secret),
            keys_only: self.keys_only,
            ..Expected::default()
        };
        if let Some(digits) = expected.digits {
            self.state.last_secret = expected.is_secret.then_some(digits);
        }
        expected.last_secret = self.state.last_secret;
        if self.situation.is_voice {
            self.explain_keys(&buttons);
            expected.phrases = self.phrases(&buttons);
        } else if slot.is_none() || !buttons.is_empty() || self.offers_person && !expected.is_secret
        {
            let person = if let Pending::Helped(_) = self.state.pending {
                words::NOT_SOLVED
            } else {
                words::PERSON
            };
            let labels = buttons.into_iter().map(|of| (of.key, of.label));
            expected.choices = labels.chain([("0".to_owned(), self.word(person))]).collect();
        }
        Then::Listen(expected)
    }

    fn put_question(&mut self) {
        let has_tasks = self.bot.has_tasks();
        match self.state.pending.clone() {
            Pending::Request(_) => {
                self.say(if has_tasks { words::HOW_CAN_I_HELP } else { words::ASK });
            }
            Pending::AnythingElse => {
                self.say(if has_tasks { words::ANYTHING_ELSE } else { words::ANOTHER_QUESTION });
            }
            Pending::Rephrase => self.say(words::REPHRASE),
            Pending::Which(all) if self.situation.is_voice => {
                for (lead, of) in [words::DO_YOU_MEAN, words::OR].into_iter().zip(&all) {
                    self.say(lead);
                    self.line(of.title.clone());
                }
                self.say(if all.len() == 1 { words::YES_OR_NO } else { words::FIRST_OR_SECOND });
            }
            Pending::Which(_) => self.say(if has_tasks { words::WHICH_TASK } else { words::WHICH }),
            Pending::Start(task) => self.say_with(words::OFFER_TASK, &[&task.title]),
            Pending::Slot(name) => {
                let Some(slot) = self.slot(&name) else { return self.say(words::REPHRASE) };
                let own = Some(self.with_values(&slot.ask)).filter(|of| !of.is_empty());
                self.line(own.unwrap_or_else(|| {
                    slots::question(slot, self.language, self.situation.variables)
                }));
            }
            Pending::Confirmation => self.read_back(),
            Pending::Change => self.say(words::WHAT_TO_CHANGE),
            Pending::Offer(step) => {
                self.lines.extend(self.bot.reply(&step).map(|of| self.with_values(&of.offer)));
            }
            Pending::Helped(_) => self.say(words::HELPED),
            Pending::Sms(_) => self.say(words::OFFER_SMS),
            Pending::ReadOn(..) => self.say(words::READ_ON),
            Pending::Danger(_) => self.say(words::ANY_DANGER),
        }
    }

    fn read_back(&mut self) {
        let Some((frame, task)) = self.current() else { return };
        let values = frame.values.clone();
        self.say_with(words::CONFIRM, &[&self.render(&task.title)]);
        for slot in self.details() {
            if let Some(value) = values.get(&slot.name).filter(|of| !of.is_empty()) {
                self.say_with(
                    words::DETAIL,
                    &[&capitalized(&self.render(&slot.label)), &self.shown(slot, value)],
                );
            }
        }
        self.say(words::GO_AHEAD);
    }

    /// Numbers can always be typed. The other keys are read out once speaking has not worked.
    fn explain_keys(&mut self, buttons: &[Button]) {
        let needs_keys =
            self.keys_only || self.is_retry || self.state.misses + self.state.silences > 0;
        let is_typed = |slot: &&Slot| buttons.is_empty() && !slots::is_free(slot);
        if let Some(slot) = self.asked_slot().filter(is_typed) {
            match (slot.kind, needs_keys) {
                (SlotKind::Date, true) => self.say(words::DATE_BY_KEYS),
                (SlotKind::Amount, true) => {
                    [words::USE_KEYS, words::AMOUNT_BY_KEYS]
                        .into_iter()
                        .for_each(|of| self.say(of));
                }
                (SlotKind::Secret, _) | (_, true) => self.say(words::USE_KEYS),
                (SlotKind::Number | SlotKind::Phone, false) => self.say(words::OR_KEYS),
                (_, false) => {}
            }
        } else if needs_keys {
            if buttons.get(1).is_some_and(|of| of.command == Command::No) {
                self.say(words::YES_OR_NO_BY_KEYS);
            } else {
                buttons.iter().for_each(|of| self.say_with(words::PRESS, &[&of.label, &of.key]));
            }
            self.say(words::PERSON_BY_KEY);
        } else if self.offers_person {
            self.say(words::PERSON_BY_KEY);
        }
    }

    fn phrases(&self, buttons: &[Button]) -> Vec<String> {
        let answers = match &self.state.pending {
            Pending::Request(_) | Pending::AnythingElse | Pending::Rephrase => words::LEAVING,
            Pending::Which(all) if all.len() > 1 => words::CHOOSING,
            Pending::Slot(_) => words::SKIPPING,
            Pending::Change => [""; 2],
            Pending::Which(_)
            | Pending::Start(_)
            | Pending::Confirmation
            | Pending::Offer(_)
            | Pending::Helped(_)
            | Pending::Sms(_)
            | Pending::Danger(_)
            | Pending::ReadOn(..) => words::AGREEING,
        };
        let mut phrases = Vec::new();
        // A caller often answers "Do you mean…?" by saying it again.
        let is_named = |of: &&Button| {
            (answers != words::AGREEING || matches!(self.state.pending, Pending::Which(_)))
                && matches!(of.command, Command::Start(_) | Command::Change(_))
        };
        phrases.extend(buttons.iter().filter(is_named).map(|of| of.label.clone()));
        let choices = self
            .asked_slot()
            .or_else(|| self.offered_slot())
            .into_iter()
            .flat_map(|slot| &slot.choices);
        phrases.extend(choices.map(|of| self.render(&of.label)));
        if self.state.pending == Pending::Confirmation {
            let wrong = |slot: &Slot| {
                words::fill(words::IS_WRONG, self.language, &[&self.render(&slot.label)])
            };
            phrases.extend(self.details().into_iter().map(wrong));
        }
        let keywords = self.bot.tasks().flat_map(|(_, task)| &task.keywords);
        let is_expected =
            |of: &&String| answers == words::LEAVING && Language::of(of).tag() == self.language;
        phrases.extend(keywords.filter(is_expected).take(KEYWORDS_MAX).cloned());
        phrases.truncate(PHRASES_MAX);
        let fixed = [answers, words::REPAIRING].map(|of| self.word(of)).join("|");
        phrases.extend(fixed.split('|').filter(|of| !of.is_empty()).map(str::to_owned));
        phrases
    }

    /// The slot that an offer such as "Another place?" is about.
    pub(crate) fn offered_slot(&self) -> Option<&'a Slot> {
        let Pending::Offer(step) = &self.state.pending else { return None };
        let name = self.bot.reply(step)?.ask_again.first()?;
        self.bot.task(&self.state.done.last()?.task)?.slots.iter().find(|of| of.name == *name)
    }
}
