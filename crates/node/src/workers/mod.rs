//! What the subjects of the records need of a node: that somebody says when it is time, sends their letters, and
//! tells them what is configured. `callers` answers flows from them, `channels` serves the accounts at which customers
//! write, and `errands` does what conversations ask for.
//!
//! One node is in charge, and keeps nothing. Two that believe they are do no harm: the entries decide.

mod outbox;
mod readiness;

use std::sync::{Arc, PoisonError, Weak};
use std::time::Duration;

use rusqlite::Connection;
use tandem_center::task::Roster;
use tandem_center::{AgentId, Command, Directory};
use tandem_protocol::alarm::Kind;
use tandem_conversations::command::ConversationCommand;
use tandem_conversations::Conversations;
use tandem_work_orders::command::OrderCommand;
use tandem_work_orders::setup::Setup;
use tandem_work_orders::{Orders, query};
use tandem_store::clock::misdated_order;
use tandem_store::deadlines::{self, Deadlines};
use tandem_store::search::Search;
use tandem_store::{outbox, tasks};
use tandem_store::Reader;
use tandem_records::subjects;
use tandem_settings::clock::unix_ms;
use tandem_settings::config::Config;
use tokio::sync::watch;
use tokio::time::{Instant, sleep, timeout};
pub use tandem_conversations::workers::channels::Channels;

pub use self::readiness::Preparation;
use crate::alarms::Troubles;
use crate::node::Node;

/// How often the clock is looked at. The records are read only when they have changed.
const LOOK_EVERY: Duration = Duration::from_millis(200);

/// Between two looks while entries keep coming.
const BREATH: Duration = Duration::from_millis(10);

/// After an entry that came to nothing: nobody leads, or the leader's clock is behind.
const AGAIN_AFTER: Duration = Duration::from_secs(1);

/// How often the records are looked through for what is wrong.
const TOUR_EVERY: Duration = Duration::from_secs(10);

/// What a node has for all this.
#[derive(Debug)]
pub struct Clerk {
    /// Its records.
    pub records: Reader,
    /// Their full text.
    pub search: Arc<Search>,
    /// What is wrong with their subjects, if this node looks after them.
    pub(crate) troubles: Troubles,
    /// Why the language model failed when it was last asked.
    pub(crate) model_error: std::sync::Mutex<Option<String>>,
    adapters: Arc<tandem_conversations::workers::channels::Adapters>,
    preparation: watch::Sender<Preparation>,
}

impl Clerk {
    pub(crate) fn new(data: &std::path::Path) -> Self {
        let records = Reader::of_node(data);
        let search = Arc::new(subjects::search(records.file()));
        let preparation = watch::Sender::new(Preparation::Done);
        Self {
            records,
            search,
            troubles: Troubles::default(),
            model_error: None.into(),
            adapters: Arc::default(),
            preparation,
        }
    }
}

/// Works for as long as the node is there.
pub(crate) fn start(node: &Arc<Node>) {
    let fire = async |node: Arc<Node>| Ok(node.enter::<Deadlines>(&()).await? > 0);
    tokio::spawn(when_due(Arc::downgrade(node), deadlines::next, fire));
    // A backup that is tried out must not write to callers.
    if !crate::apart::is_apart(&node.config.node.data) {
        tokio::spawn(when_due(Arc::downgrade(node), outbox::next, outbox::send));
        tokio::spawn(tandem_conversations::workers::channels::serve(Arc::downgrade(node)));
    }
    tokio::spawn(follow_configuration(Arc::downgrade(node)));
    readiness::start(node);
    tokio::spawn(bring_wants(Arc::downgrade(node)));
}

/// Waits for the next entry, or until it is time to look again. That entry is still news afterwards.
async fn rest(entries: &mut watch::Receiver<()>, in_charge: bool) {
    sleep(if in_charge { BREATH } else { LOOK_EVERY }).await;
    match timeout(LOOK_EVERY, entries.changed()).await {
        Ok(Ok(())) => entries.mark_changed(),
        Ok(Err(_)) => sleep(LOOK_EVERY).await,
        Err(_) => (),
    }
}

/// Brings what the records want of the distributor into the log.
async fn bring_wants(node: Weak<Node>) {
    let Some(mut entries) = node.upgrade().map(|node| node.events.entries()) else { return };
    let mut in_charge = false;
    loop {
        rest(&mut entries, in_charge).await;
        let Some(node) = node.upgrade() else { return };
        in_charge = node.is_job_leader();
        if !in_charge || !entries.has_changed().unwrap_or_default() {
            continue;
        }
        entries.mark_unchanged();
        let through = node.replica.read_local(|machine| machine.center().wants_through());
        match node.ask(move |from| tasks::after(from, through)).await {
            Ok(wants) if wants.is_empty() => continue,
            Ok(wants) => {
                in_charge =
                    node.propose(&Command::Wants(wants)).await.is_ok_and(|of| of.reply.is_ok());
            }
            Err(_) => in_charge = false,
        }
        entries.mark_changed();
    }
}

/// Does `work`, which says whether there was any, whenever the time has come that the records name.
async fn when_due<F: Future<Output = anyhow::Result<bool>>>(
    node: Weak<Node>,
    next: fn(&Connection) -> rusqlite::Result<Option<i64>>,
    work: impl Fn(Arc<Node>) -> F,
) {
    let Some(mut entries) = node.upgrade().map(|node| node.events.entries()) else { return };
    let (mut due, mut pause, mut in_charge) = (None, Duration::ZERO, false);
    loop {
        sleep(std::mem::take(&mut pause)).await;
        rest(&mut entries, in_charge).await;
        let Some(node) = node.upgrade() else { return };
        in_charge = node.is_job_leader();
        if !in_charge {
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
        if !node.is_job_leader() {
            known = None;
            node.clerk.troubles.lock().unwrap_or_else(PoisonError::into_inner).clear();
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
    // An hour is more than a question to the records waits.
    let future = node.replica.log_time().cast_signed() + 3_600_000;
    let read = move |from: &Connection| {
        let orders = (query::provisional(from)?, misdated_order(from, future)?);
        Ok((Setup::latest(from)?.1, orders, outbox::stuck(from)?))
    };
    let (kept, (provisional, misdated), stuck) = node.ask(read).await?;
    let unknown =
        |order| (Kind::HolidaysUnknown, format!("order {order} is due in a year without holidays"));
    let troubles = [
        provisional.map(unknown),
        misdated
            .map(|order| (Kind::OrdersMisdated, format!("order {order} is dated in the future"))),
        stuck.map(|why| (Kind::PartnerUnreached, why)),
    ];
    *node.clerk.troubles.lock().unwrap_or_else(PoisonError::into_inner) =
        troubles.into_iter().flatten().collect();
    if node.version() < 4 {
        // Version 3 has neither work orders nor channels.
        return Ok(());
    }
    let setup = Setup::of(&in_force.config, &directory);
    if holds && setup != kept {
        node.enter::<Orders>(&OrderCommand::SetUp { setup: Box::new(setup), seen }).await?;
    }
    tell_of_channels(node, holds.then_some((&in_force.config, &directory)), seen).await
}

/// Gives the records the channels, and the distributor what people take and have passed. Without a configuration that holds, only the last.
async fn tell_of_channels(
    node: &Node,
    holds: Option<(&Config, &Directory)>,
    seen: i64,
) -> anyhow::Result<()> {
    let (kept, passed) = node
        .ask(|from| Ok((tandem_conversations::setup::Setup::latest(from)?, tandem_training::certified(from)?)))
        .await?;
    if let Some(setup) = holds
        .map(|(config, directory)| tandem_conversations::setup::Setup::of(config, directory))
        .filter(|of| *of != kept)
    {
        let key = format!("{:032x}", rand::random::<u128>());
        node.enter::<Conversations>(&ConversationCommand::SetUp {
            setup: Box::new(setup),
            seen,
            key,
        })
        .await?;
    }
    let known = node.replica.read_local(|machine| Arc::clone(machine.center().roster()));
    let passed = passed.into_iter().filter_map(|(person, names)| {
        Some((AgentId::parse(&person).ok()?, names.into_iter().map(Arc::from).collect()))
    });
    let roster = Roster {
        certified: passed.collect(),
        ..holds.map_or_else(|| Roster::clone(&known), |(config, _)| config.roster())
    };
    if roster != *known {
        node.propose(&Command::Roster(Box::new(roster))).await?.reply?;
    }
    Ok(())
}
