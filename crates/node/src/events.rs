//! The events that this node applied recently, for clients that subscribe or resume.
//!
//! Events are pushed here in log order as commands are applied. A subscriber reads the events after the last index that it has
//! seen. Nothing is queued for it, so a slow subscriber costs nothing and detects by itself that it has fallen too far behind.
//! The events of one index are read together or not at all, so a client can resume at any index.
//!
//! It also lists the calls that commands have changed, with or without an event, for clients that are sent views of calls.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, Weak};

use bytes::{Bytes, BytesMut};
use tandem_center::{AgentId, Audience, CallId, Center, Event, Happened, Index, Millis, ServiceId};
use tokio::sync::{Notify, watch};

/// The most events kept: 6,500 calls at ten events each. Beyond it the oldest are dropped, and a client that resumes from
/// before them receives a snapshot.
pub const EVENTS_KEPT: usize = 65_536;

/// Encoded events are stored together in chunks of this size. Many small allocations, mixed with the short-lived ones of calls,
/// would pin pages that are otherwise empty.
const PIECE_BYTES: usize = 64 * 1024;

/// The latest events that are also kept decoded, because every supervisor's connection reads each of them.
const EVENTS_SHARED: usize = 2_048;

/// The most changes of calls that are listed. A client that is further behind compares all calls.
const CALL_CHANGES_KEPT: usize = 8_192;

/// One event with its place in the log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Logged {
    /// The index of the command that caused it.
    pub index: Index,
    /// The leader's clock then.
    pub at: Millis,
    /// What happened.
    pub event: Event,
}

/// Whose events are followed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Scope {
    /// Those that this agent sees.
    Agent(AgentId),
    /// All that people see.
    Everything,
    /// Those of this external service.
    Service(ServiceId),
}

impl Scope {
    /// The audience whose events they are; none for those who see everybody's.
    fn audience(&self) -> Option<Audience> {
        match self {
            Self::Agent(agent) => Some(Audience::Agent(agent.clone())),
            Self::Service(service) => Some(Audience::Service(service.clone())),
            Self::Everything => None,
        }
    }

    /// Keys that callers press for an external service are visible only to that service.
    fn sees(&self, audience: &Audience) -> bool {
        !matches!((self, audience), (Self::Everything, Audience::Service(_)))
    }
}

/// Why the events after an index are not available.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CannotResume {
    /// They are not kept any more.
    TooOld,
    /// This node has not applied that far: it is behind, or the index is of another cluster.
    NotYet,
}

/// How often the configuration has changed. Each change may alter anybody's rights.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ConfigurationChanges {
    /// Changes that any desk may show.
    pub general: u64,
    /// Changes of single people, which have their own events.
    of_people: u64,
}

impl ConfigurationChanges {
    /// Those of both kinds.
    #[must_use]
    pub fn total(self) -> u64 {
        self.general + self.of_people
    }
}

/// The latest events, bounded by [`EVENTS_KEPT`].
#[derive(Debug, Default)]
pub struct EventLog {
    inner: Mutex<Inner>,
    /// Counts configuration changes, after which access rights must be checked again.
    directories: watch::Sender<ConfigurationChanges>,
    /// Changes with each command for the records.
    entries: watch::Sender<()>,
}

#[derive(Debug, Default)]
struct Inner {
    /// Everything up to this index may be forgotten.
    floor: Index,
    /// The last index applied, with or without events.
    head: Index,
    all: VecDeque<EncodedEvent>,
    /// Those of one agent or service each, and those of every agent.
    own: BTreeMap<Audience, VecDeque<EncodedEvent>>,
    /// The end of `all`, decoded.
    shared: VecDeque<Arc<Logged>>,
    /// Where the bytes of the next events go.
    piece: BytesMut,
    followers_of_all: Vec<Weak<Follower>>,
    followers_of: BTreeMap<Audience, Vec<Weak<Follower>>>,
    joined_since_sweep: usize,
    /// The calls of the latest changes, and the count of all changes.
    changed_calls: VecDeque<CallId>,
    call_changes: u64,
}

/// An event, encoded.
#[derive(Clone, Debug)]
struct EncodedEvent {
    index: Index,
    at: Millis,
    /// Who sees it.
    audience: Audience,
    event: Bytes,
}

/// A subscriber that waits for events.
#[derive(Debug)]
pub struct Follower {
    scope: Scope,
    /// It also waits for changes of calls.
    has_views: bool,
    news: Notify,
}

impl Follower {
    /// Completes when events have arrived since the last call. It may also wake up spuriously.
    pub async fn news(&self) {
        self.news.notified().await;
    }
}

impl EventLog {
    /// An empty log that starts after `index`, at which the state was loaded.
    #[must_use]
    pub fn starting_at(index: Index) -> Self {
        let inner = Inner { floor: index, head: index, ..Inner::default() };
        Self { inner: Mutex::new(inner), ..Self::default() }
    }

    /// The command at `index` was applied. Called for every index in order, also for those
    /// without events.
    pub fn push(&self, index: Index, at: Millis, events: Vec<Event>) {
        // Announce the change before anybody can read events from under the new configuration.
        if events.iter().any(|event| matches!(event.what, Happened::Reconfigured { .. })) {
            self.directories.send_modify(|count| count.general += 1);
        } else if events.iter().any(|event| matches!(event.what, Happened::PersonChanged { .. })) {
            self.directories.send_modify(|count| count.of_people += 1);
        }
        let mut inner = self.lock();
        inner.head = index;
        if events.is_empty() {
            return;
        }
        for event in events {
            inner.keep(index, at, &event);
            if inner.shared.len() == EVENTS_SHARED {
                inner.shared.pop_front();
            }
            inner.shared.push_back(Arc::new(Logged { index, at, event }));
        }
        inner.trim();
    }

    /// A command has changed these calls. Call it before [`Self::push`], whose events wake whoever has left one.
    pub fn calls_changed(&self, center: &Center, calls: &BTreeSet<CallId>) {
        if calls.is_empty() {
            return;
        }
        let mut inner = self.lock();
        inner.call_changes += calls.len() as u64;
        inner.changed_calls.extend(calls);
        let excess = inner.changed_calls.len().saturating_sub(CALL_CHANGES_KEPT);
        inner.changed_calls.drain(..excess);
        let people = calls.iter().filter_map(|id| center.call(*id)).flat_map(|call| {
            let offered = call.offers().iter().map(|offer| &offer.agent);
            call.legs.values().filter_map(|leg| leg.role.agent()).chain(offered)
        });
        let own = people.filter_map(|id| inner.followers_of.get(&Audience::Agent(id.clone())));
        let followers = own.flatten().chain(&inner.followers_of_all).filter_map(Weak::upgrade);
        for follower in followers.filter(|follower| follower.has_views) {
            follower.news.notify_one();
        }
    }

    /// How often a call has changed.
    #[must_use]
    pub fn call_changes(&self) -> u64 {
        self.lock().call_changes
    }

    /// The calls that have changed after that many changes. None if they are no longer listed.
    #[must_use]
    pub fn calls_after(&self, seen: u64) -> Option<BTreeSet<CallId>> {
        let inner = self.lock();
        let missed = usize::try_from(inner.call_changes.checked_sub(seen)?).ok()?;
        let first = inner.changed_calls.len().checked_sub(missed)?;
        Some(inner.changed_calls.range(first..).copied().collect())
    }

    /// A configuration was published, with these events. Teams and scopes can change while the directory stays the same.
    pub(crate) fn published(&self, events: &[Event]) {
        if !events.iter().any(|event| matches!(event.what, Happened::Reconfigured { .. })) {
            self.directories.send_modify(|count| count.general += 1);
        }
    }

    /// The state was replaced by one at `index`, so earlier events are no longer available.
    pub fn restart_at(&self, index: Index) {
        self.directories.send_modify(|count| count.general += 1);
        self.entered();
        let mut inner = self.lock();
        inner.forget_all(index);
        inner.head = index;
        let followers = inner.followers_of.values().flatten().chain(&inner.followers_of_all);
        for follower in followers.filter_map(Weak::upgrade) {
            follower.news.notify_one(); // Each finds out that it is too late.
        }
    }

    /// Signals that a command for the records is being applied.
    pub fn entered(&self) {
        self.entries.send_replace(());
    }

    /// Notifies the receiver when the features' rows may have changed, and once at the start.
    #[must_use]
    pub fn entries(&self) -> watch::Receiver<()> {
        let mut entries = self.entries.subscribe();
        entries.mark_changed();
        entries
    }

    /// Notifies the receiver of changes of the directory or the published configuration, by counting them.
    #[must_use]
    pub fn directories(&self) -> watch::Receiver<ConfigurationChanges> {
        self.directories.subscribe()
    }

    /// The last index that was applied.
    #[must_use]
    pub fn head(&self) -> Index {
        self.lock().head
    }

    /// The last index that had events.
    #[must_use]
    pub fn last_event(&self) -> Index {
        let inner = self.lock();
        inner.shared.back().map_or(inner.floor, |logged| logged.index)
    }

    /// Subscribes to new events until the result is dropped.
    #[must_use]
    pub fn follow(&self, scope: Scope) -> Arc<Follower> {
        self.follow_with(scope, false)
    }

    /// The same, and with `has_views` also to changes of calls.
    #[must_use]
    pub fn follow_with(&self, scope: Scope, has_views: bool) -> Arc<Follower> {
        let follower = Arc::new(Follower { scope, has_views, news: Notify::new() });
        let mut inner = self.lock();
        inner.sweep();
        let followers = match follower.scope.audience() {
            Some(audience) => inner.followers_of.entry(audience).or_default(),
            None => &mut inner.followers_of_all,
        };
        followers.push(Arc::downgrade(&follower));
        follower
    }

    /// About `max` events after `after`, in whole indices only, and the index up to which they are complete.
    pub fn read(
        &self,
        scope: &Scope,
        after: Index,
        max: usize,
    ) -> Result<(Vec<Arc<Logged>>, Index), CannotResume> {
        let inner = self.lock();
        if after < inner.floor {
            return Err(CannotResume::TooOld);
        }
        if after > inner.head {
            return Err(CannotResume::NotYet);
        }
        if *scope == Scope::Everything && inner.shared.front().is_some_and(|of| of.index <= after) {
            let behind = inner.shared.range(inner.shared.partition_point(|of| of.index <= after)..);
            let seen = behind.filter(|of| scope.sees(&of.event.audience));
            return Ok(whole_indices(seen, |of| of.index, max, inner.head));
        }
        let empty = VecDeque::new();
        let own = |audience: Option<Audience>| {
            audience.and_then(|audience| inner.own.get(&audience)).unwrap_or(&empty)
        };
        let (own, common) = match scope {
            Scope::Agent(_) => (own(scope.audience()), own(Some(Audience::Everybody))),
            Scope::Service(_) => (own(scope.audience()), &empty),
            Scope::Everything => (&inner.all, &empty),
        };
        let behind =
            |kept: &VecDeque<EncodedEvent>| kept.partition_point(|kept| kept.index <= after);
        let (own, common) = (own.range(behind(own)..), common.range(behind(common)..));
        let seen = in_order(own, common).filter(|kept| scope.sees(&kept.audience));
        let (wanted, complete) = whole_indices(seen, |kept| kept.index, max, inner.head);
        drop(inner);
        let events = wanted.iter().map(EncodedEvent::decode).collect::<Result<_, _>>()?;
        Ok((events, complete))
    }

    fn lock(&self) -> MutexGuard<'_, Inner> {
        // No code that can panic runs under the lock.
        self.inner.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// About `max` events without splitting an index, and the index up to which they are complete.
fn whole_indices<'a, T: Clone + 'a>(
    events: impl Iterator<Item = &'a T>,
    index_of: impl Fn(&T) -> Index,
    max: usize,
    head: Index,
) -> (Vec<T>, Index) {
    let mut taken: Vec<T> = Vec::new();
    for event in events {
        if let Some(last) = taken.last().map(&index_of)
            && taken.len() >= max
            && last != index_of(event)
        {
            return (taken, last);
        }
        taken.push(event.clone());
    }
    (taken, head)
}

/// Merges both by index. Within one index, those of the first come first.
fn in_order<'a>(
    one: impl Iterator<Item = &'a EncodedEvent>,
    other: impl Iterator<Item = &'a EncodedEvent>,
) -> impl Iterator<Item = &'a EncodedEvent> {
    let (mut one, mut other) = (one.peekable(), other.peekable());
    std::iter::from_fn(move || match (one.peek(), other.peek()) {
        (Some(first), Some(second)) if second.index < first.index => other.next(),
        (Some(_), _) => one.next(),
        (None, _) => other.next(),
    })
}

impl EncodedEvent {
    fn decode(&self) -> Result<Arc<Logged>, CannotResume> {
        match postcard::from_bytes(&self.event) {
            Ok(event) => Ok(Arc::new(Logged { index: self.index, at: self.at, event })),
            Err(error) => {
                tracing::error!(index = self.index, %error, "an event cannot be read");
                Err(CannotResume::TooOld)
            }
        }
    }
}

impl Inner {
    fn keep(&mut self, index: Index, at: Millis, event: &Event) {
        let event_bytes = match postcard::to_vec(event) {
            Ok(bytes) => self.lay_together(&bytes),
            Err(error) => {
                // Subscribers receive a snapshot instead.
                tracing::error!(index, %error, "an event cannot be kept");
                return self.forget_all(index);
            }
        };
        let audience = self.known(&event.audience);
        let kept = EncodedEvent { index, at, audience, event: event_bytes };
        if kept.audience != Audience::Supervisors {
            self.own.entry(kept.audience.clone()).or_default().push_back(kept.clone());
        }
        if self.all.len() >= EVENTS_KEPT && self.all.len() == self.all.capacity() {
            // Doubling would waste megabytes: a ring comes to use all of its capacity.
            self.all.reserve_exact(self.all.len() / 32);
        }
        self.all.push_back(kept);
        self.wake(&event.audience);
    }

    /// Reuses an id that is already stored, so that events share one copy.
    fn known(&self, audience: &Audience) -> Audience {
        self.own.get_key_value(audience).map_or(audience, |(known, _)| known).clone()
    }

    fn lay_together(&mut self, bytes: &[u8]) -> Bytes {
        if self.piece.capacity() < bytes.len() {
            self.piece = BytesMut::with_capacity(PIECE_BYTES.max(bytes.len()));
        }
        self.piece.extend_from_slice(bytes);
        self.piece.split().freeze()
    }

    fn forget_all(&mut self, index: Index) {
        self.all.clear();
        self.shared.clear();
        self.own.clear();
        self.floor = index;
    }

    fn wake(&self, audience: &Audience) {
        let all = (*audience == Audience::Everybody).then_some(&self.followers_of);
        let agents = all.into_iter().flatten().filter(|(of, _)| matches!(of, Audience::Agent(_)));
        let everybody = agents.map(|(_, followers)| followers);
        let own = self.followers_of.get(audience).into_iter().chain(everybody).flatten();
        let followers = own.chain(&self.followers_of_all).filter_map(Weak::upgrade);
        for follower in followers.filter(|follower| follower.scope.sees(audience)) {
            follower.news.notify_one();
        }
    }

    /// Removes dropped subscribers. It runs after several have joined, which amortises the cost.
    fn sweep(&mut self) {
        self.joined_since_sweep += 1;
        if self.joined_since_sweep * 8 < self.followers_of.len() + self.followers_of_all.len() {
            return;
        }
        self.joined_since_sweep = 0;
        let is_there = |follower: &Weak<Follower>| follower.strong_count() > 0;
        self.followers_of_all.retain(is_there);
        self.followers_of.retain(|_, followers| {
            followers.retain(is_there);
            !followers.is_empty()
        });
    }

    /// Forgets the oldest indices, whole ones, down to the bound.
    fn trim(&mut self) {
        while self.all.len() > EVENTS_KEPT {
            let Some(oldest) = self.all.pop_front() else { return };
            self.floor = oldest.index;
            self.forget(&oldest);
            while self.all.front().is_some_and(|next| next.index == oldest.index) {
                let Some(next) = self.all.pop_front() else { return };
                self.forget(&next);
            }
        }
    }

    fn forget(&mut self, kept: &EncodedEvent) {
        if let Some(events) = self.own.get_mut(&kept.audience) {
            events.pop_front();
            if events.is_empty() {
                self.own.remove(&kept.audience);
            }
        }
    }
}

#[cfg(test)]
mod tests;
