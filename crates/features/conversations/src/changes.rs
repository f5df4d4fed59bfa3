//! What saving a conversation has changed, as events for other features.

use tandem_store::bus::Event;
use tandem_store::interaction::Source;

use crate::conversation::{Conversation, ConversationState as State};
use crate::update::ConversationUpdate;

/// What events and turns need to know of a conversation's former state.
pub(super) struct Before {
    pub(super) queue: String,
    agent: Option<String>,
    pub(super) is_closed: bool,
    pub(super) result: Option<String>,
}

impl Before {
    pub(super) fn of(it: &Conversation, home: &str) -> Self {
        let (agent, result) = (it.agent.clone(), it.result.clone());
        let queue = it.queue.as_deref().unwrap_or(home).to_owned();
        Self { queue, agent, is_closed: it.closed.is_some(), result }
    }
}

impl ConversationUpdate<'_> {
    pub(super) fn emit_events(&self) -> rusqlite::Result<()> {
        let (it, conversation, id) = (&self.it, self.it.number, self.it.number.to_string());
        let (is_closed, was_answered) = (it.state == State::Closed, it.first_answered.is_some());
        let events = [
            (self.was.is_closed && !is_closed, Event::ConversationOpened { conversation }),
            (
                it.agent.is_some() && it.agent != self.was.agent,
                Event::ConversationAssigned { conversation },
            ),
            (
                !self.was.is_closed && is_closed,
                Event::ConversationClosed { conversation, was_answered },
            ),
            (true, Event::InteractionChanged { source: Source::Conversation, id: &id }),
        ];
        events
            .into_iter()
            .filter(|(has_happened, _)| *has_happened)
            .try_for_each(|(_, event)| self.tx.emit(event))
    }
}
