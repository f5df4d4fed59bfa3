//! What the subjects of the records need of a node: that somebody says when it is time, sends their letters, and
//! tells them what is configured. `callers` answers flows from them.
//!
//! One node is in charge, and keeps nothing. Two that believe they are do no harm: the entries decide.

mod callers;
mod letters;
mod records;

use std::sync::{Arc, PoisonError, Weak};
use std::time::Duration;

use rusqlite::Connection;
use tandem_protocol::alarm::Kind;
use tandem_records::orders::entry::OrderEntry;
use tandem_records::orders::setup::Setup;
use tandem_records::orders::{Orders, find};
use tandem_records::platform::deadlines::{self, Deadlines};
use tandem_records::platform::outbox;
use tandem_settings::clock::unix_ms;
use tokio::time::{Instant, sleep};

use crate::node::Node;

/// How often the clock is looked at. The records are read only when they have changed.
const LOOK_EVERY: Duration = Duration::from_millis(200);

/// After an entry that came to nothing: nobody leads, or the leader's clock is behind.
const AGAIN_AFTER: Duration = Duration::from_secs(1);

/// How often the records are looked through for what is wrong.
const TOUR_EVERY: Duration = Duration::from_secs(10);

/// Works for as long as the node is there.
pub(crate) fn start(node: &Arc<Node>) {
    let fire = async |node: Arc<Node>| Ok(node.enter::<Deadlines>(&()).await? > 0);
    tokio::spawn(when_due(Arc::downgrade(node), deadlines::next, fire));
    // A backup that is tried out must not write to callers.
    if !crate::apart::is_apart(&node.config.node.data) {
        tokio::spawn(when_due(Arc::downgrade(node), outbox::next, letters::send));
    }
    tokio::spawn(follow_configuration(Arc::downgrade(node)));
}

/// Does `work`, which says whether there was any, whenever the time has come that the records name.
async fn when_due<F: Future<Output = anyhow::Result<bool>>>(
    node: Weak<Node>,
    next: fn(&Connection) -> rusqlite::Result<Option<i64>>,
    work: impl Fn(Arc<Node>) -> F,
) {
    let Some(mut entries) = node.upgrade().map(|node| node.events.entries()) else { return };
    let (mut due, mut pause) = (None, LOOK_EVERY);
    loop {
        sleep(std::mem::replace(&mut pause, LOOK_EVERY)).await;
        let Some(node) = node.upgrade() else { return };
        if !node.is_in_charge() {
            continue;
        }
        if entries.has_changed().unwrap_or_default() {
            entries.mark_unchanged();
            due = node.ask(next).await.unwrap_or_else(|_| {
                entries.mark_changed();
                pause = AGAIN_AFTER;
                None
            });
        }
        if due.is_some_and(|due| due <= unix_ms() as i64) {
            let done = work(node)
                .await
                .inspect_err(|error| tracing::info!(%error, "what is due has to wait"));
            pause = if done.unwrap_or_default() { Duration::ZERO } else { AGAIN_AFTER };
        }
    }
}

async fn follow_configuration(node: Weak<Node>) {
    // What was configured when the records had it last, and when that was.
    let (mut known, mut toured) = (None, Instant::now());
    loop {
        sleep(LOOK_EVERY).await;
        let Some(node) = node.upgrade() else { return };
        if !node.is_in_charge() {
            known = None;
            node.troubles.lock().unwrap_or_else(PoisonError::into_inner).clear();
            continue;
        }
        let hash = node.replica.read_local(|machine| machine.center().directory_hash());
        let now = Some((hash, node.in_force().revision, node.agreed_files(), node.version()));
        if now != known || toured.elapsed() > TOUR_EVERY {
            (known, toured) = (now, Instant::now());
            if let Err(error) = tour(&node).await {
                tracing::info!(%error, "the records do not have the types of work orders yet");
                known = None;
                sleep(AGAIN_AFTER).await;
            }
        }
    }
}

async fn tour(node: &Node) -> anyhow::Result<()> {
    let (seen, revision, directory) = node.replica.read_local(|machine| {
        let center = machine.center();
        (center.index() as i64, center.published().revision, Arc::clone(center.directory()))
    });
    let in_force = node.in_force();
    // As for calls: what was published, or the files that all nodes have.
    let are_files =
        || node.agreed_files().is_some() && directory.calendars == in_force.directory.calendars;
    let holds = in_force.revision == revision && (revision > 0 || are_files());
    let read = |from: &Connection| {
        Ok((Setup::latest(from)?.1, find::provisional(from)?, outbox::stuck(from)?))
    };
    let (kept, provisional, stuck) = node.ask(read).await?;
    let unknown =
        |order| (Kind::HolidaysUnknown, format!("order {order} is due in a year without holidays"));
    let troubles =
        provisional.map(unknown).into_iter().chain(stuck.map(|why| (Kind::PartnerUnreached, why)));
    *node.troubles.lock().unwrap_or_else(PoisonError::into_inner) = troubles.collect();
    let setup = Setup::of(&in_force.config, &directory);
    if holds && setup != kept {
        node.enter::<Orders>(&OrderEntry::SetUp { setup: Box::new(setup), seen }).await?;
    }
    Ok(())
}
