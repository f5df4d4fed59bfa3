//! What a phone can subscribe to, what its lamp shows by the replicated state, and the body that says so.
//!
//! A busy lamp never says whom somebody talks with: every phone may watch every colleague.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use tandem_center::directory::PhoneCode;
use tandem_center::{AgentId, Center, Direction, LegNumber, QueueId, Role, Route};

/// The event packages, for Allow-Events.
pub(crate) const EVENTS: &str = "dialog, message-summary";

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) enum Topic {
    /// The calls of an extension, an agent or a shared phone, or the call in a park slot (RFC 4235).
    Dialog(String),
    /// The voicemail of this phone's user, and of the queues that they may hear (RFC 3842).
    Voicemail(String),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Lamp {
    Idle,
    Busy(Busy),
    Messages(usize),
}

/// A leg of a phone. The greatest of them is shown.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Busy {
    is_answered: bool,
    is_caller: bool,
}

/// The agents whose phones ring or talk, whether or not they are signed in.
pub(super) fn busy_agents(center: &Center) -> BTreeMap<&AgentId, Busy> {
    let mut agents = BTreeMap::new();
    for call in center.calls().filter(|call| !call.has_ended()) {
        for (number, leg) in call.legs.iter().filter(|(_, leg)| leg.state.is_alive()) {
            let is_first = *number == LegNumber::FIRST;
            let dialler = call.dialled_by.as_ref().filter(|_| is_first && leg.role == Role::Caller);
            let Some(agent) = leg.role.agent().or(dialler) else { continue };
            let is_caller = dialler.is_some() || is_first && call.direction == Direction::Outbound;
            let busy = Busy { is_answered: leg.state.is_answered(), is_caller };
            let shown = agents.entry(agent).or_insert(busy);
            *shown = busy.max(*shown);
        }
    }
    agents
}

impl Topic {
    /// None if there is no such extension, phone or slot.
    pub(super) fn lamp(&self, center: &Center, busy: &BTreeMap<&AgentId, Busy>) -> Option<Lamp> {
        let directory = center.directory();
        let user_of = |name: &str| {
            let phone = AgentId::parse(name).ok().filter(|phone| directory.has_phone(phone))?;
            Some(center.user_of(&phone).map(|(agent, _)| agent))
        };
        match self {
            Self::Dialog(name) if let Some(PhoneCode::Slot(slot)) = directory.phone_code(name) => {
                // As an answered call: a lamp that shows ringing makes its key dial the pickup code.
                let parked = Lamp::Busy(Busy { is_answered: true, is_caller: false });
                (slot != Some(0)).then(|| center.parked_in(slot).map_or(Lamp::Idle, |_| parked))
            }
            Self::Dialog(name) => {
                let agent = if let Some(Route::Agent(agent)) = directory.route_of(name) {
                    Some(agent)
                } else {
                    user_of(name)?
                };
                Some(
                    agent.and_then(|agent| busy.get(agent)).copied().map_or(Lamp::Idle, Lamp::Busy),
                )
            }
            Self::Voicemail(phone) => {
                let user = user_of(phone)?;
                let own = user.and_then(QueueId::mailbox_of);
                let person = user.and_then(|agent| directory.agents.get(agent));
                let queues = person.into_iter().flat_map(|person| {
                    person.hears_messages_of().unwrap_or_else(|| directory.queues.keys().collect())
                });
                let mailboxes = queues.chain(&own);
                Some(Lamp::Messages(mailboxes.map(|mailbox| center.message_count(mailbox)).sum()))
            }
        }
    }

    pub(super) fn content_type(&self) -> &'static str {
        match self {
            Self::Dialog(_) => "application/dialog-info+xml",
            Self::Voicemail(_) => "application/simple-message-summary",
        }
    }
}

impl Lamp {
    pub(super) fn body(self, entity: &str, version: u32) -> String {
        let (direction, state) = match self {
            Self::Messages(count) => {
                let waiting = if count > 0 { "yes" } else { "no" };
                return format!(
                    "Messages-Waiting: {waiting}\r\nMessage-Account: {entity}\r\nVoice-Message: {count}/0\r\n"
                );
            }
            Self::Idle => ("", "terminated"),
            Self::Busy(Busy { is_answered, is_caller }) => (
                if is_caller { " direction=\"initiator\"" } else { " direction=\"recipient\"" },
                if is_answered { "confirmed" } else { "early" },
            ),
        };
        let entity = quick_xml::escape::escape(entity);
        // One id for all calls, and an explicit end: a phone that merges documents keeps no stale dialog.
        format!(
            "<?xml version=\"1.0\"?>\r\n<dialog-info xmlns=\"urn:ietf:params:xml:ns:dialog-info\" \
             version=\"{version}\" state=\"full\" entity=\"{entity}\">\r\n\
             <dialog id=\"line\"{direction}><state>{state}</state></dialog>\r\n</dialog-info>\r\n"
        )
    }
}
