//! The change events of conversations.

use tandem_store::views::EventKind;

use crate::conversation::SUBJECT;

const EVENTS: &[(&str, &str)] = &[
    ("message", "The customer or an agent has written."),
    ("whisper", "An agent has written an internal note."),
    ("typing", "The customer or an agent is typing."),
    ("given", "The conversation was assigned to an agent."),
    ("undelivered", "A message could not be delivered."),
    ("overdue", "A deadline of its service level has passed."),
    ("erased", "Its content was erased."),
    ("changed", "Anything else has changed, such as the state or a delivery status."),
];

pub(crate) fn all() -> Vec<EventKind> {
    EventKind::changes(SUBJECT, EVENTS)
}
