//! The active alarms of this node.
//!
//! Only stores and publishes them. The board decides what is raised or cleared.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};

use tandem_center::QueueId;
use tandem_host::alarms::Condition;
use tandem_protocol::alarm::Alarm;
use tokio::sync::watch as changes;

/// The active alarms of this node, shared with all readers.
#[derive(Debug)]
pub struct Alarms {
    standing: Mutex<Arc<Vec<Alarm>>>,
    changed: changes::Sender<u64>,
    /// What the queues' actors have found.
    of_queues: Mutex<BTreeMap<QueueId, Vec<Condition>>>,
}

impl Default for Alarms {
    fn default() -> Self {
        let (changed, _) = changes::channel(0);
        Self { standing: Mutex::default(), changed, of_queues: Mutex::default() }
    }
}

impl Alarms {
    /// The active alarms, by name.
    pub fn standing(&self) -> Arc<Vec<Alarm>> {
        Arc::clone(&self.standing.lock().unwrap_or_else(PoisonError::into_inner))
    }

    /// Notifies the receiver when the active alarms change.
    pub fn follow(&self) -> changes::Receiver<u64> {
        self.changed.subscribe()
    }

    /// Replaces the conditions of a queue.
    pub(crate) fn set_of_queue(&self, queue: &QueueId, conditions: Vec<Condition>) {
        let mut all = self.of_queues.lock().unwrap_or_else(PoisonError::into_inner);
        if conditions.is_empty() {
            all.remove(queue)
        } else {
            all.insert(queue.clone(), conditions)
        };
    }

    /// One condition of each kind, which names all its queues.
    pub(super) fn of_queues(&self) -> impl Iterator<Item = Condition> {
        let mut kinds = BTreeMap::new();
        for found in
            self.of_queues.lock().unwrap_or_else(PoisonError::into_inner).values().flatten()
        {
            let add = |known: &mut Condition| known.detail += &format!("; {}", found.detail);
            kinds.entry(found.kind).and_modify(add).or_insert_with(|| found.clone());
        }
        kinds.into_values()
    }

    /// Replaces the active alarms.
    pub fn stand(&self, alarms: Vec<Alarm>) {
        *self.standing.lock().unwrap_or_else(PoisonError::into_inner) = Arc::new(alarms);
        self.changed.send_modify(|changes| *changes += 1);
    }
}
