//! Alarms: what an operator has to know now, each with since when, how bad it is, and what to do.
//!
//! Owns the list of what can be alarmed ([`Kind`]) and of what stands at this node ([`Alarms`]).
//! Read `look` for where conditions come from, `board` for when a condition becomes an alarm and
//! ends, `watch` for whom they are told: the log, the metrics, supervisors, and the `webhook`.
//!
//! What the log decides (a node is missed, an address is elsewhere) every node sees and shows;
//! what one node has (its disk, its load) that node shows. Decides nothing about calls.

mod board;
mod clock;
mod look;
mod watch;
mod webhook;

use std::sync::{Arc, Mutex, PoisonError};

use tandem_protocol::alarm::Alarm;
use tokio::sync::watch as changes;

pub(crate) use clock::ClockWatch;
pub use watch::watch;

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
