//! Whose a message is, and of which kind.
//!
//! Each queue and each person has a mailbox. Stored messages have a released format with no room for more fields. So a person's
//! mailbox is named like a queue that no configuration can have, `@ana`, and a message's name says its kind.

use crate::directory::{AgentConfig, Role};
use crate::record::Message;
use crate::{AgentId, CallId, QueueId, RecordingId};

const OF_PERSON: char = '@';

/// The built-in flow that records for a person's mailbox.
pub const PERSONAL_VOICEMAIL: &str = "built-in:voicemail";

/// What waits in a mailbox. Only voicemail has a recording.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MessageKind {
    /// The caller has spoken.
    Voicemail,
    /// Nobody answered a call to this person.
    MissedCall,
    /// The connection was lost, and the customer should be called back.
    CutOff,
}

impl MessageKind {
    /// The kind of the message with this name.
    #[must_use]
    pub fn of(message: &RecordingId) -> Self {
        let is_it = |kind: &Self| message.0.ends_with(kind.name());
        [Self::MissedCall, Self::CutOff].into_iter().find(is_it).unwrap_or(Self::Voicemail)
    }

    /// The word in the API.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Voicemail => "voicemail",
            Self::MissedCall => "missed-call",
            Self::CutOff => "cut-off",
        }
    }

    /// The name of a call's entry of this kind.
    pub(crate) fn entry_of(self, call: CallId) -> RecordingId {
        RecordingId(format!("{call}-{}", self.name()).into())
    }
}

impl Message {
    /// Whether it has a recording.
    #[must_use]
    pub fn is_voicemail(&self) -> bool {
        MessageKind::of(&self.id) == MessageKind::Voicemail
    }
}

impl QueueId {
    /// A person's mailbox. None if the id is too long for one.
    #[must_use]
    pub fn mailbox_of(person: &AgentId) -> Option<Self> {
        Self::parse(&format!("{OF_PERSON}{person}")).ok()
    }

    /// The person, if this names a person's mailbox.
    #[must_use]
    pub fn person(&self) -> Option<AgentId> {
        AgentId::parse(self.as_str().strip_prefix(OF_PERSON)?).ok()
    }
}

impl AgentConfig {
    /// Whether this person, whose id is `me`, may hear and deal with what is in a mailbox. A person's is open to them and to
    /// administrators.
    #[must_use]
    pub fn may_open(&self, me: &AgentId, mailbox: &QueueId) -> bool {
        match mailbox.person() {
            Some(owner) => owner == *me || self.role == Role::Administrator,
            None => self.hears_messages_of().is_none_or(|queues| queues.contains(mailbox)),
        }
    }
}
