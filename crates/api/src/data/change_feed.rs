//! Follows the features' records on this node, to update the search index and send change events to desks.
//!
//! Change events are read once for all connections, and wake only supervisors and the people whom they name. Nothing is queued
//! for a slow connection: it reads what it missed from the records.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError, Weak};
use std::time::Duration;

use tandem_center::Center;
use tandem_protocol::error::{ErrorBody, Unavailable};
use tandem_protocol::frame::ChangesFrame;
use tandem_protocol::words::Role;
use tandem_store::events::{self, ChangeEvent};
use tandem_store::search::Search;
use tandem_store::views::Requester;
use tandem_store::{Catalog, Reader};
use tokio::sync::watch;
use tokio::time::sleep;

use crate::auth::principal::Principal;
use crate::auth::requester::requesters;
use crate::backend::{Backend, Freshness, read};
use crate::clients::visitors::Waiting;
use crate::state::Api;

/// Between two commits of the index, each of which syncs several files.
const INDEXED_EVERY: Duration = Duration::from_millis(300);

/// Between two looks at which subjects were written.
const WRITES_COUNTED_EVERY: Duration = Duration::from_millis(200);

const INDEX_TIMEOUT: Duration = Duration::from_secs(600);

/// After a failure.
const AGAIN_AFTER: Duration = Duration::from_secs(10);

/// The search index and the change-event channels of this node.
#[derive(Debug)]
pub struct Following {
    backend: Arc<dyn Backend>,
    search: OnceLock<Arc<Search>>,
    channels: Mutex<Channels>,
    written: Mutex<Written>,
    waiting: Arc<Waiting>,
    catalog: Catalog,
}

/// How often each subject was written since this node started.
#[derive(Debug, Default)]
struct Written {
    /// The log index up to which commands are counted; none before the first look.
    through: Option<i64>,
    counts: BTreeMap<String, u64>,
}

impl Written {
    fn count(&mut self, subject: &str) {
        *self.counts.entry(subject.to_owned()).or_default() += 1;
    }
}

/// Change events that were read together.
#[derive(Clone, Debug, Default)]
struct Batch {
    /// A reader of its channel that has reached this number has missed nothing before this batch.
    after: i64,
    news: Arc<[ChangeEvent]>,
}

impl Batch {
    fn through(&self) -> i64 {
        self.news.last().map_or(0, ChangeEvent::number)
    }
}

/// Each holds the last batch that concerned its readers.
#[derive(Debug, Default)]
struct Channels {
    supervisors: watch::Sender<Batch>,
    /// At most one for each person who has connected.
    people: BTreeMap<String, watch::Sender<Batch>>,
}

impl Channels {
    fn publish(&self, news: Arc<[ChangeEvent]>) {
        let Some(after) = news.first().map(|first| first.number() - 1) else { return };
        let batch = Batch { after, news };
        if after > self.supervisors.borrow().through() {
            // Some were skipped, and may have named anybody.
            self.people.values().for_each(|channel| drop(channel.send_replace(batch.clone())));
        } else {
            let named = BTreeSet::from_iter(batch.news.iter().flat_map(ChangeEvent::people));
            for channel in named.into_iter().filter_map(|person| self.people.get(person)) {
                channel
                    .send_modify(|last| *last = Batch { after: last.through(), ..batch.clone() });
            }
        }
        self.supervisors.send_replace(batch);
    }

    fn subscribe(&mut self, who: &Principal) -> watch::Receiver<Batch> {
        if who.role >= Role::Supervisor {
            return self.supervisors.subscribe();
        }
        let begin = || watch::Sender::new(self.supervisors.borrow().clone());
        self.people.entry(who.agent.clone()).or_insert_with(begin).subscribe()
    }
}

impl Following {
    /// Follows until it is dropped.
    pub fn start(
        backend: &Arc<dyn Backend>,
        waiting: &Arc<Waiting>,
        catalog: Catalog,
    ) -> Arc<Self> {
        // The bot of a node searches the same index.
        let search =
            backend.running().map_or_else(OnceLock::new, |node| Arc::clone(node.search()).into());
        let (backend, waiting) = (Arc::clone(backend), Arc::clone(waiting));
        let (channels, written) = Default::default();
        let following = Arc::new(Self { backend, search, channels, written, waiting, catalog });
        if following.backend.serves_desks() {
            tokio::spawn(follow(Arc::downgrade(&following), Self::index));
            tokio::spawn(follow(Arc::downgrade(&following), Self::read_news));
            tokio::spawn(follow(Arc::downgrade(&following), Self::count_writes));
        }
        following
    }

    /// The search index of these records.
    pub fn search(&self, records: &Reader) -> Arc<Search> {
        Arc::clone(
            self.search
                .get_or_init(|| Arc::new(Search::beside(records.file(), self.catalog.clone()))),
        )
    }

    async fn index(self: Arc<Self>, records: Reader) -> anyhow::Result<bool> {
        let search = self.search(&records);
        let is_more =
            records.ask_within(INDEX_TIMEOUT, move |from| Ok(search.follow(from))).await??;
        sleep(INDEXED_EVERY).await;
        Ok(is_more)
    }

    async fn read_news(self: Arc<Self>, records: Reader) -> anyhow::Result<bool> {
        let known = self.channels().supervisors.borrow().through();
        let new = move |from: &_| {
            events::after(from, known.max(events::latest(from)? - events::AT_ONCE as i64))
        };
        let new = records.ask(new).await?;
        new.iter().for_each(|event| self.waiting.ring(event.item()));
        // Deadlines and jobs change a feature's rows under a subject of their own.
        let subjects = BTreeSet::from_iter(new.iter().map(|event| event.item().0));
        subjects.into_iter().for_each(|subject| self.written().count(subject));
        self.channels().publish(new.into());
        Ok(false)
    }

    async fn count_writes(self: Arc<Self>, records: Reader) -> anyhow::Result<bool> {
        let known = self.written().through;
        let new = move |from: &_| {
            let latest = events::latest_command(from)?;
            Ok((latest, events::written_after(from, known.unwrap_or(latest))?))
        };
        let (latest, subjects) = records.ask(new).await?;
        self.written().through = Some(latest);
        subjects.iter().for_each(|subject| self.written().count(subject));
        sleep(WRITES_COUNTED_EVERY).await;
        Ok(false)
    }

    /// A number for each subject, which grows when the subject is written.
    #[must_use]
    pub fn write_counts(&self) -> BTreeMap<String, u64> {
        self.written().counts.clone()
    }

    fn written(&self) -> MutexGuard<'_, Written> {
        // No code that can panic runs under the lock.
        self.written.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn channels(&self) -> MutexGuard<'_, Channels> {
        // No code that can panic runs under the lock.
        self.channels.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// For a connection that has seen the change events up to a number, or begins now.
    pub async fn feed(&self, from: i64, who: &Principal) -> Result<Feed, Unavailable> {
        let records = self.backend.records().ok_or(Unavailable::Store)?;
        let through = if from < 0 { records.ask(events::latest).await? } else { from };
        let mut latest = self.channels().subscribe(who);
        latest.mark_changed();
        Ok(Feed { records, catalog: self.catalog.clone(), latest, through, is_new: true })
    }
}

/// Runs `work` whenever commands were applied. `work` returns whether there is more to do.
async fn follow<F: Future<Output = anyhow::Result<bool>>>(
    of: Weak<Following>,
    work: fn(Arc<Following>, Reader) -> F,
) {
    let Some(mut entries) = of.upgrade().map(|of| of.backend.entries()) else { return };
    while entries.changed().await.is_ok() {
        let Some(of) = of.upgrade() else { return };
        let Ok(applied) = read(&*of.backend, Freshness::Local, Center::index).await else { return };
        let Ok(records) = of.backend.recorded(applied).await else { continue };
        match work(of, records).await {
            Ok(false) => continue,
            Ok(true) => (),
            Err(error) => {
                tracing::warn!(%error, "searches and desks do not know of the latest changes");
                sleep(AGAIN_AFTER).await;
            }
        }
        entries.mark_changed();
    }
}

/// The change events of one connection.
#[derive(Debug)]
pub struct Feed {
    records: Reader,
    catalog: Catalog,
    latest: watch::Receiver<Batch>,
    through: i64,
    /// The client does not know yet where it would resume.
    is_new: bool,
}

impl Feed {
    /// Completes when there may be something to send; never without a feed.
    pub fn stirs(feed: Option<&Self>) -> impl Future<Output = ()> + use<> {
        let latest = feed.map(|feed| feed.latest.clone());
        async move {
            if let Some(mut latest) = latest
                && latest.changed().await.is_ok()
            {
                return;
            }
            std::future::pending::<()>().await;
        }
    }

    /// What to send to the client now.
    pub async fn next(
        &mut self,
        api: &Api,
        who: &Principal,
    ) -> Result<Option<ChangesFrame>, ErrorBody> {
        let Batch { after, news: mut new } = self.latest.borrow_and_update().clone();
        let through = self.through;
        if after > through {
            new = self.records.ask(move |from| events::after(from, through)).await?.into();
            self.latest.mark_changed();
        }
        self.through = new.last().map_or(through, ChangeEvent::number).max(through);
        let new = new.iter().filter(|news| news.number() > through);
        // Others get only the events that name them.
        let by_feature =
            if who.role >= Role::Supervisor { requesters(api, who).await? } else { Vec::new() };
        let by_role = Requester::with_role(&who.agent, who.role);
        let changes = Vec::from_iter(new.filter_map(|news| {
            let feature = self.catalog.feature_of(news.item().0);
            news.told(feature.and_then(|at| by_feature.get(at)).unwrap_or(&by_role))
        }));
        let is_told = std::mem::take(&mut self.is_new) || !changes.is_empty();
        Ok(is_told.then_some(ChangesFrame { through: self.through, changes }))
    }
}
