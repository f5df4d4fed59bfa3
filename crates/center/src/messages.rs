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

/// Entries without a recording that wait in a queue's mailbox. Beyond that the oldest is closed, and stays in the records.
/// Below version 7, voicemail counts too.
pub const MESSAGES_OF_QUEUE_MAX: usize = 1_000;

/// The same for a person's mailbox.
const MESSAGES_OF_PERSON_MAX: usize = 200;

/// Unhandled voicemail of one mailbox. Further callers are told that it is full.
const VOICEMAIL_MAX: usize = 50_000;

/// From this version on, only a person ends a voicemail's wait.
const KEEPS_VOICEMAIL: u8 = 7;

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
        let queue = call.mailbox(&place.flow.name, queue)?;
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

    /// What a caller gets in place of a recording for this mailbox, if it is full. The step then takes its `on_failure`.
    pub(crate) fn refusal_if_full(&self, mailbox: &QueueId) -> Option<Action> {
        let is_full =
            self.version() >= KEEPS_VOICEMAIL && self.message_count(mailbox) >= VOICEMAIL_MAX;
        is_full.then(|| {
            let prompts = self.directory.built_in_prompts(
                "The mailbox is full, and cannot take your message.",
                "语音信箱已满，无法留言。",
            );
            Action::Play { prompts, barge_in: false }
        })
    }

    /// Puts a message into its mailbox. Among too many entries without a recording, the oldest gives way.
    pub(crate) fn add_message(&mut self, turn: &mut Turn, message: Message) {
        let (name, queue) = (message.id.clone(), message.queue.clone());
        self.end_older_entries(turn, &message);
        turn.outcome.records.push(Record::Message(Box::new(message.clone())));
        turn.outcome.touched.messages.insert((queue.clone(), name.clone()));
        let keeps_voicemail = self.version() >= KEEPS_VOICEMAIL;
        let waiting = self.messages.entry(queue.clone()).or_default();
        waiting.insert(name.clone(), message);
        let max = queue.person().map_or(MESSAGES_OF_QUEUE_MAX, |_| MESSAGES_OF_PERSON_MAX);
        let limited = waiting.values().filter(|of| !(keeps_voicemail && of.is_voicemail()));
        if limited.clone().count() > max
            && let Some(oldest) = limited.min_by_key(|of| (of.is_voicemail(), of.left))
        {
            let oldest = oldest.id.clone();
            self.end_message(turn, &queue, oldest, None);
        }
        let (audience, waiting) =
            (audience_of(&queue), crate::apply::count(self.message_count(&queue)));
        let what = Happened::MessageLeft { message: name, queue, waiting };
        turn.outcome.events.push(Event { audience, what });
    }

    /// A customer is to be called back once, so a new message replaces their entries without a recording in its mailbox.
    fn end_older_entries(&mut self, turn: &mut Turn, new: &Message) {
        if self.version() < 7 || new.from.is_hidden() {
            return;
        }
        let number = self.directory.number(&new.from.number);
        let is_theirs = |old: &&Message| {
            !old.is_voicemail() && number.writings().any(|writing| *writing == *old.from.number)
        };
        let older: Vec<_> =
            self.messages(&new.queue).filter(is_theirs).map(|old| old.id.clone()).collect();
        for old in older {
            self.end_message(turn, &new.queue, old, None);
        }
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
    /// The mailbox of a step of this flow that records for `queue`.
    pub(crate) fn mailbox(&self, flow: &str, queue: &str) -> Option<QueueId> {
        match self.missed_by.as_ref().filter(|_| flow == PERSONAL_VOICEMAIL) {
            Some(person) => QueueId::mailbox_of(person),
            None => QueueId::parse(queue).ok(),
        }
    }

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

#[cfg(test)]
mod tests {
    use super::*;
    use crate::flow::Prompt;
    use crate::{NodeId, Party};

    #[test]
    fn a_full_mailbox_tells_the_caller_instead_of_recording() {
        let (mut center, queue) = (Center::new(), QueueId::parse("sales").unwrap());
        center.version = KEEPS_VOICEMAIL;
        let call = CallId::new(NodeId(1), Millis(1), 0);
        let leave = |center: &mut Center, number: usize| {
            let id = RecordingId(format!("{call}-{number}").into());
            let from = Party { number: "100".into(), name: None };
            let (queue, left) = (queue.clone(), Millis(1));
            let mailbox = center.messages.entry(queue.clone()).or_default();
            mailbox.insert(id.clone(), Message { id, call, queue, from, left, length_ms: 1 });
        };
        (1..VOICEMAIL_MAX).for_each(|number| leave(&mut center, number));
        assert_eq!(center.refusal_if_full(&queue), None);
        leave(&mut center, 0);
        let Some(Action::Play { prompts, .. }) = center.refusal_if_full(&queue) else { panic!() };
        assert!(matches!(&prompts[0], Prompt::Text { text, .. } if text.contains("is full")));
        center.version = 6;
        assert_eq!(center.refusal_if_full(&queue), None);
    }
}
