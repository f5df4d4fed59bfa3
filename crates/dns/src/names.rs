//! What is known of the names of hosts: calls read it, and nothing that they do waits for a server.
//!
//! Owns the memory of answers. One that is past its time is used while a newer one is being fetched, and
//! for as long as nobody gives one (RFC 8767). A name of the configuration is fetched before a call needs
//! it; whoever needs another one is told when it is known. Also remembers which addresses failed lately:
//! those are tried last. The asking is [`crate::lookup`]'s.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use reqwest::dns::{Addrs, Resolve, Resolving};
use tokio::sync::{Semaphore, oneshot};

use super::servers::{self, Hop};
use crate::lookup::{Dns, Found, Nowhere, Wanted};

/// Names that are remembered. Past it the one that was used longest ago goes; those of the configuration
/// stay.
const NAMES_MAX: usize = 4_096;

/// Look-ups under way at a time; others wait for one of them.
const LOOK_UPS_MAX: usize = 64;

/// How long a look-up may take. Whoever waits for it then hears that there is no way.
const LOOK_UP_WITHIN: Duration = Duration::from_secs(5);

/// An answer holds at least so long, whatever it says, so that a time to live of 0 is no flood.
const HOLDS_MIN: Duration = Duration::from_secs(5);

/// How long past its time an answer is used. RFC 8767 §5 speaks of one to three days.
const STALE_MAX: Duration = Duration::from_secs(86_400);

/// How long nobody is asked again who did not answer, or knew nothing.
const ASKED_AGAIN_AFTER: Duration = Duration::from_secs(5);

/// How long an address that failed is tried last.
const RESTS: Duration = Duration::from_secs(30);

/// Addresses that failed and are remembered. Past it the earliest is forgotten.
const RESTING_MAX: usize = 1_024;

/// What is done when a name is known, or is not to be had.
type Then = Box<dyn FnOnce() + Send>;

/// Why there is no address now.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NoAddress {
    /// It is being looked up: [`Names::when_known`].
    NotYet,
    /// There is none.
    Nowhere(Nowhere),
}

/// See the module.
#[derive(Debug)]
pub struct Names {
    dns: Dns,
    known: Mutex<Known>,
    look_ups: Semaphore,
}

#[derive(Debug, Default)]
struct Known {
    names: BTreeMap<Wanted, Name>,
    /// Those of the configuration.
    kept: BTreeSet<Wanted>,
    /// Addresses that failed, and when.
    resting: BTreeMap<Hop, Instant>,
}

#[derive(Default)]
struct Name {
    /// The last answer that had addresses.
    found: Option<Found>,
    /// When it was last asked for in vain.
    failed: Option<(Instant, Nowhere)>,
    is_asked: bool,
    used: Option<Instant>,
    /// By a number of their own, so that nobody waits twice.
    waiting: BTreeMap<u64, Then>,
}

impl fmt::Debug for Name {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { found, failed, is_asked, .. } = self;
        f.debug_struct("Name")
            .field("found", found)
            .field("failed", failed)
            .field("is_asked", is_asked)
            .finish_non_exhaustive()
    }
}

impl Name {
    fn is_due(&self, now: Instant) -> bool {
        let is_old = self.found.as_ref().is_none_or(|found| found.until <= now);
        let rests = self.failed.is_some_and(|(at, _)| now < at + ASKED_AGAIN_AFTER);
        is_old && !rests && !self.is_asked
    }

    /// What is known, be it old.
    fn usable(&self, now: Instant) -> Option<&Found> {
        self.found.as_ref().filter(|found| now < found.until + STALE_MAX)
    }
}

impl Names {
    /// Nothing is known yet.
    pub fn new(dns: Dns) -> Arc<Self> {
        Arc::new(Self { dns, known: Mutex::default(), look_ups: Semaphore::new(LOOK_UPS_MAX) })
    }

    /// The name that was last used to find this address.
    pub fn host_of(&self, hop: Hop) -> Option<String> {
        let known = self.locked();
        let has = |found: &Found| found.servers.iter().any(|server| server.hops.contains(&hop));
        let names = known.names.iter().filter(|(_, name)| name.found.as_ref().is_some_and(has));
        names.max_by_key(|(_, name)| name.used).map(|(wanted, _)| wanted.host().to_owned())
    }

    /// Where a URI leads, what is to be tried first in front. To be called on the runtime.
    pub fn hops(self: &Arc<Self>, wanted: &Wanted) -> Result<Vec<Hop>, NoAddress> {
        if let Some(hop) = wanted.literal() {
            return Ok(vec![hop]);
        }
        let now = Instant::now();
        let mut known = self.locked();
        known.make_room(wanted);
        let name = known.names.entry(wanted.clone()).or_default();
        name.used = Some(now);
        if name.is_due(now) {
            self.ask(wanted, name);
        }
        let Some(found) = name.usable(now) else {
            return Err(match name.failed {
                Some((_, why)) if !name.is_asked => NoAddress::Nowhere(why),
                Some(_) | None => NoAddress::NotYet,
            });
        };
        let mut hops = servers::in_order(&found.servers, |most| rand::random_range(0..=most));
        hops.sort_by_key(|hop| known.rests(hop, now));
        Ok(hops)
    }

    /// Calls `then` when a name is known, or at once if it is not being looked up. `id` names who waits:
    /// the same is told once.
    pub fn when_known(&self, wanted: &Wanted, id: u64, then: impl FnOnce() + Send + 'static) {
        let mut known = self.locked();
        match known.names.get_mut(wanted).filter(|name| name.is_asked) {
            Some(name) => drop(name.waiting.insert(id, Box::new(then))),
            None => {
                drop(known);
                then();
            }
        }
    }

    /// This address has failed: others are tried before it for a while. Whether there is one that has not,
    /// of those that `can_reach` lets through.
    pub fn failed(
        self: &Arc<Self>,
        wanted: &Wanted,
        failed: Hop,
        can_reach: impl Fn(&Hop) -> bool,
    ) -> bool {
        let now = Instant::now();
        {
            let mut known = self.locked();
            known.resting.retain(|_, since| now < *since + RESTS);
            if known.resting.len() >= RESTING_MAX
                && let Some(first) = known.resting.iter().min_by_key(|(_, since)| **since)
            {
                let first = *first.0;
                known.resting.remove(&first);
            }
            known.resting.insert(failed, now);
        }
        let hops = self.hops(wanted).unwrap_or_default();
        let known = self.locked();
        hops.iter().any(|hop| can_reach(hop) && !known.rests(hop, now))
    }

    /// How long ago an address failed, if it is tried last for that.
    pub fn failed_ago(&self, hop: &Hop) -> Option<Duration> {
        self.locked().resting.get(hop).map(Instant::elapsed).filter(|ago| *ago < RESTS)
    }

    /// From now on these names are fetched before anybody needs them.
    pub fn keep(&self, names: impl IntoIterator<Item = Wanted>) {
        let kept = names.into_iter().filter(|name| name.literal().is_none());
        self.locked().kept = kept.take(NAMES_MAX / 2).collect();
    }

    /// Fetches what is kept and past its time. To be called now and then, on the runtime.
    pub fn refresh(self: &Arc<Self>) {
        let now = Instant::now();
        let mut known = self.locked();
        for wanted in known.kept.clone() {
            let name = known.names.entry(wanted.clone()).or_default();
            if name.is_due(now) {
                self.ask(&wanted, name);
            }
        }
    }

    /// Begins a look-up of its own.
    fn ask(self: &Arc<Self>, wanted: &Wanted, name: &mut Name) {
        name.is_asked = true;
        let (names, wanted) = (Arc::clone(self), wanted.clone());
        tokio::spawn(async move {
            let asking = tokio::spawn(Arc::clone(&names).look_up(wanted.clone()));
            // Nobody is to wait for a task that has died.
            let answer = asking.await.unwrap_or(Err(Nowhere::Silence));
            for then in names.learn(&wanted, answer) {
                then();
            }
        });
    }

    async fn look_up(self: Arc<Self>, wanted: Wanted) -> Result<Found, Nowhere> {
        let looked = async {
            // Never closed; if it were, asking at once is right.
            let _permit = self.look_ups.acquire().await.ok();
            self.dns.find(&wanted).await
        };
        tokio::time::timeout(LOOK_UP_WITHIN, looked).await.unwrap_or(Err(Nowhere::Silence))
    }

    /// Keeps an answer, and says who waited for it.
    fn learn(&self, wanted: &Wanted, answer: Result<Found, Nowhere>) -> Vec<Then> {
        let now = Instant::now();
        let mut known = self.locked();
        let Some(name) = known.names.get_mut(wanted) else { return Vec::new() };
        name.is_asked = false;
        match answer {
            Ok(found) => {
                let until = found.until.max(now + HOLDS_MIN);
                (name.found, name.failed) = (Some(Found { until, ..found }), None);
            }
            Err(why) => {
                // RFC 8767 §4: what is said not to be is no longer there.
                name.found = name.found.take().filter(|_| why == Nowhere::Silence);
                let stale = name.usable(now).is_some();
                tracing::warn!(host = wanted.host(), ?why, stale, "a name cannot be looked up");
                name.failed = Some((now, why));
            }
        }
        std::mem::take(&mut name.waiting).into_values().collect()
    }

    fn locked(&self) -> MutexGuard<'_, Known> {
        // Each change leaves it whole.
        self.known.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Names of web services, for an HTTP client.
#[derive(Debug, Clone)]
pub struct HostNames(Arc<Names>);

impl Default for HostNames {
    /// By the servers of the system.
    fn default() -> Self {
        Self(Names::new(Dns::new(&[], "/etc/hosts")))
    }
}

impl Resolve for HostNames {
    fn resolve(&self, name: reqwest::dns::Name) -> Resolving {
        let (names, wanted) = (Arc::clone(&self.0), Wanted::host_alone(name.as_str()));
        Box::pin(async move {
            let hops = match names.hops(&wanted) {
                Err(NoAddress::NotYet) => {
                    let (known, is_known) = oneshot::channel::<()>();
                    names.when_known(&wanted, rand::random(), move || drop(known));
                    drop(is_known.await);
                    names.hops(&wanted)
                }
                known => known,
            };
            match hops {
                Ok(hops) => {
                    let found: Addrs = Box::new(hops.into_iter().map(|hop| hop.address));
                    Ok(found)
                }
                Err(why) => Err(format!("the host {} is not known: {why:?}", wanted.host()).into()),
            }
        })
    }
}

impl Known {
    fn rests(&self, hop: &Hop, now: Instant) -> bool {
        self.resting.get(hop).is_some_and(|since| now < *since + RESTS)
    }

    fn make_room(&mut self, for_this: &Wanted) {
        if self.names.len() < NAMES_MAX || self.names.contains_key(for_this) {
            return;
        }
        let may_go =
            |(wanted, name): &(&Wanted, &Name)| !name.is_asked && !self.kept.contains(*wanted);
        let oldest = self.names.iter().filter(may_go).min_by_key(|(_, name)| name.used);
        if let Some(oldest) = oldest.map(|(wanted, _)| wanted.clone()) {
            self.names.remove(&oldest);
        }
    }
}
