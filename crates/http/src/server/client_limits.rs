//! Limits on WebSocket connections, both anonymous (before hello) and per user, and on concurrent requests.
//!
//! When all slots are taken, the oldest anonymous connection is evicted: such connections cost nothing to open, so they must not
//! lock anybody out. Each user also has a limit on connections and on concurrent requests.

use std::collections::{BTreeMap, VecDeque};
use std::hash::{DefaultHasher, Hash as _, Hasher as _};
use std::sync::atomic::Ordering;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use tandem_api::state::Api;
use tandem_protocol::error::{ErrorBody, ErrorCode, Unavailable};
use tokio::sync::{Notify, OwnedSemaphorePermit, Semaphore};
use tokio::time::{sleep, timeout};

use crate::server::state::ServerApi as _;

/// Connections of one name at this node: the desks and boards of a whole office that share a log-in, and the
/// processes of a program. One more is refused.
const OF_ONE_MAX: usize = 512;

/// Requests of one name that are served at a time: a desk asks for half as many at once. More wait.
const REQUESTS_OF_ONE: usize = 16;

/// How long a request waits for a slot.
const TURN_WITHIN: Duration = Duration::from_secs(10);

/// Names are hashed into this many request counters, so that no list of them is needed.
const COUNTS: usize = 8_192;

/// How long a new connection waits for the slot of an evicted one.
const GIVES_WAY_WITHIN: Duration = Duration::from_secs(1);

/// All WebSocket clients. Bounded by the connection limit.
#[derive(Debug)]
pub(crate) struct Guests {
    inner: Mutex<Inner>,
    requests: Vec<Arc<Semaphore>>,
}

impl Default for Guests {
    fn default() -> Self {
        let count = || Arc::new(Semaphore::new(REQUESTS_OF_ONE));
        Self { inner: Mutex::default(), requests: (0..COUNTS).map(|_| count()).collect() }
    }
}

#[derive(Debug, Default)]
struct Inner {
    /// Anonymous connections, oldest first.
    strangers: VecDeque<Arc<Notify>>,
    names: BTreeMap<String, usize>,
}

/// One WebSocket client, counted until it is dropped.
#[derive(Debug)]
pub(crate) struct Guest {
    api: Arc<Api>,
    /// Signals the eviction of an anonymous connection.
    asked: Arc<Notify>,
    name: Option<String>,
    _place: Place,
}

impl Guest {
    /// Admits a connection that has not logged in yet.
    pub(crate) async fn new(api: &Arc<Api>) -> Result<Self, ErrorBody> {
        let place = match Place::take(api) {
            Some(place) => place,
            None if api.state().guests.one_gives_way() => {
                let freed = async {
                    loop {
                        if let Some(place) = Place::take(api) {
                            return place;
                        }
                        sleep(Duration::from_millis(5)).await;
                    }
                };
                timeout(GIVES_WAY_WITHIN, freed).await.map_err(|_| Unavailable::Busy)?
            }
            None => return Err(Unavailable::Busy.into()),
        };
        let asked = Arc::new(Notify::new());
        api.state().guests.locked().strangers.push_back(Arc::clone(&asked));
        Ok(Self { api: Arc::clone(api), asked, name: None, _place: place })
    }

    /// Completes when this anonymous connection is evicted.
    pub(crate) async fn gives_way(&self) {
        self.asked.notified().await;
    }

    /// Records that the client has logged in under this name.
    pub(crate) fn is(&mut self, name: &str) -> Result<(), ErrorBody> {
        let mut guests = self.api.state().guests.locked();
        let connections = guests.names.entry(name.to_owned()).or_default();
        if *connections >= OF_ONE_MAX {
            let message = format!("{name} has {OF_ONE_MAX} connections to this node already");
            return Err(ErrorBody::new(ErrorCode::Unavailable, message));
        }
        *connections += 1;
        guests.strangers.retain(|stranger| !Arc::ptr_eq(stranger, &self.asked));
        self.name = Some(name.to_owned());
        Ok(())
    }
}

impl Drop for Guest {
    fn drop(&mut self) {
        let mut guests = self.api.state().guests.locked();
        let Some(name) = &self.name else {
            guests.strangers.retain(|stranger| !Arc::ptr_eq(stranger, &self.asked));
            return;
        };
        if let Some(connections) = guests.names.get_mut(name) {
            *connections -= 1;
            if *connections == 0 {
                guests.names.remove(name);
            }
        }
    }
}

impl Guests {
    /// Waits for one of this user's request slots. Dropping the permit releases it.
    pub(crate) async fn turn(&self, name: &str) -> Result<OwnedSemaphorePermit, Unavailable> {
        let mut hasher = DefaultHasher::new();
        name.hash(&mut hasher);
        let count = &self.requests[hasher.finish() as usize % COUNTS];
        let turn = timeout(TURN_WITHIN, Arc::clone(count).acquire_owned()).await;
        turn.ok().and_then(Result::ok).ok_or(Unavailable::Busy)
    }

    /// Evicts the oldest anonymous connection. False if there is none.
    fn one_gives_way(&self) -> bool {
        let oldest = self.locked().strangers.pop_front();
        oldest.is_some_and(|stranger| {
            stranger.notify_one();
            true
        })
    }

    fn locked(&self) -> MutexGuard<'_, Inner> {
        // No code that can panic runs under the lock.
        self.inner.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// The slot of one WebSocket client.
#[derive(Debug)]
struct Place(Arc<Api>);

impl Place {
    /// Takes a slot if one is free. Dropping it releases the slot.
    fn take(api: &Arc<Api>) -> Option<Self> {
        let max = api.config.sessions_max;
        let taken =
            api.state().connections.try_update(Ordering::Relaxed, Ordering::Relaxed, |count| {
                (count < max).then_some(count + 1)
            });
        taken.ok()?;
        api.metrics.cti_connections.inc();
        Some(Self(Arc::clone(api)))
    }
}

impl Drop for Place {
    fn drop(&mut self) {
        self.0.state().connections.fetch_sub(1, Ordering::Relaxed);
        self.0.metrics.cti_connections.dec();
    }
}
