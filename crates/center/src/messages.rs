//! Voicemail and missed calls that nobody has dealt with yet, by mailbox.
//!
//! Owns when what a caller says is a message, and who may deal with it. Its audio is a recording of
//! the same name, which is the nodes' business; what has been dealt with is in the records only.

use crate::event::{Audience, Event, Happened};
use crate::flow::{Action, BEEP_MS};
use crate::mailbox::PERSONAL_VOICEMAIL;
use crate::record::{Handled, Message};
use crate::timeline::What;
use crate::turn::Turn;
use crate::{AgentId, Call, CallId, Center, Millis, QueueId, Record, RecordingId, Rejected, Reply};

/// Messages of one queue that wait for somebody to deal with them. Full: the oldest waits no more.
/// It stays in the records, and its recording where it is.
pub const MESSAGES_OF_QUEUE_MAX: usize = 1_000;

/// The same for a person's mailbox.
const MESSAGES_OF_PERSON_MAX: usize = 200;

impl Center {
    /// The messages of a queue that nobody has dealt with, by name.
    pub fn messages(&self, queue: &QueueId) -> impl Iterator<Item = &Message> {
        self.messages.get(queue).into_iter().flat_map(|messages| messages.values())
    }

    /// How many of them are voicemail.
    #[must_use]
    pub fn message_count(&self, queue: &QueueId) -> usize {
        self.messages(queue).filter(|message| message.is_voicemail()).count()
    }

    /// The caller says something to the step that records.
    pub(crate) fn spoken(
        &mut self,
        turn: &mut Turn,
        id: CallId,
        seq: u32,
    ) -> Result<Reply, Rejected> {
        let call = self.looked_up(id)?;
        let is_there = call.act().is_some_and(|act| act.seq == seq) && call.message().is_some();
        if !is_there || call.has_spoken() {
            return Ok(Reply::Already);
        }
        self.edit_call(turn, id, |call| {
            if let Some(place) = call.in_flow_mut() {
                place.position.spoken = true;
            }
        });
        Ok(Reply::Done)
    }

    /// The step that records is over at `at`. What was said is a message from now on: its name. None
    /// if nothing was said, as far as is known, or if there is no such step.
    pub(crate) fn leave_message(
        &mut self,
        turn: &mut Turn,
        id: CallId,
        (is_said, at): (bool, Millis),
    ) -> Option<RecordingId> {
        let call = self.calls.get(&id)?;
        let name = call.message().filter(|_| is_said || call.has_spoken())?;
        let place = call.in_flow()?;
        let Action::Record { queue, .. } = &place.act.action else { return None };
        let queue =
            match call.missed_by.as_ref().filter(|_| &*place.flow.name == PERSONAL_VOICEMAIL) {
                Some(person) => QueueId::mailbox_of(person)?,
                None => QueueId::parse(queue).ok()?,
            };
        let heard_ms = u64::from(place.position.offset_ms) + at.since_ms(place.heard_at);
        let message = Message {
            id: name.clone(),
            call: id,
            queue: queue.clone(),
            from: if self.version() >= 6 { call.customer() } else { call.caller.clone() },
            left: at,
            length_ms: heard_ms.saturating_sub(BEEP_MS.into()),
        };
        self.edit_call(turn, id, |call| {
            if let Some(place) = call.in_flow_mut() {
                place.position.spoken = false; // It is one message, whatever the step leads to.
            }
            call.messages = call.messages.saturating_add(1);
            call.timeline.note(at, What::LeftMessage { queue: queue.clone() });
        });
        self.add_message(turn, message);
        Some(name)
    }

    /// Puts a message into its mailbox. In a full one, missed calls give way before voicemail.
    pub(crate) fn add_message(&mut self, turn: &mut Turn, message: Message) {
        let (name, queue) = (message.id.clone(), message.queue.clone());
        turn.outcome.records.push(Record::Message(Box::new(message.clone())));
        turn.outcome.touched.messages.insert((queue.clone(), name.clone()));
        let waiting = self.messages.entry(queue.clone()).or_default();
        waiting.insert(name.clone(), message);
        let max = queue.person().map_or(MESSAGES_OF_QUEUE_MAX, |_| MESSAGES_OF_PERSON_MAX);
        if waiting.len() > max
            && let Some(oldest) = waiting.values().min_by_key(|of| (of.is_voicemail(), of.left))
        {
            let oldest = oldest.id.clone();
            self.end_message(turn, &queue, oldest, None);
        }
        let (audience, waiting) =
            (audience_of(&queue), crate::apply::count(self.message_count(&queue)));
        let what = Happened::MessageLeft { message: name, queue, waiting };
        turn.outcome.events.push(Event { audience, what });
    }

    /// An agent has dealt with a message.
    pub(crate) fn handle_message(
        &mut self,
        turn: &mut Turn,
        agent: AgentId,
        message: RecordingId,
    ) -> Result<Reply, Rejected> {
        let config = self.config_of(&agent);
        let config = config.ok_or_else(|| Rejected::NoSuchAgent { agent: agent.clone() })?;
        let found = self.messages.iter().find(|(_, messages)| messages.contains_key(&message));
        let Some(queue) = found.map(|(queue, _)| queue.clone()) else {
            return Err(Rejected::NoSuchMessage { message });
        };
        if !config.may_open(&agent, &queue) {
            return Err(Rejected::NotYourMessage { message, queue, agent });
        }
        self.end_message(turn, &queue, message, Some(agent));
        Ok(Reply::Done)
    }

    pub(crate) fn end_message(
        &mut self,
        turn: &mut Turn,
        queue: &QueueId,
        message: RecordingId,
        by: Option<AgentId>,
    ) {
        if let Some(waiting) = self.messages.get_mut(queue) {
            waiting.remove(&message);
            if waiting.is_empty() {
                self.messages.remove(queue);
            }
        }
        turn.outcome.touched.messages.insert((queue.clone(), message.clone()));
        let handled = Handled { message: message.clone(), by: by.clone(), at: turn.at };
        turn.outcome.records.push(Record::Handled(handled));
        let (queue, waiting) = (queue.clone(), crate::apply::count(self.message_count(queue)));
        let audience = audience_of(&queue);
        let what = Happened::MessageHandled { message, queue, by, waiting };
        turn.outcome.events.push(Event { audience, what });
    }
}

impl Call {
    /// The name of the message that the caller is leaving, and of its recording.
    pub(crate) fn message(&self) -> Option<RecordingId> {
        let act = self.act().filter(|act| matches!(act.action, Action::Record { .. }))?;
        Some(RecordingId(format!("{}-{}", self.id, act.seq).into()))
    }

    /// Whether the caller has said something to the step that records.
    #[must_use]
    pub fn has_spoken(&self) -> bool {
        self.in_flow().is_some_and(|place| place.position.spoken)
    }
}

fn audience_of(mailbox: &QueueId) -> Audience {
    mailbox.person().map_or(Audience::Everybody, Audience::Agent)
}
