//! What people do with a conversation, and who may.
//!
//! Agents see what is in their queues, and what they have or follow. What a colleague has is theirs to answer; a
//! supervisor may do everything with what they see.

use tandem_api::auth::level::Level as _;
use tandem_center::task::Medium;
use tandem_knowledge::bot::{self, BotOutcome};
use tandem_protocol::error::{ErrorBody, ErrorCode};
use tandem_store::{Failure, all, refuse};

use super::command::{
    ConversationAct, ConversationResult, ConversationVerb as Verb, VisibleQueues,
};
use super::conversation::{Conversation, ConversationState as State, Message, MessageSource};
use super::errors;
use super::identity::REDIRECTED;
use super::mail::MailOptions;
use super::outgoing::{SendOptions, check};
use super::query::last_of;
use super::update::{ConversationUpdate, Step, TYPING_MS, missing};
use crate::permissions::MANAGE_CONVERSATIONS;
use crate::settings::ChannelKind;

/// People who follow one conversation.
pub(super) const COLLEAGUES_MAX: usize = 50;

const SNOOZE_MS_MAX: i64 = 366 * 86_400_000;

impl Conversation {
    /// Whether a person may read it. One that is still in its flow, or was only a notice, belongs to its channel's queue.
    pub(super) fn is_for(&self, person: &str, reach: &VisibleQueues, home: &str) -> bool {
        let queue = self.queue.as_deref().unwrap_or(home);
        reach.as_ref().is_none_or(|queues| queues.contains(queue))
            || self.agent.as_deref() == Some(person)
            || self.colleagues.contains(person)
    }
}

fn needed<T>(value: Option<T>, name: &str) -> Result<T, Failure> {
    value.map_or_else(|| refuse(ErrorCode::BadRequest, format!("this needs `{name}`")), Ok)
}

impl ConversationUpdate<'_> {
    pub(super) fn act(
        mut self,
        act: ConversationAct,
        reach: &VisibleQueues,
        reserves: bool,
    ) -> Result<ConversationResult, Failure> {
        let me = self.tx.person().unwrap_or_default();
        if !self.it.is_for(me, reach, &self.terms.queue) {
            return Err(missing(self.it.number).into());
        }
        self.allow_if_erased(act.verb)?;
        if !matches!(
            act.verb,
            Verb::Read | Verb::Type | Verb::Whisper | Verb::Join | Verb::Identify | Verb::Label
        ) {
            self.is_free_for(me)?;
        }
        let (before, verb) = (self.it.agent.clone(), act.verb);
        if verb == Verb::Split {
            return self.split(me, needed(act.message, "message")?, &act.text);
        }
        let ends = (verb == Verb::Close || verb == Verb::Say && act.closes)
            && self.it.state != State::Closed;
        // An address that has just failed is not asked for a rating.
        let is_rated = ends && !(verb == Verb::Close && self.it.is_undelivered);
        self.classify(&act, ends)?;
        self.does(me, act, (reach, reserves))?;
        if is_rated {
            self.ask_for_rating()?;
        }
        if let Some(agent) = before.filter(|agent| Some(agent) != self.it.agent.as_ref()) {
            self.tx.publish(self.it.number, "changed", &self.audience([agent]))?;
        }
        let details = [
            (Verb::Type, "typing"),
            (Verb::Say, "message"),
            (Verb::Whisper, "whisper"),
            (Verb::Hand, "given"),
        ];
        self.save(details.iter().find(|of| of.0 == verb).map_or("changed", |of| of.1))
    }

    fn does(
        &mut self,
        me: &str,
        act: ConversationAct,
        (reach, reserves): (&VisibleQueues, bool),
    ) -> Step {
        let message = Message {
            text: act.text.trim_end().to_owned(),
            files: act.files,
            ..Message::default()
        };
        let options = MailOptions { cc: act.cc, bcc: act.bcc, markdown: act.markdown };
        match act.verb {
            Verb::Read => self.reads(me, act.seen)?,
            Verb::Type => {
                self.follows(me)?;
                self.it.typing.insert(me.to_owned(), self.tx.at + TYPING_MS);
            }
            Verb::Say => {
                let quotes = if act.quote { self.last_mail()? } else { Vec::new() };
                let message = self.as_mail(Message { quotes, ..message }, options)?;
                self.says_knowing(
                    me,
                    message,
                    (needed(act.seen, "seen")?, act.closes),
                    act.article,
                )?;
            }
            Verb::Forward => self.forward(&needed(act.to, "to")?, message, options, act.message)?,
            Verb::Whisper => {
                self.whispers(message)?;
                self.follows(me)?;
                act.agent.map_or(Ok(()), |agent| self.mention(agent))?;
            }
            Verb::Take => {
                self.is_held(me, State::Open)?;
                self.event("taken".to_owned())?;
            }
            Verb::Join => {
                self.follows(me)?;
                self.event("joined".to_owned())?;
            }
            Verb::Hand => self.hands(&needed(act.agent, "agent")?, message, reserves)?,
            Verb::Move => self.moves(act.queue, act.priority, message)?,
            Verb::Snooze => self.snoozes(me, needed(act.until, "until")?)?,
            Verb::Close
                if act
                    .seen
                    .is_some_and(|seen| self.last("customer").is_ok_and(|last| last > seen)) =>
            {
                return unseen(errors::customer_wrote_meanwhile());
            }
            Verb::Close => self.closes()?,
            Verb::Merge => self.merges(me, needed(act.into, "into")?, reach)?,
            Verb::Identify => self.identify(needed(act.who, "who")?)?,
            Verb::Redirect => self.redirect(&needed(act.to, "to")?)?,
            Verb::Resend => self.resends(needed(act.message, "message")?)?,
            Verb::Spam => self.close_as_spam(act.blocks)?,
            Verb::NotSpam if self.it.is_spam => {
                self.event("reopened".to_owned())?;
                self.waits(true)?;
            }
            Verb::NotSpam | Verb::Label | Verb::Split => (),
        }
        Ok(())
    }

    fn hands(&mut self, agent: &str, note: Message, reserves: bool) -> Step {
        self.require_active(agent)?;
        if reserves && self.it.kind == ChannelKind::Chat && self.it.visitor_left.is_none() {
            return refuse(ErrorCode::NotFound, format!("{agent} is not signed in"));
        }
        self.lifecycle.route = None;
        if !reserves {
            self.passes_on(format!("handed {agent}"), note)?;
            return self.is_held(agent, State::Given);
        }
        self.is_due();
        self.reserve(agent)?;
        if note.text.is_empty() { Ok(()) } else { self.whispers(note) }
    }

    fn moves(&mut self, queue: Option<String>, priority: Option<u8>, note: Message) -> Step {
        let queue = needed(queue.or(self.it.queue.clone()), "queue")?;
        self.passes_on(format!("moved {queue}"), note)?;
        self.it.priority =
            priority.filter(|_| self.leads()).map_or(self.it.priority, |of| of.min(9));
        if self.it.queue.replace(queue) != self.it.queue {
            self.lifecycle.needs.clear();
        }
        self.lifecycle.route = None;
        self.waits(false)
    }

    /// Tells a colleague. It stays in their list until they have read it.
    pub(super) fn mention(&mut self, person: String) -> Step {
        self.require_active(&person)?;
        self.follows(&person)?;
        if self.tx.version()? >= 5 {
            self.it.colleagues.insert(person.clone());
            self.it.mentioned.insert(person.clone());
        }
        self.called.insert(person);
        Ok(())
    }

    fn leads(&self) -> bool {
        self.tx.by.is_some_and(|(_, role)| role.has(MANAGE_CONVERSATIONS))
    }

    /// Who has it now, so that it takes their room.
    pub(super) fn holder(&self) -> Option<&str> {
        let is_held = matches!(self.it.state, State::Given | State::Open) && !self.it.is_reserved;
        self.it.agent.as_deref().filter(|_| is_held)
    }

    pub(super) fn is_free_for(&self, me: &str) -> Step {
        match self.holder().filter(|holder| *holder != me && !self.leads()) {
            Some(holder) => Err(errors::conversation_taken(holder).into()),
            None => Ok(()),
        }
    }

    pub(super) fn last(&self, who: &str) -> rusqlite::Result<i64> {
        last_of(self.tx.db, self.it.number, &format!("who = '{who}'"))
    }

    pub(super) fn follows(&mut self, person: &str) -> Step {
        if self.it.agent.as_deref() != Some(person) {
            self.it.colleagues.insert(person.to_owned());
        }
        match self.it.colleagues.len() > COLLEAGUES_MAX {
            true => Err(errors::conversation_too_many_followers(COLLEAGUES_MAX).into()),
            false => Ok(()),
        }
    }

    /// Only its agent's reading counts: who looks over their shoulder takes no mark away.
    fn reads(&mut self, me: &str, seen: Option<i64>) -> Step {
        self.it.mentioned.remove(me);
        if self.it.agent.as_deref() != Some(me) {
            return Ok(());
        }
        if self.it.state == State::Given {
            self.is_held(me, State::Open)?;
        }
        self.lifecycle.agent_read =
            self.lifecycle.agent_read.max(seen.unwrap_or(i64::MAX).min(self.last("customer")?));
        let text = "SELECT count(*) FROM said WHERE conversation = ?1 AND number > ?2 AND who = 'customer'";
        self.it.unread = self
            .tx
            .db
            .prepare_cached(text)?
            .query_row([self.it.number, self.lifecycle.agent_read], |row| row.get(0))?;
        Ok(())
    }

    pub(super) fn says_knowing(
        &mut self,
        me: &str,
        mut message: Message,
        (seen, closes): (i64, bool),
        article: Option<i64>,
    ) -> Step {
        let text = "SELECT body ->> 'agent' FROM said WHERE conversation = ?1 AND number > ?2 AND who = 'agent'
                    AND body ->> 'agent' <> ?3 AND body ->> 'is_forward' IS NULL LIMIT 1";
        if let Some(other) =
            all(self.tx.db, text, (self.it.number, seen, me), |row| row.get::<_, String>(0))?.pop()
        {
            return unseen(errors::colleague_answered_meanwhile(other));
        }
        let text = "SELECT 1 FROM said WHERE conversation = ?1 AND number > ?2 AND who = 'event'
                    AND body ->> 'agent' <> ?3 AND body ->> 'text' LIKE ?4 || ' %'";
        if self.tx.db.prepare_cached(text)?.exists((self.it.number, seen, me, REDIRECTED))? {
            return Err(errors::recipient_changed().between("unseen", "seen").into());
        }
        let has_seen_all = self.last("customer")? <= seen;
        if !has_seen_all && (closes || self.is_mail()) {
            return unseen(errors::customer_wrote_meanwhile());
        }
        if let Some(article) = article {
            message.article = Some((
                article,
                bot::answer(self.tx.db, article, self.tx.at)?.map_or(0, |of| of.revision),
            ));
            if let Some(question) =
                self.lifecycle.bot.question.take().or(self.lifecycle.question.take())
            {
                bot::heard(self.tx, &question, BotOutcome::SentByAgent(article))?;
            }
        }
        self.answers(message, closes, has_seen_all)?;
        self.reads(me, Some(seen))
    }

    /// A person's message, with what follows from it. A supervisor who steps in leaves it with its agent.
    pub(super) fn answers(&mut self, message: Message, closes: bool, has_seen_all: bool) -> Step {
        let me = self.tx.person().unwrap_or_default();
        self.message = Some(self.says(
            Message { by: MessageSource::Agent, ..message },
            SendOptions::as_result(closes),
        )?);
        self.it.first_answered.get_or_insert(self.tx.at);
        self.it.typing.remove(me);
        self.it.is_undelivered = false;
        if has_seen_all {
            self.it.due_since = None;
        }
        match self.holder() {
            Some(holder) if holder != me => self.follows(me)?,
            Some(_) if self.it.state == State::Open => (),
            Some(_) | None => self.is_held(me, State::Open)?,
        }
        if closes {
            self.closes()?;
        } else if self.medium() == Medium::Mail || self.last("customer")? == 0 {
            self.becomes(State::Answered);
        }
        Ok(())
    }

    fn whispers(&mut self, message: Message) -> Step {
        check(&message.text, &message.files)?;
        self.message = Some(self.add(Message { by: MessageSource::Whisper, ..message }, None)?);
        Ok(())
    }

    fn passes_on(&mut self, event: String, note: Message) -> Step {
        self.event(event)?;
        self.is_due();
        if note.text.is_empty() { Ok(()) } else { self.whispers(note) }
    }

    fn snoozes(&mut self, me: &str, until: i64) -> Step {
        if !(1..=SNOOZE_MS_MAX).contains(&until.saturating_sub(self.tx.at)) {
            return Err(errors::snooze_time_invalid().into());
        }
        self.becomes(State::Snoozed);
        self.it.agent.get_or_insert_with(|| me.to_owned());
        self.it.wakes = Some(until);
        self.event(format!("snoozed {until}"))
    }

    /// An edge, not a copy: whoever takes it again undoes this.
    fn merges(&mut self, me: &str, into: i64, reach: &VisibleQueues) -> Step {
        if into == self.it.number {
            return Err(errors::conversation_merged_into_itself().into());
        }
        let mut target = ConversationUpdate::load(self.tx, into)?;
        if !target.it.is_for(me, reach, &target.terms.queue) {
            return Err(missing(into).into());
        }
        if target.it.state == State::Closed && self.tx.version()? >= 5 {
            return Err(errors::conversation_merge_target_closed(into).into());
        }
        if matches!(target.it.state, State::Closed | State::Flow) {
            return Err(errors::merge_target_unassigned(into).into());
        }
        target.borrow_customer(self)?;
        target.event(format!("merged {}", self.it.number))?;
        target.it.unread += self.it.unread;
        match (self.it.due_since, target.it.state) {
            (None, _) => (),
            (Some(_), State::Answered | State::Snoozed) => target.waits(true)?,
            (
                Some(_),
                State::Flow | State::Waiting | State::Given | State::Open | State::Closed,
            ) => target.is_due(),
        }
        if self.tx.version()? >= 5 {
            target.add_labels(self.it.labels.iter().map(String::as_str), &[])?;
            target.adopt_deadlines(self)?;
        }
        self.borrow_customer(&target)?;
        self.lifecycle.shares_answers = self.needs_answers_of(&target)?;
        target.save("changed")?;
        self.becomes(State::Closed);
        self.it.merged_into = Some(into);
        Ok(())
    }
}

/// Something was said that its writer has not seen. Programs tell this conflict from others by its state.
fn unseen<T>(error: ErrorBody) -> Result<T, Failure> {
    Err(error.between("unseen", "seen").into())
}
