//! Who is connected by WebSocket: strangers, who have not said hello yet, and people by their names; and whose requests
//! are served.
//!
//! Owns the bounds that keep places for others. When all places are taken, the stranger who has waited longest gives
//! way: it costs nothing to be one, so strangers must not keep out anybody. And one name has only so many places, and so
//! many requests at a time.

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

/// How long a request waits for that.
const TURN_WITHIN: Duration = Duration::from_secs(10);

/// Names share so many counts of requests, so that there is no list of them.
const COUNTS: usize = 8_192;

/// How long somebody waits for the place of a stranger who gives way.
const GIVES_WAY_WITHIN: Duration = Duration::from_secs(1);

/// All of them. Bounded by the places for connections.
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
    /// The one who has waited longest comes first.
    strangers: VecDeque<Arc<Notify>>,
    names: BTreeMap<String, usize>,
}

/// One of them, until it is dropped.
#[derive(Debug)]
pub(crate) struct Guest {
    api: Arc<Api>,
    /// To give way, as a stranger.
    asked: Arc<Notify>,
    name: Option<String>,
    _place: Place,
}

impl Guest {
    /// A stranger comes in.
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

    /// Ends when this stranger is to give way.
    pub(crate) async fn gives_way(&self) {
        self.asked.notified().await;
    }

    /// The stranger has logged in.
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
    /// The turn of a request that somebody sends; over when it is dropped.
    pub(crate) async fn turn(&self, name: &str) -> Result<OwnedSemaphorePermit, Unavailable> {
        let mut hasher = DefaultHasher::new();
        name.hash(&mut hasher);
        let count = &self.requests[hasher.finish() as usize % COUNTS];
        let turn = timeout(TURN_WITHIN, Arc::clone(count).acquire_owned()).await;
        turn.ok().and_then(Result::ok).ok_or(Unavailable::Busy)
    }

    /// False if nobody here is a stranger.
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

/// The place of one WebSocket client.
#[derive(Debug)]
struct Place(Arc<Api>);

impl Place {
    /// A place for one more WebSocket client, if there is one; it is free again when dropped.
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
