//! The rules around the dialogue engine: they ask a worker for a turn, commit it, and queue the messages that arrive meanwhile.
//!
//! The engine never runs here, so it can change without a new format version.

use std::collections::VecDeque;
use std::mem::take;

use serde::{Deserialize, Serialize};
use tandem_center::flow::{
    self, BotEvent, BotInput, BotTurn, Expected, Flow, IvrResult, Position, Then,
};
use tandem_dialogue::Feedback;
use tandem_knowledge::bot::{self, BotOutcome};
use tandem_store::words::squeezed;
use tandem_store::{Failure, Transaction, all, json, of_json};

use super::intent::Intent;
use super::{Bot, HANDING_OVER, QUESTION_CHARACTERS_MAX};
use crate::command::{Found, Received, SecretAnswer, WrittenTurn};
use crate::conversation::{ConversationState as State, Message, MessageChoice};
use crate::delivery::OutboxTask;
use crate::flow::FlowRun;
use crate::secret_input::Question;
use crate::update::{ConversationUpdate, Step, cut};

/// Messages that wait for the bot. With one more, a person reads them all.
const QUEUED_MAX: usize = 10;

/// What a conversation with the bot keeps besides the engine's state, which is among the flow's variables.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Dialogue {
    /// Whether a worker runs the engine or a step.
    pub(crate) is_busy: bool,
    pub(crate) pending: Option<PendingTurn>,
    queued: VecDeque<QueuedMessage>,
    /// Whether the customer had been helped before the engine's first turn.
    had_helped: bool,
}

/// A turn that a worker has to take.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct PendingTurn {
    pub(crate) input: BotInput,
    /// What the flow has said on its way to the bot. It goes into the same message, because WeChat and mail limit their number.
    preface: String,
    /// Whether the input was written before the bot's last reply.
    is_early: bool,
}

/// A stored message that the flow has not heard yet.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct QueuedMessage {
    number: i64,
    secret: Option<SecretAnswer>,
    /// Counts if the bot hands over before it reads the message. Since version 7.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    is_emergency: bool,
}

pub(crate) fn record_feedback(tx: &Transaction<'_>, feedback: &[(String, Feedback)]) -> Step {
    feedback.iter().try_for_each(|(question, feedback)| {
        let outcome = match *feedback {
            Feedback::Nothing => BotOutcome::Nothing,
            Feedback::Answered => BotOutcome::Answered,
            Feedback::Chosen(article) => BotOutcome::Chosen(article),
            Feedback::Helped(article) => BotOutcome::Helped(article),
            Feedback::NotHelped(article) => BotOutcome::NotHelped(article),
        };
        bot::heard(tx, &cut(question, QUESTION_CHARACTERS_MAX), outcome)
    })
}

impl ConversationUpdate<'_> {
    /// Every way out of a flow leads through here: a hand-over, a timeout, an agent who steps in, closing and erasure.
    pub(crate) fn leave_flow(&mut self) {
        self.lifecycle.place = None;
        if self.lifecycle.dialogue.take().is_none() {
            return;
        }
        if self.it.state != State::Closed {
            self.it.data.extend(self.lifecycle.variables.hand_over());
        }
        // A turn that is under way must not reach the flow when it begins again.
        self.lifecycle.step += 1;
        self.lifecycle.variables.forget_bot();
        self.lifecycle.variables.forget_secrets();
    }

    /// Keeps the current message for later if a worker is busy, and says whether one is.
    pub(crate) fn queue_message(&mut self, may_speak: bool) -> Result<bool, Failure> {
        let busy = self.lifecycle.dialogue.as_mut().filter(|dialogue| dialogue.is_busy);
        let Some((dialogue, number)) = busy.zip(self.message) else { return Ok(false) };
        if may_speak && dialogue.queued.len() < QUEUED_MAX {
            let secret = self.secret.take();
            dialogue.queued.push_back(QueuedMessage { number, secret, is_emergency: false });
        } else {
            self.enqueue()?;
        }
        Ok(true)
    }

    /// Notes that the current message describes an emergency, if it waits for the bot.
    pub(crate) fn mark_queued_emergency(&mut self) {
        let last = self.lifecycle.dialogue.as_mut().and_then(|of| of.queued.back_mut());
        if let Some(last) = last.filter(|last| Some(last.number) == self.message) {
            last.is_emergency = true;
        }
    }

    /// A worker has answered. Returns the turn that it was asked for, if any, and the messages that have arrived meanwhile.
    pub(crate) fn finish_work(&mut self) -> (Option<PendingTurn>, VecDeque<QueuedMessage>) {
        let Some(dialogue) = &mut self.lifecycle.dialogue else { return Default::default() };
        dialogue.is_busy = false;
        (dialogue.pending.take(), take(&mut dialogue.queued))
    }

    /// Gives messages to the flow until a worker is busy again or a person takes over. A flow that has ended begins again.
    pub(crate) fn hear_queued(&mut self, flow: &str, mut queued: VecDeque<QueuedMessage>) -> Step {
        while matches!(self.it.state, State::Flow | State::Closed) {
            if let Some(dialogue) = self.lifecycle.dialogue.as_mut().filter(|of| of.is_busy) {
                dialogue.queued = queued;
                return Ok(());
            }
            let Some(message) = queued.pop_front() else { break };
            if let Some(text) = self.read_queued(message)? {
                self.is_early = true;
                self.walk(Some(flow), &text, true)?;
            }
        }
        if queued.iter().any(|unread| unread.is_emergency) {
            self.hears_emergency()?;
        }
        Ok(())
    }

    /// Whether the bot's last message has not left yet, or has failed.
    fn has_unsent_reply(&self) -> rusqlite::Result<bool> {
        let last = crate::query::last_of(self.tx.db, self.it.number, "who = 'bot'")?;
        let sql = "SELECT 1 FROM said LEFT JOIN outbox ON outbox.number = letter
                   WHERE said.number = ?1 AND coalesce(outbox.state, said.body ->> 'fate') IN ('waiting', 'failed')";
        self.tx.db.prepare_cached(sql)?.exists([last])
    }

    /// The text of a message, which is masked if it has overtaken a secret question. None for a secret that is no longer wanted.
    fn read_queued(&mut self, queued: QueuedMessage) -> Result<Option<String>, Failure> {
        let (tx, QueuedMessage { number, secret, .. }) = (self.tx, queued);
        let sql = "SELECT body FROM said WHERE number = ?1";
        let stored: Option<Message> = all(tx.db, sql, [number], |row| of_json(row, 0))?.pop();
        let Some(mut stored) = stored else { return Ok(None) };
        let Some(question) = Question::of(tx.db, &self.terms, &self.lifecycle)? else {
            return Ok(secret.is_none().then_some(stored.text));
        };
        let mut message = Received { text: stored.text.clone(), secret, ..Received::default() };
        question.conceal(&mut message, |_| String::new());
        if message.text != stored.text {
            (stored.text, stored.html) = (message.text, None);
            let sql = "UPDATE said SET log_index = ?2, body = ?3 WHERE number = ?1";
            tx.run(sql, (number, tx.index, json(&stored)))?;
            tx.reindex(self.it.number)?;
        }
        self.secret = message.secret;
        Ok(Some(stored.text))
    }
}

impl FlowRun<'_, '_> {
    /// The flow has come to a `bot` step. One with tasks reads every message itself, because a call for help may start a task.
    pub(crate) fn enter_bot(
        &mut self,
        flow: &Flow,
        position: Position,
        mut input: BotInput,
    ) -> Step {
        let has_tasks = flow.bot(&position.step).is_some_and(|step| !step.tasks.is_empty());
        // Only the engine can tell whether the words around a request for a person report an emergency.
        let may_be_emergency = self.intent == Some(Intent::PersonAndMore)
            && self.work.lifecycle.question.is_some()
            && self.work.tx.version()? >= 7;
        let asks_for_person = !has_tasks && self.wants_person() && !may_be_emergency;
        if self.skips_bot || !self.may_speak || asks_for_person {
            return self.enqueue();
        }
        if !has_tasks && self.intent == Some(Intent::Goodbye) {
            return self.says_goodbye();
        }
        if let BotInput::Entered { text } = &mut input {
            *text = self.work.lifecycle.question.take().unwrap_or_default();
        }
        self.work.lifecycle.place = Some((flow.name.to_string(), position));
        self.request_turn(input)
    }

    pub(crate) fn hear_at_bot(&mut self, flow: &Flow, position: &Position, text: &str) -> Step {
        if let Some(SecretAnswer { token, wants_person }) = self.work.secret.take() {
            self.work.lifecycle.question = None;
            return match wants_person {
                true => self.hand_over(flow, position, false),
                false => self.request_turn(BotInput::Secret { token }),
            };
        }
        if self.answers_version_5(text) {
            let ended = self.bot_hears(text)?;
            return self.after_bot(flow, position, ended);
        }
        // A picture or a voice note is for a person.
        if text.is_empty() {
            return self.hand_over(flow, position, false);
        }
        let word = squeezed(text);
        let is_button =
            |expected: &Expected| expected.choices.iter().any(|(_, label)| squeezed(label) == word);
        let is_answer =
            word.parse::<u128>().is_ok() || position.bot_expects().is_some_and(is_button);
        if !is_answer
            && matches!(self.intent, None | Some(Intent::Greeting | Intent::Restart))
            && let Some(command) = self.command(flow, text)
        {
            return self.starts(flow, Some(command));
        }
        if self.wants_person() {
            self.keeps_question(text);
        }
        self.work.lifecycle.question = None;
        self.work.is_early |= self.work.has_unsent_reply()?;
        self.request_turn(BotInput::Said { text: text.to_owned(), phrase: None, digits: None })
    }

    fn request_turn(&mut self, input: BotInput) -> Step {
        let (preface, is_early) = (take(&mut self.said).text, self.work.is_early);
        let lifecycle = &mut self.work.lifecycle;
        let Bot { question, has_helped, .. } = take(&mut lifecycle.bot);
        (lifecycle.bot, lifecycle.was_served) =
            (Bot { question, has_helped, ..Bot::default() }, false);
        let dialogue = lifecycle.dialogue.get_or_insert_default();
        if lifecycle.variables.bot_state().is_empty() {
            dialogue.had_helped = has_helped;
        }
        dialogue.pending = Some(PendingTurn { input, preface, is_early });
        self.sends_for(true, |number, step| OutboxTask::Turn { number, step })
    }

    pub(crate) fn after_turn(
        &mut self,
        flow: &Flow,
        position: &Position,
        pending: PendingTurn,
        found: Found,
    ) -> Step {
        self.line(&pending.preface);
        let Found::Turn(written) = found else { return self.hand_over(flow, position, true) };
        if written.flow != flow.version {
            self.work.is_early = pending.is_early;
            return self.request_turn(pending.input);
        }
        let confirms = matches!(&written.turn.then, Then::Run { task } if flow.task(task).is_some_and(|task| task.confirm));
        let is_said = matches!(pending.input, BotInput::Said { .. });
        if pending.is_early && is_said && (confirms || written.only_agrees) {
            // Nobody agrees to what they have not read. The question stays open, and is the last message.
            self.work.lifecycle.was_served = written.is_served && !confirms;
            return Ok(());
        }
        let tx = self.work.tx;
        if let Some((article, _)) = written.article
            && bot::answer(tx.db, article, tx.at)?.is_none()
        {
            return self.hand_over(flow, position, false);
        }
        self.record_turn(flow, &pending.input, &written)?;
        self.follow_turn(flow, position, written.turn)
    }

    fn record_turn(&mut self, flow: &Flow, input: &BotInput, written: &WrittenTurn) -> Step {
        let (turn, lifecycle) = (&written.turn, &mut self.work.lifecycle);
        let had_helped = lifecycle.dialogue.as_ref().is_some_and(|dialogue| dialogue.had_helped);
        lifecycle.bot.has_helped = had_helped || written.has_helped;
        // The engine does not know what the customer has told a menu before.
        let has_unheard = matches!(input, BotInput::Entered { text } if text.is_empty())
            && lifecycle.bot.question.is_some()
            && !lifecycle.bot.has_helped;
        lifecycle.was_served = written.is_served && !has_unheard;
        if let Some(question) = &written.question {
            lifecycle.bot.question = Some(cut(question, QUESTION_CHARACTERS_MAX));
        }
        self.work.it.language.clone_from(&turn.language);
        self.said.article = written.article;
        record_feedback(self.work.tx, &written.feedback)?;
        Ok(self.work.emit_bot(&BotEvent::Turn {
            flow: flow.name.to_string(),
            language: turn.language.clone(),
            attempts: turn.attempts.clone(),
            misunderstood: turn.misunderstood.clone(),
        })?)
    }

    fn follow_turn(&mut self, flow: &Flow, position: &Position, mut turn: BotTurn) -> Step {
        let (mut then, lines) = (turn.then.clone(), take(&mut turn.lines));
        if matches!(&then, Then::Listen(expected) if expected.is_secret) && self.work.is_mail() {
            // The answer would stay in the mailbox, and later mails would quote it.
            then = Then::Person;
        } else {
            self.line(&lines.join("\n"));
        }
        if matches!(then, Then::Goodbye | Then::Restart | Then::Person | Then::GiveUp) {
            // These lead elsewhere than in a call, so the interpreter only stores the state.
            turn.then = Then::Listen(Expected::default());
        }
        let next = self.resumes(flow, position, IvrResult::Turn(Box::new(turn)));
        match (then, next) {
            (Then::Listen(expected), flow::Next::Act(position, _))
                if position.bot_expects().is_some() =>
            {
                let choices =
                    expected.choices.into_iter().map(|(key, label)| MessageChoice { key, label });
                self.said.choices = choices.collect();
                if let Some(digits) = expected.digits {
                    self.work.lifecycle.last_secret = expected.is_secret.then_some(digits);
                }
                self.work.lifecycle.place = Some((flow.name.to_string(), position));
                self.speak()
            }
            // The interpreter has refused the turn.
            (Then::Listen(_), _) => self.enqueue(),
            (Then::Run { .. } | Then::Accept { .. }, next) => {
                if matches!(next, flow::Next::Enqueue { .. })
                    && self.work.terms.acknowledgement.is_none()
                {
                    self.line(self.word(HANDING_OVER));
                }
                self.learn_customer()?;
                self.follow(flow, next)
            }
            (Then::Done, next) => {
                // A farewell does not count as help.
                self.intent = Some(Intent::Greeting);
                self.follow(flow, next)
            }
            (Then::Goodbye, _) => {
                self.work.emit_bot(&BotEvent::Finished)?;
                self.speak()?;
                self.work.closes()
            }
            (Then::Restart, _) => {
                let was_served = self.work.lifecycle.was_served;
                self.starts(flow, None)?;
                self.work.lifecycle.was_served |= was_served;
                Ok(())
            }
            (Then::Person, _) => {
                (self.intent, self.skips_bot) = (Some(Intent::Person), true);
                self.hand_over(flow, position, false)
            }
            (Then::GiveUp, _) => self.hand_over(flow, position, false),
        }
    }

    /// Leaves the bot by `on_failure` or `on_unavailable`. If that would close the conversation, it waits for a person.
    fn hand_over(&mut self, flow: &Flow, position: &Position, is_unavailable: bool) -> Step {
        let step = flow.bot(&position.step).and(flow.step(&position.step));
        let Some(flow::Step::Feature(step)) = step else { return self.enqueue() };
        let exit =
            step.on_unavailable.as_ref().filter(|_| is_unavailable).unwrap_or(&step.on_failure);
        self.is_puzzled = true;
        self.skips_bot |= is_unavailable;
        let next = self.interpret(|variables, context| {
            flow::go_to(flow, (exit.clone(), position.answered), variables, context)
        });
        self.follow(flow, next)
    }
}
