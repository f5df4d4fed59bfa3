//! Where agents' phones are: replicated, so that every node can call them.
//!
//! Owns one entry for each agent, and for each phone of a desk, that is registered, or of which a node says that it is
//! nowhere: who could be reached at no other phone is offered no calls then. What else is in it is the node's business;
//! the centre keeps it, and forgets it when it has expired and another phone registers.

use serde::{Deserialize, Serialize};

use crate::Millis;
use crate::call::Wire;

/// The phones of one agent.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Registration {
    /// The node's encoding of the contacts.
    pub contacts: Wire,
    /// When the last of them expires.
    pub until: Millis,
}

impl Registration {
    /// What a node says of a phone that is called where it registers, and has not registered.
    #[must_use]
    pub fn nowhere() -> Self {
        Self { contacts: Wire::from(&[0][..]), until: Millis(0) }
    }

    /// For each phone, the only node that reaches it, or 0 if every node does. Empty if no phone depends on a node.
    /// Since version 6, contacts may begin with the byte 3, a count and this list.
    pub(crate) fn nodes(&self) -> &[u8] {
        let [3, count, rest @ ..] = &*self.contacts.0 else { return &[] };
        rest.get(..usize::from(*count)).unwrap_or_default()
    }
}
