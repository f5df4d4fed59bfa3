//! The events that this feature emits to others. See [`tandem_store::bus`].

use tandem_center::flow::BotEvent;

/// Something that has happened to a conversation.
#[derive(Clone, Debug)]
pub enum ConversationEvent {
    /// A conversation was opened or reopened.
    Opened { conversation: i64 },
    /// A conversation has a new agent.
    Assigned { conversation: i64 },
    /// The customer, an agent or the bot has written.
    MessageAdded { message: i64 },
    /// A conversation was closed.
    Closed { conversation: i64, was_answered: bool },
    /// The bot of a conversation has taken a turn, or its flow has moved on. `queue` may be empty.
    Bot { conversation: i64, channel: String, queue: String, event: BotEvent },
}
