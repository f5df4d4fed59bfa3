//! What saving a conversation has changed, as events for other features.

use tandem_center::flow::BotEvent;
use tandem_store::bus::Event;
use tandem_store::interaction::Source;

use crate::bus::ConversationEvent;
use crate::conversation::{Conversation, ConversationState as State};
use crate::update::ConversationUpdate;

/// What events and turns need to know of a conversation's former state.
pub(super) struct Before {
    pub(super) queue: String,
    agent: Option<String>,
    is_in_flow: bool,
    pub(super) is_closed: bool,
    pub(super) result: Option<String>,
}

impl Before {
    pub(super) fn of(it: &Conversation, home: &str) -> Self {
        let (agent, result) = (it.agent.clone(), it.result.clone());
        let queue = it.queue.as_deref().unwrap_or(home).to_owned();
        Self {
            queue,
            agent,
            is_in_flow: it.state == State::Flow,
            is_closed: it.closed.is_some(),
            result,
        }
    }
}

impl ConversationUpdate<'_> {
    pub(super) fn emit_bot(&self, event: &BotEvent) -> rusqlite::Result<()> {
        let (conversation, channel) = (self.it.number, self.it.channel.clone());
        let (queue, event) = (self.queue().to_owned(), event.clone());
        self.tx.emit(Event::Own(&ConversationEvent::Bot { conversation, channel, queue, event }))
    }

    pub(super) fn emit_events(&self) -> rusqlite::Result<()> {
        let (it, conversation, id) = (&self.it, self.it.number, self.it.number.to_string());
        let (is_closed, was_answered) = (it.state == State::Closed, it.first_answered.is_some());
        if self.was.is_in_flow && !matches!(it.state, State::Flow | State::Closed) {
            self.emit_bot(&BotEvent::HandedOver)?;
        }
        let events = [
            (
                self.was.is_closed && !is_closed,
                Event::Own(&ConversationEvent::Opened { conversation }),
            ),
            (
                it.agent.is_some() && it.agent != self.was.agent,
                Event::Own(&ConversationEvent::Assigned { conversation }),
            ),
            (
                !self.was.is_closed && is_closed,
                Event::Own(&ConversationEvent::Closed { conversation, was_answered }),
            ),
            (true, Event::InteractionChanged { source: Source::Conversation, id: &id }),
        ];
        events
            .into_iter()
            .filter(|(has_happened, _)| *has_happened)
            .try_for_each(|(_, event)| self.tx.emit(event))
    }
}
