//! What all desks of this node are shown of the staff, computed once for all of them.
//!
//! Names are indexed again when the directory changes, and the agents' states are read when the last reading is too old. So no
//! desk causes a pass over all agents of its own, except by a search.

use std::sync::{Arc, Mutex, PoisonError, Weak};
use std::time::{Duration, Instant};

use tandem_center::{AgentId, AgentState, Center, Directory, hash};
use tandem_protocol::team::Colleague;

use super::snapshot::takes_calls;
use crate::routes::telephony::team::{all_numbers, colleague};

/// Colleagues that a desk lists. It finds the others by name.
pub(crate) const COLLEAGUES_SHOWN: usize = 8;

/// The cached names and states of the staff.
#[derive(Debug, Default)]
pub(crate) struct Roster {
    names: Mutex<(Weak<Directory>, Arc<NameIndex>)>,
    presence: Mutex<Option<(Instant, Arc<Presence>)>>,
}

/// The names in one directory.
#[derive(Debug, Default)]
pub(crate) struct NameIndex {
    /// Everybody who takes calls, by id.
    pub(crate) people: Vec<(AgentId, SearchKey)>,
    /// The internal numbers, in the order in which they are listed.
    pub(crate) numbers: Vec<(String, SearchKey)>,
    /// Equal at all nodes.
    pub(crate) digest: String,
}

/// An id or a number, and its name, in lower case.
#[derive(Debug)]
pub(crate) struct SearchKey {
    text: String,
    id_bytes: usize,
}

impl SearchKey {
    pub(crate) fn new(id: &str, name: &str) -> Self {
        let id = id.to_lowercase();
        Self { id_bytes: id.len(), text: format!("{id} {}", name.to_lowercase()) }
    }

    /// Any part counts, because Chinese names have no spaces. `text` is in lower case.
    pub(crate) fn contains(&self, text: &str) -> bool {
        self.text.contains(text)
    }

    /// Whether `text` is the whole id or the whole name.
    pub(crate) fn equals(&self, text: &str) -> bool {
        let (id, name) = self.text.split_at(self.id_bytes);
        !text.is_empty() && (id == text || name.strip_prefix(' ') == Some(text))
    }
}

/// The agents' states at one moment.
#[derive(Debug)]
pub(crate) struct Presence {
    /// One more than a desk shows, because it leaves its own person out.
    pub(crate) colleagues: Vec<Colleague>,
    /// Those who are ready, but whose phone cannot ring.
    pub(crate) without_phone: Vec<AgentId>,
}

impl Roster {
    pub(crate) fn names(&self, center: &Center) -> Arc<NameIndex> {
        let mut cached = self.names.lock().unwrap_or_else(PoisonError::into_inner);
        if !std::ptr::eq(cached.0.as_ptr(), Arc::as_ptr(center.directory())) {
            *cached = (Arc::downgrade(center.directory()), Arc::new(NameIndex::of(center)));
        }
        Arc::clone(&cached.1)
    }

    pub(crate) fn presence(&self, center: &Center, age_max: Duration) -> Arc<Presence> {
        let mut cached = self.presence.lock().unwrap_or_else(PoisonError::into_inner);
        cached.take_if(|(at, _)| at.elapsed() >= age_max);
        let (_, presence) =
            cached.get_or_insert_with(|| (Instant::now(), Arc::new(Presence::of(center))));
        Arc::clone(presence)
    }
}

impl NameIndex {
    fn of(center: &Center) -> Self {
        let directory = center.directory();
        let people = directory.agents.iter().filter(|(id, _)| takes_calls(center, id));
        let people = Vec::from_iter(people.map(|(id, person)| (id, &*person.name)));
        let numbers = Vec::from_iter(all_numbers(center).map(|of| (of.number, of.name)));
        let queues = Vec::from_iter(directory.queues.iter().map(|(id, of)| (id, &*of.label)));
        let digest = format!("{:016x}", hash::of_value(&(&people, &numbers, queues)));
        let people =
            people.iter().map(|(id, name)| ((*id).clone(), SearchKey::new(id.as_str(), name)));
        let numbers =
            numbers.iter().map(|(number, name)| (number.clone(), SearchKey::new(number, name)));
        Self { people: people.collect(), numbers: numbers.collect(), digest }
    }
}

impl Presence {
    fn of(center: &Center) -> Self {
        let is_ready = |state: &AgentState| matches!(state, AgentState::Ready { .. });
        let ready = center.agents().filter(|agent| is_ready(&agent.state));
        let ready = Vec::from_iter(ready.filter(|agent| takes_calls(center, &agent.id)));
        let busy = center.agents().filter(|agent| {
            !is_ready(&agent.state)
                && !matches!(agent.state, AgentState::LoggedOut { .. })
                && takes_calls(center, &agent.id)
        });
        let first = ready.iter().copied().chain(busy).take(COLLEAGUES_SHOWN + 1);
        let without_phone = ready.iter().filter(|agent| !center.can_ring(&agent.id));
        Self {
            colleagues: first.map(|agent| colleague(center, agent)).collect(),
            without_phone: without_phone.map(|agent| agent.id.clone()).collect(),
        }
    }
}
