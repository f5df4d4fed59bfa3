//! Backups that the nodes take themselves, on a schedule, before an `upgrade`, or at an administrator's request.
//!
//! Each file is on only two nodes, so every node backs itself up, and no leader is involved. Requests and results are
//! `rows`, so the `routes` of any node show them all. A node's `worker` starts each `job` when it is `due`, in a child
//! process: a share that hangs then holds up no call. `disk` measures how fast the data's disk fills.

mod alarms;
mod disk;
mod due;
mod feature;
pub(crate) mod job;
mod places;
mod routes;
mod rows;
mod schedule;
mod upgrade;
mod worker;

use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use tandem_host::Host;
use tandem_node::node::Node;

pub(crate) use self::upgrade::BackupBeforeMigration;

const MINUTE_MS: u64 = 60_000;
const HOUR_MS: u64 = 60 * MINUTE_MS;
const DAY_MS: u64 = 24 * HOUR_MS;

/// The feature.
#[derive(Debug)]
pub(crate) struct Backups;

/// What the workers last saw, so that routes and alarms never wait for a disk.
#[derive(Debug, Default)]
struct Observed {
    alarm: Option<String>,
    disk: Option<disk::Sample>,
    places_on_data_disk: Vec<String>,
    default_place: Option<String>,
    started: Option<Instant>,
}

fn observed(node: &dyn Host) -> MutexGuard<'_, Observed> {
    node.features().state::<Mutex<Observed>>().lock().unwrap_or_else(PoisonError::into_inner)
}

/// By the monotonic clock, so that a clock that jumps starts no backup.
fn uptime(node: &Node) -> Duration {
    observed(node).started.get_or_insert_with(Instant::now).elapsed()
}
