//! What stands at this node.
//!
//! Only keeps and tells: what is raised or cleared is the board's business.

use std::sync::{Arc, Mutex, PoisonError};

use tandem_protocol::alarm::Alarm;
use tokio::sync::watch as changes;

/// What stands at this node, for everybody who asks.
#[derive(Debug)]
pub struct Alarms {
    standing: Mutex<Arc<Vec<Alarm>>>,
    changed: changes::Sender<u64>,
}

impl Default for Alarms {
    fn default() -> Self {
        let (changed, _) = changes::channel(0);
        Self { standing: Mutex::default(), changed }
    }
}

impl Alarms {
    /// Those that stand now, by name.
    pub fn standing(&self) -> Arc<Vec<Alarm>> {
        Arc::clone(&self.standing.lock().unwrap_or_else(PoisonError::into_inner))
    }

    /// Tells when there are others.
    pub fn follow(&self) -> changes::Receiver<u64> {
        self.changed.subscribe()
    }

    /// From now on these stand.
    pub fn stand(&self, alarms: Vec<Alarm>) {
        *self.standing.lock().unwrap_or_else(PoisonError::into_inner) = Arc::new(alarms);
        self.changed.send_modify(|changes| *changes += 1);
    }
}
