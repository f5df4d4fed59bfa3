//! A conversation between its row and what follows from it: its task, its deadline, its news.
//!
//! The deadline is derived from its state whenever it is saved, so none outlives its reason. Knows nothing of who may do what.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use rusqlite::{Connection, params};
use serde::{Deserialize, Serialize};
use tandem_center::directory::Skills;
use tandem_center::flow::{Position, Variables};
use tandem_center::task::{Ask, Medium, Moved, TaskId, Whom};
use tandem_center::{AgentId, Millis, QueueId};
use tandem_protocol::error::ErrorBody;
use tandem_protocol::words::word;
use tandem_store::bus::Event;
use tandem_store::events::{Audience, Work};
use tandem_store::{Failure, Transaction, all, files, json, of_json};

use super::bot::Bot;
use super::bot::dialogue::Dialogue;
use super::changes::Before;
use super::command::ConversationResult;
use super::conversation::{
    Conversation, ConversationState as State, Message, MessageFile, MessageSource, Writer,
};
use super::help_desk::HelpDesk;
use super::interaction::{self, Turn};
use super::rules::{Route, Waited};
use super::service_level::Clock;
use super::setup::ChannelSettings;
use crate::bus::ConversationEvent;
use crate::errors;
use crate::settings::ChannelKind;

/// How long an answered chat still takes its agent's room: the next line usually comes within it.
const LINGERS_MS: i64 = 120_000;

/// How long a flow waits for its customer.
const SILENCE_MS: i64 = 600_000;

/// How long somebody counts as typing.
pub(super) const TYPING_MS: i64 = 6_000;

/// Characters of a message that lists show.
pub(super) const PREVIEW_CHARACTERS: usize = 120;

/// The kinds of deadlines beside the one of its state.
const VISITOR_LEAVES: &str = "visitor";
const BECOMES_LATE: &str = "late";
pub(super) const RULE_IS_DUE: &str = "rule";

pub(super) type Step = Result<(), Failure>;

/// What clients do not see of a conversation.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Lifecycle {
    /// Its flow and its place there, while it is in it.
    pub(super) place: Option<(String, Position)>,
    /// Counts what its flow has waited for, so that a late answer is known.
    pub(super) step: u32,
    pub(super) variables: Variables,
    pub(super) bot: Bot,
    /// Only while it is in a flow. Since version 6.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) dialogue: Option<Dialogue>,
    /// The least and most digits of a secret, if that is the last number that the bot has asked for. Since version 6.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) last_secret: Option<(u16, u16)>,
    /// What the customer wrote last, unless that answered a menu or a question.
    pub(super) question: Option<String>,
    /// Whether the flow has understood or answered anything.
    pub(super) was_served: bool,
    /// Whether a machine may answer the message for which a node is at work.
    pub(super) may_speak: bool,
    pub(super) needs: Skills,
    /// The commit at `due_since`.
    pub(super) ticket: u64,
    /// When somebody last wrote or took it.
    pub(super) touched: i64,
    /// The last messages that an agent and the customer have seen.
    pub(super) agent_read: i64,
    pub(super) customer_read: i64,
    /// Of a form: where it waits in place of its mailbox's queue.
    pub(super) home: Option<String>,
    /// Whether an agent has said who the customer is. The sender's address then adds nothing to that.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub(crate) is_identified: bool,
    /// It came from a contact that customers shared, and one of them has since lost that contact. It belongs to none of them
    /// until a person links it. Since version 6.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub(crate) is_unclaimed: bool,
    /// Whether `unconfirmed` names all its typed details, and no link rests on them. Since version 7.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub(crate) is_classified: bool,
    /// The details of its customer that came by a merge, by the other conversation. Each detail is there once at most.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) borrowed: BTreeMap<i64, Writer>,
    /// How many failed messages of agents have been brought to somebody's attention.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) failures: Option<i64>,
    /// Until when its visitor counts as there. None if their page has never said so.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) present_until: Option<i64>,
    /// When the customer was asked for a rating.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) rating_asked: Option<i64>,
    /// Where rules want it to go when it next waits.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) route: Option<Route>,
    /// Which rules about waiting have run.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) waited: Option<Waited>,
    /// None until it first waits for a person.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) clock: Option<Clock>,
    /// It was closed without a person, but nothing helped the customer either.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub(super) is_unserved: bool,
    /// Who has answered it, in order. Since version 6.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(super) turns: Vec<Turn>,
    /// While it is merged, its visitor gets the other chat's answers. Since version 7.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub(super) shares_answers: bool,
}

/// One conversation at work.
pub(super) struct ConversationUpdate<'a> {
    pub(super) tx: &'a Transaction<'a>,
    pub(super) terms: ChannelSettings,
    pub(super) it: Conversation,
    pub(super) lifecycle: Lifecycle,
    /// Who is called to it beside its agent.
    pub(super) called: BTreeSet<String>,
    /// The message that this entry is about.
    pub(super) message: Option<i64>,
    /// What that message has answered to a secret question.
    pub(super) secret: Option<crate::command::SecretAnswer>,
    /// Whether that message was written before the flow's last reply.
    pub(super) is_early: bool,
    /// Its `merged_into` when it was read.
    was_merged_into: Option<i64>,
    /// How it was when it was read.
    pub(super) was: Before,
    /// Its rows of `conversation_mark` when it was read.
    marks: Vec<String>,
}

pub(super) fn read(
    from: &Connection,
    number: i64,
) -> rusqlite::Result<Option<(Conversation, Lifecycle)>> {
    let text = "SELECT body, course FROM conversation WHERE number = ?1";
    Ok(all(from, text, [number], |row| Ok((of_json(row, 0)?, of_json(row, 1)?)))?.pop())
}

/// The number of the last one with an address.
pub(super) fn latest(
    from: &Connection,
    channel: &str,
    address: &str,
) -> rusqlite::Result<Option<i64>> {
    let text = "SELECT max(number) FROM conversation WHERE channel = ?1 AND address = ?2";
    from.prepare_cached(text)?.query_row([channel, address], |row| row.get(0))
}

pub(super) fn missing(number: i64) -> ErrorBody {
    errors::conversation_not_found(number)
}

pub(super) fn cut(text: &str, characters: usize) -> String {
    text.chars().take(characters).collect()
}

impl<'a> ConversationUpdate<'a> {
    /// One whose channel is configured no more goes on without a flow, and can be answered no more.
    pub(super) fn load(tx: &'a Transaction<'a>, number: i64) -> Result<Self, Failure> {
        let (it, lifecycle) = read(tx.db, number)?.ok_or_else(|| missing(number))?;
        let terms = ChannelSettings::read(tx.db, &it.channel)?
            .unwrap_or_else(|| ChannelSettings { kind: it.kind, ..ChannelSettings::default() });
        let (was_merged_into, marks, called) = (it.merged_into, it.marks(), BTreeSet::new());
        Ok(Self {
            was: Before::of(&it, lifecycle.home.as_ref().unwrap_or(&terms.queue)),
            tx,
            terms,
            it,
            lifecycle,
            called,
            message: None,
            secret: None,
            is_early: false,
            was_merged_into,
            marks,
        })
    }

    /// A new conversation, still closed. It has the budget and language of the last one with this address, but not its
    /// customer: the sender may forward for somebody else this time.
    pub(super) fn new(
        tx: &'a Transaction<'a>,
        terms: ChannelSettings,
        address: &str,
    ) -> Result<Self, Failure> {
        let before =
            latest(tx.db, &terms.id, address)?.map(|number| read(tx.db, number)).transpose()?;
        if let Some(Some((before, _))) = &before {
            // Its visitor may be waiting for news of that one.
            let queue = before.queue.as_ref().unwrap_or(&terms.queue).clone();
            tx.publish(before.number, "changed", &Audience::of(Work::InQueues([queue].into())))?;
        }
        let Conversation { who, budget, language, .. } =
            before.flatten().map(|of| of.0).unwrap_or_default();
        tx.run(
            "INSERT INTO conversation (log_index, channel, address, state, began_ms, body, course)
             VALUES (?1, ?2, ?3, 'closed', ?4, '', '')",
            (tx.index, &terms.id, address, tx.at),
        )?;
        let it = Conversation {
            number: tx.db.last_insert_rowid(),
            channel: terms.id.clone(),
            kind: terms.kind,
            address: address.to_owned(),
            began: tx.at,
            closed: Some(tx.at),
            who: if tx.version()? >= 5 { Writer::default() } else { who },
            budget,
            language,
            ..Conversation::default()
        };
        Ok(Self {
            was: Before::of(&it, &terms.queue),
            tx,
            terms,
            it,
            lifecycle: Lifecycle::default(),
            called: BTreeSet::new(),
            marks: Vec::new(),
            message: None,
            secret: None,
            is_early: false,
            was_merged_into: None,
        })
    }

    pub(super) fn becomes(&mut self, state: State) {
        let (it, at) = (&mut self.it, self.tx.at);
        (it.state, it.wakes, self.lifecycle.touched) = (state, None, at);
        it.closed = (state == State::Closed).then_some(at);
        it.merged_into = None;
        (it.is_reserved, it.is_spam, it.is_blocked) = (false, false, false);
        if matches!(state, State::Answered | State::Snoozed | State::Closed) {
            (it.due_since, it.is_undelivered) = (None, false);
        }
        if state != State::Flow {
            self.leave_flow();
        }
    }

    /// From now on the customer waits for a person, unless they do already.
    pub(super) fn is_due(&mut self) {
        if self.it.due_since.is_none() {
            (self.it.due_since, self.lifecycle.ticket) = (Some(self.tx.at), self.tx.index as u64);
        }
    }

    /// It waits in its queue, at best for who had it.
    pub(super) fn waits(&mut self, is_for_last: bool) -> Step {
        self.is_due();
        if self.it.state == State::Flow && self.tx.version()? >= 5 {
            self.it.question.clone_from(&self.lifecycle.bot.question);
        }
        self.becomes(State::Waiting);
        let mut preferred = self.it.agent.take().filter(|_| is_for_last);
        if let Some(Route { queue, agent, priority }) = self.lifecycle.route.take() {
            self.it.priority = priority.unwrap_or(self.it.priority);
            if queue.is_some() && queue != self.it.queue {
                (self.it.queue, preferred) = (queue, None);
                self.lifecycle.needs.clear();
            }
            match self.if_active(agent)? {
                Some(agent) if self.medium() == Medium::Mail => return self.reserve(&agent),
                // Somebody who waits in a chat cannot wait for one person.
                agent => preferred = agent.or(preferred),
            }
        }
        let preferred = preferred.and_then(|name| AgentId::parse(&name).ok());
        self.asks(preferred.map_or(Whom::Anybody, Whom::Rather))
    }

    /// Somebody has to look at it, whatever its state.
    pub(super) fn needs_person(&mut self) -> Step {
        match self.it.state {
            State::Waiting | State::Given | State::Open => {
                self.is_due();
                Ok(())
            }
            State::Flow | State::Answered | State::Snoozed | State::Closed => self.waits(true),
        }
    }

    /// It waits for this person outside the distributor, which knows only those who are signed in.
    pub(super) fn reserve(&mut self, agent: &str) -> Step {
        self.becomes(State::Given);
        (self.it.queue, self.it.agent) = (Some(self.queue().to_owned()), Some(agent.to_owned()));
        self.it.is_reserved = true;
        self.called.insert(agent.to_owned());
        self.event(format!("given {agent}"))
    }

    /// Its queue, or the one that it would wait in.
    pub(super) fn queue(&self) -> &str {
        self.it.queue.as_ref().or(self.lifecycle.home.as_ref()).unwrap_or(&self.terms.queue)
    }

    /// These people, and the supervisors of its queue and of the one that it has left.
    pub(super) fn audience(&self, watching: impl IntoIterator<Item = String>) -> Audience {
        let queues = [self.was.queue.clone(), self.queue().to_owned()].into();
        Audience {
            watching: watching.into_iter().collect(),
            ..Audience::of(Work::InQueues(queues))
        }
    }

    /// A chat whose visitor has left is distributed like a mail.
    pub(super) fn medium(&self) -> Medium {
        if self.it.visitor_left.is_some() { Medium::Mail } else { self.terms.medium() }
    }

    /// It is this person's.
    pub(super) fn is_held(&mut self, by: &str, state: State) -> Step {
        let agent = AgentId::parse(by)
            .map_err(|_| ErrorBody::not_found(format!("there is no agent {by}")))?;
        self.it.agent = Some(by.to_owned());
        self.becomes(state);
        self.asks(Whom::Held(agent))
    }

    fn asks(&mut self, whom: Whom) -> Step {
        let name = self.queue().to_owned();
        let name = self.it.queue.insert(name);
        // Without a queue it stands in no lane, and supervisors see it wait.
        let queue = QueueId::parse(name)
            .or_else(|_| QueueId::parse("none"))
            .map_err(|_| missing(self.it.number))?;
        let (since, ticket) = match self.it.due_since {
            Some(since) => (since, self.lifecycle.ticket),
            None => (self.tx.at, self.tx.index as u64),
        };
        let (medium, needs) = (self.medium(), Arc::new(self.lifecycle.needs.clone()));
        let ask = Ask {
            queue,
            medium,
            priority: self.it.priority,
            needs,
            since: Millis(since as u64),
            ticket,
            whom,
        };
        Ok(self.tx.request_routing(TaskId::Conversation(self.it.number), Some(&ask))?)
    }

    /// What the distributor did with it.
    pub(super) fn moved(mut self, moved: &Moved) -> Step {
        self.it.queue = Some(moved.queue.to_string());
        if let Some(agent) = &moved.holder {
            (self.it.state, self.it.agent) = (State::Given, Some(agent.to_string()));
            self.event(format!("given {agent}"))?;
            return self.save("given").map(drop);
        }
        if self.it.due_since.is_none() {
            self.becomes(State::Answered);
        } else if let Some(agent) = self.it.agent.take() {
            self.it.state = State::Waiting;
            self.event(format!("back {agent}"))?;
            self.tx.publish(self.it.number, "changed", &self.audience([agent]))?;
        }
        self.save("changed").map(drop)
    }

    fn deadline(&self) -> Option<i64> {
        let (it, touched) = (&self.it, self.lifecycle.touched);
        match it.state {
            State::Flow => Some(touched + SILENCE_MS),
            State::Open if it.due_since.is_none() => Some(touched + LINGERS_MS),
            State::Waiting | State::Given | State::Open => None,
            State::Answered => Some(touched + self.terms.close_ms),
            State::Snoozed => it.wakes,
            State::Closed => Some(it.closed?.max(it.last_at) + self.terms.keep_ms?),
        }
    }

    /// A deadline has come. Lateness is noticed whenever it is saved.
    pub(super) fn fire(mut self, kind: &str) -> Step {
        match kind {
            VISITOR_LEAVES => self.visitor_leaves()?,
            RULE_IS_DUE => self.run_rules_about_waiting()?,
            BECOMES_LATE => (),
            _ => return self.ends_state(),
        }
        self.save("changed").map(drop)
    }

    fn ends_state(mut self) -> Step {
        match self.it.state {
            // Who was not understood has said what they want all the same.
            State::Flow if !self.lifecycle.was_served => self.enqueue()?,
            State::Flow => self.closes()?,
            State::Answered => {
                self.closes()?;
                if self.is_mail() {
                    self.ask_for_rating()?;
                }
            }
            State::Open => self.becomes(State::Answered),
            State::Snoozed => {
                self.event("woke".to_owned())?;
                self.waits(true)?;
            }
            // The period was raised after this deadline was set. Saving sets the new one.
            State::Closed if self.tx.version()? >= 6 && self.deadline() > Some(self.tx.at) => (),
            State::Closed if self.terms.keep_ms.is_some() => return self.expire(),
            State::Waiting | State::Given | State::Closed => (),
        }
        self.save("changed").map(drop)
    }

    pub(super) fn closes(&mut self) -> Step {
        if self.it.state == State::Flow && self.tx.version()? >= 5 {
            self.lifecycle.is_unserved |= !self.lifecycle.bot.has_helped;
        }
        self.becomes(State::Closed);
        self.event("closed".to_owned())
    }

    pub(super) fn event(&mut self, text: String) -> Step {
        self.add(Message { by: MessageSource::Event, text, ..Message::default() }, None).map(drop)
    }

    /// Adds a message, and answers its number.
    pub(super) fn add(
        &mut self,
        mut message: Message,
        known_as: Option<&str>,
    ) -> Result<i64, Failure> {
        let (tx, number) = (self.tx, self.it.number);
        for MessageFile { name, hash, media_type, bytes } in &mut message.files {
            tx.attach_file(number, hash)?;
            let stored =
                files::complete(tx.db, hash)?.map(|(_, file)| (file.media_type, file.bytes));
            ((*media_type, *bytes), *name) = (stored.unwrap_or_default(), cut(name, 255));
        }
        let is_machines = matches!(message.by, MessageSource::Customer | MessageSource::Bot);
        message.agent = tx.person().filter(|_| !is_machines).map(str::to_owned);
        (message.conversation, message.at) = (number, tx.at);
        tx.run(
            "INSERT INTO said VALUES (NULL, ?1, ?2, ?3, ?4, ?5, NULL, NULL, ?6)",
            params![tx.index, number, tx.at, word(&message.by), known_as, json(&message)],
        )?;
        let added = tx.db.last_insert_rowid();
        count(tx, "said", 1)?;
        if matches!(message.by, MessageSource::Customer | MessageSource::Agent | MessageSource::Bot)
        {
            tx.emit(Event::Own(&ConversationEvent::MessageAdded { message: added }))?;
        }
        if let Some(agent) = message.agent.as_ref().filter(|_| message.by == MessageSource::Agent)
            && tx.version()? >= 6
        {
            let queue = self.queue().to_owned();
            interaction::note_reply(&mut self.lifecycle.turns, (&queue, agent), tx.at);
        }
        if !matches!(message.by, MessageSource::Event | MessageSource::Whisper) {
            let shown = message
                .files
                .first()
                .filter(|_| message.text.is_empty())
                .map_or(&message.text, |file| &file.name);
            (self.it.last_at, self.it.last_text) = (tx.at, cut(shown, PREVIEW_CHARACTERS));
            self.lifecycle.touched = tx.at;
        }
        tx.reindex(number)?;
        Ok(added)
    }

    /// Writes it, and tells those who have or follow it.
    pub(super) fn save(mut self, what: &str) -> Result<ConversationResult, Failure> {
        let (tx, number) = (self.tx, self.it.number);
        if let Some(target) = self.was_merged_into.filter(|of| self.it.merged_into != Some(*of)) {
            self.undo_merge(target)?;
        }
        let settings = HelpDesk::read(tx.db)?;
        let is_late = self.track_service_level(&settings)?;
        if self.it.state != State::Flow && tx.version()? >= 6 {
            self.lifecycle.variables.forget_secrets();
        }
        interaction::note_outcome(&mut self.lifecycle.turns, &self.was, &self.it);
        self.it.version += 1;
        self.it.typing.retain(|_, until| *until > tx.at);
        let (it, who) = (&self.it, &self.it.who);
        if it.is_reserved || !matches!(it.state, State::Waiting | State::Given | State::Open) {
            tx.request_routing(TaskId::Conversation(number), None)?;
        }
        self.set_deadlines(&settings)?;
        self.write_marks()?;
        tx.run(
            "UPDATE conversation SET log_index = ?2, state = ?3, queue = ?4, agent = ?5, customer = ?6, phone = ?7,
             email = ?8, due_ms = ?9, answered_ms = ?10, merged_into = ?11, body = ?12, course = ?13 WHERE number = ?1",
            params![
                number, tx.index, word(&it.state), it.queue, it.agent, who.customer, who.phone, who.email,
                it.due_since, it.first_answered, it.merged_into, json(it), json(&self.lifecycle)
            ],
        )?;
        self.emit_events()?;
        let watching: BTreeSet<String> = it.agent.iter().chain(&it.colleagues).cloned().collect();
        tx.run("DELETE FROM conversation_person WHERE conversation = ?1", [number])?;
        for person in &watching {
            if it.state != State::Closed || it.mentioned.contains(person) {
                tx.run("INSERT INTO conversation_person VALUES (?1, ?2)", (person, number))?;
            }
        }
        let audience = self.audience(watching);
        if is_late {
            let asked = it.agent.iter().cloned().collect();
            tx.publish(
                number,
                "overdue",
                &Audience { asked, asks_supervisors: true, ..audience.clone() },
            )?;
        }
        let asked = it
            .agent
            .clone()
            .filter(|_| matches!(what, "message" | "given" | "whisper" | "undelivered"));
        let asked =
            asked.into_iter().chain(self.called).filter(|one| tx.person() != Some(one)).collect();
        tx.publish(number, what, &Audience { asked, ..audience })?;
        Ok(ConversationResult { number, message: self.message })
    }

    /// Writes a change of its lifecycle alone, which no client sees.
    pub(super) fn save_lifecycle(self) -> Result<ConversationResult, Failure> {
        let (tx, number) = (self.tx, self.it.number);
        self.set_deadlines(&HelpDesk::read(tx.db)?)?;
        let text = "UPDATE conversation SET course = ?2 WHERE number = ?1";
        tx.run(text, (number, json(&self.lifecycle)))?;
        Ok(ConversationResult { number, message: None })
    }

    fn set_deadlines(&self, settings: &HelpDesk) -> rusqlite::Result<()> {
        let leaves = self.lifecycle.present_until.filter(|_| self.it.visitor_left.is_none());
        let deadlines = [
            (word(&self.it.state), self.deadline()),
            (VISITOR_LEAVES.to_owned(), leaves),
            (BECOMES_LATE.to_owned(), self.becomes_late()),
            (RULE_IS_DUE.to_owned(), self.next_rule(settings)),
        ];
        let set = deadlines.into_iter().filter_map(|(kind, due)| Some((kind, due?)));
        self.tx.set_deadlines(self.it.number, &set.collect::<Vec<_>>())
    }

    fn write_marks(&self) -> rusqlite::Result<()> {
        let (tx, number, marks) = (self.tx, self.it.number, self.it.marks());
        if marks == self.marks {
            return Ok(());
        }
        tx.run("DELETE FROM conversation_mark WHERE conversation = ?1", [number])?;
        for mark in marks {
            tx.run("INSERT INTO conversation_mark VALUES (?1, ?2)", (number, mark))?;
        }
        tx.reindex(number)
    }

    pub(super) fn is_mail(&self) -> bool {
        matches!(self.terms.kind, ChannelKind::Mail | ChannelKind::Form)
    }
}

pub(super) fn count(tx: &Transaction<'_>, name: &str, more: i64) -> rusqlite::Result<()> {
    tx.run(
        "INSERT INTO channel_state VALUES (?1, ?2) ON CONFLICT DO UPDATE SET value = value + ?2",
        (name, more),
    )
}
